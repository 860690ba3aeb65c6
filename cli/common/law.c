#include "cli/common/law.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/common/findings_report.h"
#include "cli/common/measures.h"
#include "cli/common/source_map.h"
#include "cli/template/header.h"
#include "crypto/sha256.h"
#include "proto/service.h"
#include "rules/tools/advice.h"
#include "rules/tools/wrong_charges.h"

/* ---- compiling ---- */

err law_registry(const struct given *g, struct rules_registry **ret, struct errtext *reterr)
{
    return law_registry_read(given_value(g, "registry"), ret, reterr);
}

uint32_t law_level_needed(const struct rules_env *env, struct bytes text)
{
    struct rules_env at = *env;
    struct rules_program *program = NULL;
    struct rules_diag diag;
    for (at.level = RULES_LEVEL_FIRST; at.level <= RULES_LEVEL_LAST; at.level++) {
        if (!failed(rules_compile(&at, text, &program, &diag))) {
            rules_program_free(program);
            return at.level;
        }
    }
    return 0;
}

/* The line is shown as far as it is text, and does nothing to a terminal. */
void law_print_diag(struct rules_diag *diag, const char *path)
{
    struct buf out;
    size_t size = strlen(diag->source);
    size -= size > 0 && diag->source[size - 1] == '\r';
    while (!utf8_valid(bytes_of(diag->source, size))) {
        size--;
    }
    diag->source[size] = '\0';
    findings_keep_diagnostic(path, diag->line, diag->column, diag->message);
    buf_init(&out, 65536);
    rules_diag_print(diag, path, &out);
    (void)fflush(stdout);
    fwrite(out.data, 1, utf8_make_plain((char *)out.data, out.size), stderr);
    buf_done(&out);
}

bool law_find_released(const char *path, const char *release, char ret[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    const char *name = slash == NULL ? path : slash + 1;
    int size =
        snprintf(ret, PATH_MAX, "%.*sreleased/%s/%s", (int)(name - path), path, release, name);
    if (size < PATH_MAX && access(ret, R_OK) == 0) {
        return true;
    }
    size = snprintf(ret, PATH_MAX, "%s/released/%s/%s", CONCORDAT_CONTRACTS, release, name);
    return size < PATH_MAX && access(ret, R_OK) == 0;
}

struct rules_program *law_text_compile(const struct rules_env *env, struct bytes text,
                                       const char *path)
{
    struct rules_program *program = NULL;
    struct rules_diag diag;
    if (!failed(rules_compile(env, text, &program, &diag))) {
        return program;
    }
    source_report_diag((struct source_file){path, text}, SOURCE_CONTRACT, &diag);
    const uint32_t needed = env->level < RULES_LEVEL_LAST ? law_level_needed(env, text) : 0;
    if (needed > env->level) {
        complain(EXIT_REFUSED,
                 "%s needs level %u, and a ledger at level %u refuses it: the institutions raise "
                 "theirs by `concordat upgrade raise`, or the text does without what is marked",
                 path, needed, env->level);
    }
    return NULL;
}

static struct rules_program *compile_deployed(struct bytes text, const char *label,
                                              const struct rules_registry *registry)
{
    struct rules_diag diag;
    struct rules_program *program = law_compile_deployed(text, registry, &diag);
    if (program == NULL) {
        source_report_diag((struct source_file){label, text}, SOURCE_CONTRACT, &diag);
    }
    return program;
}

/* A mistake that is one at every level is told in the words of the last, which are the best. */
static struct rules_program *compile_for_ledger(const struct rules_env *env, struct bytes text,
                                                const char *path)
{
    struct rules_env told = *env;
    struct rules_program *program = NULL;
    if (!failed(rules_compile(env, text, &program, &(struct rules_diag){0}))) {
        return program;
    }
    if (env->level < RULES_LEVEL_LAST && law_level_needed(env, text) == 0) {
        told.level = RULES_LEVEL_LAST;
    }
    return law_text_compile(&told, text, path);
}

enum reading { READ_AS_ASKED, READ_DEPLOYED, READ_FOR_LEDGER };

/* By the registry that is there. */
static int open_text(const char *path, enum reading how, struct law_file *ret)
{
    struct errtext why;
    struct arena a;
    struct bytes text = {0};
    ret->path = path;
    arena_init(&a, EXPAND_ARENA_MAX);
    const err e = source_load(path, SOURCE_CONTRACT, &a, &text, &why);
    int code = failed(e) ? source_complain(e, &why) : EXIT_DONE;
    if (code == EXIT_DONE) {
        ret->program = how == READ_DEPLOYED     ? compile_deployed(text, path, ret->env.registry)
                       : how == READ_FOR_LEDGER ? compile_for_ledger(&ret->env, text, path)
                                                : law_text_compile(&ret->env, text, path);
        code = ret->program == NULL ? EXIT_REFUSED : EXIT_DONE;
    }
    arena_done(&a);
    return code == EXIT_DONE ? code : law_file_close(ret, code);
}

err law_file_ask(struct session *s, struct law_file *ret)
{
    uint32_t level = 0;
    TRY(session_level(s, &level));
    TRY(registry_fetch(s, &ret->registry));
    ret->env = (struct rules_env){ret->registry, sha256,
                                  level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST};
    return err_ok();
}

/* The same in a session of its own. */
static int ask_once(const struct given *g, struct law_file *ret)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_file_ask(&s, ret);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

int law_file_begin(const struct given *g, struct law_file *ret)
{
    struct errtext why;
    int code = EXIT_DONE;
    uint64_t level = RULES_LEVEL_LAST;
    *ret = (struct law_file){0};
    if (!given_number(g, "level", RULES_LEVEL_FIRST, RULES_LEVEL_LAST, &level)) {
        return EXIT_USAGE;
    }
    if (given_has(g, "ledger")) {
        code = ask_once(g, ret);
        level = given_has(g, "level") ? level : ret->env.level;
    } else {
        err e = law_registry(g, &ret->registry, &why);
        code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    }
    ret->env = (struct rules_env){ret->registry, sha256, (uint32_t)level};
    return code;
}

int law_file_open(const struct given *g, struct law_file *ret)
{
    return law_file_open_path(g, g->arguments[0], ret);
}

int law_file_open_path(const struct given *g, const char *path, struct law_file *ret)
{
    const int code = law_file_begin(g, ret);
    const bool asked = given_has(g, "level") || !given_has(g, "ledger");
    return code == EXIT_DONE ? open_text(path, asked ? READ_AS_ASKED : READ_FOR_LEDGER, ret) : code;
}

int law_file_beside(const struct law_file *open, const char *path, bool deployed,
                    struct law_file *ret)
{
    *ret = (struct law_file){.env = open->env};
    return open_text(path, deployed ? READ_DEPLOYED : READ_AS_ASKED, ret);
}

int law_file_close(struct law_file *file, int code)
{
    rules_program_free(file->program);
    rules_registry_free(file->registry);
    *file = (struct law_file){0};
    return code;
}

struct source_file law_file_loaded(const struct law_file *file)
{
    return (struct source_file){file->path, rules_program_facts(file->program)->text};
}

bool law_own_tests_run(const struct law_file *file, const void *ctx, test_passed *on_passed)
{
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < rules_program_facts(file->program)->test_count; i++) {
        struct rules_test_result r;
        rules_test_run(file->program, i, &steps, &r);
        if (!r.passed) {
            source_report_test(law_file_loaded(file), SOURCE_CONTRACT, &r);
            return false;
        }
        if (on_passed != NULL) {
            on_passed(ctx, &r);
        }
    }
    return true;
}

