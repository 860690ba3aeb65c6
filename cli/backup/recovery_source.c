#include "cli/backup/recovery_source.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/progress.h"
#include "base/scoped.h"
#include "cli/audit/heads.h"
#include "cli/backup/catalog.h"
#include "cli/backup/recovery_copy.h"
#include "cli/backup/signed_snapshot.h"
#include "consensus/objects.h"
#include "crypto/checkpoint.h"
#include "crypto/keyfile.h"
#include "crypto/note.h"
#include "ledger/state/level.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "storage/dir.h"
#include "storage/logstore.h"
#include "storage/tree.h"

#define REPLAY_DIR "computed" /* in the scratch directory */

static bool is_there(const char *dir, const char *name)
{
    const struct fileops files = fileops_reading();
    char path[SCRATCH_PATH_SIZE];
    bool there = false;
    return !failed(tempdir_join(path, dir, name, NULL)) &&
           !failed(tree_exists(&files, path, &there, NULL)) && there;
}

/* One doubt more about a source that can be read. */
__attribute__((format(printf, 2, 3))) static void doubt(struct recovery_source *s, const char *fmt,
                                                        ...)
{
    const size_t size = strlen(s->why.text);
    va_list args;
    va_start(args, fmt);
    (void)snprintf(s->why.text + size, sizeof(s->why.text) - size, size == 0 ? "" : "; ");
    const size_t from = strlen(s->why.text);
    (void)vsnprintf(s->why.text + from, sizeof(s->why.text) - from, fmt, args);
    va_end(args);
}

/* ---- the state ---- */

static void state_close(struct recovery_source *s)
{
    ledger_close(s->ledger);
    kv_close(s->kv);
    s->ledger = NULL;
    s->kv = NULL;
}

/* The database names its copy, which is gone when somebody reads this. */
static err state_fail(const struct recovery_source *s, const char *from, err e,
                      struct errtext *reterr)
{
    const struct errtext why = *reterr;
    const size_t size = strlen(s->copy);
    const bool named = strncmp(why.text, s->copy, size) == 0 && why.text[size] == ':';
    return err_fail(reterr, e.code,
                    "%s cannot be opened: %s; add a backup or another copy as a source", from,
                    named ? why.text + size + 2 : why.text);
}

/* Opens the copy; without a genesis, by the one that it holds. */
static err ledger_begin(struct recovery_source *s, struct bytes genesis, struct errtext *reterr)
{
    struct kv_options options = {0};
    const struct ledger_options none = {0};
    SCOPED(buf) stored = buf_empty(GENESIS_BYTES_MAX);
    ledger_kv_families(&options);
    TRY(kv_open(s->copy, &options, &s->kv, reterr));
    err e = kv_verify(s->kv, reterr);
    if (failed(e) && s->why.text[0] == '\0') { /* shown only if a snapshot can be opened */
        doubt(s, "its state fails a checksum, so its snapshot and log are used");
    }
    e = failed(e) || genesis.size > 0 ? e : stored_genesis(s->kv, &stored, reterr);
    if (genesis.size <= 0) {
        genesis = buf_bytes(&stored);
    }
    e = failed(e) ? e : ledger_open(s->kv, genesis, &none, &s->ledger, reterr);
    if (failed(e)) {
        state_close(s);
    }
    return e;
}

static err state_open(struct recovery_source *s, const char *from, bool silent,
                      struct errtext *reterr)
{
    TRY(survivor_copy(from, s->copy, silent, reterr));
    err e = ledger_begin(s, bytes_of(NULL, 0), reterr);
    return failed(e) ? state_fail(s, from, e, reterr) : e;
}

/* A state that the log goes on from. */
static err state_try(struct recovery_source *s, const char *name, uint64_t log_first, bool silent,
                     struct errtext *reterr)
{
    char path[SCRATCH_PATH_SIZE];
    TRY(tempdir_join(path, s->dir, name, reterr));
    TRY(state_open(s, path, silent, reterr));
    if (ledger_applied_index(s->ledger) + 1 < log_first) {
        state_close(s);
        return err_fail(reterr, ERR_CORRUPT, "%s ends before the log begins", path);
    }
    return err_ok();
}

