/* concordat community import prices: calendars, price series and prices between two members. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/retention/retention.h"
#include "apps/energy/billing/seller.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/import/meter_numbers.h"
#include "apps/energy/import/meter_options.h"
#include "apps/energy/import/price_report.h"
#include "apps/energy/import/settle.h"
#include "apps/energy/meter/zone.h"
#include "base/clock.h"
#include "base/utf8.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

enum { REASON_BYTES_MAX = 100, DAY_S = 86400 };

static const struct option OPTIONS[] = {
    {"schedule", "NAME", "schedule of a file that names none", false},
    {"from", "DATE",
     "first day or month of the schedules; default for calendars: the\n"
     "earliest that can be corrected",
     false},
    {"through", "DATE", "last day or month; default for calendars: December of next year", false},
    {"reason", "TEXT", "why prices of past days change; it is recorded", false},
    {"unit", "UNIT", "unit of prices that state none: EUR/MWh, EUR/kWh or ct/kWh", false},
    {"column", "HEADING", "column of a price series, if it has several", false},
    {"zone", "ZONE",
     "time zone of a series' timestamps without an offset; default: the\n"
     "heading's, then the contract's",
     false},
    {"stamped", "start|end", "whether a timestamp marks the start or the end of its interval",
     false},
    {"step", "MINUTES", "interval (15, 30 or 60), if it cannot be inferred from the rows", false},
    {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},
    {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250", false},
    {"points", "FILE", "member list or meter mapping, for meters with names of their own", false},
    {"print", NULL, "print the prices as they are read; needs no ledger", false},
    {"dry-run", NULL, "show the changes without submitting", false},
    {"as", "PARTY", "signing party; default: the organiser", false},
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* ---- options ---- */

static bool read_days(const struct given *g, const char *option, size_t which, int32_t *ret)
{
    const char *text = given_value(g, option);
    int32_t days[2] = {SCHEDULE_DAY_FIRST, SCHEDULE_DAY_LAST};
    if (text != NULL && !date_or_month_parse(bytes_text(text), days)) {
        complain(EXIT_USAGE, "--%s is a day or month such as 2027-03-14 or 2027-03, not '%s'",
                 option, text);
        return false;
    }
    *ret = days[which];
    return true;
}

static bool read_notation(const struct given *g, struct price_options *o)
{
    int stamped = 0;
    int dates = 0;
    int decimal = 0;
    uint64_t minutes = 0;
    if (!meter_given_word(g, "stamped", "start", "end", &stamped) ||
        !meter_given_word(g, "dates", "dmy", "mdy", &dates) ||
        !meter_given_word(g, "decimal", "point", "comma", &decimal) ||
        !given_number(g, "step", 15, 60, &minutes)) {
        return false;
    }
    o->stamped = (enum meter_stamped)stamped;
    o->dates = (enum meter_dates)dates;
    o->decimal = (enum meter_decimal)decimal;
    o->step_s = (int64_t)minutes * 60;
    return true;
}

static int read_options(const struct given *g, struct price_options *o)
{
    const char *unit = given_value(g, "unit");
    const char *zone = given_value(g, "zone");
    const char *reason = given_value(g, "reason");
    *o = (struct price_options){.contract =
                                    g->contract != NULL ? g->contract : "community", /* --print */
                                .schedule = given_value(g, "schedule"),
                                .column = given_value(g, "column"),
                                .has_zone = zone != NULL};
    if (!read_notation(g, o) || !read_days(g, "from", 0, &o->first) ||
        !read_days(g, "through", 1, &o->last)) {
        return EXIT_USAGE;
    }
    if (o->first > o->last) {
        return complain(EXIT_USAGE, "--from is after --through");
    }
    if (o->step_s != 0 && !series_is_step(o->step_s)) {
        return complain(EXIT_USAGE, "--step is 15, 30 or 60");
    }
    if (unit != NULL && !price_unit_parse(unit, &o->unit)) {
        return complain(EXIT_USAGE, "--unit is EUR/MWh, EUR/kWh or ct/kWh, not '%s'", unit);
    }
    if (zone != NULL && !zone_find(zone, &o->zone)) {
        return complain(EXIT_USAGE, "--zone is such as Europe/Paris, UTC or +01:00, not '%s'",
                        zone);
    }
    if (reason != NULL && (reason[0] == '\0' || strlen(reason) > REASON_BYTES_MAX ||
                           !utf8_valid(bytes_text(reason)))) {
        return complain(EXIT_USAGE, "--reason is a text of 1 to %d bytes", REASON_BYTES_MAX);
    }
    return EXIT_DONE;
}

