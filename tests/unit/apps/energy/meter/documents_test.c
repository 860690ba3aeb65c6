/* What SDAT, Green Button and MSCONS documents say, as grid operators write them. The functions of
 * take.h are replaced: they write down what they are told. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "apps/energy/meter/document.h"
#include "tests/unit/findings_print.h"

enum { POINTS = 16 };

static struct buf told;
static char points[POINTS][64];
static uint32_t point_count, reading_count;

uint32_t take_point(struct take *t, struct bytes id, enum meter_side side, const struct place *at)
{
    char name[64];
    if (id.size == 0) {
        find_fault(t->findings, at, id, "whose meter?");
        return TAKE_NO_POINT;
    }
    snprintf(name, sizeof name, "%c%.*s",
             side == METER_ASK        ? '?'
             : side == METER_CONSUMES ? 'c'
                                      : 'p',
             (int)id.size, (const char *)id.data);
    for (uint32_t i = 0; i < point_count; i++) {
        if (strcmp(points[i], name) == 0) {
            return i;
        }
    }
    assert_true(point_count < POINTS);
    memcpy(points[point_count], name, sizeof name);
    return point_count++;
}

/* Times are told in minutes since 2025-11-04T09:00Z. */
void take_value(struct take *t, struct take_value v, const struct place *at)
{
    static const char *const AMOUNTS[METER_AMOUNTS] = {"", " shared", " rest"};
    assert_true(v.point < point_count);
    assert_true(v.mwh >= 0);
    assert_true(at->line > 0);
    reading_count++;
    buf_printf(&told, "%s %lld+%lld %lld%s\n", points[v.point],
               (long long)(v.start_s - INT64_C(1762246800)) / 60, (long long)v.step_s / 60,
               (long long)v.mwh, AMOUNTS[v.amount]);
    if (v.estimated) {
        take_remark(t, TAKE_ESTIMATED);
    }
}

void take_remark(struct take *t, enum take_remark remark)
{
    static const char *const NAMES[] = {"estimated", "blank", "rounded"};
    (void)t;
    buf_printf(&told, "%s\n", NAMES[remark]);
}

void take_made(struct take *t, int64_t made_s)
{
    (void)t;
    buf_printf(&told, "made %lld\n", (long long)made_s);
}

/* Reads a text and leaves in `told` what came of it, faults and notices last. */
static void read_text(const struct document_format *format, const char *text)
{
    char path[] = "/tmp/concordat-document-XXXXXX";
    struct source s;
    struct errtext why;
    struct findings f = {0};
    struct meter_options options = {.now_s = 0};
    struct take t = {.options = &options, .findings = &f};
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
    close(fd);
    assert_false(failed(source_open(path, &s, &why)));
    unlink(path);
    s.name = "f";
    assert_true(source_decode(&s, &(struct findings){0}));
    assert_true(format->known(bytes_text(text)));
    point_count = 0;
    reading_count = 0;
    buf_done(&told);
    buf_init(&told, 1 << 20);
    format->read(&s, &t);
    findings_print(&f, "", &told);
    buf_put_u8(&told, 0);
    findings_done(&f);
    source_close(&s);
}

static void expect(const struct document_format *format, const char *text, const char *expected)
{
    read_text(format, text);
    assert_string_equal((const char *)told.data, expected);
}

/* A fault that has these words, and no reading. */
static void refuse(const struct document_format *format, const char *text, const char *words)
{
    read_text(format, text);
    const char *all = (const char *)told.data;
    if (strstr(all, words) == NULL || reading_count > 0) {
        fail_msg("'%s' is expected, and no reading: %s", words, all);
    }
}

