#include "cli/template/restore.h"

#include "base/limits.h"
#include "cli/template/carry_over.h"
#include "cli/template/header.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/modules/notice.h"
#include "rules/tools/policy_tests.h"

enum { DATE_TOKENS = 5 }; /* 2026 - 07 - 01 */

struct source {
    struct source_tokens tokens;
    struct token_edit *edits;
};

struct restorer {
    const struct restore_request *request;
    struct arena *arena;
    int64_t version, replaces;
    struct source contract, policy;
    struct carry_over carried;
    bool terms_predated;
};

static err source_file_read(struct bytes text, struct arena *a, struct source *ret,
                            struct errtext *reterr)
{
    TRY(tokens_read(text, a, &ret->tokens, reterr));
    ret->edits = arena_new(a, ret->tokens.count + 2, sizeof *ret->edits);
    return err_ok();
}

/* ---- dates ---- */

static void edit_heading(struct restorer *r)
{
    const struct source_tokens *k = &r->contract.tokens;
    const size_t number = tokens_name_end(k, 3) + 1;
    const size_t end = number + 2 + DATE_TOKENS;
    r->contract.edits[number] = (struct token_edit){
        arena_printf(r->arena, "%lld effective %s replaces %lld", (long long)r->version,
                     setting_day(r->request->effective, r->arena), (long long)r->replaces),
        token_is(&k->at[end], "replaces") ? end + 2 : end};
}

/* A term that had a value on the old effective date must have one on an earlier new one. */
static void predate_terms(struct restorer *r)
{
    const struct rules_program *old = r->request->old;
    const char *day = setting_day(r->request->effective, r->arena);
    for (size_t i = 0; i < old->term_count; i++) {
        const struct term *t = old->terms[i];
        if (t->values[0].from > r->request->effective &&
            t->values[0].from <= old->facts.effective) {
            const size_t at = tokens_find(&r->contract.tokens, t->token, "from") + 1;
            r->contract.edits[at] = (struct token_edit){day, at + DATE_TOKENS};
            r->terms_predated = true;
            carry_over_note(&r->carried,
                            arena_printf(r->arena, "term %.*s from %s", BYTES_ARG(t->name), day));
        }
    }
}

/* A test begins on the effective date unless it names another. */
static void pin_tests(const struct restorer *r, struct source *s)
{
    const struct source_tokens *k = &s->tokens;
    const int32_t day = r->request->old->facts.effective;
    for (size_t i = 0; day != r->request->effective && i < k->count; i = tokens_skip(k, i)) {
        if (tokens_test_end(k, i) > 0 && token_is(&k->at[i + 2], "{")) {
            s->edits[i + 2] = (struct token_edit){
                arena_printf(r->arena, "from %s {", setting_day(day, r->arena)), i + 3};
        }
    }
}

/* ---- rendering ---- */

static err edit_policy(struct restorer *r, struct errtext *reterr)
{
    struct source *s = &r->policy;
    TRY(source_file_read(notice_reduce(r->request->policy, r->arena), r->arena, s, reterr));
    const size_t at = tokens_find(&s->tokens, 0, "version") + 1;
    carry_over_renames(&r->carried, &s->tokens, s->edits);
    s->edits[at] =
        (struct token_edit){arena_printf(r->arena, "%lld", (long long)r->version), at + 1};
    pin_tests(r, s);
    return err_ok();
}

static err edit(struct restorer *r, struct errtext *reterr)
{
    const struct restore_request *q = r->request;
    TRY(source_file_read(q->old->facts.text, r->arena, &r->contract, reterr));
    r->carried = (struct carry_over){.old = q->old,
                                     .latest = q->latest,
                                     .level = q->env->level,
                                     .arena = r->arena,
                                     .tokens = &r->contract.tokens,
                                     .edits = r->contract.edits};
    carry_over_declarations(&r->carried);
    edit_heading(r);
    predate_terms(r);
    if (q->env->level >= 2) { /* below, a test cannot name a date */
        pin_tests(r, &r->contract);
    }
    /* The ledger stores any text as a policy. One that has no tokens is kept as it is. */
    if (q->policy.size == 0 || failed(edit_policy(r, NULL))) {
        r->policy.edits = NULL;
    }
    return err_ok();
}

/* A rendered contract keeps a valid header as long as its settings describe its values, so that it
 * can be upgraded from them. If only its date is new, it is exactly what the template renders;
 * otherwise its provenance is `modified`. */
static err write_contract(struct restorer *r, struct bytes *ret, struct errtext *reterr)
{
    struct arena *a = r->arena;
    const struct rules_facts *old = &r->request->old->facts;
    struct template_header *header = arena_new(a, 1, sizeof *header);
    struct bytes body = {0};
    const bool rendered = template_header_read(old->text, a, header) && !header->edited &&
                          header->size <= r->contract.tokens.at[0].offset &&
                          r->carried.renames == NULL && !r->terms_predated;
    if (!rendered || r->carried.notes[0] != '\0') {
        r->contract.edits[0] =
            (struct token_edit){arena_printf(a, "// Restores the rules of version %lld.\nrules",
                                             (long long)old->version),
                                1};
    }
    TRY(tokens_write(&r->contract.tokens, r->contract.edits, true, a, &body, reterr));
    *ret = bytes_text(arena_printf(a, "%.*s%s", BYTES_ARG(body), r->carried.appended));
    if (!rendered) {
        *ret = notice_reduce(*ret, a);
        return err_ok();
    }
    TRY(template_settings_put(
        &header->settings,
        setting_of(SETTING_EFFECTIVE, "", setting_day(r->request->effective, a), a), reterr));
    body = bytes_of(ret->data + header->size, ret->size - header->size);
    return template_header_write(header, body, a, ret, reterr);
}

