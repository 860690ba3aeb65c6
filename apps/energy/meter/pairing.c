#include "apps/energy/meter/pairing.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

enum { ROUNDING_MWH = 1000 }; /* operators round each figure to 0.001 kWh */

enum misfit {
    MISFIT_NO_READING,
    MISFIT_OTHER_STEP,
    MISFIT_REST_EXCEEDS,
    MISFIT_DISAGREES,
    MISFIT_SHARE_EXCEEDS, /* the share is passed on, so its user can tell whether it matters */
    MISFITS,
};

static const char *const MISFIT_TEXTS[MISFITS] = {
    [MISFIT_NO_READING] = "there is no reading for them; add the file with the metered energy",
    [MISFIT_OTHER_STEP] = "their step is not that of the readings; ask for both with the same step",
    [MISFIT_REST_EXCEEDS] = "the rest or surplus is more than was metered; ask the grid operator",
    [MISFIT_DISAGREES] = "two statements of them disagree; remove the wrong file or rows",
    [MISFIT_SHARE_EXCEEDS] = "they are more than was metered; ask the grid operator",
};

/* The latest statement of one amount. */
struct statement {
    struct record record;
    bool contradicted;
};

/* The share in the quarter-hours [quarter, until). Only a split one has more than the first. */
struct share {
    uint32_t quarter, until;
    int64_t first_mwh, later_mwh;
};

struct paired_point {
    struct statement shared, rest;
    struct share share;
    struct {
        uint64_t count;
        uint32_t first_quarter;
    } misfits[MISFITS];
};

struct pairing {
    struct take *take;
    const uint16_t *rank;
    struct check *check;
    struct paired_point *points; /* owned; by rank */
    struct record next;
    bool has_next;
};

struct pairing *pairing_new(struct take *t, const uint16_t *rank, struct check *c)
{
    struct pairing *p = mem_new(1, sizeof *p);
    *p = (struct pairing){.take = t, .rank = rank, .check = c};
    p->points = mem_new(c->count + 1, sizeof *p->points);
    pairing_rewind(p);
    return p;
}

void pairing_free(struct pairing *p)
{
    if (p != NULL) {
        free(p->points);
        free(p);
    }
}

static void advance(struct pairing *p)
{
    p->has_next = sorter_next(p->take->shares, &p->next);
    if (p->has_next) {
        p->next.point = p->rank[p->next.point];
    }
}

void pairing_rewind(struct pairing *p)
{
    memset(p->points, 0, p->check->count * sizeof *p->points);
    sorter_rewind(p->take->shares);
    advance(p);
}

static void note_misfit(struct pairing *p, const struct record *r, enum misfit kind)
{
    struct paired_point *point = &p->points[r->point];
    if (point->misfits[kind].count++ == 0) {
        point->misfits[kind].first_quarter = r->quarter;
    }
}

/* ---- statements ---- */

/* A delivery of readings with their shares is replaced as a whole. One of shares alone is not: its
 * readings may have been written a moment later. */
static bool is_replaced(const struct take *t, const struct record *statement,
                        const struct record *reading)
{
    return t->files[statement->file].has_readings && take_is_later(t, reading, statement);
}

static bool steps_differ(const struct record *a, const struct record *b)
{
    return a->length != 0 && b->length != 0 && a->length != b->length;
}

static void keep_latest(const struct take *t, struct statement *kept, const struct record *other)
{
    if (kept->record.quarter != other->quarter || take_is_later(t, other, &kept->record)) {
        *kept = (struct statement){.record = *other};
    } else if (!take_is_later(t, &kept->record, other)) {
        kept->contradicted |= llabs(kept->record.mwh - other->mwh) > ROUNDING_MWH;
        kept->record = *other;
    }
}

/* reading is NULL if the point has none in the statement's quarter-hour. */
static void add_statement(struct pairing *p, const struct record *statement,
                          const struct record *reading)
{
    struct paired_point *point = &p->points[statement->point];
    require(statement->amount != METER_METERED);
    if (reading == NULL) {
        if (statement->mwh > 0) { /* reports fill the days before a membership with zeros */
            note_misfit(p, statement, MISFIT_NO_READING);
        }
    } else if (is_replaced(p->take, statement, reading)) {
        return;
    } else if (steps_differ(statement, reading)) {
        note_misfit(p, statement, MISFIT_OTHER_STEP);
    } else {
        keep_latest(p->take, statement->amount == METER_SHARED ? &point->shared : &point->rest,
                    statement);
    }
}

