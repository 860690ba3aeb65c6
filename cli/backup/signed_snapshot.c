#include "cli/backup/signed_snapshot.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/backup/recovery_copy.h"
#include "cli/backup/snapshot_trust.h"
#include "crypto/snapshot_note.h"
#include "ledger/query/history_check.h"
#include "ledger/trust/attestations.h"
#include "storage/dir.h"
#include "storage/kv.h"
#include "storage/logformat.h"
#include "storage/tempdir.h"
#include "storage/tree.h"

/* In a work directory: the note of the snapshot that it started from. */
#define BASE_FILE "base"

static err read_file(const char *dir, const char *name, struct buf *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    char path[SCRATCH_PATH_SIZE];
    TRY(tempdir_join(path, dir, name, reterr));
    return tree_read(&files, path, ret->size_max, ret, reterr);
}

static bool has_note(const char *dir)
{
    char path[SCRATCH_PATH_SIZE];
    return !failed(tempdir_join(path, dir, SNAPSHOT_NOTE_FILE, NULL)) && access(path, F_OK) == 0;
}

/* A backup is its snapshot's directory. Of a node's snapshots, the log names the agreed one. */
static err locate(const char *source, char ret[SCRATCH_PATH_SIZE], struct errtext *reterr)
{
    struct log_snapshot agreed = {0};
    SCOPED(buf) file = buf_empty(LOG_SNAPSHOT_HEAD_BYTES + LOG_MANIFEST_BYTES_MAX + 4);
    char name[64];
    if (has_note(source)) {
        snprintf(ret, SCRATCH_PATH_SIZE, "%s", source);
        return err_ok();
    }
    err e = read_file(source, "log/snapshot", &file, reterr);
    if (!failed(e) && failed(log_snapshot_decode(buf_bytes(&file), &agreed))) {
        e = err_fail(reterr, ERR_CORRUPT, "%s/log/snapshot is damaged", source);
    }
    TRY(e);
    snprintf(name, sizeof name, "checkpoints/%016" PRIx64, agreed.index);
    return tempdir_join(ret, source, name, reterr);
}

bool signed_snapshot_exists(const char *source)
{
    char dir[SCRATCH_PATH_SIZE];
    struct errtext why;
    return !failed(locate(source, dir, &why)) && has_note(dir);
}

static err parse_note(struct bytes wire, struct snapshot_note *ret, struct errtext *reterr)
{
    struct note note;
    TRY(note_parse(wire, &note, reterr));
    return snapshot_note_parse(note.text, ret, reterr);
}

static bool is_signed_state(const struct snapshot_note *s, const struct ledger_facts *facts)
{
    return memcmp(s->ledger_id, facts->ledger_id, 32) == 0 && s->index == facts->applied_index &&
           s->height == facts->head.height && s->position == facts->head.position &&
           memcmp(s->digest, facts->head.digest, 32) == 0 &&
           memcmp(s->state_digest, facts->state_digest, 32) == 0;
}

static err verify(const struct signed_snapshot_options *o, struct kv *kv, struct bytes note,
                  struct finding *finding, struct errtext *reterr)
{
    struct snapshot_note claimed;
    struct ledger_facts facts;
    TRY(parse_note(note, &claimed, reterr));
    TRY(ledger_examine(kv, &facts, reterr));
    if (o->ledger_id != NULL && memcmp(o->ledger_id, facts.ledger_id, 32) != 0) {
        finding_set(finding, FINDING_GENESIS, "the snapshot belongs to another ledger");
        return err_ok();
    }
    if (!is_signed_state(&claimed, &facts)) {
        finding_set(finding, FINDING_STATE,
                    "the snapshot at height %" PRIu64 " differs from the state that was signed",
                    claimed.height);
        return err_ok();
    }
    const bool given = o->policy.size > 0;
    const err trusted = given ? snapshot_trust_policy(o->policy, note, reterr)
                              : snapshot_trust_chain(kv, o->source, note, reterr);
    if (failed(trusted)) {
        finding_set(finding, FINDING_COSIGNATURE,
                    "the snapshot at height %" PRIu64 ", by %s: %.250s; give a --policy with the "
                    "signers' keys, or omit --from-snapshot",
                    claimed.height, given ? "the policy given" : "the chain of trust",
                    reterr->text);
        return err_ok();
    }
    TRY(history_check(kv, &facts.head, reterr));
    TRY(ledger_examine_explanations(kv, NULL, facts.head.position, reterr));
    return ledger_adopt(kv, reterr);
}

