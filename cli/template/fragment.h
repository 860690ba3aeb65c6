/* Copies the tables, events and tests for bank files into an author's source, once. */
#ifndef CLI_TEMPLATE_FRAGMENT_H
#define CLI_TEMPLATE_FRAGMENT_H

#include "rules/rules.h"

enum { FRAGMENT_CLAUSES = 5 };

extern const struct bytes BANK_FRAGMENT; /* contracts/bank.fragment */

struct fragment_request {
    const char *signer;  /* a role of the header */
    const char *account; /* a family in EUR with one key, a party */
};

struct fragment_result {
    struct bytes text; /* the whole new source, in the arena */
    uint32_t first_clause;
    bool may_overdraw; /* otherwise the contract can reject what the bank has done */
};

/* INVALID: no such role or family, or the source has a name that the fragment declares. */
err fragment_add_bank(const struct rules_program *program, const struct fragment_request *request,
                      struct arena *a, struct fragment_result *ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
