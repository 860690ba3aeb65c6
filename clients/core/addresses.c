#include "clients/core/addresses.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/hex.h"
#include "clients/core/client.h"
#include "clients/core/json_bytes.h"
#include "clients/core/node_table.h"
#include "clients/core/revision.h"
#include "clients/core/session_ask.h"
#include "crypto/keyfile.h"

enum { PATH_BYTES_MAX = 4096 };

static bool path_of(const struct profile *p, char ret[PATH_BYTES_MAX])
{
    const int size = snprintf(ret, PATH_BYTES_MAX, "%s.nodes", p->path);
    return size > 0 && size < PATH_BYTES_MAX;
}

static json_t *addresses_of(const struct profile_node *nodes, size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_string(nodes[i].address));
    }
    return list;
}

/* ---- reading ---- */

static bool is_of(const json_t *file, const struct profile *p)
{
    uint8_t id[32];
    const char *text = json_string_value(json_object_get(file, "ledger_id"));
    json_t *written = addresses_of(p->nodes, p->node_count);
    const bool same = text != NULL && !failed(hex_decode(bytes_text(text), id, sizeof id)) &&
                      memcmp(id, p->ledger_id, sizeof id) == 0 &&
                      json_equal(json_object_get(file, "instead_of"), written) != 0;
    json_decref(written);
    return same;
}

static size_t read_nodes(const json_t *list, struct arena *a,
                         struct profile_node ret[PROFILE_NODES_MAX])
{
    size_t i;
    size_t count = 0;
    const json_t *item;
    json_array_foreach(list, i, item)
    {
        const char *name = json_string_value(json_object_get(item, "name"));
        const char *address = json_string_value(json_object_get(item, "address"));
        if (name != NULL && address != NULL && count < PROFILE_NODES_MAX) {
            ret[count++] = (struct profile_node){.name = arena_text(a, bytes_text(name)),
                                                 .address = arena_text(a, bytes_text(address))};
        }
    }
    return count;
}

void addresses_take(struct profile *p)
{
    char path[PATH_BYTES_MAX];
    struct profile_node told[PROFILE_NODES_MAX];
    memcpy(p->written, p->nodes, sizeof p->written);
    p->written_count = p->node_count;
    json_t *file = path_of(p, path) ? json_load_file(path, JSON_REJECT_DUPLICATES, NULL) : NULL;
    if (file != NULL && is_of(file, p)) {
        const size_t count = read_nodes(json_object_get(file, "nodes"), &p->arena, told);
        p->nodes_height =
            revision_of((uint64_t)json_integer_value(json_object_get(file, "epoch")),
                        (uint64_t)json_integer_value(json_object_get(file, "height")));
        if (count > 0) {
            memcpy(p->nodes, told, sizeof p->nodes);
            p->node_count = count;
        }
    }
    json_decref(file);
}

/* ---- learning ---- */

static bool is_called(const struct nodes_reply *r, const char *name)
{
    size_t i = 0;
    while (i < r->node_count && (r->nodes[i].wish == NODE_WISH_REMOVED ||
                                 !bytes_equal(r->nodes[i].name, bytes_text(name)))) {
        i++;
    }
    return i < r->node_count;
}

static void add_node(json_t *list, json_t *name, struct bytes address)
{
    json_array_append_new(list,
                          json_pack("{s:o,s:o}", "name", name, "address", show_text(address)));
}

static bool has_address(const struct profile *p, struct bytes address)
{
    size_t i = 0;
    while (i < p->node_count && !bytes_equal(bytes_text(p->nodes[i].address), address)) {
        i++;
    }
    return i < p->node_count;
}

/* Keeps the profile's INSTITUTION/NAME, unless another node has taken over the address. */
static json_t *name_of(const struct profile_node *node, const struct node_entry_shown *row)
{
    const char *slash = strchr(node->name, '/');
    const bool same = bytes_equal(row->name, bytes_text(slash == NULL ? node->name : slash + 1));
    return same ? json_string(node->name) : show_text(row->name);
}

/* Lists the profile's nodes first, then the ledger's other nodes, and then those that the ledger
 * does not know, such as a node that is about to join. */
