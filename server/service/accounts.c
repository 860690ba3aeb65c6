/* Query.Accounts. It finds a page of accounts that the caller may read, and one more, whose key is
 * the page token. So neither tokens nor pages reveal the other accounts. The balances are then read
 * at once. */
#include "server/parts.h"
#include "server/service/query.h"

enum { PIECE_ACCOUNTS = 32 }; /* some 0.1 ms */

struct accounts_reading {
    const struct accounts_request *q;
    const struct principal *who;
    struct accounts_reply reply;
    size_t limit;
    struct buf from;
    struct arena scratch; /* of one piece */
};

QUERY_DECODE(accounts_request)

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    void *request;
    TRY(decode_accounts_request(wire, a, &request, ret_local, reterr));
    if (((const struct accounts_request *)request)->contract.size == 0) {
        return err_fail(reterr, ERR_INVALID, "contract: it is missing");
    }
    struct accounts_reading *r = arena_new(a, 1, sizeof *r);
    r->q = request;
    r->limit =
        r->q->page_size == 0 || r->q->page_size > BALANCES_MAX ? BALANCES_MAX : r->q->page_size;
    r->reply.accounts = arena_new(a, r->limit, sizeof *r->reply.accounts);
    buf_init(&r->from, (size_t)QUERY_BYTES_MAX + ROW_BYTES_MAX);
    buf_put_bytes(&r->from, r->q->page_token);
    arena_init(&r->scratch, LEDGER_QUERY_ARENA_MAX);
    *ret = r;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct accounts_reading *r = request;
    (void)no;
    r->who = who;
    r->reply.filtered = !access_may_read_family(who, r->q->contract, r->q->family);
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct accounts_reading *r = request;
    const struct ledger_accounts_query query = {buf_bytes(&r->from), PIECE_ACCOUNTS, r->q->contract,
                                                r->q->family};
    struct ledger_accounts page;
    *ret_more = false;
    arena_reset(&r->scratch);
    TRY(ledger_query_accounts(n->ledger, &query, &r->scratch, &page, reterr));
    for (size_t i = 0; i < page.count; i++) {
        if (!access_may_read_account(r->who, query.contract, page.accounts[i].exact.place)) {
            continue;
        }
        if (r->reply.account_count == r->limit) {
            r->reply.next_page_token = arena_copy(a, page.accounts[i].token);
            return err_ok();
        }
        r->reply.accounts[r->reply.account_count++].place =
            arena_copy(a, page.accounts[i].exact.place);
    }
    buf_clear(&r->from);
    buf_put_bytes(&r->from, page.token);
    *ret_more = page.token.size > 0;
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct accounts_reading *read = request;
    struct accounts_reply r = read->reply;
    for (struct listed_account *one = r.accounts; one < r.accounts + r.account_count; one++) {
        const struct ledger_place place = {read->q->contract, one->place};
        struct ledger_balance b = {0};
        access_authorize_account(read->who, &place, ACCESS_BALANCE, no);
        if (no->reason == REASON_NONE) {
            TRY(query_or_refuse(ledger_query_balance(n->ledger, &place, a, &b, reterr), no,
                                reterr));
        }
        if (no->reason != REASON_NONE) {
            return err_ok();
        }
        *one = (struct listed_account){place.place, b.quanta, b.amount, b.measure, b.postings};
    }
    query_at(n, &r.at);
    accounts_reply_encode(&r, reply);
    return err_ok();
}

static void done(struct node *n, void *request)
{
    struct accounts_reading *r = request;
    (void)n;
    arena_done(&r->scratch);
    buf_done(&r->from);
}

const struct query_kind ACCOUNTS_KIND = {.path = METHOD_ACCOUNTS,
                                         .decode = decode,
                                         .permit = permit,
                                         .serve = serve,
                                         .piece = piece,
                                         .done = done};
