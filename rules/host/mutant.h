/* Compiling a contract that mutation testing has changed. */
#ifndef RULES_HOST_MUTANT_H
#define RULES_HOST_MUTANT_H

#include "base/limits.h"
#include "rules/rules.h"

/* A change such as `<` to `<=` lengthens a contract, which may already have the greatest size. */
enum { MUTANT_BYTES_MAX = 2 * CONTRACT_BYTES_MAX };

/* As rules_compile, for a text of up to MUTANT_BYTES_MAX. */
err rules_compile_mutant(const struct rules_env *env, struct bytes text, struct rules_program **ret,
                         struct rules_diag *reterr) ERR_MUST_USE;

#endif
