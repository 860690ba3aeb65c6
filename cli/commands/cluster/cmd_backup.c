/* concordat backup new, backup restore-access-log, backup list. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/mem.h"
#include "cli/backup/access_log_restore.h"
#include "cli/backup/backup_copy.h"
#include "cli/backup/backup_rotate.h"
#include "cli/backup/backup_take.h"
#include "cli/common/probe.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/recovery/archive.h"
#include "crypto/keyfile.h"
#include "proto/genesis.h"
#include "proto/service.h"
#include "server/config/config.h"
#include "server/config/genesis_files.h"
#include "storage/owner.h"

enum {
    RATE_MIB = 64,
    RATE_MIB_MAX = 4096,
    KEEP_MAX = 100000,
    STATE_TRIES = 5,
    HEADS_TRIES = 12,
    HEADS_PAUSE_US = 250000,
    CATCH_UP_S = 2, /* for a healthy node to receive what another has reported */
    AGE_DAYS_MAX = 36500
};

static uint64_t wall_ns(void)
{
    const struct clock clock = clock_system();
    return clock_wall_ns(&clock);
}

/* ---- new ---- */

struct asked { /* by the command line */
    const struct given *given;
    struct config config; /* all-zero with --data */
    const char *data;
    const char *node; /* its name in the profile; NULL: not known */
    struct buf genesis, signatures;
    struct arena arena;
    struct genesis *founding;
    struct cipher_key key; /* with --key */
    struct errtext why;
};

static const struct option BACKUP_OPTIONS[] = {
    {"config", "FILE", "node configuration; default: /etc/concordat/node.yaml", false},
    {"data", "DATA", "the node's data directory, instead of --config", false},
    {"node", "NAME", "with --data: the node's name in the profile", false},
    {"keep", "N",
     "keep only the N newest backups, the newest verified one, and\nthe last one of a history that "
     "a recovery abandoned",
     false},
    {"key", "FILE", "encrypt the backup with this key (64 hexadecimal digits)", false},
    {"rate", "MIB", "limit copying to this many MiB per second; default: 64", false},
    {NULL, NULL, NULL, false}};

/* A state database that the node has open: read as it was at its last flush. Tables may go while it
 * is opened; then it is opened again. */
static err live_state_open(const struct asked *a, struct source **ret, struct errtext *reterr)
{
    char state[BACKUP_PATH_MAX];
    err e = err_ok();
    snprintf(state, sizeof state, "%s/state", a->data);
    for (int i = 0; i < STATE_TRIES; i++) {
        e = source_backup(state, ret, reterr);
        if (!failed(e) || err_is(e, ERR_NOT_FOUND)) {
            break;
        }
    }
    return e;
}

static err genesis_find(struct asked *a)
{
    struct source *state = NULL;
    if (a->config.genesis != NULL) {
        TRY(genesis_files_read(a->config.genesis, a->config.genesis_signatures, &a->genesis,
                               &a->arena, &a->founding, &a->why));
        return keyfile_read_public(a->config.genesis_signatures, &a->signatures, &a->why);
    }
    err e = live_state_open(a, &state, &a->why);
    if (failed(e)) {
        return err_wrapf(&a->why, e, "%s: no data directory of a node", a->data);
    }
    e = state->genesis(state, &a->genesis, &a->signatures, &a->why);
    state->close(state);
    return failed(e) ? e : genesis_decode(buf_bytes(&a->genesis), &a->arena, &a->founding, &a->why);
}

/* Asks until the wanted one is complete: that takes a moment, or long if too few nodes are up. */
static err heads_await(struct session *s, uint64_t wanted, struct heads *ret,
                       struct errtext *reterr)
{
    err e = err_ok();
    for (int i = 0; i < HEADS_TRIES && !failed(e) && ret->newest < wanted; i++) {
        if (i > 0) {
            (void)usleep(HEADS_PAUSE_US);
        }
        struct source *node = archive_source(s);
        heads_done(ret);
        e = heads_read(node, ret, reterr);
        node->close(node);
    }
    return e;
}

