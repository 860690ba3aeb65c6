/* OpenSSL offers no way to hash two texts side by side, so that is done here where the processor
 * has instructions for it. Its plain functions, which work on memory of the caller, are the code
 * that is under the EVP interface, and are merely marked deprecated. */
#define OPENSSL_SUPPRESS_DEPRECATED

#include "crypto/sha256_blocks.h"

#include <stdatomic.h>
#include <string.h>

#include <openssl/sha.h>

#include "base/require.h"

void sha256_blocks_portable(uint32_t state[8], const uint8_t *blocks, size_t count)
{
    SHA256_CTX c = {0};
    memcpy(c.h, state, sizeof c.h);
    const int done = SHA256_Update(&c, blocks, count * SHA256_CBLOCK);
    require(done == 1);
    memcpy(state, c.h, sizeof c.h);
}

#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>

#define WITH_SHA __attribute__((target("sha,sse4.1")))
#define WITH_AVX512 __attribute__((target("avx512vl")))
#define IN_LINE __attribute__((always_inline)) inline

/* FIPS 180-4 section 4.2.2. */
static const uint32_t CONSTANTS[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
};

enum extensions { UNKNOWN, NONE, AVX512, SHA };

/* Asked once: in a virtual machine the question takes microseconds. */
static enum extensions best_extensions(void)
{
    static atomic_int known;
    int best = atomic_load_explicit(&known, memory_order_relaxed);
    if (best == UNKNOWN) {
        unsigned a = 0, b = 0, c = 0, d = 0;
        const bool sha = __get_cpuid_count(7, 0, &a, &b, &c, &d) != 0 && (b & bit_SHA) != 0;
        best = sha && __builtin_cpu_supports("sse4.1") ? SHA
               : __builtin_cpu_supports("avx512vl")    ? AVX512
                                                       : NONE;
        atomic_store_explicit(&known, best, memory_order_relaxed);
    }
    return (enum extensions)best;
}

/* The working variables a to h as the instructions want them, the first letter highest. */
struct variables {
    __m128i abef, cdgh;
};

static IN_LINE __m128i load(const void *from)
{
    return _mm_loadu_si128(from);
}

WITH_SHA static IN_LINE struct variables variables_of(const uint32_t state[8])
{
    const __m128i abcd = _mm_shuffle_epi32(load(state), 0x1b);
    const __m128i efgh = _mm_shuffle_epi32(load(state + 4), 0x1b);
    return (struct variables){_mm_unpackhi_epi64(efgh, abcd), _mm_unpacklo_epi64(efgh, abcd)};
}

WITH_SHA static IN_LINE void variables_put(struct variables v, uint32_t state[8])
{
    _mm_storeu_si128((void *)state, _mm_shuffle_epi32(_mm_unpackhi_epi64(v.cdgh, v.abef), 0x1b));
    _mm_storeu_si128((void *)(state + 4),
                     _mm_shuffle_epi32(_mm_unpacklo_epi64(v.cdgh, v.abef), 0x1b));
}

/* Rounds 4 n to 4 n + 3. w: the last sixteen words of the schedule, in a ring. */
WITH_SHA static IN_LINE void four_rounds(struct variables *v, __m128i w[4], const uint8_t *block,
                                         size_t n)
{
    if (n < 4) {
        const __m128i big_endian = _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203);
        w[n] = _mm_shuffle_epi8(load(block + 16 * n), big_endian);
    } else {
        const __m128i last = w[(n + 3) % 4];
        const __m128i oldest = _mm_sha256msg1_epu32(w[n % 4], w[(n + 1) % 4]);
        const __m128i seventh = _mm_alignr_epi8(last, w[(n + 2) % 4], 4);
        w[n % 4] = _mm_sha256msg2_epu32(_mm_add_epi32(oldest, seventh), last);
    }
    const __m128i sums = _mm_add_epi32(w[n % 4], load(CONSTANTS + 4 * n));
    v->cdgh = _mm_sha256rnds2_epu32(v->cdgh, v->abef, sums);
    v->abef = _mm_sha256rnds2_epu32(v->abef, v->cdgh, _mm_shuffle_epi32(sums, 0x0e));
}

WITH_SHA static IN_LINE struct variables sum(struct variables a, struct variables b)
{
    return (struct variables){_mm_add_epi32(a.abef, b.abef), _mm_add_epi32(a.cdgh, b.cdgh)};
}

WITH_SHA static void one(uint32_t state[8], const uint8_t *blocks, size_t count)
{
    struct variables v = variables_of(state);
    for (size_t at = 0; at < count * SHA256_CBLOCK; at += SHA256_CBLOCK) {
        const struct variables before = v;
        __m128i w[4] = {0};
#pragma GCC unroll 16
        for (size_t n = 0; n < 16; n++) {
            four_rounds(&v, w, blocks + at, n);
        }
        v = sum(v, before);
    }
    variables_put(v, state);
}

WITH_SHA static void two(uint32_t first[8], const uint8_t *first_blocks, uint32_t second[8],
                         const uint8_t *second_blocks, size_t count)
{
    struct variables v[2] = {variables_of(first), variables_of(second)};
    for (size_t at = 0; at < count * SHA256_CBLOCK; at += SHA256_CBLOCK) {
        const struct variables before[2] = {v[0], v[1]};
        __m128i w[2][4] = {0};
#pragma GCC unroll 16
        for (size_t n = 0; n < 16; n++) {
            four_rounds(&v[0], w[0], first_blocks + at, n);
            four_rounds(&v[1], w[1], second_blocks + at, n);
        }
        v[0] = sum(v[0], before[0]);
        v[1] = sum(v[1], before[1]);
    }
    variables_put(v[0], first);
    variables_put(v[1], second);
}