bool law_charges_right(const struct law_file *file)
{
    struct rules_diag diag;
    if (failed(rules_charges_check(file->program, &diag))) {
        source_report_diag(law_file_loaded(file), SOURCE_CONTRACT, &diag);
        return false;
    }
    return true;
}

bool law_text_tested(struct law_file *file, struct bytes text, const char *path)
{
    file->path = path;
    file->program = compile_for_ledger(&file->env, text, path);
    return file->program != NULL && law_charges_right(file) && law_own_tests_run(file, NULL, NULL);
}

err law_refuse_thousands(const struct law_event *e, struct errtext *reterr)
{
    SCOPED(buf) lines = buf_empty(RULES_JSON_BYTES_MAX);
    rules_args_thousands(e->program, e->action, e->json, &lines);
    const uint8_t *end = lines.size == 0 ? NULL : memchr(lines.data, '\n', lines.size);
    if (end == NULL) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID, "%.*s", (int)(end - lines.data), (const char *)lines.data);
}

/* The current version of the delivered template that a text was made from, or NULL. */
static const struct template_source *template_of(struct bytes text, struct arena *a)
{
    struct template_header header;
    if (template_header_read(text, a, &header)) {
        return header.delivered ? template_by_name(header.name) : NULL;
    }
    const struct template_source *unchanged = template_by_hash(template_hash(text, a));
    return unchanged == NULL ? NULL : template_by_name(unchanged->name);
}

const char *law_template_with_event(const struct law *law, struct bytes action, struct arena *a)
{
    if (rules_program_event_find(law->programs[0], action) != NULL) {
        return NULL;
    }
    const struct template_source *current =
        template_of(rules_program_facts(law->programs[0])->text, a);
    const char *declaration = arena_printf(a, "\non %s(", arena_text(a, action));
    return current != NULL && memmem(current->text.data, current->text.size, declaration,
                                     strlen(declaration)) != NULL
               ? current->name
               : NULL;
}

err law_args_json(struct law *law, struct bytes action, const struct given *g, struct arena *a,
                  struct bytes *ret)
{
    const char **texts = arena_new(a, g->value_count + 1, sizeof *texts);
    for (size_t i = 0; i < g->value_count; i++) {
        texts[i] = given_each(g, "arg", i);
    }
    const err e = law_texts_json(law, action, texts, a, ret);
    if (err_is(e, ERR_INVALID) && rules_program_event_find(law->programs[0], action) != NULL) {
        const struct errtext cause = law->session->why;
        return err_fail(&law->session->why, ERR_INVALID, "--arg %s", cause.text);
    }
    const char *newer = err_is(e, ERR_INVALID) ? law_template_with_event(law, action, a) : NULL;
    if (newer != NULL) {
        return err_fail(&law->session->why, ERR_INVALID,
                        "%s has no event '%s', but this release's template has: run `concordat "
                        "proposal new upgrades %s --contract %s --effective DATE`",
                        law->name, arena_text(a, action), newer, law->name);
    }
    return e;
}