static bool has_profile(const struct asked *a)
{
    struct profile profile = {0};
    struct errtext why;
    uint8_t id[32];
    genesis_ledger_id(buf_bytes(&a->genesis), id);
    const bool found =
        !failed(profile_load(a->given, &profile, &why)) && memcmp(profile.ledger_id, id, 32) == 0;
    profile_done(&profile);
    return found;
}

/* A linearizable read that every client may make. node NULL: at any node. */
static err height_read(struct session *s, const char *node, uint64_t *ret)
{
    const struct client_options o = {.profile = &s->profile, .node = node, .once = true};
    struct get_policy_reply *reply = NULL;
    struct bytes answer;
    client_free(s->client);
    s->client = NULL;
    TRY(client_open(&o, &s->client, &s->why));
    get_policy_request_encode(&(struct get_policy_request){0}, &s->request);
    TRY(session_ask(s, METHOD_GET_POLICY, &answer));
    TRY(get_policy_reply_decode(answer, &s->arena, &reply, &s->why));
    *ret = reply->at.height;
    return err_ok();
}

/* The node itself is asked first: it answers only once it has caught up, so replication lag is not
 * mistaken for staleness. A ledger without a quorum must still be backed up. */
static void ledger_height_find(const struct asked *a, struct taking *t)
{
    struct session s;
    if (!has_profile(a) ||
        session_open_with(a->given, (struct session_policy){.any_node = true}, &s) != EXIT_DONE) {
        report_error("cannot check that %s is up to date without a --profile of this ledger; it is "
                     "backed up as it is",
                     a->data);
        return;
    }
    const uint64_t now_ns = wall_ns();
    err e = err_ok();
    if (a->node == NULL || failed(height_read(&s, a->node, &t->ledger_height))) {
        e = height_read(&s, NULL, &t->ledger_height);
        (void)sleep(failed(e) ? 0 : CATCH_UP_S);
    }
    if (failed(e)) {
        report_error("cannot check that %s is up to date, so it is backed up as it is: %s", a->data,
                     s.why.text);
    }
    t->ledger_seen_ns = failed(e) ? 0 : now_ns;
    (void)session_close(&s, EXIT_DONE);
}

/* False: the node was not asked, or did not answer. */
static bool heads_ask(const struct asked *a, uint64_t wanted, struct heads *ret)
{
    struct session s;
    struct errtext why;
    if (a->node == NULL || !has_profile(a) || session_open(a->given, &s) != EXIT_DONE) {
        return false;
    }
    struct client_options o = {.profile = &s.profile, .node = a->node, .once = true};
    client_free(s.client);
    s.client = NULL;
    err e = client_open(&o, &s.client, &why);
    e = failed(e) ? e : heads_await(&s, wanted, ret, &why);
    if (failed(e)) {
        report_note("node %s gives no signed heads, so those on its disk are used: %s", a->node,
                    why.text);
        heads_done(ret);
    }
    (void)session_close(&s, EXIT_DONE);
    return !failed(e);
}

/* The node has the newest heads in memory; who has no profile gets those on its disk. */
static void heads_find(void *ctx, uint64_t wanted, struct heads *ret)
{
    const struct asked *a = ctx;
    struct source *state = NULL;
    struct errtext why;
    if (heads_ask(a, wanted, ret) || failed(live_state_open(a, &state, &why))) {
        return;
    }
    if (failed(heads_read(state, ret, &why))) {
        heads_done(ret); /* a table went meanwhile; the manifest says that there are none */
    }
    state->close(state);
}

/* `founding finish` and concordat-configure put a profile beside the node's configuration. */
static void profile_default(struct asked *a, const char *config)
{
    const char *path = arena_printf(&a->arena, "%s/profile.json",
                                    dirname(arena_text(&a->arena, bytes_text(config))));
    if (!profile_available(a->given) && access(path, R_OK) == 0) {
        (void)setenv("CONCORDAT_PROFILE", path, 1);
    }
}

