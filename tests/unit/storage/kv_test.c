/* The key-value store on a real disk; a killed process comes back to a whole batch (a block). */
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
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
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/limits.h"
#include "base/mem.h"
#include "storage/dir.h"
#include "storage/kv.h"

enum { ACCOUNTS, ROWS };
static const struct kv_family families[] = {{.name = "accounts", .point_lookup = true},
                                            {.name = "rows"}};
static char dir[64];
static struct errtext why;

static int make_dir(void **state)
{
    snprintf(dir, sizeof dir, "/tmp/concordat-kv-XXXXXX");
    why.text[0] = '\0';
    return mkdtemp(dir) == NULL;
}

static int drop_dir(void **state)
{
    return failed(dir_remove(dir, NULL));
}

static struct kv *open_kv(void)
{
    struct kv_options o = {.families = families, .families_count = 2};
    struct kv *kv = NULL;
    err e = kv_open(dir, &o, &kv, &why);
    if (failed(e)) {
        print_error("%s\n", why.text);
    }
    assert_false(failed(e));
    return kv;
}

static void put(struct kv_batch *b, const struct kv *kv, size_t family, const char *key,
                const char *value)
{
    kv_batch_put(b, kv, family, bytes_text(key), bytes_text(value));
}

static void put_now(struct kv *kv, size_t family, const char *key, const char *value)
{
    struct kv_batch *b = kv_batch_new();
    put(b, kv, family, key, value);
    assert_false(failed(kv_commit(kv, b, false, &why)));
    kv_batch_free(b);
}

static void assert_value(struct kv *kv, size_t family, const char *key, const char *want)
{
    struct buf value;
    buf_init(&value, 1 << 20);
    err e = kv_get(kv, family, bytes_text(key), &value, &why);
    if (want == NULL) {
        assert_true(err_is(e, ERR_NOT_FOUND));
        assert_int_equal(value.size, 0);
    } else {
        assert_false(failed(e));
        assert_true(bytes_equal(buf_bytes(&value), bytes_text(want)));
    }
    buf_done(&value);
}

static void batches_take_effect_as_a_whole(void **state)
{
    struct kv *kv = open_kv();
    struct kv_batch *b = kv_batch_new();
    put(b, kv, ACCOUNTS, "a", "1");
    put(b, kv, ROWS, "a", "row");
    put(b, kv, ACCOUNTS, "b", "2");
    put(b, kv, ACCOUNTS, "empty", "");
    kv_batch_delete(b, kv, ACCOUNTS, bytes_text("b"));
    assert_int_equal(kv_batch_count(b), 5);
    assert_true(kv_batch_bytes(b) > 10);
    assert_value(kv, ACCOUNTS, "a", NULL);
    assert_false(failed(kv_commit(kv, b, true, &why)));
    assert_value(kv, ACCOUNTS, "a", "1");
    assert_value(kv, ROWS, "a", "row");
    assert_value(kv, ACCOUNTS, "b", NULL);
    assert_value(kv, ACCOUNTS, "empty", "");
    kv_batch_clear(b);
    assert_int_equal(kv_batch_count(b), 0);
    kv_batch_delete_range(b, kv, ACCOUNTS, bytes_text("a"), bytes_text("b"));
    assert_false(failed(kv_commit(kv, b, false, &why)));
    assert_value(kv, ACCOUNTS, "a", NULL);
    assert_value(kv, ACCOUNTS, "empty", "");
    kv_batch_free(b);
    kv_batch_free(NULL);
    kv_close(kv);
    kv = open_kv();
    assert_value(kv, ROWS, "a", "row");
    assert_value(kv, ACCOUNTS, "a", NULL);
    struct buf small;
    buf_init(&small, 2);
    assert_true(err_is(kv_get(kv, ROWS, bytes_text("a"), &small, &why), ERR_LIMIT));
    assert_int_equal(small.size, 0);
    buf_done(&small);
    kv_close(kv);
    kv_close(NULL);
}

