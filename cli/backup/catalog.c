#include "cli/backup/catalog.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

#include "base/hex.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/json_bytes.h"
#include "input/json_access.h"
#include "storage/dir.h"
#include "storage/owner.h"
#include "storage/smallfile.h"
#include "storage/tree.h"
#include "storage/verified_backup.h"

#define MANIFEST_NAME "backup.json"
#define CHECK_SUFFIX ".checked.json"

enum {
    FORMAT = 1,
    FORMAT_ENCRYPTED = 2,
    ARENA_BYTES = 64 << 20,
    MANIFEST_BYTES = 32 << 20, /* TREE_FILES_MAX files and more */
    CHECK_BYTES = 4096,
};

/* ---- one backup ---- */

void backup_init(struct backup *b, const char *dir)
{
    *b = (struct backup){.origin = "", .institution = "", .node = "", .key_id = ""};
    snprintf(b->dir, sizeof b->dir, "%s", dir);
    arena_init(&b->arena, ARENA_BYTES);
}

void backup_done(struct backup *b)
{
    arena_done(&b->arena);
    free(b->files);
    b->files = NULL;
    b->file_count = b->file_room = 0;
}

void backup_add(struct backup *b, const char *name, uint64_t size, const uint8_t sha256[32],
                const char *mark)
{
    if (b->file_count == b->file_room) {
        b->file_room = b->file_room == 0 ? 64 : 2 * b->file_room;
        b->files = mem_resize(b->files, b->file_room, sizeof *b->files);
    }
    struct backup_file *f = &b->files[b->file_count++];
    *f = (struct backup_file){.name = arena_text(&b->arena, bytes_text(name)),
                              .size = size,
                              .mark = arena_text(&b->arena, bytes_text(mark))};
    memcpy(f->sha256, sha256, sizeof f->sha256);
}

const struct backup_file *backup_find(const struct backup *b, const char *name)
{
    for (size_t i = 0; i < b->file_count; i++) {
        if (strcmp(b->files[i].name, name) == 0) {
            return &b->files[i];
        }
    }
    return NULL;
}

uint64_t backup_bytes(const struct backup *b)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < b->file_count; i++) {
        sum += b->files[i].size;
    }
    return sum;
}

err backup_dirs_make(const char *dir, struct errtext *reterr)
{
    char path[BACKUP_PATH_MAX + 8];
    snprintf(path, sizeof path, "%s/state", dir);
    TRY(dir_make(path, reterr));
    snprintf(path, sizeof path, "%s/" BACKUP_ACCESS_LOG, dir);
    TRY(dir_make(path, reterr));
    snprintf(path, sizeof path, "%s/log", dir);
    return dir_make(path, reterr);
}

static err dirs_sync(const struct backup *b, struct errtext *reterr)
{
    static const char *const NAMES[] = {"state", "log", BACKUP_ACCESS_LOG, "."};
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        char path[BACKUP_PATH_MAX + 8];
        snprintf(path, sizeof path, "%s/%s", b->dir, NAMES[i]);
        TRY(dir_sync(path, reterr));
    }
    return err_ok();
}

/* ---- the manifest ---- */

/* Takes the reference. */
static err json_write(const char *dir, const char *name, json_t *document, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    SCOPED_FREE char *text = json_dumps(document, JSON_INDENT(1));
    json_decref(document);
    require(text != NULL);
    return tree_replace(&files, dir, name, bytes_text(text), reterr);
}

err backup_write(const struct backup *b, struct errtext *reterr)
{
    TRY(dirs_sync(b, reterr));
    json_t *files = json_array();
    for (size_t i = 0; i < b->file_count; i++) {
        const struct backup_file *f = &b->files[i];
        json_t *item = json_pack("{s:s,s:I,s:o}", "name", f->name, "size", (json_int_t)f->size,
                                 "sha256", show_hex(bytes_of(f->sha256, 32)));
        if (f->mark[0] != '\0') {
            json_set_text(item, "mark", f->mark);
        }
        json_array_append_new(files, item);
    }
    json_t *document = json_pack(
        "{s:i,s:s,s:o,s:s,s:s,s:I,s:I,s:I,s:I,s:I,s:o}", "concordat_backup", FORMAT, "origin",
        b->origin, "ledger_id", show_hex(bytes_of(b->ledger_id, 32)), "institution", b->institution,
        "node", b->node, "made_ns", (json_int_t)b->made_ns, "height", (json_int_t)b->height,
        "time_ns", (json_int_t)b->time_ns, "checkpoint_height", (json_int_t)b->checkpoint,
        "cosigned_size", (json_int_t)b->cosigned_size, "files", files);
    json_set_int(document, "purged_height", (json_int_t)b->purged_height);
    json_set_int(document, "current_ns", (json_int_t)b->current_ns);
    json_set_int(document, "epoch", b->epoch);
    json_set_int(document, "epoch_height", (json_int_t)b->epoch_height);
    if (b->key_id[0] != '\0') {
        json_set_int(document, "concordat_backup", FORMAT_ENCRYPTED);
        json_set_text(document, "key_id", b->key_id);
    }
    return json_write(b->dir, MANIFEST_NAME, document, reterr);
}

