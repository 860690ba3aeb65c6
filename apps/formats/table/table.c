/* Separated text: RFC 4180 as spreadsheets and people bend it. A cell may stand in quotes, also as
 * ="..."; a quote inside of a cell is a character like others; lines end in LF, CR or both. */
#include "apps/formats/table/table.h"

#include <stdlib.h>

#include "apps/formats/table/workbook.h"
#include "base/mem.h"
#include "base/require.h"

enum { FILL_BYTES = 256 << 10, ROW_BYTES_MAX = 8 << 20 }; /* a row of 16,384 long cells */

struct reader {
    const struct table *table;
    uint8_t *data; /* owned */
    size_t size, at, room;
    bool over;          /* nothing more comes */
    struct cell *cells; /* owned */
    size_t count;
    uint64_t line;
};

/* ---- bytes ---- */

/* More text behind what is there; false: there is none. */
static bool fill(struct reader *r)
{
    if (r->at > 0) {
        memmove(r->data, r->data + r->at, r->size - r->at);
        r->size -= r->at;
        r->at = 0;
    }
    if (r->room - r->size < FILL_BYTES) {
        r->room = r->room == 0 ? 2 * FILL_BYTES : 2 * r->room;
        r->data = mem_resize(r->data, r->room, 1);
    }
    size_t got = source_bytes(r->table->source, r->data + r->size, r->room - r->size);
    r->size += got;
    r->over = got == 0;
    return got > 0;
}

/* ---- cells ---- */

static bool blank(struct bytes text, size_t at, size_t *size)
{
    uint8_t c = text.data[at];
    bool wide = c == 0xc2 && at + 1 < text.size && text.data[at + 1] == 0xa0;
    *size = wide ? 2 : 1;
    return wide || c == ' ' || c == '\t';
}

/* Without blanks of any width around it. */
static struct bytes trim(struct bytes text)
{
    size_t size;
    while (text.size > 0 && blank(text, 0, &size)) {
        text = bytes_of(text.data + size, text.size - size);
    }
    while (text.size > 0) {
        size_t last = text.size - 1;
        bool wide = last > 0 && text.data[last] == 0xa0 && text.data[last - 1] == 0xc2;
        if (!wide && !blank(text, last, &size)) {
            break;
        }
        text.size -= wide ? 2 : 1;
    }
    return text;
}

struct bytes table_formula_text(struct bytes text)
{
    bool formula = text.size >= 3 && text.data[0] == '=' && text.data[1] == '"' &&
                   text.data[text.size - 1] == '"';
    return formula ? bytes_of(text.data + 2, text.size - 3) : text;
}

/* A quoted cell's text without its quotes; doubled ones inside become one. */
static struct bytes unquote(uint8_t *data, size_t size)
{
    size_t to = 0;
    for (size_t i = 0; i < size; i++) {
        data[to++] = data[i];
        i += data[i] == '"' && i + 1 < size && data[i + 1] == '"';
    }
    return bytes_of(data, to);
}

/* Ends of a row: 0 none here, 1 or 2 octets. */
static size_t line_end(const struct reader *r, size_t at)
{
    if (r->data[at] == '\n') {
        return 1;
    }
    return r->data[at] != '\r' ? 0 : at + 1 < r->size && r->data[at + 1] == '\n' ? 2 : 1;
}

enum row_end { ROW_DONE, ROW_MORE, ROW_LONG, ROW_OPEN, ROW_WIDE };

