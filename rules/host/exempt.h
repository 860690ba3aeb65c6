/* The contracts of releases 0.1 to 0.4 that level 6 would refuse, for tests that move time back or
 * for a timer with frozen terms. They cannot be corrected, and an upgrade deploys each release's
 * file in turn. So these files, byte for byte, are judged as at level 5. */
#ifndef RULES_HOST_EXEMPT_H
#define RULES_HOST_EXEMPT_H

#include "rules/rules.h"

bool rules_is_exempt(const struct rules_program *program);

#endif
