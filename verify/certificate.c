#include "verify/certificate.h"

#include <errno.h>
#include <stdio.h>

#include "base/hex.h"
#include "proto/wire.h"

#define HEADER "concordat-certificate@v1"
#define SEAL_TAG "concordat/document/v1\n"

/* Field numbers in rules.proto. The offline verifier does not link the contract language. */
enum { ARGS_FIELD = 1, FIELD_NAME = 1, FIELD_VALUE = 2 };
enum { VALUE_INT = 2, VALUE_TEXT = 3, VALUE_OCTETS = 4, VALUE_DATE = 5 };

enum { FIRST_DAY = -719162, LAST_DAY = 2932896 }; /* the years 1 to 9999 */

static bool is(struct bytes b, const char *text)
{
    return bytes_equal(b, bytes_text(text));
}

/* ---- the request ---- */

/* Accepts only the plain encoding. A repeated field might be read differently than the node has. */
static bool read_argument(struct bytes field, struct bytes *ret_name, struct wire_field *ret_value)
{
    struct cursor outer = cursor_of(field);
    struct wire_field name;
    struct wire_field value;
    if (!wire_next(&outer, &name) || name.number != FIELD_NAME || name.type != WIRE_BYTES ||
        !wire_next(&outer, &value) || value.number != FIELD_VALUE || value.type != WIRE_BYTES) {
        return false;
    }
    struct cursor inner = cursor_of(value.bytes);
    *ret_name = name.bytes;
    return wire_next(&inner, ret_value) && cursor_done(&inner) && cursor_done(&outer);
}

static bool take_argument(struct bytes name, const struct wire_field *value,
                          struct certificate_entry *e)
{
    const bool sized = value->type == WIRE_BYTES;
    const bool text = sized && value->number == VALUE_TEXT && wire_text_valid(value->bytes);
    const bool date = !sized && value->number == VALUE_DATE &&
                      wire_unzigzag(value->value) >= FIRST_DAY &&
                      wire_unzigzag(value->value) <= LAST_DAY;
    if (text && is(name, "id")) {
        e->id = value->bytes;
    } else if (text && is(name, "type")) {
        e->type = value->bytes;
    } else if (sized && value->number == VALUE_OCTETS && is(name, "seal")) {
        e->seal = value->bytes;
    } else if (!sized && value->number == VALUE_INT && is(name, "no")) {
        e->version = wire_unzigzag(value->value);
    } else if (date && is(name, "since")) {
        e->since = (int32_t)wire_unzigzag(value->value);
    } else if (date && is(name, "until")) {
        e->until = (int32_t)wire_unzigzag(value->value);
        e->has_until = true;
    } else {
        return false;
    }
    return true;
}

/* An agreement is refused, because anybody can register one. */
static bool read_entry(const struct body *body, struct certificate_entry *ret)
{
    const struct event *event = &body->events[0];
    struct cursor args = cursor_of(event->args);
    *ret = (struct certificate_entry){.contract = event->contract, .issuer = body->on_behalf};
    for (struct wire_field field; wire_next(&args, &field);) {
        struct bytes name;
        struct wire_field value;
        if (field.number != ARGS_FIELD || field.type != WIRE_BYTES ||
            !read_argument(field.bytes, &name, &value) || !take_argument(name, &value, ret)) {
            return false;
        }
    }
    return cursor_done(&args) && body->event_count == 1 && is(event->action, "register") &&
           ret->seal.size == SHA256_SIZE && ret->version > 0 && ret->version < INT32_MAX &&
           ret->since < LAST_DAY && ret->id.size > 0 && ret->type.size > 0 &&
           !is(ret->type, "agreement");
}

/* ---- the text ---- */

/* The format is ASCII. Dropping byte order marks and zeros also reads it when saved as UTF-16. */
static struct bytes to_ascii(struct bytes text, struct arena *a)
{
    uint8_t *kept = arena_new(a, text.size + 1, 1);
    size_t size = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] != 0 && (size > 0 || text.data[i] < 0x80)) {
            kept[size++] = text.data[i];
        }
    }
    return bytes_of(kept, size);
}

static struct bytes next_word(struct bytes *rest)
{
    size_t from = 0;
    while (from < rest->size && rest->data[from] <= ' ') {
        from++;
    }
    size_t to = from;
    while (to < rest->size && rest->data[to] > ' ') {
        to++;
    }
    const struct bytes word = bytes_of(rest->data + from, to - from);
    *rest = bytes_of(rest->data + to, rest->size - to);
    return word;
}