static err write_both(struct restorer *r, struct restored *ret, struct errtext *reterr)
{
    ret->notes = r->carried.notes;
    ret->policy = r->request->policy;
    TRY(write_contract(r, &ret->text, reterr));
    return r->policy.edits == NULL ? err_ok()
                                   : tokens_write(&r->policy.tokens, r->policy.edits, true,
                                                  r->arena, &ret->policy, reterr);
}

/* ---- checking ---- */

static void remove_test(struct source *s, size_t index)
{
    const struct source_tokens *k = &s->tokens;
    for (size_t i = 0; i < k->count; i = tokens_skip(k, i)) {
        if (tokens_test_end(k, i) > 0 && index-- == 0) {
            s->edits[i] = (struct token_edit){
                "// A test was removed: it fails with the new date or limits.\n",
                tokens_test_end(k, i)};
        }
    }
}

static err compile(const struct restorer *r, struct restored *out, struct errtext *reterr)
{
    struct rules_diag diag;
    rules_program_free(out->program);
    out->program = NULL;
    const err e = rules_compile(r->request->env, out->text, &out->program, &diag);
    return failed(e) ? err_fail(reterr, ERR_INVALID, "line %u: %s", diag.line, diag.message) : e;
}

/* A test must not block an emergency. It passed when these rules were first deployed. */
static void remove_failing_tests(struct restorer *r, struct restored *out)
{
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < out->program->test_count; i++) {
        struct rules_test_result result;
        rules_test_run(out->program, i, &steps, &result);
        if (!result.passed) {
            remove_test(&r->contract, i);
            out->tests_removed++;
        }
    }
}

/* A policy that did not compile before stays as it was. */
static err check_policy(struct restorer *r, struct restored *out, struct errtext *reterr)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    struct rules_diag unused;
    int64_t steps = RULES_TESTS_STEPS_MAX;
    if (failed(rules_policy_compile(out->program, out->policy, &policy, &diag))) {
        const bool compiled =
            !failed(rules_policy_compile(r->request->old, r->request->policy, &policy, &unused));
        rules_policy_free(compiled ? policy : NULL);
        return compiled ? err_fail(reterr, ERR_INVALID, "read policy, line %u: %s", diag.line,
                                   diag.message)
                        : err_ok();
    }
    for (size_t i = 0; i < rules_policy_facts(policy)->test_count; i++) {
        struct rules_test_result result;
        rules_policy_test_run(policy, i, &steps, &result);
        if (!result.passed) {
            remove_test(&r->policy, i);
            out->tests_removed++;
        }
    }
    rules_policy_free(policy);
    return err_ok();
}

err restore_build(const struct restore_request *request, struct arena *a, struct restored *ret,
                  struct errtext *reterr)
{
    const int64_t last = request->latest->facts.version;
    /* The successor check refuses a number that cannot grow. */
    struct restorer r = {
        .request = request, .arena = a, .version = last + (last < INT64_MAX), .replaces = last};
    *ret = (struct restored){.notes = ""};
    TRY(edit(&r, reterr));
    TRY(write_both(&r, ret, reterr));
    err e = compile(&r, ret, reterr);
    if (failed(e) && carry_over_list_limits(&r.carried)) {
        TRY(write_both(&r, ret, reterr));
        e = compile(&r, ret, reterr);
    }
    TRY(e);
    remove_failing_tests(&r, ret);
    if (r.policy.edits != NULL) {
        TRY(check_policy(&r, ret, reterr));
    }
    if (ret->tests_removed > 0) {
        TRY(write_both(&r, ret, reterr));
        TRY(compile(&r, ret, reterr));
    }
    return rules_successor_check(request->latest, ret->program, reterr);
}

/* ---- comparing ---- */

static bool same_code(struct bytes one, struct bytes other, struct arena *a)
{
    struct source_tokens x = {0};
    struct source_tokens y = {0};
    return bytes_equal(one, other) ||
           (one.size > 0 && other.size > 0 && !failed(tokens_read(one, a, &x, NULL)) &&
            !failed(tokens_read(other, a, &y, NULL)) && tokens_same_code(&x, &y));
}

struct restore_match restore_compare(const struct rules_program *old, struct bytes old_policy,
                                     const struct rules_program *next, struct bytes next_policy,
                                     struct arena *a)
{
    const struct rules_env env = {.level = RULES_LEVEL_LAST};
    const struct restore_request request = {old, old_policy, next, next->facts.effective, &env};
    struct restorer r = {.request = &request,
                         .arena = a,
                         .version = next->facts.version,
                         .replaces = next->facts.replaces};
    struct restored derived = {.notes = ""};
    if (old->event_count != next->event_count || failed(edit(&r, NULL))) {
        return (struct restore_match){.notes = ""};
    }
    (void)carry_over_list_limits(&r.carried);
    if (failed(write_both(&r, &derived, NULL)) || !same_code(derived.text, next->facts.text, a)) {
        return (struct restore_match){.notes = ""};
    }
    return (struct restore_match){true, same_code(derived.policy, next_policy, a), derived.notes};
}
