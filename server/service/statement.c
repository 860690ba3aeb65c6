/* ProveStatement: an account's postings as a text that proves itself (crypto/statement.h), page by
 * page at one complete checkpoint. The first page has the head of the text, the last one end marks
 * (marks.h), where no later record closes the range, and the checkpoint. A token says at which size
 * the pages are and from which posting they go on, so any node that keeps that checkpoint can give
 * the next one.
 *
 *   token = u64 size | u64 number of the next posting */
#include <string.h>

#include "base/cursor.h"
#include "base/require.h"
#include "crypto/statement.h"
#include "ledger/state/tree.h"
#include "server/parts.h"
#include "server/service/query.h"

enum { TOKEN_SIZE = 16, PIECE_RECORDS = 4 /* a proof takes some 50 us */ };

/* A call, while end marks are gathered for it. */
struct proving {
    const struct prove_statement_request *q;
    uint64_t size, number; /* of the checkpoint; of the first posting, 0: the first page */
    struct ledger_account_proof proof;
    const struct marks_wait *marks; /* NULL: none are needed */
    struct refusal no;              /* before anything was gathered */
    size_t limit;                   /* records of the page */
    bool begun;
};

struct page {
    struct buf text, token;
    uint32_t marks; /* institutions */
};

static err decode_proving(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                          struct errtext *reterr)
{
    struct prove_statement_request *q;
    TRY(prove_statement_request_decode(wire, a, &q, reterr));
    query_account(&q->account, a);
    struct proving *p = arena_new(a, 1, sizeof *p);
    *p = (struct proving){.q = q, .no = {.reason = REASON_NONE}};
    *ret = p;
    *ret_local = q->local;
    return err_ok();
}

static void permit_proving(const struct principal *who, void *request, struct refusal *no)
{
    const struct proving *p = request;
    const struct ledger_place place = {p->q->account.contract, p->q->account.place};
    access_authorize_account(who, &place, ACCESS_STATEMENT, no);
}

static bool token_read(struct bytes token, struct proving *ret)
{
    struct cursor c = cursor_of(token);
    ret->size = cursor_u64(&c);
    ret->number = cursor_u64(&c);
    return cursor_done(&c) && ret->number > 0;
}

/* The checkpoint of exactly that size, or a refusal: others keep it perhaps, or it was thinned. */
static err put_checkpoint(struct node *n, uint64_t size, struct page *page, struct refusal *no,
                          struct errtext *reterr)
{
    struct heads_stored head = {0};
    if (size == n->heads.newest_size) {
        statement_put_note(buf_bytes(&n->heads.newest), &page->text);
        return err_ok();
    }
    buf_init(&head.note, NOTE_BYTES_MAX);
    err e = heads_store_find(n->kv, size, &head, reterr);
    if (err_is(e, ERR_NOT_FOUND) || (!failed(e) && head.size != size)) {
        *no = refusal_of(REASON_NOT_COSIGNED,
                         "this node has no signed tree head of %llu records: retry from the start",
                         (unsigned long long)size);
        e = err_ok();
    } else if (!failed(e)) {
        statement_put_note(buf_bytes(&head.note), &page->text);
    }
    buf_done(&head.note);
    return e;
}

/* ---- the page ---- */

/* Which page it is, or the refusal. */
static bool begin(const struct node *n, struct proving *p)
{
    const struct prove_statement_request *q = p->q;
    p->begun = true;
    p->size = n->heads.newest_size;
    if (q->page_token.size > 0 && !token_read(q->page_token, p)) {
        p->no = refusal_of(REASON_BAD_REQUEST, "page_token: it is none of this call");
        return false;
    }
    if (p->size == 0 || p->size > ledger_head(n->ledger).position) {
        p->no = refusal_of(REASON_NOT_COSIGNED, "no checkpoint of this size is cosigned yet");
        return false;
    }
    p->limit = q->page_size == 0 || q->page_size > LEDGER_PROVED_RECORDS ? LEDGER_PROVED_RECORDS
                                                                         : q->page_size;
    return true;
}

/* What is read next belongs to the page: entries below a checkpoint never change. */
static err join(struct proving *p, const struct ledger_account_proof *next, struct arena *a,
                struct errtext *reterr)
{
    struct ledger_account_proof *all = &p->proof;
    if (all->entries == NULL) {
        *all = *next;
        all->entries = arena_try(a, p->limit, sizeof *all->entries);
        all->count = 0;
    }
    if (all->entries == NULL) {
        return err_fail(reterr, ERR_LIMIT, "the page is too large: ask for fewer records");
    }
    memcpy(all->entries + all->count, next->entries, next->count * sizeof *all->entries);
    all->count += next->count;
    all->next = next->next;
    all->closed = next->closed;
    return err_ok();
}

