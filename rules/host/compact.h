/* Compiling a contract that stays in memory. */
#ifndef RULES_HOST_COMPACT_H
#define RULES_HOST_COMPACT_H

#include "rules/rules.h"

/* As rules_compile, for a text that rules_compile has accepted. The program decides the same and
 * has the same text and hashes, but no tests, which take most of a contract's memory. */
err rules_compile_compact(const struct rules_env *env, struct bytes text,
                          struct rules_program **ret, struct rules_diag *reterr) ERR_MUST_USE;

/* Parses a text that rules_compile has accepted, at a fraction of its cost. The result has the
 * program's facts and roles, the names of its events, and the names and owners of its tables. It
 * cannot be evaluated, lies wholly in `scratch`, and is not freed otherwise. Fails with INVALID or
 * LIMIT. */
err rules_outline(const struct rules_env *env, struct bytes text, struct arena *scratch,
                  const struct rules_program **ret, struct rules_diag *reterr) ERR_MUST_USE;

/* The read-only pages that hold a compact program, and nothing else. May be empty. */
struct bytes rules_program_pages(const struct rules_program *p);

#endif
