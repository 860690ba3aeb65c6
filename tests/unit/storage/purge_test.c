/* kv_purge: what was replaced or deleted leaves the files, from whichever level of tables. */
#include <endian.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <cmocka.h>

#include "base/require.h"
#include "storage/dir.h"
#include "storage/kv.h"
#include "storage/tree.h"

enum { PLAIN, PACKED, KEYS = 600, BATCH = 50, WORDS = 32 };
static const struct kv_family FAMILIES[] = {{.name = "plain"},
                                            {.name = "packed", .sequence = true}};
static char dir[] = "/tmp/concordat-purge-XXXXXX";

/* Noise, which no compression changes. */
struct value {
    uint64_t words[WORDS];
};

static struct value value_of(size_t family, uint64_t number)
{
    struct value v;
    for (size_t i = 0; i < WORDS; i++) {
        uint64_t x = ((number * 2 + family) * WORDS + i + 1) * UINT64_C(0x9e3779b97f4a7c15);
        x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
        v.words[i] = x ^ x >> 31;
    }
    return v;
}

static bool is_on_disk(size_t family, uint64_t number)
{
    const struct fileops files = fileops_reading();
    const struct value v = value_of(family, number);
    struct tree_names names;
    struct buf content;
    bool found = false;
    buf_init(&content, 1 << 24);
    assert_false(failed(tree_list(&files, dir, &names, NULL)));
    for (size_t i = 0; i < names.count && !found; i++) {
        char path[512];
        snprintf(path, sizeof path, "%s/%s", dir, names.list[i].text);
        found = !failed(tree_read(&files, path, 1 << 24, &content, NULL)) && content.size > 0 &&
                memmem(content.data, content.size, &v.words[1], 16) != NULL;
    }
    tree_names_done(&names);
    buf_done(&content);
    return found;
}

static void fill(struct kv *kv, struct kv_batch *b)
{
    for (uint64_t number = 0; number < KEYS; number++) {
        const uint64_t key = htobe64(number);
        for (size_t family = PLAIN; family <= PACKED; family++) {
            const struct value v = value_of(family, number);
            kv_batch_put(b, kv, family, bytes_of(&key, 8), bytes_of(&v, sizeof v));
        }
        if (number % BATCH == BATCH - 1) {
            assert_false(failed(kv_commit(kv, b, true, NULL)));
            kv_batch_clear(b);
        }
    }
}

static void take_out(struct kv *kv, struct kv_batch *b, uint64_t number)
{
    const uint64_t key = htobe64(number);
    kv_batch_clear(b);
    kv_batch_put(b, kv, PLAIN, bytes_of(&key, 8), bytes_text("stub"));
    kv_batch_delete(b, kv, PACKED, bytes_of(&key, 8));
    assert_false(failed(kv_commit(kv, b, false, NULL)));
}

static err purge(struct kv *kv, size_t family, uint64_t number)
{
    return kv_purge(kv, &(struct kv_purge_range){family, number, number, 0}, 0, NULL);
}

static void test_old_values_leave_the_files(void **state)
{
    static const uint64_t NUMBERS[] = {KEYS - 1, 0, BATCH, 2 * BATCH - 1, 333, 334};
    const struct kv_options o = {.families = FAMILIES, .families_count = 2};
    struct kv_batch *b = kv_batch_new();
    struct kv *kv = NULL;
    assert_non_null(mkdtemp(dir));
    assert_false(failed(kv_open(dir, &o, &kv, NULL)));
    fill(kv, b);
    for (size_t i = 0; i < sizeof NUMBERS / sizeof *NUMBERS; i++) {
        take_out(kv, b, NUMBERS[i]);
        for (size_t family = PLAIN; family <= PACKED; family++) {
            assert_false(failed(purge(kv, family, NUMBERS[i])));
            assert_false(is_on_disk(family, NUMBERS[i]));
        }
    }
    /* Who still reads the old tables keeps them, and that is said. */
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = PACKED});
    take_out(kv, b, 335);
    assert_int_equal(purge(kv, PACKED, 335).code, ERR_AGAIN);
    assert_true(is_on_disk(PACKED, 335));
    assert_false(failed(kv_iter_close(it, NULL)));
    kv_close(kv);
    assert_true(!is_on_disk(PACKED, 335) && is_on_disk(PACKED, 332) && is_on_disk(PLAIN, 336));
    kv_batch_free(b);
    assert_false(failed(dir_remove(dir, NULL)));
}

/* ---- space ---- */

enum { TABLES = 3, TABLE_KEYS = 20000, MIB = 1 << 20 }; /* 5 MiB each; a fourth would be merged */
static const struct kv_purge_range WHOLE = {PLAIN, 0, UINT64_MAX, 0};
static char large[sizeof dir];
static _Atomic uint64_t disk_bytes = UINT64_MAX;

static uint64_t table_bytes(void)
{
    const struct fileops files = fileops_reading();
    struct tree_names names;
    uint64_t sum = 0;
    require(!failed(tree_list(&files, large, &names, NULL)));
    for (size_t i = 0; i < names.count; i++) {
        char path[512];
        struct stat st;
        snprintf(path, sizeof path, "%s/%s", large, names.list[i].text);
        sum += strstr(path, ".sst") != NULL && stat(path, &st) == 0 ? (uint64_t)st.st_size : 0;
    }
    tree_names_done(&names);
    return sum;
}

