/* Hours files as agencies write them give the right visits, or an error that names the cause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/care/hours/visits.h"
#include "tests/unit/apps/energy/meter/try.h"

/* EXPECTED is "CLIENT DAY MINUTES[ RATE]|" for each visit, or part of the error. */
enum { TEXT, EXPECTED, UNIT, COLUMN, NOTICE, IGNORED, COUNTED, SKIPPED, SAMPLE_PARTS };

static bool has_notice(const struct findings *f, const char *part)
{
    for (const struct finding *n = f->notices; n < f->notices + f->notice_count; n++) {
        if (strstr(n->message.text, part) != NULL || strstr(n->detail, part) != NULL) {
            return true;
        }
    }
    return false;
}

static void check(const char *const s[SAMPLE_PARTS], bool refused)
{
    struct findings f = {0};
    struct visits visits;
    struct buf got;
    const char *columns[] = {s[COLUMN], NULL};
    const char *ignored[] = {s[IGNORED], NULL};
    const char *counted[] = {s[COUNTED], NULL};
    const char *skipped[] = {s[SKIPPED], NULL};
    struct visits_options options = {
        .further = {.ignore_column = ignored, .count_status = counted, .skip_status = skipped},
        .columns = columns,
        .unit = time_stated_in(bytes_text(s[UNIT] == NULL ? "" : s[UNIT]))};
    assert_int_equal(civil_zone_parse(bytes_text("Europe/Amsterdam"), &options.zone), NUM_OK);
    char *path = try_file("hours.csv", s[TEXT]);
    const bool is_read = visits_read(path, &options, &f, &visits);
    buf_init(&got, 4096);
    for (size_t i = 0; i < visits.count && is_read; i++) {
        const struct visit *v = &visits.items[i];
        char day[CIVIL_DATE_TEXT_MAX];
        civil_day_print(v->day, day);
        buf_printf(&got, "%s %s %lld", v->client, day, (long long)v->minutes);
        if (v->rate != FIGURE_UNKNOWN) {
            buf_printf(&got, " %lld", (long long)v->rate);
        }
        buf_put_text(&got, "|");
    }
    buf_put_text(&got, is_read ? "" : f.faults[0].message.text);
    buf_put_u8(&got, 0);
    const char *text = (const char *)got.data;
    if (is_read == refused ||
        (refused ? strstr(text, s[EXPECTED]) == NULL : strcmp(text, s[EXPECTED]) != 0)) {
        fail_msg("%s gives: %s", s[TEXT], text);
    }
    if (s[NOTICE] != NULL && !has_notice(&f, s[NOTICE])) {
        fail_msg("%s gives no notice with: %s", s[TEXT], s[NOTICE]);
    }
    buf_done(&got);
    visits_done(&visits);
    try_remove(path);
    findings_done(&f);
}

static void headings_are_found(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Cliënt;Cliëntnummer;Dag;Datum;Uren;Uurtarief\nNoor;7;ma;15-02-2027;3;€ 50,00\n",
         "7 2027-02-15 180 5000|", [IGNORED] = "Dag"},
        {"Klient;Datum;Dauer (Min.);Stundensatz (€)\n7;03/02/2027;45;24,5\n",
         "7 2027-02-03 45 2450|"},
        {"Bénéficiaire,Date,Heures,Taux horaire\n7,03/02/2027,2h30,20\n", "7 2027-02-03 150 2000|"},
        {"Hours of February\n\nClient,Date,Hours worked,Rate per hour (EUR)\n7,2027-02-15,2:05,20\n"
         "Total,,2:05,\n",
         "7 2027-02-15 125 2000|"},
        {"Client;Date;Duur\n;;minuten\n7;2027-02-15;30\n", "7 2027-02-15 30|"},
        {"Client;Date;Duur\n7;2027-02-15;1u30\n7;2027-02-16;45 min\n",
         "7 2027-02-15 90|7 2027-02-16 45|"},
        {"Client;Date;Hours\n7;2027-02-15;\n7;2027-02-16;0\n7;2027-02-17;1\n", "7 2027-02-17 60|"},
        {"Client;Date;Tijd;Uren\n7;2027-02-15;09:00;1\n", "7 2027-02-15 60|", [IGNORED] = "Tijd"},
        {"Client;Date;Duur\n7;2027-02-15;3\n", "7 2027-02-15 180|", "hours"},
        {"Client;Date;Uren\n7;2027-02-15;1,30\n", "7 2027-02-15 90|", "h.mm"},
        {"Client;Date;Uren\n7;2027-02-15;1,30\n", "7 2027-02-15 78|", "decimal-hours"},
        {"Client;Date;Uren;Reisuren\n7;2027-02-15;1;2\n",
         "7 2027-02-15 60|", [IGNORED] = "Reisuren"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], false);
    }
}

