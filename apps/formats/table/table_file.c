#include "apps/formats/table/table_file.h"

#include "apps/formats/table/workbook.h"

enum { BEGIN_BYTES = 4096 };

/* The separator that occurs in the most lines, outside quotes. A tie goes to the one that is less
 * likely within a cell. */
static char most_often(struct bytes begin)
{
    static const char SIGNS[] = "\t;,|";
    size_t most = 0;
    char best = ';';
    for (const char *sign = SIGNS; *sign != '\0'; sign++) {
        size_t lines = 0;
        bool seen = false;
        bool quoted = false;
        for (size_t i = 0; i < begin.size; i++) {
            const char c = (char)begin.data[i];
            quoted ^= c == '"';
            if (!quoted) {
                lines += c == *sign && !seen;
                seen = c == *sign || (seen && c != '\n' && c != '\r');
            }
        }
        if (lines > most) {
            most = lines;
            best = *sign;
        }
    }
    return best;
}

static bool note_any_row(void *ctx, const struct row *row)
{
    *(bool *)ctx = true;
    return false;
}

static void report_further_sheets(struct workbook *w, struct findings *f)
{
    struct findings quiet = {0};
    for (size_t i = 1; i < workbook_sheets(w); i++) {
        const struct table t = workbook_sheet(w, i);
        bool has_rows = false;
        table_each(&t, &quiet, note_any_row, &has_rows);
        if (has_rows) {
            find_warning(f, &(struct place){.file = t.source->name, .sheet = t.sheet},
                         bytes_of(NULL, 0), "this sheet is skipped; only the first one is read");
        }
    }
    findings_done(&quiet);
}

void file_rows(const char *path, bool stored, struct table *t, struct findings *f,
               table_on_row *on_row, void *ctx)
{
    struct source s;
    struct errtext why;
    uint8_t begin[BEGIN_BYTES];
    if (failed(source_open(path, &s, &why))) {
        find_fault(f, NULL, bytes_of(NULL, 0), "%s", why.text);
        return;
    }
    struct workbook *w = NULL;
    if (workbook_known(&s)) {
        w = workbook_open(&s, f);
        if (w != NULL) {
            *t = workbook_sheet(w, 0);
            table_each(t, f, on_row, ctx);
            report_further_sheets(w, f);
        }
    } else if (stored ? source_decode_stored(&s, f) : source_decode(&s, f)) {
        size_t size = source_bytes(&s, begin, sizeof begin);
        *t = (struct table){.source = &s, .separator = most_often(bytes_of(begin, size))};
        table_each(t, f, on_row, ctx);
    }
    workbook_free(w);
    source_close(&s);
}
