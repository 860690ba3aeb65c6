#include "apps/energy/billing/uncertain.h"

#include "apps/energy/billing/line_details.h"
#include "rules/host/lookup.h"

struct day {
    bool is_allocated;     /* by the grid operator */
    bool has_fixed_shares; /* by its key */
    bool doubts_consumer, doubts_producer;
};

struct days {
    struct seller *seller;
    int32_t count;
    struct day of[SELLER_DAYS_MAX];
};

static void on_allocated(void *ctx, struct table_row *row)
{
    struct days *days = ctx;
    const int32_t n = field_day(row, "day") - days->seller->period.first;
    if (n >= 0 && n < days->count) {
        days->of[n].is_allocated = true;
    }
}

/* Keys come by their first day, so the one in force is set last. */
static void on_key(void *ctx, struct table_row *row)
{
    struct days *days = ctx;
    const int32_t first = field_day(row, "since") - days->seller->period.first;
    const bool is_fixed = field_int(row, "rounds") == 1 && field_int(row, "ranks") == 0;
    for (int32_t n = first > 0 ? first : 0; n < days->count; n++) {
        days->of[n].has_fixed_shares = is_fixed;
    }
}

static err read_table(struct days *days, const char *table,
                      void (*on_row)(void *days, struct table_row *row))
{
    struct bill_source *source = &days->seller->source;
    const struct table_scan scan = {source->newest, table, NULL, ROWS_OPTIONAL, on_row, days};
    return source_read(source, &scan);
}

static err excuse(struct seller *s, const char *name)
{
    struct seller_meter *named = map_get(&s->meters, bytes_text(name));
    const struct seller_member *owner = seller_party(s, name);
    if (named != NULL) {
        named->excused = true;
        return err_ok();
    }
    if (owner == NULL) {
        return err_fail(&s->law->session->why, ERR_INVALID,
                        "--excuse %s: %s has no such meter or member", name, s->law->name);
    }
    for (struct seller_meter *meter = owner->meters; meter != NULL; meter = meter->next) {
        meter->excused = true;
    }
    return err_ok();
}

static void add_doubts(struct days *days, const struct seller_member *member)
{
    for (const struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        for (int32_t n = 0; n < days->count && !meter->excused; n++) {
            days->of[n].doubts_producer |= meter->doubted[n] && meter->made;
            days->of[n].doubts_consumer |= meter->doubted[n] && !meter->made;
        }
    }
}

/* Whether other meters change the share of this one on day n, or its division among sellers. */
static bool depends_on_others(const struct days *days, const struct seller_meter *meter, int32_t n)
{
    const struct day *day = &days->of[n];
    if (meter->made || (!day->is_allocated && !day->has_fixed_shares)) {
        return day->doubts_consumer || day->doubts_producer;
    }
    const struct seller *s = days->seller;
    const int32_t month = civil_day_month(s->period.first + n);
    return day->doubts_producer && (!day->is_allocated || line_details_producers_sell(s, month));
}

/* The buyer of the surplus has no meter, and depends on all. */
static bool is_uncertain(const struct days *days, const struct seller_member *member)
{
    for (int32_t n = 0; n < days->count; n++) {
        if (member->meters == NULL &&
            (days->of[n].doubts_consumer || days->of[n].doubts_producer)) {
            return true;
        }
        for (const struct seller_meter *m = member->meters; m != NULL; m = m->next) {
            const bool takes_part = seller_meter_takes_part(m, days->seller->period.first + n);
            if ((m->doubted[n] && !m->excused) || (takes_part && depends_on_others(days, m, n))) {
                return true;
            }
        }
    }
    return false;
}

err uncertain_find(struct seller *s, const struct option_values *excuses)
{
    struct days days = {.seller = s,
                        .count = seller_month(s->period, s->period.months) - s->period.first};
    for (size_t i = 0; i < excuses->count; i++) {
        TRY(excuse(s, excuses->items[i]));
    }
    const struct bytes shares =
        rules_term_text(s->source.in_force, bytes_text("shares"), s->period.first);
    for (int32_t n = 0; n < days.count; n++) {
        days.of[n].is_allocated = bytes_equal(shares, bytes_text("operator"));
    }
    TRY(read_table(&days, "allocated", on_allocated));
    TRY(read_table(&days, "allocation_key", on_key));
    TRY(line_details_read(s));
    for (size_t i = 0; i < s->member_count; i++) {
        add_doubts(&days, s->members[i]);
    }
    for (const struct seller_member *other = s->others; other != NULL; other = other->next_other) {
        add_doubts(&days, other);
    }
    for (size_t i = 0; i < s->member_count; i++) {
        s->members[i]->uncertain = is_uncertain(&days, s->members[i]);
    }
    return err_ok();
}
