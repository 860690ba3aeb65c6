/* Compiles the test files of a contract, NAME.tests/TOPIC.test, for a test program. */
#ifndef TESTS_VECTORS_TEST_FILES_H
#define TESTS_VECTORS_TEST_FILES_H

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "rules/tools/test_file.h"

struct compiled_tests {
    struct rules_test_file *files;
    size_t count;
};

static inline struct compiled_tests test_files_compile(const char *contract_path,
                                                       const struct rules_program *contract)
{
    char pattern[PATH_MAX];
    glob_t found = {0};
    const int stem = (int)(strlen(contract_path) - strlen(".rules"));
    (void)snprintf(pattern, sizeof pattern, "%.*s.tests/*.test", stem, contract_path);
    (void)glob(pattern, 0, NULL, &found);
    const struct compiled_tests all = {mem_new(found.gl_pathc + 1, sizeof *all.files),
                                       found.gl_pathc};
    char *text = mem_new(CONTRACT_BYTES_MAX, 1);
    for (size_t i = 0; i < all.count; i++) {
        struct rules_diag diag;
        FILE *f = fopen(found.gl_pathv[i], "rb");
        require(f != NULL);
        const size_t size = fread(text, 1, CONTRACT_BYTES_MAX, f);
        require(fclose(f) == 0);
        if (failed(rules_test_file_compile(contract, bytes_of(text, size), &all.files[i], &diag))) {
            die("%s:%u: %s", found.gl_pathv[i], diag.line, diag.message);
        }
    }
    free(text);
    globfree(&found);
    return all;
}

static inline void test_files_free(struct compiled_tests *all)
{
    for (size_t i = 0; i < all->count; i++) {
        rules_program_free(all->files[i].program);
    }
    free(all->files);
}

#endif
