/* Declarations are printed from their compiled types, so that they bring along exactly the measures
 * and records that they need. Recursion follows the types, whose depth the parser limits. */
#include "cli/template/carry_over.h"

#include "base/limits.h"
#include "base/require.h"
#include "cli/template/settings.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

#define MARK "// Carried over from a later version"

struct carrier {
    struct carry_over *c;
    struct arena *arena;
    struct buf appended;
    bool *measures, *records; /* by index in the latest version: is in `appended` */
    size_t named_types;       /* how often a measure or record was printed */
};

void carry_over_note(struct carry_over *c, const char *note)
{
    c->notes = arena_printf(c->arena, "%s%s%s", c->notes, c->notes[0] == '\0' ? "" : ", ", note);
}

/* Behind the declaration that ends before token `end`, so that a diff shows it with that one. */
static void mark(struct carry_over *c, size_t end, const char *what)
{
    const struct source_tokens *k = c->tokens;
    const bool shares_line = end < k->count && k->at[end].line == k->at[end - 1].line;
    const char *last = c->edits[end - 1].text != NULL
                           ? c->edits[end - 1].text
                           : arena_text(c->arena, tokens_source(k, end - 1, end));
    c->edits[end - 1] = (struct token_edit){
        arena_printf(c->arena, "%s  " MARK ": %s%s", last, what, shares_line ? "\n" : ""), end};
}

/* ---- names ---- */

/* False where the word names a field, an argument, an event or a definition. */
static bool is_variable(const struct source_tokens *k, size_t i)
{
    const struct token *before = &k->at[i - 1];
    const struct token *after = &k->at[i + 1];
    const bool begins_item = token_is(before, "{") || token_is(before, "(") ||
                             token_is(before, "[") || token_is(before, ",");
    const bool is_label =
        token_is(after, ":") || (token_is(after, "?") && token_is(after + 1, ":"));
    return !(begins_item && is_label) && !token_is(before, ".") && !token_is(after, "(") &&
           !token_is(before, "emit") && !token_is(before, "emits") &&
           !(token_is(before, "from") && token_is(before - 1, "}")) &&
           !(token_is(before, "by") && token_is(after, ","));
}

static bool rename_in(const struct carry_rename *r, const struct source_tokens *k, size_t first,
                      struct token_edit *edits)
{
    bool found = false;
    for (size_t i = first; i < k->count; i++) {
        if (k->at[i].kind == TOKEN_NAME && bytes_equal(k->at[i].text, r->name) &&
            is_variable(k, i)) {
            edits[i] = (struct token_edit){r->replacement, i + 1};
            found = true;
        }
    }
    return found;
}

void carry_over_renames(const struct carry_over *c, const struct source_tokens *k,
                        struct token_edit *edits)
{
    for (const struct carry_rename *r = c->renames; r != NULL; r = r->next) {
        (void)rename_in(r, k, 2, edits);
    }
}

static const struct field *find_field(const struct field *fields, size_t count, struct bytes name)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(fields[i].name, name)) {
            return &fields[i];
        }
    }
    return NULL;
}

/* Clients send an event's arguments by name, and `uses` finds a table by name. */
static bool is_fixed(const struct rules_program *p, struct bytes name)
{
    for (size_t i = 0; i < p->event_count; i++) {
        if (find_field(p->events[i]->args, p->events[i]->arg_count, name) != NULL) {
            return true;
        }
    }
    return program_table(p, name) != NULL;
}

/* Frees a name for a carried declaration. A term that became a parameter is the usual case: keeping
 * the parameter would let the values that were set under the faulty version override the term. */
static void free_name(struct carry_over *c, struct bytes name)
{
    struct carry_rename *r = arena_new(c->arena, 1, sizeof *r);
    *r = (struct carry_rename){
        name,
        arena_printf(c->arena, "%.*s_v%lld", BYTES_ARG(name), (long long)c->old->facts.version),
        c->renames};
    if (is_fixed(c->old, name)) {
        return;
    }
    const size_t first = tokens_next_declaration(c->tokens, tokens_name_end(c->tokens, 3));
    bool found = rename_in(r, c->tokens, first, c->edits);
    for (size_t i = 0; i < c->old->definition_count; i++) {
        const struct definition *d = c->old->definitions[i];
        const struct field *arg = find_field(d->args, d->arg_count, name);
        if (arg != NULL) {
            c->edits[arg->token] = (struct token_edit){r->replacement, (size_t)arg->token + 1};
            found = true;
        }
    }
    if (found) {
        c->renames = r;
        carry_over_note(
            c, arena_printf(c->arena, "%.*s renamed to %s", BYTES_ARG(name), r->replacement));
    }
}

