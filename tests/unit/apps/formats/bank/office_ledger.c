#include "tests/unit/apps/formats/bank/office_ledger.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static const char *copy(struct office *o, const char *text)
{
    return text == NULL ? NULL : arena_text(&o->arena, bytes_text(text));
}

static void demand(bool holds, const char *ref, const char *refusal)
{
    if (!holds) {
        fail_msg("the contract refuses %s: %s", ref, refusal);
    }
}

struct office_line *office_line(const struct office *o, const char *name)
{
    return map_get(&o->by_name, bytes_text(name));
}

struct office_share *office_share(const struct office *o, const char *ref)
{
    return map_get(&o->by_ref, bytes_text(ref));
}

bool office_is_elsewhere(const struct office *o, const char *who)
{
    return who != NULL && o->contract_count > 1 &&
           bytes_equal(bytes_of(who, strcspn(who, "/")), bytes_text(o->contracts[1].name));
}

int64_t office_total(const struct office *o, const char *who)
{
    int64_t cents = 0;
    for (const struct office_share *s = o->shares; s < o->shares + o->share_count; s++) {
        cents += s->booking.who != NULL && strcmp(s->booking.who, who) == 0 ? s->booking.cents : 0;
    }
    return cents;
}

struct match_order *office_order(struct office *o, struct match_order order)
{
    assert_true(o->order_count < o->capacity);
    order.batch = copy(o, order.batch);
    order.id = copy(o, order.id);
    order.who = copy(o, order.who);
    order.holder = copy(o, order.holder);
    order.ref = "";
    o->orders[o->order_count] = order;
    return &o->orders[o->order_count++];
}

/* ---- lines ---- */

static void add_line(struct office *o, const struct bank_line *line, const struct camt *c)
{
    demand(office_line(o, line->name) == NULL && strlen(line->name) < LINE_NAME_SIZE, line->name,
           "the name is used or too long");
    assert_true(o->line_count < o->capacity);
    struct office_line *row = &o->lines[o->line_count++];
    *row = (struct office_line){.name = copy(o, line->name),
                                .day = line->day,
                                .cents = line->cents,
                                .rest = line->first_rest,
                                .is_mixed = line->is_mixed,
                                .first_payment = (size_t)(line->details.payments - c->payments)};
    memcpy(row->digest, line->digest, sizeof row->digest);
    map_put(&o->by_name, bytes_text(row->name), row);
}

void office_record(struct office *o, const struct line_account *a, const struct camt *c)
{
    for (size_t i = 0; i < a->struck.count; i++) {
        struct office_line *row = office_line(o, a->struck.at[i]->name);
        demand(!row->is_struck && row->rest == row->cents, row->name, "it is assigned");
        row->is_struck = true;
        row->rest = 0;
    }
    for (size_t i = 0; i < a->lines.count; i++) {
        if (a->lines.at[i]->is_new) {
            add_line(o, a->lines.at[i], c);
        }
    }
    o->state = a->state;
}

/* ---- shares ---- */

struct office_share *office_book(struct office *o, struct match_booking k,
                                 struct match_order *order)
{
    demand(office_share(o, k.ref) == NULL && strlen(k.ref) < LINE_REF_SIZE, k.ref,
           "the reference is used or too long");
    demand(k.cents != 0 && (k.who == NULL || k.day >= o->floor), k.ref, "no amount, or too old");
    assert_true(o->share_count < OFFICE_SHARES_PER_LINE * o->capacity);
    struct office_share *s = &o->shares[o->share_count++];
    k.ref = copy(o, k.ref);
    k.who = copy(o, k.who);
    k.reverses = copy(o, k.reverses);
    *s = (struct office_share){.booking = k, .order = order};
    map_put(&o->by_ref, bytes_text(k.ref), s);
    if (order != NULL) {
        demand(order->state == MATCH_OPEN && order->cents == k.cents &&
                   strcmp(order->who, k.who) == 0,
               k.ref, "no such order is open");
        order->state = MATCH_BOOKED;
        order->ref = k.ref;
    }
    return s;
}

