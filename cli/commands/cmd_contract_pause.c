/* concordat contract pause, contract resume, timer cancel: the emergency brake. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/commands/propose.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/pauses.h"
#include "ledger/state/level.h"
#include "proto/timers.h"
#include "rules/rules.h"

enum { POLL_US = 50000, POLLS_PER_PROGRESS_LINE = 100, GRACE_DAYS_MAX = 366 };

/* ---- the arguments ---- */

static err put_contract(struct session *s, struct buf *args)
{
    uint32_t level = 0;
    TRY(session_level(s, &level));
    if (level < LEVEL_5) {
        return err_fail(&s->why, ERR_DENIED,
                        "this needs feature level 5, and the ledger has level %u. Raise it "
                        "(`concordat upgrade raise`), or replace the faulty rules with `concordat "
                        "contract restore`",
                        level);
    }
    rules_args_put_text(args, "contract", bytes_text(s->given->arguments[0]));
    return err_ok();
}

static err parse_grace(const char *text, int64_t *ret_s, struct errtext *reterr)
{
    static const struct {
        const char *name;
        int64_t seconds;
    } UNITS[] = {{"s", 1}, {"min", 60}, {"h", 3600}, {"d", 86400}};
    const size_t digits = strspn(text, "0123456789");
    const int64_t number = digits > 0 && digits < 10 ? strtoll(text, NULL, 10) : -1;
    for (size_t i = 0; number >= 0 && i < sizeof UNITS / sizeof *UNITS; i++) {
        *ret_s = number * UNITS[i].seconds;
        if ((strcmp(text + digits, UNITS[i].name) == 0 || strcmp(text, "0") == 0) &&
            *ret_s <= (int64_t)GRACE_DAYS_MAX * 86400) {
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_INVALID,
                    "--grace '%s': expected 0, same, or up to %dd as a whole number with the unit "
                    "s, min, h or d, such as 48h",
                    text, GRACE_DAYS_MAX);
}

static err build_pause(struct session *s, const char **ret_action, struct buf *args)
{
    *ret_action = "contract_pause";
    return put_contract(s, args);
}

static err build_resume(struct session *s, const char **ret_action, struct buf *args)
{
    const char *grace = given_value(s->given, "grace");
    int64_t seconds = 0;
    *ret_action = "contract_resume";
    if (grace == NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "choose a grace period. If people have deadlines in this contract, give "
                        "--grace same (as long as the pause) or a duration such as 48h. If its "
                        "times must hold, as in a market or for a daily fee, give --grace 0");
    }
    TRY(put_contract(s, args));
    if (strcmp(grace, "same") != 0) {
        TRY(parse_grace(grace, &seconds, &s->why));
        rules_args_put_int(args, "grace", seconds);
    }
    return err_ok();
}

static err build_cancel(struct session *s, const char **ret_action, struct buf *args)
{
    const char *event = given_value(s->given, "event");
    *ret_action = "timer_cancel";
    if ((event != NULL) == given_has(s->given, "all")) {
        return err_fail(&s->why, ERR_INVALID,
                        "say which timers to cancel: --event NAME, or --all. `concordat timer list "
                        "%s` shows them",
                        s->given->arguments[0]);
    }
    TRY(put_contract(s, args));
    if (event != NULL) {
        rules_args_put_text(args, "event", bytes_text(event));
    }
    return err_ok();
}

/* ---- what has come of it ---- */

static err ask_timers(struct session *s, struct timers_reply **ret)
{
    const struct timers_request q = {.contract = bytes_text(s->given->arguments[0]),
                                     .page_size = 1};
    struct bytes answer;
    timers_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_TIMERS, &answer));
    return timers_reply_decode(answer, &s->arena, ret, &s->why);
}

/* The contract refuses requests until its timers are swept, so the next command has to wait. */
static err await_sweep(struct session *s, struct timers_reply **ret)
{
    TRY(ask_timers(s, ret));
    for (unsigned polls = 1; (*ret)->sweeping; polls++) {
        if (polls % POLLS_PER_PROGRESS_LINE == 0) {
            (void)complain(EXIT_DONE, "%" PRIu64 " timers so far; this goes on if you interrupt it",
                           (*ret)->swept);
        }
        (void)usleep(POLL_US);
        TRY(ask_timers(s, ret));
    }
    return err_ok();
}

