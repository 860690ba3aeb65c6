/* `set_schedule` replaces a whole month, so each is merged with what is recorded. */
#include <stdlib.h>

#include "apps/energy/import/member_list.h"
#include "apps/energy/import/price_changes.h"
#include "apps/formats/text/day_text.h"
#include "base/scoped.h"
#include "rules/host/lookup.h"

enum {
    MONTH_DAYS_MAX = 31,
    PRICE_SPIKES_PERCENT = 10, /* a market exceeds a community's limit for a few hours at most */
};

struct month {
    struct price_changes *changes;
    struct list_import *import;
    struct civil_zone zone;
    const struct schedule *stated;
    struct arena arena;
    int32_t first;
    const char *bands[MONTH_BANDS_MAX];
    size_t band_count;
    struct price_day days[MONTH_DAYS_MAX]; /* one without prices has no slots */
    struct place at;                       /* of the first row that differs */
    size_t added, changed;                 /* days */
    int64_t lowest, highest;               /* on those days */
    json_t *first_change;
    bool has_error;
};

static struct bytes date_text(struct arena *a, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return arena_copy(a, bytes_of(text, civil_day_print(day, text)));
}

/* ---- the recorded month ---- */

static void take_bands(struct month *m, struct table_row *row)
{
    const json_t *names = json_object_get(row->fields, "names");
    for (size_t i = 0; i < json_array_size(names) && i < MONTH_BANDS_MAX; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        m->bands[m->band_count++] = arena_text(&m->arena, session_text(name));
    }
}

static void take_day(struct month *m, struct table_row *row)
{
    const json_t *prices = json_object_get(row->fields, "prices");
    const json_t *bands = json_object_get(row->fields, "bands");
    const char *date = json_string_value(json_array_get(row->keys, 1));
    int32_t day = 0;
    if (civil_day_parse(session_text(date), &day) != NUM_OK || civil_day_month(day) != m->first) {
        field_reject(row, "day");
        return;
    }
    struct price_day *d = &m->days[day - m->first];
    d->local = local_day_of(m->zone, day);
    for (size_t i = 0; i < d->local.slot_count; i++) {
        const size_t band = (size_t)json_integer_value(json_array_get(bands, i));
        bool rounded = false;
        if (band >= m->band_count || !price_parse(json_string_value(json_array_get(prices, i)),
                                                  &d->slots[i].price, &rounded)) {
            field_reject(row, "prices");
            return;
        }
        d->slots[i].band = m->bands[band];
    }
}

/* In JSON, since only that form takes any name. */
static struct bytes place_of(struct month *m, const char *table, int32_t day)
{
    json_auto_t *place = json_pack("[sso]", table, m->stated->name, day_to_json(day));
    SCOPED_FREE char *text = json_dumps(place, JSON_COMPACT);
    const struct bytes copy = arena_copy(&m->arena, bytes_text(text));
    return copy;
}

static err read_month(struct month *m, const char *table,
                      void (*take)(struct month *m, struct table_row *row))
{
    const struct law *law = m->import->law;
    const struct rows_query query = {
        .request = {.contract = bytes_text(law->name),
                    .place = bytes_text(table),
                    .from_place = place_of(m, table, m->first),
                    .before_place = place_of(m, table, month_after(m->first)),
                    .page_size = MONTH_DAYS_MAX},
        .view = ROWS_ALL,
        .remedy = "use that of the organiser"};
    struct rows rows;
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        take(m, &rows.row);
    }
    return rows_close(&rows);
}

/* ---- merging ---- */

/* The first slot from `from` on that has a price, or lacks one. */
static size_t find_slot(const struct price_day *d, size_t from, bool has_price)
{
    while (from < d->local.slot_count && (d->slots[from].band != NULL) != has_price) {
        from++;
    }
    return from;
}

/* A file in another time zone, or of Tempo days, begins and ends within a day. */
static void report_incomplete(struct month *m, const struct price_day *d)
{
    const struct schedule *s = m->stated;
    const size_t begin = find_slot(d, 0, true);
    const size_t end = find_slot(d, begin, false);
    const bool is_first = d == s->days[0];
    const bool is_last = d == s->days[s->day_count - 1];
    const bool is_edge = is_first != is_last && find_slot(d, end, true) == d->local.slot_count &&
                         (is_first ? end == d->local.slot_count : begin == 0);
    const size_t hole = begin > 0 ? 0 : end;
    char from[SCHEDULE_CLOCK_TEXT_SIZE];
    char to[SCHEDULE_CLOCK_TEXT_SIZE];
    const char *time =
        arena_printf(&m->arena, "%s %s-%s", (const char *)date_text(&m->arena, d->local.day).data,
                     local_day_clock(m->zone, &d->local, hole, from),
                     local_day_clock(m->zone, &d->local, find_slot(d, hole, true), to));
    if (is_edge) {
        find_note(&m->import->findings, &d->at, bytes_text(time),
                  "this day is skipped, since the files lack these of its prices; import it "
                  "together with the file that has them");
        return;
    }
    find_fault(
        &m->import->findings, &d->at, bytes_text(time),
        "the schedule '%s' has no price at this time, and a day needs all of its prices; add "
        "the missing rows",
        s->name);
    m->has_error = true;
}

