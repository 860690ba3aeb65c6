/* Which release a program runs, and which of two is older. */
#ifndef CLI_GOVERNANCE_RELEASE_H
#define CLI_GOVERNANCE_RELEASE_H

#include "proto/service.h"

enum { RELEASE_PARTS = 3 };

/* "0.2.0+1a2b3c4": three numbers. What follows names a commit, which is neither older nor newer. */
struct release {
    uint64_t parts[RELEASE_PARTS];
};

struct release release_of(struct bytes version);

/* A build that reports a release's version but lacks its feature level is the release before: some
 * builds of 0.4 report 0.5.0. Level 1 is also reported for a node that has not told its own yet. */
struct release release_of_node(const struct node_status *n);

/* Negative if `a` is the older one. */
int release_compare(const struct release *a, const struct release *b);

#endif
