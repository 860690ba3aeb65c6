/* Decides whether a void block proves its proposer faulty, and then refuses that node.
 *
 * An honest leader can propose a void block too. Only apply validates a control block, so a leader
 * may build on one that an earlier leader left in the log, and its blocks are void with it. Nobody
 * is therefore blamed for a control block, or for a block that may have been built on one. Loop
 * thread. */
#ifndef SERVER_REQUEST_VOID_PROPOSER_H
#define SERVER_REQUEST_VOID_PROPOSER_H

struct node;

/* Call it when the entry that is being applied is void. */
void void_proposer_check(struct node *n);

#endif
