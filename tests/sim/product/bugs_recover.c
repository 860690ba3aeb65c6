/* The planted bugs of recoveries; the ledger's own headers and those of the services do not go
 * together. */
#include "cli/backup/recovery_source.h"
#include "cli/recovery/recovery_annex.h"
#include "consensus/objects.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/headkeys.h"
#include "ledger/state/recovery.h"
#include "storage/logstore.h"
#include "tests/sim/product/bugs.h"
#include "tests/sim/product/machine.h"

WRAP(err, recovery_source_furthest, const struct recovery_source sources[], size_t count,
     const struct recovery_source **ret, struct errtext *reterr);
WRAP(err, recovery_annex_new, const struct ledger *base, json_t **ret, struct errtext *reterr);
WRAP(err, recovery_annex_abandon, json_t *annex, const struct recovery_source *base,
     const uint64_t *lost_requests, struct errtext *reterr);
WRAP(err, logstore_peek, const struct logstore *ls, uint64_t index, struct logstore_info *ret);
WRAP(void, govern_recover_check, struct deed *d);
WRAP(void, govern_nodes_remove_all, struct deed *d);
WRAP(void, headkeys_set, struct head_keys *k, const struct head_keys_now *now,
     struct kv_batch *batch);

err __wrap_recovery_source_furthest(const struct recovery_source sources[], size_t count,
                                    const struct recovery_source **ret, struct errtext *reterr)
{
    err e = __real_recovery_source_furthest(sources, count, ret, reterr);
    if (bugs_is(BUG_POORER_DISK) && *ret != NULL) {
        *ret = *ret == sources ? &sources[count - 1] : sources;
    }
    return e;
}

err __wrap_recovery_annex_new(const struct ledger *base, json_t **ret, struct errtext *reterr)
{
    TRY(__real_recovery_annex_new(base, ret, reterr));
    if (bugs_is(BUG_VETO_LOST)) {
        json_array_clear(json_object_get(*ret, "ended_proposals"));
    }
    return err_ok();
}

err __wrap_recovery_annex_abandon(json_t *annex, const struct recovery_source *base,
                                  const uint64_t *lost_requests, struct errtext *reterr)
{
    TRY(__real_recovery_annex_abandon(annex, base, lost_requests, reterr));
    if (bugs_is(BUG_PAUSE_DROPPED)) {
        json_array_clear(json_object_get(annex, "pauses"));
    }
    return err_ok();
}

err __wrap_logstore_peek(const struct logstore *ls, uint64_t index, struct logstore_info *ret)
{
    err e = __real_logstore_peek(ls, index, ret);
    if (bugs_is(BUG_LOG_IGNORED) && !failed(e) && machine_running()->desk &&
        ret->type == ENTRY_COMMAND) {
        ret->type = ENTRY_BARRIER;
    }
    return e;
}

void __wrap_govern_recover_check(struct deed *d)
{
    const int64_t epoch = d->numbers[ARG_EPOCH];
    if (bugs_is(BUG_EPOCH_AGAIN)) {
        d->numbers[ARG_EPOCH] = ledger_epoch(d->l).number + 1;
    }
    __real_govern_recover_check(d);
    d->numbers[ARG_EPOCH] = epoch;
}

void __wrap_govern_nodes_remove_all(struct deed *d)
{
    if (!bugs_is(BUG_OLD_NODES_STAY)) {
        __real_govern_nodes_remove_all(d);
    }
}

void __wrap_headkeys_set(struct head_keys *k, const struct head_keys_now *now,
                         struct kv_batch *batch)
{
    bool ends = now->keys[0] == NULL && now->keys[1] == NULL;
    if (!bugs_is(BUG_OLD_HEADS) || !ends || !machine_running()->desk) {
        __real_headkeys_set(k, now, batch);
    }
}
