#include "cli/template/template.h"

#include "base/hex.h"
#include "base/limits.h"
#include "base/utf8.h"
#include "cli/template/tokens.h"
#include "cli/template/values.h"
#include "crypto/sha256.h"
#include "rules/access/policy_leaks.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/policy_tests.h"
#include "rules/tools/test_file.h"
#include "rules/tools/wrong_charges.h"

enum { HASH_TEXT_SIZE = 2 * RULES_HASH_SIZE + 1, COMMENT_BYTES_MAX = 4096 };

static void hash_text(struct bytes text, char hex[HASH_TEXT_SIZE])
{
    uint8_t hash[RULES_HASH_SIZE];
    sha256(text.data, text.size, hash);
    hex_encode(bytes_of(hash, sizeof hash), hex);
}

const char *template_hash(struct bytes text, struct arena *a)
{
    char *hex = arena_new(a, HASH_TEXT_SIZE, 1);
    hash_text(text, hex);
    return hex;
}

/* The text as it was released with its tests at the end; otherwise the text itself. */
static struct bytes identifying_text(const struct template_source *source)
{
    const struct bytes text = source->text;
    const struct bytes test = bytes_text("\ntest \"");
    if (!source->delivered || memmem(text.data, text.size, test.data, test.size) != NULL) {
        return text;
    }
    for (size_t i = TEMPLATES_CURRENT; i < TEMPLATES_COUNT; i++) {
        const struct bytes old = TEMPLATES[i].text;
        if (bytes_has_prefix(old, text) &&
            bytes_has_prefix(bytes_of(old.data + text.size, old.size - text.size), test)) {
            return old;
        }
    }
    return text;
}

const char *template_identity(const struct template_source *source, struct arena *a)
{
    return template_hash(identifying_text(source), a);
}

static bool has_hash(struct bytes text, const char *sha256_hex)
{
    char hex[HASH_TEXT_SIZE];
    hash_text(text, hex);
    return strcmp(hex, sha256_hex) == 0;
}

const struct template_source *template_by_name(const char *name)
{
    for (size_t i = 0; i < TEMPLATES_CURRENT; i++) {
        if (strcmp(TEMPLATES[i].name, name) == 0) {
            return &TEMPLATES[i];
        }
    }
    return NULL;
}

const struct template_source *template_by_hash(const char *sha256_hex)
{
    for (size_t i = 0; i < TEMPLATES_COUNT; i++) {
        const struct bytes released = identifying_text(&TEMPLATES[i]);
        if (has_hash(TEMPLATES[i].text, sha256_hex) ||
            (released.size > TEMPLATES[i].text.size && has_hash(released, sha256_hex))) {
            return &TEMPLATES[i];
        }
    }
    return NULL;
}

static bool absent_or_equal(struct bytes given, struct bytes delivered)
{
    return given.size == 0 || bytes_equal(given, delivered);
}

const struct template_source *template_unedited(const struct template_source *source)
{
    for (const struct template_source *t = TEMPLATES; t < TEMPLATES + TEMPLATES_COUNT; t++) {
        if (bytes_equal(source->text, t->text) && absent_or_equal(source->policy, t->policy)) {
            return t;
        }
    }
    return NULL;
}

const struct template_source *template_earlier(const struct template_source *delivered)
{
    for (const struct template_source *t = delivered + 1; t < TEMPLATES + TEMPLATES_COUNT; t++) {
        if (strcmp(t->name, delivered->name) == 0 &&
            !bytes_equal(identifying_text(t), identifying_text(delivered))) {
            return t;
        }
    }
    return NULL;
}

/* ---- defaults ---- */

static const char *line_start(const char *text, const char *at)
{
    while (at > text && at[-1] != '\n') {
        at--;
    }
    return at;
}

static void put_comment(struct buf *out, const char *slashes)
{
    const char *words = slashes + strspn(slashes, "/ ");
    buf_printf(out, "%.*s\n", (int)strcspn(words, "\n"), words);
}

/* Takes the comments directly above and behind a declaration. A review mark in a comment above also
 * covers the following declarations, up to the next comment or empty line. */
