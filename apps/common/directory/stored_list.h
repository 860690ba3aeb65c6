/* One owner's files in a contract's folder: OWNER.csv; OWNER.db, which may be missing or describe
 * another file; and after the first edit of one person, OWNER.changes. The list is the file with
 * the edits (list_edits.h). Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_STORED_LIST_H
#define APPS_COMMON_DIRECTORY_STORED_LIST_H

#include "apps/common/directory/list_index_edits.h"
#include "apps/common/directory/stored_file.h"
#include "clients/core/contract_fetch.h"
#include "storage/folder.h"

enum { STORED_LIST_BYTES_MAX = 512 << 20 }; /* a million long rows in UTF-16 */

struct stored_list {
    /* Set by the caller. */
    struct law *law;
    struct folder *folder;
    const char *owner;
    const struct rules_program *header; /* names the parties that roles in the list stand for */
    bool quick; /* recognize the file by its size and time, without reading it */

    char path[PATH_MAX];
    int64_t edition; /* of the indexed file, or of the one that will replace it */
    bool has_file, has_index, has_changes;
    bool is_indexed;          /* the index lists the rows of this very file */
    struct list_index *index; /* empty without a file of its own */
};

/* Today's version if it names the party, or else the newest loaded one that does. */
const struct rules_program *header_naming(const struct law *law, const char *party);

bool stored_list_exists(const struct folder *folder, const char *owner);

/* Everybody with one of the two files, sorted, as a new array. */
json_t *stored_list_owners(const struct folder *folder);

/* Lock the folder first if the list will change. Close it either way. CORRUPT, IO. */
err stored_list_open(struct stored_list *list) ERR_MUST_USE;

/* Accepts one that was not opened. */
void stored_list_close(struct stored_list *list);

err stored_list_status(const struct stored_list *list) ERR_MUST_USE;

/* people_read_stored, the edits and people_bind_roles, for this file or a copy of it. */
void stored_list_parse(const struct stored_list *list, const char *path, struct people *ret,
                       struct findings *f);

/* The file with the edits and all its columns. The caller frees *ret either way. INVALID. */
err stored_list_table(const struct stored_list *list, struct people_table **ret) ERR_MUST_USE;

/* Indexes the stored file if it was replaced, or if its roles have new holders. Writes nothing.
 * Fails with INVALID if the file has errors, which are not quoted. */
err stored_list_refresh(struct stored_list *list) ERR_MUST_USE;

/* The following need the folder's lock. */

/* Writes the index if it has changed. */
err stored_list_save(struct stored_list *list) ERR_MUST_USE;

/* Stores a file and the people parsed from it. */
err stored_list_replace(struct stored_list *list, struct bytes content,
                        const struct people *people) ERR_MUST_USE;

/* Removes the parties in an array from all files. A workbook that has one of them becomes CSV. */
err stored_list_forget(struct stored_list *list, const json_t *parties) ERR_MUST_USE;

#endif
