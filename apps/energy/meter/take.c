#include "apps/energy/meter/take.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/number.h"
#include "base/mem.h"
#include "base/require.h"

enum {
    ID_MAX = 80,
    PRINTED_ID_MIN = 8, /* shorter ones are points of our own */
    CLOCK_SKEW_S = 60,  /* between the meter and this machine */
};

/* Far beyond any meter, and low enough that the minutes of a quarter-hour add up in an int64_t. */
#define SHORT_STEP_MWH_MAX INT64_C(1000000000000000)

/* ---- points ---- */

/* The key of an id in one direction, "cES9999...". It is the same for all spellings of the id. */
static struct bytes make_key(char side, struct bytes id, char key[ID_MAX + 1])
{
    const struct bytes number = meter_number_key(id);
    require(number.size <= ID_MAX);
    key[0] = side;
    for (size_t i = 0; i < number.size; i++) {
        char c = (char)number.data[i];
        key[i + 1] = (char)(c >= 'a' && c <= 'z' ? c - 32 : c);
    }
    return bytes_of(key, number.size + 1);
}

static char side_letter(enum meter_side side)
{
    return side == METER_ASK ? '?' : side == METER_CONSUMES ? 'c' : 'p';
}

void take_init(struct take *t, const struct meter_options *o, struct findings *f)
{
    char key[ID_MAX + 1];
    *t = (struct take){.options = o,
                       .findings = f,
                       .readings = sorter_new(),
                       .shares = sorter_new(),
                       .short_steps = sorter_new(),
                       .files = mem_new(METER_FILES_MAX, sizeof *t->files)};
    /* The ids are the user's own files: nobody else can choose them to collide. */
    map_init(&t->by_id, 1, 2);
    map_init(&t->known, 3, 4);
    for (size_t i = 0; i < o->known_count; i++) {
        struct bytes id = bytes_text(o->known[i].id);
        if (id.size < ID_MAX) {
            (void)map_put(&t->known, make_key(side_letter(o->known[i].side), id, key),
                          (void *)(uintptr_t)&o->known[i]);
        }
    }
}

void take_done(struct take *t)
{
    for (size_t i = 0; i < t->point_count; i++) {
        free(t->points[i].id);
        free(t->points[i].name);
    }
    free(t->points);
    free(t->files);
    map_done(&t->by_id);
    map_done(&t->known);
    sorter_free(t->readings);
    sorter_free(t->shares);
    sorter_free(t->short_steps);
    free(t->proposal);
    for (size_t i = 0; i < t->layout_count; i++) {
        free(t->layouts[i]);
    }
    *t = (struct take){0};
}

bool take_own_id(struct bytes id)
{
    if (id.size < 2 || id.size > 20 || ((id.data[0] | 0x20) != 'c' && (id.data[0] | 0x20) != 'p')) {
        return false;
    }
    for (size_t i = 1; i < id.size; i++) {
        if (id.data[i] < '0' || id.data[i] > '9') {
            return false;
        }
    }
    return true;
}

enum meter_side take_own_side(struct bytes id)
{
    require(take_own_id(id));
    return (id.data[0] | 0x20) == 'c' ? METER_CONSUMES : METER_PRODUCES;
}

static const struct meter_known *find_known(const struct take *t, struct bytes id, char side)
{
    char key[ID_MAX + 1];
    return id.size < ID_MAX ? map_get(&t->known, make_key(side, id, key)) : NULL;
}

bool take_knows(const struct take *t, struct bytes id)
{
    return find_known(t, id, 'c') != NULL || find_known(t, id, 'p') != NULL ||
           find_known(t, id, '?') != NULL;
}

enum meter_side take_known_side(const struct take *t, struct bytes id)
{
    const bool consumes = find_known(t, id, 'c') != NULL;
    const bool produces = find_known(t, id, 'p') != NULL;
    return consumes == produces ? METER_ASK : consumes ? METER_CONSUMES : METER_PRODUCES;
}

/* For an id whose file gives no direction. ASK after a fault. */
static enum meter_side side_from_list(struct take *t, struct bytes id, const struct place *at)
{
    const enum meter_side side = take_known_side(t, id);
    if (side != METER_ASK) {
        return side;
    }
    const bool has_both = find_known(t, id, 'c') != NULL;
    find_fault(t->findings, at, id,
               has_both ? "does this column say what the meter consumes or what it produces? Both "
                          "are known of it; name the direction in the heading or a column"
                        : "does this meter consume or produce? Add a column with the direction, or "
                          "give --points FILE, a list with lines like 'ID,c01' and 'ID,p01'");
    if (!has_both) {
        findings_suggest(t->findings, "points", NULL);
    }
    return METER_ASK;
}

