/* The services that read: Query and Contracts. Each decodes its request, waits
 * until its read is linearizable (or not, when the caller wants what this node has), and answers
 * with the state it speaks of. */
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/query/pages.h"
#include "ledger/state/brakes.h"
#include "ledger/state/contracts.h"
#include "ledger/state/level.h"
#include "ledger/state/measures.h"
#include "ledger/state/read_policies.h"
#include "proto/service.h"
#include "rules/model/place.h"
#include "rules/rules.h"
#include "server/parts.h"
#include "server/service/query.h"

enum {
    PIECE_ITEMS = 16,      /* postings: some 0.1 ms */
    TURNS_MAX = 8,         /* pages that are read in turns: each holds what it has read so far */
    SCANS_MAX = 64,        /* likewise, but further ones are refused */
    PAGE_PIECES_MAX = 128, /* twice those of a full page; a query that needs more is a scan */
    LARGE_MAX = 1024, /* queries over QUERY_BYTES_MAX at once: less memory than READS_MAX others */
};

struct query {
    struct read_wait wait;     /* first */
    struct query_queue *queue; /* of those that are read piece by piece; NULL: it is in none */
    struct query *next, **prev;
    size_t pieces;
    struct node *node;
    const struct query_kind *kind;
    struct grpc_call_ref ref;
    struct arena arena;
    bool large; /* counts towards LARGE_MAX */
    void *request;
    struct principal who;
    struct marks_wait *marks; /* owned; NULL for most kinds, as it is larger than all the rest */
    err failure;              /* of its pieces */
    struct errtext why;
};

void query_at(const struct node *n, struct at *ret)
{
    struct ledger_head head = ledger_head(n->ledger);
    *ret = (struct at){.height = head.height, .time_ns = head.time_ns, .size = head.position};
    memcpy(ret->digest, head.digest, 32);
}

struct bytes query_place(struct bytes place, const struct bytes *keys, size_t key_count,
                         struct arena *a)
{
    struct buf json;
    if (key_count == 0) {
        return place;
    }
    buf_init_in(&json, a, (size_t)8 * QUERY_BYTES_MAX); /* an escape has six bytes */
    rules_place_print(place, keys, key_count, &json);
    return buf_bytes(&json);
}

void query_account(struct account *account, struct arena *a)
{
    account->place = query_place(account->place, account->keys, account->key_count, a);
    account->key_count = 0;
}

err query_or_refuse(err e, struct refusal *no, const struct errtext *why)
{
    if (err_is(e, ERR_NOT_FOUND)) {
        *no = refusal_of(REASON_NOT_FOUND, "%s", why->text);
        return err_ok();
    }
    if (err_is(e, ERR_PRUNED)) {
        *no = refusal_of(REASON_PRUNED, "%s", why->text);
        return err_ok();
    }
    if (err_is(e, ERR_INVALID) || err_is(e, ERR_LIMIT)) {
        *no = refusal_of(REASON_BAD_REQUEST, "%s", why->text);
        return err_ok();
    }
    if (err_is(e, ERR_AGAIN) || err_is(e, ERR_DENIED)) {
        *no = refusal_of(err_is(e, ERR_AGAIN) ? REASON_BUSY : REASON_OTHERS_DATA, "%s", why->text);
        return err_ok();
    }
    return e;
}

void query_everybody(const struct principal *who, void *request, struct refusal *no)
{
    (void)who;
    (void)request;
    (void)no;
}

/* For the items of a reply, beside what the ledger has put into the arena; NULL: refused. */
static void *reply_room(struct arena *a, size_t count, size_t size, struct refusal *no)
{
    void *room = arena_try(a, count + 1, size);
    if (room == NULL) {
        *no = refusal_of(REASON_TOO_LARGE, "the rows are too large; ask for a smaller page");
    }
    return room;
}

QUERY_DECODE(balance_request)
QUERY_DECODE(statement_request)
QUERY_DECODE(list_contracts_request)
QUERY_DECODE(get_contract_request)
QUERY_DECODE(measures_request)

static err decode_balance(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                          struct errtext *reterr)
{
    TRY(decode_balance_request(wire, a, ret, ret_local, reterr));
    struct balance_request *q = *ret;
    query_account(&q->account, a);
    return err_ok();
}

