/* Transfers leadership to a voter with a better disk. */
#ifndef SERVER_MEMBERS_HANDOVER_H
#define SERVER_MEMBERS_HANDOVER_H

#include "server/frames.h"

struct node;

/* Starts a transfer to the most up-to-date reachable voter whose disk is better than `worse`; with
 * DISK_ROOM, any disk will do. Returns false if there is no such voter, or no transfer can start
 * now. */
bool handover_begin(struct node *n, enum disk_level worse);

#endif
