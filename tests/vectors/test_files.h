/* Reads and compiles the test files of a contract, NAME.tests/TOPIC.test, for a test program. */
#ifndef TESTS_VECTORS_TEST_FILES_H
#define TESTS_VECTORS_TEST_FILES_H

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/arena.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "rules/modules/expand.h"
#include "rules/tools/test_file.h"

struct test_texts {
    const char **paths;
    struct bytes *texts; /* expanded */
    size_t count;
};

struct compiled_tests {
    struct rules_program **files;
    size_t count;
};

static inline struct source_file test_files_read(const char *path, struct arena *a)
{
    char *text = arena_new(a, CONTRACT_BYTES_MAX, 1);
    FILE *f = fopen(path, "rb");
    if (f == NULL) {
        die("%s: cannot be read", path);
    }
    const size_t size = fread(text, 1, CONTRACT_BYTES_MAX, f);
    require(fclose(f) == 0);
    return (struct source_file){path, bytes_of(text, size)};
}

/* Both NAME.tests/ and modules/ are in the contract's folder. */
static inline err test_files_find_module(void *arena, const char *name,
                                         const struct source_file *from, struct source_file *ret,
                                         struct errtext *reterr)
{
    const int folder = (int)(strrchr(from->path, '/') - from->path);
    *ret = test_files_read(
        arena_printf(arena, "%.*s/../modules/%s.rules", folder, from->path, name), arena);
    return err_ok();
}

static inline struct bytes test_files_expand_one(const char *path, struct arena *a)
{
    struct expansion expansion;
    struct expand_error error;
    const struct expand_request request = {test_files_read(path, a), sha256, a,
                                           test_files_find_module};
    if (failed(expand_source(&request, a, &expansion, &error))) {
        die("%s: %s", path, error.why.text);
    }
    return expansion.text;
}

/* The arena must allow EXPAND_ARENA_MAX. */
static inline struct test_texts test_files_expand(const char *contract_path, struct arena *a)
{
    glob_t found = {0};
    const int stem = (int)(strlen(contract_path) - strlen(".rules"));
    (void)glob(arena_printf(a, "%.*s.tests/*.test", stem, contract_path), 0, NULL, &found);
    const struct test_texts all = {arena_new(a, found.gl_pathc + 1, sizeof *all.paths),
                                   arena_new(a, found.gl_pathc + 1, sizeof *all.texts),
                                   found.gl_pathc};
    for (size_t i = 0; i < all.count; i++) {
        all.paths[i] = arena_printf(a, "%s", found.gl_pathv[i]);
        all.texts[i] = test_files_expand_one(all.paths[i], a);
    }
    globfree(&found);
    return all;
}

static inline struct compiled_tests test_files_compile(const char *contract_path,
                                                       const struct rules_program *contract)
{
    struct arena a;
    arena_init(&a, EXPAND_ARENA_MAX);
    const struct test_texts files = test_files_expand(contract_path, &a);
    const struct compiled_tests all = {mem_new(files.count + 1, sizeof *all.files), files.count};
    for (size_t i = 0; i < all.count; i++) {
        struct rules_diag diag;
        if (failed(rules_test_file_compile(contract, files.texts[i], &all.files[i], &diag))) {
            die("%s: %s, in `%s`", files.paths[i], diag.message, diag.source);
        }
    }
    arena_done(&a);
    return all;
}

static inline void test_files_free(struct compiled_tests *all)
{
    for (size_t i = 0; i < all->count; i++) {
        rules_program_free(all->files[i]);
    }
    free(all->files);
}

#endif
