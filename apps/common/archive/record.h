/* The stored form of one revision of a document. Private to this folder.
 *
 *   issued/KEY.HASH.pdf   the document; written first, so a crash leaves at most an unused file
 *   issued/KEY.json       {"seal": SHA-256 of a tag and the record's text, "record": {...}} */
#ifndef APPS_COMMON_ARCHIVE_RECORD_H
#define APPS_COMMON_ARCHIVE_RECORD_H

#include "apps/common/archive/archive.h"

#define ARCHIVE_RECORD_SUFFIX ".json"

enum { ARCHIVE_KEY_SIZE = 129, ARCHIVE_HASH_SIZE = 65, ARCHIVE_FILE_MAX = 1 << 30 };

/* Names a revision in the folder and on the ledger: "invoice-FA-1", then "invoice-FA-1+2". */
void archive_key(const struct archive_id *id, uint32_t revision, char ret[ARCHIVE_KEY_SIZE]);

/* False unless the file is a record. */
bool archive_key_of_file(const char *file, char ret[NAME_MAX + 1]);

void archive_hash(struct bytes content, char ret[ARCHIVE_HASH_SIZE]);

/* *ret is the new record, with "seal" added. NOT_FOUND, CORRUPT, UNSUPPORTED, IO. */
err archive_record_load(const struct folder *folder, const char *key, json_t **ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Replaces *ret by the document, and checks its hash. CORRUPT, IO. */
err archive_record_content(const struct folder *folder, const json_t *record, struct buf *ret,
                           struct errtext *reterr) ERR_MUST_USE;

/* Needs the lock, and the record's "key" and "file". An interrupted removal can be repeated. IO. */
err archive_record_remove(struct folder *folder, const json_t *record,
                          struct errtext *reterr) ERR_MUST_USE;

/* An empty file KEY.lost says that the issuer has accepted the loss. Writing needs the lock. IO. */
bool archive_is_written_off(const struct folder *folder, const char *key);
err archive_write_off(struct folder *folder, const char *key, struct errtext *reterr) ERR_MUST_USE;

bool archive_record_of_ledger(const json_t *record, const struct profile *profile);

/* Whether the issuer or a predecessor has issued it. */
bool archive_record_is_owned(const struct archive *a, const json_t *record);

/* Needs the folder's lock. *ret is as from archive_record_load. INVALID, EXISTS, IO. */
err archive_record_store(struct archive *a, const struct archive_id *id, uint32_t revision,
                         const struct archive_file *file, json_t **ret) ERR_MUST_USE;

#endif
