/* A signature (R, S) of key A holds if R is the encoding of S*B - H(R, A, message)*A. The
 * arithmetic of points and scalars is libdecaf's. Everything here is public, so that time may
 * depend on it. */
#include "crypto/sign_table.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include <decaf/ed255.h>
#include <sodium.h>

#include "base/require.h"

enum {
    POINT_SIZE = 32,
    SCALAR_SIZE = 32,
    SCALAR_BITS = 8 * SCALAR_SIZE,
    DIGITS_MAX = 2 * SCALAR_SIZE,
    ROWS_AHEAD = 3, /* tables are larger than the processor's nearer caches */
    COFACTOR_BITS = 3,
    CACHE_LINE = 64,
};

/* A scalar is cut into signed digits, and these into rows. A table has the positive multiples for
 * the lowest digit of each row; doublings, which all rows share, reach the others. This is the
 * trade of memory for time of Lim and Lee, "More Flexible Exponentiation with Precomputation". */
static const struct shape {
    unsigned digit_bits, rows, digits_per_row;
} SHAPES[] = {
    [SIGN_TABLE_LARGE] = {8, 32, 1},
    [SIGN_TABLE_SMALL] = {4, 8, 8},
};

struct sign_table {
    struct shape shape;
    uint8_t public[SIGN_PUBLIC_SIZE];
    alignas(CACHE_LINE) decaf_255_point_t multiples[]; /* row by row */
};

static const uint8_t NEUTRAL[POINT_SIZE] = {1};

/* Decoding and encoding again multiply by the cofactor, so the point is divided by it. Then only a
 * canonical point of the subgroup of prime order is encoded as it came. */
static bool point_decode(const uint8_t encoded[POINT_SIZE], decaf_255_point_t ret)
{
    decaf_255_scalar_t eighth;
    uint8_t again[POINT_SIZE];
    if (decaf_255_point_decode_like_eddsa_and_mul_by_ratio(ret, encoded) != DECAF_SUCCESS) {
        return false;
    }
    decaf_255_scalar_copy(eighth, decaf_255_scalar_one);
    for (int i = 0; i < COFACTOR_BITS; i++) {
        decaf_255_scalar_halve(eighth, eighth);
    }
    decaf_255_point_scalarmul(ret, ret, eighth);
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(again, ret);
    return memcmp(again, encoded, POINT_SIZE) == 0;
}

static size_t digit_max(struct shape shape)
{
    return (size_t)1 << (shape.digit_bits - 1);
}

static void shift_left(decaf_255_point_t point, unsigned bits)
{
    for (unsigned i = 0; i < bits; i++) {
        decaf_255_point_double(point, point);
    }
}

static struct sign_table *table_new(const decaf_255_point_t point, struct shape shape)
{
    const size_t width = digit_max(shape);
    struct sign_table *table = aligned_alloc(
        alignof(struct sign_table), sizeof *table + shape.rows * width * sizeof(decaf_255_point_t));
    if (table == NULL) {
        die("out of memory");
    }
    table->shape = shape;
    decaf_255_point_t unit;
    decaf_255_point_copy(unit, point);
    for (size_t i = 0; i < shape.rows; i++) {
        decaf_255_point_t *row = &table->multiples[i * width];
        shift_left(unit, i == 0 ? 0 : SCALAR_BITS / shape.rows);
        decaf_255_point_copy(row[0], unit);
        for (size_t d = 1; d < width; d++) {
            decaf_255_point_add(row[d], row[d - 1], unit);
        }
    }
    return table;
}

/* The digits of a scalar below 2^253, lowest first, each from -digit_max to digit_max. */
static void digits_of(const uint8_t scalar[SCALAR_SIZE], struct shape shape, int ret[DIGITS_MAX])
{
    const int radix = 1 << shape.digit_bits;
    int carry = 0;
    for (unsigned bit = 0; bit < SCALAR_BITS; bit += shape.digit_bits) {
        const int digit = (scalar[bit / 8] >> bit % 8 & (radix - 1)) + carry;
        carry = digit > radix / 2;
        *ret++ = digit - carry * radix;
    }
    require(carry == 0);
}

static void fetch_ahead(const decaf_255_point_t point)
{
    for (size_t at = 0; at < sizeof(decaf_255_point_t); at += CACHE_LINE) {
        __builtin_prefetch((const char *)point + at);
    }
}

