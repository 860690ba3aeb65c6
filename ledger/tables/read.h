/* What the reads share. */
#ifndef LEDGER_READ_H
#define LEDGER_READ_H

#include "ledger/ledger.h"
#include "ledger/tables/postings.h"
#include "storage/kv.h"

/* Items of a page: 0 asks for the most. */
static inline uint32_t page_limit(uint32_t limit)
{
    return limit == 0 || limit > LEDGER_PAGE_MAX ? LEDGER_PAGE_MAX : limit;
}

/* An account as the last finished block left it, to read its postings; key must outlive it.
 * CORRUPT, IO. */
err account_view(const struct ledger *l, struct bytes key, struct account_view *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* PRUNED if a bound of a statement lies below the cut; 0 is no bound. */
err statement_check_bounds(const struct ledger *l, uint64_t from_position, uint64_t to_position,
                           struct errtext *reterr) ERR_MUST_USE;

/* Closes an iterator; the first of the two errors counts. */
err iter_end(struct kv_iter *it, err e, struct errtext *reterr) ERR_MUST_USE;

/* LIMIT, with its reason. */
err no_room(struct errtext *reterr);

/* A copy in the arena, or false if there is no room: what is queried may be of any size. */
bool keep(struct arena *a, struct bytes from, struct bytes *ret);

#endif
