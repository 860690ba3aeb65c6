/* concordat retention run: previews, confirms and performs an institution's yearly deletion. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/common/directory/folder.h"
#include "apps/common/yearly/report.h"
#include "apps/common/yearly/yearly.h"
#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/common/prompt.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "proto/clocks.h"
#include "proto/methods.h"

static const struct option OPTIONS[] = {
    {"dry-run", NULL, "stop after the preview; its counting passes are recorded", false},
    {"yes", NULL, "go on without a preview and without asking", false},
    {"before", "DATE", "raise no floor beyond this day; default: the latest 1 January allowed",
     false},
    {"keep-floors", NULL, "raise no floor; delete only what the present ones allow", false},
    {"remove-listed", NULL, "also erase listed people whom no row names any longer", false},
    {"caregivers-checked", NULL, "the funders have placed holds on held clients' caregivers",
     false},
    {"ignore-reader", "CONTRACT", "it needs no old row of the contracts that it reads", true},
    HOLD_REGISTER_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { CLOCKS_APART_MAX_S = 3600 };

struct run_command {
    const struct given *given;
    struct session session;
    struct survey survey;
    struct hold_register holds;
    int32_t before; /* NO_DAY: the option is not given */
    uint64_t now_ns;
    int code;
};

/* While the nodes hold a step, it is behind their clocks. A person may read only a clock. */
static err read_ledger_time(struct session *s, uint64_t *ret_ns)
{
    struct clocks_reply *reply = NULL;
    struct bytes answer;
    clocks_request_encode(&(struct clocks_request){0}, &s->request);
    const err e = session_ask(s, METHOD_CLOCKS, &answer);
    if (failed(e)) {
        return err_is(e, ERR_TIMEOUT) ? e : law_ledger_now(s, ret_ns);
    }
    TRY(clocks_reply_decode(answer, &s->arena, &reply, &s->why));
    *ret_ns = reply->time_ns;
    return err_ok();
}

/* The ledger's time never goes back, so after one jump recent cases would look expired. */
static err check_clocks(struct run_command *r)
{
    const uint64_t apart_max_ns = CLOCKS_APART_MAX_S * NS_PER_S;
    uint64_t ledger_ns = 0;
    TRY(read_ledger_time(&r->session, &ledger_ns));
    for (size_t i = 0; i < r->survey.count; i++) {
        const uint64_t block_ns = r->survey.at[i].holds.time_ns;
        if (block_ns > ledger_ns) {
            ledger_ns = block_ns;
        }
    }
    const uint64_t own_ns = clock_system().wall_ns(NULL);
    r->now_ns = own_ns < ledger_ns ? own_ns : ledger_ns;
    if (own_ns - r->now_ns <= apart_max_ns && ledger_ns - r->now_ns <= apart_max_ns) {
        return err_ok();
    }
    char own[SHOW_TIME_SIZE];
    char ledger[SHOW_TIME_SIZE];
    show_time(own_ns, own);
    show_time(ledger_ns, ledger);
    return err_fail(&r->session.why, ERR_CONFLICT,
                    "the ledger's time is %s, but this machine's is %s; nothing is deleted until "
                    "they agree within an hour",
                    ledger, own);
}

static err check_selection(struct run_command *r)
{
    for (size_t i = 0; given_each(r->given, "ignore-reader", i) != NULL; i++) {
        const char *name = given_each(r->given, "ignore-reader", i);
        if (survey_find(&r->survey, name) == NULL) {
            return err_fail(&r->session.why, ERR_INVALID,
                            "--ignore-reader: the ledger has no contract '%s'", name);
        }
    }
    const bool closes_parties = parties_step_is_wanted(r->given, &r->session.profile);
    for (const struct surveyed *c = r->survey.at; c < r->survey.at + r->survey.count; c++) {
        if (survey_works_on(c) || (closes_parties && c->has_retention)) {
            return err_ok();
        }
    }
    return err_fail(&r->session.why, ERR_CONFLICT,
                    "this profile has the key of no party of a contract with a retention period");
}