/* ---- shares ---- */

static void settle_share(struct pairing *p, const struct record *reading)
{
    struct paired_point *point = &p->points[reading->point];
    const bool has_shared = point->shared.record.quarter == reading->quarter;
    const bool has_rest = point->rest.record.quarter == reading->quarter;
    if (!has_shared && !has_rest) {
        return;
    }
    const int64_t by_rest = reading->mwh - point->rest.record.mwh;
    const int64_t mwh = has_shared ? point->shared.record.mwh : by_rest;
    /* The reading, the share and the rest are each rounded. */
    if ((has_shared && point->shared.contradicted) ||
        (has_rest && (point->rest.contradicted || llabs(mwh - by_rest) > 2 * ROUNDING_MWH))) {
        note_misfit(p, reading, MISFIT_DISAGREES);
        return;
    }
    if (mwh < -ROUNDING_MWH) {
        note_misfit(p, reading, MISFIT_REST_EXCEEDS);
        return;
    }
    if (mwh > reading->mwh + ROUNDING_MWH) {
        note_misfit(p, reading, MISFIT_SHARE_EXCEEDS);
    }
    point->share = (struct share){.quarter = reading->quarter,
                                  .until = (uint32_t)reading->quarter + 1,
                                  .first_mwh = mwh < 0 ? 0 : mwh};
}

static int compare_points(const void *a, const void *b)
{
    return ((const struct record *)a)->point - ((const struct record *)b)->point;
}

void pairing_slot(struct pairing *p, const struct record *readings, size_t count)
{
    require(count > 0);
    for (; p->has_next && p->next.quarter < readings[0].quarter; advance(p)) {
        add_statement(p, &p->next, NULL);
    }
    for (; p->has_next && p->next.quarter == readings[0].quarter; advance(p)) {
        add_statement(p, &p->next,
                      bsearch(&p->next, readings, count, sizeof *readings, compare_points));
    }
    for (size_t i = 0; i < count; i++) {
        settle_share(p, &readings[i]);
    }
}

void pairing_split(struct pairing *p, const struct record *reading, uint32_t parts, uint32_t apart)
{
    struct share *share = &p->points[reading->point].share;
    require(parts > 0);
    if (share->quarter == reading->quarter) {
        share->until = share->quarter + parts * apart;
        share->later_mwh = share->first_mwh / parts;
        share->first_mwh -= share->later_mwh * (parts - 1);
    }
}

bool pairing_share(const struct pairing *p, const struct record *reading, int64_t *ret_mwh)
{
    const struct share *share = &p->points[reading->point].share;
    if (reading->quarter < share->quarter || reading->quarter >= share->until) {
        return false;
    }
    *ret_mwh = reading->quarter == share->quarter ? share->first_mwh : share->later_mwh;
    return true;
}

/* ---- misfits ---- */

static void report_point(struct pairing *p, const struct paired_point *paired,
                         struct meter_point *point)
{
    for (size_t kind = 0; kind < MISFITS; kind++) {
        const uint64_t count = paired->misfits[kind].count;
        char time[20];
        if (count == 0) {
            continue;
        }
        check_time(p->check, (int64_t)paired->misfits[kind].first_quarter * METER_QUARTER_S, time);
        find_warning(p->check->findings, NULL, bytes_text(point->name),
                     "%llu shares, the first at %s, do not fit: %s", (unsigned long long)count,
                     time, MISFIT_TEXTS[kind]);
        point->unusable_shares += kind == MISFIT_SHARE_EXCEEDS ? 0 : count;
    }
}

void pairing_report(struct pairing *p)
{
    for (; p->has_next; advance(p)) {
        add_statement(p, &p->next, NULL);
    }
    for (size_t i = 0; i < p->check->count; i++) {
        report_point(p, &p->points[i], p->check->points[i].point);
    }
}