/* Verifies the copy, because the source could change in the meantime. */
static err restore(const struct signed_snapshot_options *o, const char *copy, struct buf *note,
                   struct finding *finding, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char dir[SCRATCH_PATH_SIZE];
    char state[SCRATCH_PATH_SIZE];
    struct kv_options options = {0};
    struct kv *kv = NULL;
    TRY(locate(o->source, dir, reterr));
    TRY(read_file(dir, SNAPSHOT_NOTE_FILE, note, reterr));
    TRY(tempdir_join(state, dir, "state", reterr));
    TRY(survivor_copy(state, copy, o->silent, reterr));
    ledger_kv_families(&options);
    TRY(kv_open(copy, &options, &kv, reterr));
    const err e = verify(o, kv, buf_bytes(note), finding, reterr);
    kv_close(kv);
    if (failed(e) || finding->kind != FINDING_NONE) {
        return e;
    }
    TRY(tree_sync(&files, copy, reterr));
    TRY(tree_replace(&files, o->work, BASE_FILE, buf_bytes(note), reterr));
    TRY(tempdir_join(state, o->work, "state", reterr));
    return tree_move(&files, copy, state, reterr);
}

err signed_snapshot_restore(const struct signed_snapshot_options *o, struct finding *finding,
                            struct errtext *reterr)
{
    char copy[SCRATCH_PATH_SIZE];
    struct errtext why;
    SCOPED(buf) note = buf_empty(NOTE_BYTES_MAX);
    *finding = (struct finding){.kind = FINDING_NONE};
    TRY(dir_make(o->work, reterr));
    TRY(tempdir_join(copy, o->work, "unverified", reterr));
    const err e = restore(o, copy, &note, finding, &why);
    TRY(dir_remove(copy, reterr));
    if (err_is(e, ERR_CORRUPT) || err_is(e, ERR_INVALID) || err_is(e, ERR_LIMIT)) {
        finding_set(finding, FINDING_SOURCE, "the signed snapshot: %.400s", why.text);
        return err_ok();
    }
    return failed(e) ? err_fail(reterr, e.code, "%s", why.text) : e;
}

/* A missing file is left out. */
static err copy_file(const char *from, const char *to, const char *name, size_t size_max,
                     struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    struct buf content;
    buf_init(&content, size_max);
    err e = read_file(from, name, &content, reterr);
    e = failed(e) ? e : tree_replace(&files, to, name, buf_bytes(&content), reterr);
    buf_done(&content);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

err signed_snapshot_copy(const char *source, const char *to, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char dir[SCRATCH_PATH_SIZE];
    char state[SCRATCH_PATH_SIZE];
    char copy[SCRATCH_PATH_SIZE];
    TRY(locate(source, dir, reterr));
    TRY(tempdir_join(state, dir, "state", reterr));
    TRY(tempdir_join(copy, to, "state", reterr));
    TRY(dir_make(to, reterr));
    TRY(copy_file(dir, to, SNAPSHOT_NOTE_FILE, NOTE_BYTES_MAX, reterr));
    TRY(copy_file(source, to, ATTESTATIONS_FILE, ATTESTATIONS_BYTES_MAX + ARENA_SLACK, reterr));
    TRY(survivor_copy(state, copy, true, reterr));
    return tree_sync(&files, copy, reterr);
}

/* 0: there is no such note. */
static uint64_t note_height(const char *dir, const char *name)
{
    struct snapshot_note parsed = {0};
    struct errtext why;
    SCOPED(buf) note = buf_empty(NOTE_BYTES_MAX);
    const bool found = !failed(read_file(dir, name, &note, &why)) &&
                       !failed(parse_note(buf_bytes(&note), &parsed, &why));
    return found ? parsed.height : 0;
}

uint64_t signed_snapshot_height(const char *source)
{
    char dir[SCRATCH_PATH_SIZE];
    struct errtext why;
    return failed(locate(source, dir, &why)) ? 0 : note_height(dir, SNAPSHOT_NOTE_FILE);
}

uint64_t signed_snapshot_base(const char *work)
{
    return note_height(work, BASE_FILE);
}

err signed_snapshot_clear(const char *work, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char path[SCRATCH_PATH_SIZE];
    char removed[SCRATCH_PATH_SIZE];
    TRY(tempdir_join(path, work, BASE_FILE, reterr));
    TRY(tree_unlink(&files, path, reterr));
    /* Renamed first, so that an interruption leaves no half of a state. */
    TRY(tempdir_join(path, work, "state", reterr));
    TRY(tempdir_join(removed, work, "unverified", reterr));
    TRY(dir_remove(removed, reterr));
    TRY(tree_move(&files, path, removed, reterr));
    return dir_remove(removed, reterr);
}
