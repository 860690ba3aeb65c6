/* concordat backup verify, backup decrypt: a backup is read again. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "cli/backup/backup_copy.h"
#include "cli/backup/backup_epoch.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/recovery/replaying.h"
#include "ledger/state/stored.h"
#include "storage/dir.h"
#include "storage/owner.h"
#include "storage/tempdir.h"

/* ---- verify ---- */

static const struct option VERIFY_OPTIONS[] = {
    {"scratch", "DIR", "temporary directory for the restore; default: TMPDIR", false},
    {"key", "FILE", "encryption key of the backup", false},
    REPLAYING_OPTIONS,
    {NULL, NULL, NULL, false}};

/* The ledger that is meant, by option or profile, must be the backup's. */
static err ledger_check(const struct given *g, const struct backup *b, struct errtext *reterr)
{
    const char *text = given_value(g, "ledger-id");
    const char *whose = "--ledger-id";
    uint8_t id[32];
    struct profile profile = {0};
    if (text != NULL) {
        if (failed(hex_decode(bytes_text(text), id, sizeof id))) {
            return err_fail(reterr, ERR_INVALID, "--ledger-id: 64 hexadecimal digits");
        }
    } else {
        err e = profile_load(g, &profile, reterr);
        memcpy(id, failed(e) ? b->ledger_id : profile.ledger_id, sizeof id);
        profile_done(&profile);
        if (failed(e) && given_has(g, "profile")) {
            return e;
        }
        whose = "the profile";
    }
    return memcmp(id, b->ledger_id, sizeof id) == 0
               ? err_ok()
               : err_fail(reterr, ERR_CONFLICT,
                          "it is a backup of another ledger, %s, than %s names", b->origin, whose);
}

/* Sizes and sums. CORRUPT: the first file that is wrong. */
static err files_check(const char *dir, bool silent, struct errtext *reterr)
{
    struct backup b;
    struct copying c;
    err e = backup_read(dir, &b, reterr);
    copying_begin(&c, &b, NULL, UINT64_MAX);
    progress_begin(&c.progress, "MiB", (size_t)(backup_bytes(&b) >> 20), silent);
    for (size_t i = 0; i < b.file_count && !failed(e); i++) {
        e = copying_check(&c, &b.files[i], reterr);
    }
    progress_end(&c.progress, (size_t)(c.moved >> 20), "");
    copying_end(&c);
    backup_done(&b);
    return e;
}

/* Up to where the newest cosigned head reaches. */
static err reach_find(struct replaying *r, const struct backup *b, struct backup_check *ret)
{
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    struct ledger_record record;
    struct replay_result now = replay_result(r->replay);
    uint64_t size =
        now.cosigned_size > r->before.cosigned_size ? now.cosigned_size : r->before.cosigned_size;
    /* A new ledger has no head. The genesis is all of it, if a node has confirmed that. */
    if (ledger_head(replay_ledger(r->replay)).position == 0 && b->current_ns > b->time_ns) {
        ret->proved = true;
        ret->time_ns = b->time_ns;
        return err_ok();
    }
    if (size == 0) {
        return err_fail(&r->why, ERR_NOT_FOUND,
                        "nothing is wrong, but nothing is proved either: the backup holds no "
                        "cosigned head. Take one with --profile, so that the node is asked for it");
    }
    TRY(stored_record(replay_kv(r->replay), size - 1, &value, &record, &r->why));
    ret->proved = true;
    ret->size = size;
    ret->height = record.record.height;
    ret->time_ns = record.record.time_ns;
    return err_ok();
}

