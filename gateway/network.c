#include "gateway/network.h"

#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "base/hex.h"
#include "base/require.h"
#include "base/utf8.h"
#include "clients/core/profile.h"
#include "crypto/keyfile.h"

enum { PROFILE_BYTES_MAX = 256 << 10 };

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static bool is_ours(const struct settings *s, const json_t *node)
{
    const char *name = text_of(node, "name");
    const char *slash = strchr(name, '/');
    return strcmp(slash != NULL ? slash + 1 : name, s->node) == 0 &&
           strcmp(text_of(node, "institution"), s->institution) == 0;
}

static err take_node(struct network *n, const struct settings *s, const json_t *node,
                     struct errtext *reterr)
{
    const char *name = text_of(node, "name");
    const char *institution = text_of(node, "institution");
    const char *url = text_of(node, "gateway");
    if (name[0] == '\0' || institution[0] == '\0') {
        return err_fail(reterr, ERR_INVALID, "nodes: one with a gateway has name and institution");
    }
    if (!url_origin(url, n->origins[n->origin_count++], sizeof *n->origins)) {
        return err_fail(reterr, ERR_INVALID,
                        "nodes: %.60s: gateway: write https://ledger.example, with a port or a "
                        "path if need be",
                        name);
    }
    json_t *shown =
        json_pack("{ss ss ss}", "name", name, "institution", institution, "gateway", url);
    require(json_array_insert_new(n->shown, is_ours(s, node) ? 0 : json_array_size(n->shown),
                                  shown) == 0);
    return err_ok();
}

static err take_profile(struct network *n, const struct settings *s, struct errtext *reterr)
{
    const json_t *nodes = json_object_get(n->profile, "nodes");
    uint8_t id[32];
    if (text_of(n->profile, "origin")[0] == '\0' ||
        failed(hex_decode(bytes_text(text_of(n->profile, "ledger_id")), id, sizeof id)) ||
        json_array_size(nodes) > NETWORK_NODES_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "a profile has origin, a ledger_id of 64 digits, and at most 16 nodes");
    }
    n->shown = json_array();
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        if (json_object_get(json_array_get(nodes, i), "gateway") != NULL) {
            TRY(take_node(n, s, json_array_get(nodes, i), reterr));
        }
    }
    if (!is_ours(s, json_array_get(n->shown, 0))) {
        return err_fail(reterr, ERR_INVALID,
                        "nodes: give the node '%s' \"institution\": \"%s\" and \"gateway\": the "
                        "URL at which browsers reach this one",
                        s->node, s->institution);
    }
    return err_ok();
}

err network_load(const char *path, json_t **ret, struct errtext *reterr)
{
    struct buf file;
    json_error_t where;
    buf_init(&file, PROFILE_BYTES_MAX);
    err e = keyfile_read_public(path, &file, reterr);
    if (!failed(e)) {
        buf_consume(&file, file.size - utf8_without_mark(buf_bytes(&file)).size);
        *ret = json_loadb(file.size > 0 ? (const char *)file.data : "", file.size,
                          JSON_REJECT_DUPLICATES, &where);
        e = *ret != NULL ? e
                         : err_fail(reterr, ERR_INVALID, "%s:%d:%d: %s", path, where.line,
                                    where.column, where.text);
    }
    buf_done(&file);
    return e;
}

err network_read(const struct settings *s, struct network *ret, struct errtext *reterr)
{
    *ret = (struct network){.profile = NULL};
    if (s->profile == NULL) {
        return err_ok();
    }
    TRY(network_load(s->profile, &ret->profile, reterr));
    const err e = take_profile(ret, s, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s", s->profile) : e;
}

void network_done(struct network *n)
{
    json_decref(n->profile);
    json_decref(n->shown);
}

/* Our own URL is named, too: the page may have come by another name of this machine. */
void network_put_policy(const struct network *n, const struct settings *s, struct buf *b)
{
    buf_put_text(b, "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
                    "font-src 'self'; connect-src 'self'");
    for (size_t i = 0; i < n->origin_count; i++) {
        buf_printf(b, " %s", n->origins[i]);
    }
    /* The ledgers of one site load each other's pages in hidden frames. */
    buf_printf(b,
               "; base-uri 'none'; form-action 'none'; frame-ancestors %s; "
               "require-trusted-types-for 'script'; trusted-types 'none'",
               settings_share_site(s) ? "'self'; frame-src 'self'" : "'none'");
    buf_put_u8(b, 0);
}

json_t *network_hosts(const struct network *n)
{
    const json_t *nodes = json_object_get(n->profile, "nodes");
    json_t *hosts = json_array();
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const char *institution = text_of(json_array_get(nodes, i), "institution");
        bool skip = institution[0] == '\0';
        for (size_t before = 0; before < i; before++) {
            skip |= strcmp(text_of(json_array_get(nodes, before), "institution"), institution) == 0;
        }
        if (!skip) {
            json_array_append_new(hosts, json_string(institution));
        }
    }
    return hosts;
}

void network_put_public(const struct network *n, json_t *more, struct buf *b)
{
    json_t *all = json_pack("{ss ss sO}", "origin", text_of(n->profile, "origin"), "ledger_id",
                            text_of(n->profile, "ledger_id"), "nodes", n->shown);
    json_object_update_new(all, more);
    char *text = json_dumps(all, JSON_COMPACT);
    require(text != NULL);
    buf_printf(b, "%s\n", text);
    free(text);
    json_decref(all);
}

bool network_node_profile(const struct settings *s, const struct network *n, struct profile *ret)
{
    const char *id = json_string_value(json_object_get(n->profile, "ledger_id"));
    *ret = (struct profile){0};
    if (id == NULL || failed(hex_decode(bytes_text(id), ret->ledger_id, sizeof ret->ledger_id))) {
        return false;
    }
    ret->path = s->profile;
    ret->origin = json_string_value(json_object_get(n->profile, "origin"));
    ret->nodes[ret->node_count++] =
        (struct profile_node){.name = s->node, .address = s->node_address};
    ret->cas[ret->ca_count++] = s->authority;
    return true;
}
