/* October's long day and March's short one, in each format that writes local time: every slot comes
 * out once, at its instant. The files are written from the instants. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/energy/meter/zone.h"
#include "tests/unit/apps/energy/meter/try.h"

enum { QUARTER_S = 900, HOUR_S = 3600 };

/* A file being written, slot by slot. */
struct writing {
    struct buf text;
    struct civil_zone zone;
    int64_t step_s;
};

/* What the clock shows, as D.M.Y h:m in the order of the format string's %d. */
struct shown {
    int year, month, day, hour, minute;
};

static struct shown shown_at(const struct writing *w, int64_t utc_s)
{
    int64_t local = zone_local(w->zone, utc_s);
    struct civil_date d = civil_day_split((int32_t)(local / 86400));
    return (struct shown){d.year, d.month, d.day, (int)(local % 86400 / HOUR_S),
                          (int)(local % HOUR_S / 60)};
}

/* The value of a slot in Wh: different for each, whole, so that every form can write it. */
static int value_of(int64_t utc_s)
{
    return 100 + (int)(utc_s / QUARTER_S * 37 % 97) * 4;
}

typedef void write_slot(struct writing *w, int64_t utc_s);

static void plain_start(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    buf_printf(&w->text, "%02d/%02d/%04d %02d:%02d;%d\n", t.day, t.month, t.year, t.hour, t.minute,
               value_of(utc_s));
}

static void plain_end(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text, "%02d.%02d.%04d %02d:%02d;%d\n", t.day, t.month, t.year, t.hour, t.minute,
               value_of(utc_s));
}

/* As some write it: the end of the last quarter-hour of summer time is 03:00, not 02:00. */
static void plain_end_unchanged(struct writing *w, int64_t utc_s)
{
    int64_t local = zone_local(w->zone, utc_s) + w->step_s;
    struct civil_date d = civil_day_split((int32_t)(local / 86400));
    buf_printf(&w->text, "%02d.%02d.%04d %02d:%02d;%d\n", d.day, d.month, d.year,
               (int)(local % 86400 / HOUR_S), (int)(local % HOUR_S / 60), value_of(utc_s));
}

static void long_rows(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    for (int i = 1; i <= 2; i++) {
        buf_printf(&w->text, "%04d-%02d-%02d %02d:%02d;c0%d;%d\n", t.year, t.month, t.day, t.hour,
                   t.minute, i, value_of(utc_s));
    }
}

static void enedis_history(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    struct shown e = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text, "%04d-%02d-%02dT%02d:%02d;%04d-%02d-%02dT%02d:%02d;\"0,%03d\"\n", t.year,
               t.month, t.day, t.hour, t.minute, e.year, e.month, e.day, e.hour, e.minute,
               value_of(utc_s) * 2);
}

static int64_t day_begin(const struct writing *w, int64_t utc_s)
{
    int64_t begin;
    int64_t local = zone_local(w->zone, utc_s);
    (void)zone_instant(w->zone, local - local % 86400, &begin);
    return begin;
}

static void spain_counted(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    int hour = (int)((utc_s - day_begin(w, utc_s)) / HOUR_S) + 1;
    buf_printf(&w->text, "ES9999000000000001DS0F;%02d/%02d/%04d;%d;0,%03d;R\n", t.day, t.month,
               t.year, hour, value_of(utc_s));
}

static void spain_clock(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    buf_printf(&w->text, "ES9999000000000001DS0F;%04d/%02d/%02d;%02d:00;0,%03d;R\n", t.year,
               t.month, t.day, t.hour + 1, value_of(utc_s));
}

static void i_de(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s + w->step_s);
    bool summer = zone_local(w->zone, utc_s + w->step_s) - (utc_s + w->step_s) == 2 * HOUR_S;
    buf_printf(&w->text, "ES9999000000000021XN0F;%04d/%02d/%02d %02d:%02d;%d;%d;;\n", t.year,
               t.month, t.day, t.hour, t.minute, summer, value_of(utc_s));
}

static void edc(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    struct shown e = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text, "%02d.%02d.%04d;%02d:%02d;%02d:%02d;-0,%03d;-0,1;\n", t.day, t.month,
               t.year, t.hour, t.minute, e.hour, e.minute, value_of(utc_s));
}

static void netz_noe(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text, "%02d.%02d.%04d %02d:%02d;0,%03d000;L1;\n", t.day, t.month, t.year, t.hour,
               t.minute, value_of(utc_s));
}

