/* Files as people have them: the same readings whatever their form, or a question that names the
 * option which answers it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "input/text_encoding.h"
#include "tests/unit/apps/energy/meter/try.h"

/* 2025-11-04 10:00 and 10:15 in Paris. */
#define TEN "1762246800"
#define TEN_15 "1762247700"

struct form {
    const char *text;
    struct meter_options options;
};

static void expect_all(const struct form *forms, size_t count, const char *wanted)
{
    for (size_t i = 0; i < count; i++) {
        const char *got = try_text("f.csv", forms[i].text, &forms[i].options);
        if (strcmp(got, wanted) != 0) {
            fail_msg("form %zu:\n%s\ngives\n%s\ninstead of\n%s", i, forms[i].text, got, wanted);
        }
    }
}

static void forms_of_a_wide_table(void **state)
{
    static const struct form forms[] = {
        {"ts,c01,p01\n" TEN ",235,900\n" TEN_15 ",,12.5\n", {0}},
        {"ts;C01;P01\r\n2025-11-04T10:00:00+01:00;235;900\r\n2025-11-04 10:15+0100;;12,5\r\n", {0}},
        {"ts\tc01\tp01\r2025-11-04T09:00Z\t235\t900\r2025-11-04T09:15Z\t-\t12.5\r", {0}},
        {"sep=;\nDébut;c01 (kWh);p01 (kWh)\n04/11/2025 10:00;0,235;0,9\n04/11/2025 10:15;;0,0125\n",
         {0}},
        {"Releve\n\nD\xe9"
         "but;c01 [Wh];p01 [Wh]\n4/11/25 10h00;235;900\n4/11/25 10h15;NA;12,5\n"
         "Total;235;912,5\n",
         {0}},
        {"Beginn;c01\xc2\xa0(kWh);p01\xc2\xa0(kWh)\n04.11.2025 10:00;0,235;0,900\n"
         "04.11.2025 10:15;;0,0125\n;;\n",
         {0}},
        {"Datum;von;bis;c01 kWh;p01 kWh\n04.11.2025;10:00;10:15;0,235;0,9\n"
         "04.11.2025;10:15;10:30;;0,0125\n",
         {0}},
        {"Zeitraum;c01 (kWh);p01 (kWh)\n04.11.2025 10:00 - 10:15;0,235;0,9\n"
         "04.11.2025 10:15 - 10:30;;0,0125\n",
         {.stamped = METER_STAMPED_START}},
        {"Start,c01 (kWh),p01 (kWh)\n\"Tue, 4 Nov 2025 10:00 AM\",0.235,0.9\n"
         "\"Tue, 4 Nov 2025 10:15 AM\",,0.0125\n",
         {0}},
        {"Begin,c01 (kWh),p01 (kWh)\n04-11-2025 10:00,\"0,235\",\"0,9\"\n04-11-2025 "
         "10:15,,\"0,0125\"\n",
         {0}},
        {"Fin;c01 (kWh);p01 (kWh)\n04/11/2025 10:15;0,235;0,9\n04/11/2025 10:30;;0,0125\n", {0}},
        {"Date;Heure;c01 (kWh);p01 (kWh)\n04/11/2025;10:00;0,235;0,9\n04/11/2025;10:15;;0,0125\n",
         {.stamped = METER_STAMPED_START}},
        {"Start;c01;p01\n;kWh;kWh\n2025/11/04 10:00;0,235;0,9\n2025/11/04 10:15;;0,0125\n", {0}},
        {"Start;c01;p01\n2025/11/04 10:00;0,235;0,9\n2025/11/04 10:15;;0,0125\n", {.unit = "kWh"}},
        {"Start,c01 (W),p01 (W)\n2025-11-04 10:00,940,3600\n2025-11-04 10:15,,50\n", {0}},
        {"Start,c01 (kWh),p01 (kWh)\n11/04/2025 10:00,0.235,0.9\n11/04/2025 10:15,,0.0125\n",
         {.dates = METER_DATES_MDY}},
        {"ts,c01,p01\n45965.41667,235,900\n45965.42708,,12.5\n", {0}},
        {"ts,c01,p01\n202511041000,235,900\n202511041015,,12.5\n", {0}},
        {"Messbeginn;c01 (kWh);p01 (kWh);Ort\n04.11.2025 10.00 Uhr;0,235;0,9;12 Rue A\n"
         "04.11.2025 10:15 Uhr;;0,0125;\n",
         {0}},
        {"c01 (kWh);p01 (kWh);Statut;Début\n0,235;0,9;ok;04/11/2025 10:00\n;0,0125;ok;04/11/2025 "
         "10:15\n",
         {0}},
    };
    (void)state;
    expect_all(forms, sizeof forms / sizeof *forms,
               TEN " c01 235000\n" TEN " p01 900000\n" TEN_15 " p01 12500\n");
}

