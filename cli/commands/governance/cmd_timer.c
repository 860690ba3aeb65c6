/* concordat timer list, retry, abandon: what waits for its time, and what was refused. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "input/json_access.h"
#include "proto/timers.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

enum { AT_ONCE_MAX = 1000 }; /* timers in one request */

/* The next page of the timers of the contract that the command names, or of all. */
static err page_ask(struct session *s, bool refused, struct timers_reply **ret)
{
    const struct given *g = s->given;
    const struct timers_request q = {
        .contract = session_text(g->argument_count > 0 ? g->arguments[0] : NULL),
        .refused = refused,
        .page_token = buf_bytes(&s->token),
        .local = given_has(g, "local"),
    };
    struct bytes answer;
    timers_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_TIMERS, &answer));
    return timers_reply_decode(answer, &s->arena, ret, &s->why);
}

/* ---- the list ---- */

static const struct option LIST_OPTIONS[] = {
    {"refused", NULL, "only timers that were rejected or faulted", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void print_json(const struct timer_shown *t, const char *due)
{
    char day[11];
    rules_day_print(t->legal_date, day);
    json_t *j = json_pack("{s:o,s:s,s:s,s:s,s:I}", "contract", show_text(t->contract), "state",
                          t->refused ? "refused" : "waiting", "due", due, "legal", day,
                          "scheduled_by", (json_int_t)t->scheduled_position);
    if (t->refused) {
        json_set_int(j, "position", (json_int_t)t->outcome.position);
    }
    if (t->event.size > 0) {
        json_object_set_new(j, "event", show_text(t->event));
    }
    if (t->args_json.size > 0) {
        json_object_set_new(
            j, "args", json_loadb((const char *)t->args_json.data, t->args_json.size, 0, NULL));
    }
    if (t->refused && t->event.size > 0) {
        json_object_set_new(j, "outcome", show_outcome(&t->outcome));
    }
    show_json_line(show_filtered(j, t->event.size == 0));
}

static void print_line(const struct timer_shown *t, const char *due)
{
    const struct event_outcome *o = &t->outcome;
    if (t->refused) {
        printf("refused  %8" PRIu64, o->position);
    } else {
        printf("waiting  %8s", "");
    }
    printf("  %-20s  %.*s", due, BYTES_ARG(t->contract));
    if (t->event.size == 0) {
        printf("  (concerns others)\n");
        return;
    }
    printf(".%.*s %.*s\n", BYTES_ARG(t->event), BYTES_ARG(t->args_json));
    if (t->refused && o->end == END_FAULT) {
        printf("%19sfault in line %u: %.*s\n", "", o->line, BYTES_ARG(o->kind));
    } else if (t->refused) {
        printf("%19sclause %.*s: %.*s\n", "", BYTES_ARG(o->clause), BYTES_ARG(o->text));
    }
}

static err list_timers(struct session *s)
{
    const struct given *g = s->given;
    size_t count = 0;
    size_t refused = 0;
    size_t hidden = 0;
    if (!g->json) {
        show_plain_output();
    }
    for (bool more = true; more;) {
        struct timers_reply *r = NULL;
        TRY(page_ask(s, given_has(g, "refused"), &r));
        for (size_t i = 0; i < r->timer_count; i++) {
            char due[CIVIL_TIME_TEXT_MAX] = "";
            const struct civil_time at = {r->timers[i].due_s, 0};
            if (civil_time_valid(at)) {
                (void)civil_time_print(at, due);
            }
            if (count++ == 0 && !g->json) {
                printf("%-7s  %8s  %-20s  %s\n", "STATE", "POSITION", "DUE", "TIMER");
            }
            (g->json ? print_json : print_line)(&r->timers[i], due);
            refused += r->timers[i].refused;
            hidden += r->timers[i].event.size == 0;
        }
        more = session_next_page(s, r->next_page_token);
    }
    if (hidden > 0) {
        session_note_filtered("the events and arguments of some timers are left out");
    }
    if (!g->json && hidden > 0) {
        printf(
            "A grant on the whole contract (`sight_grant`, place '*') shows all of them. Without\n"
            "strict reads, so does an officer's profile at her institution's node (--node).\n");
    }
    if (!g->json && refused > 0) {
        printf("%zu refused: fix the cause, then `concordat timer retry CONTRACT POSITION --as "
               "OFFICER`\n",
               refused);
    } else if (!g->json && count == 0) {
        printf(given_has(g, "refused") ? "no refused timer is kept\n" : "no timers\n");
    }
    return err_ok();
}

static int run_list(const struct given *g)
{
    return session_run(g, list_timers);
}

const struct command TIMER_LIST = {
    "timer list",
    "[CONTRACT]",
    0,
    1,
    "List failed and pending timers\n\n"
    "From feature level 2, the ledger keeps a rejected or faulted timer under the\n"
    "POSITION of its record. With read access control on, its event, arguments and\n"
    "reason are shown only to callers that may read the whole decision.",
    LIST_OPTIONS,
    "  concordat timer list\n"
    "  concordat timer list mobility.bonus --refused --json\n",
    run_list};

/* ---- firing again, and giving up ---- */

struct chosen {
    struct event events[AT_ONCE_MAX];
    uint32_t count;
};

static void choose(struct session *s, const char *action, uint64_t position, struct chosen *to)
{
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    rules_args_put_text(&args, "contract", bytes_text(s->given->arguments[0]));
    rules_args_put_int(&args, "position", (int64_t)position);
    to->events[to->count++] =
        (struct event){.contract = bytes_text("ledger"),
                       .action = bytes_text(action),
                       .args = arena_copy(&s->profile.arena, buf_bytes(&args))};
}

static err choose_all(struct session *s, const char *action, struct chosen *to)
{
    for (bool more = true; more;) {
        struct timers_reply *r = NULL;
        TRY(page_ask(s, true, &r));
        for (size_t i = 0; i < r->timer_count; i++) {
            if (to->count == AT_ONCE_MAX) {
                report_note("the oldest %d are taken; run this again for the others", AT_ONCE_MAX);
                return err_ok();
            }
            choose(s, action, r->timers[i].outcome.position, to);
        }
        more = session_next_page(s, r->next_page_token);
    }
    return to->count > 0 ? err_ok()
                         : err_fail(&s->why, ERR_DENIED, "no refused timer of %s is kept",
                                    s->given->arguments[0]);
}

static err choose_given(struct session *s, const char *action, struct chosen *to)
{
    const struct given *g = s->given;
    if (given_has(g, "all") == (g->argument_count > 1) || strlen(g->arguments[0]) == 0 ||
        strlen(g->arguments[0]) > NAME_BYTES_MAX) {
        return err_fail(
            &s->why, ERR_INVALID,
            "a contract is expected, and either positions as `concordat timer list` lists "
            "them or --all");
    }
    for (size_t i = 1; i < g->argument_count; i++) {
        const char *word = g->arguments[i];
        const size_t digits = strspn(word, "0123456789");
        if (digits == 0 || digits > 18 || word[digits] != '\0') {
            return err_fail(&s->why, ERR_INVALID,
                            "'%s' is no position; `concordat timer list` lists them", word);
        }
        choose(s, action, strtoull(word, NULL, 10), to);
    }
    return to->count > 0 ? err_ok() : choose_all(s, action, to);
}

static err signers_of(struct session *s, bool officer, struct signers *ret)
{
    const char *as = given_value(s->given, "as");
    if (!officer) {
        return govern_signers(s->given, &s->profile, &s->profile.arena, ret, &s->why);
    }
    if (as == NULL) {
        return err_fail(&s->why, ERR_INVALID, "no signer: give --as INSTITUTION.OFFICER");
    }
    return signers_add_party(ret, &s->profile, govern_party(&s->profile, as), &s->why);
}

static int run_action(const struct given *g, const char *action, bool officer)
{
    struct session s;
    struct signers signers = {.count = 0};
    struct chosen chosen = {.count = 0};
    struct body body;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = signers_of(&s, officer, &signers);
    e = failed(e) ? e : choose_given(&s, action, &chosen);
    if (!failed(e)) {
        govern_body(&s.profile, chosen.events, signers.list[0].party, &body);
        body.event_count = chosen.count;
        e = given_has(g, "dry-run") ? govern_dry_run(&s, &body, &code)
            : given_has(g, "out")   ? govern_write(g, &body, &signers, &s.why)
                                    : govern_submit(&s, &body, &signers, &code);
    }
    signers_done(&signers);
    return session_finish(&s, e, code);
}

static int run_retry(const struct given *g)
{
    return run_action(g, "timer_retry", true);
}

static int run_abandon(const struct given *g)
{
    return run_action(g, "timer_abandon", false);
}

static const struct option RETRY_OPTIONS[] = {
    {"as", "OFFICER", "signer, from an institution with a party that signs in the contract", false},
    {"all", NULL, "all failed timers of the contract", false},
    {"dry-run", NULL, "show the current outcome of the first 64 without recording anything", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command TIMER_RETRY = {
    "timer retry",
    "CONTRACT [POSITION...]",
    1,
    1 + AT_ONCE_MAX,
    "Retry failed timers\n\n"
    "Each timer fires before the next block, on the current state, with its original\n"
    "time and legal date. If it fails again, it is listed under a new position; if it\n"
    "is accepted, it leaves the list. Exit code 0 means that the retries are\n"
    "scheduled: check the results with `concordat timer list`.",
    RETRY_OPTIONS,
    "  concordat timer retry mobility.bonus 17 --as ville.anna --dry-run\n"
    "  concordat timer retry mobility.bonus --all --as ville.anna\n",
    run_retry};

static const struct option ABANDON_OPTIONS[] = {
    {"all", NULL, "all failed timers of the contract", false},
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",
     true},
    {"out", "FILE", "write the request to a file for others to sign; do not submit it", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command TIMER_ABANDON = {
    "timer abandon",
    "CONTRACT [POSITION...]",
    1,
    1 + AT_ONCE_MAX,
    "Permanently abandon failed timers\n\n"
    "Requires the signatures of a majority of institutions. To decide by vote, use\n"
    "`concordat proposal new action timer_abandon --arg contract=NAME --arg position=N`.",
    ABANDON_OPTIONS,
    "  concordat timer abandon mobility.bonus 17\n"
    "  concordat timer abandon mobility.bonus --all --key ville=governance.key --out "
    "end.request\n",
    run_abandon};
