/* Builds the reply of Contracts.Schema. The caller fills in `at`, `until_date`, `latest_version`,
 * `today` and the contract's height, which depend on the ledger. Lists are in the arena, for which
 * LEDGER_QUERY_ARENA_MAX bytes suffice; strings may be views into the program. Pure; any thread. */
#ifndef LEDGER_QUERY_SCHEMA_H
#define LEDGER_QUERY_SCHEMA_H

#include "proto/schema.h"
#include "rules/rules.h"

/* Fails with LIMIT if the values of the contract's terms would not fit in a message. */
err schema_of_program(const struct rules_program *p, struct arena *a, struct schema_reply *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Adds the roles and emitted events, which schema_of_program leaves out. */
void schema_add_names(const struct rules_program *p, struct arena *a, struct schema_reply *s);

/* Builds the schema of the reserved contract `ledger`, with the actions of that feature level. */
void schema_of_governance(uint32_t level, struct arena *a, struct schema_reply *ret);

#endif
