/* concordat letter list-waiting, print and mark-posted: the documents that go by post. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/archive/record.h"
#include "apps/common/archive/sent.h"
#include "apps/common/directory/directory_command.h"
#include "apps/common/letters/document_output.h"
#include "apps/common/letters/overtaken.h"
#include "apps/formats/document/pdf.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { LIMIT_DEFAULT = OUTPUT_VOLUME_MAX, LIMIT_MAX = 1000000, PDF_BYTES_MAX = 1 << 30 };

#define COMMON                                                                                     \
    OWNER_OPTION, DIRECTORY_OPTION, SESSION_OPTIONS,                                               \
    {                                                                                              \
        NULL, NULL, NULL, false                                                                    \
    }

/* The arguments that follow the contract. */
static const char *const *documents_of(const struct given *g)
{
    return g->arguments + 1;
}

static size_t document_count(const struct given *g)
{
    return g->argument_count - 1;
}

static err with_archive(struct directory_command *c,
                        err (*action)(struct directory_command *c, struct archive *a))
{
    char owner[PARTY_SIZE];
    struct succession line;
    struct registration registration;
    struct archive archive;
    TRY(directory_command_owner(c, owner));
    TRY(succession_find(&c->law, owner, &line));
    TRY(registration_find(&c->law, &line, &registration));
    const struct archive_request request = {.law = &c->law,
                                            .folder = &c->folder,
                                            .issuer = owner,
                                            .registered = registration.registered};
    err e = archive_begin(&request, &archive);
    if (!failed(e) && !archive.as_issuer) {
        e = err_fail(&c->session.why, ERR_DENIED, "this profile does not act for %s", owner);
    }
    e = failed(e) ? e : action(c, &archive);
    archive_done(&archive);
    return e;
}

/* ---- list-waiting ---- */

static void print_mail(const json_t *report)
{
    const json_t *mail = json_object_get(report, "mail");
    const json_t *warnings = json_object_get(report, "warnings");
    if (json_get_bool(mail, "stuck")) {
        printf("e-mails that wait while the mail service fails: %lld; tell its operator\n",
               json_get_int(mail, "waiting"));
    }
    JSON_EACH (one, warnings) {
        printf("%s was not told of her changed %s; tell her, and mark %s as posted\n",
               json_get_text(one, "who"), json_get_text(one, "kind"),
               json_get_text(one, "document"));
    }
}

static const char *change_text(const char *change)
{
    if (strcmp(change, "order") == 0) {
        return "is debited another amount, or earlier";
    }
    return strcmp(change, "debit") == 0 ? "is now debited and must not transfer"
                                        : "is no longer debited and must transfer";
}

static const char *remark_on(const json_t *letter)
{
    if (json_object_get(letter, "change") != NULL) {
        return "; post it with a new statement";
    }
    return json_object_get(letter, "outdated") != NULL ? "; outdated" : "";
}

static void print_waiting(const json_t *report)
{
    const json_t *letters = json_object_get(report, "letters");
    const json_t *unwritten = json_object_get(report, "unwritten");
    const json_t *to_correct = json_object_get(report, "to_correct");
    show_plain_output();
    if (json_array_size(letters) == 0) {
        printf("no letter waits that was issued since %s\n",
               json_get_text_or_null(report, "since"));
    } else {
        printf("%-40s %-10s  %s\n", "DOCUMENT", "ISSUED", "RECIPIENT");
    }
    JSON_EACH (one, letters) {
        const char *mail = json_get_text_or_null(one, "mail");
        printf("%-40s %.10s  %s%s%s%s\n", json_get_text_or_null(one, "document"),
               json_get_text_or_null(one, "archived"), json_get_text_or_null(one, "who"),
               remark_on(one), mail == NULL ? "" : "; e-mail: ", mail == NULL ? "" : mail);
    }
    if (json_get_bool(report, "more")) {
        report_note("more letters wait; post these first, or raise --limit");
    }
    for (size_t i = 0; i < json_array_size(unwritten); i++) {
        printf("not written yet: %s\n", json_string_value(json_array_get(unwritten, i)));
    }
    JSON_EACH (one, to_correct) {
        printf("%s is outdated: %s %s; write a new %s\n", json_get_text_or_null(one, "document"),
               json_get_text_or_null(one, "who"), change_text(json_get_text_or_null(one, "change")),
               json_get_text_or_null(one, "write"));
    }
    print_mail(report);
}

