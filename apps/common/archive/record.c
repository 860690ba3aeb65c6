#include "apps/common/archive/record.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/hex.h"
#include "base/require.h"
#include "base/scoped.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

#define SEAL_TAG "concordat/archive/v1\n"

enum { FORMAT = 1, NAME_SIZE = 256 };
enum { READABLE_MAX = 80 }; /* of a key; the rest is room for a hash and the revision */

void archive_hash(struct bytes content, char ret[ARCHIVE_HASH_SIZE])
{
    uint8_t digest[SHA256_SIZE];
    sha256(content.data, content.size, digest);
    hex_encode(bytes_of(digest, sizeof digest), ret);
}

void archive_key(const struct archive_id *id, uint32_t revision, char ret[ARCHIVE_KEY_SIZE])
{
    SCOPED(buf) key = buf_empty(ARCHIVE_KEY_SIZE);
    const char *c = id->number;
    buf_printf(&key, "%s-", id->kind);
    for (; *c != '\0' && key.size < READABLE_MAX; c++) {
        if (isalnum((uint8_t)*c) || strchr("._-", *c) != NULL) {
            buf_put_u8(&key, (uint8_t)*c);
        } else {
            buf_printf(&key, "%%%02X", (unsigned)(uint8_t)*c);
        }
    }
    if (*c != '\0') {
        char hash[ARCHIVE_HASH_SIZE];
        archive_hash(bytes_text(id->number), hash);
        buf_printf(&key, "=%.32s", hash);
    }
    if (revision > 1) {
        buf_printf(&key, "+%u", revision);
    }
    require(!key.overflow);
    snprintf(ret, ARCHIVE_KEY_SIZE, "%.*s", (int)key.size, (const char *)key.data);
}

bool archive_key_of_file(const char *file, char ret[NAME_MAX + 1])
{
    const char *dot = strrchr(file, '.');
    if (dot == NULL || strcmp(dot, ARCHIVE_RECORD_SUFFIX) != 0) {
        return false;
    }
    snprintf(ret, NAME_MAX + 1, "%.*s", (int)(dot - file), file);
    return true;
}

/* Appends the file's text, and adds the seal to the record. */
static void seal_record(json_t *record, struct buf *out)
{
    uint8_t digest[SHA256_SIZE];
    char seal[ARCHIVE_HASH_SIZE];
    SCOPED_FREE char *text = json_dumps(record, JSON_COMPACT | JSON_SORT_KEYS);
    require(text != NULL);
    const struct bytes body = bytes_text(text);
    sha256_tagged(SEAL_TAG, &body, 1, digest);
    hex_encode(bytes_of(digest, sizeof digest), seal);
    buf_printf(out, "{\"seal\":\"%s\",\"record\":%s}\n", seal, text);
    json_set_text(record, "seal", seal);
}

/* NULL unless sealing the record again gives the same text. */
static json_t *intact_record(struct bytes text)
{
    json_auto_t *file = json_loadb((const char *)text.data, text.size, JSON_ALLOW_NUL, NULL);
    json_t *record = json_object_get(file, "record");
    json_t *intact = NULL;
    if (json_is_object(record)) {
        SCOPED(buf) expected = buf_empty(ARCHIVE_FILE_MAX);
        seal_record(record, &expected);
        intact = bytes_equal(text, buf_bytes(&expected)) ? json_incref(record) : NULL;
    }
    return intact;
}

err archive_record_load(const struct folder *folder, const char *key, json_t **ret,
                        struct errtext *reterr)
{
    char name[NAME_SIZE];
    char path[PATH_MAX];
    SCOPED(buf) text = buf_empty(ARCHIVE_FILE_MAX);
    *ret = NULL;
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX, key);
    if (!folder_find(folder, name, path)) {
        return err_fail(reterr, ERR_NOT_FOUND, "the archive has no %s", key);
    }
    err e = keyfile_read_public(path, &text, reterr);
    json_t *record = failed(e) ? NULL : intact_record(buf_bytes(&text));
    TRY(e);
    if (strcmp(json_get_text(record, "key"), key) != 0) {
        e = err_fail(reterr, ERR_CORRUPT, "%s is damaged; restore it from the backup", name);
    } else if (json_get_int(record, "format") != FORMAT) {
        e = err_fail(reterr, ERR_UNSUPPORTED, "%s needs a newer release of concordat", name);
    } else {
        *ret = json_incref(record);
    }
    json_decref(record);
    return e;
}

err archive_record_content(const struct folder *folder, const json_t *record, struct buf *ret,
                           struct errtext *reterr)
{
    const char *name = json_get_text(record, "file");
    char path[PATH_MAX];
    char hash[ARCHIVE_HASH_SIZE];
    buf_clear(ret);
    if (!folder_find(folder, name, path)) {
        return err_fail(reterr, ERR_CORRUPT, "%s is missing; restore it from the backup", name);
    }
    TRY(keyfile_read_public(path, ret, reterr));
    archive_hash(buf_bytes(ret), hash);
    if (strcmp(hash, json_get_text(record, "sha256")) != 0) {
        return err_fail(reterr, ERR_CORRUPT, "%s is damaged; restore it from the backup", name);
    }
    return err_ok();
}