static json_t *nodes_json(const struct profile *p, const struct nodes_reply *r)
{
    json_t *list = json_array();
    json_t *unknown = json_array();
    size_t direct = 0;
    for (size_t i = 0; i < p->node_count; i++) {
        const struct profile_node *node = &p->nodes[i];
        const struct node_entry_shown *row = node_table_find(r, "", node->address);
        direct += row != NULL;
        if (row != NULL && row->wish != NODE_WISH_REMOVED) {
            add_node(list, name_of(node, row), bytes_text(node->address));
        } else if (row == NULL && !is_called(r, node->name)) {
            add_node(unknown, json_string(node->name), bytes_text(node->address));
        }
    }
    for (size_t i = 0; i < r->node_count && direct > 0; i++) {
        const struct node_entry_shown *row = &r->nodes[i];
        if (row->wish != NODE_WISH_REMOVED && !has_address(p, row->client_address)) {
            add_node(list, show_text(row->name), row->client_address);
        }
    }
    if (direct > 0) {
        json_array_extend(list, unknown);
    }
    json_decref(unknown);
    return list;
}

static void write_file(const struct profile *p, const struct nodes_reply *r, uint64_t revision)
{
    char path[PATH_BYTES_MAX];
    struct errtext why;
    json_t *file = json_pack("{s:o,s:I,s:I,s:o,s:o}", "ledger_id",
                             show_hex(bytes_of(p->ledger_id, sizeof p->ledger_id)), "height",
                             (json_int_t)revision_height(revision), "epoch",
                             (json_int_t)revision_epoch(revision), "instead_of",
                             addresses_of(p->written, p->written_count), "nodes", nodes_json(p, r));
    char *text = json_dumps(file, JSON_INDENT(1));
    if (text != NULL && path_of(p, path)) {
        err e = keyfile_write_public(path, bytes_text(text), &why);
        (void)e; /* the next command asks again */
    }
    free(text);
    json_decref(file);
}

void addresses_learn_from(const struct profile *p, struct client *client)
{
    const uint64_t height = client_nodes(client);
    if (height <= p->nodes_height || client_calls(client) > 0) {
        return;
    }
    struct nodes_reply *r = NULL;
    struct session s = {.client = client};
    arena_init(&s.arena, SESSION_ARENA);
    buf_init(&s.request, 64);
    if (!failed(node_table_ask(&s, true, &r))) {
        write_file(p, r, height);
    }
    buf_done(&s.request);
    arena_done(&s.arena);
}

void addresses_learn(struct session *s)
{
    addresses_learn_from(&s->profile, s->client);
}

err addresses_ask(struct session *s, struct arena *a, struct profile_node ret[PROFILE_NODES_MAX],
                  size_t *ret_count)
{
    struct nodes_reply *r = NULL;
    TRY(node_table_ask(s, true, &r));
    if (client_nodes(s->client) > s->profile.nodes_height) {
        write_file(&s->profile, r, client_nodes(s->client));
    }
    json_t *list = nodes_json(&s->profile, r);
    *ret_count = read_nodes(list, a, ret);
    json_decref(list);
    return err_ok();
}

void addresses_find(struct profile *p, const char *name)
{
    struct profile_node nodes[PROFILE_NODES_MAX];
    size_t count = 0;
    bool known = name == NULL;
    for (size_t i = 0; i < p->node_count && !known; i++) {
        known = strcmp(p->nodes[i].name, name) == 0;
    }
    if (known) {
        return;
    }
    struct session s = {.profile = *p}; /* a view */
    const struct client_options o = {.profile = p, .once = true};
    arena_init(&s.arena, SESSION_ARENA);
    buf_init_in(&s.request, &s.arena, GRPC_MESSAGE_BYTES_MAX);
    err e = client_open(&o, &s.client, &s.why);
    e = failed(e) ? e : addresses_ask(&s, &p->arena, nodes, &count);
    client_free(s.client);
    arena_done(&s.arena);
    if (!failed(e) && count > 0) {
        memcpy(p->nodes, nodes, count * sizeof *nodes);
        p->node_count = count;
    }
}
