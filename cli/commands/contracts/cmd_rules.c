/* concordat rules test, run, and contract test: contract texts without a ledger. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/optional_variants.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"

enum { LINE_BYTES_MAX = 16 << 20, OUT_BYTES_MAX = 64 << 20 };

static const struct option OPTIONS[] = {
    FILE_REGISTRY_OPTION, LEDGER_REGISTRY_OPTION, LANGUAGE_LEVEL_OPTION, {NULL, NULL, NULL, false}};

/* ---- test ---- */

struct test_job {
    const struct given *given;
    struct test_files files;
    bool one_file;
    const char *with; /* the optional contracts of the variant under test, or NULL */
};

static void print_passed(const void *ctx, const struct rules_test_result *r)
{
    const struct test_job *job = ctx;
    if (job->given->json || !isatty(STDOUT_FILENO)) { /* scripts have always got JSON */
        show_json_line(json_pack("{s:o,s:i,s:s*}", "test", show_text(r->name), "checks",
                                 (int)r->checks, "with", job->with));
    } else {
        show_plain_output();
        printf("ok  %.*s (%d check%s%s%s)\n", (int)r->name.size, (const char *)r->name.data,
               (int)r->checks, r->checks == 1 ? "" : "s", job->with == NULL ? "" : ", with ",
               job->with == NULL ? "" : job->with);
    }
}

static int run_job(const struct test_job *job, const struct law_file *contract)
{
    const bool passed = (job->one_file || law_own_tests_run(contract, job, print_passed)) &&
                        test_files_run(&job->files, contract->program, job, print_passed);
    return passed ? EXIT_DONE : EXIT_REFUSED;
}

static int test_variant(void *ctx, const struct variant *v)
{
    struct test_job job = *(const struct test_job *)ctx;
    job.files = variant_test_files(v, &job.files);
    job.with = v->contracts;
    return run_job(&job, &v->file);
}

static int test_contract(const struct given *g, struct arena *a)
{
    const char *path = g->arguments[0];
    const char *contract = path;
    const bool one_file = test_file_named(path);
    struct test_files files;
    struct errtext why;
    struct law_file t;
    err e =
        one_file ? test_file_read(path, a, &files, &why) : test_folder_read(path, a, &files, &why);
    e = failed(e) || !one_file ? e : test_file_contract(path, a, &contract, &why);
    const int code = failed(e) ? source_complain(e, &why) : law_file_open_path(g, contract, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    generated_warn(law_file_loaded(&t), SOURCE_CONTRACT);
    test_files_note_if_none(&files, t.program, path);
    struct test_job job = {.given = g, .files = files, .one_file = one_file};
    variants_warn_of_labels(&t, &files);
    const int plain = run_job(&job, &t);
    return law_file_close(&t, plain == EXIT_DONE ? variants_visit(&t, &job, test_variant) : plain);
}

static int run_test(const struct given *g)
{
    struct arena a;
    if (policy_file_named(g->arguments[0])) {
        return policy_file_run(g, POLICY_FILE_TEST);
    }
    arena_init(&a, TEST_FOLDER_ARENA_MAX);
    const int code = test_contract(g, &a);
    arena_done(&a);
    return code;
}

/* ---- run ---- */

static int run_line(struct rules_run *run, const char *path, size_t number, struct bytes line,
                    struct buf *out)
{
    struct errtext why;
    buf_clear(out);
    err e = rules_run_line(run, line, out, &why);
    if (out->size > 0) { /* a `given` prints nothing */
        fwrite(out->data, 1, out->size, stdout);
    }
    if (failed(e)) {
        fflush(stdout);
        fprintf(stderr, "%s:%zu: %s\n", path, number, why.text);
        return EXIT_USAGE;
    }
    return EXIT_DONE;
}

static int run_events(const struct rules_program *program, const char *path)
{
    FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "rb");
    char *line = NULL;
    size_t room = 0;
    size_t number = 0;
    ssize_t size;
    int code = EXIT_DONE;
    struct buf out;
    if (f == NULL) {
        return complain(EXIT_USAGE, "%s: %s", path, strerror(errno));
    }
    struct rules_run *run = rules_run_new(program);
    buf_init(&out, OUT_BYTES_MAX);
    while (code == EXIT_DONE && (size = getline(&line, &room, f)) > 0) {
        number++;
        size -= line[size - 1] == '\n';
        code = size > LINE_BYTES_MAX
                   ? complain(EXIT_USAGE, "%s:%zu: a line of over %d bytes", path, number,
                              LINE_BYTES_MAX)
                   : run_line(run, path, number, bytes_of(line, (size_t)size), &out);
        if (f == stdin) { /* the sender may wait for these results */
            fflush(stdout);
        }
    }
    if (ferror(f)) {
        code = complain(EXIT_USAGE, "%s: cannot be read", path);
    }
    free(line);
    if (f != stdin) {
        fclose(f);
    }
    buf_done(&out);
    rules_run_free(run);
    return code;
}

static int run_run(const struct given *g)
{
    struct law_file t;
    int code = law_file_open(g, &t);
    return code != EXIT_DONE ? code : law_file_close(&t, run_events(t.program, g->arguments[1]));
}

const struct command RULES_RUN = {
    "contract run",
    "FILE EVENTS",
    2,
    2,
    "Run events through a contract from an empty state\n\n"
    "EVENTS is a file of JSON lines, or - for standard input. Prints each event's\n"
    "outcome, effects, trace and digest: the bytes that nodes agree on.",
    OPTIONS,
    "  concordat contract run contracts/community.rules events.jsonl\n",
    run_run};

const struct command CONTRACT_TEST = {
    "contract test",
    "FILE",
    1,
    1,
    "Run the tests of a contract or read policy\n\n"
    "For NAME.rules, runs the tests in that file and then the files NAME.tests/*.test\n"
    "in name order. For one test file, runs only that. Stops at the first failure.\n"
    "If the contract has optional lines, the tests then run with those of each label,\n"
    "and with all of them.",
    OPTIONS,
    "  concordat contract test contracts/community.rules\n"
    "  concordat contract test contracts/community.tests/bank.test\n",
    run_test};
