/* Green Button: an Atom feed of NAESB ESPI resources. An IntervalBlock belongs to a MeterReading,
 * which names its ReadingType (unit, direction) and lies under its UsagePoint (the meter); links
 * say so, and they may stand anywhere in the feed. So it is read twice: for the links, then for the
 * readings. */
#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/meter/document.h"
#include "apps/formats/table/texts.h"
#include "base/map.h"
#include "base/mem.h"

enum { LINK_MAX = 512, WORD_MAX = 40, NONE = 0 };

/* ReadingType; texts are empty where the document says nothing. */
struct type {
    char unit[WORD_MAX], power[WORD_MAX], side[WORD_MAX], behaviour[WORD_MAX];
    char commodity[WORD_MAX], step[WORD_MAX];
    bool there;
};

struct series {
    char *id;      /* owned; of the UsagePoint; NULL: the link has none */
    uint32_t type; /* index + 1 */
};

struct feed {
    struct take *take;
    const char *file;
    struct type *types;    /* owned */
    struct series *series; /* owned; one a MeterReading */
    uint32_t *entries;     /* owned; for each entry the series of its blocks, + 1 */
    size_t type_count, series_count, entry_count, entry_capacity;
    struct map by_link;     /* "t" and the link of a ReadingType, "s" and that of a MeterReading */
    char only_id[LINK_MAX]; /* of the UsagePoint, if the feed has one */
    size_t usage_points;

    /* The entry that is being read. */
    bool second;  /* time that the feed is read */
    size_t entry; /* its number, from 1; 0: outside */
    char self[LINK_MAX], up[LINK_MAX], type_link[LINK_MAX];
    struct type type;
    bool has_type, has_series, has_blocks, has_usage_point;

    /* The block and its reading. */
    uint32_t point;
    int64_t mwh, step_s;
    int64_t power;
    bool in_reading;
    char value[WORD_MAX], start[WORD_MAX], duration[WORD_MAX];
    bool estimated;
};

static void keep(char *to, size_t size, struct bytes text)
{
    snprintf(to, size, "%.*s", (int)text.size, (const char *)text.data);
}

static struct place place_of(struct xml *x)
{
    const struct feed *f = x->ctx;
    xml_find_place(x);
    return (struct place){f->file, NULL, x->line, x->column};
}

/* ---- links ---- */

/* Without the server, which some feeds write in some links alone, and without a slash behind. */
static void keep_link(char to[LINK_MAX], const char *link)
{
    const char *server = strstr(link, "://");
    if (server != NULL) {
        server = strchr(server + 3, '/');
        if (server != NULL) {
            link = server;
        }
    }
    size_t size = strlen(link);
    while (size > 0 && link[size - 1] == '/') {
        size--;
    }
    while (size > 0 && *link == '/') {
        link++;
        size--;
    }
    keep(to, LINK_MAX, bytes_of(link, size));
}

/* The number (+ 1) of what a link names, made at its first mention. */
static uint32_t intern(struct feed *f, char kind, const char *link)
{
    char key[LINK_MAX + 1];
    int size = snprintf(key, sizeof key, "%c%s", kind, link);
    struct bytes name = bytes_of(key, (size_t)size);
    uintptr_t found = (uintptr_t)map_get(&f->by_link, name);
    if (found != 0) {
        return (uint32_t)found;
    }
    if (kind == 't') {
        f->types = mem_resize(f->types, f->type_count + 1, sizeof *f->types);
        f->types[f->type_count++] = (struct type){.there = false};
        found = f->type_count;
    } else {
        f->series = mem_resize(f->series, f->series_count + 1, sizeof *f->series);
        f->series[f->series_count++] = (struct series){.id = NULL};
        found = f->series_count;
    }
    (void)map_put(&f->by_link, name, (void *)found);
    return (uint32_t)found;
}

