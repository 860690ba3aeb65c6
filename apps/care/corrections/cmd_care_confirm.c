/* concordat care confirm: the second officer confirms exactly the list that she has seen. */
#include "apps/care/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "apps/care/corrections/confirmation.h"
#include "apps/care/corrections/listing.h"
#include "base/scoped.h"
#include "cli/common/prompt.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "clients/core/row_fields.h"

static const struct option OPTIONS[] = {
    {"total", "AMOUNT",
     "go on without asking if this is the sum of all moves and\n"
     "all money that changes hands",
     false},
    {"checksum", "CODE",
     "and if the list has this checksum; needed unless the list only\n"
     "pays held claims as they were first proposed",
     false},
    {"kind", "KIND", "only paper, review, recalculation, correction or move", true},
    {"drop", NULL, "reject instead: drop proposals, and withdraw paper claims", false},
    {"propose", NULL,
     "as the first officer, allow all hours of the paper claims that\n"
     "have no proposal",
     false},
    {"reason", "TEXT", "with --propose: why, for the client", false},
    {"dry-run", NULL, "only list", false},
    CASEBOOK_OPTIONS,
    LISTING_OPTIONS,
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const struct {
    const char *option, *verb, *participle, *title, *blocked_title;
} ACTIONS[] = {
    [ACTION_CONFIRM] = {"", "confirm", "confirmed", "To confirm", "You cannot confirm"},
    [ACTION_DROP] = {" --drop", "drop", "dropped", "To drop", "You cannot drop"},
    [ACTION_PROPOSE] = {" --propose", "propose", "proposed", "To propose", "You cannot propose"},
};

enum { SECTIONS = 3 };

struct confirm_command {
    struct session session;
    const struct given *given;
    struct casebook book;
    struct confirmation confirmation;
    struct listing_section sections[SECTIONS];
    struct listing listing;
    int64_t expected_total;
    struct list_totals shown; /* of the list that she has seen */
    const char *command;      /* that acts on that list */
    const char *refusal;      /* why nothing is sent, or NULL */
    bool submitted;
};

static err read_options(struct confirm_command *c)
{
    const struct given *g = c->given;
    struct confirmation *x = &c->confirmation;
    struct errtext *why = &c->session.why;
    if (given_has(g, "drop") && given_has(g, "propose")) {
        return err_fail(why, ERR_INVALID, "--drop and --propose exclude each other");
    }
    if (given_has(g, "reason") && !given_has(g, "propose")) {
        return err_fail(why, ERR_INVALID, "--reason needs --propose");
    }
    if (given_has(g, "total") && !entry_money_parse(given_value(g, "total"), &c->expected_total)) {
        return err_fail(why, ERR_INVALID, "--total is an amount such as '1234.50 EUR', not '%s'",
                        given_value(g, "total"));
    }
    x->action = given_has(g, "drop") ? ACTION_DROP : ACTION_CONFIRM;
    if (given_has(g, "propose")) {
        x->action = ACTION_PROPOSE;
    }
    x->reason = given_value(g, "reason");
    x->kinds = given_has(g, "kind") ? 0 : (1U << KINDS) - 1;
    for (size_t i = 0; given_each(g, "kind", i) != NULL; i++) {
        enum entry_kind kind = 0;
        while (kind < KINDS && strcmp(entry_kind_name(kind), given_each(g, "kind", i)) != 0) {
            kind++;
        }
        if (kind == KINDS) {
            return err_fail(why, ERR_INVALID,
                            "--kind is paper, review, recalculation, correction or move, not '%s'",
                            given_each(g, "kind", i));
        }
        x->kinds |= 1U << kind;
    }
    return err_ok();
}

static err list(struct confirm_command *c)
{
    struct confirmation *x = &c->confirmation;
    const char *options = ACTIONS[x->action].option;
    TRY(confirmation_find(x));
    c->sections[0] =
        (struct listing_section){"entries", ACTIONS[x->action].title, LISTING_AMOUNTS, &x->ready};
    c->sections[1] = (struct listing_section){"blocked", ACTIONS[x->action].blocked_title,
                                              LISTING_OBSTACLES, &x->blocked};
    c->sections[2] = (struct listing_section){"unproposed", "Paper claims without a proposal",
                                              LISTING_OBSTACLES, &x->unproposed};
    c->listing = (struct listing){&c->book, c->sections, SECTIONS, NULL};
    TRY(listing_prepare(&c->listing));
    for (size_t i = 0; given_each(c->given, "kind", i) != NULL; i++) {
        options =
            arena_printf(&c->book.arena, "%s --kind %s", options, given_each(c->given, "kind", i));
    }
    c->shown = entries_totals(&x->ready);
    c->command = casebook_confirm_command(&c->book, options, &x->ready);
    if (!c->given->json) {
        listing_print(&c->listing);
    }
    return err_ok();
}

/* Whether she may have seen an earlier proposal for the claim, or an earlier attempt at it. */
static bool replaces_another(const struct entry *e)
{
    return e->proposal > 1 || strcmp(strrchr(e->claim->id, '/'), "/1") != 0;
}

/* Such a list can be checked against the sum of the forms. In any other, one claim's change could
 * make up for another's, or other days could have the same sum. */
static bool is_named_by_total(const struct entries *list)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct entry *e = list->items[i];
        if (!entry_is_review(e) || e->after < e->before || replaces_another(e)) {
            return false;
        }
    }
    return true;
}

