#include "cli/genesis/founder.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/genesis/genesis_show.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

enum { TEXT_BYTES_MAX = 64 << 10 };

/* ---- the folder ---- */

const char *founder_path(const struct founder *f, struct arena *a, const char *name)
{
    return arena_printf(a, "%s/%s", f->dir, name);
}

static const char *numbered(const char *stem, size_t index, struct arena *a)
{
    return index == 0 ? stem : arena_printf(a, "%s%zu", stem, index + 1);
}

const char *founder_node_folder(size_t index, struct arena *a)
{
    return numbered("node", index, a);
}

const char *founder_node_path(const struct founder *f, size_t index, struct arena *a,
                              const char *name)
{
    return arena_printf(a, "%s/%s/%s", f->dir, founder_node_folder(index, a), name);
}

const char *founder_node_name(const struct founder *f, size_t index, struct arena *a)
{
    return numbered(f->institution, index, a);
}

const char *founder_file(const struct founder *f, struct arena *a)
{
    return arena_printf(a, "%s/%s-founder.json", f->dir, f->institution);
}

err founder_read(const char *dir, struct founder *ret, struct errtext *reterr)
{
    char path[4096];
    SCOPED(buf) facts = buf_empty(1024);
    *ret = (struct founder){.dir = dir};
    snprintf(path, sizeof path, "%s/institution/institution", dir);
    err e = keyfile_read_public(path, &facts, reterr);
    if (!failed(e)) {
        buf_put_u8(&facts, 0);
        int got = sscanf((char *)facts.data, "%64[^\n]\n%128[^\n]", ret->institution, ret->origin);
        if (got != 2) {
            e = err_fail(reterr, ERR_INVALID, "%s: not made by `founding keygen`", path);
        }
    }
    return err_is(e, ERR_NOT_FOUND)
               ? err_fail(
                     reterr, ERR_NOT_FOUND,
                     "%s has no keys: `concordat founding keygen` makes them; name another folder "
                     "with --dir",
                     dir)
               : e;
}

/* ---- writing ---- */

struct writing {
    const struct founder *f;
    struct arena arena;
    struct errtext *reterr;
};

/* The content of a public file as a JSON text, without the line feed at its end. */
static err text_of(struct writing *w, const char *name, json_t **ret)
{
    SCOPED(buf) text = buf_empty(TEXT_BYTES_MAX);
    err e = keyfile_read_public(founder_path(w->f, &w->arena, name), &text, w->reterr);
    size_t size = text.size;
    while (size > 0 && text.data[size - 1] == '\n') {
        size--;
    }
    TRY(e);
    *ret = json_stringn((const char *)text.data, size);
    return err_ok();
}

/* Calls take for each "PREFIXname.key.pub" of a subfolder; none if the folder is not there. */
static err each_key(struct writing *w, const char *folder, const char *prefix, json_t *to,
                    void (*take)(const struct writing *w, json_t *to, const char *name,
                                 json_t *key))
{
    static const char ending[] = ".key.pub";
    struct dirent **names = NULL;
    int count = scandir(founder_path(w->f, &w->arena, folder), &names, NULL, alphasort);
    err e = err_ok();
    for (int i = 0; i < count; i++) {
        const char *file = names[i]->d_name;
        size_t size = strlen(file);
        size_t before = strlen(prefix);
        bool ours = size > before + sizeof ending - 1 && strncmp(file, prefix, before) == 0 &&
                    strcmp(file + size - (sizeof ending - 1), ending) == 0;
        json_t *key = NULL;
        if (ours && !failed(e)) {
            e = text_of(w, arena_printf(&w->arena, "%s/%s", folder, file), &key);
        }
        if (key != NULL) {
            int length = (int)(size - before - (sizeof ending - 1));
            take(w, to, arena_printf(&w->arena, "%.*s", length, file + before), key);
        }
        free(names[i]);
    }
    free(names);
    return e;
}

static void take_officer(const struct writing *w, json_t *to, const char *name, json_t *key)
{
    (void)w;
    json_object_set_new(to, name, key);
}

static void take_party(const struct writing *w, json_t *to, const char *name, json_t *key)
{
    json_array_append_new(to, json_pack("{s:s,s:s,s:[o]}", "name", name, "institution",
                                        w->f->institution, "keys", key));
}

