/* MSCONS: metered values as EDIFACT (ISO 9735), by edi@energy's message guide. An interchange holds
 * messages, a message meters, a meter registers, a register quantities with their times. */
#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/meter/document.h"
#include "apps/energy/meter/zone.h"
#include "apps/formats/table/texts.h"
#include "base/mem.h"
#include "base/scoped.h"

/* A text of 512 characters is the longest element; segments have some hundred. */
enum { SEGMENT_MAX = 8192, BLOCK_BYTES = 64 << 10, WORD_MAX = 80 };

/* What separates the parts of a segment once it is read, whatever the file uses. */
enum { ELEMENT = 0x1d, COMPONENT = 0x1f };

struct segment {
    char text[SEGMENT_MAX];
    size_t size;
    struct place at;
};

struct reader {
    struct source *source;
    uint8_t *block; /* owned */
    size_t at, size;
    uint64_t line;
    uint32_t column; /* of the next character */
    char component, element, decimal, release, terminator;
};

enum segment_end { SEGMENT_READ, SEGMENT_NONE, SEGMENT_CUT, SEGMENT_LONG };

enum series { SERIES_UNKNOWN, SERIES_COUNTS, SERIES_LEFT_OUT };

struct mscons {
    struct take *take;
    char decimal; /* 0: no UNA says it */
    bool open;    /* an interchange has begun and not ended */
    bool foreign; /* a message of another type */
    char meter[WORD_MAX];
    enum series series;
    uint32_t point;

    /* The quantity whose times are awaited. */
    bool pending, estimated, blank;
    int64_t mwh, start_s, end_s;
    struct place at;
};

/* ---- segments ---- */

/* -1 at the end. */
static int next_char(struct reader *r)
{
    if (r->at == r->size) {
        r->size = source_bytes(r->source, r->block, BLOCK_BYTES);
        r->at = 0;
        if (r->size == 0) {
            return -1;
        }
    }
    int c = r->block[r->at++];
    r->column++;
    if (c == '\n') {
        r->line++;
        r->column = 1;
    }
    return c;
}

/* "UNA:+.? '": the six characters that a file is written with. */
static void read_service(struct reader *r)
{
    char service[6];
    for (size_t i = 0; i < sizeof service; i++) {
        service[i] = (char)next_char(r);
    }
    r->component = service[0];
    r->element = service[1];
    r->decimal = service[2];
    r->release = service[3] == ' ' ? '\0' : service[3];
    r->terminator = service[5];
}

static bool is_line_end(int c)
{
    return c == '\r' || c == '\n';
}

/* Line ends may stand behind segments, or every 80 characters: they are no part of them. */
static enum segment_end read_segment(struct reader *r, struct segment *s)
{
    s->size = 0;
    for (;;) {
        struct place at = {r->source->name, NULL, r->line, r->column};
        int c = next_char(r);
        if (c < 0) {
            return s->size == 0 ? SEGMENT_NONE : SEGMENT_CUT;
        }
        if (c == (uint8_t)r->terminator) {
            if (s->size > 0) {
                return SEGMENT_READ;
            }
            continue;
        }
        if (is_line_end(c) || (s->size == 0 && (c == ' ' || c == '\t'))) {
            continue;
        }
        if (s->size == SEGMENT_MAX) {
            return SEGMENT_LONG;
        }
        if (s->size == 0) {
            s->at = at;
        }
        if (c == (uint8_t)r->release && c != '\0') {
            do {
                c = next_char(r);
            } while (is_line_end(c));
            s->text[s->size++] = (char)c;
            continue;
        }
        s->text[s->size++] = c == (uint8_t)r->element     ? ELEMENT
                             : c == (uint8_t)r->component ? COMPONENT
                                                          : (char)c;
        if (s->size == 3 && memcmp(s->text, "UNA", 3) == 0) {
            read_service(r);
            s->size = 0;
        }
    }
}

/* The n-th part between separators, from 0; empty: it is not there. */
static struct bytes cut(struct bytes text, char separator, size_t n)
{
    size_t begin = 0;
    for (size_t i = 0; i <= text.size; i++) {
        if (i == text.size || text.data[i] == (uint8_t)separator) {
            if (n == 0) {
                return bytes_of(text.data + begin, i - begin);
            }
            n--;
            begin = i + 1;
        }
    }
    return bytes_of("", 0);
}

