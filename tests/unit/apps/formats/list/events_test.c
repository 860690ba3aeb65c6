/* Lists as people save them give the right arguments, or an error that names the cause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "input/csv_cell.h"
#include "tests/unit/apps/energy/meter/try.h"
#include "tests/unit/apps/formats/list/sample.h"
#include "tests/unit/findings_print.h"

/* Expects the first error to contain `expected`, or else the last event's values to equal it. */
static void check_with(const struct list_options *options, const char *text, bool refused,
                       const char *expected)
{
    struct findings f = {0};
    char values[256] = "";
    char *path = try_file("list.csv", text);
    json_t *events = sample_events(path, bytes_text("admit"), options, &f);
    json_t *args = json_object_get(json_array_get(events, json_array_size(events) - 1), "args");
    for (void *i = json_object_iter(args); i != NULL; i = json_object_iter_next(args, i)) {
        const json_t *value = json_object_iter_value(i);
        char *json = json_dumps(value, JSON_ENCODE_ANY);
        (void)snprintf(values + strlen(values), sizeof values - strlen(values), "%s|",
                       json_is_string(value) ? json_string_value(value) : json);
        free(json);
    }
    const char *got = f.fault_count > 0 ? f.faults[0].message.text : values;
    if (refused ? strstr(got, expected) == NULL : strcmp(got, expected) != 0) {
        fail_msg("%.200s gives: %s", text, got);
    }
    try_remove(path);
    json_decref(events);
    findings_done(&f);
}

static void check(const char *text, bool refused, const char *expected)
{
    check_with(&(struct list_options){0}, text, refused, expected);
}

static void values_are_converted(void **state)
{
    static const char *const CASES[][2] = {
        {"Members, 2026\n\nmeter;since;E-Mail\nC1;23.10.2026;a@b\n", "c1|2026-10-23|"},
        {"meter,since\na,10/23/2026\nb,04/11/2026\n", "b|2026-04-11|"},
        {"meter;since\na;1.12.26\n", "a|2026-12-01|"},
        {"meter;since\na;0001-01-01\n", "a|0001-01-01|"},
        {"meter;Tarif;Grid price;Tarif réseau;Start date\na;Bleu;0,1;0,1;\n", "a|"},
        {"meter;since;Start date\na;2026-03-01;2020-01-01\n", "a|2026-03-01|"},
        {"meter;Depuis\na;04/11/2026\n", "a|2026-11-04|"},
        {"meter;Preis in €/MWh\na;120\n", "a|120 EUR/MWh|"},
        {"meter;amount\na;€ 1.200,50\nb;-1.250\nmeter;amount\nSumme;3\n", "b|-1250 EUR|"},
        {"meter;rate;n;paid;kind;ref\na;5,50 %;1 000;ja;LAND;007\n",
         "a|5.5 pct|1000|true|Land|007|"},
        {"meter;price;amount\na;-;0,00\n", "a|0 EUR|"},
        {"Meter;Member no.;Price\nAT1;007A;0,05\n;organiser\n;8\n", "hill.m7a|0.05 EUR/kWh|"},
        {"Meter;Member no.\n859182400000005000;17.0\n", "hill.m17|"},
        {"meter;party\n09900000000001;ann\n", "ann|"},
        {"meter;name\n09900000000001;Ann\n", "09900000000001|"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i][0], false, CASES[i][1]);
    }
}

