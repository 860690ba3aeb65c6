/* Wraps a contract store and reports the parties whose rows and balances an evaluation reads.
 * The outcome of a dry run depends on them even if it shows none, so they go to the access log. */
#ifndef LEDGER_APPLY_READ_OBSERVER_H
#define LEDGER_APPLY_READ_OBSERVER_H

#include "rules/rules.h"

struct read_observer {
    struct rules_store store; /* the wrapped store; it must have `owner` */
    /* Called with the contract that owns the data, possibly several times for one party. */
    void (*on_party)(void *ctx, struct bytes contract, struct bytes party);
    void *ctx;
    struct arena *scratch; /* reset at each read */
};

/* A store that answers as the wrapped one does. The observer must outlive it. */
struct rules_store read_observer_store(struct read_observer *observer);

#endif
