/* Target: certificate_parse. What it accepts is printed and read again with the same result. */
#include "base/require.h"
#include "verify/certificate.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct certificate first, second;
    struct certificate_entry entry;
    struct errtext why;
    struct arena arena;
    struct buf text;
    arena_init(&arena, 8 << 20);
    buf_init(&text, SIZE_MAX);
    if (!failed(certificate_parse(bytes_of(data, size), &arena, &first, &entry, &why)) &&
        size < CERTIFICATE_BYTES_MAX / 2) {
        certificate_print(&first, &text);
        require(!failed(certificate_parse(buf_bytes(&text), &arena, &second, &entry, &why)));
        require(bytes_equal(first.request, second.request));
        require(entry.seal.size == SHA256_SIZE);
    }
    buf_done(&text);
    arena_done(&arena);
    return 0;
}
