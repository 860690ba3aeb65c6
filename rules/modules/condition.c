#include "rules/modules/condition.h"

#include "base/require.h"

/* if CONDITION BLOCK [else OTHERWISE] */
struct branch {
    bool value;                    /* of the Boolean argument, with its negations */
    const struct piece *rest;      /* of the condition, after `&&`; NULL: there is none */
    const struct piece *block;     /* its `{` */
    const struct piece *otherwise; /* a `{` or an `if`; NULL: there is none */
    const struct piece *end;       /* after the last branch */
};

/* False if these bind more loosely than the `&&` before them. */
static bool is_conjunction(const struct piece *p, const struct piece *end)
{
    while (p < end && !piece_is(p, "||") && !piece_is(p, "?")) {
        p = piece_after(p);
    }
    return p == end;
}

/* After the last branch of the `if` at p; NULL if it is malformed, which the compiler reports. */
static const struct piece *end_of_branches(const struct piece *p)
{
    for (;;) {
        const struct piece *block = piece_is(p, "if") ? piece_find_block(p) : p;
        if (!piece_is(block, "{")) {
            return NULL;
        }
        const struct piece *end = piece_after(block);
        if (block == p || !piece_is(piece_code(end), "else")) {
            return end;
        }
        p = piece_next(piece_code(end));
    }
}

static bool read_branch(const struct piece *at_if, struct branch *ret)
{
    const struct piece *flag = piece_next(at_if);
    bool negated = false;
    for (; piece_is(flag, "!"); flag = piece_next(flag)) {
        negated = !negated;
    }
    if (!flag->is_argument || !(piece_is(flag, "true") || piece_is(flag, "false"))) {
        return false;
    }
    const struct piece *next = piece_next(flag);
    *ret = (struct branch){.value = piece_is(flag, "true") != negated,
                           .rest = piece_is(next, "&&") ? piece_next(next) : NULL,
                           .block = piece_find_block(next),
                           .end = end_of_branches(at_if)};
    if (ret->end == NULL || (ret->rest == NULL && next != ret->block) ||
        !is_conjunction(next, ret->block)) {
        return false;
    }
    const struct piece *after = piece_after(ret->block);
    ret->otherwise = after == ret->end ? NULL : piece_next(piece_code(after));
    return true;
}

static struct piece *last_code(const struct pieces *list)
{
    size_t count = list->count;
    while (count > 0 && list->at[count - 1].kind == PIECE_COMMENT) {
        count--;
    }
    return count > 0 ? &list->at[count - 1] : NULL;
}

/* Adds a span whose first piece takes the position of `site`. */
static err add_in_place_of(struct expander *x, struct pieces *out, struct span s,
                           const struct piece *site)
{
    struct piece first = *s.first;
    first.breaks = site->breaks;
    first.blanks = site->blanks;
    first.indent = site->indent;
    TRY(pieces_add(x, out, first));
    return pieces_add_span(x, out, (struct span){s.first + 1, s.end});
}

/* Adds what remains of the `if` at *at, and moves *at behind what it has dealt with. */
static err add_chosen(struct expander *x, struct pieces *out, const struct branch *b,
                      const struct piece **at)
{
    const struct piece *site = *at;
    if (b->value && b->rest != NULL) {
        *at = b->rest + 1;
        TRY(pieces_add(x, out, *site));
        return add_in_place_of(x, out, (struct span){b->rest, *at}, piece_next(site));
    }
    const struct piece *chosen = b->value ? b->block : b->otherwise;
    const struct piece *before = last_code(out);
    const bool follows_else = before != NULL && piece_is(before, "else");
    *at = b->end;
    if (chosen == NULL && follows_else) {
        out->count = (size_t)(before - out->at);
        return err_ok();
    }
    if (chosen != NULL && (piece_is(chosen, "if") || follows_else)) {
        const struct piece *end = piece_is(chosen, "if") ? b->end : piece_after(chosen);
        return add_in_place_of(x, out, (struct span){chosen, end}, site);
    }
    if (chosen == NULL || piece_is(chosen + 1, "}")) {
        *at = pieces_omit(out, site, b->end);
        return err_ok();
    }
    return pieces_add_at_site(x, out, piece_inside(chosen), site);
}

/* Resolves the outermost conditions. */
static err resolve_once(struct expander *x, struct span *text, bool *ret_changed)
{
    struct pieces out = {0};
    *ret_changed = false;
    for (const struct piece *p = text->first; p < text->end;) {
        struct branch b;
        if (piece_is(p, "if") && read_branch(p, &b)) {
            *ret_changed = true;
            TRY(expander_spend(x, p, (uint64_t)(b.end - p)));
            TRY(add_chosen(x, &out, &b, &p));
        } else {
            TRY(pieces_add(x, &out, *p++));
        }
    }
    return pieces_finish(x, &out, text->end, text);
}

err conditions_resolve(struct expander *x, struct span text, struct span *ret)
{
    require(text.end->kind == PIECE_END);
    for (bool changed = true; changed;) {
        TRY(resolve_once(x, &text, &changed));
    }
    *ret = text;
    return err_ok();
}
