/* The source that restores an earlier version, and who may read more under it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "cli/governance/read_widening.h"
#include "cli/template/header.h"
#include "cli/template/provenance.h"
#include "cli/template/restore.h"
#include "cli/template/tokens.h"
#include "cli/template/upgrade.h"
#include "crypto/sha256.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

#define FIRST "rules 1\ncontract a.b version 1 effective 2020-01-01\nmeasure EUR to 0.01\n"
#define SECOND                                                                                     \
    "rules 1\ncontract a.b version 2 effective 2030-01-01 replaces 1\nmeasure EUR to 0.01\n"
#define OFFICE "party office = \"office\"\n"
#define SIGNED "signed by office dated day(now, \"UTC\")"

static struct arena arena;
static struct rules_registry *registry;
static struct rules_env env;
static struct rules_program *programs[16];
static size_t program_count;

static void release(void)
{
    while (program_count > 0) {
        rules_program_free(programs[--program_count]);
    }
    arena_reset(&arena);
}

static int begin(void **state)
{
    arena_init(&arena, TEMPLATE_ARENA_MAX);
    registry = rules_registry_default();
    env = (struct rules_env){registry, sha256, RULES_LEVEL_LAST};
    return 0;
}

static int end(void **state)
{
    release();
    arena_done(&arena);
    rules_registry_free(registry);
    return 0;
}

static const struct rules_program *compiled(const char *text)
{
    struct rules_diag diag;
    if (failed(rules_compile(&env, bytes_text(text), &programs[program_count], &diag))) {
        fail_msg("line %u: %s", diag.line, diag.message);
    }
    return programs[program_count++];
}

/* Whatever it returns passes its tests, and a voter recognizes it. */
static struct restored restored(const struct rules_program *old, struct bytes policy,
                                const struct rules_program *latest)
{
    const struct restore_request request = {old, policy, latest, latest->facts.effective, &env};
    struct contract_template t = {0};
    struct restored r;
    struct errtext why;
    if (failed(restore_build(&request, &arena, &r, &why))) {
        fail_msg("%.*s: %s", BYTES_ARG(old->facts.contract), why.text);
    }
    programs[program_count++] = t.program = r.program;
    t.source.policy = r.policy;
    assert_false(failed(template_test(&t, &why)));
    assert_int_equal(r.program->facts.version, latest->facts.version + 1);
    assert_int_equal(r.program->facts.effective, latest->facts.effective);
    const struct restore_match match = restore_compare(old, policy, r.program, r.policy, &arena);
    assert_true(match.rules);
    assert_true(match.policy);
    assert_string_equal(match.notes, r.notes);
    return r;
}

static struct restored restored_text(const char *old, const char *policy, const char *latest)
{
    return restored(compiled(old), bytes_text(policy), compiled(latest));
}

static void assert_has(struct bytes text, const char *part)
{
    if (strstr(arena_text(&arena, text), part) == NULL) {
        fail_msg("`%s` is not in:\n%.*s", part, BYTES_ARG(text));
    }
}

/* The next version, from 2040, without tests. With `grown`, it stores more. */
static const struct rules_program *successor_of(const struct rules_program *p, bool grown)
{
    struct source_tokens k = {0};
    struct bytes text = {0};
    assert_false(failed(tokens_read(p->facts.text, &arena, &k, NULL)));
    struct token_edit *edits = arena_new(&arena, k.count + 2, sizeof *edits);
    const size_t number = tokens_name_end(&k, 3) + 1;
    edits[number] = (struct token_edit){
        arena_printf(&arena, "%lld effective 2040-01-01 replaces %lld",
                     (long long)p->facts.version + 1, (long long)p->facts.version),
        tokens_next_declaration(&k, number)};
    for (size_t i = 0; grown && i < p->table_count; i++) {
        const size_t close = tokens_skip(&k, tokens_find(&k, p->tables[i]->token, "{")) - 1;
        if (!p->tables[i]->uses && !p->tables[i]->parameter) {
            edits[close] = (struct token_edit){
                token_is(&k.at[close - 1], ",") ? "later?: int }" : ", later?: int }", close + 1};
            break;
        }
    }
    assert_false(failed(tokens_write(&k, edits, false, &arena, &text, NULL)));
    return compiled(arena_printf(&arena, "%.*s\n%s", BYTES_ARG(text),
                                 grown ? "record Later { n: int }\ntable later_rows [who: party] { "
                                         "all: list<Later by n, max 3> }\n"
                                       : ""));
}

