#include "rules/model/zones.h"

enum { MINUTE_S = 60, DAY_S = 86400, LAST_WEEK = 5 };

struct change {
    uint32_t at_s;
    int16_t offset_min; /* from then on */
};

/* On the nth such weekday of a month, like Mm.w.d in a POSIX TZ string. */
struct yearly_change {
    uint8_t month;
    uint8_t week;    /* 1 to 4, or LAST_WEEK */
    uint8_t weekday; /* Sunday is 0 */
    int16_t utc_min; /* after 00:00 UTC of that day; may fall on another day */
    int16_t offset_min;
};

struct history {
    uint16_t first, count;          /* in CHANGES */
    struct yearly_change yearly[2]; /* after the last of those, by month; month 0: none */
};

#include "rules/model/zone_table.inc"

const struct named_zone *zones_at(size_t index)
{
    return index < sizeof ZONES / sizeof *ZONES ? &ZONES[index] : NULL;
}

const struct named_zone *zones_find(struct bytes name)
{
    for (size_t low = 0, high = sizeof ZONES / sizeof *ZONES; low < high;) {
        const size_t middle = (low + high) / 2;
        const int order = bytes_compare(name, bytes_text(ZONES[middle].name));
        if (order == 0) {
            return &ZONES[middle];
        }
        low = order > 0 ? middle + 1 : low;
        high = order < 0 ? middle : high;
    }
    return NULL;
}

const char *civil_zones_text(uint32_t level)
{
    if (level >= 3) {
        return "UTC, +hh:mm, -hh:mm, and the IANA names: Europe/Vienna, America/New_York, ...";
    }
    if (level == 2) {
        return "UTC, +hh:mm, -hh:mm, and those of the European summer time by their English names: "
               "Europe/Paris, Europe/Vienna, Europe/Lisbon, ...";
    }
    return "UTC, +hh:mm, -hh:mm, Europe/Paris, Amsterdam, Brussels, Berlin, Madrid, Rome";
}

uint32_t civil_zone_level(struct bytes text)
{
    return zones_find(text) == NULL ? 1 : zones_find(text)->level;
}

static int64_t yearly_instant(const struct yearly_change *y, int32_t year)
{
    const bool last = y->week == LAST_WEEK; /* the seven days before the next month */
    int32_t day = 0;
    const enum num_end made = civil_day_make((struct civil_date){year, y->month + last, 1}, &day);
    require(made == NUM_OK);
    day += last ? -7 : 7 * (y->week - 1);
    day += (y->weekday + 7 - civil_day_weekday(day)) % 7;
    return (int64_t)day * DAY_S + (int64_t)y->utc_min * MINUTE_S;
}

int32_t zones_offset(uint16_t history, int64_t seconds)
{
    require(history >= 1 && history <= sizeof HISTORIES / sizeof *HISTORIES);
    const struct history *h = &HISTORIES[history - 1];
    const struct change *first = &CHANGES[h->first];
    const struct change *c = first + h->count - 1;
    if (seconds >= c->at_s && h->yearly[0].month != 0) {
        const int64_t day = seconds > CIVIL_SECONDS_MAX ? CIVIL_DAY_MAX : seconds / DAY_S;
        const int32_t year = civil_day_split((int32_t)day).year;
        const bool between = seconds >= yearly_instant(&h->yearly[0], year) &&
                             seconds < yearly_instant(&h->yearly[1], year);
        return h->yearly[between ? 0 : 1].offset_min * MINUTE_S;
    }
    while (c > first && seconds < c->at_s) {
        c--;
    }
    return c->offset_min * MINUTE_S;
}
