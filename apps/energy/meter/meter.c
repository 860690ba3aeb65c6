#include "apps/energy/meter/meter.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/meter/check.h"
#include "apps/energy/meter/file.h"
#include "apps/energy/meter/pairing.h"
#include "apps/energy/meter/short_steps.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"

enum { TWICE_TOLD_MAX = 20 };

struct meter {
    struct meter_options options;
    const char *const *files;
    size_t file_count;
    struct findings findings;
    struct take take;
    struct check check;
    struct meter_point *points; /* owned; by name, then side */
    size_t point_count;
    uint16_t *rank; /* owned; of each of take's points, its index here */
    /* The slot being given. */
    struct record *slot; /* owned */
    size_t slot_count, slot_next;
    struct record ahead; /* the first record of the next one */
    bool has_ahead;
    struct pairing *pairing; /* owned */
    /* Parts of longer steps that belong to later slots. */
    struct record *parts; /* owned */
    size_t part_count;
    uint64_t corrected;
    struct take_wanted twice[TWICE_TOLD_MAX];
    size_t twice_count;
};

err meter_options_check(const struct meter_options *o, struct errtext *reterr)
{
    struct civil_zone zone;
    if (o->unit != NULL && unit_read(bytes_text(o->unit)) == NULL) {
        return err_fail(reterr, ERR_INVALID, "--unit %s: one of Wh, kWh, MWh, W, kW, MW", o->unit);
    }
    if (o->zone != NULL && !zone_find(o->zone, &zone)) {
        return err_fail(reterr, ERR_INVALID,
                        "--zone %s: an IANA zone like Europe/Paris, UTC, or an offset like "
                        "+01:00",
                        o->zone);
    }
    if (o->step_s != 0 && !take_is_short_step(o->step_s) && !take_is_slot_step(o->step_s)) {
        return err_fail(reterr, ERR_INVALID, "--step: 1, 3, 5, 10, 15, 30 or 60 minutes");
    }
    size_t first = 0;
    while (first < MAPPING_FIELDS && o->columns[first] == NULL) {
        first++;
    }
    if (first > MAPPING_END && first < MAPPING_FIELDS) {
        return err_fail(reterr, ERR_INVALID,
                        "no time column is mapped; give --column time=HEADING");
    }
    return mapping_check_shares(o->columns, reterr);
}

/* ---- files of shares ---- */

static bool matches(const char *pattern, const char *path)
{
    const char *slash = strrchr(path, '/');
    return strcmp(pattern, path) == 0 || fnmatch(pattern, path, 0) == 0 ||
           (slash != NULL && fnmatch(pattern, slash + 1, 0) == 0);
}

static bool matches_any(struct meter_patterns patterns, const char *path)
{
    for (size_t i = 0; i < patterns.count; i++) {
        if (matches(patterns.items[i], path)) {
            return true;
        }
    }
    return false;
}

/* With a mistyped pattern, shares would be read as readings. */
static err check_patterns(struct meter_patterns patterns, const char *const *files, size_t count,
                          struct errtext *reterr)
{
    for (size_t i = 0; i < patterns.count; i++) {
        size_t k = 0;
        while (k < count && !matches(patterns.items[i], files[k])) {
            k++;
        }
        if (k == count) {
            return err_fail(reterr, ERR_INVALID,
                            "%s matches none of the files to import; list the files of shares "
                            "with the others, and put a pattern in quotes",
                            patterns.items[i]);
        }
    }
    return err_ok();
}

static err check_share_files(const struct meter_options *o, const char *const *files, size_t count,
                             struct errtext *reterr)
{
    TRY(check_patterns(o->shared_files, files, count, reterr));
    TRY(check_patterns(o->rest_files, files, count, reterr));
    for (size_t i = 0; i < count; i++) {
        if (matches_any(o->shared_files, files[i]) && matches_any(o->rest_files, files[i])) {
            return err_fail(reterr, ERR_INVALID,
                            "%s matches both --allocation-files and --rest-files; narrow one",
                            files[i]);
        }
    }
    return err_ok();
}

static void read_files(struct meter *m)
{
    for (size_t i = 0; i < m->file_count; i++) {
        const char *path = m->files[i];
        m->take.file = (uint16_t)i;
        m->take.amount = matches_any(m->options.shared_files, path) ? METER_SHARED
                         : matches_any(m->options.rest_files, path) ? METER_REST
                                                                    : METER_METERED;
        file_read(path, &m->take);
    }
}

/* ---- points in order ---- */