static void describe(const struct source_tokens *k, size_t token, struct arena *a,
                     struct template_setting *s)
{
    const char *text = (const char *)k->text.data;
    const char *own = line_start(text, text + k->at[token].offset);
    const char *group = own;
    while (group > text && strchr("/\n", *line_start(text, group - 1)) == NULL) {
        group = line_start(text, group - 1);
    }
    const char *above = group;
    while (above > text && strncmp(line_start(text, above - 1), "//", 2) == 0) {
        above = line_start(text, above - 1);
    }
    struct buf comment;
    buf_init_in(&comment, a, COMMENT_BYTES_MAX);
    for (; above < group; above += strcspn(above, "\n") + 1) {
        put_comment(&comment, above);
    }
    const size_t inherited = group == own ? 0 : comment.size;
    while (token + 1 < k->count && k->at[token + 1].line == k->at[token].line) {
        token++;
    }
    const char *behind = text + k->at[token].offset + k->at[token].size;
    if (behind[strspn(behind, " ")] == '/') {
        put_comment(&comment, behind);
    }
    const char *all = arena_text(a, buf_bytes(&comment));
    s->needs_review = strstr(all, "check before use") != NULL;
    s->comment = all + inherited;
}

static err add_default(struct contract_template *t, enum setting_kind kind, const char *name,
                       struct bytes value, struct errtext *reterr)
{
    static const char *const COMMENTS[SETTING_KINDS] = {
        [SETTING_NAME] = "Required. Unique on the ledger, and permanent.",
        [SETTING_TITLE] = "Shown to voters and users.",
        [SETTING_EFFECTIVE] = "The first day to which the contract applies.",
        [SETTING_ZONE] = "The time zone of its days and deadlines.",
        [SETTING_EXACT_READS] = "If true, each role reads only its own cases.",
        [SETTING_USES] = "the name of this contract on your ledger",
        [SETTING_MEASURE] = "another currency; amounts are not converted",
    };
    struct template_setting s = setting_of(kind, name, arena_text(t->arena, value), t->arena);
    s.comment = COMMENTS[kind];
    return template_settings_put(&t->defaults, s, reterr);
}

/* What follows a mark in a comment, up to one of the characters `ends`; NULL without the mark. */
static const char *text_after(const char *comment, const char *mark, const char *ends,
                              struct arena *a)
{
    const char *at = strstr(comment, mark);
    if (at == NULL) {
        return NULL;
    }
    at += strlen(mark);
    return arena_printf(a, "%.*s", (int)strcspn(at, ends), at);
}

/* A role that a later version adds must not go to the sample's party when older settings omit it.
 * Its comment names an earlier role, whose party then has both. */
static const char *stand_in_of(const struct contract_template *t, const char *comment)
{
    const char *role = text_after(comment, "if omitted: ", " .,;\r\n", t->arena);
    const bool is_known =
        role != NULL && template_settings_find(&t->defaults, SETTING_PARTY, role) != NULL;
    return is_known ? role : NULL;
}

static err add_declarations(struct contract_template *t, const struct source_tokens *k,
                            struct errtext *reterr)
{
    const struct rules_program *p = t->program;
    struct template_setting s;
    for (size_t i = 0; i < p->party_count; i++) {
        s = setting_of(SETTING_PARTY, arena_text(t->arena, p->parties[i]->name),
                       arena_text(t->arena, p->parties[i]->text), t->arena);
        describe(k, p->parties[i]->token, t->arena, &s);
        s.stand_in = stand_in_of(t, s.comment);
        TRY(template_settings_put(&t->defaults, s, reterr));
    }
    for (size_t i = 0; i < p->term_count; i++) {
        if (template_term_setting(p, p->terms[i], t->arena, &s)) {
            describe(k, p->terms[i]->token, t->arena, &s);
            s.upgraded = text_after(s.comment, "if upgraded: ", ";\r\n", t->arena);
            TRY(template_settings_put(&t->defaults, s, reterr));
        }
    }
    for (size_t i = 0; i < p->measure_count; i++) {
        const char *name = arena_text(t->arena, p->measures[i]->name);
        if (template_is_currency(name)) {
            TRY(add_default(t, SETTING_MEASURE, name, bytes_text(name), reterr));
        }
    }
    return err_ok();
}

