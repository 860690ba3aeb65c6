#include "apps/energy/meter/clock.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"

enum {
    MINUTE_S = 60,
    HOUR_MINUTES = 60,
    QUARTER_S = 900,
    HOUR_S = 3600,
    DAY_S = 86400,
    WORDS_MORE = 64,
    LONG_GAP = 4,
    DISTANCES_SURE = 4, /* fewer equal ones may come from missing rows */
};

void clock_done(struct clock_rows *c)
{
    free(c->bits);
    free(c->nights);
    *c = (struct clock_rows){0};
}

/* ---- the bits ---- */

/* Room for the bit of a quarter-hour; grows to both sides. */
static void make_room(struct clock_rows *c, int64_t quarter)
{
    int64_t word = quarter / 64 - (quarter % 64 < 0);
    int64_t first = c->words == 0 ? word : c->begin / 64;
    int64_t from = word < first ? word - WORDS_MORE : first;
    int64_t until = first + (int64_t)c->words;
    if (word >= until) {
        until = word + WORDS_MORE;
    }
    if (c->words > 0 && from == first && until == first + (int64_t)c->words) {
        return;
    }
    uint64_t *bits = mem_new((size_t)(until - from), sizeof *bits);
    if (c->words > 0) {
        memcpy(bits + (first - from), c->bits, c->words * sizeof *bits);
    }
    free(c->bits);
    c->bits = bits;
    c->begin = from * 64;
    c->words = (size_t)(until - from);
}

static bool bit_at(const struct clock_rows *c, int64_t quarter)
{
    int64_t at = quarter - c->begin;
    return at >= 0 && at < (int64_t)c->words * 64 && (c->bits[at / 64] >> (at % 64) & 1) != 0;
}

/* The distance to the next row before (-1) or behind (+1), at most LONG_GAP + 1 quarter-hours; 0:
 * there is none so near. */
static int64_t distance(const struct clock_rows *c, int64_t quarter, int64_t way)
{
    for (int64_t i = 1; i <= LONG_GAP; i++) {
        if (bit_at(c, quarter + way * i)) {
            return i;
        }
    }
    return 0;
}

bool clock_has(const struct clock_rows *c, int64_t s)
{
    return s % QUARTER_S == 0 && bit_at(c, s / QUARTER_S);
}

/* ---- seeing ---- */

/* Whether a local time is in the hour that is there twice, or closes it. */
static bool doubled(int64_t s, struct civil_zone zone, int64_t *ret_hour_s)
{
    int64_t utc;
    bool inside = zone_instant(zone, s, &utc) == ZONE_TWICE;
    bool closes = !inside && s % HOUR_S == 0 && zone_instant(zone, s - 1, &utc) == ZONE_TWICE;
    *ret_hour_s = closes ? s - HOUR_S : s - s % HOUR_S;
    return (inside || closes) && s % MINUTE_S == 0;
}

/* A few zones repeat 30 minutes, two hours, or the hour from 02:45. Their files need offsets. */
static bool repeats_one_hour(struct civil_zone zone, int64_t hour_s)
{
    int64_t utc;
    return zone_instant(zone, hour_s - 1, &utc) == ZONE_ONCE &&
           zone_instant(zone, hour_s, &utc) == ZONE_TWICE &&
           zone_local(zone, utc + HOUR_S) == hour_s;
}

static struct night *find_night(struct clock_rows *c, int64_t hour_s, bool make)
{
    for (size_t i = c->night_count; i-- > 0;) {
        if (c->nights[i].hour_s == hour_s) {
            return &c->nights[i];
        }
    }
    if (!make) {
        return NULL;
    }
    c->nights = mem_resize(c->nights, c->night_count + 1, sizeof *c->nights);
    c->nights[c->night_count] = (struct night){.hour_s = hour_s};
    return &c->nights[c->night_count++];
}

void clock_see(struct clock_rows *c, int64_t s, bool local, struct civil_zone zone)
{
    int64_t hour_s;
    const int64_t before_s = c->last_s;
    const int64_t apart_s = llabs(s - before_s);
    if (c->words > 0) {
        c->forward += s > before_s;
        c->backward += s < before_s;
        if (apart_s > 0 && apart_s < QUARTER_S && apart_s % MINUTE_S == 0) {
            c->near[apart_s / MINUTE_S]++;
        }
    }
    c->last_s = s;
    if (s < 0 || s % MINUTE_S != 0 || s / DAY_S > CIVIL_DAY_MAX / 2) {
        return; /* told when the row is read */
    }
    const int64_t quarter = s / QUARTER_S;
    make_room(c, quarter);
    if (s % QUARTER_S == 0) {
        c->bits[(quarter - c->begin) / 64] |= UINT64_C(1) << (quarter - c->begin) % 64;
    }
    if (local && doubled(s, zone, &hour_s)) {
        struct night *n = find_night(c, hour_s, true);
        /* Other hours between them: the rows are in no order that tells which hour came first. */
        bool apart = n->count > 0 && (before_s < hour_s || before_s > hour_s + HOUR_S);
        n->unclear =
            n->unclear || apart || n->count == NIGHT_STAMPS_MAX || !repeats_one_hour(zone, hour_s);
        if (!n->unclear) {
            n->stamps[n->count++] = (uint8_t)((s - hour_s) / MINUTE_S);
        }
    }
}

