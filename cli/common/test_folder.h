/* The tests of NAME.rules: those in the contract, then the files NAME.tests/TOPIC.test by name. */
#ifndef CLI_COMMON_TEST_FOLDER_H
#define CLI_COMMON_TEST_FOLDER_H

#include "base/arena.h"
#include "rules/rules.h"

enum { TEST_FOLDER_ARENA_MAX = 64 << 20 };

struct test_files {
    const char **paths;
    struct bytes *texts; /* expanded */
    size_t count;
};

/* The path of a contract's folder, or NULL if it has none. */
const char *test_folder_find(const char *contract_path, struct arena *a);

/* No files if there is no folder. Fails like source_load. */
err test_folder_read(const char *contract_path, struct arena *a, struct test_files *ret,
                     struct errtext *reterr) ERR_MUST_USE;

/* The file whose first test is a template's worked example; empty if there is none. */
struct bytes test_folder_example(const struct test_files *files);

/* Whether a line begins like a contract. */
bool looks_like_contract(struct bytes text);

bool test_file_named(const char *path);

/* The contract that a test file belongs to. Fails with INVALID if it is not in a contract's
 * folder. */
err test_file_contract(const char *path, struct arena *a, const char **ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* That file alone. */
err test_file_read(const char *path, struct arena *a, struct test_files *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Says so on standard error if neither the contract nor its folder has a test. */
void test_files_note_if_none(const struct test_files *files, const struct rules_program *contract,
                             const char *path);

typedef void test_passed(const void *ctx, const struct rules_test_result *result);

/* Runs the tests up to the first failure, which it prints. `on_passed` may be NULL. */
bool test_files_run(const struct test_files *files, const struct rules_program *contract,
                    const void *ctx, test_passed *on_passed);

/* Reads and runs a contract's folder. Returns false after printing an error. */
bool test_folder_passes(const char *contract_path, const struct rules_program *contract);

#endif