static err add_uses(struct contract_template *t, const struct source_tokens *k,
                    struct errtext *reterr)
{
    for (size_t i = 0; i < k->count; i = tokens_skip(k, i)) {
        const size_t first = tokens_used_contract(k, i);
        if (first > 0) {
            const char *name = tokens_join(k, first, tokens_name_end(k, first), t->arena);
            if (template_settings_find(&t->defaults, SETTING_USES, name) == NULL) {
                TRY(add_default(t, SETTING_USES, name, bytes_text(name), reterr));
            }
        }
    }
    return err_ok();
}

static err add_optional_contracts(struct contract_template *t, struct errtext *reterr)
{
    TRY(optional_parts_find(t->source.text, t->source.policy, t->arena, &t->optional, reterr));
    for (size_t i = 0; i < t->optional.count; i++) {
        const char *name = t->optional.list[i].contract;
        struct template_setting s = setting_of(SETTING_USES, name, name, t->arena);
        s.comment = "its name on your ledger; omit this line to go without it";
        s.is_optional = true;
        TRY(template_settings_put(&t->defaults, s, reterr));
    }
    return err_ok();
}

/* Empty if the contract uses no zone, or several. */
static struct bytes only_zone(const struct source_tokens *k)
{
    struct bytes zone = {0};
    for (size_t i = 0; i < k->count;
         i = tokens_test_end(k, i) > 0 ? tokens_test_end(k, i) : i + 1) {
        const size_t at = tokens_zone(k, i);
        if (at > 0 && zone.size > 0 && !bytes_equal(zone, k->at[at].text)) {
            return (struct bytes){0};
        }
        if (at > 0) {
            zone = k->at[at].text;
        }
    }
    return zone;
}

static err find_defaults(struct contract_template *t, const struct source_tokens *k,
                         struct errtext *reterr)
{
    const struct rules_facts *f = rules_program_facts(t->program);
    const struct bytes zone = only_zone(k);
    struct source_tokens policy = {0};
    char day[11];
    rules_day_print(f->effective, day);
    TRY(add_default(t, SETTING_NAME, "", f->contract, reterr));
    TRY(add_default(t, SETTING_TITLE, "", f->title, reterr));
    TRY(add_default(t, SETTING_EFFECTIVE, "", bytes_text(day), reterr));
    if (zone.size > 0) {
        TRY(add_default(t, SETTING_ZONE, "", zone, reterr));
    }
    if (t->source.exact.size > 0) {
        TRY(add_default(t, SETTING_EXACT_READS, "", bytes_text("false"), reterr));
    }
    TRY(add_declarations(t, k, reterr));
    TRY(add_uses(t, k, reterr));
    TRY(add_optional_contracts(t, reterr));
    if (t->source.policy.size > 0) {
        TRY(tokens_read(t->source.policy, t->arena, &policy, reterr));
    }
    return add_uses(t, &policy, reterr);
}

/* ---- compiling ---- */

static err add_missing_measures(struct contract_template *t, const struct source_tokens *k,
                                struct rules_env *env, struct errtext *reterr)
{
    for (size_t i = 0; i + 3 < k->count; i = tokens_skip(k, i)) {
        const struct token *at = &k->at[i];
        struct rules_measure known;
        struct rules_registry *extended = NULL;
        if (!token_is(at, "measure") || !token_is(at + 2, "to") ||
            rules_registry_find(env->registry, at[1].text, &known)) {
            continue;
        }
        const char *line = arena_printf(t->arena, "measure %.*s to %.*s", BYTES_ARG(at[1].text),
                                        BYTES_ARG(at[3].text));
        TRY(rules_registry_extend(env->registry, bytes_text(line), RULES_LEVEL_LAST, &extended,
                                  reterr));
        rules_registry_free(t->registry);
        env->registry = t->registry = extended;
        t->missing_measures = arena_printf(t->arena, "%s%s\n", t->missing_measures, line);
    }
    return err_ok();
}

