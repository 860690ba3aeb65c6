#include "apps/formats/list/shares.h"

#include "apps/formats/table/number.h"

enum { ONE = 1000000 }; /* in millionths */

static bool shows_percent(const struct cell *cell)
{
    return (cell->format != NULL && strchr(cell->format->text, '%') != NULL) ||
           memchr(cell->text.data, '%', cell->text.size) != NULL;
}

/* Rounded up, and ONE + 1 for any number above 1. Zero for anything but a bare number. */
static uint64_t millionths_of(const struct cell *cell)
{
    struct decimal d;
    const char sign = memchr(cell->text.data, ',', cell->text.size) != NULL ? ',' : '.';
    const bool is_number =
        cell->number ? decimal_parse(cell->text, &d) : number_parse(cell->text, sign, &d);
    if (!is_number || shows_percent(cell) || d.digits == 0) {
        return 0;
    }
    for (; d.exponent < -6 && d.digits > 1; d.exponent++) {
        d.digits = (d.digits / 10) + (d.digits % 10 != 0);
    }
    for (; d.exponent > -6 && d.digits <= ONE; d.exponent--) {
        d.digits *= 10;
    }
    return d.digits > ONE ? ONE + 1 : d.digits;
}

void list_shares_prepare(const struct list *l, struct list_field *f)
{
    const bool fractions = list_text_is(list_text(&l->header, f->column), HEADINGS_SHARE_FRACTION);
    const struct row *small = NULL;
    bool has_large = false;
    uint64_t total = 0;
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
        const uint64_t size = millionths_of(cell);
        if (fractions && (shows_percent(cell) || size > ONE)) {
            find_fault(l->findings, LIST_AT(l, row), cell->text,
                       "this column has fractions from 0 to 1; for percentages, use the heading "
                       "'Share'");
        }
        if (small == NULL && size > 0) {
            small = row;
        }
        has_large |= size > ONE;
        total += size;
    }
    /* Fractions add up to 1, or somewhat more with past tenants. */
    const bool are_percent = has_large || total > UINT64_C(10) * ONE;
    if (!fractions && small != NULL && !are_percent) {
        find_fault(l->findings, LIST_AT(l, small), list_text(small, f->column),
                   "this share may be a fraction or a percentage; write each share with a percent "
                   "sign, or for fractions use the heading 'Share (fraction)'");
    }
}
