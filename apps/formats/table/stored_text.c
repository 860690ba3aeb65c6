#include "apps/formats/table/stored_text.h"

#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "input/text_encoding.h"

enum { HEAD_BYTES = 4096 };

bool stored_text_has_index(const char *path)
{
    char index[PATH_MAX];
    const char *dot = strrchr(path, '.');
    return dot != NULL && strcmp(dot, ".csv") == 0 &&
           snprintf(index, sizeof index, "%.*s.db", (int)(dot - path), path) < PATH_MAX &&
           access(index, F_OK) == 0;
}

bool stored_text_is_at(const char *path, const char *contract)
{
    char copy[PATH_MAX];
    snprintf(copy, sizeof copy, "%s", path);
    return contract != NULL && strcmp(basename(dirname(copy)), contract) == 0 &&
           (stored_text_has_index(path) || text_encoding_named() == NULL);
}

/* Text of the Latin alphabet in UTF-16 has a zero in every second byte. */
static bool has_zeros_from(FILE *in, size_t first)
{
    uint8_t head[HEAD_BYTES];
    const size_t size = fread(head, 1, sizeof head, in);
    size_t zeros = 0;
    fseek(in, 0, SEEK_SET);
    for (size_t i = first; i < size; i += 2) {
        zeros += head[i] == 0;
    }
    return size >= 4 && zeros > size / 4;
}

const char *stored_text_encoding(FILE *in)
{
    struct text_flaw flaw;
    const char *marked = text_skip_mark(in);
    if (marked != NULL && strcmp(marked, "UTF-8") != 0) {
        return marked;
    }
    if (marked == NULL && has_zeros_from(in, 1)) {
        return "UTF-16LE";
    }
    if (marked == NULL && has_zeros_from(in, 0)) {
        return "UTF-16BE";
    }
    const bool is_utf8 = text_convert(in, "UTF-8", NULL, &flaw);
    (void)text_skip_mark(in);
    return is_utf8 ? "UTF-8" : "windows-1252";
}
