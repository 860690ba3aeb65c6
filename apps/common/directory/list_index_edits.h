/* Changes one person of an index at a cost that does not depend on the size of the list.
 *
 * A folder's files are replaced, never changed (storage/folder.h). So an edit writes only the small
 * OWNER.changes, which has the tables of OWNER.db and all versions of the recently edited people.
 * Queries prefer it. The next change of OWNER.db absorbs it, as does an edit that finds it full.
 *
 * Both files have a generation. OWNER.changes counts only while its own is the next one, so a crash
 * between the writes of the two loses nothing and repeats nothing. */
#ifndef APPS_COMMON_DIRECTORY_LIST_INDEX_EDITS_H
#define APPS_COMMON_DIRECTORY_LIST_INDEX_EDITS_H

#include "apps/common/directory/list_index.h"

/* Either path may be NULL. Never NULL. */
struct list_index *index_open_edited(const char *path, const char *changes_path);

/* The index to which changes of this person go, until `index` itself is changed. Not owned. */
struct list_index *index_begin_edit(struct list_index *index, const char *party);

/* Adds a version that is neither listed nor known to be signed, and returns its number. */
int64_t index_add_unsigned(struct list_index *target, const struct person *p);

/* Marks this version of the party's row as listed and signed. Version 0 unlists the party. */
void index_set_listed(struct list_index *target, const char *party, int64_t version);

/* Returns the party's record of edits (list_edits.h) as a new object, which may be empty. */
json_t *index_edit_of(struct list_index *index, const char *party);

void index_put_edit(struct list_index *target, const char *party, const json_t *record);

/* All records by party, oldest first, as a new object. */
json_t *index_edits(struct list_index *index);

void index_replace_edits(struct list_index *index, json_t *edits);

/* A new array of the parties whose latest edits await a signature; up to `most` from each file. */
json_t *index_pending(struct list_index *index, int most);

/* The highest number that has followed this prefix in a party's name, or 0. */
int64_t index_highest_number(struct list_index *index, const char *prefix);

/* Whether a listed row is from a later store. May read all rows. */
bool index_has_later_edition(struct list_index *index, int64_t edition);

bool index_has_edits(const struct list_index *index);

/* Whether OWNER.changes must be written: it has changed, or has rows that no longer count. */
bool index_has_unsaved_edits(const struct list_index *index);

/* Writes a new OWNER.changes. It is empty if the index has absorbed it. */
void index_write_edits(struct list_index *index, const char *path);

#endif