static err serve_balance(struct node *n, const void *request, struct arena *a, struct buf *reply,
                         struct refusal *no, struct errtext *reterr)
{
    const struct balance_request *q = request;
    const struct ledger_place place = {q->account.contract, q->account.place};
    struct ledger_balance b;
    err e = ledger_query_balance(n->ledger, &place, a, &b, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    struct balance_reply r = {
        .quanta = b.quanta, .amount = b.amount, .measure = b.measure, .postings = b.postings};
    query_at(n, &r.at);
    balance_reply_encode(&r, reply);
    return err_ok();
}

static void permit_balance(const struct principal *who, void *request, struct refusal *no)
{
    const struct balance_request *q = request;
    const struct ledger_place place = {q->account.contract, q->account.place};
    access_authorize_account(who, &place, ACCESS_BALANCE, no);
}

/* ---- statements ---- */

struct statement_reading {
    struct ledger_statement_query query;
    struct ledger_statement statement;
    struct at at; /* the state that the page shows */
    bool begun;
};

static err decode_statement(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                            struct errtext *reterr)
{
    void *request;
    TRY(decode_statement_request(wire, a, &request, ret_local, reterr));
    struct statement_reading *r = arena_new(a, 1, sizeof *r);
    struct statement_request *q = request;
    query_account(&q->account, a);
    r->query = (struct ledger_statement_query){
        .place = {q->account.contract, q->account.place},
        .from_position = q->from_position,
        .from_time_ns = q->from_time_ns,
        .to_position = q->to_position,
        .until_time_ns = q->until_time_ns,
        .token = q->page_token,
        .limit = q->page_size,
        .newest_first = q->newest_first,
    };
    *ret = r;
    return err_ok();
}

static void permit_statement(const struct principal *who, void *request, struct refusal *no)
{
    const struct statement_reading *r = request;
    access_authorize_account(who, &r->query.place, ACCESS_STATEMENT, no);
}

static err piece_statement(struct node *n, void *request, struct arena *a, bool *ret_more,
                           struct errtext *reterr)
{
    struct statement_reading *r = request;
    if (r->begun) {
        return ledger_query_statement_more(n->ledger, &r->query, PIECE_ITEMS, a, &r->statement,
                                           ret_more, reterr);
    }
    r->begun = *ret_more = true;
    query_at(n, &r->at);
    return ledger_query_statement_begin(n->ledger, &r->query, a, &r->statement, reterr);
}

static err serve_statement(struct node *n, const void *request, struct arena *a, struct buf *reply,
                           struct refusal *no, struct errtext *reterr)
{
    const struct statement_reading *read = request;
    const struct ledger_statement *s = &read->statement;
    struct statement_reply r = {
        .at = read->at,
        .measure = s->balance.measure,
        .posting_count = s->count,
        .next_page_token = s->token,
        .balance_quanta = s->balance.quanta,
        .balance = s->balance.amount,
        .pruned_postings = s->pruned,
        .revision = READ_REVISION,
    };
    (void)n;
    (void)reterr;
    r.postings = reply_room(a, s->count, sizeof *r.postings, no);
    if (r.postings == NULL) {
        return err_ok();
    }
    for (size_t i = 0; i < s->count; i++) {
        const struct ledger_posting *p = &s->postings[i];
        r.postings[i] = (struct posting){
            .number = p->number,
            .position = p->position,
            .ordinal = p->ordinal,
            .time_ns = p->time_ns,
            .quanta = p->quanta,
            .balance_quanta = p->balance,
            .amount = p->amount,
            .balance = p->balance_amount,
            .counter = p->counter,
            .clause = p->clause,
            .counter_place = p->counter_place,
        };
    }
    statement_reply_encode(&r, reply);
    return err_ok();
}

struct query_page query_page_of(struct bytes token, uint32_t page_size, size_t all)
{
    struct query_page p = {0};
    size_t most = page_size == 0 || page_size > PAGE_SIZE_MAX ? PAGE_SIZE_MAX : page_size;
    if (token.size == 8) {
        struct cursor c = cursor_of(token);
        uint64_t at = cursor_u64(&c);
        p.from = at < all ? (size_t)at : all;
    }
    p.count = all - p.from < most ? all - p.from : most;
    buf_init(&p.next, 8);
    if (p.from + p.count < all) {
        buf_put_u64(&p.next, p.from + p.count);
    }
    return p;
}

void query_describe_pause(const struct ledger *l, struct contract_info *info)
{
    const struct brake_status brake = ledger_brake(l, info->name);
    info->paused_since_s = brake.paused ? brake.stopped_ns / NS_PER_S : 0;
    info->grace_end_s = brake.grace_end_ns / NS_PER_S;
    info->outage_begin_s = brake.outage_begin_ns / NS_PER_S;
    info->announced_end_s = ledger_announced_grace_end_ns(l, info->name) / NS_PER_S;
}

static void describe_contract(const struct ledger *l, const struct ledger_contract *c,
                              struct contract_info *ret)
{
    *ret = (struct contract_info){
        .name = c->name,
        .version = c->version,
        .effective_date = c->effective,
        .replaces = ledger_contract_entry(l, c)->replaces,
        .title = c->title,
        .text_size = (uint32_t)c->text.size,
        .height = c->height,
    };
    memcpy(ret->text_hash, c->text_hash, 32);
    memcpy(ret->code_hash, c->code_hash, 32);
    query_describe_pause(l, ret);
}

static err serve_list_contracts(struct node *n, const void *request, struct arena *a,
                                struct buf *reply, struct refusal *no, struct errtext *reterr)
{
    const struct list_contracts_request *q = request;
    size_t count = 0;
    const struct ledger_contract *all = ledger_contracts(n->ledger, a, &count);
    (void)no;
    (void)reterr;
    struct query_page page = query_page_of(q->page_token, q->page_size, count);
    struct list_contracts_reply r = {.contract_count = page.count,
                                     .next_page_token = buf_bytes(&page.next)};
    r.contracts = arena_new(a, r.contract_count, sizeof *r.contracts);
    for (size_t i = 0; i < r.contract_count; i++) {
        describe_contract(n->ledger, &all[page.from + i], &r.contracts[i]);
    }
    query_at(n, &r.at);
    list_contracts_reply_encode(&r, reply);
    buf_done(&page.next);
    return err_ok();
}

static err serve_get_contract(struct node *n, const void *request, struct arena *a,
                              struct buf *reply, struct refusal *no, struct errtext *reterr)
{
    const struct get_contract_request *q = request;
    struct ledger_contract c;
    struct ledger_read_policy policy;
    if (!ledger_contract_find(n->ledger, q->name, q->version, &c)) {
        *no = refusal_of(REASON_NOT_FOUND, "no contract '%.*s'%s on this ledger",
                         (int)(q->name.size < 64 ? q->name.size : 64), (const char *)q->name.data,
                         q->version == 0 ? "" : " of that version");
        return err_ok();
    }
    TRY(ledger_read_policy(n->ledger, c.name, c.version, a, &policy, reterr));
    struct get_contract_reply r = {.text = c.text,
                                   .policy = policy.text,
                                   .policy_revision = policy.revision,
                                   .policy_height = policy.height};
    if (ledger_level(n->ledger) > 1) {
        r.measures = ledger_measures_text(n->ledger, c.height, a);
    }
    describe_contract(n->ledger, &c, &r.contract);
    query_at(n, &r.at);
    get_contract_reply_encode(&r, reply);
    return err_ok();
}

static err serve_measures(struct node *n, const void *request, struct arena *a, struct buf *reply,
                          struct refusal *no, struct errtext *reterr)
{
    struct measures_reply r = {.measure_count = 0};
    const struct ledger_measure *all = ledger_measures(n->ledger, a, &r.measure_count);
    (void)request;
    (void)no;
    (void)reterr;
    r.measures = arena_new(a, r.measure_count + 1, sizeof *r.measures);
    for (size_t i = 0; i < r.measure_count; i++) {
        r.measures[i] = (struct measure_shown){all[i].line, all[i].height};
    }
    query_at(n, &r.at);
    measures_reply_encode(&r, reply);
    return err_ok();
}

err query_answer(const struct node *n, const struct ledger_request_id *request, struct arena *a,
                 struct ledger_answer *ret, struct refusal *no, struct errtext *reterr)
{
    struct ledger_request_state s;
    TRY(ledger_query_request(n->ledger, request, a, &s, reterr));
    switch (s.found) {
    case LEDGER_FOUND_NOTHING:
        *no = refusal_of(REASON_NOT_FOUND, "no request of this party with this id is recorded");
        break;
    case LEDGER_FOUND_VOID:
        *no = refusal_of(s.reason, "the request was void in block %llu: %s",
                         (unsigned long long)s.height, reason_name(s.reason));
        break;
    case LEDGER_FOUND_ANSWER:
        *ret = s.answer;
        break;
    }
    return err_ok();
}

static const struct query_kind KINDS[] = {
    {.path = METHOD_BALANCE,
     .decode = decode_balance,
     .permit = permit_balance,
     .serve = serve_balance},
    {.path = METHOD_STATEMENT,
     .decode = decode_statement,
     .permit = permit_statement,
     .serve = serve_statement,
     .piece = piece_statement},
    {.path = METHOD_LIST_CONTRACTS,
     .decode = decode_list_contracts_request,
     .permit = query_everybody,
     .serve = serve_list_contracts},
    {.path = METHOD_GET_CONTRACT,
     .decode = decode_get_contract_request,
     .permit = query_everybody,
     .serve = serve_get_contract},
    {.path = METHOD_MEASURES,
     .decode = decode_measures_request,
     .permit = query_everybody,
     .serve = serve_measures},
};

static const struct query_kind *kind_in(const struct query_kind *kinds, size_t count,
                                        const char *path)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(kinds[i].path, path) == 0) {
            return &kinds[i];
        }
    }
    return NULL;
}

