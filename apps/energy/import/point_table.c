#include "apps/energy/import/point_table.h"

#include "clients/core/rows.h"

static struct span span_of(struct table_row *row)
{
    return (struct span){field_day(row, "since"), field_day(row, "until")};
}

static void on_point(void *ctx, struct table_row *row)
{
    struct point_table *t = ctx;
    struct point_row *point = arena_new(&t->arena, 1, sizeof *point);
    *point = (struct point_row){
        .name = arena_text(&t->arena, bytes_text(field_text(row, "meter"))),
        .owner = arena_text(&t->arena, bytes_text(field_text(row, "owner"))),
        .produces = strcmp(field_text(row, "side"), "made") == 0,
        .membership = {.arena = &t->arena, .admitted = true, .current = span_of(row)}};
    *(t->last == NULL ? &t->first : &t->last->next) = point;
    t->last = point;
    (void)map_put(&t->by_name, bytes_text(point->name), point);
}

static void on_stay(void *ctx, struct table_row *row)
{
    const struct point_table *t = ctx;
    struct point_row *point = map_get(&t->by_name, bytes_text(field_text(row, "meter")));
    if (point != NULL) {
        membership_set_row(&point->membership, span_of(row));
    }
}

static err read_all(const struct law *law, const struct table_scan *scan)
{
    struct rows rows;
    TRY(rows_for_each(law->session, scan, false, &rows));
    if (rows.partial) {
        return err_fail(&law->session->why, ERR_DENIED,
                        "this profile does not read all meters of %s; use that of the organiser",
                        law->name);
    }
    return err_ok();
}

err point_table_read(const struct law *law, struct point_table *ret)
{
    *ret = (struct point_table){0};
    arena_init(&ret->arena, SESSION_ARENA);
    TRY(read_all(
        law, &(struct table_scan){law->programs[0], "point", NULL, ROWS_VISIBLE, on_point, ret}));
    TRY(read_all(law,
                 &(struct table_scan){law->programs[0], "stay", NULL, ROWS_VISIBLE, on_stay, ret}));
    for (struct point_row *point = ret->first; point != NULL; point = point->next) {
        point->days = membership_days(&point->membership);
    }
    return err_ok();
}

void point_table_done(struct point_table *t)
{
    map_done(&t->by_name);
    arena_done(&t->arena);
    *t = (struct point_table){0};
}
