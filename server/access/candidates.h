/* Finds in the indexes a superset of the rows or records that a caller may read.
 *
 *   own parties --mandate table--> holders --lookups of the policy, backwards--> identifiers
 *
 * Candidates contain one of these values. For records, so does whatever touches a subject that the
 * caller reads whole or by a condition. When a contract's staff ask for some of its actions, the
 * records of those are the candidates instead. The search is repeated for each page, on the current
 * state and policy. Every candidate must still be authorized. Loop thread only. */
#ifndef SERVER_ACCESS_CANDIDATES_H
#define SERVER_ACCESS_CANDIDATES_H

#include "server/access/access_control.h"
#include "server/access/party_index.h"

enum candidates_end {
    CANDIDATES_FOUND,
    CANDIDATES_NOT_YET, /* scan this page: an index is being built */
    CANDIDATES_SCAN,    /* scan all pages: the index does not help this read */
};

/* Finds the first candidate keys within a range of the place's table. */
enum candidates_end candidates_rows(const struct principal *who, const struct ledger_place *place,
                                    const struct kv_range *range, struct index_matches *matches);

/* An empty list stands for all. */
struct wanted_records {
    const struct bytes *contracts, *actions;
    size_t contract_count, action_count;
};

/* Finds the first candidate positions from `from` on. They include every wanted record that the
 * caller may read. */
enum candidates_end candidates_records(const struct principal *who,
                                       const struct wanted_records *wanted, uint64_t from,
                                       struct index_matches *matches);

#endif
