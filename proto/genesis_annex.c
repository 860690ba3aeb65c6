#include "proto/genesis_annex.h"

/* No contract begins with this byte, and every contract sorts after it. */
#define ANNEX "\001"
#define ANNEX_POLICY ANNEX "policy " /* then the contract's index in two digits, and the text */
#define ANNEX_STRICT ANNEX "strict_reads"

enum { ANNEX_LEVEL = 3, POLICY_HEADER_SIZE = sizeof(ANNEX_POLICY) - 1 + 2 };

uint32_t genesis_annex_count(const struct genesis *g)
{
    uint32_t count = g->strict_reads;
    for (uint32_t i = 0; i < GENESIS_CONTRACTS_MAX; i++) {
        count += g->policies[i].size > 0;
    }
    return count;
}

void genesis_contracts_encode(const struct genesis *g, struct buf *buf)
{
    buf_put_u32(buf, genesis_annex_count(g) + g->contract_count);
    for (uint32_t i = 0; i < GENESIS_CONTRACTS_MAX; i++) {
        if (g->policies[i].size > 0) {
            buf_put_u32(buf, (uint32_t)(POLICY_HEADER_SIZE + g->policies[i].size));
            buf_printf(buf, ANNEX_POLICY "%02u", i);
            buf_put_bytes(buf, g->policies[i]);
        }
    }
    if (g->strict_reads) {
        buf_put_sized(buf, bytes_text(ANNEX_STRICT));
    }
    for (uint32_t i = 0; i < g->contract_count; i++) {
        buf_put_sized(buf, g->contracts[i]);
    }
}

static bool annex_extract(struct genesis *g, struct bytes annex)
{
    if (bytes_equal(annex, bytes_text(ANNEX_STRICT))) {
        g->strict_reads = true;
        return true;
    }
    if (!bytes_has_prefix(annex, bytes_text(ANNEX_POLICY)) || annex.size <= POLICY_HEADER_SIZE) {
        return false;
    }
    const uint32_t tens = (uint8_t)(annex.data[POLICY_HEADER_SIZE - 2] - '0');
    const uint32_t ones = (uint8_t)(annex.data[POLICY_HEADER_SIZE - 1] - '0');
    const uint32_t index = (10 * tens) + ones;
    if (ones > 9 || index >= g->contract_count || g->policies[index].size > 0) {
        return false;
    }
    g->policies[index] = bytes_of(annex.data + POLICY_HEADER_SIZE, annex.size - POLICY_HEADER_SIZE);
    return true;
}

err genesis_annexes_extract(struct genesis *g, struct errtext *reterr)
{
    const struct bytes *annexes = g->contracts;
    uint32_t count = 0;
    while (g->level >= ANNEX_LEVEL && g->contract_count > 0 &&
           bytes_has_prefix(g->contracts[0], bytes_text(ANNEX))) {
        g->contracts++;
        g->contract_count--;
        count++;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!annex_extract(g, annexes[i])) {
            return err_fail(reterr, ERR_INVALID, "contracts[%u]: unknown or malformed annex", i);
        }
    }
    return err_ok();
}
