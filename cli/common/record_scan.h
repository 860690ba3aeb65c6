/* Reads the records that a filter selects, up to the end of the ledger. */
#ifndef CLI_COMMON_RECORD_SCAN_H
#define CLI_COMMON_RECORD_SCAN_H

#include "clients/core/session_ask.h"
#include "proto/service.h"

struct record_scan {
    /* The entry lasts for the call. */
    void (*on_record)(void *ctx, const struct watch_entry *entry);
    void *ctx;
    /* Set by record_scan_run. */
    bool hidden; /* the profile may not read some records, or the node cannot send their requests */
    bool pruned;
};

/* Resets the session's arena. Fails with DENIED, TIMEOUT or INVALID. */
err record_scan_run(struct session *s, struct watch_request filter,
                    struct record_scan *scan) ERR_MUST_USE;

#endif
