#include "apps/formats/text/xlsx.h"

#include <assert.h>
#include <zip.h>

#include "apps/formats/text/markup.h"
#include "base/require.h"
#include "base/utf8.h"
#include "input/plain_text.h"

#define XML "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n"
#define SCHEMAS "http://schemas.openxmlformats.org/"
#define MAIN SCHEMAS "spreadsheetml/2006/main"
#define RELATION SCHEMAS "officeDocument/2006/relationships"
#define RELATIONS XML "<Relationships xmlns=\"" SCHEMAS "package/2006/relationships\">"
#define TYPE "application/vnd.openxmlformats-officedocument.spreadsheetml."

enum {
    DAY_OF_1970 = 25569,         /* as spreadsheets count */
    STYLE_HEADING = SHEET_TYPES, /* the other styles have the numbers of the types */
    WIDTH_MIN = 11,
    WIDTH_MAX = 48,
    PART_MAX = 1 << 30,
    DOS_FIRST_DAY = 0x21,
};

/* The program that opens it puts its own signs for the point and the groups; 14 is its date. */
static const char STYLES[] =
    XML "<styleSheet xmlns=\"" MAIN "\"><numFmts count=\"3\">"
        "<numFmt numFmtId=\"164\" formatCode=\"#,##0.000\"/>"
        "<numFmt numFmtId=\"165\" formatCode=\"0.00000\"/>"
        "<numFmt numFmtId=\"166\" formatCode=\"0.0###%\"/></numFmts>"
        "<fonts count=\"2\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font>"
        "<font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>"
        "<fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill>"
        "<fill><patternFill patternType=\"gray125\"/></fill></fills>"
        "<borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>"
        "<cellStyleXfs count=\"1\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/>"
        "</cellStyleXfs><cellXfs count=\"10\">";
static const int FORMATS[SHEET_TYPES + 1] = {
    [SHEET_COUNT] = 1,   [SHEET_DATE] = 14,  [SHEET_EUR] = 4,        [SHEET_KWH] = 164,
    [SHEET_PRICE] = 165, [SHEET_RATE] = 166, [SHEET_QUANTITY] = 164, [SHEET_UNIT_PRICE] = 165};
static_assert(SHEET_TYPES + 1 == 10, "the count of cellXfs");

static void put_styles(struct buf *out)
{
    buf_put_text(out, STYLES);
    for (int i = 0; i <= STYLE_HEADING; i++) {
        buf_printf(out,
                   "<xf numFmtId=\"%d\" fontId=\"%d\" fillId=\"0\" borderId=\"0\" xfId=\"0\" "
                   "applyNumberFormat=\"1\" applyFont=\"1\"/>",
                   FORMATS[i], i == STYLE_HEADING);
    }
    buf_put_text(out, "</cellXfs><cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" "
                      "builtinId=\"0\"/></cellStyles></styleSheet>");
}

/* ---- a sheet ---- */

/* _x000D_ would be read as a character (ECMA-376 part 1, 22.9.2.19), so its sign is spelled so. */
static void put_text(const struct markup *k, const char *given)
{
    const char *text = plain_text(k->locale.arena, given);
    buf_put_text(k->out, " t=\"inlineStr\"><is><t xml:space=\"preserve\">");
    for (const char *sign; (sign = strstr(text, "_x")) != NULL; text = sign + 1) {
        const bool escape = strspn(sign + 2, "0123456789abcdefABCDEF") == 4 && sign[6] == '_';
        PUT(k, escape ? "@_x005F_" : "@_",
            arena_text(k->locale.arena, bytes_of(text, (size_t)(sign - text))));
    }
    PUT(k, "@</t></is></c>", text);
}

static void put_row(const struct markup *k, const struct sheet *s, const struct sheet_row *row,
                    size_t line)
{
    buf_printf(k->out, "<row r=\"%zu\">", line);
    for (size_t i = 0; i < s->column_count; i++) {
        const struct sheet_cell *cell = &row->cells[i];
        const enum sheet_type type = s->columns[i].type;
        if (cell->number != FIGURE_UNKNOWN) {
            const int64_t number = cell->number + (type == SHEET_DATE ? DAY_OF_1970 : 0);
            buf_printf(k->out, "<c r=\"%c%zu\" s=\"%d\"><v>%s</v></c>", (int)('A' + i), line,
                       (int)type, locale_digits(k->locale.arena, number, sheet_decimals(type), 0));
        } else if (cell->text[0] != '\0') {
            buf_printf(k->out, "<c r=\"%c%zu\"", (int)('A' + i), line);
            put_text(k, cell->text);
        }
    }
    buf_put_text(k->out, "</row>\n");
}

