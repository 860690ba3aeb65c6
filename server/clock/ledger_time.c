#include "server/clock/ledger_time.h"

#include <assert.h>
#include <string.h>

#include "base/require.h"

#define TOLERANCE_NS CLOCK_AHEAD_NS_MAX
#define SPREAD_NS (2 * TOLERANCE_NS) /* between two clocks that are each within the tolerance */
/* Longer than a peer that runs takes to connect and tell its clock. */
#define OBJECTION_WAIT_NS (2 * NS_PER_S)
/* Followers may have to sit out that wait themselves. */
#define FOLLOWERS_WAIT_NS (OBJECTION_WAIT_NS + NS_PER_S)
/* Longer than all those waits together. */
#define REFUSE_AFTER_NS (5 * NS_PER_S)
/* A clock that arrives earlier in a contest may have been read before all clocks were set. */
#define OBJECTION_AFTER_NS NS_PER_S

enum { SLEW_DIVISOR = 2000 }; /* 500 ppm, the most by which NTP corrects a clock's rate */

static_assert(NODES_MAX <= 32, "institutions are bits of a word");
static_assert(CLOCK_LEAD_NS_MAX > SPREAD_NS, "a healthy leader is never held back");

static uint64_t earlier(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t later(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static uint64_t distance(uint64_t a, uint64_t b)
{
    return later(a, b) - earlier(a, b);
}

/* Bounds what a peer or a broken clock says, so that sums cannot overflow. */
static uint64_t bounded(uint64_t time_ns)
{
    return earlier(time_ns, BLOCK_TIME_NS_MAX);
}

static void insert_sorted(uint64_t *values, size_t count, uint64_t value)
{
    for (; count > 0 && values[count - 1] > value; count--) {
        values[count] = values[count - 1];
    }
    values[count] = value;
}

/* How long the condition has held; 0 if it does not. */
static uint64_t spell_length(struct time_spell *spell, bool holds, uint64_t now_ns)
{
    if (!holds || !spell->active) {
        *spell = (struct time_spell){holds, now_ns};
    }
    return now_ns - spell->since_ns;
}

/* ---- what the nodes say ---- */

static struct time_source *source_of(struct ledger_time *t, uint64_t id)
{
    for (size_t i = 0; i < t->source_count; i++) {
        if (t->sources[i].member.id == id) {
            return &t->sources[i];
        }
    }
    return NULL;
}

void ledger_time_init(struct ledger_time *t, uint64_t self, const struct time_reading *reading)
{
    require(self != 0);
    *t = (struct ledger_time){.self = self,
                              .now_ns = reading->now_ns,
                              .clock_ns = bounded(reading->clock_ns),
                              .time_ns = reading->head_ns};
}

void ledger_time_members(struct ledger_time *t, const struct time_member *members, size_t count)
{
    struct time_source sources[NODES_MAX] = {0};
    require(count <= NODES_MAX);
    t->counted = 0;
    for (size_t i = 0; i < count; i++) {
        require(members[i].institution < NODES_MAX);
        const struct time_source *known = source_of(t, members[i].id);
        if (known != NULL) {
            sources[i] = *known;
        }
        sources[i].member = members[i];
        t->counted |= (uint32_t)members[i].votes << members[i].institution;
    }
    memcpy(t->sources, sources, count * sizeof *sources);
    t->source_count = count;
}

void ledger_time_hear_clock(struct ledger_time *t, uint64_t id, uint64_t clock_ns, uint64_t now_ns)
{
    struct time_source *s = source_of(t, id);
    if (s != NULL) {
        peer_clock_sample(&s->clock, bounded(clock_ns), now_ns);
        s->heard = true;
    }
}

void ledger_time_hear_report(struct ledger_time *t, uint64_t id, const struct time_report *report,
                             uint64_t now_ns)
{
    struct time_source *s = source_of(t, id);
    if (s != NULL) {
        ledger_time_hear_clock(t, id, report->clock_ns, now_ns);
        s->report = *report;
        s->reported_ns = now_ns;
        s->reports = true;
    }
}

void ledger_time_disconnect(struct ledger_time *t, uint64_t id)
{
    struct time_source *s = source_of(t, id);
    if (s != NULL) {
        peer_clock_interrupt(&s->clock);
        s->heard = false;
        s->reports = false;
    }
}

static bool is_reachable(const struct ledger_time *t, const struct time_source *s)
{
    return s->heard && t->now_ns - s->clock.arrived_ns <= TOLD_FRESH_NS;
}

/* A time of that source's report, as it has run on since; 0: none. */
static uint64_t carried(const struct ledger_time *t, const struct time_source *s, uint64_t time_ns)
{
    const bool valid = time_ns != 0 && s->reports && is_reachable(t, s);
    return valid ? bounded(time_ns) + (t->now_ns - s->reported_ns) : 0;
}

bool ledger_time_clock_of(const struct ledger_time *t, size_t source, uint64_t *ret_ns)
{
    require(source < t->source_count);
    const struct time_source *s = &t->sources[source];
    if (!is_reachable(t, s)) {
        return false;
    }
    *ret_ns = peer_clock_read(&s->clock, t->now_ns);
    return true;
}

bool ledger_time_reported_by(const struct ledger_time *t, size_t source, uint64_t *ret_ns)
{
    require(source < t->source_count);
    const struct time_source *s = &t->sources[source];
    if (!s->reports || !is_reachable(t, s)) {
        return false;
    }
    const uint64_t own_ns = t->agreed ? t->time_ns : 0;
    *ret_ns = s->member.id == t->self ? own_ns : carried(t, s, s->report.time_ns);
    return true;
}

/* The later of that source's agreed time and its officer's confirmation; 0: it has neither. */
static uint64_t vouched_by(const struct ledger_time *t, const struct time_source *s)
{
    return carried(t, s, later(s->report.time_ns, s->report.confirmed_ns));
}

struct time_report ledger_time_report(const struct ledger_time *t)
{
    const uint64_t age_ns = t->now_ns - t->confirmed_at_ns;
    const bool confirms = t->confirmed_ns != 0 && age_ns <= CLOCK_CONFIRMATION_NS;
    return (struct time_report){
        .clock_ns = t->clock_ns,
        .time_ns = t->agreed ? t->time_ns : 0,
        .confirmed_ns = confirms ? t->confirmed_ns + age_ns : 0,
    };
}

/* ---- counting institutions ---- */

static size_t counted_institutions(const struct ledger_time *t)
{
    return (size_t)__builtin_popcount(t->counted);
}

size_t ledger_time_majority(const struct ledger_time *t)
{
    return counted_institutions(t) / 2 + 1;
}

static bool hears_quorum(const struct ledger_time *t)
{
    size_t voters = 0;
    size_t heard = 0;
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        voters += s->member.votes;
        heard += s->member.votes && is_reachable(t, s);
    }
    return heard > voters / 2;
}

/* How many institutions' clocks must support a time: a majority. But if one institution runs most
 * voters, a quorum may have fewer. It must be able to start, so then all of them suffice. */
static size_t clocks_needed(const struct ledger_time *t)
{
    const size_t majority = ledger_time_majority(t);
    return !t->agreed && hears_quorum(t) ? earlier(t->verdict.count, majority) : majority;
}

/* How many institutions' clocks are within that distance of the time. */
static size_t clocks_near(const struct ledger_time *t, uint64_t time_ns, uint64_t within_ns)
{
    size_t count = 0;
    for (size_t i = 0; i < t->verdict.count; i++) {
        count += distance(t->verdict.clocks[i].clock_ns, time_ns) <= within_ns;
    }
    return count;
}

/* How many institutions' clocks are so far ahead of the time that they dispute it. */
static size_t clocks_disputing(const struct ledger_time *t, uint64_t time_ns)
{
    size_t count = 0;
    for (size_t i = 0; i < t->verdict.count; i++) {
        count += t->verdict.clocks[i].clock_ns > time_ns + CLOCK_DISPUTE_NS;
    }
    return count;
}

/* Each institution's greatest value in ascending order, without zeros. */
static size_t greatest_of_each(const struct ledger_time *t, const uint64_t values[NODES_MAX],
                               uint64_t ret[NODES_MAX])
{
    uint64_t greatest[NODES_MAX] = {0};
    size_t count = 0;
    for (size_t i = 0; i < t->source_count; i++) {
        const uint32_t institution = t->sources[i].member.institution;
        greatest[institution] = later(greatest[institution], values[i]);
    }
    for (uint32_t i = 0; t->counted >> i != 0; i++) {
        if ((t->counted >> i & 1) != 0 && greatest[i] != 0) {
            insert_sorted(ret, count++, greatest[i]);
        }
    }
    return count;
}

uint64_t ledger_time_reached(const struct ledger_time *t, const uint64_t values[NODES_MAX])
{
    uint64_t sorted[NODES_MAX];
    const size_t count = greatest_of_each(t, values, sorted);
    const size_t majority = ledger_time_majority(t);
    return count < majority ? 0 : sorted[count - majority];
}

static bool read_institution(const struct ledger_time *t, uint32_t institution,
                             struct institution_clock *ret)
{
    uint64_t clocks[NODES_MAX];
    uint64_t confirmed_ns = 0;
    size_t count = 0;
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        if (s->member.institution == institution && (s->objects || is_reachable(t, s))) {
            insert_sorted(clocks, count++, peer_clock_read(&s->clock, t->now_ns));
            confirmed_ns = later(confirmed_ns, carried(t, s, s->report.confirmed_ns));
        }
    }
    if (count > 0) {
        *ret = (struct institution_clock){institution, clocks[(count - 1) / 2], confirmed_ns};
    }
    return count > 0;
}

