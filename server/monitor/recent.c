#include "server/monitor/recent.h"

#include <string.h>

#include "base/clock.h"
#include "base/require.h"
#include "proto/service.h"

#define MINUTE_NS (UINT64_C(60) * NS_PER_S)

void recent_note_leader(struct recent *r, struct recent_election election)
{
    require(r->election_count <= RECENT_ELECTIONS);
    if (election.term <= r->elections[0].term) {
        return;
    }
    memmove(r->elections + 1, r->elections, (RECENT_ELECTIONS - 1) * sizeof *r->elections);
    r->elections[0] = election;
    r->election_count += r->election_count < RECENT_ELECTIONS;
}

void recent_note_commit(struct recent *r, uint64_t wall_ns, uint64_t took_ns)
{
    const uint64_t number = wall_ns / MINUTE_NS;
    struct recent_minute *minute = &r->minutes[number % RECENT_MINUTES];
    if (minute->number != number) {
        *minute = (struct recent_minute){.number = number};
    }
    latency_add(&minute->commits, took_ns);
}

/* Over so many minutes from the first. The ring may still hold older ones. */
static struct commit_latency summarize(const struct recent *r, uint64_t first, uint64_t count)
{
    struct latency sum = {.count = 0};
    for (uint64_t number = first; number < first + count; number++) {
        const struct recent_minute *minute = &r->minutes[number % RECENT_MINUTES];
        if (minute->number == number) {
            latency_merge(&sum, &minute->commits);
        }
    }
    return (struct commit_latency){.from_ns = first * MINUTE_NS,
                                   .requests = sum.count,
                                   .p50_us = latency_quantile(&sum, 500) / NS_PER_US,
                                   .p99_us = latency_quantile(&sum, 990) / NS_PER_US,
                                   .max_us = sum.max_ns / NS_PER_US};
}

void recent_report(const struct recent *r, bool by_minute, struct arena *a,
                   struct status_reply *reply)
{
    const uint64_t now = reply->clock_ns / MINUTE_NS;
    const uint64_t first = now < RECENT_MINUTES ? 0 : now - RECENT_MINUTES + 1;
    reply->elections = arena_new(a, RECENT_ELECTIONS, sizeof *reply->elections);
    for (size_t i = 0; i < r->election_count; i++) {
        const struct recent_election *e = &r->elections[i];
        reply->elections[i] = (struct election_status){e->time_ns, e->term, e->leader};
    }
    reply->election_count = r->election_count;
    reply->commit_latency = summarize(r, first, RECENT_MINUTES);
    if (!by_minute) {
        return;
    }
    reply->commit_minutes = arena_new(a, RECENT_MINUTES, sizeof *reply->commit_minutes);
    reply->commit_minute_count = RECENT_MINUTES;
    for (size_t i = 0; i < RECENT_MINUTES; i++) {
        reply->commit_minutes[i] = summarize(r, first + i, 1);
    }
}
