/* Tables and their cache give libsodium's verdict: for honest signatures, for damaged ones, and for
 * those that a signer can craft and on which implementations of Ed25519 are known to differ.
 * SIGN_TABLE_KEYS in the environment makes the run longer. */
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <sodium.h>

#include "crypto/sign_cache.h"
#include "crypto/sign_table.h"

enum { MESSAGE_MAX = 200 };

static const uint8_t NEUTRAL[32] = {1};
static const uint8_t ORDER[32] = {0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58,       0xd6,
                                  0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde, 0x14, [31] = 0x10};
static const uint8_t OF_ORDER_8[32] = {
    0x26, 0xe8, 0x95, 0x8f, 0xc2, 0xb2, 0x27, 0xb0, 0x45, 0xc3, 0xf4, 0x89, 0xf2, 0xef, 0x98, 0xf0,
    0xd5, 0xdf, 0xac, 0x05, 0xd3, 0xc6, 0x33, 0x39, 0xb1, 0x38, 0x02, 0x88, 0x6d, 0x53, 0xfc, 0x05};

/* The same bytes in every run. */
static void draw(void *ret, size_t size)
{
    static uint64_t drawn;
    uint8_t seed[randombytes_SEEDBYTES] = {0};
    drawn++;
    memcpy(seed, &drawn, sizeof drawn);
    randombytes_buf_deterministic(ret, size, seed);
}

/* A scalar and its point: a key, or the nonce of a signature. */
struct pair {
    uint8_t scalar[32], point[32];
};

static struct pair pair_draw(void)
{
    struct pair p;
    uint8_t wide[64];
    draw(wide, sizeof wide);
    crypto_core_ed25519_scalar_reduce(p.scalar, wide);
    assert_int_equal(crypto_scalarmult_ed25519_base_noclamp(p.point, p.scalar), 0);
    return p;
}

static void add_torsion(uint8_t point[32], int times)
{
    for (int i = 0; i < times; i++) {
        assert_int_equal(crypto_core_ed25519_add(point, point, OF_ORDER_8), 0);
    }
}

/* RFC 8032, section 5.1.6, with a nonce of the caller's choice. */
static void sign_with(const struct pair *key, const struct pair *nonce, struct bytes message,
                      uint8_t ret[64])
{
    uint8_t hashed[64 + MESSAGE_MAX], wide[64], h[32], product[32];
    memcpy(hashed, nonce->point, 32);
    memcpy(hashed + 32, key->point, 32);
    memcpy(hashed + 64, message.data, message.size);
    crypto_hash_sha512(wide, hashed, 64 + message.size);
    crypto_core_ed25519_scalar_reduce(h, wide);
    crypto_core_ed25519_scalar_mul(product, h, key->scalar);
    memcpy(ret, nonce->point, 32);
    crypto_core_ed25519_scalar_add(ret + 32, nonce->scalar, product);
}

static void both_say(bool valid, const struct sign_table *table, const struct pair *key,
                     struct bytes message, const uint8_t signature[64])
{
    assert_int_equal(sign_check(key->point, message, signature), valid);
    assert_int_equal(sign_table_check(table, message, signature), valid);
}

static int key_count(void)
{
    const char *more = getenv("SIGN_TABLE_KEYS");
    return more == NULL ? 40 : (int)strtol(more, NULL, 10);
}

static enum sign_table_size size_in_turn(int k)
{
    return (enum sign_table_size)(k % SIGN_TABLE_SIZES);
}

static void what_was_signed_holds_and_no_bit_may_change(void **state)
{
    for (int k = 0; k < key_count(); k++) {
        const struct pair key = pair_draw();
        struct sign_table *table = sign_table_new(key.point, size_in_turn(k));
        assert_non_null(table);
        for (size_t size = 0; size < MESSAGE_MAX; size++) {
            uint8_t text[MESSAGE_MAX], signature[64];
            const struct pair nonce = pair_draw();
            const struct bytes message = bytes_of(text, size);
            const size_t bit = ((size_t)k * MESSAGE_MAX + size) % 512;
            draw(text, sizeof text);
            sign_with(&key, &nonce, message, signature);
            both_say(true, table, &key, message, signature);
            both_say(false, table, &key, bytes_of(text, size + 1), signature);
            signature[bit / 8] ^= (uint8_t)(1 << bit % 8);
            both_say(false, table, &key, message, signature);
        }
        sign_table_free(table);
    }
}

