#include "apps/energy/import/price_report.h"

#include <stdio.h>

#include "apps/energy/import/member_list.h"
#include "apps/formats/text/day_text.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"

/* Takes the reference. */
static void print_line(json_t *line, bool json)
{
    const char *key = NULL;
    const char *separator = "";
    json_t *value = NULL;
    if (json) {
        show_json_line(line);
        return;
    }
    json_object_foreach(line, key, value)
    {
        printf("%s%s", separator, json_is_string(value) ? json_string_value(value) : "-");
        separator = "\t";
    }
    printf("\n");
    json_decref(line);
}

static void print_day(const struct schedules *all, const char *name, const struct price_day *d,
                      bool json)
{
    SCOPED(arena) arena = arena_empty(SESSION_ARENA);
    for (size_t begin = 0, end = 0; begin < d->local.slot_count; begin = end) {
        const struct price_slot slot = d->slots[begin];
        char from[SCHEDULE_CLOCK_TEXT_SIZE];
        char to[SCHEDULE_CLOCK_TEXT_SIZE];
        while (end < d->local.slot_count && price_slots_equal(d->slots[end], slot)) {
            end++;
        }
        print_line(json_pack("{ss so ss ss ss? ss?}", "schedule", name, "day",
                             day_to_json(d->local.day), "from",
                             local_day_clock(all->zone, &d->local, begin, from), "to",
                             local_day_clock(all->zone, &d->local, end, to), "band", slot.band,
                             "price", slot.band == NULL ? NULL : price_text(slot.price, &arena)),
                   json);
    }
}

void price_report_files(const struct price_files *files, bool json)
{
    const struct schedules *all = &files->schedules;
    SCOPED(arena) arena = arena_empty(SESSION_ARENA);
    for (const struct schedule *s = all->items; s < all->items + all->count; s++) {
        for (size_t i = 0; i < s->day_count; i++) {
            print_day(all, s->name, s->days[i], json);
        }
    }
    for (const struct pair_row *row = files->pairs.first; row != NULL; row = row->next) {
        arena_reset(&arena);
        print_line(json_pack("{so ss so ss}", "producer", show_text(bytes_text(row->producer)),
                             "buyer", row->buyer, "since",
                             row->since == NO_DAY ? json_null() : day_to_json(row->since), "price",
                             pair_terms_text(&row->terms, &arena)),
                   json);
    }
}

static void print_month(const json_t *month)
{
    const json_t *change = json_object_get(month, "first_change");
    const json_t *old = json_object_get(change, "old");
    const json_t *new = json_object_get(change, "new");
    printf("%s %s: %lld days added, %lld changed; %s to %s\n",
           json_get_text_or_null(month, "schedule"), json_get_text_or_null(month, "month"),
           json_get_int(month, "added"), json_get_int(month, "changed"),
           json_get_text_or_null(month, "lowest"), json_get_text_or_null(month, "highest"));
    if (change != NULL) {
        printf("  first on %s at %s: %s (%s) becomes %s (%s)\n",
               json_get_text_or_null(change, "day"), json_get_text_or_null(change, "time"),
               json_get_text_or_null(old, "price"), json_get_text_or_null(old, "band"),
               json_get_text_or_null(new, "price"), json_get_text_or_null(new, "band"));
    }
}

void price_report_changes(const struct price_changes *c)
{
    for (size_t i = 0; i < json_array_size(c->schedules); i++) {
        print_month(json_array_get(c->schedules, i));
    }
    JSON_EACH (pair, c->pairs) {
        printf("%s to %s from %s: %s becomes %s\n", json_get_text_or_null(pair, "meter"),
               json_get_text_or_null(pair, "buyer"), json_get_text_or_null(pair, "since"),
               json_get_text_or_null(pair, "old"), json_get_text_or_null(pair, "new"));
    }
}