err archive_record_remove(struct folder *folder, const json_t *record, struct errtext *reterr)
{
    char name[NAME_SIZE];
    const char *key = json_get_text(record, "key");
    TRY(folder_remove(folder, json_get_text(record, "file"), reterr));
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s.lost", key);
    TRY(folder_remove(folder, name, reterr));
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX, key);
    return folder_remove(folder, name, reterr);
}

bool archive_is_written_off(const struct folder *folder, const char *key)
{
    char name[NAME_SIZE];
    char path[PATH_MAX];
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s.lost", key);
    return folder_find(folder, name, path);
}

err archive_write_off(struct folder *folder, const char *key, struct errtext *reterr)
{
    char name[NAME_SIZE];
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s.lost", key);
    const err e = folder_put(folder, name, bytes_text(""), reterr);
    return err_is(e, ERR_EXISTS) ? err_ok() : e;
}

bool archive_record_of_ledger(const json_t *record, const struct profile *profile)
{
    char ledger[ARCHIVE_HASH_SIZE];
    hex_encode(bytes_of(profile->ledger_id, sizeof profile->ledger_id), ledger);
    return strcmp(ledger, json_get_text(record, "ledger")) == 0;
}

bool archive_record_is_owned(const struct archive *a, const json_t *record)
{
    for (size_t i = 0; i < json_array_size(a->owners); i++) {
        if (json_equal(json_array_get(a->owners, i), json_object_get(record, "owner"))) {
            return true;
        }
    }
    return false;
}

/* NULL: a text is not UTF-8. */
static json_t *new_record(const struct archive_request *request, const struct archive_id *id,
                          uint32_t revision, const struct archive_file *file)
{
    const struct profile *profile = &request->law->session->profile;
    const time_t now = time(NULL);
    struct tm utc;
    uint8_t secret[SHA256_SIZE];
    char key[ARCHIVE_KEY_SIZE];
    char hash[ARCHIVE_HASH_SIZE];
    char salt[ARCHIVE_HASH_SIZE];
    char ledger[ARCHIVE_HASH_SIZE];
    char archived[NAME_SIZE];
    char name[NAME_SIZE];
    archive_key(id, revision, key);
    archive_hash(file->content, hash);
    random_bytes(secret, sizeof secret);
    hex_encode(bytes_of(secret, sizeof secret), salt);
    hex_encode(bytes_of(profile->ledger_id, sizeof profile->ledger_id), ledger);
    (void)strftime(archived, sizeof archived, "%FT%TZ", gmtime_r(&now, &utc));
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s.%.16s.%s", key, hash, file->extension);
    return json_pack("{si ss ss ss ss ss ss sI ss ss ss ss ss ss sO}", "format", FORMAT, "ledger",
                     ledger, "contract", request->law->name, "owner", request->issuer, "key", key,
                     "kind", id->kind, "number", id->number, "revision", (json_int_t)revision,
                     "who", id->who, "facts", id->facts, "archived", archived, "file", name,
                     "sha256", hash, "salt", salt, "details", file->details);
}

static err store_files(struct archive *a, json_t *record, struct bytes content, struct buf *scratch,
                       struct errtext *reterr)
{
    char name[NAME_SIZE];
    struct folder *folder = a->request.folder;
    err e = folder_group_put(folder, &a->contents, json_get_text(record, "file"), content, reterr);
    if (err_is(e, ERR_EXISTS)) { /* left by an interrupted run */
        e = archive_record_content(folder, record, scratch, reterr);
    }
    TRY(e);
    buf_clear(scratch);
    seal_record(record, scratch);
    require(!scratch->overflow);
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX,
             json_get_text(record, "key"));
    return folder_group_put(folder, &a->records, name, buf_bytes(scratch), reterr);
}

err archive_record_store(struct archive *a, const struct archive_id *id, uint32_t revision,
                         const struct archive_file *file, json_t **ret)
{
    const struct archive_request *request = &a->request;
    struct errtext *why = &request->law->session->why;
    SCOPED(buf) scratch = buf_empty(ARCHIVE_FILE_MAX);
    require(revision >= 1);
    require(json_is_object(file->details));
    json_t *record = new_record(request, id, revision, file);
    if (record == NULL) {
        return err_fail(why, ERR_INVALID, "%s %s has a text that is not UTF-8", id->kind,
                        id->number);
    }
    if (!a->as_issuer) {
        json_object_set_new(record, "downloaded", json_true());
    }
    const err e = store_files(a, record, file->content, &scratch, why);
    *ret = failed(e) ? NULL : json_incref(record);
    json_decref(record);
    return e;
}
