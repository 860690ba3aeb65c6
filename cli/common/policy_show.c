#include "cli/common/policy_show.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/access/policy_model.h"
#include "rules/access/rights.h"
#include "rules/model/compile.h"

static const char *const KINDS[] = {
    [POLICY_ALLOW] = "allow",         [POLICY_REPRESENTATIVES] = "representatives",
    [POLICY_SENSITIVE] = "sensitive", [POLICY_DEFINE] = "define",
    [POLICY_ONLY] = "only",           [POLICY_SECRET] = "secret"};

static json_t *subject_json(const struct rules_subject *s)
{
    if (s->kind != RULES_SUBJECT_ARGUMENT) {
        return json_sprintf("%s %.*s", policy_keyword(s->kind), BYTES_ARG(s->name));
    }
    const struct bytes argument = s->argument.size > 0 ? s->argument : bytes_text("*");
    return json_sprintf("argument %.*s.%.*s", BYTES_ARG(s->name), BYTES_ARG(argument));
}

static json_t *statement_json(const struct rules_program *p, const struct policy_statement *s)
{
    json_t *data = json_array();
    json_t *readers = json_array();
    json_t *lookups = json_array();
    for (size_t i = 0; i < s->subject_count; i++) {
        json_array_append_new(data, subject_json(s->subjects[i]));
    }
    for (size_t i = 0; i < s->reader_count; i++) {
        json_array_append_new(readers, show_text(*s->readers[i]));
    }
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        if (s->lookups[i] && t->uses) {
            json_array_append_new(
                lookups, json_sprintf("%.*s/%.*s", BYTES_ARG(t->owner), BYTES_ARG(t->name)));
        }
    }
    return json_pack("{s:s,s:o,s:o,s:o,s:o}", "kind", KINDS[s->kind], "description",
                     show_text(s->title), "data", data, "readers", readers, "lookups", lookups);
}

static void add_name(json_t *names, enum rules_subject_kind kind, struct bytes name)
{
    json_array_append_new(names, subject_json(&(struct rules_subject){.kind = kind, .name = name}));
}

/* NULL if the party loses nothing. */
static json_t *loss_json(const struct rules_program *p, const struct rules_viewer *before,
                         const struct rules_viewer *after)
{
    json_t *data = json_array();
    json_t *events = json_array();
    for (size_t i = 0; i < p->table_count; i++) {
        if (before->tables[i] && !after->tables[i]) {
            add_name(data, RULES_SUBJECT_TABLE, p->tables[i]->name);
        }
    }
    for (size_t i = 0; i < p->family_count; i++) {
        if (before->families[i] && !after->families[i]) {
            add_name(data, RULES_SUBJECT_ACCOUNT, p->families[i]->name);
        }
    }
    for (size_t i = 0; i < p->event_count; i++) {
        if (before->events[i] && !after->events[i]) {
            json_array_append_new(events, show_text(p->events[i]->name));
        }
    }
    json_t *loss = json_pack("{s:o,s:o,s:o,s:o}", "role", show_text(before->name), "party",
                             show_text(before->party), "data", data, "events", events);
    if (json_array_size(data) == 0) {
        json_decref(loss);
        return NULL;
    }
    return loss;
}

static json_t *losses_json(const struct rules_program *p, struct bytes text,
                           const struct rules_policy *policy)
{
    struct arena a;
    json_t *losses = json_array();
    arena_init(&a, (size_t)2 * RULES_RIGHTS_ARENA_MAX);
    const struct rules_rights before = rules_rights_of(p, &a);
    const struct rules_rights after = rules_rights_under(p, text, policy, &a);
    for (size_t i = 0; i < before.viewer_count; i++) {
        json_t *loss = loss_json(p, &before.viewers[i], &after.viewers[i]);
        if (loss != NULL) {
            json_array_append_new(losses, loss);
        }
    }
    arena_done(&a);
    return losses;
}

json_t *policy_show_json(const struct rules_program *program, struct bytes text)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    if (text.size == 0) {
        return json_null();
    }
    const bool removing = rules_policy_language(text) >= RULES_POLICY_REMOVING;
    if (failed(rules_policy_compile(program, text, &policy, &diag))) {
        char error[sizeof diag.message + 32];
        (void)snprintf(error, sizeof error, "line %u: %s", diag.line, diag.message);
        return json_pack("{s:o,s:o*}", "error", show_text(bytes_text(error)), "removes",
                         removing ? losses_json(program, text, NULL) : NULL);
    }
    json_t *statements = json_array();
    for (size_t i = 0; i < policy->statement_count; i++) {
        json_array_append_new(statements, statement_json(policy->program, policy->statements[i]));
    }
    json_t *j = json_pack("{s:o,s:i,s:o*}", "statements", statements, "tests",
                          (int)policy->facts.test_count, "removes",
                          removing ? losses_json(program, text, policy) : NULL);
    rules_policy_free(policy);
    return j;
}

