/* Targets: workbook_open, workbook_each. What begins like an archive is one; else the first octet
 * says which part of a small workbook the others are. */
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zip.h>

#include "apps/formats/table/workbook.h"
#include "base/require.h"
#include "base/utf8.h"

#define TYPE "http://schemas.openxmlformats.org/officeDocument/2006/relationships/"

static const struct {
    const char *name, *text;
} PARTS[] = {
    {"xl/sheet.xml", "<worksheet/>"},
    {"xl/shared.xml", "<sst><si><t>a</t></si><si><t>b</t></si></sst>"},
    {"xl/workbook.xml", "<workbook><sheets><sheet name=\"A\" id=\"s\"/></sheets></workbook>"},
    {"xl/_rels/workbook.xml.rels",
     "<Relationships><Relationship Id=\"s\" Type=\"" TYPE "worksheet\" Target=\"sheet.xml\"/>"
     "<Relationship Id=\"t\" Type=\"" TYPE "sharedStrings\" Target=\"shared.xml\"/>"
     "<Relationship Id=\"u\" Type=\"" TYPE "styles\" Target=\"styles.xml\"/></Relationships>"},
    {"xl/styles.xml", "<styleSheet><cellXfs><xf/><xf numFmtId=\"9\"/></cellXfs></styleSheet>"},
};
enum { PART_COUNT = sizeof PARTS / sizeof *PARTS };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void write_all(int fd, const void *data, size_t size)
{
    require(write(fd, data, size) == (ssize_t)size);
}

static void write_workbook(int fd, size_t chosen, const uint8_t *data, size_t size)
{
    static uint8_t archive[1 << 20];
    zip_error_t error;
    zip_error_init(&error);
    zip_source_t *to = zip_source_buffer_create(NULL, 0, 0, &error);
    zip_source_keep(to);
    zip_t *zip = zip_open_from_source(to, ZIP_TRUNCATE, &error);
    for (size_t i = 0; i < PART_COUNT; i++) {
        const void *text = i == chosen ? (const void *)data : PARTS[i].text;
        zip_source_t *from =
            zip_source_buffer(zip, text, i == chosen ? size : strlen(PARTS[i].text), 0);
        zip_int64_t index = zip_file_add(zip, PARTS[i].name, from, 0);
        require(index >= 0);
        require(zip_set_file_compression(zip, (zip_uint64_t)index, ZIP_CM_STORE, 0) == 0);
    }
    require(zip_close(zip) == 0);
    require(zip_source_open(to) == 0);
    zip_int64_t got;
    while ((got = zip_source_read(to, archive, sizeof archive)) > 0) {
        write_all(fd, archive, (size_t)got);
    }
    zip_source_close(to);
    zip_source_free(to);
    zip_error_fini(&error);
}

static bool check_row(void *ctx, const struct row *row)
{
    (void)ctx;
    bool blank = true;
    require(row->line > 0);
    require(row->count <= TABLE_CELLS_MAX);
    for (size_t i = 0; i < row->count; i++) {
        require(row->cells[i].column == i + 1);
        require(utf8_valid(row->cells[i].text));
        blank = blank && row->cells[i].text.size == 0;
    }
    require(!blank);
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct source s = {.name = "f", .fd = memfd_create("f", MFD_CLOEXEC)};
    struct findings f = {0};
    require(s.fd >= 0);
    if (size < 2 || data[0] == 'P' || data[0] == 0xd0) {
        write_all(s.fd, data, size);
    } else {
        write_workbook(s.fd, data[0] % PART_COUNT, data + 1, size - 1);
    }
    struct workbook *w = workbook_open(&s, &f);
    require((w == NULL) == (f.fault_count > 0));
    for (size_t i = 0; w != NULL && i < workbook_sheets(w); i++) {
        struct table t = workbook_sheet(w, i);
        workbook_each(&t, &f, check_row, NULL);
    }
    workbook_free(w);
    findings_done(&f);
    source_close(&s);
    return 0;
}
