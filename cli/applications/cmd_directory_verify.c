/* concordat directory verify: lists, archive and backup of one contract, or a single file. */
#include "cli/applications/applications.h"

#include <stdio.h>

#include "apps/common/archive/archive.h"
#include "apps/common/bank/orders/bank_verify.h"
#include "apps/common/directory/backup_age.h"
#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_verify.h"
#include "apps/common/people/counterparties.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

enum { FILE_BYTES_MAX = 1 << 30, XML_START_BYTES = 1024 };

static const struct option OPTIONS[] = {
    {"owner", "PARTY", "only her list and documents; default: those of every party", false},
    {"file", "FILE", "instead, check this bank file or issued document", false},
    {"own", "PARTY", "for a bank file: as in `bank export`", false},
    {"accept-lost", NULL, "as the issuer, write off missing and damaged documents", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct verification {
    struct directory_command *command;
    struct buf file;
    json_t *results;
};

typedef err party_check(struct verification *v, struct list_in_force *list,
                        struct archive *archive);

static err check_party(struct verification *v, const char *party, party_check *check)
{
    struct directory_command *c = v->command;
    struct list_in_force list;
    struct archive archive = {0};
    err e = in_force_find(&c->law, &c->folder, party, &list);
    if (!failed(e)) {
        const struct archive_request request = {.law = &c->law,
                                                .folder = &c->folder,
                                                .issuer = party,
                                                .accept_lost = given_has(c->given, "accept-lost"),
                                                .registered = list.registration.registered};
        e = archive_begin(&request, &archive);
    }
    if (!failed(e)) {
        e = check(v, &list, &archive);
    }
    archive_done(&archive);
    in_force_done(&list);
    return e;
}

/* Also those without a stored list, who may have issued documents. */
static err check_parties(struct verification *v, party_check *check)
{
    struct directory_command *c = v->command;
    const char *owner = given_value(c->given, "owner");
    if (owner != NULL) {
        TRY(directory_command_check_party(c, owner));
        return check_party(v, owner, check);
    }
    json_auto_t *parties = counterparties_of_header(&c->law);
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(parties) && !failed(e); i++) {
        e = check_party(v, json_string_value(json_array_get(parties, i)), check);
    }
    return e;
}

/* ---- the folder ---- */

static err verify_party(struct verification *v, struct list_in_force *list, struct archive *archive)
{
    json_auto_t *result = NULL;
    json_auto_t *documents = NULL;
    err e = list_verify(list, &result);
    if (!failed(e)) {
        e = archive_verify(archive, &documents);
    }
    json_t *problems = json_object_get(result, "problems");
    json_array_extend(problems, json_object_get(documents, "problems"));
    json_object_update_missing(result, documents);
    if (list->stored.has_file || json_array_size(problems) > 0 ||
        json_get_int(result, "documents") > 0) {
        json_array_append(v->results, result);
    }
    if (json_array_size(problems) > 0) {
        v->command->code = EXIT_REFUSED;
    }
    return e;
}

static void print_parties(const json_t *parties, const char *text)
{
    for (size_t i = 0; i < json_array_size(parties); i++) {
        printf("  %s: %s\n", json_string_value(json_array_get(parties, i)), text);
    }
}

static void print_result(const json_t *result)
{
    const json_t *problems = json_object_get(result, "problems");
    printf("%s (%s): people: %lld, documents: %lld, problems: %zu\n",
           json_get_text_or_null(result, "owner"),
           json_get_bool(result, "registered") ? "registered" : "not registered",
           json_get_int(result, "people"), json_get_int(result, "documents"),
           json_array_size(problems));
    JSON_EACH (problem, problems) {
        const char *party = json_get_text_or_null(problem, "party");
        printf("  %s: %s\n", party != NULL ? party : json_get_text_or_null(problem, "problem"),
               json_get_text_or_null(problem, "text"));
    }
    print_parties(json_object_get(result, "erased"), "erased again, as the ledger records");
    print_parties(json_object_get(result, "unsigned"),
                  "the stored file differs from the ledger, which counts");
    if (json_get_int(result, "lost") > 0) {
        printf("  documents written off as lost: %lld\n", json_get_int(result, "lost"));
    }
    if (json_get_int(result, "unsealed") > 0) {
        printf("  documents not yet sealed on the ledger: %lld\n",
               json_get_int(result, "unsealed"));
    }
}

static void print_backup(struct backup_age backup)
{
    if (!backup.configured) {
        puts("backup: not set up for this directory");
    } else if (backup.check.damaged) {
        puts("backup: damaged; " BACKUP_DAMAGED_REMEDY);
    } else if (backup.seconds < 0) {
        puts("backup: none yet; check its backup job");
    } else {
        printf("backup: %lld minutes old%s\n", (long long)backup.seconds / 60,
               backup.overdue ? ", which is overdue; check its backup job" : "");
    }
}

static err verify_folder(struct verification *v)
{
    struct directory_command *c = v->command;
    const struct backup_age backup = backup_age_read(&c->folder);
    /* Everything would seem lost, and --accept-lost would write it off. */
    if (folder_is_foreign(&c->folder)) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "'%s' has another ledger's files; give the --directory that has this one's",
                        c->folder.path);
    }
    TRY(check_parties(v, verify_party));
    if (json_array_size(v->results) == 0) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "'%s' has no list or document; restore it, or give --directory",
                        c->folder.path);
    }
    if (c->code != EXIT_DONE && c->folder.fallback[0] != '\0') {
        report_warning(
            "nothing in '%s' names a ledger, so it may be another ledger's, such as a "
            "rehearsal's. Check the profile before you store a list: that would claim the folder",
            c->folder.path);
    }
    if (backup.overdue || backup.check.damaged) {
        c->code = EXIT_REFUSED;
    }
    if (c->given->json) {
        show_json_line(json_pack("{sb sO s{sb sb sb so*}}", "good", c->code == EXIT_DONE, "lists",
                                 v->results, "backup", "configured", backup.configured, "overdue",
                                 backup.overdue, "damaged", backup.check.damaged, "age_s",
                                 backup.seconds < 0 ? NULL : json_integer(backup.seconds)));
        return err_ok();
    }
    show_plain_output();
    for (size_t i = 0; i < json_array_size(v->results); i++) {
        print_result(json_array_get(v->results, i));
    }
    print_backup(backup);
    return err_ok();
}

