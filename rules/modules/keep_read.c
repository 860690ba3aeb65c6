#include "rules/modules/keep_read.h"

#include <stdlib.h>

#include "base/require.h"
#include "rules/model/compile.h"

enum { DEFAULT_PAGE = 100, DEFAULT_BATCH = 10 };

/* ---- tables ---- */

static err read_table(struct expander *x, struct span text, const struct piece *name,
                      struct keep_table *ret)
{
    TRY(expander_spend(x, name, (uint64_t)(text.end - text.first)));
    *ret = (struct keep_table){.name = span_find_declared(text, "table", name->text)};
    if (name->kind != PIECE_NAME || ret->name == NULL) {
        return expander_fail(x, name, "the contract has no table '%.*s' of its own",
                             BYTES_ARG(name->text));
    }
    if (!piece_is(piece_next(ret->name), "[")) {
        return err_ok();
    }
    struct span list = piece_inside(piece_next(ret->name));
    for (struct span key; span_take_item(&list, &key); ret->key_count++) {
        const struct piece *colon = piece_next(key.first);
        if (ret->key_count == RULES_KEYS_MAX || key.first->kind != PIECE_NAME ||
            !piece_is(colon, ":") || piece_next(colon) >= key.end) {
            return expander_fail(x, key.first, "expected at most %d keys, each as NAME: TYPE",
                                 RULES_KEYS_MAX);
        }
        ret->keys[ret->key_count] = key.first;
        ret->types[ret->key_count] = (struct span){piece_next(colon), key.end};
    }
    return err_ok();
}

/* keep TABLE, … (forever | until) "REASON" */
static err read_names(struct expander *x, struct span text, struct keep *k)
{
    const struct piece *p = k->site;
    do {
        TRY(read_table(x, text, piece_next(p), &k->table));
        p = piece_next(piece_next(p));
    } while (piece_is(p, ","));
    k->names = (struct span){piece_next(k->site), p};
    k->form = piece_is(p, "forever") ? KEEP_FOREVER : KEEP_UNTIL;
    k->reason = piece_next(p);
    if (!(piece_is(p, "forever") || piece_is(p, "until")) || k->reason->kind != PIECE_TEXT ||
        memchr(k->reason->text.data, '\n', k->reason->text.size) != NULL) {
        return expander_fail(x, p,
                             "expected `forever \"why\"` or `until \"what removes its rows\"`");
    }
    k->end = k->reason + 1;
    return err_ok();
}

/* TABLE[KEY, …] */
static err read_row(struct expander *x, struct span text, struct keep *k)
{
    const struct piece *name = piece_next(k->site);
    struct span list = piece_inside(piece_next(name));
    size_t count = 0;
    TRY(read_table(x, text, name, &k->table));
    k->row = (struct span){name, list.end + 1};
    for (struct span key; span_take_item(&list, &key); count++) {
        const bool is_literal = key.first->kind == PIECE_NUMBER || key.first->kind == PIECE_TEXT;
        const bool is_name = key.first->use == USE_VALUE && !piece_is(key.first, "this") &&
                             !piece_is(key.first, "floor");
        if (key.first + 1 != key.end || !(is_name || (is_literal && count > 0))) {
            return expander_fail(x, key.first,
                                 "expected a new name for this key; after the first, a literal may "
                                 "select one row of each case");
        }
        if (count < RULES_KEYS_MAX) {
            k->keys[count] = key.first;
        }
    }
    if (count != k->table.key_count || count == 0) {
        return expander_fail(x, name, "the table '%.*s' has %zu key%s; name each",
                             BYTES_ARG(name->text), k->table.key_count,
                             k->table.key_count == 1 ? "" : "s");
    }
    return err_ok();
}

/* ---- expressions ---- */

static bool is_section_word(const struct piece *p)
{
    static const char *const WORDS[] = {"clause", "under", "dated", "since",     "of",
                                        "while",  "after", "with",  "gradually", "prepare",
                                        "then",   "page",  "batch", "signed",    NULL};
    return piece_is_one_of(p, WORDS);
}

/* A name that cannot continue the operand before it, such as a misspelt section word. */
static bool is_stray(const struct piece *operand, const struct piece *p)
{
    static const char *const LINKS[] = {"in", "if", "else", "by", "and", "as", "until", NULL};
    return p->kind == PIECE_NAME && operand->kind != PIECE_NUMBER && !piece_is_one_of(p, LINKS) &&
           !piece_is_one_of(operand, LINKS);
}

