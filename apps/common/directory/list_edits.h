/* What edits of single people have changed in the stored file, which stays as it was uploaded.
 *
 * The edits are an object with a record for each party. All its members are optional:
 *
 *   role      the party's name in a member list, such as "organiser"
 *   added     an edit added the party, so the file may lack it
 *   removed   an edit removed the party, so the file may still have it
 *   cells     {COLUMN: {is: TEXT, was: [TEXT]}}
 *   meters    [{meter, produces, added, removed, cells}]: the party's rows in a member list
 *   pending   the Unix time of an edit that awaits its signature, and is not in the record yet
 *   removing  the pending edit removes the party
 *
 * An edit applies wherever a file still has a value from before it. So the same rule yields the
 * stored list, and protects the edit from the upload of a spreadsheet that is older than it. */
#ifndef APPS_COMMON_DIRECTORY_LIST_EDITS_H
#define APPS_COMMON_DIRECTORY_LIST_EDITS_H

#include <jansson.h>

#include "apps/common/people/people.h"

/* Whether two cells differ at most as committed_value allows. */
bool list_edits_same(enum people_column column, const char *a, const char *b);

/* Adds a change to a person's record. `before` is NULL if the person is added, and `after` is NULL
 * if the person is removed. */
void list_edits_note(json_t *record, const struct person *before, const struct person *after);

/* Adds the change of one cell to an object of cells. `was` may be NULL. */
void list_edits_note_cell(json_t *cells, const char *column, const char *was, const char *is);

/* The party, or its role, as the file names it. */
const char *list_edits_name(const char *party, const json_t *record);

/* The options and results of applying the edits to an uploaded file. */
struct edits_upload {
    bool is_partial; /* a blank cell or a missing person says nothing, as with --merge */
    struct findings *findings;
    json_t *kept; /* gets an item of list_changes.h, from the file to the edit, for each person */
    size_t appended; /* the number of people that the edits added after the file's rows */
};

/* Applies the edits to a file's people, before roles are bound, and marks the parts that the file
 * lacks. `upload` is NULL for the stored file. */
void list_edits_apply(json_t *edits, struct people *people, struct edits_upload *upload);

/* Marks a record, or a part of it, as one that the file lacks. */
void list_edits_mark(json_t *part);
bool list_edits_is_marked(const json_t *part);

/* Empties the records of `people`, or all records if `people` is NULL. */
void list_edits_overwrite(json_t *edits, const struct people *people);

/* After an upload has become the list `result`: deletes the parts that the file had or replaced. */
void list_edits_retain(json_t *edits, const struct people *result, bool is_partial);

#endif
