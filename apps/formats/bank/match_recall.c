#include "apps/formats/bank/match_recall.h"

#include <stdio.h>

#include "apps/formats/bank/returns.h"

/* The item's only share apart from its rest, or NULL. */
static const struct share *find_main_share(const struct match_item *item, int64_t *ret_cents)
{
    const struct share *found = NULL;
    size_t count = 0;
    *ret_cents = 0;
    for (const struct share *s = item->line->shares; s != NULL; s = s->next) {
        const struct share_place place = share_place_of(s->ref);
        if (place.part == item->part) {
            *ret_cents += s->cents;
            found = place.is_rest ? found : s;
            count += !place.is_rest;
        }
    }
    return count == 1 ? found : NULL;
}

static const char *reason_of(const struct share *s, const struct match_order *o)
{
    if (s->kind != SHARE_BOOKED) {
        return o->rejection;
    }
    const char *code = return_code_prefer(s->booked->booking.return_code,
                                          s->booked->return_of->booking.return_code);
    return o == NULL ? code : return_code_prefer(code, o->return_code);
}

/* False if the share is neither a return nor of a rejected order. */
static bool describe(const struct share *s, struct camt_payment *p)
{
    const struct match_order *o = share_order(s);
    const bool is_return = s->kind == SHARE_BOOKED && s->booked->return_of != NULL;
    if (!is_return && (s->kind != SHARE_REJECTED || o == NULL)) {
        return false;
    }
    p->returned = is_return || s->cents != o->cents;
    const char *reason = p->returned ? reason_of(s, o) : NULL;
    p->charges = s->cents > p->cents ? s->cents - p->cents : 0;
    (void)snprintf(p->end_to_end, sizeof p->end_to_end, "%s", o == NULL ? "" : o->id);
    (void)snprintf(p->reason, sizeof p->reason, "%s", reason == NULL ? "" : reason);
    return true;
}

static const struct camt_payment *add_payment(struct match *m, struct bank_line *line,
                                              const struct camt_payment *p)
{
    struct line_details *d = &line->details;
    struct camt_payment *payments = (struct camt_payment *)(uintptr_t)d->payments;
    if (d->count >= line->recalled_max) {
        line->recalled_max = (2 * d->count) + 1;
        payments = arena_new(&m->arena, line->recalled_max, sizeof *payments);
        for (size_t i = 0; i < d->count; i++) {
            payments[i] = d->payments[i];
        }
    }
    payments[d->count] = *p;
    d->payments = payments;
    d->is_itemized = p->no > 0;
    return &payments[d->count++];
}

void match_recall(struct match *m, struct match_item *item)
{
    struct bank_line *line = item->line;
    struct camt_payment p = {.no = item->part};
    if (item->payment->cents != 0 || item->is_rest ||
        (item->part == 0 && line->details.count > 0)) {
        return;
    }
    const struct share *s = find_main_share(item, &p.cents);
    if (s != NULL && (item->part > 0 || p.cents == line->cents) &&
        (p.cents > 0) == (s->cents > 0) && describe(s, &p)) {
        item->payment = add_payment(m, line, &p);
    }
}
