/* concordat contract expand: writes the ordinary contract for a source with modules. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/scoped.h"
#include "cli/common/contract_paths.h"
#include "cli/common/law.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/modules/notice.h"
#include "rules/tools/test_file.h"

static const struct option OPTIONS[] = {
    {"write", NULL, "write the expansion of each src/NAME to NAME", false},
    {"out", "FILE", "write the expansion of a single source to this file", false},
    {"check", NULL, "write nothing; exit with 1 if a file would change", false},
    {"force", NULL, "let --write replace a file that was written or edited by hand", false},
    {"module", NULL, "FILE is the name of a delivered module: print it as it is", false},
    FILE_REGISTRY_OPTION,
    LEDGER_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

struct job {
    const struct given *given;
    struct arena *arena;
    struct source_file expanded; /* the source's path, and the expansion */
    const char *out;             /* NULL: standard output */
};

static int contract_compiles(const struct job *j, const struct law_file *env)
{
    struct rules_program *program = law_text_compile(&env->env, j->expanded.text, j->expanded.path);
    const int code = program == NULL ? EXIT_REFUSED : EXIT_DONE;
    rules_program_free(program);
    return code;
}

static int tests_compile(const struct job *j, const struct law_file *env)
{
    const char *path = NULL;
    struct errtext why;
    struct law_file contract = {0};
    struct rules_program *tests = NULL;
    struct rules_diag diag;
    const err e = test_file_contract(j->expanded.path, j->arena, &path, &why);
    int code = failed(e) ? complain_err(e, &why) : law_file_beside(env, path, false, &contract);
    if (code == EXIT_DONE &&
        failed(rules_test_file_compile(contract.program, j->expanded.text, &tests, &diag))) {
        source_report_diag(j->expanded, SOURCE_TESTS, &diag);
        code = EXIT_REFUSED;
    }
    rules_program_free(tests);
    return law_file_close(&contract, code);
}

static int expand(struct job *j, const struct law_file *env)
{
    const char *path = j->expanded.path;
    const enum source_kind kind = policy_file_named(path) ? SOURCE_POLICY
                                  : test_file_named(path) ? SOURCE_TESTS
                                                          : SOURCE_CONTRACT;
    struct errtext why;
    const err e = source_load(path, kind, j->arena, &j->expanded.text, &why);
    if (failed(e)) {
        return source_complain(e, &why);
    }
    return kind == SOURCE_POLICY  ? policy_file_compiles(env, j->expanded, j->arena)
           : kind == SOURCE_TESTS ? tests_compile(j, env)
                                  : contract_compiles(j, env);
}

static void print_json(const struct job *j, const char *status)
{
    const struct bytes text = j->expanded.text;
    struct notice notice = {.module_count = 0};
    json_t *modules = json_array();
    (void)notice_read(text, sha256, &notice);
    for (const struct notice_entry *m = notice.modules; m < notice.modules + notice.module_count;
         m++) {
        json_array_append_new(
            modules, json_pack("{s:o,s:s}", "name", show_text(m->name), "sha256", m->hash));
    }
    show_json_line(json_pack("{s:o,s:o*,s:s*,s:s,s:o,s:o*}", "source",
                             show_text(bytes_text(j->expanded.path)), "file",
                             j->out == NULL ? NULL : show_text(bytes_text(j->out)), "status",
                             status, "sha256", notice_entry_of(bytes_text(""), text, sha256).hash,
                             "modules", modules, "text", j->out == NULL ? show_text(text) : NULL));
}

