/* The parties that a contract's header names, and those in the rows that a session may read. */
#ifndef APPS_COMMON_PEOPLE_COUNTERPARTIES_H
#define APPS_COMMON_PEOPLE_COUNTERPARTIES_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "crypto/sha256.h"

/* In the order of today's header; empty after the last. */
struct bytes counterparties_declared(const struct law *law, size_t index);

/* Changes whenever a role gets another holder. */
void counterparties_hash_roles(const struct rules_program *header, struct sha256 *hash);

/* Those of today's header, as a new array. A party with several roles appears once. */
json_t *counterparties_of_header(const struct law *law);

struct counterparties_search {
    /* Called for each party in a row. True if it is one of those missing. */
    bool (*found)(void *ctx, const char *party);
    void *ctx;
    size_t missing; /* the search ends at 0 */
};

/* Reads the contract's own tables, and the agreements that it uses. A table is left after a page
 * without a missing party, so that years of one household's readings cost one or two calls. */
err counterparties_find(struct law *law, struct counterparties_search *search) ERR_MUST_USE;

/* Sets to true each member of the object, at most 100 parties, that a readable row names. It reads
 * only rows that name one of them. */
err counterparties_among(struct law *law, json_t *parties) ERR_MUST_USE;

#endif