static err report(struct session *s, const char *action)
{
    const char *contract = s->given->arguments[0];
    struct timers_reply *timers = NULL;
    struct contract_info info;
    TRY(await_sweep(s, &timers));
    if (s->given->json) {
        return err_ok();
    }
    if (strcmp(action, "timer_cancel") == 0) {
        printf("%s: timers cancelled: %" PRIu64 "; still waiting: %" PRIu64 "\n", contract,
               timers->swept, timers->waiting);
    } else if (strcmp(action, "contract_resume") == 0) {
        printf("%s runs again; timers waiting: %" PRIu64 ", of them postponed: %" PRIu64 "\n",
               contract, timers->waiting, timers->swept);
    } else {
        printf("%s: timers held: %" PRIu64 "\n", contract, timers->waiting);
    }
    const uint64_t now_ns = timers->at.time_ns;
    TRY(pause_ask(s, bytes_text(contract), &info));
    pause_print(&info, now_ns, stdout);
    return err_ok();
}

/* ---- the commands ---- */

static err decide(struct session *s, proposal_builder build, int *ret_code)
{
    const char *action = NULL;
    uint64_t height = 0;
    struct buf args;
    buf_init(&args, BODY_BYTES_MAX);
    err e = build(s, &action, &args);
    if (!failed(e) && given_has(s->given, "dry-run")) {
        const struct event event = {.contract = bytes_text("ledger"),
                                    .action = bytes_text(action),
                                    .args = buf_bytes(&args)};
        struct body body;
        govern_body(&s->profile, &event, "ledger", &body);
        e = govern_dry_run(s, &body, ret_code);
    } else if (!failed(e)) {
        e = govern_decide(s, action, &args, ret_code, &height);
    }
    buf_done(&args);
    return failed(e) || height == 0 || *ret_code != EXIT_DONE ? e : report(s, action);
}

static int run(const struct given *g, proposal_builder build)
{
    struct session s;
    if (!given_has(g, "propose") && (given_has(g, "note") || given_has(g, "closes"))) {
        return complain(EXIT_USAGE, "--note and --closes belong to a proposal: add --propose");
    }
    if (given_has(g, "propose") && !given_has(g, "dry-run")) {
        return propose_run(g, build);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = decide(&s, build, &code);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

#define BRAKE_OPTIONS                                                                              \
    {"propose", NULL, "open a proposal, which takes effect once a majority has voted yes", false}, \
        {"dry-run", NULL, "show the outcome as if all had signed; needs no key", false},           \
        PROPOSE_OPTIONS, SESSION_OPTIONS

static int run_pause(const struct given *g)
{
    return run(g, build_pause);
}

static const struct option PAUSE_OPTIONS[] = {BRAKE_OPTIONS, {NULL, NULL, NULL, false}};

const struct command CONTRACT_PAUSE = {
    "contract pause",
    "CONTRACT",
    1,
    1,
    "Pause a faulty contract\n\n"
    "From the next block on, its requests are refused with PAUSED and its timers wait.\n"
    "Reads and other contracts go on. Requires feature level 5 and a majority of\n"
    "institutions, who sign together or, with --propose, vote one by one.",
    PAUSE_OPTIONS,
    "  concordat contract pause club.town --propose --note 'charges 1,200 EUR instead of 12'\n"
    "  concordat contract pause club.town --key ville=governance.key --out pause.request\n",
    run_pause};

static int run_resume(const struct given *g)
{
    return run(g, build_resume);
}

static const struct option RESUME_OPTIONS[] = {
    {"grace", "DURATION",
     "length of the grace period, such as 90min, 48h or 7d; same:\n"
     "as long as the pause lasted; 0: none; required",
     false},
    BRAKE_OPTIONS,
    {NULL, NULL, NULL, false}};

const struct command CONTRACT_RESUME = {
    "contract resume",
    "CONTRACT",
    1,
    1,
    "Resume a paused contract\n\n"
    "In the grace period, people make up for deadlines that passed during the pause.\n"
    "Timers that are due before its end are postponed to it, and then count from that\n"
    "time. With --grace 0 they fire at once with their original times, so a daily\n"
    "timer catches up on every missed day. Requires a majority of institutions.",
    RESUME_OPTIONS,
    "  concordat contract resume tax.town --propose --grace 7d\n"
    "  concordat contract resume club.town --grace 0\n",
    run_resume};

static int run_cancel(const struct given *g)
{
    return run(g, build_cancel);
}

static const struct option CANCEL_OPTIONS[] = {
    {"event", "NAME", "cancel the timers of this event", false},
    {"all", NULL, "cancel the timers of all events", false},
    BRAKE_OPTIONS,
    {NULL, NULL, NULL, false}};

const struct command TIMER_CANCEL = {
    "timer cancel",
    "CONTRACT",
    1,
    1,
    "Cancel the waiting timers of a contract\n\n"
    "One request cancels any number of them, and cannot be undone: keep the output of\n"
    "`timer list` if some are to be scheduled again. Failed timers stay. Requires\n"
    "feature level 5 and a majority of institutions.",
    CANCEL_OPTIONS,
    "  concordat timer cancel club.town --event charge --propose\n"
    "  concordat timer cancel club.town --all --key ville=governance.key --out cancel.request\n",
    run_cancel};