static int compare_entries(const void *a, const void *b, void *ctx)
{
    const struct take_entry *list = ctx;
    const struct take_entry *x = &list[*(const uint16_t *)a];
    const struct take_entry *y = &list[*(const uint16_t *)b];
    int order = strcmp(x->name, y->name);
    return order != 0 ? order : (x->side > y->side) - (x->side < y->side);
}

/* Two meters of one point follow each other when one was exchanged. */
static void order_points(struct meter *m)
{
    size_t count = m->take.point_count;
    SCOPED_FREE uint16_t *order = mem_new(count + 1, sizeof *order);
    m->rank = mem_new(count + 1, sizeof *m->rank);
    m->points = mem_new(count + 1, sizeof *m->points);
    for (size_t i = 0; i < count; i++) {
        order[i] = (uint16_t)i;
    }
    qsort_r(order, count, sizeof *order, compare_entries, m->take.points);
    for (size_t i = 0; i < count; i++) {
        const struct take_entry *e = &m->take.points[order[i]];
        if (i == 0 || compare_entries(&order[i - 1], &order[i], m->take.points) != 0) {
            m->points[m->point_count++] = (struct meter_point){
                .name = e->name, .id = e->id, .produces = e->side == METER_PRODUCES};
        }
        m->rank[order[i]] = (uint16_t)(m->point_count - 1);
    }
    check_init(&m->check, &m->options, &m->findings, m->point_count);
    for (size_t i = 0; i < count; i++) {
        struct check_point *p = &m->check.points[m->rank[i]];
        p->point = &m->points[m->rank[i]];
        p->judged = p->judged || m->take.points[i].judged;
        p->in_wh = p->in_wh || m->take.points[i].in_wh;
    }
}

/* ---- slots ---- */

/* Of two readings of a point, the later delivery's counts; without deliveries it is a fault. */
static void settle_twice(struct meter *m, struct record *kept, const struct record *other,
                         uint32_t point)
{
    if (take_is_later(&m->take, other, kept)) {
        m->corrected++;
        *kept = *other;
    } else if (take_is_later(&m->take, kept, other)) {
        m->corrected++;
    } else if (m->twice_count < TWICE_TOLD_MAX) {
        m->twice[m->twice_count++] = (struct take_wanted){kept->quarter, point};
    }
}

/* Puts a record into the slot, in order of the points. */
static void put_in_order(struct meter *m, struct record r)
{
    uint32_t original = r.point;
    size_t at = m->slot_count;
    r.point = m->rank[r.point];
    while (at > 0 && m->slot[at - 1].point > r.point) {
        at--;
    }
    if (at > 0 && m->slot[at - 1].point == r.point) {
        settle_twice(m, &m->slot[at - 1], &r, original);
        return;
    }
    memmove(&m->slot[at + 1], &m->slot[at], (m->slot_count - at) * sizeof *m->slot);
    m->slot[at] = r;
    m->slot_count++;
}

/* The next slot's readings; false: there are no more. */
static bool load_slot(struct meter *m)
{
    m->slot_count = m->slot_next = 0;
    if (!m->has_ahead && !sorter_next(m->take.readings, &m->ahead)) {
        return false;
    }
    uint32_t quarter = m->ahead.quarter;
    do {
        put_in_order(m, m->ahead);
        m->has_ahead = sorter_next(m->take.readings, &m->ahead);
    } while (m->has_ahead && m->ahead.quarter == quarter);
    pairing_slot(m->pairing, m->slot, m->slot_count);
    return true;
}

/* ---- equal parts of longer steps ---- */

static void put_part(struct meter *m, struct record part)
{
    m->parts = mem_resize(m->parts, m->part_count + 1, sizeof *m->parts);
    m->parts[m->part_count++] = part;
}

/* In quarter-hours. */
static uint32_t slot_length(const struct meter *m)
{
    return m->options.slots == METER_SLOTS_QUARTERS ? 1 : m->check.step;
}

/* Cuts the readings of halves and hours; what is left over by division goes to the first part. */
static void cut_slot(struct meter *m)
{
    const uint32_t length = slot_length(m) == 0 ? 1 : slot_length(m);
    for (size_t i = 0; i < m->slot_count; i++) {
        struct record *r = &m->slot[i];
        int64_t parts = check_span(&m->check, r) / length;
        for (int64_t k = 1; k < parts; k++) {
            struct record part = *r;
            part.quarter = (uint32_t)(r->quarter + k * length) & RECORD_QUARTER_MASK;
            part.mwh = r->mwh / parts;
            put_part(m, part);
        }
        if (parts > 1) {
            r->mwh -= r->mwh / parts * (parts - 1);
            pairing_split(m->pairing, r, (uint32_t)parts, length);
        }
    }
}

