/* Flushing: what lies in memory becomes tables, of all families at the same batch.
 *
 * RocksDB keeps no log here, so a store that was not closed comes back as it was at its last flush.
 * That state must be one after some whole batch. RocksDB sees to it when a memtable is full: then
 * all families exchange theirs at once. Asked through its C interface it flushes one family alone,
 * and a crash before the next one would leave halves of batches. So the small memtable of
 * "default", which holds nothing else, is filled on purpose.
 *
 * A merge of tables flushes as well, if memtables have keys of its range. Up to RocksDB 8.1 it
 * notes which families are empty before it stops the writers, and leaves those out, whatever they
 * were given meanwhile: of one batch some families were durable and others were not. So nothing is
 * written from then on until the memtables are exchanged. To see that, there must be a flush: the
 * family is given a key of the range. */
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/mem.h"
#include "base/require.h"
#include "storage/kv_rocks.h"

#define NO_FLUSH UINT64_MAX /* of RocksDB's checkpoint: it would flush again */
static const struct timespec LOOK = {.tv_nsec = 1000000};

uint64_t kv_rocks_figure(const struct kv *kv, size_t family, const char *name)
{
    uint64_t value = 0;
    int known = rocksdb_property_int_cf(kv->db, kv->families[family], name, &value);
    require(known == 0);
    return value;
}

/* Has the family been written to since its memtable was exchanged? */
static bool is_written(const struct kv *kv, size_t family)
{
    return kv_rocks_figure(kv, family, "rocksdb.num-entries-active-mem-table") != 0;
}

/* ---- writes, and merges that hold them up ---- */

static const char BUSY[] = "Result incomplete"; /* RocksDB's words */

/* Whether a merge still has to exchange the memtables. Under `writing`. */
static bool merge_awaited(struct kv *kv)
{
    if (kv->awaited != 0 && !is_written(kv, kv->awaited - 1)) {
        kv->awaited = 0;
    }
    return kv->awaited != 0;
}

/* Takes `writing` when no merge is awaited. */
static void lock_writing(struct kv *kv)
{
    (void)pthread_mutex_lock(&kv->writing);
    while (merge_awaited(kv)) {
        (void)pthread_mutex_unlock(&kv->writing);
        (void)nanosleep(&LOOK, NULL);
        (void)pthread_mutex_lock(&kv->writing);
    }
}

static bool try_lock_writing(struct kv *kv)
{
    if (pthread_mutex_trylock(&kv->writing) != 0) {
        return false;
    }
    bool free_now = !merge_awaited(kv);
    if (!free_now) {
        (void)pthread_mutex_unlock(&kv->writing);
    }
    return free_now;
}

char *kv_rocks_write(struct kv *kv, const rocksdb_writeoptions_t *how, rocksdb_writebatch_t *b)
{
    char *text = NULL;
    if (how != kv->write_at_once) {
        lock_writing(kv);
    } else if (!try_lock_writing(kv)) {
        return mem_copy(BUSY, sizeof BUSY);
    }
    rocksdb_write(kv->db, how, b, &text);
    (void)pthread_mutex_unlock(&kv->writing);
    return text;
}

static bool is_stored(const struct kv *kv, size_t family, struct bytes key)
{
    char *text = NULL;
    rocksdb_pinnableslice_t *value = rocksdb_get_pinned_cf(kv->db, kv->read, kv->families[family],
                                                           kv_rocks_chars(key), key.size, &text);
    bool stored = value != NULL || text != NULL;
    rocksdb_free(text);
    rocksdb_pinnableslice_destroy(value);
    return stored;
}

/* Puts a key that nobody has and takes it back, which leaves no trace in a table. */
static bool touch(const struct kv *kv, size_t family, struct bytes key)
{
    char *text = NULL;
    if (is_stored(kv, family, key)) {
        return false;
    }
    rocksdb_writebatch_t *b = rocksdb_writebatch_create();
    rocksdb_writebatch_put_cf(b, kv->families[family], kv_rocks_chars(key), key.size, "", 0);
    rocksdb_writebatch_singledelete_cf(b, kv->families[family], kv_rocks_chars(key), key.size);
    rocksdb_write(kv->db, kv->write, b, &text);
    rocksdb_writebatch_destroy(b);
    rocksdb_free(text); /* the next commit is told the same */
    return text == NULL;
}

bool kv_rocks_merge_begin(struct kv *kv, size_t family, struct bytes first, struct bytes last)
{
    static const uint8_t ZEROS[16];
    struct buf key; /* the first one and some zeros: hardly anybody has that */
    buf_init(&key, first.size + sizeof ZEROS);
    buf_put_bytes(&key, first);
    buf_put(&key, ZEROS, sizeof ZEROS);
    lock_writing(kv);
    /* A copy must not meet a flush. */
    bool begins = !atomic_load(&kv->copying) && bytes_compare(buf_bytes(&key), last) < 0 &&
                  touch(kv, family, buf_bytes(&key));
    kv->awaited = begins ? family + 1 : 0;
    (void)pthread_mutex_unlock(&kv->writing);
    buf_done(&key);
    return begins;
}

void kv_rocks_merge_end(struct kv *kv)
{
    (void)pthread_mutex_lock(&kv->writing);
    kv->awaited = 0; /* also if the merge was given up */
    (void)pthread_mutex_unlock(&kv->writing);
}

/* ---- flushes ---- */