/* A backup that was taken before the first checkpoint has the log from its first entry alone. */
static err state_begin(struct recovery_source *s, struct errtext *reterr)
{
    char path[SCRATCH_PATH_SIZE];
    SCOPED(buf) genesis = buf_empty(GENESIS_BYTES_MAX);
    TRY(tempdir_join(path, s->dir, "genesis", reterr));
    TRY(dir_remove(s->copy, reterr));
    TRY(dir_make(s->copy, reterr));
    TRY(keyfile_read_public(path, &genesis, reterr));
    return ledger_begin(s, buf_bytes(&genesis), reterr);
}

/* The state; if it is lost or damaged, the newest checkpoint that opens, as a node would. */
static err state_find(struct recovery_source *s, uint64_t log_first, bool silent,
                      struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct tree_names names = {0};
    struct errtext why;
    char path[SCRATCH_PATH_SIZE];
    if (log_first == 1 && !is_there(s->dir, "state/CURRENT") && is_there(s->dir, "genesis")) {
        return state_begin(s, reterr);
    }
    err first = state_try(s, "state", log_first, silent, reterr);
    if (!failed(first) || err_is(first, ERR_FULL)) {
        return first;
    }
    err e = is_there(s->dir, "install/state")
                ? state_try(s, "install/state", log_first, silent, &why)
                : first;
    TRY(tempdir_join(path, s->dir, "checkpoints", reterr));
    if (failed(e) && !failed(tree_list(&files, path, &names, &why))) {
        for (size_t i = names.count; i > 0 && failed(e); i--) {
            snprintf(path, sizeof(path), "checkpoints/%s/state", names.list[i - 1].text);
            e = state_try(s, path, log_first, silent, &why);
        }
    }
    tree_names_done(&names);
    return failed(e) ? first : e;
}

/* ---- heads ---- */

/* The newest cosigned head that is kept beside a state: by a node, or in a backup. */
static err head_beside(const struct recovery_source *s, struct buf *note, struct errtext *reterr)
{
    uint64_t size = 0;
    if (s->kind == RECOVERY_SOURCE_DATA) {
        return source_cosigned_read(s->dir, note, &size, reterr);
    }
    struct source *kept = NULL;
    struct heads heads = {0};
    err e = source_kept(s->dir, NULL, true, &kept, reterr);
    e = failed(e) ? e : heads_read(kept, &heads, reterr);
    heads_cut(&heads, s->head.position);
    if (!failed(e) && heads.count > 0) {
        buf_put_bytes(note, heads.notes[heads.count - 1]);
    }
    heads_done(&heads);
    kept->close(kept);
    return e;
}

/* The newest head that the state keeps: its note, or an empty one. */
static err state_head(struct recovery_source *s, struct buf *note, struct errtext *reterr)
{
    uint64_t low = 0;
    uint64_t high = s->head.position + 1;
    SCOPED(buf) found = buf_empty(NOTE_BYTES_MAX);
    err e = err_ok();
    while (!failed(e) && low + 1 < high) {
        const uint64_t middle = low + (high - low) / 2;
        uint64_t size = 0;
        buf_clear(&found);
        e = stored_head(s->kv, middle, &found, reterr);
        if (!failed(e) && head_size(buf_bytes(&found), &size) && size >= middle && size < high) {
            low = size;
            buf_clear(note);
            buf_put_bytes(note, buf_bytes(&found));
        } else if (!failed(e) || err_is(e, ERR_NOT_FOUND)) {
            high = middle;
            e = err_ok();
        }
    }
    return e;
}

