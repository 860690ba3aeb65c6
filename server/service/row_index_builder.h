/* Builds a missing or adopted row index (ledger/state/row_index.h) in the background, one step per
 * loop iteration. It pauses as long reads do, but not in their queue: a page takes several turns,
 * and would wait for a step and its pause before each one. Loop thread only. */
#ifndef SERVER_SERVICE_ROW_INDEX_BUILDER_H
#define SERVER_SERVICE_ROW_INDEX_BUILDER_H

#include <stdint.h>

#include "base/limits.h"
#include "net/loop.h"

struct node;
struct status_reply;

struct indexing_peer {
    uint64_t id;          /* 0: the slot is free */
    uint64_t received_ns; /* its last INDEXING frame; loop time */
};

struct row_index_builder {
    struct loop_timer timer; /* of the next step */
    uint64_t stepped_ns;     /* when the last one began; loop time */
    struct indexing_peer peers[NODES_MAX];
};

void row_index_builder_init(struct node *n);

/* Starts a build, or resumes one that had to wait. Notifies the peers while lists have to scan. */
void row_index_builder_second(struct node *n);

/* Takes an INDEXING frame, which says nothing but that it was sent. */
void row_index_builder_heard(struct node *n, uint64_t from);

/* Marks the nodes of a reply that are building their first index. */
void row_index_builder_report(struct node *n, struct status_reply *r);

#endif