/* "a/UsagePoint/12/MeterReading/1/IntervalBlock/3": the link of the MeterReading, and "12". */
static uint32_t find_series(struct feed *f, const char *link)
{
    char series[LINK_MAX];
    keep(series, sizeof series, bytes_text(link));
    char *block = strstr(series, "/IntervalBlock");
    if (block != NULL) {
        *block = '\0';
    }
    uint32_t found = intern(f, 's', series);
    struct series *s = &f->series[found - 1];
    const char *id = strstr(series, "UsagePoint/");
    if (s->id == NULL && id != NULL) {
        id += strlen("UsagePoint/");
        size_t size = strcspn(id, "/");
        s->id = mem_new(1, size + 1);
        memcpy(s->id, id, size);
    }
    return found;
}

/* Types lie beside the customers, and some feeds write their links in two ways. */
static uint32_t find_type_link(struct feed *f, const char *link)
{
    const char *name = strstr(link, "ReadingType");
    return intern(f, 't', name == NULL ? link : name);
}

static void end_entry(struct feed *f)
{
    uint32_t series = NONE;
    if (f->has_type) {
        char link[LINK_MAX]; /* one without a link is none of the others */
        snprintf(link, sizeof link, "#%zu", f->entry);
        uint32_t type = f->self[0] == '\0' ? intern(f, 't', link) : find_type_link(f, f->self);
        f->types[type - 1] = f->type;
        f->types[type - 1].there = true;
    }
    if (f->has_series && f->type_link[0] != '\0' && f->self[0] != '\0') {
        series = find_series(f, f->self);
        f->series[series - 1].type = find_type_link(f, f->type_link);
    }
    if (f->has_blocks && series == NONE && (f->up[0] != '\0' || f->self[0] != '\0')) {
        series = find_series(f, strstr(f->up, "/IntervalBlock") != NULL ? f->up : f->self);
    }
    if (f->has_usage_point) {
        const char *id = strrchr(f->self, '/');
        keep(f->only_id, sizeof f->only_id, bytes_text(id == NULL ? f->self : id + 1));
        f->usage_points++;
    }
    f->entries[f->entry] = series;
}

static void begin_entry(struct feed *f)
{
    f->entry++;
    f->self[0] = '\0';
    f->up[0] = '\0';
    f->type_link[0] = '\0';
    f->type = (struct type){.there = false};
    f->has_type = f->has_series = f->has_blocks = f->has_usage_point = false;
    if (!f->second && f->entry >= f->entry_capacity) {
        f->entry_capacity *= 2;
        f->entries = mem_resize(f->entries, f->entry_capacity, sizeof *f->entries);
    }
    if (!f->second) {
        f->entries[f->entry] = NONE;
        f->entry_count = f->entry;
    }
}

static void take_link(struct feed *f, const char *rel, const char *href)
{
    if (rel == NULL || href == NULL) {
        return;
    }
    if (strcmp(rel, "self") == 0) {
        keep_link(f->self, href);
    } else if (strcmp(rel, "up") == 0) {
        keep_link(f->up, href);
    } else if (strcmp(rel, "related") == 0 && strstr(href, "ReadingType") != NULL) {
        keep_link(f->type_link, href);
    }
}

/* ---- what the links lead to ---- */

/* Of a block: by its links; else the only one that there is. */
static const struct type *find_type(const struct feed *f, const struct series *s)
{
    const struct type *only = NULL;
    if (s != NULL && s->type != NONE) {
        return f->types[s->type - 1].there ? &f->types[s->type - 1] : NULL;
    }
    for (size_t i = 0; i < f->type_count; i++) {
        if (f->types[i].there) {
            if (only != NULL) {
                return NULL;
            }
            only = &f->types[i];
        }
    }
    return only;
}

/* What is wrong with a type, or NULL. Codes: ESPI's UomType, AccumulationBehaviourType,
 * CommodityType. */
