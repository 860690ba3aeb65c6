/* Balances, and rows and statements page by page. */
#include <stdlib.h>

#include "base/mem.h"
#include "clients/c/amount.h"
#include "clients/c/errors.h"
#include "clients/c/ledger.h"
#include "clients/c/place.h"
#include "clients/core/conditions.h"
#include "clients/core/rows.h"
#include "proto/service.h"

static err take_amount(struct bytes text, struct concordat_amount *ret, struct errtext *reterr)
{
    return amount_read(text, ret) ? err_ok()
                                  : err_fail(reterr, ERR_INVALID, "'%.*s' is no amount of 64 bits",
                                             (int)text.size, (const char *)text.data);
}

static bool take_account(const char *contract, const char *name, const char *const *keys,
                         struct arena *a, struct account *ret, struct concordat_error **error)
{
    if (!error_unless_text(error, contract, "contract")) {
        return false;
    }
    *ret = (struct account){.contract = arena_copy(a, bytes_text(contract))};
    return place_of(name, (const char *const *const[]){keys, NULL}, a, &ret->place, error);
}

static err ask_balance(struct connection *c, const struct balance_request *q,
                       struct concordat_amount *ret)
{
    struct balance_reply *r = NULL;
    struct bytes answer;
    balance_request_encode(q, &c->s.request);
    TRY(connection_ask(c, METHOD_BALANCE, &answer));
    TRY(balance_reply_decode(answer, &c->s.arena, &r, &c->s.why));
    return take_amount(r->amount, ret, &c->s.why);
}

bool concordat_balance(struct concordat_ledger *ledger, const char *contract, const char *family,
                       const char *const *keys, struct concordat_amount *balance,
                       struct concordat_error **error)
{
    struct balance_request q = {.local = false};
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_given(error, balance, "balance") ||
        !take_account(contract, family, keys, &ledger_begin(ledger)->arena, &q.account, error)) {
        return false;
    }
    if (failed(ask_balance(&ledger->connection, &q, balance))) {
        connection_fail(&ledger->connection, CONNECTION_READS, error);
    }
    connection_end(&ledger->connection);
    return *error == NULL;
}

/* ---- pages ---- */

struct page {
    size_t count;
    struct bytes token; /* of the next one */
};

/* The first member of an iterator. */
struct pages {
    struct concordat_ledger *ledger;
    /* Asks for the page behind the present one, and keeps it in `arena`. */
    err (*ask)(struct pages *p, struct connection *c, struct page *ret);
    struct arena texts; /* of the request */
    struct arena arena;
    struct buf token;
    size_t at, count;
    bool last;
};

static void pages_init(struct pages *p, struct concordat_ledger *ledger)
{
    p->ledger = ledger;
    arena_init(&p->texts, PLACE_ARENA);
    arena_init(&p->arena, SESSION_ARENA);
    buf_init(&p->token, GRPC_MESSAGE_BYTES_MAX);
}

static void pages_free(struct pages *p)
{
    if (p != NULL) {
        arena_done(&p->texts);
        arena_done(&p->arena);
        buf_done(&p->token);
        free(p);
    }
}

static bool pages_turn(struct pages *p, struct concordat_error **error)
{
    struct connection *c = &p->ledger->connection;
    struct page page;
    arena_reset(&p->arena);
    if (failed(p->ask(p, c, &page))) {
        return connection_fail(c, CONNECTION_READS, error);
    }
    buf_clear(&p->token);
    buf_put_bytes(&p->token, page.token);
    p->at = 0;
    p->count = page.count;
    p->last = page.token.size == 0;
    return true;
}

/* Whether there is an item at p->at. */
static bool pages_have(struct pages *p, struct concordat_error **error)
{
    while (p->at == p->count && !p->last && *error == NULL) {
        ledger_begin(p->ledger);
        pages_turn(p, error);
        connection_end(&p->ledger->connection);
    }
    return p->at < p->count;
}

/* ---- rows ---- */

struct concordat_rows {
    struct pages pages;
    struct rows_request request;
    struct rows_reply *reply;
    bool filtered;
};

static err ask_rows(struct pages *p, struct connection *c, struct page *ret)
{
    struct concordat_rows *rows = (struct concordat_rows *)p;
    rows->request.page_token = buf_bytes(&p->token);
    TRY(rows_fetch_page(connection_session(c), &rows->request, &p->arena, &rows->reply));
    rows->filtered = rows->filtered || rows->reply->filtered;
    *ret = (struct page){rows->reply->row_count, rows->reply->next_page_token};
    return err_ok();
}