/* Writes a text of pieces; the result lives until the next call. */
static const char *join(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
static const char *join(const char *fmt, ...)
{
    static char text[8192];
    va_list args;
    va_start(args, fmt);
    int size = vsnprintf(text, sizeof text, fmt, args);
    va_end(args);
    assert_true(size > 0 && (size_t)size < sizeof text);
    return text;
}

/* ---- SDAT ---- */

#define SDAT(name, body) "<" name " xmlns=\"http://www.strom.ch\">" body "</" name ">"
#define SDAT_HEAD                                                                                  \
    "<InstanceDocument><DocumentType><ebIXCode>E66</ebIXCode></DocumentType>"                      \
    "<Status>5</Status></InstanceDocument><BusinessScopeProcess><ReportPeriod><StartDateTime>x"    \
    "</StartDateTime></ReportPeriod></BusinessScopeProcess>"
#define SDAT_BLOCK(minutes, point, id, product, unit, observations)                                \
    "<MeteringData><Interval><StartDateTime>2025-11-04T09:00:00Z</StartDateTime>"                  \
    "<EndDateTime>2025-11-04T10:00:00Z</EndDateTime></Interval><Resolution><Resolution>" minutes   \
    "</Resolution><Unit>MIN</Unit></Resolution><" point "MeteringPoint><VSENationalID>" id         \
    "</VSENationalID></" point "MeteringPoint><Product><ID>" product "</ID><MeasureUnit>" unit     \
    "</MeasureUnit></Product><Community><CommunityType><VSENationalCode>L1</VSENationalCode>"      \
    "</CommunityType></Community>" observations "</MeteringData>"
#define SDAT_AT(sequence, volume)                                                                  \
    "<Observation><Position><Sequence>" sequence "</Sequence></Position>" volume "</Observation>"
#define TOTAL "8716867000030"

/* Prefixes, parts of the whole and an element that shares a name with the product's code. */
static void sdat_blocks_are_read(void **state)
{
    static const char FIRST[] =
        SDAT_BLOCK("15", "Consumption", "CH1", TOTAL, "KWH",
                   "<Observation><Position><Sequence>3</Sequence></Position>"
                   "<Volume>0.5</Volume><Condition>21</Condition>"
                   "</Observation>%s%s");
    static const char SECOND[] =
        SDAT_BLOCK("30", "Production", "CH1", "<ebIXCode>" TOTAL "</ebIXCode>", "KWH", "%s");
    static const char THIRD[] =
        SDAT_BLOCK("15", "Consumption", "CH1", "8716867000047", "KWH", "\n%s");
    char blocks[3][2048];
    (void)state;
    snprintf(blocks[0], sizeof *blocks, FIRST, SDAT_AT("1", "<Volume> 1 </Volume>"),
             SDAT_AT("2", ""));
    snprintf(blocks[1], sizeof *blocks, SECOND, SDAT_AT("2", "<Volume>0.0000005</Volume>"));
    snprintf(blocks[2], sizeof *blocks, THIRD, SDAT_AT("1", "<Volume>7</Volume>"));
    expect(
        &FORMAT_SDAT,
        join(SDAT("ValidatedMeteredData_16", SDAT_HEAD "%s%s%s"), blocks[0], blocks[1], blocks[2]),
        "cCH1 30+15 500000\nestimated\ncCH1 0+15 1000000\nblank\nrounded\npCH1 30+30 1\n"
        "f:2:1: left out: readings of product 8716867000047; only 8716867000030, the whole "
        "active energy, counts\n");
}

static void sdat_doubts_are_refused(void **state)
{
    static const struct {
        const char *text, *words;
    } cases[] = {
        {SDAT("AggregatedMeteredData_13", ""), "sums of a community"},
        {SDAT("ValidatedMeteredData_16", "<DocumentType><ebIXCode>E31</ebIXCode></DocumentType>"),
         "'E31': a document of another type"},
        {SDAT("ValidatedMeteredData_16", "<Status>1</Status>"), "withdraws an earlier one"},
        {SDAT("ValidatedMeteredData_16",
              SDAT_BLOCK("15", "Consumption", "CH1", TOTAL, "KVR", SDAT_AT("1", ""))),
         "'KVR': the unit of these readings is unknown"},
        {SDAT("ValidatedMeteredData_16",
              SDAT_BLOCK("15", "Consumption", "", TOTAL, "KWH", SDAT_AT("1", ""))),
         "whose meter?"},
        {SDAT("ValidatedMeteredData_16",
              SDAT_BLOCK("15", "Consumption", "CH1", TOTAL, "KWH", SDAT_AT("5", ""))),
         "'5': no such position"},
        {SDAT("ValidatedMeteredData_16", SDAT_BLOCK("15", "Consumption", "CH1", TOTAL, "KWH",
                                                    SDAT_AT("1", "<Volume>1,5</Volume>"))),
         "'1,5': a number is expected"},
        {SDAT("ValidatedMeteredData_16", SDAT_BLOCK("15", "Consumption", "CH1", TOTAL, "KWH",
                                                    SDAT_AT("1", "<Volume>-1</Volume>"))),
         "energy below zero"},
        {SDAT("ValidatedMeteredData_16",
              SDAT_BLOCK("x", "Consumption", "CH1", TOTAL, "KWH", SDAT_AT("1", ""))),
         "'x': a resolution of 15"},
        {"<a xmlns=\"http://www.strom.ch\">\n<b>", "a document without readings"},
        {"<ValidatedMeteredData xmlns=\"http://www.strom.ch\">\n<b></c>", "f:2:6: the document is"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        refuse(&FORMAT_SDAT, cases[i].text, cases[i].words);
    }
}

/* ---- Green Button ---- */

#define FEED(body) "<feed xmlns:espi=\"http://naesb.org/espi\">" body "</feed>"
#define LINK(rel, href) "<link href=\"" href "\" rel=\"" rel "\"/>"
#define TYPE(id, fields)                                                                           \
    "<entry>" LINK(                                                                                \
        "self", "https://u.example/espi/ReadingType/" id) "<content><espi:ReadingType>" fields     \
                                                          "</espi:ReadingType></content></entry>"
#define METER(id, type)                                                                            \
    "<entry>" LINK("self", "/espi/UsagePoint/" id "/MeterReading/1")                               \
        LINK("related", "/espi/ReadingType/" type) "<content><MeterReading/></content></entry>"
#define READING(start, value)                                                                      \
    "<IntervalReading><timePeriod><duration>900</duration><start>" start "</start></timePeriod>"   \
    "<value>" value "</value></IntervalReading>"
#define BLOCK(id, readings)                                                                        \
    "<entry><content><IntervalBlock "                                                              \
    "xmlns=\"http://naesb.org/espi\"><interval><duration>9</duration>"                             \
    "<start>1</start></interval>" readings "</IntervalBlock></content>" LINK(                      \
        "up", "https://u.example/espi/UsagePoint/" id "/MeterReading/1/IntervalBlock/") "</entry>"

/* The types come last, and the links of some entries behind their content. */
static void green_button_links_are_followed(void **state)
{
    static const char *const ENTRIES[] = {
        BLOCK("7",
              READING("1762246800",
                      "413") "<IntervalReading><timePeriod><start>1762247700</start></timePeriod>"
                             "<ReadingQuality><quality>8</quality></ReadingQuality><value>2</value>"
                             "</IntervalReading>"),
        BLOCK("8", READING("1762246800", "5") READING("1762247700", "")),
        METER("7", "1") METER("8", "2"),
        TYPE("2", "<flowDirection>19</flowDirection><uom>72</uom>"
                  "<powerOfTenMultiplier>3</powerOfTenMultiplier>"),
        TYPE("1", "<accumulationBehaviour>4</accumulationBehaviour><uom>72</uom>"
                  "<intervalLength>900</intervalLength><flowDirection>1</flowDirection>"),
    };
    (void)state;
    expect(&FORMAT_GREEN_BUTTON,
           join(FEED("%s%s%s%s%s"), ENTRIES[0], ENTRIES[1], ENTRIES[2], ENTRIES[3], ENTRIES[4]),
           "c7 0+15 413000\nc7 15+15 2000\nestimated\np8 0+15 5000000\nblank\n");
}

/* Some feeds have no links: then there must be one meter and one type. */
static void green_button_without_links_needs_one_type(void **state)
{
    static const char ENTRY[] = "<entry><content><ReadingType><uom>72</uom></ReadingType></content>"
                                "</entry>";
    static const char USAGE[] = "<entry>" LINK(
        "self", "UsagePoint/12/") "<content><UsagePoint/></content></"
                                  "entry><entry><content><IntervalBlock>" READING(
                                      "1762246800", "4") "</IntervalBlock></content></entry>";
    (void)state;
    expect(&FORMAT_GREEN_BUTTON, join(FEED("%s%s"), ENTRY, USAGE), "?12 0+15 4000\n");
    refuse(&FORMAT_GREEN_BUTTON, join(FEED("%s%s%s"), ENTRY, ENTRY, USAGE), "no link leads");
}

static void green_button_doubts_are_refused(void **state)
{
    static const struct {
        const char *type, *words;
    } cases[] = {
        {"<uom>38</uom>", "'38': the unit of these readings"},
        {"", "the unit of these readings"},
        {"<uom>72</uom><accumulationBehaviour>1</accumulationBehaviour>", "but a register"},
        {"<uom>72</uom><flowDirection>4</flowDirection>", "'4': flowDirection 1"},
        {"<uom>72</uom><commodity>7</commodity>", "not of electricity"},
        {"<uom>72</uom><powerOfTenMultiplier>x</powerOfTenMultiplier>", "whole number from -12"},
        {"<uom>72</uom>", "'': a number is expected"},
    };
    (void)state;
    for (size_t i = 0; i + 1 < sizeof cases / sizeof *cases; i++) {
        refuse(&FORMAT_GREEN_BUTTON,
               join(FEED("%s<entry>" LINK(
                        "self", "/ReadingType/1") "<ReadingType>%s</ReadingType></entry>%s"),
                    BLOCK("7", READING("1762246800", "1")), cases[i].type, METER("7", "1")),
               cases[i].words);
    }
    refuse(&FORMAT_GREEN_BUTTON,
           FEED(TYPE("1", "<uom>72</uom>") METER("7", "1") BLOCK("7", READING("1762246800", "x"))),
           "'x': a number is expected");
    refuse(&FORMAT_GREEN_BUTTON,
           FEED(TYPE("1", "<uom>72</uom>") METER("7", "1") BLOCK("7", READING("", "1"))),
           "start and duration in seconds");
}

/* ---- MSCONS ---- */

#define BEGIN "UNB+UNOC:3+1:500+2:500+250101:0600+X'UNH+1+MSCONS:D:04B:UN:2.4c'BGM+7+X+9'"
#define AT(id, obis) "NAD+DP'LOC+172+" id "'LIN+1'PIA+5+" obis ":SRW'"
#define TIMES(from, to) "DTM+163:20251104" from ":303'DTM+164:20251104" to ":303'"
#define END "UNT+9+1'UNZ+1+X'"

static void mscons_series_are_read(void **state)
{
    (void)state;
    expect(&FORMAT_MSCONS,
           "UNB+UNOC:3+1:500+2:500+250101:0600+X'UNH+1+MSCONS:D:04B:UN:2.4c'BGM+7+X+9'\n"
           "NAD+DP'LOC+172+DE1::89'LIN+1'PIA+5+1-1?:1.29.0*255:SRW'\n"
           "QTY+220:0.5'DTM+163:202511040900?+00:303'DTM+164:202511040915?+00:303'\n"
           "QTY+67:1,5:KWH'DTM+163:202511041015?+01:303'DTM+164:202511041030?+01:303'STS+Z34'\n"
           "QTY+Z30:0'DTM+163:202511040930?+00:303'DTM+164:202511040945?+00:303'\n"
           "LIN+2'PIA+5+1-1:2.29.0:SRW'\n"
           "QTY+Z18:2:MWH'DTM+163:202511040800-0100:303'DTM+164:202511040900-0100:303'\n"
           "LIN+3'PIA+5+1-1?:5.29.0:SRW'\n"
           "QTY+220:4:KVR'DTM+163:202511040900?+00:303'DTM+164:202511040915?+00:303'\n"
           "UNT+9+1'UNH+2+MSCONS'NAD+DP'LOC+172+51238696781'LIN+1'PIA+5+1-1?:1.29.0:SRW'\n"
           "QTY+220:1'DTM+163:202511040900?+00:303'DTM+164:202511040915?+00:303'UNT+9+1'UNZ+2+X'",
           "cDE1 0+15 500000\ncDE1 15+15 1500000\nestimated\nblank\npDE1 0+60 2000000000\n"
           "estimated\nc51238696781 0+15 1000000\n"
           "f:8:7: '1-1:5.29.0': left out: only 1.29.0 (consumption) and 2.29.0 (feed-in) count\n");
}

/* UNA sets all signs; lines may end anywhere; a second interchange may have others. */
static void mscons_signs_are_those_of_the_file(void **state)
{
    (void)state;
    expect(
        &FORMAT_MSCONS,
        "UNA;*,! ~\r\nUNB*x~\r\nUNH*1*MSCONS;D~\r\nLOC*172*D!\r\n*E~\r\nPIA*5*1-1:1.2\r\n9.0~\r\n"
        "QTY*220;0,25~\r\nDTM*163;202511040900+00;303~\r\nDTM*164;202511040930+00;303~\r\n"
        "UNZ*1~\r\n\r\nUNA:+.? '\nUNB+x'\nUNH+1+MSCONS'\nLOC+172+F'\nPIA+5+1-1?:2.29.0'\n"
        "QTY+220:0.5'\nDTM+164:202511041015:203'\nDTM+163:202511041000:203'\nUNZ+1'\n",
        "cD*E 0+30 250000\npF 0+15 500000\n"
        "f:19:1: times without an offset are read as Europe/Berlin (2 times, the last in line "
        "20)\n");
}

static void mscons_doubts_are_refused(void **state)
{
    static const char QUANTITY[] = "QTY+220:1'" TIMES("0900?+00", "0915?+00");
    static const struct {
        const char *before, *quantity, *end, *words;
    } cases[] = {
        {AT("D", "1-1?:1.8.1"), QUANTITY, END, "'1-1:1.8.1': a register reading"},
        {AT("D", "6-1?:1.29.0"), QUANTITY, END, "load profile of electricity"},
        {AT("D", "7-1?:1.29.0"), QUANTITY, END, "load profile of electricity"},
        {AT("", "1-1?:1.29.0"), QUANTITY, END, "whose meter?"},
        {"LOC+172+D'", QUANTITY, END, "whose readings?"},
        {"BGM+7+Y+1'", "", END, "withdraws an earlier one"},
        {"UNH+1+UTILMD'", QUANTITY, END, "'UTILMD': a message without readings"},
        {AT("D", "1-1?:1.29.0"), "QTY+220:x'", END, "'x': a number is expected"},
        {AT("D", "1-1?:1.29.0"), "QTY+220:1:KWT'", END, "'KWT': the unit of this reading"},
        {AT("D", "1-1?:1.29.0"), "QTY+999:1'", END, "'999': a kind of quantity"},
        {AT("D", "1-1?:1.29.0"), "QTY+220:1'DTM+7:202511040900?+00:303'", END, "(DTM+163) and the"},
        {AT("D", "1-1?:1.29.0"), "QTY+220:1'DTM+163:20251104:102'", END, "in format 303"},
        {AT("D", "1-1?:1.29.0"), "QTY+220:1'DTM+163:202510260215:203'", END, "twice that night"},
        {AT("D", "1-1?:1.29.0"), "", "UNT+9+1'", "its end (UNZ) is missing"},
        {AT("D", "1-1?:1.29.0"), "", "UNT+9+1'UNZ+1", "its end (UNZ) is missing"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        refuse(&FORMAT_MSCONS,
               join(BEGIN "%s%s%s", cases[i].before, cases[i].quantity, cases[i].end),
               cases[i].words);
    }
    refuse(&FORMAT_MSCONS,
           "UNA:+.? 'UNB+x'UNH+1+MSCONS'LOC+172+D'PIA+5+1-1?:1.29.0'QTY+220:1,5'" END,
           "another decimal sign");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sdat_blocks_are_read),
        cmocka_unit_test(sdat_doubts_are_refused),
        cmocka_unit_test(green_button_links_are_followed),
        cmocka_unit_test(green_button_without_links_needs_one_type),
        cmocka_unit_test(green_button_doubts_are_refused),
        cmocka_unit_test(mscons_series_are_read),
        cmocka_unit_test(mscons_signs_are_those_of_the_file),
        cmocka_unit_test(mscons_doubts_are_refused),
    };
    int failures = cmocka_run_group_tests(tests, NULL, NULL);
    buf_done(&told);
    return failures;
}
