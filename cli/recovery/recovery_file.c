#include "cli/recovery/recovery_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "cli/common/key_source.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"

enum { NOTE_BYTES = 1 << 16, NOTE_LINE = 256 };

#define TEXT(b) (int)(b).size, (const char *)(b).data

/* ---- reading and writing ---- */

err recovery_file_read(const char *path, struct arena *a, struct recovery_file *ret,
                       struct errtext *reterr)
{
    struct buf wire;
    struct envelope *e = NULL;
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    err r = keyfile_read_public(path, &wire, reterr);
    *ret = (struct recovery_file){.path = path};
    ret->wire = failed(r) ? bytes_of(NULL, 0) : arena_copy(a, buf_bytes(&wire));
    buf_done(&wire);
    TRY(r);
    if (!failed(envelope_decode(ret->wire, a, &e, reterr))) {
        ret->envelope = *e;
    } else {
        ret->envelope.body_bytes = ret->wire;
        r = body_decode(ret->wire, a, &ret->envelope.body, reterr);
    }
    r = failed(r) ? r : recovery_read(&ret->envelope.body, &ret->recovery, reterr);
    return failed(r) ? err_fail(reterr, ERR_INVALID, "%s is no recovery document", path) : r;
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
                        const struct recovery *r, struct errtext *reterr)
{
    struct buf args;
    struct buf wire;
    buf_init(&args, ARGS_BYTES_MAX);
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    recovery_args(r, &args);
    struct event event = {.contract = bytes_text("ledger"),
                          .action = bytes_text("recover"),
                          .args = buf_bytes(&args)};
    struct body body = {.events = &event, .event_count = 1, .on_behalf = bytes_text(on_behalf)};
    memcpy(body.ledger_id, ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    body_encode(&body, &wire);
    err e = keyfile_write_public(path, buf_bytes(&wire), reterr);
    buf_done(&wire);
    buf_done(&args);
    return e;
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
    struct buf note;
    TRY(key_source_state_path(key, signer, "recovered", path, reterr));
    request_hash(f->envelope.body_bytes, hash);
    hex_encode(bytes_of(f->envelope.body.ledger_id, 32), ledger);
    hex_encode(bytes_of(hash, sizeof hash), document);
    int size = snprintf(epoch, sizeof epoch, "%s epoch %u ", ledger, f->recovery.epoch);
    buf_init(&note, NOTE_BYTES);
    err e = keyfile_read_public(path, &note, reterr);
    e = err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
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
    buf_done(&note);
    return e;
}

err recovery_file_sign(const struct recovery_file *f, const char *key, struct errtext *reterr)
{
    struct signers signers = {.count = 0};
    struct buf out;
    buf_init(&out, ENVELOPE_BYTES_MAX);
    err e = signers_add(&signers, key, key, reterr);
    e = failed(e) ? e : note_keep(f, key, signers.list[0].key, reterr);
    e = failed(e) ? e : request_add(&f->envelope, &signers, &out, reterr);
    e = failed(e) ? e : keyfile_write_public(f->path, buf_bytes(&out), reterr);
    signers_done(&signers);
    buf_done(&out);
    return e;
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
        printf("    %.*s  SHA-256 %s\n", TEXT(r->cas[i].institution), hex);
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
        "{s:o,s:o,s:i,s:I,s:o,s:i,s:o,s:o}", "document", show_text(bytes_text(f->path)),
        "ledger_id", show_hex(bytes_of(f->envelope.body.ledger_id, 32)), "epoch", (int)r->epoch,
        "height", (json_int_t)r->height, "base", show_hex(bytes_of(r->base, sizeof r->base)),
        "signatures", (int)f->envelope.signature_count, "nodes", nodes, "authorities", cas_json(r));
}

void recovery_file_tell(const struct recovery_file *f)
{
    const struct recovery *r = &f->recovery;
    char ledger[65];
    char base[65];
    char key[SIGN_PUBLIC_TEXT_SIZE];
    hex_encode(bytes_of(f->envelope.body.ledger_id, 32), ledger);
    hex_encode(bytes_of(r->base, sizeof r->base), base);
    printf("%s: a recovery document, signed by %u\n"
           "  ledger       %s\n"
           "  epoch        %u\n"
           "  goes on from block %" PRIu64
           "\n               %s\n  what came after that block is lost, and all former nodes are "
           "removed permanently.\n  Then these take part, and no others:\n",
           f->path, f->envelope.signature_count, ledger, r->epoch, r->height, base);
    for (size_t i = 0; i < r->node_count; i++) {
        const struct ledger_node *n = &r->nodes[i];
        sign_public_print(n->head_key.data, key);
        printf("    %.*s/%.*s  nodes: %.*s  clients: %.*s\n      head key %s\n",
               TEXT(n->institution), TEXT(n->name), TEXT(n->peer_address), TEXT(n->client_address),
               key);
    }
    cas_print(r);
}
