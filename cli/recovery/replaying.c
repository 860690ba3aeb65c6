#include "cli/recovery/replaying.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/limits.h"
#include "cli/audit/heads.h"
#include "cli/audit/layout.h"
#include "cli/backup/catalog.h"
#include "cli/backup/signed_snapshot.h"
#include "cli/common/show.h"
#include "cli/recovery/archive.h"
#include "crypto/keyfile.h"
#include "crypto/snapshot_note.h"
#include "ledger/state/history.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "storage/dir.h"
#include "storage/kv.h"
#include "storage/owner.h"
#include "storage/tempdir.h"

/* ---- the source ---- */

static bool is_there(const char *dir, const char *name)
{
    char path[4096];
    struct stat st;
    int n = snprintf(path, sizeof(path), "%s/%s", dir, name);
    return n > 0 && (size_t)n < sizeof(path) && stat(path, &st) == 0;
}

/* Its state first, then its log (replaying_log). */
static err kept_open(struct replaying *r)
{
    struct backup b;
    err e = backup_read(r->kept, &b, &r->why);
    e = failed(e) ? e : backup_plain_check(r->kept, &r->why);
    r->kept_height = b.checkpoint;
    backup_done(&b);
    TRY(e);
    r->kind = REPLAYING_BACKUP;
    r->name = r->kept;
    r->log_follows = true;
    if (!is_there(r->kept, "state/CURRENT")) {
        return source_kept(r->kept, NULL, false, &r->source, &r->why);
    }
    snprintf(r->state, sizeof(r->state), "%.4000s/state", r->kept);
    return source_backup(r->state, &r->source, &r->why);
}

static err source_open(struct replaying *r, const char *name)
{
    r->name = name;
    if (name != NULL && is_there(name, "blocks")) {
        r->kind = REPLAYING_DIRECTORY;
        return source_directory(name, &r->source, &r->why);
    }
    if (name != NULL && !failed(backups_newest(name, r->kept, NULL))) {
        return kept_open(r);
    }
    r->kept[0] = '\0';
    if (name != NULL && (is_there(name, "CURRENT") || is_there(name, "state/CURRENT"))) {
        r->kind = REPLAYING_BACKUP;
        snprintf(r->state, sizeof(r->state), "%s%s", name,
                 is_there(name, "CURRENT") ? "" : "/state");
        return source_backup(r->state, &r->source, &r->why);
    }
    if (name != NULL && strchr(name, '/') != NULL) {
        return err_fail(
            &r->why, ERR_NOT_FOUND,
            "%s: neither an exported directory, nor a backup, nor a node's data or state", name);
    }
    r->kind = REPLAYING_NODE;
    return err_ok();
}

static int session_begin(struct replaying *r, const struct given *g, const char *name)
{
    int code = session_open(g, &r->session);
    if (code != EXIT_DONE) {
        return code; /* it has freed what it had opened */
    }
    r->has_session = true;
    if (name != NULL) {
        struct client_options o = {.profile = &r->session.profile, .node = name};
        client_free(r->session.client);
        r->session.client = NULL;
        err e = client_open(&o, &r->session.client, &r->why);
        if (failed(e)) {
            return complain_err(e, &r->why);
        }
    }
    r->source = archive_source(&r->session);
    return EXIT_DONE;
}

static err work_open(struct replaying *r)
{
    const char *given = given_value(r->given, "from");
    if (given != NULL) {
        snprintf(r->work, sizeof(r->work), "%s", given);
        return dir_make(given, &r->why);
    }
    TRY(tempdir_make(given_value(r->given, "scratch"), r->work, &r->why));
    r->temporary = true;
    return err_ok();
}

