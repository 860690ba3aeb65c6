#include "server/checkpoint/purge.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>

#include "base/log.h"
#include "base/mem.h"
#include "ledger/state/erasures.h"
#include "ledger/state/history.h"
#include "server/checkpoint/checkpoint_work.h"
#include "server/checkpoint/migration.h"
#include "server/host.h"
#include "server/parts.h"
#include "storage/tree.h"

#define PAUSE_NS_MIN (2 * NS_PER_S)   /* between two markers: the others may not have been ready */
#define PAUSE_NS_MAX (600 * NS_PER_S) /* the pause doubles, as each marker costs a snapshot */
#define MEASURE_EVERY_NS (10 * NS_PER_S)
#define LATE_NS (3600 * NS_PER_S)

static struct node *node_of(struct pool_job *job)
{
    return (struct node *)((char *)job - offsetof(struct node, purge.job));
}

static void pause_longer(struct node *n)
{
    struct purge *p = &n->purge;
    p->next_ns = loop_now_ns(n->loop) + p->pause_ns;
    p->pause_ns = 2 * p->pause_ns < PAUSE_NS_MAX ? 2 * p->pause_ns : PAUSE_NS_MAX;
}

static void try_later(struct node *n)
{
    log_warn("what was erased is still on this disk, and is tried again: %s", n->purge.why.text);
    n->purge.phase = PURGE_IDLE;
    pause_longer(n);
}

/* ---- the space ---- */

/* The directories of the checkpoints whose files are kept. */
struct copies {
    char *dirs[CHECKPOINTS_KEPT_MAX]; /* owned */
    size_t count;
};

static void copies_list(const struct node *n, struct copies *ret)
{
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    const struct checkpoint *c = n->checkpoints.newest;
    for (ret->count = 0; c != NULL && ret->count < CHECKPOINTS_KEPT_MAX; c = c->next) {
        if (c->whole) {
            const uint64_t index = c->manifest->id.index;
            ret->dirs[ret->count++] = mem_text(checkpoint_dir(&paths, index, "state").text);
        }
    }
}

static void copies_done(struct copies *copies)
{
    while (copies->count > 0) {
        free(copies->dirs[--copies->count]);
    }
}

static struct purge_needs needs_of(struct kv *kv, const struct erasures_ranges *ranges,
                                   const struct copies *copies)
{
    const struct kv_copies none = {NULL, 0};
    const struct kv_copies all = {(const char *const *)copies->dirs, copies->count};
    return (struct purge_needs){purge_work_need(kv, ranges, &none),
                                purge_work_need(kv, ranges, &all)};
}

/* The checkpoints are given up only if the rewrite does not fit otherwise. */
static const struct purge_need *choose(struct node *n, const struct purge_needs *needs)
{
    const bool release = needs->keeping.peak_bytes > disk_budget_room(n, DISK_WORK_PURGE) &&
                         needs->releasing.peak_bytes < needs->keeping.peak_bytes &&
                         checkpoint_may_release(n);
    return release ? &needs->releasing : &needs->keeping;
}

uint64_t purge_free_needed(struct node *n, const struct history_cut *cut)
{
    struct erasures_ranges ranges;
    struct copies copies;
    erasures_ranges_of_cut(cut, &ranges);
    copies_list(n, &copies);
    const struct purge_needs needs = needs_of(n->kv, &ranges, &copies);
    copies_done(&copies);
    return disk_budget_free_needed(n, DISK_WORK_PURGE, choose(n, &needs)->peak_bytes);
}

struct measure_job {
    struct pool_job job;
    struct node *node;
    struct copies copies;
    uint64_t room_bytes, height;
    bool flush; /* the deletions may still be in memory, and decide which tables are rewritten */
    struct purge_needs needs;
};

