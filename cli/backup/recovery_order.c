/* Orders recovery sources by how far they reach, and finds where they fork. */
#include "cli/backup/recovery_source.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "ledger/state/history.h"
#include "ledger/state/recovery.h"
#include "ledger/state/stored.h"
#include "proto/block.h"

static err same_block(const struct recovery_source *a, const struct recovery_source *b,
                      uint64_t height, bool *ret, struct errtext *reterr)
{
    SCOPED(buf) one = buf_empty(STORED_BLOCK_BYTES_MAX);
    SCOPED(buf) other = buf_empty(STORED_BLOCK_BYTES_MAX);
    err e = stored_block(a->kv, height, &one, reterr);
    e = failed(e) ? e : stored_block(b->kv, height, &other, reterr);
    *ret = !failed(e) && block_same(buf_bytes(&one), buf_bytes(&other));
    return e;
}

/* A block names the one before it, so what is the same at one height is the same below. */
err recovery_source_fork(const struct recovery_source *a, const struct recovery_source *b,
                         uint64_t *ret, struct errtext *reterr)
{
    const uint64_t pruned[] = {ledger_history(a->ledger)->deleted.height,
                               ledger_history(b->ledger)->deleted.height};
    uint64_t same = pruned[pruned[0] < pruned[1]]; /* agreed on long ago */
    uint64_t other = (a->head.height < b->head.height ? a->head.height : b->head.height) + 1;
    if (same >= other) {
        same = other - 1;
    }
    uint64_t next = other - 1; /* mostly all of it */
    while (same + 1 < other) {
        bool equal = false;
        TRY(same_block(a, b, next, &equal, reterr));
        if (equal) {
            same = next;
        }
        if (!equal) {
            other = next;
        }
        next = same + (other - same) / 2;
    }
    *ret = same;
    return err_ok();
}

err recovery_source_size_at(const struct recovery_source *s, uint64_t height, uint64_t *ret,
                            struct errtext *reterr)
{
    uint64_t low = ledger_history(s->ledger)->deleted.position;
    uint64_t high = s->head.position;
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    err e = err_ok();
    while (!failed(e) && low < high) {
        const uint64_t middle = low + (high - low) / 2;
        struct ledger_record record;
        buf_clear(&value);
        e = stored_record(s->kv, middle, &value, &record, reterr);
        if (!failed(e) && record.record.height <= height) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *ret = low;
    return e;
}

err recovery_source_further(const struct recovery_source *a, const struct recovery_source *b,
                            bool *ret, struct errtext *reterr)
{
    uint64_t fork = 0;
    const uint32_t epochs[] = {ledger_epoch(a->ledger).number, ledger_epoch(b->ledger).number};
    if (epochs[0] != epochs[1]) { /* each has a log of its own */
        *ret = epochs[0] > epochs[1];
        return err_ok();
    }
    if (a->has_log && b->has_log) {
        *ret = a->term > b->term || (a->term == b->term && a->index > b->index);
        return err_ok();
    }
    TRY(recovery_source_fork(a, b, &fork, reterr));
    if (fork < a->head.height && fork < b->head.height) {
        *ret = !a->has_log; /* the other one's last blocks were never committed */
        return err_ok();
    }
    *ret = a->head.height > b->head.height || (a->head.height == b->head.height && a->has_log);
    return err_ok();
}

err recovery_source_furthest(const struct recovery_source sources[], size_t count,
                             const struct recovery_source **ret, struct errtext *reterr)
{
    const struct recovery_source *best = NULL;
    for (size_t i = 0; i < count; i++) {
        bool further = sources[i].readable;
        if (further && best != NULL) {
            TRY(recovery_source_further(&sources[i], best, &further, reterr));
        }
        if (further) {
            best = &sources[i];
        }
    }
    *ret = best;
    return err_ok();
}
