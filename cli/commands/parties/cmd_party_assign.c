/* concordat party assign: gives parties to another institution, as when theirs leaves. */
#include "cli/commands/commands.h"

#include "cli/governance/govern.h"
#include "rules/rules.h"

enum { ASSIGNMENT_BYTES_MAX = 1024 };

static const struct option OPTIONS[] = {
    {"institution", "NAME", "the institution that takes the parties over", false},
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",
     true},
    {"out", "FILE", "write the request to a file for others to sign; do not submit it", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err assignment_make(struct session *s, const char *party, struct event *ret)
{
    struct buf args;
    buf_init_in(&args, &s->profile.arena, ASSIGNMENT_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text(party));
    rules_args_put_text(&args, "institution", bytes_text(given_value(s->given, "institution")));
    if (args.overflow) {
        return err_fail(&s->why, ERR_INVALID, "'%.64s': give one party in each argument", party);
    }
    *ret = (struct event){.contract = bytes_text("ledger"),
                          .action = bytes_text("name_assign"),
                          .args = buf_bytes(&args)};
    return err_ok();
}

static err assign(struct session *s, int *ret_code)
{
    const struct given *g = s->given;
    struct event *events = arena_new(&s->profile.arena, g->argument_count, sizeof *events);
    struct signers signers = {.count = 0};
    struct body body;
    for (size_t i = 0; i < g->argument_count; i++) {
        TRY(assignment_make(s, g->arguments[i], &events[i]));
    }
    err e = govern_signers(g, &s->profile, &s->profile.arena, &signers, &s->why);
    if (!failed(e)) {
        govern_body(&s->profile, events, signers.list[0].party, &body);
        body.event_count = (uint32_t)g->argument_count;
        e = given_has(g, "out") ? govern_write(g, &body, &signers, &s->why)
                                : govern_submit(s, &body, &signers, ret_code);
    }
    signers_done(&signers);
    return e;
}

static int run(const struct given *g)
{
    struct session s;
    if (!given_has(g, "institution")) {
        return complain(EXIT_USAGE, "party assign needs --institution NAME");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = assign(&s, &code);
    return session_finish(&s, e, code);
}

const struct command PARTY_ASSIGN = {
    .name = "party assign",
    .arguments = "PARTY...",
    .arguments_min = 1,
    .arguments_max = 1000,
    .summary = "Give parties to another institution\n\n"
               "Use it for the people of an institution that leaves, before or after its removal.\n"
               "They keep their names, accounts and rows. All their keys are revoked, and the new\n"
               "institution invites them or registers new keys. Requires the signatures of a\n"
               "majority of institutions, and takes up to 1,000 parties.",
    .options = OPTIONS,
    .examples =
        "  concordat party assign $(cat people.txt) --institution ville --out assign.request\n",
    .run = run,
};
