#include "apps/formats/table/sheet.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

/* CELLS_MAX: of a sheet, with the gaps in its rows; one cell at the end of each row of a small file
 * makes 17 billion. */
enum { ROW_BYTES_MAX = 16 << 20, CELLS_MAX = 1 << 28 };

enum kind { KIND_NUMBER, KIND_SHARED, KIND_TEXT, KIND_TRUTH };

struct rows {
    const struct table *table;
    const struct texts *known;
    const struct sheet_reader *reader;
    struct cell *cells; /* owned; TABLE_CELLS_MAX */
    size_t *starts;     /* owned; where a cell's text begins in texts; SIZE_MAX: it is shared */
    size_t count;       /* of cells, from the first column to the last one used */
    struct buf texts;   /* owned; of this row */
    uint64_t line, cell_count; /* cell_count: of all rows so far */
    bool in_row, line_told;

    /* The cell that is being read. */
    bool in_cell;
    enum kind kind;
    const struct number_format *format;
    size_t column; /* from 0 */
    size_t begin;  /* in texts */
    struct bytes shared;
    size_t phonetic;
};

static void fault(struct xml *x, size_t column, struct bytes detail, const char *what)
{
    struct rows *r = x->ctx;
    struct place at = {r->table->source->name, r->table->sheet, r->line, (uint32_t)column};
    find_fault(r->reader->findings, &at, detail, "%s", what);
    xml_stop(x);
}

/* ---- where a cell stands ---- */

/* "AB12": column 28 and row 12; 0 for what is missing. False: no reference. */
static bool parse_reference(const char *text, uint64_t *column, uint64_t *row)
{
    *column = 0;
    *row = 0;
    for (; (*text >= 'A' && *text <= 'Z') || (*text >= 'a' && *text <= 'z'); text++) {
        *column = *column * 26 + (uint64_t)((*text | 0x20) - 'a' + 1);
        if (*column > TABLE_CELLS_MAX) {
            return false;
        }
    }
    for (; *text >= '0' && *text <= '9'; text++) {
        *row = *row * 10 + (uint64_t)(*text - '0');
        if (*row > SHEET_ROWS_MAX) {
            return false;
        }
    }
    return *text == '\0';
}

static void begin_row(struct xml *x, const char *number)
{
    struct rows *r = x->ctx;
    uint64_t column;
    uint64_t line = 0;
    bool good = number == NULL || (parse_reference(number, &column, &line) && column == 0);
    r->in_row = true;
    r->line_told = line > 0;
    r->line = line > 0 ? line : r->line + 1;
    r->count = 0;
    r->column = SIZE_MAX; /* the next one is the first */
    if (!good || r->line > SHEET_ROWS_MAX) {
        fault(x, 0, bytes_text(number == NULL ? "" : number),
              "the sheet has a row that no sheet has; save it again as .xlsx or CSV");
    }
}

static enum kind kind_of(const char *type)
{
    if (type == NULL || strcmp(type, "n") == 0) {
        return KIND_NUMBER;
    }
    return strcmp(type, "s") == 0 ? KIND_SHARED : strcmp(type, "b") == 0 ? KIND_TRUTH : KIND_TEXT;
}

static void begin_cell(struct xml *x, const char *reference, const char *type)
{
    struct rows *r = x->ctx;
    uint64_t column = 0;
    uint64_t line = 0;
    bool good = reference == NULL || parse_reference(reference, &column, &line);
    r->column = column > 0 ? (size_t)column - 1 : r->column + 1;
    if (!good || r->column >= TABLE_CELLS_MAX) {
        fault(x, 0, bytes_text(reference == NULL ? "" : reference),
              "the sheet has a cell that no sheet has; save it again as .xlsx or CSV");
        return;
    }
    if (!r->line_told && line > 0) {
        r->line = line;
        r->line_told = true;
    }
    r->in_cell = true;
    r->kind = kind_of(type);
    r->begin = r->texts.size;
    r->shared = bytes_of("", 0);
    r->phonetic = 0;
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct rows *r = x->ctx;
    if (strcmp(name, "c") == 0 && r->in_row) {
        begin_cell(x, xml_attribute(attributes, "r"), xml_attribute(attributes, "t"));
        r->format = styles_format(r->reader->styles, xml_attribute(attributes, "s"));
    } else if (strcmp(name, "row") == 0) {
        begin_row(x, xml_attribute(attributes, "r"));
    } else if (strcmp(name, "rPh") == 0) {
        r->phonetic++;
    }
}

