/* How many trustees can decrypt a tally. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/ballot/election/election.h"

static void half_of_the_trustees_cannot_decrypt(void **state)
{
    (void)state;
    const struct election e = {.trustees = json_pack("[sss]", "a", "b", "c")};
    assert_int_equal(election_majority(&e), 2);
    json_array_append_new(e.trustees, json_string("d"));
    assert_int_equal(election_majority(&e), 3);
    json_array_append_new(e.trustees, json_string("e"));
    assert_int_equal(election_majority(&e), 3);
    json_decref(e.trustees);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(half_of_the_trustees_cannot_decrypt),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