static void measure_run(struct pool_job *job) /* worker */
{
    struct measure_job *j = (struct measure_job *)job;
    struct kv *kv = j->node->kv;
    struct purge *p = &j->node->purge;
    struct erasures_ranges ranges;
    p->result = erasures_ranges_since(kv, p->state_height, &ranges, &p->why);
    if (!failed(p->result) && j->flush) {
        p->result = kv_flush(kv, &p->why);
    }
    if (!failed(p->result)) {
        j->needs = needs_of(kv, &ranges, &j->copies);
        purge_work_hold_back(kv, &ranges, j->room_bytes);
    }
}

static void measure_done(struct pool_job *job)
{
    struct measure_job *j = (struct measure_job *)job;
    struct node *n = j->node;
    struct purge *p = &n->purge;
    if (failed(p->result)) {
        try_later(n);
    } else {
        p->needs = j->needs;
        p->measured_ns = loop_now_ns(n->loop);
        p->measured_height = j->height;
        p->phase = PURGE_WAIT;
        loop_post(n->loop, &p->task); /* the workers may be draining, with the driver closed */
    }
    copies_done(&j->copies);
    free(j);
}

static void measure_begin(struct node *n)
{
    struct purge *p = &n->purge;
    if (n->checkpoints.taking == TAKING_COPY) {
        return; /* a copy must not meet a flush */
    }
    struct measure_job *j = mem_new(1, sizeof *j);
    j->job = (struct pool_job){.run = measure_run, .done = measure_done};
    j->node = n;
    j->room_bytes = disk_budget_room(n, DISK_WORK_PURGE);
    j->height = ledger_removed_height(n->ledger);
    j->flush = purge_holds_checkpoints(n) && j->height != p->measured_height;
    copies_list(n, &j->copies);
    if (failed(pool_submit(n->checkpoints.bulk, &j->job))) {
        copies_done(&j->copies);
        free(j);
        return;
    }
    if (j->height != p->measured_height) {
        migration_restart(n);
    }
    p->phase = PURGE_MEASURE;
}

/* ---- the state ---- */

static void state_run(struct pool_job *job) /* worker */
{
    struct node *n = node_of(job);
    struct purge *p = &n->purge;
    struct erasures_ranges ranges;
    p->result = erasures_ranges_since(n->kv, p->state_height, &ranges, &p->why);
    if (!failed(p->result)) {
        p->result = purge_work_rewrite(n->kv, &ranges, p->reserve_bytes, &p->why);
    }
}

static void state_done(struct pool_job *job)
{
    struct node *n = node_of(job);
    disk_budget_end(n, DISK_WORK_PURGE);
    if (failed(n->purge.result)) {
        try_later(n);
        return;
    }
    n->purge.state_height = n->purge.height;
    n->purge.phase = PURGE_LOG;
}

static void state_begin(struct node *n)
{
    struct purge *p = &n->purge;
    p->height = ledger_removed_height(n->ledger);
    p->erased = ledger_erased_height(n->ledger);
    p->swept = ledger_history(n->ledger)->swept_height;
    p->reserve_bytes = disk_budget_reserve(n);
    logstore_seal(n->log);
    p->job = (struct pool_job){.run = state_run, .done = state_done};
    p->phase = failed(pool_submit(n->checkpoints.bulk, &p->job)) ? PURGE_IDLE : PURGE_STATE;
}

static void space_await(struct node *n)
{
    struct purge *p = &n->purge;
    const struct purge_need *need = choose(n, &p->needs);
    const struct disk_need asked = {.peak_bytes = need->peak_bytes,
                                    .shared_write_bytes = need->written_bytes};
    const bool measured = p->measured_height == ledger_removed_height(n->ledger);
    if (measured && disk_budget_ask(n, DISK_WORK_PURGE, asked)) {
        if (need == &p->needs.releasing) {
            checkpoint_release(n);
        }
        state_begin(n);
    } else if (!measured || loop_now_ns(n->loop) - p->measured_ns >= MEASURE_EVERY_NS) {
        measure_begin(n);
    }
}

bool purge_holds_checkpoints(const struct node *n)
{
    return ledger_removed_height(n->ledger) > n->purge.state_height;
}

