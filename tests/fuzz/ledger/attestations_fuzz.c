/* Target: the attestations file, with a valid checksum. */
#include "base/crc32c.h"
#include "base/require.h"
#include "ledger/trust/attestations.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct attestations all;
    struct errtext why;
    struct buf file;
    struct buf again;
    buf_init(&file, ATTESTATIONS_BYTES_MAX);
    buf_init(&again, ATTESTATIONS_BYTES_MAX);
    buf_put(&file, data, size);
    buf_put_u32(&file, crc32c(0, data, size));
    if (!failed(attestations_decode(buf_bytes(&file), &all, &why))) {
        attestations_encode(&all, &again);
        require(bytes_equal(buf_bytes(&file), buf_bytes(&again)));
        attestations_done(&all);
    }
    buf_done(&again);
    buf_done(&file);
    return 0;
}
