/* Describes a read policy as JSON, and prints that description in words.
 *
 *   {"statements":[{"kind":"allow","description":"Payers read their debt","data":["account owed"],
 *                   "readers":["bill[this.id].payer"],"lookups":["registry.mandates/latest"]}],
 *    "tests":2}
 *
 * The other kinds are `representatives`, `sensitive`, `only`, and `define`, described by its
 * source. `lookups` lists tables of other contracts. A policy that does not compile is
 * {"error":"..."}. With `access 2`, either form lists what header parties no longer read in full:
 *
 *   "removes":[{"role":"city","party":"ville","data":["table budget"],"events":["grant"]}] */
#ifndef CLI_COMMON_POLICY_SHOW_H
#define CLI_COMMON_POLICY_SHOW_H

#include <jansson.h>

#include "cli/common/i18n.h"
#include "rules/access/policy.h"

/* A new object, or JSON null for an empty text. */
json_t *policy_show_json(const struct rules_program *program, struct bytes text);

void policy_show_print(const json_t *policy, const struct reader *r);

/* Prints JSON lines with the cost bound of each subject, and whether reads of it may scan. */
void policy_show_bounds(const struct rules_policy *policy);

#endif
