#include "rules/modules/keep_events.h"

#include "rules/modules/outline.h"

struct writer {
    struct outline o;
    const struct keep *k;
    struct arena *arena;
    const char *table;
    const char *kind;  /* of its floor, as a literal */
    const char *row;   /* claim[id] */
    const char *names; /* of the keys that are not literals: id */
    const char *typed; /* id: string(82) */
};

static const char *name_of(struct writer *w, const struct piece *p)
{
    return arena_text(w->arena, p->text);
}

static const char *quote(struct writer *w, struct span pieces)
{
    return outline_quote(&w->o, pieces);
}

static const char *quote_piece(struct writer *w, const struct piece *p)
{
    return quote(w, (struct span){p, p + 1});
}

/* Whether no operator beside it could take a part of it. */
static bool is_primary(struct span expression)
{
    const struct piece *p = expression.first;
    while (p < expression.end && !piece_is(p, "in") &&
           (p->kind != PIECE_OPERATOR || piece_opens(p) || piece_is(p, "."))) {
        p = piece_after(p);
    }
    return p >= expression.end;
}

static const char *operand(struct writer *w, struct span expression)
{
    return arena_printf(w->arena, is_primary(expression) ? "%s" : "(%s)", quote(w, expression));
}

/* Voters read this, so two negations cancel. */
static const char *negation(struct writer *w, struct span condition)
{
    const struct span rest = {piece_next(condition.first), condition.end};
    return piece_is(condition.first, "!") && keep_has(rest) && is_primary(rest)
               ? quote(w, rest)
               : arena_printf(w->arena, "!%s", operand(w, condition));
}

static const char *join(struct writer *w, const char *list, const char *item)
{
    return arena_printf(w->arena, "%s%s%s", list, *list == '\0' ? "" : ", ", item);
}

static bool is_argument(const struct keep *k, size_t key)
{
    return k->keys[key]->kind == PIECE_NAME;
}

static err begin(struct expander *x, const struct keep *k, struct writer *w)
{
    *w = (struct writer){.k = k, .arena = x->arena, .names = "", .typed = ""};
    TRY(outline_begin(x, k->site, &w->o));
    w->table = name_of(w, k->table.name);
    w->kind = keep_has(k->kind) ? quote(w, k->kind) : "\"cases\"";
    w->row = quote(w, k->row);
    for (size_t i = 0; i < k->table.key_count; i++) {
        if (is_argument(k, i)) {
            const char *name = name_of(w, k->keys[i]);
            w->names = join(w, w->names, name);
            w->typed = join(w, w->typed,
                            arena_printf(w->arena, "%s: %s", name, quote(w, k->table.types[i])));
        }
    }
    return err_ok();
}

/* ---- judging a row ---- */

static void write_has_hold(struct writer *w)
{
    const struct keep_items *people = &w->k->of;
    outline_line(&w->o, "define %s_has_hold(%s,", w->table, w->typed);
    outline_continue(&w->o, "held_in: \"contract\" | \"register\"): bool =");
    for (const struct keep_item *item = people->at; item < people->at + people->count; item++) {
        const char *is_held =
            item->is_list ? arena_printf(w->arena, "%s.exists(someone, has_hold(someone, held_in))",
                                         operand(w, item->value))
                          : arena_printf(w->arena, "has_hold(%s, held_in)", quote(w, item->value));
        const bool is_conditional = keep_has(item->condition);
        outline_continue(&w->o, "%s%s%s%s", item == people->at ? "" : "|| ",
                         is_conditional ? operand(w, item->condition) : "",
                         is_conditional ? " && " : "", is_held);
    }
}

/* A hold in the register counts here, so that no rejection distinguishes it from a recent row. */
static void write_is_past_floor(struct writer *w)
{
    const struct keep_items *days = &w->k->since;
    outline_line(&w->o, "define %s_is_past_floor(%s,", w->table, w->typed);
    outline_continue(&w->o, "floor: date): bool = has(%s)", w->row);
    for (const struct keep_item *day = days->at; day < days->at + days->count; day++) {
        if (keep_has(day->condition)) {
            outline_continue(&w->o, "&& (%s || %s < floor)", negation(w, day->condition),
                             operand(w, day->value));
        } else {
            outline_continue(&w->o, "&& %s < floor", operand(w, day->value));
        }
    }
    if (w->k->of.count > 0) {
        outline_continue(&w->o, "&& !%s_has_hold(%s, \"register\")", w->table, w->names);
    }
}