static err root_check(struct recovery_source *s, uint64_t size, const uint8_t root[32],
                      const char *who, struct errtext *reterr)
{
    struct merkle_hash own;
    if (size > s->head.position) {
        doubt(s, "it ends at %llu records, and %s %llu: a part of this disk is lost",
              (unsigned long long)s->head.position, who, (unsigned long long)size);
        return err_ok();
    }
    TRY(ledger_tree_root(s->ledger, size, &own, reterr));
    if (memcmp(own.bytes, root, sizeof(own.bytes)) != 0) {
        doubt(s,
              "%s %llu records with another root than it has: keep it as evidence, and run "
              "`concordat ledger audit` on it",
              who, (unsigned long long)size);
    }
    return err_ok();
}

/* The newest cosigned head that this disk shows, wherever it stands; empty: none. */
static err newest_head(struct recovery_source *s, struct buf *ret, struct errtext *reterr)
{
    SCOPED(buf) stored = buf_empty(NOTE_BYTES_MAX);
    uint64_t sizes[2] = {0, 0};
    if (s->kind != RECOVERY_SOURCE_STATE) {
        TRY(head_beside(s, ret, reterr));
    }
    err e = state_head(s, &stored, reterr);
    if (!failed(e) && head_size(buf_bytes(&stored), &sizes[1]) &&
        (!head_size(buf_bytes(ret), &sizes[0]) || sizes[1] > sizes[0])) {
        buf_clear(ret);
        buf_put_bytes(ret, buf_bytes(&stored));
    }
    return e;
}

/* What was cosigned, and what this node had signed, so applied, before it ended. */
static err heads_weigh(struct recovery_source *s, struct errtext *reterr)
{
    struct source_signed mark = {0};
    struct checkpoint head = {0};
    struct note note;
    SCOPED(buf) wire = buf_empty(NOTE_BYTES_MAX);
    err e = newest_head(s, &wire, reterr);
    if (!failed(e) && wire.size > 0) {
        e = note_parse(buf_bytes(&wire), &note, reterr);
        e = failed(e) ? e : checkpoint_parse(note.text, &head, reterr);
        e = failed(e) ? e
                      : root_check(s, head.size, head.root.bytes, "a majority has signed", reterr);
    }
    TRY(e);
    s->kept_head = s->cosigned = head.size;
    TRY(source_signed_read(s->dir, &mark, reterr));
    if (mark.size != 0) {
        TRY(root_check(s, mark.size, mark.root, "this node has signed", reterr));
    }
    if (s->applied <= mark.size) {
        s->applied = mark.size;
    }
    if (s->applied <= s->cosigned) {
        s->applied = s->cosigned;
    }
    if (s->applied >= s->head.position) {
        s->applied = s->head.position;
    }
    return err_ok();
}

/* ---- the log ---- */

static err entry_apply(struct recovery_source *s, struct logstore *log, uint64_t index,
                       struct buf *data, struct errtext *reterr)
{
    struct logstore_info info;
    struct errtext why;
    bool written = false;
    TRY(logstore_peek(log, index, &info));
    if (info.type != ENTRY_COMMAND) {
        return err_ok();
    }
    TRY(logstore_read(log, index, data, reterr));
    const struct ledger_input input = {.raft_index = index, .block = buf_bytes(data)};
    TRY(ledger_level_check(s->ledger, reterr));
    if (failed(ledger_apply_begin(s->ledger, &input, &why))) {
        written = ledger_apply_void(s->ledger, index);
    } else {
        while (!ledger_apply_step(s->ledger, EVENTS_MAX)) {
        }
        written = ledger_apply_finish(s->ledger) != NULL;
    }
    return written ? err_ok()
                   : err_fail(reterr, ERR_IO, "%s: %s; check the free disk space there", s->copy,
                              ledger_failure(s->ledger));
}

