#include "cli/backup/backup_take.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/scoped.h"
#include "cli/audit/layout.h"
#include "cli/backup/backup_copy.h"
#include "cli/backup/backup_epoch.h"
#include "cli/backup/backup_node.h"
#include "crypto/snapshot_note.h"
#include "ledger/state/stored.h"
#include "ledger/trust/attestations.h"
#include "proto/block.h"
#include "proto/genesis.h"
#include "server/checkpoint/purged.h"
#include "storage/dir.h"
#include "storage/kv.h"
#include "storage/logstore.h"
#include "storage/tree.h"

enum {
    TRIES = 3, /* a copy whose log does not fit together is made again */
    HEADS_BYTES_MAX = 64 << 20,
    NICENESS = 10,
    IOPRIO_WHO_PROCESS = 1,
    IOPRIO_IDLE = 3 << 13, /* linux/ioprio.h: only when nobody else wants the disk */
};

/* ---- what there is ---- */

/* The newest backup here, if its files may be used again: what a check found damaged is copied
 * again. *ret is freed by the caller in any case. */
static err before_read(const struct taking *t, const uint8_t ledger_id[32], struct backup *ret,
                       bool *ret_usable, struct errtext *reterr)
{
    char dir[BACKUP_PATH_MAX];
    struct backup_check check;
    *ret_usable = false;
    err e = backups_newest(t->folder, dir, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    TRY(e);
    if (failed(backup_read(dir, ret, reterr))) {
        return err_ok(); /* it is no use, and does not stand in the way */
    }
    if (memcmp(ret->ledger_id, ledger_id, 32) != 0) {
        return err_fail(reterr, ERR_CONFLICT,
                        "%s holds backups of another ledger, %s: give each its own directory",
                        t->folder, ret->origin);
    }
    backup_check_read(dir, &check);
    *ret_usable =
        (!check.is || check.proved) && strcmp(ret->key_id, t->key == NULL ? "" : t->key->id) == 0;
    return err_ok();
}

static err lock(const char *folder, int *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char path[BACKUP_PATH_MAX];
    snprintf(path, sizeof path, "%s/lock", folder);
    int fd = files.open(files.ctx, path, O_RDWR | O_CREAT);
    if (fd < 0) {
        return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(-fd));
    }
    if (files.lock(files.ctx, fd) != 0) {
        files.close(files.ctx, fd);
        return err_fail(reterr, ERR_AGAIN, "another backup is being made in %s", folder);
    }
    *ret = fd;
    return err_ok();
}

/* ---- copying ---- */

static err small_files_put(struct copying *c, const struct taking *t, const struct node_files *n,
                           struct errtext *reterr)
{
    const struct {
        const char *name;
        struct bytes content;
    } files[] = {
        {LAYOUT_GENESIS, t->genesis},
        {LAYOUT_GENESIS_SIG, t->signatures},
        {"checkpoint", buf_bytes(&n->checkpoint)},
        {SNAPSHOT_NOTE_FILE, buf_bytes(&n->signatures)},
        {ATTESTATIONS_FILE, buf_bytes(&n->attestations)},
        {"signed", buf_bytes(&n->marked)},
        {"log/term", buf_bytes(&n->term)},
        {"log/snapshot", buf_bytes(&n->snapshot)},
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (files[i].content.size > 0) {
            TRY(copying_put(c, files[i].name, files[i].content, reterr));
        }
    }
    return copying_put(c, "log/lock", bytes_of("", 0), reterr); /* who reads the log locks it */
}

static err heads_put(struct copying *c, const struct taking *t, const struct node_files *n,
                     struct errtext *reterr)
{
    struct heads heads = {0};
    SCOPED(buf) wire = buf_empty(HEADS_BYTES_MAX);
    t->heads_find(t->ctx, n->marked_size, &heads);
    heads_cut(&heads, n->marked_size);
    for (size_t i = 0; i < heads.count; i++) {
        buf_put_sized(&wire, heads.notes[i]);
    }
    c->made->cosigned_size = heads.newest;
    heads_done(&heads);
    return wire.size > 0 ? copying_put(c, LAYOUT_HEADS, buf_bytes(&wire), reterr) : err_ok();
}

static bool block_take(struct bytes entry, struct backup *b)
{
    SCOPED(arena) a = arena_empty(BLOCK_ARENA_MAX);
    struct block *block = NULL;
    bool is = !failed(block_decode(entry, &a, &block, NULL));
    if (is) {
        b->height = block->height;
        b->time_ns = block->time_ns;
    }
    return is;
}

/* The last block of the state, if the log has none behind it. */
static err state_block_find(struct backup *b, const char *dir, struct errtext *reterr)
{
    char path[BACKUP_PATH_MAX + 8];
    struct kv_options options = {.read_only = true};
    struct kv *kv = NULL;
    SCOPED(buf) block = buf_empty(BLOCK_BYTES_MAX);
    snprintf(path, sizeof path, "%s/state", dir);
    ledger_kv_families(&options);
    TRY(kv_open(path, &options, &kv, reterr));
    err e = stored_block(kv, b->checkpoint, &block, reterr);
    if (!failed(e) && !block_take(buf_bytes(&block), b)) {
        e = err_fail(reterr, ERR_CORRUPT, "%s: its last block is none", path);
    }
    kv_close(kv);
    return e;
}