/* Calendars cover `first` to December of next year, unless the options say otherwise. */
static void read_files(const struct given *g, struct price_files *files, int32_t first,
                       int32_t today)
{
    const struct price_options *o = files->options;
    const struct findings *findings = files->schedules.findings;
    int32_t last = o->last;
    if (given_has(g, "from")) {
        first = o->first;
    }
    if (!given_has(g, "through")) {
        const int32_t year = civil_day_split(first > today ? first : today).year;
        require(civil_day_make((struct civil_date){year + 1, 12, 31}, &last) == NUM_OK);
    }
    for (size_t i = 0; i < g->argument_count; i++) {
        price_files_read(files, g->arguments[i]);
    }
    if (findings->fault_count == 0) {
        price_files_expand(files, first > o->first ? first : o->first,
                           last < o->last ? last : o->last);
    }
    if (findings->fault_count == 0 && files->schedules.count == 0 && files->pairs.first == NULL) {
        find_fault(files->schedules.findings, NULL, bytes_of(NULL, 0),
                   "the files have no price for the days of this import; check their dates, or "
                   "give --from and --through");
    }
}

/* ---- without a ledger ---- */

static int run_print(const struct given *g, struct price_options *o)
{
    const int32_t today = (int32_t)(clock_system().wall_ns(NULL) / NS_PER_S / DAY_S);
    struct civil_zone zone = o->zone;
    struct findings findings = {0};
    struct price_files files;
    if (!zone.summer && zone.history == 0) {
        const bool is_known = zone_find("Europe/Paris", &zone);
        require(is_known);
    }
    if (o->contract == NULL) {
        o->contract = "CONTRACT";
    }
    price_files_init(&files, o, zone, &findings);
    read_files(g, &files, civil_day_month(today < o->last ? today : o->last), today);
    const bool is_good = findings_report(&findings);
    if (is_good) {
        price_report_files(&files, g->json);
    }
    price_files_done(&files);
    return is_good ? EXIT_DONE : EXIT_USAGE;
}

/* ---- with a ledger ---- */

struct price_import {
    struct law law;
    struct list_import import;
    struct member_trial trial;
    struct price_files files;
    struct points_list numbers;
    struct price_changes changes;
    struct settle_result settled;
    json_t *billed; /* periods to close again */
    bool is_planned;
};

/* The first whole month of the contract that retention has not forgotten. */
static err find_earliest(struct law *law, int32_t *ret)
{
    struct retention_floors floors;
    const struct rules_program *first = NULL;
    TRY(law_in_force(law, CIVIL_DAY_MIN, &first));
    int32_t earliest = rules_program_facts(first)->effective;
    TRY(retention_read_floors(law, "readings", &floors));
    if (floors.latest > earliest) {
        earliest = floors.latest;
    }
    *ret = earliest <= SCHEDULE_DAY_FIRST ? SCHEDULE_DAY_FIRST : month_after(earliest - 1);
    return err_ok();
}

