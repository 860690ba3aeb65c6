/* Pages of rows and of postings, read piece by piece: begin takes the page as one state of the
 * ledger has it, which is quick; each call of more puts up to `count` items more into words, until
 * *ret_more is false. Blocks may be applied in between, and the state replaced by a later one. The
 * query and the arena stay the same. Errors as ledger_query_rows, ledger_query_statement. */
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

/* Passes over the next rows of a page that cannot hold that party, so that their json stays empty,
 * and gives the stored key, which is its token, and row of the one that follows. An empty name
 * passes over none. False: the end. */
bool ledger_rows_seek(struct ledger_rows *rows, struct bytes party, struct bytes *ret_token,
                      struct bytes *ret_row);

err ledger_query_statement_begin(const struct ledger *l, const struct ledger_statement_query *query,
                                 struct arena *a, struct ledger_statement *ret,
                                 struct errtext *reterr) ERR_MUST_USE;
err ledger_query_statement_more(const struct ledger *l, const struct ledger_statement_query *query,
                                size_t count, struct arena *a, struct ledger_statement *statement,
                                bool *ret_more, struct errtext *reterr) ERR_MUST_USE;

/* The records that a block made, without outcomes and effects: a u16 size and the bytes of each.
 * position: of the first one; moved behind the last. LIMIT: more than the buffer may hold. */
err ledger_query_block_records(const struct ledger *l, uint64_t height, uint64_t *position,
                               struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
