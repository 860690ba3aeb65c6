/* Defaults that depend on the environment. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#include "gateway/settings.h"

static void the_directory_defaults_to_the_state_directory(void **state)
{
    /* STATE_DIRECTORY, a line of the configuration, and the result. */
    static const char *const CASES[][3] = {
        {"/var/lib/a", "", "/var/lib/a/directory"},
        {"/var/lib/a:/var/lib/b", "", "/var/lib/a/directory"},
        {"/var/lib/a", "directory: /srv/names", "/srv/names"},
        {"/var/lib/a", "directory: none", "off"},
        {"", "", "off"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct settings s;
        struct errtext why;
        char path[64];
        const int fd = memfd_create("yaml", 0);
        assert_true(dprintf(fd, "node_address: a:1\ninstitution: a\nnode: a\nauthority: a\n%s\n",
                            CASES[i][1]) > 0);
        (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
        assert_int_equal(setenv("STATE_DIRECTORY", CASES[i][0], 1), 0);
        assert_false(failed(gateway_settings_load(path, &s, &why)));
        assert_string_equal(s.directory == NULL ? "off" : s.directory, CASES[i][2]);
        settings_done(&s);
        (void)close(fd);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_directory_defaults_to_the_state_directory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
