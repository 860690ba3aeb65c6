/* concordat bank list-waiting: the bank's balance, the lines that wait, and the rejected orders
 * that are not settled. It changes nothing. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/bank/export/bank_lowered.h"
#include "apps/common/bank/export/bank_unsettled.h"
#include "apps/common/bank/statements/bank_excess.h"
#include "apps/common/bank/statements/bank_waiting.h"
#include "apps/common/bank/tables/bank_options.h"
#include "apps/formats/bank/returns.h"
#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION,
    {"no-holds", NULL, "do not say who is on hold; this needs no people list", false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const char *next_step(const json_t *rejection)
{
    const char *state = json_get_text(rejection, "state");
    if (strcmp(state, "open") == 0) {
        return "the order is still open; the party that orders withdraws it with `bank import`";
    }
    if (strcmp(state, "booked") == 0) {
        return "it is booked; import the statement on which the bank takes it back";
    }
    if (strcmp(state, "ordered") == 0) {
        return "it is ordered again";
    }
    const char *code = json_get_text_or_null(rejection, "return_code");
    if (json_get_bool(rejection, "held")) {
        return code == NULL || sepa_hold_of(code) == SEPA_HOLD_MANDATE
                   ? "on hold; store a new mandate, or get her consent and export with --release"
                   : "on hold; store a new account or mandate, or export with --release";
    }
    const json_t *obstacle = json_object_get(rejection, "obstacle");
    return obstacle != NULL ? json_get_text(obstacle, "why") : "it is due again";
}

static void print_rejection(const json_t *one)
{
    const char *code = json_get_text(one, "return_code");
    const char *meaning = return_code_meaning(code);
    printf("%s %16s  REJECTED    %s, %s, reason %s%s%s\n    %s\n", json_get_text(one, "due"),
           json_get_text(one, "open"), json_get_text(one, "order"), json_get_text(one, "who"),
           code[0] == '\0' ? "unknown" : code, meaning == NULL ? "" : ": ",
           meaning == NULL ? "" : meaning, next_step(one));
}

static void print_stopped(const json_t *stopped)
{
    JSON_EACH (one, stopped) {
        printf("%10s %16s  STOPPED     claim %s\n"
               "    a review has found this too much; it waits until officers correct the claim\n",
               "", json_get_text(one, "amount"), json_get_text(one, "claim"));
    }
}

static void print_lowered(const struct bank_tables *b, const json_t *lowered)
{
    JSON_EACH (one, lowered) {
        const char *owed = json_get_text(one, "owed");
        printf("%s %16s  TOO HIGH    %s, %s, %s%s\n"
               "    unless the bank has the file and cannot stop it: concordat bank withdraw %s %s "
               "%s\n",
               json_get_text(one, "due"), json_get_text(one, "amount"), json_get_text(one, "order"),
               json_get_text(one, "who"),
               owed[0] == '\0' ? "whose claim was lowered" : "who is now owed ", owed, b->law.name,
               json_get_text(one, "batch"), json_get_text(one, "who"));
    }
}

static void print_report(struct bank_tables *b, const json_t *entries, const json_t *rejections,
                         const json_t *excess)
{
    JSON_EACH (one, excess) {
        printf("%s %16s  TOO HIGH    %s, %s, who now owes %s\n"
               "    unless the bank has the file and cannot stop it: concordat bank withdraw %s\n",
               json_get_text(one, "due"), json_get_text(one, "amount"), json_get_text(one, "order"),
               json_get_text(one, "who"), json_get_text(one, "owed"),
               bank_excess_withdrawal(b, one));
    }
    bank_waiting_print(entries, "WAITING", &b->arena);
    for (size_t i = 0; i < json_array_size(rejections); i++) {
        print_rejection(json_array_get(rejections, i));
    }
    printf("%zu waiting, %zu rejected or returned and not settled\n", json_array_size(entries),
           json_array_size(rejections));
}

/* A payment of the failed order's own day does not count against it, but her debt shows it. */
static void drop_paid(json_t *rejections, const json_t *excess)
{
    JSON_EACH (order, excess) {
        int64_t owed = 0;
        if (!bank_tables_cents(json_object_get(order, "owed"), &owed) || owed > 0) {
            continue;
        }
        for (size_t i = json_array_size(rejections); i-- > 0;) {
            const json_t *one = json_array_get(rejections, i);
            if (strcmp(json_get_text(one, "who"), json_get_text(order, "who")) == 0 &&
                strcmp(json_get_text(one, "way"), "collect") == 0 &&
                strcmp(json_get_text(one, "state"), "ordered") == 0) {
                json_array_remove(rejections, i);
            }
        }
    }
}

