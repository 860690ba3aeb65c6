/* Compiling a contract that mutation testing has changed. */
#ifndef RULES_HOST_MUTANT_H
#define RULES_HOST_MUTANT_H

#include "rules/rules.h"

/* As rules_compile, for a text of up to MUTANT_BYTES_MAX. */
err rules_compile_mutant(const struct rules_env *env, struct bytes text, struct rules_program **ret,
                         struct rules_diag *reterr) ERR_MUST_USE;

#endif