static const char *compare_with_options(struct confirm_command *c)
{
    const char *checksum = given_value(c->given, "checksum");
    if (given_has(c->given, "total") && c->expected_total != c->shown.control) {
        return "the list has another total";
    }
    if (checksum != NULL) {
        return strcmp(checksum, c->shown.checksum) == 0 ? NULL : "the list has another checksum";
    }
    return is_named_by_total(&c->confirmation.ready)
               ? NULL
               : "a list with corrections, moves or replaced proposals needs --checksum";
}

/* The question may stay open for hours, so the list is made again after the answer. */
static err ask(struct confirm_command *c)
{
    struct confirmation *x = &c->confirmation;
    struct prompt in;
    if (c->given->json || isatty(STDIN_FILENO) != 1) {
        c->refusal = "answer on a terminal, or name the list with --total and --checksum";
        return err_ok();
    }
    prompt_init(&in, stdin, "standard input");
    SCOPED_FREE char *answer = prompt_next(
        &in, arena_printf(&c->book.arena, "Type yes to %s this list: ", ACTIONS[x->action].verb));
    const bool agrees = answer != NULL && strcmp(answer, "yes") == 0;
    prompt_done(&in);
    if (!agrees) {
        c->refusal = "the answer was not yes";
        return err_ok();
    }
    TRY(confirmation_find(x));
    if (strcmp(entries_totals(&x->ready).checksum, c->shown.checksum) != 0) {
        c->refusal = "the list has changed meanwhile; run the command again";
        c->command = NULL;
    }
    return err_ok();
}

/* A proposal books nothing, and whoever signs the file of --out sees its requests. */
static err decide(struct confirm_command *c)
{
    const struct given *g = c->given;
    const struct confirmation *x = &c->confirmation;
    const bool names_list = given_has(g, "total") || given_has(g, "checksum");
    if (x->ready.count == 0) {
        c->refusal = names_list && x->blocked.count > 0 ? "all that waits is blocked" : NULL;
    } else if (names_list) {
        c->refusal = compare_with_options(c);
    } else if (x->action != ACTION_PROPOSE && !given_has(g, "out") && !given_has(g, "dry-run")) {
        TRY(ask(c));
    }
    return err_ok();
}

static void print_consequences(struct confirm_command *c)
{
    const struct confirmation *x = &c->confirmation;
    struct arena *a = &c->book.arena;
    for (size_t i = 0; i < x->overpaid.count; i++) {
        const struct entry *e = x->overpaid.items[i];
        printf("overpaid: %s to %s for claim %s\n", entry_money(a, e->overpaid),
               e->claim->caregiver, e->claim->id);
    }
    if (x->overpaid.count > 0) {
        puts("If that transfer is ordered and the bank does not have it yet, the payer's "
             "`concordat bank "
             "withdraw` and a new export leave out the excess, and nothing is to be asked back.");
        puts("To ask that back, an officer sends `propose` to the recovery contract, with the "
             "claim as `matter`.");
    }
    for (size_t i = 0; i < x->ready.count; i++) {
        const struct entry *e = x->ready.items[i];
        if (entry_needs_recalculation(e)) {
            printf("not booked yet: %s less for claim %s; a recalculation must follow\n",
                   entry_money(a, -entry_budget_difference(e)), entry_one_line(a, e->claim->id));
        }
    }
    if (x->action == ACTION_PROPOSE && x->ready.count > 0) {
        printf("A second officer confirms with `concordat care confirm %s --kind paper`.\n",
               c->book.law->name);
    }
    if (x->recalculation_due) {
        printf("More may change now: run `concordat care recalculate %s`.\n", c->book.law->name);
    }
}

