/* EDA's ConsumptionRecord (Austria): one meter, with a series of intervals for each meter code.
 * The meaning of a code depends on which others are present, so the document is read twice. */
#include <stdio.h>

#include "apps/energy/meter/document.h"
#include "apps/formats/table/texts.h"
#include "apps/formats/table/words.h"
#include "rules/model/civil.h"

enum { TEXT_MAX = 80 };

enum series_kind {
    SERIES_OTHER,
    SERIES_TOTAL,
    SERIES_FACTOR,  /* the total times the participation factor; replaces the total */
    SERIES_GRID,    /* the total, but in a community only the rest after sharing */
    SERIES_SURPLUS, /* a producer's rest after sharing */
    SERIES_COVERED, /* consumption that the community covered */
};

static const struct meter_code {
    const char *text;
    enum meter_side side;
    enum series_kind kind;
} CODES[] = {
    {"1-1:1.9.0", METER_CONSUMES, SERIES_TOTAL},
    {"1-1:2.9.0", METER_PRODUCES, SERIES_TOTAL},
    {"1-1:1.9.0 G.01", METER_CONSUMES, SERIES_TOTAL},
    {"1-1:2.9.0 G.01", METER_PRODUCES, SERIES_TOTAL},
    {"1-1:1.9.0 G.01T", METER_CONSUMES, SERIES_FACTOR},
    {"1-1:2.9.0 G.01T", METER_PRODUCES, SERIES_FACTOR},
    {"1-1:1.9.0 P.01", METER_CONSUMES, SERIES_GRID},
    {"1-1:2.9.0 P.01", METER_PRODUCES, SERIES_GRID},
    {"1-1:2.9.0 P.01T", METER_PRODUCES, SERIES_SURPLUS},
    {"1-1:2.9.0 G.03", METER_CONSUMES, SERIES_COVERED},
};

struct interval {
    int64_t start_s, end_s; /* 0: missing or invalid */
    char amount[TEXT_MAX];
    bool estimated;
};

struct reader {
    struct take *take;
    const char *file;
    bool second_pass;
    /* From the first pass. */
    char meter[TEXT_MAX];
    size_t meters;
    bool community;
    int64_t factor_from_s[METER_PRODUCES + 1], factor_until_s[METER_PRODUCES + 1];
    /* The current series. */
    struct meter_code code;
    const struct unit *unit;
    struct interval interval;
};

static struct place place_of(struct xml *x)
{
    const struct reader *r = x->ctx;
    xml_find_place(x);
    return (struct place){r->file, NULL, x->line, x->column};
}

/* A text that is too long becomes empty, which its user refuses. */
static void keep(char to[TEXT_MAX], struct bytes text)
{
    to[0] = '\0';
    if (text.size > 0 && text.size < TEXT_MAX) {
        snprintf(to, TEXT_MAX, "%.*s", (int)text.size, (const char *)text.data);
    }
}

static int64_t instant_of(struct bytes text)
{
    struct civil_time time;
    return civil_time_parse(text, &time) == NUM_OK ? time.seconds : 0;
}

static void begin_series(struct xml *x, const char **attributes)
{
    struct reader *r = x->ctx;
    const char *code = xml_attribute(attributes, "MeterCode");
    const char *unit = xml_attribute(attributes, "UOM");
    if (code == NULL) {
        code = "";
    }
    if (unit == NULL) {
        unit = "";
    }
    r->code = (struct meter_code){.kind = SERIES_OTHER};
    for (size_t i = 0; i < sizeof CODES / sizeof *CODES; i++) {
        if (strcmp(code, CODES[i].text) == 0) {
            r->code = CODES[i];
        }
    }
    r->community = r->community || strstr(code, " G.0") != NULL;
    if (!r->second_pass) {
        return;
    }
    const struct place at = place_of(x);
    r->unit = unit_read(bytes_text(unit));
    if (r->code.kind == SERIES_GRID && r->community && r->code.side == METER_CONSUMES) {
        r->code.kind = SERIES_OTHER;
    }
    if (r->code.kind == SERIES_OTHER) {
        find_note(r->take->findings, &at, bytes_text(code),
                  "this meter code is not read: it is not the meter's total electricity");
    } else if (r->unit == NULL || r->unit->power) {
        find_fault(r->take->findings, &at, bytes_text(unit),
                   "no unit of electric energy: kWh is expected; is this a gas meter?");
        r->code.kind = SERIES_OTHER;
    }
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct reader *r = x->ctx;
    if (strcmp(name, "EnergyData") == 0) {
        begin_series(x, attributes);
    } else if (strcmp(name, "EP") == 0) {
        r->interval = (struct interval){0};
    }
}

