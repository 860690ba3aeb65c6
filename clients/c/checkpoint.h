/* Where a watch goes on. The file is the same for the libraries of all languages:
 *
 *   {"ledger_id": "64 hex digits", "next_position": 1234, "digest": "64 hex digits, or none"} */
#ifndef CLIENTS_C_CHECKPOINT_H
#define CLIENTS_C_CHECKPOINT_H

#include "clients/c/concordat.h"

struct watch_place {
    uint64_t next;
    bool has_digest; /* of the record before next, if that was seen */
    uint8_t digest[32];
};

/* Without the file *place stays as it is. */
bool checkpoint_load(const char *path, const uint8_t ledger_id[32], struct watch_place *place,
                     struct concordat_error **error);

/* Replaces the file in one step, and syncs it. */
bool checkpoint_save(const char *path, const uint8_t ledger_id[32], const struct watch_place *place,
                     struct concordat_error **error);

#endif
