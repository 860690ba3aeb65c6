/* Questions about a whole archive. */
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/archive/record.h"
#include "apps/common/archive/seals.h"
#include "base/compare.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "storage/folder_archive.h"

struct audit {
    struct archive *archive;
    const struct folder *folder;
    struct errtext *why;
    const char *wanted; /* a hash, a party or a day */
    json_t *seals, *results;
    json_int_t documents, unsealed, lost, unreadable;
};

/* The record is NULL if it is damaged; the audit's `why` then says so. */
typedef err visitor(struct audit *audit, const char *key, const json_t *record);

static err visit_file(struct audit *audit, const char *file, visitor *visit)
{
    char key[NAME_MAX + 1];
    json_t *record = NULL;
    if (!archive_key_of_file(file, key)) {
        return err_ok();
    }
    err e = archive_record_load(audit->folder, key, &record, audit->why);
    if (!failed(e) || err_is(e, ERR_CORRUPT)) {
        e = visit(audit, key, record);
    }
    json_decref(record);
    return e;
}

static bool add_to_set(void *set, const char *file)
{
    json_object_set_new_nocheck(set, file, json_true());
    return true;
}

/* Each record once, in the order of the files' names. */
static err visit_all(struct audit *audit, visitor *visit)
{
    json_auto_t *set = json_object();
    err e = folder_archive_walk(audit->folder, set, audit->why, add_to_set);
    const char **files = mem_new(json_object_size(set) + 1, sizeof *files);
    size_t count = 0;
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        files[count++] = json_object_iter_key(at);
    }
    qsort((void *)files, count, sizeof *files, compare_texts);
    for (size_t i = 0; i < count && !failed(e); i++) {
        e = visit_file(audit, files[i], visit);
    }
    free((void *)files);
    return e;
}

static struct audit audit_of(struct archive *a)
{
    return (struct audit){.archive = a,
                          .folder = a->request.folder,
                          .why = &a->request.law->session->why,
                          .seals = json_object(),
                          .results = json_array()};
}

static void audit_done(struct audit *audit)
{
    json_decref(audit->seals);
    json_decref(audit->results);
}

static json_t *summary(const json_t *record)
{
    static const char *const NAMES[] = {"kind", "number", "revision", "who", "archived", "sha256"};
    json_t *object = json_object();
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        json_object_set(object, NAMES[i], json_object_get(record, NAMES[i]));
    }
    return object;
}

/* CONFLICT, CORRUPT, IO. */
static err check_document(struct audit *audit, const char *key, const json_t *record)
{
    const json_t *seal = json_object_get(audit->seals, key);
    if (!archive_record_of_ledger(record, &audit->archive->request.law->session->profile)) {
        return err_fail(audit->why, ERR_CONFLICT,
                        "%s is from another ledger; give each ledger its own --directory", key);
    }
    if (seal != NULL && !json_equal(seal, json_object_get(record, "seal"))) {
        return err_fail(audit->why, ERR_CORRUPT,
                        "%s differs from its seal on the ledger; restore it from the backup", key);
    }
    SCOPED(buf) content = buf_empty(ARCHIVE_FILE_MAX);
    return archive_record_content(audit->folder, record, &content, audit->why);
}

/* ---- archive_find_origin ---- */

struct origin_search {
    const struct folder *folder;
    const struct profile *profile;
    enum archive_origin origin;
};

/* Stops at the first record of this ledger, since an archive may have millions. */
static bool note_origin(void *ctx, const char *file)
{
    struct origin_search *s = ctx;
    char key[NAME_MAX + 1];
    struct errtext ignored;
    json_auto_t *record = NULL;
    if (archive_key_of_file(file, key) &&
        !failed(archive_record_load(s->folder, key, &record, &ignored))) {
        s->origin = archive_record_of_ledger(record, s->profile) ? ARCHIVE_OF_THIS_LEDGER
                                                                 : ARCHIVE_OF_OTHER_LEDGERS;
    }
    return s->origin != ARCHIVE_OF_THIS_LEDGER;
}

enum archive_origin archive_find_origin(const struct folder *folder, const struct profile *profile)
{
    struct origin_search s = {.folder = folder, .profile = profile, .origin = ARCHIVE_OF_NO_LEDGER};
    struct errtext ignored;
    (void)failed(folder_archive_walk(folder, &s, &ignored, note_origin));
    return s.origin;
}

/* ---- archive_verify ---- */

static err add_problem(struct audit *audit, const char *key, const char *problem)
{
    const struct archive_request *request = &audit->archive->request;
    if (request->accept_lost && audit->archive->as_issuer) {
        TRY(folder_lock(request->folder, audit->why));
        TRY(archive_write_off(request->folder, key, audit->why));
    }
    if (archive_is_written_off(request->folder, key)) {
        audit->lost++;
        return err_ok();
    }
    json_array_append_new(audit->results,
                          json_pack("{so ss so}", "document", show_text(bytes_text(key)), "problem",
                                    problem, "text", show_text(bytes_text(audit->why->text))));
    return err_ok();
}

