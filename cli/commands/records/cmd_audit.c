/* concordat audit, export: a ledger computed again, and taken home. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "cli/audit/export.h"
#include "cli/audit/heads.h"
#include "cli/backup/signed_snapshot.h"
#include "cli/common/show.h"
#include "cli/recovery/replaying.h"
#include "ledger/state/erasures.h"
#include "ledger/state/history.h"
#include "storage/dir.h"
#include "storage/tempdir.h"

static const char *kind_name(const struct replaying *r)
{
    static const char *const NAMES[] = {"node", "state database", "exported directory"};
    return r->kept[0] != '\0' ? "backup" : NAMES[r->kind];
}

static void on_export(void *ctx, uint64_t height)
{
    const struct replaying *r = ctx;
    if (!r->given->json && isatty(STDERR_FILENO) == 1) {
        fprintf(stderr, "\rblock %" PRIu64 " of %" PRIu64 "\033[K", height,
                replay_result(r->replay).head.height);
    }
}

/* Writes the directory, or compares it with what was replayed. */
static err export_through(struct replaying *r, const char *dir, bool compare, struct sink *sink)
{
    struct heads heads = {0};
    struct buf genesis;
    struct buf signatures;
    struct export_input in = {.ledger = replay_ledger(r->replay), .progress = on_export, .ctx = r};
    buf_init(&genesis, GENESIS_BYTES_MAX);
    buf_init(&signatures, GENESIS_BYTES_MAX);
    sink_init(sink, dir, compare);
    err e = r->source->genesis(r->source, &genesis, &signatures, &r->why);
    e = failed(e) ? e : heads_read(r->source, &heads, &r->why);
    if (!compare) {
        heads_cut(&heads, ledger_head(in.ledger).position);
    }
    if (!failed(e) && !compare && signatures.size == 0) {
        e = err_fail(&r->why, ERR_NOT_FOUND,
                     "the founders' signatures are not beside %s, and no audit accepts an export "
                     "without them: put genesis.sig there",
                     r->name);
    }
    if (!failed(e) && heads.count == 0) {
        e = err_fail(&r->why, ERR_NOT_FOUND, "the source has no cosigned head yet");
    }
    if (!failed(e)) {
        in.genesis = buf_bytes(&genesis);
        in.signatures = buf_bytes(&signatures);
        in.heads = heads.notes;
        in.head_count = heads.count;
        in.checkpoint = heads.notes[heads.count - 1];
        e = export_run(&in, sink, &r->why);
    }
    buf_done(&genesis);
    buf_done(&signatures);
    heads_done(&heads);
    return e;
}

/* ---- audit ---- */

/* Once blocks, records and heads are right: everything else that the source says. */
static int rest_compare(struct replaying *r)
{
    struct sink sink;
    err e = err_ok();
    if (r->finding.kind != FINDING_NONE || r->kind == REPLAYING_NODE) {
        return EXIT_DONE;
    }
    if (r->kind == REPLAYING_BACKUP) {
        e = replaying_state(r);
    } else {
        e = export_through(r, r->name, true, &sink);
        if (!failed(e)) {
            r->finding = sink.finding;
        }
    }
    if (err_is(e, ERR_CORRUPT)) {
        finding_set(&r->finding, FINDING_SOURCE, "%s", r->why.text);
        return EXIT_DONE;
    }
    return failed(e) ? complain_err(e, &r->why) : EXIT_DONE;
}

static json_t *erased_json(const struct ledger_erasures *erased)
{
    json_t *list = json_array();
    for (size_t i = 0; i < erased->count; i++) {
        const struct ledger_erasure *e = &erased->list[i];
        json_array_append_new(list,
                              json_pack("{s:I,s:I,s:o,s:I}", "position", (json_int_t)e->position,
                                        "events", (json_int_t)e->events, "request_hash",
                                        show_hex(bytes_of(e->request_hash, 32)), "decided",
                                        (json_int_t)e->decided_position));
    }
    return list;
}

static void erased_tell(const struct ledger_erasures *erased)
{
    enum { SHOWN_MAX = 10 };
    for (size_t i = 0; i < erased->count && i < SHOWN_MAX; i++) {
        printf("  record %-9" PRIu64 " erased, hash proved; decided by record %" PRIu64 "\n",
               erased->list[i].position, erased->list[i].decided_position);
    }
    if (erased->count > SHOWN_MAX) {
        printf("  and %zu more requests; --json lists all\n", erased->count - SHOWN_MAX);
    }
}

