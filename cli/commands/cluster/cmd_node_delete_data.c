/* concordat node delete-data: deletes what a removed node has stored. */
#include "cli/commands/commands.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/backup/catalog.h"
#include "cli/common/profile_options.h"
#include "cli/common/prompt.h"
#include "cli/common/show.h"
#include "cli/doctor/removal.h"
#include "server/members/left.h"
#include "storage/dir.h"
#include "storage/smallfile.h"

#define PACKAGED_CONFIG "/etc/concordat/node.yaml"

enum { ARENA_BYTES_MAX = 64 << 20 };

static const struct option OPTIONS[] = {
    {"config", "FILE", "the node's configuration; default: " PACKAGED_CONFIG, false},
    {"backups", "DIR", "also delete this node's backups in DIR", false},
    {"dry-run", NULL, "only show what would be deleted", false},
    {"yes", NULL, "do not ask for confirmation", false},
    {NULL, NULL, NULL, false},
};

/* What a node stores, also with a suffix such as ".old". The directory may hold keys or other
 * files too, so nothing else is touched. */
static const char *const STORED[] = {
    "attestations", "checkpoints",    "cosigned", "evidence", "index",  "install",
    "log",          "log-incomplete", "looks",    "pruned",   "purged", "reload",
    "signed",       "staging",        "starts",   "state",
};

/* They hold no records. The first two keep the node from starting, and let this command resume. */
static const char *const MARKERS[] = {LEFT_FILE, "identity", "genesis.sig", ".", ".."};

struct deletion {
    const struct given *given;
    struct config config;
    struct removal removal;
    struct arena arena;
    json_t *data, *backups, *kept; /* arrays of paths */
    int log_lock, backups_lock;    /* held until the end; -1: none */
    struct errtext why;
};

static const char *path_at(const json_t *paths, size_t index)
{
    return json_string_value(json_array_get(paths, index));
}

static void add_path(json_t *paths, const char *path)
{
    json_array_append_new(paths, json_string_nocheck(path));
}

static bool is_listed(const char *name, size_t size, const char *const list[], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(bytes_of(name, size), bytes_text(list[i]))) {
            return true;
        }
    }
    return false;
}

/* ---- checks ---- */

static err check_removed(struct deletion *d)
{
    struct profile p = {.path = NULL};
    const bool has_profile = profile_available(d->given);
    if (access(d->config.data, R_OK | W_OK | X_OK) != 0) {
        return err_fail(&d->why, ERR_IO, "%s: %s", d->config.data, strerror(errno));
    }
    if (has_profile) {
        TRY(profile_load(d->given, &p, &d->why));
    }
    d->removal = removal_find(&d->config, has_profile ? &p : NULL);
    profile_done(&p);
    switch (d->removal.state) {
    case REMOVAL_NONE:
        return err_fail(&d->why, ERR_DENIED,
                        "node %s still belongs to the ledger; first remove it with `concordat "
                        "proposal new node remove`",
                        d->config.node);
    case REMOVAL_PENDING:
        return err_fail(&d->why, ERR_DENIED,
                        "the removal of node %s is not complete; wait until `concordat node list` "
                        "shows nothing pending",
                        d->config.node);
    case REMOVAL_UNKNOWN:
        return err_fail(&d->why, ERR_DENIED,
                        "%s records no removal, and no node confirms one; give a --profile that "
                        "reaches its ledger, or start the node, which stops if it was removed",
                        d->config.data);
    case REMOVAL_DONE:
        break;
    }
    return err_ok();
}

/* Takes the lock that a running node or backup holds. */
static err lock(struct deletion *d, const char *path, const char *busy, int *ret)
{
    *ret = open(path, O_RDONLY | O_CLOEXEC);
    if (*ret < 0) {
        return errno == ENOENT ? err_ok()
                               : err_fail(&d->why, ERR_IO, "%s: %s", path, strerror(errno));
    }
    return flock(*ret, LOCK_EX | LOCK_NB) == 0
               ? err_ok()
               : err_fail(&d->why, ERR_DENIED, "%s is locked: %s", path, busy);
}

/* ---- the preview ---- */

static err list_data(struct deletion *d)
{
    struct dirent **entries = NULL;
    TRY(lock(d, arena_printf(&d->arena, "%s/log/lock", d->config.data),
             "the node is running; stop it first", &d->log_lock));
    const int count = scandir(d->config.data, &entries, NULL, alphasort);
    if (count < 0) {
        return err_fail(&d->why, ERR_IO, "%s: %s", d->config.data, strerror(errno));
    }
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        const char *path = arena_printf(&d->arena, "%s/%s", d->config.data, name);
        struct stat entry;
        /* Deleting a link would leave the data behind it, unnoticed. */
        const bool is_link = lstat(path, &entry) == 0 && S_ISLNK(entry.st_mode);
        if (!is_link &&
            is_listed(name, strcspn(name, "."), STORED, sizeof STORED / sizeof *STORED)) {
            add_path(d->data, path);
        } else if (!is_listed(name, strlen(name), MARKERS, sizeof MARKERS / sizeof *MARKERS)) {
            add_path(d->kept, path);
        }
        free(entries[i]);
    }
    free((void *)entries);
    return err_ok();
}

static bool is_own_backup(const struct deletion *d, const char *dir)
{
    struct backup b;
    struct errtext why;
    const bool own = !failed(backup_read(dir, &b, &why)) && d->removal.has_ledger_id &&
                     memcmp(b.ledger_id, d->removal.ledger_id, sizeof b.ledger_id) == 0 &&
                     strcmp(b.institution, d->config.institution) == 0 &&
                     strcmp(b.node, d->config.node) == 0;
    backup_done(&b);
    return own;
}

