#include "apps/common/people/row_copy.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/text/csv.h"

enum { PERCENT_SHIFT = 2, NUMBER_TEXT_SIZE = 64 };

/* A workbook stores 20% as 0.2, in binary floating point of which 15 digits count. */
static void put_percentage(struct bytes stored, struct buf *out)
{
    char text[NUMBER_TEXT_SIZE];
    snprintf(text, sizeof text, "%.*s", (int)stored.size, (const char *)stored.data);
    buf_printf(out, "%.15g%%", strtod(text, NULL) * 100);
}

void row_copy(const struct list *l, const struct row *row, uint32_t date_column,
              enum meter_dates order, struct buf *out)
{
    char day[CIVIL_DATE_TEXT_MAX];
    for (uint32_t i = 0; i < row->count || i < l->header.count; i++) {
        buf_put_text(out, i == 0 ? "" : ";");
        if (list_text(row, i).size == 0) {
            continue;
        }
        const struct cell *cell = &row->cells[i];
        const bool is_date = i == date_column || (cell->format != NULL && cell->format->time);
        if (is_date && list_date(l, cell, order, day)) {
            buf_put_text(out, day);
        } else if (cell->format != NULL && cell->format->shift == PERCENT_SHIFT) {
            put_percentage(cell->text, out);
        } else {
            csv_put_quoted(cell->text, out);
        }
    }
    buf_put_text(out, "\r\n");
}

void row_copy_heading(const struct list *l, struct buf *out)
{
    const struct list_notation unknown = {0};
    buf_put_text(out, "\xef\xbb\xbf");
    for (size_t i = 0; i < l->title_count; i++) {
        row_copy(l, &l->titles[i], NO_COLUMN, unknown.dates, out);
    }
    row_copy(l, &l->header, NO_COLUMN, unknown.dates, out);
}
