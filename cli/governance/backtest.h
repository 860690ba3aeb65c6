/* Requests and prints the backtest of a proposed contract on a past month. */
#ifndef CLI_GOVERNANCE_BACKTEST_H
#define CLI_GOVERNANCE_BACKTEST_H

#include <jansson.h>

#include "cli/governance/proposals.h"

/* month: "2026-07", or empty: the one that the proposal names. loss: "5.00 EUR", or empty. The
 * answer lives in the session's arena, and may take minutes. */
err backtest_ask(struct session *s, uint64_t number, struct bytes month, struct bytes loss,
                 struct trial_reply **ret) ERR_MUST_USE;

json_t *backtest_json(const struct trial_reply *r);
void backtest_print(const struct trial_reply *t, struct bytes loss, const struct reader *r);

#endif
