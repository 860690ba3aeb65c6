#include "apps/formats/bank/mandates.h"

#include <stdlib.h>
#include <strings.h>

#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_steps.h"

/* The entry's only payment, if it states a mandate; otherwise NULL. */
static const struct camt_payment *with_mandate(const struct match *m, const struct camt_entry *e)
{
    if (e == NULL || e->count != 1) {
        return NULL;
    }
    const struct camt_payment *p = &m->camt->payments[e->first];
    return p->mandate[0] != '\0' ? p : NULL;
}

bool mandates_agree(const struct match *m, const struct camt_entry *e, const struct movement *v)
{
    const struct camt_payment *p = with_mandate(m, e);
    if (p == NULL) {
        return false;
    }
    const struct camt_payment *other = with_mandate(m, v->entry);
    if (other != NULL) {
        return strcasecmp(p->mandate, other->mandate) == 0;
    }
    /* A party's orders all have one holder. */
    const struct match_order *o = v->who == NULL ? NULL : match_next_order(m, v->who, NULL);
    return o != NULL && match_payer_holds(m, p, o);
}

bool mandates_differ(const struct match *m, const struct camt_entry *a, const struct camt_entry *b)
{
    const struct camt_payment *x = with_mandate(m, a);
    const struct camt_payment *y = with_mandate(m, b);
    return x != NULL && y != NULL && strcasecmp(x->mandate, y->mandate) != 0;
}

bool mandates_name_order(const struct match *m, const struct camt_entry *e)
{
    const struct camt_payment *p = with_mandate(m, e);
    for (size_t i = 0; p != NULL && i < m->order_count; i++) {
        const struct match_order *o = &m->orders[i];
        const int64_t ordered = llabs(o->cents);
        const bool fits = ordered == llabs(p->cents) || ordered == p->instructed ||
                          ordered == llabs(p->cents) - p->charges;
        if (fits && match_payer_holds(m, p, o)) {
            return true;
        }
    }
    return false;
}
