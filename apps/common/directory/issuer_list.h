/* The people list from which a party issues bills, letters and bank files, checked against the
 * ledger if she has registered it (docs/reference/directory.md). */
#ifndef APPS_COMMON_DIRECTORY_ISSUER_LIST_H
#define APPS_COMMON_DIRECTORY_ISSUER_LIST_H

#include <jansson.h>

#include "apps/common/directory/registry.h"
#include "apps/common/people/people.h"
#include "storage/folder.h"

struct issuer_list_request {
    struct law *law;
    struct folder *folder; /* locked, and left so, if a version is kept */
    const char *issuer;    /* her stored list is used, or else the predecessor's */
    /* If not NULL, the result may have only this party and the issuer. */
    const char *only;
    /* If not NULL, all that the command writes is addressed to this party. */
    const char *addressee;
    bool dry_run; /* keeps no version */
};

struct issuer_list {
    struct people people; /* with roles bound; empty unless found */
    bool found;           /* false: there is no stored list that the caller may use */
    bool registered;
    char path[PATH_MAX];             /* of the file, for messages */
    char owner[PARTY_SIZE];          /* the issuer, or the predecessor whose list this is */
    struct account_status *accounts; /* owned; one for each person, or NULL */
    json_t *changed;                 /* {party: {old, new, day}}; with `only`, just hers */
    json_t *shared;                  /* [{iban, parties: []}]; empty with `only` */
};

/* Returns an exit code and prints the reason of a failure: EXIT_USAGE for a file with errors, and
 * EXIT_REFUSED for a row that differs from the ledger. A missing
 * list is no failure. The session stays open. The caller frees *ret either way. */
int issuer_list_load(const struct issuer_list_request *request, struct issuer_list *ret);

struct account_status issuer_list_account(const struct issuer_list *list, const char *party);

/* Returns the party's former IBAN if the list's versions show a change after that day, or else
 * NULL. */
const char *issuer_list_replaced_iban(const struct issuer_list *list, const char *party,
                                      int32_t day);

/* Warns of a recent change of the owner's account, to which the documents ask people to pay. */
void issuer_list_warn(const struct issuer_list *list, const struct law *law);

/* Accepts an all-zero struct. */
void issuer_list_done(struct issuer_list *list);

/* Whether the issuer's own or inherited list is registered. Needs no folder. */
err issuer_list_is_registered(struct law *law, const char *issuer, bool *ret) ERR_MUST_USE;

#endif