static void fluvius(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    struct shown e = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text,
               "%02d-%02d-%04d;%02d:%02d:00;%02d-%02d-%04d;%02d:%02d:00;=\"541448899900000012\";"
               "Afname Nacht;0,%03d;kWh\n",
               t.day, t.month, t.year, t.hour, t.minute, e.day, e.month, e.year, e.hour, e.minute,
               value_of(utc_s));
}

static void e_redes(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s + w->step_s);
    buf_printf(&w->text, "%04d/%02d/%02d;%02d:%02d;%d,%03d;Real\n", t.year, t.month, t.day, t.hour,
               t.minute, value_of(utc_s) * 4 / 1000, value_of(utc_s) * 4 % 1000);
}

static void eda(struct writing *w, int64_t utc_s)
{
    struct shown t = shown_at(w, utc_s);
    buf_printf(&w->text, "%02d.%02d.%04d %02d:%02d:00;0,%03d\n", t.day, t.month, t.year, t.hour,
               t.minute, value_of(utc_s));
}

static const struct {
    const char *file, *heading, *zone;
    write_slot *write;
    int64_t step_s;
    bool pairs; /* rows of the doubled hour beside each other, as sorted by local time */
    int points;
} FORMS[] = {
    {"f.csv", "Début;c01 (Wh)\n", "Europe/Paris", plain_start, 900, false, 1},
    {"f.csv", "Début;c01 (Wh)\n", "Europe/Paris", plain_start, 900, true, 1},
    {"f.csv", "Début;c01 (Wh)\n", "Europe/Paris", plain_start, 1800, false, 1},
    {"f.csv", "Début;c01 (Wh)\n", "Europe/Paris", plain_start, 3600, false, 1},
    {"f.csv", "Horodate;c01 (Wh)\n", "Europe/Paris", plain_start, 900, false, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end, 900, false, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end, 900, true, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end, 1800, false, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end, 3600, false, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end_unchanged, 900, false, 1},
    {"f.csv", "Ende;c01 (Wh)\n", "Europe/Berlin", plain_end_unchanged, 3600, false, 1},
    {"f.csv", "Zeitpunkt;c01 (Wh)\n", "Europe/Berlin", plain_end, 900, false, 1},
    {"f.csv", "Start;Meter;Wh\n", "Europe/Paris", long_rows, 900, false, 2},
    {"f.csv", "Start;Meter;Wh\n", "Europe/Paris", long_rows, 900, true, 2},
    {"historique_conso_09900000000004_2025.csv", "debut;fin;kW\n", "Europe/Paris", enedis_history,
     1800, false, 1},
    {"f.csv", "CUPS;Fecha;Hora;Consumo_kWh;Metodo_obtencion\n", "Europe/Madrid", spain_counted,
     3600, false, 1},
    {"f.csv", "CUPS;Fecha;Hora;Consumo_kWh;Metodo_obtencion\n", "Europe/Madrid", spain_clock, 3600,
     false, 1},
    {"f.csv", "CUPS;FECHA-HORA;INV / VER;CONSUMO Wh;GENERACION Wh;\n", "Europe/Madrid", i_de, 3600,
     false, 1},
    {"f.csv", "Datum;Cas od;Cas do;IN-859182499900000017-O;OUT-859182499900000017-O\n",
     "Europe/Prague", edc, 900, false, 1},
    {"f_AT0099990123400000000000000000021.csv", "Messzeitpunkt;Verbrauch (kWh);Qualität;\n",
     "Europe/Vienna", netz_noe, 900, false, 1},
    {"f.csv", "Van datum;Van tijdstip;Tot datum;Tot tijdstip;EAN;Register;Volume;Eenheid\n",
     "Europe/Brussels", fluvius, 900, true, 1},
    {"f.csv", "CPE;PT9999000000000001DS\n\nData;Hora;Consumo registado, Ativa (kW);Estado\n",
     "Europe/Lisbon", e_redes, 900, true, 1},
    {"f.csv",
     "MeteringpointID;AT0099990123400000000000000000001\nEnergy direction;CONSUMPTION\n"
     "Metercode;Gesamtverbrauch lt. Messung [KWH]\n",
     "Europe/Vienna", eda, 900, false, 1},
};

