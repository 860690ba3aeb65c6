#include "apps/care/report/books.h"

#include <stdlib.h>

#include "apps/formats/text/locale.h"
#include "base/mem.h"
#include "base/require.h"
#include "input/json_access.h"
#include "proto/service.h"
#include "rules/model/program.h"

enum { GROWTH = 256, MONTH_SIZE = 7 };

const char *const OWED_ITEM_NAMES[ITEM_COUNT] = {"cost",      "overpaid",    "penalty",
                                                 "recovered", "written_off", "advance"};

const char *funder_books_amount(const struct funder_books *b, int64_t cents)
{
    return arena_printf(b->arena, "%s EUR", locale_digits(b->arena, cents, 2, 2));
}

err funder_books_scan(const struct books_scan *scan)
{
    const struct rows_query query = {
        .request = {.contract = bytes_text(scan->law->name),
                    .place = bytes_text(scan->table),
                    .where = scan->where,
                    .where_count = scan->where != NULL},
        .table = program_table(scan->law->programs[0], bytes_text(scan->table)),
        .view = scan->is_whole ? ROWS_ALL : ROWS_OPTIONAL,
        .remedy = scan->is_whole ? "use the payer's profile" : NULL};
    struct rows rows;
    rows_open(&rows, scan->law->session, &query);
    while (rows_next(&rows)) {
        scan->on_row(scan->ctx, &rows.row);
    }
    return rows_close(&rows);
}

err funder_books_balances(const struct law *law, const char *family, bool is_whole,
                          json_t *by_place)
{
    struct session *s = law->session;
    buf_clear(&s->token);
    for (bool more = true; more;) {
        const struct accounts_request q = {.contract = bytes_text(law->name),
                                           .family = bytes_text(family),
                                           .page_token = buf_bytes(&s->token)};
        struct accounts_reply *r = NULL;
        struct bytes answer;
        accounts_request_encode(&q, &s->request);
        const err e = session_ask(s, METHOD_ACCOUNTS, &answer);
        if (failed(e)) {
            return !is_whole && err_is(e, ERR_DENIED) ? err_ok() : e;
        }
        TRY(accounts_reply_decode(answer, &s->arena, &r, &s->why));
        if (r->filtered && is_whole) {
            return err_fail(
                &s->why, ERR_DENIED,
                "this profile cannot read all accounts %s of %s; use the payer's profile", family,
                law->name);
        }
        for (size_t i = 0; i < r->account_count; i++) {
            json_set_int(by_place, arena_text(&s->arena, r->accounts[i].place),
                         r->accounts[i].quanta);
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

/* ---- lines ---- */

static void add_line(struct funder_books *b, struct table_row *row, struct owed_line line)
{
    const char *named = field_text(row, "funder");
    const char *successor = funders_successor(&b->funders, named);
    line.funder = successor != NULL ? successor : arena_text(b->arena, bytes_text(named));
    line.month = arena_printf(b->arena, "%.*s", MONTH_SIZE, line.month);
    if (b->funder != NULL && strcmp(line.funder, b->funder) != 0) {
        return;
    }
    if (b->line_count % GROWTH == 0) {
        b->lines = mem_resize(b->lines, b->line_count + GROWTH, sizeof *b->lines);
    }
    b->lines[b->line_count++] = line;
}

static void take_cost(void *ctx, struct table_row *row)
{
    struct funder_books *b = ctx;
    add_line(b, row,
             (struct owed_line){.month = field_text(row, "month"),
                                .item = ITEM_COST,
                                .law = arena_text(b->arena, bytes_text(field_text(row, "law"))),
                                .cents = field_money(row, "amount")});
}

static void take_charge(void *ctx, struct table_row *row)
{
    for (enum owed_item item = ITEM_OVERPAID; item < ITEM_ADVANCE; item++) {
        if (strcmp(field_text(row, "kind"), OWED_ITEM_NAMES[item]) == 0) {
            add_line(ctx, row,
                     (struct owed_line){.month = field_text(row, "month"),
                                        .item = item,
                                        .law = "",
                                        .cents = field_money(row, "amount")});
            return;
        }
    }
    field_reject(row, "kind");
}

static void take_advance(void *ctx, struct table_row *row)
{
    add_line(ctx, row,
             (struct owed_line){.month = field_text(row, "booked"),
                                .item = ITEM_ADVANCE,
                                .law = "",
                                .cents = -field_money(row, "amount")});
}

static int compare_lines(const void *one, const void *other)
{
    const struct owed_line *a = one;
    const struct owed_line *b = other;
    int order = strcmp(a->funder, b->funder);
    if (order == 0) {
        order = strcmp(a->month, b->month);
    }
    if (order == 0) {
        order = (int)a->item - (int)b->item;
    }
    return order != 0 ? order : strcmp(a->law, b->law);
}

static void merge_lines(struct funder_books *b)
{
    size_t kept = 0;
    if (b->line_count > 1) {
        qsort(b->lines, b->line_count, sizeof *b->lines, compare_lines);
    }
    for (size_t i = 0; i < b->line_count; i++) {
        if (i + 1 < b->line_count && compare_lines(&b->lines[i], &b->lines[i + 1]) == 0) {
            b->lines[i + 1].cents += b->lines[i].cents;
        } else if (b->lines[i].cents != 0) {
            b->lines[kept++] = b->lines[i];
        }
    }
    b->line_count = kept;
}

err funder_books_read(struct funder_books *b)
{
    const bool is_whole = b->funder == NULL;
    require(b->law_count > 0);
    b->line_count = 0;
    TRY(funder_books_scan(&(struct books_scan){b->laws[0], "cost", is_whole, NULL, take_cost, b}));
    for (size_t i = 0; i < b->law_count; i++) {
        TRY(funder_books_scan(
            &(struct books_scan){b->laws[i], "charge", is_whole, NULL, take_charge, b}));
        TRY(funder_books_scan(
            &(struct books_scan){b->laws[i], "advance", is_whole, NULL, take_advance, b}));
    }
    merge_lines(b);
    return err_ok();
}
