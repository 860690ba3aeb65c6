/* The built-in table `successor` of `ledger.roles`, which only read policies can import: who now
 * holds the roles that a party had in earlier versions of a contract. Its rows are derived from
 * the contracts' headers on each read, and are never stored. */
#ifndef LEDGER_QUERY_SUCCESSORS_H
#define LEDGER_QUERY_SUCCESSORS_H

#include "ledger/ledger.h"
#include "rules/rules.h"

#define SUCCESSORS_CONTRACT "ledger.roles"

/* A program that declares the table. The caller frees it before the registry. */
struct rules_program *successors_program(const struct rules_registry *registry);

/* Whether the key belongs to this table. */
bool successors_is_table_key(struct bytes key);

/* Appends the stored form of a key's row on a day. Returns false if there is no such row. */
bool successors_row(const struct ledger *l, int32_t day, struct bytes key, struct buf *out);

/* Calls on_party for each party that `holder` has succeeded in any contract; maybe repeatedly. */
void successors_each_former(const struct ledger *l, int32_t day, struct bytes holder, void *ctx,
                            void (*on_party)(void *ctx, struct bytes party));

#endif
