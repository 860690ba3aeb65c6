/* Stops the node after a fatal error. These calls record the failure; node.c acts on it. */
#ifndef SERVER_FAILURE_H
#define SERVER_FAILURE_H

#include <stdint.h>

struct node;

/* Stops the node with a reason at the end of this turn: its disk or its log cannot be trusted, so
 * it must not answer or vote any more. */
void node_fail(struct node *n, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* The same, when others may lead on: this disk takes nothing more, so a leader first hands over,
 * for at most FAIL_HAND_OVER_NS, which needs no write of its own. From now on no request is taken
 * and nothing is proposed or applied. */
void node_fail_as_leader(struct node *n, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* The same, but it goes on to answer the other nodes, who have questions, until then (loop, ns).
 * Once more: another reason and another time. */
void node_fail_after(struct node *n, uint64_t at_ns, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

#endif