static const char *judge_type(const struct type *t, const char **ret_detail)
{
    *ret_detail = t->unit;
    if (strcmp(t->unit, "72") != 0) {
        return "the unit of these readings (uom) is not 72, Wh; ask for the energy of each "
               "interval";
    }
    *ret_detail = t->behaviour;
    if (t->behaviour[0] != '\0' && strcmp(t->behaviour, "4") != 0) {
        return "these readings are no amounts of an interval (accumulationBehaviour 4), but a "
               "register or the like; ask for interval data";
    }
    *ret_detail = t->commodity;
    if (t->commodity[0] != '\0' && strcmp(t->commodity, "0") != 0 &&
        strcmp(t->commodity, "1") != 0 && strcmp(t->commodity, "2") != 0) {
        return "these readings are not of electricity (commodity 0, 1 or 2); leave this file out";
    }
    *ret_detail = t->side;
    if (t->side[0] != '\0' && strcmp(t->side, "1") != 0 && strcmp(t->side, "19") != 0) {
        return "flowDirection 1 (consumes) or 19 (produces) is expected; ask for both directions "
               "apart";
    }
    return NULL;
}

static const char *find_id(const struct feed *f, const struct series *s)
{
    if (s != NULL && s->id != NULL) {
        return s->id;
    }
    if (f->usage_points == 1 && f->only_id[0] != '\0') {
        return f->only_id;
    }
    return f->take->options->meter == NULL ? "" : f->take->options->meter;
}

static void begin_block(struct xml *x)
{
    struct feed *f = x->ctx;
    uint32_t number = f->entry <= f->entry_count ? f->entries[f->entry] : NONE;
    const struct series *series = number == NONE ? NULL : &f->series[number - 1];
    const struct type *type = find_type(f, series);
    struct place at = place_of(x);
    const char *detail = "";
    const char *what = type == NULL ? "unit and direction are unknown: no link leads from these "
                                      "readings to a ReadingType; ask for the whole feed"
                                    : judge_type(type, &detail);
    f->point = TAKE_NO_POINT;
    f->power = 0;
    if (what == NULL && type->power[0] != '\0' &&
        (!document_whole(bytes_text(type->power), &f->power) || f->power < -12 || f->power > 12)) {
        detail = type->power;
        what = "powerOfTenMultiplier is a whole number from -12 to 12; ask for another file";
    }
    if (what != NULL) {
        find_fault(f->take->findings, &at, bytes_text(detail), "%s", what);
        return;
    }
    f->step_s = 0;
    (void)document_whole(bytes_text(type->step), &f->step_s);
    enum meter_side side = type->side[0] == '\0'          ? METER_ASK
                           : strcmp(type->side, "1") == 0 ? METER_CONSUMES
                                                          : METER_PRODUCES;
    f->point = take_point(f->take, bytes_text(find_id(f, series)), side, &at);
}

/* ---- readings ---- */

static void end_reading(struct xml *x)
{
    struct feed *f = x->ctx;
    struct place at = place_of(x);
    char value[2 * WORD_MAX];
    int64_t start_s;
    int64_t step_s = f->step_s;
    int64_t mwh;
    if (f->point == TAKE_NO_POINT) {
        return;
    }
    if (!document_whole(bytes_text(f->start), &start_s) ||
        (f->duration[0] != '\0' && !document_whole(bytes_text(f->duration), &step_s)) ||
        step_s <= 0) {
        find_fault(f->take->findings, &at, bytes_text(f->start),
                   "a reading needs a timePeriod with start and duration in seconds; ask for "
                   "another file");
        return;
    }
    if (f->value[0] == '\0') {
        take_remark(f->take, TAKE_BLANK);
        return;
    }
    int size = snprintf(value, sizeof value, "%s", f->value);
    if (f->power != 0) {
        snprintf(value + size, sizeof value - (size_t)size, "e%lld", (long long)f->power);
    }
    if (document_amount(f->take, bytes_text(value), 1000, &at, &mwh)) {
        take_value(f->take,
                   (struct take_value){.point = f->point,
                                       .start_s = start_s,
                                       .step_s = step_s,
                                       .mwh = mwh,
                                       .estimated = f->estimated},
                   &at);
    }
}