static void read_institutions(struct ledger_time *t)
{
    struct time_verdict *v = &t->verdict;
    struct institution_clock clock;
    v->count = 0;
    for (uint32_t i = 0; t->counted >> i != 0; i++) {
        if ((t->counted >> i & 1) == 0 || !read_institution(t, i, &clock)) {
            continue;
        }
        size_t at = v->count++;
        for (; at > 0 && v->clocks[at - 1].clock_ns > clock.clock_ns; at--) {
            v->clocks[at] = v->clocks[at - 1];
        }
        v->clocks[at] = clock;
    }
    v->median_ns = v->count == 0 ? t->clock_ns : v->clocks[(v->count - 1) / 2].clock_ns;
}

/* ---- corrections; each needs at least one institution's clock ---- */

static uint64_t lowest_clock(const struct ledger_time *t)
{
    return t->verdict.clocks[0].clock_ns;
}

static uint64_t highest_clock(const struct ledger_time *t)
{
    return t->verdict.clocks[t->verdict.count - 1].clock_ns;
}

/* This node's own clock is the most precise reading of a median that it agrees with. */
static uint64_t wanted_time(const struct ledger_time *t)
{
    const uint64_t median_ns = t->verdict.median_ns;
    return distance(t->clock_ns, median_ns) <= TOLERANCE_NS ? t->clock_ns : median_ns;
}

