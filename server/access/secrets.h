/* Secret tables (docs/reference/read-policies.md). The filter of rules/access/ hides their rows.
 * This hides what else depends on them, also in the contracts that read them with `uses`.
 *
 * A table is *kept* from a caller who does not read all its rows. What is hidden never depends on
 * which rows exist, because the hiding would then be an answer. Loop thread only. */
#ifndef SERVER_ACCESS_SECRETS_H
#define SERVER_ACCESS_SECRETS_H

#include "rules/explain/explain.h"
#include "server/access/access_control.h"

/* Whether the place is in a secret table, whoever asks. */
bool secrets_table(const struct principal *s, const struct ledger_place *place);

/* Returns a flag for each table of the contract's newest version that says whether it is secret, or
 * NULL if none is. The array is valid until the next block. */
const bool *secrets_tables(const struct principal *s, struct bytes contract);

/* Whether a stored key or key prefix is of a table that is kept from the caller. */
bool secrets_kept_in(const struct principal *s, struct bytes key);

/* Whether the event touches a secret table of its own contract, and the caller does not read its
 * decisions in full. */
bool secrets_kept_by(const struct principal *s, struct bytes contract, struct bytes action);

/* The same, and the caller reads as a party of that contract's header. */
bool secrets_keeper(const struct principal *s, struct bytes contract, struct bytes action);

/* A canonical outcome without its member "spent", in the arena; empty if that is full. */
struct bytes secrets_without_steps(struct bytes outcome_json, struct arena *a);

/* A record's outcome as the caller sees it. It has no step count if secrets_kept_by holds, or if
 * the statement that rejected it depends on a kept table. */
struct bytes secrets_outcome(const struct principal *s, const struct ledger_record *r,
                             struct arena *a);

/* For a caller who reads the whole trace otherwise: if the decision has read a kept table, removes
 * from `trace` and `missing` what depends on it, in the arena, and returns true. */
bool secrets_filter_decision(const struct principal *s, const struct ledger_explanation *x,
                             struct arena *a, struct rules_decision *decision);

#endif
