#include "apps/common/directory/personal_files.h"

#include <stdlib.h>

#include "apps/common/archive/archive.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/stored_list.h"
#include "base/hex.h"
#include "base/mem.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"

/* Thirty years of monthly invoices. Encoded twice, they still fit a job's response. */
enum { CONTENT_BYTES_MAX = 12 << 20 };

struct collecting {
    struct session *session;
    struct law law;
    struct folder folder;
    size_t room; /* for the content of documents */
    struct personal_files files;
};

static json_t *details_json(const struct person *p)
{
    json_t *details = json_object();
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        if (p->cells[c][0] != '\0') {
            json_object_set_new(details, people_column_name(c), show_text(bytes_text(p->cells[c])));
        }
    }
    return details;
}

/* Several lists of a contract may have her account. */
static err add_bank_entries(struct collecting *c, struct index_versions versions)
{
    json_t *entries = json_array();
    const size_t known = json_array_size(c->files.bank_entries);
    const err e = versions.count == 0
                      ? err_ok()
                      : kept_entries_of(&c->folder, versions, entries, &c->session->why);
    for (size_t i = 0; i < json_array_size(entries); i++) {
        json_t *entry = json_array_get(entries, i);
        size_t at = 0;
        json_object_set_new(entry, "contract", json_string(c->law.name));
        while (at < known && !json_equal(json_array_get(c->files.bank_entries, at), entry)) {
            at++;
        }
        if (at == known) {
            json_array_append(c->files.bank_entries, entry);
        }
    }
    json_decref(entries);
    return e;
}

static err add_rows(struct collecting *c, struct stored_list *list)
{
    TRY(stored_list_open(list));
    if (!list->is_indexed) {
        TRY(stored_list_refresh(list));
    }
    const struct index_versions versions = index_versions(list->index, c->session->profile.party);
    for (size_t i = 0; i < versions.count; i++) {
        const struct index_row *row = &versions.rows[i];
        json_array_append_new(c->files.rows,
                              json_pack("{ss ss sI so sb so}", "contract", c->law.name, "owner",
                                        list->owner, "version", (json_int_t)row->version, "kept",
                                        show_time_json((uint64_t)row->kept_s * NS_PER_S), "listed",
                                        row->listed, "details", details_json(&row->person)));
    }
    TRY(stored_list_status(list));
    return add_bank_entries(c, versions);
}

static void add_document(struct collecting *c, json_t *document)
{
    const char *path = json_string_value(json_object_get(document, "path"));
    struct buf content;
    buf_init(&content, CONTENT_BYTES_MAX);
    if (failed(keyfile_read_public(path, &content, &c->session->why)) || content.size > c->room) {
        c->files.incomplete = true;
    } else {
        char *text = mem_new(base64_length(content.size) + 1, 1);
        base64_encode(buf_bytes(&content), text);
        json_object_set_new(document, "content", json_string(text));
        c->room -= content.size;
        free(text);
    }
    buf_done(&content);
    json_object_set_new(document, "contract", json_string(c->law.name));
    json_object_set_new(document, "file", json_string(strrchr(path, '/') + 1));
    json_object_del(document, "path");
    json_array_append(c->files.documents, document);
}

static err add_documents(struct collecting *c)
{
    json_t *documents = NULL;
    const err e =
        archive_documents_of(&c->folder, c->session->profile.party, &documents, &c->session->why);
    for (size_t i = 0; i < json_array_size(documents); i++) {
        json_t *document = json_array_get(documents, i);
        const struct bytes kind =
            session_text(json_string_value(json_object_get(document, "kind")));
        if (!bytes_equal(kind, bytes_text("bank"))) { /* filed under its issuer, but about others */
            add_document(c, document);
        }
    }
    json_decref(documents);
    return e;
}

static err add_contract(struct collecting *c, const char *directory, const char *contract)
{
    TRY(folder_locate(directory, c->session, contract, &c->folder));
    const err e = law_load(c->session, contract, &c->law);
    if (failed(e)) {
        return session_is_not_found(c->session, e) ? err_ok() : e;
    }
    json_t *owners = stored_list_owners(&c->folder);
    for (size_t i = 0; i < json_array_size(owners); i++) {
        struct stored_list list = {.law = &c->law,
                                   .folder = &c->folder,
                                   .owner = json_string_value(json_array_get(owners, i)),
                                   .header = law_today(&c->law),
                                   .quick = true};
        c->files.incomplete |= failed(add_rows(c, &list));
        stored_list_close(&list);
    }
    json_decref(owners);
    return add_documents(c);
}

struct personal_files personal_files_collect(struct session *s, const char *directory)
{
    struct collecting c = {
        .session = s,
        .room = CONTENT_BYTES_MAX,
        .files = {.rows = json_array(), .documents = json_array(), .bank_entries = json_array()}};
    json_t *contracts = folder_contracts(directory, &s->profile);
    for (void *at = json_object_iter(contracts); at != NULL;
         at = json_object_iter_next(contracts, at)) {
        if (failed(add_contract(&c, directory, json_object_iter_key(at)))) {
            c.files.incomplete = true;
        }
        law_done(&c.law);
    }
    json_decref(contracts);
    return c.files;
}
