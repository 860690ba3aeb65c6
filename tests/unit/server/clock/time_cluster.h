/* A cluster of the pure rules, whose nodes exchange reports ten times a second. Include it after
 * cmocka.h. */
#ifndef TESTS_UNIT_SERVER_CLOCK_TIME_CLUSTER_H
#define TESTS_UNIT_SERVER_CLOCK_TIME_CLUSTER_H

#include <string.h>

#include "base/clock.h"
#include "server/clock/ledger_time.h"

#define SECOND ((int64_t)NS_PER_S)
#define HOUR (3600 * SECOND)
#define DAY (24 * HOUR)
#define MONTH (30 * DAY)
#define YEAR (365 * DAY)
#define START (57 * YEAR)
#define TICK (SECOND / 10)

enum { A, B, C, D, E, SIZE_MAXIMUM };

static struct cluster {
    size_t size;
    struct time_member members[SIZE_MAXIMUM];
    int64_t true_ns, head_ns;
    struct machine {
        struct ledger_time time;
        int64_t offset_ns; /* of its wall clock */
        int64_t uptime_ns, drift_ppm;
        bool up, stuck, suspended;
        uint32_t deaf_to; /* by bit */
    } machines[SIZE_MAXIMUM];
} cluster;

static struct time_reading reading_of(const struct machine *m)
{
    return (struct time_reading){.now_ns = (uint64_t)m->uptime_ns,
                                 .clock_ns = (uint64_t)(cluster.true_ns + m->offset_ns),
                                 .head_ns = (uint64_t)cluster.head_ns};
}

static void start(size_t i)
{
    struct machine *m = &cluster.machines[i];
    const struct time_reading reading = reading_of(m);
    ledger_time_init(&m->time, i + 1, &reading);
    ledger_time_members(&m->time, cluster.members, cluster.size);
    ledger_time_advance(&m->time, &reading);
    m->up = true;
}

static void stop(size_t i)
{
    cluster.machines[i].up = false;
    for (size_t k = 0; k < cluster.size; k++) {
        ledger_time_disconnect(&cluster.machines[k].time, i + 1);
    }
}

static bool runs(const struct machine *m)
{
    return m->up && !m->suspended;
}

static void tell(size_t from, struct machine *to)
{
    const struct time_report report = ledger_time_report(&cluster.machines[from].time);
    const struct time_reading reading = reading_of(to);
    ledger_time_hear_report(&to->time, from + 1, &report, reading.now_ns);
    ledger_time_advance(&to->time, &reading);
}

static void tick(int64_t by_ns)
{
    cluster.true_ns += by_ns;
    for (size_t i = 0; i < cluster.size; i++) {
        struct machine *m = &cluster.machines[i];
        m->offset_ns -= m->stuck || m->suspended ? by_ns : 0;
        m->uptime_ns += m->suspended ? 0 : by_ns + by_ns / 1000000 * m->drift_ppm;
        const struct time_reading reading = reading_of(m);
        if (runs(m)) {
            ledger_time_advance(&m->time, &reading);
        }
    }
    for (size_t from = 0; from < cluster.size; from++) {
        for (size_t to = 0; to < cluster.size && runs(&cluster.machines[from]); to++) {
            struct machine *m = &cluster.machines[to];
            if (to != from && runs(m) && (m->deaf_to >> from & 1) == 0) {
                tell(from, m);
            }
        }
    }
}

static void run(int64_t for_ns)
{
    for (; for_ns > 0; for_ns -= TICK) {
        tick(TICK);
    }
}

/* A letter for each node's institution; a capital one is a standby. No node runs yet. */
static void found(const char *institutions)
{
    cluster = (struct cluster){.size = strlen(institutions), .true_ns = START, .head_ns = START};
    for (size_t i = 0; i < cluster.size; i++) {
        const char letter = institutions[i];
        cluster.members[i] =
            (struct time_member){i + 1, (uint32_t)((letter | 0x20) - 'a'), letter >= 'a'};
    }
}

static void found_and_start(const char *institutions)
{
    found(institutions);
    for (size_t i = 0; i < cluster.size; i++) {
        start(i);
    }
    run(SECOND);
}

static void set_clock(size_t i, int64_t offset_ns)
{
    cluster.machines[i].offset_ns = offset_ns;
}

static void set_clocks(int64_t offset_ns)
{
    for (size_t i = 0; i < cluster.size; i++) {
        set_clock(i, offset_ns);
    }
}

static const struct time_verdict *verdict(size_t i)
{
    return &cluster.machines[i].time.verdict;
}

/* What that node would stamp as leader, relative to the true time. */
static int64_t stamp(size_t i)
{
    return (int64_t)verdict(i)->stamp_ns - cluster.true_ns;
}

static int64_t justified(size_t i)
{
    return (int64_t)verdict(i)->justified_ns - cluster.true_ns;
}

#define assert_near(value, wanted, within)                                                         \
    assert_in_range((value) - (wanted) + (within), 0, 2 * (within))

/* Whichever node leads. */
#define assert_all_stamp(wanted)                                                                   \
    for (size_t node = 0; node < cluster.size; node++) {                                           \
        assert_near(cluster.machines[node].up ? stamp(node) : (wanted), wanted, SECOND);           \
        assert_false(runs(&cluster.machines[node]) && verdict(node)->waits);                       \
    }

#define assert_all_refuse()                                                                        \
    for (size_t node = 0; node < cluster.size; node++) {                                           \
        assert_true(!cluster.machines[node].up ||                                                  \
                    (verdict(node)->waits && verdict(node)->refuses));                             \
    }

/* Runs for some seconds, in which no node may stamp anything but the true time. */
static void run_without_wrong_stamp(void)
{
    for (int i = 0; i < 100; i++) {
        tick(TICK);
        for (size_t node = 0; node < cluster.size; node++) {
            if (runs(&cluster.machines[node]) && !verdict(node)->waits) {
                assert_near(stamp(node), 0, 2 * SECOND);
            }
        }
    }
}

static bool confirm(size_t i, int64_t offset_ns)
{
    return ledger_time_confirm(&cluster.machines[i].time, (uint64_t)(cluster.true_ns + offset_ns));
}

#endif