static int asked_open(struct asked *a, const struct given *g)
{
    const char *config = given_value(g, "config");
    *a = (struct asked){.given = g, .data = given_value(g, "data"), .node = given_value(g, "node")};
    arena_init(&a->arena, GENESIS_ARENA_MAX);
    buf_init(&a->genesis, GENESIS_BYTES_MAX);
    buf_init(&a->signatures, GENESIS_BYTES_MAX);
    if (a->data != NULL && config != NULL) {
        return complain(EXIT_USAGE, "--config or --data, not both: the configuration names the "
                                    "data directory");
    }
    err e = err_ok();
    if (a->data == NULL) {
        config = config != NULL ? config : "/etc/concordat/node.yaml";
        profile_default(a, config);
        e = config_load(config, &a->config, &a->why);
        a->data = a->config.data;
        a->node = a->config.node;
    }
    if (!failed(e) && given_has(g, "key")) {
        e = cipher_key_read(given_value(g, "key"), &a->key, &a->why);
    }
    e = failed(e) ? e : genesis_find(a);
    return failed(e) ? complain_err(e, &a->why) : EXIT_DONE;
}

static void asked_close(struct asked *a)
{
    buf_done(&a->genesis);
    buf_done(&a->signatures);
    arena_done(&a->arena);
    config_done(&a->config);
    mem_wipe(&a->key, sizeof a->key);
}

static void taken_tell(const struct given *g, const struct taken *t, bool stale)
{
    const struct backup *b = &t->backup;
    char time[SHOW_TIME_SIZE];
    uint64_t bytes = backup_bytes(b);
    show_time(b->time_ns, time);
    if (g->json) {
        show_json_line(json_pack(
            "{s:s,s:s,s:o,s:I,s:o,s:I,s:I,s:I,s:I,s:I,s:I,s:b,s:o}", "backup", b->dir, "origin",
            b->origin, "ledger_id", show_hex(bytes_of(b->ledger_id, 32)), "height",
            (json_int_t)b->height, "time", show_time_json(b->time_ns), "checkpoint_height",
            (json_int_t)b->checkpoint, "cosigned_size", (json_int_t)b->cosigned_size, "files",
            (json_int_t)b->file_count, "bytes", (json_int_t)bytes, "written",
            (json_int_t)t->written, "shared", (json_int_t)t->shared, "stale", stale, "current_at",
            show_time_json(b->current_ns)));
        return;
    }
    printf("%s: %s up to height %" PRIu64 ", %s\n", b->dir, b->origin, b->height, time);
    if (b->checkpoint > 0) {
        printf("  holds     the state at height %" PRIu64 " and the log behind it\n",
               b->checkpoint);
    } else {
        puts("  holds     the log from its first entry; the node has made no checkpoint yet");
    }
    printf("  size      %" PRIu64 " KiB in %zu files; %" PRIu64 " KiB were written, %" PRIu64
           " KiB an earlier backup had\n",
           bytes >> 10, b->file_count, t->written >> 10, t->shared >> 10);
    if (b->cosigned_size == 0) {
        printf("  cosigned  nothing: no signed head is on the node's disk yet%s\n",
               given_has(g, "profile") ? "" : ". With --profile the node is asked for them");
    } else {
        printf("  cosigned  %" PRIu64 " records\n", b->cosigned_size);
    }
    printf("prove it: concordat backup verify %s%s%s\n", b->dir,
           given_has(g, "key") ? " --key " : "", given_has(g, "key") ? given_value(g, "key") : "");
}

static void report_stale(const char *data, const struct backup *b, uint64_t ledger_height)
{
    char age[64] = "it holds no block";
    if (b->height > 0) {
        const uint64_t age_ns = b->made_ns > b->time_ns ? b->made_ns - b->time_ns : 0;
        const uint64_t minutes = age_ns / NS_PER_S / 60;
        snprintf(age, sizeof age, "its last block is %" PRIu64 " h %" PRIu64 " min old",
                 minutes / 60, minutes % 60);
    }
    report_error("the backup of %s is stale: %s. It ends at height %" PRIu64
                 ", but the ledger is at %" PRIu64 ". The node is stopped, removed or behind "
                 "(`concordat status`): also back up a current node",
                 data, age, b->height, ledger_height);
}

static void tell_abandoned(const struct backup *b, bool removed)
{
    report_warning("%s may hold blocks that a recovery abandoned. %s", b->dir,
                   removed ? "It was removed, because it may also hold erased data"
                           : "It is kept despite --keep: delete it once it is not needed");
}