static void print_result(struct confirm_command *c)
{
    const struct confirmation *x = &c->confirmation;
    struct arena *a = &c->book.arena;
    if (x->ready.count + x->rejected.count == 0) {
        printf("nothing to %s\n", ACTIONS[x->action].verb);
    } else if (c->submitted) {
        const struct listing_section rejected = {"rejected", "Rejected by the ledger",
                                                 LISTING_OBSTACLES, &x->rejected};
        listing_print(&(struct listing){&c->book, &rejected, 1, c->listing.names});
        printf("%s: %zu, for a total of %s\n", ACTIONS[x->action].participle, x->ready.count,
               entry_money(a, entries_totals(&x->ready).control));
        print_consequences(c);
    } else if (c->command != NULL) {
        printf("Nothing was recorded. To %s exactly this list:\n  %s\n", ACTIONS[x->action].verb,
               c->command);
    }
}

static void print_json(struct confirm_command *c)
{
    const struct confirmation *x = &c->confirmation;
    json_t *json = listing_json(&c->listing);
    json_object_update_new(json,
                           json_pack("{sb ss ss ss* so so sb}", "dry_run", !c->submitted, "total",
                                     entry_money(&c->book.arena, c->shown.control), "checksum",
                                     c->shown.checksum, "command", c->command, "rejected",
                                     listing_entries_json(&c->listing, &x->rejected), "overpaid",
                                     listing_entries_json(&c->listing, &x->overpaid),
                                     "recalculation_due", x->recalculation_due));
    show_json_line(json);
}

static err confirm(struct confirm_command *c)
{
    TRY(read_options(c));
    TRY(casebook_open(&c->session, &c->book));
    TRY(scheme_require_current(&c->book.scheme));
    TRY(list(c));
    TRY(decide(c));
    const bool sends = c->refusal == NULL && !given_has(c->given, "dry-run");
    TRY(sends ? confirmation_submit(&c->confirmation)
              : unsigned_write(&(struct unsigned_requests){0}, &c->session));
    c->submitted = sends && !given_has(c->given, "out");
    if (c->given->json) {
        print_json(c);
    } else {
        print_result(c);
    }
    return err_ok();
}

/* Other obstacles only say that somebody else confirms, or that it is too early. */
static bool leaves_out_stale(const struct confirm_command *c)
{
    const struct entries *blocked = &c->confirmation.blocked;
    for (size_t i = 0; i < blocked->count && c->submitted; i++) {
        const enum obstacle obstacle = blocked->items[i]->obstacle;
        if (obstacle == OBSTACLE_STALE || obstacle == OBSTACLE_STALE_CORRECTION ||
            obstacle == OBSTACLE_STALE_REVIEW) {
            return true;
        }
    }
    return false;
}

static int run(const struct given *g)
{
    struct confirm_command c = {.given = g};
    int code = session_open(g, &c.session);
    if (code != EXIT_DONE) {
        return code;
    }
    c.confirmation.book = &c.book;
    const err e = confirm(&c);
    code = c.confirmation.rejected.count > 0 || leaves_out_stale(&c) ? EXIT_REFUSED : EXIT_DONE;
    if (!failed(e) && c.refusal != NULL) {
        (void)fflush(stdout);
        code = complain(EXIT_REFUSED, "nothing was recorded: %s", c.refusal);
    }
    listing_done(&c.listing);
    confirmation_done(&c.confirmation);
    casebook_done(&c.book);
    return session_finish(&c.session, e, code);
}

const struct command CARE_CONFIRM = {
    "care confirm",
    "CONTRACT",
    1,
    1,
    "Confirm claims, corrections and moves as the second officer\n\n"
    "It lists what waits for this officer, and what she may not confirm and why. On a\n"
    "terminal it then asks. Otherwise --total and --checksum name the list, as an\n"
    "earlier run or the first officer's command has printed them. If the list differs,\n"
    "nothing is recorded and the exit code is 1.\n\n"
    "A proposal whose facts have changed since it was made is left out, with exit\n"
    "code 1. The command reports what has become overpaid, and is safe to repeat.",
    OPTIONS,
    "  concordat care confirm rijnstad.pgb\n"
    "  concordat care confirm rijnstad.pgb --kind paper --total '1234.50 EUR'\n"
    "  concordat care confirm rijnstad.pgb --total '80.00 EUR' --checksum 5e0c41a97b32\n"
    "  concordat care confirm rijnstad.pgb --claim A/1/1 --drop\n",
    run};
