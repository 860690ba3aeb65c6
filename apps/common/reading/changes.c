/* What an upgrade changes, by comparing the readings of two versions. */
#include "apps/common/reading/parts.h"

#include "base/require.h"
#include "cli/common/show.h"
#include "cli/template/tokens.h"
#include "input/json_access.h"

/* ---- what titles and values do not show ---- */

/* The code of a version without layout, comments and titles. */
struct code {
    json_t *clauses;      /* by number */
    json_t *declarations; /* by "define NAME"; of an event, what precedes its first clause */
};

static void read_declaration(const struct source_tokens *k, size_t first, size_t end,
                             struct arena *a, struct code *code)
{
    const char *name = tokens_join(k, first, first + 2, a);
    json_t *tokens = json_array();
    json_object_set_new(code->declarations, name, tokens);
    for (size_t i = first; i < end; i++) {
        size_t title = i + 1;
        while (token_is(&k->at[i], "clause") &&
               (k->at[title].kind == TOKEN_INT || k->at[title].kind == TOKEN_DECIMAL ||
                token_is(&k->at[title], "."))) {
            title++;
        }
        if (title > i + 1 && k->at[title].kind == TOKEN_STRING) {
            tokens = json_pack("[s]", name);
            json_object_set_new(code->clauses, tokens_join(k, i + 1, title, a), tokens);
            i = title;
        } else {
            json_array_append_new(tokens, show_text(tokens_source(k, i, i + 1)));
        }
    }
}

/* The text has compiled. Roles and settings are left out, because the reading has their values. */
static struct code read_code(struct bytes text, struct arena *a)
{
    struct code code = {json_object(), json_object()};
    struct source_tokens k = {0};
    const err e = tokens_read(text, a, &k, NULL);
    require(!failed(e));
    for (size_t i = tokens_next_declaration(&k, 0); i < k.count;) {
        const struct token *t = &k.at[i];
        const size_t end = tokens_declaration_end(&k, i);
        if (!token_is(t, "party") && !token_is(t, "term") && !token_is(t, "parameter") &&
            !token_is(t, "test")) {
            read_declaration(&k, i, end, a, &code);
        }
        i = tokens_next_declaration(&k, end);
    }
    return code;
}

/* Leaves in `ours` the members that `theirs` lacks or has with another value. */
static void keep_differing(json_t *ours, const json_t *theirs)
{
    const char *key = NULL;
    json_t *value = NULL;
    void *next = NULL;
    json_object_foreach_safe(ours, next, key, value)
    {
        if (json_equal(value, json_object_get(theirs, key))) {
            json_object_del(ours, key);
        }
    }
}

static const char *declaration_of(const json_t *clause)
{
    return json_string_value(json_array_get(clause, 0));
}

/* Adds the clauses that stand after one which they used to precede, since statements run in order.
 * Jansson keeps an object's members in the order of their insertion. */
static void add_reordered(json_t *old, json_t *new, json_t *reworked)
{
    json_auto_t *old_place = json_object();
    json_auto_t *latest_place = json_object(); /* by declaration, among the clauses so far */
    const char *number = NULL;
    json_t *clause = NULL;
    json_object_foreach(old, number, clause)
    {
        json_set_int(old_place, number, (json_int_t)json_object_size(old_place));
    }
    json_object_foreach(new, number, clause)
    {
        const json_t *earlier = json_object_get(old, number);
        const char *declaration = declaration_of(clause);
        if (earlier == NULL || strcmp(declaration_of(earlier), declaration) != 0) {
            continue;
        }
        if (json_get_int(old_place, number) < json_get_int(latest_place, declaration)) {
            json_object_set(reworked, number, clause);
        } else {
            json_set_int(latest_place, declaration, json_get_int(old_place, number));
        }
    }
}

/* Adds the clauses whose statements or order differ; returns how many other declarations do. */
static size_t code_changes(struct bytes before, struct bytes after, struct arena *a,
                           json_t *reworked)
{
    const struct code old = read_code(before, a);
    const struct code new = read_code(after, a);
    json_auto_t *others = json_copy(new.declarations);
    json_object_update(reworked, new.clauses);
    keep_differing(reworked, old.clauses);
    add_reordered(old.clauses, new.clauses, reworked);
    keep_differing(others, old.declarations);
    keep_differing(old.declarations, new.declarations);
    json_object_update(others, old.declarations);
    const size_t count = json_object_size(others);
    json_decref(old.clauses);
    json_decref(old.declarations);
    json_decref(new.clauses);
    json_decref(new.declarations);
    return count;
}

/* ---- the readings ---- */

struct comparison {
    const struct locale *locale;
    json_t *items;
    json_t *reworked; /* its keys are the numbers of clauses whose statements differ */
};

/* How the entries of a section are told apart, named and compared. */
struct section {
    const char *name, *key;
    const char *(*label)(const struct locale *locale, const json_t *entry);
    const char *(*value)(const struct locale *locale, const json_t *entry);
};

