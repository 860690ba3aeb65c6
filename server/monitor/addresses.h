/* The alarm about a peer address in the ledger at which its node does not answer. */
#ifndef SERVER_MONITOR_ADDRESSES_H
#define SERVER_MONITOR_ADDRESSES_H

struct node;

/* Raises and clears it from the results of net/peer_probe.c. Loop thread only. */
void addresses_second(struct node *n);

#endif
