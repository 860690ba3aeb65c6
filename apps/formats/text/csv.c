#include "apps/formats/text/csv.h"

#include "input/csv_cell.h"
#include "rules/model/civil.h"

static void put_number(const struct locale *locale, enum sheet_type type, int64_t number,
                       struct buf *out)
{
    char day[CIVIL_DATE_TEXT_MAX];
    if (type == SHEET_DATE) {
        buf_put(out, day, civil_day_print((int32_t)number, day));
        return;
    }
    const bool rate = type == SHEET_RATE;
    const unsigned decimals = rate ? RATE_DECIMALS : sheet_decimals(type);
    for (const char *c = locale_digits(locale->arena, number, decimals, rate ? 0 : decimals);
         *c != '\0'; c++) {
        buf_put_u8(out, (uint8_t)(*c == '.' && locale->language != RULES_ENGLISH ? ',' : *c));
    }
    buf_put_text(out, rate ? "%" : "");
}

void csv_put(const struct locale *locale, const struct sheet *s, struct buf *out)
{
    const char *between = locale->language == RULES_ENGLISH ? "," : ";";
    buf_put_text(out, "\xef\xbb\xbf");
    for (size_t i = 0; i < s->column_count; i++) {
        csv_put_text(locale->arena, sheet_heading(locale, &s->columns[i]), out);
        buf_put_text(out, i + 1 < s->column_count ? between : "\r\n");
    }
    for (const struct sheet_row *row = s->first; row != NULL; row = row->next) {
        for (size_t i = 0; i < s->column_count; i++) {
            if (row->cells[i].number == FIGURE_UNKNOWN) {
                csv_put_text(locale->arena, row->cells[i].text, out);
            } else {
                put_number(locale, s->columns[i].type, row->cells[i].number, out);
            }
            buf_put_text(out, i + 1 < s->column_count ? between : "\r\n");
        }
    }
}
