/* Protobuf to JSON. The recursion ends at JSON_DEPTH_MAX. */
#include "gateway/json/json.h"

#include "base/hex.h"
#include "base/require.h"
#include "base/utf8.h"
#include "gateway/json/json_number.h"

/* Where the entries of one field lie in a message; others may lie between them. */
struct span {
    size_t from, to;
};

struct writer {
    struct buf *out;
    struct errtext *reterr;
    unsigned depth;
};

/* Returns the size of the first character if a JSON string can hold it unescaped, and otherwise
 * 0. */
static size_t plain_size(const uint8_t *at, size_t left)
{
    if (*at < 0x80) {
        return *at >= ' ' && *at != '"' && *at != '\\';
    }
    const size_t size = *at >= 0xf0 ? 4 : *at >= 0xe0 ? 3 : 2;
    return size <= left && utf8_valid(bytes_of(at, size)) ? size : 0;
}

static void put_escaped(struct buf *b, uint8_t c)
{
    if (c >= 0x80) {
        buf_put_text(b, "\xef\xbf\xbd");
    } else if (c >= ' ' || c == '\n') {
        buf_put_u8(b, '\\');
        buf_put_u8(b, c == '\n' ? 'n' : c);
    } else {
        char digits[3];
        hex_encode(bytes_of(&c, 1), digits);
        buf_put_text(b, "\\u00");
        buf_put_text(b, digits);
    }
}

void json_put_quoted(struct buf *b, struct bytes text)
{
    buf_put_u8(b, '"');
    for (size_t at = 0; at < text.size;) {
        const size_t from = at;
        size_t size = 0;
        while (at < text.size && (size = plain_size(text.data + at, text.size - at)) > 0) {
            at += size;
        }
        buf_put(b, text.data + from, at - from);
        if (at < text.size) {
            put_escaped(b, text.data[at++]);
        }
    }
    buf_put_u8(b, '"');
}

static void put_base64(struct buf *b, struct bytes bytes)
{
    const size_t size = base64_length(bytes.size);
    char *room = (char *)buf_room(b, size + 2);
    if (room != NULL) {
        base64_encode(bytes, room + 1);
        room[0] = room[size + 1] = '"';
        buf_added(b, size + 2);
    }
}

static const char *value_name(const struct descriptor_enum *type, struct json_number n)
{
    const int64_t number = n.negative ? -(int64_t)n.magnitude : (int64_t)n.magnitude;
    for (size_t i = 0; i < type->value_count; i++) {
        if (type->values[i].number == number) {
            return type->values[i].name;
        }
    }
    return NULL;
}

static void put_decimal(struct buf *b, struct json_number n)
{
    char digits[21];
    size_t at = sizeof digits;
    do {
        digits[--at] = (char)('0' + n.magnitude % 10);
        n.magnitude /= 10;
    } while (n.magnitude > 0);
    if (n.negative) {
        digits[--at] = '-';
    }
    buf_put(b, digits + at, sizeof digits - at);
}

static void put_number(struct buf *b, const struct descriptor_field *f, uint64_t value)
{
    const struct json_number n = json_number_decode(f->type, value);
    const char *name = f->type == DESCRIPTOR_ENUM ? value_name(f->enumeration, n) : NULL;
    if (name != NULL) {
        json_put_quoted(b, bytes_text(name));
    } else if (f->type == DESCRIPTOR_BOOL) {
        buf_put_text(b, n.magnitude != 0 ? "true" : "false");
    } else if (json_number_is_wide(f->type)) {
        buf_put_u8(b, '"');
        put_decimal(b, n);
        buf_put_u8(b, '"');
    } else {
        put_decimal(b, n);
    }
}

/* A comma, unless this is the first in its object or list. */
static void put_separator(struct buf *b)
{
    if (!b->overflow && b->data[b->size - 1] != '{' && b->data[b->size - 1] != '[') {
        buf_put_u8(b, ',');
    }
}

static void put_name(struct buf *b, const struct descriptor_field *f)
{
    put_separator(b);
    json_put_quoted(b, bytes_text(f->json_name));
    buf_put_u8(b, ':');
}

static err write_message(struct writer *w, const struct descriptor_message *type,
                         struct bytes wire);

static err write_value(struct writer *w, const struct descriptor_field *f,
                       const struct wire_field *entry)
{
    if (f->type == DESCRIPTOR_MESSAGE) {
        return write_message(w, f->message, entry->bytes);
    }
    if (f->type == DESCRIPTOR_STRING) {
        json_put_quoted(w->out, entry->bytes);
    } else if (f->type == DESCRIPTOR_BYTES) {
        put_base64(w->out, entry->bytes);
    } else {
        put_number(w->out, f, entry->value);
    }
    return err_ok();
}

static bool next_of(struct cursor *c, const struct descriptor_field *f, struct wire_field *ret)
{
    while (wire_next(c, ret)) {
        if (ret->number == f->number) {
            return true;
        }
    }
    return false;
}