static err list_waiting(struct directory_command *c, struct archive *a)
{
    const struct given *g = c->given;
    uint64_t limit = LIMIT_DEFAULT;
    json_t *report = NULL;
    if (!given_number(g, "limit", 1, LIMIT_MAX, &limit)) {
        c->code = EXIT_USAGE;
        return err_ok();
    }
    TRY(sent_list_waiting(a, limit, &report));
    const err e =
        overtaken_add(a, given_value(g, "directory"), given_has(g, "mark-outdated"), report);
    if (failed(e)) {
        json_decref(report);
        return e;
    }
    json_t *unwritten = json_array();
    for (size_t i = 0; i < document_count(g); i++) {
        if (sent_is_unwritten(a, documents_of(g)[i])) {
            json_array_append_new(unwritten, show_text(bytes_text(documents_of(g)[i])));
        }
    }
    json_object_set_new(report, "unwritten", unwritten);
    if (g->json) {
        show_json_line(report);
    } else {
        print_waiting(report);
        json_decref(report);
    }
    return err_ok();
}

static err open_and_list(struct directory_command *c)
{
    return with_archive(c, list_waiting);
}

static int run_list(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], open_and_list);
}

static const struct option LIST_OPTIONS[] = {
    {"limit", "COUNT", "list at most so many letters; default: 1000", false},
    {"mark-outdated", NULL, "also mark the letters whose payments have changed since", false},
    COMMON};

const struct command LETTER_LIST_WAITING = {
    "letter list-waiting",
    "CONTRACT [KIND-NUMBER...]",
    1,
    ARGUMENTS_MAX,
    "List the documents that are neither posted nor e-mailed\n\n"
    "Documents issued more than 30 days before the first `letter mark-posted` count as sent.\n"
    "Names the people whom a warning by e-mail has not reached, and says if mail is stuck.\n"
    "Names those who were told of a payment that will not take place as announced.\n"
    "Also says which of the documents that you name are not written yet.\n"
    "notice-NUMBER@relieved=CENTS names the version of a tax notice that shows this relief.",
    LIST_OPTIONS,
    "  concordat letter list-waiting solar.roq\n"
    "  concordat letter list-waiting city.tax notice-TF-1001 notice-TF-1002\n",
    run_list};

/* ---- print ---- */

static err read_files(struct archive *a, const struct given *g, struct arena *arena,
                      struct bytes *files)
{
    SCOPED(buf) content = buf_empty(PDF_BYTES_MAX);
    err e = err_ok();
    for (size_t i = 0; i < document_count(g) && !failed(e); i++) {
        e = sent_read_letter(a, documents_of(g)[i], &content);
        files[i] = arena_copy(arena, buf_bytes(&content));
    }
    return e;
}

/* A letter that asks for another payment than is due must not be posted. A job's page has checked
 * them already. */
static err check_up_to_date(struct directory_command *c, struct archive *a)
{
    if (c->folder.in_job) {
        return err_ok();
    }
    json_t *letters = json_array();
    json_auto_t *report = json_pack("{so}", "letters", letters);
    for (size_t i = 0; i < document_count(c->given); i++) {
        json_array_append_new(letters, json_pack("{ss}", "document", documents_of(c->given)[i]));
    }
    TRY(overtaken_add(a, given_value(c->given, "directory"), true, report));
    JSON_EACH (one, letters) {
        if (json_object_get(one, "outdated") != NULL) {
            return err_fail(&c->session.why, ERR_CONFLICT,
                            "the payments of %s have changed since it was written; write it "
                            "again with `concordat letter write`, and post that version",
                            json_get_text_or_null(one, "document"));
        }
        if (json_object_get(one, "change") != NULL) {
            report_warning("the recipient of %s %s; post it with a new statement from "
                           "`concordat letter write statement`",
                           json_get_text_or_null(one, "document"),
                           change_text(json_get_text_or_null(one, "change")));
        }
    }
    return err_ok();
}