static void doubts_are_errors(void **state)
{
    static const char *const CASES[][2] = {
        {"meter;since\na;04/11/2026\n", "--dates"},
        {"meter;since\na;0026-12-01\n", "before 1000"},
        {"meter;since\na;1.12.0202\n", "before 1000"},
        {"meter;Tarif (ct/kWh)\na;12\n", "name it 'price'"},
        {"meter;Start date\na;2026-03-01\n", "name it 'since'"},
        {"meter;amount\na;1.250\n", "--decimal"},
        {"meter,price\na,0,12\n", "more cells"},
        {"meter;price;Price\na;1;2\n", "another column"},
        {"Mitgliedsnummer;Mitglied\n1;Huber\n", "another column"},
        {"No;meter;IBAN\n1;09900000000001;x\n", "would be recorded"},
        {"member number;PRM\nHuber1;1\n", "expected a member number"},
        {"member number;PRM\n1;9,9E+12\n", "rounded"},
        {"member number;EAN\n1;859182400000000000\n", "rounded"},
        {"member number;EAN\n1;859 182 400 000 000 000,0\n", "rounded"},
        {"member number;PRM\n17.000;1\n", "expected a member number"},
        {"member number;PRM\n17.1;1\n", "expected a member number"},
        {"member number;PRM\n1;5\n2;5\n", "twice"},
        {"member number;PRM;price\n1;5;0,1\n1;6;0,2\n", "different value"},
        {"member number;PRM;direction\n1;5;Erzeugung\n", "needs a price"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i][0], true, CASES[i][1]);
    }
}

static void stated_units_are_applied(void **state)
{
    static const char *const CASES[][2] = {
        {"meter;heat_kwh\na;30\n", "a|30 kWh|"},
        {"meter;heat/MWh\na;30\n", "a|30 MWh|"},
        {"meter;Heat in Kilowattstunden\na;30\n", "a|30 kWh|"},
        {"meter;Montant en k€\na;220,5\n", "a|220500 EUR|"},
        {"meter;Betrag (in 1.000 €)\na;2\n", "a|2000 EUR|"},
        {"meter;Preis (ct/kWh)\na;12,5\n", "a|0.125 EUR/kWh|"},
        {"meter;care (min)\na;90\n", "a|90 min|"},
        {"Angaben in MWh\nmeter;amount;heat\na;1;2\n", "a|1 EUR|2 MWh|"},
        {"Montants en milliers d’euros\nmeter;amount;heat\na;1;2\n", "a|1000 EUR|2 Wh|"},
        {"In thousands\nmeter;amount (EUR)\na;1\n", "a|1000 EUR|"},
        {"Beträge in EUR\nmeter;price (ct/kWh)\na;9\n", "a|0.09 EUR/kWh|"},
        {"Budget 2 Mio. EUR, Anlage 30 kW\nmeter;amount;heat\na;1;2\n", "a|1 EUR|2 Wh|"},
        {";kWh\nmeter;heat\na;2\n", "a|2 kWh|"},
        {"meter;amount;heat\n;TEUR;[kWh]\na;1;2\n", "a|1000 EUR|2 kWh|"},
        {"meter;heat;Einheit\na;1;kWh\nb;2;MWh\n", "b|2 MWh|"},
        {"meter;ME;amount;heat\na;kWh;1;2\n", "a|1 EUR|2 kWh|"},
        {"meter;amount;Einheit\na;1;Top 4\n", "a|1 EUR|"},
        {"meter;amount;heat (kWh)\na;3 k€;2 Wh\n", "a|3000 EUR|2 Wh|"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i][0], false, CASES[i][1]);
    }
}

static void unclear_units_are_refused(void **state)
{
    static const char *const CASES[] = {
        "meter;heat (m³)\na;1\n",
        "meter;heat (sacks)\na;1\n",
        "meter;amount;Währung\na;1;CHF\n",
        "meter;heat (kWh)\n;MWh\na;1\n",
        "meter;heat (kWh);unit\na;1;MWh\n",
        "meter;heat;unit\na;1;m³\n",
        "meter;heat;unit\na;1;kWh\nb;1;sacks\n",
        "meter;amount (k€)\na;220 €\n",
        "En k€\nmeter;amount (EUR)\na;1\n",
        "In kWh\nIn MWh\nmeter;heat\na;1\n",
        ";;k€\nmeter;amount;turnover\na;1;2\n",
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], true, "state one unit");
    }
}

