/* What a proposal would change: the state before and after, as JSON, and the same in words.
 *
 *   {"contract":"tariff","version":2,"replaces":1,
 *    "parts":[{"part":"clause 4 \"Prices\"","change":"changed","lines":["- ...","+ ..."]}]}
 *   {"node":{"before":"ville2 of ville, standby, ...","after":"ville2 of ville, voter, ..."},
 *    "voters":{"before":3,"after":4},"failures_survived":{"before":1,"after":1}} */
#ifndef CLI_GOVERNANCE_PROPOSAL_DIFF_H
#define CLI_GOVERNANCE_PROPOSAL_DIFF_H

#include <jansson.h>

#include "cli/governance/proposals.h"

struct difference {
    json_t
        *json; /* owned; the same in every language; null: nothing that this command can compare */
    struct node_entry_shown before, after; /* of a proposal about a node; wish 0: there is none */
    bool next_key;                         /* afterwards it has one */
};

/* Asks the nodes for what is there today. */
err difference_make(struct session *s, const struct proposal_shown *p,
                    struct difference *ret) ERR_MUST_USE;

void difference_print(const struct difference *d, const struct reader *r);

/* The parts in which two texts of a contract differ, clause by clause; a new array. */
json_t *difference_of_texts(struct bytes before, struct bytes after);

/* Such an array in words. */
void difference_print_parts(const json_t *parts, const struct reader *r);

#endif