static void adopt_vouched(struct ledger_time *t)
{
    uint64_t vouched[NODES_MAX];
    for (size_t i = 0; i < t->source_count; i++) {
        vouched[i] = vouched_by(t, &t->sources[i]);
    }
    const uint64_t goal_ns = earlier(ledger_time_reached(t, vouched), highest_clock(t));
    /* Following smaller differences would make the nodes drive each other forward. */
    if (goal_ns > t->time_ns + TOLERANCE_NS && goal_ns < BLOCK_TIME_NS_MAX) {
        t->time_ns = goal_ns;
    }
}

/* As far towards the wanted time as no clock contradicts. Going below the last block would gain
 * nothing, and time would then stand still if the way forward became contested. */
static uint64_t unopposed_goal(const struct ledger_time *t, uint64_t head_ns)
{
    const uint64_t wanted_ns = wanted_time(t);
    if (wanted_ns >= t->time_ns) {
        const bool agreed = wanted_ns <= lowest_clock(t) + TOLERANCE_NS;
        const uint64_t goal_ns = agreed ? wanted_ns : later(t->time_ns, lowest_clock(t));
        return goal_ns < BLOCK_TIME_NS_MAX ? goal_ns : t->time_ns;
    }
    const bool agreed = wanted_ns + TOLERANCE_NS >= highest_clock(t);
    return earlier(t->time_ns, later(agreed ? wanted_ns : highest_clock(t), head_ns));
}

