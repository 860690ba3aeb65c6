/* A store is killed while its tables are flushed, merged and copied. What comes back is its state
 * after one whole batch, in every family. With a number: so many kills, at random moments. */
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/require.h"
#include "storage/dir.h"
#include "storage/kv_rocks.h"

enum {
    META, /* the number of the last batch, as the applied index is kept */
    ROWS,
    RARE, /* written by some batches only */
    BULK,
    RECORDS, /* a sequence, which each layout packs differently */
    FAMILIES,
    ROW_TABLES = 12,
    ROW_KEYS = 20,
    SOLO_ROW = ROW_TABLES / 2 * ROW_KEYS,
    SOLO = 1000, /* the last batch without a rare key */
    BATCHES = 20,
    BEGIN_US = 3000,
    KILLS = 3,
    KILL_STEP_US = 15000,
};

static const struct kv_family families[FAMILIES] = {
    {.name = "meta", .point_lookup = true},
    {.name = "rows", .wordy = true},
    {.name = "rare"},
    {.name = "bulk"},
    {.name = "records", .sequence = true},
};
static char dir[64];
static uint32_t layout;
static struct errtext why;

static int make_dir(void **state)
{
    snprintf(dir, sizeof dir, "/tmp/concordat-kill-XXXXXX");
    return mkdtemp(dir) == NULL;
}

static int drop_dir(void **state)
{
    return failed(dir_remove(dir, NULL));
}

static struct kv *open_kv(void)
{
    struct kv_options o = {.families = families,
                           .families_count = FAMILIES,
                           .write_buffer_bytes = 16 << 20,
                           .layout = layout};
    struct kv *kv = NULL;
    assert_false(failed(kv_open(dir, &o, &kv, &why)));
    assert_int_equal(kv_layout(kv), layout);
    return kv;
}

static void put(struct kv_batch *b, const struct kv *kv, size_t family, long key, long value)
{
    char k[24];
    char v[24];
    snprintf(k, sizeof k, "%06ld", key);
    snprintf(v, sizeof v, "%ld", value);
    kv_batch_put(b, kv, family, bytes_text(k), bytes_text(v));
}

static bool is_flushing(const struct kv *kv)
{
    uint64_t waiting = 0;
    (void)rocksdb_property_int_cf(kv->db, kv->families[META], "rocksdb.num-immutable-mem-table",
                                  &waiting);
    return waiting > 0;
}

/* Row and number are of the same batch; later ones have the rare key as well. */
static void commit(struct kv *kv, struct kv_batch *b, long n)
{
    put(b, kv, META, 0, n);
    put(b, kv, ROWS, SOLO_ROW, n);
    const uint8_t position[8] = {[6] = (uint8_t)(n >> 8), [7] = (uint8_t)n};
    kv_batch_put(b, kv, RECORDS, bytes_of(position, sizeof position), bytes_text("record"));
    if (n > SOLO) {
        put(b, kv, RARE, 0, n);
    }
    require(!failed(kv_commit(kv, b, false, &why)));
    kv_batch_clear(b);
}

static void *flush(void *kv)
{
    require(!failed(kv_flush(kv, &why)));
    return NULL;
}

static atomic_bool marked;

static void *copy(void *kv)
{
    char to[100];
    snprintf(to, sizeof to, "%s/copy", dir);
    require(!failed(kv_checkpoint(kv, to, &marked, &why)));
    return NULL;
}

static void *merge(void *kv)
{
    kv_rocks_merge(kv);
    return NULL;
}

/* Rows in small tables, so that there is something to merge; then so much that a flush begins. */
static void prepare(struct kv *kv, struct kv_batch *b)
{
    static uint8_t bulk[1 << 20];
    for (long table = 0; table < ROW_TABLES; table++) {
        for (long i = 0; i < ROW_KEYS; i++) {
            put(b, kv, ROWS, table * ROW_KEYS + i, 0);
        }
        require(!failed(kv_commit(kv, b, true, &why)));
        kv_batch_clear(b);
    }
    for (size_t i = 0; i < sizeof bulk; i++) {
        bulk[i] = (uint8_t)rand();
    }
    for (long i = 0; !is_flushing(kv); i++) {
        kv_batch_put(b, kv, BULK, bytes_of((uint8_t *)&i, sizeof i), bytes_of(bulk, sizeof bulk));
        put(b, kv, META, 0, 0);
        require(!failed(kv_commit(kv, b, false, &why)));
        kv_batch_clear(b);
    }
}

static const struct {
    const char *name;
    void *(*run)(void *kv);
} STEPS[] = {{"merge", merge}, {"flush", flush}, {"copy", copy}};

struct death {
    useconds_t after_us; /* 0: at the end of the step */
    bool anywhere;       /* counted from the step's begin, not from the last commit */
};

static void *die_later(void *death)
{
    usleep(((const struct death *)death)->after_us);
    kill(getpid(), SIGKILL);
    return NULL;
}

