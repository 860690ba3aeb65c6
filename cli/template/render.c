#include "cli/template/render.h"

#include "cli/template/exact.h"
#include "cli/template/header.h"
#include "cli/template/tokens.h"
#include "cli/template/values.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/modules/notice.h"

struct renderer {
    const struct contract_template *from;
    const struct template_settings *settings;
    struct arena *arena;
    int64_t version;
    bool keep_tests;
    struct source_tokens tokens;
    struct token_edit *edits; /* by first token */
    const char *merged_signers;
};

static err begin(struct renderer *r, struct bytes text, struct errtext *reterr)
{
    TRY(tokens_read(text, r->arena, &r->tokens, reterr));
    r->edits = arena_new(r->arena, r->tokens.count + 2, sizeof *r->edits);
    return err_ok();
}

static const char *value_of(const struct renderer *r, enum setting_kind kind, const char *name)
{
    const char *given = template_settings_text(r->settings, kind, name);
    return given != NULL ? given : template_settings_text(&r->from->defaults, kind, name);
}

static const char *party_of(const struct renderer *r, const char *role)
{
    while (template_settings_find(r->settings, SETTING_PARTY, role) == NULL) {
        const struct template_setting *sample =
            template_settings_find(&r->from->defaults, SETTING_PARTY, role);
        if (sample == NULL || sample->stand_in == NULL) {
            break;
        }
        role = sample->stand_in;
    }
    return value_of(r, SETTING_PARTY, role);
}

static const char *party_at(const struct renderer *r, size_t token)
{
    return party_of(r, arena_text(r->arena, r->tokens.at[token].text));
}

/* ---- declarations of a contract ---- */

static void edit_heading(struct renderer *r)
{
    const size_t name = tokens_find(&r->tokens, 0, "contract") + 1;
    const char *replaces =
        r->version == 1 ? "" : arena_printf(r->arena, " replaces %lld", (long long)r->version - 1);
    r->edits[name] = (struct token_edit){
        arena_printf(r->arena, "%s version %lld effective %s%s\n%s", value_of(r, SETTING_NAME, ""),
                     (long long)r->version, value_of(r, SETTING_EFFECTIVE, ""), replaces,
                     setting_quote(value_of(r, SETTING_TITLE, ""), r->arena)),
        tokens_next_declaration(&r->tokens, tokens_name_end(&r->tokens, name))};
}

static void edit_party_in_tests(struct renderer *r, struct bytes sample, const char *party)
{
    const struct source_tokens *k = &r->tokens;
    const char *literal = setting_quote(party, r->arena);
    size_t test_end = 0;
    for (size_t i = 0; i < k->count; i++) {
        if (i >= test_end) {
            test_end = tokens_test_end(k, i);
        } else if (k->at[i].kind == TOKEN_STRING && bytes_equal(k->at[i].text, sample)) {
            r->edits[i] = (struct token_edit){literal, i + 1};
        }
    }
}

static void edit_party(struct renderer *r, const struct party *party)
{
    const char *name = party_at(r, party->token);
    const size_t value = (size_t)party->token + 2;
    r->edits[value] = (struct token_edit){setting_quote(name, r->arena), value + 1};
    if (r->keep_tests) {
        edit_party_in_tests(r, party->text, name);
    }
}

static void edit_term(struct renderer *r, const struct template_setting *s)
{
    const struct term *term = program_term(r->from->program, bytes_text(s->name));
    struct setting_value *values = arena_new(r->arena, s->count, sizeof *values);
    for (size_t i = 0; i < s->count; i++) {
        values[i].text = template_literal(term->type, s->values[i].text, r->arena);
        values[i].from = s->values[i].from;
    }
    const struct template_setting code = {.values = values, .count = s->count};
    const size_t first = tokens_find(&r->tokens, term->token, "=") + 1;
    r->edits[first] = (struct token_edit){setting_display(&code, r->arena),
                                          tokens_next_declaration(&r->tokens, first)};
}

/* The words of "a | b | c" as an enumeration in source code. */
static const char *enumeration_of(const char *words, struct arena *a)
{
    const char *code = "";
    for (const char *at = words;; at++) {
        at += strspn(at, " ");
        size_t size = strcspn(at, "|");
        const char *end = at + size;
        while (size > 0 && at[size - 1] == ' ') {
            size--;
        }
        code = arena_printf(a, "%s%s%s", code, code[0] == '\0' ? "" : " | ",
                            setting_quote(arena_text(a, bytes_of(at, size)), a));
        at = end;
        if (*at == '\0') {
            return code;
        }
    }
}

/* A term whose default is "a | b | c" sets the words of every enumeration with just these words.
 * The template's tests name its own words, so a text with tests keeps those. */