static void write_block(struct writer *w, struct span statements)
{
    if (keep_has(statements)) {
        outline_line(&w->o, "%s", outline_quote_block(&w->o, statements));
    }
}

/* ---- deleting a row ---- */

static void write_dependent(struct writer *w, size_t index)
{
    const struct keep_item *item = &w->k->with.at[index];
    const struct keep_dependent *d = &w->k->dependents[index];
    const char *table = name_of(w, d->table.name);
    const char *rows = quote(w, item->value);
    const char *keys = quote(w, d->equal_keys);
    if (keep_has(item->condition)) {
        outline_line(&w->o, "if %s {", quote(w, item->condition));
    }
    if (d->has_bound) {
        outline_line(&w->o, "for turn in retention_turns() {");
        outline_line(&w->o, "if has(%s) {", rows);
        outline_line(&w->o, "remove %s[%s, %s.%s]", table, keys, rows,
                     name_of(w, d->table.keys[d->keys_given - 1]));
        outline_line(&w->o, "}");
        outline_line(&w->o, "}");
    } else if (d->keys_given < d->table.key_count) {
        for (size_t i = d->keys_given; i < d->table.key_count; i++) {
            keys =
                join(w, keys, arena_printf(w->arena, "dependent.%s", name_of(w, d->table.keys[i])));
        }
        outline_line(&w->o, "for dependent in %s { remove %s[%s] }", rows, table, keys);
    } else {
        outline_line(&w->o, "remove %s", rows);
    }
    if (keep_has(item->condition)) {
        outline_line(&w->o, "}");
    }
}

/* Rows without a `max` go a few at a time, and the case itself only after the last. Opens a block
 * for the rest, and says so. */
static bool write_gradual_part(struct writer *w)
{
    const struct keep *k = w->k;
    write_block(w, k->gradually);
    for (size_t i = 0; i < k->with.count; i++) {
        if (k->dependents[i].has_bound) {
            write_dependent(w, i);
        }
    }
    const char *finished[KEEP_ITEMS_MAX + 1];
    size_t count = 0;
    if (keep_has(k->until)) {
        finished[count++] = operand(w, k->until);
    }
    for (size_t i = 0; i < k->with.count; i++) {
        const struct keep_item *item = &k->with.at[i];
        if (k->dependents[i].has_bound) {
            finished[count++] =
                keep_has(item->condition)
                    ? arena_printf(w->arena, "!(%s && has(%s))", operand(w, item->condition),
                                   quote(w, item->value))
                    : arena_printf(w->arena, "!has(%s)", quote(w, item->value));
        }
    }
    for (size_t i = 0; i < count; i++) {
        (i == 0 ? outline_line : outline_continue)(&w->o, "%s %s%s", i == 0 ? "if" : "&&",
                                                   finished[i], i + 1 == count ? " {" : "");
    }
    return count > 0;
}

static void write_deletion(struct writer *w)
{
    const struct keep *k = w->k;
    outline_line(&w->o, "add 1 to retention_count.deletions");
    const bool is_gradual = write_gradual_part(w);
    write_block(w, k->then);
    for (size_t i = 0; i < k->with.count; i++) {
        if (!k->dependents[i].has_bound) {
            write_dependent(w, i);
        }
    }
    outline_line(&w->o, "remove %s", w->row);
    if (is_gradual) {
        outline_line(&w->o, "}");
    }
}

/* ---- forget_TABLE ---- */

