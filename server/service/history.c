/* Archive.History: how much history the ledger holds, and where a date would cut it. */
#include "ledger/state/history.h"
#include "server/parts.h"
#include "server/service/query.h"

QUERY_DECODE(history_request)

static struct cut_shown show(const struct history_cut *cut)
{
    return (struct cut_shown){cut->height, cut->position, cut->posting, cut->time_ns};
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct history_request *q = request;
    const struct ledger_history *h = ledger_history(n->ledger);
    struct history_cut before = h->cut;
    (void)a;
    (void)no;
    if (q->before_ns != 0) {
        TRY(history_cut_before(n->ledger, q->before_ns, &before, reterr));
    }
    struct history_reply r = {
        .history_days = ledger_history_days(n->ledger),
        .cut = show(&h->cut),
        .before = show(&before),
        .phase = bytes_text(history_phase_name(h->phase)),
        .purged = h->phase == HISTORY_IDLE && purged_height(&n->purge.pruned) >= h->swept_height,
    };
    query_at(n, &r.at);
    history_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind HISTORY_KIND = {.path = METHOD_HISTORY,
                                        .decode = decode_history_request,
                                        .permit = query_everybody,
                                        .serve = serve};
