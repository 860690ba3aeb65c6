/* concordat care report: what each funder owes the payer. */
#include "apps/care/commands.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/care/report/catch_up.h"
#include "apps/care/report/statement.h"
#include "apps/care/scheme.h"
#include "apps/common/letters/document_output.h"
#include "apps/formats/text/csv.h"
#include "base/scoped.h"
#include "cli/common/i18n.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum {
    REPORT_ARENA_MAX = 1 << 30,
    FILE_BYTES_MAX = 1 << 28,
    READ_TRIES_MAX = 3, /* a claim may be decided between two tables of one read */
};

static const struct option OPTIONS[] = {
    {"month", "MONTH", "only this month, such as 2027-03, and what is owed at its end", false},
    {"from", "MONTH", "first month; default: the beginning", false},
    {"through", "MONTH", "last month; default: until now", false},
    {"csv", "FILE", "write the lines to this file, for a spreadsheet", false},
    {"lang", "LANGUAGE", "language of that file: en, fr, nl or de; default: LANG", false},
    {"as", "PARTY", "the payer, a funder or an officer; default: the profile's party", false},
    {"dry-run", NULL, "do not charge what earlier versions have decided", false},
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct reporting {
    const struct given *given;
    struct month_range range;
    struct locale locale;
    struct scheme scheme;
    struct law recoveries[FUNDER_BOOKS_CONTRACTS_MAX]; /* from index 1 on, as in the books */
    json_t *outdated; /* names of recovery contracts that charge no funder yet */
    struct funder_books books;
    struct reconciliation bank;
    size_t caught_up;
};

/* ---- options ---- */

static err parse_month(struct reporting *r, const char *option, const char **month,
                       struct errtext *reterr)
{
    const char *text = given_value(r->given, option);
    int32_t day = 0;
    if (text == NULL) {
        return err_ok();
    }
    if (civil_day_parse(bytes_text(arena_printf(r->locale.arena, "%s-01", text)), &day) != NUM_OK) {
        return err_fail(reterr, ERR_INVALID, "--%s %s: expected a month such as 2027-03", option,
                        text);
    }
    *month = text;
    return err_ok();
}

static err parse_options(struct reporting *r, struct errtext *reterr)
{
    const struct given *g = r->given;
    struct month_range *range = &r->range;
    if (given_has(g, "month") && (given_has(g, "from") || given_has(g, "through"))) {
        return err_fail(reterr, ERR_INVALID, "give either --month, or --from and --through");
    }
    TRY(parse_month(r, "month", &range->from, reterr));
    range->through = range->from;
    TRY(parse_month(r, "from", &range->from, reterr));
    TRY(parse_month(r, "through", &range->through, reterr));
    if (range->from != NULL && range->through != NULL && strcmp(range->from, range->through) > 0) {
        return err_fail(reterr, ERR_INVALID, "--from is after --through");
    }
    return reader_language(given_value(g, "lang"), &r->locale.language)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "--lang is en, fr, nl or de");
}

/* ---- the contracts ---- */

/* Empty if it has no such table. */
static struct bytes owner_of(const struct rules_program *p, const char *table)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text(table))) {
            return rules_program_table(p, i)->owner;
        }
    }
    return bytes_of(NULL, 0);
}

/* One that names no care contract belongs to the scheme whose officers and payer it has. */
static bool recovers_for(const struct reporting *r, const struct rules_program *p)
{
    const struct bytes care = owner_of(p, "overpaid");
    if (owner_of(p, "recovery").size == 0 || owner_of(p, "penalty").size == 0) {
        return false;
    }
    if (care.size > 0) {
        return bytes_equal(care, bytes_text(r->scheme.names[SCHEME_CARE]));
    }
    return bytes_equal(owner_of(p, "officer"), bytes_text(r->scheme.names[SCHEME_REGISTERS])) &&
           bytes_equal(rules_party_in_role(p, bytes_text("payer")), bytes_text(r->books.payer));
}

static err try_contract(struct reporting *r, const char *name)
{
    struct funder_books *b = &r->books;
    struct law law;
    const err e = law_load(b->session, name, &law);
    if (failed(e)) {
        return err_is(e, ERR_INVALID) ? err_ok() : e; /* only a later release compiles it */
    }
    const bool recovers = recovers_for(r, law_today(&law));
    if (recovers && funders_are_recorded(&law) && b->law_count < FUNDER_BOOKS_CONTRACTS_MAX) {
        r->recoveries[b->law_count] = law;
        b->laws[b->law_count] = &r->recoveries[b->law_count];
        b->law_count++;
        return err_ok();
    }
    if (recovers) {
        json_array_append_new(r->outdated, json_string(name));
    }
    law_done(&law);
    return err_ok();
}

static bool is_part(const struct scheme *scheme, const char *name)
{
    for (size_t part = 0; part < SCHEME_PARTS; part++) {
        if (strcmp(scheme->names[part], name) == 0) {
            return true;
        }
    }
    return false;
}