static void audit_tell(const struct replaying *r, const struct ledger_erasures *erased)
{
    struct replay_result result = replay_result(r->replay);
    result.blocks += r->before.blocks;
    result.records += r->before.records;
    result.heads += r->before.heads;
    result.cosigned_size = result.cosigned_size > r->before.cosigned_size ? result.cosigned_size
                                                                          : r->before.cosigned_size;
    const struct bytes id = bytes_of(ledger_id(replay_ledger(r->replay)), 32);
    uint64_t alone = result.head.position - result.cosigned_size;
    if (r->given->json) {
        show_json_line(json_pack(
            "{s:b,s:s,s:o,s:o,s:b,s:I,s:I,s:I,s:I,s:I,s:I,s:o,s:o,s:I}", "ok", 1, "source",
            kind_name(r), "origin", show_text(ledger_origin(replay_ledger(r->replay))), "ledger_id",
            show_hex(id), "founded", result.founded, "height", (json_int_t)result.head.height,
            "size", (json_int_t)result.head.position, "blocks", (json_int_t)result.blocks,
            "records", (json_int_t)result.records, "heads", (json_int_t)result.heads,
            "cosigned_size", (json_int_t)result.cosigned_size, "digest",
            show_hex(bytes_of(result.head.digest, 32)), "erased", erased_json(erased),
            "snapshot_height", (json_int_t)r->snapshot_height));
        return;
    }
    struct bytes origin = ledger_origin(replay_ledger(r->replay));
    printf("%.*s, from %s %s\n", (int)origin.size, (const char *)origin.data,
           r->kind == REPLAYING_DIRECTORY ? "an" : "a", kind_name(r));
    char hex[2 * 32 + 1];
    hex_encode(id, hex);
    printf("  ledger id        %s%s\n", hex,
           result.founded ? "" : "; the founders' signatures are not there");
    if (r->snapshot_height > 0) {
        printf("  started from     the signed snapshot at height %" PRIu64 "\n",
               r->snapshot_height);
    }
    printf("  computed again   %" PRIu64 " blocks, %" PRIu64 " records\n", result.blocks,
           result.records);
    printf("  stands at        height %" PRIu64 ", %" PRIu64 " records\n", result.head.height,
           result.head.position);
    printf("  cosigned heads   %" PRIu64 ", the newest of size %" PRIu64 "\n", result.heads,
           result.cosigned_size);
    erased_tell(erased);
    if (result.cosigned_size == 0) {
        puts("nothing is wrong; but no head is cosigned: nobody vouches for it");
    } else if (alone > 0) {
        printf("nothing is wrong; but nobody has cosigned the last %" PRIu64 " records yet\n",
               alone);
    } else {
        puts("nothing is wrong");
    }
}

