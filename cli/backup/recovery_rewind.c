#include "cli/backup/recovery_rewind.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/backup/signed_snapshot.h"
#include "ledger/state/history.h"
#include "ledger/state/level.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "storage/dir.h"

/* The blocks of the best history that one source holds, and where a replay can start from it. */
struct span {
    const struct recovery_source *source;
    uint64_t first, last;
    uint64_t snapshot; /* height; 0: it has no signed one in that history */
};

struct spans {
    struct span *list; /* owned; the best source comes first, because it has every erasure */
    size_t count;
};

/* ---- what the sources hold ---- */

static err span_add(struct spans *all, const struct recovery_source *best,
                    const struct recovery_source *s, struct errtext *reterr)
{
    struct span *span = &all->list[all->count++];
    *span = (struct span){.source = s, .first = ledger_history(s->ledger)->deleted.height + 1};
    TRY(recovery_source_fork(best, s, &span->last, reterr));
    const uint64_t snapshot = signed_snapshot_height(s->dir);
    span->snapshot = snapshot <= span->last ? snapshot : 0;
    return err_ok();
}

/* The caller frees the list, on failure too. */
static err spans_read(const struct recovery_rewind *r, struct spans *ret, struct errtext *reterr)
{
    require(r->best->readable);
    *ret = (struct spans){.list = mem_new(r->count, sizeof *ret->list)};
    TRY(span_add(ret, r->best, r->best, reterr));
    for (size_t i = 0; i < r->count; i++) {
        if (r->sources[i].readable && &r->sources[i] != r->best) {
            TRY(span_add(ret, r->best, &r->sources[i], reterr));
        }
    }
    return err_ok();
}

/* NULL: no source holds that block. */
static const struct span *holder_of(const struct spans *all, uint64_t height)
{
    for (size_t i = 0; i < all->count; i++) {
        if (all->list[i].first <= height && height <= all->list[i].last) {
            return &all->list[i];
        }
    }
    return NULL;
}

/* The last block that a replay from the state at `start` reaches. */
static uint64_t reach_from(const struct spans *all, uint64_t start)
{
    for (const struct span *next; (next = holder_of(all, start + 1)) != NULL;) {
        start = next->last;
    }
    return start;
}

/* The source with the latest snapshot from which a replay reaches that block, or NULL. */
static const struct span *snapshot_for(const struct spans *all, uint64_t height)
{
    const struct span *found = NULL;
    for (size_t i = 0; i < all->count; i++) {
        const struct span *s = &all->list[i];
        if (s->snapshot > 0 && s->snapshot <= height && reach_from(all, s->snapshot) >= height &&
            (found == NULL || s->snapshot > found->snapshot)) {
            found = s;
        }
    }
    return found;
}

/* The lowest height above `after` that needs no replay from an earlier one; 0: none. */
static uint64_t next_start(const struct spans *all, uint64_t after)
{
    uint64_t start = all->list[0].last > after ? all->list[0].last : 0;
    for (size_t i = 0; i < all->count; i++) {
        const uint64_t snapshot = all->list[i].snapshot;
        if (snapshot > after && snapshot < start) {
            start = snapshot;
        }
    }
    return start;
}

static err refuse(const struct spans *all, struct errtext *reterr)
{
    SCOPED(buf) ranges = buf_empty(ERR_TEXT_MAX);
    uint64_t start = reach_from(all, 0) > 0 ? 1 : next_start(all, 0);
    while (start > 0) {
        const uint64_t reach = reach_from(all, start);
        buf_printf(&ranges, "%s%" PRIu64 " to %" PRIu64, ranges.size > 0 ? ", " : "", start, reach);
        start = next_start(all, reach);
    }
    return err_fail(
        reterr, ERR_INVALID, "the sources cannot reproduce that block; possible heights: %.*s%s",
        (int)ranges.size, ranges.size > 0 ? (const char *)ranges.data : "",
        reach_from(all, 0) < all->list[0].last
            ? ". Earlier history was pruned: add a backup from before that block as a source"
            : "");
}

/* ---- finding a block ---- */

/* Times and positions ascend with the height, so a binary search does. */
static err search(const struct spans *all, enum recovery_limit kind, uint64_t limit, uint64_t *ret,
                  struct errtext *reterr)
{
    uint64_t before = 0;
    for (uint64_t beyond = all->list[0].last + 1; before + 1 < beyond;) {
        const uint64_t middle = before + (beyond - before) / 2;
        const struct span *holder = holder_of(all, middle);
        struct history_cut end = {0};
        if (holder != NULL) {
            TRY(history_cut_after(holder->source->ledger, middle, &end, reterr));
        }
        const bool is_before =
            kind == RECOVERY_BEFORE_TIME_NS ? end.time_ns < limit : end.position <= limit;
        *(is_before ? &before : &beyond) = middle;
    }
    const bool is_certain = holder_of(all, before) != NULL &&
                            (before == all->list[0].last || holder_of(all, before + 1) != NULL);
    if (!is_certain) {
        return refuse(all, reterr);
    }
    *ret = before;
    return err_ok();
}

