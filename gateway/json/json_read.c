/* JSON to protobuf, in one pass. The recursion ends at JSON_DEPTH_MAX. */
#include "gateway/json/json.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/hex.h"
#include "base/require.h"
#include "gateway/json/json_number.h"
#include "gateway/json/json_scan.h"

enum { BASE64_PIECE = 256 }; /* digits that are decoded at once; a multiple of 4 */

struct reader {
    struct json_scan scan;
    struct buf *out;
};

/* What an object has said of a field so far. */
enum said { SAID_NOTHING, SAID_NULL, SAID_VALUE };

/* A remedy that lists names; those for which it has no room are left out. */
struct choice {
    char text[sizeof((struct json_fault *)NULL)->remedy];
};

static void choice_add(struct choice *c, const char *name)
{
    const size_t size = strlen(c->text), room = sizeof c->text - size;
    const char *before = size == 0 ? "write one of " : ", ";
    if ((size_t)snprintf(c->text + size, room, "%s%s", before, name) >= room) {
        c->text[size] = '\0';
    }
}

/* Puts the size of all that was written from `from` on before it. */
static void insert_size(struct buf *b, size_t from)
{
    const size_t size = b->size - from;
    uint8_t prefix[10];
    wire_put_varint(b, size);
    if (!b->overflow) {
        const size_t prefix_size = b->size - from - size;
        memcpy(prefix, b->data + from + size, prefix_size);
        memmove(b->data + from + prefix_size, b->data + from, size);
        memcpy(b->data + from, prefix, prefix_size);
    }
}

/* ---- values ---- */

static err read_integer(struct json_scan *s, enum descriptor_type type, struct json_number *ret)
{
    const enum json_token token = json_scan_peek(s);
    const char *digits = "write decimal digits, bare or in double quotes: 12 or \"12\"";
    struct bytes text = {0};
    if (token == JSON_TOKEN_STRING) {
        TRY(json_scan_string(s, &text));
    } else if (token == JSON_TOKEN_NUMBER) {
        text = json_scan_word(s);
    } else {
        return json_scan_unexpected(s, "a whole number", digits);
    }
    const uint64_t min = json_number_min_magnitude(type), max = json_number_max(type);
    const enum json_reading read = json_number_parse(text, ret);
    if (read == JSON_NUMBER_WHOLE && ret->magnitude <= (ret->negative ? min : max)) {
        return err_ok();
    }
    const struct json_shown shown = json_scan_show(text);
    if (read == JSON_NUMBER_MALFORMED) {
        return json_scan_fail(s, digits, "`%s` is no number", shown.text);
    }
    if (read == JSON_NUMBER_FRACTION) {
        return json_scan_fail(s, "give a whole number", "%s has a fraction", shown.text);
    }
    if (read == JSON_NUMBER_ROUNDED && json_number_is_wide(type)) {
        return json_scan_fail(s, "write all its digits, in double quotes",
                              "%s is floating point beyond 2^53, where digits get lost",
                              shown.text);
    }
    char range[80];
    snprintf(range, sizeof range, "give a number from %s%" PRIu64 " to %" PRIu64,
             min > 0 ? "-" : "", min, max);
    return json_scan_fail(s, range, "%s is out of range", shown.text);
}

static err read_bool(struct json_scan *s, struct json_number *ret)
{
    const enum json_token token = json_scan_peek(s);
    if (token != JSON_TOKEN_TRUE && token != JSON_TOKEN_FALSE) {
        return json_scan_unexpected(s, "true or false", "write true or false, without quotes");
    }
    (void)json_scan_word(s);
    *ret = (struct json_number){token == JSON_TOKEN_TRUE, false};
    return err_ok();
}

/* A number that the enum does not name is taken: a newer node may know it. */
static err read_enum(struct json_scan *s, const struct descriptor_enum *type,
                     struct json_number *ret)
{
    const enum json_token token = json_scan_peek(s);
    struct bytes name = {0};
    struct choice names = {""};
    if (token == JSON_TOKEN_NUMBER) {
        return read_integer(s, DESCRIPTOR_ENUM, ret);
    }
    if (token == JSON_TOKEN_STRING) {
        TRY(json_scan_string(s, &name));
    }
    for (size_t i = 0; i < type->value_count; i++) {
        const int64_t number = type->values[i].number;
        if (bytes_equal(name, bytes_text(type->values[i].name))) {
            *ret = (struct json_number){(uint64_t)imaxabs(number), number < 0};
            return err_ok();
        }
        choice_add(&names, type->values[i].name);
    }
    return token != JSON_TOKEN_STRING ? json_scan_unexpected(s, "a string", names.text)
                                      : json_scan_fail(s, names.text, "%s has no value `%s`",
                                                       type->name, json_scan_show(name).text);
}

