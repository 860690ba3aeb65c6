/* Workbooks as several programs write them, made here part by part. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>
#include <zip.h>

#include "apps/energy/meter/meter.h"
#include "apps/formats/table/workbook.h"
#include "tests/unit/findings_print.h"

struct part {
    const char *name, *text;
    size_t size; /* 0: a text with its NUL behind */
};

#define TYPE "http://schemas.openxmlformats.org/officeDocument/2006/relationships/"
#define HEAD "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"

static const struct part ROOT = {"_rels/.rels",
                                 HEAD "<Relationships><Relationship Id=\"rId1\" Type=\"" TYPE
                                      "officeDocument\" "
                                      "Target=\"xl/workbook.xml\"/></Relationships>",
                                 0};
static const struct part BOOK = {
    "xl/workbook.xml",
    HEAD "<workbook xmlns:r=\"x\"><workbookPr/><sheets>"
         "<sheet name=\"Data\" sheetId=\"1\" r:id=\"rId1\"/></sheets></workbook>",
    0};
static const struct part RELATIONS = {
    "xl/_rels/workbook.xml.rels",
    HEAD "<Relationships>"
         "<Relationship Id=\"rId1\" Type=\"" TYPE "worksheet\" Target=\"worksheets/sheet1.xml\"/>"
         "<Relationship Id=\"rId2\" Type=\"" TYPE "sharedStrings\" Target=\"/xl/shared.xml\"/>"
         "</Relationships>",
    0};
static const struct part SHARED = {
    "xl/shared.xml",
    HEAD "<sst><si><t>ts</t></si><si><r><t xml:space=\"preserve\">c01 </t></r><r><rPr/><t>(kWh)</t>"
         "</r><rPh><t>aid</t></rPh></si><si><t>\xc2\xa0 x_x000D_\n </t></si><si/></sst>",
    0};

static void write_zip(char *path, const struct part *parts, size_t count)
{
    snprintf(path, 64, "/tmp/concordat-workbook-XXXXXX");
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    close(fd);
    zip_t *zip = zip_open(path, ZIP_CREATE | ZIP_TRUNCATE, NULL);
    assert_non_null(zip);
    for (size_t i = 0; i < count; i++) {
        size_t size = parts[i].size > 0 ? parts[i].size : strlen(parts[i].text);
        zip_source_t *from = zip_source_buffer(zip, parts[i].text, size, 0);
        assert_true(zip_file_add(zip, parts[i].name, from, ZIP_FL_ENC_UTF_8) >= 0);
    }
    assert_int_equal(zip_close(zip), 0);
}

static void write_plain(char *path, const void *data, size_t size)
{
    snprintf(path, 64, "/tmp/concordat-workbook-XXXXXX");
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, data, size), size);
    close(fd);
}

/* "3: ts|c01#|"; a number has a # behind it. */
static bool print_row(void *ctx, const struct row *row)
{
    struct buf *out = ctx;
    buf_printf(out, "%u:", (unsigned)row->line);
    for (size_t i = 0; i < row->count; i++) {
        assert_int_equal(row->cells[i].column, i + 1);
        buf_put_bytes(out, row->cells[i].text);
        buf_put_text(out, row->cells[i].number ? "#|" : "|");
    }
    buf_put_u8(out, '\n');
    return true;
}

/* All rows of all sheets, then the findings. */
static void print_file(const char *path, struct buf *out)
{
    struct source s;
    struct errtext why;
    struct findings f = {0};
    assert_false(failed(source_open(path, &s, &why)));
    s.name = "f";
    assert_true(workbook_known(&s));
    struct workbook *w = workbook_open(&s, &f);
    for (size_t i = 0; w != NULL && i < workbook_sheets(w); i++) {
        struct table t = workbook_sheet(w, i);
        buf_printf(out, "[%s]%s\n", t.sheet, t.date1904 ? " 1904" : "");
        workbook_each(&t, &f, print_row, out);
    }
    findings_print(&f, "", out);
    buf_put_u8(out, 0);
    findings_done(&f);
    workbook_free(w);
    source_close(&s);
    unlink(path);
}