static bool ends_operand(const struct piece *p)
{
    const bool joins = piece_is(p, "in") || piece_is(p, "if") || piece_is(p, "each");
    return p->kind == PIECE_OPERATOR ? piece_opens(p) : !joins;
}

/* Up to the next section. Its word may also be a name, so it counts only after an operand. */
static struct span section_from(const struct piece *first)
{
    struct span s = {first, first};
    const struct piece *operand = NULL; /* the previous piece, if it ends one */
    for (const struct piece *p = first; p->kind != PIECE_END; p = piece_code(s.end)) {
        if (operand != NULL && (is_section_word(p) || is_stray(operand, p))) {
            break;
        }
        operand = ends_operand(p) ? p : NULL;
        s.end = piece_after(p);
    }
    return s;
}

/* Splits the span at the word, if it has it outside brackets, and gives what follows the word. */
static err split_at(struct expander *x, struct span *s, const char *word, struct span *ret)
{
    const struct piece *p = s->first;
    while (p < s->end && !piece_is(p, word)) {
        p = piece_after(p);
    }
    if (p < s->end) {
        *ret = (struct span){piece_next(p), s->end};
        s->end = p;
    }
    if (!keep_has(*s) || (ret->first != NULL && !keep_has(*ret))) {
        return expander_fail(x, p, "an expression is missing here");
    }
    return err_ok();
}

static err read_items(struct expander *x, struct span list, bool takes_lists,
                      struct keep_items *items)
{
    for (struct span value; span_take_item(&list, &value);) {
        struct keep_item item = {.value = value};
        if (items->count == KEEP_ITEMS_MAX) {
            return expander_fail(x, value.first, "a section has at most %d items", KEEP_ITEMS_MAX);
        }
        item.is_list = takes_lists && piece_is(value.first, "each") && value.first + 1 < value.end;
        item.value.first = item.is_list ? piece_next(value.first) : value.first;
        TRY(split_at(x, &item.value, "if", &item.condition));
        items->at[items->count++] = item;
    }
    return err_ok();
}

static err read_guard(struct expander *x, const struct piece *word, struct span section,
                      struct keep *k)
{
    struct keep_guard guard = {.condition = section, .is_after = piece_is(word, "after")};
    if (k->guard_count == KEEP_ITEMS_MAX) {
        return expander_fail(x, word, "a `keep` has at most %d conditions", KEEP_ITEMS_MAX);
    }
    TRY(split_at(x, &guard.condition, "else", &guard.reason));
    k->guards[k->guard_count++] = guard;
    return err_ok();
}

static err read_dependent(struct expander *x, struct span text, struct span place,
                          struct keep_dependent *ret)
{
    const struct piece *bracket = piece_next(place.first);
    TRY(read_table(x, text, place.first, &ret->table));
    if (!piece_is(bracket, "[") || piece_code(piece_after(bracket)) < place.end) {
        return expander_fail(x, place.first, "expected rows of a table, such as `line[id]`");
    }
    struct span list = piece_inside(bracket);
    ret->equal_keys = (struct span){piece_next(bracket), piece_next(bracket)};
    for (struct span key; span_take_item(&list, &key); ret->keys_given++) {
        ret->has_bound = piece_is(key.first, "<=");
        ret->equal_keys.end = ret->has_bound ? ret->equal_keys.end : key.end;
    }
    const size_t least = ret->has_bound ? ret->table.key_count : 1;
    if (!keep_has(ret->equal_keys) || ret->keys_given < least ||
        ret->keys_given > ret->table.key_count) {
        return expander_fail(x, place.first,
                             "expected the first keys of '%.*s', or all with `<=` before the last",
                             BYTES_ARG(place.first->text));
    }
    return err_ok();
}

/* ---- sections ---- */

static err read_block(struct expander *x, const struct piece *brace, struct span *ret)
{
    if (!piece_is(brace, "{") || piece_is(piece_next(brace), "}")) {
        return expander_fail(x, brace, "expected statements in braces");
    }
    *ret = piece_inside(brace);
    for (const struct piece *p = ret->first; p < ret->end; p++) {
        if (piece_is(p, "require") ||
            (piece_is(p, "clause") && piece_next(p)->kind == PIECE_NUMBER)) {
            return expander_fail(x, p,
                                 "`%.*s` has no place here, because one row must not stop a sweep; "
                                 "write `while` or `after`",
                                 BYTES_ARG(p->text));
        }
    }
    return err_ok();
}

static err read_gradually(struct expander *x, struct span section, struct keep *k)
{
    TRY(read_block(x, section.first, &k->gradually));
    const struct piece *word = piece_next(k->gradually.end);
    if (!piece_is(word, "until") || piece_next(word)->kind == PIECE_END) {
        return expander_fail(x, word,
                             "expected `until` and the condition under which the row itself goes");
    }
    k->until = section_from(piece_next(word));
    return err_ok();
}

