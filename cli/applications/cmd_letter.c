/* concordat letter write: form letters as PDF, HTML or e-mail. */
#include "apps/common/directory/stored_file.h"
#include "cli/applications/applications.h"

#include <stdio.h>

#include "apps/care/letter_kinds.h"
#include "apps/common/letters/doc_letters.h"
#include "apps/common/letters/doc_tables.h"
#include "apps/common/letters/invitation.h"
#include "apps/common/letters/letters.h"
#include "apps/common/people/contacts.h"
#include "apps/energy/letter_kinds.h"
#include "apps/tax/letter_kinds.h"
#include "cli/common/findings_report.h"
#include "cli/common/i18n.h"
#include "cli/common/show.h"

enum { LETTER_BYTES_MAX = 1 << 30 };

static const struct letter_kind INVITATION = {"invitation", NULL, NULL, false};

static const struct letter_kind *const KINDS[] = {
    &INVITATION,          &LETTER_REMITTANCE, &LETTER_TAX_NOTICE,
    &LETTER_TAX_REMINDER, &LETTER_STATEMENT,  NULL,
};

static const struct option OPTIONS[] = {
    {"people", "FILE", "for invitations: the list with the addresses (CSV or .xlsx)", false},
    {"to", "PARTY", "only letters to this party", true},
    {"member", "PARTY", "the same as --to", true},
    {"overdue", NULL, "statements only to those with an overdue amount, as a reminder", false},
    {"date", "DATE", "date of the letters (YYYY-MM-DD); default: today", false},
    {"out", "DIR", "write one PDF file per letter to this directory", false},
    {"mail", "DIR", "write one e-mail (.eml) per letter to this directory", false},
    LETTER_OPTIONS,
    {"original", NULL, "write the first issued version of each letter to --out", false},
    PRESENTATION_OPTION,
    ISSUING_OPTIONS,
    ISSUING_LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void print_summary(const struct given *g, struct letters *l)
{
    const size_t count = output_count(l->output);
    const size_t incomplete = l->issuing.notices[ISSUING_INCOMPLETE].count;
    if (l->unaddressed > 0 && !l->issuing.list.found) {
        report_warning(
            "letters that lack an address: %zu; %s has no stored list here, so store it with "
            "`concordat directory store`",
            l->unaddressed, l->issuing.issuer);
    } else if (l->unaddressed > 0) {
        report_warning("letters that lack an address: %zu; the people list has none for %s",
                       l->unaddressed, l->first_unaddressed);
    }
    if (g->json) {
        show_json_line(json_pack("{sI sI sO sI sI sI sI}", "letters", (json_int_t)count,
                                 "total_cents", (json_int_t)l->total_cents, "files",
                                 output_files(l->output), "issued", (json_int_t)l->issuing.issued,
                                 "reprinted", (json_int_t)l->issuing.reprinted, "outdated",
                                 (json_int_t)l->issuing.notices[ISSUING_OUTDATED].count,
                                 "incomplete", (json_int_t)incomplete));
        return;
    }
    output_print(l->output);
    printf("%zu letter%s", count, count == 1 ? "" : "s");
    if (l->total_cents != 0) {
        printf(", %s EUR", locale_digits(&l->arena, l->total_cents, 2, 2));
    }
    const bool preview = count > 0 && json_array_size(output_files(l->output)) == 0;
    printf("%s\n", preview ? "; write them with --pdf FILE" : "");
    if (incomplete > 0 && !preview) {
        fflush(stdout);
        report_warning("%zu of them written but not issued: complete them before you post them",
                       incomplete);
    }
}

static err open_output(const struct given *g, struct letters *l)
{
    const struct output_paths paths = {.folder = given_value(g, "out"),
                                       .pdf = given_value(g, "pdf"),
                                       .html = given_value(g, "html"),
                                       .mail = given_value(g, "mail"),
                                       .inputs = {given_value(g, "people"), g->arguments[1]}};
    return output_open(&paths, &l->output, &l->session.why);
}

static int write_invitations(const struct given *g, struct letters *l, struct people *people)
{
    struct findings findings = {0};
    if (given_has(g, "mail")) {
        return complain(EXIT_USAGE, "an invitation code is a password: print it with --pdf");
    }
    if (given_has(g, "reissue") || given_has(g, "original") || given_has(g, "unsigned")) {
        return complain(
            EXIT_USAGE,
            "invitations are never archived: omit --reissue, --original and --unsigned");
    }
    if (given_has(g, "people")) {
        stored_file_read_people(given_value(g, "people"), l->selection, people, &findings);
        contacts_check(people, &findings);
    }
    if (!findings_report(&findings)) {
        return EXIT_USAGE;
    }
    findings = (struct findings){0};
    err e = open_output(g, l);
    const struct invitation_letters letters = {
        .from = given_all(g, "from"),
        .to = l->to,
        .people = people,
        .language = l->locale.language,
        .date = l->date,
        .output = l->output,
        .letterhead = output_load_letterhead(l->output, g, given_value(g, "people"))};
    e = failed(e) ? e : invitation_write_file(&letters, g->arguments[1], &findings);
    if (!findings_report(&findings)) {
        return EXIT_USAGE;
    }
    e = failed(e) ? e : output_finish(l->output);
    return failed(e) ? complain_err(e, &l->session.why) : EXIT_DONE;
}

static int open_issuing(const struct given *g, const struct letter_kind *kind, struct letters *l)
{
    const bool rendered = given_has(g, "pdf") || given_has(g, "html") || given_has(g, "mail");
    const struct issuing_request request = {
        .law = &l->law,
        .role = kind->sender,
        .selector = "--to",
        .directory = given_value(g, "directory"),
        .only = l->to.count == 1 && !kind->names_others ? l->to.items[0] : NULL,
        .language = l->locale.language,
        .translate = given_has(g, "lang"),
        .writes = rendered || given_has(g, "out"),
        .reissue = given_has(g, "reissue"),
        .originals = given_has(g, "original"),
        .local = l->local,
        .unsigned_seals = given_has(g, "unsigned")};
    if (request.originals && (rendered || request.reissue)) {
        return complain(EXIT_USAGE, "--original copies archived files: use it only with --out DIR");
    }
    return issuing_open(&request, &l->issuing);
}

static err write_kind(const struct letter_kind *kind, struct letters *l)
{
    if (l->issuing.issuer[0] == '\0') {
        return err_fail(&l->session.why, ERR_INVALID,
                        "%s has no party '%s' to send %s letters: name another contract",
                        l->contract, kind->sender, kind->name);
    }
    if (!l->date_given) {
        l->date = l->issuing.today;
    }
    TRY(open_output(l->session.given, l));
    TRY(letters_write(l, kind));
    TRY(output_finish(l->output));
    return issuing_finish(&l->issuing);
}

static int refuse_kind(struct letters *l)
{
    const char *known = "";
    for (const struct letter_kind *const *kind = KINDS; *kind != NULL; kind++) {
        known = arena_printf(&l->arena, "%s%s, ", known, (*kind)->name);
    }
    return complain(
        EXIT_USAGE,
        "unknown kind of letter '%s'; choose from: %sor a kind in the contract's doc_head", l->kind,
        known);
}

/* A contract's own kinds come first. `kind` is NULL if none is delivered under this name. */
static int write_from_ledger(const struct given *g, const struct letter_kind *kind,
                             struct letters *l)
{
    if (given_has(g, "from") || given_has(g, "people")) {
        return complain(EXIT_USAGE,
                        "--from and --people are for invitations; other letters take sender and "
                        "recipients from the list of `concordat directory store`");
    }
    int code = session_open(g, &l->session);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&l->session, l->contract, &l->law);
    if (!failed(e)) {
        const struct letter_kind own = {l->kind, doc_issuer_role(&l->law, &l->arena),
                                        doc_letters_write, false};
        if (doc_tables_have_kind(&l->law, l->kind)) {
            kind = &own;
        }
        code = kind == NULL ? refuse_kind(l) : open_issuing(g, kind, l);
        if (code == EXIT_DONE) {
            e = write_kind(kind, l);
        }
        law_done(&l->law);
    }
    return session_finish(&l->session, e, code);
}

