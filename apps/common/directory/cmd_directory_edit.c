/* concordat directory edit */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_changes.h"
#include "apps/common/directory/lost_change.h"
#include "apps/common/directory/needed_people.h"
#include "apps/common/directory/open_amounts.h"
#include "apps/common/directory/person_edit.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"set", "COLUMN=VALUE", "a new value; \\n is a line break", true},
    {"was", "COLUMN=VALUE", "refuse the edit if somebody has changed this value", true},
    {"new", NULL, "add her; also begins a list", false},
    {"remove", NULL, "take her out of the list; her earlier versions stay", false},
    {"remove-meter", NULL, "take out the meter of --set; she stays", false},
    SAME_PERSON_OPTION,
    REVERT_ACCOUNT_OPTION,
    OWNER_OPTION,
    {"dry-run", NULL, "show the change without storing it", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct editing {
    char owner[PARTY_SIZE];
    struct arena arena;
    struct edit_values set, was;
    struct unsigned_requests unsent;
    struct person_edit edit;
    struct meter_need need; /* only known for a removal */
};

static err read_values(struct directory_command *c, const char *option, struct arena *a,
                       struct edit_values *ret)
{
    for (size_t i = 0; given_each(c->given, option, i) != NULL; i++) {
        TRY(edit_values_add(ret, given_each(c->given, option, i), a, &c->session.why));
    }
    return err_ok();
}

static err read_options(struct directory_command *c, struct editing *x)
{
    const struct given *g = c->given;
    if (given_has(g, "remove") && (given_has(g, "new") || given_has(g, "set"))) {
        return err_fail(&c->session.why, ERR_INVALID, "--remove takes neither --new nor --set");
    }
    TRY(directory_command_check_party(c, g->arguments[1]));
    TRY(read_values(c, "set", &x->arena, &x->set));
    if (given_has(g, "remove-meter") && x->set.meter == NULL) {
        return err_fail(&c->session.why, ERR_INVALID, "--remove-meter needs --set meter=NUMBER");
    }
    TRY(read_values(c, "was", &x->arena, &x->was));
    return directory_command_owner(c, x->owner);
}

static const char *outcome_text(const struct directory_command *c, const struct editing *x)
{
    if (json_array_size(x->edit.changes) == 0 && !x->edit.changes_meter) {
        return "nothing to change";
    }
    if (given_has(c->given, "dry-run")) {
        return x->edit.matches_entry ? "this is the lost change; nothing was stored"
                                     : "nothing was stored";
    }
    if (x->edit.matches_entry) {
        return "stored; this is the lost change, so nothing needs signing";
    }
    if (x->unsent.count > 0) {
        return "sign the request, then run this again";
    }
    return x->edit.writer.sender.requests > 0 ? "stored and signed" : "stored";
}

static void report(const struct directory_command *c, const struct editing *x)
{
    const struct person_edit *e = &x->edit;
    const bool registered = e->list.registration.registered;
    if (c->given->json) {
        show_json_line(json_pack("{ss sb so* so* sO sO sI sb}", "party", e->party, "registered",
                                 registered || e->opens, "admitted",
                                 x->need.is_admitted ? json_true() : NULL, "correctable_until",
                                 meter_need_day(&x->need), "changes", e->changes, "shared",
                                 e->shared, "requests", (json_int_t)e->writer.sender.requests,
                                 "done", x->unsent.count == 0 && !given_has(c->given, "dry-run")));
        return;
    }
    show_plain_output();
    list_changes_print(e->changes);
    shared_accounts_warn(e->shared);
    printf("%s: %s\n", e->party, outcome_text(c, x));
    if (registered && list_changes_waiting(e->changes) != NULL) {
        printf("%s: see `concordat directory show %s %s`.\n", list_changes_waiting(e->changes),
               c->law.name, e->party);
    }
}

/* A refusal's JSON also says what her erasure would warn of. */
static err check_removal(struct directory_command *c, struct editing *x)
{
    const char *party = c->given->arguments[1];
    struct person her = people_blank(party);
    struct findings findings = {0};
    TRY(law_compile(&c->law));
    TRY(needed_people_check(&c->law, x->owner, &(struct people){.list = &her, .count = 1},
                            &findings));
    if (findings_report(&findings)) {
        return open_amounts_warn_if_admitted(&c->law, party, &x->need);
    }
    c->code = EXIT_USAGE;
    if (!c->given->json) {
        return err_ok();
    }
    struct meter_needs needs;
    const err e = meter_needs_read(&c->law, &needs);
    const struct meter_need need = meter_needs_of(&needs, party);
    meter_needs_done(&needs);
    TRY(e);
    show_json_line(json_pack("{ss sb so* so*}", "party", party, "needed", true, "admitted",
                             need.is_admitted ? json_true() : NULL, "correctable_until",
                             meter_need_day(&need)));
    return err_ok();
}

static err edit_and_report(struct directory_command *c, struct editing *x)
{
    const struct given *g = c->given;
    TRY(read_options(c, x));
    if (given_has(g, "remove")) {
        TRY(check_removal(c, x));
    }
    if (c->code != EXIT_DONE) {
        return err_ok();
    }
    const struct person_edit_request request = {.law = &c->law,
                                                .folder = &c->folder,
                                                .owner = x->owner,
                                                .party = g->arguments[1],
                                                .set = &x->set,
                                                .was = &x->was,
                                                .unsent = given_has(g, "out") ? &x->unsent : NULL,
                                                .same_people = given_all(g, "same-person"),
                                                .adds = given_has(g, "new"),
                                                .removes = given_has(g, "remove"),
                                                .dry_run = given_has(g, "dry-run"),
                                                .reverts_account = given_has(g, "revert-account"),
                                                .removes_meter = given_has(g, "remove-meter")};
    const err e = person_edit_run(&request, &x->edit);
    const bool valid = findings_report(&x->edit.findings);
    if (g->json && x->edit.column != NULL) {
        const char *current = x->edit.current;
        show_json_line(json_pack("{ss ss so*}", "party", x->edit.party, "column", x->edit.column,
                                 "current",
                                 current == NULL ? NULL : show_text(bytes_text(current))));
    }
    if (g->json && x->edit.needs_revert_account) {
        show_json_line(json_pack("{ss sb}", "party", x->edit.party, "needs_revert_account", true));
    }
    TRY(e);
    if (!valid) {
        c->code = EXIT_USAGE;
        return err_ok();
    }
    TRY(unsigned_write(&x->unsent, &c->session));
    report(c, x);
    return err_ok();
}

static err edit(struct directory_command *c)
{
    struct editing x = {0};
    arena_init(&x.arena, SESSION_ARENA);
    const err e = edit_and_report(c, &x);
    person_edit_done(&x.edit);
    unsigned_done(&x.unsent);
    json_decref(x.set.meter);
    json_decref(x.was.meter);
    arena_done(&x.arena);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], edit);
}

const struct command DIRECTORY_EDIT = {
    "directory edit",
    "CONTRACT PARTY",
    2,
    2,
    "Change, add or remove one person of a stored list\n\n"
    "Her other values and all other people stay as they are, so several people can edit a\n"
    "list at once. COLUMN is a heading of a people list. In a registered list the edit is\n"
    "signed, and a new or changed account waits as after `directory store`.\n\n"
    "In a member list, --set meter=NUMBER selects or adds the row of one meter, to which\n"
    "columns such as price and since then apply. This admits nobody to the community.",
    OPTIONS,
    "  concordat directory edit city.care p7k2 --set 'street=4 rue Basse' --set city=Millau\n"
    "  concordat directory edit city.care p7k2 --set name='Anne Martin' --was name='Anne Roux'\n"
    "  concordat directory edit solar.roq solar.roq.m18 --new --set name=Els\n",
    run};