static size_t width_of(const struct locale *locale, const struct sheet *s, size_t column)
{
    const size_t filter = 2; /* room for its button */
    size_t width = utf8_count(bytes_text(sheet_heading(locale, &s->columns[column]))) + filter;
    for (const struct sheet_row *row = s->first; row != NULL; row = row->next) {
        const size_t size = strlen(row->cells[column].text);
        if (size > width) {
            width = size;
        }
    }
    return width < WIDTH_MIN ? WIDTH_MIN : width > WIDTH_MAX ? WIDTH_MAX : width;
}

static void put_sheet(const struct markup *k, const struct sheet *s)
{
    size_t line = 1;
    require(s->column_count <= 'Z' - 'A' + 1);
    buf_put_text(k->out, XML "<worksheet xmlns=\"" MAIN "\"><sheetViews><sheetView "
                             "workbookViewId=\"0\"><pane ySplit=\"1\" topLeftCell=\"A2\" "
                             "activePane=\"bottomLeft\" state=\"frozen\"/></sheetView>"
                             "</sheetViews><cols>");
    for (size_t i = 0; i < s->column_count; i++) {
        buf_printf(k->out, "<col min=\"%zu\" max=\"%zu\" width=\"%zu\" customWidth=\"1\"/>", i + 1,
                   i + 1, width_of(&k->locale, s, i) + 2);
    }
    buf_put_text(k->out, "</cols><sheetData>\n<row r=\"1\">");
    for (size_t i = 0; i < s->column_count; i++) {
        buf_printf(k->out, "<c r=\"%c1\" s=\"%d\"", (int)('A' + i), STYLE_HEADING);
        put_text(k, sheet_heading(&k->locale, &s->columns[i]));
    }
    buf_put_text(k->out, "</row>\n");
    for (const struct sheet_row *row = s->first; row != NULL; row = row->next) {
        put_row(k, s, row, ++line);
    }
    buf_printf(k->out, "</sheetData><autoFilter ref=\"A1:%c%zu\"/></worksheet>",
               (int)('A' + s->column_count - 1), line);
}

/* ---- what holds the sheets together ---- */

static void put_types(struct buf *out, size_t count)
{
    buf_put_text(out, XML
                 "<Types xmlns=\"" SCHEMAS "package/2006/content-types\">"
                 "<Default Extension=\"rels\" ContentType=\"application/"
                 "vnd.openxmlformats-package.relationships+xml\"/>"
                 "<Default Extension=\"xml\" ContentType=\"application/xml\"/>"
                 "<Override PartName=\"/xl/workbook.xml\" ContentType=\"" TYPE "sheet.main+xml\"/>"
                 "<Override PartName=\"/xl/styles.xml\" ContentType=\"" TYPE "styles+xml\"/>");
    for (size_t i = 1; i <= count; i++) {
        buf_printf(out,
                   "<Override PartName=\"/xl/worksheets/sheet%zu.xml\" ContentType=\"" TYPE
                   "worksheet+xml\"/>",
                   i);
    }
    buf_put_text(out, "</Types>");
}

static void put_workbook(const struct markup *k, const struct sheet *sheets, size_t count)
{
    buf_put_text(k->out, XML "<workbook xmlns=\"" MAIN "\" xmlns:r=\"" RELATION "\">"
                             "<bookViews><workbookView/></bookViews><sheets>");
    for (size_t i = 0; i < count; i++) {
        PUT(k, "<sheet name=\"@\"", locale_word(&k->locale, sheets[i].name));
        buf_printf(k->out, " sheetId=\"%zu\" r:id=\"rId%zu\"/>", i + 1, i + 1);
    }
    buf_put_text(k->out, "</sheets></workbook>");
}

