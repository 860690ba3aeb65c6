/* Helpers for the actions on a party's keys. A check that fails rejects the running action (`struct
 * deed`) and returns false. */
#ifndef LEDGER_GOVERNANCE_GOVERN_KEYS_H
#define LEDGER_GOVERNANCE_GOVERN_KEYS_H

#include "ledger/governance/govern_deed.h"

/* Checks that the argument `key` is valid, and that no party has or had it. */
bool deed_key_available(struct deed *d);

/* Reads the arguments `purpose`, `label` and `expires`. */
bool deed_key_attributes(struct deed *d, enum party_kind owner, struct key_attributes *ret);

/* Checks that the party can get another key, once `freed` of its valid keys are revoked. */
bool deed_key_room(struct deed *d, const struct party *party, size_t freed);

/* Marks the keys that a new one with these attributes replaces: earlier paper codes. */
void deed_keys_replaced(const struct party *party, const struct key_attributes *added,
                        bool marked[PARTY_KEYS_EVER_MAX]);

/* How many of the marked keys are valid now. */
size_t deed_keys_freed(const struct deed *d, const struct party *party,
                       const bool marked[PARTY_KEYS_EVER_MAX]);

/* These append effects, and deed_keys_store ends their list. */
void deed_key_effect(struct deed *d, const char *name, const char *clause,
                     const struct party *party, const struct ledger_key *key);
void deed_keys_revoke(struct deed *d, struct party *party, const bool marked[PARTY_KEYS_EVER_MAX]);
void deed_keys_store(struct deed *d, struct party *party);

#endif
