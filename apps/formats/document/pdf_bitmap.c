#include "apps/formats/document/pdf_bitmap.h"

#include <string.h>

const char *bitmap_type(struct bytes file, bool is_embedded)
{
    static const struct {
        const char *signature, *type;
        bool only_embedded;
    } FORMATS[] = {{"\x89PNG", "png", false},
                   {"\xff\xd8", "jpeg", false},
                   {"RIFF", "webp", false},
                   {"GIF8", "gif", true},
                   {"BM", "bmp", true}};
    for (size_t i = 0; i < sizeof FORMATS / sizeof *FORMATS; i++) {
        if (bytes_has_prefix(file, bytes_text(FORMATS[i].signature)) &&
            (is_embedded || !FORMATS[i].only_embedded)) {
            return FORMATS[i].type;
        }
    }
    return NULL;
}

/* The end marker counts only after the headers, because a thumbnail in them has its own. */
static bool jpeg_has_end(struct bytes file)
{
    enum { MARKER = 0xff, START_OF_SCAN = 0xda };
    size_t at = 2;
    while (at + 4 <= file.size && file.data[at] == MARKER && file.data[at + 1] != START_OF_SCAN) {
        const bool is_padding = file.data[at + 1] == MARKER;
        at += is_padding ? 1 : 2 + ((size_t)file.data[at + 2] << 8 | file.data[at + 3]);
    }
    return at < file.size && memmem(file.data + at, file.size - at, "\xff\xd9", 2) != NULL;
}

bool bitmap_is_cut_off(struct bytes file, const char *type)
{
    if (strcmp(type, "png") == 0) {
        return memmem(file.data, file.size, "IEND", 4) == NULL;
    }
    return strcmp(type, "jpeg") == 0 && !jpeg_has_end(file);
}
