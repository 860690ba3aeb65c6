/* concordat bank list-waiting: the entries that are not booked, and the rejected orders that are
 * not settled. It changes nothing. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/bank/bank_options.h"
#include "apps/common/bank/bank_report.h"
#include "apps/common/bank/bank_unsettled.h"
#include "base/clock.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"

static const struct option OPTIONS[] = {
    BANK_LIST_OPTIONS,
    {"no-holds", NULL, "do not say who is on hold; this needs no people list", false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const char *field(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

static const char *next_step(const json_t *rejection)
{
    const char *state = field(rejection, "state");
    if (strcmp(state, "open") == 0) {
        return "the order is still open; the party that orders withdraws it with `bank import`";
    }
    if (strcmp(state, "booked") == 0) {
        return "it is booked; import the statement on which the bank takes it back";
    }
    if (strcmp(state, "ordered") == 0) {
        return "it is ordered again";
    }
    if (json_is_true(json_object_get(rejection, "held"))) {
        return "on hold; store a new account or mandate, or export with --release";
    }
    const json_t *obstacle = json_object_get(rejection, "obstacle");
    return obstacle != NULL ? field(obstacle, "why") : "it is due again";
}

static void print_rejection(const json_t *one)
{
    const char *code = field(one, "return_code");
    const char *meaning = sepa_final_return(code);
    printf("%s %16s  REJECTED    %s, %s, reason %s%s%s\n    %s\n", field(one, "due"),
           field(one, "open"), field(one, "order"), field(one, "who"),
           code[0] == '\0' ? "unknown" : code, meaning == NULL ? "" : ": ",
           meaning == NULL ? "" : meaning, next_step(one));
}

static void print_report(const json_t *entries, const json_t *rejections)
{
    bank_report_print_unbooked(entries, "NOT BOOKED");
    for (size_t i = 0; i < json_array_size(rejections); i++) {
        print_rejection(json_array_get(rejections, i));
    }
    printf("%zu not booked, %zu rejected or returned and not settled\n", json_array_size(entries),
           json_array_size(rejections));
}

static err list_waiting(struct bank_tables *b, json_t *entries, json_t *rejections)
{
    const struct rules_time now = rules_time_of_ns(clock_system().wall_ns(NULL));
    int32_t today = 0;
    (void)rules_day_in_zone(now, "Europe/Berlin", &today); /* TARGET's clock */
    TRY(bank_window_set(b, today - BANK_WINDOW_DAYS));
    const err e = bank_tables_read_bookings(b);
    TRY(err_is(e, ERR_DENIED) ? err_ok() : e); /* another party may book the statements */
    TRY(bank_tables_may_sign(b, "bank_paid") ? bank_kept_list(b, entries) : err_ok());
    return bank_unsettled_list(b, today, rejections);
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
    json_t *entries = json_array();
    json_t *rejections = json_array();
    const err e = list_waiting(&b, entries, rejections);
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{s:O,s:O}", "entries", entries, "rejections", rejections));
    } else if (!failed(e)) {
        print_report(entries, rejections);
    }
    json_decref(entries);
    json_decref(rejections);
    return bank_tables_close(&b, e, EXIT_DONE);
}

const struct command BANK_LIST_WAITING = {
    "bank list-waiting",
    "CONTRACT",
    1,
    1,
    "List unbooked entries and unsettled rejections\n\n"
    "The entries are those that imports have kept; decide on them with `bank import`.\n"
    "An order that the bank rejected or returned in the last 14 months is listed until\n"
    "its amount is paid, written off or no longer due. Nothing is changed.",
    OPTIONS,
    "  concordat bank list-waiting solar.roq\n"
    "  concordat bank list-waiting city.tax --no-holds --json\n",
    run};