static uint32_t add_point(struct take *t, struct bytes id, enum meter_side side, bool own)
{
    const struct meter_known *known = find_known(t, id, side_letter(side));
    char name[ID_MAX + 2];
    if (t->point_count % 64 == 0) {
        t->points = mem_resize(t->points, t->point_count + 64, sizeof *t->points);
    }
    if (known == NULL) {
        known = find_known(t, id, '?');
    }
    /* A contract that names a party after its meter knows only its own spelling. */
    if (known != NULL && known->point == NULL && strlen(known->id) != id.size) {
        id = bytes_text(known->id);
    }
    snprintf(name, sizeof name, "%s%.*s",
             own                      ? ""
             : side == METER_CONSUMES ? "c"
                                      : "p",
             (int)id.size, (const char *)id.data);
    name[0] = (char)(name[0] | 0x20);
    struct take_entry *p = &t->points[t->point_count];
    *p = (struct take_entry){.side = side};
    p->id = mem_new(1, id.size + 1);
    memcpy(p->id, id.data, id.size);
    p->name = mem_text(known != NULL && known->point != NULL ? known->point : name);
    return (uint32_t)t->point_count++;
}

struct bytes take_printed(const struct take *t, struct bytes name, enum meter_side *side)
{
    bool letter = name.size > PRINTED_ID_MIN && (name.data[0] == 'c' || name.data[0] == 'p') &&
                  (name.data[1] < 'a' || name.data[1] > 'z');
    if (!letter || take_knows(t, name)) {
        return name;
    }
    *side = name.data[0] == 'c' ? METER_CONSUMES : METER_PRODUCES;
    return bytes_of(name.data + 1, name.size - 1);
}

uint32_t take_point(struct take *t, struct bytes id, enum meter_side side, const struct place *at)
{
    char key[ID_MAX + 1];
    id = meter_number_trim(id);
    bool own = take_own_id(id);
    if (number_blank(id) || id.data[0] == '#' || id.size >= ID_MAX) { /* #REF! */
        find_fault(t->findings, at, id, "whose meter? An id of up to %d characters is expected",
                   ID_MAX - 1);
        return TAKE_NO_POINT;
    }
    if (meter_number_lost_digits(id)) {
        find_fault(t->findings, at, id,
                   "a spreadsheet turned this meter's id into a number and lost digits: format the "
                   "column as text before the ids come in, and save again");
        return TAKE_NO_POINT;
    }
    if (own) {
        const enum meter_side says = take_own_side(id);
        if (side != METER_ASK && side != says) {
            find_fault(t->findings, at, id,
                       "c before a number means that a point consumes, p that it produces; the "
                       "file says the opposite here");
            return TAKE_NO_POINT;
        }
        side = says;
    }
    if (side == METER_ASK) {
        side = side_from_list(t, id, at);
    }
    if (side == METER_ASK) {
        return TAKE_NO_POINT;
    }
    struct bytes name = make_key(side_letter(side), id, key);
    uintptr_t found = (uintptr_t)map_get(&t->by_id, name);
    if (found == 0 && t->point_count == METER_POINTS_MAX) {
        find_fault(t->findings, at, id, "more than %d points: import them in parts",
                   METER_POINTS_MAX);
        return TAKE_NO_POINT;
    }
    if (found == 0) {
        found = add_point(t, id, side, own) + 1;
        (void)map_put(&t->by_id, name, (void *)found);
    }
    return (uint32_t)(found - 1);
}

/* ---- values ---- */

static void report_if_wanted(struct take *t, uint32_t quarter, uint32_t point, int64_t mwh,
                             const struct place *at)
{
    for (size_t i = 0; i < t->wanted_count; i++) {
        if (t->wanted[i].quarter == quarter &&
            strcmp(t->points[t->wanted[i].point].name, t->points[point].name) == 0) {
            char text[64];
            int size = snprintf(text, sizeof text, "%lld.%03lld Wh", (long long)(mwh / 1000),
                                (long long)(mwh % 1000));
            find_fault(t->twice, at, bytes_of(text, (size_t)size),
                       "%s has two readings for one slot; which one is right? Remove the other",
                       t->points[point].name);
        }
    }
}

/* False after a fault. */
static bool check_interval(struct take *t, const struct take_value *v, const struct place *at)
{
    const struct bytes none = {NULL, 0};
    const int64_t step_s = v->step_s == 0 ? METER_QUARTER_S : v->step_s;
    const bool is_short = take_is_short_step(step_s);
    if (v->start_s < TAKE_FIRST_S) {
        find_fault(t->findings, at, none, "a reading from before the year 2000: the date is wrong");
    } else if (!is_short && !take_is_slot_step(step_s)) {
        find_fault(t->findings, at, none,
                   "a step of %lld minutes; 1, 3, 5, 10, 15, 30 or 60 are expected",
                   (long long)(step_s / 60));
    } else if (is_short && v->start_s % step_s != 0) {
        find_fault(t->findings, at, none,
                   "no step of %lld minutes begins at this time; steps count from the full hour",
                   (long long)(step_s / 60));
    } else if (!is_short && v->start_s % METER_QUARTER_S != 0) {
        find_fault(
            t->findings, at, none,
            "no quarter-hour begins at this time; steps of 1, 3, 5, 10, 15, 30 or 60 minutes "
            "from the full hour are expected");
    } else if ((uint64_t)(v->start_s + step_s) > t->options->now_s + CLOCK_SKEW_S) {
        find_fault(t->findings, at, none, "a reading in the future: the date is wrong");
    } else {
        return true;
    }
    return false;
}

