#include "server/checkpoint/migration_work.h"

#include <time.h>

#include "base/limits.h"
#include "base/require.h"
#include "server/config/memory_limit.h"
#include "storage/kv.h"
#include "storage/tree.h"

enum {
    OPENINGS = 20, /* of a state whose tables come and go meanwhile */
    ROUNDS = 20,
    LITTLE = KV_UNFLUSHED_MAX / 2,    /* blocks */
    BEHIND_MAX = 4 * KV_UNFLUSHED_MAX /* entries of the log that a switch may leave to be applied */
};
static const struct timespec BETWEEN = {.tv_nsec = 50000000};

static struct checkpoint_path making_of(const struct checkpoint_paths *p)
{
    return checkpoint_path(p, "state.making", NULL);
}

static struct checkpoint_path made_of(const struct checkpoint_paths *p)
{
    return checkpoint_path(p, "state.made", NULL);
}

/* ---- making ---- */

/* Opens the state as of its last flush. All its files are held open, so the running node may
 * compact them away. If one disappears during the opening, this tries again. */
static err open_present(const struct checkpoint_paths *p, struct kv **ret, struct errtext *reterr)
{
    struct checkpoint_path now = checkpoint_path(p, "state", NULL);
    struct kv_options options = {
        .read_only = true, .files_max = KV_FILES_ALL, .block_cache_bytes = CHECKPOINT_CACHE_BYTES};
    ledger_kv_families(&options);
    err e = kv_open(now.text, &options, ret, reterr);
    for (int i = 1; i < OPENINGS && (err_is(e, ERR_IO) || err_is(e, ERR_CORRUPT)); i++) {
        (void)nanosleep(&BETWEEN, NULL);
        e = kv_open(now.text, &options, ret, reterr);
    }
    return e;
}

static err open_making(const struct checkpoint_paths *p, const struct migration_plan *plan,
                       struct ledger_options *ledger, struct kv **ret, struct errtext *reterr)
{
    struct checkpoint_path making = making_of(p);
    struct kv_options options = {.layout = plan->layout};
    ledger_kv_families(&options);
    memory_size_caches(plan->memory_mib, &options, ledger);
    TRY(tree_make(p->files, making.text, reterr));
    TRY(kv_open(making.text, &options, ret, reterr));
    if (kv_layout(*ret) == plan->layout) {
        return err_ok();
    }
    kv_close(*ret); /* a kill came while it was made, or the plan is another one now */
    *ret = NULL;
    return err_fail(reterr, ERR_CONFLICT, "%s has another layout", making.text);
}

/* Comparing a large state takes long. This applies the blocks that arrived meanwhile, and repeats
 * until few remain. */
static err catch_up(const struct checkpoint_paths *p, struct kv *to,
                    const struct migration_plan *plan, const struct ledger_options *ledger,
                    struct errtext *reterr)
{
    uint64_t applied = 0;
    uint64_t before = 0;
    uint64_t after = 0;
    err e = err_ok();
    for (int i = 0; !failed(e) && i < ROUNDS && (i == 0 || after - before > LITTLE); i++) {
        struct kv *from = NULL;
        TRY(rebuild_position(to, &before, &applied, reterr));
        TRY(open_present(p, &from, reterr));
        e = rebuild_apply(from, to, ledger, &plan->watch, reterr);
        if (!failed(e)) {
            e = rebuild_carry(from, to, reterr);
        }
        if (!failed(e)) {
            e = rebuild_position(to, &after, &applied, reterr);
        }
        kv_close(from);
    }
    return e;
}

/* Continues the rebuild. CONFLICT and CORRUPT mean that the partial or the current state is
 * unusable. */
static err make(const struct checkpoint_paths *p, const struct migration_plan *plan,
                struct errtext *reterr)
{
    struct ledger_options ledger = {.map_seed = {1, 2}}; /* the keys are this ledger's own */
    struct kv *from = NULL;
    struct kv *to = NULL;
    TRY(open_making(p, plan, &ledger, &to, reterr));
    err e = open_present(p, &from, reterr);
    if (!failed(e)) {
        e = rebuild_apply(from, to, &ledger, &plan->watch, reterr);
    }
    if (!failed(e)) {
        e = rebuild_compare(from, to, reterr);
    }
    kv_close(from);
    if (!failed(e)) {
        e = catch_up(p, to, plan, &ledger, reterr);
    }
    kv_close(to);
    return e;
}

/* Resumes from the result of an earlier run, finished or not. */
static err take_up(const struct checkpoint_paths *p, struct errtext *reterr)
{
    struct checkpoint_path making = making_of(p);
    struct checkpoint_path made = made_of(p);
    bool there = false;
    TRY(tree_exists(p->files, made.text, &there, reterr));
    if (!there) {
        return err_ok();
    }
    TRY(tree_remove(p->files, making.text, reterr));
    return tree_move(p->files, made.text, making.text, reterr);
}