static void what_only_a_signer_can_craft_is_refused(void **state)
{
    const struct bytes message = bytes_text("a request");
    for (int k = 0; k < key_count(); k++) {
        const struct pair key = pair_draw();
        struct sign_table *table = sign_table_new(key.point, size_in_turn(k));
        struct pair nonce = pair_draw();
        uint8_t signature[64];
        sign_with(&key, &nonce, message, signature);
        for (int times = 1; times < 16; times++) { /* the same S, not reduced */
            sodium_add(signature + 32, ORDER, 32);
            both_say(false, table, &key, message, signature);
        }
        struct pair small = {.point = {1}};
        for (int times = 0; times < 8; times++) { /* all hold if multiplied by the cofactor */
            sign_with(&key, &nonce, message, signature);
            both_say(times == 0, table, &key, message, signature);
            sign_with(&key, &small, message, signature);
            both_say(false, table, &key, message, signature);
            add_torsion(nonce.point, 1);
            add_torsion(small.point, 1);
        }
        assert_memory_equal(small.point, NEUTRAL, 32);
        small.point[31] = 0x80; /* the neutral point, written otherwise */
        sign_with(&key, &small, message, signature);
        both_say(false, table, &key, message, signature);
        sign_table_free(table);
    }
}

static void has_table_if_of_prime_order(const uint8_t public[32])
{
    struct sign_table *table = sign_table_new(public, SIGN_TABLE_SMALL);
    assert_int_equal(table != NULL, crypto_core_ed25519_is_valid_point(public));
    sign_table_free(table);
}

static void only_keys_of_prime_order_have_tables(void **state)
{
    uint8_t public[32];
    for (int times = 0; times < 8; times++) {
        struct pair mixed = pair_draw();
        memcpy(public, NEUTRAL, 32);
        add_torsion(public, times);
        assert_null(sign_table_new(public, SIGN_TABLE_SMALL));
        public[31] ^= 0x80;
        assert_null(sign_table_new(public, SIGN_TABLE_SMALL));
        add_torsion(mixed.point, times);
        has_table_if_of_prime_order(mixed.point);
    }
    for (int y = 0xed; y <= 0xff; y++) { /* from 2^255 - 19 on */
        memset(public, 0xff, 32);
        public[0] = (uint8_t)y;
        assert_null(sign_table_new(public, SIGN_TABLE_SMALL));
        public[31] = 0x7f;
        assert_null(sign_table_new(public, SIGN_TABLE_SMALL));
    }
    for (int k = 0; k < 20 * key_count(); k++) {
        draw(public, 32);
        has_table_if_of_prime_order(public);
    }
}

/* A key, and a signature of it. */
struct sample {
    struct pair key;
    uint8_t signature[64];
};

static struct sample sample_draw(int torsion)
{
    struct sample s = {.key = pair_draw()};
    const struct pair nonce = pair_draw();
    add_torsion(s.key.point, torsion);
    sign_with(&s.key, &nonce, bytes_text("m"), s.signature);
    return s;
}

static bool cached(struct sign_cache *cache, const struct sample *s, const char *message)
{
    return sign_cache_check(cache, s->key.point, bytes_text(message), s->signature);
}

static void a_frequent_key_has_a_table_among_strangers_until_it_falls_silent(void **state)
{
    struct sign_cache *cache = sign_cache_new();
    const struct sample often = sample_draw(0);
    for (int i = 0; i < 2 * SIGN_CACHE_OFTEN; i++) {
        assert_true(i >= SIGN_CACHE_OFTEN ||
                    !sign_cache_has(cache, often.key.point, SIGN_TABLE_LARGE));
        assert_int_equal(cached(cache, &often, i % 3 == 0 ? "other" : "m"), i % 3 != 0);
        for (int k = 0; k < 3; k++) {
            const struct sample stranger = sample_draw(0);
            assert_true(cached(cache, &stranger, "m"));
            assert_false(sign_cache_has(cache, stranger.key.point, SIGN_TABLE_SMALL));
        }
    }
    assert_true(sign_cache_has(cache, often.key.point, SIGN_TABLE_LARGE));
    for (int i = 0; i < 2 * SIGN_CACHE_OFTEN * (SIGN_CACHE_WAYS + 1); i++) {
        struct sample stranger;
        draw(&stranger, sizeof stranger);
        assert_false(cached(cache, &stranger, "m"));
    }
    assert_false(sign_cache_has(cache, often.key.point, SIGN_TABLE_LARGE));
    assert_true(cached(cache, &often, "m"));
    sign_cache_free(cache);
}

