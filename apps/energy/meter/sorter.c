#include "apps/energy/meter/sorter.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "apps/formats/table/scratch.h"
#include "base/mem.h"
#include "base/require.h"

enum {
    RUN_RECORDS = 1 << 20,   /* 16 MiB */
    RUNS_MAX = 4096,         /* 4 billion readings */
    MERGE_RECORDS = 1 << 19, /* shared by all runs that are merged */
};
static_assert(sizeof(struct record) == 16, "a record is written as it lies in memory");

/* A sorted part: in memory while it is the only one, else in the file. */
struct run {
    uint64_t begin, count; /* in the file, in records */
    uint64_t at;           /* read so far */
    struct record *buffer; /* within sorter.merge */
    size_t filled, next;
};

struct sorter {
    struct record *records, *spare; /* owned; RUN_RECORDS each, spare while sorting */
    size_t count;
    FILE *file; /* owned; NULL: everything is in memory */
    uint64_t written;
    struct run *runs; /* owned */
    size_t run_count;
    struct record *merge; /* owned */
    size_t room;          /* of each run */
    size_t *heap;         /* owned; indices of runs, the least record first */
    size_t heap_count;
    size_t next; /* in memory */
    int failure; /* errno */
};

struct sorter *sorter_new(void)
{
    struct sorter *s = mem_new(1, sizeof *s);
    s->runs = mem_new(RUNS_MAX, sizeof *s->runs);
    return s;
}

void sorter_free(struct sorter *s)
{
    if (s == NULL) {
        return;
    }
    if (s->file != NULL) {
        fclose(s->file);
    }
    free(s->records);
    free(s->spare);
    free(s->runs);
    free(s->merge);
    free(s->heap);
    free(s);
}

/* ---- sorting a run ---- */

static uint64_t key_of(const struct record *r)
{
    return (uint64_t)r->quarter << 32 | (uint64_t)r->point << 16 | r->file;
}

/* By one octet of the key, stable: eight rounds sort by all of it, and octets that are the same in
 * all records need none. */
static void sort_octet(const struct record *from, struct record *to, size_t count, unsigned shift)
{
    size_t starts[256] = {0};
    size_t sum = 0;
    for (size_t i = 0; i < count; i++) {
        starts[key_of(&from[i]) >> shift & 0xff]++;
    }
    for (size_t i = 0; i < 256; i++) {
        size_t size = starts[i];
        starts[i] = sum;
        sum += size;
    }
    for (size_t i = 0; i < count; i++) {
        to[starts[key_of(&from[i]) >> shift & 0xff]++] = from[i];
    }
}

static void sort_run(struct sorter *s)
{
    uint64_t differs = 0;
    bool sorted = true;
    for (size_t i = 1; i < s->count; i++) {
        differs |= key_of(&s->records[i]) ^ key_of(&s->records[0]);
        sorted = sorted && key_of(&s->records[i - 1]) <= key_of(&s->records[i]);
    }
    if (sorted) {
        return;
    }
    if (s->spare == NULL) {
        s->spare = mem_resize(NULL, RUN_RECORDS, sizeof *s->spare);
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((differs >> shift & 0xff) != 0) {
            struct record *sorted_by = s->spare;
            sort_octet(s->records, sorted_by, s->count, shift);
            s->spare = s->records;
            s->records = sorted_by;
        }
    }
}

static void write_run(struct sorter *s)
{
    sort_run(s);
    if (s->file == NULL && s->failure == 0) {
        int fd = scratch_open();
        s->file = fd < 0 ? NULL : fdopen(fd, "w+b");
        s->failure = s->file == NULL ? errno : 0;
    }
    if (s->run_count == RUNS_MAX) {
        s->failure = EFBIG;
    }
    if (s->failure == 0) {
        s->runs[s->run_count++] = (struct run){.begin = s->written, .count = s->count};
        s->written += s->count;
        errno = 0;
        if (fwrite(s->records, sizeof *s->records, s->count, s->file) != s->count) {
            s->failure = errno == 0 ? EIO : errno;
        }
    }
    s->count = 0;
}

void sorter_put(struct sorter *s, struct record r)
{
    if (s->records == NULL) {
        s->records = mem_resize(NULL, RUN_RECORDS, sizeof *s->records);
    }
    if (s->count == RUN_RECORDS) {
        write_run(s);
    }
    s->records[s->count++] = r;
}

err sorter_finish(struct sorter *s, struct errtext *reterr)
{
    if (s->file == NULL && s->failure == 0) {
        sort_run(s);
    } else {
        write_run(s);
        if (s->failure == 0 && fflush(s->file) != 0) {
            s->failure = errno;
        }
        free(s->records);
        s->records = NULL;
        s->room = MERGE_RECORDS / (s->run_count == 0 ? 1 : s->run_count);
        s->merge = mem_new(MERGE_RECORDS, sizeof *s->merge);
        s->heap = mem_new(s->run_count + 1, sizeof *s->heap);
    }
    free(s->spare);
    s->spare = NULL;
    if (s->failure != 0) {
        return err_fail(reterr, ERR_IO,
                        "to sort the readings in a temporary file: %s; TMPDIR names another folder",
                        strerror(s->failure));
    }
    sorter_rewind(s);
    return err_ok();
}

/* ---- merging ---- */

/* The record that a run gives next, or NULL. */
static const struct record *run_head(struct sorter *s, size_t index)
{
    struct run *r = &s->runs[index];
    if (r->next == r->filled) {
        uint64_t left = r->count - r->at;
        size_t want = left < s->room ? (size_t)left : s->room;
        if (want == 0) {
            return NULL;
        }
        off_t from = (off_t)((r->begin + r->at) * sizeof(struct record));
        ssize_t got = pread(fileno(s->file), r->buffer, want * sizeof(struct record), from);
        require(got == (ssize_t)(want * sizeof(struct record))); /* our own file, just written */
        r->at += want;
        r->filled = want;
        r->next = 0;
    }
    return &r->buffer[r->next];
}

static bool before(struct sorter *s, size_t a, size_t b)
{
    return key_of(run_head(s, a)) < key_of(run_head(s, b));
}

static void sink(struct sorter *s, size_t at)
{
    for (;;) {
        size_t least = at;
        for (size_t child = 2 * at + 1; child <= 2 * at + 2 && child < s->heap_count; child++) {
            if (before(s, s->heap[child], s->heap[least])) {
                least = child;
            }
        }
        if (least == at) {
            return;
        }
        size_t moved = s->heap[at];
        s->heap[at] = s->heap[least];
        s->heap[least] = moved;
        at = least;
    }
}

void sorter_rewind(struct sorter *s)
{
    s->next = 0;
    s->heap_count = 0;
    for (size_t i = 0; i < s->run_count; i++) {
        struct run *r = &s->runs[i];
        r->at = r->filled = r->next = 0;
        r->buffer = s->merge + i * s->room;
        if (run_head(s, i) != NULL) {
            s->heap[s->heap_count++] = i;
        }
    }
    for (size_t i = s->heap_count; i-- > 0;) {
        sink(s, i);
    }
}

bool sorter_next(struct sorter *s, struct record *ret)
{
    if (s->file == NULL) {
        if (s->next == s->count) {
            return false;
        }
        *ret = s->records[s->next++];
        return true;
    }
    if (s->heap_count == 0) {
        return false;
    }
    size_t first = s->heap[0];
    *ret = *run_head(s, first);
    s->runs[first].next++;
    if (run_head(s, first) == NULL) {
        s->heap[0] = s->heap[--s->heap_count];
    }
    if (s->heap_count > 0) {
        sink(s, 0);
    }
    return true;
}
