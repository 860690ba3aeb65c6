/* Refuses a read policy that a ledger would store, but not enforce. */
#ifndef CLI_COMMON_POLICY_LEVEL_H
#define CLI_COMMON_POLICY_LEVEL_H

#include "base/bytes.h"
#include "base/err.h"

/* Fails with INVALID if there is a policy below level 3, `access 2` below level 4, or `access 3`
 * below level 5. */
err policy_level_check(struct bytes text, uint32_t level, struct errtext *reterr) ERR_MUST_USE;

#endif