/* Splits the row at r->at into cells. MORE: its end is not there yet, and nothing was changed. */
static enum row_end split(struct reader *r, size_t *ret_next, uint64_t *ret_lines)
{
    size_t at = r->at;
    r->count = 0;
    *ret_lines = 1;
    for (;;) {
        size_t begin = at;
        while (at < r->size && (r->data[at] == ' ' || r->data[at] == '=')) {
            at++;
        }
        bool quoted = at < r->size && r->data[at] == '"';
        size_t from = quoted ? ++at : (at = begin);
        size_t end = 0;
        for (; quoted && end == 0 && at < r->size; at++) {
            if (r->data[at] == '"' && at + 1 < r->size && r->data[at + 1] == '"') {
                at++;
            } else if (r->data[at] == '"' && (at + 1 < r->size || r->over)) {
                end = at + 1; /* behind the quote, so that it is never 0 */
            } else {
                *ret_lines += r->data[at] == '\n';
            }
        }
        while (at < r->size && r->data[at] != (uint8_t)r->table->separator &&
               line_end(r, at) == 0) {
            at++;
        }
        bool closes = at + 1 < r->size && line_end(r, at) > 0; /* CR may be half of an end */
        if (at == r->size || (!closes && line_end(r, at) > 0)) {
            if (!r->over) {
                return r->size - r->at > ROW_BYTES_MAX ? ROW_LONG : ROW_MORE;
            }
            if (quoted && end == 0) {
                return ROW_OPEN;
            }
        }
        if (r->count == TABLE_CELLS_MAX) {
            return ROW_WIDE;
        }
        size_t until = end > 0 ? end - 1 : at;
        r->cells[r->count++] = (struct cell){
            .text = bytes_of(r->data + from, until - from),
            .column = (uint32_t)(begin - r->at) + 1,
            .number = quoted, /* for a moment: to be unquoted when the row is whole */
        };
        if (at == r->size || r->data[at] != (uint8_t)r->table->separator) {
            *ret_next = at + (at == r->size ? 0 : line_end(r, at));
            return ROW_DONE;
        }
        at++;
    }
}

/* Finishes the cells; whether any has something. */
static bool finish(struct reader *r)
{
    bool any = false;
    for (size_t i = 0; i < r->count; i++) {
        struct cell *c = &r->cells[i];
        if (c->number) {
            c->text = unquote(r->data + (c->text.data - r->data), c->text.size);
            c->number = false;
        }
        size_t before = c->text.size;
        const uint8_t *begin = c->text.data;
        c->text = table_formula_text(trim(c->text));
        c->column += before == 0 ? 0 : (uint32_t)(c->text.data - begin);
        any = any || c->text.size > 0;
    }
    return any;
}

/* "sep=;" tells spreadsheets the separator. */
static bool tells_separator(const struct reader *r)
{
    return r->line == 1 && r->count > 0 && bytes_has_prefix(r->cells[0].text, bytes_text("sep=")) &&
           r->cells[0].text.size <= 5;
}

static void tell(const struct reader *r, enum row_end end, struct findings *f)
{
    struct place at = {.file = r->table->source->name, .line = r->line + 1};
    struct bytes none = {NULL, 0};
    find_fault(f, &at, none,
               end == ROW_OPEN   ? "a quote begins in this line and never ends"
               : end == ROW_WIDE ? "more than 16,384 columns"
                                 : "a line of more than 8 MiB: is this a table?");
}

void table_each(const struct table *t, struct findings *f, table_on_row *on_row, void *ctx)
{
    struct reader r = {.table = t};
    bool wanted = true;
    if (t->sheet != NULL) {
        workbook_each(t, f, on_row, ctx);
        return;
    }
    require(t->separator != '\0');
    r.cells = mem_resize(NULL, TABLE_CELLS_MAX, sizeof *r.cells);
    source_rewind(t->source);
    while (wanted && (r.at < r.size || fill(&r))) {
        size_t next;
        uint64_t lines;
        enum row_end end = split(&r, &next, &lines);
        if (end == ROW_MORE) {
            (void)fill(&r);
            continue;
        }
        if (end != ROW_DONE) {
            tell(&r, end, f);
            break;
        }
        r.line++;
        bool any = finish(&r);
        if (any && !tells_separator(&r)) {
            struct row row = {.cells = r.cells, .count = r.count, .line = r.line};
            wanted = on_row(ctx, &row);
        }
        r.line += lines - 1;
        r.at = next;
    }
    free(r.data);
    free(r.cells);
}