static struct bytes part(const struct segment *s, size_t element, size_t component)
{
    return texts_trim(cut(cut(bytes_of(s->text, s->size), ELEMENT, element), COMPONENT, component));
}

static bool is(struct bytes text, const char *word)
{
    return bytes_equal(text, bytes_text(word));
}

static void fault(struct mscons *m, const struct place *at, struct bytes detail, const char *what)
{
    find_fault(m->take->findings, at, detail, "%s", what);
}

/* ---- times ---- */

static int64_t digits(struct bytes text, size_t at, size_t count)
{
    int64_t value = 0;
    for (size_t i = at; i < at + count; i++) {
        value = value * 10 + (text.data[i] - '0');
    }
    return value;
}

/* Behind the minutes: "+01", "-0330", "Z"; nothing: *ret_local. */
static bool parse_offset(struct bytes text, int64_t *ret_offset_s, bool *ret_local)
{
    *ret_offset_s = 0;
    *ret_local = text.size == 0;
    if (text.size == 0 || is(text, "Z") || is(text, "UTC") || is(text, "GMT")) {
        return true;
    }
    if ((text.data[0] != '+' && text.data[0] != '-') || (text.size != 3 && text.size != 5)) {
        return false;
    }
    for (size_t i = 1; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
    }
    *ret_offset_s = digits(text, 1, 2) * 3600 + (text.size == 5 ? digits(text, 3, 2) * 60 : 0);
    *ret_offset_s *= text.data[0] == '-' ? -1 : 1;
    return true;
}

/* A time as German clocks show it, or those of the zone that the user named. */
static bool find_instant(struct mscons *m, const struct segment *s, int64_t local_s, int64_t *ret)
{
    struct civil_zone zone;
    const char *name = m->take->options->zone == NULL ? "Europe/Berlin" : m->take->options->zone;
    if (!zone_find(name, &zone) || zone_instant(zone, local_s, ret) != ZONE_ONCE) {
        fault(m, &s->at, part(s, 1, 1),
              "this time has no offset, and clocks showed it twice that night or never; ask for "
              "times with an offset (format 303)");
        return false;
    }
    find_note(m->take->findings, &s->at, bytes_of("", 0), "times without an offset are read as %s",
              name);
    return true;
}

/* "yyyymmddhhmm" and an offset (format 303), or none (203). */
static bool parse_time(struct mscons *m, const struct segment *s, int64_t *ret)
{
    struct bytes text = part(s, 1, 1);
    struct bytes format = part(s, 1, 2);
    int32_t day;
    int64_t offset_s;
    bool local;
    bool good = text.size >= 12 && (is(format, "303") || is(format, "203"));
    for (size_t i = 0; good && i < 12; i++) {
        good = text.data[i] >= '0' && text.data[i] <= '9';
    }
    good =
        good && parse_offset(bytes_of(text.data + 12, text.size - 12), &offset_s, &local) &&
        local == is(format, "203") && digits(text, 8, 2) <= 24 && digits(text, 10, 2) < 60 &&
        civil_day_make((struct civil_date){(int32_t)digits(text, 0, 4), (int32_t)digits(text, 4, 2),
                                           (int32_t)digits(text, 6, 2)},
                       &day) == NUM_OK;
    if (!good) {
        fault(m, &s->at, text,
              "a time like 202511040900?+00 in format 303 is expected; ask for another file");
        return false;
    }
    int64_t local_s = day * INT64_C(86400) + digits(text, 8, 2) * 3600 + digits(text, 10, 2) * 60;
    *ret = local_s - offset_s;
    return !local || find_instant(m, s, local_s, ret);
}

/* ---- quantities ---- */

static void end_quantity(struct mscons *m)
{
    if (!m->pending) {
        return;
    }
    m->pending = false;
    if (m->start_s == INT64_MIN || m->end_s <= m->start_s) {
        fault(m, &m->at, bytes_of("", 0),
              "a quantity needs the start (DTM+163) and the end (DTM+164) of its interval; ask for "
              "the load profile");
    } else if (m->blank) {
        take_remark(m->take, TAKE_BLANK);
    } else {
        take_value(m->take,
                   (struct take_value){.point = m->point,
                                       .start_s = m->start_s,
                                       .step_s = m->end_s - m->start_s,
                                       .mwh = m->mwh,
                                       .estimated = m->estimated},
                   &m->at);
    }
}

