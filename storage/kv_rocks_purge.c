/* Purging: rewrites the tables of a key range, so that replaced and deleted values leave the disk.
 *
 * A compaction writes all of its output before it removes its input, and an input that a snapshot
 * or a backup has hard-linked frees nothing. So a purge can need as much space as the tables have.
 * kv_purge_costs says how much, and a watchdog cancels a purge that runs out of space anyway. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/mem.h"
#include "base/require.h"
#include "storage/dir.h"
#include "storage/kv_rocks.h"

static const struct timespec POLL = {.tv_nsec = 10000000};

struct bounds {
    uint8_t room[2][KV_PACK_KEY_SIZE];
    struct bytes from, to;
};

static void bounds_of(const struct kv *kv, const struct kv_purge_range *r, struct bounds *ret)
{
    require(r->family < kv->families_count);
    const bool whole = r->last == UINT64_MAX;
    require(whole ? r->first == 0 : r->first <= r->last && kv->folding[r->family] == NULL);
    const uint64_t before = kv->sequence[r->family] ? KV_PACK_VALUES : 0; /* where its pack began */
    pack_key_put(r->first > before ? r->first - before : 0, ret->room[0]);
    pack_key_put(whole ? UINT64_MAX : r->last + 1, ret->room[1]);
    ret->from = bytes_of(ret->room[0], whole ? 0 : KV_PACK_KEY_SIZE);
    ret->to = bytes_of(ret->room[1], KV_PACK_KEY_SIZE);
}

/* ---- cost ---- */

/* Whether a table's space stays in use after the store has removed it. */
static bool is_pinned(const struct kv *kv, const char *name, const struct kv_copies *released)
{
    char path[2 * PATH_MAX];
    struct stat own;
    struct stat copy;
    snprintf(path, sizeof path, "%s/%s", kv->dir, name);
    if (stat(path, &own) != 0) {
        return false; /* compacted since it was listed */
    }
    nlink_t links = 1;
    for (size_t i = 0; i < released->count && links < own.st_nlink; i++) {
        snprintf(path, sizeof path, "%s/%s", released->dirs[i], name);
        links += stat(path, &copy) == 0 && copy.st_ino == own.st_ino;
    }
    return links < own.st_nlink;
}

/* Marks the tables that overlap the range, and those that overlap these: a compaction takes whole
 * tables. The newest one often spans the family, from a deleted key to the latest. */
static void mark_inputs(const rocksdb_livefiles_t *all, const char *family, const struct bounds *b,
                        bool *ret)
{
    struct bytes from = b->from;
    struct bytes to = b->to;
    for (bool widened = true; widened;) {
        widened = false;
        for (int i = 0; i < rocksdb_livefiles_count(all); i++) {
            const struct bytes first = kv_rocks_table_key(all, i, rocksdb_livefiles_smallestkey);
            const struct bytes last = kv_rocks_table_key(all, i, rocksdb_livefiles_largestkey);
            if (ret[i] || strcmp(rocksdb_livefiles_column_family_name(all, i), family) != 0 ||
                bytes_compare(last, from) < 0 || bytes_compare(first, to) > 0) {
                continue;
            }
            ret[i] = widened = true;
            from = bytes_compare(first, from) < 0 ? first : from;
            to = bytes_compare(last, to) > 0 ? last : to;
        }
    }
}

static struct kv_purge_cost cost_of(const struct kv *kv, const rocksdb_livefiles_t *all,
                                    const struct kv_purge_range *r,
                                    const struct kv_copies *released)
{
    const int count = rocksdb_livefiles_count(all);
    bool *inputs = mem_new((size_t)count + 1, sizeof *inputs);
    uint8_t kept_from[KV_PACK_KEY_SIZE];
    struct bounds b;
    bounds_of(kv, r, &b);
    pack_key_put(r->deleted_below, kept_from);
    mark_inputs(all, kv->names[r->family], &b, inputs);
    struct kv_purge_cost cost = {
        .written_bytes = kv_rocks_figure(kv, r->family, "rocksdb.cur-size-all-mem-tables")};
    for (int i = 0; i < count; i++) {
        if (!inputs[i]) {
            continue;
        }
        const uint64_t size = rocksdb_livefiles_size(all, i);
        const struct bytes last = kv_rocks_table_key(all, i, rocksdb_livefiles_largestkey);
        const bool kept = r->deleted_below == 0 ||
                          bytes_compare(last, bytes_of(kept_from, sizeof kept_from)) >= 0;
        const bool pinned = is_pinned(kv, rocksdb_livefiles_name(all, i), released);
        cost.written_bytes += kept ? size : 0;
        cost.pinned_bytes += kept && pinned ? size : 0;
        cost.freed_bytes += !kept && !pinned ? size : 0;
    }
    free(inputs);
    return cost;
}

void kv_purge_costs(struct kv *kv, const struct kv_purge_range *ranges, size_t count,
                    const struct kv_copies *released, struct kv_purge_cost *ret)
{
    require(kv != NULL);
    require(released != NULL);
    const rocksdb_livefiles_t *all = rocksdb_livefiles(kv->db);
    for (size_t i = 0; i < count; i++) {
        ret[i] = cost_of(kv, all, &ranges[i], released);
    }
    rocksdb_livefiles_destroy(all);
}

