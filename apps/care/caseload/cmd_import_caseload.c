/* concordat care import caseload: read > plan > check > write the files > send > report. */
#include "apps/care/commands.h"

#include <stdio.h>

#include "apps/care/caseload/files.h"
#include "apps/care/caseload/numbering.h"
#include "apps/care/caseload/report.h"
#include "apps/care/mapping_report.h"
#include "apps/care/stored_names.h"
#include "apps/common/lists/list_import.h"
#include "cli/common/findings_report.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { REASON_BYTES_MAX = 200 }; /* of a correction in the contract */

static const struct option OPTIONS[] = {
    {"as", "PARTY", "the funder; default: the profile's party, or the scheme's office", false},
    {"funder", "PARTY", "after a merger or handover, the funder whose numbers the file has", false},
    {"reason", "TEXT", "also change the past; a client reads it for her corrected agreement",
     false},
    {"from", "DATE", "first day of changed terms whose row has kept its first day", false},
    {"ended", "NAME=DATE", "last day of a budget, agreement or representative that the file lacks",
     true},
    {"people-out", "FILE", "the people file for the payer; default: NAME-people.csv", false},
    {"blank", "FILE", "write the headings and an example row as CSV, and do nothing else", false},
    {"column", "NAME=HEADING", "read this value from that column; NAME= says there is none", true},
    {"arg", "NAME=VALUE", "use this value where the file has none", true},
    {"unit", "EUR/h", "confirm that rates are per hour, if the file does not say so", false},
    {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},
    {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250", false},
    {"same-person", "NAME", "this party, or '*', is the same person despite another name or use",
     true},
    {"dry-run", NULL, "show what would be done without submitting or writing", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct import {
    const struct given *given;
    struct list_import_options options;
    struct session session;
    struct scheme scheme;
    const char *office;
    struct findings findings;
    struct caseload file;
    struct recorded recorded;
    struct numbering numbering;
    struct case_plan plan;
    struct case_files files;
    struct import_report report; /* its plan is NULL until there is something to show */
    int code;
};

static err choose_funder(struct import *m)
{
    struct session *s = &m->session;
    const struct rules_program *care = law_today(&m->scheme.parts[SCHEME_CARE]);
    const char *office =
        arena_text(&s->profile.arena, rules_party_in_role(care, bytes_text("office")));
    const char *funder =
        given_has(m->given, "as") ? given_value(m->given, "as") : profile_only_party(&s->profile);
    if (funder == NULL && profile_key_path(&s->profile, office) != NULL) {
        funder = office;
    }
    m->office = office;
    m->plan.funder = funder;
    return funder != NULL
               ? err_ok()
               : err_fail(&s->why, ERR_INVALID, "whose caseload is it? Give --as FUNDER");
}

static err choose_numbers(struct import *m, struct case_options *options)
{
    struct session *s = &m->session;
    struct numbering *n = &m->numbering;
    const char *chosen = given_value(m->given, "funder");
    TRY(numbering_read(&m->scheme.parts[SCHEME_CARE], m->plan.funder, &s->profile.arena, n));
    if (n->successor != NULL) {
        return err_fail(
            &s->why, ERR_INVALID,
            "%s was taken over by %s; import the file as the successor, with --funder %s",
            m->plan.funder, n->successor, m->plan.funder);
    }
    if (chosen != NULL && !numbering_has(n, chosen)) {
        return err_fail(&s->why, ERR_INVALID, "--funder: %s has not taken over %s; name one of: %s",
                        m->plan.funder, chosen, numbering_text(n, &s->profile.arena));
    }
    options->funder = n->count > 1 ? chosen : n->funders[0];
    options->numbering = n->count > 1 ? n : NULL;
    options->recorded = &m->recorded;
    return recorded_read(&m->scheme, &m->recorded);
}

static err read_file(struct import *m)
{
    struct errtext *why = &m->session.why;
    const struct bytes laws = rules_term_text(law_today(&m->scheme.parts[SCHEME_CARE]),
                                              bytes_text("laws"), m->plan.today);
    struct case_options options = {.path = m->given->arguments[0],
                                   .laws = arena_text(&m->session.profile.arena, laws),
                                   .columns = m->options.columns.items,
                                   .constants = m->options.constants.items,
                                   .unit = given_value(m->given, "unit")};
    TRY(list_import_notation(&m->options, &options.dates, &options.decimal, why));
    if (options.unit != NULL && strcmp(options.unit, "EUR/h") != 0) {
        return err_fail(why, ERR_INVALID, "--unit can only be EUR/h; convert other rates");
    }
    TRY(choose_numbers(m, &options));
    caseload_read(&options, &m->findings, &m->file);
    return err_ok();
}

static bool serves_city(struct import *m)
{
    const struct rules_program *care = law_today(&m->scheme.parts[SCHEME_CARE]);
    const char *city =
        arena_text(&m->session.profile.arena, rules_party_in_role(care, bytes_text("city")));
    return strcmp(m->plan.funder, m->office) == 0 && strcmp(city, m->office) != 0 &&
           json_object_get(m->recorded.admitted, m->office) == NULL &&
           json_object_get(m->recorded.admitted, city) == NULL;
}

static err read_days(struct import *m)
{
    struct session *s = &m->session;
    struct case_plan *p = &m->plan;
    const char *from = given_value(m->given, "from");
    p->has_terms_from = from != NULL;
    if (from != NULL && civil_day_parse(bytes_text(from), &p->terms_from) != NUM_OK) {
        return err_fail(&s->why, ERR_INVALID, "--from needs a date such as 2027-01-01");
    }
    const struct option_values given = given_all(m->given, "ended");
    struct case_end *ends = arena_new(&s->profile.arena, given.count + 1, sizeof *ends);
    for (size_t i = 0; i < given.count; i++) {
        const char *text = given.items[i];
        const char *sign = strrchr(text, '=');
        if (sign == NULL || civil_day_parse(bytes_text(sign + 1), &ends[i].last_day) != NUM_OK) {
            return err_fail(&s->why, ERR_INVALID,
                            "--ended needs a name and a date, such as dam.wmo.r17=2027-01-31");
        }
        ends[i].name = arena_text(&s->profile.arena, bytes_of(text, (size_t)(sign - text)));
    }
    p->ends = ends;
    p->end_count = given.count;
    return err_ok();
}

static err make_plan(struct import *m)
{
    struct case_plan *p = &m->plan;
    TRY(claimed_read(&m->scheme.parts[SCHEME_CARE], &p->claimed));
    /* Before the plan adds the file's agreements, which could name anybody. */
    json_auto_t *known = recorded_people(&m->recorded);
    json_auto_t *names = stored_names_find(&m->scheme.parts[SCHEME_CARE], p->funder, known);
    p->stored_names = names;
    p->serves_city = serves_city(m);
    p->same_people = &m->options.same_people;
    p->longest_years = rules_term_number(law_today(&m->scheme.parts[SCHEME_MANDATES]),
                                         bytes_text("longest_years"), p->today);
    case_plan_make(p);
    case_files_prepare(p, given_value(m->given, "people-out"), &m->files);
    p->stored_names = NULL;
    return m->findings.fault_count > 0 ? err_ok() : case_send_check(p, &m->scheme);
}

/* A name that the file gives in full is meant to be in use. Funders that may not ask rely on their
 * own prefix. */
static err check_names(struct import *m, bool *ret_taken)
{
    struct list_import asking;
    json_auto_t *parties = json_object();
    for (const struct case_person *one = m->file.people; one != NULL && m->plan.count > 0;
         one = one->next) {
        const char *party = one->person.cells[PEOPLE_PARTY];
        if (!one->in_full && json_object_get(m->recorded.parties, party) == NULL) {
            json_set_int(parties, party, (json_int_t)one->person.at.line);
        }
    }
    list_import_begin(&m->scheme.parts[SCHEME_CARE], &m->options, "grant", &asking);
    asking.path = m->file.path;
    const err e = list_import_check_parties(&asking, parties);
    *ret_taken = json_array_size(asking.taken) > 0;
    list_import_done(&asking);
    return err_is(e, ERR_DENIED) || err_is(e, ERR_UNSUPPORTED) ? err_ok() : e;
}

static err carry_out(struct import *m)
{
    bool is_taken = false;
    TRY(check_names(m, &is_taken));
    m->report = (struct import_report){.plan = &m->plan,
                                       .contract = m->given->contract,
                                       .people_path = m->files.people_path,
                                       .has_people = m->files.people.count > 0};
    m->code = EXIT_REFUSED;
    if (is_taken) {
        return err_ok();
    }
    if (m->options.check && !m->options.write_unsigned) {
        m->report.end = IMPORT_TRIED;
    } else if (m->plan.needs_reason) {
        find_fault(&m->findings, NULL, bytes_of(NULL, 0),
                   "this file changes the past, and may be older than the ledger; check the marked "
                   "changes, then correct their rows, or give --reason TEXT to make them");
        findings_suggest(&m->findings, "reason", NULL);
        return err_ok();
    } else {
        TRY(case_files_write(&m->files, &m->plan, &m->session.why));
        TRY(case_send_events(&m->plan, &m->scheme, m->options.write_unsigned, &m->report.sent));
        m->report.end = m->options.write_unsigned ? IMPORT_WRITTEN : IMPORT_SENT;
    }
    m->code = m->report.sent.rejected > 0 ? EXIT_REFUSED : EXIT_DONE;
    return err_ok();
}

static err import(struct import *m)
{
    TRY(scheme_load(&m->session, m->given->contract, &m->scheme));
    TRY(scheme_require_current(&m->scheme));
    TRY(choose_funder(m));
    TRY(law_ledger_day(&m->session, &m->plan.today));
    TRY(read_days(m));
    TRY(read_file(m));
    if (m->findings.fault_count <= 0) {
        TRY(make_plan(m));
    }
    return m->findings.fault_count > 0 ? err_ok() : carry_out(m);
}

static int write_blank(const struct given *g)
{
    struct errtext why;
    const char *path = given_value(g, "blank");
    const err e = case_files_write_blank(path, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (g->json) {
        show_json_line(json_pack("{so}", "file", show_text(bytes_text(path))));
    } else {
        printf("Wrote %s. Replace its example row with your own.\n", path);
    }
    return EXIT_DONE;
}

static int run(const struct given *g)
{
    const char *reason = given_value(g, "reason");
    if (given_has(g, "blank")) {
        return write_blank(g);
    }
    if (g->argument_count != 1) {
        return complain(EXIT_USAGE,
                        "care import caseload needs CONTRACT and FILE, or --blank FILE");
    }
    json_auto_t *reason_text = reason == NULL ? NULL : json_string(reason);
    const size_t reason_size = json_string_length(reason_text);
    if (reason != NULL && (reason_size == 0 || reason_size > REASON_BYTES_MAX)) {
        return complain(EXIT_USAGE, "--reason needs a text of at most %d bytes", REASON_BYTES_MAX);
    }
    struct import m = {.given = g, .options = list_import_options_of(g), .code = EXIT_USAGE};
    m.plan = (struct case_plan){.file = &m.file,
                                .recorded = &m.recorded,
                                .findings = &m.findings,
                                .numbering = &m.numbering,
                                .reason = reason};
    const int code = session_open(g, &m.session);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = import(&m);
    if (!failed(e) && g->json) {
        mapping_report_print(m.report.plan != NULL ? case_report_json(&m.report) : NULL,
                             m.file.mapping, g);
    } else if (!failed(e) && m.report.plan != NULL) {
        case_report_print(&m.report);
    } else if (!failed(e)) {
        case_report_print_unmanaged(&m.plan, m.scheme.names[SCHEME_DOCUMENTS], m.office);
    }
    (void)fflush(stdout); /* the findings come last, where people look first */
    (void)findings_report(&m.findings);
    if (!failed(e) && !g->json && m.report.plan == NULL) {
        complain(m.code, "nothing was sent");
    }
    case_files_done(&m.files);
    case_plan_done(&m.plan);
    recorded_done(&m.recorded);
    caseload_done(&m.file);
    scheme_done(&m.scheme);
    return session_finish(&m.session, e, m.code);
}

const struct command CARE_IMPORT_CASELOAD = {
    "care import caseload",
    "CONTRACT FILE",
    0,
    1,
    "Import clients, budgets, agreements and representatives\n\n"
    "FILE is CSV or a workbook with one row per agreement, and Dutch, English, German or\n"
    "French headings; --blank writes an example. Client 17 becomes the party FUNDER.c17.\n"
    "Write id:NAME for a party, budget or agreement that somebody else has entered.\n"
    "Names, addresses and accounts stay off the ledger, in a people file for the payer.\n\n"
    "All rows are checked before anything is sent. Importing a file again changes nothing.\n"
    "A client's rows state her whole case: if they lack something that runs, the import asks\n"
    "when it ended. A change that reaches claimed or paid days needs --reason.\n\n"
    "Names for --column and --arg: client, died, moves_to; representative, relation,\n"
    "representative_first_day, representative_last_day; budget, law, budget_first_day,\n"
    "budget_last_day, amount, spent, paid_through, any_period, short, late, excess_hours,\n"
    "review_above; agreement, caregiver, kind, one_person, rate, rate_unit, care,\n"
    "hours_per_month, minutes_per_month, agreement_first_day, agreement_last_day, top_up.\n"
    "--column also takes details such as client_name and caregiver_iban.",
    OPTIONS,
    "  concordat care import caseload --blank caseload.csv\n"
    "  concordat care import caseload city.care caseload.xlsx --dry-run\n"
    "  concordat care import caseload city.care caseload.xlsx --arg paid_through=2026-12-31\n"
    "  concordat care import caseload city.care caseload.xlsx --from 2027-01-01\n",
    run};
