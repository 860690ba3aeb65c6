/* The Args message of rules.proto, by hand: it recurses, so no generated decoder is given it; this
 * one stops at RULES_ARGS_DEPTH_MAX. Unknown fields are skipped, of a repeated single field the
 * last one holds, groups are refused. */
#include "tests/reference/names.h"

#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/utf8.h"
#include "rules/model/input.h"

enum wire { WIRE_VARINT = 0, WIRE_FIXED64 = 1, WIRE_BYTES = 2, WIRE_FIXED32 = 5 };

/* One field of a message. */
struct item {
    uint32_t number;
    enum wire wire;
    uint64_t varint;
    struct bytes bytes;
};

static bool read_varint(struct bytes b, size_t *at, uint64_t *ret)
{
    uint64_t v = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        if (*at >= b.size) {
            return false;
        }
        uint8_t octet = b.data[(*at)++];
        if (shift == 63 && octet > 1) {
            return false;
        }
        v |= (uint64_t)(octet & 0x7F) << shift;
        if (octet < 0x80) {
            *ret = v;
            return true;
        }
    }
    return false;
}

/* The next field of a message at *at, which is not its end. False: malformed. */
static bool read_item(struct bytes b, size_t *at, struct item *ret)
{
    uint64_t key = 0;
    uint64_t size = 0;
    if (!read_varint(b, at, &key) || key >> 3 == 0 || key >> 3 > 0x1FFFFFFF) {
        return false;
    }
    *ret = (struct item){.number = (uint32_t)(key >> 3), .wire = (enum wire)(key & 7)};
    if (ret->wire == WIRE_VARINT) {
        return read_varint(b, at, &ret->varint);
    }
    if (ret->wire == WIRE_BYTES) {
        if (!read_varint(b, at, &size) || size > b.size - *at) {
            return false;
        }
    } else if (ret->wire == WIRE_FIXED64 || ret->wire == WIRE_FIXED32) {
        size = ret->wire == WIRE_FIXED64 ? 8 : 4;
        if (size > b.size - *at) {
            return false;
        }
    } else {
        return false;
    }
    ret->bytes = bytes_of(b.data + *at, (size_t)size);
    *at += (size_t)size;
    return true;
}

static int64_t unzigzag(uint64_t v)
{
    return (int64_t)(v >> 1 ^ (~(v & 1) + 1));
}

/* ---- decoding ---- */

static bool decode_value(struct bytes b, struct arena *arena, unsigned depth, struct raw *ret);

static bool decode_time(struct bytes b, struct raw *ret)
{
    *ret = (struct raw){.kind = RAW_TIME};
    struct item f;
    for (size_t at = 0; at < b.size;) {
        if (!read_item(b, &at, &f)) {
            return false;
        }
        if (f.number == 1 && f.wire == WIRE_VARINT) {
            ret->as.time.seconds = unzigzag(f.varint);
        } else if (f.number == 2 && f.wire == WIRE_VARINT) {
            ret->as.time.nanos = f.varint > UINT32_MAX ? UINT32_MAX : (uint32_t)f.varint;
        }
    }
    return true;
}

static bool decode_amount(struct bytes b, struct raw *ret)
{
    *ret = (struct raw){.kind = RAW_AMOUNT};
    ret->as.amount.unit = bytes_text("");
    struct item f;
    for (size_t at = 0; at < b.size;) {
        if (!read_item(b, &at, &f)) {
            return false;
        }
        if (f.number == 1 && f.wire == WIRE_VARINT) {
            ret->as.amount.count = unzigzag(f.varint);
        } else if (f.number == 2 && f.wire == WIRE_VARINT) {
            ret->as.amount.decimals = f.varint > UINT32_MAX ? UINT32_MAX : (uint32_t)f.varint;
        } else if (f.number == 3 && f.wire == WIRE_BYTES) {
            ret->as.amount.unit = f.bytes;
        }
    }
    return true;
}

/* Number of fields 1 of a message, so that arrays are allocated once. */
static bool count_items(struct bytes b, size_t *ret)
{
    struct item f;
    *ret = 0;
    for (size_t at = 0; at < b.size;) {
        if (!read_item(b, &at, &f)) {
            return false;
        }
        *ret += f.number == 1 && f.wire == WIRE_BYTES;
    }
    return true;
}

