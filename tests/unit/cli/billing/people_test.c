/* Names and addresses that a list of people spreads over several columns. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/common/people/people.h"
#include "tests/unit/apps/energy/meter/try.h"

struct example {
    const char *headings, *cells, *expected;
    size_t notices;
};

static void check_all(const struct example *list, size_t count, enum people_column column)
{
    for (const struct example *e = list; e < list + count; e++) {
        char text[512];
        struct findings f = {0};
        struct people people;
        snprintf(text, sizeof text, "party;%s\nm1;%s\n", e->headings, e->cells);
        char *path = try_file("people.csv", text);
        people_read(path, NULL, &people, &f);
        try_remove(path);
        assert_int_equal(f.fault_count, 0);
        assert_string_equal(people.list[0].cells[column], e->expected);
        assert_int_equal(f.notice_count, e->notices);
        findings_done(&f);
        people_done(&people);
    }
}

static void names_are_joined(void **state)
{
    static const struct example LIST[] = {
        {"Vorname;Name", "Ida;Berg", "Ida Berg", 0},
        {"Nachname;Vorname", "Berg;Ida", "Ida Berg", 0},
        {"Nom;Prénom", "Martin;Martin", "Martin Martin", 0},
        {"First name;Middle name;Last name", "Ida;May;Hill", "Ida May Hill", 0},
        {"Name;Surname", "Ida;Hill", "Ida Hill", 0},
        {"Voorletters;Tussenvoegsel;Achternaam", "I.;van den;Berg", "I. van den Berg", 0},
        {"Voornaam;Naam", "Jan;Janssen", "Jan Janssen", 0},
        {"Vorname;Name", "Ida;Ida Berg", "Ida Berg", 0},
        {"Vorname;Name", ";Sonnen eG", "Sonnen eG", 0},
        {"Name;Vorname;Nachname", "Dr. Ida Berg;Ida;Berg", "Dr. Ida Berg", 0},
        {"Firma;Vorname;Name", "Sonnen eG;;", "Sonnen eG", 0},
        {"Firma;Vorname;Name", "Sonnen eG;Ida;Berg", "Ida Berg", 1},
        {"Name;Kontoinhaber", "Ida Berg;Otto Tal", "Ida Berg", 0},
        {"Vorname;Kontoinhaber", "Ida;Otto Tal", "Otto Tal", 1},
        {"Rufname;Name", "Ida;Berg", "Berg", 1},
    };
    check_all(LIST, sizeof LIST / sizeof *LIST, PEOPLE_NAME);
}

static void streets_get_their_numbers(void **state)
{
    static const struct example LIST[] = {
        {"Straße;Haus-Nr.", "Am Bach;4a", "Am Bach 4a", 0},
        {"Straße;Nr.", "Am Bach 4;4", "Am Bach 4", 0},
        {"Nom;N°;Rue", "Roy;4;rue du 4 Septembre", "4 rue du 4 Septembre", 0},
        {"Rue;Numéro;Pays", "Rue Haute;4;BE", "Rue Haute 4", 0},
        {"Straat;Huisnummer;Toevoeging", "Dijk;4;2", "Dijk 4-2", 0},
        {"Street;House number;Country", "Mill Lane;4;GB", "4 Mill Lane", 0},
        {"Straße;Hausnummer;Adresszusatz", "Am Bach;4;Top 2", "Am Bach 4\nTop 2", 0},
        {"Name;Nr;Straße", "Berg;17;Am Bach 4", "Am Bach 4", 1},
        {"Nr;Name;Straße", "17;Berg;Am Bach 4", "Am Bach 4", 1},
    };
    static const struct example WHOLE = {"Adres;Huisnr", "Dijk;4", "Dijk 4", 0};
    check_all(LIST, sizeof LIST / sizeof *LIST, PEOPLE_STREET);
    check_all(&WHOLE, 1, PEOPLE_ADDRESS);
}

static void a_nul_byte_does_not_cut_a_cell_short(void **state)
{
    static const char ROW[] = "m1\0"
                              "7;Ida Berg\n";
    struct findings f = {0};
    struct people people;
    char *path = try_file("people.csv", "party;name\n");
    FILE *file = fopen(path, "ab");
    assert_non_null(file);
    assert_int_equal(fwrite(ROW, sizeof ROW - 1, 1, file), 1);
    assert_int_equal(fclose(file), 0);
    people_read(path, NULL, &people, &f);
    try_remove(path);
    assert_null(people_find(&people, "m1"));
    assert_int_equal(f.fault_count, 1);
    findings_done(&f);
    people_done(&people);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_are_joined),
        cmocka_unit_test(streets_get_their_numbers),
        cmocka_unit_test(a_nul_byte_does_not_cut_a_cell_short),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
