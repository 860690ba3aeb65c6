#include "cli/recovery/recovery_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/key_source.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/genesis/genesis_layout.h"
#include "cli/genesis/genesis_spec.h"
#include "cli/recovery/recovery_annex.h"
#include "cli/recovery/recovery_members.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

enum { NOTE_BYTES = 1 << 16, NOTE_LINE = 256, FILE_BYTES_MAX = 64 << 20 };

#define MAGIC "concordat recovery 2\n"
#define ANNEX_TAG "concordat/recovery-annex/v1\n"
#define ANNEX_ID_TAG "concordat/recovery-annex-id/v1\n"

/* ---- reading and writing ---- */

static void bind_annex(struct bytes annex, struct body *body)
{
    uint8_t id[SHA256_SIZE];
    if (annex.size > 0) {
        sha256_tagged(ANNEX_TAG, &annex, 1, body->salt);
    }
    const struct bytes salt = bytes_of(body->salt, sizeof body->salt);
    sha256_tagged(ANNEX_ID_TAG, &salt, 1, id);
    memcpy(body->request_id, id, sizeof body->request_id);
}

static err binding_check(const struct recovery_file *f, struct errtext *reterr)
{
    const struct body *body = &f->envelope.body;
    struct body bound = *body;
    bind_annex(f->annex, &bound);
    const bool is_bound = memcmp(bound.request_id, body->request_id, REQUEST_ID_SIZE) == 0 &&
                          memcmp(bound.salt, body->salt, REQUEST_SALT_SIZE) == 0;
    return is_bound == (f->annex.size > 0)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "%s: its annex was changed or removed; get the document again", f->path);
}

static err request_read(struct recovery_file *f, struct arena *a, struct errtext *reterr)
{
    struct envelope *e = NULL;
    if (!failed(envelope_decode(f->wire, a, &e, reterr))) {
        f->envelope = *e;
    } else {
        f->envelope.body_bytes = f->wire;
        TRY(body_decode(f->wire, a, &f->envelope.body, reterr));
    }
    return recovery_read(&f->envelope.body, &f->recovery, reterr);
}

/* A key signs these too, so each must be exactly what the annex describes. */
static bool followups_read(struct recovery_file *f, struct cursor *c, struct errtext *reterr)
{
    for (size_t i = 0; i < f->followups.count; i++) {
        struct recovery_followup *one = &f->followups.list[i];
        struct envelope e = {.body_bytes = one->body};
        one->wire = cursor_sized(c, ENVELOPE_BYTES_MAX);
        if ((one->wire.size > 0 && failed(envelope_read(one->wire, &e, reterr))) ||
            !bytes_equal(e.body_bytes, one->body) ||
            e.signature_count != f->envelope.signature_count) {
            return false;
        }
    }
    return cursor_done(c);
}

static err followups_make(struct recovery_file *f, struct arena *a, struct errtext *reterr)
{
    json_auto_t *annex = recovery_annex_parse(f->annex);
    return json_is_object(annex)
               ? recovery_followups_make(&f->envelope.body, annex, a, &f->followups, reterr)
               : err_fail(reterr, ERR_INVALID, "%s: its annex is not JSON", f->path);
}

static err file_decode(struct recovery_file *f, struct arena *a, struct errtext *reterr)
{
    const bool has_annex = bytes_has_prefix(f->wire, bytes_text(MAGIC));
    struct cursor c = cursor_of(f->wire);
    if (has_annex) {
        (void)cursor_bytes(&c, strlen(MAGIC));
        f->wire = cursor_sized(&c, ENVELOPE_BYTES_MAX);
        f->annex = cursor_sized(&c, FILE_BYTES_MAX);
    }
    if (!cursor_ok(&c) || failed(request_read(f, a, reterr))) {
        return err_fail(reterr, ERR_INVALID, "%s is no recovery document", f->path);
    }
    TRY(binding_check(f, reterr));
    if (!has_annex) {
        return err_ok();
    }
    TRY(followups_make(f, a, reterr));
    return followups_read(f, &c, reterr)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "%s: its votes, pauses or erasures are damaged; get the document again",
                          f->path);
}

err recovery_file_read(const char *path, struct arena *a, struct recovery_file *ret,
                       struct errtext *reterr)
{
    SCOPED(buf) wire = buf_empty(FILE_BYTES_MAX);
    const err e = keyfile_read_public(path, &wire, reterr);
    *ret = (struct recovery_file){.path = path};
    ret->wire = failed(e) ? bytes_of(NULL, 0) : arena_copy(a, buf_bytes(&wire));
    return failed(e) ? e : file_decode(ret, a, reterr);
}

