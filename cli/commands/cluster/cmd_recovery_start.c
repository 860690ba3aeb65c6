/* concordat recovery sign, start: the document goes around, and new nodes begin with it. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/backup/access_log_restore.h"
#include "cli/common/show.h"
#include "cli/recovery/recovery_annex.h"
#include "cli/recovery/recovery_begin.h"
#include "cli/recovery/recovery_height.h"
#include "cli/recovery/recovery_hosts.h"
#include "ledger/state/history.h"
#include "storage/dir.h"
#include "storage/owner.h"
#include "storage/tree.h"

/* ---- sign ---- */

static int run_sign(const struct given *g)
{
    SCOPED(arena) a = arena_empty(RECOVERY_FILE_ARENA_MAX);
    struct recovery_file f;
    struct errtext why;
    const char *key = NULL;
    err e = recovery_file_read(g->arguments[0], &a, &f, &why);
    json_auto_t *annex = failed(e) ? NULL : recovery_annex_parse(f.annex);
    if (!failed(e)) { /* before a passphrase is asked for */
        recovery_hosts_warn_nodes(annex, &f.recovery);
        recovery_hosts_warn_sources(annex);
    }
    for (size_t i = 0; !failed(e) && (key = given_each(g, "key", i)) != NULL; i++) {
        e = recovery_file_sign(&f, annex, key, &why);
        e = failed(e) ? e : recovery_file_read(g->arguments[0], &a, &f, &why);
    }
    if (!failed(e) && g->json) {
        show_json_line(recovery_file_json(&f));
    } else if (!failed(e)) {
        show_plain_output();
        recovery_file_tell(&f);
    }
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option SIGN_OPTIONS[] = {
    {"key", "FILE", "sign with this governance key", true},
    {NULL, NULL, NULL, false},
};

const struct command RECOVERY_SIGN = {
    "recovery sign",
    "DOCUMENT",
    1,
    1,
    "Review and sign a recovery document\n\n"
    "Without a key, only shows the document. A key signs one document per epoch,\n"
    "together with the votes, pauses and erasures that the document lists.\n\n"
    "Warning: stop your old nodes permanently before you sign.",
    SIGN_OPTIONS,
    "  concordat recovery sign recovery.request\n"
    "  concordat recovery sign recovery.request --key governance.key\n",
    run_sign};

/* ---- start ---- */

struct start {
    const struct given *given;
    struct arena *arena; /* of the document */
    struct recovery_file document;
    json_t *annex; /* the document's; NULL: it has none */
    struct recovery_source *sources;
    size_t count;
    struct recovery_source rewound;  /* if the document abandons blocks of the source */
    char scratch[SCRATCH_PATH_SIZE]; /* beside the new directory: on its disk */
    struct checkpoint_id id;         /* of the state that the node begins with */
    uint64_t snapshot_height;        /* where the replay started */
    struct errtext why;
};

static void start_tell(const struct start *s, const char *data)
{
    const struct checkpoint_id *id = &s->id;
    char digest[65];
    hex_encode(bytes_of(id->state_digest, 32), digest);
    if (s->given->json) {
        show_json_line(json_pack(
            "{s:b,s:o,s:i,s:I,s:I,s:s,s:I,s:O?}", "ok", 1, "data", show_text(bytes_text(data)),
            "epoch", (int)s->document.recovery.epoch, "height", (json_int_t)id->height, "records",
            (json_int_t)id->position, "state_digest", digest, "snapshot_height",
            (json_int_t)s->snapshot_height, "annex", s->annex));
        return;
    }
    show_plain_output();
    printf("%s: epoch %u begins at block %" PRIu64 " with %" PRIu64 " records\n"
           "  state digest %s\n"
           "  The institutions compare it: it is the same for all of them. Then start the node\n"
           "  with `data: %s` in its configuration.\n",
           data, s->document.recovery.epoch, id->height, id->position, digest, data);
    recovery_annex_print(s->annex);
}

/* Where the directory will stand: nothing, or an empty directory. */
static err place_check(const char *data, char parent[SCRATCH_PATH_SIZE], struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct tree_names names = {0};
    const char *slash = strrchr(data, '/');
    snprintf(parent, SCRATCH_PATH_SIZE, "%.*s", slash == NULL ? 1 : (int)(slash - data + 1),
             slash == NULL ? "." : data);
    err e = tree_list(&files, data, &names, reterr);
    const bool empty = names.count == 0;
    tree_names_done(&names);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    return failed(e) || empty ? e
                              : err_fail(reterr, ERR_INVALID,
                                         "%s holds something: a new node begins with a directory "
                                         "of its own; keep the old one as it is",
                                         data);
}

/* The source that ends at the document's base block. Otherwise the most recent one, which
 * recovery_begin accepts only if it was made from the same document. */
static err source_choose(struct start *s, struct recovery_source **ret)
{
    const struct recovery_source *furthest = NULL;
    const uint8_t *id = s->document.envelope.body.ledger_id;
    *ret = NULL;
    for (size_t i = 0; i < s->count; i++) {
        struct recovery_source *one = &s->sources[i];
        if (one->readable && memcmp(ledger_id(one->ledger), id, 32) != 0) {
            return err_fail(&s->why, ERR_DENIED, "%s is for another ledger than %s",
                            s->document.path, one->name);
        }
        if (one->why.text[0] != '\0' && (one->readable || s->count > 1)) {
            report_note("%s: %s", one->name, one->why.text);
        }
        if (*ret == NULL && one->readable &&
            memcmp(one->head.block_hash, s->document.recovery.base, 32) == 0) {
            *ret = one;
        }
    }
    TRY(recovery_source_furthest(s->sources, s->count, &furthest, &s->why));
    if (furthest == NULL) {
        s->why = s->sources[0].why;
        return s->sources[0].failure;
    }
    if (*ret == NULL) {
        *ret = &s->sources[furthest - s->sources];
    }
    return err_ok();
}

/* An unreadable access log must not prevent the recovery. */
static void access_logs_merge(struct start *s, const char *data)
{
    for (size_t i = 0; i < s->count; i++) {
        char backup[BACKUP_PATH_MAX];
        const char *name = s->given->arguments[i + 1];
        const char *from = failed(backups_newest(name, backup, NULL)) ? name : backup;
        struct errtext why;
        size_t count = 0;
        if (failed(backup_plain_check(from, &why)) ||
            failed(access_log_merge(from, data, &count, &why))) {
            report_error("the node can start, but the access log of %s is not fully restored: %s",
                         name, why.text);
        }
    }
}

static err use_snapshot(struct start *s, const struct recovery_source *source)
{
    SCOPED(buf) policy = buf_empty(POLICY_BYTES_MAX);
    err e = recovery_policy_read(s->given, &policy, &s->why);
    if (!failed(e)) {
        e = recovery_source_use_snapshot(source, s->scratch, buf_bytes(&policy),
                                         &s->snapshot_height, &s->why);
    }
    if (!failed(e) && s->snapshot_height == 0) {
        report_progress("the source has no signed snapshot; replaying from genesis");
    }
    return e;
}

/* Blocks are given up only if the signers were told so. */
static bool must_rewind(const struct start *s, const struct recovery_source *source)
{
    const struct recovery *r = &s->document.recovery;
    return json_object_get(s->annex, "abandoned") != NULL && source->head.height > r->height &&
           ledger_epoch(source->ledger).number < r->epoch;
}

static err start_run(struct start *s, const char *data)
{
    struct recovery_source *source = NULL;
    for (size_t i = 0; i < s->count; i++) {
        recovery_source_open(&s->sources[i], s->given->arguments[i + 1], s->scratch, i,
                             s->given->json);
    }
    recovery_source_combine(s->sources, s->count, s->given->json);
    TRY(source_choose(s, &source));
    const bool pruned = ledger_history(source->ledger)->deleted.height > 0;
    if (must_rewind(s, source)) {
        const struct recovery_rewind r = {
            .sources = s->sources, .count = s->count, .best = source, .scratch = s->scratch};
        TRY(recovery_height_open(s->given, r, s->document.recovery.height, &s->rewound, &s->why));
        s->snapshot_height = s->rewound.replayed_from;
        source = &s->rewound;
    } else if (given_has(s->given, "from-snapshot") || (pruned && !given_has(s->given, "trust"))) {
        TRY(use_snapshot(s, source));
    }
    const struct recovery_place place = {.data = data,
                                         .scratch = s->scratch,
                                         .trust = given_has(s->given, "trust"),
                                         .silent = s->given->json};
    struct recovery_file counted;
    TRY(recovery_file_drop_strangers(&s->document, source->ledger, s->arena, &counted, &s->why));
    TRY(recovery_begin(&counted, source, &place, &s->id, &s->why));
    if (!given_has(s->given, "no-access-log")) {
        access_logs_merge(s, data);
    }
    return err_ok();
}

static int run_start(const struct given *g)
{
    char parent[SCRATCH_PATH_SIZE];
    struct arena a;
    const char *data = given_value(g, "data");
    struct start s = {.given = g, .arena = &a, .count = g->argument_count - 1};
    if (data == NULL || data[0] == '\0') {
        return complain(EXIT_USAGE, "recovery start needs --data DIR");
    }
    if (given_has(g, "from-snapshot") && given_has(g, "trust")) {
        return complain(EXIT_USAGE, "--trust verifies nothing; omit it to use --from-snapshot");
    }
    if (given_has(g, "policy") && !given_has(g, "from-snapshot")) {
        return complain(EXIT_USAGE, "--policy verifies a signed snapshot; add --from-snapshot");
    }
    arena_init(&a, RECOVERY_FILE_ARENA_MAX);
    err e = recovery_file_read(g->arguments[0], &a, &s.document, &s.why);
    e = failed(e) ? e : place_check(data, parent, &s.why);
    if (!failed(e)) {
        s.annex = recovery_annex_parse(s.document.annex);
        owner_adopt(parent);
        owner_adopt(data); /* if it exists */
    }
    tempdir_hold();
    e = failed(e) ? e : tempdir_make(parent, s.scratch, &s.why);
    if (!failed(e)) {
        struct errtext why;
        s.sources = mem_new(s.count, sizeof *s.sources);
        e = tempdir_watch(&s.why);
        e = failed(e) ? e : start_run(&s, data);
        recovery_source_close(&s.rewound);
        for (size_t i = 0; i < s.count; i++) {
            recovery_source_close(&s.sources[i]);
        }
        free(s.sources);
        if (failed(dir_remove(s.scratch, &why))) {
            report_warning("%s", why.text);
        }
    }
    if (!failed(e)) {
        start_tell(&s, data);
    }
    json_decref(s.annex);
    arena_done(&a);
    return failed(e) ? complain_err(e, &s.why) : EXIT_DONE;
}

static const struct option START_OPTIONS[] = {
    {"data", "DIR", "data directory to create for a node named in the document", false},
    {"no-access-log", NULL, "do not copy the access logs of the sources to the new node", false},
    {"from-snapshot", NULL, "replay only the blocks after the source's signed snapshot", false},
    {"policy", "FILE", "trust policy for that snapshot; default: the chain of trust", false},
    {"trust", NULL,
     "trust the balances and tables of SOURCE instead of replaying its\n"
     "blocks, for very large ledgers",
     false},
    {NULL, NULL, NULL, false},
};

const struct command RECOVERY_START = {
    "recovery start",
    "DOCUMENT SOURCE...",
    2,
    ARGUMENTS_MAX,
    "Create a new node's data directory after a disaster\n\n"
    "DOCUMENT must be signed by a majority of institutions. SOURCE is the source that\n"
    "the document was made from, a copy of it, or an unused directory created by this\n"
    "command. It is not modified. If its state is damaged, add a backup that its log\n"
    "continues. The result is the same for every node: compare the digests. Run by\n"
    "root, it gives the files to the owner of DIR, or of the directory above it.",
    START_OPTIONS,
    "  concordat recovery start recovery.request /mnt/ville/concordat --data /var/lib/concordat/2\n"
    "  concordat recovery start recovery.request /mnt/damaged /mnt/backup --data ./epoch2\n",
    run_start};
