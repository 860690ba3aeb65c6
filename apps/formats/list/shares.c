#include "apps/formats/list/shares.h"

#include "apps/formats/table/number.h"

enum share_size { SHARE_NONE, SHARE_UP_TO_ONE, SHARE_ABOVE_ONE };

static bool shows_percent(const struct cell *cell)
{
    return (cell->format != NULL && strchr(cell->format->text, '%') != NULL) ||
           memchr(cell->text.data, '%', cell->text.size) != NULL;
}

/* SHARE_NONE for zero, and for anything but a bare number. */
static enum share_size size_of(const struct cell *cell)
{
    struct decimal d;
    const char sign = memchr(cell->text.data, ',', cell->text.size) != NULL ? ',' : '.';
    const bool is_number =
        cell->number ? decimal_parse(cell->text, &d) : number_parse(cell->text, sign, &d);
    if (!is_number || shows_percent(cell) || d.digits == 0) {
        return SHARE_NONE;
    }
    uint64_t one = 1;
    for (int32_t i = d.exponent; i < 0 && one < d.digits; i++) {
        one *= 10;
    }
    return d.exponent <= 0 && d.digits <= one ? SHARE_UP_TO_ONE : SHARE_ABOVE_ONE;
}

void list_shares_prepare(const struct list *l, struct list_field *f)
{
    const bool fractions = list_text_is(list_text(&l->header, f->column), HEADINGS_SHARE_FRACTION);
    const struct row *small = NULL;
    bool has_large = false;
    f->notation.never_grouped = true; /* no share has thousands */
    if (fractions) {
        f->notation.unit.column = stated_unit_of(f->field.unit);
        f->notation.unit.column.exponent = 2;
    }
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        if (number_blank(list_text(row, f->column))) {
            continue;
        }
        const struct cell *cell = &row->cells[f->column];
        const enum share_size size = size_of(cell);
        if (fractions && (shows_percent(cell) || size == SHARE_ABOVE_ONE)) {
            find_fault(l->findings, LIST_AT(l, row), cell->text,
                       "this column has fractions from 0 to 1; for percentages, use the heading "
                       "'Share'");
        }
        if (small == NULL && size == SHARE_UP_TO_ONE) {
            small = row;
        }
        has_large |= size == SHARE_ABOVE_ONE;
    }
    if (!fractions && small != NULL && !has_large) {
        find_fault(l->findings, LIST_AT(l, small), list_text(small, f->column),
                   "this share may be a fraction or a percentage; write each share with a percent "
                   "sign, or for fractions use the heading 'Share (fraction)'");
    }
}
