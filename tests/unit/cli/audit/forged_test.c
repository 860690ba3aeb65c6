/* An exported directory of which one byte is another one: the audit must refuse it, with a reason.
 *
 *   every byte of every file: against a ledger that is right (what was compared last is named)
 *   bytes of the files that an audit computes the ledger from: the whole audit of the directory
 *
 * The second takes a state database each time, so the suite takes some. `audit_forged_test 1` takes
 * every byte (N: every N-th); `audit_forged_test 1 2` changes two bits of each in the first, one
 * after the other: over 100,000 changes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/mem.h"
#include "cli/audit/export.h"
#include "cli/audit/heads.h"
#include "cli/audit/replay.h"
#include "fixture.h"

enum { FILES_MAX = 1024, COMPARED_STRIDE = 97, AUDITED_STRIDE = 409 };

static size_t stride_asked; /* 0: those of the suite */
static size_t bits_asked = 1;

/* ---- the files of a directory ---- */

static struct {
    char *path[FILES_MAX];
    size_t size[FILES_MAX];
    size_t count;
} files; /* nftw has no argument for its caller */

static int on_file(const char *path, const struct stat *st, int kind, struct FTW *at)
{
    (void)at;
    if (kind == FTW_F && st->st_size > 0) {
        assert_true(files.count < FILES_MAX);
        files.path[files.count] = strdup(path);
        files.size[files.count++] = (size_t)st->st_size;
    }
    return 0;
}

static void files_list(const char *dir)
{
    files.count = 0;
    assert_int_equal(nftw(dir, on_file, 16, FTW_PHYS), 0);
    assert_true(files.count > 10);
}

static void files_free(void)
{
    for (size_t i = 0; i < files.count; i++) {
        free(files.path[i]);
    }
}

/* Changes one bit, another one for each turn; the same again puts it back. */
static void flip(const char *path, size_t at, size_t turn)
{
    uint8_t byte = 0;
    int fd = open(path, O_RDWR | O_CLOEXEC);
    assert_true(fd >= 0);
    assert_int_equal(pread(fd, &byte, 1, (off_t)at), 1);
    byte ^= (uint8_t)(1u << ((at + turn) % 8));
    assert_int_equal(pwrite(fd, &byte, 1, (off_t)at), 1);
    assert_int_equal(close(fd), 0);
}

static void overwrite(const char *path, size_t at, char with)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    assert_true(fd >= 0);
    assert_int_equal(pwrite(fd, &with, 1, (off_t)at), 1);
    assert_int_equal(close(fd), 0);
}

/* ---- the two ways to look ---- */

static err compare(struct export_input *in, const char *dir, struct sink *sink)
{
    struct errtext why;
    sink_init(sink, dir, true);
    return export_run(in, sink, &why);
}

/* What `concordat audit DIR` does; true: something is wrong, ret says what. */
static bool audit_refuses(const char *dir, char ret[ERR_TEXT_MAX])
{
    /* In memory, if there is such a place: hundreds of databases, each synced. */
    char memory[] = "/dev/shm/concordat-audit-XXXXXX";
    char disk[] = "/tmp/concordat-audit-XXXXXX";
    char *work = mkdtemp(memory) != NULL ? memory : mkdtemp(disk);
    struct source *source = NULL;
    struct replay *r = NULL;
    struct finding finding = {.kind = FINDING_NONE};
    struct errtext why = {{0}};
    struct heads heads = {0};
    struct buf genesis;
    struct buf signatures;
    assert_non_null(work);
    struct replay_options options = {.work = work};
    buf_init(&genesis, GENESIS_BYTES_MAX);
    buf_init(&signatures, GENESIS_BYTES_MAX);
    err e = source_directory(dir, &source, &why);
    e = failed(e) ? e : replay_open(&options, source, &r, &finding, &why);
    e = failed(e) || r == NULL ? e : replay_run(r, NULL, &finding, &why);
    if (!failed(e) && r != NULL && finding.kind == FINDING_NONE) {
        struct sink sink;
        e = source->genesis(source, &genesis, &signatures, &why);
        e = failed(e) ? e : heads_read(source, &heads, &why);
        assert_true(failed(e) || heads.count > 0);
        struct export_input in = {.ledger = replay_ledger(r),
                                  .genesis = buf_bytes(&genesis),
                                  .signatures = buf_bytes(&signatures),
                                  .heads = heads.notes,
                                  .head_count = heads.count};
        if (!failed(e)) {
            in.checkpoint = heads.notes[heads.count - 1];
            e = compare(&in, dir, &sink);
            finding = sink.finding;
        }
    }
    snprintf(ret, ERR_TEXT_MAX, "%s", failed(e) ? why.text : finding.text);
    replay_close(r);
    if (source != NULL) {
        source->close(source);
    }
    heads_done(&heads);
    buf_done(&genesis);
    buf_done(&signatures);
    fixture_remove(work);
    return failed(e) || finding.kind != FINDING_NONE;
}

/* ---- the tests ---- */

