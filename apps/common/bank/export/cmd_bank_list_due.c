/* concordat bank list-due: what the next export would order, and for which day. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/bank/export/bank_export.h"
#include "apps/common/bank/export/bank_proposal.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_options.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    BANK_PEOPLE_OPTIONS,
    {"with", "CONTRACT", "also check its holds and list; default: all with the same signer", true},
    {"max-bills", "N", "for a tax contract with more bills, show only the days", false},
    {"without-list", NULL, "need no people list, and leave nobody out for her account", false},
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void print_proposal(const char *way, const json_t *one)
{
    const json_int_t left = json_get_int(one, "left");
    const json_int_t orders = json_get_int(one, "orders");
    printf("%s on %s", way, json_get_text_or_null(one, "due"));
    if (json_get_text_or_null(one, "announced") != NULL) {
        printf(" (announced: %s)", json_get_text_or_null(one, "announced"));
    }
    if (json_get_text_or_null(one, "sum") != NULL) {
        printf(": %s in %lld order%s", json_get_text_or_null(one, "sum"), orders,
               orders == 1 ? "" : "s");
    }
    if (json_get_bool(one, "has_orders")) {
        printf(": at least one order");
    }
    if (left > 0) {
        printf("; %lld not ordered, over %s", left, json_get_text_or_null(one, "left_sum"));
    }
    if (json_get_text_or_null(one, "later_sum") != NULL) {
        printf("; %s is announced for later days", json_get_text_or_null(one, "later_sum"));
    }
    printf("\n");
}

/* `related` may be NULL. */
static void report(json_t *proposals, json_t *related, bool json)
{
    if (json) {
        json_t *all = json_pack("{s:O*}", "related", related);
        json_object_update(all, proposals);
        show_json_line(all);
        return;
    }
    for (void *at = json_object_iter(proposals); at != NULL;
         at = json_object_iter_next(proposals, at)) {
        print_proposal(json_object_iter_key(at), json_object_iter_value(at));
    }
}

static err propose(struct bank_tables *b, const struct given *g, bool is_large)
{
    const int32_t today = bank_today();
    const struct bank_export_options options = {.with = given_all(g, "with"),
                                                .due = today,
                                                .today = today,
                                                .proposes = true,
                                                .is_large = is_large,
                                                .without_list =
                                                    is_large || given_has(g, "without-list"),
                                                .dry = true,
                                                .json = g->json};
    struct bank_export_report found;
    if (!options.without_list) {
        TRY(bank_tables_load_people(b));
    }
    const err e = bank_export_run(b, &options, &found);
    if (!failed(e)) {
        report(found.proposals, options.without_list ? NULL : found.related, g->json);
    }
    bank_export_report_done(&found);
    return e;
}

static int run(const struct given *g)
{
    struct bank_tables b;
    uint64_t bills_max = 0;
    if (!given_number(g, "max-bills", 0, UINT32_MAX, &bills_max)) {
        return EXIT_USAGE;
    }
    struct bank_settings settings = bank_options_settings(g);
    settings.for_orders = true;
    const int code = bank_options_open(g, settings, &b);
    if (code != EXIT_DONE) {
        return code;
    }
    bool is_large = false;
    err e = given_has(g, "max-bills") ? bank_proposal_is_large(&b, bills_max, &is_large) : err_ok();
    e = failed(e) ? e : propose(&b, g, is_large);
    return bank_tables_close(&b, e, EXIT_DONE);
}

const struct command BANK_LIST_DUE = {
    "bank list-due",
    "CONTRACT",
    1,
    1,
    "Show what the next export would order, and for which day\n\n"
    "The day is the first that the invoices or notices have announced, if a bank can\n"
    "still meet it. The amounts are those of `bank export` with that day as\n"
    "--due. Nothing is recorded or written.",
    OPTIONS,
    "  concordat bank list-due solar.roq\n",
    run};
