/* Which release `upgrade status` takes a node to run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cli/governance/release.h"

static int compare(const char *reported, uint32_t level_known, const char *release)
{
    const struct node_status n = {.software_version = bytes_text(reported),
                                  .level_known = level_known};
    const struct release judged = release_of_node(&n);
    const struct release other = release_of(bytes_text(release));
    return release_compare(&judged, &other);
}

static void a_version_counts_by_its_numbers(void **state)
{
    (void)state;
    assert_int_equal(compare("0.5.0+1a2b3c4", 5, "0.5.0"), 0);
    assert_int_equal(compare("0.4.2", 4, "0.4.2"), 0);
    assert_int_equal(compare("0.10.0", 900, "0.9.0"), 1);
}

static void a_node_without_its_releases_level_is_older(void **state)
{
    (void)state;
    assert_int_equal(compare("0.5.0+56afda3", 4, "0.4.0"), 0);
    assert_int_equal(compare("0.4.0", 3, "0.3.0"), 0);
}

static void a_level_that_was_not_heard_says_nothing(void **state)
{
    (void)state;
    assert_int_equal(compare("0.5.0", 0, "0.5.0"), 0);
    assert_int_equal(compare("0.5.0", 1, "0.5.0"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_version_counts_by_its_numbers),
        cmocka_unit_test(a_node_without_its_releases_level_is_older),
        cmocka_unit_test(a_level_that_was_not_heard_says_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
