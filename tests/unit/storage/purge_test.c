/* kv_purge: what was replaced or deleted leaves the files, from whichever level of tables. */
#include <endian.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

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
            assert_false(failed(kv_purge(kv, family, NUMBERS[i], NUMBERS[i], NULL)));
            assert_false(is_on_disk(family, NUMBERS[i]));
        }
    }
    /* Who still reads the old tables keeps them, and that is said. */
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = PACKED});
    take_out(kv, b, 335);
    assert_int_equal(kv_purge(kv, PACKED, 335, 335, NULL).code, ERR_AGAIN);
    assert_true(is_on_disk(PACKED, 335));
    assert_false(failed(kv_iter_close(it, NULL)));
    kv_close(kv);
    assert_true(!is_on_disk(PACKED, 335) && is_on_disk(PACKED, 332) && is_on_disk(PLAIN, 336));
    kv_batch_free(b);
    assert_false(failed(dir_remove(dir, NULL)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_old_values_leave_the_files)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
