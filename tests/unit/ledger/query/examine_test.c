/* The digest of a state: what it is taken over, and what later examinations need not read again. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/cursor.h"
#include "crypto/sha256.h"
#include "ledger/tables/families.h"
#include "world.h"

static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};
enum { BLOCKS = 300, EVENTS = 15 }; /* more than a section of blocks, and of records */

static void grow(struct world *w, int blocks)
{
    for (int i = 0; i < blocks; i++) {
        struct plan plan = {
            .signers = {KEY_TELLER}, .on_behalf = "teller", .serial = (uint32_t)w->head.height + 1};
        for (size_t k = 0; k < EVENTS; k++) {
            plan.actions[k] =
                (struct action){"test.bank", "split", "{\"who\":\"anna\",\"parts\":1}"};
        }
        struct bytes envelope = world_envelope(w, &plan);
        world_apply(w, &envelope, 1);
        arena_reset(&w->arena);
    }
}

static int up(void **state)
{
    static struct world w;
    world_open(&w, CONTRACTS, 1);
    grow(&w, BLOCKS);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static err examine(struct world *w, struct ledger_sections *known, uint8_t ret[32])
{
    struct ledger_facts facts = {0};
    struct errtext why;
    err e = ledger_examine_with(w->kv, NULL, known, &facts, &why);
    memcpy(ret, facts.state_digest, 32);
    return e;
}

#define HIGHER_TILES (UINT64_MAX - 1)

/* The section of an entry, or none. */
static uint64_t section_of(size_t family, struct bytes key)
{
    uint64_t keys = family == FAMILY_BLOCKS                                 ? 256
                    : family == FAMILY_RECORDS || family == FAMILY_POSTINGS ? 4096
                    : family == FAMILY_TREE                                 ? 16
                                                                            : 0;
    struct cursor c = cursor_of(key);
    uint8_t level = family == FAMILY_TREE ? cursor_u8(&c) : 0;
    return keys == 0 ? UINT64_MAX : level > 0 ? HIGHER_TILES : cursor_u64(&c) / keys;
}

/* As docs/reference/formats/state.md tells it, in the plainest way. */
static void family_by_hand(struct world *w, size_t family, uint8_t ret[32])
{
    struct kv_range range = {.family = family};
    struct kv_iter *it = kv_iter_open(w->kv, &range);
    struct sha256 all;
    struct sha256 section;
    struct bytes key;
    struct bytes value;
    uint8_t digest[32];
    uint64_t at = UINT64_MAX;
    sha256_init(&all);
    while (kv_iter_next(it, &key, &value)) {
        uint64_t number = section_of(family, key);
        if (number != at && at != UINT64_MAX) {
            sha256_end(&section, digest);
            sha256_add(&all, digest, 32);
        }
        if (number != at) {
            sha256_init(&section);
            at = number;
        }
        struct sha256 *to = number == UINT64_MAX ? &all : &section;
        sha256_add_u32(to, (uint32_t)key.size);
        sha256_add_bytes(to, key);
        sha256_add_u32(to, (uint32_t)value.size);
        sha256_add_bytes(to, value);
    }
    assert_false(failed(kv_iter_close(it, NULL)));
    if (at != UINT64_MAX) {
        sha256_end(&section, digest);
        sha256_add(&all, digest, 32);
    }
    if (family == FAMILY_TREE && at != HIGHER_TILES) {
        sha256(NULL, 0, digest); /* there are none yet */
        sha256_add(&all, digest, 32);
    }
    sha256_end(&all, ret);
}

static void the_digest_is_the_documented_one(void **state)
{
    struct world *w = *state;
    uint8_t families[FAMILIES_REPLICATED][32];
    uint8_t expected[32];
    uint8_t found[32];
    for (size_t i = 0; i < FAMILIES_REPLICATED; i++) {
        family_by_hand(w, i, families[i]);
    }
    sha256(families, sizeof families, expected);
    assert_false(failed(examine(w, NULL, found)));
    assert_memory_equal(found, expected, 32);
}

static void entry_turn(struct world *w, size_t family, uint64_t number)
{
    struct errtext why;
    struct buf key;
    struct buf value;
    buf_init(&key, 8);
    buf_init(&value, BLOCK_BYTES_MAX);
    buf_put_u64(&key, number);
    assert_false(failed(kv_get(w->kv, family, buf_bytes(&key), &value, &why)));
    value.data[value.size / 2] ^= 1;
    struct kv_batch *b = kv_batch_new();
    kv_batch_put(b, w->kv, family, buf_bytes(&key), buf_bytes(&value));
    assert_false(failed(kv_commit(w->kv, b, false, &why)));
    kv_batch_free(b);
    buf_done(&key);
    buf_done(&value);
}

/* Remembered sections give the same digest, whatever came since; and they are not read: a change in
 * one of them is not seen, one behind them is. */
static void complete_sections_are_not_read_again(void **state)
{
    struct world *w = *state;
    struct ledger_sections *known = ledger_sections_new();
    uint8_t fresh[32];
    uint8_t again[32];
    for (int i = 0; i < 3; i++) {
        assert_false(failed(examine(w, NULL, fresh)));
        assert_false(failed(examine(w, known, again)));
        assert_memory_equal(again, fresh, 32);
        grow(w, 100);
    }
    assert_false(failed(examine(w, known, fresh)));
    entry_turn(w, FAMILY_BLOCKS, 17);
    assert_false(failed(examine(w, known, again)));
    assert_memory_equal(again, fresh, 32);
    assert_false(failed(examine(w, NULL, again)));
    assert_memory_not_equal(again, fresh, 32);
    entry_turn(w, FAMILY_BLOCKS, w->head.height);
    assert_false(failed(examine(w, known, again)));
    assert_memory_not_equal(again, fresh, 32);
    entry_turn(w, FAMILY_BLOCKS, 17);
    entry_turn(w, FAMILY_BLOCKS, w->head.height);
    assert_false(failed(examine(w, NULL, again)));
    assert_memory_equal(again, fresh, 32);
    ledger_sections_free(known);
}

static void a_missing_section_is_damage(void **state)
{
    struct world *w = *state;
    struct errtext why;
    struct buf from;
    struct buf to;
    uint8_t digest[32];
    buf_init(&from, 8);
    buf_init(&to, 8);
    buf_put_u64(&from, 0);
    buf_put_u64(&to, 256);
    struct kv_batch *b = kv_batch_new();
    kv_batch_delete_range(b, w->kv, FAMILY_BLOCKS, buf_bytes(&from), buf_bytes(&to));
    assert_false(failed(kv_commit(w->kv, b, false, &why)));
    kv_batch_free(b);
    buf_done(&from);
    buf_done(&to);
    assert_true(err_is(examine(w, NULL, digest), ERR_CORRUPT));
}

/* Whatever leaves a state with a part of its last block, the next start does not go on from it. */
static void half_a_block_is_no_state(void **state)
{
    struct world *w = *state;
    const struct ledger_options options = {0};
    struct ledger *other = NULL;
    struct errtext why;
    struct buf key;
    assert_false(failed(ledger_open(w->kv, buf_bytes(&w->genesis), &options, &other, &why)));
    const struct ledger_head head = ledger_head(other);
    ledger_close(other);
    buf_init(&key, 8);
    buf_put_u64(&key, head.height);
    struct kv_batch *b = kv_batch_new();
    kv_batch_delete(b, w->kv, FAMILY_BLOCKS, buf_bytes(&key));
    assert_false(failed(kv_commit(w->kv, b, false, &why)));
    kv_batch_free(b);
    buf_done(&key);
    assert_true(
        err_is(ledger_open(w->kv, buf_bytes(&w->genesis), &options, &other, &why), ERR_CORRUPT));
    assert_non_null(strstr(why.text, "of no single block"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_digest_is_the_documented_one),
        cmocka_unit_test(complete_sections_are_not_read_again),
        cmocka_unit_test(a_missing_section_is_damage),
        cmocka_unit_test(half_a_block_is_no_state),
    };
    return cmocka_run_group_tests(tests, up, down);
}