/* Quotes the line, because a rendered contract that does not compile is never written. */
static err compile_error(struct rules_diag *diag, struct errtext *reterr)
{
    const char *comment = strstr(diag->source, "  //");
    size_t size = comment == NULL ? strlen(diag->source) : (size_t)(comment - diag->source);
    while (!utf8_valid(bytes_of(diag->source, size))) {
        size--;
    }
    return err_fail(reterr, ERR_INVALID, "%s, in `%.*s`", diag->message,
                    (int)utf8_make_plain(diag->source, size), diag->source);
}

err template_open(const struct template_source *source, const struct rules_env *env,
                  struct arena *a, struct contract_template *ret, struct errtext *reterr)
{
    struct rules_env extended = *env;
    struct source_tokens tokens = {0};
    *ret = (struct contract_template){.source = *source, .arena = a, .missing_measures = ""};
    TRY(tokens_read(source->text, a, &tokens, reterr));
    TRY(add_missing_measures(ret, &tokens, &extended, reterr));
    if (failed(rules_compile(&extended, source->text, &ret->program, &ret->diag))) {
        return compile_error(&ret->diag, reterr);
    }
    return find_defaults(ret, &tokens, reterr);
}

err template_open_example(const struct template_source *source, const struct rules_env *env,
                          struct arena *a, struct contract_template *ret, struct errtext *reterr)
{
    struct rules_diag diag;
    TRY(template_open(source, env, a, ret, reterr));
    if (ret->program->test_count == 0 &&
        failed(rules_test_file_compile(ret->program, source->example, &ret->example, &diag))) {
        return compile_error(&diag, reterr);
    }
    return err_ok();
}

uint32_t template_parts_on(const struct contract_template *t,
                           const struct template_settings *settings)
{
    uint32_t on = 0;
    for (size_t i = 0; i < t->optional.count; i++) {
        if (template_settings_find(settings, SETTING_USES, t->optional.list[i].contract) != NULL) {
            on |= (uint32_t)1 << i;
        }
    }
    return on;
}

uint32_t template_level_needed(const struct contract_template *t, uint32_t on)
{
    const struct bytes text = optional_lines_render(t->source.text, &t->optional, on, t->arena);
    struct rules_env env = t->program->env;
    for (env.level = RULES_LEVEL_FIRST; env.level <= RULES_LEVEL_LAST; env.level++) {
        struct rules_program *program = NULL;
        struct rules_diag diag;
        if (!failed(rules_compile(&env, text, &program, &diag))) {
            rules_program_free(program);
            return env.level;
        }
    }
    return UINT32_MAX;
}

static err test_result(const struct rules_test_result *r, struct errtext *reterr)
{
    return r->passed ? err_ok()
                     : err_fail(reterr, ERR_INVALID, "line %u: test \"%.*s\": %s", r->line,
                                BYTES_ARG(r->name), r->message);
}

static err test_policy(const struct rules_program *program, struct bytes text,
                       struct errtext *reterr)
{
    struct rules_test_result result;
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    int64_t steps = RULES_TESTS_STEPS_MAX;
    err e = rules_policy_compile(program, text, &policy, &diag);
    e = failed(e) ? compile_error(&diag, reterr) : rules_policy_leaks_check(policy, reterr);
    for (size_t i = 0; !failed(e) && i < rules_policy_facts(policy)->test_count; i++) {
        rules_policy_test_run(policy, i, &steps, &result);
        e = test_result(&result, reterr);
    }
    rules_policy_free(policy);
    return e;
}

err template_check_charges(const struct contract_template *t, struct errtext *reterr)
{
    struct rules_diag diag;
    return failed(rules_charges_check(t->program, &diag)) ? compile_error(&diag, reterr) : err_ok();
}

err template_test(const struct contract_template *t, struct errtext *reterr)
{
    struct rules_test_result result;
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < t->program->test_count; i++) {
        rules_test_run(t->program, i, &steps, &result);
        TRY(test_result(&result, reterr));
    }
    const err e =
        t->source.policy.size > 0 ? test_policy(t->program, t->source.policy, reterr) : err_ok();
    return failed(e) ? err_wrapf(reterr, e, "read policy") : e;
}

void template_close(struct contract_template *t)
{
    rules_program_free(t->example);
    rules_program_free(t->program);
    rules_registry_free(t->registry);
    t->example = NULL;
    t->program = NULL;
    t->registry = NULL;
}
