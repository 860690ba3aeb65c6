/* The end of a block: its overlays go into one batch, whose commit makes the block visible. */
#include "base/require.h"
#include "ledger/apply/sweep.h"
#include "ledger/state/state.h"

const struct ledger_result *ledger_apply_finish(struct ledger *l)
{
    require(l != NULL);
    struct apply *ap = &l->apply;
    require(ap->phase == APPLY_DONE);
    bool timers_changed = l->timers.overlay.count > 0 || l->brakes.changed;
    l->brakes.changed = false;
    row_index_write(l);
    rows_write(&l->rows, l->batch);
    rows_write(&l->timers, l->batch);
    accounts_write(&l->accounts, l->batch);
    record_run_put(&l->records, l->batch, l->kv);
    for (const struct tree_node *n = tree_first(&ap->requests); n != NULL; n = n->next) {
        kv_batch_put(l->batch, l->kv, FAMILY_REQUESTS, n->key, *(const struct bytes *)n->value);
    }
    const bool parties_swept = l->history.slice_due && l->history.is.phase == HISTORY_PARTIES;
    if (l->history.slice_due) {
        l->history.slice_due = false;
        sweep_slice(l);
    }
    rows_write(&l->proposals, l->batch);
    rows_write(&l->closed, l->batch);
    parties_write(&l->parties, l->batch);
    grants_write(&l->grants, l->batch);
    buf_clear(&l->key);
    buf_put_u64(&l->key, ap->head.height);
    kv_batch_put(l->batch, l->kv, FAMILY_BLOCKS, buf_bytes(&l->key), ap->input.block);
    tiles_grow(l->tiles, l->batch);
    require(tiles_size(l->tiles) == ap->head.position);
    struct merkle_hash root;
    tiles_root(l->tiles, &root);
    memcpy(ap->head.root, root.bytes, sizeof(ap->head.root));
    head_put(l, &ap->head, ap->input.raft_index);
    if (failed(erasures_write(l, &l->failure)) ||
        failed(kv_commit(l->kv, l->batch, false, &l->failure))) {
        return NULL;
    }
    kv_batch_clear(l->batch);
    accounts_settle(&l->accounts);
    contracts_committed(&l->contracts);
    l->head = ap->head;
    l->applied_index = ap->input.raft_index;
    if (timers_changed) {
        timer_next_update(l);
    }
    ap->result.nodes_changed = nodes_publish(&l->nodes);
    ap->result.settings_changed = settings_publish(&l->settings);
    if (parties_swept) {
        parties_forget(&l->parties);
        names_forget(&l->names);
    }
    names_trim(&l->names);
    ap->result.institutions_changed = institutions_publish(&l->institutions);
    ap->result.head = l->head;
    ap->phase = APPLY_IDLE;
    ledger_caches_trim(l);
    return &ap->result;
}

err ledger_block_apply(struct ledger *l, const struct ledger_input *input,
                       const struct ledger_result **ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    TRY(ledger_apply_begin(l, input, reterr));
    while (!ledger_apply_step(l, EVENTS_MAX)) {
    }
    *ret = ledger_apply_finish(l);
    return *ret == NULL ? err_fail(reterr, ERR_IO, "%s", l->failure.text) : err_ok();
}
