#include "rules/modules/needs.h"

#include "base/require.h"
#include "rules/model/compile.h"

size_t count_items(const struct piece *bracket)
{
    struct span list = piece_inside(bracket);
    struct span item;
    size_t count = 0;
    while (span_take_item(&list, &item)) {
        count++;
    }
    return count;
}

/* After the type that begins at p. */
static const struct piece *end_of_type(const struct piece *p)
{
    size_t open_lists = 0;
    while (p->kind != PIECE_END && !piece_closes(p)) {
        const bool continues = piece_is(p, "|") || piece_is(p, "/");
        open_lists += piece_is(p, "<");
        open_lists -= piece_is(p, ">") && open_lists > 0;
        p = piece_after(p);
        const struct piece *next = piece_code(p);
        const bool is_continued = piece_is(next, "|") || piece_is(next, "/") ||
                                  piece_is(next, "(") || piece_is(next, "<");
        if (!continues && !is_continued && open_lists == 0) {
            break;
        }
        p = next;
    }
    return p;
}

err need_read(struct expander *x, const struct piece *needs, struct need *ret)
{
    require(needs->use == USE_NEEDS);
    struct need n = {.kind = piece_next(needs)};
    n.is_optional = piece_is(n.kind, "procedure") && piece_is(piece_next(n.kind), "?");
    n.name = piece_next(n.is_optional ? piece_next(n.kind) : n.kind);
    if (n.name->kind != PIECE_NAME) {
        return expander_fail(x, n.name, "expected the name of what the module needs");
    }
    n.end = n.name + 1;
    if (piece_is(n.kind, "define") || piece_is(n.kind, "procedure")) {
        n.parameters = piece_next(n.name);
        if (!piece_is(n.parameters, "(")) {
            return expander_fail(x, n.parameters, "expected '(' and the parameters of '%.*s'",
                                 BYTES_ARG(n.name->text));
        }
        n.end = piece_after(n.parameters);
    }
    if (piece_is(n.kind, "define")) {
        if (!piece_is(piece_code(n.end), ":")) {
            return expander_fail(x, piece_code(n.end), "expected ':' and the type of '%.*s'",
                                 BYTES_ARG(n.name->text));
        }
        n.end = end_of_type(piece_next(piece_code(n.end)));
    }
    if (n.is_optional && piece_is(piece_code(n.end), "for")) {
        n.unless_forgotten.first = piece_next(piece_code(n.end));
        do {
            const struct piece *table = piece_next(piece_code(n.end));
            if (table->kind != PIECE_NAME) {
                return expander_fail(x, table, "expected the name of a table");
            }
            n.end = table + 1;
        } while (piece_is(piece_code(n.end), ","));
        n.unless_forgotten.end = n.end;
    }
    *ret = n;
    return err_ok();
}

/* The name in the declaration that meets the need; NULL: there is none. */
static const struct piece *find_declared(struct expander *x, struct span text, const struct need *n)
{
    const char *keyword = arena_text(x->arena, n->kind->text);
    const char *other = piece_is(n->kind, "table")  ? "uses"
                        : piece_is(n->kind, "term") ? "parameter"
                                                    : NULL;
    const struct piece *found = span_find_declared(text, keyword, n->name->text);
    return found == NULL && other != NULL ? span_find_declared(text, other, n->name->text) : found;
}

static err check_need(struct expander *x, struct span text, const struct need *n)
{
    require(n->kind->place.via != NULL);
    TRY(expander_spend(x, n->kind, (uint64_t)(text.end - text.first)));
    const struct piece *found = find_declared(x, text, n);
    struct span tables = n->unless_forgotten;
    for (struct span table; tables.first != NULL && span_take_item(&tables, &table);) {
        TRY(expander_spend(x, n->kind, (uint64_t)(text.end - text.first)));
        if (span_find_declared(text, "table", table.first->text) == NULL) {
            return expander_fail(x, table.first, "the contract has no table '%.*s' of its own",
                                 BYTES_ARG(table.first->text));
        }
    }
    if (found == NULL && n->is_optional) {
        return err_ok();
    }
    const struct piece include = {.place = *n->kind->place.via};
    const char *wanted = span_text((struct span){n->kind, n->end}, x->arena);
    if (found == NULL) {
        return expander_fail(x, n->name->is_argument ? n->name : &include,
                             "the module needs `%s`, which the contract does not declare", wanted);
    }
    if (n->parameters != NULL && piece_is(piece_next(found), "(") &&
        count_items(piece_next(found)) != count_items(n->parameters)) {
        return expander_fail(x, found, "the module needs `%s`; this has other parameters", wanted);
    }
    if (piece_is(n->kind, "define") && found > n->name) {
        return expander_fail(x, found,
                             "the module needs this definition, so it must stand above the "
                             "`include` of line %u",
                             include.place.line);
    }
    return err_ok();
}

err needs_check(struct expander *x, struct span text)
{
    for (const struct piece *p = text.first; p < text.end; p = piece_after(p)) {
        struct need n;
        if (p->use == USE_NEEDS) {
            TRY(need_read(x, p, &n));
            TRY(check_need(x, text, &n));
        }
    }
    return err_ok();
}