/* Adds the parts that belong here; a slot of parts alone comes when its time is before the next. */
static void add_parts(struct meter *m)
{
    size_t kept = 0;
    uint32_t quarter = m->slot[0].quarter;
    for (size_t i = 0; i < m->part_count; i++) {
        struct record part = m->parts[i];
        size_t at = m->slot_count;
        if (part.quarter != quarter) {
            m->parts[kept++] = part;
            continue;
        }
        while (at > 0 && m->slot[at - 1].point > part.point) {
            at--;
        }
        memmove(&m->slot[at + 1], &m->slot[at], (m->slot_count - at) * sizeof *m->slot);
        m->slot[at] = part;
        m->slot_count++;
    }
    m->part_count = kept;
}

/* Of the parts that wait, those of the earliest slot, if it comes before the next reading. */
static bool load_parts(struct meter *m)
{
    uint32_t first = UINT32_MAX;
    for (size_t i = 0; i < m->part_count; i++) {
        if (m->parts[i].quarter < first) {
            first = m->parts[i].quarter;
        }
    }
    if (m->part_count == 0 || (m->has_ahead && m->ahead.quarter <= first)) {
        return false;
    }
    m->slot_count = m->slot_next = 0;
    m->slot[0].quarter = first & RECORD_QUARTER_MASK;
    add_parts(m);
    return true;
}

static bool next_slot(struct meter *m)
{
    if (load_parts(m)) {
        return true;
    }
    if (!load_slot(m)) {
        return false;
    }
    cut_slot(m);
    add_parts(m);
    return true;
}

/* ---- opening ---- */

static void tell_remarks(struct meter *m)
{
    static const char *const TEXTS[TAKE_REMARKS] = {
        [TAKE_ESTIMATED] = "readings were estimated by the grid operator",
        [TAKE_BLANK] = "cells without a reading",
        [TAKE_ROUNDED] = "readings were finer than 0.001 Wh and are rounded",
        [TAKE_INCOMPLETE] = "quarter-hours lack one of their steps and count as missing",
    };
    struct bytes none = {NULL, 0};
    for (size_t i = 0; i < TAKE_REMARKS; i++) {
        if (m->take.remarks[i] > 0) {
            find_note(&m->findings, NULL, none, "%llu %s", (unsigned long long)m->take.remarks[i],
                      TEXTS[i]);
        }
    }
    if (m->corrected > 0) {
        find_note(&m->findings, NULL, none, "%llu readings are replaced by a later delivery",
                  (unsigned long long)m->corrected);
    }
}

/* Reads the files once more, to say where the doubled readings stand. */
static void tell_twice(struct meter *m)
{
    struct findings quiet = {0};
    m->take.wanted = m->twice;
    m->take.wanted_count = m->twice_count;
    m->take.twice = &m->findings;
    m->take.findings = &quiet;
    read_files(m);
    m->take.findings = &m->findings;
    findings_done(&quiet);
    if (m->findings.fault_count == 0) {
        /* What comes through a pipe cannot be read again. */
        const struct take_entry *p = &m->take.points[m->twice[0].point];
        char time[20];
        check_time(&m->check, (int64_t)m->twice[0].quarter * METER_QUARTER_S, time);
        find_fault(&m->findings, NULL, bytes_text(time),
                   "%s has two readings for one slot; which one is right? Remove the other",
                   p->name);
    }
}

/* A reading that begins within a longer one would give a part's slot a second value. */
static void find_overlaps(struct meter *m)
{
    for (const struct record *r = m->slot; r < m->slot + m->slot_count; r++) {
        const struct check_point *p = &m->check.points[r->point];
        if (r->quarter >= p->last + p->last_length || m->twice_count == TWICE_TOLD_MAX) {
            continue;
        }
        uint32_t original = 0;
        while (m->rank[original] != r->point) {
            original++;
        }
        m->twice[m->twice_count++] = (struct take_wanted){r->quarter, original};
    }
}

/* Each point's last slot is the last part of its last reading. */
static void extend_points(struct meter *m)
{
    for (size_t i = 0; i < m->point_count; i++) {
        const struct check_point *p = &m->check.points[i];
        const struct record last = {.quarter = p->last & RECORD_QUARTER_MASK,
                                    .length = p->last_length & 0xfU,
                                    .point = (uint16_t)i};
        p->point->last_s += (int64_t)(check_span(&m->check, &last) - 1) * METER_QUARTER_S;
    }
}