/* Readings may still come for any month that can be corrected, and may wait for an earlier one. */
static err find_first_month(struct price_import *p, int32_t *ret)
{
    const struct price_changes *c = &p->changes;
    const struct settle_request all = settle_request_of(&p->law);
    const int64_t window =
        rules_term_number(p->law.programs[0], bytes_text("window_months"), c->today);
    struct settle_days waiting;
    int32_t first = c->earliest;
    TRY(settle_list(&all, &p->import.arena, &waiting));
    if (civil_day_add_months(c->today, -window, CIVIL_MISSING_DOWN, &first) != NUM_OK) {
        first = c->earliest;
    }
    if (waiting.count > 0 && waiting.items[0].day < first) {
        first = waiting.items[0].day;
    }
    *ret = first > c->earliest ? civil_day_month(first) : c->earliest;
    return err_ok();
}

static void on_closed(void *ctx, struct table_row *row)
{
    struct price_import *p = ctx;
    const int32_t month = field_day(row, "period");
    const struct seller_period period = {field_day(row, "start"),
                                         (int32_t)field_int(row, "months")};
    const struct repriced *days = p->changes.repriced;
    while (days != NULL && (days->last < month || civil_day_month(days->first) > month)) {
        days = days->next;
    }
    if (days == NULL) {
        return;
    }
    const char *text = seller_period_text(&p->import.arena, period);
    const json_t *last = json_array_get(p->billed, json_array_size(p->billed) - 1);
    if (last == NULL || strcmp(json_string_value(last), text) != 0) {
        json_array_append_new(p->billed, json_string(text));
    }
}

static err plan(struct price_import *p, const struct price_options *o)
{
    struct list_import *m = &p->import;
    const struct given *g = m->session->given;
    const struct table_scan closed = {p->law.programs[0], "closed",  NULL,
                                      ROWS_OPTIONAL,      on_closed, p};
    struct rows rows;
    int32_t first = 0;
    TRY(member_list_today(m, &p->changes.today));
    TRY(find_earliest(&p->law, &p->changes.earliest));
    TRY(find_first_month(p, &first));
    price_files_init(&p->files, o, contract_zone(p->law.programs[0]), &m->findings);
    read_files(g, &p->files, first, p->changes.today);
    if (given_has(g, "points")) {
        meter_numbers_read(given_value(g, "points"), p->law.name, &p->numbers, &m->findings);
        TRY(meter_aliases_rename(&p->law, NULL, &p->numbers));
    }
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    member_trial_open(m, &p->trial);
    TRY(schedule_changes_plan(&p->changes, &p->files.schedules));
    TRY(pair_changes_plan(&p->changes, &p->files.pairs, &p->numbers));
    p->is_planned = m->findings.fault_count == 0;
    return rows_for_each(m->session, &closed, false, &rows);
}

static struct settle_forecast forecast_of(const struct price_changes *c)
{
    struct settle_forecast f = {.changes_days = c->repriced != NULL,
                                .first_changed = CIVIL_DAY_MAX,
                                .last_changed = CIVIL_DAY_MIN};
    for (const struct repriced *days = c->repriced; days != NULL; days = days->next) {
        /* A pair's price lists all later days, also those of its next price. */
        const int32_t last = days->first == days->last ? days->last : CIVIL_DAY_MAX;
        if (days->first < f.first_changed) {
            f.first_changed = days->first;
        }
        if (last > f.last_changed) {
            f.last_changed = last;
        }
    }
    return f;
}

static err send(struct price_import *p)
{
    const struct given *g = p->import.session->given;
    struct settle_request settling = settle_request_of(&p->law);
    settling.signer = given_value(g, "as");
    if (given_has(g, "out")) {
        const struct settle_forecast forecast = forecast_of(&p->changes);
        TRY(list_import_submit(&p->import));
        return settle_append_unsigned(&settling, &forecast);
    }
    if (given_has(g, "dry-run")) {
        return err_ok();
    }
    TRY(list_import_submit(&p->import));
    return settle_run(&settling, &p->import.findings, &p->settled);
}

