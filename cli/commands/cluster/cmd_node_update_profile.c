/* concordat node update-profile: writes the ledger's present nodes into profiles. Commands follow
 * the node table by themselves (clients/core/addresses.h), but gateways, and so browsers, read the
 * file as it is. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/node_table.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    {"dry-run", NULL, "only show what would change", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* Of one file. */
struct update {
    const struct nodes_reply *table;
    bool is_direct;  /* it uses the ledger's addresses, and not those of a tunnel or proxy */
    json_t *nodes;   /* the new entries */
    json_t **placed; /* by row of the table: its entry among those, or NULL */
    json_t *changes; /* texts */
};

static void note(struct update *u, const char *verb, const json_t *entry)
{
    const char *gateway = json_get_text(entry, "gateway");
    json_array_append_new(u->changes,
                          json_sprintf("%s %s (%s%s%s)", verb, json_get_text(entry, "name"),
                                       json_get_text(entry, "address"),
                                       gateway[0] == '\0' ? "" : ", gateway ", gateway));
}

/* The present node that an entry stands for, or the removed one that has no successor; or NULL. */
static const struct node_entry_shown *row_of(const struct update *u, const json_t *entry)
{
    const struct node_entry_shown *row =
        node_table_find(u->table, json_get_text(entry, "name"), json_get_text(entry, "address"));
    for (size_t i = 0; row != NULL && i < u->table->node_count; i++) { /* ids ascend */
        if (row->wish == NODE_WISH_REMOVED && u->table->nodes[i].id == row->successor) {
            row = &u->table->nodes[i];
        }
    }
    return row;
}

static void update_entry(struct update *u, json_t *entry)
{
    const struct node_entry_shown *row = row_of(u, entry);
    if (row == NULL) { /* such as a node that is about to join */
        json_array_append(u->nodes, entry);
        return;
    }
    json_t **placed = &u->placed[row - u->table->nodes];
    if (row->wish == NODE_WISH_REMOVED || (*placed != NULL && u->is_direct)) {
        if (*placed != NULL) { /* a node and its successor are both listed */
            json_object_update_missing(*placed, entry);
        }
        note(u, "remove", entry);
        return;
    }
    *placed = json_deep_copy(entry);
    if (!node_table_is_called(row, json_get_text(entry, "name"))) {
        json_object_set_new(*placed, "name", show_text(row->name));
    }
    if (u->is_direct) {
        json_object_set_new(*placed, "address", show_text(row->client_address));
    }
    if (!json_equal(*placed, entry)) {
        note(u, "remove", entry);
        note(u, "add", *placed);
    }
    json_array_append_new(u->nodes, *placed);
}

static void update_entries(struct update *u, const json_t *entries)
{
    const struct nodes_reply *table = u->table;
    for (size_t i = 0; i < json_array_size(entries); i++) {
        u->is_direct |=
            node_table_find(table, "", json_get_text(json_array_get(entries, i), "address")) !=
            NULL;
    }
    for (size_t i = 0; i < json_array_size(entries); i++) {
        update_entry(u, json_array_get(entries, i));
    }
    for (size_t i = 0; i < table->node_count && u->is_direct; i++) {
        const struct node_entry_shown *row = &table->nodes[i];
        if (row->wish != NODE_WISH_REMOVED && u->placed[i] == NULL) {
            json_t *entry = json_pack("{so so so}", "name", show_text(row->name), "address",
                                      show_text(row->client_address), "institution",
                                      show_text(row->institution));
            note(u, "add", entry);
            json_array_append_new(u->nodes, entry);
        }
    }
}