static void expect_parts(const struct part *parts, size_t count, const char *expected)
{
    char path[64];
    struct buf out;
    buf_init(&out, 1 << 20);
    write_zip(path, parts, count);
    print_file(path, &out);
    assert_string_equal((const char *)out.data, expected);
    buf_done(&out);
}

static void expect_sheet(const char *sheet, size_t size, const char *expected)
{
    const struct part parts[] = {
        ROOT, BOOK, RELATIONS, SHARED, {"xl/worksheets/sheet1.xml", sheet, size}};
    expect_parts(parts, 5, expected);
}

static void expect_told(const struct part *parts, size_t count, const char *words)
{
    char path[64];
    struct buf out;
    buf_init(&out, 1 << 20);
    write_zip(path, parts, count);
    print_file(path, &out);
    if (strstr((const char *)out.data, words) == NULL) {
        fail_msg("'%s' is not in: %s", words, (const char *)out.data);
    }
    buf_done(&out);
}

/* ---- cells ---- */

static void cells_of_every_kind_are_read(void **state)
{
    (void)state;
    expect_sheet(
        HEAD "<worksheet><cols/><sheetData>"
             "<row r=\"1\"><c r=\"A1\" t=\"s\"><v>0</v></c><c r=\"B1\" t=\"s\"><v>1</v></c></row>"
             "<row r=\"2\"><c r=\"A2\" t=\"inlineStr\"><is><r><t>a </t></r><r><t>b</t></r></is></c>"
             "<c r=\"B2\"><v>0.20000000000000001</v></c><c r=\"C2\" t=\"n\"><v>1.5E-2</v></c></row>"
             "<row r=\"3\"><c r=\"A3\" t=\"b\"><v>1</v></c><c r=\"B3\" t=\"b\"><v>0</v></c>"
             "<c r=\"C3\" t=\"e\"><v>#REF!</v></c><c t=\"d\"><v>2025-11-04T09:00</v></c></row>"
             "<row r=\"4\"><c r=\"A4\"><f>B2*4</f><v>0.8</v></c>"
             "<c r=\"B4\" t=\"str\"><f>A1&amp;\"x\"</f><v>tsx</v></c>"
             "<c r=\"C4\" t=\"str\"><f>\"\"</f><v></v></c><c r=\"D4\"><f>B2*5</f><v/></c></row>"
             "<row r=\"5\"><c r=\"A5\" t=\"s\"><v>2</v></c></row>"
             "</sheetData></worksheet>",
        0,
        "[Data]\n"
        "1:ts|c01 (kWh)|\n"
        "2:a b|0.20000000000000001#|1.5E-2#|\n"
        "3:TRUE|FALSE|#REF!|2025-11-04T09:00|\n"
        "4:0.8#|tsx||=B2*5|\n"
        "5:x|\n");
}

static void cells_stand_where_they_say(void **state)
{
    (void)state;
    expect_sheet(HEAD "<worksheet><sheetData>"
                      "<row><c><v>1</v></c><c r=\"C1\"><v>3</v></c><c><v>4</v></c></row>"
                      "<row r=\"4\" spans=\"1:2\"><c r=\"B4\"><v>2</v></c></row>"
                      "<row r=\"5\"><c r=\"A5\" s=\"1\"/><c r=\"B5\" t=\"s\"><v>3</v></c></row>"
                      "<row><c r=\"b6\"><v>6</v></c></row>"
                      "<row><c r=\"A9\"><v>9</v></c></row>"
                      "</sheetData></worksheet>",
                 0, "[Data]\n1:1#||3#|4#|\n4:|2#|\n6:|6#|\n9:9#|\n");
}

static void prefixes_and_utf16_do_not_matter(void **state)
{
    static const char SHEET[] =
        "<x:worksheet xmlns:x=\"u\"><x:sheetData><x:row><x:c t=\"str\"><x:v>"
        "ab</x:v></x:c></x:row></x:sheetData></x:worksheet>";
    char wide[2 * sizeof SHEET] = "\xff\xfe";
    (void)state;
    expect_sheet(SHEET, 0, "[Data]\n1:ab|\n");
    for (size_t i = 0; i < sizeof SHEET - 1; i++) {
        wide[2 + 2 * i] = SHEET[i];
        wide[3 + 2 * i] = '\0';
    }
    expect_sheet(wide, sizeof wide, "[Data]\n1:ab|\n");
}