/* A step with its pointers turned to the ledger's rows. */
struct event {
    const struct match_step *step;
    struct match_booking booking;
    struct office_line *line;
    struct match_order *order;
};

static struct office_share *add_share(struct office *o, const struct event *e,
                                      struct match_order *order)
{
    struct office_share *s = office_book(o, e->booking, order);
    struct office_line *line = e->line;
    s->kind = e->step->action == MATCH_SET_ASIDE ? e->step->kind : SHARE_BOOKED;
    s->booked_as = copy(o, e->step->booked_as);
    s->is_decided = e->step->item->is_decided;
    if (line != NULL) {
        demand(!line->is_struck && (line->rest != 0 || line->is_mixed || e->booking.is_undo),
               e->booking.ref, "the line is assigned already");
        line->rest -= s->kind == SHARE_UNDECIDED ? 0 : e->booking.cents;
        s->line = line;
        s->next = line->shares;
        line->shares = s;
    }
    return s;
}

static struct office_share *find_reversed(const struct office *o, const struct match_booking *k)
{
    struct office_share *was = office_share(o, k->reverses);
    demand(was != NULL && !was->is_gone && was->booking.cents == -k->cents &&
               strcmp(was->booking.who, k->who) == 0,
           k->ref, "there is no such entry");
    return was;
}

static void book_return(struct office *o, struct event e)
{
    struct match_booking *was = &find_reversed(o, &e.booking)->booking;
    demand(!was->undone, e.booking.ref, "it is returned already");
    was->undone = true;
    was->return_code = copy(o, e.booking.return_code);
    e.booking.return_code = NULL;
    (void)add_share(o, &e, NULL);
}

static void undo(struct office *o, struct event e)
{
    struct office_share *was = find_reversed(o, &e.booking);
    if (e.step->return_of != NULL) {
        struct match_booking *returned = &office_share(o, e.step->return_of)->booking;
        demand(returned->undone && was->booking.undone && returned->cents == e.booking.cents &&
                   (was->booking.reverses == NULL ||
                    strcmp(was->booking.reverses, returned->ref) == 0),
               e.booking.ref, "it is not the return of that entry");
        returned->undone = false;
        returned->return_code = NULL;
    } else {
        demand(!was->booking.undone, e.booking.ref, "undo its return first");
    }
    demand(e.order == was->order, e.booking.ref, "it is not the booking of that order");
    if (e.order != NULL) {
        e.order->state = MATCH_OPEN;
        e.order->ref = "";
    }
    was->booking.undone = was->is_gone = true;
    e.booking.undone = e.booking.is_undo = true;
    add_share(o, &e, NULL)->is_gone = true;
}

static void undo_aside(struct office *o, const char *ref)
{
    struct office_share *s = map_remove(&o->by_ref, bytes_text(ref));
    demand(s != NULL && s->booking.who == NULL && !s->line->is_struck, ref, "nothing is set aside");
    s->line->rest += s->kind == SHARE_UNDECIDED ? 0 : s->booking.cents;
    s->is_gone = true;
}

void office_apply(struct office *o, const struct match *m, const struct match_step *step)
{
    const struct bank_line *line = step->item->line;
    struct event e = {.step = step,
                      .booking = step->booking,
                      .line = line->account == NULL ? NULL : office_line(o, line->name),
                      .order = step->order == NULL ? NULL : &o->orders[step->order - m->orders]};
    demand(e.line != NULL || (line->account == NULL && e.booking.who != NULL), e.booking.ref,
           "the line is not recorded");
    if (e.booking.who != NULL && m->contract_count < o->contract_count) {
        e.booking.who = arena_printf(&o->scratch, "%s/%s", o->contracts[0].name, e.booking.who);
    }
    switch (step->action) {
    case MATCH_BOOK:
        (void)add_share(o, &e, e.order);
        break;
    case MATCH_SET_ASIDE:
        (void)add_share(o, &e, NULL);
        break;
    case MATCH_RETURN:
        book_return(o, e);
        break;
    case MATCH_UNDO:
        undo(o, e);
        break;
    case MATCH_UNDO_ASIDE:
        undo_aside(o, e.booking.ref);
        break;
    }
}