/* ---- the night ---- */

/* The clock steps back once: summer time before, winter time after. */
static bool settle_runs(struct night *n, const uint8_t *order, size_t count)
{
    size_t drop = 0;
    for (size_t i = 1; i < count; i++) {
        if (n->stamps[order[i]] <= n->stamps[order[i - 1]]) {
            if (drop > 0 || n->stamps[order[i]] == n->stamps[order[i - 1]]) {
                return false;
            }
            drop = i;
        }
    }
    for (size_t i = drop; i < count && drop > 0; i++) {
        n->later[order[i]] = true;
    }
    return drop > 0;
}

/* Every time stands twice: the first is of summer time. Of ends, 02:00 or 03:00 stands once. */
static bool settle_pairs(struct night *n, const uint8_t *order, size_t count, bool ends)
{
    size_t times[HOUR_MINUTES + 1] = {0};
    bool others = false;
    for (size_t i = 0; i < count; i++) {
        uint8_t stamp = n->stamps[order[i]];
        if (i > 0 && stamp < n->stamps[order[i - 1]]) {
            return false;
        }
        if (++times[stamp] == 2) {
            n->later[order[i]] = true;
        }
    }
    for (size_t stamp = 1; stamp < HOUR_MINUTES; stamp++) {
        others = others || times[stamp] > 0;
        if (times[stamp] != 0 && times[stamp] != 2) {
            return false;
        }
    }
    if (!ends) {
        return times[0] == 0 || times[0] == 2;
    }
    for (size_t i = 0; i < count; i++) {
        if (n->stamps[order[i]] == HOUR_MINUTES && times[HOUR_MINUTES] == 1) {
            n->later[order[i]] = true;
        }
    }
    return times[0] <= 2 && times[HOUR_MINUTES] <= 2 &&
           (times[0] == 2 || times[HOUR_MINUTES] == 2 || (!others && times[0] == 0));
}

static bool settle_night(struct night *n, bool ends, bool backward)
{
    uint8_t order[NIGHT_STAMPS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < n->count; i++) {
        size_t at = backward ? n->count - 1 - i : i;
        if (ends || n->stamps[at] < HOUR_MINUTES) {
            order[count++] = (uint8_t)at;
        }
    }
    memset(n->later, 0, sizeof n->later);
    if (n->unclear || count == 0 || settle_runs(n, order, count)) {
        return !n->unclear;
    }
    memset(n->later, 0, sizeof n->later);
    /* Sorted backwards, nobody knows which of a pair was put first. */
    bool pairs = settle_pairs(n, order, count, ends);
    return pairs && (!backward || count == 1);
}

bool clock_settle(struct clock_rows *c, bool ends, int64_t *ret_s)
{
    bool good = true;
    for (size_t i = 0; i < c->night_count; i++) {
        c->nights[i].next = 0;
        if (!settle_night(&c->nights[i], ends, c->backward > c->forward) && good) {
            *ret_s = c->nights[i].hour_s;
            good = false;
        }
    }
    return good;
}

bool clock_later(struct clock_rows *c, int64_t s, struct civil_zone zone)
{
    int64_t hour_s;
    struct night *n = doubled(s, zone, &hour_s) ? find_night(c, hour_s, false) : NULL;
    if (n == NULL || n->next >= n->count) {
        return false;
    }
    return n->later[n->next++];
}

/* ---- steps and days ---- */

static int64_t usual(int64_t quarters)
{
    return quarters == 1 || quarters == 2 || quarters == 4 ? quarters : 0;
}

int64_t clock_step(const struct clock_rows *c, int64_t s, bool ends)
{
    int64_t way = ends ? -1 : 1; /* where the slot lies, seen from its stamp */
    int64_t quarter = s / QUARTER_S;
    int64_t own = distance(c, quarter, way);
    int64_t other = distance(c, quarter, -way);
    if (own == 0 && other == 0) { /* hours beside the one that is missing in March */
        int64_t leap = quarter - way * 2 * LONG_GAP;
        other = bit_at(c, leap) ? distance(c, leap, -way) : 0;
    }
    if (own == 0) {
        return usual(other) * QUARTER_S; /* the first row takes the next one's step */
    }
    /* One longer distance between equal ones is a missing row. */
    int64_t before = distance(c, quarter + way * own, way);
    if (other > 0 && own > other && (before == other || usual(own) == 0)) {
        return usual(other) * QUARTER_S;
    }
    return usual(own) * QUARTER_S;
}