static err file_write(const struct recovery_file *f, struct errtext *reterr)
{
    SCOPED(buf) out = buf_empty(FILE_BYTES_MAX);
    if (f->annex.size == 0) {
        return keyfile_write_public(f->path, f->wire, reterr);
    }
    buf_put_text(&out, MAGIC);
    buf_put_sized(&out, f->wire);
    buf_put_sized(&out, f->annex);
    for (size_t i = 0; i < f->followups.count; i++) {
        buf_put_sized(&out, f->followups.list[i].wire);
    }
    return out.overflow
               ? err_fail(reterr, ERR_LIMIT, "%s would be over %d MiB; choose a later height",
                          f->path, FILE_BYTES_MAX >> 20)
               : keyfile_write_public(f->path, buf_bytes(&out), reterr);
}

err recovery_nodes(const char *path, struct arena *a, struct recovery *ret, struct errtext *reterr)
{
    struct node_entry *nodes = NULL;
    uint32_t count = 0;
    TRY(genesis_spec_nodes(path, a, &nodes, &count, reterr));
    if (count < VOTERS_MIN || count > VOTERS_MAX) {
        return err_fail(reterr, ERR_INVALID, "%s: %u nodes; %d to %d are expected", path, count,
                        VOTERS_MIN, VOTERS_MAX);
    }
    TRY(genesis_addresses_check(nodes, count, reterr));
    for (uint32_t i = 0; i < count; i++) {
        ret->nodes[i] = (struct ledger_node){
            .institution = nodes[i].institution,
            .name = nodes[i].name,
            .peer_address = nodes[i].peer_address,
            .client_address = nodes[i].client_address,
            .transport_key = nodes[i].transport_key,
            .head_key = bytes_of(nodes[i].head_key, SIGN_PUBLIC_SIZE),
        };
    }
    ret->node_count = count;
    return err_ok();
}

