#include "clients/core/profile.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <jansson.h>

#include "base/buf.h"
#include "base/hex.h"
#include "base/name.h"
#include "base/require.h"
#include "base/utf8.h"
#include "clients/core/addresses.h"
#include "crypto/keyfile.h"

enum { PROFILE_BYTES_MAX = 256 << 10, PROFILE_ARENA = 4 << 20, SESSION_BYTES_MAX = 1024 };

struct reading {
    struct profile *p;
    struct errtext *reterr;
};

static err fail(struct reading *r, const char *key, const char *what)
{
    return err_fail(r->reterr, ERR_INVALID, "%s: %s: %s", r->p->path, key, what);
}

static const char *keep(struct reading *r, const char *text)
{
    return arena_text(&r->p->arena, bytes_text(text));
}

static const char *keep_if_text(struct reading *r, const json_t *value)
{
    return json_is_string(value) ? keep(r, json_string_value(value)) : NULL;
}

/* A path of the profile is relative to the profile's folder. */
static const char *keep_path(struct reading *r, const char *path)
{
    const char *slash = strrchr(r->p->path, '/');
    if (path[0] == '/' || slash == NULL || keyfile_is_uri(bytes_text(path))) {
        return keep(r, path);
    }
    return arena_printf(&r->p->arena, "%.*s/%s", (int)(slash - r->p->path), r->p->path, path);
}

static err take_text(struct reading *r, const char *key, const json_t *value, const char **ret)
{
    if (!json_is_string(value) || json_string_length(value) == 0) {
        return fail(r, key, "a text is expected");
    }
    *ret = keep(r, json_string_value(value));
    return err_ok();
}

static err take_nodes(struct reading *r, const json_t *list)
{
    size_t i;
    const json_t *item;
    if (!json_is_array(list) || json_array_size(list) == 0 ||
        json_array_size(list) > PROFILE_NODES_MAX) {
        return fail(r, "nodes", "a list of 1 to 16 {name, address} is expected");
    }
    json_array_foreach(list, i, item)
    {
        struct profile_node *node = &r->p->nodes[i];
        TRY(take_text(r, "nodes[].name", json_object_get(item, "name"), &node->name));
        TRY(take_text(r, "nodes[].address", json_object_get(item, "address"), &node->address));
        node->institution = keep_if_text(r, json_object_get(item, "institution"));
        node->gateway = keep_if_text(r, json_object_get(item, "gateway"));
        r->p->node_count++;
    }
    return err_ok();
}

static err take_cas(struct reading *r, const json_t *list)
{
    size_t i;
    const json_t *item;
    if (!json_is_array(list) || json_array_size(list) == 0 ||
        json_array_size(list) > PROFILE_CAS_MAX) {
        return fail(r, "ca", "a list of 1 to 32 PEM files is expected");
    }
    json_array_foreach(list, i, item)
    {
        const char *path;
        TRY(take_text(r, "ca[]", item, &path));
        r->p->cas[r->p->ca_count++] = keep_path(r, path);
    }
    return err_ok();
}

static err take_keys(struct reading *r, const char *key, json_t *object, const char *prefix)
{
    const char *name;
    json_t *value;
    if (!json_is_object(object)) {
        return fail(r, key, "an object {name: key file} is expected");
    }
    json_object_foreach(object, name, value)
    {
        const char *path;
        if (r->p->key_count == PROFILE_KEYS_MAX) {
            return fail(r, key, "too many keys");
        }
        TRY(take_text(r, key, value, &path));
        r->p->keys[r->p->key_count++] = (struct profile_key){
            arena_printf(&r->p->arena, "%s%s", prefix, name), keep_path(r, path)};
    }
    return err_ok();
}

static err take_ledger_id(struct reading *r, const json_t *value)
{
    const char *text;
    TRY(take_text(r, "ledger_id", value, &text));
    if (failed(hex_decode(bytes_text(text), r->p->ledger_id, 32))) {
        return fail(r, "ledger_id", "64 hexadecimal digits are expected");
    }
    return err_ok();
}

static err take_path(struct reading *r, const char *key, const json_t *value, const char **ret)
{
    const char *path;
    TRY(take_text(r, key, value, &path));
    *ret = keep_path(r, path);
    return err_ok();
}

/* It becomes a header. */
static err take_session(struct reading *r, const char *key, const json_t *value)
{
    const char *path;
    struct buf file;
    size_t size = 0;
    TRY(take_path(r, key, value, &path));
    buf_init(&file, SESSION_BYTES_MAX);
    err e = keyfile_read_secret(path, &file, r->reterr);
    while (file.size > 0 && file.data[file.size - 1] <= ' ') {
        file.size--;
    }
    while (size < file.size && file.data[size] > ' ' && file.data[size] <= '~') {
        size++;
    }
    if (failed(e)) {
        const struct errtext cause = *r->reterr;
        e = fail(r, key, cause.text);
    } else if (size == 0 || size < file.size) {
        e = fail(r, key, "the file holds one word, as Persons/Open has answered it");
    } else {
        r->p->session = arena_text(&r->p->arena, buf_bytes(&file));
    }
    keyfile_wipe(&file);
    return e;
}

static err take_invitation_days(struct reading *r, const char *key, const json_t *value)
{
    const json_int_t days = json_integer_value(value);
    if (days < 1 || days > 366) {
        return fail(r, key, "a number from 1 to 366 is expected");
    }
    r->p->invitation_days = (uint32_t)days;
    return err_ok();
}

