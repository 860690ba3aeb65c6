/* How a change of nodes is decided: most institutions sign it together; or one proposes it and the
 * others vote, one after the other, until the last vote brings it about, or the leader refuses that
 * and it is withdrawn. Each asks with requests of its own. */
#ifndef TESTS_SIM_PRODUCT_POLLS_H
#define TESTS_SIM_PRODUCT_POLLS_H

#include <stdint.h>

struct world;

struct poll {
    uint64_t number; /* of the request that proposes; 0: there is none */
    uint32_t votes;  /* asked for so far */
    bool refused;    /* the last one was */
};

/* Who proposes the next change, 1, 2, ...; 0: it is signed together. */
uint32_t polls_opener(struct world *w);

/* An institution that has joined and gets its first node now, 1, 2, ...; 0: there is none. */
uint32_t polls_newcomer(struct world *w);

/* The request that is due next; 0: it is decided. */
uint64_t polls_next(const struct world *w, struct poll *p);

#endif
