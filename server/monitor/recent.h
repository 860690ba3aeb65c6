/* The recent elections and commit latencies that Status reports. They are kept in memory only, so
 * they begin with the process. An all-zero struct is empty. Pure; loop thread. */
#ifndef SERVER_MONITOR_RECENT_H
#define SERVER_MONITOR_RECENT_H

#include <stddef.h>

#include "storage/latency.h"

struct arena;
struct status_reply;

enum { RECENT_ELECTIONS = 10, RECENT_MINUTES = 60 };

struct recent_election {
    uint64_t time_ns, term, leader;
};

struct recent_minute {
    uint64_t number; /* minutes since 1970 */
    struct latency commits;
};

struct recent {
    struct recent_election elections[RECENT_ELECTIONS]; /* newest first */
    size_t election_count;
    struct recent_minute minutes[RECENT_MINUTES]; /* a ring, by number */
};

/* Ignores a term that is not newer than the last one. */
void recent_note_leader(struct recent *r, struct recent_election election);

void recent_note_commit(struct recent *r, uint64_t wall_ns, uint64_t took_ns);

/* Adds them to a reply, as of its clock_ns. */
void recent_report(const struct recent *r, bool by_minute, struct arena *a,
                   struct status_reply *reply);

#endif