/* A path inside the backup, whoever wrote the manifest. */
static bool name_is_safe(const char *name)
{
    return name[0] != '\0' && name[0] != '/' && strstr(name, "..") == NULL;
}

static bool files_take(struct backup *b, const json_t *files)
{
    size_t i;
    json_t *item;
    json_array_foreach(files, i, item)
    {
        const char *name = NULL;
        const char *sum = NULL;
        const char *mark = "";
        json_int_t size = -1;
        uint8_t sha256[32];
        if (json_unpack(item, "{s:s,s:I,s:s,s?s}", "name", &name, "size", &size, "sha256", &sum,
                        "mark", &mark) != 0 ||
            size < 0 || !name_is_safe(name) ||
            failed(hex_decode(bytes_text(sum), sha256, sizeof sha256))) {
            return false;
        }
        backup_add(b, name, (uint64_t)size, sha256, mark);
    }
    return b->file_count > 0;
}

static bool manifest_take(struct backup *b, json_t *j)
{
    const char *origin = NULL;
    const char *id = NULL;
    const char *institution = NULL;
    const char *node = NULL;
    json_t *files = NULL;
    json_int_t n[5];
    if (json_unpack(j, "{s:s,s:s,s:s,s:s,s:I,s:I,s:I,s:I,s:I,s:o}", "origin", &origin, "ledger_id",
                    &id, "institution", &institution, "node", &node, "made_ns", &n[0], "height",
                    &n[1], "time_ns", &n[2], "checkpoint_height", &n[3], "cosigned_size", &n[4],
                    "files", &files) != 0 ||
        !json_is_array(files) || failed(hex_decode(bytes_text(id), b->ledger_id, 32))) {
        return false;
    }
    b->origin = arena_text(&b->arena, bytes_text(origin));
    b->institution = arena_text(&b->arena, bytes_text(institution));
    b->node = arena_text(&b->arena, bytes_text(node));
    b->made_ns = (uint64_t)n[0];
    b->height = (uint64_t)n[1];
    b->time_ns = (uint64_t)n[2];
    b->checkpoint = (uint64_t)n[3];
    b->cosigned_size = (uint64_t)n[4];
    b->purged_height = (uint64_t)json_get_int(j, "purged_height");
    b->epoch = (uint32_t)json_get_int(j, "epoch");
    b->epoch_height = (uint64_t)json_get_int(j, "epoch_height");
    const json_t *current = json_object_get(j, "current_ns"); /* not written by release 0.2 */
    b->current_ns = current == NULL ? b->made_ns : (uint64_t)json_integer_value(current);
    const char *key_id = json_get_text_or_null(j, "key_id");
    b->key_id = key_id == NULL ? "" : arena_text(&b->arena, bytes_text(key_id));
    return files_take(b, files);
}

/* NOT_FOUND; INVALID: no JSON. */
static err json_read(const char *path, size_t most, json_t **ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct buf text;
    json_error_t why;
    buf_init(&text, most);
    err e = tree_read(&files, path, most, &text, reterr);
    if (!failed(e)) {
        *ret = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, &why);
        if (*ret == NULL) {
            e = err_fail(reterr, ERR_INVALID, "%s:%d: %s", path, why.line, why.text);
        }
    }
    buf_done(&text);
    return e;
}

