/* The funders of a contract that includes the module `care_funders`, and who has succeeded them. */
#ifndef APPS_COMMON_BANK_TABLES_FUNDERS_H
#define APPS_COMMON_BANK_TABLES_FUNDERS_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

struct funders {
    json_t *successors; /* owned: each present or former funder, with the one that it is today */
    bool any_admitted;  /* there are more than the header's, or one of those works alone */
};

/* Whether today's version records its funders' advances. Only then can they be read. */
bool funders_are_recorded(const struct law *law);

/* Call funders_done also after a failure. DENIED, TIMEOUT, INVALID. */
err funders_read(const struct law *law, struct funders *ret) ERR_MUST_USE;

/* As the module's `successor_of`, but NULL for a party that never was a funder. */
const char *funders_successor(const struct funders *f, const char *party);

/* Accepts an all-zero struct. */
void funders_done(struct funders *f);

#endif