static void every_delivered_contract_is_restored(void **state)
{
    for (const struct template_source *t = TEMPLATES; t < TEMPLATES + TEMPLATES_CURRENT; t++) {
        const struct rules_program *old = compiled(arena_text(&arena, t->text));
        const struct rules_program *latest = successor_of(old, true);
        const struct restored r = restored(old, t->policy, latest);
        assert_has(bytes_text(r.notes), "record Later, table later_rows");
        assert_int_equal(r.tests_removed, 0);
        assert_int_equal(r.program->test_count, old->test_count);
        release();
    }
}

/* No version can lower a `max` again, so a scan of such a table can be too costly or unbounded. */
static void released_contracts_follow_the_current_ones(void **state)
{
    struct buf impossible;
    buf_init(&impossible, 1024);
    for (const struct template_source *t = TEMPLATES; t < TEMPLATES + TEMPLATES_CURRENT; t++) {
        for (const struct template_source *old = template_earlier(t); old != NULL;
             old = template_earlier(old)) {
            const struct rules_program *latest = compiled(arena_text(&arena, t->text));
            const struct restore_request request = {compiled(arena_text(&arena, old->text)),
                                                    old->policy, latest, latest->facts.effective,
                                                    &env};
            struct restored r;
            struct errtext why;
            if (failed(restore_build(&request, &arena, &r, &why))) {
                assert_true(strstr(why.text, "may need") != NULL ||
                            strstr(why.text, "can be scanned only") != NULL);
                buf_printf(&impossible, "%s %s; ", old->name, old->release);
            } else {
                assert_true(
                    restore_compare(request.old, old->policy, r.program, r.policy, &arena).rules);
            }
            rules_program_free(r.program);
            release();
        }
    }
    assert_string_equal(arena_text(&arena, buf_bytes(&impossible)), "vote 0.2; vote 0.1; ");
    buf_done(&impossible);
}

static err only_source(void *ctx, int64_t number, struct bytes *ret, struct errtext *reterr)
{
    *ret = *(const struct bytes *)ctx;
    return err_ok();
}

static void a_rendered_contract_keeps_its_provenance(void **state)
{
    struct template_settings *settings = arena_new(&arena, 1, sizeof *settings);
    struct template_output *first = arena_new(&arena, 1, sizeof *first);
    struct provenance *origin = arena_new(&arena, 1, sizeof *origin);
    struct contract_template *t = arena_new(&arena, 1, sizeof *t);
    assert_false(failed(template_open(template_by_name("transfer"), &env, &arena, t, NULL)));
    assert_false(
        failed(template_settings_parse(bytes_text("name: pay.hill\n"), &arena, settings, NULL)));
    assert_false(failed(template_render(t, settings, 1, first, NULL)));
    const struct rules_program *old = compiled(arena_text(&arena, first->source.text));

    struct restored r = restored(old, first->source.policy, successor_of(old, false));
    template_provenance(r.text, &arena, origin);
    assert_int_equal(origin->status, PROVENANCE_VERIFIED);
    assert_true(bytes_equal(origin->rendered.source.policy, r.policy));

    r = restored(old, first->source.policy, successor_of(old, true));
    template_provenance(r.text, &arena, origin);
    assert_int_equal(origin->status, PROVENANCE_MODIFIED);
    const struct deployed_version only = {3, r.program->facts.effective};
    const struct version_history history = {&only, 1, false, only.effective, only_source, &r.text};
    const struct upgrade_request request = {.changes = settings, .env = &env};
    struct upgrade_plan plan;
    assert_false(failed(template_settings_parse(bytes_text("effective: 2041-01-01\ntitle: New\n"),
                                                &arena, settings, NULL)));
    assert_false(failed(template_upgrade_plan(t, &history, &request, &plan, NULL)));
    assert_non_null(plan.first);
    template_close(t);
}

