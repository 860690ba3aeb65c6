#include "apps/energy/billing/bill_source.h"

#include "rules/model/program.h"

enum { SLOT_S = 900 };

void *source_grow(struct arena *a, void *items, size_t count, size_t size)
{
    if (count == 0) {
        return arena_new(a, 1, size);
    }
    const bool full = (count & (count - 1)) == 0; /* the capacity is a power of two */
    if (!full) {
        return items;
    }
    return memcpy(arena_new(a, 2 * count, size), items, count * size);
}

err source_take_row(struct bill_source *s, const struct table_scan *scan, struct bytes json)
{
    const struct table *table = program_table(scan->program, bytes_text(scan->table));
    struct table_row row;
    TRY(table_row_parse(table, json, &row, &s->session->why));
    scan->on_row(scan->ctx, &row);
    return table_row_finish(&row, &s->session->why);
}

err source_read(struct bill_source *s, const struct table_scan *scan)
{
    struct rows rows;
    TRY(rows_for_each(s->session, scan, s->local, &rows));
    s->filtered = s->filtered || rows.partial;
    return err_ok();
}

int64_t source_day_slots(const struct bill_source *s, int32_t day)
{
    struct civil_time begin;
    struct civil_time end;
    return civil_day_valid(day + 1) && civil_day_midnight(day, s->zone, &begin) == NUM_OK &&
                   civil_day_midnight(day + 1, s->zone, &end) == NUM_OK
               ? (end.seconds - begin.seconds) / SLOT_S
               : 86400 / SLOT_S;
}