static void forms_of_a_long_table(void **state)
{
    static const struct meter_known KNOWN[] = {{"09900000000001", METER_CONSUMES, NULL, 0},
                                               {"09900000000003", METER_PRODUCES, NULL, 0}};
    static const struct form forms[] = {
        {"Début;PRM;Sens;Énergie (Wh)\n04/11/2025 10:00;09900000000001;soutirage;235\n"
         "04/11/2025 10:00;09900000000003;injection;900\n",
         {0}},
        {"Von;Zählpunkt;Verbrauch (kWh);Erzeugung (kWh)\n04.11.2025 10:00;09900000000001;0,235;\n"
         "04.11.2025 10:00;09900000000003;;0,9\n",
         {0}},
        {"Von;Zählernummer;Bezug/Einspeisung;Verbrauch (kWh);Zählerstand (kWh)\n"
         "04.11.2025 10:00;09900000000001;Bezug;0,235;4711\n"
         "04.11.2025 10:00;09900000000003;Einspeisung;0,9;815\nErstellt am 05.11.2025\n",
         {0}},
        {"Von;Zähler;Einheit;Richtung;Wert (Wh)\n04.11.2025 10:00;09900000000001;Top 3;Bezug;235\n"
         "04.11.2025 10:00;09900000000003;Dach;Einspeisung;900\n",
         {0}},
        {"Von;Zähler;Richtung;Wert;Einheit\n04.11.2025 10:00;09900000000001;Bezug;0,235;kWh\n"
         "04.11.2025 10:00;09900000000003;Einspeisung;900;Wh\n",
         {0}},
        {"ts,point,wh\n" TEN ",09900000000003,900\n" TEN ",09900000000001,235\n",
         {.known = KNOWN, .known_count = 2}},
        {"ts_utc,point,wh\n2025-11-04T09:00:00Z,c09900000000001,235.000\n"
         "2025-11-04T09:00:00Z,p09900000000003,900.000\n",
         {0}},
    };
    (void)state;
    expect_all(forms, sizeof forms / sizeof *forms,
               TEN " c09900000000001 235000\n" TEN " p09900000000003 900000\n");
}

/* What --print writes is a file of our own. */
static void what_is_printed_is_read_again(void **state)
{
    static const struct meter_known LIST[] = {{"ES9999000000000011XW", METER_CONSUMES, "c07", 0},
                                              {"c1234567890", METER_CONSUMES, NULL, 0}};
    static const char TEXT[] = "ts_utc,point,wh\n2025-11-04T09:00:00Z,cES9999000000000011XW,1.000\n"
                               "2025-11-04T09:00:00Z,pES9999000000000011XW,2.000\n"
                               "2025-11-04T09:00:00Z,c1234567890,30.000\n";
    struct meter_options known = {.known = LIST, .known_count = 2};
    (void)state;
    assert_string_equal(try_text("f.csv", TEXT, NULL),
                        TEN " c1234567890 30000\n" TEN " cES9999000000000011XW 1000\n" TEN
                            " pES9999000000000011XW 2000\n");
    assert_string_equal(try_text("f.csv", TEXT, &known),
                        TEN " c07 1000\n" TEN " c1234567890 30000\n" TEN
                            " pES9999000000000011XW 2000\n");
}

