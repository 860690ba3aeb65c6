#include "input/csv_cell.h"

#include <ctype.h>
#include <string.h>

#include "input/plain_text.h"

/* Apostrophes of the text's own are skipped, so that a reader can tell them from the added one. */
static bool needs_apostrophe(struct bytes text)
{
    size_t at = 0;
    while (at < text.size && (text.data[at] == '\'' || isspace(text.data[at]))) {
        at++;
    }
    return at < text.size && text.data[at] != '\0' && strchr("=+-@", text.data[at]) != NULL;
}

static void put_content(struct bytes text, struct buf *out)
{
    buf_put_text(out, needs_apostrophe(text) ? "'" : "");
    for (size_t i = 0; i < text.size; i++) {
        buf_put_text(out, text.data[i] == '"' ? "\"" : "");
        buf_put_u8(out, text.data[i]);
    }
}

void csv_put_quoted(struct bytes text, struct buf *out)
{
    buf_put_u8(out, '"');
    put_content(text, out);
    buf_put_u8(out, '"');
}

void csv_put_text(struct arena *a, const char *given, struct buf *out)
{
    const char *text = plain_text(a, given);
    if (strpbrk(text, "\",;\n") != NULL) {
        csv_put_quoted(bytes_text(text), out);
    } else {
        put_content(bytes_text(text), out);
    }
}

struct bytes csv_original_text(struct bytes cell)
{
    if (needs_apostrophe(cell) && cell.data[0] == '\'') {
        return bytes_of(cell.data + 1, cell.size - 1);
    }
    return cell;
}