static bool is_blank(struct bytes rest)
{
    return next_word(&rest).size == 0;
}

static bool read_line(struct bytes *rest, const char *name, struct arena *a, struct bytes *ret)
{
    const bool named = is(next_word(rest), name);
    const struct bytes text = next_word(rest);
    uint8_t *data = arena_new(a, text.size + 3, 1);
    ret->data = data;
    return named && text.size > 0 && !failed(base64_decode(text, data, &ret->size));
}

err certificate_parse(struct bytes text, struct arena *a, struct certificate *ret,
                      struct certificate_entry *ret_entry, struct errtext *reterr)
{
    struct bytes rest = text.size <= CERTIFICATE_BYTES_MAX ? to_ascii(text, a) : bytes_text("");
    struct certificate c = {.salt = {NULL, 0}};
    struct envelope *envelope = NULL;
    if (!is(next_word(&rest), HEADER)) {
        return err_fail(reterr, ERR_INVALID, "not a document certificate: one begins with " HEADER);
    }
    bool whole = read_line(&rest, "salt", a, &c.salt) && read_line(&rest, "request", a, &c.request);
    if (whole && !is_blank(rest)) {
        whole = read_line(&rest, "outcome", a, &c.outcome) &&
                read_line(&rest, "receipt", a, &c.receipt) && is_blank(rest);
    }
    if (!whole || c.salt.size != CERTIFICATE_SALT_SIZE ||
        failed(envelope_decode(c.request, a, &envelope, reterr))) {
        return err_fail(reterr, ERR_INVALID, "the certificate is damaged; ask for another copy");
    }
    if (!read_entry(&envelope->body, ret_entry)) {
        return err_fail(reterr, ERR_INVALID,
                        "the request does not register a document of an entitled issuer");
    }
    *ret = c;
    return err_ok();
}

static void print_line(const char *name, struct bytes value, struct buf *ret)
{
    buf_printf(ret, "%s ", name);
    char *room = (char *)buf_room(ret, base64_length(value.size) + 1);
    if (room != NULL) {
        base64_encode(value, room);
        buf_added(ret, base64_length(value.size));
    }
    buf_put_u8(ret, '\n');
}

void certificate_print(const struct certificate *c, struct buf *ret)
{
    buf_put_text(ret, HEADER "\n");
    print_line("salt", c->salt, ret);
    print_line("request", c->request, ret);
    if (c->receipt.size > 0) {
        print_line("outcome", c->outcome, ret);
        print_line("receipt", c->receipt, ret);
    }
}

/* ---- the proof ---- */

err certificate_seal(struct bytes salt, const char *path, uint8_t ret[SHA256_SIZE],
                     struct errtext *reterr)
{
    struct sha256 hash;
    uint8_t part[1 << 16];
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
    }
    sha256_init(&hash);
    sha256_add_bytes(&hash, bytes_text(SEAL_TAG));
    sha256_add_bytes(&hash, salt);
    while (!feof(file) && !ferror(file)) {
        sha256_add(&hash, part, fread(part, 1, sizeof part, file));
    }
    const err e =
        ferror(file) ? err_fail(reterr, ERR_IO, "%s: cannot be read as a file", path) : err_ok();
    (void)fclose(file);
    sha256_end(&hash, ret);
    return e;
}

err certificate_verify(const struct verify_trust *t, const struct certificate *c, struct arena *a,
                       struct verify_receipt *ret, struct errtext *reterr)
{
    /* The outcome is canonical JSON, and a string inside it has its quotes escaped. */
    static const char ACCEPTED[] = ",\"end\":\"accepted\",";
    const struct verify_claim claim = {.envelope = c->request, .outcome = c->outcome};
    const struct envelope *request = NULL;
    if (c->receipt.size == 0) {
        return err_fail(reterr, ERR_DENIED, "the certificate is incomplete: it has no receipt");
    }
    TRY(verify_receipt(t, c->receipt, a, ret, reterr));
    TRY(verify_claim(t, &ret->record, &claim, a, &request, reterr));
    return memmem(c->outcome.data, c->outcome.size, ACCEPTED, sizeof ACCEPTED - 1) != NULL
               ? err_ok()
               : err_fail(reterr, ERR_DENIED, "the ledger rejected this registration");
}
