/* The shares of a static key, as `set_key` has recorded them. */
#include "apps/energy/keys/key_table.h"
#include "clients/core/rows.h"

enum { WHOLE = 1000000 }; /* 100 %, in the unit of figures.h */

struct key {
    const struct key_request *request;
    struct key_table *table;
    int32_t since;
    int64_t rounds, ranks;
    int32_t *ends; /* by column: the day after the last one of the meter whose share it has */
};

static void on_key(void *ctx, struct table_row *row)
{
    struct key *k = ctx;
    if (field_day(row, "since") < k->table->first_day + k->table->day_count) {
        k->since = field_day(row, "since");
        k->rounds = field_int(row, "rounds");
        k->ranks = field_int(row, "ranks");
    }
}

/* The day after the meter's last one among `days`; days.since if it has none there. */
static int32_t end_within(const struct point_row *point, struct span days)
{
    int32_t end = days.since;
    for (size_t i = 0; i < point->days.count; i++) {
        const struct span stay = point->days.items[i];
        if (stay.since < days.until && stay.until > end) {
            end = stay.until < days.until ? stay.until : days.until;
        }
    }
    return end;
}

/* A meter that has left keeps its part in the key, but gets nothing. The tenants of one meter share
 * a column, which has the part of the last one. */
static void on_part(void *ctx, struct table_row *row)
{
    const struct key *k = ctx;
    const struct key_table *t = k->table;
    const struct bytes meter = bytes_text(field_text(row, "meter"));
    const struct key_column *column = map_get(&t->by_meter, meter);
    if (column == NULL || !field_has(row, "share")) {
        return;
    }
    const struct span days = {k->since, t->first_day + t->day_count};
    const int32_t end = end_within(map_get(&k->request->points->by_name, meter), days);
    int32_t *latest_end = &k->ends[column - t->columns];
    if (end > *latest_end) {
        *latest_end = end;
        column->values[0] = field_rate(row, "share");
    }
}

err key_table_read_key(const struct key_request *r, struct key_table *t)
{
    const struct law *law = r->law;
    struct key key = {.request = r, .table = t, .since = NO_DAY};
    struct table_scan scan = {law->programs[0], "allocation_key", NULL,
                              ROWS_OPTIONAL,    on_key,           &key};
    struct rows rows;
    char since[CIVIL_DATE_TEXT_MAX];
    TRY(rows_for_each(law->session, &scan, false, &rows));
    if (key.rounds == 0) {
        find_fault(r->findings, NULL, bytes_of(NULL, 0),
                   "this month's key has no fixed shares; import them in the member list's column "
                   "'share', or use a layout of a dynamic key");
        return err_ok();
    }
    const struct bytes date = bytes_of(since, civil_day_print(key.since, since));
    key.ends = arena_new(&t->arena, t->column_count + 1, sizeof *key.ends);
    for (size_t i = 0; i < t->column_count; i++) {
        key.ends[i] = key.since;
    }
    scan = (struct table_scan){law->programs[0], "key_part", since, ROWS_VISIBLE, on_part, &key};
    TRY(rows_for_each(law->session, &scan, false, &rows));
    if (rows.partial) {
        return err_fail(&law->session->why, ERR_DENIED,
                        "this profile does not read the whole key; use that of the organiser");
    }
    t->totals[0] = WHOLE;
    if (key.since > t->first_day) {
        find_note(r->findings, NULL, date,
                  "the key changes on this day, and the file has the new shares");
    }
    if (key.rounds > 1 || key.ranks > 0) {
        find_fault(r->findings, NULL, date,
                   "this key has ranks or further rounds, and this layout holds only shares; "
                   "choose one with a coefficient for each period");
    }
    return err_ok();
}
