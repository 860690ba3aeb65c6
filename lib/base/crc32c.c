#include "base/crc32c.h"

#include <isa-l/crc.h>

#include "base/require.h"

/* ISA-L neither inverts the checksum nor takes a const pointer. */
uint32_t crc32c(uint32_t crc, const void *data, size_t size)
{
    require(data != NULL || size == 0);
    require(size <= INT32_MAX);
    return ~crc32_iscsi((unsigned char *)(uintptr_t)data, (int)size, ~crc);
}
