/* A client-side cache of a contract's state, fetched page by page, for evaluating events locally.
 * Nothing is recorded; only the ledger's result is authoritative.
 *
 *   rules_apply > store > a cached page with the key > otherwise Rows, starting at that key */
#ifndef CLIENTS_CORE_STATE_CACHE_H
#define CLIENTS_CORE_STATE_CACHE_H

#include "clients/core/contract_fetch.h"
#include "rules/rules.h"

enum { MIRROR_PAGES = 48 };

struct state_cache;

/* The program and the session outlive it. The caller frees it. */
struct state_cache *state_cache_new(struct session *s, const struct rules_program *program);

/* The party that signs events which anyone may sign; it outlives the mirror. Accepts NULL. */
void state_cache_set_signer(struct state_cache *m, const char *party);

/* For an event whose result depends only on one party's rows and accounts: a table or an account
 * without keys that the profile may not read counts as empty. With `local`, a follower may answer.
 */
void state_cache_use_visible(struct state_cache *m, uint32_t page_size, bool local);

/* Accepts NULL. */
void state_cache_free(struct state_cache *m);

/* Empties the cache, because the ledger has changed. */
void state_cache_forget(struct state_cache *m);

struct rules_store *state_cache_store(struct state_cache *m);

/* Whether it has read a table of which the profile may read only some rows. */
bool state_cache_filtered(const struct state_cache *m);

/* Tries a typed event now, signed by those who must. *ret is the outcome that the ledger would
 * give, in the arena, which must allow RULES_APPLY_ARENA_MAX. Fails if the state cannot be read.
 * The version in force decides; tables are numbered as in the mirror's program. */
err state_cache_try(struct state_cache *m, struct law *law, const struct law_event *e,
                    struct arena *a, struct rules_out *ret) ERR_MUST_USE;

/* From now on, a lookup by full key finds the rows that this accepted event sets. Scans, counts and
 * balances stay as the ledger has them. */
void state_cache_assume(struct state_cache *m, const struct rules_out *out);

/* From now on, every lookup, scan and count sees the rows that this accepted event sets or removes.
 * Balances stay as the ledger has them. */
void state_cache_apply(struct state_cache *m, const struct rules_out *out);

/* From now on, this one table is empty and never fetched. */
void state_cache_omit(struct state_cache *m, const char *table);

/* From now on, a lookup by full key finds no row of this one table. */
void state_cache_ignore(struct state_cache *m, const char *table);

/* From now on, balances include the postings of this accepted event. */
void state_cache_assume_postings(struct state_cache *m, const struct rules_out *out);

/* Replaces the cached balances by those that the event is likely to read, many in each call.
 * Whatever this misses, state_cache_try reads singly. */
err state_cache_prefetch(struct state_cache *m, struct law *law,
                         const struct law_event *e) ERR_MUST_USE;

/* As law_type_event, and also finds a legal date that is stored in a row. The date stays unknown if
 * the row is missing or hidden from this client. */
err state_cache_type_event(struct law *law, struct law_event *e, struct arena *a) ERR_MUST_USE;

/* Returns the first read failure since the last call, which invalidates all results computed since.
 * The reason is in the session. */
err state_cache_failure(struct state_cache *m) ERR_MUST_USE;

#endif
