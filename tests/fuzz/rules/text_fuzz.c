/* Targets: the compiler on any text, and the tests that a text carries. What follows a zero byte is
 * a test file of the contract before it. */
#include "law.h"
#include "rules/tools/test_file.h"

static void run_tests(const struct rules_program *p)
{
    for (size_t i = 0; p != NULL && i < rules_program_facts(p)->test_count; i++) {
        struct rules_test_result result;
        int64_t steps = RULES_TESTS_STEPS_MAX / 10;
        rules_test_run(p, i, &steps, &result);
    }
}

static void run_test_file(const struct rules_program *contract, struct bytes file)
{
    struct rules_program *tests = NULL;
    struct rules_diag diag;
    if (!failed(rules_test_file_compile(contract, file, &tests, &diag))) {
        run_tests(tests);
        rules_program_free(tests);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct rules_registry *registry;
    if (registry == NULL) {
        registry = rules_registry_default();
    }
    const uint8_t *zero = size == 0 ? NULL : memchr(data, 0, size);
    struct rules_program *p = law_of(registry, data, size);
    if (p == NULL && zero != NULL) {
        p = law_of(registry, data, (size_t)(zero - data));
    }
    run_tests(p);
    if (p != NULL && zero != NULL) {
        run_test_file(p, bytes_of(zero + 1, (size_t)(data + size - zero - 1)));
    }
    rules_program_free(p);
    return 0;
}
