/* Draining a queue takes linear work. The measure is RocksDB's count of skipped tombstones. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <dlfcn.h>
#include <endian.h>
#include <rocksdb/c.h>
#include <unistd.h>

#include "council.h"
#include "ledger/state/state.h"
#include "ledger/tables/families.h"
#include "ledger/tables/rows.h"
#include "rules/rules.h"
#include "tests/unit/rules/seed.h"

enum { QUEUED = 1600 };

/* Overrides the library's function, with which each commit switches the counters off. */
void rocksdb_set_perf_level(int level)
{
    void (*original)(int);
    *(void **)&original = dlsym(RTLD_NEXT, "rocksdb_set_perf_level");
    original(rocksdb_enable_count);
}

static int up(void **state)
{
    static const char *const CLOCK[] = {"tests/unit/ledger/clock.rules"};
    static struct world w;
    world_open_at(&w, 2, CLOCK, 1);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* Since the previous call. */
static uint64_t tombstones_skipped(void)
{
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    const uint64_t skipped =
        rocksdb_perfcontext_metric(counters, rocksdb_internal_delete_skipped_count);
    rocksdb_perfcontext_reset(counters);
    rocksdb_perfcontext_destroy(counters);
    return skipped;
}

static void schedule_ten(struct world *w, uint32_t serial)
{
    struct plan plan = {.signers = {KEY_TELLER}, .on_behalf = "teller", .serial = serial};
    for (size_t i = 0; i < 10; i++) {
        plan.actions[i] =
            (struct action){"test.clock", "wake", "{\"name\":\"tax\",\"after\":\"3600s\"}"};
    }
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
}

static void timers_that_are_due_together(void **state)
{
    struct world *w = *state;
    for (uint32_t i = 1; i <= QUEUED / 10; i++) {
        schedule_ten(w, i);
    }
    w->time_ns += UINT64_C(7200000000000);
    (void)tombstones_skipped();
    while (ledger_timers_behind(w->ledger, w->time_ns)) {
        assert_int_equal(world_apply(w, NULL, 0)->timers, RULES_TIMERS_MAX);
    }
    schedule_ten(w, QUEUED);
    assert_in_range(tombstones_skipped(), 1, 2 * QUEUED);
    assert_string_equal(world_balance(w, "test.clock", "pot"), "16.00 EUR");
}

static void timers_in_queues(void **state)
{
    council_raise(*state, 3);
    timers_that_are_due_together(state);
}

static void commit(struct world *w, struct rows *rows)
{
    struct errtext why;
    struct kv_batch *batch = kv_batch_new();
    rows_write(rows, batch);
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    kv_batch_free(batch);
}

/* Keys are big-endian numbers below 2^24, so that all start with a zero byte. */
static void set_row(struct rows *rows, uint32_t number, bool present)
{
    const uint32_t key = htobe32(number);
    if (present) {
        rows_put(rows, bytes_of(&key, sizeof key), bytes_of(&number, sizeof number));
    } else {
        rows_remove(rows, bytes_of(&key, sizeof key));
    }
}

static bool take_first(void *to, struct bytes key, struct bytes row)
{
    memcpy(to, row.data, sizeof(uint32_t));
    return false;
}

/* 0 if there is none. */
static uint32_t first_row(struct rows *rows)
{
    uint32_t number = 0;
    rows_scan(rows, bytes_of("", 1), &number, take_first);
    return number;
}

static void a_table_that_is_used_as_a_queue(void **state)
{
    struct world *w = *state;
    struct rows rows;
    rows_init(&rows, w->kv, FAMILY_ROWS, (const uint64_t[]){1, 2});
    (void)tombstones_skipped();
    for (uint32_t i = 1; i <= QUEUED; i++) {
        set_row(&rows, i, true);
        commit(w, &rows);
        assert_int_equal(first_row(&rows), i);
        set_row(&rows, i, false);
        commit(w, &rows);
        assert_int_equal(first_row(&rows), 0);
    }
    assert_in_range(tombstones_skipped(), 1, 2 * QUEUED);
    for (uint32_t i = 9; i > 0; i--) { /* each lies before the remembered start */
        set_row(&rows, i, true);
        commit(w, &rows);
        assert_int_equal(first_row(&rows), i);
    }
    rows_done(&rows);
}

static void a_queue_that_one_block_drains(void **state)
{
    struct world *w = *state;
    struct rows rows;
    rows_init(&rows, w->kv, FAMILY_ROWS, (const uint64_t[]){1, 2});
    for (uint32_t i = 1; i <= QUEUED; i++) {
        set_row(&rows, i, true);
    }
    commit(w, &rows);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_perfcontext_reset(counters);
    for (uint32_t i = 1; i <= QUEUED; i++) {
        assert_int_equal(first_row(&rows), i);
        set_row(&rows, i, false);
    }
    assert_int_equal(first_row(&rows), 0);
    assert_in_range(rocksdb_perfcontext_metric(counters, rocksdb_next_on_memtable_count), 1,
                    20 * QUEUED);
    rocksdb_perfcontext_destroy(counters);
    rows_done(&rows);
}

enum { MODEL_ROWS = 400, MODEL_STEPS = 1500 };

struct expected {
    const bool *present;
    uint32_t next, left;
};

static void skip_absent(struct expected *e)
{
    while (e->next < MODEL_ROWS && !e->present[e->next]) {
        e->next++;
    }
}

static bool check_next_row(void *to, struct bytes key, struct bytes row)
{
    struct expected *e = to;
    skip_absent(e);
    assert_memory_equal(row.data, &e->next, sizeof e->next);
    e->next++;
    return --e->left > 0;
}

/* From a key, within all rows or within the 256 that share three bytes. */
static void check_scan(struct rows *rows, const bool *present, uint32_t from, bool whole)
{
    const uint32_t key = htobe32(from);
    const uint32_t end = whole || from >= 256 ? MODEL_ROWS : 256;
    struct expected e = {present, from, 20};
    rows_scan_from(rows, bytes_of(&key, whole ? 1 : 3), bytes_of(&key, sizeof key), &e,
                   check_next_row);
    skip_absent(&e);
    assert_true(e.left == 0 || e.next >= end);
}

static void scans_over_long_removed_runs_match_a_model(void **state)
{
    struct world *w = *state;
    struct rows *rows = &w->ledger->rows;
    struct seed seed = seed_start("scans_over_long_removed_runs_match_a_model");
    bool present[MODEL_ROWS] = {false};
    bool before[MODEL_ROWS];
    for (int step = 0; step < MODEL_STEPS; step++) {
        const bool is_put = seed_below(&seed, 2) == 0;
        const bool is_undone = seed_below(&seed, 4) == 0;
        const uint32_t from = (uint32_t)seed_below(&seed, MODEL_ROWS);
        const uint32_t end = from + (uint32_t)seed_below(&seed, 100);
        const uint32_t stride = is_put ? 1 + (uint32_t)seed_below(&seed, 3) : 1;
        memcpy(before, present, sizeof present);
        rows_mark(rows);
        for (uint32_t i = from; i < end && i < MODEL_ROWS; i += stride) {
            set_row(rows, i, present[i] = is_put);
        }
        check_scan(rows, present, from, true);
        (is_undone ? rows_rollback : rows_keep)(rows);
        if (is_undone) {
            memcpy(present, before, sizeof present);
        }
        check_scan(rows, present, (uint32_t)seed_below(&seed, MODEL_ROWS), step % 2 == 0);
        if (seed_below(&seed, 12) == 0) {
            commit(w, rows);
        }
    }
}

static void neighbouring_scans_share_a_seek(void **state)
{
    struct world *w = *state;
    struct rows *rows = &w->ledger->rows;
    for (uint32_t i = 0; i < QUEUED; i++) {
        set_row(rows, i << 8, true);
    }
    commit(w, rows);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_perfcontext_reset(counters);
    for (uint32_t i = 0; i < QUEUED; i++) {
        const uint32_t key = htobe32(i << 8);
        assert_int_equal(rows_count(rows, bytes_of(&key, 3)), 1);
    }
    assert_in_range(rocksdb_perfcontext_metric(counters, rocksdb_seek_on_memtable_count), 1,
                    QUEUED / 32);
    rocksdb_perfcontext_destroy(counters);
}

static uint64_t tombstones_in(struct kv *kv, size_t family)
{
    struct errtext why;
    struct bytes key;
    struct bytes value;
    (void)tombstones_skipped();
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family});
    assert_false(kv_iter_next(it, &key, &value));
    assert_false(failed(kv_iter_close(it, &why)));
    return tombstones_skipped();
}