/* In place of the C library's, so that the store has a small disk without a mount. */
int statvfs(const char *restrict path, struct statvfs *restrict ret)
{
    const uint64_t used = disk_bytes == UINT64_MAX ? 0 : table_bytes();
    *ret = (struct statvfs){.f_bsize = 1, .f_frsize = 1};
    ret->f_bfree = ret->f_bavail = disk_bytes > used ? disk_bytes - used : 0;
    return 0;
}

static int open_large(void **state)
{
    const struct kv_options o = {.families = FAMILIES, .families_count = 2};
    struct kv_batch *b = kv_batch_new();
    struct kv *kv = NULL;
    strcpy(large, "/tmp/concordat-purge-XXXXXX");
    assert_non_null(mkdtemp(large));
    assert_false(failed(kv_open(large, &o, &kv, NULL)));
    for (uint64_t number = 0; number < (uint64_t)TABLES * TABLE_KEYS; number++) {
        const uint64_t key = htobe64(number);
        const struct value v = value_of(PLAIN, number);
        kv_batch_put(b, kv, PLAIN, bytes_of(&key, 8), bytes_of(&v, sizeof v));
        if (number % TABLE_KEYS == TABLE_KEYS - 1) {
            assert_false(failed(kv_commit(kv, b, true, NULL)));
            kv_batch_clear(b);
        }
    }
    kv_batch_free(b);
    *state = kv;
    return 0;
}

static int close_large(void **state)
{
    kv_close(*state);
    disk_bytes = UINT64_MAX;
    return failed(dir_remove(large, NULL));
}

static void expect_mib(struct kv *kv, struct kv_purge_range range, const char *released,
                       struct kv_purge_cost expected)
{
    struct kv_purge_cost cost;
    kv_purge_costs(kv, &range, 1, &(struct kv_copies){&released, released != NULL}, &cost);
    assert_int_equal(cost.written_bytes / MIB, expected.written_bytes);
    assert_int_equal(cost.pinned_bytes / MIB, expected.pinned_bytes);
    assert_int_equal(cost.freed_bytes / MIB, expected.freed_bytes);
}

static void test_cost_counts_overlaps_and_links(void **state)
{
    struct kv *kv = *state;
    const struct kv_purge_range one = {PLAIN, 7, 7, 0};
    const struct kv_purge_range pruned = {PLAIN, 0, UINT64_MAX, TABLE_KEYS + 1};
    char snapshot[64];
    char backup[64];
    atomic_bool marked;
    snprintf(snapshot, sizeof snapshot, "%s/snapshot", large);
    snprintf(backup, sizeof backup, "%s/backup", large);
    expect_mib(kv, one, NULL, (struct kv_purge_cost){5, 0, 0});
    expect_mib(kv, pruned, NULL, (struct kv_purge_cost){10, 0, 5});
    assert_false(failed(kv_checkpoint(kv, snapshot, &marked, NULL)));
    expect_mib(kv, pruned, NULL, (struct kv_purge_cost){10, 10, 0});
    expect_mib(kv, pruned, snapshot, (struct kv_purge_cost){10, 0, 5});
    assert_false(failed(kv_checkpoint(kv, backup, &marked, NULL)));
    expect_mib(kv, pruned, snapshot, (struct kv_purge_cost){10, 10, 0});
}

static void delete_first_and_append(struct kv *kv, uint64_t number)
{
    struct kv_batch *b = kv_batch_new();
    const uint64_t end = htobe64(10);
    const uint64_t key = htobe64((uint64_t)TABLES * TABLE_KEYS + number);
    kv_batch_delete_range(b, kv, PLAIN, bytes_text(""), bytes_of(&end, 8));
    kv_batch_put(b, kv, PLAIN, bytes_of(&key, 8), bytes_text("newest"));
    assert_false(failed(kv_commit(kv, b, true, NULL)));
    kv_batch_free(b);
}

/* More tables than stop the writes of a family that is being compacted. */
static void test_paused_family_keeps_its_tables(void **state)
{
    struct kv *kv = *state;
    char snapshot[64];
    atomic_bool marked;
    snprintf(snapshot, sizeof snapshot, "%s/snapshot", large);
    assert_false(failed(kv_checkpoint(kv, snapshot, &marked, NULL)));
    kv_pause_compaction(kv, PLAIN, true);
    for (uint64_t i = 0; i < 130; i++) {
        delete_first_and_append(kv, i);
    }
    assert_false(kv_busy(kv));
    expect_mib(kv, (struct kv_purge_range){PLAIN, 7, 7, 0}, NULL,
               (struct kv_purge_cost){15, 15, 0});
}

static void test_purge_stops_when_space_runs_out(void **state)
{
    struct kv *kv = *state;
    kv_pause_compaction(kv, PLAIN, true);
    delete_first_and_append(kv, 0);
    const uint64_t before = table_bytes();
    disk_bytes = before + 101 * MIB;
    assert_int_equal(kv_purge(kv, &WHOLE, 100 * MIB, NULL).code, ERR_FULL);
    assert_in_range(table_bytes(), before - MIB, before + MIB);
    disk_bytes = before + 120 * MIB;
    assert_false(failed(kv_purge(kv, &WHOLE, 100 * MIB, NULL)));
    struct kv_stats stats;
    kv_stats(kv, &stats);
    assert_int_equal(stats.keys_estimate, TABLES * TABLE_KEYS - 10 + 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_old_values_leave_the_files),
        cmocka_unit_test_setup_teardown(test_cost_counts_overlaps_and_links, open_large,
                                        close_large),
        cmocka_unit_test_setup_teardown(test_paused_family_keeps_its_tables, open_large,
                                        close_large),
        cmocka_unit_test_setup_teardown(test_purge_stops_when_space_runs_out, open_large,
                                        close_large),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