static void export_write(struct fixture *f, const char *dir, struct export_input *ret)
{
    struct sink sink;
    struct errtext why;
    *ret = fixture_export(f);
    sink_init(&sink, dir, false);
    assert_false(failed(export_run(ret, &sink, &why)));
}

/* Returns the number of changes, each of which was named. */
static size_t change_file(struct export_input *in, const char *dir, size_t file, size_t stride)
{
    struct sink sink;
    const char *path = files.path[file];
    size_t changes = 0;
    for (size_t at = file % stride % files.size[file]; at < files.size[file]; at += stride) {
        for (size_t turn = 0; turn < bits_asked; turn++, changes++) {
            flip(path, at, turn);
            assert_false(failed(compare(in, dir, &sink)));
            if (sink.finding.kind != FINDING_EXPORT ||
                strstr(sink.finding.text, path + strlen(dir) + 1) == NULL) {
                fail_msg("%s, byte %zu: '%s'", path, at, sink.finding.text);
            }
            flip(path, at, turn);
        }
    }
    return changes;
}

static void any_changed_byte_of_any_file_is_named(void **state)
{
    struct fixture *f = *state;
    char dir[] = "/tmp/concordat-forged-XXXXXX";
    struct export_input in;
    struct sink sink;
    size_t changes = 0;
    size_t stride = stride_asked > 0 ? stride_asked : COMPARED_STRIDE;
    assert_non_null(mkdtemp(dir));
    export_write(f, dir, &in);
    files_list(dir);
    for (size_t i = 0; i < files.count; i++) {
        changes += change_file(&in, dir, i, stride);
    }
    assert_false(failed(compare(&in, dir, &sink)));
    assert_string_equal(sink.finding.text, "");
    print_message("%zu changes of %zu files\n", changes, files.count);
    files_free();
    fixture_remove(dir);
}

/* Files that the audit believes until it has computed the ledger from them. */
static bool is_source(const char *name)
{
    static const char *const SOURCES[] = {"genesis", "checkpoint", "heads", "blocks/",
                                          "tile/entries/"};
    for (size_t i = 0; i < sizeof(SOURCES) / sizeof(*SOURCES); i++) {
        if (strncmp(name, SOURCES[i], strlen(SOURCES[i])) == 0) {
            return true;
        }
    }
    return false;
}

static void any_changed_byte_of_a_source_is_refused(void **state)
{
    struct fixture *f = *state;
    char dir[] = "/tmp/concordat-forged-XXXXXX";
    char why[ERR_TEXT_MAX];
    struct export_input in;
    size_t changes = 0;
    size_t stride = stride_asked > 0 ? stride_asked : AUDITED_STRIDE;
    assert_non_null(mkdtemp(dir));
    export_write(f, dir, &in);
    files_list(dir);
    assert_false(audit_refuses(dir, why));
    for (size_t i = 0; i < files.count; i++) {
        const char *name = files.path[i] + strlen(dir) + 1;
        for (size_t at = i; is_source(name) && at < files.size[i]; at += stride, changes++) {
            flip(files.path[i], at, 0);
            if (!audit_refuses(dir, why) || why[0] == '\0') {
                fail_msg("%s, byte %zu of %zu: taken", name, at, files.size[i]);
            }
            flip(files.path[i], at, 0);
        }
    }
    assert_true(changes > 10);
    assert_false(audit_refuses(dir, why));
    print_message("%zu changes\n", changes);
    files_free();
    fixture_remove(dir);
}

/* A signature of a key that nobody knows says nothing; but an honest head has none, so it was
 * changed, in the name of its key for instance. */
static void a_renamed_key_of_a_head_is_refused(void **state)
{
    struct fixture *f = *state;
    char dir[] = "/tmp/concordat-forged-XXXXXX";
    char path[sizeof dir + sizeof "/heads"];
    char why[ERR_TEXT_MAX];
    struct export_input in;
    assert_non_null(mkdtemp(dir));
    export_write(f, dir, &in);
    snprintf(path, sizeof path, "%s/heads", dir);
    static const char DASH[] = "\xe2\x80\x94 "; /* begins a signature line */
    struct bytes note = f->kept.heads[0];
    const uint8_t *line = memmem(note.data, note.size, DASH, strlen(DASH));
    assert_non_null(line);
    overwrite(path, 4 + (size_t)(line - note.data) + strlen(DASH), 'x'); /* the length is first */
    assert_true(audit_refuses(dir, why));
    assert_non_null(strstr(why, "the policy does not name"));
    fixture_remove(dir);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(any_changed_byte_of_any_file_is_named, fixture_up,
                                        fixture_down),
        cmocka_unit_test_setup_teardown(any_changed_byte_of_a_source_is_refused, fixture_up,
                                        fixture_down),
        cmocka_unit_test_setup_teardown(a_renamed_key_of_a_head_is_refused, fixture_up,
                                        fixture_down),
    };
    stride_asked = argc > 1 ? strtoul(argv[1], NULL, 10) : 0;
    bits_asked = argc > 2 ? strtoul(argv[2], NULL, 10) : 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
