/* What a proposal would change: the state before and after, as JSON, and the same in words.
 *
 *   {"contract":"tariff","version":2,"replaces":1,
 *    "parts":[{"part":"clause 4 \"Prices\"","change":"changed","lines":["- ...","+ ..."]}]}
 *   {"node":{"before":"ville2 of ville, standby, ...","after":"ville2 of ville, voter, ..."},
 *    "voters":{"before":3,"after":4},"failures_survived":{"before":1,"after":1},
 *    "receipt_failures_survived":{"before":0,"after":1}}
 *
 * A proposal about an institution has the latter without "node". One that gives an institution its
 * only node names it as "new_host", and one that gives it most voters as "most_voters". If
 * receipts would stop, "receipts_stop" says why.
 * A contract has "provenance" (provenance_show.h) and, while it is open, the keys of
 * version_review.h. An open resume or cancellation of timers has those of brake_review.h.
 * A proposal with a read policy has "policy" (cli/common/policy_show.h); null if it drops one. */
#ifndef CLI_GOVERNANCE_PROPOSAL_DIFF_H
#define CLI_GOVERNANCE_PROPOSAL_DIFF_H

#include <jansson.h>

#include "cli/governance/proposals.h"

struct proposal_diff {
    json_t
        *json; /* owned; the same in every language; null: nothing that this command can compare */
    struct node_entry_shown before, after; /* of a proposal about a node; wish 0: there is none */
    bool next_key;                         /* afterwards it has one */
};

/* Asks the nodes for what is there today. */
err proposal_diff_make(struct session *s, const struct proposal_shown *p,
                       struct proposal_diff *ret) ERR_MUST_USE;

void proposal_diff_print(const struct proposal_diff *d, const struct reader *r);

/* The lines that it prints for a change of nodes or institutions, in the reader's arena. */
const char *proposal_diff_membership(const struct proposal_diff *d, const struct reader *r);

/* Fetches the version that a contract's text is compared with. That is the version that it
 * replaces, if the proposal `awaited` or an earlier one has yet to deploy it, and otherwise the
 * version that it displaces. *ret is NULL if there is none. */
err proposal_diff_fetch_replaced(struct session *s, uint64_t awaited, struct bytes text,
                                 struct get_contract_reply **ret) ERR_MUST_USE;

/* The parts in which two texts of a contract differ, clause by clause; a new array. */
json_t *proposal_diff_of_texts(struct bytes before, struct bytes after);

/* Such an array in words. */
void proposal_diff_print_parts(const json_t *parts, const struct reader *r);

#endif
