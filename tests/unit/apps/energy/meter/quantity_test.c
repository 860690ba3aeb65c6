/* Only a meter's total electricity becomes readings, under whatever name the meter is known. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"

#define T "2026-03-02T10:00:00Z"
#define READING "1772445600 c07 250000\n"

static const struct meter_options ONE = {.meter = "c07", .unit = "kWh", .sizes_are_right = true};
static const char *const OTHERS[] = {"Gas",
                                     "Wärme",
                                     "Gaz naturel",
                                     "Aardgas",
                                     "Gasverbrauch",
                                     "waterverbruik",
                                     "Eau chaude",
                                     "Fernwärme",
                                     "District heating",
                                     "Warmte",
                                     "Blindenergie",
                                     "Restverbrauch",
                                     "Restnetzbezug",
                                     "Residual consumption",
                                     "Consommation résiduelle",
                                     "Restafname",
                                     "Eigendeckung",
                                     "Autoconsommation"};

enum { FOREIGN_COUNT = 11 }; /* the others are parts of the total */

static const char *read_with(const char *before, const char *word, const char *after,
                             const struct meter_options *o)
{
    char text[1024];
    snprintf(text, sizeof text, "%s%s%s", before, word, after);
    return try_text("table.csv", text, o);
}

static void assert_refused(const char *result, const char *word)
{
    if (strstr(result, "total electricity") == NULL || strstr(result, word) == NULL) {
        fail_msg("'%s' is not refused: %s", word, result);
    }
}

static void a_table_of_another_quantity_is_refused(void **state)
{
    for (size_t i = 0; i < sizeof OTHERS / sizeof *OTHERS; i++) {
        assert_refused(read_with("Start;", OTHERS[i], " (kWh)\n" T ";0,25\n", &ONE), OTHERS[i]);
        assert_refused(read_with("", OTHERS[i], " März 2026;\nStart;kWh\n" T ";0,25\n", &ONE),
                       OTHERS[i]);
    }
    assert_refused(read_with("Start;Verbrauch (", "m³", ")\n" T ";0,25\n", &ONE), "m³");
    assert_refused(read_with("Start;c07\n;", "m3", "\n" T ";0,25\n", &ONE), "m3");
    assert_refused(read_with("Start;Einspeisung (kWh);", "Restbezug", " (kWh)\n" T ";1;2\n", &ONE),
                   "Restbezug");
    assert_refused(read_with("Start;Bezug EEG (kWh);", "Restbezug", " (kWh)\n" T ";1;2\n", &ONE),
                   "Restbezug");
    assert_refused(read_with("Start;", "Reactive", " electricity (kWh)\n" T ";1\n", &ONE),
                   "Reactive");
}

static void beside_electricity_it_is_left_out(void **state)
{
    for (size_t i = 0; i < sizeof OTHERS / sizeof *OTHERS; i++) {
        assert_string_equal(
            read_with("Start;", OTHERS[i], " (kWh);Verbrauch (kWh)\n" T ";9;0,25\n", &ONE),
            READING);
        const char *rows =
            read_with("Start;kWh;Sparte\n" T ";9;", OTHERS[i], "\n" T ";0,25;Strom\n", &ONE);
        if (i < FOREIGN_COUNT) {
            assert_string_equal(rows, READING);
        } else {
            assert_refused(rows, "--leave-out 'Sparte'");
        }
    }
    assert_string_equal(read_with("Start;Wert;Einheit\n" T ";9;", "m³", "\n" T ";0,25;kWh\n", &ONE),
                        READING);
}

static void an_unclear_label_is_a_question(void **state)
{
    struct meter_options o = ONE;
    assert_refused(read_with("Start;kWh;Heizung\n" T ";0,25;", "Gas", "\n", &o),
                   "--leave-out 'Heizung'");
    assert_refused(read_with("Start;kWh;Type\n" T ";1;", "Gas dal", "\n", &o), "Gas dal");
    assert_refused(read_with("Start;kWh;Type\n" T ";1;", "Heating", "\n", &o), "Heating");
    assert_refused(read_with("Start;Production (kWh);Type\n" T ";1;", "Water", "\n", &o), "Water");
    o.left_out = (const char *const[]){"Heizung"};
    o.left_out_count = 1;
    assert_string_equal(read_with("Start;kWh;Heizung\n" T ";0,25;", "Gas", "\n", &o), READING);
}

static void similar_words_are_electricity(void **state)
{
    static const char *const WORDS[] = {"Wärmepumpe", "Heat pump",  "Chauffe-eau",
                                        "Gasthaus",   "Restaurant", "Waterloo"};
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        assert_string_equal(read_with("Start;", WORDS[i], " (kWh)\n" T ";0,25\n", &ONE), READING);
        assert_string_equal(read_with("Start;kWh;Type\n" T ";0,25;", WORDS[i], "\n", &ONE),
                            READING);
    }
    assert_string_equal(read_with("Start;Restbezug (kWh);Gesamtverbrauch ", "inkl.",
                                  " Eigenverbrauch (kWh)\n" T ";0,1;0,25\n", &ONE),
                        READING);
    assert_string_equal(read_with("Start;kWh;Adresse\n" T ";0,25;", "Rue du Gaz", "\n", &ONE),
                        READING);
}

static void a_known_name_in_a_heading_is_a_meter(void **state)
{
    static const struct meter_known KNOWN[] = {{"ida.wasser", METER_CONSUMES, "c07", 0},
                                               {"flat:12", METER_CONSUMES, "c07", 0},
                                               {"block-a", METER_CONSUMES, "c07", 0},
                                               {"mill", METER_CONSUMES, "c07", 0},
                                               {"start", METER_CONSUMES, "c08", 0}};
    static const char *const HEADINGS[] = {"ida.wasser", "Ida.Wasser (kWh)",  "flat:12",
                                           "block-a",    "Consommation mill", "mill_kwh"};
    const struct meter_options o = {
        .unit = "kWh", .sizes_are_right = true, .known = KNOWN, .known_count = 5};
    for (size_t i = 0; i < sizeof HEADINGS / sizeof *HEADINGS; i++) {
        assert_string_equal(read_with("Start;", HEADINGS[i], "\n" T ";0,25\n", &o), READING);
    }
    assert_non_null(strstr(read_with("Start;mill;", "ida.waser", "\n" T ";1;2\n", &o), "misspelt"));
}

static void an_overlong_id_is_refused(void **state)
{
    char id[600] = "c";
    memset(id + 1, '7', sizeof id - 2);
    assert_non_null(strstr(read_with("ts,point,wh\n" T ",", id, ",1\n", NULL), "whose meter?"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_table_of_another_quantity_is_refused),
        cmocka_unit_test(beside_electricity_it_is_left_out),
        cmocka_unit_test(an_unclear_label_is_a_question),
        cmocka_unit_test(similar_words_are_electricity),
        cmocka_unit_test(a_known_name_in_a_heading_is_a_meter),
        cmocka_unit_test(an_overlong_id_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