static void check_all(struct meter *m)
{
    struct bytes none = {NULL, 0};
    const bool divides = m->options.slots == METER_SLOTS_QUARTERS;
    while (load_slot(m)) {
        if (divides) {
            find_overlaps(m);
        }
        check_slot(&m->check, m->slot[0].quarter, m->slot, m->slot_count);
    }
    if (m->take.count == 0 && m->findings.fault_count == 0) {
        find_fault(&m->findings, NULL, none, "there is no reading at all");
    }
    check_finish(&m->check);
    if (divides) {
        extend_points(m);
    }
    pairing_report(m->pairing);
    if (m->twice_count > 0) {
        tell_twice(m);
    }
}

err meter_open(const char *const *files, size_t count, const struct meter_options *options,
               struct meter **ret, struct errtext *reterr)
{
    require(count > 0);
    TRY(meter_options_check(options, reterr));
    if (count > METER_FILES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "more than %d files: import them in parts",
                        METER_FILES_MAX);
    }
    TRY(check_share_files(options, files, count, reterr));
    struct meter *m = mem_new(1, sizeof *m);
    m->options = *options;
    m->files = files;
    m->file_count = count;
    take_init(&m->take, &m->options, &m->findings);
    read_files(m);
    order_points(m);
    m->slot = mem_new(2 * m->point_count + 1, sizeof *m->slot);
    err e = short_steps_add_up(&m->take, reterr);
    e = failed(e) ? e : sorter_finish(m->take.readings, reterr);
    e = failed(e) ? e : sorter_finish(m->take.shares, reterr);
    if (failed(e)) {
        meter_free(m);
        return e;
    }
    m->pairing = pairing_new(&m->take, m->rank, &m->check);
    check_all(m);
    tell_remarks(m);
    meter_rewind(m);
    *ret = m;
    return err_ok();
}

void meter_free(struct meter *m)
{
    if (m == NULL) {
        return;
    }
    check_done(&m->check);
    take_done(&m->take);
    findings_done(&m->findings);
    free(m->points);
    free(m->rank);
    free(m->slot);
    free(m->parts);
    pairing_free(m->pairing);
    free(m);
}

/* ---- asking ---- */

size_t meter_faults(const struct meter *m)
{
    return m->findings.fault_count;
}

const struct findings *meter_findings(const struct meter *m)
{
    return &m->findings;
}

void meter_tell_points(const struct meter *m, const char *prefix, struct buf *out)
{
    for (size_t i = 0; i < m->point_count; i++) {
        const struct meter_point *p = &m->points[i];
        char first[20];
        char last[20];
        check_time(&m->check, p->first_s, first);
        check_time(&m->check, p->last_s, last);
        if (p->count > 0) {
            buf_printf(out, "%s%s: %llu readings, %s to %s, %lld.%03lld kWh\n", prefix, p->name,
                       (unsigned long long)p->count, first, last, (long long)(p->sum_mwh / 1000000),
                       (long long)(p->sum_mwh / 1000 % 1000));
        }
    }
}

size_t meter_point_count(const struct meter *m)
{
    return m->point_count;
}

const struct meter_point *meter_point_at(const struct meter *m, size_t index)
{
    require(index < m->point_count);
    return &m->points[index];
}

uint64_t meter_reading_count(const struct meter *m)
{
    return m->take.count;
}

uint64_t meter_blank_rows(const struct meter *m)
{
    return m->take.blank_rows;
}

const char *meter_left_out(const struct meter *m)
{
    return m->take.left_out;
}

const struct mapping_proposal *meter_proposal(const struct meter *m)
{
    return m->take.proposal;
}

const char *meter_layout_at(const struct meter *m, size_t index)
{
    return index < m->take.layout_count ? m->take.layouts[index] : NULL;
}

int64_t meter_step_s(const struct meter *m)
{
    return (int64_t)slot_length(m) * METER_QUARTER_S;
}

void meter_rewind(struct meter *m)
{
    sorter_rewind(m->take.readings);
    pairing_rewind(m->pairing);
    m->slot_count = m->slot_next = m->part_count = 0;
    m->has_ahead = false;
}

bool meter_next(struct meter *m, struct meter_reading *ret)
{
    require(m->findings.fault_count == 0);
    if (m->slot_next == m->slot_count && !next_slot(m)) {
        meter_rewind(m);
        return false;
    }
    const struct record *r = &m->slot[m->slot_next++];
    *ret = (struct meter_reading){.start_s = (int64_t)r->quarter * METER_QUARTER_S,
                                  .point = r->point,
                                  .mwh = r->mwh,
                                  .span = check_span(&m->check, r),
                                  .estimated = r->estimated};
    ret->has_allocation = pairing_share(m->pairing, r, &ret->allocated_mwh);
    return true;
}
