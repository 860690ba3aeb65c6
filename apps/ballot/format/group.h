/* The group Ed25519 as Belenios encodes it, over libdecaf. Only for public values.
 *
 * A point is 64 lower-case hexadecimal digits, in the reverse byte order of RFC 8032. A scalar is
 * a decimal number below the group's order, without leading zeros. */
#ifndef APPS_BALLOT_FORMAT_GROUP_H
#define APPS_BALLOT_FORMAT_GROUP_H

#include <decaf/ed255.h>

#include "crypto/sha256.h"

enum { GROUP_POINT_SIZE = 32, GROUP_POINT_DIGITS = 64 };

/* Between the text and the encoding of RFC 8032. False: these are not such digits. */
bool group_unhex(struct bytes text, uint8_t ret[GROUP_POINT_SIZE]);
void group_hex(const uint8_t point[GROUP_POINT_SIZE], char ret[GROUP_POINT_DIGITS + 1]);

/* False unless the text is the canonical form of a point of prime order; the identity is not. */
bool group_point_read(struct bytes text, decaf_255_point_t ret);

/* False unless the text is a canonical scalar. */
bool group_scalar_read(struct bytes text, decaf_255_scalar_t ret);

/* ret = a * generator + b * point */
void group_combine(const decaf_255_scalar_t a, const decaf_255_point_t point,
                   const decaf_255_scalar_t b, decaf_255_point_t ret);

/* ret = n * generator */
void group_multiple(uint64_t n, decaf_255_point_t ret);

/* Adds a separator and the point's text to a hash. */
void group_hash_point(struct sha256 *hash, char separator, const decaf_255_point_t point);

/* Ends the hash. True if it equals the challenge, as a big-endian number modulo the order. */
bool group_hash_is(struct sha256 *hash, const decaf_255_scalar_t challenge);

/* Converts between big-endian and little-endian in place. */
void group_reverse(uint8_t *data, size_t size);

#endif