/* A node that reaches no majority itself, behind cut links, may follow one that does. */
static bool has_precedent(const struct ledger_time *t, uint64_t goal_ns)
{
    for (size_t i = 0; i < t->source_count && goal_ns > t->time_ns; i++) {
        const struct time_source *s = &t->sources[i];
        if (s->member.id != t->self && carried(t, s, s->report.time_ns) + SPREAD_NS >= goal_ns) {
            return true;
        }
    }
    return false;
}

static void step_unopposed(struct ledger_time *t, uint64_t head_ns)
{
    struct time_verdict *v = &t->verdict;
    const uint64_t goal_ns = unopposed_goal(t, head_ns);
    const bool supported = v->count >= clocks_needed(t) || has_precedent(t, goal_ns);
    const bool pending = supported && v->count < counted_institutions(t) &&
                         distance(goal_ns, t->time_ns) > TOLERANCE_NS;
    if (spell_length(&t->unopposed, pending, t->now_ns) < OBJECTION_WAIT_NS && pending) {
        v->waits = goal_ns > t->time_ns;
    } else if (supported) {
        t->time_ns = goal_ns;
        t->unopposed.active = false;
    }
}

/* Whether a majority says, by their clocks or by vouching, that it is not much later than this
 * node's ledger time. That it is earlier is no dispute, because the last block may be ahead. */
static bool is_backed(const struct ledger_time *t)
{
    uint64_t backs[NODES_MAX];
    for (size_t i = 0; i < t->source_count; i++) {
        const uint64_t vouched_ns = vouched_by(t, &t->sources[i]);
        backs[i] = vouched_ns != 0 && vouched_ns <= t->time_ns + CLOCK_DISPUTE_NS;
    }
    return t->verdict.count - clocks_disputing(t, t->time_ns) >= clocks_needed(t) ||
           ledger_time_reached(t, backs) != 0;
}

/* A node that was suspended has lost time without knowing. So its agreed time is believed only if
 * some clock shows it too, and no majority of clocks disputes it. */
static bool is_credible(const struct ledger_time *t, uint64_t time_ns)
{
    return time_ns <= t->clock_ns + CLOCK_SLOW_NS_MAX &&
           clocks_near(t, time_ns, CLOCK_DISPUTE_NS) > 0 &&
           clocks_disputing(t, time_ns) < ledger_time_majority(t);
}

/* The time that a node's clock shows in each of a majority of institutions; 0: there is none. One
 * node suffices for its institution, or one slow clock of four would stop two hosts. */
static uint64_t time_of_majority(const struct ledger_time *t)
{
    uint64_t clocks[NODES_MAX] = {0};
    uint64_t shows[NODES_MAX] = {0};
    for (size_t i = 0; i < t->source_count; i++) {
        if (!ledger_time_clock_of(t, i, &clocks[i])) {
            clocks[i] = 0;
        }
    }
    const uint64_t time_ns = ledger_time_reached(t, clocks);
    for (size_t i = 0; i < t->source_count; i++) {
        shows[i] = distance(clocks[i], time_ns) <= CLOCK_DISPUTE_NS;
    }
    return ledger_time_reached(t, shows) != 0 ? time_ns : 0;
}

/* What to believe without a majority's backing; 0: nothing. That is the latest credible time of a
 * peer. If no node has an agreed time, as after a shutdown, it is that of a majority's clocks. */
static uint64_t believed_time(const struct ledger_time *t)
{
    bool any_agreed = t->agreed;
    uint64_t believed_ns = 0;
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        const uint64_t time_ns = earlier(carried(t, s, s->report.time_ns), highest_clock(t));
        if (s->member.id == t->self || !s->member.votes || time_ns == 0) {
            continue;
        }
        any_agreed = true;
        if (is_credible(t, time_ns)) {
            believed_ns = later(believed_ns, time_ns);
        }
    }
    if (any_agreed) {
        return believed_ns;
    }
    const uint64_t shown_ns = time_of_majority(t);
    return shown_ns <= t->time_ns + CLOCK_SLOW_NS_MAX ? shown_ns : 0;
}

