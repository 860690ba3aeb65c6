/* The scrub rereads the disk in slices, to find corruption before the data is needed. */
#ifndef SERVER_CHECKPOINT_SCRUB_H
#define SERVER_CHECKPOINT_SCRUB_H

#include "base/err.h"

struct node;

struct scrub_facts {
    uint64_t last_ns;         /* wall clock at the end of the last whole round; 0: none yet */
    uint64_t bytes, findings; /* of that round */
    bool running;
};
err scrub_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;
void scrub_close(struct node *n);
/* Call it once a second. Reads the next slice, or starts a round when one is due. */
void scrub_second(struct node *n);
/* Waits for the current slice and abandons the round. Call it before the log or state is
 * replaced. */
void scrub_stop(struct node *n);
struct scrub_facts scrub_facts(const struct node *n);

#endif
