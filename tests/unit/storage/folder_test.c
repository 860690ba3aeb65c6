/* A contract's folder: write-once documents, the lock, and a confined job's staged changes. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "storage/dir.h"
#include "storage/folder_archive.h"
#include "storage/folder_group.h"

static char root[PATH_MAX];
static struct errtext why;

static int enter_new_root(void **state)
{
    const char *temporary = getenv("TMPDIR");
    snprintf(root, sizeof root, "%s/folder-XXXXXX", temporary != NULL ? temporary : "/tmp");
    return mkdtemp(root) == NULL ? -1 : chdir(root);
}

static int remove_root(void **state)
{
    return failed(dir_remove(root, &why)) ? -1 : 0;
}

static err put(struct folder *f, const char *name, const char *content)
{
    TRY(folder_lock(f, &why));
    return folder_put(f, name, bytes_text(content), &why);
}

static void expect_file(const struct folder *f, const char *name, const char *expected)
{
    char path[PATH_MAX];
    char content[64] = "";
    struct stat facts;
    assert_true(folder_find(f, name, path));
    const int fd = open(path, O_RDONLY);
    assert_int_equal(read(fd, content, sizeof content - 1), strlen(expected));
    assert_string_equal(content, expected);
    assert_int_equal(fstat(fd, &facts), 0);
    assert_int_equal(facts.st_mode & 0777, 0600);
    close(fd);
}

static bool is_locked(const char *path)
{
    const int fd = open(path, O_RDONLY);
    const bool locked = flock(fd, LOCK_EX | LOCK_NB) != 0;
    close(fd);
    return locked;
}

static void lists_are_replaced_but_documents_are_not(void **state)
{
    struct folder f = {.path = "directory/sun"};
    assert_false(failed(put(&f, "office.csv", "old")));
    assert_false(failed(put(&f, "office.csv", "new")));
    assert_false(failed(put(&f, "issued/1/a.pdf", "first")));
    assert_true(err_is(put(&f, "issued/1/a.pdf", "second"), ERR_EXISTS));
    assert_true(is_locked(f.path));
    folder_close(&f);
    assert_false(is_locked(f.path));
    expect_file(&f, "office.csv", "new");
    expect_file(&f, "issued/1/a.pdf", "first");
    assert_int_not_equal(access("directory/sun/.tmp", F_OK), 0);
}

static void names_stay_inside(void **state)
{
    static const char *const BAD[] = {"", "/a", "../a", "a/../../b", "a//b", "a/", ".tmp", "a\nb"};
    struct folder f = {.path = "sun"};
    char path[PATH_MAX];
    for (size_t i = 0; i < sizeof BAD / sizeof *BAD; i++) {
        assert_true(err_is(put(&f, BAD[i], "x"), ERR_INVALID));
        assert_false(folder_find(&f, BAD[i], path));
    }
    folder_close(&f);
}

static void a_reading_job_cannot_write(void **state)
{
    struct folder f = {.path = "sun", .in_job = true};
    assert_true(err_is(put(&f, "office.csv", "x"), ERR_DENIED));
    assert_int_not_equal(access("sun", F_OK), 0);
}

static void staged_changes_wait_for_the_commit(void **state)
{
    struct folder stored = {.path = "sun"};
    struct folder job = {.path = "sun", .staging = "staged", .in_job = true};
    assert_false(failed(put(&stored, "office.csv", "old")));
    assert_false(failed(put(&stored, "issued/1", "first")));
    folder_close(&stored);
    assert_int_equal(dup2(open("sun", O_RDONLY), FOLDER_JOB_FD), FOLDER_JOB_FD);

    assert_true(err_is(put(&job, "issued/1", "again"), ERR_EXISTS));
    assert_false(folder_has_staged("staged"));
    assert_false(failed(put(&job, "office.csv", "new")));
    assert_false(failed(put(&job, "issued/2/a.pdf", "second")));
    expect_file(&job, "office.csv", "new");
    folder_close(&job);
    assert_true(is_locked("sun"));

    stored = (struct folder){.path = "sun", .locked = true, .lock = FOLDER_JOB_FD};
    assert_true(err_is(folder_commit(&stored, "staged", FOLDER_ARCHIVE, &why), ERR_DENIED));
    expect_file(&stored, "office.csv", "old");
    assert_false(failed(folder_commit(&stored, "staged", "", &why)));
    expect_file(&stored, "office.csv", "new");
    expect_file(&stored, "issued/2/a.pdf", "second");
    folder_close(&stored);
}

static bool count_file(void *count, const char *name)
{
    ++*(size_t *)count;
    return true;
}

static size_t archived_count(const struct folder *f)
{
    size_t count = 0;
    assert_false(failed(folder_archive_walk(f, &count, &why, count_file)));
    return count;
}

/* The FNV-1a hashes of "a", "foo" and "foobar" are e40c292c, a9f37ed7 and bf9cf968. */
static void documents_go_into_subfolders_and_earlier_ones_are_found(void **state)
{
    struct folder f = {.path = "sun"};
    assert_false(failed(put(&f, "issued/a", "first")));
    assert_false(failed(put(&f, "issued/foo", "second")));
    assert_int_equal(access("sun/issued/2c/a", F_OK), 0);
    expect_file(&f, "issued/a", "first");
    assert_true(err_is(put(&f, "issued/a", "again"), ERR_EXISTS));

    assert_int_equal(rename("sun/issued/d7/foo", "sun/issued/foo"), 0); /* as 0.6 wrote it */
    expect_file(&f, "issued/foo", "second");
    assert_true(err_is(put(&f, "issued/foo", "again"), ERR_EXISTS));
    assert_false(failed(put(&f, "issued/foobar", "third")));
    assert_int_equal(access("sun/issued/68/foobar", F_OK), 0);
    assert_int_equal(archived_count(&f), 3);
    folder_close(&f);
}

