#include "ledger/state/recovery.h"

#include "base/cursor.h"
#include "base/require.h"
#include "crypto/ca_form.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"

#define EPOCH_KEY "epoch" /* of FAMILY_META */
enum { EPOCH_VERSION = 1 };

/* NULL if nothing is wrong with it. */
static const char *ca_problem(const struct ledger *l, const struct recovery *r, size_t index)
{
    const struct recovery_ca *ca = &r->cas[index];
    uint8_t hash[SHA256_SIZE];
    size_t earlier = 0;
    if (!institutions_has(&l->institutions, ca->institution)) {
        return "its institution is not a member";
    }
    if (!ca_form_valid(ca->certificate)) {
        return "it is not a CA certificate";
    }
    sha256(ca->certificate.data, ca->certificate.size, hash);
    const struct ledger_authority *known =
        authority_find(institutions_find(&l->institutions, ca->institution), hash);
    if (known != NULL && known->ended_height != 0) {
        return "it was revoked";
    }
    for (size_t i = 0; i < index; i++) {
        earlier += bytes_equal(r->cas[i].institution, ca->institution);
    }
    return earlier < CA_CERTS_MAX ? NULL : "its institution would have too many";
}

err recovery_cas_check(const struct ledger *l, const struct recovery *r, struct errtext *reterr)
{
    for (size_t i = 0; i < r->ca_count; i++) {
        const char *problem = ca_problem(l, r, i);
        if (problem != NULL) {
            return err_fail(reterr, ERR_INVALID, "CA %zu of the recovery: %s", i + 1, problem);
        }
    }
    return err_ok();
}

void recovery_block(const struct ledger *l, struct bytes document, struct buf *ret)
{
    require(l != NULL);
    struct block block = {
        .is_control = true,
        .height = l->head.height + 1,
        .time_ns = l->head.time_ns + 1, /* no clock: all who do this make the same block */
        .envelopes = &document,
        .envelope_count = 1,
    };
    memcpy(block.previous, l->head.block_hash, sizeof(block.previous));
    block_encode(&block, ret);
}

/* ---- the epoch ---- */

struct ledger_epoch ledger_epoch(const struct ledger *l)
{
    require(l != NULL);
    const struct ledger_epoch first = {.number = 1};
    return l->epoch.number == 0 ? first : l->epoch;
}

err recovery_epoch_read(struct kv *kv, struct ledger_epoch *ret, struct errtext *reterr)
{
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    const err e = kv_get(kv, FAMILY_META, bytes_text(EPOCH_KEY), &value, reterr);
    struct cursor c = cursor_of(buf_bytes(&value));
    const uint8_t version = cursor_u8(&c);
    struct ledger_epoch epoch = {.number = cursor_u32(&c)};
    epoch.height = cursor_u64(&c);
    epoch.size = cursor_u64(&c);
    buf_done(&value);
    if (err_is(e, ERR_NOT_FOUND)) {
        *ret = (struct ledger_epoch){.number = 1};
        return err_ok();
    }
    TRY(e);
    if (!cursor_done(&c) || version != EPOCH_VERSION || epoch.number < 2) {
        return err_fail(reterr, ERR_CORRUPT, "the stored epoch does not decode");
    }
    *ret = epoch;
    return err_ok();
}

err recovery_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    return recovery_epoch_read(l->kv, &l->epoch, reterr);
}

void recovery_begin_epoch(struct ledger *l, uint32_t epoch)
{
    require(l != NULL);
    require(epoch > ledger_epoch(l).number);
    l->epoch = (struct ledger_epoch){
        .number = epoch, .height = l->apply.head.height, .size = l->apply.head.position};
    buf_clear(&l->value);
    buf_put_u8(&l->value, EPOCH_VERSION);
    buf_put_u32(&l->value, l->epoch.number);
    buf_put_u64(&l->value, l->epoch.height);
    buf_put_u64(&l->value, l->epoch.size);
    kv_batch_put(l->batch, l->kv, FAMILY_META, bytes_text(EPOCH_KEY), buf_bytes(&l->value));
}