/* The keys of a range, separated by spaces. */
static void assert_keys(struct kv *kv, const struct kv_range *range, const char *seek,
                        const char *want)
{
    char got[200] = "";
    size_t used = 0;
    struct kv_iter *it = kv_iter_open(kv, range);
    if (seek != NULL) {
        kv_iter_seek(it, bytes_text(seek));
    }
    struct bytes key;
    struct bytes value;
    while (kv_iter_next(it, &key, &value)) {
        used += (size_t)snprintf(got + used, sizeof got - used, "%s%.*s", used > 0 ? " " : "",
                                 (int)key.size, (const char *)key.data);
        assert_true(bytes_equal(value, bytes_text("v")));
    }
    assert_false(kv_iter_next(it, &key, &value)); /* the end stays the end */
    assert_false(failed(kv_iter_close(it, &why)));
    assert_string_equal(got, want);
}

static void ranges(void **state)
{
    struct kv *kv = open_kv();
    static const char *const keys[] = {"a", "b", "b1", "b2", "b\xff", "b\xff\xff", "c", "d"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        put_now(kv, ROWS, keys[i], "v");
        if (i == 3) {
            assert_false(failed(kv_flush(kv, &why)));
        }
    }
    struct kv_range all = {.family = ROWS, .fill_cache = true};
    assert_keys(kv, &all, NULL, "a b b1 b2 b\xff b\xff\xff c d");
    struct kv_range middle = {ROWS, bytes_text("b1"), bytes_text("c"), false, true};
    assert_keys(kv, &middle, NULL, "b1 b2 b\xff b\xff\xff");
    middle.reverse = true;
    assert_keys(kv, &middle, NULL, "b\xff\xff b\xff b2 b1");
    assert_keys(kv, &middle, "b3", "b2 b1");
    assert_keys(kv, &middle, "z", "b\xff\xff b\xff b2 b1");
    middle.reverse = false;
    assert_keys(kv, &middle, "b2", "b2 b\xff b\xff\xff");
    assert_keys(kv, &middle, "a", "b1 b2 b\xff b\xff\xff");
    assert_keys(kv, &middle, "c", "");
    struct kv_prefix_room room;
    struct kv_range prefix = kv_range_prefix(ROWS, bytes_text("b"), &room);
    assert_keys(kv, &prefix, NULL, "b b1 b2 b\xff b\xff\xff");
    prefix = kv_range_prefix(ROWS, bytes_text("b\xff"), &room);
    assert_keys(kv, &prefix, NULL, "b\xff b\xff\xff");
    prefix = kv_range_prefix(ROWS, bytes_text("\xff"), &room);
    assert_int_equal(prefix.upper.size, 0); /* nothing is beyond: to the end */
    assert_keys(kv, &prefix, NULL, "");
    prefix = kv_range_prefix(ROWS, bytes_text("x"), &room);
    assert_keys(kv, &prefix, NULL, "");
    struct kv_range other = {.family = ACCOUNTS};
    assert_keys(kv, &other, NULL, "");
    kv_close(kv);
}

/* An iterator shows the store as it was when it was opened. */
static void iterators_are_snapshots(void **state)
{
    struct kv *kv = open_kv();
    put_now(kv, ROWS, "a", "v");
    struct kv_range all = {.family = ROWS};
    struct kv_iter *it = kv_iter_open(kv, &all);
    put_now(kv, ROWS, "b", "v");
    struct bytes key;
    struct bytes value;
    assert_true(kv_iter_next(it, &key, &value));
    assert_false(kv_iter_next(it, &key, &value));
    assert_false(failed(kv_iter_close(it, &why)));
    kv_close(kv);
}

static void open_refusals(void **state)
{
    struct kv *other = NULL;
    struct kv_options o = {.families = families, .families_count = 2, .read_only = true};
    assert_true(err_is(kv_open(dir, &o, &other, &why), ERR_NOT_FOUND));
    struct kv *kv = open_kv();
    o.read_only = false;
    assert_true(err_is(kv_open(dir, &o, &other, &why), ERR_AGAIN));
    kv_close(kv);
    o.families_count = 1;
    assert_true(err_is(kv_open(dir, &o, &other, &why), ERR_UNSUPPORTED));
    assert_non_null(strstr(why.text, "written by a newer release"));
    assert_non_null(strstr(why.text, "rows"));
    assert_true(err_is(kv_open("/proc/version/state", &o, &other, &why), ERR_IO));
}

/* A store keeps the layout that it was made with. One of a later release is refused by name, by the
 * first release too, which knows nothing of layouts: to it the mark is a family like others. */
