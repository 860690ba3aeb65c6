/* A client-side cache of a contract's state, fetched page by page, for evaluating events locally.
 * Nothing is recorded; only the ledger's result is authoritative.
 *
 *   rules_apply > store > a cached page with the key > otherwise Rows, starting at that key */
#ifndef CLIENTS_CORE_STATE_CACHE_H
#define CLIENTS_CORE_STATE_CACHE_H

#include "clients/core/contract_fetch.h"
#include "rules/rules.h"

enum { MIRROR_PAGES = 48 };

struct mirror;

/* The program and the session outlive it. The caller frees it. */
struct mirror *mirror_new(struct session *s, const struct rules_program *program);

/* The party that signs events which anyone may sign; it outlives the mirror. Accepts NULL. */
void mirror_set_signer(struct mirror *m, const char *party);

/* For an event whose result depends only on one party's rows and accounts: a table or an account
 * without keys that the profile may not read counts as empty. With `local`, a follower may answer.
 */
void mirror_use_visible(struct mirror *m, uint32_t page_size, bool local);

/* Accepts NULL. */
void mirror_free(struct mirror *m);

/* Empties the cache, because the ledger has changed. */
void mirror_forget(struct mirror *m);

struct rules_store *mirror_store(struct mirror *m);

/* Whether it has read a table of which the profile may read only some rows. */
bool mirror_filtered(const struct mirror *m);

/* Tries a typed event now, signed by those who must. *ret is the outcome that the ledger would
 * give, in the arena, which must allow RULES_APPLY_ARENA_MAX. Fails if the state cannot be read.
 * The version in force decides; tables are numbered as in the mirror's program. */
err mirror_try(struct mirror *m, struct law *law, const struct law_event *e, struct arena *a,
               struct rules_out *ret) ERR_MUST_USE;

/* From now on, a lookup by full key finds the rows that this accepted event sets. Scans, counts and
 * balances stay as the ledger has them. */
void mirror_assume(struct mirror *m, const struct rules_out *out);

/* From now on, every lookup, scan and count sees the rows that this accepted event sets or removes.
 * Balances stay as the ledger has them. */
void mirror_apply(struct mirror *m, const struct rules_out *out);

/* From now on, this one table is empty and never fetched. */
void mirror_omit(struct mirror *m, const char *table);

/* From now on, a lookup by full key finds no row of this one table. */
void mirror_ignore(struct mirror *m, const char *table);

/* From now on, balances include the postings of this accepted event. */
void mirror_assume_postings(struct mirror *m, const struct rules_out *out);

/* Replaces the cached balances by those that the event is likely to read, many in each call.
 * Whatever this misses, mirror_try reads singly. */
err mirror_prefetch(struct mirror *m, struct law *law, const struct law_event *e) ERR_MUST_USE;

/* As law_type_event, and also finds a legal date that is stored in a row. The date stays unknown if
 * the row is missing or hidden from this client. */
err mirror_type_event(struct law *law, struct law_event *e, struct arena *a) ERR_MUST_USE;

/* Returns the first read failure since the last call, which invalidates all results computed since.
 * The reason is in the session. */
err mirror_failure(struct mirror *m) ERR_MUST_USE;

#endif
