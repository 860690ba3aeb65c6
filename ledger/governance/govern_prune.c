/* The decision to prune history (level 4), and the timer that drives its sweep. */
#include <inttypes.h>

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/governance/prune_search.h"

#define SECOND_NS UINT64_C(1000000000)

/* Voters read `position` and `time` in the proposal, so these must be true. */
static void check_cut(struct deed *d, struct history_cut *ret)
{
    const uint64_t days = d->l->settings.next[SETTING_HISTORY_DAYS].number;
    struct errtext why;
    if (failed(history_cut_after(d->l, (uint64_t)d->numbers[ARG_HEIGHT], ret, &why))) {
        die("state database: %s", why.text);
    }
    const uint64_t time_s = ret->time_ns / SECOND_NS;
    const uint64_t age_days = (d->l->apply.head.time_ns - ret->time_ns) / SECOND_NS / 86400;
    if (d->numbers[ARG_POSITION] != (int64_t)ret->position ||
        d->numbers[ARG_TIME] != (int64_t)time_s) {
        deed_reject(d, "34.4", "block %" PRIu64 " ends at position %" PRIu64 " and time %" PRIu64,
                    ret->height, ret->position, time_s);
    } else if (age_days < days) {
        deed_reject(d, "34.5",
                    "block %" PRIu64 " is %" PRIu64 " days old, and history_days is %" PRIu64
                    "; choose an earlier date",
                    ret->height, age_days, days);
    }
}

/* ["prune","34",0,height,position] */
static void begin_sweep(struct deed *d, const struct history_cut *cut)
{
    d->l->history.is.cut = *cut;
    d->l->history.is.phase = HISTORY_TRUST;
    govern_schedule_slice(d, "prune", bytes_of(NULL, 0));
    buf_printf(&d->effects, "[\"prune\",\"34\",0,%" PRIu64 ",%" PRIu64 "]", cut->height,
               cut->position);
}

/* ["prune_step","34",0,"holds"] */
static void continue_search(struct deed *d)
{
    govern_schedule_slice(d, "prune", bytes_of(NULL, 0));
    buf_printf(&d->effects, "[\"prune_step\",\"34\",0,\"%s\"]", history_phase_name(HISTORY_HOLDS));
}

void govern_prune(struct deed *d)
{
    const struct ledger_history *h = &d->l->history.is;
    const int64_t height = d->numbers[ARG_HEIGHT];
    struct history_cut cut = {.height = 0};
    if (d->l->settings.next[SETTING_HISTORY_DAYS].number == 0) {
        deed_reject(d, "34.1", "this ledger keeps all history; vote on history_days first");
    } else if (h->phase != HISTORY_IDLE) {
        deed_reject(d, "34.2", "history is still being pruned; wait until that has ended");
    } else if (height <= (int64_t)h->cut.height || height >= (int64_t)d->l->head.height) {
        deed_reject(d, "34.3",
                    "args.height: a block after %" PRIu64 " and before %" PRIu64 " is expected",
                    h->cut.height, d->l->head.height);
    } else {
        check_cut(d, &cut);
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    buf_put_u8(&d->effects, '[');
    if (level_at_least(d->l, d->l->apply.head.height, LEVEL_6) &&
        prune_search_begin(d->l, cut.height)) {
        continue_search(d);
    } else {
        begin_sweep(d, &cut);
    }
    buf_put_u8(&d->effects, ']');
    history_put(d->l);
}

/* ["prune_deferred","34",0] if a hold keeps records, after the effect of the cut if there is one */
static void search_due(struct deed *d)
{
    const struct prune_search_result found = prune_search_slice(d->l);
    buf_put_u8(&d->effects, '[');
    if (!found.is_done) {
        continue_search(d);
    } else if (found.cut.height > d->l->history.is.cut.height) {
        begin_sweep(d, &found.cut);
        buf_put_text(&d->effects, found.is_deferred ? "," : "");
    } else {
        d->l->history.is.phase = HISTORY_IDLE;
    }
    buf_put_text(&d->effects, found.is_deferred ? "[\"prune_deferred\",\"34\",0]]" : "]");
    history_put(d->l);
}

/* ["prune_step","34",0,"accounts"] */
void govern_prune_due(struct deed *d)
{
    const enum history_phase phase = d->l->history.is.phase;
    require(phase != HISTORY_IDLE);
    if (phase == HISTORY_HOLDS) {
        search_due(d);
        return;
    }
    d->l->history.slice_due = true;
    if (phase != HISTORY_DELETE) {
        govern_schedule_slice(d, "prune", bytes_of(NULL, 0));
    }
    buf_printf(&d->effects, "[[\"prune_step\",\"34\",0,\"%s\"]]", history_phase_name(phase));
}
