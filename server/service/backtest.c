/* Proposals.Trial: backtests a proposed contract on a past month. One backtest runs at a time,
 * event by event, interleaved with other long reads. */
#include "ledger/query/backtest.h"
#include "ledger/governance/proposals.h"
#include "rules/rules.h"
#include "server/parts.h"
#include "server/service/query.h"

struct trial {
    const struct trial_request *q;
    const struct principal *who;
    struct bytes month;
    struct ledger_backtest *preview; /* owned; NULL: it has not begun */
};

QUERY_DECODE(trial_request)

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    void *request;
    TRY(decode_trial_request(wire, a, &request, ret_local, reterr));
    struct trial *t = arena_new(a, 1, sizeof *t);
    t->q = request;
    *ret = t;
    return err_ok();
}

/* The contract is known only once the text is compiled. */
static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct trial *t = request;
    (void)no;
    t->who = who;
}

/* The text that the proposal would put into force; empty: it asks for something else. */
static struct bytes text_of(const struct ledger_proposal *p)
{
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (bytes_equal(p->action, bytes_text("contract_deploy")) &&
           !failed(rules_args_next(p->args, &at, &arg, &more)) && more) {
        if (bytes_equal(arg.name, bytes_text("text"))) {
            return arg.bytes;
        }
    }
    return bytes_of(NULL, 0);
}

static err begin(struct node *n, struct trial *t, struct arena *a, struct errtext *reterr)
{
    const struct ledger_proposals_query which = {.number = t->q->number};
    struct ledger_proposals found;
    if (n->long_queries.trial != NULL) {
        return err_fail(reterr, ERR_AGAIN, "this node computes another trial");
    }
    if (t->q->number == 0) {
        return err_fail(reterr, ERR_INVALID, "number: that of a proposal is expected");
    }
    TRY(ledger_query_proposals(n->ledger, &which, a, &found, reterr));
    const struct bytes text = text_of(&found.list[0]);
    if (text.size == 0) {
        return err_fail(reterr, ERR_INVALID, "proposal %llu is not about a contract",
                        (unsigned long long)t->q->number);
    }
    t->month = t->q->month.size > 0 ? t->q->month : found.list[0].trial;
    const struct ledger_backtest_query query = {text, t->month, t->q->loss};
    TRY(ledger_backtest_new(n->ledger, &query, &t->preview, reterr));
    if (!access_may_backtest(t->who, ledger_backtest_contract(t->preview))) {
        return err_fail(reterr, ERR_DENIED,
                        "the contract holds sensitive data: under strict reads a backtest needs a "
                        "grant for all of it (sight_grant, place=*)");
    }
    n->long_queries.trial = t;
    return err_ok();
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct trial *t = request;
    *ret_more = true;
    return t->preview == NULL ? begin(n, t, a, reterr)
                              : ledger_backtest_step(t->preview, n->ledger, ret_more, reterr);
}

static void done(struct node *n, void *request)
{
    struct trial *t = request;
    if (n->long_queries.trial == t) {
        n->long_queries.trial = NULL;
    }
    ledger_backtest_free(t->preview);
    t->preview = NULL;
}

static bool describe(const struct ledger_backtest_group *g, struct arena *a,
                     struct trial_group *ret)
{
    *ret = (struct trial_group){
        .family = g->family,
        .institution = g->institution,
        .accounts = g->accounts,
        .quanta = g->quanta,
        .total = g->total,
        .has_losing = g->has_losing,
        .losing = g->losing,
        .parts = arena_try(a, g->part_count + 1, sizeof *ret->parts),
        .part_count = g->part_count,
    };
    for (size_t i = 0; i < g->part_count && ret->parts != NULL; i++) {
        const struct ledger_backtest_part *p = &g->parts[i];
        ret->parts[i] = (struct trial_part){p->accounts, p->quanta, p->average};
    }
    return ret->parts != NULL;
}

/* In the turn of the last piece: no block has come between. */
static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct trial *t = request;
    struct ledger_backtest_result result;
    err e = ledger_backtest_report(t->preview, n->ledger, a, &result, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    struct trial_reply r = {
        .month = t->month, .group_count = result.count, .hidden = result.hidden};
    r.groups = arena_try(a, result.count + 1, sizeof *r.groups);
    bool room = r.groups != NULL;
    for (size_t i = 0; i < result.count && room; i++) {
        room = describe(&result.groups[i], a, &r.groups[i]);
    }
    if (!room) {
        *no = refusal_of(REASON_TOO_LARGE, "the contract has too many accounts for one answer");
        return err_ok();
    }
    query_at(n, &r.at);
    trial_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind TRIAL_KIND = {.path = METHOD_TRIAL,
                                      .decode = decode,
                                      .permit = permit,
                                      .serve = serve,
                                      .piece = piece,
                                      .done = done};