static err edit_enumerations(struct renderer *r, const struct template_setting *s,
                             struct errtext *reterr)
{
    const char *sample = template_settings_text(&r->from->defaults, s->kind, s->name);
    if (r->keep_tests || sample == NULL || strstr(sample, " | ") == NULL) {
        return err_ok();
    }
    const char *old = enumeration_of(sample, r->arena);
    const char *new = enumeration_of(s->values[0].text, r->arena);
    if (s->count > 1) {
        return setting_refuse(s, reterr,
                              "cannot change once the contract is deployed, and takes "
                              "one value like '%s'",
                              sample);
    }
    const bool has_empty_word = strncmp(new, "\"\"", 2) == 0 || strstr(new, "| \"\"") != NULL;
    if (strchr(s->values[0].text, '|') == NULL || has_empty_word) {
        return setting_refuse(s, reterr, "needs two or more names, like '%s'", sample);
    }
    for (size_t first = 0; first < r->tokens.count; first++) {
        size_t end = first + 1;
        while (end + 1 < r->tokens.count && token_is(&r->tokens.at[end], "|")) {
            end += 2;
        }
        const char *words = end > first + 1 ? tokens_join(&r->tokens, first, end, r->arena) : NULL;
        if (words != NULL && strcmp(enumeration_of(words, r->arena), old) == 0) {
            r->edits[first] = (struct token_edit){new, end};
        }
        first = end - 1;
    }
    return err_ok();
}

/* `define exact_reads(): bool = false` tells a released contract of that setting. */
static void edit_exact_reads(struct renderer *r)
{
    enum { NAME_TO_VALUE = 6 }; /* exact_reads ( ) : bool = */
    const char *exact = template_settings_text(r->settings, SETTING_EXACT_READS, "");
    const struct source_tokens *k = &r->tokens;
    for (size_t i = 1; exact != NULL && i + NAME_TO_VALUE < k->count; i++) {
        if (token_is(&k->at[i - 1], "define") && token_is(&k->at[i], "exact_reads") &&
            token_is(&k->at[i + NAME_TO_VALUE], "false")) {
            r->edits[i + NAME_TO_VALUE] = (struct token_edit){exact, i + NAME_TO_VALUE + 1};
        }
    }
}

/* The language refuses `signed by a and b` if both are one party, which therefore signs once. */
static void merge_signers(struct renderer *r, const struct event *e)
{
    bool merged = false;
    for (size_t i = 1; i < e->signer_count; i++) {
        const size_t token = e->signer_tokens[i];
        for (size_t earlier = 0; earlier < i; earlier++) {
            if (strcmp(party_at(r, token), party_at(r, e->signer_tokens[earlier])) == 0) {
                r->edits[token - 1] = (struct token_edit){"", token + 1};
                merged = true;
            }
        }
    }
    if (merged) {
        r->merged_signers =
            arena_printf(r->arena, "%s%s%.*s", r->merged_signers,
                         r->merged_signers[0] == '\0' ? "" : ", ", BYTES_ARG(e->name));
    }
}

/* ---- contracts and policies ---- */

static void edit_references(struct renderer *r)
{
    const struct source_tokens *k = &r->tokens;
    const char *zone = template_settings_text(r->settings, SETTING_ZONE, "");
    for (size_t i = 0; i < k->count; i++) {
        const size_t at = zone == NULL ? 0 : tokens_zone(k, i);
        if (at > 0) {
            r->edits[at] = (struct token_edit){setting_quote(zone, r->arena), at + 1};
        }
        if (k->at[i].kind == TOKEN_NAME && k->at[i].text.data[0] <= 'Z') {
            const char *unit = arena_text(r->arena, k->at[i].text);
            r->edits[i] = (struct token_edit){
                template_settings_text(r->settings, SETTING_MEASURE, unit), i + 1};
        }
    }
    for (size_t i = 0; i < k->count; i = tokens_skip(k, i)) {
        const size_t first = tokens_used_contract(k, i);
        if (first > 0) {
            const size_t end = tokens_name_end(k, first);
            const char *name = tokens_join(k, first, end, r->arena);
            r->edits[first] = (struct token_edit){value_of(r, SETTING_USES, name), end};
        }
    }
}

static err render_body(struct renderer *r, struct bytes *ret, struct errtext *reterr)
{
    const struct rules_program *p = r->from->program;
    r->merged_signers = "";
    TRY(begin(r, r->from->source.text, reterr));
    edit_references(r);
    edit_heading(r);
    edit_exact_reads(r);
    for (size_t i = 0; i < p->party_count; i++) {
        edit_party(r, p->parties[i]);
    }
    for (size_t i = 0; i < r->settings->count; i++) {
        if (r->settings->list[i].kind == SETTING_TERM) {
            edit_term(r, &r->settings->list[i]);
            TRY(edit_enumerations(r, &r->settings->list[i], reterr));
        }
    }
    for (size_t i = 0; i < p->event_count; i++) {
        merge_signers(r, p->events[i]);
    }
    return tokens_write(&r->tokens, r->edits, r->keep_tests, r->arena, ret, reterr);
}