/* ---- the log, and checkpoints ---- */

void purge_marker_asked(struct node *n)
{
    struct purge *p = &n->purge;
    const bool rested = p->marker_ns == 0 || loop_now_ns(n->loop) - p->marker_ns >= PAUSE_NS_MIN;
    if (host_leads(n) && ledger_removed_height(n->ledger) > 0 && rested &&
        n->checkpoints.taking == TAKING_NOTHING) {
        p->marker_wanted = true;
        loop_post(n->loop, &n->pump_task);
    }
}

static void marker_ask(struct node *n)
{
    static const uint8_t VERSION = 1;
    const struct bytes part = bytes_of(&VERSION, sizeof VERSION);
    const uint64_t leader = host_leader(n);
    if (leader == n->id) {
        purge_marker_asked(n);
    } else if (leader != 0) {
        err e = peer_send(n->links, leader, FRAME_MARKER, &part, 1);
        (void)e; /* the next second asks again */
    }
}

bool purge_applied(struct node *n, const struct ledger_result *r)
{
    if (r->applied_count > 0 || r->timers > 0 || ledger_removed_height(n->ledger) == 0) {
        return false;
    }
    n->purge.marker_ns = loop_now_ns(n->loop);
    if (n->purge.phase == PURGE_LOG && n->purge.marker_ns >= n->purge.next_ns) {
        pause_longer(n);
    }
    return true;
}

/* Whether files of a checkpoint from before are kept, or on their way. */
static bool has_older(const struct node *n)
{
    for (const struct checkpoint *c = n->checkpoints.newest; c != NULL; c = c->next) {
        if (c->whole && c->manifest->id.height < n->purge.height) {
            return true;
        }
    }
    return n->checkpoints.fetch.phase != FETCH_IDLE;
}

/* ---- the rest ---- */

/* Letting go of a checkpoint may have failed, or was cut short by a crash. */
static err older_remove(const struct checkpoint_paths *paths, const char *name, uint64_t height,
                        struct errtext *reterr)
{
    struct manifest *m = NULL;
    const struct checkpoint_path dir = checkpoint_path(paths, "checkpoints", name);
    err e = work_manifest(paths, dir.text, &m, reterr);
    if (!failed(e) && m->id.height < height) {
        e = work_drop_files(paths, m->id.index, reterr);
    } else if (failed(e) && !err_is(e, ERR_IO)) {
        e = tree_remove(paths->files, dir.text, reterr);
    }
    manifest_free(m);
    return e;
}

static err rest_remove(const struct checkpoint_paths *paths, uint64_t height,
                       struct errtext *reterr)
{
    static const char *const LEFT[] = {"staging",   "install",      "state.old",
                                       "state.new", "state.before", "state.damaged"};
    struct tree_names names = {0};
    for (size_t i = 0; i < sizeof LEFT / sizeof *LEFT; i++) {
        TRY(tree_remove(paths->files, checkpoint_path(paths, LEFT[i], NULL).text, reterr));
    }
    err e =
        tree_list(paths->files, checkpoint_path(paths, "checkpoints", NULL).text, &names, reterr);
    for (size_t i = 0; !failed(e) && i < names.count; i++) {
        const char *name = names.list[i].text;
        e = strcmp(name, "new") == 0 ? e : older_remove(paths, name, height, reterr);
    }
    tree_names_done(&names);
    return e;
}

static void rest_run(struct pool_job *job) /* worker */
{
    struct node *n = node_of(job);
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    n->purge.result = rest_remove(&paths, n->purge.height, &n->purge.why);
}

static err note_done(struct node *n, struct purged *file, uint64_t height)
{
    const struct purged_at now = {height, clock_wall_ns(&n->clock) / NS_PER_S};
    return height <= purged_height(file)
               ? err_ok()
               : purged_add(&n->checkpoints.files, n->config.data, file, now, &n->purge.why);
}

