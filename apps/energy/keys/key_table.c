#include "apps/energy/keys/key_table.h"

#include <ctype.h>
#include <string.h>

#include "apps/energy/prices/schedule.h"
#include "apps/formats/table/meter_number.h"
#include "rules/tools/contract_zone.h"

enum { TABLE_ARENA = 1 << 30 };

/* It becomes part of a file's name and of its lines. */
static const char *written_number(const struct key_request *r, const char *id, struct arena *a)
{
    const char *number = arena_text(a, meter_number_trim(bytes_text(id)));
    const size_t size = strlen(number);
    for (size_t i = 0; i < size; i++) {
        if (!isalnum((uint8_t)number[i]) && number[i] != '-' && number[i] != '_') {
            find_fault(r->findings, NULL, bytes_text(id),
                       "a meter number has only letters, digits and hyphens; correct it in the "
                       "member list");
            break;
        }
    }
    const size_t digits = r->layout->meter_digits;
    if (digits > 0 && (size > digits || strspn(number, "0123456789") < size)) {
        find_warning(
            r->findings, NULL, bytes_text(id),
            "this layout is for meter numbers of %zu digits; check --layout and the member "
            "list",
            digits);
    } else if (size < digits) {
        return arena_printf(a, "%0*d%s", (int)(digits - size), 0, number);
    }
    return number;
}

static struct key_column *column_of(struct key_table *t, const char *number, bool produces)
{
    for (struct key_column *c = t->columns; c < t->columns + t->column_count; c++) {
        if (c->produces == produces && meter_number_equal(c->number, number)) {
            return c;
        }
    }
    t->columns[t->column_count] =
        (struct key_column){.number = number,
                            .produces = produces,
                            .values = arena_new(&t->arena, t->slot_count, sizeof(int64_t))};
    return &t->columns[t->column_count++];
}

static bool takes_part(const struct key_table *t, const struct point_row *point)
{
    return spans_overlap(point->days, (struct span){t->first_day, t->first_day + t->day_count});
}

static void add_columns(const struct key_request *r, struct key_table *t)
{
    const struct points_list *numbers = r->numbers;
    t->columns = arena_new(&t->arena, numbers->count + 1, sizeof *t->columns);
    for (const struct meter_known *k = numbers->known; k < numbers->known + numbers->count; k++) {
        const struct point_row *point = map_get(&r->points->by_name, bytes_text(k->point));
        if (point == NULL || !takes_part(t, point)) {
            continue;
        }
        struct key_column *column =
            column_of(t, written_number(r, k->id, &t->arena), point->produces);
        const struct key_column *other = map_put(&t->by_meter, bytes_text(k->point), column);
        if (other != NULL && other != column) {
            find_fault(r->findings, NULL, bytes_text(k->point),
                       "the list has several numbers for this meter; keep the one of this month");
        }
    }
    for (const struct point_row *point = r->points->first; point != NULL; point = point->next) {
        if (takes_part(t, point) && map_get(&t->by_meter, bytes_text(point->name)) == NULL) {
            find_fault(r->findings, NULL, bytes_text(point->name),
                       "this meter takes part in the month, and the list lacks its number; give a "
                       "list that has it with --points");
            findings_suggest(r->findings, "points", NULL);
        }
    }
}

void key_table_init(const struct key_request *r, struct key_table *ret)
{
    const struct civil_zone zone = contract_zone(r->law->programs[0]);
    const int32_t day_count = month_after(r->month) - r->month;
    const struct local_day last = local_day_of(zone, r->month + day_count - 1);
    require(r->month == civil_day_month(r->month));
    *ret = (struct key_table){.first_day = r->month,
                              .day_count = day_count,
                              .zone = zone,
                              .start_s = local_day_of(zone, r->month).midnight_s,
                              .slot_count = 1};
    if (r->layout->source != KEY_STATIC) {
        ret->slot_count = (size_t)((last.midnight_s - ret->start_s) / KEY_SLOT_S) + last.slot_count;
    }
    arena_init(&ret->arena, TABLE_ARENA);
    ret->totals = arena_new(&ret->arena, ret->slot_count, sizeof *ret->totals);
    add_columns(r, ret);
}

void key_table_done(struct key_table *t)
{
    map_done(&t->by_meter);
    arena_done(&t->arena);
    *t = (struct key_table){0};
}
