/* What a directory holds about one person, for her data export. */
#ifndef APPS_COMMON_DIRECTORY_PERSONAL_FILES_H
#define APPS_COMMON_DIRECTORY_PERSONAL_FILES_H

#include <jansson.h>

#include "clients/core/session_ask.h"

struct personal_files {
    json_t *rows;      /* [{contract, owner, version, kept, listed, details: {name, iban, ...}}] */
    json_t *documents; /* [{contract, kind, number, revision, ..., file, content}], in base64 */
    json_t *bank_entries; /* [{contract, day, amount, name, iban, ...}], not booked yet */
    bool incomplete; /* something was unreadable, or a document has no content for lack of room */
};

/* For the profile's person. `directory` is as for folder_open. The caller frees the arrays. */
struct personal_files personal_files_collect(struct session *s, const char *directory);

#endif