static const struct option AUDIT_OPTIONS[] = {
    REPLAYING_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_audit(const struct given *g)
{
    struct replaying r;
    int code = replaying_open(&r, g, g->argument_count > 0 ? g->arguments[0] : NULL);
    code = code == EXIT_DONE ? replaying_run(&r) : code;
    code = code == EXIT_DONE ? rest_compare(&r) : code;
    code = code == EXIT_DONE ? replaying_log(&r) : code;
    if (code == EXIT_DONE && r.finding.kind != FINDING_NONE) {
        replaying_tell(&r);
        code = EXIT_REFUSED;
    } else if (code == EXIT_DONE) {
        struct ledger_erasures erased;
        err e = erasures_since(replay_kv(r.replay), 0, &erased, &r.why);
        if (failed(e)) {
            code = complain_err(e, &r.why);
        } else {
            audit_tell(&r, &erased);
        }
        free(erased.list);
    }
    return replaying_close(&r, code);
}

const struct command AUDIT = {
    "ledger audit",
    "[SOURCE]",
    0,
    1,
    "Replay the whole ledger and report the first mismatch\n\n"
    "SOURCE is an export, a backup, the data directory of a stopped node, a state\n"
    "database, or a node in the profile; default: any node. Verifies every signature,\n"
    "evaluates every contract, and compares every record, Merkle root and cosigned\n"
    "tree head. Exits with 1 on a mismatch.",
    AUDIT_OPTIONS,
    "  concordat ledger audit ./export-2026 --policy policy.txt\n"
    "  concordat ledger audit /var/lib/concordat --from /var/tmp/audit\n"
    "  concordat ledger audit /var/backups/concordat\n"
    "  concordat ledger audit /var/backups/concordat --from-snapshot --policy policy.txt\n"
    "  concordat ledger audit ville --json\n",
    run_audit};

/* ---- export ---- */

/* A pruned ledger cannot be replayed from its genesis. */
static err add_snapshot(struct replaying *r, const char *dir)
{
    char source[SCRATCH_PATH_SIZE];
    char copy[SCRATCH_PATH_SIZE];
    if (ledger_history(replay_ledger(r->replay))->cut.height == 0) {
        return err_ok();
    }
    if (r->kind != REPLAYING_NODE) {
        TRY(tempdir_join(source, r->name, r->kind == REPLAYING_DIRECTORY ? LAYOUT_SNAPSHOT : ".",
                         &r->why));
    }
    if (r->kind == REPLAYING_NODE || !signed_snapshot_exists(source)) {
        report_warning("the source has no signed snapshot, so auditing this "
                       "export needs a --from folder; export from a backup instead");
        return err_ok();
    }
    TRY(tempdir_join(copy, dir, LAYOUT_SNAPSHOT, &r->why));
    return signed_snapshot_copy(source, copy, &r->why);
}

/* Beside the directory while it is written; renamed when it is whole. */
static err export_write(struct replaying *r, const char *dir, struct sink *sink)
{
    char part[4096];
    size_t size = strlen(dir);
    while (size > 1 && dir[size - 1] == '/') {
        size--;
    }
    int n = snprintf(part, sizeof(part), "%.*s.part", (int)size, dir);
    if (n <= 0 || (size_t)n >= sizeof(part)) {
        return err_fail(&r->why, ERR_LIMIT, "%s: the name is too long", dir);
    }
    TRY(dir_remove(part, &r->why));
    TRY(dir_make(part, &r->why));
    TRY(export_through(r, part, false, sink));
    TRY(add_snapshot(r, part));
    TRY(sink_sync(sink, &r->why));
    if (rename(part, dir) != 0) {
        return err_fail(&r->why, ERR_IO, "%s: cannot be renamed to %s", part, dir);
    }
    return err_ok();
}

static int until_newest(struct replaying *r)
{
    err e = replaying_newest_head(r, &r->until_size);
    if (!failed(e) && r->until_size == 0) {
        return complain(EXIT_UNKNOWN, "there is no cosigned head yet; try again when more than "
                                      "half of the institutions' nodes are up");
    }
    return failed(e) ? complain_err(e, &r->why) : EXIT_DONE;
}

static int run_export(const struct given *g)
{
    struct replaying r;
    struct sink sink = {.files = 0};
    const char *dir = g->arguments[0];
    if (access(dir, F_OK) == 0) {
        return complain(EXIT_USAGE, "%s is there already: an export is never overwritten", dir);
    }
    int code = replaying_open(&r, g, g->argument_count > 1 ? g->arguments[1] : NULL);
    code = code == EXIT_DONE && r.source != NULL ? until_newest(&r) : code;
    code = code == EXIT_DONE ? replaying_run(&r) : code;
    code = code == EXIT_DONE ? replaying_log(&r) : code;
    if (code == EXIT_DONE && r.finding.kind != FINDING_NONE) {
        replaying_tell(&r);
        return replaying_close(&r, EXIT_REFUSED);
    }
    if (code == EXIT_DONE) {
        err e = export_write(&r, dir, &sink);
        code = failed(e) ? complain_err(e, &r.why) : EXIT_DONE;
    }
    if (code == EXIT_DONE && g->json) {
        struct replay_result result = replay_result(r.replay);
        show_json_line(json_pack("{s:b,s:s,s:I,s:I,s:I,s:I,s:I}", "ok", 1, "dir", dir, "size",
                                 (json_int_t)result.head.position, "height",
                                 (json_int_t)result.head.height, "files", (json_int_t)sink.files,
                                 "bytes", (json_int_t)sink.bytes, "snapshot_height",
                                 (json_int_t)r.snapshot_height));
    } else if (code == EXIT_DONE) {
        printf("%s: %" PRIu64 " records in %" PRIu64 " files, %" PRIu64
               " bytes; open %s/index.html, "
               "or check it: concordat ledger audit %s\n",
               dir, replay_result(r.replay).head.position, sink.files, sink.bytes, dir, dir);
    }
    return replaying_close(&r, code);
}

const struct command EXPORT = {
    "ledger export",
    "DIR [SOURCE]",
    1,
    2,
    "Export the ledger to a directory that needs no server\n\n"
    "Replays the ledger and writes Merkle tiles, records, blocks, contracts, the\n"
    "policy, cosigned tree heads and index.html. Opened from disk, that page looks up\n"
    "and verifies requests and accounts. SOURCE is as for `concordat ledger audit`;\n"
    "once history is pruned, give a backup.\n\n"
    "The export contains the whole ledger, including personal data.",
    AUDIT_OPTIONS,
    "  concordat ledger export ./export-2026\n"
    "  concordat ledger export ./export-2026 /var/lib/concordat\n",
    run_export};