static void put_relations(struct buf *out, size_t count)
{
    buf_put_text(out, RELATIONS);
    for (size_t i = 1; i <= count; i++) {
        buf_printf(out,
                   "<Relationship Id=\"rId%zu\" Type=\"" RELATION
                   "/worksheet\" Target=\"worksheets/sheet%zu.xml\"/>",
                   i, i);
    }
    buf_printf(out,
               "<Relationship Id=\"rId%zu\" Type=\"" RELATION
               "/styles\" Target=\"styles.xml\"/></Relationships>",
               count + 1);
}

/* ---- the archive ---- */

/* What the markup has so far becomes a file of the archive, which reads it when it is closed. */
static bool add_part(zip_t *zip, const struct markup *k, const char *name)
{
    if (k->out->overflow) {
        return false;
    }
    const struct bytes kept = arena_copy(k->locale.arena, buf_bytes(k->out));
    zip_source_t *source = zip_source_buffer(zip, kept.data, kept.size, 0);
    const zip_int64_t index = source == NULL ? -1 : zip_file_add(zip, name, source, 0);
    buf_clear(k->out);
    if (index < 0) {
        zip_source_free(source);
        return false;
    }
    return zip_file_set_dostime(zip, (zip_uint64_t)index, 0, DOS_FIRST_DAY, 0) == 0 &&
           zip_set_file_compression(zip, (zip_uint64_t)index, ZIP_CM_DEFLATE, 6) == 0;
}

static bool add_parts(zip_t *zip, const struct locale *locale, const struct sheet *sheets,
                      size_t count)
{
    struct buf part;
    const struct markup k = {*locale, &part};
    buf_init(&part, PART_MAX);
    put_types(&part, count);
    bool good = add_part(zip, &k, "[Content_Types].xml");
    buf_put_text(&part, RELATIONS "<Relationship Id=\"rId1\" Type=\"" RELATION
                                  "/officeDocument\" Target=\"xl/workbook.xml\"/></Relationships>");
    good = good && add_part(zip, &k, "_rels/.rels");
    put_workbook(&k, sheets, count);
    good = good && add_part(zip, &k, "xl/workbook.xml");
    put_relations(&part, count);
    good = good && add_part(zip, &k, "xl/_rels/workbook.xml.rels");
    put_styles(&part);
    good = good && add_part(zip, &k, "xl/styles.xml");
    for (size_t i = 0; good && i < count; i++) {
        put_sheet(&k, &sheets[i]);
        good = add_part(zip, &k, arena_printf(locale->arena, "xl/worksheets/sheet%zu.xml", i + 1));
    }
    buf_done(&part);
    return good;
}

static bool copy_out(zip_source_t *file, struct buf *out)
{
    uint8_t piece[16384];
    zip_int64_t size;
    if (zip_source_open(file) < 0) {
        return false;
    }
    while ((size = zip_source_read(file, piece, sizeof piece)) > 0) {
        buf_put(out, piece, (size_t)size);
    }
    return zip_source_close(file) == 0 && size == 0;
}

err xlsx_put(const struct locale *locale, const struct sheet *sheets, size_t count, struct buf *out,
             struct errtext *reterr)
{
    zip_source_t *file = zip_source_buffer_create(NULL, 0, 0, NULL);
    zip_t *zip = file == NULL ? NULL : zip_open_from_source(file, ZIP_TRUNCATE, NULL);
    err e = err_ok();
    if (zip == NULL) {
        zip_source_free(file);
        return err_fail(reterr, ERR_IO, "no workbook can be begun");
    }
    zip_source_keep(file); /* beyond the archive's end */
    if (!add_parts(zip, locale, sheets, count) || zip_close(zip) < 0) {
        e = err_fail(reterr, ERR_IO, "the workbook cannot be made: %s", zip_strerror(zip));
        zip_discard(zip);
    } else if (!copy_out(file, out)) {
        e = err_fail(reterr, ERR_IO, "the workbook cannot be read back");
    } else if (out->overflow) {
        e = err_fail(reterr, ERR_LIMIT, "the workbook is larger than %zu bytes", out->size_max);
    }
    zip_source_free(file);
    return e;
}
