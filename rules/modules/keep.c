#include "rules/modules/keep.h"

#include <stdlib.h>

#include "rules/model/compile.h"
#include "rules/modules/keep_events.h"
#include "rules/modules/needs.h"

/* ---- replacing ---- */

static bool clause_precedes(struct expander *x, const struct keep *a, const struct keep *b)
{
    if (a->clause == NULL || b->clause == NULL) {
        return a->clause == NULL;
    }
    char *rest_a = NULL;
    char *rest_b = NULL;
    const long whole_a = strtol(arena_text(x->arena, a->clause->text), &rest_a, 10);
    const long whole_b = strtol(arena_text(x->arena, b->clause->text), &rest_b, 10);
    if (whole_a != whole_b) {
        return whole_a < whole_b;
    }
    return strlen(rest_a) == strlen(rest_b) ? strcmp(rest_a, rest_b) < 0
                                            : strlen(rest_a) < strlen(rest_b);
}

/* The comments on the lines directly above. */
static struct span comments_above(struct span text, const struct piece *site)
{
    const struct piece *first = site;
    while (first > text.first && first->breaks == 1 && first[-1].kind == PIECE_COMMENT &&
           first[-1].breaks > 0) {
        first--;
    }
    return (struct span){first, site};
}

static err read_in_order(struct expander *x, struct span text, const struct piece *site,
                         struct keep **keeps, const struct keep **ret)
{
    void *room = NULL;
    TRY(expander_new(x, site, 1, sizeof **keeps, &room));
    struct keep *k = room;
    TRY(keep_read(x, text, site, k));
    k->comments = comments_above(text, site);
    while (*keeps != NULL && !clause_precedes(x, k, *keeps)) {
        keeps = &(*keeps)->next;
    }
    k->next = *keeps;
    *keeps = k;
    *ret = k;
    return err_ok();
}

/* Voters and the retention schedule read the reason in the deployed text. */
static err add_reason(struct expander *x, const struct keep *k, struct pieces *out)
{
    struct piece comment = *k->site;
    comment.kind = PIECE_COMMENT;
    comment.text = bytes_text(
        arena_printf(x->arena, "// Kept %s:", k->form == KEEP_FOREVER ? "forever" : "until"));
    for (const struct piece *p = k->names.first; p < k->names.end; p = piece_next(p)) {
        comment.text = bytes_text(arena_printf(x->arena, "%.*s%s%.*s", BYTES_ARG(comment.text),
                                               piece_is(p, ",") ? "" : " ", BYTES_ARG(p->text)));
        TRY(expander_spend(x, p, comment.text.size));
    }
    comment.text = bytes_text(
        arena_printf(x->arena, "%.*s %.*s", BYTES_ARG(comment.text), BYTES_ARG(k->reason->text)));
    TRY(pieces_add(x, out, comment));
    out->next_breaks = 1;
    return err_ok();
}

static err add_events(struct expander *x, struct span text, const struct keep *keeps,
                      struct pieces *out)
{
    const bool has_module = span_find_declared(text, "define", bytes_text("floor_of")) != NULL;
    const struct piece *sweeps = span_find_declared(text, "procedure", bytes_text("begin_sweep"));
    for (const struct keep *k = keeps; k != NULL; k = k->next) {
        if (k->form != KEEP_FOR_A_PERIOD) {
            continue;
        }
        if (!has_module) {
            return expander_fail(x, k->site, "a `keep` with a period needs `include retention(…)`");
        }
        TRY(keep_add_forget(x, k, out));
        TRY(sweeps == NULL ? err_ok() : keep_add_sweep(x, k, sweeps->option, out));
    }
    out->next_breaks = 2;
    return err_ok();
}

/* The first test with its comments, or the end. */
static const struct piece *end_of_declarations(struct span text)
{
    const struct piece *p = text.first;
    while (p < text.end && !(piece_is(p, "test") && piece_next(p)->kind == PIECE_TEXT)) {
        p = piece_after(p);
    }
    return p < text.end ? comments_above(text, p).first : p;
}

err keeps_expand(struct expander *x, struct span text, struct span *ret,
                 const struct keep **ret_keeps)
{
    const struct piece *tests = end_of_declarations(text);
    struct keep *keeps = NULL;
    struct pieces out = {0};
    for (const struct piece *p = text.first; p < tests;) {
        const struct keep *k = NULL;
        if (p->use != USE_KEEP) {
            TRY(pieces_add(x, &out, *p++));
            continue;
        }
        TRY(read_in_order(x, text, p, &keeps, &k));
        TRY(k->form == KEEP_FOR_A_PERIOD ? err_ok() : add_reason(x, k, &out));
        p = k->form == KEEP_FOR_A_PERIOD ? pieces_omit(&out, p, k->end) : k->end;
    }
    TRY(keeps == NULL ? err_ok() : add_events(x, text, keeps, &out));
    for (const struct piece *p = tests; p < text.end; p++) {
        TRY(p->use == USE_KEEP ? expander_fail(x, p, "a `keep` stands above the tests")
                               : pieces_add(x, &out, *p));
    }
    *ret_keeps = keeps;
    return pieces_finish(x, &out, text.end, ret);
}

/* ---- every table is covered ---- */

