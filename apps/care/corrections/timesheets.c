#include "apps/care/corrections/timesheets.h"

#include "clients/core/row_fields.h"
#include "input/json_access.h"

/* Minutes by day, whose ISO text is the key. */
struct comparison {
    struct care_claim *claim;
    json_t *claimed; /* by the claim */
    json_t *handed;  /* for each day of the claim's period that a timesheet covers */
};

static void take_sheet(void *ctx, struct table_row *row)
{
    const struct comparison *c = ctx;
    const json_t *lines = json_object_get(row->fields, "lines");
    const int32_t since = field_day(row, "since");
    const int32_t before = field_day(row, "before");
    for (int32_t day = since; day < before; day++) {
        char date[CIVIL_DATE_TEXT_MAX];
        civil_day_print(day, date);
        if (c->claim->from <= day && day <= c->claim->through) {
            json_set_int(c->handed, date, 0);
        }
    }
    for (size_t i = 0; i < json_array_size(lines); i++) {
        struct table_row line = {.json = row->json, .fields = json_array_get(lines, i)};
        (void)json_integer_set(json_object_get(c->handed, field_text(&line, "day")),
                               field_int(&line, "minutes"));
    }
}

static void take_line(void *ctx, struct table_row *row)
{
    const struct comparison *c = ctx;
    json_set_int(c->claimed, field_text(row, "day"), field_int(row, "filed"));
    c->claim->paper_minutes += field_int(row, "filed");
}

static struct sheet_difference difference_of(const struct comparison *c, struct arena *a)
{
    struct sheet_difference d = {0};
    for (void *i = json_object_iter(c->handed); i != NULL;
         i = json_object_iter_next(c->handed, i)) {
        const char *day = json_object_iter_key(i);
        const int64_t handed = json_integer_value(json_object_iter_value(i));
        const int64_t claimed = json_get_int(c->claimed, day);
        d.handed_over += handed;
        d.claimed += claimed;
        if (handed != claimed && d.first_day == NULL) {
            d.first_day = arena_text(a, bytes_text(day));
        }
    }
    return d;
}

static err compare(struct casebook *book, struct care_claim *claim)
{
    struct comparison c = {claim, json_object(), json_object()};
    err e = casebook_scan(book, "timesheet", claim->agreement, take_sheet, &c);
    if (!failed(e)) {
        e = casebook_scan(book, "line", claim->id, take_line, &c);
        claim->sheet_difference = difference_of(&c, &book->arena);
    }
    json_decref(c.claimed);
    json_decref(c.handed);
    return e;
}

err timesheets_compare(struct casebook *book)
{
    for (size_t i = 0; i < book->count; i++) {
        struct care_claim *claim = book->claims[i];
        if (claim->is_paper && claim->is_held) {
            TRY(compare(book, claim));
        }
    }
    return err_ok();
}
