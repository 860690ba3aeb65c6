#include "cli/governance/read_widening.h"

#include <string.h>

#include "base/scoped.h"
#include "cli/common/policy_show.h"
#include "cli/template/template.h"
#include "cli/template/tokens.h"
#include "input/json_access.h"
#include "rules/access/policy_model.h"
#include "rules/access/rights.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

/* What one version lets whom read. */
struct rights {
    json_t *granted;   /* "meaning of the reader, data": [reader, data] */
    json_t *sensitive; /* data: true */
    json_t *secret;    /* likewise */
    struct arena *arena;
    struct source_tokens source; /* the contract, then the policy */
};

static void grant(struct rights *r, const char *meaning, const char *reader, const char *data)
{
    json_object_set_new_nocheck(r->granted, arena_printf(r->arena, "%s, %s", meaning, data),
                                json_pack("[s,s]", reader, data));
}

static void grant_inferred(struct rights *r, const struct rules_viewer *v, const char *kind,
                           struct bytes name)
{
    const char *party = arena_text(r->arena, v->party);
    grant(r, party, party, arena_printf(r->arena, "%s %.*s", kind, BYTES_ARG(name)));
}

static void add_inferred(struct rights *r, const struct read_rules *rules)
{
    const struct rules_program *p = rules->program;
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    if (rules->policy.size == 0 || failed(rules_policy_compile(p, rules->policy, &policy, &diag))) {
        policy = NULL;
    }
    const struct rules_rights all = rules_rights_under(p, rules->policy, policy, r->arena);
    for (const struct rules_viewer *v = all.viewers; v < all.viewers + all.viewer_count; v++) {
        for (size_t i = 0; i < p->table_count; i++) {
            if (v->tables[i]) {
                grant_inferred(r, v, "table", p->tables[i]->name);
            }
        }
        for (size_t i = 0; i < p->family_count; i++) {
            if (v->families[i]) {
                grant_inferred(r, v, "account", p->families[i]->name);
            }
        }
        for (size_t i = 0; i < p->event_count; i++) {
            if (v->events[i]) {
                grant_inferred(r, v, "event", p->events[i]->name);
            }
        }
    }
    rules_policy_free(policy);
}

/* The token that names the declaration at i, if a reader's meaning can depend on it; or NULL. */
static const struct token *declared_name(const struct token *k)
{
    if (token_is(k, "representatives") && k[1].kind == TOKEN_STRING) {
        return k;
    }
    const bool named = token_is(k, "party") || token_is(k, "term") || token_is(k, "parameter") ||
                       token_is(k, "define") || token_is(k, "uses");
    return named && k[1].kind == TOKEN_NAME ? k + 1 : NULL;
}

static void add_tokens(const struct source_tokens *k, size_t first, size_t end, json_t *names,
                       struct buf *text)
{
    for (size_t i = first; i < end; i++) {
        buf_put_sized(text, k->at[i].text);
        if (k->at[i].kind == TOKEN_NAME) {
            json_object_setn_new(names, (const char *)k->at[i].text.data, k->at[i].text.size,
                                 json_true());
        }
    }
}

/* A hash of the reader and of every declaration that it depends on: `to board` means another reader
 * if `board` is another party. */
static const char *meaning_of(struct rights *r, const char *reader)
{
    const struct source_tokens *k = &r->source;
    struct source_tokens own = {0};
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct buf text;
    json_auto_t *names = json_object();
    buf_init_in(&text, &a, TEMPLATE_ARENA_MAX / 16);
    bool *added = arena_new(&a, k->count + 1, sizeof *added);
    bool grown = !failed(tokens_read(bytes_text(reader), &a, &own, NULL));
    add_tokens(&own, 0, own.count, names, &text);
    while (grown) {
        grown = false;
        for (size_t i = 0; i < k->count; i = tokens_skip(k, i)) {
            const struct token *name = added[i] ? NULL : declared_name(&k->at[i]);
            if (name != NULL &&
                json_object_getn(names, (const char *)name->text.data, name->text.size) != NULL) {
                add_tokens(k, i, tokens_declaration_end(k, i), names, &text);
                added[i] = grown = true;
            }
        }
    }
    const char *hash = template_hash(buf_bytes(&text), r->arena);
    return hash;
}