/* Removes the document's seal, so that those of missing documents remain. */
static err verify_document(struct audit *audit, const char *key, const json_t *record)
{
    const bool sealed = json_object_get(audit->seals, key) != NULL;
    if (record != NULL && !sealed && !archive_record_is_owned(audit->archive, record)) {
        return err_ok();
    }
    err e = {ERR_CORRUPT};
    if (record != NULL) {
        e = check_document(audit, key, record);
    }
    if (failed(e)) {
        TRY(add_problem(audit, key, err_is(e, ERR_CONFLICT) ? "conflict" : "damaged"));
    }
    audit->documents++;
    audit->unsealed += audit->archive->request.registered && !sealed;
    json_object_del(audit->seals, key);
    return err_ok();
}

static err verify_all(struct audit *audit, json_t **ret)
{
    json_t *seals = audit->seals;
    TRY(archive_seals_read(audit->archive, NULL, seals));
    TRY(visit_all(audit, verify_document));
    for (void *at = json_object_iter(seals); at != NULL; at = json_object_iter_next(seals, at)) {
        const char *key = json_object_iter_key(at);
        (void)err_fail(audit->why, ERR_NOT_FOUND,
                       "%s was issued, but this archive lacks it; restore it from the backup, or "
                       "else add --accept-lost",
                       key);
        TRY(add_problem(audit, key, "missing"));
    }
    *ret = json_pack("{sI sI sI sO}", "lost", audit->lost, "documents", audit->documents,
                     "unsealed", audit->unsealed, "problems", audit->results);
    return err_ok();
}

err archive_verify(struct archive *a, json_t **ret)
{
    struct audit audit = audit_of(a);
    *ret = NULL;
    const err e = verify_all(&audit, ret);
    audit_done(&audit);
    return e;
}

/* ---- archive_identify ---- */

static err match_hash(struct audit *audit, const char *key, const json_t *record)
{
    if (strcmp(json_get_text(record, "sha256"), audit->wanted) != 0 ||
        !archive_record_is_owned(audit->archive, record)) {
        return err_ok();
    }
    const struct archive_id id = {json_get_text(record, "kind"), json_get_text(record, "number"),
                                  json_get_text(record, "who"), json_get_text(record, "facts")};
    struct archive_entry latest;
    TRY(archive_seals_read(audit->archive, key, audit->seals));
    TRY(check_document(audit, key, record));
    const err e = archive_find(audit->archive, &id, &latest);
    const bool replaced = latest.revision > json_get_int(record, "revision");
    json_t *found = summary(record);
    json_object_set_new(found, "sealed", json_boolean(json_object_get(audit->seals, key) != NULL));
    json_object_set_new(found, "replaced", json_boolean(replaced));
    json_array_append_new(audit->results, found);
    archive_entry_done(&latest);
    return e;
}

err archive_identify(struct archive *a, struct bytes content, json_t **ret)
{
    struct audit audit = audit_of(a);
    char hash[ARCHIVE_HASH_SIZE];
    archive_hash(content, hash);
    audit.wanted = hash;
    err e = visit_all(&audit, match_hash);
    if (!failed(e) && json_array_size(audit.results) == 0) {
        e = err_fail(audit.why, ERR_NOT_FOUND, "no document in the archive of %s has these bytes",
                     a->request.law->name);
    }
    *ret = failed(e) ? NULL : json_incref(json_array_get(audit.results, 0));
    audit_done(&audit);
    // cppcheck-suppress returnDanglingLifetime ; an err holds no pointer
    return e;
}

/* ---- archive_list_before ---- */

static err match_age(struct audit *audit, const char *key, const json_t *record)
{
    if (record != NULL && archive_record_is_owned(audit->archive, record) &&
        archive_record_of_ledger(record, &audit->archive->request.law->session->profile) &&
        strcmp(json_get_text(record, "archived"), audit->wanted) < 0) {
        json_t *found = summary(record);
        json_object_update_new(found, json_pack("{ss ss ss sb}", "key", key, "file",
                                                json_get_text(record, "file"), "facts",
                                                json_get_text(record, "facts"), "sealed",
                                                json_object_get(audit->seals, key) != NULL));
        json_array_append_new(audit->results, found);
    }
    return err_ok();
}

err archive_list_before(struct archive *a, int32_t day, json_t **ret)
{
    struct audit audit = audit_of(a);
    char before[CIVIL_DATE_TEXT_MAX];
    civil_day_print(day, before);
    audit.wanted = before;
    err e = archive_seals_read(a, NULL, audit.seals);
    e = failed(e) ? e : visit_all(&audit, match_age);
    *ret = failed(e) ? NULL : json_incref(audit.results);
    audit_done(&audit);
    return e;
}

err archive_read_details(struct archive *a, const json_t *document, json_t **ret)
{
    json_t *record = NULL;
    TRY(archive_record_load(a->request.folder, json_get_text(document, "key"), &record,
                            &a->request.law->session->why));
    *ret = json_incref(json_object_get(record, "details"));
    json_decref(record);
    return err_ok();
}

