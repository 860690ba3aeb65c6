#include "apps/energy/import/billed_months.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/retention/retention.h"
#include "apps/energy/import/member_list.h"
#include "clients/core/rows.h"
#include "input/json_access.h"

enum { MONTH_SIZE = sizeof "YYYY-MM" - 1, MONTH_DAYS_MAX = 31 };

struct change {
    const char *field;
    const struct billed_subject *subject; /* NULL: the contract, or a new member */
    int32_t since;
};

struct closed_months {
    struct spans days;
    int32_t floor;
    struct arena *arena;
};

static int32_t next_month(int32_t month)
{
    return civil_day_month(month + MONTH_DAYS_MAX);
}

static void on_closed(void *ctx, struct table_row *row)
{
    struct closed_months *closed = ctx;
    const int32_t month = field_day(row, "period");
    if (closed->floor == NO_DAY || month >= closed->floor) {
        spans_add(&closed->days, (struct span){month, next_month(month)}, closed->arena);
    }
}

static err read_billed_days(struct list_import *m, struct spans *ret)
{
    struct closed_months closed = {.arena = &m->arena};
    const struct table_scan scan = {m->law->programs[0], "closed",  NULL,
                                    ROWS_OPTIONAL,       on_closed, &closed};
    struct retention_floors floors;
    struct rows rows;
    TRY(retention_read_floors(m->law, "invoices", &floors));
    closed.floor = floors.earliest;
    TRY(rows_for_each(m->session, &scan, false, &rows));
    *ret = closed.days;
    return err_ok();
}

/* ---- what a change reaches ---- */

static int32_t day_or(const json_t *item, const char *name, int32_t otherwise)
{
    int32_t day = 0;
    return civil_day_parse(bytes_text(json_get_text(item, name)), &day) == NUM_OK ? day : otherwise;
}

static struct change change_of(const json_t *item, const struct map *subjects)
{
    const int32_t since = day_or(item, "since", SPAN_ALWAYS);
    const int32_t old_since = day_or(item, "old_since", since);
    return (struct change){.field = json_get_text(item, "field"),
                           .subject = map_get(subjects, bytes_text(json_get_text(item, "meter"))),
                           .since = old_since < since ? old_since : since};
}

static bool is_field(const struct change *c, const char *field)
{
    return strcmp(c->field, field) == 0;
}

static bool differ_within(struct spans a, struct spans b, struct span days)
{
    for (int32_t day = days.since; day < days.until; day++) {
        const struct span one = {day, day + 1};
        if (spans_overlap(a, one) != spans_overlap(b, one)) {
            return true;
        }
    }
    return false;
}

/* A new meter's first values replace nothing, except its part of a key, which others had. */
static bool reaches(const struct change *c, struct span month)
{
    const struct billed_subject *s = c->subject;
    if (c->since >= month.until || is_field(c, "invoice_prefix") || is_field(c, "first_number")) {
        return false;
    }
    if (s == NULL) {
        return is_field(c, "rounds");
    }
    if (!s->is_recorded && !is_field(c, "share") && !is_field(c, "rank")) {
        return false;
    }
    if (is_field(c, "days")) {
        return differ_within(s->before, s->after, month);
    }
    return is_field(c, "opening_balance") || spans_overlap(s->before, month) ||
           spans_overlap(s->after, month);
}

static struct spans find_reached(const struct change *c, struct spans billed, struct arena *a)
{
    struct spans reached = {0};
    for (const struct span *days = billed.items; days < billed.items + billed.count; days++) {
        for (int32_t first = days->since; first < days->until; first = next_month(first)) {
            const struct span month = {first, next_month(first)};
            if (reaches(c, month)) {
                spans_add(&reached, month, a);
            }
        }
    }
    return reached;
}

static struct billed_months months_of(struct spans all)
{
    struct billed_months months = {0};
    for (const struct span *days = all.items; days < all.items + all.count; days++) {
        for (int32_t first = days->since; first < days->until; first = next_month(first)) {
            months.first = months.count++ == 0 ? first : months.first;
            months.last = first;
        }
    }
    return months;
}

/* ---- reports ---- */

struct month_text {
    char text[CIVIL_DATE_TEXT_MAX + 1];
};

static struct month_text month_text(int32_t month)
{
    struct month_text ret = {""};
    (void)civil_day_print(month, ret.text);
    ret.text[MONTH_SIZE] = '\0';
    return ret;
}

static void refuse(struct list_import *m, const struct change *c, struct billed_months reached,
                   const struct people *people)
{
    const char *who = c->subject == NULL ? m->law->name : c->subject->owner;
    const struct person *person = people->count == 0 ? NULL : people_find(people, who);
    const struct month_text first = month_text(reached.first);
    const struct month_text last = month_text(reached.last);
    const char *months =
        reached.count == 1 ? first.text : arena_printf(&m->arena, "%s..%s", first.text, last.text);
    find_fault(&m->findings, c->subject == NULL ? NULL : &c->subject->at,
               bytes_text(person == NULL ? "" : person->cells[PEOPLE_NAME]),
               "this list changes '%s' of %s in %s, which is billed. Use the current list, and "
               "give a change its own first day; or correct the past with --reason TEXT",
               c->field, who, months);
    findings_suggest(&m->findings, "reason", NULL);
}

err billed_months_check(struct list_import *m, const json_t *changes, const struct map *subjects,
                        struct billed_months *ret)
{
    struct spans billed = {0};
    if (json_array_size(changes) > 0) {
        TRY(read_billed_days(m, &billed));
    }
    struct people people = {0};
    const bool refuses = billed.count > 0 && !given_has(m->session->given, "reason");
    if (refuses) {
        member_list_read_people(m, &people);
    }
    struct spans all = {0};
    JSON_EACH (item, changes) {
        const struct change change = change_of(item, subjects);
        const struct spans reached = find_reached(&change, billed, &m->arena);
        if (refuses && reached.count > 0) {
            refuse(m, &change, months_of(reached), &people);
        }
        for (size_t i = 0; i < reached.count; i++) {
            spans_add(&all, reached.items[i], &m->arena);
        }
    }
    people_done(&people);
    *ret = months_of(all);
    return err_ok();
}

void billed_months_print(const struct billed_months *months)
{
    const struct month_text first = month_text(months->first);
    const struct month_text last = month_text(months->last);
    if (months->count == 1) {
        printf("%s is billed, and may have to be closed again.\n", first.text);
    } else if (months->count > 1) {
        printf("%zu months from %s to %s are billed, and each may have to be closed again.\n",
               months->count, first.text, last.text);
    }
}
