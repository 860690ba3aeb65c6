#include "apps/common/directory/personal_files.h"

#include <stdlib.h>

#include "apps/common/archive/archive.h"
#include "apps/common/directory/file_rows.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/stored_list.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

/* Thirty years of monthly invoices. Encoded twice, they still fit a job's response. */
enum { CONTENT_BYTES_MAX = 12 << 20 };

struct collecting {
    struct session *session;
    const struct personal_search *search;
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

/* Takes the reference to `fields`. */
static void add_of_list(json_t *items, const struct stored_list *list, json_t *fields)
{
    json_t *item = json_pack("{ss ss}", "contract", list->law->name, "owner", list->owner);
    json_object_update_new(item, fields);
    json_array_append_new(items, item);
}

/* The index has only the known columns, and nothing about meters. */
static void add_other_columns(struct collecting *c, const struct stored_list *list)
{
    const char *party = c->search->party;
    json_auto_t *rows =
        list->has_file ? file_rows_of(list->path, c->law.name, list->header, party) : json_array();
    c->files.incomplete |= rows == NULL;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        add_of_list(c->files.file_rows, list, json_pack("{sO}", "cells", json_array_get(rows, i)));
    }

    json_auto_t *edits = index_edit_of(list->index, party);
    const json_t *meters = json_object_get(edits, "meters");
    for (size_t i = 0; i < json_array_size(meters); i++) {
        add_of_list(c->files.meter_edits, list, json_incref(json_array_get(meters, i)));
    }
}

static void add_identity(struct collecting *c, const struct stored_list *list,
                         struct index_versions versions)
{
    struct bank_identity *identity = c->search->identity;
    json_auto_t *parties = json_pack("[s]", c->search->party);
    bank_identity_add(identity, versions);
    for (void *at = json_object_iter(identity->accounts); at != NULL;
         at = json_object_iter_next(identity->accounts, at)) {
        bank_identity_check_shared(identity, list->index, json_object_iter_key(at), parties);
    }
}

static err add_list(struct collecting *c, struct stored_list *list)
{
    TRY(stored_list_open(list));
    if (!list->is_indexed) {
        TRY(stored_list_refresh(list));
    }
    const struct index_versions versions = index_versions(list->index, c->search->party);
    if (versions.count == 0) {
        return stored_list_status(list);
    }
    add_of_list(c->files.lists, list, json_object());
    for (size_t i = 0; i < versions.count; i++) {
        const struct index_row *row = &versions.rows[i];
        add_of_list(c->files.rows, list,
                    json_pack("{sI so sb so}", "version", (json_int_t)row->version, "kept",
                              show_time_json((uint64_t)row->kept_s * NS_PER_S), "listed",
                              row->listed, "details", details_json(&row->person)));
    }
    add_identity(c, list, versions);
    if (c->search->with_content) {
        add_other_columns(c, list);
    }
    return stored_list_status(list);
}

static void add_content(struct collecting *c, json_t *document)
{
    const char *path = json_get_text_or_null(document, "path");
    SCOPED(buf) content = buf_empty(CONTENT_BYTES_MAX);
    if (failed(keyfile_read_public(path, &content, &c->session->why)) || content.size > c->room) {
        c->files.incomplete = true;
    } else {
        SCOPED_FREE char *text = mem_new(base64_length(content.size) + 1, 1);
        base64_encode(buf_bytes(&content), text);
        json_set_text(document, "content", text);
        c->room -= content.size;
    }
}

static void add_document(struct collecting *c, json_t *document)
{
    const char *path = json_get_text_or_null(document, "path");
    if (c->search->with_content) {
        add_content(c, document);
    }
    json_set_text(document, "contract", c->law.name);
    json_set_text(document, "file", strrchr(path, '/') + 1);
    json_object_del(document, "path");
    json_array_append(c->files.documents, document);
}

static err add_documents(struct collecting *c)
{
    json_auto_t *documents = NULL;
    const err e = archive_documents_of(&c->folder, c->search->party, &documents, &c->session->why);
    JSON_EACH (document, documents) {
        const struct bytes kind = session_text(json_get_text_or_null(document, "kind"));
        if (!bytes_equal(kind, bytes_text("bank"))) { /* filed under its issuer, but about others */
            add_document(c, document);
        }
    }
    return e;
}

static err add_lists_and_documents(struct collecting *c)
{
    json_auto_t *owners = stored_list_owners(&c->folder);
    for (size_t i = 0; i < json_array_size(owners); i++) {
        const char *owner = json_string_value(json_array_get(owners, i));
        struct stored_list list = {.law = &c->law,
                                   .folder = &c->folder,
                                   .owner = owner,
                                   .header = header_naming(&c->law, owner),
                                   .quick = true};
        c->files.incomplete |= failed(add_list(c, &list));
        stored_list_close(&list);
    }
    return add_documents(c);
}

/* Sets whether the ledger has that contract. */
static err add_contract(struct collecting *c, const char *contract, bool *ret_exists)
{
    *ret_exists = false;
    TRY(folder_locate(c->search->directory, c->session, contract, &c->folder));
    const err e = law_load(c->session, contract, &c->law);
    if (failed(e)) {
        return session_is_not_found(c->session, e) ? err_ok() : e;
    }
    *ret_exists = true;
    return add_lists_and_documents(c);
}

static err add_bank_entries(struct collecting *c, const char *contract)
{
    const struct kept_search search = {contract, c->search->identity, c->files.bank_entries,
                                       c->files.doubtful_entries};
    TRY(folder_locate(c->search->directory, c->session, contract, &c->folder));
    return kept_entries_find(&c->folder, &search, &c->session->why);
}

struct personal_files personal_files_collect(struct session *s,
                                             const struct personal_search *search)
{
    struct collecting c = {.session = s,
                           .search = search,
                           .room = CONTENT_BYTES_MAX,
                           .files = {.lists = json_array(),
                                     .rows = json_array(),
                                     .file_rows = json_array(),
                                     .meter_edits = json_array(),
                                     .documents = json_array(),
                                     .bank_entries = json_array(),
                                     .doubtful_entries = json_array()}};
    json_auto_t *folders = folder_contracts(search->directory, &s->profile);
    json_auto_t *contracts = json_array();
    for (void *at = json_object_iter(folders); at != NULL;
         at = json_object_iter_next(folders, at)) {
        bool exists = false;
        c.files.incomplete |= failed(add_contract(&c, json_object_iter_key(at), &exists));
        law_done(&c.law);
        if (exists) {
            json_array_append_new(contracts, json_string(json_object_iter_key(at)));
        }
    }
    /* After all lists: an import keeps its entries with its first contract, which may lack her. */
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        c.files.incomplete |=
            failed(add_bank_entries(&c, json_string_value(json_array_get(contracts, i))));
    }
    return c.files;
}

void personal_files_done(struct personal_files *files)
{
    json_t *owned[] = {files->lists,           files->rows,      files->file_rows,
                       files->meter_edits,     files->documents, files->bank_entries,
                       files->doubtful_entries};
    for (size_t i = 0; i < sizeof owned / sizeof(json_t *); i++) {
        json_decref(owned[i]);
    }
    *files = (struct personal_files){0};
}
