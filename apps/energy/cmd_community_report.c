/* concordat community report: journal, VAT totals and open amounts for a range of days. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/common/letters/document_output.h"
#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/stale_periods.h"
#include "apps/energy/books/books_fetch.h"
#include "apps/energy/books/books_json.h"
#include "apps/energy/books/books_tables.h"
#include "apps/formats/text/csv.h"
#include "apps/formats/text/day_text.h"
#include "apps/formats/text/xlsx.h"
#include "cli/common/i18n.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum { FILE_BYTES_MAX = 1 << 30 };

static const struct option OPTIONS[] = {
    {"from", "DAY", "first day, instead of a PERIOD; default: the beginning", false},
    {"to", "DAY", "last day, instead of a PERIOD; default: today", false},
    {"out", "DIR", "write the tables to this directory, as CSV and as one workbook", false},
    {"journal", "FILE", "write the double-entry journal (CSV)", false},
    {"account", "NAME=NUMBER", "number of a journal account, such as sales=4000", true},
    {"summary", NULL, "with --json: leave out the entries", false},
    {"lang", "LANGUAGE", "language of the files: en, fr, nl or de; default: LANG", false},
    DIRECTORY_OPTION,
    ISSUING_LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct bookkeeping {
    const struct given *given;
    struct books_range range; /* `last` is NO_DAY until today is known */
    const char *period;       /* NULL if days were given */
    struct journal_chart chart;
    struct arena arena;
    struct locale locale;
    struct law law;
    struct folder folder;
    struct issuer_list list;
    struct buf content;
    json_t *files;
};

/* ---- options ---- */

static err parse_day(const struct given *g, const char *name, int32_t *day, struct errtext *reterr)
{
    const char *text = given_value(g, name);
    if (text != NULL && civil_day_parse(bytes_text(text), day) != NUM_OK) {
        return err_fail(reterr, ERR_INVALID, "--%s %s: expected a date such as 2026-07-01", name,
                        text);
    }
    return err_ok();
}

static err parse_options(struct bookkeeping *k, struct errtext *reterr)
{
    const struct given *g = k->given;
    for (size_t i = 0; given_each(g, "account", i) != NULL; i++) {
        TRY(journal_chart_set(&k->chart, given_each(g, "account", i), k->locale.arena, reterr));
    }
    if (!reader_language(given_value(g, "lang"), &k->locale.language)) {
        return err_fail(reterr, ERR_INVALID, "--lang is en, fr, nl or de");
    }
    if (g->argument_count == 1) {
        TRY(parse_day(g, "from", &k->range.first, reterr));
        return parse_day(g, "to", &k->range.last, reterr);
    }
    if (given_has(g, "from") || given_has(g, "to")) {
        return err_fail(reterr, ERR_INVALID, "give either a period, or --from and --to");
    }
    return books_parse_period(g->arguments[1], k->locale.arena, &k->range, &k->period, reterr);
}

/* ---- files ---- */

static err save(struct bookkeeping *k, const char *path)
{
    TRY(output_save(path, &k->content, k->list.found ? k->list.path : NULL, &k->law.session->why));
    json_array_append_new(k->files, show_text(bytes_text(path)));
    return err_ok();
}

static err write_folder(struct bookkeeping *k, const char *folder, const struct sheet *sheets,
                        size_t count)
{
    static const char *const NAMES[BOOKS_SHEETS] = {[BOOKS_JOURNAL] = "journal",
                                                    [BOOKS_VAT] = "vat",
                                                    [BOOKS_OPEN_AMOUNTS] = "open-amounts",
                                                    [BOOKS_ACCOUNTS] = "accounts",
                                                    [BOOKS_PRODUCERS] = "producers"};
    struct arena *a = k->locale.arena;
    struct errtext *why = &k->law.session->why;
    const char *range = k->period;
    if (range == NULL) {
        range = arena_printf(
            a, "%s-to-%s",
            k->range.first == NO_DAY ? "start" : day_to_text(k->locale.arena, k->range.first),
            day_to_text(k->locale.arena, k->range.last));
    }
    TRY(output_make_folder(folder, why));
    for (size_t i = 0; i < count; i++) {
        csv_put(&k->locale, &sheets[i], &k->content);
        TRY(save(k, arena_printf(a, "%s/books-%s-%s.csv", folder, range, NAMES[i])));
    }
    TRY(xlsx_put(&k->locale, sheets, count, &k->content, why));
    return save(k, arena_printf(a, "%s/books-%s.xlsx", folder, range));
}

static err write_files(struct bookkeeping *k, const struct books_report *r)
{
    const char *folder = given_value(k->given, "out");
    const char *journal = given_value(k->given, "journal");
    struct sheet sheets[BOOKS_SHEETS];
    if (folder == NULL && journal == NULL) {
        return err_ok();
    }
    const size_t count = books_tables_make(r, &k->chart, &k->locale, sheets);
    if (folder != NULL) {
        TRY(write_folder(k, folder, sheets, count));
    }
    if (journal != NULL) {
        csv_put(&k->locale, &sheets[BOOKS_JOURNAL], &k->content);
        TRY(save(k, journal));
    }
    return err_ok();
}

