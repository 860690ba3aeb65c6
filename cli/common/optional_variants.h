/* The variants of a contract with optional lines (cli/template/optional.h) that the authoring
 * commands try after the plain text: each part alone, and then all together. Their texts differ
 * from the loaded ones only by blanks, so that messages cite the author's lines. */
#ifndef CLI_COMMON_OPTIONAL_VARIANTS_H
#define CLI_COMMON_OPTIONAL_VARIANTS_H

#include "cli/common/law.h"
#include "cli/template/optional.h"

struct variant {
    const struct optional_parts *parts;
    uint32_t on;
    const char *contracts; /* that it reads in addition: "care.pgb, registry.holds" */
    bool is_single;        /* one part is on */
    struct law_file file;  /* compiled at the highest level, since a part may need it */
    struct arena *arena;   /* lives as long as the variant */
};

/* Returns an exit code, and has printed any failure. */
typedef int variant_visit(void *ctx, const struct variant *v);

/* Compiles and visits each variant, up to the first failure, which it prints. Returns the exit
 * code. `visit` may be NULL. */
int variants_visit(const struct law_file *plain, void *ctx, variant_visit *visit);

/* The same, including the parts that only its read policy has. */
int variants_visit_with_policy(const struct law_file *plain, struct bytes policy, void *ctx,
                               variant_visit *visit);

/* A policy or test file for the variant. The lines without a label may change what the other rules
 * accept, so with them, only the tests remain that have such a line. */
struct bytes variant_text(const struct variant *v, struct bytes text);

/* The same for test files, without those in which no test remains. */
struct test_files variant_test_files(const struct variant *v, const struct test_files *files);

/* Warns about each file's first line whose label reads no new contract, since it never becomes
 * code. `files` may be NULL. */
void variants_warn_of_labels(const struct law_file *plain, const struct test_files *files);

#endif