static err list_backups(struct deletion *d, const char *folder)
{
    struct backup_names names;
    TRY(lock(d, arena_printf(&d->arena, "%s/lock", folder),
             "a backup is running; stop it, and disable its timer", &d->backups_lock));
    TRY(backups_list(folder, &names, &d->why));
    for (size_t i = 0; i < names.count; i++) {
        const char *dir = arena_printf(&d->arena, "%s/%s", folder, names.list[i]);
        add_path(is_own_backup(d, dir) ? d->backups : d->kept, dir);
    }
    /* An interrupted backup has no manifest; it is this node's if all complete ones are. */
    const char *staging = arena_printf(&d->arena, "%s/" BACKUP_STAGING, folder);
    if (access(staging, F_OK) == 0) {
        add_path(names.count > 0 && json_array_size(d->backups) == names.count ? d->data : d->kept,
                 staging);
    }
    free((void *)names.list);
    return err_ok();
}

static void print_paths(const char *verb, const json_t *paths)
{
    for (size_t i = 0; i < json_array_size(paths); i++) {
        printf("%-7s %s\n", verb, path_at(paths, i));
    }
}

static void print_preview(const struct deletion *d)
{
    show_plain_output();
    printf("node %s of %s was removed from the ledger, and is stopped\n", d->config.node,
           d->config.institution);
    print_paths("delete", d->data);
    print_paths("delete", d->backups);
    print_paths("keep", d->kept);
    if (!given_has(d->given, "backups")) {
        puts("Its backups stay; --backups DIR deletes them too.");
    }
    fflush(stdout);
}

/* ---- deleting ---- */

static err confirm(struct deletion *d)
{
    struct prompt in;
    if (given_has(d->given, "yes")) {
        return err_ok();
    }
    prompt_init(&in, stdin, "standard input");
    SCOPED_FREE char *line =
        d->given->json ? NULL
                       : prompt_next(&in, "This cannot be undone. Type the node's name to go on: ");
    const bool agrees = line != NULL && strcmp(line, d->config.node) == 0;
    prompt_done(&in);
    return agrees ? err_ok()
                  : err_fail(&d->why, ERR_DENIED,
                             "nothing was deleted; confirm with the name '%s', or give --yes",
                             d->config.node);
}

/* First of all, so that the node never starts on a part of its data. */
static err mark_left(struct deletion *d)
{
    const struct fileops files = fileops_system();
    const char *text = arena_printf(&d->arena,
                                    "node %s " LEFT_REMOVED ", and its data is deleted; a new node "
                                    "needs an empty data directory",
                                    d->config.node);
    const char *path = arena_printf(&d->arena, "%s/" LEFT_FILE, d->config.data);
    struct stat owner;
    TRY(smallfile_write(&files, d->config.data, LEFT_FILE, bytes_text(text), &d->why));
    if (geteuid() == 0 &&
        (stat(d->config.data, &owner) != 0 || lchown(path, owner.st_uid, owner.st_gid) != 0)) {
        return err_fail(&d->why, ERR_IO, "%s: %s", path, strerror(errno));
    }
    return err_ok();
}

static err delete_all(struct deletion *d)
{
    TRY(mark_left(d));
    for (size_t i = 0; i < json_array_size(d->data); i++) {
        const char *path = path_at(d->data, i);
        if (unlink(path) != 0) {
            TRY(dir_remove(path, &d->why));
        }
    }
    for (size_t i = 0; i < json_array_size(d->backups); i++) {
        TRY(backup_remove(path_at(d->backups, i), &d->why));
    }
    return dir_sync(d->config.data, &d->why);
}

static err carry_out(struct deletion *d)
{
    const struct given *g = d->given;
    const bool deletes = !given_has(g, "dry-run");
    TRY(check_removed(d));
    TRY(list_data(d));
    if (given_has(g, "backups")) {
        TRY(list_backups(d, given_value(g, "backups")));
    }
    if (!g->json) {
        print_preview(d);
    }
    if (deletes) {
        TRY(confirm(d));
        TRY(delete_all(d));
    }
    if (g->json) {
        show_json_line(json_pack("{sb sO sO sO}", "deleted", deletes, "data", d->data, "backups",
                                 d->backups, "kept", d->kept));
    } else {
        puts(deletes ? "Deleted. Keys and configuration are untouched."
                     : "This was a dry run: nothing was deleted.");
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct deletion d = {.given = g, .log_lock = -1, .backups_lock = -1};
    const char *config = given_has(g, "config") ? given_value(g, "config") : PACKAGED_CONFIG;
    err e = config_load(config, &d.config, &d.why);
    if (failed(e)) {
        return complain_err(e, &d.why);
    }
    arena_init(&d.arena, ARENA_BYTES_MAX);
    d.data = json_array();
    d.backups = json_array();
    d.kept = json_array();
    e = carry_out(&d);
    if (d.log_lock >= 0) {
        close(d.log_lock);
    }
    if (d.backups_lock >= 0) {
        close(d.backups_lock);
    }
    json_decref(d.data);
    json_decref(d.backups);
    json_decref(d.kept);
    arena_done(&d.arena);
    config_done(&d.config);
    return failed(e) ? complain_err(e, &d.why) : EXIT_DONE;
}

const struct command NODE_DELETE_DATA = {
    "node delete-data",
    "",
    0,
    0,
    "Delete the data of a removed node\n\n"
    "Run it on the node's machine, as root or as the node's user. It checks that the\n"
    "node was removed and is stopped, lists its state, log, snapshots, access log and\n"
    "index, and asks for confirmation. Keys and other files stay. If the node was off\n"
    "when it was removed, give a profile, so that the ledger can be asked.",
    OPTIONS,
    "  concordat node delete-data --dry-run\n"
    "  concordat node delete-data --config node.yaml --backups /var/backups/concordat\n",
    run};
