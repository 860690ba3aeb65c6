#include "crypto/ca_form.h"

#include "base/cursor.h"

/* Tags of DER. */
enum {
    BOOLEAN = 0x01,
    INTEGER = 0x02,
    BIT_STRING = 0x03,
    OCTETS = 0x04,
    OBJECT = 0x06,
    SEQUENCE = 0x30,
    VERSION = 0xa0,
    ISSUER_ID = 0x81, /* the two of them: optional, and hardly ever there */
    SUBJECT_ID = 0x82,
    EXTENSIONS = 0xa3,
    LENGTH_OCTETS_MAX = 2, /* certificates are far below 64 KiB */
};

/* The content of the next element, which must have this tag. */
static struct bytes element(struct cursor *c, uint8_t tag)
{
    bool is = cursor_u8(c) == tag;
    size_t size = cursor_u8(c);
    if (size >= 0x80) {
        size_t octets = size & 0x7f;
        size = 0;
        is = is && octets >= 1 && octets <= LENGTH_OCTETS_MAX;
        for (size_t i = 0; is && i < octets; i++) {
            size = size << 8 | cursor_u8(c);
        }
        is = is && size >= (octets == 1 ? 0x80 : 0x100); /* else it has a shorter form */
    }
    if (!is) {
        cursor_fail(c);
    }
    return cursor_bytes(c, size);
}

/* The same, if it is there. */
static void skip_optional(struct cursor *c, uint8_t tag)
{
    if (cursor_ok(c) && cursor_left(c) > 0 && c->data[c->at] == tag) {
        (void)element(c, tag);
    }
}

/* Extension ::= SEQUENCE { OBJECT, BOOLEAN critical DEFAULT FALSE, OCTETS }; in the basic
 * constraints the octets hold SEQUENCE { BOOLEAN ca DEFAULT FALSE, ... }. */
static bool says_ca(struct cursor *extension)
{
    static const uint8_t BASIC_CONSTRAINTS[] = {0x55, 0x1d, 0x13}; /* 2.5.29.19 */
    struct bytes object = element(extension, OBJECT);
    skip_optional(extension, BOOLEAN);
    struct cursor value = cursor_of(element(extension, OCTETS));
    if (!bytes_equal(object, bytes_of(BASIC_CONSTRAINTS, sizeof BASIC_CONSTRAINTS))) {
        return false;
    }
    struct cursor constraints = cursor_of(element(&value, SEQUENCE));
    struct bytes ca = element(&constraints, BOOLEAN);
    return cursor_done(&value) && cursor_ok(&constraints) && ca.size == 1 && ca.data[0] == 0xff;
}

static bool extensions_say_ca(struct bytes list)
{
    struct cursor all = cursor_of(list);
    struct cursor each = cursor_of(element(&all, SEQUENCE));
    bool ca = false;
    while (cursor_ok(&each) && cursor_left(&each) > 0) {
        struct cursor extension = cursor_of(element(&each, SEQUENCE));
        ca = says_ca(&extension) || ca;
        if (!cursor_done(&extension)) {
            return false;
        }
    }
    return ca && cursor_done(&each) && cursor_done(&all);
}

/* What is signed: version, serial number, algorithm, issuer, times, subject, public key. */
static bool body_valid(struct bytes body)
{
    static const uint8_t VERSION_3[] = {INTEGER, 1, 2};
    struct cursor c = cursor_of(body);
    bool known = bytes_equal(element(&c, VERSION), bytes_of(VERSION_3, sizeof VERSION_3));
    (void)element(&c, INTEGER);
    for (int i = 0; i < 5; i++) {
        (void)element(&c, SEQUENCE);
    }
    skip_optional(&c, ISSUER_ID);
    skip_optional(&c, SUBJECT_ID);
    struct bytes extensions = element(&c, EXTENSIONS);
    return known && cursor_done(&c) && extensions_say_ca(extensions);
}

bool ca_form_valid(struct bytes der)
{
    struct cursor all = cursor_of(der);
    struct cursor c = cursor_of(element(&all, SEQUENCE));
    struct bytes body = element(&c, SEQUENCE);
    (void)element(&c, SEQUENCE); /* algorithm and signature */
    (void)element(&c, BIT_STRING);
    return cursor_done(&all) && cursor_done(&c) && body_valid(body);
}
