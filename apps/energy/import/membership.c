#include "apps/energy/import/membership.h"

#include "base/require.h"

static int32_t earlier(int32_t a, int32_t b)
{
    return a < b ? a : b;
}

static int32_t later(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

/* Replaces the items from..until by one. Copies of *s keep their content. */
static void splice_in(struct spans *s, size_t from, size_t until, struct span one, struct arena *a)
{
    struct spans result = {arena_new(a, s->count + 1, sizeof one), 0};
    for (size_t i = 0; i < from; i++) {
        result.items[result.count++] = s->items[i];
    }
    result.items[result.count++] = one;
    for (size_t i = until; i < s->count; i++) {
        result.items[result.count++] = s->items[i];
    }
    *s = result;
}

void spans_add(struct spans *s, struct span days, struct arena *a)
{
    days.since = later(days.since, SPAN_ALWAYS);
    if (days.since >= days.until) {
        return;
    }
    size_t from = 0;
    while (from < s->count && s->items[from].until < days.since) {
        from++;
    }
    size_t until = from;
    for (; until < s->count && s->items[until].since <= days.until; until++) {
        days.since = earlier(days.since, s->items[until].since);
        days.until = later(days.until, s->items[until].until);
    }
    splice_in(s, from, until, days, a);
}

bool spans_overlap(struct spans s, struct span days)
{
    for (size_t i = 0; i < s.count; i++) {
        if (later(s.items[i].since, days.since) < earlier(s.items[i].until, days.until)) {
            return true;
        }
    }
    return false;
}

int32_t spans_first_difference(struct spans a, struct spans b)
{
    const struct span none = {SPAN_NEVER, SPAN_NEVER};
    for (size_t i = 0; i < a.count || i < b.count; i++) {
        const struct span x = i < a.count ? a.items[i] : none;
        const struct span y = i < b.count ? b.items[i] : none;
        if (x.since != y.since) {
            return earlier(x.since, y.since);
        }
        if (x.until != y.until) {
            return earlier(x.until, y.until);
        }
    }
    return SPAN_NEVER;
}

/* From that day to the end of the span that has it; empty if none does. */
static struct span rest_from(struct spans s, int32_t day)
{
    for (size_t i = 0; i < s.count; i++) {
        if (s.items[i].since <= day && day < s.items[i].until) {
            return (struct span){day, s.items[i].until};
        }
    }
    return (struct span){day, day};
}

static bool find_row(const struct membership *m, int32_t since, size_t *ret)
{
    *ret = 0;
    while (*ret < m->rows.count && m->rows.items[*ret].since < since) {
        ++*ret;
    }
    return *ret < m->rows.count && m->rows.items[*ret].since == since;
}

void membership_set_row(struct membership *m, struct span row)
{
    size_t at = 0;
    const bool found = find_row(m, row.since, &at);
    splice_in(&m->rows, at, at + found, row, m->arena);
}

void membership_admit(struct membership *m, int32_t since)
{
    const struct span open = {since, SPAN_NEVER};
    size_t at = 0;
    if (m->admitted && since == CIVIL_DAY_MIN) {
        return;
    }
    if (!m->admitted) {
        m->current = open;
    } else if (since >= m->current.until) {
        membership_set_row(m, m->current);
        m->current = open;
    } else if (!find_row(m, since, &at)) {
        m->current.since = since;
    }
    m->admitted = true;
}

struct spans membership_days(const struct membership *m)
{
    struct spans days = {0};
    for (size_t i = 0; i < m->rows.count; i++) {
        struct span row = m->rows.items[i];
        if (i + 1 < m->rows.count) {
            row.until = earlier(row.until, m->rows.items[i + 1].since);
        }
        row.until = earlier(row.until, m->current.since);
        spans_add(&days, row, m->arena);
    }
    spans_add(&days, m->current, m->arena);
    return days;
}

static void add_step(struct membership *m, bool admits, int32_t day)
{
    struct membership_step *step = arena_new(m->arena, 1, sizeof *step);
    *step = (struct membership_step){admits, day, NULL};
    *(m->last_step == NULL ? &m->steps : &m->last_step->next) = step;
    m->last_step = step;
    if (admits) {
        membership_admit(m, day);
    } else {
        m->current.until = day + 1;
    }
}

/* Only a return turns the current span into a row, and takes a seat again. */
static void start_span(struct membership *m, struct span days)
{
    if (m->current.until > days.since) {
        add_step(m, false, days.since - 1);
    }
    add_step(m, true, days.since);
    if (days.until != SPAN_NEVER) {
        add_step(m, false, days.until - 1);
    }
}

/* Makes the days right from the first wrong one on, as far as one span reaches. */
static void correct_from(struct membership *m, struct spans wanted, int32_t day)
{
    const struct span rest = rest_from(wanted, day);
    const bool inside = rest.until > day;
    if (!inside && day >= m->current.since) {
        add_step(m, false, day - 1);
    } else if (inside && day == m->current.until && day > m->current.since) {
        if (rest.until == SPAN_NEVER) {
            start_span(m, (struct span){later(m->current.since, SPAN_ALWAYS), SPAN_NEVER});
        } else {
            add_step(m, false, rest.until - 1);
        }
    } else {
        start_span(m, rest);
    }
}

void membership_change(struct membership *m, struct spans wanted)
{
    require(m->admitted);
    if (m->rows.count == 0 && wanted.count > 0) {
        const int32_t since = wanted.items[0].since;
        if (since != later(m->current.since, SPAN_ALWAYS) && since < m->current.until) {
            add_step(m, true, since);
        }
    }
    /* A return may uncover old rows, each of which is then overwritten once. */
    const size_t bounds = m->rows.count + (2 * wanted.count) + 2;
    for (size_t round = 0;; round++) {
        const int32_t day = spans_first_difference(membership_days(m), wanted);
        if (day == SPAN_NEVER) {
            return;
        }
        require(round < 4 * bounds);
        correct_from(m, wanted, day);
    }
}

void membership_lend_seat(struct membership *m)
{
    bool leaves = false;
    for (const struct membership_step *s = m->steps; s != NULL; s = s->next) {
        leaves |= !s->admits;
    }
    if (m->current.until == SPAN_NEVER && !leaves) {
        start_span(m, (struct span){later(m->current.since, SPAN_ALWAYS), SPAN_NEVER});
    }
}
