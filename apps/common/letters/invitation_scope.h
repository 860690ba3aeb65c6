/* Whom a contract's manager may have invited by her gateway's registrar. Reasons of failures are in
 * the session's `why`. */
#ifndef APPS_COMMON_LETTERS_INVITATION_SCOPE_H
#define APPS_COMMON_LETTERS_INVITATION_SCOPE_H

#include <jansson.h>

#include "clients/core/session_ask.h"

/* Whether an item of the gateway's setting `invitations` (`*`, CONTRACT or CONTRACT=PREFIX) gives
 * the contract that name. Only a member number may follow the prefix. So a prefix grants neither
 * the names of offices, nor those of a contract whose name begins with it. */
bool invitation_scope_grants(const char *grant, const char *contract, const char *party);

/* Adds to the object, as keys, the parties that any contract's header names today or in its newest
 * version, and those that a readable table gives a role. Resets the session's arena. */
err invitation_scope_roles(struct session *s, json_t *parties) ERR_MUST_USE;

#endif
