/* Contracts.Schema and Schemas: which version is meant, and for which days it holds. */
#include "ledger/query/schema.h"
#include "ledger/state/contracts.h"
#include "ledger/state/level.h"
#include "proto/wire.h"
#include "rules/model/civil.h"
#include "server/parts.h"
#include "server/service/precompile.h"
#include "server/service/query.h"

enum { SCHEMAS_PAGE_MAX = 32, SCHEMAS_FIELD = 1, NEXT_PAGE_TOKEN_FIELD = 2 };

QUERY_DECODE(schema_request)
QUERY_DECODE(list_contracts_request)

/* The versions of one contract, ascending. */
struct versions {
    const struct ledger_contract *at;
    size_t count;
};

static struct versions versions_of(const struct ledger *l, struct bytes name, struct arena *a)
{
    size_t count = 0;
    struct versions v = {ledger_contracts(l, a, &count), 0};
    for (; count > 0 && !bytes_equal(v.at->name, name); count--) {
        v.at++;
    }
    while (v.count < count && bytes_equal(v.at[v.count].name, name)) {
        v.count++;
    }
    return v;
}

static int32_t first_day(struct versions v)
{
    int32_t first = v.at[0].effective;
    for (size_t i = 1; i < v.count; i++) {
        first = v.at[i].effective < first ? v.at[i].effective : first;
    }
    return first;
}

/* Returns the requested version, or NULL with a refusal in *no. */
static const struct ledger_contract *pick(struct versions v, const struct schema_request *q,
                                          int32_t today, struct refusal *no)
{
    const int32_t first = first_day(v);
    const int32_t day = q->has_legal_date ? q->legal_date : today < first ? first : today;
    const struct ledger_contract *found = NULL;
    for (const struct ledger_contract *c = v.at; c < v.at + v.count; c++) {
        const bool later = found == NULL || c->effective >= found->effective;
        if (q->version == 0 ? c->effective <= day && later : c->version == q->version) {
            found = c;
        }
    }
    if (found != NULL) {
        return found;
    }
    char since[11];
    rules_day_print(first, since);
    *no = q->version == 0
              ? refusal_of(REASON_NOT_FOUND, "no version of '%.*s' is in force before %s",
                           (int)q->contract.size, (const char *)q->contract.data, since)
              : refusal_of(REASON_NOT_FOUND, "no version %llu of '%.*s'; the latest is %llu",
                           (unsigned long long)q->version, (int)q->contract.size,
                           (const char *)q->contract.data,
                           (unsigned long long)v.at[v.count - 1].version);
    return NULL;
}

static void add_until(struct versions v, const struct ledger_contract *c, struct schema_reply *r)
{
    for (size_t i = 0; i < v.count; i++) {
        const int32_t from = v.at[i].effective;
        const bool follows =
            from > c->effective || (from == c->effective && v.at[i].version > c->version);
        if (follows && (!r->has_until_date || from < r->until_date)) {
            r->has_until_date = true;
            r->until_date = from;
        }
    }
}