static void end_interval(struct xml *x)
{
    struct reader *r = x->ctx;
    const struct interval *v = &r->interval;
    const enum series_kind kind = r->code.kind;
    int64_t *from = &r->factor_from_s[r->code.side];
    int64_t *until = &r->factor_until_s[r->code.side];
    int64_t mwh;
    if (kind == SERIES_FACTOR) {
        if (*from == 0 || v->start_s < *from) {
            *from = v->start_s;
        }
        if (v->end_s > *until) {
            *until = v->end_s;
        }
    }
    const bool replaced =
        (kind == SERIES_TOTAL || kind == SERIES_GRID) && v->start_s >= *from && v->start_s < *until;
    if (!r->second_pass || kind == SERIES_OTHER || replaced) {
        return;
    }
    const struct place at = place_of(x);
    if (v->start_s <= 0 || v->end_s <= v->start_s) {
        find_fault(r->take->findings, &at, bytes_of(NULL, 0),
                   "an interval needs a start (DTF) and a later end (DTT), with UTC offsets; "
                   "download the file again");
        return;
    }
    const uint32_t point = take_point(r->take, bytes_text(r->meter), r->code.side, &at);
    if (point == TAKE_NO_POINT ||
        !document_amount(r->take, bytes_text(v->amount), r->unit->mwh, &at, &mwh)) {
        return;
    }
    const bool is_rest = kind == SERIES_SURPLUS || (kind == SERIES_GRID && r->community);
    take_value(r->take,
               (struct take_value){.point = point,
                                   .amount = kind == SERIES_COVERED ? METER_SHARED
                                             : is_rest              ? METER_REST
                                                                    : METER_METERED,
                                   .start_s = v->start_s,
                                   .step_s = v->end_s - v->start_s,
                                   .mwh = mwh,
                                   .estimated = v->estimated},
               &at);
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct reader *r = x->ctx;
    char folded[HEADING_MAX];
    text = texts_trim(text);
    if (strcmp(name, "DTF") == 0) {
        r->interval.start_s = instant_of(text);
    } else if (strcmp(name, "DTT") == 0) {
        r->interval.end_s = instant_of(text);
    } else if (strcmp(name, "BQ") == 0) {
        keep(r->interval.amount, text);
    } else if (strcmp(name, "MM") == 0) {
        r->interval.estimated = words_estimated(words_fold(text, folded));
    } else if (strcmp(name, "EP") == 0) {
        end_interval(x);
    } else if (strcmp(name, "EnergyData") == 0) {
        r->code.kind = SERIES_OTHER;
    } else if (strcmp(name, "MeteringPoint") == 0) {
        keep(r->meter, text);
        r->meters++;
    } else if (strcmp(name, "DocumentCreationDateTime") == 0) {
        take_made(r->take, instant_of(text));
    }
}

static bool known(struct bytes begin)
{
    static const char ROOT[] = "ConsumptionRecord";
    return memmem(begin.data, begin.size, ROOT, sizeof ROOT - 1) != NULL &&
           texts_trim(begin).data[0] == '<';
}

static bool read_pass(struct source *s, struct reader *r)
{
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = r};
    return document_xml(s, r->take, &x);
}

static void read_all(struct source *s, struct take *t)
{
    struct reader r = {.take = t, .file = s->name};
    const struct place at = {.file = s->name};
    if (!read_pass(s, &r)) {
        return;
    }
    if (r.meters != 1) {
        find_fault(t->findings, &at, bytes_of(NULL, 0),
                   "exactly one MeteringPoint is expected; save each record in its own file");
        return;
    }
    r.second_pass = true;
    (void)read_pass(s, &r);
}

const struct document_format FORMAT_EDA_RECORD = {"EDA ConsumptionRecord", known, read_all};
