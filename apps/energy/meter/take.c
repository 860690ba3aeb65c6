#include "apps/energy/meter/take.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/table/number.h"
#include "base/mem.h"
#include "base/require.h"

enum {
    ID_MAX = 80,
    PRINTED_ID_MIN = 8, /* shorter ones are points of our own */
    LATE_S = 60,        /* clocks differ */
};

/* ---- points ---- */

/* "cES9999...": letter case of an id does not count. */
static struct bytes make_key(char side, struct bytes id, char key[ID_MAX + 1])
{
    key[0] = side;
    for (size_t i = 0; i < id.size; i++) {
        char c = (char)id.data[i];
        key[i + 1] = (char)(c >= 'a' && c <= 'z' ? c - 32 : c);
    }
    return bytes_of(key, id.size + 1);
}

static char side_letter(enum meter_side side)
{
    return side == METER_ASK ? '?' : side == METER_CONSUMES ? 'c' : 'p';
}

void take_init(struct take *t, const struct meter_options *o, struct findings *f)
{
    char key[ID_MAX + 1];
    *t = (struct take){.options = o, .findings = f, .sorter = sorter_new()};
    t->allocations = sorter_new();
    t->made_s = mem_new(METER_FILES_MAX, sizeof *t->made_s);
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
    free(t->made_s);
    map_done(&t->by_id);
    map_done(&t->known);
    sorter_free(t->sorter);
    sorter_free(t->allocations);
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

/* The check digit of 18-digit numbers (GS1). */
static bool check_digit(struct bytes id)
{
    unsigned sum = 0;
    for (size_t i = 0; i < id.size; i++) {
        if (id.data[i] < '0' || id.data[i] > '9') {
            return true;
        }
        sum += (unsigned)(id.data[i] - '0') * ((id.size - i) % 2 == 0 ? 3 : 1);
    }
    return sum % 10 == 0;
}

/* What a spreadsheet leaves of a long number: 9,9E+12, or fifteen digits and zeros. */
static bool eaten(struct bytes id)
{
    struct decimal d;
    char text[ID_MAX];
    for (size_t i = 0; i < id.size; i++) {
        text[i] = id.data[i] == ',' ? '.' : (char)id.data[i];
    }
    bool exponent = (memchr(text, 'E', id.size) != NULL || memchr(text, 'e', id.size) != NULL) &&
                    (memchr(text, '+', id.size) != NULL || memchr(text, '.', id.size) != NULL);
    return (exponent && decimal_parse(bytes_of(text, id.size), &d)) ||
           (id.size == 18 && memcmp(id.data + 15, "000", 3) == 0 && !check_digit(id));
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

/* The side that the list or the contract gives an id which the file does not. */
static enum meter_side ask_side(struct take *t, struct bytes id, const struct place *at)
{
    bool consumes = find_known(t, id, 'c') != NULL;
    bool produces = find_known(t, id, 'p') != NULL;
    if (consumes != produces) {
        return consumes ? METER_CONSUMES : METER_PRODUCES;
    }
    find_fault(t->findings, at, id,
               consumes ? "does this column say what the meter consumes or what it produces? Both "
                          "are known of it; name the direction in the heading or a column"
                        : "does this meter consume or produce? Add a column with the direction, or "
                          "give --points FILE, a list with lines like 'ID,c01' and 'ID,p01'");
    if (!consumes) {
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
    known = known == NULL ? find_known(t, id, '?') : known;
    snprintf(name, sizeof name, "%s%.*s",
             own                      ? ""
             : side == METER_CONSUMES ? "c"
                                      : "p",
             (int)id.size, (const char *)id.data);
    name[0] = (char)(name[0] | 0x20);
    struct take_entry *p = &t->points[t->point_count];
    *p = (struct take_entry){.side = side, .judged = t->judged, .in_wh = t->in_wh};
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
    bool own = take_own_id(id);
    if (number_blank(id) || id.data[0] == '#' || id.size >= ID_MAX) { /* #REF! */
        find_fault(t->findings, at, id, "whose meter? An id of up to %d characters is expected",
                   ID_MAX - 1);
        return TAKE_NO_POINT;
    }
    if (eaten(id)) {
        find_fault(t->findings, at, id,
                   "a spreadsheet turned this meter's id into a number and lost digits: format the "
                   "column as text before the ids come in, and save again");
        return TAKE_NO_POINT;
    }
    if (own) {
        enum meter_side says = (id.data[0] | 0x20) == 'c' ? METER_CONSUMES : METER_PRODUCES;
        if (side != METER_ASK && side != says) {
            find_fault(t->findings, at, id,
                       "c before a number means that a point consumes, p that it produces; the "
                       "file says the opposite here");
            return TAKE_NO_POINT;
        }
        side = says;
    }
    side = side == METER_ASK ? ask_side(t, id, at) : side;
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

/* ---- readings ---- */

static void tell_twice(struct take *t, uint32_t quarter, uint32_t point, int64_t mwh,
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

void take_reading(struct take *t, uint32_t point, int64_t start_s, int64_t step_s, int64_t mwh,
                  bool estimated, const struct place *at)
{
    struct bytes none = {NULL, 0};
    require(point < t->point_count);
    require(mwh >= 0);
    uint32_t quarter = (uint32_t)(start_s / METER_QUARTER_S);
    if (t->wanted != NULL) {
        tell_twice(t, quarter, point, mwh, at);
    } else if (start_s < TAKE_FIRST_S) {
        find_fault(t->findings, at, none, "a reading from before the year 2000: the date is wrong");
    } else if (start_s % METER_QUARTER_S != 0) {
        find_fault(t->findings, at, none,
                   "no quarter-hour begins at this time; steps of 15, 30 or 60 minutes from the "
                   "full hour are expected");
    } else if (step_s != 0 && step_s != METER_QUARTER_S && step_s != 1800 && step_s != 3600) {
        find_fault(t->findings, at, none, "a step of %lld minutes; 15, 30 or 60 are expected",
                   (long long)(step_s / 60));
    } else if ((uint64_t)(start_s + (step_s == 0 ? METER_QUARTER_S : step_s)) >
               t->options->now_s + LATE_S) {
        find_fault(t->findings, at, none, "a reading in the future: the date is wrong");
    } else {
        sorter_put(t->sorter, (struct record){.quarter = quarter,
                                              .point = (uint16_t)point,
                                              .file = t->file & 0x7fffU,
                                              .estimated = estimated,
                                              .mwh = mwh});
        t->remarks[TAKE_ESTIMATED] += estimated;
        t->count++;
    }
}

void take_allocation(struct take *t, uint32_t point, int64_t start_s, int64_t mwh)
{
    require(point < t->point_count);
    if (t->wanted == NULL && start_s >= TAKE_FIRST_S && start_s % METER_QUARTER_S == 0) {
        sorter_put(t->allocations, (struct record){.quarter = (uint32_t)(start_s / METER_QUARTER_S),
                                                   .point = (uint16_t)point,
                                                   .file = t->file & 0x7fffU,
                                                   .mwh = mwh});
    }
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
    t->made_s[t->file] = made_s;
}
