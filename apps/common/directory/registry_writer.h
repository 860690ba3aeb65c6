/* Sends events of registry.directory in order, in as few atomic requests as possible. */
#ifndef APPS_COMMON_DIRECTORY_REGISTRY_WRITER_H
#define APPS_COMMON_DIRECTORY_REGISTRY_WRITER_H

#include "apps/common/directory/registry.h"
#include "cli/common/unsigned.h"
#include "clients/core/request.h"

enum { REGISTRY_ITEMS_MAX = 1000, REGISTRY_EVENTS_MAX = 4 }; /* of an event; of a request */

struct registry_writer {
    size_t requests; /* sent so far */
    /* Private. */
    struct law law;
    const char *signer;
    struct unsigned_requests *unsent;
    struct signers signers;
    struct arena arena;
    struct event events[REGISTRY_EVENTS_MAX];
    struct request_fill fill;
};

/* Loads the contract and the signer's key. With `unsent`, requests go there and need no key.
 * Free *ret either way. */
err registry_writer_open(struct session *s, const char *signer, struct unsigned_requests *unsent,
                         struct registry_writer *ret) ERR_MUST_USE;

/* Takes the reference to `args`. May send the earlier events. CONFLICT: one was rejected. */
err registry_writer_add(struct registry_writer *w, const char *action, json_t *args) ERR_MUST_USE;

err registry_writer_flush(struct registry_writer *w) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void registry_writer_done(struct registry_writer *w);

/* Accepts NULL for a new person. */
int64_t registry_next_number(const struct registry_entry *current);

/* Sends one person's next entry, and any earlier events. `current` is NULL for a new person. */
err registry_writer_store(struct registry_writer *w, const char *list_of, const char *party,
                          const struct registry_entry *current,
                          const struct commitment *commitment) ERR_MUST_USE;

/* An item of the event `store`. */
json_t *registry_item(const char *party, int64_t no, const struct commitment *commitment);

#endif