static void print_list(const json_t *list, const char *label)
{
    enum { WIDTH = 96, INDENT = 8 };
    const size_t count = json_array_size(list);
    size_t column = count > 0 ? (size_t)printf("    %s", label) : 0;
    for (size_t i = 0; i < count; i++) {
        const char *item = json_string_value(json_array_get(list, i));
        if (i > 0 && column + strlen(item) > WIDTH) {
            column = (size_t)printf("\n%*s", INDENT - 1, "");
        }
        column += (size_t)printf(" %s%s", item, i + 1 < count ? "," : "\n");
    }
}

static void print_statement(const json_t *s, const struct reader *r)
{
    const char *kind = json_get_text_or_null(s, "kind");
    const char *title = json_get_text_or_null(s, "description");
    const json_t *readers = json_object_get(s, "readers");
    const bool mandates = strcmp(kind, KINDS[POLICY_REPRESENTATIVES]) == 0;
    const bool sensitive = strcmp(kind, KINDS[POLICY_SENSITIVE]) == 0;
    if (sensitive || strcmp(kind, KINDS[POLICY_ONLY]) == 0) {
        title = TOLD(r, sensitive ? WORD_POLICY_SENSITIVE : WORD_POLICY_ONLY, title);
    }
    if (strcmp(kind, KINDS[POLICY_SECRET]) == 0) {
        title = TOLD(r, WORD_POLICY_SECRET, title);
    }
    printf("\n  %s\n", title);
    print_list(json_object_get(s, "data"), words_text(r->language, WORD_POLICY_DATA));
    for (size_t i = 0; i < json_array_size(readers); i++) {
        printf("    %s %s\n",
               words_text(r->language, mandates ? WORD_POLICY_MANDATES : WORD_POLICY_READER),
               json_string_value(json_array_get(readers, i)));
    }
    print_list(json_object_get(s, "lookups"), words_text(r->language, WORD_POLICY_LOOKUPS));
}

static void print_loss(const json_t *loss, const struct reader *r)
{
    printf("\n  %s\n", TOLD(r, WORD_POLICY_LOSES, json_get_text_or_null(loss, "party")));
    print_list(json_object_get(loss, "data"), words_text(r->language, WORD_POLICY_DATA));
    print_list(json_object_get(loss, "events"), words_text(r->language, WORD_POLICY_EVENTS));
}

void policy_show_print(const json_t *policy, const struct reader *r)
{
    const char *error = json_get_text_or_null(policy, "error");
    const json_t *statements = json_object_get(policy, "statements");
    const json_t *losses = json_object_get(policy, "removes");
    enum word heading = losses != NULL ? WORD_POLICY_REMOVES : WORD_POLICY_ADDS;
    if (json_array_size(statements) == 0) {
        heading = WORD_POLICY_NONE;
    }
    printf("\n%s\n",
           error != NULL ? TOLD(r, WORD_POLICY_INVALID, error) : words_text(r->language, heading));
    for (size_t i = 0; i < json_array_size(statements); i++) {
        print_statement(json_array_get(statements, i), r);
    }
    if (error != NULL && losses != NULL) {
        printf("%s\n", words_text(r->language, WORD_POLICY_REMOVES_ALL));
    }
    for (size_t i = 0; i < json_array_size(losses); i++) {
        print_loss(json_array_get(losses, i), r);
    }
}

void policy_show_bounds(const struct rules_policy *policy)
{
    const struct rules_facts *f = rules_program_facts(policy->program);
    show_json_line(json_pack("{s:o,s:I,s:i,s:i}", "policy", show_text(f->contract), "version",
                             (json_int_t)f->version, "rules", (int)policy->facts.route_count,
                             "tests", (int)policy->facts.test_count));
    for (size_t i = 0; i < policy->target_count; i++) {
        const struct policy_target *t = policy->targets[i];
        bool opened = false;
        bool scans = false;
        for (size_t k = 0; k < policy->facts.route_count; k++) {
            const struct policy_rule *rule = policy->rules[k];
            opened |= rule->target == t;
            scans |= rule->target == t && rule->route.kind == RULES_ROUTE_SCAN;
        }
        if (opened) {
            show_json_line(json_pack("{s:s,s:o,s:I,s:b}", "kind", policy_keyword(t->kind), "name",
                                     show_text(t->name), "steps", (json_int_t)t->steps, "scans",
                                     scans));
        }
    }
}