static void seek_agreement(struct ledger_time *t)
{
    const bool backed = is_backed(t);
    const uint64_t believed_ns = backed ? 0 : believed_time(t);
    const bool believes = believed_ns != 0 && believed_ns < BLOCK_TIME_NS_MAX;
    /* A node that knows better may be just connecting. */
    if (spell_length(&t->unbacked, believes, t->now_ns) >= OBJECTION_WAIT_NS) {
        if (believed_ns > t->time_ns + TOLERANCE_NS) {
            t->time_ns = believed_ns;
        }
        t->agreed = true;
    } else if (backed) {
        t->agreed = true;
    }
}

/* While one clock is wrong for months, the monotonic clock's drift must not add up. */
static void slew(struct ledger_time *t, uint64_t elapsed_ns)
{
    const uint64_t wanted_ns = wanted_time(t);
    const uint64_t off_ns = distance(wanted_ns, t->time_ns);
    if (clocks_near(t, wanted_ns, TOLERANCE_NS) >= ledger_time_majority(t) && off_ns <= SPREAD_NS) {
        const uint64_t by_ns = earlier(off_ns, elapsed_ns / SLEW_DIVISOR);
        t->time_ns = wanted_ns > t->time_ns ? t->time_ns + by_ns : t->time_ns - by_ns;
    }
}

bool ledger_time_is_ahead(const struct ledger_time *t, const struct institution_clock *clock)
{
    return clock->clock_ns > t->time_ns + SPREAD_NS;
}

/* An objection outlives its node's connection. Otherwise restarting the one node with the right
 * clock, which the other clocks make look wrong, would release the step. That holds only
 * if one of the two has an agreed time: two nodes that start would not miss the third either. */
static void note_objections(struct ledger_time *t)
{
    struct time_verdict *v = &t->verdict;
    const struct institution_clock *upper = &v->clocks[v->count / 2];
    const bool forward = ledger_time_is_ahead(t, upper);
    const bool backward = v->median_ns + SPREAD_NS < t->time_ns;
    (void)spell_length(&t->contested, forward || backward, t->now_ns);
    for (size_t i = 0; i < t->source_count; i++) {
        struct time_source *s = &t->sources[i];
        const uint64_t clock_ns = peer_clock_read(&s->clock, t->now_ns);
        const bool opposes = (forward && clock_ns <= t->time_ns + SPREAD_NS) ||
                             (backward && clock_ns + SPREAD_NS >= t->time_ns);
        if (!t->contested.active) {
            s->objects = false;
        } else if (is_reachable(t, s)) {
            s->objects = opposes && (t->agreed || vouched_by(t, s) != 0) &&
                         s->clock.arrived_ns >= t->contested.since_ns + OBJECTION_AFTER_NS;
        }
    }
    if (forward && v->count >= ledger_time_majority(t)) {
        v->held_ns = upper->clock_ns - t->time_ns;
    }
}

/* ---- the verdict ---- */

/* The ledger time that a majority of the reachable institutions has. A peer that has just connected
 * agrees until it reports. A node without an agreed time follows none, but still counts as
 * reachable. */
static uint64_t followed_time(const struct ledger_time *t)
{
    uint64_t times[NODES_MAX];
    uint64_t sorted[NODES_MAX];
    for (size_t i = 0; i < t->source_count; i++) {
        if (ledger_time_reported_by(t, i, &times[i])) {
            times[i] = later(times[i], 1);
        } else {
            times[i] = is_reachable(t, &t->sources[i]) ? t->time_ns : 0;
        }
    }
    const size_t count = greatest_of_each(t, times, sorted);
    return count == 0 ? t->time_ns : sorted[count - earlier(count, ledger_time_majority(t))];
}

/* Whether a peer's agreed time is much later, and no majority speaks for this node's. */
static bool is_overtaken(const struct ledger_time *t)
{
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        if (s->member.votes && carried(t, s, s->report.time_ns) > t->time_ns + CLOCK_DISPUTE_NS) {
            return !is_backed(t);
        }
    }
    return false;
}

/* Followers refuse what they cannot justify, so a leader stays with the majority's ledger time. If
 * it knows that time to be far behind, it stamps nothing. */
