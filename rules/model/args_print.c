/* An Args message as JSON, for a reader who does not have the contract. */
#include "base/hex.h"
#include "base/limits.h"
#include "base/utf8.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/input.h"

static bool put_value(struct buf *out, const struct raw *v, struct arena *a);

static void put_text(struct buf *out, const char *text)
{
    canon_put_string(out, bytes_text(text));
}

static bool put_amount(struct buf *out, const struct raw *v, struct arena *a)
{
    char number[NUM_TEXT_MAX];
    if (v->as.amount.decimals > NUM_DECIMALS_MAX || !utf8_valid(v->as.amount.unit) ||
        memchr(v->as.amount.unit.data, '\0', v->as.amount.unit.size) != NULL) {
        return false;
    }
    num_print_decimal(v->as.amount.count, 1, v->as.amount.decimals, number);
    put_text(out, arena_printf(a, "%s %.*s", number, BYTES_ARG(v->as.amount.unit)));
    return true;
}

static bool put_list(struct buf *out, const struct raw *v, struct arena *a)
{
    bool valid = true;
    buf_put_text(out, "[");
    for (size_t i = 0; valid && i < v->as.list.count; i++) {
        buf_put_text(out, i == 0 ? "" : ",");
        valid = put_value(out, &v->as.list.items[i], a);
    }
    buf_put_text(out, "]");
    return valid;
}

static bool put_record(struct buf *out, const struct raw *v, struct arena *a)
{
    bool valid = true;
    buf_put_text(out, "{");
    for (size_t i = 0; valid && i < v->as.record.count; i++) {
        buf_put_text(out, i == 0 ? "" : ",");
        canon_put_string(out, v->as.record.fields[i].name);
        buf_put_text(out, ":");
        valid = put_value(out, &v->as.record.fields[i].value, a);
    }
    buf_put_text(out, "}");
    return valid;
}

static void put_hex(struct buf *out, struct bytes value, struct arena *a)
{
    char *text = arena_new(a, 2 * value.size + 1, 1);
    hex_encode(value, text);
    put_text(out, text);
}

static bool put_temporal(struct buf *out, const struct raw *v)
{
    char duration[CIVIL_DURATION_TEXT_MAX];
    if (v->kind == RAW_DATE && civil_day_valid(v->as.number)) {
        canon_put_day(out, (int32_t)v->as.number);
    } else if (v->kind == RAW_TIME && civil_time_valid(v->as.time)) {
        canon_put_time(out, v->as.time);
    } else if (v->kind == RAW_DURATION) {
        civil_duration_print(v->as.number, duration);
        put_text(out, duration);
    } else {
        return false;
    }
    return true;
}

/* The decoder has limited the depth of the recursion. */
static bool put_value(struct buf *out, const struct raw *v, struct arena *a)
{
    char number[NUM_TEXT_MAX];
    switch (v->kind) {
    case RAW_BOOL:
        buf_put_text(out, v->as.truth ? "true" : "false");
        return true;
    case RAW_INT:
        num_print(v->as.number, number);
        buf_put_text(out, number);
        return true;
    case RAW_TEXT:
        canon_put_string(out, v->as.text);
        return true;
    case RAW_OCTETS:
        put_hex(out, v->as.text, a);
        return true;
    case RAW_AMOUNT:
        return put_amount(out, v, a);
    case RAW_LIST:
        return put_list(out, v, a);
    case RAW_RECORD:
        return put_record(out, v, a);
    default:
        return put_temporal(out, v);
    }
}

bool rules_args_print(struct bytes args, struct buf *out)
{
    struct arena arena;
    struct raw record;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    const bool valid = input_decode(args, &arena, &record) && put_record(out, &record, &arena);
    arena_done(&arena);
    return valid && !out->overflow;
}