/* The name of an event that removes rows of the table and begins with the prefix, or NULL. */
static const struct piece *find_remover(struct span text, struct bytes table, const char *prefix)
{
    const struct piece *event = NULL;
    for (const struct piece *p = text.first; p < text.end; p++) {
        if (piece_is(p, "on") && piece_is(piece_next(piece_next(p)), "(")) {
            event = piece_next(p);
        }
        if (event != NULL && piece_is(p, "remove") && bytes_equal(piece_next(p)->text, table) &&
            bytes_has_prefix(event->text, bytes_text(prefix))) {
            return event;
        }
    }
    return NULL;
}

/* The `keep` without a period that names the table, or NULL. */
static const struct keep *find_reason(const struct keep *keeps, struct bytes table)
{
    for (const struct keep *k = keeps; k != NULL; k = k->next) {
        for (const struct piece *p = k->names.first; p != k->names.end; p++) {
            if (p->kind == PIECE_NAME && bytes_equal(p->text, table)) {
                return k;
            }
        }
    }
    return NULL;
}

static err check_table(struct expander *x, struct span text, const struct keep *keeps,
                       const struct piece *name)
{
    TRY(expander_spend(x, name, 2 * (uint64_t)(text.end - text.first)));
    const struct keep *reason = find_reason(keeps, name->text);
    const struct piece *forgetter = find_remover(text, name->text, "forget_");
    if (reason == NULL && forgetter == NULL) {
        return expander_fail(x, name,
                             "no `keep` says how long the rows of '%.*s' stay; give it a period, "
                             "name it in a `with`, or write `keep %.*s forever \"why\"`",
                             BYTES_ARG(name->text), BYTES_ARG(name->text));
    }
    if (reason != NULL && reason->form == KEEP_FOREVER && forgetter != NULL) {
        return expander_fail(x, reason->site, "'%.*s' is not kept forever: %.*s removes its rows",
                             BYTES_ARG(name->text), BYTES_ARG(forgetter->text));
    }
    if (reason != NULL && reason->form == KEEP_UNTIL &&
        find_remover(text, name->text, "") == NULL) {
        return expander_fail(
            x, reason->site,
            "no event removes rows of '%.*s'; give it a period, or keep it forever",
            BYTES_ARG(name->text));
    }
    return err_ok();
}

/* A sweep removes its own cursor. */
static bool is_cursor(struct span text, const struct piece *name)
{
    return bytes_has_prefix(name->text, bytes_text("swept_")) &&
           find_remover(text, name->text, "sweep_") != NULL;
}

static err check_tables(struct expander *x, struct span text, const struct keep *keeps)
{
    for (const struct piece *p = text.first; keeps != NULL && p < text.end; p = piece_after(p)) {
        if (piece_is(p, "table") && piece_next(p)->kind == PIECE_NAME &&
            !is_cursor(text, piece_next(p))) {
            TRY(check_table(x, text, keeps, piece_next(p)));
        }
    }
    return err_ok();
}

/* ---- `prepare` changes nothing ---- */

/* Whether the `add` at p has a tally of the same `prepare` as its target. */
static bool adds_to_tally(struct span text, const struct piece *p)
{
    const struct piece *to = p;
    while (to->kind != PIECE_END && !piece_closes(to) &&
           !(piece_is(to, "to") && !piece_is(to - 1, "."))) {
        to = piece_after(to);
    }
    for (; p > text.first && p->is_read_only; p--) {
        if (piece_is(p, "tally") && bytes_equal(piece_next(p)->text, piece_next(to)->text)) {
            return true;
        }
    }
    return false;
}

static err check_read_only(struct expander *x, struct span text)
{
    static const char *const WRITES[] = {"set",    "add",  "remove",   "transfer", "issue",
                                         "retire", "emit", "schedule", NULL};
    const struct piece *before = text.first;
    for (const struct piece *p = text.first; p < text.end; before = p, p = piece_next(p)) {
        if (!p->is_read_only || !piece_is_one_of(p, WRITES) || p->use != USE_FIXED ||
            piece_is(before, ".")) {
            continue;
        }
        TRY(expander_spend(x, p, (uint64_t)(text.end - text.first)));
        if (!piece_is(p, "add") || !adds_to_tally(text, p)) {
            return expander_fail(x, p,
                                 "`prepare` also runs in a preview, and for rows that stay, so it "
                                 "changes nothing but a tally; move this `%.*s` to `then`",
                                 BYTES_ARG(p->text));
        }
    }
    return err_ok();
}

/* ---- what a module needs once its rows are forgotten ---- */

static err check_need(struct expander *x, struct span source, struct span text,
                      const struct need *n)
{
    struct span tables = n->unless_forgotten;
    for (struct span table; keep_has(tables) && span_take_item(&tables, &table);) {
        TRY(expander_spend(x, n->name, 2 * (uint64_t)(text.end - text.first)));
        const struct piece *forgetter = find_remover(text, table.first->text, "forget_");
        if (forgetter != NULL && span_find_declared(source, "procedure", n->name->text) == NULL) {
            const struct span heading = {n->name, piece_after(n->parameters)};
            return expander_fail(x, forgetter,
                                 "this forgets rows of '%.*s', which prevent repeats, so their "
                                 "module needs `procedure %s` to reject days before the floor",
                                 BYTES_ARG(table.first->text), span_text(heading, x->arena));
        }
    }
    return err_ok();
}

err keeps_check(struct expander *x, struct span source, struct span text, const struct keep *keeps)
{
    TRY(check_read_only(x, text));
    for (const struct piece *p = source.first; p < source.end; p = piece_after(p)) {
        struct need n;
        if (p->use == USE_NEEDS) {
            TRY(need_read(x, p, &n));
            TRY(check_need(x, source, text, &n));
        }
    }
    return check_tables(x, text, keeps);
}