err backup_read(const char *dir, struct backup *ret, struct errtext *reterr)
{
    char path[BACKUP_PATH_MAX + sizeof MANIFEST_NAME];
    json_t *document = NULL;
    backup_init(ret, dir);
    snprintf(path, sizeof path, "%s/%s", dir, MANIFEST_NAME);
    err e = json_read(path, MANIFEST_BYTES, &document, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_fail(reterr, ERR_NOT_FOUND,
                        "%s: no backup, or one that was interrupted: it has no %s", dir,
                        MANIFEST_NAME);
    }
    TRY(e);
    json_int_t format = json_get_int(document, "concordat_backup");
    if (format > FORMAT_ENCRYPTED) {
        e = err_fail(reterr, ERR_UNSUPPORTED, "%s: written by a newer release: use that one", path);
    } else if (format < FORMAT || !manifest_take(ret, document)) {
        e = err_fail(reterr, ERR_INVALID, "%s: is no manifest of a backup, or is damaged", path);
    }
    json_decref(document);
    return e;
}

bool backup_precedes(const struct backup *b, uint32_t epoch)
{
    return epoch > 1 && b->epoch < epoch;
}

err backup_plain_check(const char *dir, struct errtext *reterr)
{
    struct backup b;
    const bool encrypted = !failed(backup_read(dir, &b, NULL)) && b.key_id[0] != '\0';
    backup_done(&b);
    return encrypted ? err_fail(reterr, ERR_DENIED,
                                "%s is encrypted: `concordat backup verify` takes --key, and "
                                "`concordat backup decrypt` makes a plain copy",
                                dir)
                     : err_ok();
}

/* ---- a directory of them ---- */

void backup_name(uint64_t wall_ns, char ret[BACKUP_NAME_SIZE])
{
    show_time(wall_ns, ret);
    for (char *c = ret; *c != '\0'; c++) {
        *c = *c == ':' ? '-' : *c; /* which not every file system takes */
    }
}

static bool is_backup(const char *dir, const char *name)
{
    char path[BACKUP_PATH_MAX];
    int n = snprintf(path, sizeof path, "%s/%s/%s", dir, name, MANIFEST_NAME);
    return n > 0 && (size_t)n < sizeof path && access(path, F_OK) == 0;
}

/* A recovery may abandon backups whose names are later, because a clock was wrong or the old data
 * directory was still backed up. A backup of an older release counts as of the first epoch, and
 * one with a damaged manifest as of its predecessor's. */
static void order_by_epoch(const char *dir, struct backup_names *names)
{
    SCOPED_FREE uint32_t *epochs = mem_new(names->count + 1, sizeof *epochs);
    uint32_t epoch = 1;
    for (size_t i = 0; i < names->count; i++) {
        char path[BACKUP_PATH_MAX];
        char name[BACKUP_NAME_SIZE];
        struct backup b;
        memcpy(name, names->list[i], sizeof name);
        snprintf(path, sizeof path, "%s/%s", dir, name);
        if (!failed(backup_read(path, &b, NULL))) {
            epoch = b.epoch > 1 ? b.epoch : 1;
        }
        backup_done(&b);
        size_t place = i;
        for (; place > 0 && epochs[place - 1] > epoch; place--) {
            epochs[place] = epochs[place - 1];
            memcpy(names->list[place], names->list[place - 1], sizeof name);
        }
        epochs[place] = epoch;
        memcpy(names->list[place], name, sizeof name);
    }
    names->epoch = names->count > 0 ? epochs[names->count - 1] : 1;
}

err backups_list(const char *dir, struct backup_names *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct tree_names names = {0};
    *ret = (struct backup_names){0};
    TRY(tree_list(&files, dir, &names, reterr));
    ret->list = mem_new(names.count + 1, sizeof *ret->list);
    for (size_t i = 0; i < names.count; i++) {
        const char *name = names.list[i].text;
        size_t size = strlen(name) + 1;
        if (size <= BACKUP_NAME_SIZE && strcmp(name, BACKUP_STAGING) != 0 && is_backup(dir, name)) {
            memcpy(ret->list[ret->count++], name, size);
        }
    }
    tree_names_done(&names);
    order_by_epoch(dir, ret);
    return err_ok();
}

err backups_newest(const char *dir, char ret[BACKUP_PATH_MAX], struct errtext *reterr)
{
    struct backup_names names;
    static_assert(BACKUP_PATH_MAX >= PATH_MAX, "realpath writes so much");
    if (realpath(dir, ret) == NULL) { /* the note stands beside it, also beside "." */
        return err_fail(reterr, ERR_NOT_FOUND, "%s: %s", dir, strerror(errno));
    }
    if (is_backup(ret, ".")) {
        return err_ok();
    }
    err e = backups_list(dir, &names, reterr);
    if (!failed(e) && names.count == 0) {
        e = err_fail(reterr, ERR_NOT_FOUND,
                     "%s: no backup, nor does it hold one that is whole (one that was interrupted "
                     "has no %s)",
                     dir, MANIFEST_NAME);
    } else if (!failed(e)) {
        size_t size = strlen(ret);
        int n = snprintf(ret + size, BACKUP_PATH_MAX - size, "/%s", names.list[names.count - 1]);
        if (size + (size_t)n >= BACKUP_PATH_MAX) {
            e = err_fail(reterr, ERR_LIMIT, "%s: too long a path", dir);
        }
    }
    free(names.list);
    return e;
}

