#include "apps/formats/table/row_lookup.h"

#include <string.h>

static bool one_of(const char *folded, const char *headings)
{
    size_t size = strlen(folded);
    while (size > 0 && headings != NULL) {
        if (strncmp(headings, folded, size) == 0 &&
            (headings[size] == '|' || headings[size] == '\0')) {
            return true;
        }
        const char *end = strchr(headings, '|');
        headings = end == NULL ? NULL : end + 1;
    }
    return false;
}

uint32_t row_find(const struct row *row, const char *headings)
{
    char folded[HEADING_MAX];
    for (uint32_t i = 0; i < row->count; i++) {
        if (one_of(words_fold(row->cells[i].text, folded), headings)) {
            return i;
        }
    }
    return NO_COLUMN;
}

struct bytes row_text(const struct row *row, uint32_t column)
{
    return column < row->count ? row->cells[column].text : bytes_of(NULL, 0);
}
