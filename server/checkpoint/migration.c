#include "server/checkpoint/migration.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/log.h"
#include "base/require.h"
#include "ledger/state/history.h"
#include "ledger/state/level.h"
#include "server/checkpoint/migration_work.h"
#include "server/config/memory_limit.h"
#include "server/gossip.h"
#include "server/host.h"
#include "server/members/handover.h"
#include "server/monitor/systemd.h"
#include "server/parts.h"
#include "server/state_open.h"
#include "storage/layout.h"

#define AGAIN_NS (600 * NS_PER_S)          /* after a kill, or when space ran out */
#define FAILED_AGAIN_NS (86400 * NS_PER_S) /* after a process that failed by itself */
#define PROGRESS_EVERY_NS (30 * NS_PER_S)  /* between progress messages */
enum {
    BEHIND_MAX = 200, /* blocks that another voter may lack: it may have to lead at once */
};

/* ---- in the worker process ---- */

struct progress {
    struct clock clock;
    uint64_t logged_ns;
};

static bool log_progress(void *ctx, uint64_t done, uint64_t all)
{
    struct progress *p = ctx;
    const uint64_t now = clock_monotonic_ns(&p->clock);
    if (now - p->logged_ns >= PROGRESS_EVERY_NS) {
        p->logged_ns = now;
        log_info("the state in its new layout: %" PRIu64 " %% of the blocks",
                 all == 0 ? 100 : done / (all / 100 + 1));
    }
    return true;
}

/* Lowers this process's CPU priority, makes it the OOM killer's first choice, and has it killed
 * when the node exits. */
static void lower_priority(void)
{
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* nobody would ask for the result */
    int now = nice(BACKGROUND_NICE);
    (void)now;
    FILE *f = fopen("/proc/self/oom_score_adj", "w");
    if (f != NULL) { /* the worker shares the node's memory limit */
        (void)fputs("1000", f);
        (void)fclose(f);
    }
}

err migration_run_worker(const struct config *c, uint32_t level, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    const struct checkpoint_paths paths = {.files = &files, .data = c->data};
    struct progress progress = {.clock = clock_system()};
    uint32_t mib = c->memory_mib != 0 ? c->memory_mib : memory_allowed_mib();
    const struct migration_plan plan = {
        .layout = layout_of_level(level),
        .memory_mib = (mib < MEMORY_MIB ? mib : MEMORY_MIB) / 2,
        .watch = {log_progress, &progress},
    };
    progress.logged_ns = clock_monotonic_ns(&progress.clock);
    lower_priority();
    return migration_make(&paths, &plan, reterr);
}

/* ---- in the node: starting the worker ---- */

/* A pruned state cannot be rebuilt from its blocks, and works in any layout. */
static bool is_wanted(const struct node *n)
{
    return kv_layout(n->kv) < layout_of_level(ledger_level(n->ledger)) &&
           !ledger_outdated(n->ledger) && ledger_history(n->ledger)->cut.height == 0;
}

/* The second state is hardly larger than the first. */
static bool may_begin(struct node *n)
{
    struct kv_stats stats;
    kv_stats(n->kv, &stats);
    const uint64_t size = stats.disk_bytes + stats.write_buffer_bytes;
    const struct disk_need need = {.peak_bytes = size + size / 4, .shared_write_bytes = size};
    return disk_budget_ask(n, DISK_WORK_MIGRATION, need);
}

static void begin(struct node *n)
{
    char level[16];
    char *const arguments[] = {(char[]){"concordatd"},
                               (char[]){"--config"},
                               n->config.file,
                               (char[]){"--remake"},
                               level,
                               NULL};
    posix_spawn_file_actions_t actions;
    pid_t pid = 0;
    if (!may_begin(n)) {
        return;
    }
    snprintf(level, sizeof level, "%u", ledger_level(n->ledger));
    require(posix_spawn_file_actions_init(&actions) == 0);
    int rc = posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    rc = rc != 0 ? rc : posix_spawn(&pid, "/proc/self/exe", &actions, NULL, arguments, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    if (rc != 0) {
        n->layout.again_ns = loop_now_ns(n->loop) + AGAIN_NS;
        log_warn("the state stays in its older layout: no process to make it again: %s",
                 strerror(rc));
        return;
    }
    n->layout.worker = pid;
    n->layout.cleared = false;
    log_info("process %d makes the state again in its new layout, beside this node", (int)pid);
}

/* ---- in the node: monitoring the worker ---- */

static void give_up(struct node *n, const char *why)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    struct errtext text;
    migration_done(n);
    disk_budget_end(n, DISK_WORK_MIGRATION);
    n->layout.again_ns = loop_now_ns(n->loop) + AGAIN_NS;
    log_warn("the state stays in its older layout for now: %s", why);
    if (failed(migration_give_up(&p, &text))) {
        log_warn("%s", text.text);
    }
}

void migration_restart(struct node *n)
{
    if (n->config.file != NULL && is_wanted(n)) {
        n->layout.made = false;
        give_up(n, "something was erased");
        n->layout.again_ns = 0; /* retry as soon as the erased data is purged */
    }
}

/* Discards a migration that is no longer needed, for example after a snapshot was installed. */
static void discard_leftovers(struct node *n)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    struct errtext why;
    if (!n->layout.cleared) {
        n->layout.cleared = true;
        migration_done(n);
        if (failed(migration_give_up(&p, &why))) {
            log_warn("%s", why.text);
        }
    }
}

