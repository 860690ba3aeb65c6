/* SDAT-CH E66: validated readings of meters, from Swiss grid operators. Instants are UTC: the n-th
 * observation of a block begins (n - 1) steps after it. */
#include <stdio.h>

#include "apps/energy/meter/document.h"
#include "apps/formats/table/texts.h"
#include "rules/model/civil.h"

/* Products: the active energy, and its two parts in a local electricity community. */
#define TOTAL "8716867000030"
#define LOCAL "2404050010123"
#define RESIDUAL "2404050010124"

/* The elements whose inner ones share their names with others'. */
enum within {
    WITHIN_NOTHING,
    WITHIN_TYPE,
    WITHIN_INTERVAL,
    WITHIN_RESOLUTION,
    WITHIN_CONSUMER,
    WITHIN_PRODUCER,
    WITHIN_PRODUCT,
    WITHIN_OBSERVATION,
    WITHIN_OTHER,
};

static const struct {
    const char *name;
    enum within within;
} CONTAINERS[] = {
    {"DocumentType", WITHIN_TYPE},
    {"Interval", WITHIN_INTERVAL},
    {"Resolution", WITHIN_RESOLUTION},
    {"ConsumptionMeteringPoint", WITHIN_CONSUMER},
    {"ProductionMeteringPoint", WITHIN_PRODUCER},
    {"Product", WITHIN_PRODUCT},
    {"Observation", WITHIN_OBSERVATION},
    {"BusinessScopeProcess", WITHIN_OTHER},
    {"Community", WITHIN_OTHER},
};

enum { WORD_MAX = 80 };

/* What a MeteringData says before its observations. */
struct block {
    char id[WORD_MAX], product[WORD_MAX], unit[WORD_MAX];
    char start[WORD_MAX], end[WORD_MAX], resolution[WORD_MAX], resolution_unit[WORD_MAX];
    enum meter_side side;
    enum meter_amount amount;
    bool begun;     /* the first observation has come */
    uint32_t point; /* NO_POINT: its observations do not count */
    int64_t start_s, end_s, step_s, mwh;
};

struct sdat {
    struct take *take;
    const char *file;
    enum within within;
    size_t within_depth;
    struct block block;

    /* The observation. */
    char volume[WORD_MAX], sequence[WORD_MAX];
    bool estimated;
};

static struct place place_of(struct xml *x)
{
    const struct sdat *s = x->ctx;
    xml_find_place(x);
    return (struct place){s->file, NULL, x->line, x->column};
}

static void fault(struct xml *x, const char *detail, const char *what)
{
    struct sdat *s = x->ctx;
    struct place at = place_of(x);
    find_fault(s->take->findings, &at, bytes_text(detail), "%s", what);
}

static void keep(char to[WORD_MAX], struct bytes text)
{
    snprintf(to, WORD_MAX, "%.*s", (int)text.size, (const char *)text.data);
}

/* ---- a block of observations ---- */

static bool find_unit(struct xml *x)
{
    struct block *b = &((struct sdat *)x->ctx)->block;
    const struct unit *unit = unit_read(bytes_text(b->unit));
    if (unit == NULL || unit->power) {
        fault(x, b->unit, "the unit of these readings is unknown; KWH is expected");
        return false;
    }
    b->mwh = unit->mwh;
    return true;
}

static bool find_times(struct xml *x)
{
    struct block *b = &((struct sdat *)x->ctx)->block;
    struct civil_time start;
    struct civil_time end;
    int64_t count;
    bool minutes = strcmp(b->resolution_unit, "MIN") == 0;
    if (civil_time_parse(bytes_text(b->start), &start) != NUM_OK ||
        civil_time_parse(bytes_text(b->end), &end) != NUM_OK) {
        fault(x, b->start,
              "the interval's start and end in UTC are expected, like "
              "2025-11-04T09:00:00Z");
        return false;
    }
    if (!document_whole(bytes_text(b->resolution), &count) || count <= 0 || count > 1440 ||
        (!minutes && strcmp(b->resolution_unit, "HUR") != 0)) {
        fault(x, b->resolution,
              "a resolution of 15, 30 or 60 MIN is expected; ask for the load "
              "profile");
        return false;
    }
    b->start_s = start.seconds;
    b->end_s = end.seconds;
    b->step_s = count * (minutes ? 60 : 3600);
    return true;
}

/* Decides what the block's observations are. */
static void begin_observations(struct xml *x)
{
    struct sdat *s = x->ctx;
    struct block *b = &s->block;
    b->begun = true;
    b->point = TAKE_NO_POINT;
    if (b->side == METER_ASK) {
        struct place at = place_of(x);
        find_note(s->take->findings, &at, bytes_of("", 0),
                  "left out: readings of neither a consumption nor a production metering point");
        return;
    }
    if (b->product[0] == '\0') {
        fault(x, "", "the product of these readings is missing; " TOTAL " is expected");
        return;
    }
    b->amount = strcmp(b->product, LOCAL) == 0      ? METER_SHARED
                : strcmp(b->product, RESIDUAL) == 0 ? METER_REST
                                                    : METER_METERED;
    if (b->amount == METER_METERED && strcmp(b->product, TOTAL) != 0) {
        struct place at = place_of(x);
        find_note(s->take->findings, &at, bytes_of("", 0),
                  "left out: readings of product %s; only " TOTAL ", the whole active energy, "
                  "counts",
                  b->product);
        return;
    }
    if (find_unit(x) && find_times(x)) {
        struct place at = place_of(x);
        b->point = take_point(s->take, bytes_text(b->id), b->side, &at);
    }
}