void kv_pause_compaction(struct kv *kv, size_t family, bool paused)
{
    static const char *const KEYS[] = {"disable_auto_compactions"};
    const char *const values[] = {paused ? "true" : "false"};
    char *text = NULL;
    require(family < kv->families_count);
    if (atomic_exchange(&kv->merging.paused[family], paused) != paused) {
        rocksdb_set_options_cf(kv->db, kv->families[family], 1, KEYS, values, &text);
        rocksdb_free(text); /* it is in force even if the OPTIONS file cannot be written */
    }
}

/* ---- the watchdog ---- */

struct watchdog {
    struct kv *kv;
    uint64_t free_bytes_min;
    atomic_bool over, fired;
};

static bool has_space(const struct watchdog *w)
{
    uint64_t free_bytes = 0;
    return !failed(dir_free_bytes(w->kv->dir, &free_bytes, NULL)) &&
           free_bytes >= w->free_bytes_min;
}

static void *watch(void *arg)
{
    struct watchdog *w = arg;
    while (!atomic_load(&w->over)) {
        if (!has_space(w)) {
            atomic_store(&w->fired, true);
            rocksdb_disable_manual_compaction(w->kv->db);
            break;
        }
        (void)nanosleep(&POLL, NULL);
    }
    return NULL;
}

/* RocksDB leaves the output of a cancelled compaction until it next scans its directory, which may
 * take hours. Enabling deletions scans it at once. RocksDB 9 has dropped the parameter `force`. */
static void remove_cancelled_output(struct kv *kv)
{
    typedef void with_force(rocksdb_t *, unsigned char, char **);
    typedef void without_force(rocksdb_t *, char **);
    with_force *older = _Generic(&rocksdb_enable_file_deletions,
        with_force *: rocksdb_enable_file_deletions,
        default: NULL);
    without_force *newer = _Generic(&rocksdb_enable_file_deletions,
        without_force *: rocksdb_enable_file_deletions,
        default: NULL);
    char *text = NULL;
    rocksdb_disable_file_deletions(kv->db, &text);
    if (older != NULL) {
        older(kv->db, 0, &text);
    } else if (newer != NULL) {
        newer(kv->db, &text);
    }
    rocksdb_free(text);
}

/* ---- purging ---- */

/* A table that was merged into others is removed when the last reader has left it. */
static bool merged_are_gone(const struct kv *kv, size_t family)
{
    for (int i = 0; i < 100; i++) {
        if (kv_rocks_figure(kv, family, "rocksdb.total-sst-files-size") ==
            kv_rocks_figure(kv, family, "rocksdb.live-sst-files-size")) {
            return true;
        }
        (void)nanosleep(&POLL, NULL);
    }
    return false;
}

static err rewrite(struct kv *kv, const struct kv_purge_range *range, struct errtext *reterr)
{
    const uint64_t errors = kv_rocks_errors(kv);
    struct bounds b;
    bounds_of(kv, range, &b);
    /* A table that overlaps none goes down a level as it is, and where the first round has ended
     * depends on what RocksDB merged meanwhile by itself: the second one finds all in one place. */
    for (int round = 0; round < 2; round++) {
        if (!kv_rocks_merge_range(kv, range->family, b.from, b.to)) {
            return err_fail(reterr, ERR_AGAIN, "the state is being copied, or takes no writes");
        }
    }
    if (kv_rocks_errors(kv) > errors) {
        return err_fail(reterr, ERR_IO, "tables of the state could not be written again");
    }
    return merged_are_gone(kv, range->family)
               ? err_ok()
               : err_fail(reterr, ERR_AGAIN, "old tables of the state are still being read");
}

static err out_of_space(const struct watchdog *w, struct errtext *reterr)
{
    return err_fail(reterr, ERR_FULL, "the rewrite of %s has stopped: under %llu MiB are free",
                    w->kv->dir, (unsigned long long)(w->free_bytes_min >> 20));
}

err kv_purge(struct kv *kv, const struct kv_purge_range *range, uint64_t free_bytes_min,
             struct errtext *reterr)
{
    require(kv != NULL);
    struct watchdog w = {.kv = kv, .free_bytes_min = free_bytes_min};
    pthread_t thread;
    if (free_bytes_min == 0) {
        return rewrite(kv, range, reterr);
    }
    if (!has_space(&w)) {
        return out_of_space(&w, reterr);
    }
    if (pthread_create(&thread, NULL, watch, &w) != 0) {
        return err_fail(reterr, ERR_AGAIN, "no thread can watch the free disk space");
    }
    const err e = rewrite(kv, range, reterr);
    atomic_store(&w.over, true);
    (void)pthread_join(thread, NULL);
    if (!atomic_load(&w.fired)) {
        return e;
    }
    /* RocksDB's C interface does not report a cancelled compaction, so `e` means nothing. */
    rocksdb_enable_manual_compaction(kv->db);
    remove_cancelled_output(kv);
    return out_of_space(&w, reterr);
}