static void headings_of_member_lists_are_read_or_refused(void **state)
{
    const struct list_options members = {.member_dates = true};
    check("meter;Prix de vente (EUR/kWh)\na;0,12\n", false, "a|0.12 EUR/kWh|");
    check("meter;Prix de vente\na;0,12\n", false, "a|0.12 EUR/kWh|");
    check("meter;Prix HT (ct/kWh)\na;12\n", false, "a|0.12 EUR/kWh|");
    check("meter;Prix unitaire (€/kWh)\na;0,12\n", false, "a|0.12 EUR/kWh|");
    check("meter;Prix (€ HT/kWh)\na;0,12\n", false, "a|0.12 EUR/kWh|");
    check("meter;Prix TTC\na;0,12\n", true, "unknown word");
    check("meter;Prix unitaire TTC (€/kWh)\na;0,12\n", true, "unknown word");
    check_with(&members, "meter;Sortie le\na;15/12/2026\n", true, "'last_day'");
    check_with(&members, "meter;Date de résiliation\na;15/12/2026\n", true, "'last_day'");
    check_with(&members, "meter;Fin de contrat\na;15/12/2026\n", true, "'last_day'");
    check_with(&members, "meter;Clé de répartition;Clé depuis\na;5;10/12/2026\n", true, "'share'");
    assert_string_equal(member_term_of(bytes_text("Clé de répartition (%)"))->name, "share");
    assert_null(member_term_of(bytes_text("Clé de répartition")));
}

static void control_characters_are_refused(void **state)
{
    static const char ROW[] = "b;T\0-2\n";
    struct findings f = {0};
    check("meter;ref\na;T\x1b-1\n", true, "control character");
    check("meter;ref;unused\na;\"x\ty\nz\";\x1b\n", false, "a|x\ty\nz|");
    char *path = try_file("list.csv", "meter;ref\na;T-1\n");
    FILE *file = fopen(path, "ab");
    require(file != NULL);
    assert_int_equal(fwrite(ROW, sizeof ROW - 1, 1, file), 1);
    assert_int_equal(fclose(file), 0);
    json_decref(sample_events(path, bytes_text("admit"), &(struct list_options){0}, &f));
    assert_int_equal(f.fault_count, 1);
    assert_non_null(strstr(f.faults[0].message.text, "control character"));
    assert_int_equal(f.faults[0].first.line, 3);
    try_remove(path);
    findings_done(&f);
}

static void directions_implied_by_prices_are_reported(void **state)
{
    struct findings f = {0};
    struct buf text;
    char *path = try_file("list.csv", "member number;PRM;price\n1;5;\n2;6;0,1\n3;7;-\n");
    json_decref(sample_events(path, bytes_text("admit"), &(struct list_options){0}, &f));
    buf_init(&text, 4096);
    findings_print(&f, "", &text);
    buf_put_u8(&text, 0);
    assert_non_null(strstr((const char *)text.data, "'1, 3': consumers"));
    assert_non_null(strstr((const char *)text.data, "'2': producers"));
    buf_done(&text);
    try_remove(path);
    findings_done(&f);
}

static void notices_quote_the_file(void **state)
{
    static const struct {
        const char *rows, *notice;
        bool is_given;
    } CASES[] = {
        {"meter;Amount (€);unit\na;1;EUR\n", "'Amount (€)'", true},
        {"member number;PRM;price\n1;099000000001;\n", "a PRM has 14 digits", true},
        {"member number;PRM;price\n1;09900000000001;\n2;9900000000002;\n", "a PRM has", false},
        {"member number;meter;price\n1;099000000001;\n", "a PRM has", false},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct findings f = {0};
        char *path = try_file("list.csv", CASES[i].rows);
        json_decref(sample_events(path, bytes_text("admit"), &(struct list_options){0}, &f));
        bool is_given = false;
        for (size_t k = 0; k < f.notice_count; k++) {
            is_given |= strstr(f.notices[k].message.text, CASES[i].notice) != NULL;
        }
        assert_int_equal(is_given, CASES[i].is_given);
        try_remove(path);
        findings_done(&f);
    }
}