static int write_letters(const struct given *g, struct letters *l)
{
    const struct letter_kind *const *kind = KINDS;
    while (*kind != NULL && strcmp((*kind)->name, l->kind) != 0) {
        kind++;
    }
    if (strcmp(l->kind, "invoice") == 0 || strcmp(l->kind, "credit_note") == 0) {
        return complain(EXIT_USAGE,
                        "invoices and credit notes come from `concordat invoice write`");
    }
    if (l->overdue && *kind != &LETTER_STATEMENT) {
        return complain(EXIT_USAGE, "--overdue is only for the kind `statement`");
    }
    if (*kind != &INVITATION) {
        l->contract = g->arguments[1];
        return write_from_ledger(g, *kind, l);
    }
    struct people people = {0};
    const int code = write_invitations(g, l, &people);
    people_done(&people);
    return code;
}

static int run(const struct given *g)
{
    struct letters l = {.kind = g->arguments[0],
                        .selection = g->argument_count > 2 ? g->arguments[2] : NULL,
                        .to = given_all(g, given_has(g, "member") ? "member" : "to"),
                        .overdue = given_has(g, "overdue"),
                        .date_given = given_has(g, "date"),
                        .local = given_has(g, "local")};
    const char *date = given_value(g, "date");
    if (given_has(g, "member") && given_has(g, "to")) {
        return complain(EXIT_USAGE, "--member is the same as --to: use only one of them");
    }
    if (!reader_language(given_value(g, "lang"), &l.locale.language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    if (date != NULL && civil_day_parse(bytes_text(date), &l.date) != NUM_OK) {
        return complain(EXIT_USAGE, "--date %s: expected a date such as 2026-07-01", date);
    }
    arena_init(&l.arena, LETTER_BYTES_MAX);
    l.locale.arena = &l.arena;
    const int code = write_letters(g, &l);
    if (code == EXIT_DONE) {
        print_summary(g, &l);
    }
    output_free(l.output);
    issuing_plan_done(&l.plan);
    issuing_done(&l.issuing);
    arena_done(&l.arena);
    return code;
}

const struct command LETTER_WRITE = {
    "letter write",
    "KIND SOURCE [SELECTION]",
    2,
    3,
    "Write form letters as PDF, HTML or e-mail\n\n"
    "Names and addresses come from the stored list. Without an output option, only counts\n"
    "the letters. After every 1,000 letters, --pdf continues in a new file (NAME-2.pdf).\n"
    "Complete letters are archived, except invitations, and reprints keep their details.\n\n"
    "  tax-notice CONTRACT [WHICH]  a YEAR, bill:NUMBER, or those issued since a DATE\n"
    "  tax-reminder CONTRACT [WHICH]  the same, for reminders that are still unpaid\n"
    "  remittance CONTRACT [BATCH]  the care claims in each transfer; default: open ones\n"
    "  statement CONTRACT [PERIOD]  each account of an energy community; default: this year\n"
    "  invitation CODES [CONTRACT]  from the file that `party invite-all` wrote\n"
    "  KIND CONTRACT [WHICH]        from the table doc_head: a YEAR, a number, or since a DATE",
    OPTIONS,
    "  concordat letter write tax-notice city.tax 2027 --pdf notices.pdf\n"
    "  concordat letter write statement solar.roq --overdue --mail reminders\n"
    "  concordat letter write invitation codes.csv --people people.csv --pdf letters.pdf\n",
    run};
