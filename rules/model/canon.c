/* Canonical JSON (13.1, 13.2), stored keys and rows (11.4), and the hash of tokens (13.4): the
 * bytes that nodes agree on. */
#include "rules/model/canon.h"

#include <endian.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/model/direct.h"

/* ---- JSON ---- */

/* Octets from..to of a text, which may be empty and then without address. */
static void put_span(struct buf *out, struct bytes text, size_t from, size_t to)
{
    require(from <= to);
    if (from < to) {
        buf_put(out, text.data + from, to - from);
    }
}

static bool is_plain(uint8_t c)
{
    return c >= 0x20 && c != '"' && c != '\\';
}

APART static void put_escaped(struct buf *out, struct bytes text)
{
    buf_put_u8(out, '"');
    size_t plain = 0;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        if (is_plain(c)) {
            continue;
        }
        put_span(out, text, plain, i);
        plain = i + 1;
        if (c < 0x20) {
            buf_printf(out, "\\u%04x", c);
        } else {
            buf_put_u8(out, '\\');
            buf_put_u8(out, c);
        }
    }
    put_span(out, text, plain, text.size);
    buf_put_u8(out, '"');
}

void canon_put_string(struct buf *out, struct bytes text)
{
    struct direct d = direct_begin(out);
    direct_string(&d, text);
    if (!direct_end(out, d)) {
        put_escaped(out, text);
    }
}

void canon_put_name(struct buf *out, struct bytes name)
{
    struct direct d = direct_begin(out);
    direct_name(&d, name);
    if (!direct_end(out, d)) {
        put_escaped(out, name);
    }
}

APART static void put_number(struct buf *out, int128 v)
{
    char text[NUM_TEXT_MAX];
    buf_put(out, text, num_print(v, text));
}

void canon_put_uint(struct buf *out, uint64_t v)
{
    struct direct d = direct_begin(out);
    direct_int(&d, v);
    if (!direct_end(out, d)) {
        put_number(out, v);
    }
}

void canon_put_day(struct buf *out, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    canon_put_name(out, bytes_of(text, civil_day_print(day, text)));
}

void canon_put_time(struct buf *out, struct civil_time time)
{
    char text[CIVIL_TIME_TEXT_MAX];
    canon_put_name(out, bytes_of(text, civil_time_print(time, text)));
}

APART static void put_amount(struct buf *out, const struct rules_registry *r, const struct type *t,
                             int128 v)
{
    buf_put_u8(out, '"');
    if (t->measure != NULL) {
        measure_print(t->measure, v, out);
    } else {
        put_number(out, v);
        unit_print_suffix(r, &t->unit, out);
    }
    buf_put_u8(out, '"');
}

/* Writes short amounts, each with a comma after it, while there is room; returns how many. */
static size_t put_short_amounts(struct buf *out, const struct measure *m, const int128 *numbers,
                                size_t count)
{
    uint8_t suffix[16] = {' '}; /* copied whole, whatever the unit's size */
    const size_t suffix_size = m->name.size + 3;
    const unsigned decimals = m->decimals;
    uint8_t *at = canon_spare(out, DIRECT_SPARE + sizeof suffix);
    if (at == NULL || m->name.size > sizeof suffix - 3) {
        return 0;
    }
    memcpy(suffix + 1, m->name.data, m->name.size);
    suffix[suffix_size - 2] = '"';
    suffix[suffix_size - 1] = ',';
    const uint8_t *last = out->data + out->capacity - DIRECT_SPARE - sizeof suffix;
    size_t i = 0;
    for (; i < count && at < last && digits_fit(numbers[i], 0); i++) {
        *at++ = '"';
        at += digits_print((uint32_t)numbers[i], decimals, (char *)at);
        memcpy(at, suffix, sizeof suffix);
        at += suffix_size;
    }
    out->size = (size_t)(at - out->data);
    return i;
}

void canon_put_numbers(struct buf *out, const struct rules_registry *r, const struct type *t,
                       const int128 *numbers, size_t count)
{
    const bool decimal = t->kind == TYPE_AMOUNT && direct_is_decimal(t->measure);
    buf_put_u8(out, '[');
    for (size_t i = 0; i < count; i++) {
        i += decimal ? put_short_amounts(out, t->measure, numbers + i, count - 1 - i) : 0;
        canon_put_datum(out, r, t, (union datum){.number = numbers[i]});
        if (i + 1 < count) {
            buf_put_u8(out, ',');
        }
    }
    buf_put_u8(out, ']');
}

