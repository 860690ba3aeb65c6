/* Target: any file as a bitmap logo, up to the point where a library decodes it. */
#include <string.h>

#include "apps/formats/document/pdf_bitmap.h"
#include "base/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct bytes file = bytes_of(data, size);
    const char *type = bitmap_type(file, true);
    if (type != NULL && !bitmap_is_cut_off(file, type) && strcmp(type, "jpeg") == 0) {
        require(memmem(data, size, "\xff\xd9", 2) != NULL);
    }
    return 0;
}
