/* concordat bank export: what is due becomes orders, and orders become files. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "apps/common/bank/export/bank_export.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_options.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { TRANSFERRING_NAMED_MAX = 10 };

const struct option BANK_EXPORT_OPTIONS[] = {
    BANK_PEOPLE_OPTIONS,
    {"due", "DAY",
     "execution date; a bank holiday or weekend moves it to the next\n"
     "business day",
     false},
    {"out", "DIR", "output directory; default: the current directory", false},
    {"only", "collect|pay", "export only direct debits or only transfers", false},
    {"except", "WHO", "create no order for this party", true},
    {"release", "WHO", "order for this party despite a hold, a lost file or a lapsed mandate",
     true},
    {"with", "CONTRACT", "also check its holds and list; default: all with the same signer", true},
    {"orders-only", NULL, "record the orders, but write no file yet", false},
    {"batch", "BATCH", "order nothing; write only this batch's file. Replaces --due", false},
    {"reprint", NULL, "order nothing; copy the executed files of --due from the archive", false},
    {"text", "TEXT", "remittance text on bank statements; default: the contract's name", false},
    {"edition", "2019|2009",
     "2019, the default: pain.008.001.08 and pain.001.001.09;\n"
     "2009: pain.008.001.02 and pain.001.001.03",
     false},
    {"dry-run", NULL, "show the orders without recording or writing anything", false},
    UNSIGNED_OPTION("unsigned"),
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* ---- options ---- */

/* The first such option, or NULL. */
static const char *selects_orders(const struct given *g)
{
    static const char *const NAMES[] = {"due",     "only",    "except",     "release",
                                        "reprint", "dry-run", "orders-only"};
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        if (given_has(g, NAMES[i])) {
            return NAMES[i];
        }
    }
    return NULL;
}

static bool take_options(const struct given *g, struct bank_export_options *x)
{
    const char *due = given_value(g, "due");
    const char *only = given_value(g, "only");
    const char *edition = given_value(g, "edition");
    *x = (struct bank_export_options){.except = given_all(g, "except"),
                                      .release = given_all(g, "release"),
                                      .with = given_all(g, "with"),
                                      .reprint = given_has(g, "reprint"),
                                      .batch = given_value(g, "batch"),
                                      .orders_only = given_has(g, "orders-only"),
                                      .has_edition = edition != NULL,
                                      .today = bank_today(),
                                      .only = only,
                                      .text = given_value(g, "text"),
                                      .json = g->json};
    x->dry = given_has(g, "dry-run") || given_has(g, "unsigned");
    x->writes = !x->dry || given_has(g, "unsigned");
    x->folder = given_has(g, "out") ? given_value(g, "out") : ".";
    x->edition = edition != NULL && strcmp(edition, "2009") == 0 ? PAIN_2009 : PAIN_2019;
    x->due = x->today;
    if (x->batch != NULL && selects_orders(g) != NULL) {
        complain(EXIT_USAGE,
                 "--batch only writes a file; omit --%s, or give --due DAY in place of --batch",
                 selects_orders(g));
    } else if (x->batch == NULL && (due == NULL || !rules_day_parse(bytes_text(due), &x->due))) {
        complain(EXIT_USAGE, "when shall the money move? Give --due DAY, as 2026-08-17");
    } else if (x->due > x->today + BANK_AHEAD_DAYS_MAX) {
        complain(EXIT_USAGE, "--due %s: more than a year ahead", due);
    } else if (x->reprint && x->orders_only) {
        complain(EXIT_USAGE, "--reprint orders nothing; omit --orders-only");
    } else if (x->reprint && x->dry) {
        complain(EXIT_USAGE, "--reprint records nothing; omit --dry-run and --unsigned");
    } else if (only != NULL && strcmp(only, "collect") != 0 && strcmp(only, "pay") != 0) {
        complain(EXIT_USAGE, "--only %s: collect or pay is expected", only);
    } else if (edition != NULL && x->edition != PAIN_2009 && strcmp(edition, "2019") != 0) {
        complain(EXIT_USAGE, "--edition %s: 2019 or 2009 is expected", edition);
    } else {
        x->due = sepa_business_day(x->due);
        return true;
    }
    return false;
}

/* ---- the report ---- */

static void print_batch(const json_t *batch, const char *name, const char *remark)
{
    size_t count = json_array_size(json_object_get(batch, "orders"));
    printf("%s: %zu %s%s over %s, due %s%s\n", name, count,
           strcmp(json_get_text(batch, "way"), "pay") == 0 ? "transfer" : "direct debit",
           count == 1 ? "" : "s", json_get_text(batch, "sum"), json_get_text(batch, "due"), remark);
}

static void print_order(const json_t *order)
{
    const json_t *shared = json_object_get(order, "shared_with");
    printf("  %-24s %16s  %-27s  %s\n", json_get_text(order, "who"), json_get_text(order, "amount"),
           json_get_text(order, "name"), json_get_text(order, "iban"));
    if (json_object_get(order, "previous_iban") != NULL) {
        printf("    changed account; it was %s\n", json_get_text(order, "previous_iban"));
    }
    if (json_object_get(order, "current_iban") != NULL) {
        printf("    former account; the list now has %s\n", json_get_text(order, "current_iban"));
    }
    for (size_t i = 0; i < json_array_size(shared); i++) {
        printf("    same account as %s\n", json_string_value(json_array_get(shared, i)));
    }
}

