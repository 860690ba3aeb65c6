/* Names the fields of a watch's effects by the contract versions that produced them. */
#ifndef CLIENTS_C_EFFECT_NAMES_H
#define CLIENTS_C_EFFECT_NAMES_H

#include "clients/c/concordat.h"
#include "clients/core/contract_fetch.h"

enum { EFFECT_NAMES_CONTRACTS_MAX = 32 }; /* cached; a further one replaces the oldest */

/* Start with all zero. */
struct effect_names {
    struct law contracts[EFFECT_NAMES_CONTRACTS_MAX];
    size_t next;
    struct buf json;
};

/* Valid until the next call. Fetches a missing contract over the ledger's connection. */
const char *effect_names_json(struct effect_names *names, struct concordat_ledger *ledger,
                              const struct concordat_entry *entry, struct concordat_error **error);

void effect_names_done(struct effect_names *names);

#endif