/* ---- one file ---- */

static err identify(struct verification *v, struct list_in_force *list, struct archive *archive)
{
    json_t *document = NULL;
    const err e = archive_identify(archive, buf_bytes(&v->file), &document);
    json_array_append_new(v->results, document);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static bool is_bank_file(const struct buf *file)
{
    static const char NAMESPACE[] = "urn:iso:std:iso:20022:tech:xsd:pain.";
    const size_t size = file->size < XML_START_BYTES ? file->size : XML_START_BYTES;
    return size > 0 && memmem(file->data, size, NAMESPACE, strlen(NAMESPACE)) != NULL;
}

/* A bank file is not trusted for being archived, because a gateway writes the archive too. */
static err verify_file(struct verification *v, const char *path)
{
    struct directory_command *c = v->command;
    TRY(keyfile_read_public(path, &v->file, &c->session.why));
    if (is_bank_file(&v->file)) {
        c->code = bank_verify_file(c->given, c->law.name, path);
        return err_ok();
    }
    TRY(check_parties(v, identify));
    json_t *document = json_array_get(v->results, 0);
    if (document == NULL) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "%s is not a bank file, and no document in '%s' has these bytes", path,
                        c->folder.path);
    }
    if (c->given->json) {
        show_json_line(json_incref(document));
        return err_ok();
    }
    show_plain_output();
    printf("%s %s to %s, as issued; %s on the ledger%s\n", json_get_text_or_null(document, "kind"),
           json_get_text_or_null(document, "number"), json_get_text_or_null(document, "who"),
           json_get_bool(document, "sealed") ? "sealed" : "not sealed",
           json_get_bool(document, "replaced") ? "; it was reissued since" : "");
    return err_ok();
}

static err verify(struct directory_command *c)
{
    const char *path = given_value(c->given, "file");
    struct verification v = {.command = c, .results = json_array()};
    buf_init(&v.file, FILE_BYTES_MAX);
    const err e = path == NULL ? verify_folder(&v) : verify_file(&v, path);
    buf_done(&v.file);
    json_decref(v.results);
    return e;
}

static int run(const struct given *g)
{
    if (!given_has(g, "file") && given_has(g, "own")) {
        return complain(EXIT_USAGE, "--own needs --file");
    }
    return directory_command_run(g, g->arguments[0], verify);
}

const struct command DIRECTORY_VERIFY = {
    "directory verify",
    "CONTRACT",
    1,
    1,
    "Compare lists and issued documents with the ledger\n\n"
    "Run it as a list's owner or checker. The exit code is 1 if a row or document is\n"
    "missing or altered, or the backup is overdue or damaged. After a restore, it names the\n"
    "later changes, and erases again those whom `directory forget` has erased.",
    OPTIONS,
    "  concordat directory verify city.care\n"
    "  concordat directory verify city.care --file CT270115-1.xml --directory copy\n",
    run};