static void end_observation(struct xml *x)
{
    struct sdat *s = x->ctx;
    const struct block *b = &s->block;
    struct place at = place_of(x);
    int64_t sequence;
    int64_t mwh;
    if (b->point == TAKE_NO_POINT) {
        return;
    }
    if (!document_whole(bytes_text(s->sequence), &sequence) || sequence < 1 ||
        sequence > (b->end_s - b->start_s) / b->step_s) {
        fault(x, s->sequence,
              "no such position in the block's interval; ask the file's sender for a new export");
    } else if (s->volume[0] == '\0') {
        take_remark(s->take, TAKE_BLANK);
    } else if (document_amount(s->take, bytes_text(s->volume), b->mwh, &at, &mwh)) {
        take_value(s->take,
                   (struct take_value){.point = b->point,
                                       .amount = b->amount,
                                       .start_s = b->start_s + (sequence - 1) * b->step_s,
                                       .step_s = b->step_s,
                                       .mwh = mwh,
                                       .estimated = s->estimated},
                   &at);
    }
}

/* ---- elements ---- */

static void begin_document(struct xml *x, const char *name)
{
    if (strncmp(name, "AggregatedMeteredData", 21) == 0) {
        fault(x, name,
              "sums of a community and no meters; ask for the readings of each meter "
              "(E66)");
        xml_stop(x);
    } else if (strncmp(name, "ValidatedMeteredData", 20) != 0) {
        fault(x, name, "a document without readings; ask for the readings of each meter (E66)");
        xml_stop(x);
    }
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct sdat *s = x->ctx;
    (void)attributes;
    if (x->depth == 1) {
        begin_document(x, name);
    }
    if (strcmp(name, "MeteringData") == 0) {
        s->block = (struct block){0};
    }
    for (size_t i = 0; i < sizeof CONTAINERS / sizeof *CONTAINERS; i++) {
        if (s->within == WITHIN_NOTHING && strcmp(name, CONTAINERS[i].name) == 0) {
            s->within = CONTAINERS[i].within;
            s->within_depth = x->depth;
        }
    }
    if (s->within == WITHIN_OBSERVATION && s->within_depth == x->depth) {
        s->volume[0] = '\0';
        s->sequence[0] = '\0';
        s->estimated = false;
        if (!s->block.begun) {
            begin_observations(x);
        }
    }
}

/* What the document says of itself. */
static void take_head(struct xml *x, const char *name, struct bytes text)
{
    struct sdat *s = x->ctx;
    struct civil_time made;
    if (strcmp(name, "Status") == 0 && bytes_equal(text, bytes_text("1"))) {
        fault(x, "", "this document withdraws an earlier one; leave out both");
        xml_stop(x);
    } else if (strcmp(name, "Creation") == 0 && civil_time_parse(text, &made) == NUM_OK) {
        take_made(s->take, made.seconds);
    }
}

static void take_type(struct xml *x, struct bytes text)
{
    char type[WORD_MAX];
    if (!bytes_equal(text, bytes_text("E66"))) {
        keep(type, text);
        fault(x, type, "a document of another type; ask for the readings of each meter (E66)");
        xml_stop(x);
    }
}

static void take_text(struct xml *x, const char *name, struct bytes text)
{
    struct sdat *s = x->ctx;
    struct block *b = &s->block;
    switch (s->within) {
    case WITHIN_NOTHING:
        take_head(x, name, text);
        return;
    case WITHIN_TYPE:
        take_type(x, text);
        return;
    case WITHIN_INTERVAL:
        keep(strcmp(name, "StartDateTime") == 0 ? b->start : b->end, text);
        return;
    case WITHIN_RESOLUTION:
        keep(strcmp(name, "Unit") == 0 ? b->resolution_unit : b->resolution, text);
        return;
    case WITHIN_CONSUMER:
    case WITHIN_PRODUCER:
        if (strcmp(name, "VSENationalID") == 0) {
            keep(b->id, text);
        }
        return;
    case WITHIN_PRODUCT:
        keep(strcmp(name, "MeasureUnit") == 0 ? b->unit : b->product, text);
        return;
    case WITHIN_OBSERVATION:
        if (strcmp(name, "Volume") == 0) {
            keep(s->volume, text);
        } else if (strcmp(name, "Sequence") == 0) {
            keep(s->sequence, text);
        } else if (strcmp(name, "Condition") == 0) {
            s->estimated =
                bytes_equal(text, bytes_text("21")) || bytes_equal(text, bytes_text("56"));
        }
        return;
    case WITHIN_OTHER:
        return;
    }
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct sdat *s = x->ctx;
    text = texts_trim(text);
    if (text.size > 0) {
        take_text(x, name, text);
    }
    if (s->within == WITHIN_NOTHING || x->depth >= s->within_depth) {
        return;
    }
    if (s->within == WITHIN_OBSERVATION) {
        end_observation(x);
    } else if (s->within == WITHIN_CONSUMER || s->within == WITHIN_PRODUCER) {
        s->block.side = s->within == WITHIN_CONSUMER ? METER_CONSUMES : METER_PRODUCES;
    }
    s->within = WITHIN_NOTHING;
}

static bool known(struct bytes begin)
{
    static const char NAMESPACE[] = "http://www.strom.ch";
    return memmem(begin.data, begin.size, NAMESPACE, sizeof NAMESPACE - 1) != NULL &&
           texts_trim(begin).data[0] == '<';
}

static void read_all(struct source *s, struct take *t)
{
    struct sdat sdat = {.take = t, .file = s->name};
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = &sdat};
    (void)document_xml(s, t, &x);
}

const struct document_format FORMAT_SDAT = {"SDAT-CH E66", known, read_all};
