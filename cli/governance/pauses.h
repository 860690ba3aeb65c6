/* Tells people that a contract is paused, or in the grace period after a pause. */
#ifndef CLI_GOVERNANCE_PAUSES_H
#define CLI_GOVERNANCE_PAUSES_H

#include <stdio.h>

#include "cli/common/session.h"
#include "proto/timers.h"

enum {
    PAUSE_GRACE_DAYS_MAX = 366,
    PAUSE_GRACE_SECONDS_MAX = PAUSE_GRACE_DAYS_MAX * 86400,
    PAUSE_GRACE_TEXT_SIZE = 64,
};

/* The facts of a contract's newest version, in the session's arena. */
err pause_ask(struct session *s, struct bytes contract, struct contract_info *ret) ERR_MUST_USE;

/* The counts of a contract's timers, in the session's arena. */
err pause_ask_timers(struct session *s, struct bytes contract,
                     struct timers_reply **ret) ERR_MUST_USE;

/* The grace period in the arguments of a resume. Returns false if it is as long as the pause. */
bool pause_grace_given(struct bytes args, int64_t *ret_s);

/* Reads the duration of --grace: "0", "90min", "48h". Fails with INVALID. */
err pause_grace_parse(const char *text, int64_t *ret_s, struct errtext *reterr) ERR_MUST_USE;

/* "0s", "2d", "1h 30min". */
void pause_grace_print(int64_t seconds, char ret[PAUSE_GRACE_TEXT_SIZE]);

/* Prints a line if the contract is paused or, at that time, in a grace period. */
void pause_print(const struct contract_info *contract, uint64_t now_ns, FILE *to);

#endif