static err describe_node(struct writing *w, size_t index, const struct founder_addresses *at,
                         json_t *nodes)
{
    struct arena *a = &w->arena;
    const char *folder = founder_node_folder(index, a);
    json_t *certificate = NULL;
    json_t *head_key = NULL;
    TRY(text_of(w, arena_printf(a, "%s/node.crt", folder), &certificate));
    const err e = text_of(w, arena_printf(a, "%s/head.key.pub", folder), &head_key);
    if (failed(e)) {
        json_decref(certificate);
        return e;
    }
    json_array_append_new(
        nodes, json_pack("{s:s,s:s,s:s,s:s,s:o,s:o}", "institution", w->f->institution, "name",
                         founder_node_name(w->f, index, a), "peer", at->peer, "client", at->client,
                         "certificate", certificate, "head_key", head_key));
    return err_ok();
}

static err describe(struct writing *w, const struct founder_addresses *at, size_t node_count,
                    json_t *root)
{
    const char *name = w->f->institution;
    json_t *ca = NULL;
    json_t *governance = NULL;
    json_t *nodes = json_array();
    json_t *officers = json_object();
    json_t *parties = json_array();
    json_set_text(root, "origin", w->f->origin);
    err e = text_of(w, "institution/ca.crt", &ca);
    e = failed(e) ? e : text_of(w, "institution/governance.key.pub", &governance);
    for (size_t i = 0; i < node_count && !failed(e); i++) {
        e = describe_node(w, i, &at[i], nodes);
    }
    e = failed(e) ? e : each_key(w, "institution", "officer-", officers, take_officer);
    e = failed(e) ? e : each_key(w, "parties", "", parties, take_party);
    if (failed(e)) {
        json_decref(ca);
        json_decref(governance);
        json_decref(nodes);
        json_decref(officers);
        json_decref(parties);
        return e;
    }
    json_object_set_new(root, "institutions",
                        json_pack("[{s:s,s:[o],s:[o],s:o}]", "name", name, "ca", ca, "governance",
                                  governance, "officers", officers));
    json_object_set_new(root, "nodes", nodes);
    json_object_set_new(root, "parties", parties);
    return err_ok();
}

err founder_write(const struct founder *f, const struct founder_addresses *nodes, size_t node_count,
                  struct errtext *reterr)
{
    struct writing w = {.f = f, .reterr = reterr};
    json_auto_t *root = json_object();
    arena_init(&w.arena, 1 << 20);
    err e = describe(&w, nodes, node_count, root);
    if (!failed(e)) {
        SCOPED_FREE char *text = json_dumps(root, JSON_INDENT(2));
        e = keyfile_write_public(founder_file(f, &w.arena), bytes_text(text), reterr);
    }
    arena_done(&w.arena);
    return e;
}

/* ---- reading ---- */

static err load(const char *path, json_t **ret, struct errtext *reterr)
{
    json_error_t where;
    json_t *root = json_load_file(path, JSON_REJECT_DUPLICATES, &where);
    const json_t *institutions = json_object_get(root, "institutions");
    if (root == NULL) {
        return err_fail(
            reterr, ERR_INVALID,
            "%s:%d:%d: %s (NAME-founder.json of `concordat founding keygen` is expected)", path,
            where.line, where.column, where.text);
    }
    if (json_array_size(institutions) != 1 || !json_is_array(json_object_get(root, "nodes")) ||
        *json_get_text(root, "origin") == '\0') {
        json_decref(root);
        return err_fail(reterr, ERR_INVALID,
                        "%s: this is not the file that `concordat founding keygen` makes "
                        "(NAME-founder.json)",
                        path);
    }
    *ret = root;
    return err_ok();
}

/* The document holds a node's public key alone; whether its certificate fits can be seen here and
 * never later. */
static err check_certificate(const json_t *ca_text, const json_t *node, const char *origin,
                             struct errtext *reterr)
{
    struct cert *ca = NULL;
    struct cert *cert = NULL;
    struct cert_facts facts;
    const char *pem = json_string_value(ca_text);
    err e = cert_from_pem(bytes_text(pem == NULL ? "" : pem), &ca, reterr);
    if (!failed(e)) {
        e = cert_from_pem(bytes_text(json_get_text(node, "certificate")), &cert, reterr);
    }
    if (!failed(e)) {
        e = cert_signed_by(cert, ca, reterr);
    }
    if (!failed(e)) {
        cert_read_facts(cert, &facts, NULL);
        bool fits = facts.has_identity && facts.identity.kind == IDENTITY_NODE &&
                    strcmp(facts.identity.origin, origin) == 0 &&
                    strcmp(facts.identity.institution, json_get_text(node, "institution")) == 0 &&
                    strcmp(facts.identity.name, json_get_text(node, "name")) == 0;
        if (!fits) {
            e = err_fail(reterr, ERR_INVALID, "the node's certificate is for another node");
        }
    }
    cert_free(cert);
    cert_free(ca);
    return e;
}

