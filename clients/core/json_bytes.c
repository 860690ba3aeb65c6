/* Bytes as JSON, also for files that clients write. */
#include <stdlib.h>

#include "base/hex.h"
#include "base/mem.h"
#include "cli/common/show.h"

json_t *show_text(struct bytes text)
{
    json_t *value =
        text.size == 0 ? json_string("") : json_stringn((const char *)text.data, text.size);
    return value == NULL ? json_string("") : value;
}

json_t *show_hex(struct bytes bytes)
{
    char *text = mem_new(1, bytes.size * 2 + 1);
    hex_encode(bytes, text);
    json_t *value = json_string(text);
    free(text);
    return value;
}
