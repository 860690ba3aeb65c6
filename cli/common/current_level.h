/* The feature level that new ledgers get, and that commands need for what older levels lack. */
#ifndef CLI_COMMON_CURRENT_LEVEL_H
#define CLI_COMMON_CURRENT_LEVEL_H

#include "clients/core/session_ask.h"

/* The newest level that is no draft. */
uint32_t level_current(void);

/* Fails with DENIED, and names the upgrade command, if the ledger has a lower level. Call it before
 * anything is recorded. */
err level_require_current(struct session *s) ERR_MUST_USE;

#endif
