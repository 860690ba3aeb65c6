/* Query.Timers. That a contract has a timer, and when, is no secret; its event, its arguments and
 * why it was refused are for those who see the whole decision of that event. */
#include "proto/timers.h"
#include "ledger/state/brakes.h"
#include "ledger/state/timers_list.h"
#include "server/parts.h"
#include "server/service/answers.h"
#include "server/service/query.h"

struct timers_reading {
    const struct timers_request *q;
    const struct principal *who;
};

QUERY_DECODE(timers_request)

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    void *request;
    TRY(decode_timers_request(wire, a, &request, ret_local, reterr));
    struct timers_reading *r = arena_new(a, 1, sizeof *r);
    r->q = request;
    *ret = r;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct timers_reading *r = request;
    (void)no;
    r->who = who;
}

static struct timer_shown shown_to(const struct principal *who, const struct ledger_timer *t,
                                   struct arena *a)
{
    struct timer_shown shown = {
        .contract = t->contract,
        .due_s = t->at.seconds,
        .legal_date = t->legal,
        .scheduled_position = t->scheduled,
        .refused = t->refused,
        .outcome.position = t->outcome.position,
    };
    if (access_may_read_decision(who, t->contract, t->event)) {
        shown.event = t->event;
        shown.args_json = t->args_json;
        shown.outcome = t->refused ? services_outcome(&t->outcome, a) : shown.outcome;
        access_note_trace(who, ACCESS_RECORDS, t->contract, t->event, t->args_json);
        access_note_text(who, ACCESS_RECORDS, t->contract, t->event, t->outcome.text);
    }
    return shown;
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct timers_reading *read = request;
    const struct timers_request *q = read->q;
    const struct ledger_timers_query query = {q->contract, q->refused, q->page_token, q->page_size};
    struct ledger_timers page;
    err e = ledger_query_timers(n->ledger, &query, a, &page, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    const struct brake_status brake = ledger_brake(n->ledger, q->contract);
    struct timers_reply r = {.timers = arena_new(a, page.count + 1, sizeof *r.timers),
                             .timer_count = page.count,
                             .next_page_token = page.token,
                             .waiting = page.waiting,
                             .sweeping = brake.sweeping,
                             .swept = brake.swept};
    for (size_t i = 0; i < page.count; i++) {
        r.timers[i] = shown_to(read->who, &page.list[i], a);
        r.filtered = r.filtered || r.timers[i].event.size == 0;
    }
    query_at(n, &r.at);
    timers_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind TIMERS_KIND = {
    .path = METHOD_TIMERS, .decode = decode, .permit = permit, .serve = serve};
