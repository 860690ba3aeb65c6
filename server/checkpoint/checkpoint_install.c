/* The state of this node is replaced: by a checkpoint that was fetched, or, when it is lost or
 * damaged, by one of its own. */
#include <inttypes.h>

#include "base/log.h"
#include "base/newer.h"
#include "base/require.h"
#include "server/checkpoint/checkpoint_work.h"
#include "server/checkpoint/scrub.h"
#include "server/monitor/systemd.h"
#include "server/parts.h"
#include "server/state_open.h"

static void drop_apply(struct node *n)
{
    entry_unref(n->applying.entry);
    n->applying = (struct consensus_next){0};
    n->applying_begun = false;
    chain_cut(&n->chain, 0);
    n->tail.known = false;
}

void install_switch(struct node *n)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    const uint64_t index = n->checkpoints.fetch.id.index;
    const uint64_t began_ns = clock_monotonic_ns(&n->clock);
    struct errtext why;
    bool switched = false;
    require(n->checkpoints.fetch.phase == FETCH_INSTALL);
    notify_work_begin();
    scrub_stop(n); /* nothing else may look at the state */
    pool_drain(n->checkpoints.chunks);
    pool_drain(n->checkpoints.bulk);
    drop_apply(n);
    checkpoint_forget(n);
    ledger_close(n->ledger);
    kv_close(n->kv);
    n->ledger = NULL;
    n->kv = NULL;
    err e = work_install(&p, index, work_adopt, &switched, &why);
    if (!failed(e) && !switched) {
        e = err_fail(&why, ERR_CORRUPT, "%s/install is gone", n->config.data);
    }
    if (!failed(e)) {
        e = node_open_state(n, &why);
    }
    if (failed(e)) {
        die("the state was not switched to the checkpoint of entry %" PRIu64
            ": %s; it is on disk: fix the cause and restart",
            index, why.text);
    }
    notify_work_end();
    require(ledger_applied_index(n->ledger) == index);
    uint64_t bytes = n->checkpoints.fetch.manifest->total_bytes;
    uint64_t now_ns = loop_update_now(n->loop);
    checkpoint_add(n, fetch_end(n), true);
    n->repair.wanted = false; /* what was damaged is gone */
    members_wake(n);          /* the node table is another one */
    log_info("the state is that of height %" PRIu64 " now: %" PRIu64 " bytes fetched in %" PRIu64
             " ms, switched in %" PRIu64 " ms",
             ledger_head(n->ledger).height, bytes,
             (now_ns - n->checkpoints.fetch.began_ns) / NS_PER_MS,
             (clock_monotonic_ns(&n->clock) - began_ns) / NS_PER_MS);
}

err install_recover(struct node *n, const struct logstore_recovered *r, struct errtext *reterr)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    struct checkpoint_record record = {0};
    bool switched = false;
    struct bytes kept = r->snapshot.manifest;
    if (r->snapshot.index > 0 && !checkpoint_record_decode(kept, &record)) {
        if (kept.size > 0 && kept.data[0] > CHECKPOINT_RECORD_VERSION) {
            return err_wrapf(reterr, err_version(reterr, kept.data[0], CHECKPOINT_RECORD_VERSION),
                             "what the log keeps of its checkpoint");
        }
        return err_fail(reterr, ERR_CORRUPT, "what the log keeps of its checkpoint is malformed");
    }
    uint64_t index = record.installed ? r->snapshot.index : 0;
    TRY(work_install(&p, index, work_adopt, &switched, reterr));
    if (switched) {
        log_info("finished the install of the checkpoint of entry %" PRIu64, r->snapshot.index);
    }
    return err_ok();
}

err install_restore(struct node *n, const struct logstore_recovered *r, struct errtext *reterr)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    uint64_t index = 0;
    const err e = work_restore(&p, r->first - 1, r->last, &index, reterr);
    /* Not with an empty log: the state may be the only evidence that it was lost. */
    if (err_is(e, ERR_NOT_FOUND) && r->first == 1 && r->last > 0) {
        TRY(work_set_aside(&p, reterr));
        log_warn("the state was damaged: this node replays its whole log; what was there is in "
                 "%s/state.damaged",
                 n->config.data);
        return err_ok();
    }
    TRY(e);
    log_warn(
        "the state was lost or damaged: this node resumes from its own snapshot of entry %" PRIu64
        " and replays the log; what was there is in %s/state.damaged",
        index, n->config.data);
    return err_ok();
}