APART static void put_ratio(struct buf *out, const struct rules_registry *r, const struct type *t,
                      const struct num_ratio *v)
{
    buf_put_text(out, "\"(");
    put_number(out, v->num);
    buf_put_u8(out, '/');
    put_number(out, v->den);
    buf_put_u8(out, ')');
    unit_print_suffix(r, &t->unit, out);
    buf_put_u8(out, '"');
}

APART static void put_octets(struct buf *out, struct bytes octets)
{
    static const char digits[] = "0123456789abcdef";
    buf_put_u8(out, '"');
    for (size_t i = 0; i < octets.size; i++) {
        buf_put_u8(out, (uint8_t)digits[octets.data[i] >> 4]);
        buf_put_u8(out, (uint8_t)digits[octets.data[i] & 15]);
    }
    buf_put_u8(out, '"');
}

APART static void put_duration(struct buf *out, int128 nanos)
{
    char text[CIVIL_DURATION_TEXT_MAX];
    size_t size = civil_duration_print((int64_t)nanos, text);
    canon_put_string(out, bytes_of(text, size));
}

void canon_put_keys(struct buf *out, const struct rules_registry *r, const struct field *fields,
                    const struct value *values, uint32_t count)
{
    buf_put_u8(out, '[');
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) {
            buf_put_u8(out, ',');
        }
        canon_put_datum(out, r, fields[i].type, values[i].as);
    }
    buf_put_u8(out, ']');
}

APART static void put_any(struct buf *out, const struct rules_registry *r, const struct type *t,
                          union datum v);

APART static void put_field(struct buf *out, const struct rules_registry *r, uint8_t before,
                            const struct field *f, union datum v)
{
    buf_put_u8(out, before);
    canon_put_name(out, f->name);
    buf_put_u8(out, ':');
    put_any(out, r, f->type, v);
}

void canon_put_fields(struct buf *out, const struct rules_registry *r, const struct field *fields,
                      const struct value *values, uint32_t count)
{
    uint8_t before = '{';
    for (uint32_t i = 0; i < count; i++) {
        if (!values[i].present) {
            continue;
        }
        struct direct d = direct_begin(out);
        direct_mark(&d, before);
        direct_name(&d, fields[i].name);
        direct_mark(&d, ':');
        direct_datum(&d, fields[i].type, values[i].as);
        if (!direct_end(out, d)) {
            put_field(out, r, before, &fields[i], values[i].as);
        }
        before = ',';
    }
    if (before == '{') {
        buf_put_u8(out, '{');
    }
    buf_put_u8(out, '}');
}

APART static void put_list(struct buf *out, const struct rules_registry *r, const struct type *t,
                           union datum v)
{
    buf_put_u8(out, '[');
    for (size_t i = 0; i < v.list.count; i++) {
        if (i > 0) {
            buf_put_u8(out, ',');
        }
        canon_put_datum(out, r, t->item, v.list.items[i].as);
    }
    buf_put_u8(out, ']');
}

/* Recursion follows the type, whose nesting the parser limits. */
static void put_any(struct buf *out, const struct rules_registry *r, const struct type *t,
                    union datum v)
{
    switch (t->kind) {
    case TYPE_BOOL:
        canon_put(out, v.truth ? bytes_text("true") : bytes_text("false"));
        return;
    case TYPE_INT:
        put_number(out, v.number);
        return;
    case TYPE_STRING:
    case TYPE_PARTY:
        canon_put_string(out, v.text);
        return;
    case TYPE_BYTES:
        put_octets(out, v.text);
        return;
    case TYPE_DATE:
        canon_put_day(out, (int32_t)v.number);
        return;
    case TYPE_DURATION:
        put_duration(out, v.number);
        return;
    case TYPE_TIMESTAMP:
        canon_put_time(out, v.time);
        return;
    case TYPE_AMOUNT:
        put_amount(out, r, t, v.number);
        return;
    case TYPE_RATIO:
        put_ratio(out, r, t, v.ratio);
        return;
    case TYPE_RECORD:
        canon_put_fields(out, r, t->fields, v.fields, t->field_count);
        return;
    case TYPE_LIST:
        put_list(out, r, t, v);
        return;
    }
}