/* Opens the log that was copied, as whoever restores it will, and finds its last block. */
static err log_check(struct backup *b, const char *dir, struct errtext *reterr)
{
    char path[BACKUP_PATH_MAX + 8];
    const struct logstore_options options = {.files = fileops_reading(), .no_thread = true};
    struct logstore *log = NULL;
    struct logstore_recovered found;
    SCOPED(buf) entry = buf_empty(LOG_ENTRY_BYTES_MAX);
    bool is = false;
    snprintf(path, sizeof path, "%s/log", dir);
    TRY(logstore_open(path, &options, &log, &found, reterr));
    err e = err_ok();
    for (uint64_t i = found.last; i >= found.first && !is && !failed(e); i--) {
        e = logstore_read(log, i, &entry, reterr);
        is = !failed(e) && block_take(buf_bytes(&entry), b);
    }
    logstore_close(log);
    return failed(e) || is || b->checkpoint == 0 ? e : state_block_find(b, dir, reterr);
}

/* The height of a record according to the node's state; 0 if that cannot tell. */
static uint64_t record_height(const char *data, uint64_t position)
{
    char path[BACKUP_PATH_MAX + 8];
    struct kv_options options = {.read_only = true};
    struct kv *kv = NULL;
    struct ledger_record found;
    struct errtext why;
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    (void)snprintf(path, sizeof path, "%s/state", data);
    ledger_kv_families(&options);
    if (failed(kv_open(path, &options, &kv, &why))) {
        return 0;
    }
    const uint64_t height =
        failed(stored_record(kv, position, &value, &found, &why)) ? 0 : found.record.height;
    kv_close(kv);
    return height;
}

static bool ends_before_record(const char *data, const struct backup *b, uint64_t position)
{
    const uint64_t height = record_height(data, position);
    if (height > 0) {
        return b->height < height;
    }
    /* A node that noticed the loss has rolled its state back (server/lost_tail.h). */
    char marker[BACKUP_PATH_MAX + 16];
    (void)snprintf(marker, sizeof marker, "%s/log-incomplete", data);
    return access(marker, F_OK) == 0;
}

/* A copy without all records that its node has signed could never be verified. */
static err signed_head_check(const struct taking *t, const struct node_files *n,
                             const struct backup *b, struct errtext *reterr)
{
    const bool empty = b->height == b->checkpoint;
    const bool current = t->ledger_height > 0 && b->height >= t->ledger_height;
    if (current || n->marked_size <= n->position) {
        return err_ok();
    }
    if (!empty && !ends_before_record(t->data, b, n->marked_size - 1)) {
        return err_ok();
    }
    return err_fail(
        reterr, ERR_CORRUPT,
        "%s/log %s: it lacks some of the %llu records that this node signed, so no backup was "
        "made. Back up another node, and see `concordat status` for this one",
        t->data, empty ? "is missing or empty" : "has lost its end",
        (unsigned long long)n->marked_size);
}

/* A disk that the backup fills would stop the node that shares it. */
static err room_check(const struct copying *c, const struct taking *t, const struct node_files *n,
                      struct errtext *reterr)
{
    struct stat here;
    struct stat node;
    uint64_t need = 0;
    uint64_t room = 0;
    for (size_t i = 0; i < n->count; i++) {
        need += copying_cost(c, &n->files[i]);
    }
    bool shared =
        stat(t->folder, &here) == 0 && stat(t->data, &node) == 0 && here.st_dev == node.st_dev;
    uint64_t reserve = shared ? t->reserve : 0;
    TRY(dir_free_bytes(t->folder, &room, reterr));
    return room >= need + reserve
               ? err_ok()
               : err_fail(reterr, ERR_FULL,
                          "%s has %llu MiB free, and the backup needs %llu%s: free disk space, or "
                          "use another disk",
                          t->folder, (unsigned long long)(room >> 20),
                          (unsigned long long)((need + reserve) >> 20),
                          shared ? ", with what the node on the same disk must keep" : "");
}

static uint64_t purged_of(const char *data)
{
    const struct fileops files = fileops_reading();
    struct purged purged;
    struct errtext why;
    const uint64_t height =
        failed(purged_read(&files, data, PURGED_FILE, &purged, &why)) ? 0 : purged_height(&purged);
    free(purged.list);
    return height;
}

