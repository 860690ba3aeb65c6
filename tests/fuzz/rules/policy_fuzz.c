/* Targets: the policy compiler on any text, and the evaluator through the policy's tests. The input
 * is a policy, then optionally a NUL and its contract. */
#include <string.h>

#include "base/require.h"
#include "law.h"
#include "rules/access/policy_model.h"
#include "rules/tools/policy_tests.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct rules_registry *registry;
    if (registry == NULL) {
        registry = rules_registry_default();
    }
    const uint8_t *nul = size > 0 ? memchr(data, 0, size) : NULL;
    const struct bytes text = bytes_of(data, nul != NULL ? (size_t)(nul - data) : size);
    struct rules_program *program = nul != NULL
                                        ? law_of(registry, nul + 1, size - text.size - 1)
                                        : law_of(registry, law_everything, strlen(law_everything));
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    const bool compiled =
        program != NULL && !failed(rules_policy_compile(program, text, &policy, &diag));
    /* A node must tell from the source alone whether a policy removes rights. */
    const uint32_t language = rules_policy_language(text);
    for (size_t i = 0; compiled && i < policy->target_count; i++) {
        require(!policy->targets[i]->only || language >= RULES_POLICY_REMOVING);
        require(!policy->targets[i]->secret || language >= RULES_POLICY_HIDING);
    }
    /* Apply looks for secret tables in any text that was voted, also one that does not compile. */
    require(!rules_policy_source_hides(text, bytes_text("member")) ||
            language >= RULES_POLICY_HIDING);
    int64_t steps = RULES_TESTS_STEPS_MAX / 10;
    for (size_t i = 0; compiled && i < rules_policy_facts(policy)->test_count; i++) {
        struct rules_test_result result;
        rules_policy_test_run(policy, i, &steps, &result);
    }
    rules_policy_free(policy);
    rules_program_free(program);
    return 0;
}