/* QualityOfReading: 8 and 9 are estimates, 12 is a projection. */
static bool is_estimate(struct bytes code)
{
    return bytes_equal(code, bytes_text("8")) || bytes_equal(code, bytes_text("9")) ||
           bytes_equal(code, bytes_text("12"));
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct feed *f = x->ctx;
    if (strcmp(name, "entry") == 0) {
        begin_entry(f);
    } else if (strcmp(name, "link") == 0) {
        take_link(f, xml_attribute(attributes, "rel"), xml_attribute(attributes, "href"));
    } else if (strcmp(name, "ReadingType") == 0) {
        f->has_type = true;
    } else if (strcmp(name, "MeterReading") == 0) {
        f->has_series = true;
    } else if (strcmp(name, "UsagePoint") == 0) {
        f->has_usage_point = true;
    } else if (strcmp(name, "IntervalBlock") == 0) {
        f->has_blocks = true;
        if (f->second) {
            begin_block(x);
        }
    } else if (strcmp(name, "IntervalReading") == 0) {
        f->in_reading = true;
        f->value[0] = f->start[0] = f->duration[0] = '\0';
        f->estimated = false;
    }
}

static void take_type(struct feed *f, const char *name, struct bytes text)
{
    struct type *t = &f->type;
    const struct {
        const char *name;
        char *to;
    } fields[] = {
        {"uom", t->unit},
        {"powerOfTenMultiplier", t->power},
        {"flowDirection", t->side},
        {"accumulationBehaviour", t->behaviour},
        {"commodity", t->commodity},
        {"intervalLength", t->step},
    };
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (strcmp(name, fields[i].name) == 0) {
            keep(fields[i].to, WORD_MAX, text);
        }
    }
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct feed *f = x->ctx;
    text = texts_trim(text);
    if (strcmp(name, "entry") == 0) {
        if (!f->second) {
            end_entry(f);
        }
    } else if (f->in_reading && f->second) {
        if (strcmp(name, "value") == 0) {
            keep(f->value, sizeof f->value, text);
        } else if (strcmp(name, "start") == 0) {
            keep(f->start, sizeof f->start, text);
        } else if (strcmp(name, "duration") == 0) {
            keep(f->duration, sizeof f->duration, text);
        } else if (strcmp(name, "quality") == 0) {
            f->estimated = f->estimated || is_estimate(text);
        } else if (strcmp(name, "IntervalReading") == 0) {
            f->in_reading = false;
            end_reading(x);
        }
    } else if (f->has_type && !f->second) {
        take_type(f, name, text);
    }
}

/* ---- the feed ---- */

static bool known(struct bytes begin)
{
    static const char NAMESPACE[] = "http://naesb.org/espi";
    return memmem(begin.data, begin.size, NAMESPACE, sizeof NAMESPACE - 1) != NULL &&
           texts_trim(begin).data[0] == '<';
}

static void read_all(struct source *s, struct take *t)
{
    struct feed f = {.take = t, .file = s->name, .entry_capacity = 64};
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = &f};
    f.entries = mem_new(f.entry_capacity, sizeof *f.entries);
    map_init(&f.by_link, 5, 6); /* links of the user's own file, as in take.c */
    if (document_xml(s, t, &x)) {
        f.second = true;
        f.entry = 0;
        f.in_reading = false;
        (void)document_xml(s, t, &x);
    }
    for (size_t i = 0; i < f.series_count; i++) {
        free(f.series[i].id);
    }
    free(f.types);
    free(f.series);
    free(f.entries);
    map_done(&f.by_link);
}

const struct document_format FORMAT_GREEN_BUTTON = {"Green Button", known, read_all};
