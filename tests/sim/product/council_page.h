/* One state of the council's book (council_book.h), and how its proposals follow each other. */
#ifndef TESTS_SIM_PRODUCT_COUNCIL_PAGE_H
#define TESTS_SIM_PRODUCT_COUNCIL_PAGE_H

#include "ledger/governance/proposals.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/roster.h"

struct motion { /* a proposal */
    enum ledger_proposal_state state;
    uint64_t number; /* of the request that has opened it, and says what it is about */
    int64_t closes, from;
    uint32_t after;    /* its predecessor, or 0 */
    uint64_t wakes_ns; /* that one has ended, and this is its next date; or 0 */
    uint64_t order;    /* of its date among those of one second */
    enum ledger_ballot votes[SIM_INSTITUTIONS_MAX];
    uint32_t needed; /* when it ended */
    uint64_t ended;  /* height; 0: it has not */
};

/* How things stand after a block that has changed them. */
struct page {
    uint64_t height;
    const char *values[COUNCIL_SETTINGS];
    uint64_t changed[COUNCIL_SETTINGS]; /* height */
    struct roster nodes;
    struct motion motions[COUNCIL_PROPOSALS_MAX];
    uint32_t count;
    uint64_t order;
};

static inline struct motion *follower_of(struct page *page, uint32_t proposal)
{
    for (struct motion *p = page->motions; p < page->motions + page->count; p++) {
        if (p->after == proposal && p->ended == 0) {
            return p;
        }
    }
    return NULL;
}

/* Whether its predecessor has not ended before this block. */
static inline bool is_waiting(const struct page *page, const struct motion *p, uint64_t height)
{
    const uint64_t ended = p->after == 0 ? 0 : page->motions[p->after - 1].ended;
    return p->after != 0 && (ended == 0 || ended == height);
}

static inline bool has_failed(const struct page *page, uint32_t proposal)
{
    return proposal != 0 && page->motions[proposal - 1].ended != 0 &&
           page->motions[proposal - 1].state != PROPOSAL_EXECUTED;
}

#endif
