/* A law that was loaded as an outline is compiled when a command first needs more. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/limits.h"
#include "base/mem.h"
#include "clients/core/contract_fetch.h"
#include "crypto/sha256.h"
#include "rules/host/compact.h"
#include "rules/host/lookup.h"
#include "rules/model/program.h"

#define FIRST "rules 1 contract test.fee version 1 effective 2026-01-01 party office = \"ann\"\n"
#define PENDING                                                                                    \
    "rules 1 contract test.fee version 2 effective 2099-01-01 replaces 1 party office = \"bob\"\n"
#define EVENT "on charge() signed by office dated day(now, \"UTC\") { clause 1 \"Fee\" "
#define VALID EVENT "require true else \"never\" }\n"
#define ILL_TYPED EVENT "require 7 else \"never\" }\n"

static void add_outline(struct law *law, const char *text)
{
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    const struct rules_program *outline = NULL;
    struct rules_diag diag;
    struct arena a;
    arena_init(&a, RULES_COMPILE_ARENA_MAX);
    assert_string_equal(
        failed(rules_outline(&env, bytes_text(text), &a, &outline, &diag)) ? diag.message : "", "");
    struct rules_program *program = mem_new(1, sizeof *program);
    *program = *outline;
    program->arena = a;
    law->registries[law->count] = registry;
    law->programs[law->count++] = program;
}

/* As law_load_outline leaves it while a second version is pending. */
static void load(struct session *s, const char *in_force, struct law *ret)
{
    *ret = (struct law){.session = s, .name = "test.fee", .is_outline = true};
    add_outline(ret, PENDING VALID);
    add_outline(ret, in_force);
    ret->today = ret->programs[1];
}

static bool is_signed_by(const struct rules_program *p, const char *party)
{
    const struct rules_event_facts *event = rules_program_event_find(p, bytes_text("charge"));
    return event->signer_count == 1 && bytes_equal(event->signers[0], bytes_text(party));
}

static void test_each_version_is_compiled_once(void **state)
{
    (void)state;
    struct session s = {0}; /* without a client, so it cannot ask */
    struct law law;
    load(&s, FIRST VALID, &law);
    const struct rules_program *outline = law_today(&law);
    assert_false(is_signed_by(outline, "ann"));

    assert_false(failed(law_compile(&law)));
    const struct rules_program *compiled = law_today(&law);
    assert_true(is_signed_by(compiled, "ann"));
    assert_true(is_signed_by(law.programs[0], "bob"));
    assert_true(rules_declares_party(outline, bytes_text("ann")));

    assert_false(failed(law_compile(&law)));
    assert_ptr_equal(law_today(&law), compiled);
    law_done(&law);
}

static void test_a_failure_leaves_the_outlines(void **state)
{
    (void)state;
    struct session s = {0};
    struct law law;
    load(&s, FIRST ILL_TYPED, &law);
    const struct rules_program *newest = law.programs[0];
    assert_true(err_is(law_compile(&law), ERR_INVALID));
    assert_non_null(strstr(s.why.text, "test.fee version 1 does not compile here (line 2: "));
    assert_true(law.is_outline);
    assert_ptr_equal(law.programs[0], newest);
    law_done(&law);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_version_is_compiled_once),
        cmocka_unit_test(test_a_failure_leaves_the_outlines),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