static void hundreds_of_keys_that_sign_in_turn_get_small_tables(void **state)
{
    enum { KEYS = 400 };
    struct sample samples[KEYS];
    struct sign_cache *cache = sign_cache_new();
    for (int i = 0; i < KEYS; i++) {
        samples[i] = sample_draw(0);
    }
    for (int i = 0; i < KEYS * (SIGN_CACHE_AGAIN + 2); i++) {
        const struct sample *s = &samples[i % KEYS];
        assert_int_equal(sign_cache_has(cache, s->key.point, SIGN_TABLE_SMALL),
                         i / KEYS >= SIGN_CACHE_AGAIN);
        assert_false(sign_cache_has(cache, s->key.point, SIGN_TABLE_LARGE));
        assert_int_equal(cached(cache, s, i % 3 == 0 ? "other" : "m"), i % 3 != 0);
    }
    sign_cache_free(cache);
}

/* libsodium takes a signature of such a key if the hash happens to cancel its torsion. */
static void a_key_of_mixed_order_is_judged_by_libsodium_however_often_it_signs(void **state)
{
    struct sign_cache *cache = sign_cache_new();
    struct sample s = sample_draw(1);
    int held = 0;
    for (int i = 0; i < 4 * SIGN_CACHE_OFTEN; i++) {
        const struct pair nonce = pair_draw();
        sign_with(&s.key, &nonce, bytes_text("m"), s.signature);
        const bool valid = sign_check(s.key.point, bytes_text("m"), s.signature);
        assert_int_equal(cached(cache, &s, "m"), valid);
        held += valid;
    }
    assert_in_range(held, SIGN_CACHE_OFTEN / 4, SIGN_CACHE_OFTEN);
    sign_cache_free(cache);
}

enum { THREADS = 4, CROWD = 2 * SIGN_CACHE_WAYS };

struct crowd {
    struct sign_cache *cache;
    struct sample samples[CROWD];
};

/* Each key signs often for a while, so that tables come and go under the other threads. */
static void *check_crowd(void *ctx)
{
    struct crowd *c = ctx;
    bool right = true;
    for (int i = 0; i < CROWD * SIGN_CACHE_OFTEN / 2; i++) {
        const struct sample *s = &c->samples[i / (SIGN_CACHE_OFTEN / 2)];
        right = right && cached(c->cache, s, i % 2 == 0 ? "m" : "other") == (i % 2 == 0);
    }
    return right ? ctx : NULL;
}

static void threads_share_a_cache(void **state)
{
    struct crowd c = {.cache = sign_cache_new()};
    pthread_t threads[THREADS];
    for (int i = 0; i < CROWD; i++) {
        c.samples[i] = sample_draw(0);
    }
    for (int i = 0; i < THREADS; i++) {
        assert_int_equal(pthread_create(&threads[i], NULL, check_crowd, &c), 0);
    }
    for (int i = 0; i < THREADS; i++) {
        void *right = NULL;
        assert_int_equal(pthread_join(threads[i], &right), 0);
        assert_non_null(right);
    }
    sign_cache_free(c.cache);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_was_signed_holds_and_no_bit_may_change),
        cmocka_unit_test(what_only_a_signer_can_craft_is_refused),
        cmocka_unit_test(only_keys_of_prime_order_have_tables),
        cmocka_unit_test(a_frequent_key_has_a_table_among_strangers_until_it_falls_silent),
        cmocka_unit_test(hundreds_of_keys_that_sign_in_turn_get_small_tables),
        cmocka_unit_test(a_key_of_mixed_order_is_judged_by_libsodium_however_often_it_signs),
        cmocka_unit_test(threads_share_a_cache),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
