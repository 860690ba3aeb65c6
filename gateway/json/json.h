/* Converts protobuf messages to JSON and back, by the proto3 mapping, for every message in
 * proto/descriptor.h. Neither direction builds a tree, so only the output and one string take
 * memory. Any thread. */
#ifndef GATEWAY_JSON_JSON_H
#define GATEWAY_JSON_JSON_H

#include "base/buf.h"
#include "base/err.h"
#include "proto/descriptor.h"

enum {
    JSON_DEPTH_MAX = 100,     /* messages in messages, as in stock libraries */
    JSON_BYTES_MAX = 4 << 20, /* of input: the largest request in base64, with room to spare */
};

/* What is wrong with a JSON text. The strings are UTF-8 without control characters. */
struct json_fault {
    char path[256];      /* "signers[2].party", spelled as it was sent; empty: the whole */
    char cause[256];     /* "a string is expected, not a number" */
    char remedy[512];    /* "put it in double quotes" */
    size_t line, column; /* from 1; columns count characters */
};

/* Appends the encoding of a JSON object. An empty text is the empty message; a byte order mark is
 * skipped. Fails with INVALID, or with LIMIT if the text is too long, too deep or too large for
 * ret. On failure ret has its former size. */
err json_to_wire(const struct descriptor_message *type, struct bytes json, struct buf *ret,
                 struct json_fault *reterr) ERR_MUST_USE;

/* Appends an encoded message as a JSON object on one line: lowerCamelCase names, 64-bit numbers as
 * strings, no field that has its default, no unknown field. Fails with INVALID if the encoding is
 * malformed, or with LIMIT if it is too deep or too large for ret. On failure ret has its former
 * size. */
err json_from_wire(const struct descriptor_message *type, struct bytes wire, struct buf *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Appends any bytes as a JSON string; what is not UTF-8 becomes U+FFFD. */
void json_put_quoted(struct buf *b, struct bytes text);

#endif