static void a_later_layout_is_refused(void **state)
{
    const struct kv_family later[] = {families[0], families[1], {.name = "layout_9"}};
    struct kv_options o = {.families = families, .families_count = 2, .layout = KV_LAYOUT_LAST};
    struct kv *kv = NULL;
    assert_false(failed(kv_open(dir, &o, &kv, &why)));
    put_now(kv, ROWS, "a", "v");
    assert_false(failed(kv_flush(kv, &why)));
    kv_close(kv);
    o.layout = KV_LAYOUT_FIRST;
    for (int read_only = 0; read_only < 2; read_only++) {
        o.read_only = read_only == 1;
        assert_false(failed(kv_open(dir, &o, &kv, &why)));
        assert_int_equal(kv_layout(kv), KV_LAYOUT_LAST);
        assert_value(kv, ROWS, "a", "v");
        kv_close(kv);
    }
    o = (struct kv_options){.families = later, .families_count = 3};
    assert_false(failed(kv_open(dir, &o, &kv, &why)));
    kv_close(kv);
    o = (struct kv_options){.families = families, .families_count = 2};
    for (int read_only = 0; read_only < 2; read_only++) {
        o.read_only = read_only == 1;
        assert_true(err_is(kv_open(dir, &o, &kv, &why), ERR_UNSUPPORTED));
        assert_non_null(strstr(why.text, "written by a newer release"));
        assert_non_null(strstr(why.text, "layout_9"));
    }
}

/* A store whose CURRENT file is gone is not taken for a new, empty one. */
static void lost_head_is_refused(void **state)
{
    struct kv *other = NULL;
    struct kv_options o = {.families = families, .families_count = 2};
    struct kv *kv = open_kv();
    put_now(kv, ROWS, "a", "v");
    kv_close(kv);
    char path[100];
    char manifest[200];
    char name[64] = "";
    snprintf(path, sizeof path, "%s/CURRENT", dir);
    FILE *f = fopen(path, "r");
    assert_non_null(f);
    assert_int_equal(fscanf(f, "%63s", name), 1);
    (void)fclose(f);
    snprintf(manifest, sizeof manifest, "%s/%s", dir, name);
    assert_int_equal(unlink(manifest), 0);
    assert_true(err_is(kv_open(dir, &o, &other, &why), ERR_CORRUPT));
    assert_non_null(strstr(why.text, name));
    assert_int_equal(unlink(path), 0);
    assert_true(err_is(kv_open(dir, &o, &other, &why), ERR_CORRUPT));
    assert_non_null(strstr(why.text, "CURRENT"));
}

/* A kill while a store is made leaves its first MANIFEST, empty or not, and no CURRENT. */
static void interrupted_creation_is_repeated(void **state)
{
    static const char *const LEFT[] = {"LOCK", "MANIFEST-000001", "000001.dbtmp"};
    for (size_t i = 0; i < sizeof LEFT / sizeof *LEFT; i++) {
        char path[100];
        snprintf(path, sizeof path, "%s/%s", dir, LEFT[i]);
        FILE *f = fopen(path, "w");
        assert_non_null(f);
        assert_true(fputs("torn", f) >= 0);
        assert_int_equal(fclose(f), 0);
    }
    struct kv *kv = open_kv();
    put_now(kv, ROWS, "a", "v");
    kv_close(kv);
    kv = open_kv();
    assert_value(kv, ROWS, "a", "v");
    kv_close(kv);
}

struct copying {
    struct kv *kv;
    char dir[100];
    atomic_bool marked;
    bool failed;
};

static void *make_copy(void *arg)
{
    struct copying *c = arg;
    c->failed = failed(kv_checkpoint(c->kv, c->dir, &c->marked, NULL));
    return NULL;
}

