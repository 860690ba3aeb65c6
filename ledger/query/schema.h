/* What a contract takes and keeps, as Contracts.Schema tells it. Everything but `at`, `until_date`,
 * `latest_version`, `today` and the contract's height is filled in: those are the ledger's to say.
 * Lists are in the arena, of which LEDGER_QUERY_ARENA_MAX bytes do; texts may be views into the
 * program. Pure; any thread. */
#ifndef LEDGER_QUERY_SCHEMA_H
#define LEDGER_QUERY_SCHEMA_H

#include "proto/schema.h"
#include "rules/rules.h"

/* LIMIT: the values of its terms would fill more than a message. */
err schema_of_program(const struct rules_program *p, struct arena *a, struct schema_reply *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Adds the roles and emitted events, which schema_of_program leaves out. */
void schema_add_names(const struct rules_program *p, struct arena *a, struct schema_reply *s);

/* The reserved contract `ledger`, with the actions that a ledger at that level takes. */
void schema_of_governance(uint32_t level, struct arena *a, struct schema_reply *ret);

#endif