static void proved_tell(const struct replaying *r, const struct backup *b,
                        const struct backup_check *check)
{
    struct ledger_head head = ledger_head(replay_ledger(r->replay));
    char time[SHOW_TIME_SIZE];
    show_time(check->time_ns, time);
    if (r->given->json) {
        show_json_line(json_pack("{s:b,s:s,s:s,s:o,s:I,s:I,s:o,s:I,s:I}", "proved", 1, "backup",
                                 b->dir, "origin", b->origin, "ledger_id",
                                 show_hex(bytes_of(b->ledger_id, 32)), "height",
                                 (json_int_t)check->height, "size", (json_int_t)check->size, "time",
                                 show_time_json(check->time_ns), "records_after",
                                 (json_int_t)(head.position - check->size), "snapshot_height",
                                 (json_int_t)r->snapshot_height));
        return;
    }
    printf("%s: proved\n", b->dir);
    if (r->snapshot_height > 0) {
        printf("  from     the signed snapshot at height %" PRIu64 "\n", r->snapshot_height);
    }
    if (check->size == 0) {
        puts("  reaches  the genesis; the ledger has no records yet");
        return;
    }
    printf("  reaches  height %" PRIu64 ", record %" PRIu64 ", %s\n", check->height,
           check->size - 1, time);
    if (head.position > check->size) {
        printf("  beyond   %" PRIu64 " records that this node alone has signed\n",
               head.position - check->size);
    }
}

/* Replays as `ledger audit` does: the state from genesis, compared; then the log behind it. */
static int restore(struct replaying *r)
{
    int code = replaying_run(r);
    if (code == EXIT_DONE && r->finding.kind == FINDING_NONE) {
        err e = replaying_state(r);
        if (err_is(e, ERR_CORRUPT)) {
            finding_set(&r->finding, FINDING_SOURCE, "%s", r->why.text);
        } else if (failed(e)) {
            code = complain_err(e, &r->why);
        }
    }
    return code == EXIT_DONE ? replaying_log(r) : code;
}

static int verdict(struct replaying *r, const struct backup *b)
{
    const struct clock clock = clock_system();
    struct backup_check check = {.is = true, .at_ns = clock_wall_ns(&clock)};
    struct errtext why;
    int code = EXIT_DONE;
    /* Before the replay, the finding is about the snapshot's signatures: the data may be sound. */
    if (r->finding.kind == FINDING_COSIGNATURE && (r->policy.size > 0 || r->replay == NULL)) {
        replaying_tell(r); /* perhaps it is the policy of another ledger: nothing is noted */
        return EXIT_REFUSED;
    }
    if (r->finding.kind != FINDING_NONE) {
        replaying_tell(r);
        snprintf(check.why, sizeof check.why, "%s", r->finding.text);
        code = EXIT_REFUSED;
    } else {
        err e = reach_find(r, b, &check);
        if (failed(e)) {
            return complain(EXIT_REFUSED, "%s", r->why.text);
        }
        check.epoch = ledger_epoch(replay_ledger(r->replay)).number;
        proved_tell(r, b, &check);
    }
    if (failed(backup_check_write(b, &check, &why))) {
        report_warning("the result is not recorded beside the backup: %s", why.text);
    }
    return code;
}

/* A plain copy of an encrypted backup, in a scratch place that the caller removes. */
static err copy_make(const struct given *g, const struct backup *b, char ret[SCRATCH_PATH_SIZE],
                     struct errtext *reterr)
{
    tempdir_hold();
    TRY(tempdir_make(given_value(g, "scratch"), ret, reterr));
    TRY(tempdir_watch(reterr));
    return backup_decrypt(b, given_value(g, "key"), ret, g->json, reterr);
}

static err cache_fit(const struct given *g, const char *plain, struct errtext *reterr)
{
    const char *cache = given_value(g, "from");
    bool cleared = false;
    if (cache != NULL) {
        TRY(backup_epoch_fit_cache(plain, cache, &cleared, reterr));
    }
    if (cleared) {
        report_note("%s held the state from before a recovery, and is rebuilt", cache);
    }
    return err_ok();
}