/* Of the moment in which the state was marked, whatever is committed while it is made. */
static void checkpoint_is_a_copy(void **state)
{
    struct copying c = {.kv = open_kv()};
    pthread_t thread;
    snprintf(c.dir, sizeof c.dir, "%s/copy", dir);
    put_now(c.kv, ROWS, "a", "old");
    assert_int_equal(pthread_create(&thread, NULL, make_copy, &c), 0);
    while (!atomic_load(&c.marked)) {
        usleep(100);
    }
    put_now(c.kv, ROWS, "a", "new");
    put_now(c.kv, ACCOUNTS, "a", "new");
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_false(c.failed);
    atomic_store(&c.marked, false);
    assert_true(err_is(kv_checkpoint(c.kv, c.dir, &c.marked, &why), ERR_EXISTS));
    assert_true(atomic_load(&c.marked));
    struct kv_options o = {.families = families, .families_count = 2, .read_only = true};
    struct kv *there = NULL;
    assert_false(failed(kv_open(c.dir, &o, &there, &why)));
    assert_value(there, ROWS, "a", "old");
    assert_value(there, ACCOUNTS, "a", NULL);
    assert_value(c.kv, ROWS, "a", "new");
    assert_false(failed(kv_verify(there, &why)));
    kv_close(there);
    kv_close(c.kv);
    o.families_count = 1; /* an older release, which would not open it for writing */
    assert_true(err_is(kv_open(c.dir, &o, &there, &why), ERR_UNSUPPORTED));
    assert_non_null(strstr(why.text, "written by a newer release"));
}

/* RocksDB's own text log tells of errors alone: it must not fill the disk of a node that is
 * well. */
static void text_log_stays_as_it_is(void **state)
{
    (void)state;
    struct kv *kv = open_kv();
    struct stat before;
    struct stat after;
    char path[100];
    snprintf(path, sizeof path, "%s/LOG", dir);
    assert_int_equal(stat(path, &before), 0);
    put_now(kv, ROWS, "a", "v");
    assert_false(failed(kv_flush(kv, &why)));
    assert_int_equal(stat(path, &after), 0);
    assert_int_equal(after.st_size, before.st_size);
    kv_close(kv);
}

/* Those that merge tables must not hold up the thread that asks, nor its heartbeats. The one that
 * flushes is waited for: it does not yield. */
static void background_threads_yield(void **state)
{
    (void)state;
    struct kv *kv = open_kv();
    DIR *tasks = opendir("/proc/self/task");
    unsigned found = 0;
    const int own = getpriority(PRIO_PROCESS, 0);
    const int lower = own + BACKGROUND_NICE < 19 ? own + BACKGROUND_NICE : 19;
    assert_non_null(tasks);
    for (const struct dirent *e; (e = readdir(tasks)) != NULL;) {
        char path[300];
        char name[32] = "";
        (void)snprintf(path, sizeof path, "/proc/self/task/%s/comm", e->d_name);
        FILE *f = fopen(path, "r");
        if (f != NULL && fgets(name, sizeof name, f) != NULL && strncmp(name, "rocksdb:", 8) == 0) {
            id_t thread = (id_t)strtoul(e->d_name, NULL, 10);
            bool flushes = strncmp(name, "rocksdb:high", 12) == 0;
            assert_int_equal(getpriority(PRIO_PROCESS, thread), flushes ? own : lower);
            found++;
        }
        if (f != NULL) {
            (void)fclose(f);
        }
    }
    (void)closedir(tasks);
    assert_int_equal(found, KV_BACKGROUND_JOBS);
    assert_int_equal(getpriority(PRIO_PROCESS, 0), own);
    kv_close(kv);
}

/* Both families hold the same keys, from 000000 on: how many. */
static int count_pairs(void)
{
    struct kv *kv = open_kv();
    int have[2] = {0, 0};
    for (size_t family = 0; family < 2; family++) {
        struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family});
        struct bytes key;
        struct bytes value;
        while (kv_iter_next(it, &key, &value)) {
            char want[20];
            snprintf(want, sizeof want, "%06d", have[family]++);
            assert_true(bytes_equal(key, bytes_text(want)));
        }
        assert_false(failed(kv_iter_close(it, &why)));
    }
    assert_int_equal(have[ACCOUNTS], have[ROWS]);
    kv_close(kv);
    return have[ROWS];
}

static bool flush_it(struct kv *kv)
{
    return !failed(kv_flush(kv, &why));
}

static bool copy_it(struct kv *kv)
{
    char copy[100];
    atomic_bool marked = false;
    snprintf(copy, sizeof copy, "%s/copy", dir);
    return !failed(kv_checkpoint(kv, copy, &marked, &why));
}

static bool is_flushed(struct kv *kv)
{
    struct kv_stats s;
    usleep(100);
    kv_stats(kv, &s);
    return s.disk_bytes > 0;
}