static err read_count(struct expander *x, struct span section, long *ret)
{
    char *rest = NULL;
    *ret = strtol(arena_text(x->arena, section.first->text), &rest, 10);
    if (section.first + 1 != section.end || *rest != '\0' || *ret < 1 || *ret > RULES_LIST_MAX) {
        return expander_fail(x, section.first, "expected a number of rows from 1 to %d",
                             RULES_LIST_MAX);
    }
    return err_ok();
}

static err read_clause(struct expander *x, struct span section, struct keep *k)
{
    k->clause = section.first;
    const struct piece *title = piece_next(k->clause);
    if (k->clause->kind != PIECE_NUMBER || k->clause->text.size > RULES_CLAUSE_MAX ||
        title->kind != PIECE_TEXT || title + 1 != section.end) {
        return expander_fail(x, k->clause,
                             "expected `clause N \"title\"`, and then the next section");
    }
    return err_ok();
}

static bool is_repeated(const struct piece *word, const struct keep *k)
{
    return (piece_is(word, "clause") && k->clause != NULL) ||
           (piece_is(word, "under") && keep_has(k->kind)) ||
           (piece_is(word, "signed") && keep_has(k->signers)) ||
           (piece_is(word, "dated") && keep_has(k->dated)) ||
           (piece_is(word, "prepare") && keep_has(k->prepare)) ||
           (piece_is(word, "gradually") && keep_has(k->gradually)) ||
           (piece_is(word, "then") && keep_has(k->then));
}

/* Reads the section that begins with the word, and gives the piece after it. */
static err read_section(struct expander *x, const struct piece *word, struct keep *k,
                        const struct piece **ret_end)
{
    const struct span section = section_from(piece_next(word));
    *ret_end = section.end;
    if (!is_section_word(word)) {
        return expander_fail(x, word,
                             "`%.*s` is no section of `keep`; expected clause, under, signed by, "
                             "dated, since, of, prepare, while, after, gradually, with, then, page "
                             "or batch",
                             BYTES_ARG(word->text));
    }
    if (!keep_has(section)) {
        return expander_fail(x, word, "expected the content of `%.*s`", BYTES_ARG(word->text));
    }
    if (is_repeated(word, k)) {
        return expander_fail(x, word, "`%.*s` is given twice", BYTES_ARG(word->text));
    }
    if (piece_is(word, "since") || piece_is(word, "with")) {
        return read_items(x, section, false, piece_is(word, "since") ? &k->since : &k->with);
    }
    if (piece_is(word, "of")) {
        return read_items(x, section, true, &k->of);
    }
    if (piece_is(word, "while") || piece_is(word, "after")) {
        return read_guard(x, word, section, k);
    }
    if (piece_is(word, "page") || piece_is(word, "batch")) {
        return read_count(x, section, piece_is(word, "page") ? &k->page : &k->batch);
    }
    if (piece_is(word, "prepare") || piece_is(word, "then")) {
        *ret_end = piece_after(section.first);
        return read_block(x, section.first, piece_is(word, "then") ? &k->then : &k->prepare);
    }
    if (piece_is(word, "gradually")) {
        TRY(read_gradually(x, section, k));
        *ret_end = k->until.end;
        return err_ok();
    }
    if (piece_is(word, "clause")) {
        return read_clause(x, section, k);
    }
    *(piece_is(word, "under")   ? &k->kind
      : piece_is(word, "dated") ? &k->dated
                                : &k->signers) = section;
    return err_ok();
}

static err replace_this(struct expander *x, const struct keep *k, struct span *body)
{
    struct pieces out = {0};
    for (const struct piece *p = body->first; p < body->end; p++) {
        if (p->use != USE_VALUE || !piece_is(p, "this")) {
            TRY(pieces_add(x, &out, *p));
            continue;
        }
        for (const struct piece *r = k->row.first; r < k->row.end; r = piece_next(r)) {
            struct piece copy = *p;
            copy.kind = r->kind;
            copy.use = r->use;
            copy.text = r->text;
            copy.breaks = r == k->row.first ? p->breaks : 0;
            copy.blanks = r == k->row.first ? p->blanks : r->breaks + r->blanks > 0;
            TRY(pieces_add(x, &out, copy));
        }
    }
    return pieces_finish(x, &out, body->end, body);
}

