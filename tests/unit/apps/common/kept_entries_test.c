/* Retention and versions of the file of kept bank entries. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "apps/common/directory/expired_bank_notes.h"
#include "apps/common/directory/kept_entries.h"
#include "storage/dir.h"

#define ENTRY(day) "{\"day\":\"" day "\",\"payments\":[{\"cents\":1}]}"
#define STATEMENT(entries) "{\"entries\":[" entries "]}"

static struct folder folder;
static struct errtext why;

static int begin(void **state)
{
    snprintf(folder.path, sizeof folder.path, "/tmp/concordat-kept-XXXXXX");
    return mkdtemp(folder.path) == NULL || failed(folder_lock(&folder, &why));
}

static int finish(void **state)
{
    folder_close(&folder);
    return failed(dir_remove(folder.path, &why));
}

static void put(const char *text)
{
    assert_false(failed(folder_put(&folder, KEPT_ENTRIES_FILE, bytes_text(text), &why)));
}

static err prune(const char *floor)
{
    struct session session = {0};
    struct law law = {.session = &session};
    struct expired_entries expired = {.law = &law, .folder = &folder};
    assert_true(rules_day_parse(bytes_text(floor), &expired.floor));
    err e = expired_entries_find(&expired);
    e = failed(e) ? e : expired_entries_delete(&expired);
    expired_entries_done(&expired);
    return e;
}

static void pruning_keeps_what_is_not_before_the_floor(void **state)
{
    json_t *file = NULL;
    put("{\"version\":1,\"decisions\":[{\"day\":\"2019-12-31\"},{\"day\":\"2020-01-01\"}],"
        "\"statements\":[" STATEMENT(ENTRY("2018-05-01")) "," STATEMENT(
            ENTRY("2020-03-01") "," ENTRY("2019-12-31") "," ENTRY("2020-01-01")) "]}");
    assert_false(failed(prune("2020-01-01")));
    assert_false(failed(kept_entries_load(&folder, &file, &why)));
    assert_string_equal(kept_entries_oldest(file), "2020-01-01");
    assert_int_equal(json_array_size(json_object_get(file, "statements")), 1);
    assert_int_equal(json_array_size(json_object_get(file, "decisions")), 1);
    json_decref(file);
}

static void a_later_version_is_not_overwritten(void **state)
{
    put("{\"version\":2,\"decisions\":[{\"day\":\"2019-12-31\"}],\"statements\":[]}");
    assert_true(err_is(prune("2020-01-01"), ERR_CORRUPT));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pruning_keeps_what_is_not_before_the_floor),
        cmocka_unit_test(a_later_version_is_not_overwritten),
    };
    return cmocka_run_group_tests(tests, begin, finish);
}
