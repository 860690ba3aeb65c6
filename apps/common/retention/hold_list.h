/* The legal holds that a profile can lift, in registers and in contracts' own tables. */
#ifndef APPS_COMMON_RETENTION_HOLD_LIST_H
#define APPS_COMMON_RETENTION_HOLD_LIST_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

/* Appends the holds of each contract, those of registers last. An item has {who, contract,
 * register, by, signer, since}, and perhaps `shared` (hold_events.h), or `grounds` and
 * `inquiries`: [{by, last, times}]. `only_register` leaves out the others; it may be NULL. Resets
 * the session's arena. DENIED: the profile signs as a custodian, but does not read as one. */
err hold_list_all(struct session *s, const char *only_register, json_t *holds) ERR_MUST_USE;

#endif