void canon_put_datum(struct buf *out, const struct rules_registry *r, const struct type *t,
                     union datum v)
{
    struct direct d = direct_begin(out);
    direct_datum(&d, t, v);
    if (!direct_end(out, d)) {
        put_any(out, r, t, v);
    }
}

void canon_put_value(struct buf *out, const struct rules_registry *r, const struct type *t,
                     struct value v)
{
    canon_put_datum(out, r, t, v.as);
}

/* ---- stored form ---- */

/* Numbers with the sign bit flipped, so that their octets order as they do. */
static inline void put_int(struct buf *out, int64_t v)
{
    uint64_t big = htobe64((uint64_t)v ^ UINT64_C(1) << 63);
    canon_put(out, bytes_of(&big, sizeof big));
}

static inline void put_u32(struct buf *out, uint32_t v)
{
    uint32_t big = htobe32(v);
    canon_put(out, bytes_of(&big, sizeof big));
}

static int64_t read_int(struct cursor *c)
{
    return (int64_t)(cursor_u64(c) ^ UINT64_C(1) << 63);
}

APART static void put_key_escaped(struct buf *out, struct bytes text)
{
    size_t plain = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == 0) {
            put_span(out, text, plain, i + 1);
            buf_put_u8(out, 0xFF);
            plain = i + 1;
        }
    }
    put_span(out, text, plain, text.size);
    buf_put_u16(out, 0);
}

APART static void put_key_text(struct buf *out, struct bytes text)
{
    uint8_t *to = canon_spare(out, text.size + 2);
    if (to == NULL || !escapes_copy_plain(to, text, false)) {
        put_key_escaped(out, text);
        return;
    }
    out->size += text.size + 2;
    memset(to + text.size, 0, 2);
}

APART static void put_key_time(struct buf *out, struct civil_time time)
{
    put_int(out, time.seconds);
    put_u32(out, time.nanos);
}

void canon_put_component(struct buf *out, const struct type *t, union datum v)
{
    if (type_is_text(t)) {
        put_key_text(out, v.text);
    } else if (t->kind == TYPE_DATE) {
        put_u32(out, (uint32_t)(int32_t)v.number ^ UINT32_C(1) << 31);
    } else if (t->kind == TYPE_INT || t->kind == TYPE_DURATION) {
        put_int(out, (int64_t)v.number);
    } else if (t->kind == TYPE_TIMESTAMP) {
        put_key_time(out, v.time);
    } else {
        require(t->kind == TYPE_BOOL);
        buf_put_u8(out, v.truth ? 1 : 0);
    }
}

void canon_put_key(struct buf *out, const struct type *t, struct value v)
{
    canon_put_component(out, t, v.as);
}

static bool read_key_text(struct cursor *c, struct arena *arena, struct bytes *ret)
{
    size_t start = c->at;
    uint8_t *text = arena_new(arena, cursor_left(c) + 1, 1);
    size_t size = 0;
    for (;;) {
        uint8_t octet = cursor_u8(c);
        if (octet == 0) {
            uint8_t next = cursor_u8(c);
            if (!cursor_ok(c) || (next != 0 && next != 0xFF)) {
                return false;
            }
            if (next == 0) {
                *ret = bytes_of(text, size);
                return true;
            }
        }
        text[size++] = octet;
        require(size <= c->size - start);
    }
}

/* A date, bool or time of a key or row; false: out of range. */
static bool read_scalar(struct cursor *c, const struct type *t, struct value *ret)
{
    ret->present = true;
    if (t->kind == TYPE_BOOL) {
        uint8_t truth = cursor_u8(c);
        ret->as.truth = truth == 1;
        return cursor_ok(c) && truth <= 1;
    }
    if (t->kind == TYPE_DATE) {
        ret->as.number = (int32_t)(cursor_u32(c) ^ UINT32_C(1) << 31);
        return cursor_ok(c) && civil_day_valid((int64_t)ret->as.number);
    }
    if (t->kind == TYPE_TIMESTAMP) {
        struct civil_time time = {.seconds = read_int(c)};
        time.nanos = cursor_u32(c);
        ret->as.time = time;
        return cursor_ok(c) && civil_time_valid(time);
    }
    require(t->kind == TYPE_INT || t->kind == TYPE_DURATION || t->kind == TYPE_AMOUNT);
    ret->as.number = read_int(c);
    return cursor_ok(c);
}

