/* What adding or removing a node or an institution does to the failures that the ledger survives
 * (proto/margin.h), assuming that all its nodes work. */
#ifndef CLI_GOVERNANCE_MARGIN_CHANGE_H
#define CLI_GOVERNANCE_MARGIN_CHANGE_H

#include "cli/common/session.h"
#include "proto/margin.h"
#include "proto/service.h"

struct margins {
    uint32_t voters, institutions;
    uint32_t commits;
    struct receipt_margin receipts;
    struct bytes commits_alone; /* the institution that runs most voters; empty: none does */
};

struct margin_change {
    struct margins before, after;
    struct bytes new_host;     /* the institution that gets its only node; empty: none does */
    struct bytes most_voters;  /* the one that comes to run most voters; empty: none does */
    const char *receipts_stop; /* why receipts would stop, in the session's arena; or NULL */
};

/* Whether the governance action is about a node, or adds or removes an institution. */
bool margin_change_applies(struct bytes action);

/* What the action makes of the node that it is about. */
enum node_wish margin_change_wish(struct bytes action, enum node_wish before);

/* Asks for the present nodes and institutions. The action is one of those. */
err margin_change_ask(struct session *s, struct bytes action, struct bytes args,
                      struct margin_change *ret) ERR_MUST_USE;

/* Warns on standard error if the action, of any kind, would lower a margin or make a new host.
 * Says nothing if no node answers, because requests can be written offline. */
void margin_change_warn(const struct session *s, struct bytes action, struct bytes args);

/* The same for what a proposal asks, before a vote on it. */
void margin_change_warn_vote(const struct session *s, uint64_t number);

#endif