static err take_member(struct reading *r, const char *key, json_t *value)
{
    if (strcmp(key, "origin") == 0) {
        return take_text(r, key, value, &r->p->origin);
    }
    if (strcmp(key, "ledger_id") == 0) {
        return take_ledger_id(r, value);
    }
    if (strcmp(key, "nodes") == 0) {
        return take_nodes(r, value);
    }
    if (strcmp(key, "ca") == 0) {
        return take_cas(r, value);
    }
    if (strcmp(key, "cert") == 0) {
        return take_path(r, key, value, &r->p->cert);
    }
    if (strcmp(key, "key") == 0) {
        return take_path(r, key, value, &r->p->key);
    }
    if (strcmp(key, "person") == 0 || strcmp(key, "auditor") == 0) {
        r->p->auditor = strcmp(key, "auditor") == 0;
        return r->p->party == NULL ? take_text(r, key, value, &r->p->party)
                                   : fail(r, key, "one of person and auditor is expected");
    }
    if (strcmp(key, "session") == 0) {
        return take_session(r, key, value);
    }
    if (strcmp(key, "parties") == 0) {
        return take_keys(r, key, value, "");
    }
    if (strcmp(key, "governance") == 0 || strcmp(key, "officers") == 0) {
        return take_keys(r, key, value, "ledger.");
    }
    if (strcmp(key, "invitation_days") == 0) {
        return take_invitation_days(r, key, value);
    }
    return fail(r, key,
                "unknown key: misspelt, or written by a newer release; known: origin, ledger_id, "
                "nodes, ca, cert, key, person, auditor, session, parties, governance, officers, "
                "invitation_days");
}

static err check_caller(struct reading *r)
{
    const struct profile *p = r->p;
    const char *role = p->auditor ? "auditor" : "person";
    if (p->session != NULL && (p->party == NULL || p->node_count != 1)) {
        return fail(r, "session", "needs person or auditor, and only the node that opened it");
    }
    if (p->party == NULL) {
        return p->cert != NULL && p->key != NULL
                   ? err_ok()
                   : fail(r, p->cert == NULL ? "cert" : "key", "is missing");
    }
    if (p->cert != NULL || p->key != NULL) {
        return fail(r, role, "reads without a certificate: leave out cert and key");
    }
    const bool held =
        p->session != NULL || (p->host.party != NULL && strcmp(p->host.party, p->party) == 0);
    return name_party_valid(bytes_text(p->party)) && (held || profile_key_path(p, p->party) != NULL)
               ? err_ok()
               : fail(r, role, "a party is expected whose key stands under parties");
}

static err take_all(struct reading *r, json_t *root)
{
    static const char *const needed[] = {"origin", "ledger_id", "nodes", "ca"};
    const char *key;
    json_t *value;
    if (!json_is_object(root)) {
        return fail(r, "profile", "a JSON object is expected");
    }
    json_object_foreach(root, key, value)
    {
        TRY(take_member(r, key, value));
    }
    for (size_t i = 0; i < sizeof needed / sizeof *needed; i++) {
        if (json_object_get(root, needed[i]) == NULL) {
            return fail(r, needed[i], "is missing");
        }
    }
    return check_caller(r);
}

static err load(const char *path, json_t **ret, struct errtext *reterr)
{
    struct buf text;
    json_error_t where;
    buf_init(&text, PROFILE_BYTES_MAX);
    FILE *f = fopen(path, "rbe"); /* it may be a pipe */
    uint8_t *room = buf_room(&text, PROFILE_BYTES_MAX);
    const size_t size = f == NULL ? 0 : fread(room, 1, PROFILE_BYTES_MAX, f);
    const size_t skip = size - utf8_without_mark(bytes_of(room, size)).size;
    err e = err_ok();
    if (f == NULL || ferror(f)) {
        e = err_fail(reterr, ERR_NOT_FOUND, "unable to open %s: %s", path, strerror(errno));
    } else if (size == PROFILE_BYTES_MAX) {
        e = err_fail(reterr, ERR_LIMIT, "%s: a profile has under %d bytes", path,
                     PROFILE_BYTES_MAX);
    } else {
        *ret = json_loadb((const char *)room + skip, size - skip, JSON_REJECT_DUPLICATES, &where);
        e = *ret != NULL ? e
                         : err_fail(reterr, ERR_CORRUPT, "%s:%d:%d: %s", path, where.line,
                                    where.column, where.text);
    }
    if (f != NULL) {
        fclose(f);
    }
    buf_done(&text);
    return e;
}

err profile_read(const char *path, const struct profile_host *host, struct profile *ret,
                 struct errtext *reterr)
{
    struct reading r = {ret, reterr};
    json_t *root = NULL;
    *ret = (struct profile){.host = *host};
    err e = load(path, &root, reterr);
    if (!failed(e)) {
        arena_init(&ret->arena, PROFILE_ARENA);
        ret->path = keep(&r, path);
        e = take_all(&r, root);
    }
    json_decref(root);
    if (failed(e)) {
        profile_done(ret);
    } else if (ret->session == NULL) { /* no other node is shown a session */
        addresses_take(ret);
    }
    return e;
}

void profile_done(struct profile *p)
{
    require(p != NULL);
    if (p->arena.size_max > 0) {
        arena_done(&p->arena);
    }
    *p = (struct profile){0};
}

const char *profile_key_path(const struct profile *p, const char *party)
{
    for (size_t i = 0; i < p->key_count; i++) {
        if (strcmp(p->keys[i].name, party) == 0) {
            return p->keys[i].path;
        }
    }
    return NULL;
}
