/* A signature (R, S) of key A holds if R is the encoding of S*B - H(R, A, message)*A. The
 * arithmetic of points and scalars is libdecaf's. Everything here is public, so that time may
 * depend on it. */
#include "crypto/sign_table.h"

#include <pthread.h>
#include <stdalign.h>
#include <stdlib.h>
#include <string.h>

#include <decaf/ed255.h>
#include <sodium.h>

#include "base/require.h"

enum {
    POINT_SIZE = 32,
    SCALAR_SIZE = 32,
    DIGITS = SCALAR_SIZE, /* to the base 256 */
    DIGIT_MAX = 128,      /* they have a sign, which halves a table */
    DIGITS_AHEAD = 3,     /* tables are larger than the processor's nearer caches */
    COFACTOR_BITS = 3,
    CACHE_LINE = 64,
};

/* of[i][d - 1] is d * 256^i times a point. */
struct multiples {
    decaf_255_point_t of[DIGITS][DIGIT_MAX];
};

struct sign_table {
    alignas(CACHE_LINE) struct multiples negated; /* of -A */
    uint8_t public[SIGN_PUBLIC_SIZE];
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

static void multiples_fill(struct multiples *m, const decaf_255_point_t point)
{
    decaf_255_point_t unit;
    decaf_255_point_copy(unit, point);
    for (size_t i = 0; i < DIGITS; i++) {
        decaf_255_point_copy(m->of[i][0], unit);
        for (size_t d = 1; d < DIGIT_MAX; d++) {
            decaf_255_point_add(m->of[i][d], m->of[i][d - 1], unit);
        }
        decaf_255_point_double(unit, m->of[i][DIGIT_MAX - 1]);
    }
}

/* The digits of a scalar below 2^253, lowest first, each from -DIGIT_MAX to DIGIT_MAX. */
static void digits_of(const uint8_t scalar[SCALAR_SIZE], int ret[DIGITS])
{
    int carry = 0;
    for (size_t i = 0; i < DIGITS; i++) {
        const int digit = scalar[i] + carry;
        carry = digit > DIGIT_MAX;
        ret[i] = digit - carry * 2 * DIGIT_MAX;
    }
    require(carry == 0);
}

static void fetch_ahead(const decaf_255_point_t point)
{
    for (size_t at = 0; at < sizeof(decaf_255_point_t); at += CACHE_LINE) {
        __builtin_prefetch((const char *)point + at);
    }
}

static void add_multiple(decaf_255_point_t sum, const struct multiples *m,
                         const uint8_t scalar[SCALAR_SIZE])
{
    int digits[DIGITS];
    digits_of(scalar, digits);
    for (size_t i = 0; i < DIGITS; i++) {
        const size_t ahead = i + DIGITS_AHEAD;
        if (ahead < DIGITS && digits[ahead] != 0) {
            fetch_ahead(m->of[ahead][abs(digits[ahead]) - 1]);
        }
        if (digits[i] > 0) {
            decaf_255_point_add(sum, sum, m->of[i][digits[i] - 1]);
        } else if (digits[i] < 0) {
            decaf_255_point_sub(sum, sum, m->of[i][-digits[i] - 1]);
        }
    }
}

static alignas(CACHE_LINE) struct multiples base; /* of B; filled with the first table */
static pthread_once_t base_once = PTHREAD_ONCE_INIT;

static void base_fill(void)
{
    uint8_t encoded[POINT_SIZE];
    decaf_255_point_t point;
    memset(encoded, 0x66, sizeof encoded); /* y = 4/5: RFC 8032, section 5.1 */
    encoded[0] = 0x58;
    const bool decoded = point_decode(encoded, point);
    require(decoded);
    multiples_fill(&base, point);
}

struct sign_table *sign_table_new(const uint8_t public[SIGN_PUBLIC_SIZE])
{
    decaf_255_point_t point;
    if (memcmp(public, NEUTRAL, POINT_SIZE) == 0 || !point_decode(public, point)) {
        return NULL;
    }
    pthread_once(&base_once, base_fill);
    struct sign_table *table = aligned_alloc(alignof(struct sign_table), sizeof *table);
    if (table == NULL) {
        die("out of memory");
    }
    memcpy(table->public, public, SIGN_PUBLIC_SIZE);
    decaf_255_point_negate(point, point);
    multiples_fill(&table->negated, point);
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
    challenge(table, r, message, h);
    decaf_255_point_copy(sum, decaf_255_point_identity);
    add_multiple(sum, &base, s);
    add_multiple(sum, &table->negated, h);
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(encoded, sum);
    return memcmp(encoded, r, POINT_SIZE) == 0;
}