err recovery_file_write(const char *path, const uint8_t ledger_id[32], const char *on_behalf,
                        const struct recovery *r, const json_t *annex, struct errtext *reterr)
{
    SCOPED(arena) a = arena_empty(RECOVERY_FILE_ARENA_MAX);
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    SCOPED(buf) wire = buf_empty(ENVELOPE_BYTES_MAX);
    SCOPED_FREE char *text = recovery_annex_is_needed(annex) ? recovery_annex_encode(annex) : NULL;
    struct recovery_file f = {.path = path, .annex = bytes_text(text == NULL ? "" : text)};
    recovery_args(r, &args);
    struct event event = {.contract = bytes_text("ledger"),
                          .action = bytes_text("recover"),
                          .args = buf_bytes(&args)};
    struct body body = {.events = &event, .event_count = 1, .on_behalf = bytes_text(on_behalf)};
    memcpy(body.ledger_id, ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    if (text != NULL) {
        bind_annex(f.annex, &body);
    }
    body_encode(&body, &wire);
    f.wire = buf_bytes(&wire);
    TRY(recovery_followups_make(&body, annex, &a, &f.followups, reterr));
    return file_write(&f, reterr);
}

/* ---- signing ---- */

/* "LEDGER_ID epoch N DOCUMENT_HASH", a line each. */
static err note_keep(const struct recovery_file *f, const char *key, const struct sign_key *signer,
                     struct errtext *reterr)
{
    char path[PATH_MAX];
    char ledger[65];
    char document[65];
    char epoch[NOTE_LINE];
    uint8_t hash[32];
    SCOPED(buf) note = buf_empty(NOTE_BYTES);
    TRY(key_source_state_path(key, signer, "recovered", path, reterr));
    request_hash(f->envelope.body_bytes, hash);
    hex_encode(bytes_of(f->envelope.body.ledger_id, 32), ledger);
    hex_encode(bytes_of(hash, sizeof hash), document);
    int size = snprintf(epoch, sizeof epoch, "%s epoch %u ", ledger, f->recovery.epoch);
    err e = keyfile_read_public(path, &note, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        e = err_ok();
    }
    const uint8_t *line = note.size == 0 ? NULL : memmem(note.data, note.size, epoch, (size_t)size);
    const size_t left = line == NULL ? 0 : note.size - (size_t)(line - note.data) - (size_t)size;
    const bool same = left >= 64 && memcmp(line + size, document, 64) == 0;
    if (!failed(e) && line == NULL) { /* before the signature exists */
        buf_printf(&note, "%s%s\n", epoch, document);
        e = keyfile_write_public(path, buf_bytes(&note), reterr);
    } else if (!failed(e) && !same) {
        e = err_fail(reterr, ERR_CONFLICT,
                     "%s has signed another document for epoch %u; one that is to replace it takes "
                     "a later epoch: `concordat recovery propose --epoch %u`",
                     key, f->recovery.epoch, f->recovery.epoch + 1);
    }
    return e;
}

static err signature_add(const struct envelope *e, const struct signers *signers, struct arena *a,
                         struct bytes *ret, struct errtext *reterr)
{
    SCOPED(buf) out = buf_empty(ENVELOPE_BYTES_MAX);
    const err added = request_add(e, signers, &out, reterr);
    *ret = arena_copy(a, buf_bytes(&out));
    return added;
}

static err sign_all(struct recovery_file *f, const struct signers *signers, struct arena *a,
                    struct errtext *reterr)
{
    const struct recovery_followup *before = f->followups.list;
    f->followups.list = arena_new(a, f->followups.count + 1, sizeof *before);
    for (size_t i = 0; i < f->followups.count; i++) {
        struct envelope e = {.body_bytes = before[i].body};
        if (before[i].wire.size != 0) {
            TRY(envelope_read(before[i].wire, &e, reterr));
        }
        TRY(signature_add(&e, signers, a, &f->followups.list[i].wire, reterr));
    }
    return signature_add(&f->envelope, signers, a, &f->wire, reterr);
}

static const char *origin_of(const json_t *members)
{
    return json_get_text_or_null(members, "origin");
}

static err signer_check(const json_t *members, const char *path, const struct sign_key *key,
                        struct errtext *reterr)
{
    uint8_t id[SIGN_KEY_ID_SIZE];
    uint8_t public[SIGN_PUBLIC_SIZE];
    sign_key_public(key, public);
    sign_key_id(public, id);
    return origin_of(members) == NULL || recovery_members_signer(members, id) != NULL
               ? err_ok()
               : err_fail(reterr, ERR_DENIED,
                          "%s is no governance key of the ledger %s: take "
                          "institution/governance.key from that ledger's folder",
                          path, origin_of(members));
}

err recovery_file_sign(const struct recovery_file *f, const json_t *annex, const char *key,
                       struct errtext *reterr)
{
    SCOPED(signers) signers = {.count = 0};
    struct recovery_file next = *f;
    SCOPED(arena) a = arena_empty(RECOVERY_FILE_ARENA_MAX);
    TRY(signers_add(&signers, key, key, reterr));
    TRY(signer_check(json_object_get(annex, "members"), key, signers.list[0].key, reterr));
    TRY(note_keep(f, key, signers.list[0].key, reterr));
    TRY(sign_all(&next, &signers, &a, reterr));
    return file_write(&next, reterr);
}

/* ---- signatures that cannot count ---- */

static bool is_stranger(const struct ledger *l, const uint8_t key_id[32])
{
    const struct bytes name = ledger_key_party(l, key_id);
    struct ledger_party party = {.key_count = 0};
    const bool known = name.size > 0 && ledger_party_find(l, name, &party);
    for (size_t i = 0; known && i < party.key_count; i++) {
        uint8_t id[SIGN_KEY_ID_SIZE];
        sign_key_id(party.keys[i].public_key, id);
        if (memcmp(id, key_id, sizeof id) == 0) {
            return party.keys[i].revoked_height != 0;
        }
    }
    return true;
}

/* Returns how many signatures were dropped. */
static uint32_t strangers_drop(const struct ledger *l, struct envelope *e)
{
    const uint32_t before = e->signature_count;
    e->signature_count = 0;
    for (uint32_t i = 0; i < before; i++) {
        if (!is_stranger(l, e->signatures[i].key_id)) {
            e->signatures[e->signature_count++] = e->signatures[i];
        }
    }
    return before - e->signature_count;
}

err recovery_file_drop_strangers(const struct recovery_file *f, const struct ledger *l,
                                 struct arena *a, struct recovery_file *ret, struct errtext *reterr)
{
    const struct signers nobody = {.count = 0};
    *ret = *f;
    if (strangers_drop(l, &ret->envelope) == 0) {
        return err_ok();
    }
    for (uint32_t i = 0; i < f->envelope.signature_count; i++) {
        char id[2 * SIGN_KEY_ID_SIZE + 1];
        hex_encode(bytes_of(f->envelope.signatures[i].key_id, SIGN_KEY_ID_SIZE), id);
        if (is_stranger(l, f->envelope.signatures[i].key_id)) {
            report_note("%s: the signature of the key %.16s is left out, because that "
                        "key is revoked or of another ledger. Its owner can sign again with "
                        "the governance key of %.*s",
                        f->path, id, BYTES_ARG(ledger_origin(l)));
        }
    }
    if (ret->envelope.signature_count == 0) {
        return err_ok();
    }
    ret->followups.list = arena_new(a, f->followups.count + 1, sizeof *ret->followups.list);
    for (size_t i = 0; i < f->followups.count; i++) {
        struct envelope e = {.signature_count = 0};
        ret->followups.list[i] = f->followups.list[i];
        TRY(envelope_read(f->followups.list[i].wire, &e, reterr));
        if (strangers_drop(l, &e) > 0 && e.signature_count > 0) {
            TRY(signature_add(&e, &nobody, a, &ret->followups.list[i].wire, reterr));
        }
    }
    return signature_add(&ret->envelope, &nobody, a, &ret->wire, reterr);
}

/* ---- showing ---- */

static void fingerprint(const struct recovery_ca *ca, char ret[2 * SHA256_SIZE + 1])
{
    uint8_t hash[SHA256_SIZE];
    sha256(ca->certificate.data, ca->certificate.size, hash);
    hex_encode(bytes_of(hash, sizeof hash), ret);
}

static json_t *cas_json(const struct recovery *r)
{
    char hex[2 * SHA256_SIZE + 1];
    json_t *list = json_array();
    for (size_t i = 0; i < r->ca_count; i++) {
        fingerprint(&r->cas[i], hex);
        json_array_append_new(list,
                              json_pack("{s:o,s:s}", "institution",
                                        show_text(r->cas[i].institution), "fingerprint", hex));
    }
    return list;
}

static void cas_print(const struct recovery *r)
{
    char hex[2 * SHA256_SIZE + 1];
    if (r->ca_count > 0) {
        puts("  These CAs replace all others of their institution:");
    }
    for (size_t i = 0; i < r->ca_count; i++) {
        fingerprint(&r->cas[i], hex);
        printf("    %.*s  SHA-256 %s\n", BYTES_ARG(r->cas[i].institution), hex);
    }
}

json_t *recovery_file_json(const struct recovery_file *f)
{
    const struct recovery *r = &f->recovery;
    json_t *nodes = json_array();
    for (size_t i = 0; i < r->node_count; i++) {
        const struct ledger_node *n = &r->nodes[i];
        json_array_append_new(
            nodes, json_pack("{s:o,s:o,s:o,s:o,s:o,s:o}", "institution", show_text(n->institution),
                             "name", show_text(n->name), "peer", show_text(n->peer_address),
                             "client", show_text(n->client_address), "transport_key",
                             show_hex(n->transport_key), "head_key", show_hex(n->head_key)));
    }
    return json_pack(
        "{s:o,s:o,s:i,s:I,s:o,s:i,s:o,s:o,s:o?}", "document", show_text(bytes_text(f->path)),
        "ledger_id", show_hex(bytes_of(f->envelope.body.ledger_id, 32)), "epoch", (int)r->epoch,
        "height", (json_int_t)r->height, "base", show_hex(bytes_of(r->base, sizeof r->base)),
        "signatures", (int)f->envelope.signature_count, "nodes", nodes, "authorities", cas_json(r),
        "annex", recovery_annex_parse(f->annex));
}

static void members_print(const struct recovery_file *f, const json_t *members)
{
    if (origin_of(members) == NULL) {
        return;
    }
    printf("  origin       %s\n", origin_of(members));
    for (uint32_t i = 0; i < f->envelope.signature_count; i++) {
        const char *signer = recovery_members_signer(members, f->envelope.signatures[i].key_id);
        printf("  signed by    %s\n", signer == NULL ? "an unknown key" : signer);
    }
}

void recovery_file_tell(const struct recovery_file *f)
{
    const struct recovery *r = &f->recovery;
    char ledger[65];
    char base[65];
    char key[SIGN_PUBLIC_TEXT_SIZE];
    hex_encode(bytes_of(f->envelope.body.ledger_id, 32), ledger);
    hex_encode(bytes_of(r->base, sizeof r->base), base);
    json_auto_t *annex = recovery_annex_parse(f->annex);
    printf("%s: a recovery document, signed by %u\n", f->path, f->envelope.signature_count);
    members_print(f, json_object_get(annex, "members"));
    printf("  ledger       %s\n"
           "  epoch        %u\n"
           "  goes on from block %" PRIu64
           "\n               %s\n  what came after that block is lost, and all former nodes are "
           "removed permanently.\n  Then these take part, and no others:\n",
           ledger, r->epoch, r->height, base);
    for (size_t i = 0; i < r->node_count; i++) {
        const struct ledger_node *n = &r->nodes[i];
        sign_public_print(n->head_key.data, key);
        printf("    %.*s/%.*s  nodes: %.*s  clients: %.*s\n      head key %s\n",
               BYTES_ARG(n->institution), BYTES_ARG(n->name), BYTES_ARG(n->peer_address),
               BYTES_ARG(n->client_address), key);
    }
    cas_print(r);
    recovery_annex_print(annex);
}