/* The mark passes to all that a `do` inserts, so that keeps_check sees it. */
static err mark_read_only(struct expander *x, struct span *block)
{
    struct pieces out = {0};
    for (const struct piece *p = block->first; p < block->end; p++) {
        struct piece copy = *p;
        copy.is_read_only = true;
        TRY(pieces_add(x, &out, copy));
    }
    return pieces_finish(x, &out, block->end, block);
}

/* ---- whose hold keeps it ---- */

/* Whether a key or field of the table or record of that name can hold a party. */
static err names_party(struct expander *x, struct span text, const struct piece *name, size_t depth,
                       bool *ret)
{
    const struct piece *fields = name;
    while (fields->kind != PIECE_END && !piece_is(fields, "{")) {
        fields = piece_after(fields);
    }
    const struct piece *end = fields->kind == PIECE_END ? fields : piece_after(fields);
    *ret = false;
    for (const struct piece *p = name; p < end && !*ret; p = piece_next(p)) {
        const struct piece *type = piece_next(p);
        if (!(piece_is(p, ":") || piece_is(p, "<")) || type->kind != PIECE_NAME) {
            continue;
        }
        TRY(expander_spend(x, type, (uint64_t)(text.end - text.first)));
        const struct piece *record = span_find_declared(text, "record", type->text);
        *ret = piece_is(type, "party");
        if (record != NULL && depth < EXPAND_DEPTH_MAX) {
            TRY(names_party(x, text, record, depth + 1, ret));
        }
    }
    return err_ok();
}

/* `of nobody`, unless the contract has given that word a meaning. */
static bool is_of_nobody(struct span text, const struct keep *k)
{
    const struct keep_item *item = &k->of.at[0];
    const struct bytes word = bytes_text("nobody");
    return k->of.count == 1 && piece_is(item->value.first, "nobody") &&
           item->value.first + 1 == item->value.end && !item->is_list &&
           !keep_has(item->condition) && !span_mentions(k->row, word, USE_VALUE) &&
           span_find_declared(text, "party", word) == NULL &&
           span_find_declared(text, "term", word) == NULL;
}

static err check_people(struct expander *x, struct span text, struct keep *k)
{
    if (is_of_nobody(text, k)) {
        k->of.count = 0;
        return err_ok();
    }
    for (size_t i = 0; k->of.count == 0 && i <= k->with.count; i++) {
        const struct piece *table = i == 0 ? k->table.name : k->dependents[i - 1].table.name;
        bool is_personal = false;
        TRY(names_party(x, text, table, 0, &is_personal));
        if (is_personal) {
            return expander_fail(x, k->site,
                                 "rows of '%.*s' name a party, but no legal hold would keep them; "
                                 "say with `of` whose hold does, or write `of nobody` if these "
                                 "parties are only offices",
                                 BYTES_ARG(table->text));
        }
    }
    return err_ok();
}

/* ---- the declaration ---- */

static err read_period(struct expander *x, struct span text, struct keep *k)
{
    TRY(read_row(x, text, k));
    const struct piece *brace = piece_code(k->row.end);
    if (!piece_is(brace, "{")) {
        return expander_fail(x, brace, "expected '{' and the sections of this `keep`");
    }
    struct span body = piece_inside(brace);
    k->end = body.end + 1;
    k->page = DEFAULT_PAGE;
    k->batch = DEFAULT_BATCH;
    for (const struct piece *p = k->site; p < k->end; p++) {
        if (p->option.size > 0) {
            return expander_fail(
                x, p, "a `keep` has no optional lines; put them into a definition that it calls");
        }
    }
    TRY(replace_this(x, k, &body));
    for (const struct piece *p = piece_code(body.first); p < body.end; p = piece_code(p)) {
        TRY(read_section(x, p, k, &p));
    }
    if (k->clause == NULL || k->since.count == 0) {
        return expander_fail(x, k->site, "this `keep` needs %s",
                             k->clause == NULL ? "a `clause`"
                                               : "`since`, the day from which its period runs");
    }
    for (size_t i = 0; i < k->with.count; i++) {
        TRY(read_dependent(x, text, k->with.at[i].value, &k->dependents[i]));
    }
    k->batch = k->batch < k->page ? k->batch : k->page;
    TRY(keep_has(k->prepare) ? mark_read_only(x, &k->prepare) : err_ok());
    return check_people(x, text, k);
}

err keep_read(struct expander *x, struct span text, const struct piece *site, struct keep *ret)
{
    require(site->use == USE_KEEP);
    *ret = (struct keep){.site = site};
    return piece_is(piece_next(piece_next(site)), "[") ? read_period(x, text, ret)
                                                       : read_names(x, text, ret);
}