static void note_reading(struct take *t, struct take_entry *point)
{
    t->files[t->file].has_readings = true;
    if (!point->metered) {
        point->metered = true;
        point->judged = t->judged;
        point->in_wh = t->in_wh;
    }
}

static void keep_minutes(struct take *t, const struct take_value *v, struct record r)
{
    require(v->start_s % METER_QUARTER_S + v->step_s <= METER_QUARTER_S);
    r.quarter = (uint32_t)(v->start_s / METER_QUARTER_S) & RECORD_QUARTER_MASK;
    r.minute = (uint32_t)(v->start_s % METER_QUARTER_S / 60) & 0xfU;
    r.length = (uint32_t)(v->step_s / 60) & 0xfU;
    r.mwh = v->is_power ? v->mwh : v->mwh * (3600 / v->step_s);
    sorter_put(t->short_steps, r);
}

static void keep_short_step(struct take *t, const struct take_value *v, struct record r,
                            const struct place *at)
{
    if (v->mwh > SHORT_STEP_MWH_MAX) {
        find_fault(t->findings, at, bytes_of(NULL, 0), "no meter reads so much");
        return;
    }
    if (v->start_s % METER_QUARTER_S + v->step_s <= METER_QUARTER_S) {
        keep_minutes(t, v, r);
        return;
    }
    /* Every third step of ten minutes has a half in each of two quarter-hours. */
    struct take_value first = *v;
    struct take_value second = *v;
    first.step_s = second.step_s = v->step_s / 2;
    second.start_s += first.step_s;
    if (!v->is_power) {
        second.mwh = v->mwh / 2;
        first.mwh = v->mwh - second.mwh;
    }
    keep_minutes(t, &first, r);
    keep_minutes(t, &second, r);
}

void take_value(struct take *t, struct take_value v, const struct place *at)
{
    require(v.point < t->point_count);
    require(v.mwh >= 0);
    require(!v.is_power || take_is_short_step(v.step_s));
    const enum meter_amount amount = v.amount == METER_METERED ? t->amount : v.amount;
    const uint32_t quarter = (uint32_t)(v.start_s / METER_QUARTER_S);
    if (t->wanted != NULL) {
        if (amount == METER_METERED) {
            report_if_wanted(t, quarter, v.point, v.is_power ? v.mwh / (3600 / v.step_s) : v.mwh,
                             at);
        }
        return;
    }
    if (!check_interval(t, &v, at)) {
        return;
    }
    const struct record r = {.quarter = quarter & RECORD_QUARTER_MASK,
                             .length = (uint32_t)(v.step_s / METER_QUARTER_S) & 0xfU,
                             .point = (uint16_t)v.point,
                             .file = t->file & 0x1fffU,
                             .amount = amount & 3U,
                             .estimated = v.estimated,
                             .mwh = v.mwh};
    t->value_count++;
    if (amount == METER_METERED) {
        note_reading(t, &t->points[v.point]);
    }
    if (take_is_short_step(v.step_s)) {
        keep_short_step(t, &v, r, at);
    } else {
        take_record(t, r);
    }
}

void take_record(struct take *t, struct record r)
{
    if (r.amount != METER_METERED) {
        sorter_put(t->shares, r);
        return;
    }
    sorter_put(t->readings, r);
    t->remarks[TAKE_ESTIMATED] += r.estimated;
    t->count++;
}

void take_remark(struct take *t, enum take_remark remark)
{
    t->remarks[remark]++;
}

bool take_is_left_out(const struct take *t, struct bytes heading)
{
    for (size_t i = 0; i < t->options->left_out_count; i++) {
        const char *name = t->options->left_out[i];
        if (strlen(name) == heading.size &&
            strncasecmp(name, (const char *)heading.data, heading.size) == 0) {
            return true;
        }
    }
    return false;
}

void take_left_out(struct take *t, struct bytes heading)
{
    size_t size = strlen(t->left_out);
    if (size + heading.size + sizeof " ..." < sizeof t->left_out) {
        snprintf(t->left_out + size, sizeof t->left_out - size, "%s%.*s", size == 0 ? "" : " ",
                 (int)heading.size, (const char *)heading.data);
    } else if (size > 0 && t->left_out[size - 1] != '.') {
        memcpy(t->left_out + size, "...", 4);
    }
}

void take_made(struct take *t, int64_t made_s)
{
    t->files[t->file].made_s = made_s;
}

bool take_is_later(const struct take *t, const struct record *a, const struct record *b)
{
    const int64_t a_s = t->files[a->file].made_s;
    const int64_t b_s = t->files[b->file].made_s;
    return a_s != 0 && b_s != 0 && a_s > b_s;
}
