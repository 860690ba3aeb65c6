#include "cli/common/test_folder.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/contract_paths.h"
#include "cli/common/law.h"
#include "cli/common/source_map.h"
#include "crypto/keyfile.h"
#include "rules/tools/test_file.h"

const char *test_folder_find(const char *contract_path, struct arena *a)
{
    return contract_companion(contract_path, ".tests", a);
}

bool looks_like_contract(struct bytes text)
{
    return bytes_has_prefix(text, bytes_text("rules ")) ||
           (text.size > 0 && memmem(text.data, text.size, "\nrules ", 7) != NULL);
}

/* Any file may be a contract, also one with this extension. */
bool test_file_named(const char *path)
{
    SCOPED(buf) text = buf_empty(4 * CONTRACT_BYTES_MAX);
    struct errtext why;
    const bool named =
        path_has_extension(path, ".test") &&
        (failed(keyfile_read_public(path, &text, &why)) || !looks_like_contract(buf_bytes(&text)));
    return named;
}

static err read_file(const char *path, struct arena *a, struct test_files *files,
                     struct errtext *reterr)
{
    TRY(source_load(path, SOURCE_TESTS, a, &files->texts[files->count], reterr));
    files->paths[files->count++] = path;
    return err_ok();
}

static struct test_files room_for(size_t count, struct arena *a)
{
    return (struct test_files){.paths = arena_new(a, count + 1, sizeof(const char *)),
                               .texts = arena_new(a, count + 1, sizeof(struct bytes))};
}

err test_file_read(const char *path, struct arena *a, struct test_files *ret,
                   struct errtext *reterr)
{
    *ret = room_for(1, a);
    return read_file(path, a, ret, reterr);
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

/* Not alphasort, whose order depends on the locale. */
static int by_name(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

static void warn_if_hiding(const char *contract_path, const char *folder, struct arena *a)
{
    const char *above = contract_expansion_path(contract_path, a);
    const char *other = above == NULL ? NULL : test_folder_find(above, a);
    if (other != NULL && strcmp(other, folder) != 0) {
        report_warning("%s is not run, because %s exists; keep one of them", other, folder);
    }
}

err test_folder_read(const char *contract_path, struct arena *a, struct test_files *ret,
                     struct errtext *reterr)
{
    const char *folder = test_folder_find(contract_path, a);
    struct dirent **entries = NULL;
    const int count = folder == NULL ? 0 : scandir(folder, &entries, is_visible, by_name);
    if (count < 0) {
        return err_fail(reterr, ERR_IO, "%s: %s", folder, strerror(errno));
    }
    if (folder != NULL) {
        warn_if_hiding(contract_path, folder, a);
    }
    err e = err_ok();
    *ret = room_for((size_t)count, a);
    for (int i = 0; i < count; i++) {
        const char *path = arena_printf(a, "%s/%s", folder, entries[i]->d_name);
        if (path_has_extension(path, ".test")) {
            e = failed(e) ? e : read_file(path, a, ret, reterr);
        } else if (path_has_extension(path, ".rules") || path_has_extension(path, ".tests")) {
            report_warning("%s is not run; a test file's name ends in .test", path);
        }
        free(entries[i]);
    }
    free(entries);
    return e;
}

struct bytes test_folder_example(const struct test_files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        if (strcmp(strrchr(files->paths[i], '/'), "/example.test") == 0) {
            return files->texts[i];
        }
    }
    return files->count > 0 ? files->texts[0] : bytes_of(NULL, 0);
}

err test_file_contract(const char *path, struct arena *a, const char **ret, struct errtext *reterr)
{
    char real[PATH_MAX];
    const char *slash = strrchr(path, '/');
    const char *folder = slash == NULL ? "." : arena_printf(a, "%.*s", (int)(slash - path), path);
    if (!path_has_extension(folder, ".tests") && realpath(folder, real) != NULL) {
        folder = real;
    }
    if (!path_has_extension(folder, ".tests")) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: a test file belongs in the folder NAME.tests, beside NAME.rules",
                        path);
    }
    *ret = companion_contract(folder, a);
    return access(*ret, F_OK) == 0
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "%s needs its contract in %s", path, *ret);
}

static bool run_file(const char *path, struct bytes text, const struct rules_program *contract,
                     const void *ctx, test_passed *on_passed)
{
    struct rules_program *file = NULL;
    struct rules_diag diag;
    if (failed(rules_test_file_compile(contract, text, &file, &diag))) {
        source_report_diag((struct source_file){path, text}, SOURCE_TESTS, &diag);
        return false;
    }
    struct rules_test_result r = {.passed = true};
    int64_t steps = RULES_TESTS_STEPS_MAX;
    const size_t count = rules_program_facts(file)->test_count;
    for (size_t i = 0; r.passed && i < count; i++) {
        rules_test_run(file, i, &steps, &r);
        if (!r.passed) {
            source_report_test((struct source_file){path, text}, SOURCE_TESTS, &r);
        } else if (on_passed != NULL) {
            on_passed(ctx, &r);
        }
    }
    rules_program_free(file);
    return r.passed;
}

void test_files_note_if_none(const struct test_files *files, const struct rules_program *contract,
                             const char *path)
{
    if (files->count == 0 && rules_program_facts(contract)->test_count == 0) {
        report_note("%s has no tests; those of NAME.rules are in it or in NAME.tests/*.test. "
                    "If it is a copy of a delivered contract, copy that folder too",
                    path);
    }
}

bool test_files_run(const struct test_files *files, const struct rules_program *contract,
                    const void *ctx, test_passed *on_passed)
{
    bool passed = true;
    for (size_t i = 0; passed && i < files->count; i++) {
        passed = run_file(files->paths[i], files->texts[i], contract, ctx, on_passed);
    }
    return passed;
}

bool test_folder_passes(const char *contract_path, const struct rules_program *contract)
{
    SCOPED(arena) a = arena_empty(TEST_FOLDER_ARENA_MAX);
    struct errtext why;
    struct test_files files;
    const err e = test_folder_read(contract_path, &a, &files, &why);
    if (failed(e)) {
        source_complain(e, &why);
    }
    const bool passed = !failed(e) && test_files_run(&files, contract, NULL, NULL);
    return passed;
}