static void cells_that_cannot_be_are_faults(void **state)
{
    static const struct {
        const char *row, *told;
    } cases[] = {
        {"<row r=\"2\"><c r=\"A2\" t=\"s\"><v>4</v></c></row>",
         "f[Data]!A2: '4': the workbook lacks"},
        {"<row r=\"2\"><c r=\"A2\" t=\"s\"><v>-1</v></c></row>", "'-1': the workbook lacks"},
        {"<row r=\"1048577\"/>", "a row that no sheet has"},
        {"<row r=\"2\"><c r=\"XFE2\"/></row>", "'XFE2': the sheet has a cell that no sheet has"},
        {"<row r=\"7\"><c></row>", "f[Data]!7: the sheet is damaged here"},
        {"<row r=\"7\"></row>", "mismatched tag"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char sheet[256];
        snprintf(sheet, sizeof sheet, "<worksheet><sheetData>%s%s", cases[i].row,
                 i == 5 ? "</x>" : "</sheetData></worksheet>");
        const struct part parts[] = {
            ROOT, BOOK, RELATIONS, SHARED, {"xl/worksheets/sheet1.xml", sheet, 0}};
        expect_told(parts, 5, cases[i].told);
    }
}

/* ---- books ---- */

static void hidden_sheets_and_1904_are_read(void **state)
{
    static const struct part parts[] = {
        {"_rels/.rels",
         "<Relationships><Relationship Id=\"a\" Type=\"" TYPE "officeDocument\" "
         "Target=\"/book/main.xml\"/></Relationships>",
         0},
        {"book/main.xml",
         "<m:workbook xmlns:m=\"u\"><m:workbookPr date1904=\"true\"/><m:sheets>"
         "<m:sheet name=\"\xc3\x9c"
         "bersicht\" state=\"hidden\" id=\"s1\"/>"
         "<m:sheet name=\"Chart\" id=\"s2\"/><m:sheet name=\"B\" "
         "id=\"s3\"/></m:sheets></m:workbook>",
         0},
        {"book/_rels/main.xml.rels",
         "<Relationships><Relationship Id=\"s1\" Type=\"" TYPE
         "worksheet\" Target=\"../Data/A.xml\"/>"
         "<Relationship Id=\"s2\" Type=\"" TYPE "chartsheet\" Target=\"c.xml\"/>"
         "<Relationship Id=\"s3\" Type=\"" TYPE "worksheet\" Target=\"./b.xml\"/></Relationships>",
         0},
        {"data/a.xml", "<worksheet><sheetData><row><c><v>1</v></c></row></sheetData></worksheet>",
         0},
        {"book/b.xml", "<worksheet><sheetData><row><c><v>2</v></c></row></sheetData></worksheet>",
         0},
    };
    (void)state;
    expect_parts(parts, 5,
                 "[\xc3\x9c"
                 "bersicht] 1904\n1:1#|\n[B] 1904\n1:2#|\n");
}

static void expect_date_system(const char *spelling, const char *expected)
{
    char book[256];
    snprintf(book, sizeof book,
             "<workbook><workbookPr date1904=\"%s\"/>"
             "<sheets><sheet name=\"A\" id=\"s\"/></sheets></workbook>",
             spelling);
    const struct part parts[] = {
        ROOT,
        {"xl/workbook.xml", book, 0},
        {"xl/_rels/workbook.xml.rels",
         "<Relationships><Relationship Id=\"s\" Type=\"" TYPE
         "worksheet\" Target=\"a.xml\"/></Relationships>",
         0},
        {"xl/a.xml", "<worksheet><sheetData><row><c><v>1</v></c></row></sheetData></worksheet>", 0},
    };
    expect_parts(parts, 4, expected);
}

static void the_date_system_is_read_in_both_spellings(void **state)
{
    expect_date_system("true", "[A] 1904\n1:1#|\n");
    expect_date_system("1", "[A] 1904\n1:1#|\n");
    expect_date_system("false", "[A]\n1:1#|\n");
    expect_date_system("0", "[A]\n1:1#|\n");
}

static void what_is_no_workbook_is_told(void **state)
{
    static const struct part ods[] = {
        {"mimetype", "application/vnd.oasis.opendocument.spreadsheet", 0},
        {"content.xml", "<x/>", 0},
        {"META-INF/manifest.xml", "<x/>", 0}};
    static const struct part binary[] = {{"_rels/.rels", "<x/>", 0}, {"xl/workbook.bin", "x", 0}};
    static const struct part other[] = {{"november.csv", "ts,c01\n", 0}};
    const struct part lost[] = {ROOT, BOOK, RELATIONS};
    const struct part letter[] = {ROOT, {"xl/workbook.xml", "<document/>", 0}, RELATIONS};
    (void)state;
    expect_told(ods, 3, "f: is an OpenDocument file (.ods); open it in a spreadsheet program and");
    expect_told(binary, 2, "is a binary workbook (.xlsb)");
    expect_told(other, 1, "unpack it and name the files in it");
    expect_told(lost, 3, "xl/shared.xml is missing");
    expect_told(letter, 3, "has no sheet with cells");
}

static void old_and_damaged_files_are_told(void **state)
{
    const struct part parts[] = {
        ROOT, BOOK, RELATIONS, SHARED, {"xl/worksheets/sheet1.xml", "<worksheet/>", 0}};
    char path[64];
    char data[4096];
    struct buf out;
    (void)state;
    buf_init(&out, 1 << 20);
    write_plain(path, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", 8);
    print_file(path, &out);
    assert_non_null(strstr((const char *)out.data, "(.xls) or one with a password"));
    unlink(path);
    buf_clear(&out);
    write_plain(path, "%PDF-1.4\n", 9);
    print_file(path, &out);
    assert_non_null(strstr((const char *)out.data, "is a PDF or a picture"));
    write_zip(path, parts, 5);
    FILE *file = fopen(path, "rb");
    size_t size = fread(data, 1, sizeof data, file);
    fclose(file);
    unlink(path);
    buf_clear(&out);
    write_plain(path, data, size - 100); /* cut off */
    print_file(path, &out);
    assert_non_null(strstr((const char *)out.data, "is a damaged workbook; fetch it again"));
    buf_done(&out);
}

/* 64 MB of blanks in a row of a sheet take 64 KB. */
static void a_sheet_made_to_fill_the_memory_is_refused(void **state)
{
    size_t size = 64 << 20;
    char *text = malloc(size);
    (void)state;
    memset(text, ' ', size);
    memcpy(text, "<worksheet>", 11);
    memcpy(text + size - 12, "</worksheet>", 12);
    const struct part parts[] = {
        ROOT, BOOK, RELATIONS, SHARED, {"xl/worksheets/sheet1.xml", text, size}};
    expect_told(parts, 5, "and would unpack to 671");
    free(text);
}

static bool count_row(void *ctx, const struct row *row)
{
    *(uint64_t *)ctx += row->count;
    return true;
}

/* One cell at the end of each row: 16,384 of them are 2^28 cells, and one more is too many. */
static void a_sheet_of_gaps_is_refused(void **state)
{
    static const char ROW[] = "<row><c r=\"XFD\"><v>1</v></c></row>";
    enum { ROWS = (1 << 28) / TABLE_CELLS_MAX + 1 };
    char path[64];
    struct buf sheet;
    struct source s;
    struct errtext why;
    struct findings f = {0};
    uint64_t cells = 0;
    (void)state;
    buf_init(&sheet, 1 << 20);
    buf_put_text(&sheet, "<worksheet><sheetData>");
    for (size_t i = 0; i < ROWS; i++) {
        buf_put_text(&sheet, ROW);
    }
    buf_put_text(&sheet, "</sheetData></worksheet>");
    const struct part parts[] = {
        ROOT,
        BOOK,
        RELATIONS,
        SHARED,
        {"xl/worksheets/sheet1.xml", (const char *)sheet.data, sheet.size}};
    write_zip(path, parts, 5);
    buf_done(&sheet);
    assert_false(failed(source_open(path, &s, &why)));
    unlink(path);
    struct workbook *w = workbook_open(&s, &f);
    assert_non_null(w);
    struct table t = workbook_sheet(w, 0);
    workbook_each(&t, &f, count_row, &cells);
    assert_int_equal(cells, 1 << 28);
    assert_int_equal(f.fault_count, 1);
    assert_int_equal(f.faults[0].first.line, ROWS);
    findings_done(&f);
    workbook_free(w);
    source_close(&s);
}

static bool stop_at_once(void *ctx, const struct row *row)
{
    (void)row;
    ++*(int *)ctx;
    return false;
}

static void rows_end_when_no_more_are_wanted(void **state)
{
    const struct part parts[] = {
        ROOT,
        BOOK,
        RELATIONS,
        SHARED,
        {"xl/worksheets/sheet1.xml",
         "<worksheet><sheetData><row><c><v>1</v></c></row><row><c><v>1</v></c></row>", 0}};
    char path[64];
    struct source s;
    struct errtext why;
    struct findings f = {0};
    int rows = 0;
    (void)state;
    write_zip(path, parts, 5);
    assert_false(failed(source_open(path, &s, &why)));
    struct workbook *w = workbook_open(&s, &f);
    struct table t = workbook_sheet(w, 0);
    workbook_each(&t, &f, stop_at_once, &rows);
    workbook_each(&t, &f, stop_at_once, &rows); /* again from the first row on */
    assert_int_equal(rows, 2);
    assert_int_equal(f.fault_count, 0);
    workbook_free(w);
    source_close(&s);
    unlink(path);
}

/* A sheet without readings is left out; one that is damaged may have had some. */
static void a_damaged_sheet_is_not_left_out(void **state)
{
    static const char GOOD[] =
        "<worksheet><sheetData><row><c t=\"str\"><v>ts</v></c><c t=\"str\"><v>c01</v></c></row>"
        "<row><c t=\"str\"><v>2025-11-04T09:00:00Z</v></c><c><v>235</v></c></row></sheetData>"
        "</worksheet>";
    static const struct part TWO = {
        "xl/workbook.xml",
        "<workbook><sheets><sheet name=\"A\" id=\"a\"/><sheet name=\"B\" id=\"b\"/></sheets>"
        "</workbook>",
        0};
    static const struct part BOTH = {
        "xl/_rels/workbook.xml.rels",
        "<Relationships><Relationship Id=\"a\" Type=\"" TYPE "worksheet\" Target=\"a.xml\"/>"
        "<Relationship Id=\"b\" Type=\"" TYPE "worksheet\" Target=\"b.xml\"/></Relationships>",
        0};
    static const char *const OTHER[] = {"<worksheet/>", "<worksheet><sheetData><row"};
    const struct meter_options options = {.now_s = 1800000000};
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        const struct part parts[] = {
            ROOT, TWO, BOTH, {"xl/a.xml", GOOD, 0}, {"xl/b.xml", OTHER[i], 0}};
        char path[64];
        const char *files[] = {path};
        struct errtext why;
        struct meter *m;
        write_zip(path, parts, 5);
        assert_false(failed(meter_open(files, 1, &options, &m, &why)));
        assert_int_equal(meter_faults(m), i);
        assert_int_equal(meter_reading_count(m), 1); /* not given with a fault */
        meter_free(m);
        unlink(path);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cells_of_every_kind_are_read),
        cmocka_unit_test(cells_stand_where_they_say),
        cmocka_unit_test(prefixes_and_utf16_do_not_matter),
        cmocka_unit_test(cells_that_cannot_be_are_faults),
        cmocka_unit_test(hidden_sheets_and_1904_are_read),
        cmocka_unit_test(the_date_system_is_read_in_both_spellings),
        cmocka_unit_test(what_is_no_workbook_is_told),
        cmocka_unit_test(old_and_damaged_files_are_told),
        cmocka_unit_test(a_sheet_made_to_fill_the_memory_is_refused),
        cmocka_unit_test(a_sheet_of_gaps_is_refused),
        cmocka_unit_test(a_damaged_sheet_is_not_left_out),
        cmocka_unit_test(rows_end_when_no_more_are_wanted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