/* Each purge covers both kinds, so the greater height speaks for both. */
static uint64_t done_height(const struct purge *p)
{
    const uint64_t erased = purged_height(&p->done);
    const uint64_t pruned = purged_height(&p->pruned);
    return erased > pruned ? erased : pruned;
}

static void rest_done(struct pool_job *job)
{
    struct node *n = node_of(job);
    struct purge *p = &n->purge;
    if (failed(p->result) || failed(note_done(n, &p->done, p->erased)) ||
        failed(note_done(n, &p->pruned, p->swept))) {
        try_later(n);
        return;
    }
    p->phase = PURGE_IDLE;
    p->began_ns = 0;
    alarm_clear(n, ALARM_ERASURE_LATE, n->id);
    log_info("nothing that was erased up to height %" PRIu64 " is on this disk", p->height);
}

/* ---- life ---- */

static void log_await(struct node *n)
{
    struct purge *p = &n->purge;
    if (n->checkpoints.taking != TAKING_NOTHING) {
        return;
    }
    const bool cut = logstore_sealed_gone(n->log);
    if (cut && !has_older(n)) {
        p->job = (struct pool_job){.run = rest_run, .done = rest_done};
        p->phase = failed(pool_submit(n->checkpoints.bulk, &p->job)) ? PURGE_LOG : PURGE_REST;
    } else if (purge_holds_checkpoints(n) || !logstore_is_sealed(n->log)) {
        measure_begin(n); /* more was erased meanwhile, or the log was reopened */
    } else if (!cut && loop_now_ns(n->loop) >= p->next_ns) {
        marker_ask(n);
    }
}

void purge_second(struct node *n)
{
    struct purge *p = &n->purge;
    const uint64_t now = loop_now_ns(n->loop);
    const bool pending = ledger_erased_height(n->ledger) > purged_height(&p->done) ||
                         ledger_history(n->ledger)->swept_height > purged_height(&p->pruned);
    if (!pending || n->draining || n->failure[0] != '\0' || n->failing[0] != '\0') {
        return;
    }
    if (p->began_ns == 0) {
        p->began_ns = p->next_ns = now;
        p->pause_ns = PAUSE_NS_MIN;
    } else if (now - p->began_ns > LATE_NS) {
        alarm_raise(n, ALARM_ERASURE_LATE, n->id,
                    "what was erased at height %" PRIu64 " is still on this node's disk",
                    ledger_removed_height(n->ledger));
    }
    if (p->phase == PURGE_IDLE && now >= p->next_ns) {
        measure_begin(n);
    } else if (p->phase == PURGE_WAIT) {
        space_await(n);
    } else if (p->phase == PURGE_STATE) {
        (void)disk_budget_renew(n, DISK_WORK_PURGE); /* kv_purge stops by itself, and sooner */
    } else if (p->phase == PURGE_LOG) {
        log_await(n);
    }
}

static void run_measured(struct loop_task *task)
{
    purge_second(task->ctx);
}

void purge_forget(struct node *n)
{
    n->purge.phase = PURGE_IDLE;
    n->purge.measured_height = 0;
    n->purge.state_height = done_height(&n->purge);
}

err purge_open(struct node *n, struct errtext *reterr)
{
    struct purge *p = &n->purge;
    loop_task_init(&p->task, run_measured, n);
    p->pruned = (struct purged){.file = PRUNED_FILE};
    err e = purged_read(&n->checkpoints.files, n->config.data, PURGED_FILE, &p->done, reterr);
    if (!failed(e)) {
        e = purged_read(&n->checkpoints.files, n->config.data, PRUNED_FILE, &p->pruned, reterr);
    }
    if (err_is(e, ERR_CORRUPT) || err_is(e, ERR_LIMIT)) {
        log_warn("%s: this node confirms all erasures again", reterr->text);
        e = err_ok();
    }
    purge_forget(n);
    return e;
}

void purge_close(struct node *n)
{
    free(n->purge.done.list);
    free(n->purge.pruned.list);
}