static void describe(const struct node *n, const struct schema_request *q, int32_t today,
                     struct arena *a, struct schema_reply *ret, struct refusal *no)
{
    struct errtext why;
    const struct versions v = versions_of(n->ledger, q->contract, a);
    if (v.count == 0) {
        *no = refusal_of(REASON_NOT_FOUND, "no contract '%.*s' on this ledger",
                         (int)(q->contract.size < 64 ? q->contract.size : 64),
                         (const char *)q->contract.data);
        return;
    }
    const struct ledger_contract *c = pick(v, q, today, no);
    struct ledger_contract compiled;
    if (c == NULL || !ledger_contract_find(n->ledger, c->name, c->version, &compiled)) {
        return;
    }
    if (failed(schema_of_program(compiled.program, a, ret, &why))) {
        *no = refusal_of(REASON_TOO_LARGE, "%s", why.text);
        return;
    }
    schema_add_names(compiled.program, a, ret);
    ret->contract.height = c->height;
    query_describe_pause(n->ledger, &ret->contract);
    ret->latest_version = v.at[v.count - 1].version;
    add_until(v, c, ret);
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct schema_request *q = request;
    const int32_t today = access_today(n);
    struct schema_reply r;
    (void)reterr;
    if (q->has_legal_date && q->version != 0) {
        *no = refusal_of(REASON_BAD_REQUEST, "version and legal_date exclude each other");
    } else if (q->has_legal_date && !civil_day_valid(q->legal_date)) {
        *no = refusal_of(REASON_BAD_REQUEST,
                         "legal_date counts days since 1970-01-01, within the years 1 to 9999");
    } else if (!bytes_equal(q->contract, bytes_text(GOVERNANCE_CONTRACT))) {
        describe(n, q, today, a, &r, no);
    } else {
        static const struct schema_names NO_NAMES = {0};
        schema_of_governance(ledger_level(n->ledger), a, &r);
        r.names = &NO_NAMES;
        r.names_count = 1;
        r.latest_version = r.contract.version;
        if (q->version > r.latest_version) {
            *no = refusal_of(REASON_NOT_FOUND, "'ledger' has version 1 alone");
        }
    }
    if (no->reason == REASON_NONE) {
        r.today = today;
        query_at(n, &r.at);
        schema_reply_encode(&r, reply);
    }
    return err_ok();
}

const struct query_kind SCHEMA_KIND = {.path = METHOD_SCHEMA,
                                       .decode = decode_schema_request,
                                       .permit = query_everybody,
                                       .serve = serve};

struct schemas_reading {
    const struct list_contracts_request *q;
    struct precompile page;
    struct bytes next_page_token;
};

static err decode_all(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                      struct errtext *reterr)
{
    void *request;
    TRY(decode_list_contracts_request(wire, a, &request, ret_local, reterr));
    struct schemas_reading *r = arena_new(a, 1, sizeof *r);
    r->q = request;
    *ret = r;
    return err_ok();
}

static void choose_page(const struct node *n, struct schemas_reading *r, struct arena *a)
{
    const struct precompile all = precompile_list(n, a);
    const bool fits = r->q->page_size > 0 && r->q->page_size < SCHEMAS_PAGE_MAX;
    struct query_page page =
        query_page_of(r->q->page_token, fits ? r->q->page_size : SCHEMAS_PAGE_MAX, all.count);
    r->page = (struct precompile){.names = all.names + page.from, .count = page.count};
    r->next_page_token = arena_copy(a, buf_bytes(&page.next));
    buf_done(&page.next);
}

static err piece_all(struct node *n, void *request, struct arena *a, bool *ret_more,
                     struct errtext *reterr)
{
    struct schemas_reading *r = request;
    (void)reterr;
    if (r->page.names == NULL) {
        choose_page(n, r, a);
    }
    *ret_more = precompile_next(n, &r->page);
    return err_ok();
}

static err serve_all(struct node *n, const void *request, struct arena *a, struct buf *reply,
                     struct refusal *no, struct errtext *reterr)
{
    const struct schemas_reading *r = request;
    err e = err_ok();
    for (size_t i = 0; i < r->page.count && !failed(e) && no->reason == REASON_NONE; i++) {
        const struct schema_request one = {.contract = r->page.names[i]};
        const size_t begun = wire_begin(reply, SCHEMAS_FIELD);
        e = serve(n, &one, a, reply, no, reterr);
        wire_end(reply, begun);
    }
    if (r->next_page_token.size > 0) {
        wire_put_bytes(reply, NEXT_PAGE_TOKEN_FIELD, r->next_page_token);
    }
    return e;
}

const struct query_kind SCHEMAS_KIND = {.path = METHOD_SCHEMAS,
                                        .decode = decode_all,
                                        .permit = query_everybody,
                                        .serve = serve_all,
                                        .piece = piece_all};
