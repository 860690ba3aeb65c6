/* Where a watch goes on. The file is the same for the libraries of all languages
 * (docs/how-to/use/watch-the-ledger.md). */
#ifndef CLIENTS_C_CHECKPOINT_H
#define CLIENTS_C_CHECKPOINT_H

#include "clients/c/concordat.h"
#include "proto/service.h"

struct watch_place {
    uint64_t next;
    bool has_digest; /* of the record before next, if that is known */
    uint8_t digest[32];
    uint8_t filter[32];
};

/* The hash of a filter of one contract and its actions, which are sorted. */
void checkpoint_filter(const struct watch_request *q, uint8_t ret[32]);

/* Without the file *place stays as it is, and so does its filter if the file has none. */
bool checkpoint_load(const char *path, const uint8_t ledger_id[32], struct watch_place *place,
                     struct concordat_error **error);

/* Replaces the file in one step, and syncs it. */
bool checkpoint_save(const char *path, const uint8_t ledger_id[32], const struct watch_place *place,
                     struct concordat_error **error);

#endif