static void doubts_are_asked(void **state)
{
    static const struct {
        const char *text, *option;
    } cases[] = {
        {"Start;c01;p01\n2025-11-04 10:00;0,235;0,9\n", "--unit"},
        {"Start;c01 (kWh);p01\n2025-11-04 10:00;0,235;0,9\n", "--unit"},
        {"Start;c01 (mWh)\n2025-11-04 10:00;0,235\n", "--unit"},
        {"ts,point,value\n" TEN ",c01,235\n", "--unit"},
        {"Time;c01 (kWh)\n2025-11-04 10:00;0,235\n", "--stamped"},
        {"Beginn;c01 (kWh)\n01.11.2025 00:00;9\n02.11.2025 00:00;8\n03.11.2025 00:00;9\n",
         "--step"},
        {"Start;c01 (kWh)\n04/11/2025 10:00;0,235\n", "--dates"},
        {"ts;c01\n" TEN ";1.250\n" TEN_15 ";980\n", "--decimal"},
        {"Start;c01 (kW)\n2025-11-04 10:00;0,94\n", "--step"},
        {"Fin;c01 (kWh)\n2025-11-04 10:00;0,235\n", "--step"},
        {"Start;Verbrauch (kWh)\n2025-11-04 10:00;0,235\n", "--meter-id"},
        {"ts,point,wh\n" TEN ",09900000000001,235\n", "--points"},
        {"ts,c01,p01\n" TEN ",26000000,900\n", "--plausible"},
        {"ts,c01,co2\n" TEN ",235,120\n", "--leave-out 'co2'"},
        {"Début;c01 (kWh)\n26/10/2025 02:00;0,2\n26/10/2025 02:15;0,2\n", "--zone"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *got = try_text("f.csv", cases[i].text, NULL);
        if (strncmp(got, "FAULT ", 6) != 0 || strstr(got, cases[i].option) == NULL) {
            fail_msg("%s\nwas to ask for %s and says\n%s", cases[i].text, cases[i].option, got);
        }
    }
}

static void faults_have_places(void **state)
{
    static const struct {
        const char *text, *place;
    } cases[] = {
        {"ts,c01,c01\n" TEN ",2,3\n", "f.csv:2:"},
        {"ts,c01\n" TEN "\n", "f.csv:2: "},
        {"ts,c01\n" TEN ",2,3\n", "f.csv:2:14: "},
        {"ts,c01\n" TEN ",20\n" TEN ",30\n", "f.csv:2:12: "},
        {"ts,c01\nmonday 1,2\n", "f.csv:2:1: "},
        {"ts,c01\n2022-13-01T00:00:00Z,2\n", "f.csv:2:1: "},
        {"ts,c01\n2022-10-01T25:00:00Z,2\n", "f.csv:2:1: "},
        {"ts,c01\n1,20\n", "f.csv:2:3: "},
        {"ts,c01\n" TEN ",x\n", "f.csv:2:12: 'x': "},
        {"ts,c01\n" TEN ",-1\n", "f.csv:2:12: '-1': "},
        {"ts,c01\n" TEN ",1.2345\n", "f.csv:2:12: '1.2345': "},
        {"ts,c01\n" TEN ",1.\n", "f.csv:2:12: '1.': "},
        {"ts,c01\n" TEN ",1e3\n", "f.csv:2:12: '1e3': "},
        {"ts,c01\n" TEN ",\"2\n", "f.csv:2: "},
        {"ts,c01,co2\n" TEN ",20,30\n", "'co2': "},
        {"Start;Meter;Direction;kWh\n2025-11-04 10:00;#REF!;import;0,5\n", "f.csv:2:18: '#REF!': "},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *got = try_text("f.csv", cases[i].text, NULL);
        if (strstr(got, cases[i].place) == NULL || strncmp(got, "FAULT", 5) != 0) {
            fail_msg("%s\nwas to be faulted at %s and says\n%s", cases[i].text, cases[i].place,
                     got);
        }
    }
}

static void all_faults_are_told_at_once(void **state)
{
    (void)state;
    const char *got = try_text(
        "f.csv", "ts,c01,c02\n" TEN ",x,1\n" TEN_15 ",y,-3\n2062-01-01T00:00Z,1,1\n", NULL);
    assert_non_null(strstr(got, "'x': no reading"));
    assert_non_null(strstr(got, "(2 times, the last in line 3)"));
    assert_non_null(strstr(got, "'-3': below zero"));
    assert_non_null(strstr(got, "in the future"));
}

/* One file a meter is how most operators send them. */
static void several_files_are_one_table(void **state)
{
    char first[256];
    (void)state;
    snprintf(first, sizeof first, "%s", try_file("a.csv", "ts,c01\n" TEN_15 ",20\n" TEN ",10\n"));
    char *second = try_file("b.csv", "ts,p01\n" TEN ",30\n");
    const char *const paths[] = {first, second};
    assert_string_equal(try_files(paths, 2, NULL),
                        TEN " c01 10000\n" TEN " p01 30000\n" TEN_15 " c01 20000\n");
    const char *const twice[] = {first, first};
    assert_non_null(strstr(try_files(twice, 2, NULL), "two readings for one slot"));
    try_remove(first);
    try_remove(second);
}

static void halves_beside_quarters_are_split_when_asked(void **state)
{
    static const char TEXT[] = "ts,c01,c02\n"
                               "1762246800,101.001,10\n1762247700,,11\n1762248600,60,12\n"
                               "1762249500,,13\n1762250400,40,14\n1762251300,,15\n";
    struct meter_options split = {.split_steps = true};
    (void)state;
    assert_non_null(strstr(try_text("f.csv", TEXT, NULL), "--steps split"));
    assert_string_equal(try_text("f.csv", TEXT, &split),
                        "1762246800 c01 50501\n1762246800 c02 10000\n"
                        "1762247700 c01 50500\n1762247700 c02 11000\n"
                        "1762248600 c01 30000\n1762248600 c02 12000\n"
                        "1762249500 c01 30000\n1762249500 c02 13000\n"
                        "1762250400 c01 20000\n1762250400 c02 14000\n"
                        "1762251300 c01 20000\n1762251300 c02 15000\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(forms_of_a_wide_table),
        cmocka_unit_test(forms_of_a_long_table),
        cmocka_unit_test(what_is_printed_is_read_again),
        cmocka_unit_test(doubts_are_asked),
        cmocka_unit_test(faults_have_places),
        cmocka_unit_test(all_faults_are_told_at_once),
        cmocka_unit_test(several_files_are_one_table),
        cmocka_unit_test(halves_beside_quarters_are_split_when_asked),
    };
    text_encoding_set("windows-1252"); /* for the files that are not UTF-8 */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
