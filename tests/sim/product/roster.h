/* Which nodes take part in the present epoch, by what the ledger has recorded, and without its
 * code. */
#ifndef TESTS_SIM_PRODUCT_ROSTER_H
#define TESTS_SIM_PRODUCT_ROSTER_H

#include "tests/sim/product/deeds.h"
#include "tests/sim/product/world.h"

struct roster {
    uint8_t hosts;
    struct post {
        uint8_t owner; /* institution 1, 2, ... */
        uint8_t wish;  /* enum ledger_wish; 0: it was never there */
    } posts[SIM_NODES_MAX];
};

/* An epoch begins with so many nodes, of these institutions in turn. */
void roster_begin(struct roster *r, uint32_t nodes, uint32_t hosts);

/* The institutions that have a node, by bit: others sign no heads. */
uint32_t roster_institutions(const struct roster *r);

/* Why a change is rejected, as in ledger/state/govern.h, if these institutions take part; NULL: it
 * is not. `heads`: most must still be able to sign them, as from level 2 on. */
const char *roster_clause(const struct roster *r, struct member_deed deed, uint32_t members,
                          bool heads);

/* It is recorded. */
void roster_change(struct roster *r, struct member_deed deed);

#endif