/* Commits while a step is under way, and dies. */
static void live_and_die(size_t step, struct death death)
{
    struct kv *kv = open_kv();
    struct kv_batch *b = kv_batch_new();
    pthread_t thread;
    prepare(kv, b);
    commit(kv, b, SOLO);
    if (death.anywhere) {
        require(pthread_create(&thread, NULL, die_later, &death) == 0);
    }
    require(pthread_create(&thread, NULL, STEPS[step].run, kv) == 0);
    usleep(death.anywhere ? 0 : BEGIN_US);
    for (long n = SOLO + 1; n <= SOLO + BATCHES; n++) {
        while (STEPS[step].run == copy && (!atomic_load(&marked) || kv_busy(kv))) {
            usleep(100);
        }
        commit(kv, b, n);
    }
    if (death.after_us == 0 || death.anywhere) {
        (void)pthread_join(thread, NULL);
    }
    (void)die_later(&death);
}

static long value_of(struct kv *kv, size_t family, long key)
{
    char k[24];
    struct buf v;
    buf_init(&v, 24);
    snprintf(k, sizeof k, "%06ld", key);
    err e = kv_get(kv, family, bytes_text(k), &v, &why);
    buf_put_u8(&v, 0);
    long value = failed(e) ? 0 : strtol((const char *)v.data, NULL, 10);
    buf_done(&v);
    return value;
}

static bool has_record(struct kv *kv, long n)
{
    const uint8_t position[8] = {[6] = (uint8_t)(n >> 8), [7] = (uint8_t)n};
    struct buf v;
    buf_init(&v, 24);
    err e = kv_get(kv, RECORDS, bytes_of(position, sizeof position), &v, &why);
    buf_done(&v);
    return !failed(e);
}

static void kill_in(size_t step, struct death death)
{
    char which[24];
    char after[24];
    char form[24];
    int status = 0;
    snprintf(form, sizeof form, "%u", layout);
    snprintf(which, sizeof which, "%zu", step);
    snprintf(after, sizeof after, "%u%s", death.after_us, death.anywhere ? "!" : "");
    pid_t child = fork();
    if (child == 0) { /* RocksDB's threads do not outlive a fork */
        execl("/proc/self/exe", "storage_kill", dir, which, after, form, NULL);
        _exit(1);
    }
    waitpid(child, &status, 0);
    assert_true(WIFSIGNALED(status));
    struct kv *kv = open_kv();
    const long n = value_of(kv, META, 0);
    assert_int_equal(value_of(kv, ROWS, SOLO_ROW), n);
    assert_int_equal(value_of(kv, RARE, 0), n > SOLO ? n : 0);
    for (long batch = SOLO; batch <= SOLO + BATCHES; batch++) {
        assert_int_equal(has_record(kv, batch), batch <= n);
    }
    kv_close(kv);
    assert_false(failed(dir_remove(dir, NULL)));
    assert_int_equal(mkdir(dir, 0700), 0);
}

static void kill_in_each_step(void)
{
    for (size_t i = 0; i < sizeof STEPS / sizeof *STEPS; i++) {
        print_message("%s\n", STEPS[i].name);
        for (useconds_t after = 0; after < KILLS * KILL_STEP_US; after += KILL_STEP_US) {
            kill_in(i, (struct death){.after_us = after});
        }
    }
}

static void comes_back_after_a_whole_batch(void **state)
{
    layout = KV_LAYOUT_LAST;
    kill_in_each_step();
}

static void comes_back_in_the_first_layout(void **state)
{
    layout = KV_LAYOUT_FIRST;
    kill_in_each_step();
}

static unsigned kills;

static void comes_back_whenever_it_is_killed(void **state)
{
    unsigned random = kills;
    for (unsigned i = 0; i < kills; i++) {
        useconds_t after = 1 + (useconds_t)rand_r(&random) % (KILLS * KILL_STEP_US);
        layout = i % 2 == 0 ? KV_LAYOUT_LAST : KV_LAYOUT_FIRST;
        kill_in(i % (sizeof STEPS / sizeof *STEPS), (struct death){after, .anywhere = true});
    }
}

int main(int argc, char **argv)
{
    if (argc > 4) {
        layout = (uint32_t)strtoul(argv[4], NULL, 10);
        snprintf(dir, sizeof dir, "%s", argv[1]);
        char *end = NULL;
        useconds_t after = (useconds_t)strtoul(argv[3], &end, 10);
        live_and_die(strtoul(argv[2], NULL, 10), (struct death){after, *end == '!'});
    }
    if (argc == 2) {
        const struct CMUnitTest by_hand[] = {
            cmocka_unit_test_setup_teardown(comes_back_whenever_it_is_killed, make_dir, drop_dir),
        };
        kills = (unsigned)strtoul(argv[1], NULL, 10);
        return cmocka_run_group_tests(by_hand, NULL, NULL);
    }
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(comes_back_after_a_whole_batch, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(comes_back_in_the_first_layout, make_dir, drop_dir),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
