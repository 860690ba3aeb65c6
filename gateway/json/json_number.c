#include "gateway/json/json_number.h"

#include <stdckdint.h>

#include "base/require.h"

enum { EXPONENT_MAX = 100000000 }; /* more than a text has digits */
#define DOUBLE_EXACT_MAX (UINT64_C(1) << 53)

static const struct form {
    enum wire_type wire;
    unsigned bits;
    bool is_signed, zigzag;
} FORMS[] = {
    [DESCRIPTOR_BOOL] = {WIRE_VARINT, 1, false, false},
    [DESCRIPTOR_INT32] = {WIRE_VARINT, 32, true, false},
    [DESCRIPTOR_INT64] = {WIRE_VARINT, 64, true, false},
    [DESCRIPTOR_UINT32] = {WIRE_VARINT, 32, false, false},
    [DESCRIPTOR_UINT64] = {WIRE_VARINT, 64, false, false},
    [DESCRIPTOR_SINT32] = {WIRE_VARINT, 32, true, true},
    [DESCRIPTOR_SINT64] = {WIRE_VARINT, 64, true, true},
    [DESCRIPTOR_FIXED32] = {WIRE_FIXED32, 32, false, false},
    [DESCRIPTOR_FIXED64] = {WIRE_FIXED64, 64, false, false},
    [DESCRIPTOR_SFIXED32] = {WIRE_FIXED32, 32, true, false},
    [DESCRIPTOR_SFIXED64] = {WIRE_FIXED64, 64, true, false},
    [DESCRIPTOR_ENUM] = {WIRE_VARINT, 32, true, false},
    [DESCRIPTOR_STRING] = {WIRE_BYTES, 0, false, false},
    [DESCRIPTOR_BYTES] = {WIRE_BYTES, 0, false, false},
    [DESCRIPTOR_MESSAGE] = {WIRE_BYTES, 0, false, false},
};

enum wire_type json_wire_type(enum descriptor_type type)
{
    return FORMS[type].wire;
}

bool json_number_is_wide(enum descriptor_type type)
{
    return FORMS[type].bits == 64;
}

static uint64_t mask_of(enum descriptor_type type)
{
    require(FORMS[type].bits > 0);
    return UINT64_MAX >> (64 - FORMS[type].bits);
}

uint64_t json_number_max(enum descriptor_type type)
{
    return mask_of(type) >> FORMS[type].is_signed;
}

uint64_t json_number_min_magnitude(enum descriptor_type type)
{
    return FORMS[type].is_signed ? json_number_max(type) + 1 : 0;
}

void json_number_encode(enum descriptor_type type, struct json_number n, struct buf *b)
{
    const struct form *form = &FORMS[type];
    require(n.magnitude <= (n.negative ? json_number_min_magnitude(type) : json_number_max(type)));
    const uint64_t value = form->zigzag ? 2 * n.magnitude - n.negative
                           : n.negative ? 0 - n.magnitude
                                        : n.magnitude;
    if (form->wire == WIRE_VARINT) {
        wire_put_varint(b, value);
        return;
    }
    for (unsigned shift = 0; shift < form->bits; shift += 8) {
        buf_put_u8(b, (uint8_t)(value >> shift));
    }
}

struct json_number json_number_decode(enum descriptor_type type, uint64_t value)
{
    if (type == DESCRIPTOR_BOOL) {
        return (struct json_number){value != 0, false};
    }
    value &= mask_of(type);
    if (FORMS[type].zigzag) {
        return (struct json_number){(value >> 1) + (value & 1), (value & 1) != 0};
    }
    const bool negative = value > json_number_max(type);
    return (struct json_number){negative ? mask_of(type) - value + 1 : value, negative};
}

static bool take(struct cursor *c, uint8_t wanted)
{
    const bool there = c->at < c->size && c->data[c->at] == wanted;
    c->at += there;
    return there;
}

/* One at least. */
static struct bytes take_digits(struct cursor *c)
{
    size_t size = 0;
    while (size < cursor_left(c) && c->data[c->at + size] >= '0' && c->data[c->at + size] <= '9') {
        size++;
    }
    if (size == 0) {
        cursor_fail(c);
    }
    return cursor_bytes(c, size);
}

static int64_t take_exponent(struct cursor *c)
{
    const bool negative = !take(c, '+') && take(c, '-');
    const struct bytes digits = take_digits(c);
    int64_t exponent = 0;
    for (size_t i = 0; i < digits.size && exponent < EXPONENT_MAX; i++) {
        exponent = exponent * 10 + (digits.data[i] - '0');
    }
    return negative ? -exponent : exponent;
}

static bool append_digit(uint64_t *value, unsigned digit)
{
    return !ckd_mul(value, *value, 10) && !ckd_add(value, *value, digit);
}

/* The digits of both parts in a row, of which `point` stand before the decimal point. */
static enum json_reading evaluate(struct bytes whole, struct bytes fraction, int64_t point,
                                  uint64_t *ret)
{
    const int64_t count = (int64_t)(whole.size + fraction.size);
    uint64_t value = 0;
    for (int64_t i = 0; i < count; i++) {
        const size_t at = (size_t)i;
        const uint8_t digit = at < whole.size ? whole.data[at] : fraction.data[at - whole.size];
        if (i >= point && digit != '0') {
            return JSON_NUMBER_FRACTION;
        }
        if (i < point && !append_digit(&value, (unsigned)(digit - '0'))) {
            return JSON_NUMBER_HUGE;
        }
    }
    for (int64_t i = count; i < point && value != 0; i++) {
        if (!append_digit(&value, 0)) {
            return JSON_NUMBER_HUGE;
        }
    }
    *ret = value;
    return JSON_NUMBER_WHOLE;
}

enum json_reading json_number_parse(struct bytes text, struct json_number *ret)
{
    struct cursor c = cursor_of(text);
    const bool negative = take(&c, '-');
    const struct bytes whole = take_digits(&c);
    const bool plain = cursor_left(&c) == 0;
    const struct bytes fraction = take(&c, '.') ? take_digits(&c) : bytes_text("");
    const int64_t exponent = take(&c, 'e') || take(&c, 'E') ? take_exponent(&c) : 0;
    if (!cursor_done(&c) || (whole.size > 1 && whole.data[0] == '0')) {
        return JSON_NUMBER_MALFORMED;
    }
    uint64_t value = 0;
    const enum json_reading read =
        evaluate(whole, fraction, (int64_t)whole.size + exponent, &value);
    if (read != JSON_NUMBER_WHOLE) {
        return read;
    }
    if (!plain && value > DOUBLE_EXACT_MAX) {
        return JSON_NUMBER_ROUNDED;
    }
    *ret = (struct json_number){value, negative && value != 0};
    return JSON_NUMBER_WHOLE;
}
