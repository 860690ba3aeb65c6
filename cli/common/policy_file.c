#include "cli/common/policy_file.h"

#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/utf8.h"
#include "cli/common/contract_paths.h"
#include "cli/common/law.h"
#include "cli/common/policy_show.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "rules/access/policy_model.h"
#include "rules/model/compile.h"
#include "rules/tools/normalize.h"
#include "rules/tools/policy_tests.h"

/* Above the policy's own limit, so that the compiler reports that one. */
enum { FILE_BYTES_MAX = 4 * RULES_POLICY_BYTES_MAX, ARENA_MAX = 16 * FILE_BYTES_MAX };

bool policy_file_named(const char *path)
{
    return path_has_extension(path, ".access");
}

const char *policy_file_beside(const char *contract_path, struct arena *a)
{
    return contract_companion(contract_path, ".access", a);
}

static void ignore_change(void *to, const struct rules_normalized *change)
{
}

err policy_file_read(const char *path, struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    struct buf file;
    struct buf text;
    buf_init(&file, FILE_BYTES_MAX);
    buf_init(&text, ARENA_MAX / 2);
    err e = keyfile_read_public(path, &file, reterr);
    if (!failed(e) && (file.size == 0 || !utf8_valid(buf_bytes(&file)))) {
        e = err_fail(reterr, ERR_INVALID, "%s: %s", path,
                     file.size == 0 ? "is empty; a read policy begins with: access 1 for version N"
                                    : "is not UTF-8; save it as plain text in UTF-8");
    }
    if (!failed(e)) {
        rules_normalize(buf_bytes(&file), &text, NULL, ignore_change);
        *ret = arena_copy(a, buf_bytes(&text));
    }
    buf_done(&file);
    buf_done(&text);
    return e;
}

static struct rules_policy *compile(const struct rules_program *program, struct bytes text,
                                    const char *path)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    if (failed(rules_policy_compile(program, text, &policy, &diag))) {
        law_print_diag(&diag, path);
    }
    return policy;
}

static bool run_tests(const struct rules_policy *policy, const char *path, bool verbose)
{
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < rules_policy_facts(policy)->test_count; i++) {
        struct rules_test_result r;
        rules_policy_test_run(policy, i, &steps, &r);
        if (!r.passed) {
            complain(EXIT_REFUSED, "%s:%u: test \"%.*s\": %s", path, r.line, BYTES_ARG(r.name),
                     r.message);
            return false;
        }
        if (verbose) {
            show_json_line(
                json_pack("{s:o,s:i}", "test", show_text(r.name), "checks", (int)r.checks));
        }
    }
    return true;
}

struct rules_policy *policy_file_tested(const struct rules_program *program, struct bytes text,
                                        const char *path)
{
    struct rules_policy *policy = compile(program, text, path);
    if (policy != NULL && !run_tests(policy, path, false)) {
        rules_policy_free(policy);
        return NULL;
    }
    return policy;
}

void policy_file_warn_sensitive(const struct rules_policy *policy, bool access_control,
                                const char *remedy)
{
    const char *readers = access_control ? "the officers of every institution with a node, and "
                                           "every client certificate of a reader's institution,"
                                         : "every client certificate of every institution";
    for (size_t i = 0; i < policy->statement_count; i++) {
        if (policy->statements[i]->kind == POLICY_SENSITIVE) {
            complain(EXIT_DONE,
                     "warning: %.*s holds sensitive data (%.*s), and strict reads are off: %s can "
                     "read it. To turn them on, %s",
                     BYTES_ARG(policy->program->facts.contract),
                     BYTES_ARG(policy->statements[i]->title), readers, remedy);
        }
    }
}

static int run_on(const struct law_file *env, const char *path, enum policy_file_action action,
                  struct arena *a)
{
    struct errtext why;
    struct bytes text = {0};
    struct law_file contract;
    const err e = policy_file_read(path, a, &text, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    const char *contract_path = companion_contract(path, a);
    if (access(contract_path, F_OK) != 0) {
        return complain(EXIT_USAGE,
                        "%s needs its contract in %s; `contract get` prints a deployed one", path,
                        contract_path);
    }
    const int code = law_file_beside(env, contract_path, true, &contract);
    if (code != EXIT_DONE) {
        return code;
    }
    struct rules_policy *policy = compile(contract.program, text, path);
    const bool good =
        policy != NULL && (action == POLICY_FILE_CHECK || run_tests(policy, path, true));
    if (good && action == POLICY_FILE_CHECK) {
        policy_show_bounds(policy);
    }
    rules_policy_free(policy);
    return law_file_close(&contract, good ? EXIT_DONE : EXIT_REFUSED);
}

int policy_file_run(const struct given *g, enum policy_file_action action)
{
    struct law_file env;
    struct arena a;
    if (given_has(g, "against")) {
        return complain(EXIT_USAGE, "--against compares contracts, not read policies");
    }
    int code = law_file_begin(g, &env);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&a, ARENA_MAX);
    code = run_on(&env, g->arguments[0], action, &a);
    arena_done(&a);
    return law_file_close(&env, code);
}
