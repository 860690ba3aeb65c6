/* A test file holds tests of one contract, and definitions that only they use. It is compiled as
 * if it followed the contract, but is never deployed and never counts for another file's size. */
#ifndef RULES_TOOLS_TEST_FILE_H
#define RULES_TOOLS_TEST_FILE_H

#include "rules/rules.h"

struct rules_test_file {
    struct rules_program *program; /* of both texts; the caller's */
    size_t first_test;             /* those before it are the contract's own */
    uint32_t lines_before;         /* subtract it from a line of the program */
};

/* Appends the contract and the file as one text. Returns the number of lines before the file. */
uint32_t rules_test_file_join(struct bytes contract, struct bytes file, struct buf *out);

/* Compiles at the contract's level or, if the tests need it, at a higher one. INVALID or LIMIT:
 * *reterr has a line of the file. */
err rules_test_file_compile(const struct rules_program *contract, struct bytes file,
                            struct rules_test_file *ret, struct rules_diag *reterr) ERR_MUST_USE;

#endif
