/* concordat rules fmt, mutate, explain: what an author and a reader of a contract need beside its
 * compiler. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "cli/authoring/normalize.h"
#include "cli/common/contract_paths.h"
#include "cli/common/findings_report.h"
#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/optional_variants.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "cli/common/source_print.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/explain/explain.h"
#include "rules/model/compile.h"
#include "rules/modules/notice.h"
#include "rules/modules/read.h"
#include "rules/tools/format.h"
#include "rules/tools/mutate.h"

/* ---- fmt ---- */

static const struct option FMT_OPTIONS[] = {
    {"write", NULL, "rewrite the file instead of printing the result", false},
    {"check", NULL, "print nothing; exit with 1 if the file would change", false},
    FILE_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

/* The file itself, also behind a link, and as readable as it was; not one that is protected. */
static int replace_text(const char *path, struct bytes text)
{
    char real[PATH_MAX];
    struct stat was;
    struct errtext why;
    if (realpath(path, real) == NULL || stat(real, &was) != 0 || access(real, W_OK) != 0 ||
        (was.st_mode & (S_IWUSR | S_IWGRP | S_IWOTH)) == 0) {
        return complain(EXIT_USAGE, "%s is not changed: %s", path,
                        errno == 0 ? "it is read-only" : strerror(errno));
    }
    err e = keyfile_write_public(real, text, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    return chmod(real, was.st_mode & 07777) == 0
               ? EXIT_DONE
               : complain(EXIT_USAGE, "%s: its mode is lost: %s", path, strerror(errno));
}

static int fmt_finish(const struct given *g, struct bytes before, struct bytes after)
{
    const char *path = g->arguments[0];
    errno = 0;
    bool same = bytes_equal(before, after);
    if (given_has(g, "check")) {
        return same ? EXIT_DONE
                    : complain(EXIT_REFUSED,
                               "%s: not in the common layout; write it with "
                               "'concordat contract fmt --write'",
                               path);
    }
    if (!given_has(g, "write")) {
        return fwrite(after.data, 1, after.size, stdout) == after.size
                   ? EXIT_DONE
                   : complain(EXIT_USAGE, "cannot write: %s", strerror(errno));
    }
    return same ? EXIT_DONE : replace_text(path, after);
}

static void report_normalized(const struct given *g, json_t *normalized, bool written)
{
    if (g->json && (given_has(g, "write") || given_has(g, "check"))) {
        show_json_line(
            json_pack("{s:o*,s:O}", "file",
                      g->argument_count > 1 ? show_text(bytes_text(g->arguments[0])) : NULL,
                      written ? "mended" : "to_mend", normalized));
    } else {
        mending_print(normalized, g->arguments[0], written ? "mended" : "to mend");
    }
}

/* Whether the file is compiled only with others, so that the formatter has no program for it. */
static bool is_part(const char *path, struct bytes text)
{
    return policy_file_named(path) || path_has_extension(path, ".exact") || test_file_named(path) ||
           read_is_module(text) || read_needs_expansion(text);
}

/* Another layout would make it look edited. A copy that was edited is its owner's own text. */
static int fmt_generated(const struct given *g, struct bytes file, const struct notice *notice)
{
    if (!given_has(g, "check")) {
        struct arena a;
        arena_init(&a, EXPAND_ARENA_MAX);
        report_note("%s is generated and stays as it is; format its source %s", g->arguments[0],
                    generated_source_name(g->arguments[0], notice, &a));
        arena_done(&a);
    }
    return fmt_finish(g, file, file);
}

/* The mended text is written even if a mistake stays, or `check` would go on naming the first. */
static int fmt_text(const struct given *g, struct law_file *t, struct bytes file, struct bytes text,
                    json_t *normalized)
{
    const bool write = given_has(g, "write") && !given_has(g, "check");
    const struct source_file source = {g->arguments[0], text};
    struct rules_diag diag;
    struct errtext why;
    struct buf out;
    struct notice notice;
    const bool compiles =
        t->program != NULL || !failed(rules_compile(&t->env, text, &t->program, &diag));
    if (!compiles && !is_part(source.path, text)) {
        /* Any file may have a tab; only a contract is changed before it compiles. */
        const bool keep = write && json_array_size(normalized) > 0 && looks_like_contract(text);
        errno = 0;
        const int code = keep ? replace_text(g->arguments[0], text) : EXIT_DONE;
        report_normalized(g, normalized, keep && code == EXIT_DONE);
        rules_program_free(law_text_compile(&t->env, text, g->arguments[0]));
        return code == EXIT_DONE ? EXIT_REFUSED : code;
    }
    if (notice_read(file, sha256, &notice) && !notice.is_edited) {
        return fmt_generated(g, file, &notice);
    }
    buf_init(&out, 2 * CONTRACT_BYTES_MAX);
    const err e =
        compiles ? rules_format(t->program, &out, &why) : rules_format_text(text, &out, &diag);
    int code = EXIT_REFUSED;
    if (!failed(e)) {
        code = fmt_finish(g, file, buf_bytes(&out));
    } else if (compiles) {
        code = complain_err(e, &why);
    } else {
        source_print_error(
            (struct source_place){.file = &source, .line = diag.line, .column = diag.column},
            diag.message);
    }
    if (json_array_size(normalized) > 0) {
        report_normalized(g, normalized, !given_has(g, "check") && code == EXIT_DONE);
    }
    buf_done(&out);
    return code;
}

/* Formats the first argument. */
static int fmt_file(const struct given *g)
{
    struct law_file t;
    struct errtext why;
    struct rules_diag diag;
    struct buf file;
    struct buf text;
    int code = law_file_begin(g, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init(&file, 3 * CONTRACT_BYTES_MAX); /* UTF-16 with the line ends of Windows */
    buf_init(&text, 16 * CONTRACT_BYTES_MAX);
    const err e = keyfile_read_public(g->arguments[0], &file, &why);
    if (failed(e)) {
        code = complain_err(e, &why);
    } else { /* what compiles has nothing to mend */
        const bool whole = !failed(rules_compile(&t.env, buf_bytes(&file), &t.program, &diag));
        struct findings findings = {0};
        json_t *normalized =
            whole ? json_array() : mending_run(buf_bytes(&file), g->arguments[0], &findings, &text);
        code = findings_report(&findings)
                   ? fmt_text(g, &t, buf_bytes(&file), buf_bytes(&text), normalized)
                   : EXIT_REFUSED;
        json_decref(normalized);
    }
    buf_done(&file);
    buf_done(&text);
    return law_file_close(&t, code);
}

static int run_fmt(const struct given *g)
{
    if (g->argument_count > 1 && !given_has(g, "write") && !given_has(g, "check")) {
        return complain(EXIT_USAGE, "several files need --write or --check");
    }
    int worst = EXIT_DONE;
    for (size_t i = 0; i < g->argument_count; i++) {
        struct given one = *g;
        one.arguments[0] = g->arguments[i];
        const int code = fmt_file(&one);
        worst = code > worst ? code : worst;
    }
    return worst;
}

const struct command RULES_FMT = {
    "contract fmt",
    "FILE...",
    1,
    ARGUMENTS_MAX,
    "Format a contract without changing its code hash\n\n"
    "Keeps line breaks and comments, and makes indentation, spacing and alignment\n"
    "uniform. Also normalizes, and reports, what editors introduce: the encoding,\n"
    "line endings, tabs, non-breaking spaces, typographic quotes and dashes, the euro\n"
    "sign, ; and #. FILE may also be a module, a read policy or a test file.",
    FMT_OPTIONS,
    "  concordat contract fmt contracts/community.rules\n"
    "  concordat contract fmt --write contracts/community.rules\n"
    "  concordat contract fmt --write contracts/community.tests/*.test\n"
    "  concordat contract fmt --check contracts/community.rules || echo 'not formatted'\n",
    run_fmt};

/* ---- mutate ---- */

static const struct option MUTATE_OPTIONS[] = {
    {"least", "PERCENT", "exit with 1 if the tests detect less than this; default: 0", false},
    FILE_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

static const char *fate_name(enum rules_fate fate)
{
    switch (fate) {
    case RULES_KILLED:
        return "killed";
    case RULES_SURVIVED:
        return "survived";
    case RULES_GUARDED:
        return "guarded";
    }
    return "";
}

struct mutant_printer {
    bool json;
    struct source_map map;
};

static void print_mutant_json(struct source_map *map, struct source_place place,
                              const struct rules_mutant *m)
{
    json_t *line = json_pack("{s:i,s:i,s:o,s:s,s:o,s:o,s:s}", "line", (int)place.line, "column",
                             (int)place.column, "clause", show_text(m->clause), "change",
                             rules_change_name(m->change), "was", show_text(m->was), "now",
                             show_text(m->now), "fate", fate_name(m->fate));
    if (m->fate == RULES_KILLED) {
        json_object_set_new(line, "test", show_text(m->test));
    }
    if (map->is_expanded) {
        json_t *via = json_array();
        for (const struct source_place *p = place.via; p != NULL; p = p->via) {
            json_array_append_new(via, json_string(source_via(p, &map->arena)));
        }
        json_object_set_new(line, "file", show_text(bytes_text(place.file->path)));
        json_object_set_new(line, "via", via);
    }
    show_json_line(line);
}

static void print_mutant(void *to, const struct rules_mutant *m)
{
    struct mutant_printer *printer = to;
    const struct source_place place = source_map_locate(&printer->map, m->line, m->column);
    if (printer->json) {
        print_mutant_json(&printer->map, place, m);
    } else if (m->fate == RULES_SURVIVED) {
        printf("%s:%u:%u: no test depends on this %s: '%.*s' could be '%.*s'\n", place.file->path,
               place.line, place.column, rules_change_name(m->change), (int)m->was.size,
               (const char *)m->was.data, (int)m->now.size, (const char *)m->now.data);
        if (printer->map.is_expanded) {
            source_print_line(place, stdout);
        }
    }
}

static struct rules_origin origin_of(void *to, uint32_t line, uint32_t column)
{
    struct mutant_printer *printer = to;
    const struct source_place place = source_map_locate(&printer->map, line, column);
    const char *code = source_line(place, &printer->map.arena);
    const size_t indent = strspn(code, " ");
    const bool is_keep = place.column == indent + 1 && strncmp(code + indent, "keep ", 5) == 0;
    return (struct rules_origin){place.file, place.line, place.column,
                                 printer->map.is_expanded && is_keep};
}

struct mutation_job {
    const struct given *given;
    struct test_files files;
    struct bytes plain; /* for a variant: the text in which its optional lines are comments */
    struct rules_mutation *totals;
};

static int mutate_text(const struct mutation_job *job, const struct law_file *t)
{
    struct errtext why;
    struct rules_mutation m = {0};
    struct mutant_printer printer = {.json = job->given->json};
    /* rules_mutate also runs the tests first, but cannot cite the author's files. */
    const struct source_file loaded = law_file_loaded(t);
    if ((source_is_expanded(loaded, SOURCE_CONTRACT) && !law_own_tests_run(t, NULL, NULL)) ||
        !test_files_run(&job->files, t->program, NULL, NULL)) {
        return EXIT_REFUSED;
    }
    const struct rules_mutation_input input = {.program = t->program,
                                               .test_files = job->files.texts,
                                               .test_file_count = job->files.count,
                                               .origin_of = origin_of,
                                               .commented = job->plain};
    source_map_open(&printer.map, loaded, SOURCE_CONTRACT);
    const err e = rules_mutate(&input, &printer, print_mutant, &m, &why);
    source_map_close(&printer.map);
    job->totals->killed += m.killed;
    job->totals->survived += m.survived;
    job->totals->guarded += m.guarded;
    return failed(e) ? complain(EXIT_REFUSED, "%s: %s", t->path, why.text) : EXIT_DONE;
}

/* Each optional line is changed once: where its part is the only one. */
static int mutate_variant(void *ctx, const struct variant *v)
{
    struct mutation_job job = *(const struct mutation_job *)ctx;
    job.files = variant_test_files(v, &job.files);
    return v->is_single ? mutate_text(&job, &v->file) : EXIT_DONE;
}

static int mutate(const struct given *g, const struct law_file *t, struct arena *a,
                  struct rules_mutation *ret)
{
    struct errtext why;
    struct mutation_job job = {.given = g, .totals = ret};
    const err e = test_folder_read(t->path, a, &job.files, &why);
    if (failed(e)) {
        return source_complain(e, &why);
    }
    test_files_note_if_none(&job.files, t->program, t->path);
    const int code = mutate_text(&job, t);
    job.plain = law_file_loaded(t).text;
    return code == EXIT_DONE ? variants_visit(t, &job, mutate_variant) : code;
}

static int run_mutate(const struct given *g)
{
    struct law_file t;
    struct arena a;
    struct rules_mutation m = {0};
    uint64_t least = 0;
    if (!given_number(g, "least", 0, 100, &least)) {
        return EXIT_USAGE;
    }
    int code = law_file_open(g, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&a, TEST_FOLDER_ARENA_MAX);
    code = mutate(g, &t, &a, &m);
    arena_done(&a);
    if (code != EXIT_DONE) {
        return law_file_close(&t, code);
    }
    uint32_t percent = rules_mutation_percent(&m);
    if (g->json) {
        show_json_line(json_pack("{s:i,s:i,s:i,s:i}", "killed", (int)m.killed, "survived",
                                 (int)m.survived, "guarded", (int)m.guarded, "percent",
                                 (int)percent));
    } else {
        printf("%u of %u changes noticed by the tests: %u %%; %u more are refused by the "
               "compiler\n",
               m.killed, m.killed + m.survived, percent, m.guarded);
    }
    return law_file_close(&t, percent < least ? EXIT_REFUSED : EXIT_DONE);
}

const struct command RULES_MUTATE = {
    "contract mutate",
    "FILE",
    1,
    1,
    "Find untested contract logic by mutation testing\n\n"
    "Changes one rounding mode, comparison, sign or part of a require at a time, runs\n"
    "the tests on each mutant, and prints the places where no test fails. Optional\n"
    "lines are changed too, and tested with the other lines of their label.",
    MUTATE_OPTIONS,
    "  concordat contract mutate contracts/care.rules\n"
    "  concordat contract mutate --least 90 contracts/care.rules\n"
    "  concordat contract mutate --json contracts/care.rules | jq 'select(.fate == "
    "\"survived\")'\n",
    run_mutate};

/* ---- explain ---- */

enum { EXPLAIN_LINE_MAX = 16 << 20, EXPLAIN_OUT_MAX = 64 << 20 };

static const struct option EXPLAIN_OPTIONS[] = {
    {"lang", "LANG", "output language: en, fr, nl or de; default: en", false},
    FILE_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

/* The result line that begins with {"n":N, among those that one input line caused. */
static bool find_result(struct bytes lines, uint64_t n, struct bytes *ret)
{
    char head[40];
    size_t size = (size_t)snprintf(head, sizeof head, "{\"n\":%llu,", (unsigned long long)n);
    while (lines.size > 0) {
        const uint8_t *end = memchr(lines.data, '\n', lines.size);
        size_t length = end == NULL ? lines.size : (size_t)(end - lines.data);
        if (bytes_has_prefix(lines, bytes_of(head, size))) {
            *ret = bytes_of(lines.data, length);
            return true;
        }
        size_t taken = end == NULL ? length : length + 1;
        lines = bytes_of(lines.data + taken, lines.size - taken);
    }
    return false;
}

struct asked {
    const struct rules_program *program;
    enum rules_language language;
    uint64_t n, seen;
    struct buf words;
    err e;
    struct errtext why;
};

static void tell_asked(void *to, const struct rules_event *event, const struct rules_out *out)
{
    struct asked *a = to;
    if (++a->seen == a->n) {
        const struct rules_decision decision = rules_decision_of(out);
        a->e = rules_explain(a->program, &decision, a->language, &a->words, &a->why);
    }
}

/* Runs the events up to the result that is asked for, whose line is left in `out`. */
static int run_to(struct asked *a, const char *path, struct buf *out, struct bytes *ret)
{
    const uint64_t n = a->n;
    FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "rb");
    char *line = NULL;
    size_t room = 0;
    size_t number = 0;
    ssize_t size;
    int code = EXIT_DONE;
    bool found = false;
    struct errtext why;
    if (f == NULL) {
        return complain(EXIT_USAGE, "%s: %s", path, strerror(errno));
    }
    struct rules_run *run = rules_run_new(a->program);
    rules_run_watch(run, a, tell_asked);
    while (code == EXIT_DONE && !found && (size = getline(&line, &room, f)) > 0) {
        number++;
        size -= line[size - 1] == '\n';
        buf_clear(out);
        if (size > EXPLAIN_LINE_MAX) {
            code = complain(EXIT_USAGE, "%s:%zu: the line is too long", path, number);
        } else if (failed(rules_run_line(run, bytes_of(line, (size_t)size), out, &why))) {
            code = complain(EXIT_USAGE, "%s:%zu: %s", path, number, why.text);
        }
        found = code == EXIT_DONE && find_result(buf_bytes(out), n, ret);
    }
    if (code == EXIT_DONE && !found) {
        code = complain(EXIT_USAGE, "%s: there is no result %llu", path, (unsigned long long)n);
    }
    free(line);
    if (f != stdin) {
        fclose(f);
    }
    rules_run_free(run);
    return code;
}

static void show_explanation(const struct given *g, struct bytes line, struct bytes text)
{
    if (!g->json) {
        fwrite(text.data, 1, text.size, stdout);
        return;
    }
    json_error_t error;
    json_t *result = json_loadb((const char *)line.data, line.size, 0, &error);
    if (result == NULL) {
        result = json_object();
    }
    json_object_set_new(result, "text", show_text(text));
    show_json_line(result);
}

static int run_explain(const struct given *g)
{
    struct law_file t;
    struct buf lines;
    struct bytes line = {NULL, 0};
    enum rules_language language = RULES_ENGLISH;
    const char *name = given_value(g, "lang");
    char *end = NULL;
    errno = 0;
    unsigned long long n = strtoull(g->arguments[2], &end, 10);
    if (name != NULL && !rules_language_parse(bytes_text(name), &language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    if (errno != 0 || *end != '\0' || n == 0 || g->arguments[2][0] == '-') {
        return complain(EXIT_USAGE, "N is the number of a result, from 1");
    }
    int code = law_file_open(g, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init(&lines, EXPLAIN_OUT_MAX);
    struct asked a = {.program = t.program, .language = language, .n = n};
    buf_init(&a.words, EXPLAIN_OUT_MAX);
    code = run_to(&a, g->arguments[1], &lines, &line);
    if (code == EXIT_DONE && failed(a.e)) {
        code = complain_err(a.e, &a.why);
    }
    if (code == EXIT_DONE) {
        show_explanation(g, line, buf_bytes(&a.words));
    }
    buf_done(&lines);
    buf_done(&a.words);
    return law_file_close(&t, code);
}

const struct command RULES_EXPLAIN = {
    "contract explain",
    "FILE EVENTS N",
    3,
    3,
    "Run events and explain one result in plain language\n\n"
    "Runs EVENTS like `contract run` and explains result N, counted from 1: the outcome\n"
    "and its reason, unmet conditions, changes and the data examined, with clause\n"
    "titles and values.",
    EXPLAIN_OPTIONS,
    "  concordat contract explain contracts/care.rules events.jsonl 7\n"
    "  concordat contract explain --lang fr contracts/community.rules events.jsonl 12\n"
    "  concordat contract explain --lang nl --json contracts/care.rules events.jsonl 7 | jq -r "
    ".text\n",
    run_explain};
