#include "tests/sim/product/tails.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "server/parts.h"
#include "storage/logformat.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/officer.h"

/* The groups to destroy. */
struct tail_search {
    uint64_t index;       /* the entry whose last write is wanted */
    uint64_t first_group; /* 0: not in this segment */
    uint64_t first_index; /* the lowest entry in that group */
    size_t offset, size;  /* of that group */
};

static bool on_group(void *ctx, const struct log_group *group, size_t offset)
{
    struct tail_search *search = ctx;
    struct bytes body = group->body;
    struct log_record record;
    uint64_t lowest = UINT64_MAX;
    bool malformed = false;
    while (log_record_next(&body, &record, &malformed)) {
        lowest = record.index < lowest ? record.index : lowest;
        if (record.index == search->index) {
            *search =
                (struct tail_search){search->index, group->number, lowest, offset, group->size};
        }
    }
    return !malformed;
}

/* The last path, in sort order, that contains this text; NULL: none. */
static const char *last_path(const struct machine *m, const char *part)
{
    const char *last = NULL;
    for (size_t i = 0; disk_path(&m->disk, i) != NULL; i++) {
        const char *path = disk_path(&m->disk, i);
        if (strstr(path, part) != NULL && (last == NULL || strcmp(path, last) > 0)) {
            last = path;
        }
    }
    return last;
}

static struct bytes content_of(struct machine *m, const char *path)
{
    size_t size = 0;
    const uint8_t *data = path == NULL ? NULL : disk_bytes(&m->disk, path, &size);
    return bytes_of(data, size);
}

static void overwrite(struct machine *m, const char *path, size_t offset, struct bytes content)
{
    const struct fileops ops = disk_ops(&m->disk);
    const int fd = ops.open(ops.ctx, path, O_RDWR);
    require(fd >= 0);
    require(ops.pwrite(ops.ctx, fd, content.data, content.size, offset) == 0);
    require(ops.fdatasync(ops.ctx, fd) == 0);
    ops.close(ops.ctx, fd);
}

/* Whether another file of the log records that these writes were synced. */
static bool is_recorded(struct machine *m, const struct tail_search *search)
{
    struct log_root root;
    struct log_snapshot snapshot = {0};
    const char *snapshot_path = last_path(m, "/log/snapshot");
    if (failed(log_root_decode(content_of(m, last_path(m, "/log/term")), &root))) {
        return true; /* by a planted bug; the node's next start shows it, so add no damage */
    }
    if (snapshot_path != NULL) {
        require(!failed(log_snapshot_decode(content_of(m, snapshot_path), &snapshot)));
    }
    return search->first_group <= root.group_synced || search->first_index <= snapshot.index;
}

bool tails_damage(struct machine *m, uint64_t index)
{
    require(!m->up);
    struct world *w = m->world;
    const char *path = last_path(m, "/log/segment-");
    struct tail_search search = {.index = index};
    struct log_scan scan = {.segment = content_of(m, path),
                            .at = LOG_SEGMENT_HEAD_BYTES,
                            .ctx = &search,
                            .on_group = on_group};
    struct log_segment head;
    require(!failed(log_segment_decode(bytes_of(scan.segment.data, scan.at), &head)));
    scan.seed = log_seed(head.salt);
    scan.group_next = head.group_first;
    require(log_scan_run(&scan) != LOG_SCAN_DAMAGED);
    if (search.first_group == 0 || is_recorded(m, &search)) {
        return false;
    }
    /* The first write has a flipped bit or is missing; the later ones are missing. */
    const size_t size = scan.dirty_end - search.offset;
    uint8_t *damaged = mem_new(size, 1);
    if (draw_below(&w->random_tail, 2) == 0) {
        memcpy(damaged, scan.segment.data + search.offset, search.size);
        damaged[draw_below(&w->random_tail, search.size)] ^= 1;
    }
    overwrite(m, path, search.offset, bytes_of(damaged, size));
    free(damaged);
    trace(w, "%llu loses its log from entry %llu on", (unsigned long long)m->id,
          (unsigned long long)search.first_index);
    m->tail_lost_until = check_common(m);
    m->was_incomplete = true;
    check_tail_lost(m, search.first_index);
    w->counts.tails++;
    return true;
}

/* Whether a majority of the voters holds this machine's whole log without it. */
static bool is_redundant(const struct machine *m)
{
    const struct world *w = m->world;
    const uint32_t others = check_voters(w) & ~officer_hurt(w) & ~(UINT32_C(1) << m->number);
    uint64_t term = 0;
    uint64_t last = 0;
    int holders = 0;
    check_last(m, &term, &last);
    for (uint32_t i = 0; i < w->nodes; i++) {
        if ((others >> i & 1) != 0 && check_common(w->machines[i]) >= last) {
            holders++;
        }
    }
    return check_common(m) == last && 2 * holders > __builtin_popcount(check_voters(w));
}

void tails_fault(struct world *w)
{
    struct machine *m = w->machines[draw_below(&w->random_tail, w->nodes)];
    const uint32_t candidates = check_members(w) & ~officer_hurt(w);
    if ((candidates >> m->number & 1) == 0 || !m->up || m->old_release || space_lacks_snapshot(m) ||
        check_signed_index(m) == 0 || !officer_may_lose(w, m)) {
        return;
    }
    machine_crash(m, true);
    /* A node cannot notice the loss of entries that it has not signed. They survive only if a
     * majority still holds them. */
    const bool unnoticed = is_redundant(m) && draw_below(&w->random_tail, 2) == 0;
    const uint64_t last = unnoticed ? check_common(m) : check_signed_index(m);
    const uint64_t more = draw_below(&w->random_tail, 4);
    if (more >= last || !tails_damage(m, last - more)) {
        (void)tails_damage(m, last);
    }
}

uint32_t tails_lost(const struct world *w)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        if (w->machines[i]->tail_lost_until != 0) {
            set |= UINT32_C(1) << i;
        }
    }
    return set;
}

void tails_turn(struct machine *m)
{
    if (m->applied_superseded) {
        violation(m->world, "node %llu runs with an entry that was never committed",
                  (unsigned long long)m->id);
    }
    if (m->tail_lost_until != 0 && !m->node->lost_tail && check_common(m) >= m->tail_lost_until) {
        m->tail_lost_until = 0;
        m->world->counts.tails_restored++;
    }
}
