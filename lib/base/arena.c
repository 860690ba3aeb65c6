#include "base/arena.h"

#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/arena_pages.h"
#include "base/mem.h"
#include "base/require.h"

/* Most arenas serve one small call: their only chunk is of a size that malloc keeps at hand. */
enum { ARENA_ALIGN = 16, ARENA_CHUNK_MIN = 992, ARENA_CHUNK_MAX = 1 << 20 };

struct arena_chunk {
    struct arena_chunk *next;
    size_t at, capacity;
    bool mapped; /* by arena_reserve_pages */
    _Alignas(ARENA_ALIGN) uint8_t data[];
};

static size_t aligned(size_t size)
{
    return (size + ARENA_ALIGN - 1) / ARENA_ALIGN * ARENA_ALIGN;
}

void arena_init(struct arena *a, size_t size_max)
{
    require(a != NULL);
    require(size_max > 0);
    *a = (struct arena){NULL, 0, size_max};
}

static void free_chunk(struct arena_chunk *c)
{
    if (c->mapped) {
        (void)munmap(c, sizeof *c + c->capacity);
    } else {
        free(c);
    }
}

static void free_chunks(struct arena_chunk *c)
{
    while (c != NULL) {
        struct arena_chunk *next = c->next;
        free_chunk(c);
        c = next;
    }
}

void arena_done(struct arena *a)
{
    require(a != NULL);
    free_chunks(a->chunks);
    a->chunks = NULL;
    a->used = 0;
}

void arena_reset(struct arena *a)
{
    require(a != NULL);
    struct arena_chunk *largest = a->chunks;
    for (struct arena_chunk *c = a->chunks; c != NULL; c = c->next) {
        largest = c->capacity > largest->capacity ? c : largest;
    }
    struct arena_chunk *c = a->chunks;
    while (c != NULL) {
        struct arena_chunk *next = c->next;
        if (c != largest) {
            free_chunk(c);
        }
        c = next;
    }
    a->chunks = largest;
    if (largest != NULL) {
        largest->next = NULL;
        largest->at = 0;
    }
    a->used = 0;
}

static size_t whole_pages(size_t size)
{
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    return (size + page - 1) / page * page;
}

void arena_reserve_pages(struct arena *a, size_t size)
{
    require(a->chunks == NULL);
    size = whole_pages(sizeof(struct arena_chunk) + size);
    struct arena_chunk *c =
        mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (c != MAP_FAILED) {
        *c = (struct arena_chunk){.capacity = size - sizeof *c, .mapped = true};
        a->chunks = c;
    }
}

struct arena_mark arena_mark(const struct arena *a)
{
    return (struct arena_mark){a->chunks, a->chunks == NULL ? 0 : a->chunks->at};
}

/* Only the newest chunk is allocated from. */
void arena_rewind(struct arena *a, struct arena_mark mark)
{
    if (a->chunks != NULL) {
        a->chunks->at = a->chunks == mark.chunk ? mark.at : 0;
    }
}

/* It is the oldest. NULL: there is none. */
static struct arena_chunk *mapped_chunk(const struct arena *a)
{
    struct arena_chunk *c = a->chunks;
    while (c != NULL && !c->mapped) {
        c = c->next;
    }
    return c;
}

void arena_freeze(struct arena *a)
{
    struct arena_chunk *c = mapped_chunk(a);
    if (c == NULL) {
        return;
    }
    const size_t reserved = sizeof *c + c->capacity;
    const size_t used = whole_pages(sizeof *c + c->at);
    if (used < reserved) {
        (void)munmap((uint8_t *)c + used, reserved - used);
    }
    c->at = c->capacity = used - sizeof *c;
    a->size_max = a->used;
    (void)mprotect(c, used, PROT_READ);
}

struct bytes arena_frozen_pages(const struct arena *a)
{
    const struct arena_chunk *c = a->used == a->size_max ? mapped_chunk(a) : NULL;
    return c == NULL ? bytes_of(NULL, 0) : bytes_of(c, sizeof *c + c->capacity);
}

/* Chunks double in size so that a large arena needs few of them. */
static struct arena_chunk *add_chunk(struct arena *a, size_t need)
{
    size_t capacity = a->chunks == NULL ? ARENA_CHUNK_MIN : a->chunks->capacity * 2;
    if (capacity > ARENA_CHUNK_MAX) {
        capacity = ARENA_CHUNK_MAX;
    }
    if (capacity < need) {
        capacity = need;
    }
    struct arena_chunk *c = mem_resize(NULL, sizeof *c + capacity, 1);
    *c = (struct arena_chunk){.next = a->chunks, .capacity = capacity};
    a->chunks = c;
    return c;
}

void arena_reserve(struct arena *a, size_t size)
{
    require(a != NULL);
    require(a->used == 0);
    require(size <= a->size_max);
    arena_done(a);
    (void)add_chunk(a, size);
}

/* NULL beyond the limit. */
static void *take(struct arena *a, size_t count, size_t size)
{
    size_t bytes = 0;
    require(a->size_max > 0);
    if (__builtin_mul_overflow(count, size, &bytes) || bytes > a->size_max - a->used) {
        return NULL;
    }
    bytes = aligned(bytes);
    struct arena_chunk *c = a->chunks;
    if (c == NULL || bytes > c->capacity - c->at) {
        c = add_chunk(a, bytes);
    }
    void *p = c->data + c->at;
    c->at += bytes;
    a->used += bytes < a->size_max - a->used ? bytes : a->size_max - a->used;
    return p;
}

void *arena_try(struct arena *a, size_t count, size_t size)
{
    void *p = take(a, count, size);
    return p == NULL ? NULL : memset(p, 0, aligned(count * size));
}

/* Not in line, so that the usual case needs no frame. */
__attribute__((noinline)) static void *room_anywhere(struct arena *a, size_t count, size_t size)
{
    void *p = take(a, count, size);
    if (p == NULL) {
        die("an arena of %zu bytes is too small for %zu x %zu more", a->size_max, count, size);
    }
    return p;
}

void *arena_room(struct arena *a, size_t count, size_t size)
{
    struct arena_chunk *c = a->chunks;
    size_t bytes = aligned(count * size);
    if (c == NULL || (count | size) > UINT16_MAX || bytes > c->capacity - c->at ||
        bytes > a->size_max - a->used) {
        return room_anywhere(a, count, size);
    }
    void *p = c->data + c->at;
    c->at += bytes;
    a->used += bytes;
    return p;
}

void *arena_new(struct arena *a, size_t count, size_t size)
{
    return memset(arena_room(a, count, size), 0, aligned(count * size));
}

struct bytes arena_copy(struct arena *a, struct bytes b)
{
    uint8_t *p = arena_new(a, b.size + 1, 1);
    if (b.size > 0) {
        memcpy(p, b.data, b.size);
    }
    return bytes_of(p, b.size);
}

char *arena_text(struct arena *a, struct bytes b)
{
    char *p = arena_new(a, b.size + 1, 1);
    if (b.size > 0) {
        memcpy(p, b.data, b.size);
    }
    return p;
}

char *arena_printf(struct arena *a, const char *fmt, ...)
{
    require(fmt != NULL);
    va_list ap;
    va_start(ap, fmt);
    va_list again;
    va_copy(again, ap);
    int size = vsnprintf(NULL, 0, fmt, ap);
    va_end(ap);
    require(size >= 0);
    char *text = arena_new(a, (size_t)size + 1, 1);
    vsnprintf(text, (size_t)size + 1, fmt, again);
    va_end(again);
    return text;
}
