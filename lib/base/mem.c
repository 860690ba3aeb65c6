#include "base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "base/require.h"

void *mem_new(size_t count, size_t size)
{
    void *p = calloc(count == 0 ? 1 : count, size == 0 ? 1 : size);
    if (p == NULL) {
        die("out of memory (%zu x %zu bytes)", count, size);
    }
    return p;
}

void *mem_resize(void *array, size_t count, size_t size)
{
    size_t bytes = 0;
    if (__builtin_mul_overflow(count, size, &bytes)) {
        die("size overflow (%zu x %zu bytes)", count, size);
    }
    void *p = realloc(array, bytes == 0 ? 1 : bytes);
    if (p == NULL) {
        die("out of memory (%zu bytes)", bytes);
    }
    return p;
}

void *mem_copy(const void *data, size_t size)
{
    require(data != NULL || size == 0);
    void *p = mem_resize(NULL, size, 1);
    if (size > 0) {
        memcpy(p, data, size);
    }
    return p;
}

char *mem_text(const char *text)
{
    require(text != NULL);
    return mem_copy(text, strlen(text) + 1);
}

static size_t whole_pages(size_t size)
{
    return (size + MEM_LARGE_PAGE - 1) / MEM_LARGE_PAGE * MEM_LARGE_PAGE;
}

static void unmap(void *p, size_t size)
{
    require(size == 0 || munmap(p, size) == 0);
}

void *mem_scattered(size_t size)
{
    if (size < MEM_LARGE_PAGE) {
        return mem_new(1, size);
    }
    /* A large page begins at a multiple of its size: what is over on both sides goes back. */
    size_t whole = whole_pages(size);
    uint8_t *p = mmap(NULL, whole + MEM_LARGE_PAGE, PROT_READ | PROT_WRITE,
                      MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (p == MAP_FAILED) {
        die("out of memory (%zu bytes)", size);
    }
    size_t before = -(uintptr_t)p % MEM_LARGE_PAGE;
    unmap(p, before);
    unmap(p + before + whole, MEM_LARGE_PAGE - before);
    int refused = madvise(p + before, whole, MADV_HUGEPAGE);
    (void)refused; /* then reading takes longer */
    return p + before;
}

void mem_scattered_free(void *p, size_t size)
{
    if (size < MEM_LARGE_PAGE) {
        free(p);
    } else {
        unmap(p, whole_pages(size));
    }
}

void mem_wipe(void *secret, size_t size)
{
    require(secret != NULL || size == 0);
    if (size > 0) {
        explicit_bzero(secret, size);
    }
}
