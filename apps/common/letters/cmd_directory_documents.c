/* concordat directory list-documents: what the archive holds for one recipient. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/archive/archive.h"
#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/letters/document_output.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { FILE_BYTES_MAX = 1 << 30 };

static const struct option OPTIONS[] = {
    {"owner", "PARTY", "the issuer; default: the profile's party in the contract", false},
    {"all", NULL, "in a large archive, also find documents without a seal", false},
    {"document", "KEY", "only this one, such as invoice-FA-2026-0001", false},
    {"out", "DIR", "save their files there", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err save_files(struct archive *archive, const json_t *documents, const char *folder,
                      struct errtext *reterr)
{
    SCOPED(buf) content = buf_empty(FILE_BYTES_MAX);
    TRY(output_make_folder(folder, reterr));
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(documents) && !failed(e); i++) {
        const json_t *document = json_array_get(documents, i);
        const char *ending = strrchr(json_get_text_or_null(document, "file"), '.');
        char path[PATH_MAX];
        snprintf(path, sizeof path, "%s/%s%s", folder, json_get_text_or_null(document, "key"),
                 ending == NULL || strchr(ending, '/') != NULL ? "" : ending);
        e = archive_read_file(archive, document, &content);
        e = failed(e) ? e : output_keep_previous(path, buf_bytes(&content), reterr);
        e = failed(e) ? e : output_save(path, &content, NULL, reterr);
    }
    return e;
}

static void print_found(const json_t *found)
{
    const json_t *documents = json_object_get(found, "documents");
    const long long unreadable = json_get_int(found, "unreadable");
    show_plain_output();
    JSON_EACH (document, documents) {
        printf("%.10s  %s\n", json_get_text_or_null(document, "archived"),
               json_get_text_or_null(document, "key"));
    }
    printf("documents: %zu\n", json_array_size(documents));
    if (!json_get_bool(found, "complete")) {
        puts("the archive is large, so only sealed documents were looked up; --all finds the rest");
    }
    if (unreadable > 0) {
        printf("missing or damaged: %lld; see `concordat directory verify`\n", unreadable);
    }
}

static err list_archived(struct directory_command *c, struct archive *archive)
{
    const struct archive_search search = {.who = c->given->arguments[1],
                                          .key = given_value(c->given, "document"),
                                          .exhaustive = given_has(c->given, "all")};
    const char *folder = given_value(c->given, "out");
    json_t *found = NULL;
    const char *caller = c->session.profile.party;
    if (!archive->as_issuer && (caller == NULL || strcmp(caller, search.who) != 0)) {
        return err_fail(&c->session.why, ERR_DENIED,
                        "only %s lists the documents that she has issued; use her profile",
                        archive->request.issuer);
    }
    TRY(archive_list_to(archive, &search, &found));
    const json_t *documents = json_object_get(found, "documents");
    err e = err_ok();
    if (search.key != NULL && json_array_size(documents) == 0) {
        e = err_fail(&c->session.why, ERR_NOT_FOUND,
                     "the archive has no intact %s to %s; list her documents without --document",
                     search.key, search.who);
    } else if (folder != NULL) {
        e = save_files(archive, documents, folder, &c->session.why);
    }
    if (!failed(e) && c->given->json) {
        show_json_line(json_incref(found));
    } else if (!failed(e)) {
        print_found(found);
    }
    json_decref(found);
    return e;
}

static err list_documents(struct directory_command *c)
{
    char issuer[PARTY_SIZE];
    struct list_in_force list;
    struct archive archive = {0};
    TRY(directory_command_check_party(c, c->given->arguments[1]));
    TRY(directory_command_owner(c, issuer));
    err e = in_force_find(&c->law, &c->folder, issuer, &list);
    if (!failed(e)) {
        const struct archive_request request = {.law = &c->law,
                                                .folder = &c->folder,
                                                .issuer = issuer,
                                                .registered = list.registration.registered};
        e = archive_begin(&request, &archive);
    }
    e = failed(e) ? e : list_archived(c, &archive);
    archive_done(&archive);
    in_force_done(&list);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], list_documents);
}

const struct command DIRECTORY_LIST_DOCUMENTS = {
    "directory list-documents",
    "CONTRACT PARTY",
    2,
    2,
    "List or save the documents that were issued to one person\n\n"
    "Run it as their issuer. In an archive of more than 1,000 documents it finds only the\n"
    "sealed ones, unless you give --all, which reads every record.",
    OPTIONS,
    "  concordat directory list-documents taxes.annecy annecy.c1001\n"
    "  concordat directory list-documents solar.roq solar.roq.m1 --out copies\n",
    run};