bool canon_read_key(struct cursor *c, const struct type *t, struct arena *arena, struct value *ret)
{
    if (type_is_text(t)) {
        ret->present = true;
        return read_key_text(c, arena, &ret->as.text);
    }
    return read_scalar(c, t, ret);
}

/* Recursion follows the type, whose nesting the parser limits. */
static void put_stored(struct buf *out, const struct type *t, struct value v)
{
    if (t->kind == TYPE_RECORD) {
        for (uint32_t i = 0; i < t->field_count; i++) {
            buf_put_u8(out, v.as.fields[i].present ? 1 : 0);
            if (v.as.fields[i].present) {
                put_stored(out, t->fields[i].type, v.as.fields[i]);
            }
        }
    } else if (t->kind == TYPE_LIST) {
        buf_put_u32(out, (uint32_t)v.as.list.count);
        for (size_t i = 0; i < v.as.list.count; i++) {
            put_stored(out, t->item, v.as.list.items[i]);
        }
    } else if (type_is_text(t)) {
        put_u32(out, (uint32_t)v.as.text.size);
        canon_put(out, v.as.text);
    } else if (t->kind == TYPE_AMOUNT) {
        put_int(out, (int64_t)v.as.number);
    } else {
        canon_put_key(out, t, v);
    }
}

APART static void put_row_from(struct buf *out, const struct type *row, const struct value *values,
                               uint32_t first)
{
    for (uint32_t i = first; i < row->field_count; i++) {
        buf_put_u8(out, values[i].present ? 1 : 0);
        const struct type *t = row->fields[i].type;
        if (values[i].present && (t->kind == TYPE_AMOUNT || t->kind == TYPE_INT)) {
            put_int(out, (int64_t)values[i].as.number);
        } else if (values[i].present) {
            put_stored(out, t, values[i]);
        }
    }
}

/* Most rows begin with numbers, which need one look at the room for all. */
void canon_put_row(struct buf *out, const struct type *row, const struct value *values)
{
    const uint32_t count = row->field_count;
    uint32_t i = row->key_count;
    uint8_t *at = canon_spare(out, 9 * (size_t)count);
    for (; at != NULL && i < count && values[i].present; i++, at += 9) {
        const enum type_kind kind = row->fields[i].type->kind;
        if (kind != TYPE_AMOUNT && kind != TYPE_INT) {
            break;
        }
        const uint64_t big = htobe64((uint64_t)values[i].as.number ^ UINT64_C(1) << 63);
        at[0] = 1;
        memcpy(at + 1, &big, sizeof big);
        out->size += 9;
    }
    if (i < count) {
        put_row_from(out, row, values, i);
    }
}

static bool read_stored(struct cursor *c, const struct type *t, struct arena *arena,
                        struct value *ret);

static bool read_record(struct cursor *c, const struct type *t, struct arena *arena,
                        struct value *ret)
{
    struct value *fields = arena_new(arena, t->field_count + 1, sizeof *fields);
    for (uint32_t i = 0; i < t->field_count; i++) {
        uint8_t there = cursor_u8(c);
        if (!cursor_ok(c) || there > 1 || (there == 0 && !t->fields[i].optional) ||
            (there == 1 && !read_stored(c, t->fields[i].type, arena, &fields[i]))) {
            return false;
        }
    }
    *ret = (struct value){.as.fields = fields, .present = true};
    return true;
}

static bool read_list(struct cursor *c, const struct type *t, struct arena *arena,
                      struct value *ret)
{
    uint32_t count = cursor_u32(c);
    if (!cursor_ok(c) || count > t->list_max) {
        return false;
    }
    struct value *items = arena_new(arena, (size_t)count + 1, sizeof *items);
    for (uint32_t i = 0; i < count; i++) {
        if (!read_stored(c, t->item, arena, &items[i])) {
            return false;
        }
    }
    *ret = (struct value){.as.list = {items, count}, .present = true};
    return true;
}