static int prove(const struct given *g, const struct backup *b, char copy[SCRATCH_PATH_SIZE])
{
    struct replaying r = {.given = g};
    const bool encrypted = given_has(g, "key");
    const char *plain = encrypted ? copy : b->dir;
    int code = EXIT_DONE;
    err e = encrypted ? copy_make(g, b, copy, &r.why) : backup_plain_check(b->dir, &r.why);
    e = failed(e) ? e : files_check(plain, g->json, &r.why);
    e = failed(e) ? e : cache_fit(g, plain, &r.why);
    if (err_is(e, ERR_CORRUPT)) {
        finding_set(&r.finding, FINDING_SOURCE, "%s", r.why.text);
    } else if (failed(e)) {
        return complain_err(e, &r.why);
    } else {
        code = replaying_open(&r, g, plain);
        if (code == EXIT_DONE) {
            code = restore(&r);
        }
    }
    return replaying_close(&r, code == EXIT_DONE ? verdict(&r, b) : code);
}

/* The caller frees *ret, on failure too. */
static err newest_read(const struct given *g, struct backup *ret, struct errtext *reterr)
{
    char dir[BACKUP_PATH_MAX];
    TRY(backups_newest(g->arguments[0], dir, reterr));
    return backup_read(dir, ret, reterr);
}

static int run_verify(const struct given *g)
{
    char copy[SCRATCH_PATH_SIZE] = "";
    struct backup b = {0};
    struct errtext why;
    owner_adopt(given_value(g, "from")); /* before a database starts its threads */
    err e = newest_read(g, &b, &why);
    e = failed(e) ? e : ledger_check(g, &b, &why);
    const int code = failed(e) ? complain_err(e, &why) : prove(g, &b, copy);
    if (code != EXIT_DONE && b.dir[0] != '\0') {
        (void)fflush(stdout);
        complain(code, "the backup %s is not verified", b.dir);
    }
    backup_done(&b);
    return copy[0] != '\0' && failed(dir_remove(copy, &why)) ? complain(code, "%s", why.text)
                                                             : code;
}

const struct command BACKUP_VERIFY = {
    "backup verify",
    "DIR",
    1,
    1,
    "Verify a backup by restoring and replaying it\n\n"
    "DIR is one backup, or a directory of backups, of which the newest is used. Every\n"
    "file is checked against the manifest, and the ledger is replayed from genesis,\n"
    "as by `concordat ledger audit`, and compared with a cosigned tree head. The backup is\n"
    "not modified; the result is stored next to it. Exits with 1 if the backup is\n"
    "damaged, belongs to another ledger or cannot be verified.",
    VERIFY_OPTIONS,
    "  concordat backup verify /var/backups/concordat\n"
    "  concordat backup verify /mnt/backup --scratch /var/tmp --ledger-id a5d60b33...\n"
    "  concordat backup verify /mnt/backup --from-snapshot\n"
    "  concordat backup verify /mnt/backup --from /var/cache/proof   # verify incrementally\n",
    run_verify};

/* ---- decrypt ---- */

static int run_decrypt(const struct given *g)
{
    const char *out = g->arguments[1];
    struct backup b = {0};
    struct errtext why;
    if (!given_has(g, "key")) {
        return complain(EXIT_USAGE, "--key FILE is needed: the one that the backup was taken with");
    }
    if (access(out, F_OK) == 0) {
        return complain(EXIT_USAGE, "%s is there already: name a new directory", out);
    }
    err e = newest_read(g, &b, &why);
    e = failed(e) ? e : backup_decrypt(&b, given_value(g, "key"), out, g->json, &why);
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{s:s,s:s}", "backup", out, "from", b.dir));
    } else if (!failed(e)) {
        printf("%s: a plain copy of %s; remove it after use\n", out, b.dir);
    }
    backup_done(&b);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option DECRYPT_OPTIONS[] = {
    {"key", "FILE", "encryption key of the backup", false}, {NULL, NULL, NULL, false}};

const struct command BACKUP_DECRYPT = {
    "backup decrypt",
    "DIR OUT",
    2,
    2,
    "Decrypt a backup for a recovery, an audit or an export\n\n"
    "DIR is one backup, or a directory of backups, of which the newest is used. It is\n"
    "not modified.",
    DECRYPT_OPTIONS,
    "  concordat backup decrypt /mnt/backup /var/tmp/plain --key backup.key\n",
    run_decrypt};
