/* Which parts of a text its tests can execute. An event or a definition runs only where its name is
 * written, so following the names from the tests finds all of them, and possibly more. */
#ifndef RULES_REACH_H
#define RULES_REACH_H

#include "rules/rules.h"

/* One flag for each of the program's tokens; the caller frees them. False means that the token is
 * in an event or a definition that none of the program's tests can execute. */
bool *reach_of_tests(const struct rules_program *program);

#endif