static void decide_stamp(struct ledger_time *t)
{
    struct time_verdict *v = &t->verdict;
    v->stamp_ns = earlier(t->time_ns, followed_time(t) + CLOCK_LEAD_NS_MAX);
    const bool unfollowed = v->stamp_ns < t->time_ns;
    if (spell_length(&t->unfollowed, unfollowed, t->now_ns) < FOLLOWERS_WAIT_NS && unfollowed) {
        v->waits = true;
    }
    /* Ledger time is ahead of all clocks while it waits at the last block. */
    const uint64_t present_ns = v->count == 0 ? t->time_ns : earlier(t->time_ns, highest_clock(t));
    const bool disputed =
        !t->agreed || is_overtaken(t) || v->stamp_ns + CLOCK_DISPUTE_NS < present_ns;
    v->waits = v->waits || disputed;
    v->refuses =
        spell_length(&t->disputed, disputed && hears_quorum(t), t->now_ns) >= REFUSE_AFTER_NS;
}

/* Beyond its own ledger time, a follower accepts what was its time a moment ago, since blocks may
 * be under way; what no clock contradicts; and what a majority reports. The last block is no
 * reason, or a leader could add up small leads. */
static void decide_justified(struct ledger_time *t)
{
    struct time_verdict *v = &t->verdict;
    uint64_t times[NODES_MAX];
    if (t->time_ns >= t->peak_ns || t->now_ns - t->peak_at_ns > TOLD_FRESH_NS) {
        t->peak_ns = t->time_ns;
        t->peak_at_ns = t->now_ns;
    }
    for (size_t i = 0; i < t->source_count; i++) {
        if (!ledger_time_reported_by(t, i, &times[i])) {
            times[i] = 0;
        }
    }
    const uint64_t unopposed_ns = v->count == 0 ? t->clock_ns : lowest_clock(t);
    v->justified_ns = later(later(t->peak_ns, unopposed_ns), ledger_time_reached(t, times));
}

void ledger_time_advance(struct ledger_time *t, const struct time_reading *reading)
{
    struct time_verdict *v = &t->verdict;
    require(reading->now_ns >= t->now_ns);
    const uint64_t elapsed_ns = reading->now_ns - t->now_ns;
    const uint64_t paced_ns = t->time_ns + elapsed_ns;
    const uint64_t paced_clock_ns = t->clock_ns + elapsed_ns;
    const bool had_agreed = t->agreed;
    t->now_ns = reading->now_ns;
    t->clock_ns = bounded(reading->clock_ns);
    t->time_ns = later(paced_ns, reading->resuming ? reading->head_ns : 0);

    const struct time_report own = ledger_time_report(t);
    ledger_time_disconnect(t, t->self); /* its own readings are never delayed */
    ledger_time_hear_report(t, t->self, &own, t->now_ns);
    read_institutions(t);
    v->waits = false;
    v->held_ns = 0;
    if (v->count > 0) {
        adopt_vouched(t);
        step_unopposed(t, reading->head_ns);
        seek_agreement(t);
        slew(t, elapsed_ns);
        note_objections(t);
    }
    if (t->agreed && own.confirmed_ns <= t->time_ns + TOLERANCE_NS) {
        t->confirmed_ns = 0; /* it serves for one step */
    }
    decide_stamp(t);
    decide_justified(t);
    v->stepped = t->agreed != had_agreed || distance(t->time_ns, paced_ns) > TOLERANCE_NS ||
                 distance(t->clock_ns, paced_clock_ns) > TOLERANCE_NS;
    require(v->stamp_ns <= v->justified_ns);
}

bool ledger_time_confirm(struct ledger_time *t, uint64_t said_ns)
{
    const struct institution_clock *nearest = NULL;
    for (size_t i = 0; i < t->verdict.count; i++) {
        const struct institution_clock *c = &t->verdict.clocks[i];
        if ((!t->agreed || ledger_time_is_ahead(t, c)) &&
            (nearest == NULL ||
             distance(c->clock_ns, said_ns) < distance(nearest->clock_ns, said_ns))) {
            nearest = c;
        }
    }
    if (nearest == NULL || distance(nearest->clock_ns, said_ns) > CLOCK_CONFIRM_WINDOW_NS) {
        return false;
    }
    t->confirmed_ns = nearest->clock_ns;
    t->confirmed_at_ns = t->now_ns;
    return true;
}