int replaying_open(struct replaying *r, const struct given *g, const char *source)
{
    *r = (struct replaying){.given = g};
    const char *policy = given_value(g, "policy");
    buf_init(&r->policy, POLICY_BYTES_MAX);
    owner_adopt(given_value(g, "from"));
    err e = source_open(r, source);
    if (err_is(e, ERR_CORRUPT) || err_is(e, ERR_LIMIT)) {
        finding_set(&r->finding, FINDING_SOURCE, "%s", r->why.text);
        return EXIT_DONE;
    }
    if (!failed(e) && policy != NULL) {
        e = keyfile_read_public(policy, &r->policy, &r->why);
    }
    tempdir_hold();
    e = failed(e) ? e : work_open(r);
    e = failed(e) ? e : tempdir_watch(&r->why);
    if (failed(e)) {
        return complain_err(e, &r->why);
    }
    return r->kind == REPLAYING_NODE ? session_begin(r, g, source) : EXIT_DONE;
}

/* ---- running ---- */

static void on_progress(void *ctx, const struct ledger_head *head)
{
    struct replaying *r = ctx;
    if (!r->given->json && isatty(STDERR_FILENO) == 1) {
        fprintf(stderr, "\rheight %" PRIu64 ", %" PRIu64 " records\033[K", head->height,
                head->position);
        fflush(stderr);
    }
}

static bool options_read(struct replaying *r, struct replay_options *ret)
{
    const char *id = given_value(r->given, "ledger-id");
    *ret = (struct replay_options){.work = r->tail[0] != '\0' ? r->tail : r->work,
                                   .kept = !r->temporary,
                                   .policy =
                                       r->log_follows ? bytes_of(NULL, 0) : buf_bytes(&r->policy),
                                   .until_size = r->until_size,
                                   .progress = on_progress,
                                   .ctx = r};
    if (id == NULL) {
        return true;
    }
    ret->has_ledger_id = true;
    return !failed(hex_decode(bytes_text(id), ret->ledger_id, sizeof(ret->ledger_id)));
}

static bool source_is_pruned(const struct replaying *r)
{
    struct kv_options options = {.read_only = true};
    struct ledger_history history;
    struct kv *kv = NULL;
    ledger_kv_families(&options);
    const bool pruned = r->state[0] != '\0' && !failed(kv_open(r->state, &options, &kv, NULL)) &&
                        !failed(history_read(kv, &history, NULL)) && history.deleted.height > 0;
    kv_close(kv);
    return pruned;
}

/* A work directory that has a state resumes from it, which keeps an earlier replay unbroken. */
static err start_from_snapshot(struct replaying *r, const struct replay_options *replay)
{
    char exported[SCRATCH_PATH_SIZE];
    const bool is_export = r->kind == REPLAYING_DIRECTORY && is_there(r->name, LAYOUT_PRUNED);
    if (is_there(r->work, "state") ||
        (!given_has(r->given, "from-snapshot") && !is_export && !source_is_pruned(r))) {
        return err_ok();
    }
    if (given_has(r->given, "policy") && r->policy.size == 0) {
        return err_fail(&r->why, ERR_INVALID, "%s: the policy file is empty",
                        given_value(r->given, "policy"));
    }
    TRY(is_export ? tempdir_join(exported, r->name, LAYOUT_SNAPSHOT, &r->why) : err_ok());
    const char *source = is_export ? exported : r->name;
    if ((r->kind != REPLAYING_BACKUP && !is_export) || !signed_snapshot_exists(source)) {
        report_progress("the source has no signed snapshot; replaying from genesis");
        return err_ok();
    }
    const struct signed_snapshot_options options = {
        .source = source,
        .work = r->work,
        .policy = buf_bytes(&r->policy),
        .ledger_id = replay->has_ledger_id ? replay->ledger_id : NULL,
        .silent = r->given->json,
    };
    TRY(signed_snapshot_restore(&options, &r->finding, &r->why));
    r->state_verified = r->kept[0] != '\0' && is_there(r->kept, SNAPSHOT_NOTE_FILE);
    return err_ok();
}

