#include "cli/common/policy_file.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/contract_paths.h"
#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/optional_variants.h"
#include "cli/common/policy_show.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "rules/access/policy_leaks.h"
#include "rules/access/policy_model.h"
#include "rules/model/compile.h"
#include "rules/tools/policy_tests.h"
#include "rules/tools/retention.h"

bool policy_file_named(const char *path)
{
    return path_has_extension(path, ".access");
}

const char *policy_file_beside(const char *contract_path, struct arena *a)
{
    return contract_companion(contract_path, ".access", a);
}

err policy_file_read(const char *path, struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    return source_load(path, SOURCE_POLICY, a, ret, reterr);
}

static struct rules_policy *compile(const struct rules_program *program, struct bytes text,
                                    const char *path)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    struct errtext why;
    if (failed(rules_policy_compile(program, text, &policy, &diag))) {
        source_report_diag((struct source_file){path, text}, SOURCE_POLICY, &diag);
    } else if (failed(rules_policy_leaks_check(policy, &why))) {
        complain(EXIT_REFUSED, "%s: %s", path, why.text);
        rules_policy_free(policy);
        return NULL;
    }
    return policy;
}

static bool run_tests(const struct rules_policy *policy, struct source_file file, bool verbose,
                      const char *with)
{
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < rules_policy_facts(policy)->test_count; i++) {
        struct rules_test_result r;
        rules_policy_test_run(policy, i, &steps, &r);
        if (!r.passed) {
            source_report_test(file, SOURCE_POLICY, &r);
            return false;
        }
        if (verbose) {
            show_json_line(json_pack("{s:o,s:i,s:s*}", "test", show_text(r.name), "checks",
                                     (int)r.checks, "with", with));
        }
    }
    return true;
}

struct rules_policy *policy_file_tested(const struct rules_program *program, struct bytes text,
                                        const char *path)
{
    struct rules_policy *policy = compile(program, text, path);
    if (policy != NULL && !run_tests(policy, (struct source_file){path, text}, false, NULL)) {
        rules_policy_free(policy);
        return NULL;
    }
    return policy;
}

err policy_file_check_sensitive(const struct rules_policy *policy, bool access_control,
                                struct errtext *reterr)
{
    const char *readers = access_control ? "the officers of every institution with a node, and "
                                           "every client certificate of a reader's institution,"
                                         : "every client certificate of every institution";
    for (size_t i = 0; i < policy->statement_count; i++) {
        if (policy->statements[i]->kind == POLICY_SENSITIVE ||
            policy->statements[i]->kind == POLICY_SECRET) {
            return err_fail(reterr, ERR_DENIED,
                            "%.*s holds sensitive data (%.*s), and strict reads are off, so %s "
                            "can read it; to end that, run `concordat proposal new action "
                            "setting_change --arg name=strict_reads --arg value=true`",
                            BYTES_ARG(policy->program->facts.contract),
                            BYTES_ARG(policy->statements[i]->title), readers);
        }
    }
    return err_ok();
}

static bool publishes(const struct rules_policy *policy, struct bytes table)
{
    for (size_t i = 0; policy != NULL && i < rules_policy_facts(policy)->route_count; i++) {
        const struct rules_route *route = rules_policy_route(policy, i);
        if (route->kind == RULES_ROUTE_PUBLIC && route->subject.kind == RULES_SUBJECT_TABLE &&
            bytes_equal(route->subject.name, table)) {
            return true;
        }
    }
    return false;
}

void policy_file_warn_retention(const struct rules_program *program,
                                const struct rules_policy *policy)
{
    char lacking[sizeof RULES_RETENTION_PUBLIC] = "";
    if (rules_retention_kinds(program).count == 0) {
        return;
    }
    for (const char *rest = RULES_RETENTION_PUBLIC; *rest != '\0'; rest += strspn(rest, ", ")) {
        const struct bytes table = bytes_of((const uint8_t *)rest, strcspn(rest, ","));
        const size_t size = strlen(lacking);
        if (program_table(program, table) != NULL && !publishes(policy, table)) {
            (void)snprintf(lacking + size, sizeof lacking - size, "%s%.*s", size > 0 ? ", " : "",
                           BYTES_ARG(table));
        }
        rest += table.size;
    }
    if (lacking[0] != '\0') {
        report_warning(
            "%.*s has retention, but no read policy publishes all that `concordat "
            "retention run` reads, so that may wait, also in other contracts. Add to its "
            "policy: " RULES_RETENTION_ALLOW,
            BYTES_ARG(program->facts.contract), lacking);
    }
}