/* For the scans that keep no hint: queries, and the search for a tree head. */
static void a_flushed_run_of_tombstones_is_compacted(void **state)
{
    struct world *w = *state;
    struct errtext why;
    struct rows rows;
    rows_init(&rows, w->kv, FAMILY_HEADS, (const uint64_t[]){1, 2});
    for (int present = 1; present >= 0; present--) {
        for (uint32_t i = 1; i <= 10000; i++) {
            set_row(&rows, i, present);
        }
        commit(w, &rows);
        assert_true(present || tombstones_in(w->kv, FAMILY_HEADS) == 10000);
        assert_false(failed(kv_flush(w->kv, &why)));
    }
    for (int i = 0; i < 300 && tombstones_in(w->kv, FAMILY_HEADS) > 0; i++) {
        usleep(100000);
    }
    assert_int_equal(tombstones_in(w->kv, FAMILY_HEADS), 0);
    rows_done(&rows);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(timers_in_queues, up, down),
        cmocka_unit_test_setup_teardown(timers_that_are_due_together, up, down),
        cmocka_unit_test_setup_teardown(a_table_that_is_used_as_a_queue, up, down),
        cmocka_unit_test_setup_teardown(a_queue_that_one_block_drains, up, down),
        cmocka_unit_test_setup_teardown(scans_over_long_removed_runs_match_a_model, up, down),
        cmocka_unit_test_setup_teardown(neighbouring_scans_share_a_seek, up, down),
        cmocka_unit_test_setup_teardown(a_flushed_run_of_tombstones_is_compacted, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