static void a_second_copy_replaces_nothing_and_is_removed_too(void **state)
{
    struct folder f = {.path = "sun"};
    assert_false(failed(put(&f, "issued/a", "original")));
    assert_false(failed(put(&f, "copy", "by an older release")));
    assert_int_equal(rename("sun/copy", "sun/issued/a"), 0);
    expect_file(&f, "issued/a", "original");
    assert_false(failed(folder_remove(&f, "issued/a", &why)));
    assert_int_equal(archived_count(&f), 0);
    folder_close(&f);
}

static void a_group_appears_at_its_commit(void **state)
{
    struct folder f = {.path = "sun"};
    struct folder_group g = {0};
    char path[PATH_MAX];
    assert_false(failed(put(&f, "issued/a", "earlier")));
    assert_true(err_is(folder_group_put(&f, &g, "issued/a", bytes_text("x"), &why), ERR_EXISTS));
    assert_false(failed(folder_group_put(&f, &g, "issued/b", bytes_text("first"), &why)));
    assert_true(err_is(folder_group_put(&f, &g, "issued/b", bytes_text("x"), &why), ERR_EXISTS));
    assert_false(failed(folder_group_put(&f, &g, "issued/1/c", bytes_text("second"), &why)));
    assert_false(folder_find(&f, "issued/b", path));
    assert_false(failed(folder_group_commit(&g, &why)));
    expect_file(&f, "issued/a", "earlier");
    expect_file(&f, "issued/b", "first");
    expect_file(&f, "issued/1/c", "second");
    assert_false(failed(folder_group_put(&f, &g, "issued/d", bytes_text("dropped"), &why)));
    folder_group_discard(&g);
    assert_false(failed(folder_group_commit(&g, &why)));
    assert_false(folder_find(&f, "issued/d", path));
    folder_close(&f);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, enter_new_root, remove_root)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(lists_are_replaced_but_documents_are_not),
        TEST(names_stay_inside),
        TEST(a_group_appears_at_its_commit),
        TEST(a_reading_job_cannot_write),
        TEST(staged_changes_wait_for_the_commit),
        TEST(documents_go_into_subfolders_and_earlier_ones_are_found),
        TEST(a_second_copy_replaces_nothing_and_is_removed_too),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
