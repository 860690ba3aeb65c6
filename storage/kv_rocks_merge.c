/* Merging small tables.
 *
 * Every flush writes a table for each family, and of the families whose keys only grow (records,
 * postings, blocks) no table overlaps another: RocksDB moves them down the levels as they are, and
 * never makes one of many. After 4.4 million records there were 1,990 tables, and a state has at
 * most TREE_FILES_MAX. So small neighbours are merged here, in the background, each time that
 * KV_MERGE_EVERY_BYTES were written. It costs writing them once more. */
#include <pthread.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "storage/kv_rocks.h"

enum {
    SMALL_BYTES = 6 << 20, /* clearly less than the 8 MB of postings in a buffer of transfers */
    RUN_FILES_MIN = 8,     /* neighbours: fewer wait for more */
    FORCE = 2, /* BottommostLevelCompaction::kForce: else what lies deepest is skipped */
};

struct table {
    struct bytes first, last; /* keys; views into RocksDB's list */
    uint64_t size;
};

struct bytes kv_rocks_table_key(const rocksdb_livefiles_t *all, int at,
                                const char *(*of)(const rocksdb_livefiles_t *, int, size_t *))
{
    size_t size = 0;
    const char *data = of(all, at, &size);
    return bytes_of(data, size);
}

static int by_first(const void *left, const void *right)
{
    const struct table *l = left;
    const struct table *r = right;
    return bytes_compare(l->first, r->first);
}

/* The tables of a family below the newest level, in the order of their keys. */
static size_t tables_of(const rocksdb_livefiles_t *all, const char *family, struct table *ret)
{
    size_t count = 0;
    for (int i = 0; i < rocksdb_livefiles_count(all); i++) {
        if (rocksdb_livefiles_level(all, i) > 0 &&
            strcmp(rocksdb_livefiles_column_family_name(all, i), family) == 0) {
            ret[count++] = (struct table){
                .first = kv_rocks_table_key(all, i, rocksdb_livefiles_smallestkey),
                .last = kv_rocks_table_key(all, i, rocksdb_livefiles_largestkey),
                .size = rocksdb_livefiles_size(all, i),
            };
        }
    }
    if (count > 0) {
        qsort(ret, count, sizeof *ret, by_first);
    }
    return count;
}

bool kv_rocks_merge_range(struct kv *kv, size_t family, struct bytes first, struct bytes last)
{
    (void)pthread_mutex_lock(&kv->merging.turn);
    const bool begun = kv_rocks_merge_begin(kv, family, first, last);
    if (begun) {
        rocksdb_compactoptions_t *o = rocksdb_compactoptions_create();
        rocksdb_compactoptions_set_exclusive_manual_compaction(o, 0); /* others need not wait */
        rocksdb_compactoptions_set_bottommost_level_compaction(o, FORCE);
        rocksdb_compact_range_cf_opt(kv->db, kv->families[family], o, kv_rocks_chars(first),
                                     first.size, kv_rocks_chars(last), last.size);
        rocksdb_compactoptions_destroy(o);
        kv_rocks_merge_end(kv);
    }
    (void)pthread_mutex_unlock(&kv->merging.turn);
    return begun;
}

static void merge_run(struct kv *kv, size_t family, const struct table *run, size_t count)
{
    if (count >= RUN_FILES_MIN && !atomic_load(&kv->merging.stop) &&
        !atomic_load(&kv->merging.paused[family])) {
        (void)kv_rocks_merge_range(kv, family, run[0].first, run[count - 1].last);
    }
}

/* Runs of small tables that nothing overlaps. */
static void merge_family(struct kv *kv, size_t family, const struct table *tables, size_t count)
{
    struct bytes reach = bytes_of(NULL, 0); /* the last key of all tables so far */
    size_t from = 0;
    for (size_t i = 0; i < count; i++) {
        bool apart = i == 0 || bytes_compare(tables[i].first, reach) > 0;
        bool small = tables[i].size < SMALL_BYTES;
        if (!apart || !small) {
            merge_run(kv, family, tables + from, i - from);
            from = apart && small ? i : i + 1;
        }
        reach = i == 0 || bytes_compare(tables[i].last, reach) > 0 ? tables[i].last : reach;
    }
    merge_run(kv, family, tables + from, count - from);
}

void kv_rocks_merge(struct kv *kv)
{
    require(kv != NULL);
    const rocksdb_livefiles_t *all = rocksdb_livefiles(kv->db);
    struct table *tables = mem_new((size_t)rocksdb_livefiles_count(all) + 1, sizeof *tables);
    for (size_t i = 0; i < kv->families_count; i++) {
        merge_family(kv, i, tables, tables_of(all, kv->names[i], tables));
    }
    free(tables);
    rocksdb_livefiles_destroy(all);
}

static void *merge_aside(void *arg)
{
    struct kv *kv = arg;
    kv_rocks_merge(kv);
    atomic_store(&kv->merging.over, true);
    return NULL;
}

void kv_rocks_written(struct kv *kv, uint64_t bytes)
{
    struct merging *m = &kv->merging;
    m->written += bytes;
    if (m->written < KV_MERGE_EVERY_BYTES || (m->begun && !atomic_load(&m->over))) {
        return;
    }
    if (m->begun) {
        (void)pthread_join(m->thread, NULL);
    }
    atomic_store(&m->over, false);
    m->begun = pthread_create(&m->thread, NULL, merge_aside, kv) == 0; /* else at the next write */
    m->written = m->begun ? 0 : m->written;
}

void kv_rocks_merge_stop(struct kv *kv)
{
    struct merging *m = &kv->merging;
    if (m->begun) {
        atomic_store(&m->stop, true);
        rocksdb_disable_manual_compaction(kv->db);
        (void)pthread_join(m->thread, NULL);
        m->begun = false;
    }
}
