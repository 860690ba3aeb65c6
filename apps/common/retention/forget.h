/* Sends a contract's events forget_TABLE for the rows that have expired. Only the contract decides
 * what may go. Each event is tried in a dry run first, so that no rejection records a name.
 *
 *   rows > not plainly recent > dry run > accepted > submit
 *                                       > rejected > kept, by reason
 *
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_FORGET_H
#define APPS_COMMON_RETENTION_FORGET_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "clients/core/request.h"

/* The reason that needs nobody's attention. */
#define FORGET_NOT_EXPIRED "the retention period is not over"
#define FORGET_NOT_CUSTODIAN "not a custodian of this data"

enum { FORGET_EXAMPLES_MAX = 20 };

struct forget_request {
    struct law *law;
    const char *signer;
    const struct signers *keys; /* NULL for a dry run */
    int32_t floor;              /* the contract's latest */
    const char *hold_register;  /* a register that has holds, or NULL */
    bool skips_swept;           /* leave out the tables that have a sweep */
    bool silent;                /* no progress on standard error */
};

/* Appends {table, forgotten, retained, kept: [{reason, count, examples}]} for each event to the
 * array. `retained` counts what has not expired. A reason that an upgrade ends also has
 * `needs_upgrade`. DENIED, TIMEOUT, INVALID. */
err forget_expired(const struct forget_request *request, json_t *tables) ERR_MUST_USE;

#endif