static void windows_1250_is_not_read_silently(void **state)
{
    static const char *const CASES[][2] = {
        {"Ji\xf8\xed Dvo\xf8\xe1k;\n", "Jiøí / Jiří"},
        {"Eva;\nMa\xb3gorzata", "Ma³gorzata / Małgorzata"},
        {"\x8a\x9d"
         "astn\xfd;CZ\n",
         "Š?astný / Šťastný"},
        {"S\xf8rv\xe1gur;\n", "Sørvágur / Sřrvágur"},
        {"Luis;Calle Sol 3 piso\xbaZ\n", "pisoºZ / pisoşZ"},
        {"Nov\xe1kov\xe1 \x8a\xe1rka;M\xfcller\n", "Nováková"}, /* the same in both */
        {"Jiří;CZ\n", ""},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct findings f = {0};
        struct list list;
        char *path = try_file("list.csv", CASES[i][0]);
        assert_int_equal(list_read(path, &f, &list), CASES[i][1][0] == '\0');
        list_done(&list);
        assert_string_equal(f.fault_count > 0 ? f.faults[0].detail : "", CASES[i][1]);
        try_remove(path);
        findings_done(&f);
    }
}

static void written_cells_are_read_back(void **state)
{
    static const char *const TEXTS[] = {"+33 6; +33 5", "-a\nb", "-2+3",    "=\"7\"", "@x",
                                        "'-own",        "'",     "'t Hart", "a\"b;c"};
    for (size_t i = 0; i < sizeof TEXTS / sizeof *TEXTS; i++) {
        struct findings f = {0};
        struct arena arena;
        struct buf text;
        struct list list;
        arena_init(&arena, 1 << 20);
        buf_init_in(&text, &arena, 4096);
        csv_put_quoted(bytes_text(TEXTS[i]), &text);
        assert_int_equal(text.data[0], '"');
        assert_null(strchr("=+-@", text.data[1]));
        buf_put_text(&text, ";");
        csv_put_text(&arena, TEXTS[i], &text);
        buf_put_text(&text, ";=\"-0.5\"\n"); /* as release 0.5 wrote it */
        char *path = try_file("list.csv", arena_text(&arena, buf_bytes(&text)));
        assert_true(list_read(path, &f, &list));
        assert_string_equal(arena_text(&arena, list_text(list.rows, 0)), TEXTS[i]);
        assert_string_equal(arena_text(&arena, list_text(list.rows, 1)), TEXTS[i]);
        assert_string_equal(arena_text(&arena, list_text(list.rows, 2)), "-0.5");
        list_done(&list);
        try_remove(path);
        arena_done(&arena);
        findings_done(&f);
    }
}

static void a_long_list_is_refused(void **state)
{
    struct buf text;
    buf_init(&text, (size_t)4 * LIST_EVENTS_MAX);
    buf_put_text(&text, "meter\n");
    for (size_t i = 0; i <= LIST_EVENTS_MAX; i++) {
        buf_put_text(&text, "a\n");
    }
    buf_put_u8(&text, 0);
    check((const char *)text.data, true, "too large");
    buf_done(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_are_converted),
        cmocka_unit_test(doubts_are_errors),
        cmocka_unit_test(stated_units_are_applied),
        cmocka_unit_test(unclear_units_are_refused),
        cmocka_unit_test(headings_of_member_lists_are_read_or_refused),
        cmocka_unit_test(control_characters_are_refused),
        cmocka_unit_test(directions_implied_by_prices_are_reported),
        cmocka_unit_test(notices_quote_the_file),
        cmocka_unit_test(windows_1250_is_not_read_silently),
        cmocka_unit_test(written_cells_are_read_back),
        cmocka_unit_test(a_long_list_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