static err import(struct price_import *p, struct session *s, const struct price_options *o)
{
    const struct list_import_options options = list_import_options_of(s->given);
    TRY(law_load(s, o->contract, &p->law));
    if (!community_is_template(&p->law)) {
        return community_refuse_other(&p->law);
    }
    TRY(community_require_current(&p->law));
    list_import_begin(&p->law, &options, SCHEDULE_EVENT, &p->import);
    /* Today's version names the signer. */
    p->import.facts = rules_program_event_find(law_today(&p->law), bytes_text(SCHEDULE_EVENT));
    TRY(plan(p, o));
    return p->is_planned ? send(p) : err_ok();
}

static void report(const struct price_import *p, const struct given *g)
{
    const struct price_changes *c = &p->changes;
    const bool is_dry = given_has(g, "dry-run") || given_has(g, "out");
    const size_t count = p->import.row_count - p->import.rejected;
    if (g->json) {
        show_json_line(json_pack("{ss sO sO sI so sO sb}", "contract", p->law.name, "schedules",
                                 c->schedules, "pairs", c->pairs, "rejected",
                                 (json_int_t)p->import.rejected, "days", settle_json(&p->settled),
                                 "close_again", p->billed, "dry_run", is_dry));
        return;
    }
    price_report_changes(c);
    if (p->import.row_count == 0) {
        printf("no price changes\n");
    } else {
        printf("%zu change%s %s\n", count, count == 1 ? "" : "s",
               is_dry ? "to record" : "recorded");
    }
    settle_print(&p->settled);
    for (size_t i = 0; i < json_array_size(p->billed); i++) {
        const char *period = json_string_value(json_array_get(p->billed, i));
        printf("%s is billed; bill the difference with `concordat community close %s %s`\n", period,
               p->law.name, period);
    }
}

static int run_import(const struct given *g, const struct price_options *o)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    struct price_import p = {.changes = {.trial = &p.trial,
                                         .reason = given_value(g, "reason"),
                                         .schedules = json_array(),
                                         .pairs = json_array()},
                             .billed = json_array()};
    const err e = import(&p, &s, o);
    if (!findings_report(&p.import.findings)) {
        code = p.is_planned ? EXIT_REFUSED : EXIT_USAGE;
    }
    if (!failed(e) && p.is_planned) {
        report(&p, g);
    }
    json_decref(p.changes.schedules);
    json_decref(p.changes.pairs);
    json_decref(p.billed);
    points_done(&p.numbers);
    price_files_done(&p.files);
    member_trial_done(&p.trial);
    list_import_done(&p.import);
    law_done(&p.law);
    return session_finish(&s, e, code);
}

static int run(const struct given *g)
{
    struct price_options options;
    const int code = read_options(g, &options);
    if (code != EXIT_DONE) {
        return code;
    }
    if (given_has(g, "print")) {
        return run_print(g, &options);
    }
    return g->contract == NULL
               ? complain(EXIT_USAGE, "give the contract before the files, or --print")
               : run_import(g, &options);
}

const struct command COMMUNITY_IMPORT_PRICES = {
    "community import prices",
    "[CONTRACT] FILE...",
    1,
    ARGUMENTS_MAX,
    "Import prices by time, or prices between two members\n\n"
    "Each FILE is CSV or a workbook, and its header shows what it is:\n\n"
    "  a calendar       schedule, band, price, from, to; also weekdays, months, dates\n"
    "  a price series   start, price; or a file of ENTSO-E, EPEX, RTE or OMIE\n"
    "  pairs            producer, buyer, since; and price, or schedule and markup\n\n"
    "Only what differs from the ledger is submitted, and nothing if a file has an\n"
    "error. The days that the prices concern are then settled, also those that were\n"
    "waiting for them. Import a calendar again once a year to extend it.",
    OPTIONS,
    "  concordat community import prices solar.roq off-peak.csv --dry-run\n"
    "  concordat community import prices solar.roq day-ahead.csv --schedule spot\n"
    "  concordat community import prices solar.roq pairs.csv --reason \"contract of 3 May\"\n"
    "  concordat community import prices off-peak.csv --print --from 2027-04 --through 2027-04\n",
    run};
