/* What institutions vote on, as nodes tell it, and requests about it. */
#ifndef CLI_GOVERNANCE_PROPOSALS_H
#define CLI_GOVERNANCE_PROPOSALS_H

#include <jansson.h>

#include "base/limits.h"
#include "cli/common/i18n.h"
#include "cli/common/session.h"
#include "proto/service.h"

/* Proposals in the session's arena. Fails with DENIED if there is no such proposal. */
err proposals_ask(struct session *s, const struct list_proposals_request *q,
                  struct list_proposals_reply **ret) ERR_MUST_USE;

/* One argument of what is proposed, by its name; empty, or 0: it has none. */
struct bytes proposal_argument(const struct proposal_shown *p, const char *name);
int64_t proposal_number(const struct proposal_shown *p, const char *name);

/* Action and arguments of what a governance event proposes, or else its own. */
struct proposal_shown proposal_asked_by(struct bytes action, struct bytes args);

/* The heading of a contract's text, whatever its layout. All is empty or 0 if it has none. */
struct proposal_heading {
    char contract[NAME_BYTES_MAX + 1];
    uint64_t version, replaces; /* replaces 0: none */
    char effective[16];
    char line[NAME_BYTES_MAX + 128]; /* contract NAME version N effective DATE replaces M */
};

struct proposal_heading proposal_heading(struct bytes text);

/* By which a vote names the content, from level 5 on. */
void proposal_digest(const struct proposal_shown *p, uint8_t ret[32]);

/* "open", "executed", ... */
const char *proposal_state_name(enum proposal_state state);

/* How many agree, of those whose vote counts. */
uint32_t proposal_agreed(const struct proposal_shown *p);

/* The proposal that it still waits for; 0: none. */
uint64_t proposal_awaited(const struct proposal_shown *p);

json_t *proposal_json(const struct proposal_shown *p);

/* One line of a list, and the same as some lines in the reader's language. */
void proposal_print_line(const struct proposal_shown *p);
void proposal_print(const struct proposal_shown *p, const struct reader *r);

/* A sentence if it is pending, but the ledger already has its version of the contract or a later
 * one. NULL otherwise, or if the node does not tell. */
const char *proposal_overtaken(struct session *s, const struct proposal_shown *p,
                               const struct reader *r);

/* As proposal_print, but with that sentence, if any, in place of the voting rule. */
void proposal_print_current(struct session *s, const struct proposal_shown *p,
                            const struct reader *r);

/* The first of those lines: what it asks for, without state, votes and dates. */
void proposal_print_content(const struct proposal_shown *p, const struct reader *r);

/* Appends the arguments of the event `propose`: the action, its arguments, and what the options
 * say of the dates, the note and the predecessor. */
err propose_put_args(struct session *s, const char *action, struct bytes inner,
                     struct buf *args) ERR_MUST_USE;

/* Sends `propose`, `vote` or `withdraw`, signed with the governance keys of --key or the profile,
 * and shows the proposal as it stands then. number 0: the one that this request opens. */
err proposal_send(struct session *s, const char *action, const struct buf *args, uint64_t number,
                  int *ret_code) ERR_MUST_USE;

/* The same with keys that are loaded, so that a batch asks for each passphrase once. */
struct signers;
err proposal_send_as(struct session *s, const struct signers *signers, const char *action,
                     const struct buf *args, uint64_t number, int *ret_code) ERR_MUST_USE;

/* The same for `propose`; sets *ret_number if it was accepted. */
err proposal_open(struct session *s, const struct signers *signers, const struct buf *args,
                  uint64_t *ret_number, int *ret_code) ERR_MUST_USE;

#endif