/* Names and texts are only for the party that books. */
static err list_lines(struct bank_tables *b, json_t *entries, json_t *accounts)
{
    SCOPED(bank_waiting) waiting = {0};
    const err e = bank_waiting_read(&waiting, b);
    if (failed(e)) {
        return err_is(e, ERR_DENIED) ? err_ok() : e;
    }
    json_auto_t *balances =
        bank_lines_balances(&waiting.lines, b, b->own == NULL ? NULL : b->own->iban);
    json_auto_t *list =
        bank_tables_may_sign(b, "bank_paid") ? bank_waiting_list(&waiting, b) : NULL;
    json_array_extend(accounts, balances);
    json_array_extend(entries, list);
    return err_ok();
}

static err list_orders(struct bank_tables *b, json_t *rejections, json_t *lowered,
                       json_t **ret_excess)
{
    const struct rules_time now = rules_time_of_ns(clock_system().wall_ns(NULL));
    int32_t today = 0;
    (void)rules_day_in_zone(now, "Europe/Berlin", &today); /* TARGET's clock */
    bank_window_set(b, today - BANK_WINDOW_DAYS);
    const err e = bank_tables_read_bookings(b);
    TRY(err_is(e, ERR_DENIED) ? err_ok() : e); /* another party may book the statements */
    TRY(bank_unsettled_list(b, today, rejections));
    *ret_excess = bank_excess_list(b, today);
    drop_paid(rejections, *ret_excess);
    json_auto_t *transfers = bank_excess_list_transfers(b, today);
    json_array_extend(lowered, transfers);
    return err_ok();
}

static int run(const struct given *g)
{
    struct bank_tables b;
    struct bank_settings settings = bank_options_settings(g);
    settings.needs_people = !given_has(g, "no-holds");
    const int code = bank_options_open(g, settings, &b);
    if (code != EXIT_DONE) {
        return code;
    }
    json_auto_t *entries = json_array();
    json_auto_t *rejections = json_array();
    json_auto_t *excess = NULL;
    json_auto_t *stopped = json_array();
    json_auto_t *lowered = json_array();
    json_auto_t *accounts = json_array();
    err e = list_orders(&b, rejections, lowered, &excess);
    e = failed(e) ? e : list_lines(&b, entries, accounts);
    e = failed(e) ? e : bank_lowered_list_stopped(&b, stopped);
    if (!failed(e) && failed(bank_lowered_list_ordered(&b, NULL, lowered))) {
        report_warning("could not check the transfers for lowered claims: %s", b.session.why.text);
    }
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{s:O,s:O,s:O,s:O,s:O,s:O}", "accounts", accounts, "entries",
                                 entries, "rejections", rejections, "excess_orders", excess,
                                 "stopped", stopped, "lowered_orders", lowered));
    } else if (!failed(e)) {
        print_stopped(stopped);
        print_lowered(&b, lowered);
        print_report(&b, entries, rejections, excess);
        bank_lines_print_balances(accounts);
    }
    return bank_tables_close(&b, e, EXIT_DONE);
}

const struct command BANK_LIST_WAITING = {
    "bank list-waiting",
    "CONTRACT",
    1,
    1,
    "List waiting lines, balances and unsettled rejections\n\n"
    "Each line that is not assigned is listed with its payer and a suggestion; decide\n"
    "on it with `bank import`. The bank's latest balance stands beside the ledger's.\n\n"
    "An order that the bank rejected or returned in the last 14 months is listed until\n"
    "its amount is paid, written off or no longer due. So is a coming order that\n"
    "moves more than is now owed, and what a review has stopped of a care claim.\n"
    "Nothing is changed.",
    OPTIONS,
    "  concordat bank list-waiting solar.roq\n"
    "  concordat bank list-waiting city.tax --no-holds --json\n",
    run};
