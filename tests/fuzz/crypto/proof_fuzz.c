/* Target: cert_proof_check. The input is tried as a proof, and as the chain within one. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/hex.h"
#include "base/require.h"
#include "crypto/cert_proof.h"

enum { CHAIN_BYTES_MAX = 4096 };

static void check(struct bytes proof)
{
    const struct cert_proof_use use = {"fuzz", 1};
    struct identity holder;
    struct errtext why;
    require(failed(cert_proof_check(proof, bytes_text(""), use, &holder, &why))); /* no CA */
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check(bytes_of(data, size));
    if (size <= CHAIN_BYTES_MAX) {
        char proof[2 * CHAIN_BYTES_MAX];
        base64_encode(bytes_of(data, size), proof);
        memcpy(&proof[base64_length(size)], ".1.AAAA", sizeof ".1.AAAA");
        check(bytes_text(proof));
    }
    return 0;
}
