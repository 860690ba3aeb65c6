#include "tests/sim/product/space.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "ledger/state/history.h"
#include "server/parts.h"
#include "tests/sim/product/officer.h"
#include "tests/sim/product/rpc.h"

#define MIB (UINT64_C(1) << 20)
#define DISK_BYTES (UINT64_C(64) << 30)
#define HEARD_NS (1500 * NS_PER_MS) /* the last gossip frame has arrived */
enum { SCALE = 4096, LARGE_MIB = 64, CHANGE_MS = 3000, REWRITE_MS = 2500 };

/* ---- the disk ---- */

struct snapshots {
    uint64_t oldest, newest; /* indexes of those that have tables; 0: there are none */
};

static struct snapshots snapshots_of(const struct machine *m)
{
    static const char FOLDER[] = "/checkpoints/";
    struct snapshots found = {0};
    const char *path = NULL;
    for (size_t i = 0; (path = disk_path(&m->disk, i)) != NULL; i++) {
        const char *at = strstr(path, FOLDER);
        const uint64_t index =
            at == NULL || strstr(at, ".sst") == NULL ? 0 : strtoull(at + strlen(FOLDER), NULL, 16);
        found.newest = index > found.newest ? index : found.newest;
        found.oldest =
            index != 0 && (found.oldest == 0 || index < found.oldest) ? index : found.oldest;
    }
    return found;
}

/* Frees the replaced tables to which nothing links any more, and returns the size of the rest. */
static uint64_t old_bytes(struct machine *m)
{
    const uint64_t oldest = m->world->options.small_disks ? snapshots_of(m).oldest : 0;
    uint64_t sum = 0;
    for (size_t i = 0; i < KV_FAMILIES_MAX; i++) {
        struct space_family *f = &m->space.families[i];
        const bool linked = f->old_in_backup || (oldest != 0 && oldest <= f->rewritten_after);
        f->old_bytes = linked ? f->old_bytes : 0;
        sum += f->old_bytes;
    }
    return sum;
}

uint64_t space_free_bytes(struct machine *m)
{
    return m->full_until_ns > m->world->now_ns ? 0
                                               : DISK_BYTES - m->space.taken_bytes - old_bytes(m);
}

static void set_backup(struct machine *m, bool linked)
{
    for (size_t i = 0; i < KV_FAMILIES_MAX; i++) {
        m->space.families[i].in_backup = linked;
        m->space.families[i].old_in_backup &= linked;
    }
}

/* ---- storage/kv.h ---- */

static uint64_t family_bytes(struct machine *m, struct kv *kv, size_t family)
{
    const uint64_t fault = m->kv_fault; /* it is for the node, not for this */
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family});
    struct bytes key;
    struct bytes value;
    uint64_t sum = 0;
    while (kv_iter_next(it, &key, &value)) {
        sum += key.size + value.size;
    }
    m->kv_fault = 0;
    const err e = kv_iter_close(it, NULL);
    m->kv_fault = fault;
    return failed(e) ? 0 : sum * SCALE;
}

/* A range costs its whole family, as when the newest table spans it. */
void kv_purge_costs(struct kv *kv, const struct kv_purge_range *ranges, size_t count,
                    const struct kv_copies *released, struct kv_purge_cost *ret)
{
    struct machine *m = machine_running();
    const uint64_t newest = released->count == 0 ? snapshots_of(m).newest : 0;
    for (size_t i = 0; i < count; i++) {
        const struct space_family *f = &m->space.families[ranges[i].family];
        const uint64_t size =
            m->world->options.small_disks ? family_bytes(m, kv, ranges[i].family) : 0;
        const bool pinned = f->in_backup || newest > f->rewritten_after;
        ret[i] = (struct kv_purge_cost){.written_bytes = size, .pinned_bytes = pinned ? size : 0};
    }
}

/* This store compacts nothing by itself. */
void kv_pause_compaction(struct kv *kv, size_t family, bool paused)
{
}

err kv_purge(struct kv *kv, const struct kv_purge_range *range, uint64_t free_bytes_min,
             struct errtext *reterr)
{
    struct machine *m = machine_running();
    struct space_family *f = &m->space.families[range->family];
    struct kv_purge_cost cost;
    kv_flush_begin(kv);
    if (!m->world->options.small_disks || m->desk || m->dead) {
        return err_ok();
    }
    kv_purge_costs(kv, range, 1, &(struct kv_copies){0}, &cost);
    const uint64_t peak = cost.written_bytes + cost.pinned_bytes;
    const uint64_t free_bytes = space_free_bytes(m);
    if (free_bytes_min > 0 && free_bytes < free_bytes_min + peak) {
        m->world->counts.rewrites_stopped++;
        return err_fail(reterr, ERR_FULL, "the rewrite has stopped");
    }
    if (free_bytes < DISK_LOW_MIB * MIB + peak) {
        violation(m->world, "node %llu rewrites %llu MiB with %llu MiB free",
                  (unsigned long long)m->id, (unsigned long long)(peak / MIB),
                  (unsigned long long)(free_bytes / MIB));
    }
    if (cost.pinned_bytes > 0) {
        *f = (struct space_family){.rewritten_after = snapshots_of(m).newest,
                                   .old_bytes = f->old_bytes + cost.pinned_bytes,
                                   .old_in_backup = f->old_in_backup || f->in_backup};
    }
    return err_ok();
}

/* ---- turns ---- */