static void stored_data_is_carried_over(void **state)
{
    const struct restored r = restored_text(
        FIRST "table a [k: int] max 5 { n: int }\ntable b [k: int] { n: int, }\n"
              "table c [k: int, l: int] max 2 { n: int }\ntable d [k: int] { n: int }\n"
              "uses e [k: int] max 3 { n: int } from x.y\n",
        "",
        SECOND
        "measure Wh to 0.001\nmeasure EUR/kWh to 0.0001\nterm most: Wh = 5 Wh\n"
        "record R { price: EUR/kWh }\ntable a [k: int] max 9 { n: int, kind?: \"x\" | \"y\" }\n"
        "table b [k: int] max 7 { n: int, paid?: EUR }\ntable c [k: int, l: int] { n: int }\n"
        "table d [k: int] { n: int, r?: R }\nuses e [k: int] max 4 { n: int } from x.y\n"
        "uses f [k: int] { n: int } from x.y\ntable one { n: int }\n"
        "account used [who: party]: Wh overdraft most\naccount box: EUR overdraft 5 EUR\n");
    assert_string_equal(
        r.notes,
        "max 9 kind? in table a, max 7 paid? in table b, no max in table c, measure EUR/kWh, "
        "record R, "
        "r? in table d, max 4 in table e, table one, measure Wh, account used, account box");
    assert_has(r.text, "table a [k: int] max 9 { n: int, kind?: \"x\" | \"y\" }  // Carried over");
    assert_has(r.text, "\naccount box: EUR overdraft 5 EUR  // Carried over");
}

static void a_term_is_not_overridden_by_a_later_parameter(void **state)
{
    const struct restored r = restored_text(
        FIRST OFFICE "term fee: EUR = 12 EUR\ntable paid [k: int] { fee: EUR }\n"
                     "on pay(k: int) " SIGNED
                     " { let late = k > 0 ? fee : fee * 2\n set paid[k] = { fee: late } }\n",
        "access 1 for version 1\nallow \"Small\" on table paid to everybody if this.fee < fee\n",
        SECOND
        "parameter fee: EUR = 1200 EUR\ntable paid [k: int] { fee: EUR }\naccount late: EUR\n");
    assert_has(r.text,
               "let late_v1 = k > 0 ? fee_v1 : fee_v1 * 2\n set paid[k] = { fee: late_v1 }");
    assert_has(r.text, "table fee [since: date] { value: EUR }");
    assert_has(r.policy,
               "for version 3\nallow \"Small\" on table paid to everybody if this.fee < fee_v1");
}

static void dates_and_tests_do_not_block_it(void **state)
{
    const char *old =
        FIRST OFFICE "term fee: EUR = 1 EUR from 2020-01-01, 2 EUR from 2025-01-01\ntable t [k: "
                     "int, l: int] max 1 { n: EUR }\n"
                     "on put(l: int) " SIGNED " { set t[0, l] = { n: fee } }\n"
                     "test \"price\" { when put(l: 1) by \"office\" then t[0, 1].n == 1 EUR }\n"
                     "test \"full\" { when put(l: 1) by \"office\" when put(l: 2) by \"office\" "
                     "rejected by clause 0.5 }\n";
    struct restored r = restored_text(old, "", SECOND "table t [k: int, l: int] max 2 { n: EUR }");
    assert_has(r.text, "test \"price\" from 2020-01-01 {");
    assert_int_equal(r.tests_removed, 1);

    r = restored_text(old, "",
                      "rules 1 contract a.b version 2 effective 2019-01-01 replaces 1\n"
                      "measure EUR to 0.01 table t [k: int, l: int] max 1 { n: EUR }");
    assert_has(r.text, "= 1 EUR from 2019-01-01, 2 EUR from 2025-01-01");

    env.level = RULES_LEVEL_FIRST;
    r = restored_text(old, "", SECOND "table t [k: int, l: int] max 1 { n: EUR }");
    env.level = RULES_LEVEL_LAST;
    assert_int_equal(r.tests_removed, 1);
}

