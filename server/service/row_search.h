/* The conditions of a rows query (RowsRequest.where), and the row index's help with them. Loop
 * thread only. */
#ifndef SERVER_SERVICE_ROW_SEARCH_H
#define SERVER_SERVICE_ROW_SEARCH_H

#include "ledger/ledger.h"
#include "ledger/query/row_lookup.h"
#include "proto/query.h"
#include "rules/host/row_filter.h"

struct row_search {
    struct row_filter filter;            /* without conditions, every row matches */
    const struct row_condition *indexed; /* the one that the index answers best, or NULL */
    struct ledger_place place;
    const struct rules_program *program; /* valid in the turn of row_search_resume */
    size_t table;
};

/* Keeps pointers into the request. Fails with INVALID for too many conditions, or for a sum over
 * only some keys. */
err row_search_take(struct row_search *s, const struct rows_request *q, struct ledger_place place,
                    struct errtext *reterr) ERR_MUST_USE;

/* Whether the request has conditions or a sum. */
bool row_search_is_used(const struct row_search *s);

/* Checks the conditions against the contract. Fails with NOT_FOUND or INVALID. */
err row_search_begin(struct row_search *s, const struct ledger *l, struct arena *a,
                     struct errtext *reterr) ERR_MUST_USE;

/* Call it in each turn of the loop before the functions below. */
err row_search_resume(struct row_search *s, const struct ledger *l,
                      struct errtext *reterr) ERR_MUST_USE;

bool row_search_matches(const struct row_search *s, struct bytes key, struct bytes row);

/* Finds the first keys of rows that contain a value of `indexed`. Returns false if the caller must
 * scan instead. */
bool row_search_candidates(const struct row_search *s, const struct ledger *l,
                           const struct kv_range *range, struct index_matches *matches);

#endif