static const struct query_kind *find_kind(const char *path)
{
    const struct query_kind *kind = kind_in(KINDS, sizeof KINDS / sizeof *KINDS, path);
    kind = kind == NULL ? kind_in(&ROWS_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&ROWS_BATCH_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&BALANCES_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&ACCOUNTS_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&TRIAL_BALANCE_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(RECEIPT_KINDS, RECEIPT_KIND_COUNT, path) : kind;
    kind = kind == NULL ? kind_in(ARCHIVE_KINDS, ARCHIVE_KIND_COUNT, path) : kind;
    kind = kind == NULL ? kind_in(&ERASURE_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&HISTORY_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&STATEMENT_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&PROPOSALS_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&TRIAL_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&TIMERS_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&TRUST_LIST_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&CHECK_NAMES_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&CLASSIFY_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&DEPARTED_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&KEYS_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&PARTIES_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&SCHEMA_KIND, 1, path) : kind;
    kind = kind == NULL ? kind_in(&SCHEMAS_KIND, 1, path) : kind;
    if (kind != NULL) {
        return kind;
    }
    die("no query is called %s", path);
}

/* Behind so many others. */
static void long_add(struct query *q, struct query_queue *queue, size_t others)
{
    struct query **at = others < SIZE_MAX ? &queue->first : queue->last;
    for (; *at != NULL && others > 0; others--) {
        at = &(*at)->next;
    }
    q->queue = queue;
    q->next = *at;
    q->prev = at;
    *at = q;
    *(q->next == NULL ? &queue->last : &q->next->prev) = &q->next;
    queue->count++;
}

static void long_take(struct query *q)
{
    if (q->queue != NULL) {
        *q->prev = q->next;
        *(q->next == NULL ? &q->queue->last : &q->next->prev) = q->prev;
        q->queue->count--;
        q->queue = NULL;
    }
}

static void query_free(struct query *q)
{
    long_take(q);
    if (q->marks != NULL) {
        marks_cancel(q->node, q->marks);
    }
    if (q->kind->done != NULL && q->request != NULL) {
        q->kind->done(q->node, q->request);
    }
    arena_done(&q->arena);
    q->node->long_queries.large_count -= q->large;
    free(q->marks);
    free(q);
}

static void serve(struct query *q, struct grpc_call *call)
{
    struct buf reply;
    struct errtext *why = &q->why;
    struct refusal no = {.reason = REASON_NONE};
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    err e = failed(q->failure) ? query_or_refuse(q->failure, &no, why)
                               : q->kind->serve(q->node, q->request, &q->arena, &reply, &no, why);
    if (failed(e)) {
        refusal_send_failed(call, e, why);
    } else if (no.reason != REASON_NONE) {
        refusal_send(call, &no);
    } else if (reply.overflow) {
        no = refusal_of(REASON_TOO_LARGE, "the answer is over %d bytes; ask for a smaller page",
                        GRPC_MESSAGE_BYTES_MAX);
        refusal_send(call, &no);
    } else {
        grpc_call_reply(call, buf_bytes(&reply));
    }
    buf_done(&reply);
}

static void marks_ready(struct marks_wait *w)
{
    struct query *q = w->ctx;
    struct grpc_call *call = grpc_server_find(q->node->grpc, q->ref);
    if (call != NULL) {
        grpc_call_set_user(call, NULL);
        serve(q, call);
    }
    query_free(q);
}

/* The read is linearizable, or need not be. True: the query goes on later. */
static bool goes_on(struct query *q)
{
    q->marks = q->kind->prepare == NULL ? NULL : mem_new(1, sizeof *q->marks);
    if (q->marks == NULL || !q->kind->prepare(q->node, q->request, &q->arena, q->marks)) {
        return false;
    }
    q->marks->on_done = marks_ready;
    q->marks->ctx = q;
    marks_gather(q->node, q->marks);
    return true;
}

/* All that the ledger has to say was read; the query ends, now or with its marks. */
static void finish(struct query *q, struct grpc_call *call)
{
    if (failed(q->failure) || !goes_on(q)) {
        serve(q, call);
        query_free(q);
    }
}

/* False: it has to end, with its failure. */
static bool await_turn(struct query *q)
{
    struct long_queries *all = &q->node->long_queries;
    if (++q->pieces <= PAGE_PIECES_MAX) {
        long_add(q, &all->pages, TURNS_MAX - 1);
    } else if (all->scans.count < SCANS_MAX) {
        long_add(q, &all->scans, SIZE_MAX);
    } else {
        q->failure =
            err_fail(&q->why, ERR_AGAIN,
                     "%d long scans are running already; retry, or narrow the query", SCANS_MAX);
    }
    return q->queue != NULL;
}

static bool any_long(const struct long_queries *all)
{
    return all->pages.count + all->scans.count > 0;
}

/* Those that are read piece by piece, in turns. All scans together get every second piece, so a
 * page does not wait for them. */
static void run_long(struct loop_task *task)
{
    struct node *n = task->ctx;
    struct long_queries *all = &n->long_queries;
    if (!lane_enter(n, task, any_long(all))) {
        return;
    }
    while (any_long(all) && !lane_over(n)) {
        all->scans_turn = all->pages.count == 0 || (all->scans.count > 0 && !all->scans_turn);
        struct query *q = all->scans_turn ? all->scans.first : all->pages.first;
        struct grpc_call *call = grpc_server_find(n->grpc, q->ref);
        bool more = false;
        require(call != NULL); /* a call that goes takes its query along: query_cancel */
        q->failure = q->kind->piece(n, q->request, &q->arena, &more, &q->why);
        long_take(q);
        if (!more || failed(q->failure) || !await_turn(q)) {
            finish(q, call);
        }
    }
    lane_leave(n, task, any_long(all));
}

static void read_ready(struct read_wait *w, const struct refusal *refusal)
{
    struct query *q = (struct query *)w;
    struct grpc_call *call = grpc_server_find(q->node->grpc, q->ref);
    struct refusal no = {.reason = REASON_NONE};
    if (refusal == NULL) {
        if (!principal_session_ended(&q->who, &no)) {
            q->kind->permit(&q->who, q->request, &no);
        }
        refusal = no.reason == REASON_NONE ? NULL : &no;
    }
    if (call != NULL && refusal == NULL && q->kind->piece != NULL) {
        long_add(q, &q->node->long_queries.pages, SIZE_MAX);
        loop_post(q->node->loop, &q->node->long_queries.task);
    } else if (call != NULL && refusal == NULL) {
        finish(q, call);
    } else {
        if (call != NULL) {
            refusal_send(call, refusal);
        }
        query_free(q);
    }
}

void query_init(struct node *n)
{
    n->long_queries.pages.last = &n->long_queries.pages.first;
    n->long_queries.scans.last = &n->long_queries.scans.first;
    loop_task_init(&n->long_queries.task, run_long, n);
}

void query_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct errtext why;
    bool local = false;
    struct query *q = mem_new(1, sizeof *q);
    q->node = n;
    q->kind = find_kind(grpc_call_method(call)->path);
    q->ref = grpc_call_ref_of(call);
    q->who = principal_of(call);
    q->wait.on_ready = read_ready;
    arena_init(&q->arena, LEDGER_QUERY_ARENA_MAX);
    const size_t most = q->kind->bytes_max > 0 ? q->kind->bytes_max : QUERY_BYTES_MAX;
    q->large = message.size > QUERY_BYTES_MAX;
    n->long_queries.large_count += q->large;
    err e = message.size > most ? err_fail(&why, ERR_LIMIT, "a query is at most %zu bytes", most)
            : n->long_queries.large_count > LARGE_MAX
                ? err_fail(&why, ERR_AGAIN, "%d large queries are waiting already", LARGE_MAX)
                : q->kind->decode(message, &q->arena, &q->request, &local, &why);
    if (failed(e)) {
        struct refusal no =
            refusal_of(err_is(e, ERR_AGAIN) ? REASON_BUSY : REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
        query_free(q);
    } else {
        grpc_call_set_user(call, q);
        (local ? reads_begin_local : reads_begin)(n, &q->wait);
    }
}

void query_cancel(struct grpc_call *call)
{
    struct query *q = grpc_call_user(call);
    if (q != NULL) {
        reads_cancel(q->node, &q->wait);
        query_free(q);
    }
}
