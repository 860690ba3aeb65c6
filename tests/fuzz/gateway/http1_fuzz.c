/* How the bytes of a request are split into reads never changes what it means or where it ends. */
#include "base/require.h"
#include "tests/unit/gateway/http1_transcript.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct buf whole;
    struct buf split;
    transcribe(bytes_of(data, size), size, &whole);
    transcribe(bytes_of(data, size), 1, &split);
    require(bytes_equal(buf_bytes(&whole), buf_bytes(&split)));
    buf_done(&whole);
    buf_done(&split);
    return 0;
}