static const struct {
    const char *name;
    int count;
    bool (*when)(struct kv *kv);
} ENDS[] = {
    {"some", 300, NULL},
    {"flush", 300, flush_it},
    {"copy", 300, copy_it},
    {"many", KV_UNFLUSHED_MAX, is_flushed},
};

/* Commits so many pairs, and more until `when` says so; then the process is killed. */
static void commit_and_die(int count, bool (*when)(struct kv *kv))
{
    struct kv *kv = open_kv();
    struct kv_batch *b = kv_batch_new();
    for (int i = 0; i < count || (when != NULL && !when(kv)); i++) {
        char key[20];
        snprintf(key, sizeof key, "%06d", i);
        kv_batch_clear(b);
        put(b, kv, ACCOUNTS, key, "v");
        put(b, kv, ROWS, key, "v");
        assert_false(failed(kv_commit(kv, b, false, &why)));
    }
    kill(getpid(), SIGKILL);
}

/* Does that in a program of its own: RocksDB's threads do not outlive a fork. */
static void kill_after(const char *what)
{
    pid_t child = fork();
    if (child == 0) {
        execl("/proc/self/exe", "storage_kv", what, dir, NULL);
        _exit(1);
    }
    int status = 0;
    waitpid(child, &status, 0);
    assert_true(WIFSIGNALED(status));
}

/* A killed process comes back after a whole batch, that of its last flush: it flushes when it is
 * told to, for a checkpoint (the Raft log is cut behind it), and by itself after so many batches
 * that its owner can apply them again. */
static void killed_process_comes_back_whole(void **state)
{
    kill_after("some");
    assert_int_equal(count_pairs(), 0);
    static const char *const DURABLE[] = {"flush", "copy"};
    for (size_t i = 0; i < 2; i++) {
        kill_after(DURABLE[i]);
        assert_int_equal(count_pairs(), 300);
        assert_false(failed(dir_remove(dir, NULL)));
        assert_int_equal(mkdir(dir, 0700), 0);
    }
    kill_after("many");
    assert_int_equal(count_pairs(), KV_UNFLUSHED_MAX);
}

/* The path of the first file whose name ends so. */
static void find_file(const char *end, char *ret, size_t size)
{
    DIR *d = opendir(dir);
    assert_non_null(d);
    ret[0] = '\0';
    for (const struct dirent *e = readdir(d); e != NULL; e = readdir(d)) {
        size_t length = strlen(e->d_name);
        if (length > strlen(end) && strcmp(e->d_name + length - strlen(end), end) == 0) {
            snprintf(ret, size, "%s/%s", dir, e->d_name);
        }
    }
    closedir(d);
    assert_true(ret[0] != '\0');
}

static void fill(struct kv *kv)
{
    struct kv_batch *b = kv_batch_new();
    uint64_t x = 1;
    for (int i = 0; i < 2000; i++) {
        char key[20];
        uint64_t noise[8];
        for (size_t k = 0; k < 8; k++) {
            noise[k] = x = x * UINT64_C(6364136223846793005) + 1442695040888963407;
        }
        snprintf(key, sizeof key, "%06d", i);
        kv_batch_put(b, kv, ROWS, bytes_text(key), bytes_of(noise, sizeof noise));
    }
    assert_false(failed(kv_commit(kv, b, false, &why)));
    kv_batch_free(b);
}

static void damaged_table_is_named(void **state)
{
    struct kv *kv = open_kv();
    fill(kv);
    assert_false(failed(kv_flush(kv, &why)));
    assert_false(failed(kv_verify(kv, &why)));
    kv_close(kv);
    char path[400];
    find_file(".sst", path, sizeof path);
    int fd = open(path, O_RDWR);
    assert_true(fd >= 0);
    uint8_t byte = 0;
    assert_int_equal(pread(fd, &byte, 1, 30000), 1);
    byte ^= 0x10;
    assert_int_equal(pwrite(fd, &byte, 1, 30000), 1);
    close(fd);
    kv = open_kv();
    assert_true(err_is(kv_verify(kv, &why), ERR_CORRUPT));
    assert_non_null(strstr(why.text, ".sst"));
    kv_close(kv);
}

/* With hardly any buffer, writes soon meet a flush that is not finished. A writer that asks first
 * is told so, hears a no when it is over, and nothing is lost in between. */