/* ---- what a cell says ---- */

/* The stored value takes the place of the formula that was read before it. */
static void take_value(struct xml *x, struct bytes text)
{
    struct rows *r = x->ctx;
    if (text.size == 0 && r->kind == KIND_NUMBER) {
        return;
    }
    r->texts.size = r->begin;
    if (r->kind == KIND_SHARED) {
        if (!texts_at(r->known, text, &r->shared)) {
            fault(x, r->column + 1, text,
                  "the workbook lacks the text of this cell; save it again "
                  "as .xlsx or CSV");
        }
    } else if (r->kind == KIND_TRUTH) {
        buf_put_text(&r->texts, text.size == 1 && text.data[0] == '0' ? "FALSE" : "TRUE");
    } else {
        texts_append(&r->texts, text);
    }
}

static void end_cell(struct rows *r)
{
    bool shared = r->shared.size > 0;
    size_t size = shared ? r->shared.size : r->texts.size - r->begin;
    bool formula = !shared && size > 0 && r->texts.data[r->begin] == '=';
    r->in_cell = false;
    if (size == 0) {
        return;
    }
    for (; r->count <= r->column; r->count++) {
        r->cells[r->count] = (struct cell){bytes_of("", 0), (uint32_t)r->count + 1, false, NULL};
        r->starts[r->count] = SIZE_MAX;
    }
    r->cells[r->column].text = bytes_of(shared ? r->shared.data : NULL, size);
    r->cells[r->column].number = r->kind == KIND_NUMBER && !formula;
    r->cells[r->column].format = r->cells[r->column].number ? r->format : NULL;
    r->starts[r->column] = shared ? SIZE_MAX : r->begin;
}

/* Gives the row, now that its texts no longer move. */
static void end_row(struct xml *x)
{
    struct rows *r = x->ctx;
    bool blank = true;
    for (size_t i = 0; i < r->count; i++) {
        struct cell *c = &r->cells[i];
        if (r->starts[i] != SIZE_MAX) {
            c->text = texts_trim(bytes_of(r->texts.data + r->starts[i], c->text.size));
        }
        c->text = table_formula_text(c->text);
        blank = blank && c->text.size == 0;
    }
    struct row row = {r->cells, r->count, r->line};
    r->in_row = false;
    r->cell_count += r->count;
    if (r->cell_count > CELLS_MAX) {
        fault(x, 0, bytes_of("", 0),
              "more cells than any table of readings has; save the columns "
              "with the readings as CSV");
    } else if (r->texts.overflow) {
        fault(x, 0, bytes_of("", 0),
              "the row has more than 16 MB of text, as no table of readings");
    } else if (!blank && !r->reader->on_row(r->reader->ctx, &row)) {
        xml_stop(x);
    }
    buf_clear(&r->texts);
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct rows *r = x->ctx;
    if (r->in_cell) {
        if (strcmp(name, "v") == 0) {
            take_value(x, text);
        } else if (strcmp(name, "t") == 0 && r->phonetic == 0) {
            texts_append(&r->texts, text);
        } else if (strcmp(name, "rPh") == 0 && r->phonetic > 0) {
            r->phonetic--;
        } else if (strcmp(name, "f") == 0 && r->kind == KIND_NUMBER) {
            buf_put_u8(&r->texts, '=');
            buf_put_bytes(&r->texts, text);
        } else if (strcmp(name, "c") == 0) {
            end_cell(r);
        }
    } else if (r->in_row && strcmp(name, "row") == 0) {
        end_row(x);
    }
}

void sheet_each(const struct table *t, struct archive *a, const char *part,
                const struct texts *shared, const struct sheet_reader *reader)
{
    struct errtext why;
    struct rows r = {.table = t, .known = shared, .reader = reader};
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = &r};
    require(reader->on_row != NULL);
    r.cells = mem_new(TABLE_CELLS_MAX, sizeof *r.cells);
    r.starts = mem_new(TABLE_CELLS_MAX, sizeof *r.starts);
    buf_init(&r.texts, ROW_BYTES_MAX);
    if (failed(archive_read(a, part, &x, &why))) {
        struct place at = {t->source->name, t->sheet, r.line, 0};
        find_fault(
            reader->findings, &at, bytes_of("", 0),
            "the sheet is damaged here; fetch the workbook again, or save it as .xlsx or CSV "
            "(%.200s)",
            why.text);
    }
    buf_done(&r.texts);
    free(r.cells);
    free(r.starts);
}
