/* The parties that a contract's header names, and those in the rows that a session may read. */
#ifndef APPS_COMMON_PEOPLE_COUNTERPARTIES_H
#define APPS_COMMON_PEOPLE_COUNTERPARTIES_H

#include "clients/core/contract_fetch.h"

/* In the header's order; empty after the last. */
struct bytes counterparties_declared(const struct law *law, size_t index);

struct counterparties_search {
    /* Called for each party in a row. True if it is one of those missing. */
    bool (*found)(void *ctx, const char *party);
    void *ctx;
    size_t missing; /* the search ends at 0 */
};

/* Reads the contract's own tables. A table is left after a page without a missing party, so that
 * years of one household's readings cost one or two calls. */
err counterparties_find(struct law *law, struct counterparties_search *search) ERR_MUST_USE;

#endif
