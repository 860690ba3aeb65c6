/* A fuzzer's input as a file, for parsers that take a path. */
#ifndef TESTS_FUZZ_ENERGY_MEMORY_FILE_H
#define TESTS_FUZZ_ENERGY_MEMORY_FILE_H

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/require.h"

struct memory_file {
    int fd; /* the caller closes it */
    char path[64];
};

static inline struct memory_file memory_file_of(struct bytes content)
{
    struct memory_file file = {.fd = memfd_create("input", 0)};
    require(file.fd >= 0);
    require(write(file.fd, content.data, content.size) == (ssize_t)content.size);
    (void)snprintf(file.path, sizeof file.path, "/proc/self/fd/%d", file.fd);
    return file;
}

#endif