static void says_when_it_is_busy(void **state)
{
    struct kv_options o = {
        .families = families, .families_count = 2, .write_buffer_bytes = 64 << 10};
    static const uint8_t VALUE[16 << 10] = {1};
    struct kv *kv = NULL;
    uint32_t busy = 0;
    (void)state;
    assert_false(failed(kv_open(dir, &o, &kv, &why)));
    struct kv_batch *b = kv_batch_new();
    uint32_t written = 0;
    for (; written < 100000 && busy == 0; written++) {
        char key[16];
        (void)snprintf(key, sizeof key, "%08x", written);
        kv_batch_clear(b);
        kv_batch_put(b, kv, ROWS, bytes_text(key), bytes_of(VALUE, sizeof VALUE));
        while (kv_busy(kv)) {
            busy++;
            usleep(1000);
        }
        assert_false(failed(kv_commit(kv, b, false, &why)));
    }
    assert_true(busy > 0);
    uint32_t found = 0;
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = ROWS});
    struct bytes key, value;
    while (kv_iter_next(it, &key, &value)) {
        found++;
    }
    assert_false(failed(kv_iter_close(it, &why)));
    assert_int_equal(found, written);
    kv_batch_free(b);
    kv_close(kv);
}

/* A table that cannot be written: whoever waits for it hears so. */
static void a_flush_that_fails_is_told(void **state)
{
    const struct rlimit small = {.rlim_cur = 16 << 10, .rlim_max = RLIM_INFINITY};
    struct rlimit before;
    struct kv *kv = open_kv();
    (void)state;
    fill(kv);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    void (*handler)(int) = signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &small), 0);
    err e = kv_flush(kv, &why);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    (void)signal(SIGXFSZ, handler);
    assert_true(err_is(e, ERR_IO));
    kv_close(kv);
}

static void figures(void **state)
{
    struct kv *kv = open_kv();
    struct kv_stats s;
    fill(kv);
    kv_stats(kv, &s);
    assert_true(s.write_buffer_bytes > 100000);
    assert_false(failed(kv_flush(kv, &why)));
    kv_stats(kv, &s);
    assert_int_equal(s.keys_estimate, 2000);
    assert_true(s.disk_bytes > 100000);
    assert_false(s.writes_stopped);
    kv_close(kv);
}

/* RocksDB calls the checksum of this program, which must give what its own gives. */
static void checksums_are_rocksdbs(void **state)
{
    static const char NAME[] = "_ZN7rocksdb6crc32c6ExtendEjPKcm";
    typedef uint32_t extend(uint32_t crc, const char *data, size_t size);
    char data[300];
    extend *used = NULL;
    extend *own = NULL;
    *(void **)&used = dlsym(RTLD_DEFAULT, NAME); /* as POSIX shows it */
    *(void **)&own = dlsym(RTLD_NEXT, NAME);
    assert_non_null(used);
    assert_non_null(own);
    assert_ptr_not_equal(used, own);
    for (size_t i = 0; i < sizeof data; i++) {
        data[i] = (char)(i * 37 + i / 7);
    }
    for (size_t size = 0; size < sizeof data; size++) {
        uint32_t begun = own(0, data, size / 3);
        assert_int_equal(used(0, data, size), own(0, data, size));
        assert_int_equal(used(begun, data + size / 3, size - size / 3), own(0, data, size));
    }
}

int main(int argc, char **argv)
{
    if (argc == 3) {
        snprintf(dir, sizeof dir, "%s", argv[2]);
        for (size_t i = 0; i < sizeof ENDS / sizeof ENDS[0]; i++) {
            if (strcmp(argv[1], ENDS[i].name) == 0) {
                commit_and_die(ENDS[i].count, ENDS[i].when);
            }
        }
        return 1;
    }
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(batches_take_effect_as_a_whole, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(ranges, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(iterators_are_snapshots, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(open_refusals, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(a_later_layout_is_refused, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(interrupted_creation_is_repeated, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(lost_head_is_refused, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(checkpoint_is_a_copy, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(text_log_stays_as_it_is, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(background_threads_yield, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(killed_process_comes_back_whole, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(damaged_table_is_named, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(says_when_it_is_busy, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(a_flush_that_fails_is_told, make_dir, drop_dir),
        cmocka_unit_test_setup_teardown(figures, make_dir, drop_dir),
        cmocka_unit_test(checksums_are_rocksdbs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