int replaying_run(struct replaying *r)
{
    struct replay_options options;
    if (r->finding.kind != FINDING_NONE) {
        return EXIT_DONE;
    }
    if (!options_read(r, &options)) {
        return complain(EXIT_USAGE, "--ledger-id: 64 hexadecimal digits");
    }
    err e = start_from_snapshot(r, &options);
    if (failed(e) || r->finding.kind != FINDING_NONE) {
        return failed(e) ? complain_err(e, &r->why) : EXIT_DONE;
    }
    r->snapshot_height = signed_snapshot_base(r->work);
    tempdir_graceful(true);
    e = replay_open(&options, r->source, &r->replay, &r->finding, &r->why);
    if (!failed(e) && r->replay != NULL && r->log_follows &&
        ledger_head(replay_ledger(r->replay)).height > r->kept_height) {
        e = err_fail(&r->why, ERR_INVALID,
                     "%s stands beyond the state of this backup, since it served for a later one; "
                     "give another --from",
                     r->work);
    }
    if (!failed(e) && r->replay != NULL) {
        e = replay_run(r->replay, tempdir_stop(), &r->finding, &r->why);
    }
    tempdir_graceful(false); /* what follows can be done again, and ends at once */
    if (!r->given->json && isatty(STDERR_FILENO) == 1) {
        fprintf(stderr, "\r\033[K");
    }
    if (err_is(e, ERR_PRUNED)) {
        return complain(EXIT_USAGE,
                        "%s; a replay can only start from the signed snapshot of a backup, with "
                        "an empty --from directory or none",
                        r->why.text);
    }
    if (err_is(e, ERR_CANCELLED)) {
        return complain(EXIT_UNKNOWN, "%s%s%s", r->why.text,
                        r->temporary ? "; with --from DIR it would resume from there"
                                     : "; run it again to resume, with --from ",
                        r->temporary ? "" : r->work);
    }
    return failed(e) ? complain_err(e, &r->why) : EXIT_DONE;
}

/* The ledger must have the root that the node signed. */
static err signed_check(struct replaying *r, const struct source_signed *mark)
{
    struct merkle_hash root;
    struct ledger_head head = ledger_head(replay_ledger(r->replay));
    if (head.position < mark->size) {
        finding_set(&r->finding, FINDING_BLOCK,
                    "the log ends at %" PRIu64 " records, and this node has signed %" PRIu64,
                    head.position, mark->size);
        return err_ok();
    }
    TRY(ledger_tree_root(replay_ledger(r->replay), mark->size, &root, &r->why));
    if (memcmp(root.bytes, mark->root, sizeof(mark->root)) != 0) {
        finding_set(&r->finding, FINDING_HEAD,
                    "the root of %" PRIu64 " records is not the one that this node has signed",
                    mark->size);
    }
    return err_ok();
}

err replaying_state(struct replaying *r)
{
    struct stored_difference difference;
    struct kv_options options = {.read_only = true};
    struct kv *theirs = NULL;
    if (r->state[0] == '\0' || r->state_verified) {
        return err_ok();
    }
    ledger_kv_families(&options);
    TRY(kv_open(r->state, &options, &theirs, &r->why));
    err e = stored_compare(replay_kv(r->replay), theirs, &difference, &r->why);
    kv_close(theirs);
    if (!failed(e) && difference.is) {
        finding_set(&r->finding, FINDING_STATE, "%s", difference.text);
        r->finding.has_position = difference.has_position;
        r->finding.position = difference.position;
    }
    return e;
}

/* A node that was killed or lost power may have a newer head than its state. */
static err kept_beside(struct replaying *r, uint64_t *ret)
{
    struct buf note;
    buf_init(&note, NOTE_BYTES_MAX);
    err e = source_cosigned_read(r->name, &note, ret, &r->why);
    buf_done(&note);
    return e;
}

err replaying_newest_head(struct replaying *r, uint64_t *ret)
{
    uint64_t beside = 0;
    struct heads heads = {0};
    struct source *kept = NULL;
    err e = err_ok();
    if (r->kept[0] != '\0') {
        e = source_kept(r->kept, NULL, true, &kept, &r->why);
        e = failed(e) ? e : heads_read(kept, &heads, &r->why);
        kept->close(kept);
    }
    if (!failed(e) && heads.count == 0) {
        e = heads_read(r->source, &heads, &r->why);
    }
    if (!failed(e) && r->kept[0] == '\0' && r->kind == REPLAYING_BACKUP) {
        e = kept_beside(r, &beside);
    }
    *ret = heads.newest > beside ? heads.newest : beside;
    heads_done(&heads);
    return e;
}

