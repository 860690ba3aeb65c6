/* Reads a page of rows or postings incrementally. A `begin` function quickly captures the page from
 * one state of the ledger. Each call of `more` then renders up to `count` further items as text,
 * until *ret_more is false. Between calls, blocks may be applied and the state may be replaced by a
 * later one, but the query and the arena must stay the same. The errors are those of
 * ledger_query_rows and ledger_query_statement. */
#ifndef LEDGER_QUERY_PAGES_H
#define LEDGER_QUERY_PAGES_H

#include "ledger/ledger.h"

err ledger_query_rows_begin(const struct ledger *l, const struct ledger_rows_query *query,
                            struct arena *a, struct ledger_rows *ret,
                            struct errtext *reterr) ERR_MUST_USE;
err ledger_query_rows_more(const struct ledger *l, const struct ledger_rows_query *query,
                           size_t count, struct arena *a, struct ledger_rows *rows, bool *ret_more,
                           struct errtext *reterr) ERR_MUST_USE;

/* The stored keys that a query covers, with its bounds and token; in the arena. */
struct kv_range;
err ledger_query_rows_range(const struct ledger *l, const struct ledger_rows_query *query,
                            struct arena *a, struct kv_range *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* Begins a page of the rows that exist among the first `limit` keys. The first key that is left
 * over becomes the token. The keys must outlive the page. */
struct ledger_row_keys {
    const struct bytes *keys;
    size_t count, limit;
};
err ledger_query_rows_at(const struct ledger *l, const struct ledger_row_keys *keys,
                         struct arena *a, struct ledger_rows *ret,
                         struct errtext *reterr) ERR_MUST_USE;

/* Skips the next rows of a page that cannot refer to the party, and leaves their JSON empty.
 * Returns the following row and its stored key, which is also its page token, or false at the end
 * of the page. An empty party name skips no row. */
bool ledger_rows_seek(struct ledger_rows *rows, struct bytes party, struct bytes *ret_token,
                      struct bytes *ret_row);

err ledger_query_statement_begin(const struct ledger *l, const struct ledger_statement_query *query,
                                 struct arena *a, struct ledger_statement *ret,
                                 struct errtext *reterr) ERR_MUST_USE;
err ledger_query_statement_more(const struct ledger *l, const struct ledger_statement_query *query,
                                size_t count, struct arena *a, struct ledger_statement *statement,
                                bool *ret_more, struct errtext *reterr) ERR_MUST_USE;

/* Appends a block's records, without outcomes and effects, each preceded by its size as a u16.
 * *position is that of the first record, and is advanced past the last. Fails with LIMIT if the
 * buffer is too small. */
err ledger_query_block_records(const struct ledger *l, uint64_t height, uint64_t *position,
                               struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
