/* Iterates over the rows of a contract's table, across result pages.
 *
 *     struct rows rows;
 *     rows_open(&rows, session, &query);
 *     while (rows_next(&rows)) {
 *         total += field_money(&rows.row, "amount");
 *     }
 *     TRY(rows_close(&rows));
 *
 * The first failure ends the loop, and rows_close returns it. Pages have an arena of their own, so
 * the loop may make other calls with the session. */
#ifndef CLIENTS_CORE_ROWS_H
#define CLIENTS_CORE_ROWS_H

#include "clients/core/row_fields.h"
#include "clients/core/session_ask.h"
#include "proto/query.h"

/* What it means if the node hides rows from this reader. Every query states it. */
enum rows_view {
    ROWS_ALL = 1,  /* DENIED: a result from some of the rows would look complete */
    ROWS_VISIBLE,  /* the caller reports `partial`, or wants only the reader's own rows */
    ROWS_OPTIONAL, /* the same, and a table that the reader may not read at all is empty */
};

struct rows_query {
    struct rows_request request; /* its texts must outlive the iterator */
    const struct table *table;   /* lets field_ functions find keys by name; may be NULL */
    enum rows_view view;
    const char *remedy; /* ROWS_ALL: how to get the right to read all rows */
};

struct rows {
    struct table_row row;          /* valid until the next call */
    bool partial;                  /* rows were hidden so far */
    uint64_t time_ns, ledger_size; /* as of the last page; 0: none was read */
    /* Private. */
    struct session *session;
    struct rows_query query;
    struct arena arena;
    struct rows_reply *page;
    size_t next;
    err failure;
};

/* Reads nothing yet. */
void rows_open(struct rows *rows, struct session *session, const struct rows_query *query);

/* False at the end or after a failure, which includes a field_ fault in the previous row. */
bool rows_next(struct rows *rows);

/* Whether the current row is the last of its page, so that rows_next would call the node. */
bool rows_page_ends(const struct rows *rows);

/* May be called before the end. The public fields except `row` stay valid. Fails with INVALID if a
 * row is malformed or has a fault, or with DENIED or TIMEOUT; the reason is in session->why. */
err rows_close(struct rows *rows) ERR_MUST_USE;

/* The loop above, for a table that is named in a compiled contract. */
struct table_scan {
    const struct rules_program *program;
    const char *table;
    const char *prefix;  /* its first keys; NULL: all rows */
    enum rows_view view; /* not ROWS_ALL. With ROWS_OPTIONAL, the contract may lack the table */
    void (*on_row)(void *ctx, struct table_row *row);
    void *ctx;
};

/* *ret is the closed iterator, also on failure. Fails like rows_close, and with INVALID if there is
 * no such table. */
err rows_for_each(struct session *session, const struct table_scan *scan, bool local,
                  struct rows *ret) ERR_MUST_USE;

/* One call, for a sum or for a caller that keeps pages itself. The caller must look at the reply's
 * `filtered` and `next_page_token`. *ret is in `arena`. Fails with DENIED, TIMEOUT or INVALID. */
err rows_fetch_page(struct session *session, const struct rows_request *request,
                    struct arena *arena, struct rows_reply **ret) ERR_MUST_USE;

/* The same for the first pages of several requests. A reply with revision 0 was refused or did not
 * fit; repeat its request alone. */
err rows_fetch_batch(struct session *session, struct rows_request *requests, size_t count,
                     struct arena *arena, struct rows_batch_reply **ret) ERR_MUST_USE;

#endif