/* ---- the command ---- */

static void print_report(struct bookkeeping *k, const struct books_report *r, const struct books *b)
{
    if (k->given->json) {
        json_t *all =
            json_pack("{ss so so sO}", "contract", k->law.name, "today", books_json_day(b->today),
                      "closed_through", books_json_day(b->closed_through), "files", k->files);
        json_object_update_new(all, books_json_summary(r, &k->chart, &k->locale));
        if (!given_has(k->given, "summary")) {
            json_object_set_new(all, "entries", books_json_entries(r, &k->chart, &k->locale));
        }
        show_json_line(all);
        return;
    }
    show_plain_output();
    printf("%s, from %s to %s: %zu entr%s, in EUR\n", k->law.name,
           r->range.first == NO_DAY ? "the beginning"
                                    : day_to_text(k->locale.arena, r->range.first),
           day_to_text(k->locale.arena, r->range.last), r->entries.count,
           r->entries.count == 1 ? "y" : "ies");
    if (b->closed_through == NO_DAY) {
        printf("no day is closed, so these figures can still change\n");
    } else {
        printf("closed through %s%s\n", day_to_text(k->locale.arena, b->closed_through),
               r->range.last > b->closed_through ? "; later days can still change" : "");
    }
    books_tables_print(r, &k->chart, k->locale.arena);
    printf("\nthe books agree with the ledger's accounts\n");
    for (size_t i = 0; i < json_array_size(k->files); i++) {
        printf("written: %s\n", json_string_value(json_array_get(k->files, i)));
    }
}

static err report(struct bookkeeping *k)
{
    const struct bill_options options = {.local = given_has(k->given, "local")};
    const struct books_query query = {&options, &k->list.people, &k->range};
    struct books books;
    if (k->range.last == NO_DAY) {
        k->range.last = books_today(&k->law);
    }
    if (k->range.first > k->range.last) {
        return err_fail(&k->law.session->why, ERR_INVALID, "--from %s is after the last day, %s",
                        day_to_text(k->locale.arena, k->range.first),
                        day_to_text(k->locale.arena, k->range.last));
    }
    TRY(books_fetch(&k->law, &query, &k->arena, &books));
    TRY(books_check_range(&k->law, &books, &k->range));
    const struct books_report r = books_report(&books, k->range, k->locale.arena);
    TRY(write_files(k, &r));
    print_report(k, &r, &books);
    if (!k->folder.in_job && !options.local) { /* the web UI has its own check */
        (void)fflush(stdout);
        stale_periods_warn(&k->law, NULL);
    }
    return err_ok();
}

static int load_names(struct bookkeeping *k)
{
    const struct bytes organiser = rules_party_in_role(law_today(&k->law), bytes_text("organiser"));
    const struct issuer_list_request request = {.law = &k->law,
                                                .folder = &k->folder,
                                                .issuer = arena_text(k->locale.arena, organiser),
                                                .dry_run = true};
    return organiser.size == 0 ? EXIT_DONE : issuer_list_load(&request, &k->list);
}

static int read_ledger(struct bookkeeping *k)
{
    const struct given *g = k->given;
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&s, g->arguments[0], &k->law);
    if (!failed(e)) {
        e = folder_open(given_value(g, "directory"), &s, k->law.name, &k->folder);
    }
    if (!failed(e)) {
        code = load_names(k);
    }
    if (!failed(e) && code == EXIT_DONE) {
        e = report(k);
    }
    issuer_list_done(&k->list);
    folder_close(&k->folder);
    law_done(&k->law);
    return session_finish(&s, e, code);
}

static int run(const struct given *g)
{
    struct bookkeeping k = {.given = g, .range = {NO_DAY, NO_DAY}, .files = json_array()};
    struct errtext why;
    arena_init(&k.arena, BILL_ARENA_MAX);
    buf_init(&k.content, FILE_BYTES_MAX);
    k.locale.arena = &k.arena;
    const err e = parse_options(&k, &why);
    const int code = failed(e) ? complain_err(e, &why) : read_ledger(&k);
    json_decref(k.files);
    buf_done(&k.content);
    arena_done(&k.arena);
    return code;
}

const struct command COMMUNITY_REPORT = {
    "community report",
    "CONTRACT [PERIOD]",
    1,
    2,
    "Report a community's journal, VAT and open amounts\n\n"
    "PERIOD is a month (2026-07), a quarter (2026-Q3) or a year (2026). A document\n"
    "counts on its date of issue, a payment on its booking date, and an adjustment on\n"
    "its day. Direct debits and transfers count once a statement has shown them.\n"
    "A payment that was imported after `close_books` had closed its booking date\n"
    "counts on the first day that was open.\n\n"
    "It needs a profile that reads the whole contract, and exits with 1 if the books\n"
    "do not agree with the ledger's accounts.",
    OPTIONS,
    "  concordat community report solar.roq 2026-Q3\n"
    "  concordat community report solar.roq 2026 --out books --account sales=4000\n"
    "  concordat community report solar.roq --from 2026-07-01 --to 2027-06-30 --json\n",
    run};
