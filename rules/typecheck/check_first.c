/* first(ROWS, N), first(ROWS, N, after: ROW) and first(LIST, N). */
#include "rules/typecheck/check.h"

#include "base/limits.h"
#include "base/require.h"

/* The table of an unchecked `t` or `t[keys]`, or NULL. No variable has a table's name. */
static const struct table *table_named(const struct checker *k, const struct node *n)
{
    const struct node *name = n->kind == NODE_INDEX ? n->a : n;
    const struct table *t = name->kind == NODE_NAME ? program_table(k->p, name->name) : NULL;
    return t != NULL && !t->parameter ? t : NULL;
}

static uint32_t check_limit(struct checker *k, const struct node *limit)
{
    if (limit->kind != NODE_LITERAL || limit->type->kind != TYPE_INT ||
        limit->constant.as.number < 1 || limit->constant.as.number > RULES_LIST_MAX) {
        compile_fail(k->c, limit->token,
                     "the count of first(…) bounds the event's cost; write a number from 1 to %d",
                     RULES_LIST_MAX);
    }
    return (uint32_t)limit->constant.as.number;
}

static void check_after(struct checker *k, struct node *after, const struct table *t)
{
    if (table_named(k, after) != t || after->count != t->key_count || after->at_most) {
        compile_fail(
            k->c, after->token, "'after:' names one row of %.*s; write %.*s[…] with %u key%s",
            BYTES_ARG(t->name), BYTES_ARG(t->name), t->key_count, t->key_count == 1 ? "" : "s");
    }
    check_table_keys(k, after, t);
}

static struct node *check_page(struct checker *k, struct node *n, const struct table *t)
{
    struct node *rows = n->items[0];
    struct node *after = n->has_after ? n->items[2] : NULL;
    if (rows->count >= t->key_count || rows->at_most) {
        compile_fail(k->c, rows->token,
                     "this is one row of %.*s; first(…) takes a table with fewer keys than it has",
                     BYTES_ARG(t->name));
    }
    check_table_keys(k, rows, t);
    struct type *list = check_new_type(k, TYPE_LIST);
    list->item = t->row;
    list->list_max = check_limit(k, n->items[1]);
    if (after != NULL) {
        check_after(k, after, t);
    }
    n->index = rows->count;
    n->count = rows->count + (after != NULL ? after->count : 0);
    n->items = compile_new(k->c, (size_t)n->count + 1, ITEM_SIZE(struct node *));
    for (uint32_t i = 0; i < rows->count; i++) {
        n->items[i] = rows->items[i];
    }
    for (uint32_t i = 0; after != NULL && i < after->count; i++) {
        n->items[n->index + i] = after->items[i];
    }
    n->kind = NODE_PAGE;
    n->ref.table = t;
    n->type = list;
    k->pages_table |= rows->count == 0;
    return n;
}

static struct node *check_list_start(struct checker *k, struct node *n)
{
    n->a = check_expr(k, n->items[0], NULL);
    if (n->a->type->kind != TYPE_LIST) {
        compile_fail(k->c, n->a->token, "first(…) takes a table or a list, not %s",
                     check_type_text(k, n->a->type));
    }
    struct type *list = check_new_type(k, TYPE_LIST);
    *list = *n->a->type;
    list->list_max = check_limit(k, n->items[1]);
    if (n->has_after) {
        compile_fail(k->c, n->items[2]->token,
                     "'after:' names a row of a table; use filter to skip items of a list");
    }
    n->kind = NODE_FIRST;
    n->count = 0;
    n->type = list;
    return n;
}

struct node *check_first(struct checker *k, struct node *n)
{
    require(n->kind == NODE_APPLY);
    if (k->c->bars_first) {
        compile_fail(k->c, n->token, "a read policy cannot use first(…); look up one row instead");
    }
    if (n->count != (n->has_after ? 3 : 2)) {
        compile_fail(k->c, n->token,
                     "first takes rows or a list, and a count: first(t, 100) or "
                     "first(t, 100, after: t[…])");
    }
    k->uses_first = true;
    const struct table *t = table_named(k, n->items[0]);
    return t != NULL ? check_page(k, n, t) : check_list_start(k, n);
}