static void times_give_the_elapsed_minutes(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Datum;Van;Tot\n7;2027-02-15;9.30;11u00\n", "7 2027-02-15 90|"},
        {"Client;Date;Start;End\n7;2027-02-15;0.30;1:00 AM\n", "7 2027-02-15 30|"},
        {"Client;Date;Start;End\n7;2027-02-28;22:00;06:00\n", "7 2027-02-28 480|"},
        {"Client;Date;Start;End\n7;2027-02-15;22:00;24:00\n", "7 2027-02-15 120|"},
        {"Client;Date;Start;End\n7;2027-03-27;22:00;06:00\n", "7 2027-03-27 420|"},
        {"Client;Date;Start;End\n7;2026-10-24;22:00;06:00\n", "7 2026-10-24 540|"},
        {"Client;Start;End\n7;15.02.2027 08:00;16.02.2027 08:00\n", "7 2027-02-15 1440|"},
        {"Client;Start;End\n7;2026-10-24T23:30:00Z;2026-10-25T02:30:00+01:00\n",
         "7 2026-10-25 120|"},
        {"Client;Date;Start;End;Pauze;Uren\n7;2027-02-15;9:00;12:00;30;2:30\n",
         "7 2027-02-15 150|"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], false);
    }
}

static void time_trackers_are_read(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Date;Uren;Minuten\n7;2027-02-15;2;30\n7;2027-02-16;;45\n7;2027-02-17;2,75;165\n",
         "7 2027-02-15 150|7 2027-02-16 45|7 2027-02-17 165|"},
        {"Client;Date;Uren;Minuten\n7;2027-02-15;2,5;150\n7;2027-02-16;0,5;30\n",
         "7 2027-02-15 150|7 2027-02-16 30|", NULL, "duration=Minuten", [IGNORED] = "Uren"},
        {"Client;Date;Uren\n7;2027-02-15;0,33\n7;2027-02-16;1,68\n",
         "7 2027-02-15 20|7 2027-02-16 101|"},
        {"Client;Date;Duur\n7;2027-02-15;0,33\n", "7 2027-02-15 20|", "decimal-hours"},
        {("Client,Billable,Start date,Start time,End date,End time\n"
          "7,Yes,2027-05-07,18:00:10,2027-05-08,18:00:00\n"),
         "7 2027-05-07 1440|", [COUNTED] = "Billable=Yes"},
        {"Client,Start date,Start time,End date,End time,Duration (h)\n"
         "7,2027-05-07,09:00:00,2027-05-07,10:23:45,01:23:45\n",
         "7 2027-05-07 84|"},
        {"Client;Date;Start;End;End date\n7;2027-05-07;8:00;8:00;2027-05-08\n",
         "7 2027-05-07 1440|"},
        {"Client;Date;Hours;End date\n7;2027-05-07;2;2027-12-31\n",
         "7 2027-05-07 120|", [IGNORED] = "End date"},
        {"Start date;2027-05-01;End date;2027-05-31\nDate;Hours\n2027-05-07;2\n",
         " 2027-05-07 120|"},
        {"Client;Date;Hours;Status\n7;2027-05-07;2;niet geleverd\n7;2027-05-08;1;\n",
         "7 2027-05-08 60|", [NOTICE] = "skipped for its status", [COUNTED] = "Status=",
         [SKIPPED] = "Status=niet geleverd"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], false);
    }
}

static void harmless_times_and_trackers_prices_are_read(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Date;Duration\n7;2027-05-07;02:30:00\n", "7 2027-05-07 150|"},
        {"Client;Date;Hours;Remark\n7;2027-05-07;2;\n", "7 2027-05-07 120|"},
        {"Client;Date;Hours;\n7;2027-05-07;2;seen\n", "7 2027-05-07 120|", [IGNORED] = "4"},
        {"Client;Datum;Van;Tot;Van;Tot\n7;2027-05-07;9:00;11:00;;\n", "7 2027-05-07 120|"},
        {"Client;Date;Start;End;Break;Hours\n7;2027-05-07;9:00;13:00;0:30;4\n",
         "7 2027-05-07 240|", [IGNORED] = "Break"},
        {"Client,Date,Hours,Billable Rate (EUR),Billable Amount (EUR)\n"
         "7,2027-05-07,4,18.00,72.00\n7,2027-05-08,4,0.00,0.00\n",
         "7 2027-05-07 240 1800|7 2027-05-08 240|"},
        {"Client,Date,Hours,Billable Rate,Billable Amount,Cost Rate\n7,2027-05-07,2,20,40,0\n",
         "7 2027-05-07 120 2000|", [IGNORED] = "Cost Rate"},
        {"Client,Date,Hours,Rate,Billable Rate\n7,2027-05-07,2,20,30\n",
         "7 2027-05-07 120 2000|", [IGNORED] = "Billable Rate"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], false);
    }
}

static void years_are_not_guessed(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Date;Hours\n7;26-12-15;2\n", "the first or the last number"},
        {"Client;Start;End\n7;26-12-15 9:00;26-12-15 10:00\n", "the first or the last number"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], true);
    }
}

