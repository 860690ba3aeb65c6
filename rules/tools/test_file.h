/* A test file holds tests of one contract, and definitions that only they use. It is never
 * deployed. It extends the compiled contract, and shares none of the compiler's limits with it. */
#ifndef RULES_TOOLS_TEST_FILE_H
#define RULES_TOOLS_TEST_FILE_H

#include "rules/rules.h"

/* The result is the contract with the file's tests in place of its own. It borrows from the
 * contract, and must be freed before it. The lines of the tests and of *reterr are those of the
 * file. Fails with INVALID or LIMIT. */
err rules_test_file_compile_at(const struct rules_program *contract, uint32_t level,
                               struct bytes file, struct rules_program **ret,
                               struct rules_diag *reterr) ERR_MUST_USE;

/* The same at the contract's feature level or, if the tests need it, at a higher one. */
err rules_test_file_compile(const struct rules_program *contract, struct bytes file,
                            struct rules_program **ret, struct rules_diag *reterr) ERR_MUST_USE;

#endif
