/* Caseloads as offices export them give the right records, or an error that names the cause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/care/caseload/caseload.h"
#include "apps/care/caseload/cells.h"
#include "apps/care/caseload/names.h"
#include "tests/unit/apps/energy/meter/try.h"
#include "tests/unit/findings_print.h"

#define BUDGET "Client number;Budget number;Law;Budget first day;Budget last day;"
#define YEAR "\n1;B1;Wlz;2027-01-01;2027-12-31;"
#define AGREEMENT                                                                                  \
    "Cliëntnummer;Overeenkomstnummer;Zorgverlenernummer;Soort "                                    \
    "zorgverlener;Zorgfuncties;Ingangsdatum overeenkomst;"
#define TERMS "\n1;Z1;5;informeel;begeleiding;01-02-2027;"

static void describe_records(const struct case_record *record, struct buf *out)
{
    for (; record != NULL; record = record->next) {
        for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
            if (record->facts[c] != NULL) {
                buf_printf(out, "%s=%s ", CASE_COLUMN_FACTS[c].name, record->facts[c]->text);
            }
        }
        buf_printf(out, "of %s\n", record->client->key);
    }
}

static void describe(const struct caseload *file, struct buf *out)
{
    describe_records(file->clients, out);
    for (const struct case_record *client = file->clients; client != NULL; client = client->next) {
        describe_records(client->budgets, out);
        describe_records(client->mandates, out);
        for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
            describe_records(a->wordings, out);
        }
    }
    for (const struct case_person *p = file->people; p != NULL; p = p->next) {
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            if (p->person.cells[c][0] != '\0') {
                buf_printf(out, "%s=%s ", people_column_name(c), p->person.cells[c]);
            }
        }
        buf_put_u8(out, '\n');
    }
}

struct example {
    const char *text;
    const char *expected; /* a part of the records, or after '!' of the findings */
    const char *column, *constant;
};

static void check(const struct example *e)
{
    struct findings f = {0};
    struct caseload file;
    struct buf out;
    char *path = try_file("caseload.csv", e->text);
    const struct case_options options = {.path = path,
                                         .funder = "f",
                                         .laws = "Wlz | Jw | SGB XI",
                                         .columns = (const char *[]){e->column, NULL},
                                         .constants = (const char *[]){e->constant, NULL}};
    buf_init(&out, CASELOAD_BYTES_MAX);
    caseload_read(&options, &f, &file);
    if (f.fault_count == 0) {
        describe(&file, &out);
    }
    findings_print(&f, "", &out);
    buf_put_u8(&out, '\0');
    const bool refuses = e->expected[0] == '!';
    const char *got = (const char *)out.data;
    if (refuses != (f.fault_count > 0) || strstr(got, e->expected + refuses) == NULL) {
        fail_msg("%s\nshould give: %s\nbut gives: %s", e->text, e->expected, got);
    }
    assert_null(strstr(got, "111222333")); /* no BSN is ever kept or quoted */
    buf_done(&out);
    caseload_done(&file);
    findings_done(&f);
    try_remove(path);
}

#define CHECK_ALL(examples)                                                                        \
    for (size_t i = 0; i < sizeof(examples) / sizeof *(examples); i++)                             \
    check(&(examples)[i])

