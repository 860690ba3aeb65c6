/* Usage errors, and the help that every command must have. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "cli/commands/commands.h"
#include "cli/common/dispatch.h"

static int call(const char *a, const char *b, const char *c, const char *d)
{
    char *argv[] = {(char *)"concordat", (char *)a, (char *)b, (char *)c, (char *)d, NULL};
    int argc = 1;
    while (argv[argc] != NULL) {
        argc++;
    }
    return command_main(&COMMAND_TABLE, argc, argv);
}

static void wrong_use_is_two(void **state)
{
    (void)state;
    assert_int_equal(call(NULL, NULL, NULL, NULL), EXIT_USAGE);
    assert_int_equal(call("nothing", NULL, NULL, NULL), EXIT_USAGE);
    assert_int_equal(call("contract", NULL, NULL, NULL), EXIT_USAGE);
    assert_int_equal(call("account", "show", NULL, NULL), EXIT_USAGE);
    assert_int_equal(call("account", "show", "x", "--colour"), EXIT_USAGE);
    assert_int_equal(call("account", "show", "x", "--node"), EXIT_USAGE);
    assert_int_equal(call("account", "show", "no-slash", NULL), EXIT_USAGE);
    assert_int_equal(call("status", "--json=1", NULL, NULL), EXIT_USAGE);
    assert_int_equal(call("status", "--profile", "/nowhere/p.json", NULL), 3);
    assert_int_equal(call("statement", "show", "a/b", "--limit=0"), EXIT_USAGE);
    assert_int_equal(call("request", "show", "a", "12"), EXIT_USAGE);
    assert_int_equal(call("contract", "check", "/nowhere/x.rules", NULL), EXIT_USAGE);
    assert_int_equal(call("version", NULL, NULL, NULL), EXIT_DONE);
    assert_int_equal(call("contract", "check", "--help", NULL), EXIT_DONE);
}

static void every_command_explains_itself(void **state)
{
    (void)state;
    for (size_t i = 0; COMMAND_TABLE.commands[i] != NULL; i++) {
        const struct command *c = COMMAND_TABLE.commands[i];
        if (COMMAND_TABLE.applications == NULL && !command_is_built(c)) {
            continue;
        }
        assert_non_null(c->run);
        assert_non_null(strstr(c->examples, c->name));
        assert_true(c->summary[0] >= 'A' && c->summary[0] <= 'Z');
        assert_true(c->arguments_max <= ARGUMENTS_MAX);
        for (const struct option *o = c->options; o->name != NULL; o++) {
            assert_true(o->help[0] != '\0');
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wrong_use_is_two),
        cmocka_unit_test(every_command_explains_itself),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
