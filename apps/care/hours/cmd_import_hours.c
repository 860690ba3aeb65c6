/* concordat care import hours: a file of visits as timesheets, claims or corrections. */
#include "apps/care/commands.h"

#include "apps/care/hours/differences.h"
#include "apps/care/hours/lateness.h"
#include "apps/care/hours/repeats.h"
#include "apps/care/hours/report.h"
#include "apps/care/hours/requests.h"
#include "apps/care/hours/waiting.h"
#include "apps/care/mapping_report.h"
#include "apps/common/directory/folder.h"
#include "apps/common/lists/further_column_options.h"
#include "apps/common/lists/list_import_options.h"
#include "cli/common/findings_report.h"
#include "cli/common/option_values.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "rules/tools/contract_zone.h"

enum { IMPORT_ARENA_MAX = 1 << 30, WAIT_DAYS = 7, WAIT_DAYS_MAX = 3660 };

static const struct option OPTIONS[] = {
    {"as", "PARTY", "caregiver, holder, representative or officer; default: the profile's", false},
    {"received", "DATE", "day on which the office received the papers; default: today", false},
    {"handed-over-on", "DATE", "day on which the caregiver handed them over; default: the same",
     false},
    {"funder", "PARTY", "funder whose numbers the file has; default: an officer's own", false},
    {"unit", "UNIT", "minutes, hours, decimal-hours or h.mm, if the heading lacks it", false},
    {"column", "NAME=HEADING", "read client, day, duration and so on from that column", true},
    FURTHER_COLUMN_OPTIONS,
    {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},
    {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250", false},
    {"allow-overlaps", NULL, "count visits that overlap, as of two carers at once", false},
    {"allow-after-death", NULL, "enter days after the client's death, for a review", false},
    {"replace", NULL, "file unpaid months again if their hours or outcome differ", false},
    {"correct", NULL, "correct decided claims that differ or are due more; officers only", false},
    {"correct-again", "CLAIM", "also change this claim, which has a correction already", true},
    {"reason", "TEXT", "reason for the corrections, which the client reads", false},
    {"handed-over", NULL, "enter the timesheets that wait, instead of a file; officers only",
     false},
    {"older-than", "DAYS", "only timesheets that have waited so long; default: 7", false},
    {"client", "NUMBER", "only the timesheets of this client", false},
    {"caregiver", "NUMBER", "only the timesheets of this caregiver", false},
    {"budget", "NUMBER", "only the days of timesheets that this budget covers", false},
    {"dry-run", NULL, "show the decisions without submitting", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct import {
    struct session session;
    struct scheme scheme;
    struct arena arena;
    struct findings findings;
    struct visits visits;
    struct cases cases;
    struct plan_options planning;
    struct hours_plan plan;
    uint64_t least_age;
    int code;
    bool has_report;
};

/* ---- options ---- */

static err read_date(struct session *s, const char *name, int32_t *ret)
{
    const char *value = given_value(s->given, name);
    *ret = NO_DAY;
    return value != NULL && civil_day_parse(bytes_text(value), ret) != NUM_OK
               ? err_fail(&s->why, ERR_INVALID, "--%s is a date such as 2027-03-02", name)
               : err_ok();
}

static err read_file(struct import *m)
{
    struct session *s = &m->session;
    const struct option_values columns = given_all(s->given, "column");
    const char *unit = given_value(s->given, "unit");
    const struct list_import_options notation = {.dates = given_value(s->given, "dates"),
                                                 .decimal = given_value(s->given, "decimal")};
    const struct further_column_options further = further_column_options_read(s->given);
    struct visits_options options = {.columns = columns.items,
                                     .further = further_column_answers(&further),
                                     .unit = time_stated_in(session_text(unit)),
                                     .zone =
                                         contract_zone(law_today(&m->scheme.parts[SCHEME_CARE]))};
    TRY(list_import_notation(&notation, &options.dates, &options.decimal, &s->why));
    if (unit != NULL && options.unit.unit != TIME_MINUTES && options.unit.unit != TIME_HOURS) {
        return err_fail(&s->why, ERR_INVALID, "--unit is minutes, hours, decimal-hours or h.mm");
    }
    (void)visits_read(s->given->arguments[1], &options, &m->findings, &m->visits);
    return err_ok();
}

static err load_cases(struct import *m)
{
    struct session *s = &m->session;
    const char *signer = given_value(s->given, "as");
    if (signer == NULL) {
        signer = profile_only_party(&s->profile);
    }
    if (signer == NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "the profile has several parties; name the signer with --as PARTY");
    }
    TRY(cases_load(&m->scheme, signer, &m->arena, &m->cases));
    const char *restricted = given_has(s->given, "correct") ? "correct" : "handed-over";
    if (m->cases.funder == NULL && given_has(s->given, restricted)) {
        return err_fail(&s->why, ERR_INVALID, "--%s is for a serving officer, and %s is none",
                        restricted, signer);
    }
    return err_ok();
}

/* ---- steps ---- */

static err plan_file(struct import *m)
{
    const struct given *g = m->session.given;
    const struct match_options matching = {.funder = given_value(g, "funder"),
                                           .allows_overlaps = given_has(g, "allow-overlaps")};
    m->planning = (struct plan_options){.replaces = given_has(g, "replace"),
                                        .corrects = given_has(g, "correct"),
                                        .corrected_again = given_all(g, "correct-again")};
    TRY(read_file(m));
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(load_cases(m));
    const struct care_days days = match_visits(&m->cases, &m->visits, &matching, &m->findings);
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(cases_load_claims(&m->cases));
    return hours_plan_make(&m->cases, days, &m->planning, &m->findings, &m->plan);
}

static err plan_timesheets(struct import *m)
{
    const struct given *g = m->session.given;
    const struct waiting_options options = {.funder = given_value(g, "funder"),
                                            .client = given_value(g, "client"),
                                            .caregiver = given_value(g, "caregiver"),
                                            .budget = given_value(g, "budget"),
                                            .least_age = (int32_t)m->least_age,
                                            .replaces = given_has(g, "replace")};
    /* No live claim has any of these days, so nothing is withdrawn. */
    m->planning = (struct plan_options){.replaces = true};
    struct waiting waiting;
    TRY(load_cases(m));
    TRY(cases_load_claims(&m->cases));
    TRY(waiting_find(&m->cases, &options, &m->findings, &waiting));
    TRY(hours_plan_make(&m->cases, waiting.days, &m->planning, &m->findings, &m->plan));
    m->plan.sheets_too_recent = waiting.too_recent;
    return err_ok();
}

static bool is_preview(const struct given *g)
{
    return given_has(g, "dry-run") || given_has(g, "out");
}

static err import(struct import *m)
{
    const struct given *g = m->session.given;
    struct hours_requests requests = {.cases = &m->cases,
                                      .plan = &m->plan,
                                      .findings = &m->findings,
                                      .reason = given_value(g, "reason"),
                                      .allows_after_death = given_has(g, "allow-after-death")};
    m->code = EXIT_USAGE;
    TRY(read_date(&m->session, "received", &requests.received));
    TRY(read_date(&m->session, "handed-over-on", &requests.handed_over));
    TRY(scheme_load(&m->session, g->arguments[0], &m->scheme));
    TRY(scheme_require_current(&m->scheme));
    /* A file with a wrong row is not sent. An officer cannot correct a timesheet, so a wrong one
     * must not hold up the others. */
    const bool has_file = !given_has(g, "handed-over");
    TRY(has_file ? plan_file(m) : plan_timesheets(m));
    if (has_file && m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(hours_repeats_decide(&requests, &m->planning));
    TRY(hours_plan_compare(&m->cases, &m->plan, &m->findings));
    TRY(hours_requests_try(&requests));
    lateness_check(&requests);
    if (has_file && m->findings.fault_count > 0) {
        m->code = EXIT_REFUSED;
        return err_ok();
    }
    bool sends = false;
    m->code = EXIT_DONE;
    for (size_t i = 0; i < m->plan.count; i++) {
        sends |= period_is_sent(&m->plan.periods[i]);
        if (m->plan.periods[i].action == PERIOD_CHANGED) {
            m->code = EXIT_REFUSED;
        }
    }
    if (given_has(g, "out")) {
        TRY(hours_requests_write(&requests));
    } else if (sends && !is_preview(g)) {
        TRY(hours_requests_send(&requests));
    }
    if (m->findings.fault_count > 0) {
        m->code = EXIT_REFUSED;
    }
    m->has_report = true;
    return err_ok();
}

/* Complains of an option that belongs to the other source of hours. */
static bool has_one_source(const struct given *g)
{
    static const char *const OF_FILE[] = {"received",       "handed-over-on",
                                          "unit",           "column",
                                          "dates",          "decimal",
                                          "allow-overlaps", "correct",
                                          "correct-again",  "ignore-column",
                                          "status-column",  "count-status",
                                          "skip-status",    NULL};
    static const char *const OF_TIMESHEETS[] = {"older-than", "client", "caregiver", "budget",
                                                NULL};
    const bool has_file = g->argument_count == 2;
    if (has_file == given_has(g, "handed-over")) {
        complain(EXIT_USAGE, "give either a FILE or --handed-over");
        return false;
    }
    for (const char *const *name = has_file ? OF_TIMESHEETS : OF_FILE; *name != NULL; name++) {
        if (given_has(g, *name)) {
            complain(EXIT_USAGE, "--%s needs %s", *name, has_file ? "--handed-over" : "a FILE");
            return false;
        }
    }
    return true;
}

static int run(const struct given *g)
{
    struct import m = {.least_age = WAIT_DAYS};
    if (!has_one_source(g) || !given_number(g, "older-than", 0, WAIT_DAYS_MAX, &m.least_age)) {
        return EXIT_USAGE;
    }
    if (given_has(g, "correct") != (session_text(given_value(g, "reason")).size > 0)) {
        return complain(EXIT_USAGE, "--correct and --reason TEXT go together");
    }
    const int code = session_open(g, &m.session);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&m.arena, IMPORT_ARENA_MAX);
    const err e = import(&m);
    (void)findings_report(&m.findings);
    if (g->json && !failed(e)) {
        mapping_report_print(m.has_report ? hours_report_json(&m.cases, &m.plan, is_preview(g))
                                          : NULL,
                             m.visits.mapping, g);
    } else if (m.has_report) {
        hours_report_print(&m.cases, &m.plan, is_preview(g));
    }
    if (!m.has_report && !failed(e)) {
        complain(m.code, "nothing was sent");
    }
    hours_plan_done(&m.plan);
    cases_done(&m.cases);
    visits_done(&m.visits);
    arena_done(&m.arena);
    scheme_done(&m.scheme);
    return session_finish(&m.session, e, m.code);
}

const struct command CARE_IMPORT_HOURS = {
    "care import hours",
    "CONTRACT [FILE]",
    1,
    2,
    "Import visits as timesheets, claims or paper claims\n\n"
    "FILE is CSV or a workbook with a row for each visit: `Client number` or\n"
    "`Agreement`, `Date`, and `Hours`, `Minutes`, or `Start` and `End`. A unit is never\n"
    "guessed. Visits of a day are added up; the rate comes from the agreement.\n"
    "Name every further column with --ignore-column or --status-column.\n\n"
    "A caregiver hands the hours over. A holder or representative files them. An\n"
    "officer enters them as paper claims, which a second officer confirms with\n"
    "`concordat care confirm`.\n\n"
    "Nothing is sent if a row is wrong (exit code 2). A period that the contract refuses\n"
    "is left out (1), and the others are sent. Importing the file again changes nothing.\n"
    "A file changes only the days that it names, and 0 hours remove one. A changed day, or\n"
    "a new one in a decided month, is named (1), and needs --replace or --correct.\n\n"
    "With --handed-over, an officer enters the timesheets that their clients have not\n"
    "filed. They count as received when they were handed over. A refused one is named\n"
    "(1), and the others are sent.",
    OPTIONS,
    "  concordat care import hours rijnstad.pgb february.xlsx --dry-run\n"
    "  concordat care import hours rijnstad.pgb papers.csv --received 2027-03-02\n"
    "  concordat care import hours rijnstad.pgb --handed-over --older-than 14\n"
    "  concordat care import hours rijnstad.pgb visits.csv --unit minutes\n"
    "  concordat care import hours rijnstad.pgb papers.csv --correct --reason 'Misread'\n",
    run};