static err log_apply(struct recovery_source *s, struct logstore *log, uint64_t last, bool silent,
                     struct errtext *reterr)
{
    /* Entries other than blocks do not advance the applied index. */
    const uint64_t applied = ledger_applied_index(s->ledger);
    const uint64_t from = applied < s->log_first ? s->log_first - 1 : applied;
    struct progress progress;
    SCOPED(buf) data = buf_empty(PEER_FRAME_BYTES_MAX);
    err e = err_ok();
    progress_begin(&progress, "entries read", last > from ? (size_t)(last - from) : 0, silent);
    uint64_t index = from + 1;
    for (; !failed(e) && index <= last; index++) {
        e = entry_apply(s, log, index, &data, reterr);
        progress_show(&progress, (size_t)(index - from), "");
    }
    progress_end(&progress, (size_t)(index - 1 - from), "");
    return e;
}

/* What is damaged in the middle of the log hides all behind it; the state may be whole. */
static err without_log(struct recovery_source *s, bool silent, struct errtext *reterr)
{
    const struct errtext why = *reterr;
    TRY(state_find(s, 0, silent, reterr));
    s->applied = ledger_head(s->ledger).position;
    doubt(s, "only its state counts, for its log cannot be read: %.400s", why.text);
    return err_ok();
}

/* Damage that the snapshot covers is repaired in a copy, as the node would on its own disk. */
static err log_open_repaired(struct recovery_source *s, const char *path, bool silent,
                             struct logstore **ret, struct logstore_recovered *ret_found)
{
    char copy[SCRATCH_PATH_SIZE + 8];
    struct errtext damage;
    struct errtext why;
    const struct logstore_options options = {.no_thread = true, .ret_repaired = &damage};
    snprintf(copy, sizeof copy, "%s.log", s->copy);
    TRY(survivor_copy(path, copy, silent, &why));
    TRY(logstore_open(copy, &options, ret, ret_found, &why));
    doubt(s, "its log is damaged, but only in entries that its snapshot covers");
    return err_ok();
}

static err log_open(struct recovery_source *s, bool silent, struct logstore **ret,
                    struct logstore_recovered *found, struct errtext *reterr)
{
    char path[SCRATCH_PATH_SIZE];
    const struct logstore_options options = {.files = fileops_reading(), .no_thread = true};
    struct logstore_info info = {0};
    TRY(tempdir_join(path, s->dir, "log", reterr));
    const err e = logstore_open(path, &options, ret, found, reterr);
    if (failed(e) &&
        (!err_is(e, ERR_CORRUPT) || failed(log_open_repaired(s, path, silent, ret, found)))) {
        return e;
    }
    s->has_log = true;
    s->log_first = found->first;
    s->index = found->last >= found->first ? found->last : found->snapshot.index;
    s->term = !failed(logstore_peek(*ret, s->index, &info)) ? info.term : found->snapshot.term;
    return err_ok();
}

/* Opens the state, and applies the log up to the entry `until` at most. */
static err data_open(struct recovery_source *s, uint64_t until, bool silent, struct errtext *reterr)
{
    struct logstore_recovered found = {0};
    struct logstore *log = NULL;
    err e = log_open(s, silent, &log, &found, reterr);
    if (err_is(e, ERR_AGAIN)) {
        return err_fail(reterr, ERR_AGAIN,
                        "%s: the node runs; stop it first (the service concordat-node or "
                        "concordat-node@INSTANCE; in a lab, `deploy/lab stop`)",
                        s->dir);
    }
    if (failed(e)) {
        return without_log(s, silent, reterr);
    }
    e = state_find(s, found.first, silent, reterr);
    if (!failed(e)) {
        s->applied = ledger_head(s->ledger).position;
        e = log_apply(s, log, found.last < until ? found.last : until, silent, reterr);
    }
    logstore_close(log);
    return e;
}

/* ---- what is computed ---- */

static void on_block(void *ctx, const struct ledger_head *head)
{
    progress_show(ctx, (size_t)head->position, "");
}