static err load_contracts(struct reporting *r)
{
    struct funder_books *b = &r->books;
    TRY(scheme_load(b->session, r->given->arguments[0], &r->scheme));
    if (!funders_are_recorded(&r->scheme.parts[SCHEME_CARE])) {
        return err_fail(&b->session->why, ERR_DENIED,
                        SCHEME_OUT_OF_DATE ": today's version of %s keeps no totals of its funders",
                        r->scheme.names[SCHEME_CARE]);
    }
    b->laws[b->law_count++] = &r->scheme.parts[SCHEME_CARE];
    b->payer =
        arena_text(b->arena, rules_party_in_role(law_today(b->laws[0]), bytes_text("payer")));
    TRY(funders_read(b->laws[0], &b->funders));
    json_auto_t *names = json_array();
    err e = law_list_names(b->session, names);
    for (size_t i = 0; i < json_array_size(names) && !failed(e); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (!is_part(&r->scheme, name)) {
            e = try_contract(r, arena_text(b->arena, bytes_text(name)));
        }
    }
    return e;
}

/* ---- the reader ---- */

static err find_officer(struct reporting *r)
{
    struct funder_books *b = &r->books;
    const struct rows_query query = {
        .request = {.contract = bytes_text(r->scheme.names[SCHEME_REGISTERS]),
                    .place = bytes_text("officer")},
        .view = ROWS_OPTIONAL};
    struct rows rows;
    int32_t today = 0;
    TRY(law_ledger_day(b->session, &today));
    rows_open(&rows, b->session, &query);
    while (rows_next(&rows)) {
        if (strcmp(json_string_value(json_array_get(rows.row.keys, 0)), b->reader) == 0 &&
            field_day(&rows.row, "until") >= today) {
            b->funder = funders_successor(&b->funders, field_text(&rows.row, "of"));
        }
    }
    return rows_close(&rows);
}

static err find_reader(struct reporting *r)
{
    struct funder_books *b = &r->books;
    const struct profile *profile = &b->session->profile;
    b->reader = given_has(r->given, "as") ? given_value(r->given, "as") : profile->party;
    if (b->reader == NULL && profile->key_count == 1) {
        b->reader = profile->keys[0].name;
    }
    if (b->reader == NULL) {
        return err_fail(&b->session->why, ERR_INVALID,
                        "whose report is it? Name the payer, a funder or an officer with --as");
    }
    const char *successor = funders_successor(&b->funders, b->reader);
    if (successor != NULL && strcmp(successor, b->reader) == 0) {
        b->roles = ROLE_FUNDER;
        b->funder = successor;
    }
    if (strcmp(b->reader, b->payer) == 0) {
        b->roles |= ROLE_PAYER;
        b->funder = NULL;
    }
    if (b->roles != 0) {
        return err_ok();
    }
    b->roles = ROLE_OFFICER;
    TRY(find_officer(r));
    return b->funder != NULL ? err_ok()
                             : err_fail(&b->session->why, ERR_DENIED,
                                        "%s is neither the payer of %s, a funder nor a serving "
                                        "officer; use the profile of one of them",
                                        b->reader, b->laws[0]->name);
}

/* ---- the report ---- */

static bool is_dry(const struct given *g)
{
    return given_has(g, "dry-run") || given_has(g, "out");
}

/* Rows that are hidden from the profile would look like a debt of nothing. */
static err read_own_books(struct funder_books *b)
{
    bool reads = true;
    TRY(funder_books_read(b));
    if (b->line_count == 0) {
        TRY(submission_reads_as(b->session, bytes_text(b->laws[0]->name), bytes_text(b->reader),
                                &reads));
    }
    return reads ? err_ok()
                 : err_fail(&b->session->why, ERR_DENIED,
                            "this profile reads no figures of %s; use the profile of %s, or the "
                            "payer's report",
                            b->funder, b->reader);
}

static err read_books(struct reporting *r)
{
    const enum catch_up_mode mode = given_has(r->given, "out") ? CATCH_UP_WRITE_UNSIGNED
                                    : is_dry(r->given)         ? CATCH_UP_COUNT
                                                               : CATCH_UP_SEND;
    TRY(catch_up_run(&r->books, mode, &r->caught_up));
    if (r->books.funder != NULL) {
        return read_own_books(&r->books);
    }
    for (size_t i = 0; i < READ_TRIES_MAX && (i == 0 || r->bank.parts[PART_UNCHARGED] != 0); i++) {
        TRY(funder_books_read(&r->books));
        json_decref(r->bank.unassigned);
        TRY(reconcile_read(&r->books, &r->bank));
    }
    return err_ok();
}

static err write_csv(struct reporting *r, const char *path)
{
    const struct sheet sheet = statement_sheet(&r->books, r->range, &r->locale);
    SCOPED(buf) content = buf_empty(FILE_BYTES_MAX);
    csv_put(&r->locale, &sheet, &content);
    return output_save(path, &content, NULL, &r->books.session->why);
}