/* The number with a decimal point. The file's sign is that of its UNA; without one both are
 * allowed. There are no groups of thousands. */
static bool read_amount(struct mscons *m, const struct segment *s, int64_t unit_mwh)
{
    struct bytes text = part(s, 1, 1);
    char number[WORD_MAX];
    size_t size = text.size < sizeof number ? text.size : sizeof number;
    for (size_t i = 0; i < size; i++) {
        char c = (char)text.data[i];
        bool sign = c == '.' || c == ',';
        bool right = m->decimal == '\0' || c == m->decimal;
        number[i] = !sign ? c : right ? '.' : '?';
    }
    if (memchr(number, '?', size) != NULL) {
        fault(m, &s->at, text,
              "another decimal sign than the file announces in UNA; ask for "
              "another file");
        return false;
    }
    return document_amount(m->take, bytes_of(number, size), unit_mwh, &s->at, &m->mwh);
}

/* edi@energy: 220 true, 67 substitute, Z18 provisional; the others say that there is none. */
static void read_quantity(struct mscons *m, const struct segment *s)
{
    static const char *const NO_VALUE[] = {"20", "79", "187", "201", "Z30"};
    struct bytes kind = part(s, 1, 0);
    struct bytes name = part(s, 1, 2);
    const struct unit *unit = unit_read(name.size == 0 ? bytes_text("kWh") : name);
    if (m->series == SERIES_UNKNOWN) {
        fault(
            m, &s->at, bytes_of("", 0),
            "whose readings? LOC+172 with the meter and PIA+5 with the register must stand before "
            "them; ask for the load profile of each meter");
        m->series = SERIES_LEFT_OUT;
    }
    if (m->series == SERIES_LEFT_OUT) {
        return;
    }
    m->blank = false;
    for (size_t i = 0; i < sizeof NO_VALUE / sizeof *NO_VALUE; i++) {
        m->blank = m->blank || is(kind, NO_VALUE[i]);
    }
    m->estimated = is(kind, "67") || is(kind, "Z18");
    if (!m->blank && !m->estimated && !is(kind, "220")) {
        fault(m, &s->at, kind, "a kind of quantity that is unknown; 220, 67 or Z18 are readings");
        return;
    }
    if (unit == NULL || unit->power) {
        fault(m, &s->at, name, "the unit of this reading is unknown; KWH is expected");
        return;
    }
    m->at = s->at;
    m->start_s = INT64_MIN;
    m->end_s = INT64_MIN;
    m->pending = m->blank || read_amount(m, s, unit->mwh);
}

static void read_time(struct mscons *m, const struct segment *s)
{
    bool start = is(part(s, 1, 0), "163");
    if (m->pending && (start || is(part(s, 1, 0), "164"))) {
        m->pending = parse_time(m, s, start ? &m->start_s : &m->end_s);
    }
}

/* ---- what stands above them ---- */

/* "1-1:1.29.0*255": the measure behind the colon, and how it is formed. */
static bool parse_register(struct bytes obis, int64_t *ret_measure, int64_t *ret_form)
{
    const uint8_t *colon = obis.size == 0 ? NULL : memchr(obis.data, ':', obis.size);
    if (colon != NULL) {
        size_t size = (size_t)(colon - obis.data) + 1;
        obis = bytes_of(obis.data + size, obis.size - size);
    }
    return document_whole(cut(obis, '.', 0), ret_measure) &&
           document_whole(cut(obis, '.', 1), ret_form);
}