static err write_packed(struct writer *w, const struct descriptor_field *f, struct bytes packed)
{
    struct cursor c = cursor_of(packed);
    uint64_t value = 0;
    while (wire_next_packed(&c, json_wire_type(f->type), &value)) {
        put_separator(w->out);
        put_number(w->out, f, value);
    }
    return cursor_ok(&c) ? err_ok()
                         : err_fail(w->reterr, ERR_INVALID, "the list %s is cut off", f->name);
}

static err write_list(struct writer *w, const struct descriptor_field *f, struct cursor c)
{
    struct wire_field entry;
    put_name(w->out, f);
    buf_put_u8(w->out, '[');
    while (next_of(&c, f, &entry) && !w->out->overflow) {
        if (entry.type != json_wire_type(f->type)) {
            TRY(write_packed(w, f, entry.bytes));
        } else {
            put_separator(w->out);
            TRY(write_value(w, f, &entry));
        }
    }
    buf_put_u8(w->out, ']');
    return err_ok();
}

/* If a field occurs several times, the last value counts. Messages are merged, by concatenating
 * their encodings. */
static err write_single(struct writer *w, const struct descriptor_field *f, struct cursor c)
{
    struct wire_field entry = {0}, later;
    struct buf merged;
    buf_init(&merged, c.size);
    require(next_of(&c, f, &entry));
    while (next_of(&c, f, &later)) {
        if (f->type == DESCRIPTOR_MESSAGE) {
            if (merged.size == 0) {
                buf_put_bytes(&merged, entry.bytes);
            }
            buf_put_bytes(&merged, later.bytes);
            later.bytes = buf_bytes(&merged);
        }
        entry = later;
    }
    const bool zero = entry.type == WIRE_BYTES
                          ? entry.bytes.size == 0
                          : json_number_decode(f->type, entry.value).magnitude == 0;
    err e = err_ok();
    if (!zero || f->oneof != 0 || f->type == DESCRIPTOR_MESSAGE) {
        put_name(w->out, f);
        e = write_value(w, f, &entry);
    }
    buf_done(&merged);
    return e;
}

/* Only the last member of a oneof counts. */
static void forget_rivals(const struct descriptor_message *type, size_t index, struct span *spans)
{
    for (size_t i = 0; i < type->field_count; i++) {
        if (i != index && type->fields[i].oneof == type->fields[index].oneof) {
            spans[i].to = 0;
        }
    }
}

static err find_spans(const struct descriptor_message *type, struct bytes wire, struct span *ret,
                      struct errtext *reterr)
{
    struct cursor c = cursor_of(wire);
    struct wire_field entry;
    memset(ret, 0, type->field_count * sizeof *ret);
    for (size_t from = 0; wire_next(&c, &entry); from = c.at) {
        size_t i = 0;
        while (i < type->field_count && type->fields[i].number != entry.number) {
            i++;
        }
        if (i == type->field_count) {
            continue;
        }
        const struct descriptor_field *f = &type->fields[i];
        const bool packed = f->repeated && entry.type == WIRE_BYTES;
        if (entry.type != json_wire_type(f->type) && !packed) {
            return err_fail(reterr, ERR_INVALID, "%s.%s has another type", type->name, f->name);
        }
        if (packed && json_wire_type(f->type) != WIRE_BYTES && entry.bytes.size == 0) {
            continue;
        }
        if (f->oneof != 0) {
            forget_rivals(type, i, ret);
        }
        ret[i] = (struct span){ret[i].to == 0 ? from : ret[i].from, c.at};
    }
    return cursor_ok(&c) ? err_ok() : err_fail(reterr, ERR_INVALID, "no %s", type->name);
}

static err write_message(struct writer *w, const struct descriptor_message *type, struct bytes wire)
{
    struct span spans[DESCRIPTOR_FIELDS_MAX];
    require(type->field_count <= DESCRIPTOR_FIELDS_MAX);
    if (w->depth++ == JSON_DEPTH_MAX) {
        return err_fail(w->reterr, ERR_LIMIT, "messages nest deeper than %d", JSON_DEPTH_MAX);
    }
    TRY(find_spans(type, wire, spans, w->reterr));
    buf_put_u8(w->out, '{');
    for (size_t i = 0; i < type->field_count; i++) {
        const struct descriptor_field *f = &type->fields[i];
        if (spans[i].to != 0) {
            const struct cursor c =
                cursor_of(bytes_of(wire.data + spans[i].from, spans[i].to - spans[i].from));
            TRY(f->repeated ? write_list(w, f, c) : write_single(w, f, c));
        }
    }
    buf_put_u8(w->out, '}');
    w->depth--;
    return err_ok();
}

err json_from_wire(const struct descriptor_message *type, struct bytes wire, struct buf *ret,
                   struct errtext *reterr)
{
    require(type != NULL);
    require(ret != NULL);
    const struct buf before = *ret;
    struct writer w = {.out = ret, .reterr = reterr};
    err e = write_message(&w, type, wire);
    if (!failed(e) && ret->overflow) {
        e = err_fail(reterr, ERR_LIMIT, "as JSON it is longer than %zu bytes", ret->size_max);
    }
    if (failed(e)) {
        ret->size = before.size;
        ret->overflow = before.overflow;
    }
    return e;
}
