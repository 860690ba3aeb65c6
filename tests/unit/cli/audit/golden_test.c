/* The export of the small ledger of the fixture is, byte for byte, that in tests/golden/export: a
 * format that changes is seen. What belongs to the program and not to the ledger (the page and its
 * two scripts), and empty files, are not kept there. `audit_golden_test DIR` writes a new one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/audit/export.h"
#include "fixture.h"

static const char *written; /* a directory, instead of a comparison */

static int run(const char *command, const char *dir, const char *more)
{
    char line[1024];
    snprintf(line, sizeof(line), "%s %s %s", command, dir, more);
    return system(line);
}

static void an_export_is_the_one_that_was_kept(void **state)
{
    struct fixture *f = *state;
    char temporary[] = "/tmp/concordat-golden-XXXXXX";
    struct sink sink;
    struct errtext why;
    const char *dir = written != NULL ? written : mkdtemp(temporary);
    assert_non_null(dir);
    const struct export_input in = fixture_export(f);
    sink_init(&sink, dir, false);
    assert_false(failed(export_run(&in, &sink, &why)));
    assert_int_equal(run("cd", dir,
                         "&& rm index.html page/verify.js page/view.js && find . -empty -delete"),
                     0);
    if (written == NULL) {
        assert_int_equal(run("diff -r --exclude check.py", dir, GOLDEN), 0);
        fixture_remove(dir);
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(an_export_is_the_one_that_was_kept, fixture_up,
                                        fixture_down),
    };
    written = argc > 1 ? argv[1] : NULL;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
