#include "apps/care/caseload/claimed.h"

#include "apps/care/scheme.h"
#include "clients/core/rows.h"

static constexpr size_t CLAIMED_ARENA = (size_t)1 << 30;

bool days_exist(struct days days)
{
    return days.first < days.before;
}

struct days days_shared(struct days one, struct days other)
{
    return (struct days){one.first > other.first ? one.first : other.first,
                         one.before < other.before ? one.before : other.before};
}

struct days days_joined(struct days one, struct days other)
{
    if (!days_exist(one) || !days_exist(other)) {
        return days_exist(one) ? one : other;
    }
    return (struct days){one.first < other.first ? one.first : other.first,
                         one.before > other.before ? one.before : other.before};
}

struct days days_between(int64_t one, int64_t other)
{
    return one < other ? (struct days){one, other} : (struct days){other, one};
}

static void add_days(struct arena *a, struct map *by_id, const char *id, struct days more)
{
    struct days *days = map_get(by_id, bytes_text(id));
    if (days == NULL) {
        days = arena_new(a, 1, sizeof *days);
        (void)map_put(by_id, bytes_text(id), days);
    }
    *days = days_joined(*days, more);
}

static void on_claim(void *ctx, struct table_row *row)
{
    struct claimed *c = ctx;
    const char *status = field_text(row, "status");
    const struct days days = {field_day(row, "from"), field_day(row, "before")};
    if (strcmp(status, "rejected") != 0 && strcmp(status, "withdrawn") != 0) {
        add_days(&c->arena, &c->budgets, field_text(row, "budget"), days);
        add_days(&c->arena, &c->agreements, field_text(row, "agreement"), days);
    }
}

err claimed_read(const struct law *care, struct claimed *ret)
{
    struct rows rows;
    *ret = (struct claimed){0};
    arena_init(&ret->arena, CLAIMED_ARENA);
    const struct table_scan scan = {.program = care->programs[0],
                                    .table = "claim",
                                    .view = ROWS_OPTIONAL,
                                    .on_row = on_claim,
                                    .ctx = ret};
    return rows_for_each(care->session, &scan, false, &rows);
}

static struct days days_of(const struct map *by_id, const char *id)
{
    const struct days *days = map_get(by_id, bytes_text(id));
    return days != NULL ? *days : (struct days){0};
}

struct days claimed_from_budget(const struct claimed *c, const char *id)
{
    return days_of(&c->budgets, id);
}

struct days claimed_under_agreement(const struct claimed *c, const char *id)
{
    return days_of(&c->agreements, id);
}

void claimed_done(struct claimed *c)
{
    map_done(&c->budgets);
    map_done(&c->agreements);
    arena_done(&c->arena);
    *c = (struct claimed){0};
}