/* Either alphabet of RFC 4648, with or without padding. */
static bool put_from_base64(struct buf *b, struct bytes text)
{
    for (size_t at = 0; at < text.size; at += BASE64_PIECE) {
        uint8_t digits[BASE64_PIECE], decoded[BASE64_PIECE];
        const bool last = text.size - at <= BASE64_PIECE;
        const size_t count = last ? text.size - at : BASE64_PIECE;
        size_t size = 0;
        for (size_t i = 0; i < count; i++) {
            const uint8_t c = text.data[at + i];
            digits[i] = c == '-' ? '+' : c == '_' ? '/' : c;
        }
        if (failed(base64_decode(bytes_of(digits, count), decoded, &size)) ||
            (!last && size != BASE64_PIECE / 4 * 3)) {
            return false;
        }
        buf_put(b, decoded, size);
    }
    return true;
}

static err read_string(struct reader *r, enum descriptor_type type)
{
    const char *encode = "give the bytes in base64 on one line, as `base64 -w0` prints them";
    struct json_scan *s = &r->scan;
    struct bytes text = {0};
    if (json_scan_peek(s) != JSON_TOKEN_STRING) {
        return type == DESCRIPTOR_BYTES
                   ? json_scan_unexpected(s, "a string of base64", encode)
                   : json_scan_unexpected(s, "a string", "give a text in double quotes");
    }
    TRY(json_scan_string(s, &text));
    if (type == DESCRIPTOR_STRING) {
        buf_put_bytes(r->out, text);
    } else if (!put_from_base64(r->out, text)) {
        return json_scan_fail(s, encode, "`%s` is not base64", json_scan_show(text).text);
    }
    return err_ok();
}

static err read_message(struct reader *r, const struct descriptor_message *type);

/* Appends a value without its tag. */
static err read_value(struct reader *r, const struct descriptor_field *f)
{
    const size_t from = r->out->size;
    struct json_number n = {0};
    if (json_wire_type(f->type) == WIRE_BYTES) {
        TRY(f->type == DESCRIPTOR_MESSAGE ? read_message(r, f->message) : read_string(r, f->type));
        insert_size(r->out, from);
        return err_ok();
    }
    TRY(f->type == DESCRIPTOR_BOOL   ? read_bool(&r->scan, &n)
        : f->type == DESCRIPTOR_ENUM ? read_enum(&r->scan, f->enumeration, &n)
                                     : read_integer(&r->scan, f->type, &n));
    json_number_encode(f->type, n, r->out);
    return err_ok();
}

/* ---- fields ---- */

/* A value that is all zeros on the wire is the default, which is not written. */
static err read_single(struct reader *r, const struct descriptor_field *f)
{
    struct buf *out = r->out;
    const size_t before = out->size;
    wire_put_tag(out, f->number, json_wire_type(f->type));
    size_t at = out->size;
    TRY(read_value(r, f));
    while (at < out->size && out->data[at] == 0) {
        at++;
    }
    if (at == out->size && f->oneof == 0 && f->type != DESCRIPTOR_MESSAGE) {
        out->size = before;
    }
    return err_ok();
}

/* Behind an item or a member: whether another one follows. */
static err read_comma(struct json_scan *s, char close, bool *ret_more)
{
    *ret_more = json_scan_mark(s, ',');
    if (json_scan_mark(s, close) != *ret_more) {
        return err_ok();
    }
    return *ret_more ? json_scan_fail(s, "remove the comma", "a comma stands before `%c`", close)
                     : json_scan_unexpected(s, close == '}' ? "`,` or `}`" : "`,` or `]`",
                                            "put a comma between two values, and close brackets "
                                            "in the order in which they were opened");
}

static err read_list(struct reader *r, const struct descriptor_field *f, struct json_step *step)
{
    const bool packed = json_wire_type(f->type) != WIRE_BYTES;
    struct json_scan *s = &r->scan;
    if (!json_scan_mark(s, '[')) {
        return json_scan_unexpected(s, "a list", "put the values in [ ], also a single one");
    }
    if (json_scan_mark(s, ']')) {
        return err_ok();
    }
    wire_put_tag(r->out, f->number, WIRE_BYTES);
    const size_t from = r->out->size;
    for (bool more = true; more;) {
        if (step->item++ > 0 && !packed) {
            wire_put_tag(r->out, f->number, WIRE_BYTES);
        }
        TRY(read_value(r, f));
        TRY(read_comma(s, ']', &more));
    }
    if (packed) {
        insert_size(r->out, from);
    }
    step->item = 0;
    return err_ok();
}

