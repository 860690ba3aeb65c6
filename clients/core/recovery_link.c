#include "clients/core/recovery_link.h"

#include <string.h>

#include "base/hex.h"
#include "clients/core/json_bytes.h"
#include "crypto/sha256.h"
#include "ledger/state/recovery.h"
#include "ledger/trust/signer.h"
#include "verify/trust_list.h"
#include "verify/verify.h"

enum { ARENA_BYTES = 2 << 20 };

static const char *text_of(const json_t *value)
{
    return json_is_string(value) ? json_string_value(value) : "";
}

static bool field_is(const json_t *change, const char *name, struct bytes value)
{
    return bytes_equal(bytes_text(text_of(json_object_get(change, name))), value);
}

static uint64_t height_of(const json_t *change)
{
    return (uint64_t)json_integer_value(json_object_get(change, "height"));
}

/* ---- key changes ---- */

/* NULL unless the effect (docs/reference/formats/governance.md) concerns a governance key. */
static json_t *change_of(const json_t *effect, uint64_t height)
{
    const char *action = text_of(json_array_get(effect, 0));
    const char *institution = text_of(json_array_get(effect, 3));
    const bool restore = strcmp(action, "keys_restore") == 0;
    if (strcmp(action, "key_add") == 0 || strcmp(action, "key_revoke") == 0) {
        const char *party = institution;
        institution = text_of(json_array_get(effect, 4));
        if (!bytes_has_prefix(bytes_text(party), bytes_text("ledger.")) ||
            strcmp(party + strlen("ledger."), institution) != 0) {
            return NULL;
        }
    } else if (!restore && strcmp(action, "institution_add") != 0) {
        return NULL;
    }
    return json_pack("{s:I,s:s,s:s,s:s}", "height", (json_int_t)height, "action", action,
                     "institution", institution, "key",
                     text_of(json_array_get(effect, restore ? 4 : 5)));
}

static void add_changes(json_t *changes, struct bytes effects, uint64_t height)
{
    json_t *list = json_loadb((const char *)effects.data, effects.size, JSON_ALLOW_NUL, NULL);
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *change = change_of(json_array_get(list, i), height);
        bool skip = change == NULL;
        for (size_t k = 0; k < json_array_size(changes) && !skip; k++) {
            skip = json_equal(json_array_get(changes, k), change) != 0;
        }
        if (!skip) {
            json_array_append(changes, change);
        }
        json_decref(change);
    }
    json_decref(list);
}

static bool has_effects(const struct verify_receipt *r, const uint8_t ledger_id[32],
                        const struct key_change *proof)
{
    const struct checkpoint *head = &r->head.checkpoint;
    uint8_t hash[SHA256_SIZE];
    record_sealed_hash(proof->seal, proof->effects, hash);
    return head->named && memcmp(head->ledger, ledger_id, sizeof head->ledger) == 0 &&
           bytes_equal(r->record.contract, bytes_text("ledger")) &&
           memcmp(hash, r->record.effects_hash, sizeof hash) == 0;
}

err recovery_link_key_change(struct trust_anchor *anchor, const struct key_change *proof,
                             struct errtext *reterr)
{
    struct verify_trust trust = {0};
    struct arena a;
    TRY(verify_trust(buf_bytes(&anchor->trust_list), true, &trust, reterr));
    arena_init(&a, ARENA_BYTES);
    struct verify_receipt *r = arena_new(&a, 1, sizeof *r);
    err e = verify_receipt(&trust, proof->receipt, &a, r, reterr);
    if (!failed(e) && !has_effects(r, anchor->ledger_id, proof)) {
        e = err_fail(reterr, ERR_DENIED, "a governance key change does not match its receipt");
    }
    if (!failed(e)) {
        add_changes(anchor->key_changes, proof->effects, r->record.height);
    }
    arena_done(&a);
    verify_trust_done(&trust);
    return e;
}

/* ---- signatures ---- */

/* Whether the key that this change adds was not revoked or replaced since. */
static bool is_valid(const json_t *changes, const json_t *added, struct bytes institution)
{
    const struct bytes key = bytes_text(text_of(json_object_get(added, "key")));
    bool valid = field_is(added, "institution", institution);
    for (size_t i = 0; i < json_array_size(changes) && valid; i++) {
        const json_t *c = json_array_get(changes, i);
        const bool revoked =
            field_is(c, "action", bytes_text("key_revoke")) && field_is(c, "key", key);
        const bool replaced = field_is(c, "action", bytes_text("keys_restore")) &&
                              field_is(c, "institution", institution) &&
                              height_of(c) > height_of(added);
        valid = !revoked && !replaced;
    }
    return valid;
}

static bool signed_with(const struct envelope *e, const char *hex)
{
    uint8_t key[SIGN_PUBLIC_SIZE];
    uint8_t id[SIGN_KEY_ID_SIZE];
    uint8_t input[SIGNING_INPUT_SIZE];
    if (failed(hex_decode(bytes_text(hex), key, sizeof key))) {
        return false;
    }
    sign_key_id(key, id);
    request_signing_input(e->body_bytes, input);
    for (uint32_t i = 0; i < e->signature_count; i++) {
        if (memcmp(e->signatures[i].key_id, id, sizeof id) == 0) {
            return sign_check(key, bytes_of(input, sizeof input), e->signatures[i].value);
        }
    }
    return false;
}

static bool signed_by(const struct envelope *e, const json_t *changes, struct bytes institution)
{
    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *c = json_array_get(changes, i);
        if (is_valid(changes, c, institution) &&
            signed_with(e, text_of(json_object_get(c, "key")))) {
            return true;
        }
    }
    return false;
}

