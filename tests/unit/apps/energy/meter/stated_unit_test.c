/* Units and scales as people write them in headings. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "apps/formats/table/stated_unit.h"

/* The expected unit, a heading, and the unit and exponent that it states. */
static const char *const CASES[][3] = {
    {"Wh", "Wärme in kWh", "kWh 0"},
    {"Wh", "heat_kwh", "kWh 0"},
    {"Wh", "UsageKwh", "kWh 0"},
    {"Wh", "Verbrauch/MWh", "MWh 0"},
    {"Wh", "Wärme GJ", "ambiguous"},
    {"Wh", "in 10^2 kWh", "ambiguous"},
    {"Wh", "GWh", "MWh 3"},
    {"Wh", "kWh x 1000", "kWh 3"},
    {"Wh", "Wert (0,1 kWh)", "kWh -1"},
    {"Wh", "kWh/15 min", "kWh 0"},
    {"Wh", "kWh/h", "kW 0"},
    {"Wh", "1.8.0 kWh", "kWh 0"},
    {"Wh", "Top 10 kWh", "kWh 0"},
    {"Wh", "Wärmepumpe", " 0"},
    {"Wh", "Whirlpool", " 0"},
    {"Wh", "mWh", "ambiguous"},
    {"Wh", "kWh or MWh", "ambiguous"},
    {"Wh", "Wert 1000 kWh", "ambiguous"},
    {"Wh", "EUR/kWh", "mismatch"},
    {"Wh", "kWh/m²", "mismatch"},
    {"Wh", "Gas m³", "mismatch"},
    {"EUR", "Base en k€", "EUR 3"},
    {"EUR", "base_keur", "EUR 3"},
    {"EUR", "Mio. EUR", "EUR 6"},
    {"EUR", "€m", "EUR 6"},
    {"EUR", "EUR '000", "EUR 3"},
    {"EUR", "Bedrag x € 1.000", "EUR 3"},
    {"EUR", "in 1 000 €", "EUR 3"},
    {"EUR", "amountInCents", "EUR -2"},
    {"EUR", "Betrag in Tsd.", " 3"},
    {"EUR", "Betrag inkl. 20 % USt", " 0"},
    {"EUR", "Valeur du compteur", " 0"},
    {"EUR", "Betrag pro Stunde", " 0"},
    {"EUR", "Montant HT €", "EUR 0"},
    {"EUR", "Anteil %", "mismatch"},
    {"EUR", "Betrag CHF", "CHF 0"},
    {"EUR/kWh", "ct/kWh", "EUR/kWh -2"},
    {"EUR/kWh", "price_eur_mwh", "EUR/MWh 0"},
    {"EUR/kWh", "€/100 kWh", "EUR/kWh -2"},
    {"EUR/kWh", "Preis je MWh", "/MWh 0"},
    {"EUR/kWh", "€/m³", "mismatch"},
    {"km", "Distance in metres", "km -3"},
    {"km", "distance_m", "km -3"},
    {"km", "Kilometers", "km 0"},
    {"km", "Afstand in mijl", "ambiguous"},
    {"m3", "Meter (m³)", "m3 0"},
    {"GJ", "Heat in gigajoules", "GJ 0"},
    {"GJ", "Heat (MJ)", "mismatch"},
    {"GJ", "Heat (kWh)", "mismatch"},
    {"EUR/GJ", "Price (ct/GJ)", "EUR/GJ -2"},
    {"EUR/GJ", "Price (ct/kWh)", "mismatch"},
    {"h", "Dauer in Minuten", "min 0"},
    {"h", "Min. Dauer", "ambiguous"},
    {"h", "Hours worked", " 0"},
    {"h", "Dauer (Tage)", "ambiguous"},
    {"pct", "Satz ‰", "pct -1"},
    {"pct", "taux pour cent", "pct 0"},
    {"CIG", "kCIG", "CIG 3"},
    {"", "Einwohner in Tausend", " 3"},
};

static void headings_are_read(void **state)
{
    size_t wrong = 0;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        const struct stated_unit u =
            stated_unit_read(bytes_text(CASES[i][1]), bytes_text(CASES[i][0]));
        char text[64];
        (void)snprintf(text, sizeof text, "%s%s%s %d", u.name, u.per[0] == '\0' ? "" : "/", u.per,
                       (int)u.exponent);
        const char *doubt = u.mismatch ? "mismatch" : "ambiguous";
        const char *found = u.mismatch || u.ambiguous ? doubt : text;
        if (strcmp(found, CASES[i][2]) != 0) {
            print_error("'%s' gives '%s'\n", CASES[i][1], found);
            wrong++;
        }
    }
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(headings_are_read)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
