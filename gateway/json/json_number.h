/* The wire encoding of protobuf's numeric types, and exact parsing of JSON numbers. */
#ifndef GATEWAY_JSON_JSON_NUMBER_H
#define GATEWAY_JSON_JSON_NUMBER_H

#include "proto/descriptor.h"
#include "proto/wire.h"

/* Holds every value of int64 and of uint64. */
struct json_number {
    uint64_t magnitude;
    bool negative; /* false for 0 */
};

enum json_reading {
    JSON_NUMBER_WHOLE,
    JSON_NUMBER_MALFORMED,
    JSON_NUMBER_FRACTION,
    JSON_NUMBER_HUGE,    /* beyond 64 bits */
    JSON_NUMBER_ROUNDED, /* beyond 2^53, and written with a fraction or an exponent */
};

/* Reads a whole text as a number of RFC 8259; ret is written when it is WHOLE. */
enum json_reading json_number_parse(struct bytes text, struct json_number *ret);

/* Accepts any type. */
enum wire_type json_wire_type(enum descriptor_type type);

/* All below take the types that are not WIRE_BYTES; a bool is 0 or 1. */
bool json_number_is_wide(enum descriptor_type type); /* it has 64 bits */
uint64_t json_number_max(enum descriptor_type type);
uint64_t json_number_min_magnitude(enum descriptor_type type);

/* Appends a number within these bounds, without a tag. */
void json_number_encode(enum descriptor_type type, struct json_number n, struct buf *b);

/* Decodes a wire_field.value. Bits that do not fit the type are dropped, as protobuf requires. */
struct json_number json_number_decode(enum descriptor_type type, uint64_t value);

#endif