/* Twice what the node needs to take requests: it goes on writing. */
static uint64_t reserve_of(const struct config *c)
{
    return (uint64_t)2 * (c->data != NULL ? c->disk_low_mib : DISK_LOW_MIB) << 20;
}

static int run_backup(const struct given *g)
{
    struct asked a;
    struct taken taken;
    uint64_t rate = RATE_MIB;
    uint64_t keep = 0;
    if (!given_number(g, "rate", 1, RATE_MIB_MAX, &rate) ||
        !given_number(g, "keep", 1, KEEP_MAX, &keep)) {
        return EXIT_USAGE;
    }
    uint64_t ledger_height = 0;
    bool checked = false;
    int code = asked_open(&a, g);
    if (code == EXIT_DONE) {
        struct taking t = {.folder = g->arguments[0],
                           .data = a.data,
                           .institution = a.config.institution != NULL ? a.config.institution : "",
                           .node = a.node != NULL ? a.node : "",
                           .genesis = buf_bytes(&a.genesis),
                           .signatures = buf_bytes(&a.signatures),
                           .origin = arena_text(&a.arena, a.founding->origin),
                           .heads_find = heads_find,
                           .ctx = &a,
                           .rate = rate << 20,
                           .reserve = reserve_of(&a.config),
                           .key = given_has(g, "key") ? &a.key : NULL,
                           .silent = g->json};
        if (owner_is_same(t.folder, t.data)) { /* nobody else is given the ledger's data */
            owner_adopt(t.folder);
        }
        ledger_height_find(&a, &t);
        ledger_height = t.ledger_height;
        checked = t.ledger_seen_ns != 0;
        err e = backup_take(&t, &taken, &a.why);
        code = failed(e) ? complain_err(e, &a.why) : EXIT_DONE;
    }
    if (code == EXIT_DONE) {
        const bool stale = taken.backup.height < ledger_height;
        const struct rotation rotation = {keep, stale || !checked ? &taken.backup : NULL,
                                          tell_abandoned};
        taken_tell(g, &taken, stale);
        if (stale) {
            report_stale(a.data, &taken.backup, ledger_height);
        }
        size_t erased = 0;
        err e = backups_rotate(g->arguments[0], &rotation, &erased, &a.why);
        backup_done(&taken.backup);
        if (erased > 0) {
            report_note("older backups that were taken before an erasure, and are removed: %zu",
                        erased);
        }
        code = failed(e) ? complain_err(e, &a.why) : EXIT_DONE;
    }
    asked_close(&a);
    return code;
}

const struct command BACKUP_NEW = {
    "backup new",
    "DIR",
    1,
    1,
    "Back up a running node without pausing it\n\n"
    "Run it on the node's machine. Each backup is a subdirectory of DIR with the\n"
    "latest agreed snapshot, the log after it, the genesis, signed tree heads and the\n"
    "access log. Backups are incremental: files already in DIR are not copied again.\n"
    "The node is not modified. The profile, by default the one beside the\n"
    "configuration, is used to fetch the latest cosigned tree head, so that the backup\n"
    "can be verified to its end. If the node is behind the ledger, or no quorum can\n"
    "confirm that it is not, the backup is kept and the exit code is 1. Backups that\n"
    "predate an erasure are deleted once a later one is verified.\n\n"
    "A backup contains the whole ledger, including personal data, but no private keys.",
    BACKUP_OPTIONS,
    "  concordat backup new /var/backups/concordat\n"
    "  concordat backup new /mnt/backup --config /etc/concordat/node.yaml --keep 14\n"
    "  concordat backup new /mnt/backup --key /etc/concordat/backup.key\n"
    "  concordat backup new ./backup --data /var/lib/concordat --rate 16\n",
    run_backup};

/* ---- restore-access-log ---- */