err archive_remove(struct archive *a, const json_t *document)
{
    return archive_record_remove(a->request.folder, document, &a->request.law->session->why);
}

/* ---- archive_list_to ---- */

static bool count_record(void *count, const char *file)
{
    char key[NAME_MAX + 1];
    *(size_t *)count += archive_key_of_file(file, key);
    return *(size_t *)count <= ARCHIVE_SMALL_DOCUMENTS;
}

/* Removes the document's seal, so that those of missing documents remain. */
static err match_recipient(struct audit *audit, const char *key, const json_t *record)
{
    json_object_del(audit->seals, key);
    if (archive_is_written_off(audit->folder, key)) {
        return err_ok();
    }
    audit->unreadable += record == NULL;
    if (record != NULL && strcmp(json_get_text(record, "who"), audit->wanted) == 0 &&
        strcmp(json_get_text(record, "kind"), "bank") != 0 &&
        archive_record_is_owned(audit->archive, record) &&
        archive_record_of_ledger(record, &audit->archive->request.law->session->profile)) {
        json_t *found = summary(record);
        json_object_update_new(
            found, json_pack("{ss ss}", "key", key, "file", json_get_text(record, "file")));
        json_array_append_new(audit->results, found);
    }
    return err_ok();
}

static err match_key(struct audit *audit, const char *key)
{
    json_auto_t *record = NULL;
    err e = {ERR_NOT_FOUND};
    if (strchr(key, '/') == NULL && strlen(key) < ARCHIVE_KEY_SIZE) {
        e = archive_record_load(audit->folder, key, &record, audit->why);
    }
    if (!failed(e) || err_is(e, ERR_CORRUPT) || err_is(e, ERR_NOT_FOUND)) {
        e = match_recipient(audit, key, record);
    }
    return e;
}

static err search_all(struct audit *audit, const struct archive_search *search, bool *ret_complete)
{
    size_t count = 0;
    TRY(archive_seals_read_to(audit->archive, search->who, audit->seals));
    if (!search->exhaustive) {
        TRY(folder_archive_walk(audit->folder, &count, audit->why, count_record));
    }
    *ret_complete = count <= ARCHIVE_SMALL_DOCUMENTS;
    if (*ret_complete) {
        TRY(visit_all(audit, match_recipient));
    }
    json_auto_t *left = json_copy(audit->seals);
    err e = err_ok();
    for (void *at = json_object_iter(left); at != NULL && !failed(e);
         at = json_object_iter_next(left, at)) {
        e = match_key(audit, json_object_iter_key(at));
    }
    return e;
}

err archive_list_to(struct archive *a, const struct archive_search *search, json_t **ret)
{
    struct audit audit = audit_of(a);
    bool complete = true;
    audit.wanted = search->who;
    const err e = search->key != NULL ? match_key(&audit, search->key)
                                      : search_all(&audit, search, &complete);
    *ret = failed(e) ? NULL
                     : json_pack("{sO sb sI}", "documents", audit.results, "complete", complete,
                                 "unreadable", audit.unreadable);
    audit_done(&audit);
    return e;
}

err archive_read_file(struct archive *a, const json_t *document, struct buf *ret)
{
    struct audit audit = audit_of(a);
    const char *key = json_get_text(document, "key");
    json_auto_t *record = NULL;
    err e = archive_seals_read(a, key, audit.seals);
    e = failed(e) ? e : archive_record_load(audit.folder, key, &record, audit.why);
    e = failed(e) ? e : check_document(&audit, key, record);
    e = failed(e) ? e : archive_record_content(audit.folder, record, ret, audit.why);
    audit_done(&audit);
    return e;
}

/* ---- archive_documents_of ---- */

static err match_party(struct audit *audit, const char *key, const json_t *record)
{
    char path[PATH_MAX];
    SCOPED(buf) content = buf_empty(ARCHIVE_FILE_MAX);
    if (archive_is_written_off(audit->folder, key)) {
        return err_ok();
    }
    if (record == NULL) { /* it may be hers, but its name may reveal another's */
        return err_fail(audit->why, ERR_CORRUPT,
                        "the archive is damaged; its owner can run `concordat directory verify`");
    }
    if (strcmp(json_get_text(record, "who"), audit->wanted) != 0) {
        return err_ok();
    }
    TRY(archive_record_content(audit->folder, record, &content, audit->why));
    (void)folder_find(audit->folder, json_get_text(record, "file"), path);
    json_t *found = summary(record);
    json_object_set_new(found, "path", show_text(bytes_text(path)));
    json_array_append_new(audit->results, found);
    return err_ok();
}

err archive_documents_of(const struct folder *folder, const char *who, json_t **ret,
                         struct errtext *reterr)
{
    struct audit audit = {.folder = folder, .why = reterr, .wanted = who, .results = json_array()};
    const err e = visit_all(&audit, match_party);
    *ret = failed(e) ? NULL : json_incref(audit.results);
    audit_done(&audit);
    // cppcheck-suppress returnDanglingLifetime ; an err holds no pointer
    return e;
}
