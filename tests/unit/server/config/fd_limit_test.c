/* How many clients a limit of open files leaves room for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/limits.h"
#include "server/config/fd_limit.h"

static void the_node_comes_first(void **state)
{
    (void)state;
    uint32_t clients = 0;
    struct errtext why;
    assert_false(failed(fd_limit_clients(1 << 20, FILES_RESERVED, 4096, &clients, &why)));
    assert_int_equal(clients, 4096);
    assert_false(failed(fd_limit_clients(1024, FILES_RESERVED, 4096, &clients, &why)));
    assert_int_equal(clients, 1024 - FILES_RESERVED);
    assert_false(failed(fd_limit_clients(1024, FILES_RESERVED, 100, &clients, &why)));
    assert_int_equal(clients, 100);
}

static void too_few_are_refused_with_the_remedy(void **state)
{
    (void)state;
    uint32_t clients = 7;
    struct errtext why;
    const uint64_t least = FILES_RESERVED + FILES_CLIENTS_MIN;
    assert_false(failed(fd_limit_clients(least, FILES_RESERVED, 4096, &clients, &why)));
    assert_int_equal(clients, FILES_CLIENTS_MIN);
    assert_true(
        err_is(fd_limit_clients(least - 1, FILES_RESERVED, 4096, &clients, &why), ERR_LIMIT));
    assert_non_null(strstr(why.text, "LimitNOFILE"));
    assert_true(err_is(fd_limit_clients(0, FILES_RESERVED, 4096, &clients, &why), ERR_LIMIT));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_node_comes_first),
        cmocka_unit_test(too_few_are_refused_with_the_remedy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