static const struct decaf_255_point_s *multiple(const struct sign_table *table, size_t row,
                                                int digit)
{
    return table->multiples[row * digit_max(table->shape) + (size_t)abs(digit) - 1];
}

/* Adds one digit of each row, from digits[0] on. */
static void add_column(decaf_255_point_t sum, const struct sign_table *table, const int *digits)
{
    const size_t rows = table->shape.rows;
    const size_t step = table->shape.digits_per_row;
    for (size_t row = 0; row < rows; row++) {
        const size_t ahead = row + ROWS_AHEAD;
        const int digit = digits[row * step];
        if (ahead < rows && digits[ahead * step] != 0) {
            fetch_ahead(multiple(table, ahead, digits[ahead * step]));
        }
        if (digit > 0) {
            decaf_255_point_add(sum, sum, multiple(table, row, digit));
        } else if (digit < 0) {
            decaf_255_point_sub(sum, sum, multiple(table, row, digit));
        }
    }
}

static void multiply(const struct sign_table *table, const uint8_t scalar[SCALAR_SIZE],
                     decaf_255_point_t ret)
{
    int digits[DIGITS_MAX];
    digits_of(scalar, table->shape, digits);
    decaf_255_point_copy(ret, decaf_255_point_identity);
    for (size_t column = table->shape.digits_per_row; column-- > 0;) {
        add_column(ret, table, digits + column);
        shift_left(ret, column == 0 ? 0 : table->shape.digit_bits);
    }
}

static struct sign_table *base; /* of B; made with the first table */
static pthread_once_t base_once = PTHREAD_ONCE_INIT;

static void base_fill(void)
{
    uint8_t encoded[POINT_SIZE];
    decaf_255_point_t point;
    memset(encoded, 0x66, sizeof encoded); /* y = 4/5: RFC 8032, section 5.1 */
    encoded[0] = 0x58;
    const bool decoded = point_decode(encoded, point);
    require(decoded);
    base = table_new(point, SHAPES[SIGN_TABLE_LARGE]);
}

struct sign_table *sign_table_new(const uint8_t public[SIGN_PUBLIC_SIZE], enum sign_table_size size)
{
    decaf_255_point_t point;
    if (memcmp(public, NEUTRAL, POINT_SIZE) == 0 || !point_decode(public, point)) {
        return NULL;
    }
    pthread_once(&base_once, base_fill);
    struct sign_table *table = table_new(point, SHAPES[size]);
    memcpy(table->public, public, SIGN_PUBLIC_SIZE);
    return table;
}

void sign_table_free(struct sign_table *table)
{
    free(table);
}

static void challenge(const struct sign_table *table, const uint8_t r[POINT_SIZE],
                      struct bytes message, uint8_t ret[SCALAR_SIZE])
{
    crypto_hash_sha512_state hash;
    uint8_t wide[crypto_hash_sha512_BYTES];
    (void)crypto_hash_sha512_init(&hash);
    (void)crypto_hash_sha512_update(&hash, r, POINT_SIZE);
    (void)crypto_hash_sha512_update(&hash, table->public, SIGN_PUBLIC_SIZE);
    (void)crypto_hash_sha512_update(&hash, message.data, message.size);
    (void)crypto_hash_sha512_final(&hash, wide);
    crypto_core_ed25519_scalar_reduce(ret, wide);
}

bool sign_table_check(const struct sign_table *table, struct bytes message,
                      const uint8_t signature[SIGN_SIGNATURE_SIZE])
{
    require(message.data != NULL || message.size == 0);
    const uint8_t *r = signature;
    const uint8_t *s = signature + POINT_SIZE;
    decaf_255_scalar_t canonical;
    /* sign_check refuses an R of small order; the sum can be no such point but the neutral one. */
    if (decaf_255_scalar_decode(canonical, s) != DECAF_SUCCESS ||
        memcmp(r, NEUTRAL, POINT_SIZE) == 0) {
        return false;
    }
    uint8_t h[SCALAR_SIZE];
    uint8_t encoded[POINT_SIZE];
    decaf_255_point_t sum;
    decaf_255_point_t of_key;
    challenge(table, r, message, h);
    multiply(base, s, sum);
    multiply(table, h, of_key);
    decaf_255_point_sub(sum, sum, of_key);
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(encoded, sum);
    return memcmp(encoded, r, POINT_SIZE) == 0;
}