static void write_forget(struct writer *w)
{
    const struct keep *k = w->k;
    outline_line(&w->o, "on forget_%s(%s)", w->table, w->typed);
    outline_continue(&w->o, "signed %s dated %s {",
                     keep_has(k->signers) ? quote(w, k->signers) : "by anyone as signer",
                     keep_has(k->dated) ? quote(w, k->dated) : "retention_today()");
    outline_line(&w->o, "clause %s %s", quote_piece(w, k->clause),
                 quote_piece(w, piece_next(k->clause)));
    if (!keep_has(k->signers) || piece_is(piece_next(k->signers.first), "anyone")) {
        outline_line(&w->o, "require may_forget(signer) else \"not a custodian of this data\"");
    }
    outline_line(&w->o, "let floor = floor_of(%s)", w->kind);
    outline_line(&w->o, "require %s_is_past_floor(%s, floor)", w->table, w->names);
    outline_continue(&w->o, "else \"the retention period is not over\"");
    if (k->of.count > 0) {
        outline_line(&w->o, "require !%s_has_hold(%s, \"contract\") else \"under a legal hold\"",
                     w->table, w->names);
    }
    write_block(w, k->prepare);
    for (const struct keep_guard *g = k->guards; g < k->guards + k->guard_count; g++) {
        const char *usual =
            g->is_after ? "\"what depends on it goes first\"" : "\"still open or unpaid\"";
        outline_line(&w->o, "require %s", negation(w, g->condition));
        outline_continue(&w->o, "else %s", keep_has(g->reason) ? quote(w, g->reason) : usual);
    }
    write_deletion(w);
    outline_line(&w->o, "}");
}

err keep_add_forget(struct expander *x, const struct keep *k, struct pieces *out)
{
    struct writer w;
    TRY(begin(x, k, &w));
    write_block(&w, k->comments);
    if (k->of.count > 0) {
        write_has_hold(&w);
    }
    write_is_past_floor(&w);
    write_forget(&w);
    return outline_finish(&w.o, (struct bytes){0}, out);
}

/* ---- sweep_TABLE ---- */

/* The keys of a row, as `row.a, row.b` or, with labels, as `a: row.a, b: row.b`. */
static const char *keys_of(struct writer *w, const char *row, bool only_arguments, bool labelled)
{
    const struct keep_table *t = &w->k->table;
    const char *list = "";
    for (size_t i = 0; i < t->key_count; i++) {
        const char *key = name_of(w, t->keys[i]);
        if (!only_arguments || is_argument(w->k, i)) {
            list = join(w, list,
                        arena_printf(w->arena, "%s%s%s.%s", labelled ? key : "",
                                     labelled ? ": " : "", row, key));
        }
    }
    return list;
}

static void write_count(struct writer *w, const char *outcome)
{
    outline_line(&w->o, "add 1 to retention_sweep[\"%s\"].%s", w->table, outcome);
}

/* A guard with such a reason does the work of `since` or `of`, whose rows are in no count. */
static bool is_counted(const struct keep_guard *g)
{
    static const char *const REASONS[] = {"\"the retention period is not over\"",
                                          "\"under a legal hold\""};
    bool found = false;
    for (size_t i = 0; keep_has(g->reason) && i < sizeof REASONS / sizeof *REASONS; i++) {
        found = found || bytes_equal(g->reason.first->text, bytes_text(REASONS[i]));
    }
    return !found;
}

/* A procedure, because its keys may have the names of the sweep's arguments. It checks the period
 * again, since deleting an earlier row of the batch may have changed this one. */
static void write_examine(struct writer *w)
{
    const struct keep *k = w->k;
    outline_line(&w->o, "procedure examine_%s(%s, floor, deletes, governed_from) {", w->table,
                 w->names);
    outline_line(&w->o, "if %s_is_past_floor(%s, floor) {", w->table, w->names);
    write_block(w, k->prepare);
    const char *branch = "if";
    if (keep_has(k->dated)) {
        outline_line(&w->o, "if %s < governed_from {", operand(w, k->dated));
        write_count(w, "older");
        branch = "} else if";
    }
    for (const struct keep_guard *g = k->guards; g < k->guards + k->guard_count; g++) {
        outline_line(&w->o, "%s %s {", branch, quote(w, g->condition));
        if (is_counted(g)) {
            write_count(w, g->is_after ? "waiting" : "open");
        }
        branch = "} else if";
    }
    outline_line(&w->o, "%s !deletes {", branch);
    write_count(w, "due");
    outline_line(&w->o, "} else {");
    write_deletion(w);
    outline_line(&w->o, "if has(%s) {", w->row);
    write_count(w, "unfinished");
    outline_line(&w->o, "} else {");
    write_count(w, "due");
    for (int i = 0; i < 4; i++) {
        outline_line(&w->o, "}");
    }
}