/* Atomically, and with the old file's owner and mode, by which a service reads it. */
static err replace_file(struct session *s, const char *path, const json_t *profile)
{
    SCOPED_FREE char *real = realpath(path, NULL);
    char *temporary = arena_printf(&s->arena, "%s.XXXXXX", real == NULL ? path : real);
    struct stat old;
    const int fd = real != NULL && stat(real, &old) == 0 ? mkstemp(temporary) : -1;
    const bool written = fd >= 0 && fchown(fd, old.st_uid, old.st_gid) == 0 &&
                         fchmod(fd, old.st_mode & ACCESSPERMS) == 0 &&
                         json_dumpfd(profile, fd, JSON_INDENT(2)) == 0 && write(fd, "\n", 1) == 1 &&
                         fsync(fd) == 0 && rename(temporary, real) == 0;
    const err e = written ? err_ok() : err_fail(&s->why, ERR_IO, "%s: %s", path, strerror(errno));
    if (fd >= 0) {
        close(fd);
        (void)unlink(temporary);
    }
    return e;
}

static err read_profile(struct session *s, const char *path, json_t **ret)
{
    json_error_t where;
    uint8_t id[32];
    *ret = json_load_file(path, JSON_REJECT_DUPLICATES, &where);
    if (*ret == NULL) {
        return err_fail(&s->why, ERR_INVALID, "%s: %s", path, where.text);
    }
    if (failed(hex_decode(bytes_text(json_get_text(*ret, "ledger_id")), id, sizeof id)) ||
        memcmp(id, s->profile.ledger_id, sizeof id) != 0) {
        return err_fail(&s->why, ERR_INVALID, "%s is no profile of the ledger %s", path,
                        s->profile.origin);
    }
    return err_ok();
}

static void report(const struct given *g, const char *path, json_t *changes)
{
    if (g->json) {
        show_json_line(json_pack("{so sO sb}", "file", show_text(bytes_text(path)), "changes",
                                 changes, "written",
                                 json_array_size(changes) > 0 && !given_has(g, "dry-run")));
        return;
    }
    for (size_t i = 0; i < json_array_size(changes); i++) {
        printf("%s: %s%s\n", path, given_has(g, "dry-run") ? "would " : "",
               json_string_value(json_array_get(changes, i)));
    }
    if (json_array_size(changes) == 0) {
        printf("%s is up to date\n", path);
    }
}

static err update_file(struct session *s, const struct nodes_reply *table, const char *path)
{
    struct update u = {.table = table,
                       .nodes = json_array(),
                       .placed =
                           (json_t **)arena_new(&s->arena, table->node_count + 1, sizeof(json_t *)),
                       .changes = json_array()};
    json_auto_t *profile = NULL;
    err e = read_profile(s, path, &profile);
    if (!failed(e)) {
        update_entries(&u, json_object_get(profile, "nodes"));
        json_object_set(profile, "nodes", u.nodes);
    }
    if (!failed(e) && json_array_size(u.nodes) == 0) {
        e = err_fail(&s->why, ERR_INVALID, "%s would have no node left; add one by hand", path);
    }
    if (!failed(e) && json_array_size(u.changes) > 0 && !given_has(s->given, "dry-run")) {
        e = replace_file(s, path, profile);
    }
    if (!failed(e)) {
        report(s->given, path, u.changes);
    }
    json_decref(u.nodes);
    json_decref(u.changes);
    return e;
}

static err update_profiles(struct session *s)
{
    const struct given *g = s->given;
    struct nodes_reply *table = NULL;
    err e = node_table_ask(s, true, &table);
    if (!failed(e) && g->argument_count == 0) {
        e = update_file(s, table, s->profile.path);
    }
    for (size_t i = 0; i < g->argument_count && !failed(e); i++) {
        e = update_file(s, table, g->arguments[i]);
    }
    return e;
}

static int run(const struct given *g)
{
    return session_run(g, update_profiles);
}

const struct command NODE_UPDATE_PROFILE = {
    "node update-profile",
    "[FILE...]",
    0,
    ARGUMENTS_MAX,
    "Bring the nodes and gateways in profiles up to date\n\n"
    "Drops removed nodes with their gateways, follows replaced and moved ones, and\n"
    "adds new ones. Everything else in the file stays, and so do the addresses of a\n"
    "profile that uses a tunnel. Without FILE, it updates the profile in use. Restart\n"
    "a gateway whose profile has changed.",
    OPTIONS,
    "  concordat node update-profile --dry-run\n"
    "  concordat node update-profile /etc/concordat-gateway/profile.json\n",
    run};