/* ---- without the SHA extensions: FIPS 180-4 section 6.2.2, with one hash in each lane ----
 *
 * AVX-512 rotates, and combines three words, in one instruction each. On 128-bit registers it does
 * not lower the clock rate. */

enum { XOR3 = 0x96, CHOOSE = 0xca, MAJORITY = 0xe8 }; /* truth tables */

#define ADD _mm_add_epi32
#define BIG_SIGMA(x, i, j, k)                                                                      \
    _mm_ternarylogic_epi32(_mm_ror_epi32(x, i), _mm_ror_epi32(x, j), _mm_ror_epi32(x, k), XOR3)
#define SMALL_SIGMA(x, i, j, k)                                                                    \
    _mm_ternarylogic_epi32(_mm_ror_epi32(x, i), _mm_ror_epi32(x, j), _mm_srli_epi32(x, k), XOR3)

/* Interleaves four words of each hash: ret[i] has word i of both in its two lowest lanes. */
WITH_AVX512 static IN_LINE void lanes_of(__m128i first, __m128i second, __m128i ret[4])
{
    ret[0] = _mm_unpacklo_epi32(first, second);
    ret[1] = _mm_unpackhi_epi64(ret[0], ret[0]);
    ret[2] = _mm_unpackhi_epi32(first, second);
    ret[3] = _mm_unpackhi_epi64(ret[2], ret[2]);
}

/* Round t. v: the working variables, and w: the last sixteen words of the schedule, in rings. */
WITH_AVX512 static IN_LINE void lanes_round(__m128i v[8], __m128i w[16], size_t t)
{
    if (t >= 16) {
        w[t % 16] = ADD(ADD(w[t % 16], SMALL_SIGMA(w[(t - 15) % 16], 7, 18, 3)),
                        ADD(w[(t - 7) % 16], SMALL_SIGMA(w[(t - 2) % 16], 17, 19, 10)));
    }
    const size_t a = (64 - t) % 8, d = (a + 3) % 8, e = (a + 4) % 8, h = (a + 7) % 8;
    const __m128i choice = _mm_ternarylogic_epi32(v[e], v[(e + 1) % 8], v[(e + 2) % 8], CHOOSE);
    const __m128i most = _mm_ternarylogic_epi32(v[a], v[(a + 1) % 8], v[(a + 2) % 8], MAJORITY);
    const __m128i input = ADD(v[h], ADD(w[t % 16], _mm_set1_epi32((int)CONSTANTS[t])));
    const __m128i t1 = ADD(ADD(input, choice), BIG_SIGMA(v[e], 6, 11, 25));
    v[d] = ADD(v[d], t1);
    v[h] = ADD(t1, ADD(most, BIG_SIGMA(v[a], 2, 13, 22)));
}

WITH_AVX512 void sha256_blocks_lanes(uint32_t first[8], const uint8_t *first_blocks,
                                     uint32_t second[8], const uint8_t *second_blocks, size_t count)
{
    const __m128i big_endian = _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203);
    for (size_t at = 0; at < count * SHA256_CBLOCK; at += SHA256_CBLOCK) {
        __m128i v[8], w[16];
        lanes_of(load(first), load(second), v);
        lanes_of(load(first + 4), load(second + 4), v + 4);
#pragma GCC unroll 4
        for (size_t i = 0; i < 4; i++) {
            lanes_of(_mm_shuffle_epi8(load(first_blocks + at + 16 * i), big_endian),
                     _mm_shuffle_epi8(load(second_blocks + at + 16 * i), big_endian), w + 4 * i);
        }
#pragma GCC unroll 64
        for (size_t t = 0; t < 64; t++) {
            lanes_round(v, w, t);
        }
#pragma GCC unroll 2
        for (size_t i = 0; i < 8; i += 4) {
            const __m128i low = _mm_unpacklo_epi32(v[i], v[i + 1]);
            const __m128i high = _mm_unpacklo_epi32(v[i + 2], v[i + 3]);
            _mm_storeu_si128((void *)(first + i),
                             ADD(load(first + i), _mm_unpacklo_epi64(low, high)));
            _mm_storeu_si128((void *)(second + i),
                             ADD(load(second + i), _mm_unpackhi_epi64(low, high)));
        }
    }
}
#endif

void sha256_blocks(uint32_t state[8], const uint8_t *blocks, size_t count)
{
    if (count == 0) {
        return;
    }
#if defined(__x86_64__)
    if (best_extensions() == SHA) {
        one(state, blocks, count);
        return;
    }
#endif
    sha256_blocks_portable(state, blocks, count);
}

void sha256_blocks_both(uint32_t first[8], const uint8_t *first_blocks, uint32_t second[8],
                        const uint8_t *second_blocks, size_t count)
{
#if defined(__x86_64__)
    if (best_extensions() == SHA) {
        two(first, first_blocks, second, second_blocks, count);
        return;
    }
    if (best_extensions() == AVX512) {
        sha256_blocks_lanes(first, first_blocks, second, second_blocks, count);
        return;
    }
#endif
    sha256_blocks_portable(first, first_blocks, count);
    sha256_blocks_portable(second, second_blocks, count);
}
