#include "rules/tools/event_summary.h"

#include "rules/model/program.h"

/* How closely a value depends on the signer; the closest is last. */
enum tie {
    TIE_NONE,
    TIE_DATA,     /* a `let` of what was found or computed from the signer, such as a balance */
    TIE_STANDING, /* an expression that names the signer, or a `let` of a bool or party that does */
    TIE_SIGNER,
};

struct walk {
    struct arena *arena;
    enum tie *slots;
    struct rules_event_summary summary;
    struct rules_text_list *data_reasons;
};

static void add_once(struct arena *a, struct rules_text_list **list, struct bytes text)
{
    while (*list != NULL && !bytes_equal((*list)->text, text)) {
        list = &(*list)->next;
    }
    if (*list == NULL) {
        *list = arena_new(a, 1, sizeof **list);
        **list = (struct rules_text_list){text, NULL};
    }
}

static enum tie closer(enum tie a, enum tie b)
{
    return a > b ? a : b;
}

/* Also binds the arguments of the definitions that it meets. */
static enum tie tie_of(struct walk *w, const struct node *n)
{
    if (n == NULL) {
        return TIE_NONE;
    }
    if (n->kind == NODE_SLOT || n->kind == NODE_HAS_SLOT) {
        return w->slots[n->slot];
    }
    if (n->kind == NODE_DEFINED) {
        for (uint32_t i = 0; i < n->count; i++) {
            w->slots[n->order[i]] = tie_of(w, n->items[i]);
        }
        return tie_of(w, n->b);
    }
    enum tie tie = tie_of(w, n->a);
    if (n->kind == NODE_MACRO) {
        w->slots[n->slot] = TIE_NONE;
    }
    tie = closer(tie, tie_of(w, n->b));
    tie = closer(tie, tie_of(w, n->c));
    for (uint32_t i = 0; n->items != NULL && i < n->count; i++) {
        tie = closer(tie, tie_of(w, n->items[i]));
    }
    return tie == TIE_SIGNER ? TIE_STANDING : tie;
}

/* Whether the expression is a fixed party or a list of them, which it then adds. */
static bool add_parties(struct walk *w, const struct node *n, struct rules_text_list **parties)
{
    if (n->kind == NODE_DEFINED) {
        return add_parties(w, n->b, parties);
    }
    if (n->kind == NODE_LITERAL && n->type->kind == TYPE_PARTY) {
        add_once(w->arena, parties, n->constant.as.text);
        return true;
    }
    bool all = n->kind == NODE_LIST;
    for (uint32_t i = 0; all && i < n->count; i++) {
        all = add_parties(w, n->items[i], parties);
    }
    return all;
}

/* Whether the condition holds exactly for some fixed signers, which it then adds. */
static bool names_signers(struct walk *w, const struct node *n, struct rules_text_list **parties)
{
    if (n->kind == NODE_DEFINED) {
        (void)tie_of(w, n);
        return names_signers(w, n->b, parties);
    }
    if (n->kind == NODE_OR) {
        return names_signers(w, n->a, parties) && names_signers(w, n->b, parties);
    }
    return (n->kind == NODE_EQ || n->kind == NODE_IN_LIST) && tie_of(w, n->a) == TIE_SIGNER &&
           add_parties(w, n->b, parties);
}

static void note_condition(struct walk *w, const struct stmt *s, bool is_nested)
{
    struct rules_text_list *parties = NULL;
    const enum tie tie = tie_of(w, s->value);
    if (!is_nested && w->summary.one_of == NULL && names_signers(w, s->value, &parties) &&
        parties != NULL) {
        w->summary.one_of = parties;
    } else if (tie != TIE_NONE) {
        add_once(w->arena, tie == TIE_DATA ? &w->data_reasons : &w->summary.reasons, s->reason);
    }
}

static void walk_block(struct walk *w, const struct block *b, bool is_nested)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        const struct stmt *s = b->at[i];
        if (s->kind == STMT_CLAUSE) {
            add_once(w->arena, &w->summary.clauses, s->clause);
        } else if (s->kind == STMT_REQUIRE) {
            note_condition(w, s, is_nested);
        } else if (s->kind == STMT_LET) {
            const enum tie tie = tie_of(w, s->value);
            const enum type_kind kind = s->value->type->kind;
            const bool is_data = tie != TIE_NONE && kind != TYPE_BOOL && kind != TYPE_PARTY;
            w->slots[s->slot] = is_data ? TIE_DATA : tie;
        } else if (s->kind == STMT_FOR) {
            w->slots[s->slot] = tie_of(w, s->value) == TIE_NONE ? TIE_NONE : TIE_DATA;
        }
        walk_block(w, s->body, true);
        walk_block(w, s->other, true);
    }
}

struct rules_event_summary rules_event_summary(const struct rules_program *program, size_t event,
                                               struct arena *a)
{
    const struct event *e = program->events[event];
    struct walk w = {.arena = a, .slots = arena_new(a, e->slot_count + 1, sizeof *w.slots)};
    if (e->signed_by == SIGNED_BY_ANYONE) {
        w.slots[e->who_slot] = TIE_SIGNER;
    }
    walk_block(&w, e->body, false);
    /* Conditions on the signer's data say little about who may sign, unless there are no others. */
    if (w.summary.one_of == NULL && w.summary.reasons == NULL) {
        w.summary.reasons = w.data_reasons;
    }
    return w.summary;
}
