#include "apps/common/archive/archive.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/common/archive/record.h"
#include "apps/common/archive/seals.h"
#include "apps/common/paused.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "crypto/cert.h"
#include "input/json_access.h"

static bool certificate_names(const char *path, const char *party, bool if_none)
{
    struct cert *cert = NULL;
    if (path == NULL || failed(cert_read(path, &cert, NULL))) {
        return false;
    }
    const struct identity_parties parties = cert_read_parties(cert);
    bool named = parties.count == 0 && if_none;
    for (size_t i = 0; i < parties.count; i++) {
        named = named || bytes_equal(parties.names[i], bytes_text(party));
    }
    free(parties.names);
    cert_free(cert);
    return named;
}

/* A certificate without parties reads for a whole institution: enough on its own machine. */
static bool acts_for_issuer(const struct archive_request *request)
{
    const struct profile *profile = &request->law->session->profile;
    if (profile_key_path(profile, request->issuer) != NULL) {
        return true;
    }
    if (profile->party != NULL) {
        return strcmp(profile->party, request->issuer) == 0;
    }
    return certificate_names(profile->cert, request->issuer, !request->folder->in_job);
}

err archive_begin(const struct archive_request *request, struct archive *ret)
{
    struct law_parties earlier;
    const char *path = request->folder->path;
    *ret = (struct archive){.request = *request,
                            .as_issuer = acts_for_issuer(request),
                            .owners = json_pack("[s]", request->issuer),
                            .unsealed = json_object()};
    if (access(path, X_OK) != 0 && errno == EACCES) {
        ret->unreadable = true;
        ret->unwritable = true;
        (void)err_fail(&ret->lock_failure, ERR_DENIED, "no permission for %s", path);
        report_warning("the archive is not read: %s", ret->lock_failure.text);
    }
    TRY(law_predecessors(request->law, bytes_text(request->issuer), &earlier));
    for (size_t i = 0; i < earlier.count; i++) {
        const struct bytes name = earlier.names[i];
        json_array_append_new(ret->owners, json_stringn((const char *)name.data, name.size));
    }
    return err_ok();
}

void archive_done(struct archive *a)
{
    json_decref(a->owners);
    json_decref(a->unsealed);
    folder_group_discard(&a->contents);
    folder_group_discard(&a->records);
    *a = (struct archive){0};
}

void archive_entry_done(struct archive_entry *entry)
{
    json_decref(entry->record);
    *entry = (struct archive_entry){.state = ARCHIVE_NEW};
}

bool archive_lock(struct archive *a)
{
    a->unwritable = a->unwritable || failed(folder_lock(a->request.folder, &a->lock_failure));
    return !a->unwritable;
}

err archive_check_writable(struct archive *a)
{
    if (!a->as_issuer || archive_lock(a)) {
        return err_ok();
    }
    return err_fail(
        &a->request.law->session->why, ERR_IO,
        "no document is issued, because it could not be archived: %s; %s", a->lock_failure.text,
        a->request.folder->in_job ? "ask the gateway's operator" : "make that folder writable");
}

static void set_found(struct archive_entry *entry, uint32_t revision, json_t *record)
{
    archive_entry_done(entry);
    *entry =
        (struct archive_entry){ARCHIVE_FOUND, revision, record, json_object_get(record, "details")};
}

/* The record or the seal may be NULL. NOT_FOUND, CONFLICT, CORRUPT. */
static err check_record(const struct archive *a, const struct archive_id *id, const json_t *record,
                        const char *seal)
{
    struct session *s = a->request.law->session;
    if (record == NULL) {
        return err_fail(&s->why, ERR_NOT_FOUND,
                        "it was issued, but this archive lacks it; use the archive that has it, or "
                        "restore the backup");
    }
    if (!archive_record_of_ledger(record, &s->profile)) {
        return err_fail(&s->why, ERR_CONFLICT,
                        "the archive has this number from another ledger; give each ledger its own "
                        "--directory");
    }
    if (strcmp(json_get_text(record, "contract"), a->request.law->name) != 0 ||
        strcmp(json_get_text(record, "who"), id->who) != 0 ||
        strcmp(json_get_text(record, "facts"), id->facts) != 0) {
        return err_fail(&s->why, ERR_CONFLICT,
                        "the archive has this number with another recipient, date or amount, as "
                        "after a recovery; compare the ledger with %s",
                        json_get_text(record, "file"));
    }
    if (seal != NULL && strcmp(seal, json_get_text(record, "seal")) != 0) {
        return err_fail(&s->why, ERR_CORRUPT,
                        "it differs from its seal on the ledger; use the archive that has the "
                        "original, or restore the backup");
    }
    SCOPED(buf) content = buf_empty(ARCHIVE_FILE_MAX);
    return archive_record_content(a->request.folder, record, &content, &s->why);
}