static void headings_in_four_languages(void **state)
{
    static const struct example EXAMPLES[] = {
        {.text =
             "Klientennummer;Vertragsnummer;Nummer der Pflegeperson;Formell/informell;Stundensatz;"
             "Leistungen;Stunden pro Monat;Vertragsbeginn;Vertragsende;Zuzahlung\n"
             "1;7;5;formell;40,50;Betreuung;10;01.02.2027;03.04.2027;ja\n",
         .expected =
             "caregiver=f.z5 agreement=f.7 kind=formal rate=40.50 EUR/h care=guidance "
             "hours_per_month=600 min minutes_per_month=600 min agreement_first_day=2027-02-01 "
             "agreement_last_day=2027-04-03 top_up=true"},
        {.text =
             "N° client;Numéro du budget;Loi;Début du budget;Fin du budget;Montant;Déjà dépensé;"
             "Payé jusqu'au\n1;B1;sgb xi;01/02/2027;05/12/2027;1 200,50;100;03/02/2027\n",
         .expected =
             "law=SGB XI budget_first_day=2027-02-01 budget_last_day=2027-12-05 amount=1200.50 EUR "
             "spent=100.00 EUR paid_through=2027-02-03"},
        {.text = "Cliëntnr.;Voornaam;Tussenvoegsel;Achternaam "
                 "cliënt;Straat;Huisnummer\n007;Noor;de;Vries;Dam;4\n",
         .expected = "party=f.c7 name=Noor de Vries street=Dam 4"},
        {.text = "Client ID,Client's name,Representative no,Name of the "
                 "representative,Relation\n1,A,2,B,Bewindvoerder\n",
         .expected = "party=f.r2 name=B"},
        {.text = "Dossier;Naam\n1;A\n",
         .expected = "party=f.c1 name=A",
         .column = "client=Dossier"},
        {.text = "Dossier;Naam\n1;A\n", .expected = "!--column client=HEADING"},
        {.text = "Client number;Name;Client name\n1;A;B\n",
         .expected = "!another column means the same"},
        {.text = BUDGET "Amount;Restant" YEAR "100;20\n", .expected = "!--column spent="},
        {.text = BUDGET "Amount;Restant" YEAR "100;20\n",
         .expected = "amount=100.00 EUR of",
         .column = "spent="},
        {.text = AGREEMENT "Uurtarief;Einddatum" TERMS "20;31-12-2027\n",
         .expected = "!--column agreement_last_day="},
    };
    CHECK_ALL(EXAMPLES);
}

static void units_are_never_guessed(void **state)
{
    static const struct example EXAMPLES[] = {
        {.text = AGREEMENT "Tarief (€/uur)" TERMS "20,-\n", .expected = "rate=20.00 EUR/h"},
        {.text = AGREEMENT "Tarief per uur" TERMS "€ 20,50\n", .expected = "rate=20.50 EUR/h"},
        {.text = AGREEMENT "Hourly rate" TERMS "24.68 EUR\n", .expected = "rate=24.68 EUR/h"},
        {.text = AGREEMENT "Uurtarief" TERMS "€ 24,68\n", .expected = "rate=24.68 EUR/h"},
        {.text = AGREEMENT "Tarief" TERMS "€ 24,68\n", .expected = "!unit"},
        {.text = AGREEMENT "Tarief;Eenheid" TERMS "20;uur\n", .expected = "rate=20.00 EUR/h"},
        {.text = AGREEMENT "Tarief;Eenheid" TERMS "60;dagdeel\n",
         .expected = "!only a rate for one hour"},
        {.text = AGREEMENT "Tarief;Eenheid" TERMS "60;\n", .expected = "!rate_unit is missing"},
        {.text = AGREEMENT "Tarief" TERMS "20\n", .expected = "!unit of this column is not stated"},
        {.text = AGREEMENT "Tarief per dagdeel" TERMS "60\n", .expected = "!the unit is unknown"},
        {.text = AGREEMENT "Uurtarief" TERMS "60 per dagdeel\n",
         .expected = "!expected an amount in EUR/h"},
        {.text = AGREEMENT "Uurtarief" TERMS "2450\n", .expected = "!at most 1000 EUR"},
        {.text = AGREEMENT "Uurtarief;Uren per maand" TERMS "20;12,5\n",
         .expected = "minutes_per_month=750 min"},
        {.text = AGREEMENT "Uurtarief;Uren per maand" TERMS "20;12:20\n",
         .expected = "minutes_per_month=740 min"},
        {.text = AGREEMENT "Uurtarief;Minuten per maand" TERMS "20;90\n",
         .expected = "minutes_per_month=90 min"},
        {.text = AGREEMENT "Uurtarief;Uren per maand" TERMS "20;10 per week\n",
         .expected = "!expected a time"},
        {.text = AGREEMENT "Uurtarief;Uren per maand" TERMS "20;0\n",
         .expected = "!expected a time"},
        {.text = AGREEMENT "Uurtarief;Uren per week" TERMS "20;10\n", .expected = "!by the month"},
        {.text = AGREEMENT "Uurtarief;Uren per week" TERMS "20;10\n",
         .expected = "!by the month",
         .column = "hours_per_month=Uren per week"},
        {.text = BUDGET "Budget (x € 1.000)" YEAR "18,5\n", .expected = "amount=18500.00 EUR"},
        {.text = BUDGET "Budget per maand" YEAR "1500\n", .expected = "!the unit is unknown"},
        {.text = BUDGET "Amount" YEAR "18.000\n", .expected = "!decimals or thousands"},
        {.text = BUDGET "Amount;Review above" YEAR "18.000;12,50\n",
         .expected = "amount=18000.00 EUR"},
        {.text = BUDGET "Amount;Review above" YEAR "18.000;12.50\n",
         .expected = "!decimals or thousands"},
        {.text = BUDGET "Amount\n1;B1;Wlz;01/02/2027;03/04/2027;5\n",
         .expected = "!order of day and month"},
        {.text = BUDGET "Amount\n1;B1;Wlz;2027;2027-12-31;5\n", .expected = "!expected a date"},
    };
    CHECK_ALL(EXAMPLES);
}