static void poll_worker(struct node *n)
{
    int status = 0;
    if (!disk_budget_renew(n, DISK_WORK_MIGRATION)) {
        give_up(n, "disk space is low");
        return;
    }
    pid_t ended = waitpid(n->layout.worker, &status, WNOHANG);
    if (ended == 0 || (ended < 0 && errno == EINTR)) {
        return;
    }
    n->layout.worker = 0;
    if (ended > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0) {
        n->layout.made = true;
        return;
    }
    const bool killed = ended > 0 && WIFSIGNALED(status);
    n->layout.again_ns = loop_now_ns(n->loop) + (killed ? AGAIN_NS : FAILED_AGAIN_NS);
    log_warn("the state stays in its older layout for now: process %d ended by %s %d", (int)ended,
             killed ? "signal" : "code", killed ? WTERMSIG(status) : WEXITSTATUS(status));
}

void migration_done(struct node *n)
{
    if (n->layout.worker != 0) {
        (void)kill(n->layout.worker, SIGKILL); /* safe at any point of its work */
        while (waitpid(n->layout.worker, NULL, 0) < 0 && errno == EINTR) {
        }
        n->layout.worker = 0;
    }
}

/* ---- in the node: swapping the state ---- */

/* Everything that reads the state is closed. */
static void replace_state(struct node *n)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    struct errtext why = {""};
    bool switched = false;
    checkpoint_close_state(n);
    err e = migration_switch(&p, n->layout.log_first, n->layout.log_last, &switched, &why);
    if (failed(e)) {
        log_warn("the state stays in its older layout for now: %s", why.text);
    }
    e = migration_recover(&p, &why);
    if (!failed(e)) {
        e = node_open_state(n, &why);
    }
    if (failed(e)) {
        die("cannot reopen the state: %s; fix the cause and restart", why.text);
    }
    if (switched) {
        log_info("the state has its new layout, as of height %" PRIu64
                 "; this node applies what came after it again",
                 ledger_head(n->ledger).height);
    }
}

/* Whether every voter answers and has caught up, so that a majority works while this node
 * reopens. */
static bool others_have_caught_up(struct node *n, const struct consensus_status *s)
{
    const uint64_t now = loop_now_ns(n->loop);
    bool ready = !s->installing && !s->changing;
    for (uint32_t i = 0; i < s->peer_count && ready; i++) {
        const struct told *t = gossip_of(n, s->peers[i].id);
        bool heard = t != NULL && t->id == s->peers[i].id && now - t->received_ns < TOLD_FRESH_NS;
        ready = s->peers[i].member != CONSENSUS_VOTER ||
                (heard && !t->draining && t->behind <= BEHIND_MAX);
    }
    return ready;
}

static void swap_when_ready(struct node *n)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    const bool busy = n->checkpoints.fetch.phase != FETCH_IDLE || n->checkpoints.cutting != 0 ||
                      n->checkpoints.taking != TAKING_NOTHING || n->repair.wanted;
    /* This node's turn for disk work expires a few seconds after the swap. By then the other nodes
     * know how far behind it is. */
    if (busy || !others_have_caught_up(n, &s) ||
        !disk_budget_ask(n, DISK_WORK_MIGRATION, (struct disk_need){.pauses_node = true})) {
        return;
    }
    if (n->role == CONSENSUS_LEADER) {
        (void)handover_begin(n, DISK_ROOM);
        return;
    }
    n->layout.log_first = s.first_index;
    n->layout.log_last = s.last_index;
    loop_post(n->loop, &n->layout.task);
}

static void swap_state(struct loop_task *task)
{
    struct node *n = task->ctx;
    if (n->applying_begun || n->checkpoints.closing || n->checkpoints.fetch.working ||
        n->checkpoints.taking != TAKING_NOTHING || n->failure[0] != '\0') {
        return; /* migration_tick retries */
    }
    n->layout.made = false; /* if the new state is too old by now, another process updates it */
    notify_work_begin();
    host_reopen(n, replace_state);
    notify_work_end();
    members_wake(n); /* the node table may be an older one */
    loop_post(n->loop, &n->restored_task);
}

void migration_tick(struct node *n)
{
    if (n->config.file == NULL || n->draining || n->failing[0] != '\0' || n->failure[0] != '\0') {
        return;
    }
    if (!is_wanted(n)) {
        discard_leftovers(n);
    } else if (n->layout.worker != 0) {
        poll_worker(n);
    } else if (n->layout.made) {
        swap_when_ready(n);
    } else if (loop_now_ns(n->loop) >= n->layout.again_ns && !purge_holds_checkpoints(n)) {
        begin(n);
    }
}

void migration_init(struct node *n)
{
    loop_task_init(&n->layout.task, swap_state, n);
}

err migration_prepare(struct node *n, const struct logstore_recovered *r, struct errtext *reterr)
{
    struct checkpoint_paths p = checkpoint_paths_of(n);
    struct errtext why;
    bool switched = false;
    TRY(migration_recover(&p, reterr));
    if (migration_is_behind(&p)) {
        return err_ok(); /* It may lack this node's current key. The running node completes it. */
    }
    if (failed(migration_switch(&p, r->first, r->last, &switched, &why))) {
        log_warn("the state stays in its older layout for now: %s", why.text);
        return migration_recover(&p, reterr);
    }
    if (switched) {
        log_info("the state has its new layout");
    }
    return err_ok();
}