struct concordat_rows *concordat_rows_new(struct concordat_ledger *ledger, const char *contract,
                                          const char *table, const char *const *keys,
                                          const struct concordat_rows_options *options,
                                          struct concordat_error **error)
{
    static const struct concordat_rows_options NONE;
    const struct concordat_rows_options *o = options == NULL ? &NONE : options;
    struct account all = {.key_count = 0};
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_zero(error, o->reserved, sizeof o->reserved)) {
        return NULL;
    }
    struct concordat_rows *rows = mem_new(1, sizeof *rows);
    struct rows_request *q = &rows->request;
    const char *const *const bounds[] = {o->from, o->through, o->before};
    struct bytes *const places[] = {&q->from_place, &q->through_place, &q->before_place};
    pages_init(&rows->pages, ledger);
    rows->pages.ask = ask_rows;
    take_account(contract, table, keys, &rows->pages.texts, &all, error);
    *q = (struct rows_request){.contract = all.contract,
                               .place = all.place,
                               .page_size = o->page_size,
                               .descending = o->descending};
    for (size_t i = 0; i < sizeof bounds / sizeof *bounds; i++) {
        if (bounds[i] != NULL) {
            place_of(table, (const char *const *const[]){keys, bounds[i]}, &rows->pages.texts,
                     places[i], error);
        }
    }
    for (size_t i = 0; o->where != NULL && o->where[i] != NULL && *error == NULL; i++) {
        struct errtext why;
        if (failed(conditions_add(q, o->where[i], &rows->pages.texts, &why))) {
            ERROR_MISUSE(error, "where: %s", why.text);
        }
    }
    if (*error != NULL) {
        concordat_rows_free(rows);
        return NULL;
    }
    return rows;
}

const char *concordat_rows_next(struct concordat_rows *rows, struct concordat_error **error)
{
    return error_unless_given(error, rows, "rows") && pages_have(&rows->pages, error)
               ? (const char *)rows->reply->rows[rows->pages.at++].json.data
               : NULL;
}

bool concordat_rows_sifted(const struct concordat_rows *rows)
{
    return rows != NULL && rows->filtered;
}

void concordat_rows_free(struct concordat_rows *rows)
{
    pages_free((struct pages *)rows);
}

/* ---- statements ---- */

struct concordat_statement {
    struct pages pages;
    struct statement_request request;
    struct concordat_posting *postings;
};

static err ask_postings(struct pages *p, struct connection *c, struct page *ret)
{
    struct concordat_statement *s = (struct concordat_statement *)p;
    struct statement_reply *r = NULL;
    struct bytes answer;
    s->request.page_token = buf_bytes(&p->token);
    statement_request_encode(&s->request, &c->s.request);
    TRY(connection_ask(c, METHOD_STATEMENT, &answer));
    TRY(statement_reply_decode(answer, &c->s.arena, &r, &c->s.why));
    if (r->posting_count > PAGE_SIZE_MAX) {
        return err_fail(&c->s.why, ERR_LIMIT, "a page of %zu postings", r->posting_count);
    }
    s->postings = arena_new(&p->arena, r->posting_count + 1, sizeof *s->postings);
    for (size_t i = 0; i < r->posting_count; i++) {
        const struct posting *from = &r->postings[i];
        const struct bytes other =
            from->counter_place.size > 0 ? from->counter_place : from->counter;
        s->postings[i] = (struct concordat_posting){.number = from->number,
                                                    .position = from->position,
                                                    .time_ns = from->time_ns,
                                                    .counter = arena_text(&p->arena, other),
                                                    .clause = arena_text(&p->arena, from->clause)};
        TRY(take_amount(from->amount, &s->postings[i].amount, &c->s.why));
        TRY(take_amount(from->balance, &s->postings[i].balance, &c->s.why));
    }
    *ret = (struct page){r->posting_count, r->next_page_token};
    return err_ok();
}

struct concordat_statement *
concordat_statement_new(struct concordat_ledger *ledger, const char *contract, const char *family,
                        const char *const *keys, const struct concordat_statement_options *options,
                        struct concordat_error **error)
{
    static const struct concordat_statement_options NONE;
    const struct concordat_statement_options *o = options == NULL ? &NONE : options;
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_zero(error, o->reserved, sizeof o->reserved)) {
        return NULL;
    }
    struct concordat_statement *s = mem_new(1, sizeof *s);
    pages_init(&s->pages, ledger);
    s->pages.ask = ask_postings;
    s->request = (struct statement_request){.from_position = o->from_position,
                                            .page_size = o->page_size,
                                            .to_position = o->to_position,
                                            .from_time_ns = o->since_ns,
                                            .until_time_ns = o->until_ns,
                                            .newest_first = o->newest_first};
    if (!take_account(contract, family, keys, &s->pages.texts, &s->request.account, error)) {
        concordat_statement_free(s);
        return NULL;
    }
    return s;
}

const struct concordat_posting *concordat_statement_next(struct concordat_statement *statement,
                                                         struct concordat_error **error)
{
    return error_unless_given(error, statement, "statement") && pages_have(&statement->pages, error)
               ? &statement->postings[statement->pages.at++]
               : NULL;
}

void concordat_statement_free(struct concordat_statement *statement)
{
    pages_free((struct pages *)statement);
}
