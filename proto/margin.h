/* How many node failures a ledger survives. There are two margins:
 *
 *   commits    need a majority of the voters
 *   receipts   also need a majority of the institutions, each through any one of its nodes
 *
 * Standbys sign too, and an institution without a node still counts towards the majority. Both
 * margins hold whichever nodes fail. Pure functions. */
#ifndef PROTO_MARGIN_H
#define PROTO_MARGIN_H

#include <stdint.h>

#include "base/bytes.h"

/* The failures that commits survive while `working` of the voters work; 0 without a quorum. */
uint32_t margin_of_commits(uint32_t voters, uint32_t working);

struct receipt_margin {
    uint32_t needed;    /* institutions that must sign */
    uint32_t cosigners; /* institutions that can */
    uint32_t failures;  /* 0 also if too few can */
};

/* `signers` has the institution of each working node that signs; at most NODES_MAX. */
struct receipt_margin margin_of_receipts(const struct bytes signers[], size_t count,
                                         uint32_t institutions, uint32_t commit_margin);

#endif