static err print_letters(struct directory_command *c, struct archive *a)
{
    const size_t count = document_count(c->given);
    const char *path = given_value(c->given, "pdf");
    struct errtext *why = &c->session.why;
    const struct pdf_writer *writer = NULL;
    SCOPED(arena) arena = arena_empty(PDF_BYTES_MAX);
    SCOPED(buf) joined = buf_empty(PDF_BYTES_MAX);
    TRY(pdf_load(&writer, why));
    struct bytes *files = arena_new(&arena, count, sizeof *files);
    TRY(read_files(a, c->given, &arena, files));
    TRY(writer->join(files, count, &joined, why));
    TRY(check_up_to_date(c, a));
    TRY(output_save(path, &joined, NULL, why));
    if (c->given->json) {
        show_json_line(json_pack("{sI}", "letters", (json_int_t)count));
    } else {
        printf("written: %s\n", path);
    }
    return err_ok();
}

static err open_and_print(struct directory_command *c)
{
    return with_archive(c, print_letters);
}

static int run_print(const struct given *g)
{
    if (!given_has(g, "pdf")) {
        return complain(EXIT_USAGE, "letter print needs --pdf FILE");
    }
    return directory_command_run(g, g->arguments[0], open_and_print);
}

static const struct option PRINT_OPTIONS[] = {{"pdf", "FILE", "the file to write", false}, COMMON};

const struct command LETTER_PRINT = {
    "letter print",
    "CONTRACT DOCUMENT...",
    2,
    OUTPUT_VOLUME_MAX + 1,
    "Join issued documents into one PDF file for printing\n\n"
    "The pages are those of the archive. `letter list-waiting` shows the documents' names.",
    PRINT_OPTIONS,
    "  concordat letter print city.tax notice-TF-1001 reminder-TF-0907-1 --pdf post.pdf\n",
    run_print};

/* ---- mark-posted ---- */

static err mark_posted(struct directory_command *c, struct archive *a)
{
    const struct given *g = c->given;
    const struct sent_change change = {.keys = documents_of(g),
                                       .count = document_count(g),
                                       .undo = given_has(g, "undo"),
                                       .dry_run = given_has(g, "dry-run")};
    size_t changed = 0;
    TRY(sent_mark_posted(a, &change, &changed));
    if (g->json) {
        show_json_line(
            json_pack("{sI sb}", "changed", (json_int_t)changed, "dry_run", change.dry_run));
    } else {
        printf("%s%s: %zu\n", change.undo ? "no longer marked as posted" : "marked as posted",
               change.dry_run ? " (dry run)" : "", changed);
    }
    return err_ok();
}

static err open_and_mark(struct directory_command *c)
{
    return with_archive(c, mark_posted);
}

static int run_mark(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], open_and_mark);
}

static const struct option MARK_OPTIONS[] = {
    {"undo", NULL, "remove the marks, so that the documents wait again", false},
    {"dry-run", NULL, "check the documents without changing anything", false},
    COMMON};

const struct command LETTER_MARK_POSTED = {
    "letter mark-posted",
    "CONTRACT DOCUMENT...",
    2,
    ARGUMENTS_MAX,
    "Mark issued documents as posted\n\n"
    "The marks are stored beside the archive, so that colleagues see them.",
    MARK_OPTIONS,
    "  concordat letter mark-posted city.tax notice-TF-1001 reminder-TF-0907-1\n"
    "  concordat letter mark-posted city.tax notice-TF-1001 --undo\n",
    run_mark};
