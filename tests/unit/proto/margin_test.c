/* Failure margins for commits and receipts. */
#include "lib.h"

#include <string.h>

#include "base/limits.h"
#include "proto/margin.h"

static void commits_need_a_majority_of_voters(void **state)
{
    (void)state;
    assert_int_equal(margin_of_commits(3, 3), 1);
    assert_int_equal(margin_of_commits(4, 4), 1);
    assert_int_equal(margin_of_commits(5, 4), 1);
    assert_int_equal(margin_of_commits(5, 2), 0);
}

static void receipts_need_a_majority_of_institutions(void **state)
{
    (void)state;
    static const struct {
        const char *nodes; /* a letter for each: its institution */
        uint32_t institutions, commits, cosigners, failures;
    } CASES[] = {
        {"abc", 3, 1, 3, 1},    {"abc", 4, 1, 3, 0}, /* an institution without a node */
        {"abcd", 4, 1, 4, 1},                        /* also if its node is a standby */
        {"aaabc", 3, 2, 3, 1},                       /* b and c fail */
        {"abacb", 3, 2, 3, 2},                       /* c and both of a */
        {"aabbcc", 4, 2, 3, 1},                      /* both nodes of any one */
        {"aabbcc", 3, 1, 3, 1},                      /* standbys do not help once commits stop */
        {"aaa", 3, 1, 1, 0},    {"", 3, 0, 0, 0},
    };
    for (size_t k = 0; k < sizeof CASES / sizeof *CASES; k++) {
        struct bytes signers[NODES_MAX] = {{0}};
        const size_t count = strlen(CASES[k].nodes);
        for (size_t i = 0; i < count; i++) {
            signers[i] = bytes_of(CASES[k].nodes + i, 1);
        }
        const struct receipt_margin m =
            margin_of_receipts(signers, count, CASES[k].institutions, CASES[k].commits);
        assert_int_equal(m.cosigners, CASES[k].cosigners);
        assert_int_equal(m.failures, CASES[k].failures);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commits_need_a_majority_of_voters),
        cmocka_unit_test(receipts_need_a_majority_of_institutions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
