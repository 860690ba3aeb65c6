/* Decides ledger time from the nodes' clocks (ADR 24). Pure: readings go in, a verdict comes out.
 *
 * Each node keeps its own ledger time, which runs at the rate of its monotonic clock. Wall clocks
 * only correct it, and they count per institution: the lower median of its reachable nodes.
 *
 *            lowest clock              highest clock
 *     ------------|-------------------------|------------>
 *       steps up  |   runs on, contested    |  steps down, but waits at the last block
 *
 * So no step is taken that a reachable institution contradicts, unless a majority of institutions
 * vouches for it. An institution vouches for the ledger time that one of its nodes has, and for a
 * time that its officer has confirmed.
 *
 * A node starts at its last block, which may be days old. Its time is *agreed* once a majority
 * backs it, by their clocks or by vouching. Until then it vouches for nothing and stamps nothing.
 * Where no majority backs its time, it follows a node whose time is agreed, or else a majority of
 * the clocks, but for at most CLOCK_SLOW_NS_MAX.
 *
 * Only institutions with a voter count. `now_ns` is monotonic time; other times are Unix time. */
#ifndef SERVER_CLOCK_LEDGER_TIME_H
#define SERVER_CLOCK_LEDGER_TIME_H

#include <stddef.h>
#include <stdint.h>

#include "base/clock.h"
#include "base/limits.h"
#include "server/clock/peer_clock.h"

/* How far a leader's stamp may be ahead of a majority's ledger time, whose reports may be late. */
#define CLOCK_LEAD_NS_MAX (5 * NS_PER_S)
/* Times that differ by less are not worth stopping the ledger for. */
#define CLOCK_DISPUTE_NS (30 * NS_PER_S)
/* A clock that is slow by up to a day does not stop the ledger. It cannot be told from a peer that
 * lies, so this is also how far such a peer can move ledger time while no majority contradicts. */
#define CLOCK_SLOW_NS_MAX (86400 * NS_PER_S + CLOCK_DISPUTE_NS)
/* An officer reads a time off a watch, and the others need a while to do the same. */
#define CLOCK_CONFIRM_WINDOW_NS (300 * NS_PER_S)
#define CLOCK_CONFIRMATION_NS (900 * NS_PER_S)

struct time_member {
    uint64_t id;
    uint32_t institution; /* below NODES_MAX; equal for the nodes of one institution */
    bool votes;
};

/* What a node reports to the others. */
struct time_report {
    uint64_t clock_ns;     /* its wall clock */
    uint64_t time_ns;      /* its ledger time; 0: not agreed */
    uint64_t confirmed_ns; /* the present, according to its officer; 0: no confirmation */
};

struct time_source {
    struct time_member member;
    struct peer_clock clock;
    struct time_report report;
    uint64_t reported_ns;   /* monotonic */
    bool heard, reports;    /* on its present connection: a clock, a whole report */
    bool objects;           /* it contradicts the contested step, and counts even when silent */
    unsigned wrong_seconds; /* for monitor/clock_skew.c */
};

struct institution_clock {
    uint32_t institution;
    uint64_t clock_ns;
    uint64_t confirmed_ns; /* 0: no confirmation */
};

struct time_verdict {
    uint64_t stamp_ns;     /* for a leader's next block: what a majority will accept */
    uint64_t justified_ns; /* a follower measures stamps against this */
    uint64_t median_ns;    /* the lower median of `clocks`; this node's clock if there is none */
    uint64_t held_ns;      /* half of a majority's clocks or more ask for this step; 0: none */
    bool waits;            /* a leader must not stamp: a step is near, or the time is disputed */
    bool refuses;          /* the time has been disputed for too long to let requests wait */
    bool stepped;          /* a time has jumped, or become agreed: tell the others */
    size_t count;
    struct institution_clock clocks[NODES_MAX]; /* the reachable institutions, earliest first */
};

/* Since when a condition has held without interruption. */
struct time_spell {
    bool active;
    uint64_t since_ns;
};

struct ledger_time {
    uint64_t self;
    struct time_source sources[NODES_MAX];
    size_t source_count;
    uint32_t counted;                   /* bit i: institution i has a voter */
    uint64_t now_ns, clock_ns, time_ns; /* as of the last ledger_time_advance */
    bool agreed;                        /* time_ns has been agreed at some point since the start */
    uint64_t peak_ns, peak_at_ns;       /* the greatest recent time_ns */
    uint64_t confirmed_ns, confirmed_at_ns;
    struct time_spell unopposed, unbacked, unfollowed, contested, disputed;
    struct time_verdict verdict;
};

struct time_reading {
    uint64_t now_ns, clock_ns; /* this node's monotonic and wall clock */
    uint64_t head_ns;          /* the time of its last applied block */
    bool resuming;             /* that block was already in its log when it started */
};

void ledger_time_init(struct ledger_time *t, uint64_t self, const struct time_reading *reading);

/* Replaces the list of nodes, this one included. What is known of those that stay is kept. */
void ledger_time_members(struct ledger_time *t, const struct time_member *members, size_t count);

/* Events of a peer, with any values. They are ignored if it is not a member, and take effect with
 * the next ledger_time_advance. */
void ledger_time_hear_clock(struct ledger_time *t, uint64_t id, uint64_t clock_ns, uint64_t now_ns);
void ledger_time_hear_report(struct ledger_time *t, uint64_t id, const struct time_report *report,
                             uint64_t now_ns);
void ledger_time_disconnect(struct ledger_time *t, uint64_t id);

/* Brings t->verdict up to date. The functions below answer as of this call. */
void ledger_time_advance(struct ledger_time *t, const struct time_reading *reading);

struct time_report ledger_time_report(const struct ledger_time *t);

/* An officer says that it is about said_ns now. For CLOCK_CONFIRMATION_NS this node then vouches
 * for the nearest institution's clock, as it runs on from here. False if no clock lies within
 * CLOCK_CONFIRM_WINDOW_NS of said_ns. Once the time is agreed, only clocks ahead of it count. */
bool ledger_time_confirm(struct ledger_time *t, uint64_t said_ns);

/* Whether that institution's clock asks for a step forward. */
bool ledger_time_is_ahead(const struct ledger_time *t, const struct institution_clock *clock);

/* The wall clock of a source, and its ledger time (0: not agreed); false if that is not known. */
bool ledger_time_clock_of(const struct ledger_time *t, size_t source, uint64_t *ret_ns);
bool ledger_time_reported_by(const struct ledger_time *t, size_t source, uint64_t *ret_ns);

/* How many institutions are a majority. */
size_t ledger_time_majority(const struct ledger_time *t);

/* The greatest value that some node of each of a majority of institutions reaches. `values` has one
 * for each source. */
uint64_t ledger_time_reached(const struct ledger_time *t, const uint64_t values[NODES_MAX]);

#endif
