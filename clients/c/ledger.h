/* What the library keeps of a ledger that is open. */
#ifndef CLIENTS_C_LEDGER_H
#define CLIENTS_C_LEDGER_H

#include "clients/c/connection.h"
#include "clients/core/contract_fetch.h"
#include "rules/model/civil.h"

struct known_contract {
    struct known_contract *next;
    char name[NAME_BYTES_MAX + 1];
    struct law law;
};

struct concordat_ledger {
    struct connection connection;
    const struct concordat_signer *signer; /* whose requests these are, or NULL */
    uint64_t timeout_ns;
    struct concordat_signer
        *parties[PROFILE_KEYS_MAX];   /* owned; by the profile's keys, once read */
    struct known_contract *contracts; /* owned */
};

/* The caller's copy of a path, from the root: files are used for as long as a program runs, and it
 * may change its directory. */
char *ledger_whole_path(const char *path);

/* Begins a call of the library; returns the session to ask with. */
struct session *ledger_begin(struct concordat_ledger *l);

/* The contract, fetched when it is met first. The name has at most NAME_BYTES_MAX. As law_load. */
err ledger_contract(struct concordat_ledger *l, const char *name, struct law **ret) ERR_MUST_USE;

void ledger_forget_contracts(struct concordat_ledger *l);

#endif