static const char *remark_on_open(const json_t *batch)
{
    if (json_object_get(batch, "blocked") != NULL) {
        return "; ordered, but its file cannot be written";
    }
    return json_get_bool(batch, "new") ? "; ordered; --batch writes its file"
                                       : "; ordered before, and on no statement yet";
}

static bool pays_by_transfer(const json_t *left)
{
    const char *cause = json_get_text(left, "cause");
    return strcmp(json_get_text(left, "way"), "collect") == 0 &&
           (strcmp(cause, "no_iban") == 0 || strcmp(cause, "no_mandate") == 0);
}

/* Thousands of payers without a mandate would bury the few that need action. Scripts may read
 * these lines, so only a terminal gets their sum instead. */
static void print_left(struct bank_tables *b, const json_t *left)
{
    size_t count = 0;
    int64_t sum = 0;
    JSON_EACH (one, left) {
        int64_t cents = 0;
        if (pays_by_transfer(one) && bank_tables_cents(json_object_get(one, "amount"), &cents)) {
            count++;
            sum += cents;
        }
    }
    const bool sums_up = count > TRANSFERRING_NAMED_MAX && isatty(STDOUT_FILENO) == 1;
    JSON_EACH (one, left) {
        if (!sums_up || !pays_by_transfer(one)) {
            printf("not ordered: %s %s %s: %s\n", json_get_text(one, "who"),
                   strcmp(json_get_text(one, "way"), "pay") == 0 ? "is owed" : "owes",
                   json_get_text(one, "amount"), json_get_text(one, "why"));
        }
    }
    if (sums_up) {
        printf("not ordered: %zu debts over %s have no IBAN or mandate in the list, and are paid "
               "by transfer; --json lists them\n",
               count, bank_tables_amount(b, sum));
    }
}

static void print_report(struct bank_tables *b, const struct bank_export_report *x, bool dry)
{
    bool has_ordered = false;
    size_t i;
    size_t k;
    json_t *one;
    json_t *order;
    json_array_foreach(x->batches, i, one)
    {
        bool fresh =
            json_get_bool(one, "new") && strcmp(json_get_text(one, "source"), "archive") != 0;
        print_batch(one, json_get_text(one, dry && fresh ? "batch" : "file"),
                    fresh ? "" : "; ordered before: send it only if the bank does not have it");
        json_array_foreach(json_object_get(one, "orders"), k, order)
        {
            print_order(order);
        }
    }
    json_array_foreach(x->set_off, i, one)
    {
        if (json_object_get(one, "payer") != NULL) {
            printf("set off: %s of the credit of %s, against her bill %s\n",
                   json_get_text(one, "amount"), json_get_text(one, "payer"),
                   json_get_text(one, "who"));
            continue;
        }
        printf("set off: %s of the credit of %s, against her debts%s%s\n",
               json_get_text(one, "amount"), json_get_text(one, "who"),
               json_object_get(one, "contract") != NULL ? " in " : "",
               json_get_text(one, "contract"));
    }
    print_left(b, x->left);
    json_array_foreach(x->open, i, one)
    {
        print_batch(one, json_get_text(one, "batch"), remark_on_open(one));
        has_ordered |= json_get_bool(one, "new");
    }
    for (i = 0; i < json_array_size(x->copies); i++) {
        printf("%s: already executed; do not upload it\n",
               json_string_value(json_array_get(x->copies, i)));
    }
    const bool has_files = json_array_size(x->batches) + json_array_size(x->copies) > 0;
    if (!has_files && !has_ordered) {
        printf("nothing to order\n");
    }
    if (dry && (has_files || json_array_size(x->set_off) > 0)) {
        printf("nothing was recorded\n");
    }
}

int bank_export_command(const struct given *g,
                        err (*find_outdated)(struct law *law, struct bank_outdated *ret))
{
    struct bank_export_options options;
    struct bank_export_report report;
    struct bank_tables tables;
    if (!take_options(g, &options)) {
        return EXIT_USAGE;
    }
    options.find_outdated = find_outdated;
    struct bank_settings settings = bank_options_settings(g);
    settings.records = options.batch == NULL && !options.reprint;
    settings.needs_people = true;
    settings.for_orders = true;
    settings.keeps_version = options.writes;
    int code = bank_options_open(g, settings, &tables);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = bank_export_run(&tables, &options, &report);
    const struct bank_tables_batch *named =
        options.batch == NULL ? NULL : bank_tables_batch(&tables, options.batch);
    if (named != NULL) {
        options.due = named->due;
    }
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{s:s,s:b,s:O,s:O,s:O,s:O*,s:O*,s:s,s:s*,s:O,s:O,s:O}", "due",
                                 bank_tables_day(&tables, options.due), "dry_run", options.dry,
                                 "batches", report.batches, "left", report.left, "open",
                                 report.open, "uncovered", report.uncovered, "recovery",
                                 report.recovery, "account", tables.own->iban, "previous_account",
                                 report.previous_account, "related", report.related, "copies",
                                 report.copies, "set_off", report.set_off));
    } else if (!failed(e)) {
        print_report(&tables, &report, options.dry);
    }
    code = report.code;
    bank_export_report_done(&report);
    return bank_tables_close(&tables, e, code);
}