static err check_part(const json_t *part, struct errtext *reterr)
{
    const json_t *institution = json_array_get(json_object_get(part, "institutions"), 0);
    const json_t *ca = json_array_get(json_object_get(institution, "ca"), 0);
    const char *name = json_get_text(institution, "name");
    size_t i;
    const json_t *item;
    json_array_foreach(json_object_get(part, "nodes"), i, item)
    {
        if (strcmp(json_get_text(item, "institution"), name) != 0) {
            return err_fail(reterr, ERR_INVALID, "it names a node of another institution");
        }
        TRY(check_certificate(ca, item, json_get_text(part, "origin"), reterr));
    }
    json_array_foreach(json_object_get(part, "parties"), i, item)
    {
        if (strcmp(json_get_text(item, "institution"), name) != 0) {
            return err_fail(reterr, ERR_INVALID, "it names a party of another institution");
        }
    }
    return err_ok();
}

static json_t *list_at(json_t *object, const char *key)
{
    json_t *list = json_object_get(object, key);
    if (list == NULL) {
        list = json_array();
        json_object_set_new(object, key, list);
    }
    return list;
}

/* No name of the part may be in the description already. */
static err check_new(const json_t *description, const json_t *part, const char *list,
                     struct errtext *reterr)
{
    size_t i;
    size_t k;
    const json_t *there;
    const json_t *item;
    json_array_foreach(json_object_get(description, list), i, there)
    {
        json_array_foreach(json_object_get(part, list), k, item)
        {
            if (strcmp(json_get_text(there, "name"), json_get_text(item, "name")) == 0) {
                return err_fail(reterr, ERR_CONFLICT, "'%s' is there already, by another file",
                                json_get_text(item, "name"));
            }
        }
    }
    return err_ok();
}

static err merge(json_t *description, json_t *part, struct errtext *reterr)
{
    const char *origin = json_get_text(part, "origin");
    if (json_object_get(description, "origin") == NULL) {
        json_set_text(description, "origin", origin);
    } else if (strcmp(json_get_text(description, "origin"), origin) != 0) {
        return err_fail(reterr, ERR_CONFLICT,
                        "it is for the ledger '%s', the others are for '%s': all need the same "
                        "--origin in `concordat founding keygen`",
                        origin, json_get_text(description, "origin"));
    }
    TRY(check_new(description, part, "institutions", reterr));
    TRY(check_new(description, part, "parties", reterr));
    size_t i;
    json_t *item;
    json_array_foreach(json_object_get(part, "nodes"), i, item)
    {
        json_t *nodes = list_at(description, "nodes");
        json_set_int(item, "id", (json_int_t)json_array_size(nodes) + 1);
        json_array_append(nodes, item);
    }
    json_array_extend(list_at(description, "institutions"), json_object_get(part, "institutions"));
    json_array_extend(list_at(description, "parties"), json_object_get(part, "parties"));
    return err_ok();
}

err founder_join(json_t *description, const char *path, struct errtext *reterr)
{
    json_t *part = NULL;
    TRY(load(path, &part, reterr));
    err e = check_part(part, reterr);
    if (!failed(e)) {
        e = merge(description, part, reterr);
    }
    json_decref(part);
    return failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
}

err founder_fingerprint(const char *path, char *ret, struct errtext *reterr)
{
    struct arena a;
    struct genesis genesis = {0};
    json_auto_t *description = json_pack("{s:s}", "zone", "UTC");
    err e = founder_join(description, path, reterr);
    arena_init(&a, (size_t)4 * GENESIS_ARENA_MAX);
    if (!failed(e)) {
        e = genesis_spec_take(description, path, &a, &genesis, reterr);
    }
    if (!failed(e)) {
        genesis_sort(&genesis);
        genesis_part_text(&genesis, genesis.institutions[0].name, ret);
    }
    arena_done(&a);
    return e;
}
