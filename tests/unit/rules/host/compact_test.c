/* A deployed contract is kept without its tests, and is otherwise the same program. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/limits.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/host/compact.h"
#include "rules/model/program.h"

static void assert_outline(const struct rules_program *full)
{
    const struct rules_program *outline = NULL;
    struct rules_diag diag;
    struct arena scratch;
    arena_init(&scratch, RULES_COMPILE_ARENA_MAX);
    assert_false(failed(rules_outline(&full->env, full->facts.text, &scratch, &outline, &diag)));
    const struct rules_facts *ours = rules_program_facts(outline);
    const struct rules_facts *theirs = rules_program_facts(full);
    assert_true(bytes_equal(ours->contract, theirs->contract));
    assert_true(bytes_equal(ours->title, theirs->title));
    assert_true(ours->version == theirs->version && ours->replaces == theirs->replaces);
    assert_int_equal(ours->effective, theirs->effective);
    assert_memory_equal(ours->text_hash, theirs->text_hash, RULES_HASH_SIZE);
    assert_memory_equal(ours->code_hash, theirs->code_hash, RULES_HASH_SIZE);
    assert_int_equal(outline->party_count, full->party_count);
    assert_int_equal(ours->event_count, theirs->event_count);
    assert_int_equal(ours->table_count, theirs->table_count);
    for (size_t i = 0; i < theirs->event_count; i++) {
        assert_true(
            bytes_equal(rules_program_event(outline, i)->name, rules_program_event(full, i)->name));
    }
    for (size_t i = 0; i < theirs->table_count; i++) {
        assert_true(bytes_equal(rules_program_table(outline, i)->owner,
                                rules_program_table(full, i)->owner));
    }
    arena_done(&scratch);
}

/* Bytes of the arena. */
struct sizes {
    size_t full, deployed;
};

static struct rules_registry *new_registry(void)
{
    const char *measures =
        "measure EUR to 0.01\nmeasure Wh to 0.001\nmeasure g to 1\nmeasure pct to 0.0001\n";
    struct rules_registry *registry = NULL;
    assert_false(failed(rules_registry_parse(bytes_text(measures), &registry, NULL)));
    return registry;
}

static struct sizes assert_compact(struct bytes text)
{
    struct rules_registry *registry = new_registry();
    struct rules_program *full = NULL;
    struct rules_program *kept = NULL;
    struct rules_diag diag;
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    assert_string_equal(failed(rules_compile(&env, text, &full, &diag)) ? diag.message : "", "");
    assert_false(failed(rules_compile_compact(&env, text, &kept, &diag)));
    assert_true(full->test_count > 0 && kept->test_count == 0);
    assert_memory_equal(kept->facts.code_hash, full->facts.code_hash, RULES_HASH_SIZE);
    assert_int_equal(kept->event_count, full->event_count);
    for (size_t i = 0; i < full->event_count; i++) {
        assert_memory_equal(&kept->events[i]->facts.bound, &full->events[i]->facts.bound,
                            sizeof(struct rules_bound));
        assert_int_equal(kept->events[i]->body->at[0]->line, full->events[i]->body->at[0]->line);
    }
    assert_outline(full);
    const struct sizes sizes = {full->arena.used, kept->arena.used};
    rules_program_free(full);
    rules_program_free(kept);
    rules_registry_free(registry);
    return sizes;
}

static void test_a_community_is_small(void **state)
{
    (void)state;
    struct buf text;
    buf_init(&text, 1 << 20);
    assert_false(failed(
        keyfile_read_public(SOURCE_ROOT "/contracts/released/0.4/solar.rules", &text, NULL)));
    const struct sizes sizes = assert_compact(buf_bytes(&text));
    assert_in_range(sizes.deployed, 1, 2 << 20);
    /* As in release 0.4.0: ledgers record which texts are too large to be compiled. */
    assert_int_equal(sizes.full, 4684752);
    buf_done(&text);
}

/* What does not fit a program's own pages goes to the heap, where `memory_mib` cannot evict it. */
static void test_a_community_can_be_evicted(void **state)
{
    (void)state;
    struct buf text;
    buf_init(&text, 1 << 20);
    assert_false(
        failed(keyfile_read_public(SOURCE_ROOT "/contracts/community.rules", &text, NULL)));
    struct rules_registry *registry = new_registry();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    assert_false(failed(rules_compile_compact(&env, buf_bytes(&text), &program, &diag)));
    assert_in_range(rules_program_pages(program).size, 1, COMPACT_PAGES_BYTES / 2);
    rules_program_free(program);
    rules_registry_free(registry);
    buf_done(&text);
}

static void test_code_may_follow_a_test(void **state)
{
    (void)state;
    const struct bytes text =
        bytes_text("rules 1 contract test.first version 1 effective 2026-01-01 \"test\"\n"
                   "party teller = \"teller\"\n"
                   "table notes [k: int] { v: string(9) }\n"
                   "test \"{\" {\n  given notes[1] = { v: \"}\" }\n  then notes[1].v == \"}\"\n}\n"
                   "on note() signed by teller dated day(now, \"UTC\") {\n"
                   "  clause 1 \"test\"\n  set notes[1] = { v: \"test\" }\n}\n");
    (void)assert_compact(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_community_is_small),
        cmocka_unit_test(test_a_community_can_be_evicted),
        cmocka_unit_test(test_code_may_follow_a_test),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