/* The ledger is read before end marks are asked for, and told after they came. */
static err piece_prove_statement(struct node *n, void *request, struct arena *a, bool *ret_more,
                                 struct errtext *reterr)
{
    struct proving *p = request;
    const struct prove_statement_request *q = p->q;
    *ret_more = false;
    if (!p->begun && !begin(n, p)) {
        return err_ok();
    }
    size_t left = p->limit - p->proof.count;
    const struct ledger_prove_query query = {
        .place = {q->account.contract, q->account.place},
        .from = q->from_position,
        .to = q->to_position,
        .size = p->size,
        .number = p->proof.next > 0 ? p->proof.next : p->number,
        .limit = (uint32_t)(left < PIECE_RECORDS ? left : PIECE_RECORDS),
        .on = p->proof.entries == NULL ? NULL : &p->proof};
    struct ledger_account_proof next;
    TRY(ledger_prove_account(n->ledger, &query, a, &next, reterr));
    uint64_t first = p->proof.entries == NULL ? next.before.count : p->proof.before.count;
    TRY(join(p, &next, a, reterr));
    *ret_more =
        next.next > 0 && p->proof.count < p->limit && next.next - first <= LEDGER_PROVED_POSTINGS;
    return err_ok();
}

static bool prepare_prove_statement(struct node *n, void *request, struct arena *a,
                                    struct marks_wait *w)
{
    struct proving *p = request;
    (void)n;
    (void)a;
    if (p->no.reason != REASON_NONE || p->proof.next > 0 || p->proof.closed) {
        return false;
    }
    w->size = p->size;
    w->account = p->proof.account;
    w->end = p->proof.after;
    w->signs_balance = p->proof.dormant;
    w->balance = p->proof.balance;
    p->marks = w;
    return true;
}

/* Entries as many as fit a message; the rest is for the next page. */
static err put_page(struct node *n, const struct proving *p, struct page *page, struct refusal *no,
                    struct errtext *reterr)
{
    const struct ledger_account_proof *proof = &p->proof;
    if (p->number == 0) {
        statement_put_head(proof->account, &proof->before, proof->dormant ? &proof->balance : NULL,
                           &page->text);
    }
    for (size_t i = 0; i < proof->count; i++) {
        statement_put_entry(&proof->entries[i], &page->text);
    }
    if (proof->next > 0) {
        buf_put_u64(&page->token, p->size);
        buf_put_u64(&page->token, proof->next);
        return err_ok();
    }
    if (p->marks != NULL) {
        page->marks = marks_put(n, p->marks, &page->text);
    }
    return put_checkpoint(n, p->size, page, no, reterr);
}

/* What the page would be without the marks that could not be had. */
static bool says_nothing(const struct proving *p)
{
    return p->number == 0 && p->proof.count == 0 && (p->marks == NULL || !p->marks->enough);
}

static err serve_prove_statement(struct node *n, const void *request, struct arena *a,
                                 struct buf *reply, struct refusal *no, struct errtext *reterr)
{
    const struct proving *p = request;
    struct page page = {.marks = 0};
    struct prove_statement_reply r = {.size = p->size};
    (void)a;
    *no = p->no;
    if (no->reason == REASON_NONE && says_nothing(p)) {
        *no = refusal_of(REASON_NOT_FOUND,
                         "no record up to size %llu has touched this account, and no majority of "
                         "institutions has signed that",
                         (unsigned long long)p->size);
    }
    if (no->reason != REASON_NONE) {
        return err_ok();
    }
    buf_init(&page.text, GRPC_MESSAGE_BYTES_MAX - ARENA_SLACK);
    buf_init(&page.token, TOKEN_SIZE);
    err e = put_page(n, p, &page, no, reterr);
    if (!failed(e) && page.text.overflow) {
        *no = refusal_of(REASON_BAD_REQUEST, "the page is too large: ask for fewer records");
    } else if (!failed(e) && no->reason == REASON_NONE) {
        r.text = buf_bytes(&page.text);
        r.marks = page.marks;
        r.next_page_token = buf_bytes(&page.token);
        query_at(n, &r.at);
        prove_statement_reply_encode(&r, reply);
    }
    buf_done(&page.text);
    buf_done(&page.token);
    return e;
}

const struct query_kind STATEMENT_KIND = {
    .path = METHOD_PROVE_STATEMENT,
    .decode = decode_proving,
    .permit = permit_proving,
    .serve = serve_prove_statement,
    .piece = piece_prove_statement,
    .prepare = prepare_prove_statement,
};
