/* The documents' seals on the ledger. Private to this folder. */
#ifndef APPS_COMMON_ARCHIVE_SEALS_H
#define APPS_COMMON_ARCHIVE_SEALS_H

#include "apps/common/archive/archive.h"

/* Adds key: seal to the object, for each revision of the document with this first key, or for all
 * documents if it is NULL. Adds nothing for an unregistered list. DENIED, TIMEOUT. */
err archive_seals_read(struct archive *a, const char *key, json_t *seals) ERR_MUST_USE;

/* The same for all documents to one recipient, which the node finds in its index. */
err archive_seals_read_to(struct archive *a, const char *who, json_t *seals) ERR_MUST_USE;

/* DENIED if a pause would keep a new document from getting its seal. TIMEOUT. */
err archive_seals_check_pause(struct archive *a) ERR_MUST_USE;

/* Notes a record for archive_seal. */
void archive_seals_queue(struct archive *a, const json_t *record);

#endif
