/* Query.Balances reads several accounts in one time slice, and so from one state. Nothing goes into
 * the access log until the call is certain to be answered. */
#include "base/utf8.h"
#include "server/parts.h"
#include "server/service/query.h"

enum { ACCOUNT_BYTES = 512 }; /* on average: contract, family and five keys of 64 bytes each */

struct balances_reading {
    const struct balances_request *q;
    const struct principal *who;
    struct balances_reply reply;
    struct refusal no; /* of the whole call */
};

static size_t place_size(const struct account *account)
{
    size_t size = account->place.size;
    for (size_t i = 0; i < account->key_count; i++) {
        size += account->keys[i].size + 1;
    }
    return size;
}

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct balances_request *q;
    TRY(balances_request_decode(wire, a, &q, reterr));
    if (q->account_count > BALANCES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "accounts: at most %d in one call, not %zu",
                        BALANCES_MAX, q->account_count);
    }
    for (size_t i = 0; i < q->account_count; i++) {
        if (place_size(&q->accounts[i]) > QUERY_BYTES_MAX) {
            return err_fail(reterr, ERR_LIMIT, "accounts[%zu]: at most %d bytes", i,
                            QUERY_BYTES_MAX);
        }
        query_account(&q->accounts[i], a);
    }
    struct balances_reading *r = arena_new(a, 1, sizeof *r);
    *r = (struct balances_reading){.q = q, .no = {.reason = REASON_NONE}};
    *ret = r;
    *ret_local = q->local;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct balances_reading *r = request;
    (void)no;
    r->who = who;
}

/* A refusal may quote a key that is cut inside a character, but a message must be valid UTF-8. */
static struct bytes words_of(const struct refusal *no, struct arena *a)
{
    char *text = arena_text(a, bytes_text(no->text));
    if (!utf8_valid(bytes_text(text))) {
        for (char *c = text; *c != '\0'; c++) {
            *c = (char)((unsigned char)*c < 0x80 ? *c : '?');
        }
    }
    return bytes_text(text);
}

static err read_one(struct balances_reading *r, size_t index, struct arena *a,
                    struct errtext *reterr)
{
    const struct account *account = &r->q->accounts[index];
    const struct ledger_place place = {account->contract, account->place};
    struct account_balance *to = &r->reply.balances[index];
    struct refusal no = {.reason = REASON_NONE};
    struct ledger_balance b = {0};
    access_check_account(r->who, &place, &no);
    if (no.reason == REASON_NONE) {
        err e = ledger_query_balance(r->who->node->ledger, &place, a, &b, reterr);
        TRY(query_or_refuse(e, &no, reterr));
    }
    if (no.reason == REASON_NONE) {
        *to = (struct account_balance){.has_quanta = true,
                                       .quanta = b.quanta,
                                       .amount = b.amount,
                                       .measure = b.measure,
                                       .postings = b.postings};
    } else if (r->q->partial) {
        to->refused = bytes_text(reason_name(no.reason));
        to->text = words_of(&no, a);
    } else {
        r->no = refusal_of(no.reason, "accounts[%zu]: %s", index, no.text);
    }
    return err_ok();
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct balances_reading *r = request;
    const size_t count = r->q->account_count;
    *ret_more = false;
    query_at(n, &r->reply.at);
    r->reply.balances = arena_new(a, count + 1, sizeof *r->reply.balances);
    r->reply.balance_count = count;
    for (size_t i = 0; i < count && r->no.reason == REASON_NONE; i++) {
        TRY(read_one(r, i, a, reterr));
    }
    for (size_t i = 0; i < count && r->no.reason == REASON_NONE; i++) {
        const struct ledger_place place = {r->q->accounts[i].contract, r->q->accounts[i].place};
        if (r->reply.balances[i].has_quanta) {
            access_authorize_account(r->who, &place, ACCESS_BALANCE, &r->no);
        }
    }
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct balances_reading *r = request;
    (void)n;
    (void)a;
    (void)reterr;
    *no = r->no;
    if (no->reason == REASON_NONE) {
        balances_reply_encode(&r->reply, reply);
    }
    return err_ok();
}

const struct query_kind BALANCES_KIND = {.path = METHOD_BALANCES,
                                         .bytes_max = (size_t)BALANCES_MAX * ACCOUNT_BYTES,
                                         .decode = decode,
                                         .permit = permit,
                                         .serve = serve,
                                         .piece = piece};