static void rows_are_joined(void **state)
{
    static const struct example EXAMPLES[] = {
        {.text = BUDGET "Amount" YEAR "100" YEAR "100,00\n;B2;Jeugdwet;2028-01-01;2028-12-31;7\n",
         .expected = "budget=f.b2 law=Jw budget_first_day=2028-01-01 budget_last_day=2028-12-31 "
                     "amount=7.00 EUR of f.c1"},
        {.text = BUDGET "Amount" YEAR "100" YEAR "101\n",
         .expected = "!:3: 'Amount': line 2 has another value"},
        {.text = "Client number;Name\n1;Ann\n2;Bob\n1;Cas\n",
         .expected = "!:4: 'Name': line 2 has another value"},
        {.text = "Client number;Name\n1;Ann\n;Bob\n", .expected = "!this number is missing"},
        {.text = BUDGET "Amount" YEAR "100\n2;B1;;;;\n",
         .expected = "!line 2 has this number for another client"},
        {.text = BUDGET "Amount\n;B1;Wlz;2027-01-01;2027-12-31;5\n",
         .expected = "!nor one above it"},
        {.text = BUDGET "Amount" YEAR "100\n2;B2;Wlz", .expected = "!cut off"},
        {.text = "Client number;Name\n1;Ann\n2\r\n", .expected = "of f.c2"},
        {.text = BUDGET "Amount" YEAR "100;50\n", .expected = "!more cells than the header"},
        {.text = AGREEMENT
         "Uurtarief\n1;Z1;5;informeel;Verpleging / begeleiding;01-03-2027;21" TERMS "20\n",
         .expected = "2027-02-01 of f.c1\ncaregiver=f.z5 agreement=f.z1 kind=informal rate=21.00 "
                     "EUR/h care=guidance,nursing"},
        {.text = AGREEMENT "Uurtarief;Einddatum overeenkomst" TERMS "20;31-12-9999\n",
         .expected = "2027-02-01 of f.c1"},
        {.text = AGREEMENT "Uurtarief;IBAN" TERMS "20;NL94TEST0000005001\n",
         .expected = "!NL94TEST0000005001"},
        {.text = BUDGET "Amount;Spent" YEAR "100;20\n", .expected = "!needs the last day"},
        {.text = BUDGET "Amount;Spent" YEAR "100;20\n",
         .expected = "paid_through=2028-03-31",
         .constant = "paid_through=2028-03-31"},
        {.text = BUDGET "Amount;Spent" YEAR "100;0\n",
         .expected = "spent=0.00 EUR of",
         .constant = "paid_through=2026-12-31"},
        {.text = BUDGET "Amount;Spent;Paid through" YEAR "100;;2027-02-28\n",
         .expected = "!what they have cost"},
        {.text = BUDGET "Amount;Spent;Paid through" YEAR "100;101;2027-02-28\n",
         .expected = "!more is spent"},
        {.text = BUDGET "Amount" YEAR "100\n",
         .expected = "late=reject",
         .constant = "late=afwijzen"},
        {.text = "Client number;Representative number;Relation\n1;2;ouder\n",
         .expected = "!comes of age"},
    };
    CHECK_ALL(EXAMPLES);
}

