/* What the parts of the store on RocksDB share; nobody else includes it. */
#ifndef STORAGE_KV_ROCKS_H
#define STORAGE_KV_ROCKS_H

#include <pthread.h>
#include <stdatomic.h>

#include <rocksdb/c.h>

#include "base/limits.h"
#include "storage/kv.h"
#include "storage/kv_pack.h"

/* Of small tables, in a thread of its own (kv_rocks_merge.c). */
struct merging {
    pthread_t thread;
    pthread_mutex_t turn; /* one at a time: a purge is one, too */
    bool begun; /* there is a thread to join */
    atomic_bool over, stop;
    atomic_bool paused[KV_FAMILIES_MAX]; /* kv_pause_compaction */
    uint64_t written; /* since the last one began */
};

struct kv {
    rocksdb_t *db;
    char *dir; /* owned */
    rocksdb_options_t *db_options;
    uint32_t layout;
    /* After the families of the options "default" and, but for the first layout, its mark. */
    rocksdb_options_t *family_options[KV_FAMILIES_MAX + 2];
    rocksdb_column_family_handle_t *families[KV_FAMILIES_MAX + 2];
    const char *names[KV_FAMILIES_MAX + 2]; /* point into name_room, or are constants */
    char name_room[KV_FAMILIES_MAX][KV_FAMILY_NAME_MAX + 1];
    size_t families_count; /* without "default" (kv_rocks_flush.c) */
    bool sequence[KV_FAMILIES_MAX];
    const struct kv_folding *folding[KV_FAMILIES_MAX];
    rocksdb_cache_t *cache;
    rocksdb_readoptions_t *read;
    rocksdb_writeoptions_t *write, *write_at_once;
    uint32_t unflushed;  /* commits since the last flush that was asked for */
    atomic_bool copying; /* for a checkpoint: no other flush before its files are linked */
    atomic_uint_fast64_t since_mark; /* bytes committed since that began */
    uint64_t copying_bytes;          /* so many of them are sure not to begin a flush */
    pthread_mutex_t writing;         /* held by whoever writes */
    size_t awaited; /* under it: 1 + the family whose memtable a merge is about to exchange, or 0 */
    struct merging merging;
};

/* Takes RocksDB's message (freed) and finds our code in its first words. */
err kv_rocks_fail(struct errtext *reterr, char *text, const char *what);

/* The layout of the store in dir, or of the one to be made there. UNSUPPORTED: it has families that
 * are not in the options, or a later layout. CORRUPT, IO; NOT_FOUND if it is to be read only. */
err kv_rocks_layout(const char *dir, const struct kv_options *o, uint32_t *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* The empty family that marks a layout; NULL for the first. */
const char *kv_rocks_mark(uint32_t layout);

/* All families that RocksDB has: those of the options, "default" and the mark. */
static inline size_t kv_rocks_count(const struct kv *kv)
{
    return kv->families_count + (kv_rocks_mark(kv->layout) == NULL ? 1 : 2);
}

/* The handle of a family of kv. */
rocksdb_column_family_handle_t *kv_rocks_family(const struct kv *kv, size_t family);

/* The pack that an iterator of a sequence stands on (pack_open). CORRUPT. */
err kv_rocks_view(const rocksdb_iterator_t *it, struct pack_room *room,
                  struct pack_view *ret) ERR_MUST_USE;

/* One of RocksDB's numbers about a family; "default" is families_count. */
uint64_t kv_rocks_figure(const struct kv *kv, size_t family, const char *name);

/* How many flushes and merges of any family have failed. */
uint64_t kv_rocks_errors(const struct kv *kv);

/* Writes a batch; RocksDB's message if it cannot (rocksdb_free). Waits for a merge that is about to
 * flush; with write_at_once it fails then as it does when tables are waited for. */
char *kv_rocks_write(struct kv *kv, const rocksdb_writeoptions_t *how, rocksdb_writebatch_t *b);

/* Before RocksDB is asked to merge the keys of a family from first to last: it flushes first, and
 * nothing is written until it has begun to. False: not now. */
bool kv_rocks_merge_begin(struct kv *kv, size_t family, struct bytes first, struct bytes last);
void kv_rocks_merge_end(struct kv *kv);

/* A commit wrote so many bytes: begins a flush after each KV_UNFLUSHED_MAX commits. Never waits.
 * The thread that commits. */
void kv_rocks_committed(struct kv *kv, uint64_t bytes);

/* The first or last key of a table; a view into the list. */
struct bytes kv_rocks_table_key(const rocksdb_livefiles_t *all, int at,
                                const char *(*of)(const rocksdb_livefiles_t *, int, size_t *));

/* Merges through all levels, so only the newest value of each key is left. False: not now. */
bool kv_rocks_merge_range(struct kv *kv, size_t family, struct bytes first, struct bytes last);

/* Merges small tables whose keys are neighbours; returns when it is done. */
void kv_rocks_merge(struct kv *kv);

/* A commit wrote so many bytes: begins a merge in the background after each KV_MERGE_EVERY_BYTES.
 * Never waits. The thread that commits. */
void kv_rocks_written(struct kv *kv, uint64_t bytes);

/* Gives up what is being merged. */
void kv_rocks_merge_stop(struct kv *kv);

static inline const char *kv_rocks_chars(struct bytes b)
{
    return b.size == 0 ? "" : (const char *)b.data;
}

#endif