static json_t *slot_json(struct month *m, struct price_slot slot)
{
    return json_pack("{ss ss}", "band", slot.band, "price", price_text(slot.price, &m->arena));
}

static void note_change(struct month *m, const struct price_day *old, const struct price_day *new,
                        size_t slot)
{
    const struct bytes date = date_text(&m->arena, new->local.day);
    char clock[SCHEDULE_CLOCK_TEXT_SIZE];
    if (m->changed++ == 0) {
        m->first_change =
            json_pack("{ss ss so so}", "day", (const char *)date.data, "time",
                      local_day_clock(m->zone, &new->local, slot, clock), "old",
                      slot_json(m, old->slots[slot]), "new", slot_json(m, new->slots[slot]));
    }
    price_changes_reprice(m->changes, new->local.day, new->local.day);
    if (new->local.day < m->changes->today && m->changes->reason == NULL) {
        find_fault(&m->import->findings, NULL, date,
                   "the schedule '%s' has other prices on these past days; give --reason TEXT to "
                   "correct them, or keep them with --from DATE or a column 'valid from'",
                   m->stated->name);
        findings_suggest(&m->import->findings, "reason", NULL);
        m->has_error = true;
    }
}

static void merge_day(struct month *m, const struct price_day *stated)
{
    struct price_day *recorded = &m->days[stated->local.day - m->first];
    struct price_day merged = *stated;
    const size_t count = merged.local.slot_count;
    size_t differs = count;
    for (size_t i = count; i-- > 0;) {
        if (merged.slots[i].band == NULL) {
            merged.slots[i] = recorded->slots[i];
        }
        if (!price_slots_equal(merged.slots[i], recorded->slots[i])) {
            differs = i;
        }
    }
    if (find_slot(&merged, 0, false) < count) {
        report_incomplete(m, stated);
        return;
    }
    if (differs == count) {
        return;
    }
    if (m->added + m->changed == 0) {
        m->at = stated->at;
    }
    if (recorded->local.slot_count == 0) {
        m->added++;
    } else {
        note_change(m, recorded, &merged, differs);
    }
    for (size_t i = 0; i < count; i++) {
        if (merged.slots[i].price < m->lowest) {
            m->lowest = merged.slots[i].price;
        }
        if (merged.slots[i].price > m->highest) {
            m->highest = merged.slots[i].price;
        }
    }
    *recorded = merged;
}

/* ---- bands ---- */

static size_t band_number(const struct month *m, const char *band)
{
    size_t i = 0;
    while (i < m->band_count && strcmp(m->bands[i], band) != 0) {
        i++;
    }
    return i;
}