static void numbers_reveal_nobody(void **state)
{
    static const struct example EXAMPLES[] = {
        {.text = "Client number;BSN;Diagnose\n1;111222333;F84\n",
         .expected = "neither sent nor stored"},
        {.text = "Client number;Name\n111222333;A\n2;B\n", .expected = "!citizen service numbers"},
        {.text = "Client number;Name\n12345672;A\n", .expected = "!citizen service numbers"},
        {.text = "Client number;Name\n123456782;A\n123456783;B\n123456784;C\n",
         .expected = "f.c123456782"},
        {.text = "Client number;BSN\n123456783;123456783\n", .expected = "!repeats this column"},
        {.text = "Name;BSN\nA;111222333\n", .expected = "!never read", .column = "client=BSN"},
        {.text = BUDGET "Amount\n1;111222333-1;Wlz;2027-01-01;2027-12-31;5\n",
         .expected = "!citizen service numbers"},
        {.text = "Client number;Name\nJ.Jansen;A\n", .expected = "!expected a short number"},
        {.text = "Client number;Name\n1;A\nN/A;\n", .expected = "!expected a short number"},
        {.text = "Client number;Name\n1.001;A\n", .expected = "!expected a short number"},
        {.text = "Client number;Name\n1,2E+11;A\n", .expected = "!has rounded"},
        {.text = "Client number;Name\nID: P-7c41e9;A\n", .expected = "party=p-7c41e9"},
    };
    CHECK_ALL(EXAMPLES);
}

static void ids_keep_their_spelling(void **state)
{
    struct arena a;
    arena_init(&a, CASELOAD_BYTES_MAX);
    const struct bytes number = bytes_text("PGB/2027-0017");
    assert_string_equal(case_id(&a, "dam.wmo", number, CASE_BUDGET_ID_MAX), "dam.wmo.pgb_2027-17");
    assert_string_equal(case_id(&a, "rijnstad.zorgkantoor.midden", number, CASE_BUDGET_ID_MAX),
                        "53c935eaea.pgb_2027-17");
    arena_done(&a);
}

static void a_workbook_shows_hours_that_it_stores_as_days(void **state)
{
    struct arena a;
    struct findings f = {0};
    const struct cell cell = {.text = bytes_text("1.25"),
                              .number = true,
                              .format = &(struct number_format){.time = true}};
    static const struct case_layout layout;
    const struct cell_reader reader = {
        .list = &(struct list){.path = "a.xlsx", .findings = &f}, .layout = &layout, .arena = &a};
    arena_init(&a, CASELOAD_BYTES_MAX);
    const struct fact *fact = case_cell_read(&reader, CASE_HOURS, &(struct row){0}, &cell);
    assert_non_null(fact);
    assert_string_equal(fact->text, "1800 min");
    findings_done(&f);
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(headings_in_four_languages),
        cmocka_unit_test(units_are_never_guessed),
        cmocka_unit_test(rows_are_joined),
        cmocka_unit_test(numbers_reveal_nobody),
        cmocka_unit_test(ids_keep_their_spelling),
        cmocka_unit_test(a_workbook_shows_hours_that_it_stores_as_days),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