static err copy_all(struct copying *c, const struct taking *t, struct node_files *n,
                    struct errtext *reterr)
{
    uint64_t total = 0;
    TRY(dir_remove(c->made->dir, reterr)); /* what an interrupted one has left */
    TRY(backup_dirs_make(c->made->dir, reterr));
    c->made->purged_height = purged_of(t->data); /* before the files: they are as clean at least */
    if (t->key != NULL) {
        TRY(copying_encrypt(c, t->key, reterr));
    }
    TRY(node_files_open(t->data, n, reterr));
    TRY(room_check(c, t, n, reterr));
    for (size_t i = 0; i < n->count; i++) {
        total += n->files[i].size;
    }
    progress_begin(&c->progress, "MiB", (size_t)(total >> 20), t->silent);
    for (size_t i = 0; i < n->count; i++) {
        TRY(copying_file(c, &n->files[i], reterr));
    }
    c->made->checkpoint = c->made->height = n->height;
    TRY(small_files_put(c, t, n, reterr));
    TRY(heads_put(c, t, n, reterr));
    const char *plain = t->key == NULL ? c->made->dir : c->view;
    struct ledger_epoch epoch;
    TRY(backup_epoch_read(plain, &epoch, reterr));
    c->made->epoch = epoch.number;
    c->made->epoch_height = epoch.height;
    err e = log_check(c->made, plain, reterr);
    /* While a group was read it may have been written. */
    return err_is(e, ERR_CORRUPT) ? err_fail(reterr, ERR_AGAIN, "%s", reterr->text) : e;
}

/* ---- all ---- */

static void describe(const struct taking *t, const uint8_t ledger_id[32], struct backup *b)
{
    const struct clock clock = clock_system();
    b->origin = arena_text(&b->arena, bytes_text(t->origin));
    b->institution = arena_text(&b->arena, bytes_text(t->institution));
    b->node = arena_text(&b->arena, bytes_text(t->node));
    b->made_ns = clock_wall_ns(&clock);
    memcpy(b->ledger_id, ledger_id, 32);
}

/* A stale copy is as old as its last block, so that it cannot silence the alarm backup-old. */
static void freshness_set(const struct taking *t, struct backup *b)
{
    const bool stale = b->height < t->ledger_height;
    b->current_ns = stale || t->ledger_seen_ns == 0 ? b->time_ns : t->ledger_seen_ns;
}

/* The manifest comes last, when all else is on the disk; then the name. */
static err complete(const struct taking *t, struct backup *b, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char name[BACKUP_NAME_SIZE];
    char dir[BACKUP_PATH_MAX];
    backup_name(b->made_ns, name);
    int n = snprintf(dir, sizeof dir, "%s/%s", t->folder, name);
    if (n < 0 || (size_t)n >= sizeof dir) {
        return err_fail(reterr, ERR_LIMIT, "%s: too long a path", t->folder);
    }
    TRY(backup_write(b, reterr));
    TRY(tree_move(&files, b->dir, dir, reterr));
    memcpy(b->dir, dir, sizeof dir);
    return err_ok();
}

static err take(const struct taking *t, const struct backup *before, const uint8_t ledger_id[32],
                struct taken *ret, struct errtext *reterr)
{
    char dir[BACKUP_PATH_MAX];
    struct copying c;
    struct node_files files = {0};
    snprintf(dir, sizeof dir, "%s/%s", t->folder, BACKUP_STAGING);
    backup_init(&ret->backup, dir);
    copying_begin(&c, &ret->backup, before, t->rate);
    err e = copy_all(&c, t, &files, reterr);
    e = failed(e) ? e : signed_head_check(t, &files, &ret->backup, reterr);
    progress_end(&c.progress, (size_t)(c.moved >> 20), "");
    node_files_close(&files);
    copying_end(&c);
    describe(t, ledger_id, &ret->backup);
    freshness_set(t, &ret->backup);
    e = failed(e) ? e : complete(t, &ret->backup, reterr);
    ret->written += c.written;
    ret->shared = c.shared;
    if (failed(e)) {
        struct errtext why;
        err removed = dir_remove(dir, &why); /* else the next backup does it */
        (void)removed;
        backup_done(&ret->backup);
    }
    return e;
}

/* The node goes first at processor and disk. */
static void step_back(void)
{
    int now = nice(NICENESS);
    (void)now;
    (void)syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, 0, IOPRIO_IDLE);
}

err backup_take(const struct taking *t, struct taken *ret, struct errtext *reterr)
{
    uint8_t ledger_id[32];
    struct backup before = {0};
    bool usable = false;
    int locked = -1;
    *ret = (struct taken){0};
    genesis_ledger_id(t->genesis, ledger_id);
    step_back();
    TRY(dir_make(t->folder, reterr));
    TRY(lock(t->folder, &locked, reterr));
    err e = before_read(t, ledger_id, &before, &usable, reterr);
    for (int i = 0; i < TRIES && !failed(e); i++) {
        e = take(t, usable ? &before : NULL, ledger_id, ret, reterr);
        if (!err_is(e, ERR_AGAIN)) {
            break;
        }
        if (i + 1 < TRIES) {
            e = err_ok();
        }
    }
    backup_done(&before);
    (void)close(locked);
    return e;
}
