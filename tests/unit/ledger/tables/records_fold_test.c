/* Folded records: whatever octets a value has, it is read back as it was put. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/limits.h"
#include "base/mem.h"
#include "ledger/ledger.h"
#include "ledger/tables/families.h"
#include "ledger/tables/records_fold.h"
#include "storage/dir.h"
#include "storage/kv_pack.h"

static struct errtext why;

struct store {
    char dir[64];
    struct kv *kv;
    struct kv_batch *batch;
    struct record_run run;
    struct buf value;
    uint64_t count;
};

static uint32_t draw(uint64_t *random, uint32_t below)
{
    *random = *random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(*random >> 33) % below;
}

static void put(struct store *s, struct bytes value)
{
    if (!record_run_takes(&s->run, value.size)) {
        record_run_put(&s->run, s->batch, s->kv);
    }
    record_run_add(&s->run, s->count++, value);
}

static void commit(struct store *s)
{
    record_run_put(&s->run, s->batch, s->kv);
    assert_false(failed(kv_commit(s->kv, s->batch, true, &why)));
    kv_batch_clear(s->batch);
}

/* Stores what `make` makes of each position, and reads it back from the last to the first. */
static void there_and_back(struct store *s, uint64_t count, void (*make)(uint64_t, struct buf *))
{
    struct bytes key;
    struct bytes value;
    while (s->count < count) {
        buf_clear(&s->value);
        make(s->count, &s->value);
        put(s, buf_bytes(&s->value));
    }
    commit(s);
    struct kv_iter *it =
        kv_iter_open(s->kv, &(struct kv_range){.family = FAMILY_RECORDS, .reverse = true});
    while (kv_iter_next(it, &key, &value)) {
        buf_clear(&s->value);
        make(--count, &s->value);
        assert_true(bytes_equal(value, buf_bytes(&s->value)));
    }
    assert_false(failed(kv_iter_close(it, &why)));
    assert_int_equal(count, 0);
}

/* Each text of up to seven of the characters that matter. */
static void make_short(uint64_t position, struct buf *ret)
{
    for (uint64_t left = position + 1; left > 0; left = (left - 1) / 6) {
        buf_put_u8(ret, (uint8_t)"\"01. x"[(left - 1) % 6]);
    }
}

static void every_short_text_comes_back(void **state)
{
    there_and_back(*state, 335922, make_short);
}

/* Numbers around the limits of digits and decimals; some values are longer than a run. */
static void make_long(uint64_t position, struct buf *ret)
{
    uint64_t random = position;
    for (uint32_t left = position % 500 == 0 ? 60000 : 1 + draw(&random, 40); left > 0; left--) {
        const uint32_t digits = draw(&random, 23);
        const uint32_t point = draw(&random, 30);
        const uint32_t kinds = draw(&random, 2) == 0 ? 10 : 1;
        buf_put_u8(ret, draw(&random, 8) > 0 ? '"' : (uint8_t)draw(&random, 256));
        for (uint32_t i = 0; i < digits; i++) {
            buf_put_u8(ret, i == point ? '.' : (uint8_t)('9' - draw(&random, kinds)));
        }
        buf_put_text(ret, draw(&random, 4) > 0 ? " Wh\"," : " ");
    }
}

static void long_numbers_come_back(void **state)
{
    there_and_back(*state, 3000, make_long);
}

static void make_quarter_hour(uint64_t position, struct buf *ret)
{
    uint64_t random = position;
    for (unsigned i = 0; i < 6 * 28; i++) {
        buf_printf(ret, "[\"put\",135,\"supply\",[\"2022-10-01\",\"p%02u\",\"c%02u\"],", i / 28,
                   i % 28);
        buf_printf(ret, "{\"energy\":\"%u.", draw(&random, 2000));
        buf_printf(ret, "%03u Wh\"}],", draw(&random, 1000));
    }
}

/* An amount of 21 bits takes three octets, and the 66 others of its row less than one. */
static void effects_take_little_more_than_their_amounts(void **state)
{
    enum { COUNT = 500 };
    struct store *s = *state;
    struct kv_stats stats;
    there_and_back(s, COUNT, make_quarter_hour);
    kv_stats(s->kv, &stats);
    assert_in_range(10 * stats.disk_bytes / (COUNT * 6 * 28), 26, 40);
}

static const char RUN[] = "[\"3 Wh\",\"0 x\"]"
                          "a b"
                          "\xb9\x60\x07"
                          "\0\0\0\x0e\0\0\0\3"
                          "\0\0\0\3\0\0\0\0";

static void the_format_stays(void **state)
{
    const struct kv_folding *f = &RECORDS_FOLDING;
    void *opened = f->open(&(struct kv_folded){0, 2, bytes_of(RUN, sizeof RUN - 1)});
    assert_non_null(opened);
    assert_true(bytes_equal(f->value(opened, 1), bytes_text("a b")));
    assert_true(bytes_equal(f->value(opened, 0), bytes_text("[\"12.345 Wh\",\"7 x\"]")));
    f->close(opened);
}

static void sizes_that_do_not_add_up_are_refused(void **state)
{
    enum { SIZE = sizeof RUN - 1, SIZES = 16 };
    const struct kv_folding *f = &RECORDS_FOLDING;
    uint8_t run[SIZE];
    for (uint32_t count = 1; count <= KV_FOLDED_VALUES; count += count == 1 ? 2 : 1) {
        assert_null(f->open(&(struct kv_folded){0, count, bytes_of(RUN, SIZE)}));
    }
    for (size_t size = 0; size < SIZE; size++) {
        assert_null(f->open(&(struct kv_folded){0, 2, bytes_of(RUN, size)}));
    }
    for (size_t bit = 8 * (SIZE - SIZES); bit < 8 * SIZE; bit++) {
        memcpy(run, RUN, SIZE);
        run[bit / 8] ^= (uint8_t)(1U << bit % 8);
        assert_null(f->open(&(struct kv_folded){0, 2, bytes_of(run, SIZE)}));
    }
}

static int up(void **state)
{
    struct store *s = mem_new(1, sizeof(*s));
    struct kv_options o = {.layout = KV_LAYOUT_FOLDED};
    ledger_kv_families(&o);
    snprintf(s->dir, sizeof s->dir, "/tmp/concordat-fold-XXXXXX");
    assert_non_null(mkdtemp(s->dir));
    assert_false(failed(kv_open(s->dir, &o, &s->kv, &why)));
    s->batch = kv_batch_new();
    record_run_init(&s->run);
    buf_init(&s->value, ROW_BYTES_MAX);
    *state = s;
    return 0;
}

static int down(void **state)
{
    struct store *s = *state;
    buf_done(&s->value);
    record_run_done(&s->run);
    kv_batch_free(s->batch);
    kv_close(s->kv);
    assert_false(failed(dir_remove(s->dir, &why)));
    free(s);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(every_short_text_comes_back, up, down),
        cmocka_unit_test_setup_teardown(long_numbers_come_back, up, down),
        cmocka_unit_test_setup_teardown(effects_take_little_more_than_their_amounts, up, down),
        cmocka_unit_test(the_format_stays),
        cmocka_unit_test(sizes_that_do_not_add_up_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
