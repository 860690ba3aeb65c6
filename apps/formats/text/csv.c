#include "apps/formats/text/csv.h"

#include <ctype.h>

#include "rules/model/civil.h"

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
    const char *text = locale_plain(a, given);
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
