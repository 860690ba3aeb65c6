#include "apps/energy/keys/key_text.h"

#include <stdlib.h>

enum { HOUR_S = 3600, DAY_S = 86400 };

/* What the fields of a template stand for. */
struct position {
    int64_t start_s, stamp_s;
    const struct key_column *consumer;
    int64_t coefficient; /* in units of the last decimal */
};

static int64_t hour_of_year(const struct key_table *t, int64_t utc_s)
{
    const int32_t new_year = t->first_day - (civil_day_of_year(t->first_day) - 1);
    int64_t year_s = 0;
    (void)zone_instant(t->zone, (int64_t)new_year * DAY_S, &year_s);
    return ((utc_s - year_s) / HOUR_S) + 1;
}

static void put_coefficient(const struct key_layout *l, int64_t coefficient, struct buf *out)
{
    const int64_t one = (int64_t)num_power10(l->decimals);
    buf_printf(out, "%lld", (long long)(coefficient / one));
    if (l->decimals > 0) {
        buf_printf(out, "%c%0*lld", l->decimal_sign, (int)l->decimals,
                   (long long)(coefficient % one));
    }
}

static void put_field(const struct key_file *f, enum key_field field, const struct position *at,
                      struct buf *out)
{
    const int64_t local_s = zone_local(f->table->zone, at->stamp_s);
    const struct civil_date date = civil_day_split((int32_t)(local_s / DAY_S));
    const int offset_minutes = (int)((local_s - at->stamp_s) / 60);
    switch (field) {
    case KEY_OPERATION:
        buf_put_text(out, f->operation);
        break;
    case KEY_PRODUCER:
        buf_put_text(out, f->producer->number);
        break;
    case KEY_YEAR:
        buf_printf(out, "%04d", (int)date.year);
        break;
    case KEY_MONTH:
        buf_printf(out, "%02d", (int)date.month);
        break;
    case KEY_DAY:
        buf_printf(out, "%02d", (int)date.day);
        break;
    case KEY_LAST_DAY:
        buf_printf(out, "%02d", (int)f->table->day_count);
        break;
    case KEY_HOUR:
        buf_printf(out, "%02d", (int)(local_s % DAY_S / HOUR_S));
        break;
    case KEY_MINUTE:
        buf_printf(out, "%02d", (int)(local_s % HOUR_S / 60));
        break;
    case KEY_OFFSET:
        buf_printf(out, "%c%02d:%02d", offset_minutes < 0 ? '-' : '+', abs(offset_minutes) / 60,
                   abs(offset_minutes) % 60);
        break;
    case KEY_HOUR_OF_YEAR:
        buf_printf(out, "%04lld", (long long)hour_of_year(f->table, at->start_s));
        break;
    case KEY_METER:
        buf_put_text(out, at->consumer->number);
        break;
    case KEY_COEFFICIENT:
        put_coefficient(f->layout, at->coefficient, out);
        break;
    case KEY_FIELDS:
        require(false);
    }
}

static void put(const struct key_file *f, const struct key_part *part, const struct position *at,
                struct buf *out)
{
    for (; part != NULL; part = part->next) {
        buf_put_bytes(out, part->text);
        if (part->next != NULL) {
            put_field(f, part->field, at, out);
        }
    }
}

static void begin_line(const struct key_file *f, struct buf *out)
{
    buf_put_text(out, out->size == 0 ? "" : f->layout->uses_crlf ? "\r\n" : "\n");
}

static struct position start_of(const struct key_table *t)
{
    return (struct position){.start_s = t->start_s, .stamp_s = t->start_s};
}

void key_file_name(const struct key_file *f, struct buf *out)
{
    const struct position at = start_of(f->table);
    require(f->layout->per_producer == (f->producer != NULL));
    put(f, f->layout->file, &at, out);
}

static void put_header(const struct key_file *f, struct buf *out)
{
    const struct key_table *t = f->table;
    struct position at = start_of(t);
    put(f, f->layout->header, &at, out);
    for (at.consumer = t->columns; at.consumer < t->columns + t->column_count; at.consumer++) {
        put(f, at.consumer->produces ? NULL : f->layout->header_each, &at, out);
    }
}

static int128 sum(const int64_t *values, size_t count)
{
    int128 total = 0;
    for (size_t i = 0; i < count; i++) {
        total += values[i];
    }
    return total;
}

/* Returns whether the coefficients add up to 100 %. */
static bool put_period(const struct key_file *f, size_t first, size_t count, struct buf *out)
{
    const struct key_layout *l = f->layout;
    const struct key_table *t = f->table;
    const int128 whole = num_power10(l->decimals) * (l->is_percent ? 100 : 1);
    const bool is_idle = f->producer != NULL && l->source != KEY_STATIC &&
                         sum(f->producer->values + first, count) == 0;
    const int128 total = is_idle ? 0 : sum(t->totals + first, count);
    struct position at = {.start_s = t->start_s + ((int64_t)first * KEY_SLOT_S)};
    int128 written = 0;
    at.stamp_s = at.start_s;
    if (l->stamps_end && l->source != KEY_STATIC) {
        at.stamp_s += (int64_t)count * KEY_SLOT_S;
    }
    if (l->row_each != NULL) {
        begin_line(f, out);
        put(f, l->row, &at, out);
    }
    for (at.consumer = t->columns; at.consumer < t->columns + t->column_count; at.consumer++) {
        if (at.consumer->produces) {
            continue;
        }
        at.coefficient =
            total == 0 ? 0 : (int64_t)(sum(at.consumer->values + first, count) * whole / total);
        written += at.coefficient;
        if (l->row_each == NULL) {
            begin_line(f, out);
        }
        put(f, l->row_each != NULL ? l->row_each : l->row, &at, out);
    }
    require(written <= whole);
    return written == whole;
}

struct key_file_facts key_file_text(const struct key_file *f, struct buf *out)
{
    const size_t slots = f->table->slot_count;
    const size_t step = f->layout->source == KEY_BY_HOUR ? HOUR_S / KEY_SLOT_S : 1;
    struct key_file_facts facts = {0};
    require(out->size == 0);
    put_header(f, out);
    for (size_t first = 0; first < slots; first += step) {
        facts.periods++;
        facts.below_whole +=
            !put_period(f, first, slots - first < step ? slots - first : step, out);
    }
    if (f->layout->final_line_end) {
        begin_line(f, out);
    }
    return facts;
}
