/* What the commands on the ledger's history share. */
#ifndef CLI_GOVERNANCE_HISTORY_H
#define CLI_GOVERNANCE_HISTORY_H

#include "cli/common/session.h"
#include "proto/service.h"

/* Archive.History with the disk space of the node that the client asks: for a pruning before that
 * time, or with 0 for a rewrite that waits. The reply is in the session's arena. */
err history_ask_space(struct session *s, struct client *c, uint64_t before_ns,
                      struct history_reply **ret) ERR_MUST_USE;

/* Prints "needs 900 MiB free and has 700 MiB". */
void history_print_space(const struct history_reply *r);

/* The arguments of `prune` for the option --before, after showing what it would delete. No action:
 * a dry run. */
err history_prune_args(struct session *s, const char **ret_action, struct buf *args) ERR_MUST_USE;

/* DENIED if that proposal prunes a block which is too young by this machine's clock. The ledger's
 * own time may have jumped ahead, and never comes back. */
err history_check_vote(struct session *s, uint64_t number) ERR_MUST_USE;

#endif
