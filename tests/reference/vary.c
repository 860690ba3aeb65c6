#include "tests/reference/vary.h"

#include <string.h>

#define PICK(seed, array) ((array)[seed_below((seed), sizeof(array) / sizeof((array)[0]))])

static int64_t vary_number(struct seed *seed, int64_t number)
{
    static const int64_t LIMITS[] = {
        0,         INT64_MAX,        INT64_MIN,           INT64_MAX / 2,        INT32_MAX,
        INT32_MIN, INT64_C(1) << 32, INT64_C(3037000500), INT64_C(10000000000), INT64_MAX / 1000,
    };
    const uint64_t near = seed_below(seed, 3) - 1;
    switch (seed_below(seed, 5)) {
    case 0:
        return (int64_t)((uint64_t)PICK(seed, LIMITS) + near);
    case 1:
        return (int64_t)seed_signed(seed, 63);
    case 2:
        return (int64_t)((uint64_t)num_power10((unsigned)seed_below(seed, 19)) + near);
    case 3:
        return (int64_t)seed_signed(seed, 16);
    default:
        return (int64_t)((uint64_t)number + near);
    }
}

static int64_t vary_day(struct seed *seed, int64_t day)
{
    static const int64_t LIMITS[] = {CIVIL_DAY_MIN, CIVIL_DAY_MAX, 0, 9862, 11016, 47540};
    switch (seed_below(seed, 4)) {
    case 0:
        return PICK(seed, LIMITS) + (int64_t)seed_signed(seed, 2);
    case 1:
        return CIVIL_DAY_MIN + (int64_t)seed_below(seed, CIVIL_DAY_MAX - CIVIL_DAY_MIN);
    default:
        return day % CIVIL_DAY_MAX + (int64_t)seed_signed(seed, 9);
    }
}

static struct bytes vary_text(struct seed *seed, struct bytes text, struct arena *arena)
{
    static const char OCTETS[] = "\0\1\n\x1f \"\\\x7f"
                                 "09az.-";
    const size_t size = seed_below(seed, 2) == 0 ? text.size : seed_below(seed, 42);
    uint8_t *copy = arena_new(arena, size + 1, 1);
    for (size_t i = 0; i < size; i++) {
        copy[i] = i < text.size ? text.data[i] : 'x';
    }
    copy[seed_below(seed, size + 1)] = (uint8_t)PICK(seed, OCTETS);
    return bytes_of(copy, size);
}

static void vary_amount(struct seed *seed, struct raw *v)
{
    static const char *const UNITS[] = {"EUR", "Wh",      "kWh",     "MWh",   "h",    "min", "kg",
                                        "pct", "EUR/kWh", "EUR/MWh", "EUR/h", "EUR/", "",    "x"};
    const uint64_t how = seed_below(seed, 10);
    if (how == 0) {
        v->as.amount.unit = bytes_text(PICK(seed, UNITS));
    } else if (how == 1) {
        v->as.amount.decimals = (uint32_t)seed_below(seed, 11);
    } else {
        v->as.amount.count = vary_number(seed, v->as.amount.count);
    }
}

/* Items are left out, repeated and changed. */
static void vary_list(struct seed *seed, struct raw *v, struct arena *arena)
{
    const size_t had = v->as.list.count;
    const uint64_t how = seed_below(seed, 8);
    const size_t count = how == 0 ? seed_below(seed, 200) : how == 1 ? seed_below(seed, 7) : had;
    struct raw *items = arena_new(arena, count + 1, sizeof *items);
    for (size_t i = 0; i < count; i++) {
        items[i] = v->as.list.items[i % had];
        if (i >= had || seed_below(seed, had) == 0) {
            items[i] = vary(seed, items[i], arena);
        }
    }
    v->as.list.items = items;
    v->as.list.count = count;
}

static void vary_record(struct seed *seed, struct raw *v, struct arena *arena)
{
    const size_t count = v->as.record.count;
    struct raw_field *fields = arena_new(arena, count, sizeof *fields);
    memcpy(fields, v->as.record.fields, count * sizeof *fields);
    struct raw_field *f = &fields[seed_below(seed, count)];
    if (seed_below(seed, 40) == 0) {
        *f = fields[seed_below(seed, count)];
    } else if (seed_below(seed, 40) == 0) {
        f->name = vary_text(seed, f->name, arena);
    } else {
        f->value = vary(seed, f->value, arena);
    }
    v->as.record.fields = fields;
}

/* Recursion follows the arguments, whose depth their readers limit. */
struct raw vary(struct seed *seed, struct raw args, struct arena *arena)
{
    struct raw v = args;
    if (v.kind == RAW_BOOL) {
        v.as.truth = !v.as.truth;
    } else if (v.kind == RAW_INT || v.kind == RAW_DURATION) {
        v.as.number = vary_number(seed, v.as.number);
    } else if (v.kind == RAW_DATE) {
        v.as.number = vary_day(seed, v.as.number);
    } else if (v.kind == RAW_TIME) {
        v.as.time.seconds =
            vary_day(seed, v.as.time.seconds / 86400) * 86400 + 900 * (int64_t)seed_below(seed, 96);
        v.as.time.nanos = seed_below(seed, 4) == 0 ? (uint32_t)seed_below(seed, 1000000000) : 0;
    } else if (v.kind == RAW_TEXT || v.kind == RAW_OCTETS) {
        v.as.text = vary_text(seed, v.as.text, arena);
    } else if (v.kind == RAW_AMOUNT) {
        vary_amount(seed, &v);
    } else if (v.kind == RAW_LIST && v.as.list.count > 0) {
        vary_list(seed, &v, arena);
    } else if (v.kind == RAW_RECORD && v.as.record.count > 0) {
        vary_record(seed, &v, arena);
    }
    return v;
}
