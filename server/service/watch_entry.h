/* The optional parts of a watch entry: its request, and its effects with named fields.
 * Loop thread only. */
#ifndef SERVER_SERVICE_WATCH_ENTRY_H
#define SERVER_SERVICE_WATCH_ENTRY_H

#include "ledger/query/origin.h"
#include "proto/service.h"
#include "server/access/access_control.h"

enum {
    WATCH_ARGS_BYTES_MAX = 7 * ARGS_BYTES_MAX, /* JSON escapes a control character in 6 bytes */
    WATCH_NAMED_BYTES_MAX = 1 << 20, /* fits a message beside the effects and the arguments */
};

/* Adds what the caller may read of the entry's request, copied into the arena, and logs that. */
void watch_entry_add_request(struct watch_entry *entry, const struct principal *who,
                             const struct origin *origin, struct arena *a);

/* Names the entry's effects, which must be those that the caller may read. */
void watch_entry_add_names(struct watch_entry *entry, const struct ledger *l, struct arena *a);

/* Bytes of the parts whose size varies widely. */
size_t watch_entry_size(const struct watch_entry *entry);

#endif
