#include "rules/modules/scope.h"

#include <stdio.h>

#include "base/limits.h"
#include "rules/model/compile.h"

enum { SUFFIX_SIZE_MAX = 8 };

static err add_name(struct expander *x, struct scope *s, const struct piece *at,
                    struct scope_name name)
{
    void *room = NULL;
    TRY(expander_new(x, at, 1, sizeof name, &room));
    name.next = s->names;
    *(struct scope_name *)room = name;
    *s = (struct scope){room, s->count + 1};
    return err_ok();
}

err scope_of_header(struct expander *x, struct span text, struct scope *ret)
{
    static const char *const KEYWORDS[] = {"party", "term", "parameter",
                                           "table", "uses", "account"};
    *ret = (struct scope){NULL, 0};
    for (const struct piece *p = text.first; p < text.end; p = piece_after(p)) {
        for (size_t i = 0; i < sizeof KEYWORDS / sizeof *KEYWORDS; i++) {
            if (piece_is(p, KEYWORDS[i]) && piece_next(p)->kind == PIECE_NAME) {
                const struct scope_name name = {.text = piece_next(p)->text, .is_header = true};
                TRY(add_name(x, ret, p, name));
            }
        }
    }
    return err_ok();
}

static bool is_taken(const struct scope *s, struct bytes name, bool is_item)
{
    for (const struct scope_name *n = s->names; n != NULL; n = n->next) {
        if (!(is_item && n->is_item) && bytes_equal(n->text, name)) {
            return true;
        }
    }
    return false;
}

err scope_reserve(struct expander *x, struct scope *s, const struct piece *name)
{
    TRY(expander_spend(x, name, s->count));
    return is_taken(s, name->text, false)
               ? err_ok()
               : add_name(x, s, name, (struct scope_name){.text = name->text, .is_header = true});
}

err scope_add_event(struct expander *x, struct scope *s, struct span event)
{
    const struct piece *arguments_end = piece_after(piece_next(piece_next(event.first)));
    for (const struct piece *p = event.first; p < event.end; p++) {
        const bool is_argument = p->use == USE_LABEL && p < arguments_end;
        if (is_argument || p->use == USE_BINDS || p->use == USE_BINDS_ITEM) {
            const struct scope_name name = {.text = p->text, .is_item = p->use == USE_BINDS_ITEM};
            TRY(add_name(x, s, p, name));
        }
    }
    for (const struct piece *p = event.first; p < event.end; p++) {
        TRY(p->use == USE_VALUE ? scope_reserve(x, s, p) : err_ok());
    }
    return err_ok();
}

err scope_add_fresh(struct expander *x, struct scope *s, const struct piece *name, bool is_item,
                    struct bytes *ret)
{
    const size_t stem_max = RULES_NAME_MAX - SUFFIX_SIZE_MAX;
    const struct bytes stem =
        bytes_of(name->text.data, name->text.size < stem_max ? name->text.size : stem_max);
    void *room = NULL;
    TRY(expander_new(x, name, RULES_NAME_MAX, 1, &room));
    *ret = name->text;
    for (unsigned suffix = 2; is_taken(s, *ret, is_item); suffix++) {
        TRY(expander_spend(x, name, s->count));
        (void)snprintf(room, RULES_NAME_MAX + 1, "%.*s_%u", BYTES_ARG(stem), suffix);
        *ret = bytes_text(room);
    }
    TRY(expander_spend(x, name, s->count));
    return add_name(x, s, name, (struct scope_name){.text = *ret, .is_item = is_item});
}

bool scope_has_variable(const struct scope *s, struct bytes name)
{
    for (const struct scope_name *n = s->names; n != NULL; n = n->next) {
        if (!n->is_item && !n->is_header && bytes_equal(n->text, name)) {
            return true;
        }
    }
    return false;
}
