#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/instance.h"

static void remedies_name_the_instance(void **state)
{
    static const char *const CASES[][2] = {
        {"run `systemctl start concordat-backup.timer`; see `journalctl -u concordat-backup` too",
         "run `systemctl start concordat-backup@care.timer`; see `journalctl -u "
         "concordat-backup@care` too"},
        {"`concordat-configure --renew`", "`concordat-configure care --renew`"},
        {"run `concordat-configure`", "run `concordat-configure care`"},
        {"`concordat doctor` names them", "`concordat doctor --instance care` names them"},
        {"`systemctl restart chrony`, `backups` and `concordat-x", /* nothing to change */
         "`systemctl restart chrony`, `backups` and `concordat-x"},
    };
    struct arena a;
    arena_init(&a, 1 << 16);
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_string_equal(instance_remedy(&a, CASES[i][0], ""), CASES[i][0]);
        assert_string_equal(instance_remedy(&a, CASES[i][0], "care"), CASES[i][1]);
        assert_string_equal(instance_remedy(&a, CASES[i][1], "care"), CASES[i][1]);
    }
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(remedies_name_the_instance)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