err migration_make(const struct checkpoint_paths *p, const struct migration_plan *plan,
                   struct errtext *reterr)
{
    require(plan->layout >= KV_LAYOUT_FIRST);
    require(plan->layout <= KV_LAYOUT_LAST);
    struct checkpoint_path making = making_of(p);
    struct checkpoint_path made = made_of(p);
    TRY(take_up(p, reterr));
    err e = make(p, plan, reterr);
    if (err_is(e, ERR_CONFLICT) || err_is(e, ERR_CORRUPT)) { /* once more from the first block */
        e = tree_remove(p->files, making.text, reterr);
        e = failed(e) ? e : make(p, plan, reterr);
    }
    TRY(e);
    TRY(tree_sync(p->files, making.text, reterr));
    return tree_move(p->files, making.text, made.text, reterr);
}

err migration_give_up(const struct checkpoint_paths *p, struct errtext *reterr)
{
    TRY(tree_remove(p->files, making_of(p).text, reterr));
    return tree_remove(p->files, made_of(p).text, reterr);
}

/* ---- switching ---- */

static err open_briefly(const char *state, bool read_only, struct kv **ret, struct errtext *reterr)
{
    struct kv_options options = {.read_only = read_only,
                                 .files_max = KV_READ_THROUGH_FILES,
                                 .block_cache_bytes = CHECKPOINT_CACHE_BYTES};
    ledger_kv_families(&options);
    return kv_open(state, &options, ret, reterr);
}

static err read_stands(const char *state, uint64_t *ret_height, uint64_t *ret_applied,
                       struct errtext *reterr)
{
    struct kv *kv = NULL;
    TRY(open_briefly(state, true, &kv, reterr));
    err e = rebuild_position(kv, ret_height, ret_applied, reterr);
    kv_close(kv);
    return e;
}

/* Heads were signed since the second state was made. A client that has an older trust list may be
 * convinced by these alone (server/service/trust_list.c). */
static err carry_heads(const char *state, const char *made, struct errtext *reterr)
{
    struct kv *from = NULL;
    struct kv *to = NULL;
    TRY(open_briefly(state, true, &from, reterr));
    err e = open_briefly(made, false, &to, reterr);
    if (!failed(e)) {
        e = rebuild_carry_heads(from, to, reterr);
    }
    kv_close(to);
    kv_close(from);
    return e;
}

static err exchange(const struct checkpoint_paths *p, struct errtext *reterr)
{
    struct checkpoint_path now = checkpoint_path(p, "state", NULL);
    struct checkpoint_path before = checkpoint_path(p, "state.before", NULL);
    bool there = false;
    TRY(tree_exists(p->files, now.text, &there, reterr));
    if (there) {
        TRY(carry_heads(now.text, made_of(p).text, reterr));
        TRY(tree_remove(p->files, before.text, reterr));
        TRY(tree_move(p->files, now.text, before.text, reterr));
    }
    TRY(tree_move(p->files, made_of(p).text, now.text, reterr));
    return tree_remove(p->files, before.text, reterr);
}

err migration_switch(const struct checkpoint_paths *p, uint64_t log_first, uint64_t log_last,
                     bool *ret_switched, struct errtext *reterr)
{
    struct checkpoint_path made = made_of(p);
    uint64_t applied = 0;
    uint64_t height = 0;
    bool there = false;
    *ret_switched = false;
    TRY(tree_exists(p->files, made.text, &there, reterr));
    if (!there) {
        return err_ok();
    }
    TRY(read_stands(made.text, &height, &applied, reterr));
    if (applied + 1 < log_first || applied > log_last || log_last - applied > BEHIND_MAX) {
        return err_ok(); /* the next run brings it up to date */
    }
    TRY(exchange(p, reterr));
    *ret_switched = true;
    return err_ok();
}

err migration_recover(const struct checkpoint_paths *p, struct errtext *reterr)
{
    struct checkpoint_path now = checkpoint_path(p, "state", NULL);
    struct checkpoint_path before = checkpoint_path(p, "state.before", NULL);
    bool there = false;
    bool interrupted = false;
    TRY(tree_exists(p->files, before.text, &interrupted, reterr));
    TRY(tree_exists(p->files, now.text, &there, reterr));
    if (interrupted && !there) {
        return tree_move(p->files, before.text, now.text, reterr); /* then it is done again */
    }
    return tree_remove(p->files, before.text, reterr);
}

bool migration_is_behind(const struct checkpoint_paths *p)
{
    const struct checkpoint_path state = checkpoint_path(p, "state", NULL);
    const struct checkpoint_path made = made_of(p);
    struct errtext why;
    uint64_t made_height = 0;
    uint64_t height = 0;
    uint64_t applied = 0;
    bool there = false;
    return !failed(tree_exists(p->files, made.text, &there, &why)) && there &&
           !failed(read_stands(made.text, &made_height, &applied, &why)) &&
           !failed(read_stands(state.text, &height, &applied, &why)) && made_height < height;
}