static void read_register(struct mscons *m, const struct segment *s)
{
    struct bytes obis = part(s, 2, 0);
    char joined[WORD_MAX];
    int64_t measure;
    int64_t form;
    if (!is(part(s, 1, 0), "5")) {
        return;
    }
    if (obis.size > 0 && memchr(obis.data, '.', obis.size) == NULL) {
        /* Some write the colon of 1-1:1.29.0 without the release character. */
        struct bytes rest = part(s, 2, 1);
        int size = snprintf(joined, sizeof joined, "%.*s:%.*s", (int)obis.size,
                            (const char *)obis.data, (int)rest.size, (const char *)rest.data);
        obis = bytes_of(joined, (size_t)size < sizeof joined ? (size_t)size : 0);
    }
    m->series = SERIES_LEFT_OUT;
    /* The first group of an OBIS code is the medium: 4 to 9 are heat, cooling, gas and water. */
    if (!parse_register(obis, &measure, &form) || obis.data[0] == '7' ||
        (obis.data[0] >= '4' && obis.data[1] == '-')) {
        fault(m, &s->at, obis,
              "a register like 1-1:1.29.0 is expected; ask for the load profile of "
              "electricity");
    } else if (form != 29) {
        fault(m, &s->at, obis,
              "a register reading or a peak and no load profile; ask for 1-1:1.29.0 "
              "(consumption) or 1-1:2.29.0 (feed-in)");
    } else if (measure != 1 && measure != 2) {
        find_note(m->take->findings, &s->at, obis,
                  "left out: only 1.29.0 (consumption) and 2.29.0 (feed-in) count");
    } else {
        m->point = take_point(m->take, bytes_text(m->meter),
                              measure == 1 ? METER_CONSUMES : METER_PRODUCES, &s->at);
        m->series = m->point == TAKE_NO_POINT ? SERIES_LEFT_OUT : SERIES_COUNTS;
    }
}

static void begin_message(struct mscons *m, const struct segment *s)
{
    struct bytes type = part(s, 2, 0);
    m->foreign = !is(type, "MSCONS");
    m->meter[0] = '\0';
    m->series = SERIES_UNKNOWN;
    if (m->foreign) {
        fault(m, &s->at, type, "a message without readings; ask for MSCONS with the load profile");
    }
}

static void take_segment(struct mscons *m, const struct segment *s)
{
    struct bytes tag = part(s, 0, 0);
    if (is(tag, "DTM")) {
        read_time(m, s);
        return;
    }
    if (is(tag, "STS")) {
        return; /* why a value was substituted */
    }
    end_quantity(m);
    if (is(tag, "UNB")) {
        m->open = true;
    } else if (is(tag, "UNZ")) {
        m->open = false;
    } else if (is(tag, "UNH")) {
        begin_message(m, s);
    } else if (m->foreign) {
        return;
    } else if (is(tag, "QTY")) {
        read_quantity(m, s);
    } else if (is(tag, "BGM") && is(part(s, 3, 0), "1")) {
        fault(m, &s->at, part(s, 2, 0), "this message withdraws an earlier one; leave out both");
    } else if (is(tag, "NAD") && is(part(s, 1, 0), "DP")) {
        m->meter[0] = '\0';
        m->series = SERIES_UNKNOWN;
    } else if (is(tag, "LOC") && is(part(s, 1, 0), "172")) {
        struct bytes id = part(s, 2, 0);
        snprintf(m->meter, sizeof m->meter, "%.*s", (int)id.size, (const char *)id.data);
        m->series = SERIES_UNKNOWN;
    } else if (is(tag, "LIN")) {
        m->series = SERIES_UNKNOWN;
    } else if (is(tag, "PIA")) {
        read_register(m, s);
    }
}

/* ---- the interchange ---- */

static bool known(struct bytes begin)
{
    struct bytes text = texts_trim(begin);
    if (bytes_has_prefix(text, bytes_text("UNA")) && text.size > 9) {
        text = texts_trim(bytes_of(text.data + 9, text.size - 9));
    }
    return bytes_has_prefix(text, bytes_text("UNB"));
}

static void read_all(struct source *s, struct take *t)
{
    struct reader r = {.source = s, .line = 1, .column = 1};
    struct mscons m = {.take = t};
    SCOPED_FREE struct segment *segment = mem_new(1, sizeof *segment);
    enum segment_end end;
    r.component = ':';
    r.element = '+';
    r.release = '?';
    r.terminator = '\'';
    r.block = mem_new(1, BLOCK_BYTES);
    source_rewind(s);
    while ((end = read_segment(&r, segment)) == SEGMENT_READ) {
        m.decimal = r.decimal;
        take_segment(&m, segment);
    }
    struct place at = {s->name, NULL, r.line, r.column};
    if (end == SEGMENT_LONG) {
        fault(&m, &segment->at, bytes_of("", 0),
              "this segment never ends; the file is damaged: fetch it again");
    } else if (end == SEGMENT_CUT || m.open) {
        fault(&m, &at, bytes_of("", 0),
              "the file is cut off: its end (UNZ) is missing; fetch it again");
    }
    free(r.block);
}

const struct document_format FORMAT_MSCONS = {"MSCONS", known, read_all};