static struct bytes with_chosen_parts(const struct renderer *r, struct bytes text)
{
    return optional_lines_render(text, &r->from->optional, template_parts_on(r->from, r->settings),
                                 r->arena);
}

static err render_contract(struct renderer *r, struct bytes *ret, struct errtext *reterr)
{
    const struct contract_template *t = r->from;
    if (t->optional.count == 0) {
        return render_body(r, ret, reterr);
    }
    struct template_source source = t->source;
    source.text = with_chosen_parts(r, source.text);
    source.policy = with_chosen_parts(r, source.policy);
    struct contract_template *variant = arena_new(r->arena, 1, sizeof *variant);
    err e = template_open(&source, &t->program->env, r->arena, variant, reterr);
    r->from = variant;
    e = failed(e) ? e : render_body(r, ret, reterr);
    r->from = t;
    template_close(variant);
    return e;
}

/* Gives the tests of the example file the parties and currencies of the settings. */
static err render_example(struct renderer *r, struct bytes *ret, struct errtext *reterr)
{
    const struct template_settings *samples = &r->from->defaults;
    TRY(begin(r, with_chosen_parts(r, r->from->source.example), reterr));
    edit_references(r);
    for (const struct template_setting *s = samples->list; s < samples->list + samples->count;
         s++) {
        if (s->kind == SETTING_PARTY) {
            edit_party_in_tests(r, bytes_text(s->values[0].text), party_of(r, s->name));
        }
    }
    return tokens_write(&r->tokens, r->edits, r->keep_tests, r->arena, ret, reterr);
}

static err render_policy(struct renderer *r, struct bytes *ret, struct errtext *reterr)
{
    const char *exact = value_of(r, SETTING_EXACT_READS, "");
    struct template_source chosen = r->from->source;
    chosen.policy = with_chosen_parts(r, chosen.policy);
    chosen.exact = with_chosen_parts(r, chosen.exact);
    struct bytes source = chosen.policy;
    if (exact != NULL && strcmp(exact, "true") == 0) {
        TRY(template_exact_policy(&chosen, r->arena, &source, reterr));
    }
    TRY(begin(r, notice_reduce(source, r->arena), reterr));
    edit_references(r);
    const size_t at = tokens_find(&r->tokens, 0, "version") + 1;
    r->edits[at] =
        (struct token_edit){arena_printf(r->arena, "%lld", (long long)r->version), at + 1};
    return tokens_write(&r->tokens, r->edits, r->keep_tests, r->arena, ret, reterr);
}

/* An event faults if it reads a term before the term's first date. */
static err check_first_values(const struct renderer *r, struct errtext *reterr)
{
    const char *effective = value_of(r, SETTING_EFFECTIVE, "");
    int32_t day = 0;
    (void)rules_day_parse(bytes_text(effective), &day);
    for (size_t i = 0; i < r->settings->count; i++) {
        const struct template_setting *s = &r->settings->list[i];
        const struct template_setting *sample =
            template_settings_find(&r->from->defaults, s->kind, s->name);
        if (s->values[0].from > day && s->values[0].from > sample->values[0].from) {
            return setting_refuse(s, reterr, "has no value on %s; start a list with an undated one",
                                  effective);
        }
    }
    return err_ok();
}

err template_render(const struct contract_template *t, const struct template_settings *settings,
                    int64_t version, struct template_output *ret, struct errtext *reterr)
{
    struct renderer r = {
        .from = t, .settings = &ret->settings, .arena = t->arena, .version = version};
    struct bytes body = {0};
    TRY(template_check_settings(t, settings, &ret->settings, reterr));
    ret->source =
        (struct template_source){.name = template_settings_text(settings, SETTING_NAME, "")};
    if (ret->source.name == NULL) {
        return err_fail(reterr, ERR_INVALID, "name: is required, for example `name: solar.hill`");
    }
    TRY(check_first_values(&r, reterr));
    TRY(render_contract(&r, &body, reterr));
    ret->merged_signers = r.merged_signers;
    TRY(template_header_add(t, &ret->settings, notice_reduce(body, t->arena), &ret->source.text,
                            reterr));
    return t->source.policy.size == 0 ? err_ok() : render_policy(&r, &ret->source.policy, reterr);
}

err template_render_with_tests(const struct contract_template *t,
                               const struct template_settings *checked, struct template_source *ret,
                               struct errtext *reterr)
{
    struct renderer r = {
        .from = t, .settings = checked, .arena = t->arena, .version = 1, .keep_tests = true};
    *ret = (struct template_source){.name = t->source.name};
    TRY(render_contract(&r, &ret->text, reterr));
    return t->program->test_count > 0 ? err_ok() : render_example(&r, &ret->example, reterr);
}
