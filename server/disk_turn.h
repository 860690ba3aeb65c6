/* The turn: the permission to do work that slows or endangers a voter. Voters hold it one at a
 * time, so that a majority is always unaffected. It needs no leader and compares no clocks.
 *
 * A voter that wants the turn publishes a *claim*, a number that it has not used before. Each node
 * *backs* one claim: a holder's, or else that of the lowest node id. It keeps backing that claim
 * until it is withdrawn or its node is silent or stalled. A claimant holds the turn once it hears a
 * majority, and every voter that it hears backs its claim. Two majorities share a node, so two
 * claims are never both backed. A claimant that waits renews its claim, which resolves a split.
 *
 * Nobody can block the others for long:
 *   - A node that is down is not heard, and one that lacks space makes no claim.
 *   - After TURN_WAIT_NS_MAX a claimant proceeds without consent, in case a node lies.
 * A holder that is cut off from the others finishes its work while one of them begins.
 *
 * Nodes send FRAME_TURN only while there is a claim. Loop thread only. */
#ifndef SERVER_DISK_TURN_H
#define SERVER_DISK_TURN_H

#include "server/frames.h"

struct node;

struct disk_turn {
    struct frame_turn own, sent;
    uint64_t wanted_ns; /* loop time since which the turn is wanted, or 0 */
    struct turn_peer {
        uint64_t id, heard_ns; /* id is 0 in a free slot */
        struct frame_turn said;
    } peers[NODES_MAX];
};

/* Claims or keeps the turn. Returns true if this node holds it, or needs none as a non-voter. */
bool disk_turn_take(struct node *n);

/* Gives up the turn or the claim; harmless without either. */
void disk_turn_release(struct node *n);

void disk_turn_second(struct node *n);
void disk_turn_received(struct node *n, uint64_t from, struct bytes frame);

#endif
