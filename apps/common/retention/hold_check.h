/* Asks the register of holds before one person's files are erased. */
#ifndef APPS_COMMON_RETENTION_HOLD_CHECK_H
#define APPS_COMMON_RETENTION_HOLD_CHECK_H

#include <jansson.h>

#include "clients/core/session_ask.h"

/* Passes if the ledger has no register, the register has no holds, or it releases all of a set of
 * people to the profile's archivist, which is recorded. Otherwise CONFLICT, with the reason in the
 * session's `why`. `named` is as for hold_register_find. */
err hold_check_released(struct session *s, const char *named, json_t *people,
                        bool *ret_has_holds) ERR_MUST_USE;

#endif
