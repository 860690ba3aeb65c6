/* The bank accounts in the manager's list of people, checked. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_HOLDERS_H
#define APPS_COMMON_BANK_TABLES_BANK_HOLDERS_H

#include "apps/common/directory/issuer_list.h"
#include "apps/formats/bank/sepa.h"

struct holders {
    struct issuer_list source;
    struct sepa_holder *list; /* owned; one for each person, perhaps without an IBAN */
    struct map sharers;       /* of source.shared, by IBAN */
};

/* See issuer_list_load. The caller frees *ret either way. */
int holders_load(const struct issuer_list_request *request, struct holders *ret);

/* One person's account; bank_details_check reports what is invalid. */
struct sepa_holder holders_account(const struct person *person);

/* Banks verify the payee's name, so the user must know if a file loses part of it or of the
 * address. The party is in the list. */
void holders_warn_of_lost_text(const struct holders *h, const char *party);

/* Returns NULL if the party is not in the list, or has no IBAN. */
const struct sepa_holder *holders_find(const struct holders *h, const char *party);

/* Copies one of the list's accounts and adds its holder's address, which otherwise only accounts
 * outside the European Economic Area have. Returns false if the holder's row lacks the city or the
 * country. */
bool holders_with_address(const struct holders *h, const struct sepa_holder *account,
                          struct sepa_holder *ret);

/* A new array of the first few other parties with this IBAN; NULL if there are none. */
json_t *holders_sharing(const struct holders *h, const struct sepa_holder *account);

/* Accepts an all-zero struct. */
void holders_done(struct holders *h);

#endif