/* A new array, with the keys of the genesis as changes at height 0. */
static json_t *with_genesis(json_t *changes, const struct genesis *g)
{
    json_t *all = json_copy(changes);
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct institution *from = &g->institutions[i];
        for (uint32_t k = 0; k < from->governance_key_count; k++) {
            json_t *key = show_hex(bytes_of(from->governance_keys[k], SIGN_PUBLIC_SIZE));
            json_array_append_new(
                all, json_pack("{s:o,s:o}", "institution", show_text(from->name), "key", key));
        }
    }
    return all;
}

/* Every member has a CA, and a trust list lists CAs by institution. */
static err check_majority(const struct trust_anchor *anchor, const struct genesis *g,
                          const struct envelope *e, size_t *ret_members, struct errtext *reterr)
{
    json_t *changes = with_genesis(anchor->key_changes, g);
    struct bytes rest = buf_bytes(&anchor->trust_list);
    struct bytes previous = {NULL, 0};
    struct verify_authority ca;
    size_t signers = 0;
    *ret_members = 0;
    while (verify_trust_list_authority(&rest, &ca)) {
        if (!bytes_equal(ca.institution, previous)) {
            ++*ret_members;
            signers += signed_by(e, changes, ca.institution);
        }
        previous = ca.institution;
    }
    json_decref(changes);
    if (2 * signers > *ret_members) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "only %zu of %zu institutions signed its recovery document with keys that this "
                    "profile trusts. If they confirm that the recovery undid a change of "
                    "governance keys or members, delete the file PROFILE.authorities",
                    signers, *ret_members);
}

/* ---- the provisional trust list ---- */

static size_t next_of(const struct signer *list, size_t count, size_t from, struct bytes name)
{
    while (from < count && !bytes_equal(list[from].institution, name)) {
        from++;
    }
    return from;
}

static void put_groups(const struct signer *list, size_t count, size_t members, struct buf *ret)
{
    size_t groups = 0;
    struct buf names;
    buf_init(&names, POLICY_BYTES_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct bytes name = list[i].institution;
        if (next_of(list, count, 0, name) < i) {
            continue;
        }
        groups++;
        buf_printf(&names, " %.*s", BYTES_ARG(name));
        buf_printf(ret, "group %.*s any", BYTES_ARG(name));
        for (size_t k = i; k < count; k = next_of(list, count, k + 1, name)) {
            buf_put_u8(ret, ' ');
            signer_put_name(&list[k], ret);
        }
        buf_put_u8(ret, '\n');
    }
    buf_printf(ret, "group majority %zu", (members > groups ? members : groups) / 2 + 1);
    buf_put_bytes(ret, buf_bytes(&names));
    buf_put_text(ret, "\nquorum majority\n");
    buf_done(&names);
}

static err put_keys(const struct recovery *r, struct bytes origin, size_t members, struct buf *ret,
                    struct errtext *reterr)
{
    struct signer list[VOTERS_MAX] = {0};
    for (size_t i = 0; i < r->node_count; i++) {
        list[i] = (struct signer){.institution = r->nodes[i].institution,
                                  .node = (uint64_t)EPOCH_NODE_IDS * r->epoch + i + 1,
                                  .key = r->nodes[i].head_key.data};
    }
    TRY(signers_put(origin, list, r->node_count, ret, reterr));
    put_groups(list, r->node_count, members, ret);
    return err_ok();
}

/* These lines name the members, in case another recovery follows immediately. */
static void put_authorities(struct bytes trust_list, struct buf *ret)
{
    char hex[2 * SHA256_SIZE + 1];
    struct verify_authority ca;
    while (verify_trust_list_authority(&trust_list, &ca)) {
        hex_encode(bytes_of(ca.hash, sizeof ca.hash), hex);
        buf_printf(ret, "# authority %.*s %s\n", BYTES_ARG(ca.institution), hex);
    }
}

static err follow(struct trust_anchor *anchor, const struct genesis *g, struct bytes document,
                  struct arena *a, struct errtext *reterr)
{
    struct envelope *e = NULL;
    struct recovery r;
    struct buf text;
    size_t members = 0;
    TRY(envelope_decode(document, a, &e, reterr));
    TRY(recovery_read(&e->body, &r, reterr));
    if (memcmp(e->body.ledger_id, anchor->ledger_id, sizeof e->body.ledger_id) != 0 ||
        r.epoch <= anchor->epoch) {
        return err_fail(reterr, ERR_DENIED,
                        "its recovery document is for another ledger or a past epoch");
    }
    TRY(check_majority(anchor, g, e, &members, reterr));
    buf_init_in(&text, a, POLICY_BYTES_MAX);
    /* If the anchor's block was lost, so may be some of its members. */
    TRY(put_keys(&r, g->origin, anchor->height <= r.height ? members : 0, &text, reterr));
    put_authorities(buf_bytes(&anchor->trust_list), &text);
    policy_seal(&text);
    buf_clear(&anchor->trust_list);
    buf_put_bytes(&anchor->trust_list, buf_bytes(&text));
    anchor->epoch = r.epoch;
    anchor->height = r.height;
    for (size_t i = json_array_size(anchor->key_changes); i > 0; i--) {
        if (height_of(json_array_get(anchor->key_changes, i - 1)) > r.height) {
            json_array_remove(anchor->key_changes, i - 1);
        }
    }
    return err_ok();
}

err recovery_link_follow(struct trust_anchor *anchor, const struct genesis *g,
                         struct bytes document, struct errtext *reterr)
{
    struct arena a;
    arena_init(&a, ENVELOPE_ARENA_MAX + ARENA_BYTES);
    const err e = follow(anchor, g, document, &a, reterr);
    arena_done(&a);
    return e;
}