static const char *own_label(const struct locale *locale, const json_t *entry)
{
    (void)locale;
    return json_get_text(entry, "label");
}

static const char *own_value(const struct locale *locale, const json_t *entry)
{
    (void)locale;
    return json_get_text(entry, "value");
}

static const char *clause_label(const struct locale *locale, const json_t *clause)
{
    return SAID(locale, READING_CLAUSE, json_get_text(clause, "number"));
}

static const char *clause_value(const struct locale *locale, const json_t *clause)
{
    (void)locale;
    return json_get_text(clause, "title");
}

static const char *action_label(const struct locale *locale, const json_t *action)
{
    return SAID(locale, READING_WHO_MAY, json_get_text(action, "label"));
}

static const char *action_value(const struct locale *locale, const json_t *action)
{
    const json_t *refusals = json_object_get(action, "refusals");
    const char *text = json_get_text(action, "signers");
    for (size_t i = 0; i < json_array_size(refusals); i++) {
        text = arena_printf(
            locale->arena, "%s%s%s %s", text, i == 0 ? " " : ";",
            i == 0 ? locale_word(locale, READING_REFUSALS) : "",
            SAID(locale, READING_QUOTED, json_string_value(json_array_get(refusals, i))));
    }
    return text;
}

static const struct section SECTIONS[] = {
    {"settings", "name", own_label, own_value},
    {"roles", "name", own_label, own_value},
    {"clauses", "number", clause_label, clause_value},
    {"actions", "name", action_label, action_value},
};

static const json_t *find_entry(const json_t *entries, const char *key, const json_t *like)
{
    for (size_t i = 0; i < json_array_size(entries); i++) {
        if (json_equal(json_object_get(json_array_get(entries, i), key),
                       json_object_get(like, key))) {
            return json_array_get(entries, i);
        }
    }
    return NULL;
}

/* One of the entries may be NULL. */
static void compare_entry(const struct comparison *c, const struct section *s, const json_t *old,
                          const json_t *new)
{
    const json_t *entry = new != NULL ? new : old;
    const char *before = old == NULL ? NULL : s->value(c->locale, old);
    const char *after = new == NULL ? NULL : s->value(c->locale, new);
    const bool is_kept = before != NULL && after != NULL;
    if (is_kept && strcmp(before, after) == 0 && json_object_get(entry, "history") != NULL) {
        before = json_get_text(old, "history"); /* a clause may read a term at an earlier date */
        after = json_get_text(new, "history");
    }
    const bool is_reworked =
        is_kept && json_object_get(c->reworked, json_get_text(entry, "number")) != NULL;
    if (is_kept && !is_reworked && strcmp(before, after) == 0) {
        return;
    }
    json_array_append_new(
        c->items, json_pack("{s:s,s:s,s:s,s:s?,s:s?,s:s?,s:s?}", "section", s->name, "name",
                            json_get_text(entry, s->key), "label", s->label(c->locale, entry),
                            "before", before, "after", after, "note",
                            is_reworked ? locale_word(c->locale, READING_REWORKED) : NULL, "annex",
                            json_get_text_or_null(entry, "annex")));
}

static void compare_section(const struct comparison *c, const struct section *s,
                            const json_t *before, const json_t *after)
{
    const json_t *old = json_object_get(before, s->name);
    const json_t *new = json_object_get(after, s->name);
    JSON_EACH (item, new) {
        compare_entry(c, s, find_entry(old, s->key, item), item);
    }
    for (size_t i = 0; i < json_array_size(old); i++) {
        if (find_entry(new, s->key, json_array_get(old, i)) == NULL) {
            compare_entry(c, s, json_array_get(old, i), NULL);
        }
    }
}

json_t *reading_changes(const json_t *before, struct bytes before_text, const json_t *after,
                        struct bytes after_text, const struct locale *locale)
{
    const struct comparison c = {locale, json_array(), json_object()};
    const size_t others = code_changes(before_text, after_text, locale->arena, c.reworked);
    const struct section title = {"title", "name", own_label, own_value};
    json_t *titles[2];
    for (size_t i = 0; i < 2; i++) {
        titles[i] = json_pack("{s:s,s:s}", "label", locale_word(locale, READING_TITLE), "value",
                              json_get_text(i == 0 ? before : after, "title"));
    }
    compare_entry(&c, &title, titles[0], titles[1]);
    for (size_t i = 0; i < sizeof SECTIONS / sizeof *SECTIONS; i++) {
        compare_section(&c, &SECTIONS[i], before, after);
    }
    json_decref(titles[0]);
    json_decref(titles[1]);
    json_decref(c.reworked);
    return json_pack("{s:O,s:o,s:I}", "compared_with", json_object_get(before, "version"), "items",
                     c.items, "other_parts", (json_int_t)others);
}
