/* Archive.History: how much history the ledger holds, and where a date would cut it. */
#include "ledger/state/history.h"
#include "server/parts.h"
#include "server/service/query.h"

QUERY_DECODE(history_request)

static struct cut_shown show(const struct history_cut *cut)
{
    return (struct cut_shown){cut->height, cut->position, cut->posting, cut->time_ns};
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct history_request *q = request;
    (void)no;
    q->space = q->space && who->token.kind == TOKEN_NONE;
}

static void report_space(struct node *n, const struct history_cut *preview, struct history_reply *r)
{
    const struct disk_request *purge = &n->budget.requests[DISK_WORK_PURGE];
    const bool waits = purge->verdict == DISK_WORK_NO_SPACE || purge->verdict == DISK_WORK_NO_TURN;
    r->space_free_bytes = n->disk_free_bytes;
    if (waits) {
        r->waits_for = bytes_text(purge->verdict == DISK_WORK_NO_SPACE ? "space" : "turn");
        r->space_needed_bytes = disk_budget_free_needed(n, DISK_WORK_PURGE, purge->peak_bytes);
    }
    if (preview != NULL) {
        r->space_needed_bytes = purge_free_needed(n, preview);
    }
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
    if (q->space) {
        report_space(n, q->before_ns != 0 ? &before : NULL, &r);
    }
    query_at(n, &r.at);
    history_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind HISTORY_KIND = {
    .path = METHOD_HISTORY, .decode = decode_history_request, .permit = permit, .serve = serve};
