/* What a directory holds about one person. A data export consists of this, and an erasure reports
 * what is left of it. */
#ifndef APPS_COMMON_DIRECTORY_PERSONAL_FILES_H
#define APPS_COMMON_DIRECTORY_PERSONAL_FILES_H

#include <jansson.h>

#include "apps/common/directory/bank_identity.h"
#include "clients/core/session_ask.h"

struct personal_search {
    const char *directory; /* as for folder_open */
    const char *party;
    struct bank_identity *identity; /* what is known of her already; her rows add to it */
    bool with_content;              /* also read the stored files and her documents */
};

/* Arrays. Each item also has its `contract`. */
struct personal_files {
    json_t *lists;       /* {owner}: those that have her */
    json_t *rows;        /* {owner, version, kept, listed, details: {name, iban, ...}} */
    json_t *file_rows;   /* {owner, cells}: see file_rows.h */
    json_t *meter_edits; /* {owner, meter, cells, ...}: see list_edits.h */
    json_t *documents;   /* {kind, number, revision, ..., file, content}, in base64 */
    json_t *bank_entries, *doubtful_entries; /* see kept_entries_find */
    bool incomplete; /* something was unreadable, or a document has no content for lack of room */
};

/* Searches every contract's folder. May reset the session's arena. The caller frees the result. */
struct personal_files personal_files_collect(struct session *s,
                                             const struct personal_search *search);

/* Accepts an all-zero struct. */
void personal_files_done(struct personal_files *files);

#endif