static int print_text(const struct job *j)
{
    const struct bytes text = j->expanded.text;
    if (j->given->json) {
        print_json(j, NULL);
    } else if (fwrite(text.data, 1, text.size, stdout) != text.size) {
        return complain(EXIT_USAGE, "cannot write: %s", strerror(errno));
    }
    return EXIT_DONE;
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat first;
    struct stat second;
    return stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

/* A source without modules or procedures is copied, and its copy has no notice to tell by. */
static bool has_own_work(struct bytes old, struct bytes next)
{
    struct notice notice;
    return notice_read(old, sha256, &notice) ? notice.is_edited
                                             : old.size > 0 && notice_read(next, sha256, &notice);
}

static int update(const struct job *j)
{
    const struct given *g = j->given;
    const bool check = given_has(g, "check");
    struct source_file old = {.path = j->out};
    struct errtext why;
    const bool current = !failed(source_file_read(j->out, SOURCE_CONTRACT, j->arena, &old, &why)) &&
                         bytes_equal(old.text, j->expanded.text);
    if (!current && !check) {
        if (!given_has(g, "out") && !given_has(g, "force") &&
            has_own_work(old.text, j->expanded.text)) {
            return complain(EXIT_USAGE,
                            "%s was written or edited by hand; move the changes into %s, then give "
                            "--force",
                            j->out, j->expanded.path);
        }
        const err e = keyfile_write_public(j->out, j->expanded.text, &why);
        if (failed(e)) {
            return complain_err(e, &why);
        }
    }
    if (g->json) {
        print_json(j, current ? "current" : check ? "outdated" : "written");
    } else if (!current && !check) {
        printf("Wrote %s\n", j->out);
    }
    return current || !check ? EXIT_DONE
                             : complain(EXIT_REFUSED,
                                        "%s is not the expansion of %s; repeat this command with "
                                        "--write instead of --check",
                                        j->out, j->expanded.path);
}

static int run_job(struct job *j, const struct law_file *env)
{
    const struct given *g = j->given;
    const char *path = j->expanded.path;
    j->out = given_value(g, "out");
    if (j->out == NULL && (given_has(g, "write") || given_has(g, "check"))) {
        j->out = contract_expansion_path(path, j->arena);
        if (j->out == NULL) {
            return complain(EXIT_USAGE,
                            "%s is not in a folder named src; name its expansion with --out", path);
        }
    }
    if (j->out != NULL && is_same_file(path, j->out)) {
        return complain(EXIT_USAGE, "%s is the source itself; choose another file", j->out);
    }
    const int code = expand(j, env);
    return code != EXIT_DONE ? code : j->out == NULL ? print_text(j) : update(j);
}

static int print_module(const struct given *g)
{
    if (g->argument_count > 1 || given_has(g, "write") || given_has(g, "check") ||
        given_has(g, "out")) {
        return complain(EXIT_USAGE,
                        "--module prints one module; leave out --write, --check and --out");
    }
    struct arena a;
    struct errtext why;
    struct job job = {.given = g, .arena = &a};
    arena_init(&a, EXPAND_ARENA_MAX);
    const err e = source_delivered_module(g->arguments[0], &a, &job.expanded, &why);
    const int code = failed(e) ? complain_err(e, &why) : print_text(&job);
    arena_done(&a);
    return code;
}

static int run_expand(const struct given *g)
{
    if (given_has(g, "module")) {
        return print_module(g);
    }
    const bool to_files = given_has(g, "write") || given_has(g, "check");
    struct law_file env;
    if (g->argument_count > 1 && (given_has(g, "out") || !(to_files || g->json))) {
        return complain(EXIT_USAGE, "several sources need --write or --check, without --out");
    }
    int worst = law_file_begin(g, &env);
    if (worst != EXIT_DONE) {
        return worst;
    }
    for (size_t i = 0; i < g->argument_count; i++) {
        SCOPED(arena) a = arena_empty(EXPAND_ARENA_MAX);
        struct job job = {.given = g, .arena = &a, .expanded.path = g->arguments[i]};
        const int code = run_job(&job, &env);
        if (code > worst) {
            worst = code;
        }
    }
    return law_file_close(&env, worst);
}

const struct command CONTRACT_EXPAND = {
    "contract expand",
    "FILE...",
    1,
    ARGUMENTS_MAX,
    "Insert a source's modules and procedures\n\n"
    "Prints the ordinary contract or read policy that nodes store and institutions\n"
    "vote on, if it compiles. Other commands expand a source themselves; use this one\n"
    "to review or publish the result. A module is modules/NAME.rules beside the\n"
    "source or one folder up, or else a delivered one.",
    OPTIONS,
    "  concordat contract expand heat.rules | less\n"
    "  concordat contract expand heat.rules --out voted/heat.rules\n"
    "  concordat contract expand --module bank | less\n"
    "  concordat contract expand --write contracts/src/*\n"
    "  concordat contract expand --check contracts/src/* || echo 'out of date'\n",
    run_expand};
