#include "apps/formats/text/spreadsheet.h"

#include "base/require.h"

const char *sheet_heading(const struct locale *locale, const struct sheet_column *column)
{
    static const char *const UNITS[SHEET_TYPES] = {[SHEET_EUR] = "EUR",
                                                   [SHEET_KWH] = "kWh",
                                                   [SHEET_PRICE] = "EUR/kWh",
                                                   [SHEET_UNIT_PRICE] = "EUR"};
    const char *word = locale_word(locale, column->heading);
    const char *unit = UNITS[column->type];
    return unit == NULL ? word : arena_printf(locale->arena, "%s (%s)", word, unit);
}

unsigned sheet_decimals(enum sheet_type type)
{
    static const unsigned DECIMALS[SHEET_TYPES] = {
        [SHEET_EUR] = EUR_DECIMALS,          [SHEET_KWH] = KWH_DECIMALS,
        [SHEET_PRICE] = PRICE_DECIMALS,      [SHEET_QUANTITY] = KWH_DECIMALS,
        [SHEET_UNIT_PRICE] = PRICE_DECIMALS, [SHEET_RATE] = RATE_DECIMALS + 2};
    return DECIMALS[type];
}

void sheet_add_row(const struct locale *locale, struct sheet *s, const struct sheet_cell *cells,
                   size_t count)
{
    require(count == s->column_count);
    struct sheet_row *row = arena_new(locale->arena, 1, sizeof *row + count * sizeof *cells);
    memcpy(row->cells, cells, count * sizeof *cells);
    *(s->last == NULL ? &s->first : &s->last->next) = row;
    s->last = row;
    s->row_count++;
}
