#include "crypto/snapshot_note.h"

#include <inttypes.h>

#include "base/hex.h"
#include "crypto/lines.h"
#include "crypto/policy.h"

#define FIRST_LINE "concordat snapshot 1"

static void put_hash(const char *label, const uint8_t hash[32], struct buf *ret)
{
    char hex[2 * 32 + 1];
    hex_encode(bytes_of(hash, 32), hex);
    buf_printf(ret, "%s %s\n", label, hex);
}

void snapshot_note_put(const struct snapshot_note *s, struct buf *ret)
{
    buf_put_text(ret, FIRST_LINE "\n");
    put_hash("ledger", s->ledger_id, ret);
    buf_printf(ret, "entry %" PRIu64 " %" PRIu64 "\n", s->index, s->term);
    buf_printf(ret, "block %" PRIu64 " %" PRIu64 "\n", s->height, s->position);
    put_hash("digest", s->digest, ret);
    put_hash("state", s->state_digest, ret);
}

err snapshot_note_parse(struct bytes text, struct snapshot_note *ret, struct errtext *reterr)
{
    struct snapshot_note s = {0};
    struct bytes line;
    const bool valid = lines_next(&text, &line) && bytes_equal(line, bytes_text(FIRST_LINE)) &&
                       lines_take_hex(&text, "ledger", s.ledger_id) &&
                       lines_take_pair(&text, "entry", &s.index, &s.term) &&
                       lines_take_pair(&text, "block", &s.height, &s.position) &&
                       lines_take_hex(&text, "digest", s.digest) &&
                       lines_take_hex(&text, "state", s.state_digest) && text.size == 0;
    if (!valid) {
        return err_fail(reterr, ERR_INVALID, "the signed text does not describe a snapshot");
    }
    *ret = s;
    return err_ok();
}

err snapshot_note_verify(const struct policy *p, struct bytes wire, struct snapshot_note *ret,
                         struct errtext *reterr)
{
    const struct note_key *signers[NOTE_SIGNATURES_MAX];
    size_t count = 0;
    struct snapshot_note s = {0};
    struct note note;
    TRY(note_parse(wire, &note, reterr));
    TRY(snapshot_note_parse(note.text, &s, reterr));
    if (policy_ledger(p) != NULL && memcmp(policy_ledger(p), s.ledger_id, 32) != 0) {
        return err_fail(reterr, ERR_DENIED, "the policy belongs to another ledger");
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        const struct note_signature *line = &note.signatures[i];
        const struct note_key *key = policy_key(p, line->name, line->id, NULL);
        if (key == NULL) {
            continue;
        }
        if (note_signed_by(&note, key, NULL) != NOTE_SIGNED) {
            return err_fail(reterr, ERR_DENIED, "the signature of %s is invalid", key->name);
        }
        signers[count++] = key;
    }
    TRY(policy_quorum(p, s.position, signers, count, reterr));
    *ret = s;
    return err_ok();
}