/* The state that the blocks of s->source give, which are audited so. */
static err source_compute(struct recovery_source *s, const char *work, bool silent,
                          struct errtext *reterr)
{
    struct progress progress;
    struct finding finding = {.kind = FINDING_NONE};
    const struct replay_options options = {
        .work = work, .for_node = true, .progress = on_block, .ctx = &progress};
    progress_begin(&progress, "records computed", 0, silent);
    TRY(replay_open(&options, s->source, &s->replay, &finding, reterr));
    if (s->replay != NULL) {
        TRY(replay_run(s->replay, NULL, &finding, reterr));
    }
    if (finding.kind != FINDING_NONE) {
        return err_fail(reterr, ERR_CORRUPT, "%s is wrong (%s): %s; take another copy", s->dir,
                        finding_name(finding.kind), finding.text);
    }
    const struct replay_result result = replay_result(s->replay);
    progress_end(&progress, (size_t)result.head.position, "");
    s->ledger = replay_ledger(s->replay);
    s->kv = replay_kv(s->replay);
    s->head = result.head;
    return err_ok();
}

static err export_open(struct recovery_source *s, bool silent, struct errtext *reterr)
{
    TRY(source_directory(s->dir, &s->source, reterr));
    TRY(source_compute(s, s->copy, silent, reterr));
    s->applied = s->head.position;
    s->kept_head = s->cosigned = replay_result(s->replay).cosigned_size;
    return err_ok();
}

err recovery_source_use_snapshot(const struct recovery_source *s, const char *scratch,
                                 struct bytes policy, uint64_t *ret_height, struct errtext *reterr)
{
    char backup[BACKUP_PATH_MAX];
    char work[SCRATCH_PATH_SIZE];
    struct finding finding;
    const char *source = s->dir;
    if (s->base != NULL) {
        source = failed(backups_newest(s->base, backup, NULL)) ? s->base : backup;
    }
    *ret_height = 0;
    if (s->replay != NULL || !signed_snapshot_exists(source)) {
        return err_ok();
    }
    TRY(tempdir_join(work, scratch, REPLAY_DIR, reterr));
    const struct signed_snapshot_options options = {.source = source,
                                                    .work = work,
                                                    .policy = policy,
                                                    .ledger_id = ledger_id(s->ledger),
                                                    .silent = true};
    TRY(signed_snapshot_restore(&options, &finding, reterr));
    if (finding.kind != FINDING_NONE) {
        return err_fail(reterr, ERR_CORRUPT, "%s: %s", source, finding.text);
    }
    *ret_height = signed_snapshot_base(work);
    return err_ok();
}

err recovery_source_compute(struct recovery_source *s, const char *scratch, bool silent,
                            struct errtext *reterr)
{
    char blocks[SCRATCH_PATH_SIZE];
    char work[SCRATCH_PATH_SIZE];
    atomic_bool marked = false;
    if (s->replay != NULL) {
        return err_ok();
    }
    TRY(tempdir_join(blocks, scratch, "blocks", reterr));
    TRY(tempdir_join(work, scratch, REPLAY_DIR, reterr));
    TRY(kv_checkpoint(s->kv, blocks, &marked, reterr)); /* all of it, and nobody writes it */
    state_close(s);
    TRY(dir_remove(s->copy, reterr));
    TRY(source_backup(blocks, &s->source, reterr));
    return source_compute(s, work, silent, reterr);
}

/* ---- all ---- */

static err open_any(struct recovery_source *s, bool silent, struct errtext *reterr)
{
    char backup[BACKUP_PATH_MAX];
    if (is_there(s->dir, "blocks")) {
        s->kind = RECOVERY_SOURCE_EXPORT;
        return export_open(s, silent, reterr);
    }
    if (!failed(backups_newest(s->name, backup, NULL))) {
        s->kind = RECOVERY_SOURCE_BACKUP;
        snprintf(s->dir, sizeof(s->dir), "%s", backup);
        TRY(backup_plain_check(backup, reterr));
        TRY(data_open(s, UINT64_MAX, silent, reterr));
    } else if (is_there(s->dir, "log")) {
        s->kind = RECOVERY_SOURCE_DATA;
        TRY(data_open(s, UINT64_MAX, silent, reterr));
    } else if (is_there(s->dir, "CURRENT") || is_there(s->dir, "state/CURRENT")) {
        char path[SCRATCH_PATH_SIZE];
        s->kind = RECOVERY_SOURCE_STATE;
        TRY(tempdir_join(path, s->dir, is_there(s->dir, "CURRENT") ? "." : "state", reterr));
        TRY(state_open(s, path, silent, reterr));
        s->applied = ledger_head(s->ledger).position;
    } else {
        return err_fail(reterr, ERR_NOT_FOUND,
                        "%s: no data directory of a node, no backup, no exported directory",
                        s->dir);
    }
    s->head = ledger_head(s->ledger);
    return heads_weigh(s, reterr);
}