static void write_cursor_table(struct writer *w)
{
    const struct keep_table *t = &w->k->table;
    const char *fields = "";
    for (size_t i = 0; i < t->key_count; i++) {
        fields =
            join(w, fields,
                 arena_printf(w->arena, "%s: %s", name_of(w, t->keys[i]), quote(w, t->types[i])));
    }
    outline_line(&w->o, "table swept_%s [cursor: int] { %s }", w->table, fields);
}

/* `for x in [value]` names a value as `let` does, but leaves the rows out of the trace. */
static void write_page(struct writer *w)
{
    const struct keep *k = w->k;
    const char *cursor = arena_printf(w->arena, "swept_%s[0]", w->table);
    const char *arguments = keys_of(w, "examined", true, false);
    outline_line(&w->o, "for page_rows in [!has(%s) ? first(%s, %ld)", cursor, w->table, k->page);
    outline_continue(&w->o, ": first(%s, %ld, after: %s[%s])] {", w->table, k->page, w->table,
                     keys_of(w, cursor, false, false));
    outline_line(&w->o, "for old_rows in [page_rows.filter(examined,");
    for (size_t i = 0; i < k->table.key_count; i++) {
        if (!is_argument(k, i)) {
            outline_continue(&w->o, "examined.%s == %s &&", name_of(w, k->table.keys[i]),
                             quote_piece(w, k->keys[i]));
        }
    }
    outline_continue(&w->o, "%s_is_past_floor(%s, before)%s", w->table, arguments,
                     k->of.count > 0 ? "" : ")] {");
    if (k->of.count > 0) {
        outline_continue(&w->o, "&& !%s_has_hold(%s, \"contract\"))] {", w->table, arguments);
    }
    outline_line(&w->o, "for examined in first(old_rows, %ld) {", k->batch);
    outline_line(&w->o, "do examine_%s(%s, before, deletes, governed_from)", w->table, arguments);
    outline_line(&w->o, "}");
    outline_line(&w->o, "if size(old_rows) > %ld {", k->batch);
    outline_line(&w->o, "set %s = { %s }", cursor,
                 keys_of(w, arena_printf(w->arena, "old_rows[%ld]", k->batch - 1), false, true));
    outline_line(&w->o, "} else if size(page_rows) == %ld {", k->page);
    outline_line(&w->o, "set %s = { %s }", cursor,
                 keys_of(w, arena_printf(w->arena, "page_rows[%ld]", k->page - 1), false, true));
    outline_line(&w->o, "} else {");
    outline_line(&w->o, "remove %s", cursor);
    outline_line(&w->o, "set retention_sweep[\"%s\"].done = true", w->table);
    for (int i = 0; i < 3; i++) {
        outline_line(&w->o, "}");
    }
}

static void write_sweep(struct writer *w)
{
    const char *number = name_of(w, w->k->clause);
    outline_line(&w->o, "on sweep_%s(kind: %s, before: date, deletes: bool, governed_from: date,",
                 w->table, w->kind);
    outline_continue(&w->o, "restart: bool) signed by anyone as signer dated retention_today() {");
    /* Clause numbers are unique, so 53.1 becomes 153.1. */
    outline_line(&w->o, "clause %s%s %s", strcspn(number, ".") == 1 ? "10" : "1", number,
                 quote_piece(w, piece_next(w->k->clause)));
    outline_line(&w->o,
                 "do begin_sweep(\"%s\", signer, kind, before, deletes, governed_from, restart)",
                 w->table);
    outline_line(&w->o, "if restart { remove swept_%s[0] }", w->table);
    outline_line(&w->o, "if !retention_sweep[\"%s\"].done {", w->table);
    write_count(w, "pages");
    write_page(w);
    outline_line(&w->o, "}");
    outline_line(&w->o, "}");
}

err keep_add_sweep(struct expander *x, const struct keep *k, struct bytes option,
                   struct pieces *out)
{
    struct writer w;
    TRY(begin(x, k, &w));
    write_cursor_table(&w);
    write_examine(&w);
    write_sweep(&w);
    return outline_finish(&w.o, option, out);
}
