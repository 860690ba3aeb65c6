#include "verify/trust_list.h"

#include "base/hex.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "verify/verify.h"

enum { RECEIPT_ARENA = 1 << 20 };

/* Whether a proved record of that ledger names the trust list that was offered. */
static err check_record(const struct verify_receipt *r, const uint8_t ledger_id[32],
                        const struct verify_trust_list *offered, const char *seal,
                        struct errtext *reterr)
{
    const struct checkpoint *c = &r->head.checkpoint;
    char named[2 * SHA256_SIZE + 1];
    if (!c->named || memcmp(c->ledger, ledger_id, sizeof c->ledger) != 0) {
        return err_fail(reterr, ERR_DENIED, "the proof is of another ledger");
    }
    if (!bytes_equal(r->record.contract, bytes_text("ledger"))) {
        return err_fail(reterr, ERR_DENIED,
                        "the proof is of a record that says nothing of who takes part");
    }
    if (r->record.height != offered->height) {
        return err_fail(reterr, ERR_DENIED, "the proof is of block %llu, and not of block %llu",
                        (unsigned long long)r->record.height, (unsigned long long)offered->height);
    }
    hex_encode(bytes_of(r->record.text_hash, sizeof r->record.text_hash), named);
    return strcmp(named, seal) == 0
               ? err_ok()
               : err_fail(reterr, ERR_DENIED,
                          "who takes part after block %llu was altered: the ledger has %.16s..., "
                          "and what was told is %.16s...",
                          (unsigned long long)offered->height, named, seal);
}

err verify_trust_list(const struct verify_trust_list *known, const uint8_t ledger_id[32],
                      const struct verify_trust_list *offered, struct bytes receipt,
                      struct errtext *reterr)
{
    struct verify_trust before = {0};
    struct verify_trust after = {0};
    struct arena a;
    require(known->text.size > 0);
    if (offered->height <= known->height) {
        return err_fail(reterr, ERR_DENIED,
                        "what was told is of block %llu, and block %llu is known already",
                        (unsigned long long)offered->height, (unsigned long long)known->height);
    }
    arena_init(&a, RECEIPT_ARENA);
    struct verify_receipt *r = arena_new(&a, 1, sizeof *r);
    err e = verify_trust(known->text, true, &before, reterr);
    e = failed(e) ? e : verify_trust(offered->text, true, &after, reterr);
    e = failed(e) ? e : verify_receipt(&before, receipt, &a, r, reterr);
    e = failed(e) ? e : check_record(r, ledger_id, offered, after.seal, reterr);
    verify_trust_done(&before);
    verify_trust_done(&after);
    arena_done(&a);
    return e;
}

/* Takes the next word off the front of a line. */
static struct bytes next_word(struct bytes *line)
{
    const uint8_t *end = line->size == 0 ? NULL : memchr(line->data, ' ', line->size);
    const size_t size = end == NULL ? line->size : (size_t)(end - line->data);
    const size_t taken = size + (end != NULL);
    const struct bytes word = bytes_of(line->data, size);
    *line = bytes_of(line->data + taken, line->size - taken);
    return word;
}

bool verify_trust_list_authority(struct bytes *rest, struct verify_authority *ret)
{
    const uint8_t *end = NULL;
    while (rest->size > 0 && (end = memchr(rest->data, '\n', rest->size)) != NULL) {
        struct bytes line = bytes_of(rest->data, (size_t)(end - rest->data));
        *rest = bytes_of(end + 1, rest->size - line.size - 1);
        if (bytes_equal(next_word(&line), bytes_text("#")) &&
            bytes_equal(next_word(&line), bytes_text("authority"))) {
            ret->institution = next_word(&line);
            if (!failed(hex_decode(line, ret->hash, sizeof ret->hash))) {
                return true;
            }
        }
    }
    return false;
}