/* Takes a field's name in either spelling, and makes it the last step of the path. */
static err read_name(struct json_scan *s, const struct descriptor_message *type, size_t *ret_index)
{
    struct json_step *step = &s->steps[s->depth - 1];
    struct bytes name = {0};
    step->name = NULL;
    if (json_scan_peek(s) != JSON_TOKEN_STRING) {
        return json_scan_unexpected(s, "the name of a field", "put names in double quotes");
    }
    TRY(json_scan_string(s, &name));
    for (size_t i = 0; i < type->field_count; i++) {
        const struct descriptor_field *f = &type->fields[i];
        step->name = bytes_equal(name, bytes_text(f->json_name)) ? f->json_name
                     : bytes_equal(name, bytes_text(f->name))    ? f->name
                                                                 : NULL;
        if (step->name != NULL) {
            *ret_index = i;
            return err_ok();
        }
    }
    const struct json_shown shown = json_scan_show(name);
    struct choice names = {""};
    for (size_t i = 0; i < type->field_count; i++) {
        choice_add(&names, type->fields[i].json_name);
    }
    step->name = shown.text;
    const err e = json_scan_fail(s, type->field_count > 0 ? names.text : "write {}: it has none",
                                 "%s has no field `%s`", type->name, shown.text);
    step->name = NULL;
    return e;
}

static err read_member(struct reader *r, const struct descriptor_message *type, uint8_t *said)
{
    struct json_scan *s = &r->scan;
    size_t index = 0;
    TRY(read_name(s, type, &index));
    const struct descriptor_field *f = &type->fields[index];
    if (said[index] != SAID_NOTHING) {
        return json_scan_fail(s, "give it once, in one spelling", "the field is given twice");
    }
    if (!json_scan_mark(s, ':')) {
        return json_scan_unexpected(s, "`:`", "put a colon between name and value");
    }
    if (json_scan_peek(s) == JSON_TOKEN_NULL) {
        (void)json_scan_word(s);
        said[index] = SAID_NULL;
        return err_ok();
    }
    for (size_t i = 0; i < type->field_count && f->oneof != 0; i++) {
        if (type->fields[i].oneof == f->oneof && said[i] == SAID_VALUE) {
            return json_scan_fail(s, "leave one of them out", "%s and %s exclude each other",
                                  type->fields[i].json_name, f->json_name);
        }
    }
    said[index] = SAID_VALUE;
    return f->repeated ? read_list(r, f, &s->steps[s->depth - 1]) : read_single(r, f);
}

static err as_limit(err e)
{
    return (err){ERR_LIMIT};
}

static err read_message(struct reader *r, const struct descriptor_message *type)
{
    struct json_scan *s = &r->scan;
    uint8_t said[DESCRIPTOR_FIELDS_MAX] = {SAID_NOTHING};
    require(type->field_count <= DESCRIPTOR_FIELDS_MAX);
    if (!json_scan_mark(s, '{')) {
        return json_scan_unexpected(s, "an object", "put its fields in { }");
    }
    if (s->depth == JSON_DEPTH_MAX) {
        return as_limit(
            json_scan_fail(s, "nest less", "objects nest deeper than %d", JSON_DEPTH_MAX));
    }
    s->steps[s->depth++] = (struct json_step){0};
    for (bool more = !json_scan_mark(s, '}'); more;) {
        TRY(read_member(r, type, said));
        TRY(read_comma(s, '}', &more));
    }
    s->depth--;
    return err_ok();
}

static err read_whole(struct reader *r, const struct descriptor_message *type)
{
    const char *less = "send less in one call";
    struct json_scan *s = &r->scan;
    if (s->text.size > JSON_BYTES_MAX) {
        return as_limit(json_scan_fail(s, less, "the text has over %d bytes", JSON_BYTES_MAX));
    }
    if (json_scan_peek(s) == JSON_TOKEN_END) {
        return err_ok();
    }
    TRY(read_message(r, type));
    if (json_scan_peek(s) != JSON_TOKEN_END) {
        return json_scan_unexpected(s, "the end of the text", "send one object and nothing else");
    }
    if (r->out->overflow) {
        s->token_at = 0;
        return as_limit(
            json_scan_fail(s, less, "the message has over %zu bytes", r->out->size_max));
    }
    return err_ok();
}

err json_to_wire(const struct descriptor_message *type, struct bytes json, struct buf *ret,
                 struct json_fault *reterr)
{
    require(type != NULL);
    require(ret != NULL);
    const struct buf before = *ret;
    struct reader r = {.out = ret};
    json_scan_init(&r.scan, json, reterr);
    const err e = read_whole(&r, type);
    json_scan_done(&r.scan);
    if (failed(e)) {
        ret->size = before.size;
        ret->overflow = before.overflow;
    }
    return e;
}
