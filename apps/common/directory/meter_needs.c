#include "apps/common/directory/meter_needs.h"

#include <time.h>

#include "apps/common/directory/registry.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"

struct point {
    const char *owner;
    int32_t since; /* of its current span, which overrides the earlier ones */
};

/* A span without days was cancelled. */
static void add_span(struct meter_needs *n, const char *owner, int32_t since, int32_t until)
{
    if (since >= until) {
        return;
    }
    int32_t *end = map_get(&n->ends, bytes_text(owner));
    if (end == NULL) {
        end = arena_new(&n->arena, 1, sizeof *end);
        *end = until;
        (void)map_put(&n->ends, bytes_text(owner), end);
    } else if (until > *end) {
        *end = until;
    }
}

static void on_point(void *context, struct table_row *row)
{
    struct meter_needs *n = context;
    struct point *point = arena_new(&n->arena, 1, sizeof *point);
    *point = (struct point){.owner = arena_text(&n->arena, bytes_text(field_text(row, "owner"))),
                            .since = field_day(row, "since")};
    (void)map_put(&n->meters, bytes_text(field_text(row, "meter")), point);
    add_span(n, point->owner, point->since, field_day(row, "until"));
}

static void on_stay(void *context, struct table_row *row)
{
    struct meter_needs *n = context;
    const struct point *point = map_get(&n->meters, bytes_text(field_text(row, "meter")));
    const int32_t until = field_day(row, "until");
    if (point != NULL) {
        add_span(n, point->owner, field_day(row, "since"),
                 until < point->since ? until : point->since);
    }
}

bool meter_needs_apply_to(const struct law *law)
{
    const struct rules_program *program = law->programs[0];
    return program_has_field(program, "point", "owner") &&
           program_has_field(program, "point", "meter") &&
           program_has_field(program, "point", "since") &&
           program_has_field(program, "point", "until");
}

err meter_needs_read(const struct law *law, struct meter_needs *ret)
{
    *ret = (struct meter_needs){.law = law, .today = registry_day(law, time(NULL))};
    arena_init(&ret->arena, SESSION_ARENA);
    map_init(&ret->meters, 0, 0);
    map_init(&ret->ends, 0, 0);
    if (!meter_needs_apply_to(law)) {
        return err_ok();
    }
    struct table_scan scan = {.program = law->programs[0],
                              .table = "point",
                              .view = ROWS_OPTIONAL,
                              .on_row = on_point,
                              .ctx = ret};
    struct rows rows;
    TRY(rows_for_each(law->session, &scan, false, &rows));
    scan.table = "stay";
    scan.on_row = on_stay;
    return program_has_field(scan.program, scan.table, "until")
               ? rows_for_each(law->session, &scan, false, &rows)
               : err_ok();
}

/* As `correctable` in the template `community`. NO_DAY if that has passed, or there is no term. */
static int32_t last_day_of_corrections(const struct law *law, int32_t until, int32_t today)
{
    const int64_t months = rules_term_number(law_today(law), bytes_text("window_months"), today);
    int32_t end = NO_DAY;
    if (months <= 0 || !civil_day_valid(until - 1) ||
        civil_day_add_months(civil_day_month(until - 1), 1 + months, CIVIL_MISSING_DOWN, &end) !=
            NUM_OK) {
        return NO_DAY;
    }
    return today < end ? end - 1 : NO_DAY;
}

struct meter_need meter_needs_of(const struct meter_needs *needs, const char *party)
{
    const int32_t *end = map_get(&needs->ends, bytes_text(party));
    struct meter_need need = {.is_admitted = end != NULL && *end > needs->today};
    if (end != NULL && !need.is_admitted) {
        const int32_t last = last_day_of_corrections(needs->law, *end, needs->today);
        if (last != NO_DAY) {
            need.correctable_until[civil_day_print(last, need.correctable_until)] = '\0';
        }
    }
    return need;
}

void meter_needs_done(struct meter_needs *needs)
{
    map_done(&needs->meters);
    map_done(&needs->ends);
    arena_done(&needs->arena);
}