static void add_statement(struct rights *r, const json_t *statement)
{
    const char *kind = json_get_text_or_null(statement, "kind");
    const json_t *readers = json_object_get(statement, "readers");
    const json_t *data = json_object_get(statement, "data");
    const bool secret = strcmp(kind, "secret") == 0;
    for (size_t i = 0; (secret || strcmp(kind, "sensitive") == 0) && i < json_array_size(data);
         i++) {
        const char *name = json_string_value(json_array_get(data, i));
        json_object_set_new(r->sensitive, name, json_true());
        if (secret) {
            json_object_set_new(r->secret, name, json_true());
        }
    }
    for (size_t k = 0; strcmp(kind, "allow") == 0 && k < json_array_size(readers); k++) {
        const char *reader = json_string_value(json_array_get(readers, k));
        const char *meaning = meaning_of(r, reader);
        for (size_t i = 0; i < json_array_size(data); i++) {
            grant(r, meaning, reader, json_string_value(json_array_get(data, i)));
        }
    }
}

static struct rights rights_of(const struct read_rules *rules, struct arena *a)
{
    struct rights r = {
        .granted = json_object(), .sensitive = json_object(), .secret = json_object(), .arena = a};
    struct source_tokens policy = {0};
    json_auto_t *shown = policy_show_json(rules->program, rules->policy);
    const json_t *statements = json_object_get(shown, "statements");
    add_inferred(&r, rules);
    if (json_array_size(statements) > 0 && !failed(tokens_read(rules->policy, a, &policy, NULL))) {
        /* Without the policy's heading, which would count as part of the last declaration. */
        const size_t own = rules->program->token_count - 1;
        const size_t first = tokens_next_declaration(&policy, 0);
        struct token *both = arena_new(a, own + policy.count + 1, sizeof *both);
        memcpy(both, rules->program->tokens, own * sizeof *both);
        memcpy(both + own, policy.at + first, (policy.count - first) * sizeof *both);
        r.source = (struct source_tokens){.at = both, .count = own + policy.count - first};
    }
    for (size_t i = 0; i < json_array_size(statements); i++) {
        add_statement(&r, json_array_get(statements, i));
    }
    return r;
}

/* A table that is no longer secret is read by the parties in its rows. */
static void grant_revealed(const struct rights *had, struct rights *has)
{
    static const char READER[] = "each party that a row names";
    for (void *at = json_object_iter(had->secret); at != NULL;
         at = json_object_iter_next(had->secret, at)) {
        if (json_object_get(has->secret, json_object_iter_key(at)) == NULL) {
            grant(has, READER, READER, json_object_iter_key(at));
        }
    }
}

json_t *read_widening(const struct read_rules *before, const struct read_rules *after)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    json_t *readers = json_object();
    json_t *unmarked = json_array();
    const char *key;
    json_t *value;
    const struct rights had = rights_of(before, &a);
    struct rights has = rights_of(after, &a);
    grant_revealed(&had, &has);
    json_object_foreach(has.granted, key, value)
    {
        const char *reader = json_string_value(json_array_get(value, 0));
        if (json_object_get(had.granted, key) != NULL) {
            continue;
        }
        if (json_object_get(readers, reader) == NULL) {
            json_object_set_new(readers, reader, json_array());
        }
        json_array_append(json_object_get(readers, reader), json_array_get(value, 1));
    }
    json_object_foreach(had.sensitive, key, value)
    {
        if (json_object_get(has.sensitive, key) == NULL) {
            json_array_append_new(unmarked, json_string(key));
        }
    }
    json_decref(had.granted);
    json_decref(had.sensitive);
    json_decref(had.secret);
    json_decref(has.secret);
    json_decref(has.granted);
    json_decref(has.sensitive);
    return json_pack("{s:o,s:o}", "readers", readers, "not_sensitive", unmarked);
}

static struct rules_policy *policy_of(const struct read_rules *rules)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    const err e = rules_policy_compile(rules->program, rules->policy, &policy, &diag);
    return failed(e) ? NULL : policy;
}

/* `next` may be NULL. */
static bool lifts_restriction(const struct rules_policy *old, const struct rules_policy *next)
{
    for (size_t i = 0; i < old->target_count; i++) {
        const struct policy_target *had = old->targets[i];
        const struct rules_subject subject = {.kind = had->kind, .name = had->name};
        const struct policy_target *has = next == NULL ? NULL : policy_find_target(next, &subject);
        if (had->only && (has == NULL || !has->only || (had->secret && !has->secret))) {
            return true;
        }
    }
    return false;
}

json_t *read_opening(const struct read_rules *before, const struct read_rules *after)
{
    struct rules_policy *old = policy_of(before);
    struct rules_policy *next = policy_of(after);
    const bool lifts = old != NULL && lifts_restriction(old, next);
    rules_policy_free(next);
    rules_policy_free(old);
    if (!lifts) {
        return NULL;
    }
    json_t *opened = read_widening(before, after);
    json_object_set_new(opened, "version", json_integer(after->program->facts.version));
    return opened;
}