/* The slots of the day before, the day, and the day after; in October perhaps in pairs. */
static char *write_file(size_t form, int64_t from_s, int64_t until_s, int64_t twice_s)
{
    struct writing w = {.step_s = FORMS[form].step_s};
    bool ends = FORMS[form].write == plain_end || FORMS[form].write == e_redes;
    assert_true(zone_find(FORMS[form].zone, &w.zone));
    twice_s -= ends ? w.step_s : 0;
    buf_init(&w.text, 1 << 20);
    buf_put_text(&w.text, FORMS[form].heading);
    for (int64_t s = from_s; s < until_s; s += w.step_s) {
        bool first = FORMS[form].pairs && s >= twice_s && s < twice_s + HOUR_S;
        bool second = FORMS[form].pairs && s >= twice_s + HOUR_S && s < twice_s + 2 * HOUR_S;
        if (!second) {
            FORMS[form].write(&w, s);
        }
        if (first) {
            FORMS[form].write(&w, s + HOUR_S);
        }
    }
    buf_put_u8(&w.text, '\0');
    char *text = malloc(w.text.size);
    memcpy(text, w.text.data, w.text.size);
    buf_done(&w.text);
    return text;
}

static int failures;

static void check(size_t form, int64_t from_s, int64_t until_s, int64_t twice_s)
{
    static char wanted[1 << 20];
    size_t size = 0;
    char *text = write_file(form, from_s, until_s, twice_s);
    char *got = try_text(FORMS[form].file, text, NULL);
    char *name = strchr(got, ' ');
    for (int64_t s = from_s; s < until_s && name != NULL; s += FORMS[form].step_s) {
        for (int i = 1; i <= FORMS[form].points; i++) {
            size += (size_t)snprintf(wanted + size, sizeof wanted - size, "%lld ", (long long)s);
            size += FORMS[form].points > 1
                        ? (size_t)snprintf(wanted + size, sizeof wanted - size, "c0%d", i)
                        : (size_t)snprintf(wanted + size, sizeof wanted - size, "%.*s",
                                           (int)strcspn(name + 1, " "), name + 1);
            size += (size_t)snprintf(wanted + size, sizeof wanted - size, " %d000\n", value_of(s));
        }
    }
    if (strcmp(got, wanted) != 0) {
        size_t at = 0;
        while (got[at] == wanted[at]) {
            at++;
        }
        failures++;
        print_error("form %zu (%s, step %lld): differs at %zu: %.300s\ninstead of %.80s", form,
                    FORMS[form].heading, (long long)FORMS[form].step_s, at,
                    got + (at > 20 ? at - 20 : 0), wanted + (at > 20 ? at - 20 : 0));
    }
    free(text);
}

/* Three days around 26 October and 30 March 2025; the clocks change at 01:00 UTC. */
static void the_long_day_comes_out_whole(void **state)
{
    (void)state;
    failures = 0;
    for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS; i++) {
        struct civil_zone zone;
        int64_t from;
        int64_t until;
        assert_true(zone_find(FORMS[i].zone, &zone));
        (void)zone_instant(zone, INT64_C(20386) * 86400, &from); /* 2025-10-25 */
        (void)zone_instant(zone, INT64_C(20389) * 86400, &until);
        check(i, from, until, INT64_C(1761436800)); /* 2025-10-26T00:00Z */
    }
    assert_int_equal(failures, 0);
}

static void the_short_day_comes_out_whole(void **state)
{
    (void)state;
    failures = 0;
    for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS; i++) {
        struct civil_zone zone;
        int64_t from;
        int64_t until;
        assert_true(zone_find(FORMS[i].zone, &zone));
        (void)zone_instant(zone, INT64_C(20176) * 86400, &from); /* 2025-03-29 */
        (void)zone_instant(zone, INT64_C(20179) * 86400, &until);
        check(i, from, until, 0);
    }
    assert_int_equal(failures, 0);
}

static void other_continents_repeat_other_hours(void **state)
{
    const struct meter_options new_york = {.zone = "america/new_york", .meter = "c01"};
    const struct meter_options lord_howe = {.zone = "Australia/Lord_Howe", .meter = "c01"};
    const char *got = try_text("c01.csv",
                               "start,Wh\n2025-11-02 01:00,1\n2025-11-02 01:30,2\n"
                               "2025-11-02 01:00,3\n2025-11-02 01:30,4\n2025-11-02 02:00,5\n",
                               &new_york);
    assert_string_equal(got, "1762059600 c01 1000\n1762061400 c01 2000\n1762063200 c01 3000\n"
                             "1762065000 c01 4000\n1762066800 c01 5000\n");
    got = try_text("c01.csv",
                   "start,Wh\n2025-04-06 01:30,1\n2025-04-06 01:45,2\n"
                   "2025-04-06 01:30,3\n2025-04-06 01:45,4\n2025-04-06 02:00,5\n",
                   &lord_howe);
    assert_non_null(strstr(got, "save it with offsets"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_long_day_comes_out_whole),
        cmocka_unit_test(the_short_day_comes_out_whole),
        cmocka_unit_test(other_continents_repeat_other_hours),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