void policy_file_warn_retention_beside(const struct law_file *contract, struct arena *a)
{
    const char *path = policy_file_beside(contract->path, a);
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    struct errtext why;
    struct bytes text;
    if (rules_retention_kinds(contract->program).count == 0) {
        return;
    }
    if (path != NULL && (failed(policy_file_read(path, a, &text, &why)) ||
                         failed(rules_policy_compile(contract->program, text, &policy, &diag)))) {
        return; /* its own check says why */
    }
    policy_file_warn_retention(contract->program, policy);
    rules_policy_free(policy);
}

static int open_contract(const struct law_file *env, const char *path, struct arena *a,
                         struct law_file *ret)
{
    const char *contract_path = companion_contract(path, a);
    if (access(contract_path, F_OK) != 0) {
        return complain(EXIT_USAGE,
                        "%s needs its contract in %s; `contract get` prints a deployed one", path,
                        contract_path);
    }
    return law_file_beside(env, contract_path, true, ret);
}

int policy_file_compiles(const struct law_file *env, struct source_file file, struct arena *a)
{
    struct law_file contract = {0};
    const int code = open_contract(env, file.path, a, &contract);
    if (code != EXIT_DONE) {
        return code;
    }
    struct rules_policy *policy = compile(contract.program, file.text, file.path);
    const bool good = policy != NULL;
    rules_policy_free(policy);
    return law_file_close(&contract, good ? EXIT_DONE : EXIT_REFUSED);
}

struct policy_job {
    struct source_file file;
    enum policy_file_action action;
};

static int run_on_variant(void *ctx, const struct variant *v)
{
    const struct policy_job *job = ctx;
    const struct source_file file = {job->file.path, variant_text(v, job->file.text)};
    struct rules_policy *policy = compile(v->file.program, file.text, file.path);
    const bool good = policy != NULL && (job->action == POLICY_FILE_CHECK ||
                                         run_tests(policy, file, true, v->contracts));
    rules_policy_free(policy);
    return good ? EXIT_DONE : EXIT_REFUSED;
}

static int run_on(const struct law_file *env, const char *path, enum policy_file_action action,
                  struct arena *a)
{
    struct errtext why;
    struct source_file file = {.path = path};
    struct law_file contract = {0};
    const err e = policy_file_read(path, a, &file.text, &why);
    const int code = failed(e) ? source_complain(e, &why) : open_contract(env, path, a, &contract);
    if (code != EXIT_DONE) {
        return code;
    }
    generated_warn(file, SOURCE_POLICY);
    struct rules_policy *policy = compile(contract.program, file.text, path);
    const bool good =
        policy != NULL && (action == POLICY_FILE_CHECK || run_tests(policy, file, true, NULL));
    if (good && action == POLICY_FILE_CHECK) {
        policy_show_bounds(policy);
        policy_file_warn_retention(contract.program, policy);
    }
    rules_policy_free(policy);
    struct policy_job job = {file, action};
    return law_file_close(
        &contract, good ? variants_visit_with_policy(&contract, file.text, &job, run_on_variant)
                        : EXIT_REFUSED);
}

int policy_file_run(const struct given *g, enum policy_file_action action)
{
    struct law_file env;
    SCOPED(arena) a = arena_empty(EXPAND_ARENA_MAX);
    if (given_has(g, "against")) {
        return complain(EXIT_USAGE, "--against compares contracts, not read policies");
    }
    int code = law_file_begin(g, &env);
    if (code != EXIT_DONE) {
        return code;
    }
    code = run_on(&env, g->arguments[0], action, &a);
    return law_file_close(&env, code);
}
