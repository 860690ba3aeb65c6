/* With which keys institutions sign. They add, revoke and lose keys (keyring.h), so one request is
 * signed again, each time that it is sent, with those that count then. */
#ifndef TESTS_SIM_PRODUCT_SIGNING_H
#define TESTS_SIM_PRODUCT_SIGNING_H

#include "base/arena.h"
#include "ledger/ledger.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/world.h"

struct machine;
struct request;
struct rpc_result;
struct sign_key;

/* ---- keys: the same in every history ---- */

/* The private one; to be freed. */
struct sign_key *signing_key(struct key_name key);
void signing_public(struct key_name key, uint8_t ret[32]);

/* ---- signatures ---- */

/* An envelope in the arena. */
struct bytes signing_with(struct arena *a, struct sign_key *const keys[], uint32_t count,
                          struct bytes body);
struct bytes signing_by(struct arena *a, const struct key_name keys[], uint32_t count,
                        struct bytes body);

/* Who has to sign a request, with the first keys, if these institutions (by bit) take part; 0: it
 * is no institution's. */
uint32_t signing_who(const struct request *r, uint32_t members,
                     struct key_name ret[SIM_INSTITUTIONS_MAX]);

/* The request, signed with the keys that count. Lasts as long as the history. */
struct bytes signing_now(struct world *w, uint64_t number);

/* The same with a key that was revoked, as somebody would who has stolen it; data NULL: there is
 * none. */
struct bytes signing_late(struct world *w, uint64_t number);

/* Whether the envelope of this request was refused for a key that has signed it. That must be
 * revoked, or one that a recovery knows nothing of: signed again the request may be taken. */
bool signing_is_refused(struct world *w, uint64_t number, struct bytes envelope,
                        const struct rpc_result *r);

/* Whether one of those who have signed it has revoked the key since. */
bool signing_is_old(const struct world *w, struct bytes envelope);

/* Looks who has signed the requests of this block, and what keeps those from being recorded that
 * are void. How many institutions have signed each; to be freed; NULL: no request is theirs. */
uint32_t *signing_check_block(struct machine *m, const struct ledger_result *r);

/* The institutions that decide what goes on from this ledger, each with a key that counts there. */
uint32_t signing_keys_of(const struct ledger *l, struct key_name ret[SIM_INSTITUTIONS_MAX]);

#endif