/* Advances the entry by one revision, if the folder or the ledger has another. */
static err find_next(struct archive *a, const struct archive_id *id, const json_t *seals,
                     struct archive_entry *entry)
{
    struct errtext *why = &a->request.law->session->why;
    const uint32_t revision = entry->revision + 1;
    struct errtext cause = {""};
    char key[ARCHIVE_KEY_SIZE];
    json_t *record = NULL;
    archive_key(id, revision, key);
    const char *seal = json_get_text_or_null(seals, key);
    err e = {ERR_NOT_FOUND};
    if (!a->unreadable) {
        e = archive_record_load(a->request.folder, key, &record, &cause);
    }
    if (err_is(e, ERR_NOT_FOUND) && seal == NULL) {
        return err_ok();
    }
    *why = cause;
    if (!failed(e) || err_is(e, ERR_NOT_FOUND)) {
        e = check_record(a, id, record, seal);
    }
    if (!failed(e)) {
        set_found(entry, revision, record);
        if (seal == NULL) {
            archive_seals_queue(a, record);
        }
        return err_ok();
    }
    const bool foreign = !archive_record_of_ledger(record, &a->request.law->session->profile);
    json_decref(record);
    archive_entry_done(entry);
    entry->revision = revision;
    e = err_wrapf(why, e, "%s %s", id->kind, id->number);
    if (err_is(e, ERR_NOT_FOUND)) {
        entry->state = ARCHIVE_MISSING;
    } else if (err_is(e, ERR_CONFLICT)) {
        entry->state = foreign ? ARCHIVE_FOREIGN : ARCHIVE_CONFLICT;
    } else if (err_is(e, ERR_CORRUPT)) {
        entry->state = ARCHIVE_DAMAGED;
    } else {
        return e;
    }
    return err_ok();
}

/* The last revision that has a seal. An earlier one that is damaged or conflicts gets none. */
static uint32_t last_sealed(const char *first_key, json_t *seals)
{
    const size_t size = strlen(first_key);
    uint32_t last = 1;
    for (void *at = json_object_iter(seals); at != NULL; at = json_object_iter_next(seals, at)) {
        const char *key = json_object_iter_key(at);
        if (strncmp(key, first_key, size) == 0 && key[size] == '+') {
            const uint32_t revision = (uint32_t)strtoul(key + size + 1, NULL, 10);
            if (revision > last) {
                last = revision;
            }
        }
    }
    return last;
}

static err find_latest(struct archive *a, const struct archive_id *id, const json_t *seals,
                       struct archive_entry *entry)
{
    uint32_t before;
    do {
        before = entry->revision;
        TRY(find_next(a, id, seals, entry));
    } while (entry->revision > before && !a->request.originals);
    return err_ok();
}

err archive_find(struct archive *a, const struct archive_id *id, struct archive_entry *ret)
{
    char key[ARCHIVE_KEY_SIZE];
    json_auto_t *seals = json_object();
    *ret = (struct archive_entry){.state = ARCHIVE_NEW};
    archive_key(id, 1, key);
    err e = archive_seals_read(a, key, seals);
    if (!a->request.originals && json_object_get(seals, key) == NULL) {
        ret->revision = last_sealed(key, seals) - 1;
    }
    e = failed(e) ? e : find_latest(a, id, seals, ret);
    if (!failed(e) && ret->state == ARCHIVE_NEW && a->request.issuing &&
        !a->request.folder->locked && archive_lock(a)) {
        e = find_latest(a, id, seals, ret); /* another process may have issued it meanwhile */
    }
    require((ret->state == ARCHIVE_FOUND) == (ret->record != NULL));
    return e;
}

err archive_was_issued(struct archive *a, const struct archive_id *id, bool *ret)
{
    char key[ARCHIVE_KEY_SIZE];
    char name[sizeof FOLDER_ARCHIVE + ARCHIVE_KEY_SIZE + sizeof ARCHIVE_RECORD_SUFFIX];
    char path[PATH_MAX];
    archive_key(id, 1, key);
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX, key);
    if (folder_find(a->request.folder, name, path)) {
        *ret = true;
        return err_ok();
    }
    json_auto_t *seals = json_object();
    TRY(archive_seals_read(a, key, seals));
    *ret = json_object_size(seals) > 0;
    return err_ok();
}

err archive_content(struct archive *a, const struct archive_entry *entry, struct buf *ret)
{
    require(entry->state == ARCHIVE_FOUND);
    return archive_record_content(a->request.folder, entry->record, ret,
                                  &a->request.law->session->why);
}

void archive_group_begin(struct archive *a)
{
    require(!a->grouping);
    a->grouping = true;
}

/* A record must never be there without its content. */
err archive_group_end(struct archive *a)
{
    struct errtext *why = &a->request.law->session->why;
    a->grouping = false;
    const err e = folder_group_commit(&a->contents, why);
    if (failed(e)) {
        folder_group_discard(&a->records);
        return e;
    }
    return folder_group_commit(&a->records, why);
}

err archive_issue(struct archive *a, const struct archive_id *id, const struct archive_file *file,
                  struct archive_entry *entry)
{
    json_t *record = NULL;
    require(!a->request.originals);
    if (!archive_lock(a)) {
        return err_ok();
    }
    if (!a->unpaused) {
        TRY(paused_check(a->request.law->session, a->request.law->name));
        TRY(archive_seals_check_pause(a));
        a->unpaused = true;
    }
    if (entry->state == ARCHIVE_MISSING || entry->state == ARCHIVE_DAMAGED) {
        char key[ARCHIVE_KEY_SIZE];
        archive_key(id, entry->revision, key);
        TRY(archive_write_off(a->request.folder, key, &a->request.law->session->why));
    }
    TRY(archive_record_store(a, id, entry->revision + 1, file, &record));
    const err e = a->grouping ? err_ok() : archive_group_end(a);
    if (failed(e)) {
        json_decref(record);
        return e;
    }
    set_found(entry, entry->revision + 1, record);
    archive_seals_queue(a, record);
    return err_ok();
}
