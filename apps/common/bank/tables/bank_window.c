#include "apps/common/bank/tables/bank_window.h"

#include <stdlib.h>

#include "apps/common/bank/tables/bank_tables.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "proto/service.h"

enum { LOOKUPS_MAX = 32 }; /* lookups: of one RowsBatch */

void bank_window_set(struct bank_tables *b, int32_t start)
{
    const struct rules_program *p = b->schema.program;
    b->window.start = start;
    b->window.is_set =
        bank_schema_has_date(&b->schema, "bank_entry", "booked") &&
        (!bank_tables_has(b, "bank_item") || program_has_field(p, "bank_item", "ref"));
}

struct rows_request bank_window_where(struct bank_tables *b, struct rows_request q,
                                      const char *field, enum row_test test, const char *value)
{
    return b->window.is_set ? bank_tables_where(b, q, field, test, value) : q;
}

struct rows_request bank_window_since(struct bank_tables *b, struct rows_request q,
                                      const char *field)
{
    return bank_window_where(b, q, field, ROW_AT_LEAST, bank_tables_day(b, b->window.start));
}

/* ---- many small queries ---- */

static err take_rows(struct bank_tables *b, const struct rows_reply *r, bank_tables_on_row *take,
                     void *ctx)
{
    for (size_t i = 0; i < r->row_count; i++) {
        struct table_row row;
        TRY(table_row_parse(NULL, r->rows[i].json, &row, &b->session.why));
        const err e = take(b, ctx, row.keys, row.fields);
        TRY(table_row_finish(&row, &b->session.why));
        TRY(e);
    }
    return err_ok();
}

static err look_up(struct bank_tables *b, struct rows_request *requests, size_t count,
                   bank_tables_on_row *take, void *ctx)
{
    struct session *s = &b->session;
    struct rows_batch_reply *r = NULL;
    arena_reset(&s->arena);
    TRY(rows_fetch_batch(s, requests, count, &s->arena, &r));
    for (size_t i = 0; i < count; i++) {
        const struct rows_reply *one = i < r->reply_count ? &r->replies[i] : NULL;
        const bool complete = one != NULL && !one->filtered && one->next_page_token.size == 0;
        TRY(complete ? take_rows(b, one, take, ctx) : bank_tables_query(b, requests[i], take, ctx));
    }
    return err_ok();
}

/* ---- earlier bookings ---- */

static struct rows_request earlier_bookings(struct bank_tables *b)
{
    return bank_window_where(b, bank_tables_rows_of(b->law.name, "bank_entry"), "booked", ROW_BELOW,
                             bank_tables_day(b, b->window.start));
}

err bank_window_read_sum(struct bank_tables *b, int64_t *ret)
{
    struct session *s = &b->session;
    struct rows_request q = earlier_bookings(b);
    struct rows_reply *r = NULL;
    q.sum = bytes_text("amount");
    TRY(rows_fetch_page(s, &q, &s->arena, &r));
    if (r->filtered) {
        return err_fail(&s->why, ERR_DENIED,
                        "this profile may read only some rows of %s/bank_entry; use one of the "
                        "party that signs the bank events, or of its institution",
                        b->law.name);
    }
    *ret = r->sum;
    return err_ok();
}

/* ---- earlier orders, and bills ---- */

static err note_found(struct bank_tables *b, void *found, const json_t *key, const json_t *row)
{
    *(bool *)found = true;
    return err_ok();
}

err bank_window_has_earlier_order(struct bank_tables *b, const char *who, bool *ret)
{
    const struct bank_window *w = &b->window;
    struct rows_request requests[LOOKUPS_MAX];
    struct bytes keys[LOOKUPS_MAX][2];
    *ret = false;
    for (size_t next = 0; next < w->unread_part_count && !*ret;) {
        size_t used = 0;
        for (; used < LOOKUPS_MAX && next < w->unread_part_count; used++, next++) {
            keys[used][0] = bytes_text(w->unread_parts[next]);
            keys[used][1] = bytes_text(who);
            requests[used] = bank_tables_rows_of(b->law.name, "bank_item");
            requests[used].keys = keys[used];
            requests[used].key_count = 2;
        }
        TRY(look_up(b, requests, used, note_found, ret));
    }
    return err_ok();
}

/* Two comparisons: a list of the other statuses would make each node build its party index. */
err bank_window_each_unpaid_bill(struct bank_tables *b, bank_tables_on_row *take, void *ctx)
{
    const struct rows_request bills = bank_tables_rows_of(b->law.name, "bill");
    if (!b->window.is_set || !bank_schema_has_bills(&b->schema) ||
        !program_has_field(b->schema.program, "bill", "status")) {
        return bank_tables_each_row(b, "bill", take, ctx);
    }
    TRY(bank_tables_query(b, bank_window_where(b, bills, "status", ROW_BELOW, "paid"), take, ctx));
    return bank_tables_query(b, bank_window_where(b, bills, "status", ROW_ABOVE, "paid"), take,
                             ctx);
}

void bank_window_done(struct bank_window *w)
{
    free((void *)w->unread_parts);
    map_done(&w->open_batches);
    *w = (struct bank_window){0};
}