/* The log of a backup is replayed on a copy of what was computed: its next state may be the same,
 * and is compared at that height. Tables are linked. */
static err tail_make(struct replaying *r)
{
    char state[sizeof(r->tail) + 8];
    atomic_bool marked = false;
    int n = snprintf(r->tail, sizeof(r->tail), "%s/tail", r->work);
    if (n < 0 || (size_t)n >= sizeof(r->tail)) {
        return err_fail(&r->why, ERR_LIMIT, "%s: too long a path", r->work);
    }
    snprintf(state, sizeof(state), "%s/state", r->tail);
    TRY(dir_remove(r->tail, &r->why));
    TRY(dir_make(r->tail, &r->why));
    return kv_checkpoint(replay_kv(r->replay), state, &marked, &r->why);
}

/* Puts the log behind the state into the source. */
static err log_open(struct replaying *r, const struct ledger_head *head)
{
    if (r->kept[0] != '\0') {
        TRY(tail_make(r));
        TRY(source_kept(r->kept, r->source, true, &r->source, &r->why));
    }
    return source_log(r->name, r->source, head, &r->source, &r->why);
}

int replaying_log(struct replaying *r)
{
    struct source_signed mark = {0};
    if (r->kind != REPLAYING_BACKUP || r->finding.kind != FINDING_NONE ||
        !is_there(r->name, "log")) {
        return EXIT_DONE;
    }
    struct ledger_head head = ledger_head(replay_ledger(r->replay));
    err e = source_signed_read(r->name, &mark, &r->why);
    const uint64_t wanted = r->until_size > 0 ? r->until_size : mark.size;
    if (!failed(e) && r->kept[0] == '\0' && wanted <= head.position) {
        return EXIT_DONE;
    }
    e = failed(e) ? e : log_open(r, &head);
    if (err_is(e, ERR_CORRUPT)) {
        finding_set(&r->finding, FINDING_SOURCE, "%s", r->why.text);
        return EXIT_DONE;
    }
    if (failed(e)) {
        return complain_err(e, &r->why);
    }
    r->before = replay_result(r->replay);
    replay_close(r->replay);
    r->replay = NULL;
    r->log_follows = false;
    bool to_mark = r->until_size == 0;
    r->until_size = to_mark ? mark.size : r->until_size;
    int code = replaying_run(r);
    if (code != EXIT_DONE || r->finding.kind != FINDING_NONE || !to_mark || mark.size == 0) {
        return code;
    }
    e = signed_check(r, &mark);
    return failed(e) ? complain_err(e, &r->why) : EXIT_DONE;
}

int replaying_close(struct replaying *r, int code)
{
    replay_close(r->replay);
    if (r->source != NULL) {
        r->source->close(r->source);
    }
    if (r->has_session) {
        (void)session_close(&r->session, code);
    }
    const char *rest = r->temporary ? r->work : r->tail;
    if (rest[0] != '\0' && failed(dir_remove(rest, &r->why))) {
        complain(code, "%s", r->why.text);
    }
    buf_done(&r->policy);
    return code;
}

void replaying_tell(const struct replaying *r)
{
    const struct finding *f = &r->finding;
    if (r->given->json) {
        json_t *j =
            json_pack("{s:b,s:s,s:s}", "ok", 0, "kind", finding_name(f->kind), "text", f->text);
        if (f->has_height) {
            json_object_set_new(j, "height", json_integer((json_int_t)f->height));
        }
        if (f->has_position) {
            json_object_set_new(j, "position", json_integer((json_int_t)f->position));
        }
        show_json_line(j);
        return;
    }
    printf("WRONG (%s): %s\n", finding_name(f->kind), f->text);
    if (f->has_height) {
        printf("  height    %" PRIu64 "\n", f->height);
    }
    if (f->has_position) {
        printf("  position  %" PRIu64 "\n", f->position);
    }
}
