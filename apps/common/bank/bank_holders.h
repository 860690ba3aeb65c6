/* The bank accounts in the manager's list of people, checked. */
#ifndef APPS_COMMON_BANK_BANK_HOLDERS_H
#define APPS_COMMON_BANK_BANK_HOLDERS_H

#include "apps/common/people/people.h"
#include "formats/bank/sepa.h"

struct holders {
    struct people people;
    struct sepa_holder *list; /* owned; one for each person, perhaps without an IBAN */
};

/* False: all faults were told. The caller frees *ret either way. */
bool holders_read(const char *path, const char *contract, struct holders *ret);

/* Reports each IBAN, BIC, creditor identifier and mandate reference that is given but invalid. */
void holders_check(const struct people *people, struct findings *f);

/* See people_bind_roles. */
void holders_bind_roles(struct holders *h, const struct rules_program *program);

/* NULL: not in the list, or without an IBAN. */
const struct sepa_holder *holders_find(const struct holders *h, const char *party);

/* Accepts an all-zero struct. */
void holders_done(struct holders *h);

#endif