/* ---- types ---- */

static void append(struct carrier *k, const char *kind, struct bytes name, const char *rest)
{
    buf_printf(&k->appended, "\n%s %.*s%s  " MARK "\n", kind, BYTES_ARG(name), rest);
}

static void append_new(struct carrier *k, const char *kind, struct bytes name, const char *rest)
{
    append(k, kind, name, rest);
    carry_over_note(k->c, arena_printf(k->arena, "%s %.*s", kind, BYTES_ARG(name)));
}

static const char *type_text(struct carrier *k, const struct type *t);

static const char *fields_text(struct carrier *k, const struct field *fields, size_t count)
{
    const char *text = "";
    for (size_t i = 0; i < count; i++) {
        text = arena_printf(k->arena, "%s%s%.*s%s: %s", text, i == 0 ? "" : ", ",
                            BYTES_ARG(fields[i].name), fields[i].optional ? "?" : "",
                            type_text(k, fields[i].type));
    }
    return text;
}

static struct bytes measure_name(struct carrier *k, const struct measure *m)
{
    const struct measure *known = program_measure(k->c->old, &m->unit);
    size_t i = 0;
    if (known != NULL) {
        return known->name;
    }
    while (k->c->latest->measures[i] != m) {
        require(++i < k->c->latest->measure_count);
    }
    if (!k->measures[i]) {
        char step[NUM_TEXT_MAX];
        (void)num_print_decimal(1, m->multiple, m->decimals, step);
        k->measures[i] = true;
        append_new(k, "measure", m->name, arena_printf(k->arena, " to %s", step));
    }
    return m->name;
}

static void declare_record(struct carrier *k, const struct type *t)
{
    size_t at = 0;
    for (size_t i = 0; i < k->c->old->record_count; i++) {
        if (type_equal(k->c->old->records[i]->type, t)) {
            return;
        }
    }
    while (!bytes_equal(k->c->latest->records[at]->name, t->name)) {
        require(++at < k->c->latest->record_count);
    }
    if (!k->records[at]) {
        k->records[at] = true;
        append_new(k, "record", t->name,
                   arena_printf(k->arena, " { %s }", fields_text(k, t->fields, t->field_count)));
        free_name(k->c, t->name);
    }
}

static const char *words_text(struct arena *a, const struct type *t)
{
    struct buf text;
    buf_init_in(&text, a, (size_t)4 * CONTRACT_BYTES_MAX);
    for (uint32_t i = 0; i < t->word_count; i++) {
        buf_printf(&text, "%s%s", i == 0 ? "" : " | ",
                   setting_quote(arena_text(a, t->words[i]), a));
    }
    return arena_text(a, buf_bytes(&text));
}

static const char *type_text(struct carrier *k, const struct type *t)
{
    static const char *const PLAIN[] = {
        [TYPE_BOOL] = "bool",           [TYPE_INT] = "int",
        [TYPE_DATE] = "date",           [TYPE_DURATION] = "duration",
        [TYPE_TIMESTAMP] = "timestamp", [TYPE_PARTY] = "party"};
    struct arena *a = k->arena;
    require(t->kind != TYPE_RATIO); /* it cannot be declared */
    k->named_types += t->kind == TYPE_AMOUNT || t->kind == TYPE_RECORD;
    if (t->kind == TYPE_AMOUNT) {
        return arena_text(a, measure_name(k, t->measure));
    }
    if (t->kind == TYPE_RECORD) {
        declare_record(k, t);
        return arena_text(a, t->name);
    }
    if (t->kind == TYPE_LIST) {
        const char *by =
            t->by < 0 ? "" : arena_printf(a, " by %.*s", BYTES_ARG(t->item->fields[t->by].name));
        return arena_printf(a, "list<%s%s, max %u>", type_text(k, t->item), by, t->list_max);
    }
    if (t->kind == TYPE_STRING || t->kind == TYPE_BYTES) {
        return t->word_count > 0
                   ? words_text(a, t)
                   : arena_printf(a, "%s(%u)", t->kind == TYPE_BYTES ? "bytes" : "string",
                                  t->size_max);
    }
    return PLAIN[t->kind];
}

