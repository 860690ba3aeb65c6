/* Refuses a read policy that a ledger would store, but not enforce. */
#ifndef CLI_COMMON_POLICY_LEVEL_H
#define CLI_COMMON_POLICY_LEVEL_H

#include "base/bytes.h"
#include "base/err.h"

/* Fails with INVALID if the policy is `access 2` below level 4, or `access 3` below level 5. Such a
 * policy is never left out with a notice, because more would be readable than its author
 * intends. */
err policy_level_check(struct bytes text, uint32_t level, struct errtext *reterr) ERR_MUST_USE;

#endif