void recovery_source_open(struct recovery_source *s, const char *name, const char *scratch,
                          size_t number, bool silent)
{
    struct errtext why = {""};
    *s = (struct recovery_source){.name = name};
    snprintf(s->dir, sizeof(s->dir), "%s", name);
    snprintf(s->copy, sizeof(s->copy), "%.4000s/%zu", scratch, number);
    err e = open_any(s, silent, &why);
    s->readable = !failed(e);
    s->failure = e;
    if (failed(e)) {
        s->why = why;
    }
}

void recovery_source_close(struct recovery_source *s)
{
    if (s->replay != NULL) {
        replay_close(s->replay);
    } else {
        state_close(s);
    }
    if (s->source != NULL) {
        s->source->close(s->source);
    }
    *s = (struct recovery_source){0};
}

/* ---- combining ---- */

/* Only entries before the later log are taken from the base: its last ones may be uncommitted, and
 * replaced since. Block hashes and signed tree heads then show whether the two belong together. */
static err open_on_base(struct recovery_source *s, const struct recovery_source *later, bool silent,
                        struct errtext *reterr)
{
    struct logstore_recovered found;
    struct logstore *log = NULL;
    TRY(s->kind == RECOVERY_SOURCE_STATE ? open_any(s, silent, reterr)
                                         : data_open(s, later->log_first - 1, silent, reterr));
    if (ledger_applied_index(s->ledger) + 1 < later->log_first &&
        (!s->has_log || s->index + 1 < later->log_first)) {
        return err_fail(reterr, ERR_NOT_FOUND, "it ends before that log begins");
    }
    const uint64_t height = ledger_head(s->ledger).height;
    s->kind = later->kind;
    memcpy(s->dir, later->dir, sizeof s->dir);
    TRY(log_open(s, silent, &log, &found, reterr));
    const err e = log_apply(s, log, found.last, silent, reterr);
    logstore_close(log);
    TRY(e);
    s->head = ledger_head(s->ledger);
    s->why.text[0] = '\0';
    TRY(heads_weigh(s, reterr));
    return s->head.height > height && s->why.text[0] == '\0'
               ? err_ok()
               : err_fail(reterr, ERR_CONFLICT, "that log does not continue it");
}

static void combine(struct recovery_source *later, const struct recovery_source *base, bool silent)
{
    struct recovery_source s = {.name = base->name, .kind = base->kind, .base = base->name};
    struct errtext why;
    memcpy(s.dir, base->dir, sizeof s.dir);
    memcpy(s.copy, later->copy, sizeof s.copy);
    state_close(later);
    if (failed(open_on_base(&s, later, silent, &why))) {
        doubt(later, "its log cannot be applied to %s: %s", base->name, why.text);
        recovery_source_close(&s);
        return;
    }
    doubt(&s, "its state is damaged or missing, so its log is applied to the state of %s",
          base->name);
    s.name = later->name;
    s.readable = true;
    *later = s;
}

void recovery_source_combine(struct recovery_source sources[], size_t count, bool silent)
{
    for (size_t i = 0; i < count; i++) {
        struct recovery_source *later = &sources[i];
        for (size_t k = 0; k < count && !later->readable && later->has_log; k++) {
            const struct recovery_source *base = &sources[k];
            if (base->readable && base->base == NULL && base->kind != RECOVERY_SOURCE_EXPORT) {
                combine(later, base, silent);
            }
        }
    }
}
