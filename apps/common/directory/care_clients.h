/* For whom each caregiver works, since a client's legal hold also keeps her caregivers. A people
 * list does not say so: that would tell its owner more than the ledger lets her read. */
#ifndef APPS_COMMON_DIRECTORY_CARE_CLIENTS_H
#define APPS_COMMON_DIRECTORY_CARE_CLIENTS_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

/* With the list's owner, and the option that overrides it. */
#define CARE_CLIENTS_UNKNOWN_FORMAT                                                                \
    "there are legal holds, and %s does not read whose caregiver somebody is. Ask the funders "    \
    "to place a hold on each caregiver of a held client, then give %s"

struct care_clients {
    json_t *by_caregiver; /* a set of clients for each; the caller frees it */
    bool is_partial;      /* the profile does not read all agreements */
};

/* The contract that has a care contract's agreements; empty for any other. */
struct bytes care_agreements_owner(const struct rules_program *program);

/* Whether one of the caregivers works for her. */
bool care_clients_has(const struct care_clients *c, const char *party);

/* From the readable agreements and credits of a care contract, or of the one whose claims this
 * contract recovers. Finds nobody for any other. Resets the session's arena. */
err care_clients_read(const struct law *law, struct care_clients *ret) ERR_MUST_USE;

#endif