/* The same without keeping it: the walk that bounds an event's memory knows of no other fields. */
static bool skip_stored(struct cursor *c, const struct type *t)
{
    struct value v;
    uint32_t count = t->kind == TYPE_LIST ? cursor_u32(c) : 0;
    if (t->kind == TYPE_LIST) {
        while (count > 0 && skip_stored(c, t->item)) {
            count--;
        }
        return cursor_ok(c) && count == 0;
    }
    if (t->kind != TYPE_RECORD) {
        return type_is_text(t) ? (cursor_sized(c, RULES_TEXT_MAX), cursor_ok(c))
                               : read_scalar(c, t, &v);
    }
    for (uint32_t i = 0; i < t->field_count; i++) {
        uint8_t there = cursor_u8(c);
        if (there > 1 || (there == 1 && !skip_stored(c, t->fields[i].type))) {
            return false;
        }
    }
    return cursor_ok(c);
}

static bool read_stored(struct cursor *c, const struct type *t, struct arena *arena,
                        struct value *ret)
{
    if (t->kind == TYPE_RECORD) {
        return read_record(c, t, arena, ret);
    }
    if (t->kind == TYPE_LIST) {
        return read_list(c, t, arena, ret);
    }
    if (type_is_text(t)) {
        struct bytes text = cursor_sized(c, RULES_TEXT_MAX);
        if (!cursor_ok(c)) {
            return false;
        }
        *ret = (struct value){.as.text = arena_copy(arena, text), .present = true};
        return true;
    }
    return read_scalar(c, t, ret);
}

/* Where a field goes; NULL: it is not wanted. */
static struct value *place_of(const struct type *layout, uint32_t i, const struct type *want,
                              struct value *ret)
{
    if (layout == want) {
        return &ret[i];
    }
    for (uint32_t j = want->key_count; j < want->field_count; j++) {
        if (bytes_equal(want->fields[j].name, layout->fields[i].name)) {
            return &ret[j];
        }
    }
    return NULL;
}

bool canon_read_row(struct cursor *row, const struct type *layout, const struct type *want,
                    struct arena *arena, struct value *ret)
{
    for (uint32_t i = layout->key_count; i < layout->field_count; i++) {
        const struct field *f = &layout->fields[i];
        struct value *to = place_of(layout, i, want, ret);
        /* a row written by an earlier version ends before the fields that were added later */
        uint8_t there = cursor_left(row) == 0 ? 0 : cursor_u8(row);
        if (there > 1 || (there == 0 && !f->optional)) {
            return false;
        }
        if (there == 1 &&
            !(to != NULL ? read_stored(row, f->type, arena, to) : skip_stored(row, f->type))) {
            return false;
        }
    }
    return cursor_ok(row);
}

/* ---- hashes ---- */

static struct bytes skip_zeros(struct bytes digits)
{
    while (digits.size > 1 && digits.data[0] == '0' && digits.data[1] != '.') {
        digits = bytes_of(digits.data + 1, digits.size - 1);
    }
    return digits;
}

/* Per token: u8 kind, u32 length, content; titles, comments and tests left out. */
void canon_code_hash(const struct compile *c, uint8_t hash[RULES_HASH_SIZE])
{
    struct buf code;
    buf_init(&code, (size_t)16 * CONTRACT_BYTES_MAX);
    for (size_t i = 0; i < c->token_count; i++) {
        const struct token *t = &c->tokens[i];
        if (t->silent || t->kind == TOKEN_END) {
            continue;
        }
        buf_put_u8(&code, (uint8_t)t->kind);
        if (t->kind == TOKEN_INT) {
            char text[NUM_TEXT_MAX];
            size_t size = num_print((int128)t->number, text);
            buf_put_sized(&code, bytes_of(text, size));
        } else if (t->kind == TOKEN_DECIMAL) {
            buf_put_sized(&code, skip_zeros(t->text));
        } else {
            buf_put_sized(&code, t->text);
        }
    }
    require(!code.overflow);
    c->env->sha256(code.data, code.size, hash);
    buf_done(&code);
}
