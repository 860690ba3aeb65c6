/* Whether an unbooked bank payment is a person's. Her export, her erasure and legal holds all
 * decide by this.
 *
 * Only an account of her own proves it. A name never does, because the payment of a namesake or a
 * relative must be neither disclosed to her nor erased. So names are compared generously, and a
 * match is left to an officer. */
#ifndef APPS_COMMON_DIRECTORY_BANK_IDENTITY_H
#define APPS_COMMON_DIRECTORY_BANK_IDENTITY_H

#include <jansson.h>

#include "apps/common/directory/list_index.h"

/* The accounts and names of one person, or of several who are erased together. */
struct bank_identity {
    json_t *accounts; /* set of IBANs */
    json_t *shared;   /* set of those that somebody else has too */
    json_t *names;    /* set; each as its folded words */
};

enum payment_link { PAYMENT_NOT_HERS, PAYMENT_MAY_BE_HERS, PAYMENT_HERS };

/* The members of a kept payment that are ids. Whoever orders a payment chooses them. */
enum { PAYMENT_ID_COUNT = 4 };
extern const char *const PAYMENT_IDS[PAYMENT_ID_COUNT];

struct bank_identity bank_identity_new(void);

/* Adds the names, account holders and accounts of all versions of a person's row. */
void bank_identity_add(struct bank_identity *identity, struct index_versions versions);

/* Notes whether the list has this account for somebody who is not in the array `parties`. It may
 * scan the list. */
void bank_identity_check_shared(struct bank_identity *identity, struct list_index *list,
                                const char *iban, const json_t *parties);

/* A kept payment in the form that bank_identity_link compares, as a new object. */
json_t *bank_identity_fold(const json_t *payment);

enum payment_link bank_identity_link(const struct bank_identity *identity, const json_t *folded);

/* Whether an id contains the person's IBAN, or a part of the person's name. */
bool bank_identity_is_in_id(const struct bank_identity *identity, const char *id);

/* Accepts an all-zero struct. */
void bank_identity_done(struct bank_identity *identity);

#endif