static err access_log_put(struct asked *a, struct backup *b, size_t *count)
{
    char dir[BACKUP_PATH_MAX];
    uint8_t id[32];
    struct stat data;
    TRY(backups_newest(a->given->arguments[0], dir, &a->why));
    TRY(backup_read(dir, b, &a->why));
    genesis_ledger_id(buf_bytes(&a->genesis), id);
    if (memcmp(id, b->ledger_id, sizeof id) != 0) {
        return err_fail(&a->why, ERR_CONFLICT, "%s is a backup of another ledger, %s", dir,
                        b->origin);
    }
    /* The node could neither read nor expire another user's files. */
    if (stat(a->data, &data) != 0 || data.st_uid != geteuid()) {
        return err_fail(&a->why, ERR_DENIED,
                        "%s is missing or belongs to another user: start the node once, and run "
                        "this as its user (sudo -u concordat)",
                        a->data);
    }
    return access_log_restore(b, given_value(a->given, "key"), a->data, count, &a->why);
}

static int run_restore_access_log(const struct given *g)
{
    struct asked a;
    struct backup b = {0};
    size_t count = 0;
    int code = asked_open(&a, g);
    if (code == EXIT_DONE) {
        const err e = access_log_put(&a, &b, &count);
        code = failed(e) ? complain_err(e, &a.why) : EXIT_DONE;
    }
    if (code == EXIT_DONE && g->json) {
        show_json_line(json_pack("{s:o,s:I}", "backup", show_text(bytes_text(b.dir)), "files",
                                 (json_int_t)count));
    } else if (code == EXIT_DONE) {
        printf("access log files restored from %s: %zu%s\n", b.dir, count,
               count > 0 ? "" : " (it has none that the node lacks)");
    }
    backup_done(&b);
    asked_close(&a);
    return code;
}

static const struct option RESTORE_OPTIONS[] = {
    {"config", "FILE", "node configuration; default: /etc/concordat/node.yaml", false},
    {"data", "DATA", "the node's data directory, instead of --config", false},
    {"key", "FILE", "encryption key of the backup", false},
    {NULL, NULL, NULL, false}};

const struct command BACKUP_RESTORE_ACCESS_LOG = {
    "backup restore-access-log",
    "DIR",
    1,
    1,
    "Add a backup's access log to a node\n\n"
    "The access log is not replicated, so a replacement node starts without it. DIR\n"
    "is one backup, or a directory of backups, of which the newest is used. Run it as\n"
    "the node's user. The node may be running, and keeps its own entries.",
    RESTORE_OPTIONS,
    "  concordat backup restore-access-log /mnt/backup --key /etc/concordat/backup.key\n",
    run_restore_access_log};

/* ---- list ---- */

static const struct option LIST_OPTIONS[] = {
    {"proved-within", "DAYS",
     "exit with 1 unless a verified backup was up to date in the last\nDAYS days", false},
    {NULL, NULL, NULL, false}};

static json_t *listed_json(const struct backup *b, const struct backup_check *check)
{
    json_t *j =
        json_pack("{s:s,s:s,s:o,s:o,s:I,s:I,s:b,s:b}", "backup", b->dir, "origin", b->origin,
                  "made", show_time_json(b->made_ns), "time", show_time_json(b->time_ns), "height",
                  (json_int_t)b->height, "bytes", (json_int_t)backup_bytes(b), "checked", check->is,
                  "proved", check->proved);
    json_object_set_new(j, "current_at", show_time_json(b->current_ns));
    json_object_set_new(j, "epoch", b->epoch == 0 ? json_null() : json_integer(b->epoch));
    if (check->is) {
        json_object_set_new(j, "checked_at", show_time_json(check->at_ns));
    }
    if (check->is && !check->proved) {
        json_object_set_new(j, "why", show_text(bytes_text(check->why)));
    }
    return j;
}

static void listed_tell(const struct backup *b, const char *name, const struct backup_check *check,
                        bool before_recovery)
{
    char at[SHOW_TIME_SIZE] = "";
    if (check->is) {
        show_time(check->at_ns, at);
    }
    printf("%-26s  height %-10" PRIu64 " %8" PRIu64 " MiB  %s%s%s%s%s\n", name, b->height,
           (backup_bytes(b) + (1 << 20) - 1) >> 20,
           !check->is      ? "not checked"
           : check->proved ? "proved "
                           : "DAMAGED, seen ",
           at, check->why[0] == '\0' ? "" : ": ", check->why,
           before_recovery ? " (before the recovery)" : "");
}