static bool decode_list(struct bytes b, struct arena *arena, unsigned depth, struct raw *ret)
{
    size_t count = 0;
    if (!count_items(b, &count)) {
        return false;
    }
    struct raw *items = arena_new(arena, count + 1, sizeof *items);
    struct item f;
    size_t i = 0;
    for (size_t at = 0; at < b.size;) {
        require(read_item(b, &at, &f));
        if (f.number == 1 && f.wire == WIRE_BYTES &&
            !decode_value(f.bytes, arena, depth + 1, &items[i++])) {
            return false;
        }
    }
    *ret = (struct raw){.kind = RAW_LIST};
    ret->as.list.items = items;
    ret->as.list.count = count;
    return true;
}

static bool decode_field(struct bytes b, struct arena *arena, unsigned depth, struct raw_field *ret)
{
    struct item f;
    *ret = (struct raw_field){.name = bytes_text("")};
    for (size_t at = 0; at < b.size;) {
        if (!read_item(b, &at, &f)) {
            return false;
        }
        if (f.number == 1 && f.wire == WIRE_BYTES) {
            ret->name = f.bytes;
        } else if (f.number == 2 && f.wire == WIRE_BYTES &&
                   !decode_value(f.bytes, arena, depth + 1, &ret->value)) {
            return false;
        }
    }
    return utf8_valid(ret->name);
}

static bool decode_record(struct bytes b, struct arena *arena, unsigned depth, struct raw *ret)
{
    size_t count = 0;
    if (!count_items(b, &count)) {
        return false;
    }
    struct raw_field *fields = arena_new(arena, count + 1, sizeof *fields);
    struct item f;
    size_t i = 0;
    for (size_t at = 0; at < b.size;) {
        require(read_item(b, &at, &f));
        if (f.number == 1 && f.wire == WIRE_BYTES &&
            !decode_field(f.bytes, arena, depth, &fields[i++])) {
            return false;
        }
    }
    *ret = (struct raw){.kind = RAW_RECORD};
    ret->as.record.fields = fields;
    ret->as.record.count = count;
    return true;
}

static bool decode_varint(const struct item *f, struct raw *ret)
{
    if (f->number == 1) {
        *ret = (struct raw){.kind = RAW_BOOL, .as.truth = f->varint != 0};
    } else if (f->number == 2) {
        *ret = (struct raw){.kind = RAW_INT, .as.number = unzigzag(f->varint)};
    } else if (f->number == 5) {
        *ret = (struct raw){.kind = RAW_DATE, .as.number = unzigzag(f->varint)};
    } else if (f->number == 7) {
        *ret = (struct raw){.kind = RAW_DURATION, .as.number = unzigzag(f->varint)};
    }
    return true;
}

static bool decode_kind(const struct item *f, struct arena *arena, unsigned depth, struct raw *ret)
{
    if (f->wire == WIRE_VARINT) {
        return decode_varint(f, ret);
    }
    if (f->wire != WIRE_BYTES) {
        return true;
    }
    switch (f->number) {
    case 3:
        *ret = (struct raw){.kind = RAW_TEXT, .as.text = f->bytes};
        return utf8_valid(f->bytes);
    case 4:
        *ret = (struct raw){.kind = RAW_OCTETS, .as.text = f->bytes};
        return true;
    case 6:
        return decode_time(f->bytes, ret);
    case 8:
        return decode_amount(f->bytes, ret);
    case 9:
        return decode_list(f->bytes, arena, depth, ret);
    case 10:
        return decode_record(f->bytes, arena, depth, ret);
    default:
        return true;
    }
}

/* Recursion goes at most RULES_ARGS_DEPTH_MAX deep. */
static bool decode_value(struct bytes b, struct arena *arena, unsigned depth, struct raw *ret)
{
    *ret = (struct raw){.kind = RAW_NONE};
    if (depth > RULES_ARGS_DEPTH_MAX) {
        return false;
    }
    struct item f;
    for (size_t at = 0; at < b.size;) {
        if (!read_item(b, &at, &f) || !decode_kind(&f, arena, depth, ret)) {
            return false;
        }
    }
    return true;
}

bool input_decode(struct bytes args, struct arena *arena, struct raw *ret)
{
    require(arena != NULL);
    require(ret != NULL);
    return args.size <= RULES_JSON_BYTES_MAX && decode_record(args, arena, 0, ret);
}