static void columns_that_may_change_the_hours_are_errors(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Date;Start;End;End date\n7;2027-05-07;18:00;20:00;2027-05-09\n", "longer stay"},
        {"Client;Date;Start;End;End date\n7;2027-05-07;18:00;20:00;2027-05-08\n", "longer stay"},
        {"Client;Start date;Hours;End date\n7;2027-05-07;8;2027-05-14\n", "longer stay"},
        {"Client;Date;Start;End;Finish day\n7;2027-05-07;18:00;20:00;2027-05-09\n", "not read"},
        {"Client;Date;Start;End;Unpaid break (min)\n7;2027-05-07;9:00;12:00;30\n", "not read"},
        {"Client;Date;Uren;Minuten\n7;2027-05-07;2;30\n", "not read", NULL, "duration=Uren"},
        {"Client;Date;Uren;Minuten\n7;2027-05-07;2;30\n", "not read", NULL, "duration=Minuten"},
        {"Client;Date;Uren;Minuten\n7;2027-05-07;2,5;20\n", "neither"},
        {"Client;Date;Uren;Aantal\n7;2027-05-07;2;3\n", "not read"},
        {"Client;Date;Start;End;Break;Hours\n7;2027-05-07;9:00;13:00;0:30;4\n", "less the break"},
        {"Client;Date;Start;End;Break;Hours\n7;2027-05-07;9:00;13:00;60;3:30\n", "less the break"},
        {"Client;Date;Heure début matin;Heure fin matin\n7;2027-05-07;9:00;11:00\n",
         "means the same"},
        {"Client;Datum;Van;Tot;Van;Tot\n7;2027-05-07;9:00;11:00;14:00;16:00\n", "'5' is not read"},
        {"Client;Date;Hours;Status\n7;2027-05-07;2;afgekeurd\n", "'Status' is not read"},
        {"Client;Date;Hours;Billable\n7;2027-05-07;2;x\n7;2027-05-08;2;\n",
         "'Billable='", [COUNTED] = "Billable=x"},
        {"Client;Date;Hours;Status\n7;2027-05-07;2;ok\n",
         "'Status=ok'", [COUNTED] = "Status=ok", [SKIPPED] = "Status=ok"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], true);
    }
}

static void doubts_are_errors(void **state)
{
    static const char *const CASES[][SAMPLE_PARTS] = {
        {"Client;Date;Duur\n7;2027-02-15;3\n", "--unit"},
        {"Client;Date;Time\n7;2027-02-15;9:30\n", "--unit"},
        {"Client;Date;Time\n7;2027-02-15;09:30:00\n", "--unit"},
        {"Client;Date;Hours;Hours Rounded\n7;2027-02-15;2;2\n", "--column duration="},
        {"Client;Date;Heure\n7;2027-02-15;9:30\n", "--unit"},
        {"Client;Date;Uren\n7;2027-02-15;3\n", "different ways", "minutes"},
        {"Client;Date;Uren\n7;2027-02-15;1,30\n", "decimal hours"},
        {"Client;Date;Uren\n7;2027-02-15;90\n", "at most 24 hours"},
        {"Client;Date;Uren\n7;2027-02-15;-1\n", "expected a duration"},
        {"Client;Date;Minutes\n7;2027-02-15;1,5\n", "expected a duration"},
        {"Client;Date;Hours;Travel minutes\n7;2027-02-15;2;30\n", "if both count"},
        {"Client,Date,Hours\n7,2027-02-15,1,5\n", "more cells"},
        {"Client;Date;Hours\n7;2027-02-15;1\n7;;1\n", "expected a date"},
        {"Client;Date;Hours\n7;03/02/2027;1\n", "--dates"},
        {"Client;Date;Hours;Rate\n7;2027-02-15;1;20,125\n8;2027-02-15;1;20,5\n", "euros and cents"},
        {"Client;Date;Hours;Amount\n7;2027-02-15;;12\n", "no hours"},
        {"Client;Date;Hours\n", "no visits"},
        {"Client;Date;Minutes;Rate\n7;2027-02-15;120;20\n7;2027-02-16;1", "cut off"},
        {"Client;Date;Remark\n7;2027-02-15;x\n", "the header needs"},
        {"Client;Date;Hours\n7;2027-02-15;1\n", "--column takes", NULL, "hours=Hours"},
        {"Client;Date;Start;End\n7;2027-02-15;9:00;\n", "a start and an end"},
        {"Client;Date;Start;End\n7;2027-02-15;0.375;0.5\n", "a start and an end"},
        {"Client;Date;Start;End\n7;2027-02-15;9:00;9:00\n", "at most 24 hours"},
        {"Client;Date;Start;End\n7;2026-10-25;2:30;9:00\n", "skip or repeat"},
        {"Client;Date;Start;End;Break\n7;2027-02-15;9:00;12:00;30\n", "breaks"},
        {"Client;Date;Start;End;Hours\n7;2027-02-15;9:00;10:00;2\n", "more than the time"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        check(CASES[i], true);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(headings_are_found),
        cmocka_unit_test(times_give_the_elapsed_minutes),
        cmocka_unit_test(time_trackers_are_read),
        cmocka_unit_test(harmless_times_and_trackers_prices_are_read),
        cmocka_unit_test(years_are_not_guessed),
        cmocka_unit_test(columns_that_may_change_the_hours_are_errors),
        cmocka_unit_test(doubts_are_errors),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