static bool is_band_used(const struct month *m, const char *band)
{
    for (const struct price_day *d = m->days; d < m->days + MONTH_DAYS_MAX; d++) {
        for (size_t i = 0; i < d->local.slot_count; i++) {
            if (strcmp(d->slots[i].band, band) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Recorded bands keep their numbers: otherwise every day would count as changed. A new band takes
 * the place of an unused one only if the month is full. */
static bool add_band(struct month *m, const char *band)
{
    size_t number = band_number(m, band);
    if (number < m->band_count) {
        return true;
    }
    if (number == MONTH_BANDS_MAX) {
        for (number = 0; number < MONTH_BANDS_MAX && is_band_used(m, m->bands[number]);) {
            number++;
        }
    }
    if (number == MONTH_BANDS_MAX) {
        find_fault(&m->import->findings, &m->at, date_text(&m->arena, m->first),
                   "the schedule '%s' has more than %d bands in this month; give rows with "
                   "different prices the same band",
                   m->stated->name, MONTH_BANDS_MAX);
        return false;
    }
    m->bands[number] = band;
    m->band_count += number == m->band_count;
    return true;
}

static bool number_bands(struct month *m)
{
    for (const struct price_day *d = m->days; d < m->days + MONTH_DAYS_MAX; d++) {
        for (size_t i = 0; i < d->local.slot_count; i++) {
            if (!add_band(m, d->slots[i].band)) {
                return false;
            }
        }
    }
    return true;
}

/* ---- the event ---- */

static json_t *bands_json(const struct month *m)
{
    json_t *names = json_array();
    for (size_t i = 0; i < m->band_count; i++) {
        json_array_append_new(names, json_string(m->bands[i]));
    }
    return names;
}

static json_t *days_json(struct month *m)
{
    json_t *days = json_array();
    for (const struct price_day *d = m->days; d < m->days + MONTH_DAYS_MAX; d++) {
        if (d->local.slot_count == 0) {
            continue;
        }
        json_t *prices = json_array();
        json_t *bands = json_array();
        for (size_t i = 0; i < d->local.slot_count; i++) {
            json_array_append_new(prices, json_string(price_text(d->slots[i].price, &m->arena)));
            json_array_append_new(bands,
                                  json_integer((json_int_t)band_number(m, d->slots[i].band)));
        }
        json_array_append_new(days, json_pack("{so so so}", "day", day_to_json(d->local.day),
                                              "prices", prices, "bands", bands));
    }
    return days;
}

static err add_event(struct month *m)
{
    struct price_changes *c = m->changes;
    bool accepted = false;
    const struct member_event event = {
        .at = m->at,
        .name = SCHEDULE_EVENT,
        .args = json_pack("{ss so so so ss*}", "name", m->stated->name, "period",
                          day_to_json(m->first), "bands", bands_json(m), "days", days_json(m),
                          "reason", m->changed > 0 ? c->reason : NULL)};
    TRY(member_trial_send(c->trial, event, &accepted));
    json_array_append_new(
        c->schedules,
        json_pack("{ss ss# sI sI so ss ss sO*}", "schedule", m->stated->name, "month",
                  (const char *)date_text(&m->arena, m->first).data, (int)strlen("YYYY-MM"),
                  "added", (json_int_t)m->added, "changed", (json_int_t)m->changed, "bands",
                  bands_json(m), "lowest", price_text(m->lowest, &m->arena), "highest",
                  price_text(m->highest, &m->arena), "first_change", m->first_change));
    return err_ok();
}

/* Takes the stated days from *next on that are in the month. */
static err plan_month(struct month *m, size_t *next)
{
    const struct schedule *s = m->stated;
    TRY(read_month(m, "price_bands", take_bands));
    TRY(read_month(m, "day_prices", take_day));
    for (; *next < s->day_count && s->days[*next]->local.day < month_after(m->first); ++*next) {
        merge_day(m, s->days[*next]);
    }
    return m->has_error || m->added + m->changed == 0 || !number_bands(m) ? err_ok() : add_event(m);
}

/* A wrong unit would go unnoticed: the limits of a price by time hide what it does. */
static void check_magnitude(struct price_changes *c, const struct schedule *s)
{
    struct list_import *import = c->trial->import;
    const int64_t limit =
        rules_term_number(import->law->programs[0], bytes_text("highest_price"), c->today);
    size_t count = 0;
    size_t above = 0;
    int64_t most = 0;
    for (size_t n = 0; n < s->day_count; n++) {
        const struct price_day *d = s->days[n];
        for (const struct price_slot *q = d->slots; q < d->slots + d->local.slot_count; q++) {
            count += q->band != NULL;
            above += q->band != NULL && q->price > limit;
            if (q->band != NULL && q->price > most) {
                most = q->price;
            }
        }
    }
    const struct bytes highest = bytes_text(price_text(most, &import->arena));
    if (above * 100 > count * PRICE_SPIKES_PERCENT) {
        find_fault(&import->findings, &s->days[0]->at, highest,
                   "%zu percent of the prices of '%s' exceed the contract's highest price of %s, "
                   "which would be billed instead; check their unit",
                   above * 100 / count, s->name, price_text(limit, &import->arena));
    } else if (price_is_tiny(most)) {
        find_fault(&import->findings, &s->days[0]->at, highest,
                   "no price of '%s' is higher than this, which is less than a cent; check their "
                   "unit",
                   s->name);
    }
}

static err plan_schedule(struct price_changes *c, const struct schedule *s, struct civil_zone zone,
                         struct month *m)
{
    struct list_import *import = c->trial->import;
    size_t next = 0;
    while (next < s->day_count && s->days[next]->local.day < c->earliest) {
        next++;
    }
    if (next > 0) {
        find_note(&import->findings, &s->days[0]->at, date_text(&import->arena, c->earliest),
                  "the contract takes prices from this day on; earlier ones are skipped");
    }
    err e = err_ok();
    while (next < s->day_count && !failed(e)) {
        *m = (struct month){.changes = c,
                            .import = import,
                            .zone = zone,
                            .stated = s,
                            .first = civil_day_month(s->days[next]->local.day),
                            .lowest = INT64_MAX,
                            .highest = INT64_MIN};
        arena_init(&m->arena, SESSION_ARENA);
        e = plan_month(m, &next);
        json_decref(m->first_change);
        arena_done(&m->arena);
    }
    return e;
}

err schedule_changes_plan(struct price_changes *c, const struct schedules *stated)
{
    struct month *month = arena_new(&c->trial->import->arena, 1, sizeof *month);
    for (size_t i = 0; i < stated->count; i++) {
        check_magnitude(c, &stated->items[i]);
        TRY(plan_schedule(c, &stated->items[i], stated->zone, month));
    }
    return err_ok();
}