/* Names the only register, which saves a second search of all contracts. */
static err find_register(struct run_command *r)
{
    const char *name = given_value(r->given, "register");
    const char *only = NULL;
    size_t count = 0;
    for (size_t i = 0; i < r->survey.count; i++) {
        if (r->survey.at[i].is_register) {
            only = r->survey.at[i].name;
        }
        count += r->survey.at[i].is_register;
    }
    if (name == NULL && count == 0) {
        return err_fail(&r->session.why, ERR_CONFLICT,
                        "nothing is deleted until the ledger has a register of legal "
                        "holds. " HOLD_REGISTER_REMEDY ". This command then names the upgrade of "
                        "each contract that does not read it");
    }
    return hold_register_find(&r->session, name == NULL && count == 1 ? only : name, &r->holds);
}

static void propose_floors(struct run_command *r)
{
    const int32_t today = (int32_t)(r->now_ns / NS_PER_S / 86400);
    const int32_t new_year = today + 1 - civil_day_of_year(today);
    const int32_t limit = r->before == NO_DAY || r->before > today ? new_year : r->before;
    floors_step_propose(r->given, &r->survey, limit, r->now_ns);
}

static err perform(struct run_command *r, bool is_preview)
{
    struct yearly y = {.given = r->given,
                       .session = &r->session,
                       .survey = &r->survey,
                       .holds = &r->holds,
                       .now_ns = r->now_ns,
                       .is_preview = is_preview};
    const err e = yearly_perform(&y);
    r->code = json_array_size(json_object_get(y.report, "problems")) > 0 ? EXIT_REFUSED : EXIT_DONE;
    if (!failed(e) && r->given->json) {
        show_json_line(json_incref(y.report));
    } else if (!failed(e)) {
        yearly_report_print(y.report);
    }
    json_decref(y.report);
    return failed(e) ? err_wrapf(&r->session.why, e, "the run has stopped, and is safe to repeat")
                     : e;
}

static err confirm(struct run_command *r)
{
    SCOPED_FREE char *answer = NULL;
    if (!r->given->json && isatty(STDIN_FILENO)) {
        struct prompt in;
        prompt_init(&in, stdin, "standard input");
        (void)fflush(stdout);
        answer = prompt_next(&in, "This cannot be undone. Type yes to go on: ");
        prompt_done(&in);
    }
    const bool agrees = answer != NULL && strcmp(answer, "yes") == 0;
    return agrees ? err_ok()
                  : err_fail(&r->session.why, ERR_DENIED,
                             "nothing was deleted; confirm on a terminal, or give --yes");
}

static err run_year(struct run_command *r)
{
    const struct given *g = r->given;
    TRY(level_require_current(&r->session));
    TRY(survey_make(&r->session, g->arguments, g->argument_count, &r->survey));
    TRY(check_clocks(r));
    TRY(check_selection(r));
    TRY(find_register(r));
    if (!given_has(g, "keep-floors")) {
        propose_floors(r);
    }
    if (given_has(g, "dry-run")) {
        return perform(r, true);
    }
    if (!given_has(g, "yes")) {
        TRY(perform(r, true));
        TRY(confirm(r));
        printf("\n");
    }
    return perform(r, false);
}

static int run(const struct given *g)
{
    struct run_command r = {.given = g, .before = NO_DAY};
    const char *before = given_value(g, "before");
    if (before != NULL && !rules_day_parse(bytes_text(before), &r.before)) {
        return complain(EXIT_USAGE, "--before: '%s' is not a date such as 2027-01-01", before);
    }
    if (before != NULL && given_has(g, "keep-floors")) {
        return complain(EXIT_USAGE, "give either --before or --keep-floors");
    }
    r.code = session_open(g, &r.session);
    if (r.code != EXIT_DONE) {
        return r.code;
    }
    const err e = run_year(&r);
    hold_register_done(&r.holds);
    survey_done(&r.survey);
    return session_finish(&r.session, e, r.code);
}

const struct command RETENTION_RUN = {
    "retention run",
    "[CONTRACT...]",
    0,
    ARGUMENTS_MAX,
    "Delete all that has expired, for one institution's parties\n\n"
    "Shows a preview, and asks. Then it agrees to the next retention floors, and deletes\n"
    "closed cases, former people and old documents, apart from those under a legal hold.\n"
    "It ends with what still waits for whom. This is irreversible. It is safe to interrupt\n"
    "and run again. Exits with 1 if a contract or a table had a problem.\n\n"
    "It deletes only in contracts that read the register of holds, and names the upgrade\n"
    "of each other one.",
    OPTIONS,
    "  concordat retention run --dry-run\n"
    "  concordat retention run\n"
    "  concordat retention run solar.roq --before 2027-01-01 --yes\n",
    run};
