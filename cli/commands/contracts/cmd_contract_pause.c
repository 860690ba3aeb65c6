/* concordat contract pause, contract resume, timer cancel: the emergency brake. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/commands/governance/propose.h"
#include "cli/common/show.h"
#include "cli/governance/brake_review.h"
#include "cli/governance/govern.h"
#include "cli/governance/pauses.h"
#include "cli/governance/signature_count.h"
#include "ledger/state/level.h"
#include "proto/timers.h"
#include "rules/rules.h"

enum { POLL_US = 50000, POLLS_PER_PROGRESS_LINE = 100 };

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
        TRY(pause_grace_parse(grace, &seconds, &s->why));
        rules_args_put_int(args, "grace", seconds);
    }
    TRY(brake_review_check(s, bytes_text(*ret_action), buf_bytes(args)));
    brake_review_warn(s, bytes_text(*ret_action), buf_bytes(args));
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
    brake_review_warn(s, bytes_text(*ret_action), buf_bytes(args));
    return err_ok();
}

/* ---- what has come of it ---- */

/* The contract refuses requests until its timers are swept, so the next command has to wait. */
static err await_sweep(struct session *s, struct timers_reply **ret)
{
    const struct bytes contract = bytes_text(s->given->arguments[0]);
    TRY(pause_ask_timers(s, contract, ret));
    for (unsigned polls = 1; (*ret)->sweeping; polls++) {
        if (polls % POLLS_PER_PROGRESS_LINE == 0) {
            report_progress("%" PRIu64 " timers so far; this goes on if you interrupt it",
                            (*ret)->swept);
        }
        (void)usleep(POLL_US);
        TRY(pause_ask_timers(s, contract, ret));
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

/* DENIED if the ledger would only record a rejection for lack of signatures. */
static err check_majority(struct session *s, const struct body *body, const struct signers *signers)
{
    struct signature_count count;
    struct envelope *e = NULL;
    struct buf wire;
    bool lacks = false;
    buf_init_in(&wire, &s->arena, ENVELOPE_BYTES_MAX);
    request_sign(body, signers, &wire);
    TRY(envelope_decode(buf_bytes(&wire), &s->arena, &e, &s->why));
    TRY(signature_count_check(s, e, &count, &lacks));
    s->refusal.reason = REASON_NONE;
    return !lacks ? err_ok()
                  : err_fail(&s->why, ERR_DENIED,
                             "not sent, for lack of signatures: %s. Add --propose to open a vote, "
                             "or --out FILE to collect signatures in a file",
                             signature_count_text(&count, &s->arena));
}

static err sign_and_send(struct session *s, const struct event *event, int *ret_code,
                         uint64_t *ret_height)
{
    SCOPED(signers) signers = {.count = 0};
    struct body body;
    err e = govern_signers(s->given, &s->profile, &s->profile.arena, &signers, &s->why);
    if (!failed(e)) {
        govern_body(&s->profile, event, signers.list[0].party, &body);
        e = check_majority(s, &body, &signers);
    }
    TRY(e);
    return govern_enter(s, &body, &signers, ret_code, ret_height);
}

static err decide(struct session *s, proposal_builder build, int *ret_code)
{
    const char *action = "";
    uint64_t height = 0;
    SCOPED(buf) args = buf_empty(BODY_BYTES_MAX);
    err e = build(s, &action, &args);
    const struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(&args)};
    if (!failed(e) && given_has(s->given, "dry-run")) {
        struct body body;
        govern_body(&s->profile, &event, "ledger", &body);
        e = govern_dry_run(s, &body, ret_code);
    } else if (!failed(e) && given_has(s->given, "out")) {
        e = govern_decide(s, action, &args, ret_code, &height);
    } else if (!failed(e)) {
        e = sign_and_send(s, &event, ret_code, &height);
    }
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
    return session_finish(&s, e, code);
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
    "timer catches up on every missed day. A grace period cannot be shortened later.\n"
    "It is refused where it could change a price or break a chain of timers.\n"
    "Requires a majority of institutions; --dry-run counts the timers.",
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
