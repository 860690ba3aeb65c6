#include "server/disk_budget.h"

#include <inttypes.h>

#include "base/require.h"
#include "server/disk.h"
#include "server/parts.h"

#define LAPSE_NS (3 * NS_PER_S)
/* Less is as much as a routine compaction writes, so a small erasure waits for nobody. */
#define LARGE_BYTES (UINT64_C(64) << 20)
#define MIB (UINT64_C(1) << 20)

static const char *const TITLES[DISK_WORK_COUNT] = {
    [DISK_WORK_PURGE] = "the rewrite of tables after a pruning or an erasure",
    [DISK_WORK_MIGRATION] = "the storage format migration",
    [DISK_WORK_DOWNLOAD] = "the download of a snapshot",
    [DISK_WORK_REPLAY] = "the repair of the state from the log",
    [DISK_WORK_INDEX] = "the row or party index",
};

uint64_t disk_budget_reserve(const struct node *n)
{
    return disk_recovered_bytes(n->config.disk_low_mib * MIB);
}

uint64_t disk_budget_free_needed(const struct node *n, enum disk_work work, uint64_t peak_bytes)
{
    uint64_t needed = disk_budget_reserve(n) + peak_bytes;
    for (enum disk_work other = 0; other < DISK_WORK_COUNT; other++) {
        const struct disk_request *r = &n->budget.requests[other];
        /* The index never ends, so it gives way to all other work. */
        const bool counts = other != work && other != DISK_WORK_INDEX;
        needed += counts && r->verdict == DISK_WORK_RUNS ? r->peak_bytes : 0;
    }
    return needed;
}

uint64_t disk_budget_room(const struct node *n, enum disk_work work)
{
    const uint64_t taken = disk_budget_free_needed(n, work, 0);
    return n->disk_free_bytes > taken ? n->disk_free_bytes - taken : 0;
}

static void release_unused_turn(struct node *n)
{
    for (enum disk_work work = 0; work < DISK_WORK_COUNT; work++) {
        if (n->budget.requests[work].takes_turn) {
            return;
        }
    }
    disk_turn_release(n);
}

static void update_alarm(struct node *n)
{
    for (enum disk_work work = 0; work < DISK_WORK_COUNT; work++) {
        const struct disk_request *r = &n->budget.requests[work];
        if (r->verdict == DISK_WORK_NO_SPACE) {
            const uint64_t needed = disk_budget_free_needed(n, work, r->peak_bytes);
            alarm_raise(n, ALARM_WORK_NEEDS_SPACE, n->id,
                        "%s waits for disk space: it needs %" PRIu64 " MiB free, including the "
                        "reserve, and %" PRIu64 " MiB are free",
                        TITLES[work], (needed + MIB - 1) / MIB, n->disk_free_bytes / MIB);
            return;
        }
    }
    alarm_clear(n, ALARM_WORK_NEEDS_SPACE, n->id);
}

static void record(struct node *n, enum disk_work work, struct disk_request request)
{
    require(work < DISK_WORK_COUNT);
    struct disk_request *r = &n->budget.requests[work];
    const bool alarming = r->verdict == DISK_WORK_NO_SPACE || request.verdict == DISK_WORK_NO_SPACE;
    *r = request;
    release_unused_turn(n);
    if (alarming) {
        update_alarm(n);
    }
}

bool disk_budget_ask(struct node *n, enum disk_work work, struct disk_need need)
{
    const uint64_t room = disk_budget_room(n, work);
    const bool large = need.shared_write_bytes >= LARGE_BYTES ||
                       (need.shared_write_bytes > 0 && need.peak_bytes > room / 2);
    struct disk_request r = {DISK_WORK_RUNS, need.peak_bytes, loop_now_ns(n->loop), false};
    if (need.peak_bytes > room) {
        r.verdict = DISK_WORK_NO_SPACE;
    } else if (large || need.pauses_node) {
        r.takes_turn = true;
        r.verdict = disk_turn_take(n) ? DISK_WORK_RUNS : DISK_WORK_NO_TURN;
    }
    record(n, work, r);
    return r.verdict == DISK_WORK_RUNS;
}

bool disk_budget_renew(struct node *n, enum disk_work work)
{
    require(work < DISK_WORK_COUNT);
    n->budget.requests[work].asked_ns = loop_now_ns(n->loop);
    return n->disk_free_bytes >= disk_budget_reserve(n);
}

void disk_budget_end(struct node *n, enum disk_work work)
{
    record(n, work, (struct disk_request){.verdict = DISK_WORK_IDLE});
}

void disk_budget_second(struct node *n)
{
    for (enum disk_work work = 0; work < DISK_WORK_COUNT; work++) {
        const struct disk_request *r = &n->budget.requests[work];
        /* A download is retried at longer intervals, and its alarm must not flap. */
        const uint64_t lapse_ns = r->verdict == DISK_WORK_NO_SPACE ? ALARM_CLOCK_NS : LAPSE_NS;
        if (r->verdict != DISK_WORK_IDLE && loop_now_ns(n->loop) - r->asked_ns > lapse_ns) {
            disk_budget_end(n, work);
        }
    }
    disk_erasure_second(n);
    disk_turn_second(n);
}