int64_t clock_apart(const struct clock_rows *c)
{
    int64_t last = -1;
    int64_t apart = 0;
    size_t rows = 0;
    for (int64_t i = 0; i < (int64_t)c->words * 64; i++) {
        if ((c->bits[i / 64] >> (i % 64) & 1) == 0) {
            continue;
        }
        if (rows > 1 && i - last != apart) {
            return 0;
        }
        apart = rows > 0 ? i - last : 0;
        last = i;
        rows++;
    }
    return rows < 3 ? 0 : apart * QUARTER_S;
}

int64_t clock_common_step(const struct clock_rows *c)
{
    uint64_t counts[LONG_GAP + 1] = {0}; /* by distance */
    uint64_t all = 0;
    int64_t last = INT64_MIN / 2;
    for (int64_t i = 0; i < (int64_t)c->words * 64; i++) {
        if ((c->bits[i / 64] >> (i % 64) & 1) != 0) {
            if (i - last <= LONG_GAP) {
                counts[i - last]++;
                all++;
            }
            last = i;
        }
    }
    for (int64_t step = 1; step <= LONG_GAP; step *= 2) {
        if (counts[step] > all / 2) {
            return step * QUARTER_S;
        }
    }
    return 0;
}

int64_t clock_short_step(const struct clock_rows *c)
{
    for (int64_t minutes = 1; minutes < QUARTER_S / MINUTE_S; minutes++) {
        /* A single distance may be a mistyped time. */
        if (c->near[minutes] > 1 && c->near[minutes] > (c->forward + c->backward) / 2) {
            return minutes * MINUTE_S;
        }
    }
    return 0;
}

bool clock_repeats(const struct clock_rows *c, int64_t s, int64_t step_s)
{
    const int64_t step = step_s / QUARTER_S;
    int count = 0;
    for (int64_t way = -1; way <= 1; way += 2) {
        int64_t quarter = s / QUARTER_S;
        while (count < DISTANCES_SURE && distance(c, quarter, way) == step) {
            quarter += way * step;
            count++;
        }
    }
    return count == DISTANCES_SURE;
}

bool clock_is_regular(const struct clock_rows *c, int64_t step_s)
{
    uint64_t rows = 0;
    uint64_t steps = 0;
    for (int64_t quarter = c->begin; quarter < c->begin + (int64_t)c->words * 64; quarter++) {
        if (bit_at(c, quarter)) {
            rows++;
            steps += distance(c, quarter, 1) * QUARTER_S == step_s;
        }
    }
    return steps >= DISTANCES_SURE && steps > rows / 2;
}

/* Whether all quarter-hours [from, until) that the step asks for are there. A local hour that the
 * clock leaps over is not asked for. */
static bool all_there(const struct clock_rows *c, int64_t from_s, int64_t until_s, int64_t step_s,
                      struct civil_zone zone, bool local)
{
    for (int64_t s = from_s; s < until_s; s += step_s) {
        int64_t utc;
        if (!clock_has(c, s) && (!local || zone_instant(zone, s, &utc) != ZONE_NEVER)) {
            return false;
        }
    }
    return true;
}

void clock_days(const struct clock_rows *c, int64_t step_s, struct civil_zone zone, bool local,
                uint64_t *ret_starts, uint64_t *ret_ends)
{
    int64_t begin_s = c->begin * QUARTER_S;
    int64_t end_s = begin_s + (int64_t)c->words * 64 * QUARTER_S;
    require(step_s > 0);
    for (int64_t day = begin_s / DAY_S - 1; c->words > 0 && day * DAY_S < end_s + DAY_S; day++) {
        int64_t from = day * DAY_S;
        int64_t until = from + DAY_S;
        if (!local) {
            (void)zone_instant(zone, from, &from);
            (void)zone_instant(zone, until, &until);
        }
        *ret_starts += all_there(c, from, until, step_s, zone, local);
        *ret_ends += all_there(c, from + step_s, until + step_s, step_s, zone, local);
    }
}

bool clock_instant(struct clock_rows *c, int64_t local_s, bool ends, struct civil_zone zone,
                   int64_t *ret_s)
{
    int64_t other;
    const bool later = clock_later(c, local_s, zone);
    switch (zone_instant(zone, local_s, ret_s)) {
    case ZONE_TWICE:
        *ret_s += later ? HOUR_S : 0;
        return true;
    case ZONE_NEVER:
        /* The end of the last quarter-hour before the leap may be written 02:00. */
        return ends && zone_instant(zone, local_s - 1, &other) != ZONE_NEVER;
    case ZONE_ONCE:
        break;
    }
    if (!ends || local_s % HOUR_S != 0) {
        return true;
    }
    /* 03:00 in October closes both hours; in March, beside 02:00, the one that is not there. */
    const enum zone_times before = zone_instant(zone, local_s - 1, &other);
    *ret_s -= before == ZONE_TWICE && !later ? HOUR_S : 0;
    return before != ZONE_NEVER || !clock_has(c, local_s - HOUR_S);
}