static json_t *report_json(const struct reporting *r)
{
    const struct funder_books *b = &r->books;
    json_t *recoveries = json_array();
    for (size_t i = 1; i < b->law_count; i++) {
        json_array_append_new(recoveries, json_string(b->laws[i]->name));
    }
    return json_pack("{ss so sO ss? ss? so so? sI sI}", "contract", b->laws[0]->name,
                     "recovery_contracts", recoveries, "left_out", r->outdated, "from",
                     r->range.from, "through", r->range.through, "funders",
                     statement_of_funders(b, r->range), "bank",
                     b->funder == NULL ? statement_of_bank(b, &r->bank) : NULL, "charged",
                     (json_int_t)(is_dry(r->given) ? 0 : r->caught_up), "to_charge",
                     (json_int_t)(is_dry(r->given) ? r->caught_up : 0));
}

static void print_report(const struct reporting *r, const json_t *report)
{
    show_plain_output();
    for (size_t i = 0; i < r->books.law_count; i++) {
        printf("%s, ", r->books.laws[i]->name);
    }
    printf("from %s %s%s\n", r->range.from == NULL ? "the beginning" : r->range.from,
           r->range.through == NULL ? "until now" : "through ",
           r->range.through == NULL ? "" : r->range.through);
    if (r->caught_up > 0 && !is_dry(r->given)) {
        printf("cases of earlier versions that were charged now: %zu\n", r->caught_up);
    }
    statement_print_funders(json_object_get(report, "funders"), r->range);
    if (r->books.funder == NULL) {
        statement_print_bank(json_object_get(report, "bank"));
    }
}

/* Says why the totals are incomplete, and returns the exit code. */
static int report_gaps(const struct reporting *r)
{
    int code = EXIT_DONE;
    for (size_t i = 0; i < json_array_size(r->outdated); i++) {
        code = complain(EXIT_REFUSED,
                        "the penalties and recoveries of %s are left out; upgrade it with "
                        "`concordat proposal new upgrades care-recovery`",
                        json_string_value(json_array_get(r->outdated, i)));
    }
    if (r->caught_up > 0 && is_dry(r->given)) {
        code =
            complain(EXIT_REFUSED,
                     "cases of earlier versions that the totals lack until they are charged: %zu",
                     r->caught_up);
    }
    if (r->bank.parts[PART_UNCHARGED] != 0) {
        code = complain(EXIT_REFUSED,
                        "the totals do not reconcile: %s that was paid or is due has been charged "
                        "to no funder; each funder must run this report once after an upgrade",
                        funder_books_amount(&r->books, -r->bank.parts[PART_UNCHARGED]));
    }
    return code;
}

static err report(struct reporting *r, int *ret_code)
{
    const char *csv = given_value(r->given, "csv");
    TRY(load_contracts(r));
    TRY(find_reader(r));
    TRY(read_books(r));
    if (csv != NULL) {
        TRY(write_csv(r, csv));
    }
    json_auto_t *all = report_json(r);
    if (r->given->json) {
        show_json_line(json_incref(all));
    } else {
        print_report(r, all);
    }
    *ret_code = report_gaps(r);
    return err_ok();
}

static int read_ledger(struct reporting *r)
{
    struct session s;
    int code = session_open(r->given, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    r->books.session = &s;
    r->outdated = json_array();
    const err e = report(r, &code);
    json_decref(r->outdated);
    json_decref(r->bank.unassigned);
    free(r->books.lines);
    funders_done(&r->books.funders);
    for (size_t i = 1; i < r->books.law_count; i++) {
        law_done(&r->recoveries[i]);
    }
    scheme_done(&r->scheme);
    r->books.session = NULL;
    return session_finish(&s, e, code);
}

static int run(const struct given *g)
{
    SCOPED(arena) arena = arena_empty(REPORT_ARENA_MAX);
    struct errtext why;
    struct reporting r = {.given = g, .locale = {.arena = &arena}, .books = {.arena = &arena}};
    const err e = parse_options(&r, &why);
    const int code = failed(e) ? complain_err(e, &why) : read_ledger(&r);
    return code;
}

const struct command CARE_REPORT = {
    "care report",
    "CONTRACT",
    1,
    1,
    "Report what each funder owes the payer\n\n"
    "It lists, by month, the cost of care under each law, overpayments, penalties,\n"
    "recoveries, write-offs and advances. A funder and its officers get its own\n"
    "figures, including those of funders that it has taken over. The payer gets those\n"
    "of all, how they make up her bank balance, and the funding that is nobody's.\n\n"
    "First it charges the reader's cases that an earlier version of the contracts has\n"
    "decided. Exits with 1 if the totals lack such an amount.",
    OPTIONS,
    "  concordat care report care.pgb\n"
    "  concordat care report care.pgb --month 2027-03 --csv march.csv --lang nl\n"
    "  concordat care report care.pgb --from 2027-01 --through 2027-06 --json\n",
    run};