static const char *keys_text(struct carrier *k, const struct field *keys, size_t count)
{
    return count == 0 ? "" : arena_printf(k->arena, " [%s]", fields_text(k, keys, count));
}

/* ---- tables and accounts ---- */

static const char *max_text(struct arena *a, uint32_t max)
{
    return max == 0 ? "" : arena_printf(a, " max %u", max);
}

/* What follows the name. */
static const char *table_text(struct carrier *k, const struct table *t, uint32_t max)
{
    const char *keys = keys_text(k, t->row->fields, t->key_count);
    return arena_printf(
        k->arena, "%s%s { %s }", keys, max_text(k->arena, max),
        fields_text(k, t->row->fields + t->key_count, t->row->field_count - t->key_count));
}

/* A limit cannot fall. It can return only where it serves a scan of a table with one key. */
static uint32_t needed_max(const struct carry_over *c, const struct table *old,
                           const struct table *latest)
{
    if (old->uses) { /* it must not be below the owner's, which the latest version follows */
        return old->max != 0 && latest->max > old->max ? latest->max : old->max;
    }
    if (latest->max == 0) {
        return old->key_count == 1 && c->level >= 2 ? old->max : 0;
    }
    return latest->max > old->max ? latest->max : old->max;
}

/* Whether a measure or record is declared from token i on. */
static bool declares_type(const struct source_tokens *k, size_t i)
{
    return tokens_find(k, i, "measure") < k->count || tokens_find(k, i, "record") < k->count;
}

static void extend_table(struct carrier *k, const struct table *old, const struct table *latest)
{
    struct carry_over *c = k->c;
    struct arena *a = k->arena;
    const uint32_t max = needed_max(c, old, latest);
    const uint32_t had = old->row->field_count;
    const size_t added =
        old->uses || latest->row->field_count < had ? 0 : latest->row->field_count - had;
    const size_t open = tokens_find(c->tokens, old->token, "{");
    const size_t end = tokens_skip(c->tokens, open);
    const char *what = max == old->max ? "" : max == 0 ? " no max" : max_text(a, max);
    if (max == old->max && added == 0) {
        return;
    }
    k->named_types = 0;
    const char *fields = fields_text(k, latest->row->fields + had, added);
    for (size_t i = 0; i < added; i++) {
        what = arena_printf(a, "%s %.*s?", what, BYTES_ARG(latest->row->fields[had + i].name));
    }
    carry_over_note(c, arena_printf(a, "%s in table %.*s", what + 1, BYTES_ARG(old->name)));
    if (k->named_types > 0 && (k->appended.size > 0 || declares_type(c->tokens, end))) {
        /* A type must be declared above its use. */
        c->edits[old->token - 1] = (struct token_edit){
            arena_printf(a, "// The table %.*s has moved to the end.\n", BYTES_ARG(old->name)),
            end};
        append(k, "table", old->name, table_text(k, latest, max));
        return;
    }
    mark(c, end, what + 1);
    if (max != old->max) {
        const size_t bracket = tokens_skip(c->tokens, (size_t)old->token + 1) - 1;
        c->edits[bracket] = (struct token_edit){arena_printf(a, "]%s", max_text(a, max)), open};
    }
    if (added > 0) {
        const struct token *last = &c->tokens->at[end - 2];
        c->edits[end - 2] = (struct token_edit){
            arena_printf(a, "%.*s%s %s", BYTES_ARG(tokens_source(c->tokens, end - 2, end - 1)),
                         token_is(last, ",") || token_is(last, "{") ? "" : ",", fields),
            end - 1};
    }
}

