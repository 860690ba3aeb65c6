/* Builds a missing or adopted row index (ledger/state/row_index.h) in the background, one step per
 * loop iteration. It pauses as long reads do, but not in their queue: a page takes several turns,
 * and would wait for a step and its pause before each one. Loop thread only. */
#ifndef SERVER_SERVICE_ROW_INDEX_BUILDER_H
#define SERVER_SERVICE_ROW_INDEX_BUILDER_H

#include <stdint.h>

#include "net/loop.h"

struct node;

struct row_index_builder {
    struct loop_timer timer; /* of the next step */
    uint64_t stepped_ns;     /* when the last one began; loop time */
};

void row_index_builder_init(struct node *n);

/* Starts a build, or resumes one that had to wait. */
void row_index_builder_second(struct node *n);

#endif
