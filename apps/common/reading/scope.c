/* Which cases a new version governs. The ledger selects a version by each event's legal date. */
#include "apps/common/reading/parts.h"

#include "rules/tools/retention.h"

/* Whether the date comes from an argument or a stored row, and not from the clock. */
static bool depends_on_case(const struct event *e, const struct node *n)
{
    if (n == NULL || n->kind == NODE_LITERAL) {
        return false;
    }
    bool depends = (n->kind == NODE_SLOT && n->slot < e->arg_count) || n->kind == NODE_ROW ||
                   n->kind == NODE_SEEK;
    for (uint32_t i = 0; n->items != NULL && i < n->count; i++) {
        depends = depends || depends_on_case(e, n->items[i]);
    }
    return depends || depends_on_case(e, n->a) || depends_on_case(e, n->b) ||
           depends_on_case(e, n->c);
}

json_t *reading_scope(const struct reading_subject *c)
{
    const struct locale *l = c->locale;
    const char *day = locale_day(l, c->program->facts.effective);
    const char *by_case = NULL;
    bool has_others = false;
    bool inherits = false;
    for (size_t i = 0; i < c->program->event_count; i++) {
        const struct event *e = c->program->events[i];
        if (rules_is_retention_event(e->name)) {
            continue;
        }
        if (e->dated == NULL) {
            inherits = true;
        } else if (depends_on_case(e, e->dated)) {
            const char *label = SAID(l, READING_QUOTED, reading_label(c, "event", e->name));
            by_case = by_case == NULL ? label : arena_printf(l->arena, "%s, %s", by_case, label);
        } else {
            has_others = true;
        }
    }
    json_t *texts = json_array();
    if (by_case != NULL) {
        const char *date = labels_find(&c->labels, l, "legal_date");
        if (date == NULL) {
            date = locale_word(l, READING_SCOPE_DATE);
        }
        reading_add_once(texts, SAID(l, READING_SCOPE_BY_CASE, date, by_case, day));
    }
    if (has_others) {
        reading_add_once(texts,
                         SAID(l, by_case != NULL ? READING_SCOPE_OTHERS : READING_SCOPE_ALL, day));
    }
    if (inherits) {
        reading_add_once(texts, locale_word(l, READING_SCOPE_SCHEDULED));
    }
    reading_add_once(texts, locale_word(l, READING_SCOPE_RECORDED));
    return texts;
}
