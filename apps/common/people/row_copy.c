#include "apps/common/people/row_copy.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "input/csv_cell.h"

enum { PERCENT_SHIFT = 2, NUMBER_TEXT_SIZE = 64 };

/* A workbook stores a date as a count of days. */
enum {
    SHEET_DAY_OF_1970 = 25569,
    SHEET_DAY_OF_1904 = 1462,
    SHEET_DAY_FIRST = 61, /* 1 March 1900; a smaller number is a time of day or a duration */
    SHEET_DAY_LAST = 2000000,
    MINUTES_PER_DAY = 24 * 60,
};

static double number_of(struct bytes stored)
{
    char text[NUMBER_TEXT_SIZE];
    snprintf(text, sizeof text, "%.*s", (int)stored.size, (const char *)stored.data);
    return strtod(text, NULL);
}

/* A workbook stores 20% as 0.2, in binary floating point of which 15 digits count. */
static void put_percentage(struct bytes stored, struct buf *out)
{
    buf_printf(out, "%.15g%%", number_of(stored) * 100);
}

bool row_workbook_date(const struct list *l, const struct cell *cell, char ret[ROW_DATE_TEXT_SIZE])
{
    if (cell->format == NULL || !cell->format->time) {
        return false;
    }
    const double days = number_of(cell->text);
    if (!(days >= (double)SHEET_DAY_FIRST && days <= (double)SHEET_DAY_LAST)) {
        return false;
    }
    const int64_t minutes = llround(days * (double)MINUTES_PER_DAY);
    const int minute = (int)(minutes % MINUTES_PER_DAY);
    const int32_t offset = (l->date1904 ? SHEET_DAY_OF_1904 : 0) - SHEET_DAY_OF_1970;
    const size_t size = civil_day_print((int32_t)(minutes / MINUTES_PER_DAY) + offset, ret);
    if (minute != 0) {
        snprintf(ret + size, ROW_DATE_TEXT_SIZE - size, " %02d:%02d", minute / 60, minute % 60);
    }
    return true;
}

void row_copy(const struct list *l, const struct row *row, uint32_t date_column,
              enum meter_dates order, struct buf *out)
{
    char day[ROW_DATE_TEXT_SIZE];
    for (uint32_t i = 0; i < row->count || i < l->header.count; i++) {
        buf_put_text(out, i == 0 ? "" : ";");
        if (list_text(row, i).size == 0) {
            continue;
        }
        const struct cell *cell = &row->cells[i];
        const bool is_date = i == date_column || (cell->format != NULL && cell->format->time);
        if (is_date && (list_date(l, cell, order, day) || row_workbook_date(l, cell, day))) {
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