static err epoch_ask(struct session *s, uint32_t *ret)
{
    struct status_reply *status = NULL;
    struct bytes answer;
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    TRY(status_reply_decode(answer, &s->arena, &status, &s->why));
    *ret = (uint32_t)status->epoch;
    return err_ok();
}

/* The backups show a recovery only once one has been taken after it, so a node is asked. 0: there
 * is no profile of their ledger, or no answer. */
static uint32_t ledger_epoch_find(const struct given *g)
{
    char dir[BACKUP_PATH_MAX];
    struct profile profile = {0};
    struct session probe;
    struct backup newest;
    struct errtext why;
    uint32_t epoch = 0;
    if (!profile_available(g) || failed(backups_newest(g->arguments[0], dir, &why))) {
        return 0;
    }
    if (!failed(backup_read(dir, &newest, &why)) && !failed(profile_load(g, &profile, &why)) &&
        memcmp(profile.ledger_id, newest.ledger_id, sizeof newest.ledger_id) == 0 &&
        probe_open(&profile, NULL, &probe)) {
        if (failed(epoch_ask(&probe, &epoch))) {
            report_error("cannot check for a later recovery: %s", probe.why.text);
        }
        probe_close(&probe);
    }
    profile_done(&profile);
    backup_done(&newest);
    return epoch;
}

/* When the newest verified backup of the latest epoch was up to date; 0: none is verified. */
static err list_all(const struct given *g, uint64_t *ret_current_ns, struct errtext *reterr)
{
    uint64_t proved_ns = 0;
    struct backup_names names;
    TRY(backups_list(g->arguments[0], &names, reterr));
    const uint32_t told = given_has(g, "proved-within") ? ledger_epoch_find(g) : 0;
    const uint32_t epoch = told > names.epoch ? told : names.epoch;
    json_auto_t *list = json_array();
    for (size_t i = 0; i < names.count; i++) {
        char dir[BACKUP_PATH_MAX];
        struct backup b;
        struct backup_check check;
        struct errtext why;
        snprintf(dir, sizeof dir, "%s/%s", g->arguments[0], names.list[i]);
        if (failed(backup_read(dir, &b, &why))) {
            report_warning("%s", why.text);
            backup_done(&b);
            continue;
        }
        backup_check_read(dir, &check);
        const bool counts = check.proved && !backup_precedes(&b, epoch);
        if (counts && check.at_ns > proved_ns) {
            proved_ns = check.at_ns;
        }
        if (counts && b.current_ns > *ret_current_ns) {
            *ret_current_ns = b.current_ns;
        }
        if (g->json) {
            json_array_append_new(list, listed_json(&b, &check));
        } else {
            listed_tell(&b, names.list[i], &check, backup_precedes(&b, epoch));
        }
        backup_done(&b);
    }
    if (g->json) {
        show_json_line(json_pack("{s:o,s:o}", "backups", json_incref(list), "last_proved",
                                 proved_ns == 0 ? json_null() : show_time_json(proved_ns)));
    }
    free(names.list);
    return err_ok();
}

static int run_list(const struct given *g)
{
    struct errtext why;
    uint64_t proved_ns = 0;
    uint64_t days = 0;
    if (!given_number(g, "proved-within", 1, AGE_DAYS_MAX, &days)) {
        return EXIT_USAGE;
    }
    err e = list_all(g, &proved_ns, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    uint64_t now = wall_ns();
    uint64_t age_h = proved_ns == 0 || proved_ns > now ? 0 : (now - proved_ns) / NS_PER_S / 3600;
    if (!g->json && proved_ns == 0) {
        puts(
            "none is proved: concordat backup verify proves the newest, unless a recovery followed "
            "it");
    } else if (!g->json) {
        printf("the newest verified data is %" PRIu64 " days and %" PRIu64 " hours old\n",
               age_h / 24, age_h % 24);
    }
    return days > 0 && (proved_ns == 0 || age_h >= 24 * days) ? EXIT_REFUSED : EXIT_DONE;
}

const struct command BACKUP_LIST = {
    "backup list",
    "DIR",
    1,
    1,
    "List backups and when one was last verified",
    LIST_OPTIONS,
    "  concordat backup list /var/backups/concordat\n"
    "  concordat backup list /var/backups/concordat --proved-within 8   # for monitoring\n",
    run_list};
