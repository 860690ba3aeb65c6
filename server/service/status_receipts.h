/* The part of a status that says how many node failures receipts survive (proto/margin.h). */
#ifndef SERVER_SERVICE_STATUS_RECEIPTS_H
#define SERVER_SERVICE_STATUS_RECEIPTS_H

#include "consensus/consensus.h"
#include "proto/service.h"

struct node;

/* The reply has its nodes and failures_survived already. Loop thread only. */
void status_add_receipt_margin(struct node *n, const struct consensus_status *s,
                               struct status_reply *r);

#endif
