/* Shares reach their readings from columns, rows and files of their own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"

#define T "2026-03-02T10:00:00Z"
#define PRM "09900000000007"
#define CUPS "ES9999000000000011XW"
#define R63 "Identifiant PRM;Grandeur metier;Unite;Horodate;Valeur;Pas\n"
#define ROW(amount, watts) PRM ";" amount ";W;2026-03-02 11:15:00;" watts ";PT15M\n"
#define CURVE(amount, watts)                                                                       \
    "Identifiant PRM;Type de donnees;Grandeur metier;Unite;Pas en minutes\n" PRM                   \
    ";Courbe de charge;" amount ";W;15\nHorodate;Valeur\n" T ";" watts "\n"
#define SDAT(made, product, kwh)                                                                   \
    "<ValidatedMeteredData xmlns='http://www.strom.ch'><Creation>2026-03-03T05:00:0" made          \
    "Z</Creation><MeteringData><Interval><StartDateTime>" T "</StartDateTime><EndDateTime>"        \
    "2026-03-02T10:15:00Z</EndDateTime></Interval><Resolution><Resolution>15</Resolution><Unit>"   \
    "MIN</Unit></Resolution><ProductionMeteringPoint><VSENationalID>CH1</VSENationalID>"           \
    "</ProductionMeteringPoint><Product><ID>" product "</ID><MeasureUnit>KWH</MeasureUnit>"        \
    "</Product><Observation><Sequence>1</Sequence><Volume>" kwh "</Volume></Observation>"          \
    "</MeteringData></ValidatedMeteredData>"
#define MSCONS(kwh)                                                                                \
    "UNB+UNOC:3+1'UNH+1+MSCONS:D'LOC+172+DE1'LIN+1'PIA+5+1-1?:1.29.0:SRW'QTY+220:" kwh ":KWH'"     \
    "DTM+163:202603021000?+00:303'DTM+164:202603021015?+00:303'UNZ+1+X'"

static const struct meter_options NONE = {0};
static const struct meter_known CONSUMERS[] = {{.id = CUPS, .side = METER_CONSUMES}};
static const struct meter_known PRODUCERS[] = {{.id = PRM, .side = METER_PRODUCES}};
static const char *const SECOND[] = {"[b]"};

static void edc_states_the_rest(void **state)
{
    const char *text = "Datum;Cas od;Cas do;IN-1-D;OUT-1-D;OUT-2-O;IN-2-O\n"
                       "02.03.2026;11:00;11:15;1,0;0,7;-0,6;-0,9\n";
    assert_true(
        try_gives(try_shares(text, NULL, NONE), "c2 900000/300000\np1 1000000/300000\n", ""));
}

static void netz_noe_states_a_producers_surplus(void **state)
{
    const char *text = "Messzeitpunkt;Einspeisung (kWh);Gemeinschaftsüberschuss (kWh)\n"
                       "02.03.2026 11:15;0,5;0,125\n";
    assert_true(try_gives(try_shares(text, NULL, (struct meter_options){.meter = "p01"}),
                          "p01 500000/375000\n", ""));
}

static void rows_of_their_own(void **state)
{
    assert_true(try_gives(
        try_shares(R63 ROW("AUTOCONS", "4") ROW("CONS", "16") ROW("COMPLEMENT", "12"), NULL, NONE),
        "c" PRM " 4000/1000\n", ""));
    assert_true(try_gives(try_shares(R63 ROW("PROD", "16") ROW("SURPLUS", "4"), NULL, NONE),
                          "p" PRM " 4000/3000\n", ""));
    assert_true(
        try_gives(try_shares("Start;Meter;Direction;Wh\n" T ";c01;import;40\n" T ";c01;shared;10\n",
                             NULL, NONE),
                  "c01 40000/10000\n", ""));
    const char *fluvius =
        "Van datum;Van tijdstip;EAN;Register;Volume\n"
        "02-03-2026;11:00;54;Injectie;1\n02-03-2026;11:00;54;Injectie gedeeld;0,25\n";
    assert_true(try_gives(try_shares(fluvius, NULL, NONE), "p54 1000000/250000\n", ""));
}

static void files_that_say_what_they_have(void **state)
{
    assert_true(
        try_gives(try_shares(CURVE("Autoconsommation", "4"), CURVE("Consommation", "16"), NONE),
                  "c" PRM " 4000/1000\n", ""));
    assert_true(
        try_gives(try_shares(CURVE("Consommation", "16"), CURVE("Alloconsommation", "4"), NONE),
                  "c" PRM " 4000/3000\n", ""));
    assert_true(try_gives(try_shares(CURVE("Production", "16"), CURVE("Autoproduction", "4"), NONE),
                          "p" PRM " 4000/1000\n", ""));
    assert_true(try_gives(
        try_shares(SDAT("1", "2404050010123", "0.25"), SDAT("2", "8716867000030", "1"), NONE),
        "pCH1 1000000/250000\n", ""));
    assert_true(try_gives(
        try_shares(SDAT("1", "8716867000030", "1"), SDAT("2", "2404050010124", "0.25"), NONE),
        "pCH1 1000000/750000\n", ""));
}

static void the_list_decides_whose_self_consumption_it_is(void **state)
{
    const struct meter_options o = {.known = PRODUCERS, .known_count = 1};
    assert_true(try_gives(try_shares(CURVE("Production", "16"), CURVE("Autoconsommation", "4"), o),
                          "p" PRM " 4000/1000\n", ""));
}

static void an_injected_surplus_is_a_reading(void **state)
{
    assert_true(try_gives(try_shares(CURVE("Injection surplus", "16"), NULL, NONE),
                          "p" PRM " 4000/-\n", ""));
}

static void files_that_an_option_marks(void **state)
{
    const struct meter_options shared = {.shared_files = {SECOND, 1}};
    const struct meter_options rest = {.rest_files = {SECOND, 1}};
    assert_true(
        try_gives(try_shares(MSCONS("1"), MSCONS("0.25"), shared), "cDE1 1000000/250000\n", ""));
    assert_true(
        try_gives(try_shares(MSCONS("1"), MSCONS("0.25"), rest), "cDE1 1000000/750000\n", ""));
    assert_true(try_gives(
        try_shares("Start;c01 (Wh)\n" T ";40\n", "Restnetzbezug\nStart;c01 (Wh)\n" T ";10\n", rest),
        "c01 40000/30000\n", ""));
    assert_true(try_gives(try_shares(MSCONS("1"), NULL, shared), "", "matches none of the files"));
    const struct meter_options both = {.shared_files = {SECOND, 1}, .rest_files = {SECOND, 1}};
    assert_true(try_gives(try_shares(MSCONS("1"), MSCONS("1"), both), "", "matches both"));
}

static void columns_of_a_plain_table(void **state)
{
    const struct meter_options o = {.meter = "c01"};
    assert_true(try_gives(
        try_shares("ts;c01;c01_shared;c011;p01;p01 surplus\n" T ";40;10;20;50;15\n", NULL, NONE),
        "c01 40000/10000\nc011 20000/-\np01 50000/35000\n", ""));
    assert_true(try_gives(
        try_shares("Start;Autoconsommation (Wh);Consommation (Wh)\n" T ";10;40\n", NULL, o),
        "c01 40000/10000\n", ""));
    assert_true(try_gives(
        try_shares("Start;Consommation (Wh);Autoconsommation (%)\n" T ";40;25\n", NULL, o), "",
        "names no meter"));
    assert_true(try_gives(
        try_shares("Start;Consommation (Wh);Autoconsommation (kWh)\n" T ";40;0,01\n", NULL, o),
        "c01 40000/-\n", "is not read"));
}

static const char *mapped(const char *rows, struct meter_options o)
{
    char text[256];
    snprintf(text, sizeof text, "Start;Id;In;Out;A;B\n%s", rows);
    o.unit = "Wh";
    o.columns[MAPPING_TIME] = "Start";
    o.columns[MAPPING_METER] = "Id";
    o.columns[MAPPING_CONSUMPTION] = "In";
    o.columns[MAPPING_PRODUCTION] = "Out";
    return try_shares(text, NULL, o);
}

static void a_mapped_share_belongs_to_the_reading_of_its_row(void **state)
{
    struct meter_options o = {.columns = {[MAPPING_ALLOCATION] = "A"}};
    assert_true(try_gives(mapped(T ";" PRM ";;50;15;\n", o), "p" PRM " 50000/15000\n", ""));
    assert_true(try_gives(mapped(T ";" PRM ";40;50;15;\n", o),
                          "c" PRM " 40000/15000\np" PRM " 50000/-\n", ""));
    o.columns[MAPPING_PRODUCTION_REST] = "B";
    assert_true(try_gives(mapped(T ";" PRM ";40;50;15;20\n", o),
                          "c" PRM " 40000/15000\np" PRM " 50000/30000\n", ""));
    o.known = PRODUCERS;
    o.known_count = 1;
    assert_true(
        try_gives(mapped(T ";" PRM ";0;50;15;\n", o), "c" PRM " 0/-\np" PRM " 50000/15000\n", ""));
}

static void spain_is_read_on_request(void **state)
{
    const char *text =
        "CUPS;Fecha;Hora;AE_kWh;AS_KWh;AE_AUTOCONS_kWh\n" CUPS ";02/03/2026;12;0,5;0,1;0,2\n";
    struct meter_options o = NONE;
    assert_true(try_gives(try_shares(text, NULL, o), "c" CUPS " 500000/-\np" CUPS " 100000/-\n",
                          "--consumption net"));
    o.consumption = METER_CONSUMPTION_NET;
    assert_true(try_gives(try_shares(text, NULL, o),
                          "c" CUPS " 700000/200000\np" CUPS " 300000/200000\n", ""));
    o = (struct meter_options){
        .consumption = METER_CONSUMPTION_GROSS, .known = CONSUMERS, .known_count = 1};
    assert_true(try_gives(try_shares(text, NULL, o), "c" CUPS " 500000/200000\n", ""));
}

static void misfits_leave_the_readings_alone(void **state)
{
    const char *reading = "c" PRM " 4000/-\n";
    assert_true(try_gives(try_shares(R63 ROW("CONS", "16") ROW("AUTOPROD", "4"), NULL, NONE),
                          reading, "no reading for them"));
    assert_true(try_gives(try_shares("ts;c01;c01_shared;c02\n" T ";;10;20\n", NULL, NONE),
                          "c02 20000/-\n", "no reading for them"));
    assert_true(try_gives(try_shares(R63 ROW("CONS", "16") ROW("COMPLEMENT", "40"), NULL, NONE),
                          reading, "surplus is more than was metered"));
    assert_true(try_gives(try_shares(R63 ROW("CONS", "16") ROW("AUTOCONS", "40"), NULL, NONE),
                          "c" PRM " 4000/10000\n", "they are more than was metered"));
    assert_true(try_gives(
        try_shares(R63 ROW("CONS", "16") ROW("AUTOCONS", "16") ROW("COMPLEMENT", "16"), NULL, NONE),
        reading, "disagree"));
    assert_true(try_gives(
        try_shares(R63 ROW("CONS", "16") ROW("AUTOCONS", "4"), R63 ROW("AUTOCONS", "12"), NONE),
        reading, "disagree"));
    assert_true(try_gives(try_shares(R63 ROW("CONS", "16"),
                                     R63 PRM ";AUTOCONS;W;2026-03-02 11:30:00;4;PT30M\n", NONE),
                          reading, "their step"));
}

static void a_rest_may_exceed_its_reading_by_rounding(void **state)
{
    assert_true(try_gives(try_shares(R63 ROW("CONS", "16") ROW("COMPLEMENT", "20"), NULL, NONE),
                          "c" PRM " 4000/0\n", ""));
}

static void a_share_is_split_with_its_reading(void **state)
{
    char quarters[512] = "ts;c01\n";
    char halves[512] = "ts;c02;c02_shared\n";
    char expected[512] = "";
    for (int i = 0; i < 8; i++) {
        const int start = 1772445600 + 900 * i;
        snprintf(strchr(quarters, '\0'), 32, "%d;20\n", start);
        snprintf(strchr(expected, '\0'), 48, "c01 20000/-\nc02 20000/%d\n", 5001 - i % 2);
        if (i % 2 == 0) {
            snprintf(strchr(halves, '\0'), 32, "%d;40;10.001\n", start);
        }
    }
    assert_true(try_gives(try_shares(quarters, halves, (struct meter_options){.split_steps = true}),
                          expected, ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(edc_states_the_rest),
        cmocka_unit_test(netz_noe_states_a_producers_surplus),
        cmocka_unit_test(rows_of_their_own),
        cmocka_unit_test(files_that_say_what_they_have),
        cmocka_unit_test(the_list_decides_whose_self_consumption_it_is),
        cmocka_unit_test(an_injected_surplus_is_a_reading),
        cmocka_unit_test(files_that_an_option_marks),
        cmocka_unit_test(columns_of_a_plain_table),
        cmocka_unit_test(a_mapped_share_belongs_to_the_reading_of_its_row),
        cmocka_unit_test(spain_is_read_on_request),
        cmocka_unit_test(misfits_leave_the_readings_alone),
        cmocka_unit_test(a_rest_may_exceed_its_reading_by_rounding),
        cmocka_unit_test(a_share_is_split_with_its_reading),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
