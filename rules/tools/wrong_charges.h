/* Finds what would make a contract charge a wrong amount without any failure: a whole-number
 * division that reaches an amount, and a recurring timer with frozen terms. Such a contract
 * compiles, since deployed ones must, but is not deployed from level 6 on. Ledgers record these
 * messages. */
#ifndef RULES_TOOLS_WRONG_CHARGES_H
#define RULES_TOOLS_WRONG_CHARGES_H

#include "rules/rules.h"

/* Fails with INVALID for the first such place, and shows the right form. Any thread. */
err rules_charges_check(const struct rules_program *program,
                        struct rules_diag *reterr) ERR_MUST_USE;

#endif