/* Writes nothing and hears whether writes are taken. ret_busy: not now. */
static err probe(struct kv *kv, bool *ret_busy, struct errtext *reterr)
{
    rocksdb_writebatch_t *empty = rocksdb_writebatch_create();
    char *text = kv_rocks_write(kv, kv->write_at_once, empty);
    rocksdb_writebatch_destroy(empty);
    *ret_busy = text != NULL && strncmp(text, BUSY, sizeof BUSY - 1) == 0;
    if (*ret_busy) {
        rocksdb_free(text);
        text = NULL;
    }
    return text == NULL ? err_ok() : kv_rocks_fail(reterr, text, "write the state");
}

/* Fills the memtable of "default"; the next write then finds it full. A value that is taken back in
 * the same memtable leaves no table. */
static char *fill(struct kv *kv, const rocksdb_writeoptions_t *how)
{
    static const char FILLING[4 * KV_FILLED_BYTES];
    rocksdb_column_family_handle_t *family = kv->families[kv->families_count];
    rocksdb_writebatch_t *b = rocksdb_writebatch_create();
    rocksdb_writebatch_put_cf(b, family, "", 0, FILLING, sizeof FILLING);
    rocksdb_writebatch_singledelete_cf(b, family, "", 0);
    char *text = kv_rocks_write(kv, how, b);
    rocksdb_writebatch_destroy(b);
    return text;
}

static bool is_flushed(const struct kv *kv)
{
    uint64_t waiting = 0;
    for (size_t i = 0; i <= kv->families_count; i++) {
        waiting += kv_rocks_figure(kv, i, "rocksdb.num-immutable-mem-table");
    }
    return waiting == 0;
}

/* RocksDB counts them at "default". */
uint64_t kv_rocks_errors(const struct kv *kv)
{
    return kv_rocks_figure(kv, kv->families_count, "rocksdb.background-errors");
}

/* Waits for a flush that was begun when there had been so many errors. One that fails is told to
 * the next write; there is none before, for a write may begin another flush. */
static err await_flush(struct kv *kv, uint64_t errors, struct errtext *reterr)
{
    bool busy = false;
    while (!is_flushed(kv)) {
        if (kv_rocks_errors(kv) > errors) {
            TRY(probe(kv, &busy, reterr));
        }
        (void)nanosleep(&LOOK, NULL);
    }
    return err_ok();
}

/* Exchanges the memtables: what is committed from now on is not in the flush that begins. */
static err exchange(struct kv *kv, struct errtext *reterr)
{
    bool busy = false;
    char *text = fill(kv, kv->write);
    if (text != NULL) {
        return kv_rocks_fail(reterr, text, "flush the state");
    }
    TRY(probe(kv, &busy, reterr)); /* the write that finds it full */
    while (is_written(kv, kv->families_count)) {
        (void)nanosleep(&LOOK, NULL);
        TRY(probe(kv, &busy, reterr));
    }
    return err_ok();
}

err kv_flush(struct kv *kv, struct errtext *reterr)
{
    require(kv != NULL);
    const uint64_t errors = kv_rocks_errors(kv);
    TRY(exchange(kv, reterr));
    return await_flush(kv, errors, reterr);
}

bool kv_busy(struct kv *kv)
{
    require(kv != NULL);
    bool busy = atomic_load(&kv->copying) && atomic_load(&kv->since_mark) > kv->copying_bytes;
    if (!busy) { /* else even asking could begin a flush */
        err e = probe(kv, &busy, NULL);
        (void)e; /* the commit tells it */
    }
    return busy;
}

void kv_flush_begin(struct kv *kv)
{
    kv->unflushed = KV_UNFLUSHED_MAX; /* else after the next commit */
    if (!atomic_load(&kv->copying)) {
        char *busy = fill(kv, kv->write_at_once);
        kv->unflushed = busy == NULL ? 0 : kv->unflushed;
        rocksdb_free(busy);
    }
}

void kv_rocks_committed(struct kv *kv, uint64_t bytes)
{
    atomic_fetch_add(&kv->since_mark, bytes);
    if (++kv->unflushed >= KV_UNFLUSHED_MAX) {
        kv_flush_begin(kv);
    }
}

static err copy(struct kv *kv, const char *dir, struct errtext *reterr)
{
    char *text = NULL;
    rocksdb_checkpoint_t *c = rocksdb_checkpoint_object_create(kv->db, &text);
    if (text == NULL) {
        rocksdb_checkpoint_create(c, dir, NO_FLUSH, &text);
        rocksdb_checkpoint_object_destroy(c);
    }
    return text == NULL ? err_ok() : kv_rocks_fail(reterr, text, "make a checkpoint of the state");
}

err kv_checkpoint(struct kv *kv, const char *dir, atomic_bool *ret_marked, struct errtext *reterr)
{
    require(kv != NULL);
    require(dir != NULL);
    struct stat st;
    const uint64_t errors = kv_rocks_errors(kv);
    err e = lstat(dir, &st) != 0
                ? err_ok()
                : err_fail(reterr, ERR_EXISTS, "checkpoint %s: it is there already", dir);
    if (!failed(e)) {
        lock_writing(kv); /* no merge is about to flush, and none will be */
        atomic_store(&kv->copying, true);
        (void)pthread_mutex_unlock(&kv->writing);
        e = exchange(kv, reterr);
        atomic_store(&kv->since_mark, 0);
    }
    atomic_store(ret_marked, true);
    e = failed(e) ? e : await_flush(kv, errors, reterr);
    e = failed(e) ? e : copy(kv, dir, reterr);
    atomic_store(&kv->copying, false);
    return e;
}