static void a_conflict_leaves_a_source_to_correct(void **state)
{
    const struct rules_program *latest = compiled(SECOND "table fee [k: int] { n: int }");
    const struct restore_request request = {
        compiled(FIRST OFFICE "on pay(fee: int) " SIGNED " { let paid = fee }"), bytes_text(""),
        latest, latest->facts.effective, &env};
    struct restored r;
    assert_true(err_is(restore_build(&request, &arena, &r, NULL), ERR_INVALID));
    assert_has(r.text, "let paid = fee");
}

static void a_comment_proves_nothing(void **state)
{
    const struct rules_program *old = compiled(FIRST "term fee: EUR = 12 EUR");
    const struct rules_program *other =
        compiled("// Restores the rules of version 1.\n" SECOND "term fee: EUR = 13 EUR");
    const struct bytes none = bytes_text("");
    assert_false(restore_compare(old, none, other, none, &arena).rules);
    assert_false(restore_compare(old, none, compiled(SECOND "term fee: EUR = 12 EUR"),
                                 bytes_text("access 1 for version 2"), &arena)
                     .policy);
}

static void assert_widening(const char *party, const char *before, const char *after,
                            const char *expected)
{
    const char *form = FIRST "table t [k: int] { n: int }\ntable u [k: int] { n: int }\n"
                             "on put() " SIGNED " { set t[0] = { n: 1 } }\n";
    const struct read_rules today = {compiled(arena_printf(&arena, "%s" OFFICE, form)),
                                     bytes_text(before)};
    const struct read_rules next = {
        compiled(arena_printf(&arena, "%sparty office = \"%s\"", form, party)), bytes_text(after)};
    json_t *wider = read_widening(&today, &next);
    char *text = json_dumps(wider, JSON_COMPACT);
    assert_string_equal(text, expected);
    free(text);
    json_decref(wider);
    release();
}

static void new_readers_are_named(void **state)
{
    const char *allow =
        "access 1 for version 1\ndefine boss(): party = office\nallow \"U\" on table u to boss()";
    assert_widening("office", allow, allow, "{\"readers\":{},\"not_sensitive\":[]}");
    assert_widening("former", allow, allow,
                    "{\"readers\":{\"former\":[\"table t\",\"event put\"],\"boss()\":[\"table "
                    "u\"]},\"not_sensitive\":[]}");
    assert_widening(
        "office", "access 2 for version 1\nsensitive \"S\" on table u\nonly \"T\" on table t", "",
        "{\"readers\":{\"office\":[\"table t\",\"event put\"]},\"not_sensitive\":[\"table u\"]}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(every_delivered_contract_is_restored, begin, end),
        cmocka_unit_test_setup_teardown(released_contracts_follow_the_current_ones, begin, end),
        cmocka_unit_test_setup_teardown(a_rendered_contract_keeps_its_provenance, begin, end),
        cmocka_unit_test_setup_teardown(stored_data_is_carried_over, begin, end),
        cmocka_unit_test_setup_teardown(a_term_is_not_overridden_by_a_later_parameter, begin, end),
        cmocka_unit_test_setup_teardown(dates_and_tests_do_not_block_it, begin, end),
        cmocka_unit_test_setup_teardown(a_conflict_leaves_a_source_to_correct, begin, end),
        cmocka_unit_test_setup_teardown(a_comment_proves_nothing, begin, end),
        cmocka_unit_test_setup_teardown(new_readers_are_named, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