static bool is_rewriting(const struct machine *m)
{
    return m->up && m->node != NULL && m->space.rewrite_life == m->life &&
           m->node->purge.phase == PURGE_STATE;
}

static uint32_t heard_by(struct machine *m)
{
    const struct world *w = m->world;
    uint32_t heard = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct told *t = gossip_of(m->node, w->machines[i]->id);
        const bool hears = t != NULL && t->id == w->machines[i]->id && !t->stalled &&
                           loop_now_ns(m->loop) - t->received_ns < HEARD_NS;
        heard |= (uint32_t)hears << i;
    }
    return heard;
}

static void rewrite_begins(struct machine *m)
{
    struct world *w = m->world;
    struct space *s = &m->space;
    struct consensus_status status;
    uint32_t at_once = 1;
    consensus_status(m->consensus, &status);
    s->rewrite_life = m->life;
    s->rewrite_until_ns = w->now_ns + draw_below(&w->random_space, REWRITE_MS) * NS_PER_MS;
    s->rewrite_is_large = status.member == CONSENSUS_VOTER && !machine_is_past(m) &&
                          m->node->purge.needs.keeping.written_bytes >= LARGE_MIB * MIB;
    s->heard = heard_by(m);
    w->counts.rewrites++;
    w->counts.rewrites_released += snapshots_of(m).newest != 0 &&
                                   m->node->checkpoints.newest != NULL &&
                                   !m->node->checkpoints.newest->whole;
    trace(w, "%llu begins a rewrite", (unsigned long long)m->id);
    for (uint32_t i = 0; s->rewrite_is_large && i < w->nodes; i++) {
        const struct machine *other = w->machines[i];
        at_once += other != m && is_rewriting(other) && other->space.rewrite_is_large &&
                   (s->heard >> i & 1) != 0 && (other->space.heard >> m->number & 1) != 0;
    }
    if (at_once > 1 && at_once > status.voters / 2) {
        violation(w, "%u of %u voters rewrite their tables at once", at_once, status.voters);
    }
}

bool space_pool_is_rewriting(struct machine *m, const struct pool *pool)
{
    const struct node *n = m->node;
    if (!m->world->options.small_disks || n == NULL || pool != n->checkpoints.bulk) {
        return false;
    }
    if (n->purge.phase != PURGE_STATE) {
        m->space.rewrite_life = 0;
        return false;
    }
    if (m->space.rewrite_life != m->life) {
        rewrite_begins(m);
    }
    return m->world->now_ns < m->space.rewrite_until_ns;
}

/* ---- what others do to the disks ---- */

static void leave_free(struct machine *m)
{
    static const uint64_t SPANS_MIB[] = {200, 500, 1500, 8000};
    struct world *w = m->world;
    const uint64_t span = SPANS_MIB[draw_below(&w->random_space, 4)];
    const bool low = draw_below(&w->random_space, 8) == 0;
    const uint64_t mib = low ? DISK_LOW_MIB / 2 : DISK_LOW_MIB + draw_below(&w->random_space, span);
    set_backup(m, draw_below(&w->random_space, 6) == 0);
    m->space.taken_bytes = DISK_BYTES - old_bytes(m) - mib * MIB;
    trace(w, "%llu has %llu MiB free", (unsigned long long)m->id, (unsigned long long)mib);
}

static void drop(struct happening *event)
{
    free(event);
}

static void change(struct happening *event)
{
    struct world *w = event->world;
    if (w->healing) {
        free(event);
        return;
    }
    struct machine *m = w->machines[draw_below(&w->random_space, w->nodes)];
    w->counts.rewrites_waiting +=
        m->up && m->node != NULL && alarm_is_raised(m->node, ALARM_WORK_NEEDS_SPACE, m->id);
    leave_free(m);
    world_after(w, event, (1 + draw_below(&w->random_space, CHANGE_MS)) * NS_PER_MS);
}

void space_start(struct world *w)
{
    if (!w->options.small_disks) {
        return;
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        leave_free(w->machines[i]);
    }
    struct happening *event = mem_new(1, sizeof *event);
    *event = (struct happening){.run = change, .drop = drop};
    world_after(w, event, NS_PER_S);
}

void space_heal(struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        w->machines[i]->space.taken_bytes = 0;
    }
}

bool space_lacks_snapshot(const struct machine *m)
{
    struct consensus_status status;
    if (!m->world->options.small_disks || m->node == NULL || m->consensus == NULL) {
        return false;
    }
    consensus_status(m->consensus, &status);
    const struct checkpoint *c = checkpoint_find(m->node, status.snapshot_index);
    return status.snapshot_index != 0 && (c == NULL || !c->whole);
}

void space_check_governance(const struct world *w, const struct rpc_result *r)
{
    if (w->counts.full_disks == 0 && r->end == RPC_STATUS &&
        strcmp(r->reason, reason_name(REASON_DISK_LOW)) == 0) {
        violation(w, "governance is refused, although no disk is below disk_stop_mib");
    }
}

bool space_is_idle(const struct world *w)
{
    for (uint32_t i = 0; w->options.small_disks && i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        if (!m->up || m->node == NULL || m->ledger == NULL || m->ruined || m->wiped ||
            officer_wish(w, m->number) == LEDGER_WISH_REMOVED) {
            continue;
        }
        const struct purge *p = &m->node->purge;
        if (ledger_erased_height(m->ledger) > purged_height(&p->done) ||
            ledger_history(m->ledger)->swept_height > purged_height(&p->pruned)) {
            return false;
        }
    }
    return true;
}
