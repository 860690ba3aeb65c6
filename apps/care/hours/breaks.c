#include "apps/care/hours/breaks.h"

#include <ctype.h>

#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

enum { DAY_S = 86400, BREAK_MAX_S = 2 * 3600 };

bool hours_cell_is_set(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (isalnum(text.data[i]) && text.data[i] != '0') {
            return !number_blank(text);
        }
    }
    return false;
}

/* The seconds of whole minutes, or of a time such as 0:30; otherwise -1. */
static int64_t length_of(const struct list *l, const struct cell *cell)
{
    struct decimal d;
    struct moment m;
    int64_t minutes = 0;
    bool rounded = false;
    const bool is_number = number_parse(cell->text, '.', &d) || number_parse(cell->text, ',', &d);
    if (is_number && !d.negative && decimal_to_mwh(d, 1, &minutes, &rounded) && !rounded &&
        minutes < DAY_S) {
        return 60 * minutes;
    }
    const bool may_be_clock =
        cell->number ? cell->format != NULL && cell->format->time : !is_number;
    return may_be_clock && moment_parse(cell, METER_DATES_ASK, l->date1904, &m) && m.time && !m.date
               ? m.s
               : -1;
}

bool hours_include_break(const struct list *l, const struct cell *pause, int64_t elapsed_s,
                         int64_t minutes)
{
    if (!hours_cell_is_set(pause->text)) {
        return false;
    }
    /* A break whose length is unclear, or looks like a time of day, lasts a minute at least. */
    const int64_t length_s = length_of(l, pause);
    const bool is_plausible = length_s > 0 && length_s <= BREAK_MAX_S && 2 * length_s <= elapsed_s;
    return (minutes * 60) + (is_plausible ? length_s : 60) - elapsed_s >= 60;
}
