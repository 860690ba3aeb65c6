/* Query.TrialBalance: the sums of those families of which the caller may read every account. */
#include "server/parts.h"
#include "server/service/precompile.h"
#include "server/service/query.h"

struct trial_reading {
    const struct trial_balance_request *q;
    const struct principal *who;
    struct precompile contracts;
};

QUERY_DECODE(trial_balance_request)

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    void *request;
    TRY(decode_trial_balance_request(wire, a, &request, ret_local, reterr));
    struct trial_reading *r = arena_new(a, 1, sizeof *r);
    r->q = request;
    *ret = r;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct trial_reading *r = request;
    (void)no;
    r->who = who;
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct trial_reading *r = request;
    (void)reterr;
    if (r->contracts.names == NULL) {
        r->contracts = precompile_list(n, a);
    }
    *ret_more = precompile_next(n, &r->contracts);
    return err_ok();
}

static struct trial_balance_line line_of(const struct ledger_trial_line *l)
{
    return (struct trial_balance_line){
        .contract = l->contract,
        .family = l->family,
        .measure = l->measure,
        .accounts = l->accounts,
        .debit_quanta = l->debits,
        .credit_quanta = l->credits,
        .debit = l->debits_amount,
        .credit = l->credits_amount,
        .sum_quanta = l->debits + l->credits,
    };
}

/* Appends the visible lines of the contract that starts at `from`; returns where the next does. */
static size_t add_contract(const struct principal *who, const struct ledger_trial *trial,
                           size_t from, struct trial_balance_reply *r)
{
    const struct bytes contract = trial->lines[from].contract;
    const size_t first = r->line_count;
    size_t end = from;
    for (; end < trial->count && bytes_equal(trial->lines[end].contract, contract); end++) {
        if (access_may_read_family(who, contract, trial->lines[end].family)) {
            r->lines[r->line_count++] = line_of(&trial->lines[end]);
        }
    }
    for (size_t i = first; i < r->line_count; i++) {
        r->lines[i].filtered = r->line_count - first < end - from;
    }
    return end;
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct trial_reading *read = request;
    struct ledger_trial trial;
    err e = ledger_query_trial(n->ledger, a, &trial, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    struct trial_balance_reply r = {.lines = arena_new(a, trial.count + 1, sizeof *r.lines),
                                    .revision = READ_REVISION};
    for (size_t i = 0; i < trial.count;) {
        i = add_contract(read->who, &trial, i, &r);
    }
    r.filtered = r.line_count < trial.count;
    struct query_page page = query_page_of(read->q->page_token, read->q->page_size, r.line_count);
    r.lines += page.from;
    r.line_count = page.count;
    r.next_page_token = buf_bytes(&page.next);
    query_at(n, &r.at);
    trial_balance_reply_encode(&r, reply);
    buf_done(&page.next);
    return err_ok();
}

const struct query_kind TRIAL_BALANCE_KIND = {.path = METHOD_TRIAL_BALANCE,
                                              .decode = decode,
                                              .permit = permit,
                                              .serve = serve,
                                              .piece = piece};
