/* The recorded requests for one event of a contract. A party cannot ask for the outcome of her
 * predecessor's requests, but she reads the contract's records. */
#ifndef APPS_COMMON_LISTS_LIST_HISTORY_H
#define APPS_COMMON_LISTS_LIST_HISTORY_H

#include "apps/common/lists/list_import.h"
#include "base/map.h"

struct past_request {
    bool accepted;
    uint64_t time_ns;
};

struct list_history {
    struct map requests; /* request ID to struct past_request, in the import's arena */
    bool hidden;         /* the caller may not read some requests */
    bool erased;         /* some accepted requests have lost their IDs */
    bool pruned;
};

/* Reads the requests of these parties. Free ret->requests either way. */
err list_history_read(struct list_import *m, const struct law_parties *parties,
                      struct list_history *ret) ERR_MUST_USE;

#endif