/* ---- checks ---- */

/* Beside the backup: its folder, and the name of the note there. */
static void note_place(const char *dir, char folder[BACKUP_PATH_MAX], char name[BACKUP_PATH_MAX])
{
    const char *slash = strrchr(dir, '/');
    size_t size = slash == NULL ? 0 : (size_t)(slash - dir);
    snprintf(folder, BACKUP_PATH_MAX, "%.*s", size > 0 ? (int)size : 1,
             size > 0        ? dir
             : slash != NULL ? "/"
                             : ".");
    snprintf(name, BACKUP_PATH_MAX, "%.4000s%s", slash == NULL ? dir : slash + 1, CHECK_SUFFIX);
}

void backup_check_read(const char *dir, struct backup_check *ret)
{
    char folder[BACKUP_PATH_MAX];
    char name[BACKUP_PATH_MAX];
    char path[2 * BACKUP_PATH_MAX];
    json_t *j = NULL;
    json_int_t at = 0;
    json_int_t height = 0;
    json_int_t size = 0;
    json_int_t time_ns = 0;
    int proved = 0;
    const char *why = "";
    *ret = (struct backup_check){.is = false};
    note_place(dir, folder, name);
    snprintf(path, sizeof path, "%s/%s", folder, name);
    if (failed(json_read(path, CHECK_BYTES, &j, NULL))) {
        return;
    }
    if (json_unpack(j, "{s:b,s:I,s?I,s?I,s?I,s?s}", "proved", &proved, "checked_ns", &at, "height",
                    &height, "size", &size, "time_ns", &time_ns, "why", &why) == 0) {
        *ret =
            (struct backup_check){true,           proved != 0,       (uint64_t)at, (uint64_t)height,
                                  (uint64_t)size, (uint64_t)time_ns, {0},          0};
        snprintf(ret->why, sizeof ret->why, "%s", why);
    }
    json_decref(j);
}

/* For the node, which may read this directory (`backups:` of its configuration). Verifying an old
 * backup neither renews the note nor sets it back. */
static err tell_node(const char *folder, const struct backup *b, const struct backup_check *check,
                     struct errtext *reterr)
{
    const struct verified_backup p = {b->current_ns, check->height, check->size, check->epoch};
    const struct verified_backup known = verified_backup_read(folder, b->ledger_id);
    const bool superseded = known.epoch != p.epoch
                                ? known.epoch > p.epoch
                                : known.at_ns > p.at_ns && known.at_ns <= check->at_ns;
    return superseded ? err_ok() : verified_backup_write(folder, b->ledger_id, &p, reterr);
}

err backup_check_write(const struct backup *b, const struct backup_check *check,
                       struct errtext *reterr)
{
    char folder[BACKUP_PATH_MAX];
    char name[BACKUP_PATH_MAX];
    json_t *j =
        json_pack("{s:b,s:I}", "proved", check->proved, "checked_ns", (json_int_t)check->at_ns);
    note_place(b->dir, folder, name);
    owner_adopt(folder);
    if (check->proved) {
        json_set_int(j, "height", (json_int_t)check->height);
        json_set_int(j, "size", (json_int_t)check->size);
        json_set_int(j, "time_ns", (json_int_t)check->time_ns);
    } else {
        json_object_set_new(j, "why", show_text(bytes_text(check->why)));
    }
    TRY(json_write(folder, name, j, reterr));
    return check->proved ? tell_node(folder, b, check, reterr) : err_ok();
}

err backup_remove(const char *dir, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char path[2 * BACKUP_PATH_MAX];
    char folder[BACKUP_PATH_MAX];
    char name[BACKUP_PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", dir, MANIFEST_NAME);
    TRY(tree_unlink(&files, path, reterr));
    TRY(dir_remove(dir, reterr));
    note_place(dir, folder, name);
    snprintf(path, sizeof path, "%s/%s", folder, name);
    return tree_unlink(&files, path, reterr);
}
