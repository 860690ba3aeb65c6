/* concordat clock show, confirm: the institutions' clocks, and a step that one contradicts. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/clock.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "proto/clocks.h"
#include "proto/methods.h"
#include "rules/model/civil.h"

static const char *time_text(uint64_t time_ns, char text[CIVIL_TIME_TEXT_MAX])
{
    (void)civil_time_print((struct civil_time){(int64_t)(time_ns / NS_PER_S), 0}, text);
    return text;
}

static double offset_seconds(const struct clocks_reply *r, const struct clock_shown *clock)
{
    return (double)(int64_t)(clock->clock_ns - r->time_ns) / (double)NS_PER_S;
}

static void print_json(const struct clocks_reply *r)
{
    json_t *clocks = json_array();
    for (size_t i = 0; i < r->clock_count; i++) {
        const struct clock_shown *c = &r->clocks[i];
        json_array_append_new(
            clocks,
            json_pack("{s:o,s:o,s:f,s:o}", "institution", show_text(c->institution), "clock",
                      show_time_json(c->clock_ns), "offset_seconds", offset_seconds(r, c),
                      "confirmed",
                      c->confirmed_ns == 0 ? json_null() : show_time_json(c->confirmed_ns)));
    }
    show_json_line(json_pack("{s:o,s:o,s:I,s:I,s:o}", "time", show_time_json(r->time_ns),
                             "last_block", show_time_json(r->block_ns), "held_seconds",
                             (json_int_t)(r->held_ns / NS_PER_S), "majority",
                             (json_int_t)r->majority, "clocks", clocks));
}

static void print_table(const struct clocks_reply *r)
{
    char text[CIVIL_TIME_TEXT_MAX];
    size_t confirmations = 0;
    show_plain_output();
    printf("ledger time  %s\n", time_text(r->time_ns, text));
    printf("last block   %s\n\n", time_text(r->block_ns, text));
    printf("%-20s  %-20s  %14s  %s\n", "INSTITUTION", "CLOCK", "OFFSET", "CONFIRMS");
    for (size_t i = 0; i < r->clock_count; i++) {
        const struct clock_shown *c = &r->clocks[i];
        printf("%-20.*s  %-20s  %+12.1f s", (int)c->institution.size,
               (const char *)c->institution.data, time_text(c->clock_ns, text),
               offset_seconds(r, c));
        printf("  %s\n", c->confirmed_ns == 0 ? "-" : time_text(c->confirmed_ns, text));
        confirmations += c->confirmed_ns != 0;
    }
    if (r->held_ns != 0) {
        printf("\nA step of %" PRIu64 " s is held. Confirmations: %zu of %" PRIu32 " needed.\n",
               (uint64_t)(r->held_ns / NS_PER_S), confirmations, r->majority);
    }
}

/* Sends the request that the session holds, prints the answer and closes the session. */
static int ask_and_print(struct session *s, const char *method)
{
    struct bytes answer;
    struct clocks_reply *r = NULL;
    err e = session_ask(s, method, &answer);
    if (!failed(e)) {
        e = clocks_reply_decode(answer, &s->arena, &r, &s->why);
    }
    if (failed(e)) {
        return session_fail(s, e);
    }
    (s->given->json ? print_json : print_table)(r);
    return session_close(s, EXIT_DONE);
}

static const struct option SHOW_OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_show(const struct given *g)
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    clocks_request_encode(&(struct clocks_request){0}, &s.request);
    return ask_and_print(&s, METHOD_CLOCKS);
}

const struct command CLOCK_SHOW = {
    "clock show",
    "",
    0,
    0,
    "Show ledger time and each institution's clock\n\n"
    "Lists the reachable institutions that have a voter, as one node sees them, and\n"
    "who has confirmed a step that is held. Needs no quorum.",
    SHOW_OPTIONS,
    "  concordat clock show\n"
    "  concordat clock show --node energie --json\n",
    run_show};

static const struct option CONFIRM_OPTIONS[] = {
    {"node", "NAME", "a node of your own institution (required)", false},
    {"deadline", "SECONDS", "timeout when the node does not respond; default: 20", false},
    {NULL, NULL, NULL, false},
};

static int run_confirm(const struct given *g)
{
    struct session s;
    struct civil_time time;
    if (civil_time_parse(bytes_text(g->arguments[0]), &time) != NUM_OK || time.seconds < 0 ||
        (uint64_t)time.seconds >= BLOCK_TIME_NS_MAX / NS_PER_S) {
        return complain(EXIT_USAGE,
                        "'%s' is not a time of the years 1970 to 2199; write the present time "
                        "like 2027-03-01T09:30:00+01:00",
                        g->arguments[0]);
    }
    if (!given_has(g, "node")) {
        return complain(EXIT_USAGE, "name a node of your own institution with --node");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const struct confirm_time_request q = {(uint64_t)time.seconds * NS_PER_S};
    confirm_time_request_encode(&q, &s.request);
    return ask_and_print(&s, METHOD_CONFIRM_TIME);
}

const struct command CLOCK_CONFIRM = {
    "clock confirm",
    "TIME",
    1,
    1,
    "Confirm a step of ledger time that a clock contradicts\n\n"
    "TIME is the present (RFC 3339), read from an independent clock. It must be within\n"
    "5 minutes of an institution's clock. The step is taken when a majority of\n"
    "institutions has confirmed it within 15 minutes, and cannot be undone. Requires\n"
    "the certificate of an officer of the node's institution.",
    CONFIRM_OPTIONS,
    "  concordat clock confirm 2027-03-01T09:30:00+01:00 --node ville\n",
    run_confirm};
