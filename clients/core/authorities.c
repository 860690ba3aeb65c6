#include "clients/core/authorities.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/hex.h"
#include "clients/core/json_bytes.h"
#include "clients/core/revision.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"

enum { AUTHORITIES_ARENA = 4 << 20, PATH_BYTES_MAX = 4096 };

void authorities_init(struct authorities *a)
{
    *a = (struct authorities){.height = 0};
    arena_init(&a->arena, AUTHORITIES_ARENA);
}

void authorities_done(struct authorities *a)
{
    json_decref(a->key_changes);
    arena_done(&a->arena);
    *a = (struct authorities){.height = 0};
}

void authorities_set_key_changes(struct authorities *a, json_t *changes)
{
    json_t *seen = json_object();
    for (size_t i = 0; i < json_array_size(changes) && a->trust_list.size > 0; i++) {
        char text[NAME_BYTES_MAX + 32];
        const char *action = NULL;
        const char *institution = NULL;
        json_int_t height = 0;
        if (json_unpack(json_array_get(changes, i), "{s:s,s:s,s:I}", "action", &action,
                        "institution", &institution, "height", &height) != 0 ||
            (strcmp(action, "key_revoke") != 0 && strcmp(action, "keys_restore") != 0)) {
            continue;
        }
        (void)snprintf(text, sizeof text, "\n# authority %s ", institution);
        if (memmem(a->trust_list.data, a->trust_list.size, text, strlen(text)) != NULL) {
            (void)snprintf(text, sizeof text, "%lld %s", (long long)height, institution);
            json_object_set_new(seen, text, json_null());
        }
    }
    a->revocations = json_object_size(seen);
    json_decref(seen);
    json_decref(a->key_changes);
    a->key_changes = json_incref(changes);
}

uint64_t authorities_revision(const struct authorities *a)
{
    return revision_of(a->epoch, a->height);
}

static bool path_of(const char *profile, char ret[PATH_BYTES_MAX])
{
    const int size = snprintf(ret, PATH_BYTES_MAX, "%s.authorities", profile);
    return size > 0 && size < PATH_BYTES_MAX;
}

/* ---- reading ---- */

static bool hex_is(const json_t *value, uint8_t ret[32])
{
    const char *text = json_string_value(value);
    return text != NULL && !failed(hex_decode(bytes_text(text), ret, 32));
}

bool authorities_readable(struct bytes certificate)
{
    struct cert *cert = NULL;
    bool readable = !failed(cert_from_der(certificate, &cert, NULL));
    cert_free(cert);
    return readable;
}

static bool take_one(const json_t *item, struct arena *a, struct authority *ret)
{
    const char *institution = json_string_value(json_object_get(item, "institution"));
    const char *certificate = json_string_value(json_object_get(item, "certificate"));
    size_t size = certificate == NULL ? 0 : strlen(certificate) / 2;
    if (institution == NULL || strlen(institution) > NAME_BYTES_MAX || size == 0 ||
        size > CERT_BYTES_MAX || !hex_is(json_object_get(item, "fingerprint"), ret->fingerprint)) {
        return false;
    }
    uint8_t *der = arena_try(a, size, 1);
    if (der == NULL || failed(hex_decode(bytes_text(certificate), der, size))) {
        return false;
    }
    ret->institution = arena_text(a, bytes_text(institution));
    ret->certificate = bytes_of(der, size);
    return authorities_readable(ret->certificate);
}

static void take_file(const json_t *root, struct authorities *ret)
{
    size_t i;
    const json_t *item;
    const json_t *list = json_object_get(root, "authorities");
    const char *trust_list = json_string_value(json_object_get(root, "charter"));
    ret->height = (uint64_t)json_integer_value(json_object_get(root, "height"));
    if (trust_list != NULL && strlen(trust_list) <= POLICY_BYTES_MAX) {
        ret->trust_list = arena_copy(&ret->arena, bytes_text(trust_list));
    }
    const json_int_t epoch = json_integer_value(json_object_get(root, "epoch"));
    ret->epoch = epoch > 1 ? (uint32_t)epoch : 1;
    authorities_set_key_changes(ret, json_object_get(root, "key_changes"));
    ret->list = arena_new(&ret->arena, json_array_size(list) + 1, sizeof *ret->list);
    json_array_foreach(list, i, item)
    {
        ret->count += take_one(item, &ret->arena, &ret->list[ret->count]);
    }
}

void authorities_read(const char *profile, const uint8_t ledger_id[32], struct authorities *ret)
{
    uint8_t id[32];
    char path[PATH_BYTES_MAX];
    json_t *root =
        path_of(profile, path) ? json_load_file(path, JSON_REJECT_DUPLICATES, NULL) : NULL;
    authorities_init(ret);
    if (hex_is(json_object_get(root, "ledger_id"), id) && memcmp(id, ledger_id, 32) == 0 &&
        json_integer_value(json_object_get(root, "height")) > 0 &&
        json_array_size(json_object_get(root, "authorities")) <= AUTHORITIES_MAX) {
        take_file(root, ret);
    }
    json_decref(root);
}

bool authorities_certify(const struct authorities *known, struct bytes certificate)
{
    uint8_t hash[SHA256_SIZE];
    sha256(certificate.data, certificate.size, hash);
    for (size_t i = 0; i < known->count; i++) {
        if (memcmp(known->list[i].fingerprint, hash, sizeof hash) == 0) {
            return true;
        }
    }
    return known->height == 0;
}

/* ---- writing ---- */

void authorities_write(const char *profile, const uint8_t ledger_id[32],
                       const struct authorities *a)
{
    char path[PATH_BYTES_MAX];
    struct errtext why;
    json_t *list = json_array();
    for (size_t i = 0; i < a->count; i++) {
        const struct authority *one = &a->list[i];
        json_array_append_new(list,
                              json_pack("{s:s,s:o,s:o}", "institution", one->institution,
                                        "fingerprint", show_hex(bytes_of(one->fingerprint, 32)),
                                        "certificate", show_hex(one->certificate)));
    }
    json_t *root = json_pack("{s:o,s:I,s:o}", "ledger_id", show_hex(bytes_of(ledger_id, 32)),
                             "height", (json_int_t)a->height, "authorities", list);
    if (a->trust_list.size > 0) {
        json_object_set_new(root, "charter", show_text(a->trust_list));
    }
    json_object_set_new(root, "epoch", json_integer(a->epoch));
    json_object_set(root, "key_changes", a->key_changes);
    char *text = json_dumps(root, JSON_INDENT(1));
    if (text != NULL && path_of(profile, path)) {
        err e = keyfile_write_public(path, bytes_text(text), &why);
        (void)e;
    }
    free(text);
    json_decref(root);
}