err recovery_rewind_find(const struct recovery_rewind *r, enum recovery_limit kind, uint64_t limit,
                         uint64_t *ret_height, struct errtext *reterr)
{
    struct spans all;
    err e = spans_read(r, &all, reterr);
    e = failed(e) ? e : search(&all, kind, limit, ret_height, reterr);
    free(all.list);
    return e;
}

/* ---- replaying ---- */

static err snapshot_restore(const struct recovery_rewind *r, const struct span *from,
                            const char *work, struct errtext *reterr)
{
    struct finding finding;
    const struct signed_snapshot_options options = {.source = from->source->dir,
                                                    .work = work,
                                                    .policy = r->policy,
                                                    .ledger_id = ledger_id(r->best->ledger),
                                                    .silent = r->silent};
    TRY(signed_snapshot_restore(&options, &finding, reterr));
    return finding.kind == FINDING_NONE
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT, "%s: %s", from->source->dir, finding.text);
}

/* snapshot NULL: at the genesis. */
static err state_open(const struct recovery_rewind *r, const struct span *snapshot,
                      struct recovery_source *s, struct errtext *reterr)
{
    char work[SCRATCH_PATH_SIZE];
    struct kv_options options = {0};
    const struct ledger_options none = {0};
    SCOPED(buf) genesis = buf_empty(GENESIS_BYTES_MAX);
    TRY(tempdir_join(work, r->scratch, "rewound", reterr));
    if (snapshot != NULL) {
        TRY(snapshot_restore(r, snapshot, work, reterr));
    }
    TRY(tempdir_join(s->copy, work, "state", reterr));
    TRY(dir_make(s->copy, reterr));
    ledger_kv_families(&options);
    TRY(kv_open(s->copy, &options, &s->kv, reterr));
    TRY(stored_genesis(r->best->kv, &genesis, reterr));
    return ledger_open(s->kv, buf_bytes(&genesis), &none, &s->ledger, reterr);
}

static err block_replay(const struct recovery_source *from, struct ledger *l, struct buf *block,
                        struct errtext *reterr)
{
    const uint64_t height = ledger_head(l).height + 1;
    const struct ledger_result *result = NULL;
    buf_clear(block);
    TRY(stored_block(from->kv, height, block, reterr));
    TRY(ledger_level_check(l, reterr));
    const struct ledger_input input = {
        .raft_index = height, .block = buf_bytes(block), .stored = true};
    const err e = ledger_block_apply(l, &input, &result, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s, block %" PRIu64, from->name, height) : e;
}

static err replay_until(const struct spans *all, uint64_t height, struct ledger *l, bool silent,
                        struct errtext *reterr)
{
    const uint64_t start = ledger_head(l).height;
    struct progress progress;
    SCOPED(buf) block = buf_empty(STORED_BLOCK_BYTES_MAX);
    err e = err_ok();
    require(start <= height);
    progress_begin(&progress, "blocks replayed", (size_t)(height - start), silent);
    for (uint64_t next = start + 1; !failed(e) && next <= height; next++) {
        e = block_replay(holder_of(all, next)->source, l, &block, reterr);
        progress_show(&progress, (size_t)(next - start), "");
    }
    progress_end(&progress, (size_t)(ledger_head(l).height - start), "");
    return e;
}

static err root_check(const struct recovery_source *holder, const struct ledger_head *head,
                      struct errtext *reterr)
{
    struct merkle_hash root;
    TRY(ledger_tree_root(holder->ledger, head->position, &root, reterr));
    return memcmp(root.bytes, head->root, sizeof root.bytes) == 0
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT,
                          "%s has other records than its blocks up to %" PRIu64
                          " give; run `concordat ledger audit` on it, and take another copy",
                          holder->name, head->height);
}

static err rebuild(const struct recovery_rewind *r, const struct spans *all, uint64_t height,
                   struct recovery_source *s, struct errtext *reterr)
{
    const struct span *holder = holder_of(all, height);
    const struct span *snapshot = snapshot_for(all, height);
    const bool from_genesis = reach_from(all, 0) >= height;
    if (holder == NULL || (snapshot == NULL && !from_genesis)) {
        return refuse(all, reterr);
    }
    TRY(state_open(r, from_genesis && !r->from_snapshot ? NULL : snapshot, s, reterr));
    s->replayed_from = ledger_head(s->ledger).height;
    TRY(replay_until(all, height, s->ledger, r->silent, reterr));
    s->head = ledger_head(s->ledger);
    TRY(root_check(holder->source, &s->head, reterr));
    s->name = r->best->name;
    s->rewound_from = r->best;
    s->readable = true;
    return err_ok();
}

err recovery_rewind(const struct recovery_rewind *r, uint64_t height, struct recovery_source *ret,
                    struct errtext *reterr)
{
    struct spans all;
    require(ret->ledger == NULL);
    err e = spans_read(r, &all, reterr);
    e = failed(e) ? e : rebuild(r, &all, height, ret, reterr);
    free(all.list);
    return e;
}