static void carry_table(struct carrier *k, const struct table *latest)
{
    const struct table *old = program_table(k->c->old, latest->name);
    if (old == NULL && !latest->uses) { /* of a parameter, only the rows are stored data */
        append_new(k, "table", latest->name, table_text(k, latest, latest->max));
        free_name(k->c, latest->name);
    } else if (old != NULL && !old->parameter && old->key_count == latest->key_count &&
               bytes_equal(old->owner, latest->owner)) {
        extend_table(k, old, latest);
    }
}

/* No rule posts to it, so an overdraft that a term sets can be left out with that term. */
static void carry_family(struct carrier *k, const struct family *f)
{
    const struct rules_program *p = k->c->latest;
    const struct source_tokens all = {p->facts.text, p->tokens, p->token_count - 1};
    const size_t end = tokens_declaration_end(&all, (size_t)f->token - 1);
    const size_t at = tokens_find(&all, f->token, "overdraft");
    const char *keys = keys_text(k, f->keys, f->key_count);
    const char *rest = arena_printf(k->arena, "%s: %s", keys, type_text(k, f->type));
    if (at < end && f->limit == NULL) {
        rest = arena_printf(k->arena, "%s %.*s", rest, BYTES_ARG(tokens_source(&all, at, end)));
    }
    append_new(k, "account", f->name, rest);
    free_name(k->c, f->name);
}

void carry_over_declarations(struct carry_over *c)
{
    const struct rules_program *latest = c->latest;
    struct carrier k = {.c = c,
                        .arena = c->arena,
                        .measures = arena_new(c->arena, latest->measure_count + 1, sizeof(bool)),
                        .records = arena_new(c->arena, latest->record_count + 1, sizeof(bool))};
    buf_init_in(&k.appended, c->arena, (size_t)4 * CONTRACT_BYTES_MAX);
    c->notes = "";
    c->renames = NULL;
    /* The earlier version's tables come first, so that the result does not depend on the order of
     * the later source, and a voter can derive it from the result itself. */
    for (size_t i = 0; i < c->old->table_count; i++) {
        const struct table *same = program_table(latest, c->old->tables[i]->name);
        if (same != NULL) {
            carry_table(&k, same);
        }
    }
    for (size_t i = 0; i < latest->table_count; i++) {
        if (program_table(c->old, latest->tables[i]->name) == NULL) {
            carry_table(&k, latest->tables[i]);
        }
    }
    for (size_t i = 0; i < latest->family_count; i++) {
        if (program_family(c->old, latest->families[i]->name) == NULL) {
            carry_family(&k, latest->families[i]);
        }
    }
    c->appended = arena_text(c->arena, buf_bytes(&k.appended));
}

/* ---- definitions ---- */

/* The index of the next list limit in a definition's signature, from token i on; or its body's. */
static size_t next_limit(const struct rules_program *p, const struct definition *d, size_t i)
{
    while (i < d->body && !(p->tokens[i].kind == TOKEN_INT && token_is(&p->tokens[i - 1], "max"))) {
        i++;
    }
    return i;
}

static bool raise_limits(struct carry_over *c, const struct definition *old,
                         const struct definition *latest)
{
    size_t i = next_limit(c->old, old, old->token);
    size_t k = next_limit(c->latest, latest, latest->token);
    bool raised = false;
    while (i < old->body && k < latest->body) {
        const struct token *limit = &c->latest->tokens[k];
        if (limit->number > c->old->tokens[i].number) {
            c->edits[i] = (struct token_edit){arena_text(c->arena, limit->text), i + 1};
            raised = true;
        }
        i = next_limit(c->old, old, i + 1);
        k = next_limit(c->latest, latest, k + 1);
    }
    return raised;
}

bool carry_over_list_limits(struct carry_over *c)
{
    bool any = false;
    for (size_t i = 0; i < c->old->definition_count; i++) {
        const struct definition *old = c->old->definitions[i];
        const struct definition *latest = program_definition(c->latest, old->name);
        if (latest != NULL && raise_limits(c, old, latest)) {
            mark(c, old->end, "longer lists");
            carry_over_note(
                c, arena_printf(c->arena, "longer lists in define %.*s", BYTES_ARG(old->name)));
            any = true;
        }
    }
    return any;
}
