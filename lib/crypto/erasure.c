#include "crypto/erasure.h"

#include <inttypes.h>

#include "base/hex.h"
#include "base/require.h"
#include "crypto/lines.h"
#include "crypto/policy.h"

#define FIRST_LINE "concordat erasure 1"

void erasure_text_put(const struct erasure_certificate *c, struct buf *ret)
{
    char ledger[2 * sizeof c->ledger_id + 1];
    char request[2 * sizeof c->request_hash + 1];
    require(c->node_count <= NODES_MAX);
    hex_encode(bytes_of(c->ledger_id, sizeof c->ledger_id), ledger);
    hex_encode(bytes_of(c->request_hash, sizeof c->request_hash), request);
    buf_printf(ret, FIRST_LINE "\nledger %s\nrequest %s\n", ledger, request);
    buf_printf(ret, "records %" PRIu64 " %" PRIu64 "\n", c->position, c->events);
    buf_printf(ret, "decided %" PRIu64 " %" PRIu64 "\n", c->decided_position, c->decided_s);
    for (size_t i = 0; i < c->node_count; i++) {
        buf_put_text(ret, "node ");
        buf_put_bytes(ret, c->nodes[i].name);
        buf_put_u8(ret, '\n');
    }
}

err erasure_text_parse(struct bytes text, struct erasure_certificate *ret, struct errtext *reterr)
{
    struct erasure_certificate c = {0};
    struct bytes line;
    bool good = lines_next(&text, &line) && bytes_equal(line, bytes_text(FIRST_LINE)) &&
                lines_take_hex(&text, "ledger", c.ledger_id) &&
                lines_take_hex(&text, "request", c.request_hash) &&
                lines_take_pair(&text, "records", &c.position, &c.events) &&
                lines_take_pair(&text, "decided", &c.decided_position, &c.decided_s);
    while (good && text.size > 0) {
        good = c.node_count < NODES_MAX && lines_take(&text, "node", &c.nodes[c.node_count++].name);
    }
    if (!good || c.node_count == 0) {
        return err_fail(
            reterr, ERR_INVALID,
            "no certificate of an erasure, as `concordat erasure status --out` writes it");
    }
    *ret = c;
    return err_ok();
}

/* A node confirms with any key that it had at the decision or later. */
static err node_check(const struct policy *p, const struct note *note, uint64_t size,
                      struct erasure_node *node, struct errtext *reterr)
{
    for (size_t i = 0; i < note->signature_count; i++) {
        const struct note_signature *s = &note->signatures[i];
        const struct note_key *key = policy_key(p, s->name, s->id, NULL);
        if (key == NULL || !bytes_equal(s->name, node->name) || policy_key_revoked(p, key, size)) {
            continue;
        }
        if (note_signed_by(note, key, &node->confirmed_s) != NOTE_SIGNED) {
            return err_fail(reterr, ERR_DENIED, "the signature of %s is not one of this text",
                            key->name);
        }
    }
    return err_ok();
}

/* Each node signs the list of all, so one honest signer shows a short list to be false. A ledger
 * has nodes of more than one institution. */
static bool names_others(const struct erasure_certificate *c)
{
    const struct bytes first = c->nodes[0].name;
    const uint8_t *id = memrchr(first.data, '/', first.size);
    const struct bytes whose = bytes_of(first.data, id == NULL ? 0 : (size_t)(id - first.data) + 1);
    size_t i = 0;
    while (i < c->node_count && bytes_has_prefix(c->nodes[i].name, whose)) {
        i++;
    }
    return i < c->node_count;
}

err erasure_check(const struct policy *p, struct bytes wire, struct erasure_certificate *ret,
                  struct errtext *reterr)
{
    struct note note;
    struct erasure_certificate c;
    TRY(note_parse(wire, &note, reterr));
    TRY(erasure_text_parse(note.text, &c, reterr));
    if (policy_ledger(p) == NULL || memcmp(policy_ledger(p), c.ledger_id, 32) != 0) {
        return err_fail(reterr, ERR_DENIED,
                        "the policy is that of another ledger, or older than the erasure");
    }
    if (!names_others(&c)) {
        return err_fail(reterr, ERR_DENIED, "it names the nodes of one institution alone");
    }
    for (size_t i = 0; i < c.node_count; i++) {
        TRY(node_check(p, &note, c.decided_position, &c.nodes[i], reterr));
    }
    *ret = c;
    return err_ok();
}
