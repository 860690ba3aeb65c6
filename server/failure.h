/* Stops the node after a fatal error. These calls record the failure; node.c acts on it. */
#ifndef SERVER_FAILURE_H
#define SERVER_FAILURE_H

#include <stdint.h>

struct node;

/* Stops the node at the end of this loop iteration. Its disk or log cannot be trusted, so it must
 * no longer answer or vote. */
void node_fail(struct node *n, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* The same for a disk that takes no more writes. A leader first transfers leadership, which needs
 * no local write, for at most FAIL_HAND_OVER_NS. From now on, no request is accepted and nothing is
 * proposed or applied. */
void node_fail_as_leader(struct node *n, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* The same, but the node keeps answering its peers until the loop time at_ns. A second call
 * replaces the reason and the time. */
void node_fail_after(struct node *n, uint64_t at_ns, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

#endif
