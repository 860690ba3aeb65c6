#include "apps/formats/bank/shares.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/batches.h"
#include "apps/formats/bank/match_recall.h"
#include "base/mem.h"
#include "base/scoped.h"

enum {
    GROWTH = 1024,
    JOINED_MAX = 60, /* events of any delivered contract that fit one request */
    KEY_SIZE = 160,
};

static const struct camt_payment NO_DETAILS;

/* ---- references ---- */

struct share_place share_place_of(const char *ref)
{
    const char *marks = strchr(ref, '#');
    struct share_place place = {0};
    if (marks != NULL) {
        for (marks++; isdigit((unsigned char)*marks) && place.part < UINT32_MAX / 100; marks++) {
            place.part = (place.part * 10) + (uint32_t)(*marks - '0');
        }
        place.is_rest = *marks == 'f';
    }
    return place;
}

bool share_is_within(const char *ref, struct share_place item)
{
    const struct share_place place = share_place_of(ref);
    if (item.is_rest) {
        return place.is_rest && place.part == item.part;
    }
    return item.part == 0 || place.part == item.part;
}

/* `mark` is 'u' for an undo, and otherwise 'r'. */
static const char *take_ref(struct match *m, const char *name, char mark)
{
    if (mark == 'r' && map_put(&m->used, bytes_text(name), m) == NULL) {
        return name;
    }
    const char *stem =
        arena_printf(&m->arena, "%s%s%c", name, strchr(name, '#') == NULL ? "#" : "", mark);
    uint32_t *count = map_get(&m->ref_counts, bytes_text(stem));
    const char *ref = NULL;
    if (count == NULL) {
        count = arena_new(&m->arena, 1, sizeof *count);
        map_put(&m->ref_counts, bytes_text(stem), count);
    }
    do {
        ref = arena_printf(&m->arena, "%s%u", stem, ++*count);
    } while (map_put(&m->used, bytes_text(ref), m) != NULL);
    return ref;
}

static const char *item_name(struct match *m, const struct bank_line *line,
                             struct share_place place)
{
    const char *rest = place.is_rest ? "f" : "";
    if (place.part > 0) {
        return arena_printf(&m->arena, "%s#%u%s", line->name, place.part, rest);
    }
    return place.is_rest ? arena_printf(&m->arena, "%s#f", line->name) : line->name;
}

/* ---- shares ---- */

const struct match_order *share_order(const struct share *s)
{
    const struct booked *b = s->booked;
    if (b == NULL) {
        return s->rejected;
    }
    return b->return_of != NULL ? b->return_of->order : b->order;
}

struct share *shares_add(struct match *m, struct bank_line *line, struct share share)
{
    struct share *added = arena_new(&m->arena, 1, sizeof *added);
    *added = share;
    added->line = line;
    added->next = line->shares;
    line->shares = added;
    if (share.rejected != NULL) {
        added->other = map_put(&m->cancelled, bytes_text(share.rejected->id), added);
    }
    if (added->other != NULL) {
        added->other->other = added;
    }
    return added;
}

bool shares_are_complete(const struct bank_line *line)
{
    int64_t cents = line->rest;
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        cents += s->kind == SHARE_UNDECIDED ? 0 : s->cents;
    }
    return cents == line->cents;
}

bool shares_is_cancelled(const struct match *m, const struct match_order *o)
{
    const struct share *s = map_get(&m->cancelled, bytes_text(o->id));
    return s != NULL && s->other != NULL;
}

/* Two contracts may have the same reference, or the same party. */
static struct bytes key_in(const struct match *m, size_t contract, const char *name,
                           char ret[KEY_SIZE])
{
    if (m->contract_count == 1) {
        return bytes_text(name);
    }
    (void)snprintf(ret, KEY_SIZE, "%zu %s", contract, name);
    return bytes_text(ret);
}

struct booked *shares_index_booking(struct match *m, const struct match_booking *k)
{
    char key[KEY_SIZE];
    struct booked *b = arena_new(&m->arena, 1, sizeof *b);
    b->booking = *k;
    b->earlier = map_put(&m->by_payer, bytes_text(k->who), b);
    map_put(&m->by_ref, key_in(m, match_contract_of(m, k->who), k->ref, key), b);
    return b;
}

struct booked *shares_find_booked(const struct match *m, const char *who, const char *ref)
{
    char key[KEY_SIZE];
    return ref == NULL ? NULL : map_get(&m->by_ref, key_in(m, match_contract_of(m, who), ref, key));
}

struct booked *shares_bookings_of(const struct match *m, const char *who)
{
    return map_get(&m->by_payer, bytes_text(who));
}

struct booked *shares_booking_of(const struct match *m, const struct match_order *o)
{
    return o->state == MATCH_BOOKED ? shares_find_booked(m, o->who, o->ref) : NULL;
}

/* ---- items ---- */

static uint32_t part_of(const struct line_details *d, size_t index)
{
    return d->payments[index].no != 0 ? d->payments[index].no : (uint32_t)index + 1;
}

static const struct camt_payment *payment_of(const struct line_details *d, uint32_t part)
{
    if (!d->is_itemized) {
        return d->count > 0 ? d->payments : &NO_DETAILS;
    }
    if (part > 0 && part <= d->count && part_of(d, part - 1) == part) {
        return &d->payments[part - 1];
    }
    for (size_t i = 0; i < d->count && part > 0; i++) {
        if (part_of(d, i) == part) {
            return &d->payments[i];
        }
    }
    return &NO_DETAILS;
}

static struct match_item *new_item(struct match *m, struct bank_line *line,
                                   struct share_place place, const struct camt_payment *payment,
                                   int64_t cents)
{
    struct match_item *item = arena_new(&m->arena, 1, sizeof *item);
    *item = (struct match_item){.line = line,
                                .name = item_name(m, line, place),
                                .payment = payment,
                                .cents = cents,
                                .part = place.part,
                                .is_rest = place.is_rest};
    return item;
}

struct match_item *shares_new_item(struct match *m, struct bank_line *line,
                                   struct share_place place, int64_t cents)
{
    return new_item(m, line, place, payment_of(&line->details, place.part), cents);
}

static struct match_item *add_item(struct match *m, struct match_item *item)
{
    if (m->item_count % GROWTH == 0) {
        m->items = (struct match_item **)mem_resize((void *)m->items, m->item_count + GROWTH,
                                                    sizeof(struct match_item *));
    }
    return m->items[m->item_count++] = item;
}

static bool is_return(const struct share *s)
{
    if (share_place_of(s->ref).is_rest) {
        return false;
    }
    if (s->kind == SHARE_REJECTED) {
        return s->rejected == NULL || s->cents != s->rejected->cents;
    }
    return s->kind == SHARE_BOOKED && s->booked->booking.undone && s->booked->order == NULL &&
           s->booked->returned_by == NULL;
}

/* Of the shares of one part. */
struct tally {
    int64_t cents;
    size_t return_count;
};

static struct tally *tally_of(const struct map *tallies, uint32_t part)
{
    return map_get(tallies, bytes_of(&part, sizeof part));
}

/* Unless `only` is 0, other parts than that one and the whole line are left out. */
static void tally_shares(struct match *m, const struct bank_line *line, uint32_t only,
                         struct map *tallies)
{
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        const uint32_t part = share_place_of(s->ref).part;
        if (only != 0 && part != 0 && part != only) {
            continue;
        }
        struct tally *t = tally_of(tallies, part);
        if (t == NULL) {
            t = arena_new(&m->arena, 1, sizeof *t);
            map_put(tallies, bytes_of(&part, sizeof part), t);
        }
        t->cents += s->cents;
        t->return_count += is_return(s);
    }
}

/* Returns the sum of the new items. If shares are missing, only a stored payment surely waits. */
static int64_t find_payments(struct match *m, struct bank_line *line, uint32_t only,
                             const struct map *tallies)
{
    const struct line_details *d = &line->details;
    const bool is_complete = shares_are_complete(line);
    int64_t cents = 0;
    for (size_t i = 0; i < d->count; i++) {
        const struct camt_payment *p = &d->payments[i];
        const uint32_t part = part_of(d, i);
        if ((only != 0 && part != only) || (!is_complete && p->no == 0)) {
            continue;
        }
        const struct tally *t = tally_of(tallies, part);
        const int64_t open = p->cents - (t == NULL ? 0 : t->cents);
        if (open != 0) {
            struct match_item *item =
                new_item(m, line, (struct share_place){part, t != NULL}, p, open);
            add_item(m, item)->is_fee = t != NULL && t->return_count == 1 && open < 0;
            cents += open;
        }
    }
    return cents;
}

/* A line that was assigned as a whole has no payment that waits. */
void shares_find_items(struct match *m, struct bank_line *line, uint32_t part)
{
    SCOPED(map) tallies = {0};
    const size_t first = m->item_count;
    int64_t rest = line->rest;
    if (line->rest == 0 && !line->is_mixed) {
        return;
    }
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        if (s->kind == SHARE_UNDECIDED &&
            share_is_within(s->ref, (struct share_place){part, false})) {
            struct match_item *item = shares_new_item(m, line, share_place_of(s->ref), s->cents);
            add_item(m, item)->is_undecided = true;
            rest -= s->cents;
        }
    }
    tally_shares(m, line, part, &tallies);
    const struct tally *whole = tally_of(&tallies, 0);
    if (line->details.is_itemized && whole == NULL) {
        rest -= find_payments(m, line, part, &tallies);
    }
    if (rest != 0 && part == 0) {
        const bool is_all = rest == line->cents && line->shares == NULL && m->item_count == first;
        struct match_item *item = shares_new_item(m, line, (struct share_place){0, !is_all}, rest);
        add_item(m, item)->is_fee =
            whole != NULL && whole->return_count == 1 && rest < 0 && !line->details.is_itemized;
    }
}

struct match_item *shares_settle(struct match *m, struct match_item *item, int64_t cents)
{
    const struct share_place rest = {item->part, true};
    item->is_assigned = true;
    return cents == item->cents
               ? NULL
               : add_item(m, new_item(m, item->line, rest, item->payment, item->cents - cents));
}

struct match_item *shares_item_of_order(struct match *m, struct match_item *batch,
                                        const struct match_order *o)
{
    if (batch->part > 0 || batch->line->details.is_itemized) {
        return batch;
    }
    struct match_item *item =
        new_item(m, batch->line, (struct share_place){o->no, false}, batch->payment,
                 batch->cents > 0 ? llabs(o->cents) : -llabs(o->cents));
    item->is_assigned = true;
    item->is_decided = batch->is_decided;
    return item;
}

bool shares_has_order(struct match *m, const struct match_item *batch, const struct match_order *o)
{
    const struct booked *b = shares_find_booked(
        m, o->who, item_name(m, batch->line, (struct share_place){o->no, false}));
    return b != NULL && !b->booking.is_void;
}

/* ---- steps ---- */

static struct match_step *add_step(struct match *m, struct match_item *item,
                                   enum match_action action, struct match_booking booking)
{
    if (m->step_count % GROWTH == 0) {
        m->steps = mem_resize(m->steps, m->step_count + GROWTH, sizeof *m->steps);
    }
    struct match_step *step = &m->steps[m->step_count++];
    *step = (struct match_step){.action = action, .booking = booking, .item = item};
    return step;
}

/* A line may have waited until its day fell before the retention floor. */
static struct match_booking new_share(struct match *m, struct match_item *item, const char *who,
                                      int64_t cents)
{
    const struct bank_line *line = item->line;
    const bool is_old = line->account != NULL && line->day < line->account->floor;
    return (struct match_booking){.ref = take_ref(m, item->name, 'r'),
                                  .who = who,
                                  .cents = cents,
                                  .day = is_old ? line->account->floor : line->day};
}

static struct booked *add_booking(struct match *m, const struct match_step *step)
{
    const struct match_booking *k = &step->booking;
    struct booked *b = shares_index_booking(m, k);
    shares_add(m, step->item->line,
               (struct share){.kind = SHARE_BOOKED, .ref = k->ref, .cents = k->cents, .booked = b});
    step->item->line->rest -= k->cents;
    return b;
}

struct match_step *shares_book(struct match *m, struct match_item *item, const char *who,
                               int64_t cents)
{
    struct match_step *step = add_step(m, item, MATCH_BOOK, new_share(m, item, who, cents));
    (void)add_booking(m, step);
    if (cents > 0 && !m->contracts[match_contract_of(m, who)].holders_pay) {
        map_put(&m->credited, bytes_text(who), m);
    }
    return step;
}

static const struct match_order *find_replacement(struct match *m, const struct match_order *o)
{
    for (const struct order_link *l = shares_orders_of(m, o->who); l != NULL; l = l->next) {
        if (l->order->state == MATCH_OPEN && (l->order->cents > 0) == (o->cents > 0)) {
            return l->order;
        }
    }
    return NULL;
}

void shares_carry_out(struct match *m, struct match_item *item, struct match_order *o)
{
    struct match_step *step = shares_book(m, item, o->who, o->cents);
    if (o->state != MATCH_OPEN) {
        step->former = o;
        step->replacement = find_replacement(m, o);
        return;
    }
    step->order = o;
    batches_set_booking(m, o, step->booking.ref);
    item->line->shares->booked->order = o;
}

void shares_return(struct match *m, struct match_item *item, struct booked *of, const char *code)
{
    struct match_step *step =
        add_step(m, item, MATCH_RETURN, new_share(m, item, of->booking.who, -of->booking.cents));
    step->booking.undone = of->booking.undone = true;
    step->booking.reverses = of->booking.ref;
    step->booking.return_code = code;
    step->order = of->order;
    of->returned_by = add_booking(m, step);
    of->returned_by->return_of = of;
}

static struct match_step *set_aside(struct match *m, struct match_item *item, struct share share)
{
    struct match_step *step =
        add_step(m, item, MATCH_SET_ASIDE, new_share(m, item, NULL, share.cents));
    step->kind = share.kind;
    step->booked_as = share.rejected == NULL ? NULL : share.rejected->id;
    share.ref = step->booking.ref;
    shares_add(m, item->line, share);
    item->line->rest -= share.kind == SHARE_UNDECIDED ? 0 : share.cents;
    return step;
}

struct match_step *shares_set_aside(struct match *m, struct match_item *item, enum share_kind kind,
                                    int64_t cents)
{
    return set_aside(m, item, (struct share){.kind = kind, .cents = cents});
}

struct match_step *shares_cancel(struct match *m, struct match_item *item,
                                 const struct match_order *o, int64_t cents)
{
    return set_aside(m, item,
                     (struct share){.kind = SHARE_REJECTED, .cents = cents, .rejected = o});
}

/* ---- undoing ---- */

static bool is_unpaired(const struct booked *b)
{
    return b->booking.undone && !b->booking.is_void && b->booking.reverses == NULL &&
           b->returned_by == NULL && b->return_of == NULL;
}

/* Up to release 0.6, a return did not name its booking. Equal ones are interchangeable. */
static void pair_by_amount(struct match *m, struct booked *b)
{
    struct booked *found = NULL;
    for (struct booked *other = shares_bookings_of(m, b->booking.who); other != NULL;
         other = other->earlier) {
        if (is_unpaired(other) && other->booking.cents == -b->booking.cents &&
            (other->order == NULL || b->order == NULL) &&
            (found == NULL ||
             abs(other->booking.day - b->booking.day) < abs(found->booking.day - b->booking.day))) {
            found = other;
        }
    }
    if (found != NULL) {
        const bool is_first = b->order != NULL || b->booking.return_code != NULL ||
                              (found->order == NULL && b->booking.day < found->booking.day);
        struct booked *original = is_first ? b : found;
        original->returned_by = is_first ? found : b;
        original->returned_by->return_of = original;
    }
}

/* Undoes a share that has followed from another one. `line` is NULL if it was not read. */
static void undo_dependent(struct match *m, struct bank_line *line, const char *ref, int64_t cents)
{
    if (line != NULL) {
        struct match_item *item = shares_new_item(m, line, share_place_of(ref), cents);
        item->is_decided = true;
        match_recall(m, item);
        shares_undo(m, item);
    }
}

static void undo_booking(struct match *m, struct match_item *item, struct booked *b)
{
    struct match_booking *k = &b->booking;
    if (is_unpaired(b)) {
        pair_by_amount(m, b);
    }
    if (b->returned_by != NULL) {
        const struct match_booking *back = &b->returned_by->booking;
        undo_dependent(m, map_get(&m->by_name, match_line_name(back->ref)), back->ref, back->cents);
    }
    const char *name = item_name(m, item->line, share_place_of(k->ref));
    struct match_step *step = add_step(m, item, MATCH_UNDO,
                                       (struct match_booking){.ref = take_ref(m, name, 'u'),
                                                              .who = k->who,
                                                              .cents = -k->cents,
                                                              .day = k->day,
                                                              .reverses = k->ref});
    k->undone = k->is_void = true;
    step->return_of = k->reverses;
    if (b->return_of != NULL) {
        step->return_of = b->return_of->booking.ref;
        b->return_of->booking.undone = false;
        b->return_of->returned_by = NULL;
    } else if (b->order != NULL) {
        step->order = b->order;
        batches_set_booking(m, b->order, NULL);
    }
}

static void undo_aside(struct match *m, struct match_item *item, const struct share *s)
{
    const struct match_booking aside = {.ref = s->ref, .cents = -s->cents, .day = item->line->day};
    struct bank_line *entered =
        s->booked_as == NULL ? NULL : map_get(&m->by_name, bytes_text(s->booked_as));
    if (item->line->account != NULL) {
        add_step(m, item, MATCH_UNDO_ASIDE, aside)->kind = s->kind;
    }
    if (entered != NULL) {
        entered->is_linked = false;
    }
    if (s->rejected != NULL) {
        (void)map_remove(&m->cancelled, bytes_text(s->rejected->id));
    }
    if (s->other != NULL && s->other->other == s) {
        s->other->other = NULL;
        undo_dependent(m, s->other->line, s->other->ref, s->other->cents);
    }
}

static struct share *take_share(struct bank_line *line, struct share ***at,
                                struct share_place place)
{
    while (**at != NULL && !share_is_within((**at)->ref, place)) {
        *at = &(**at)->next;
    }
    struct share *s = **at;
    if (s != NULL) {
        **at = s->next;
        line->rest += s->kind == SHARE_UNDECIDED ? 0 : s->cents;
    }
    return s;
}

void shares_undo(struct match *m, struct match_item *item)
{
    const struct share_place place = {item->part, item->is_rest};
    struct bank_line *line = item->line;
    struct share **at = &line->shares;
    for (struct share *s; (s = take_share(line, &at, place)) != NULL;) {
        const bool may_cascade =
            s->kind == SHARE_BOOKED ? s->booked->booking.undone : s->other != NULL;
        if (s->kind == SHARE_BOOKED) {
            undo_booking(m, item, s->booked);
        } else {
            undo_aside(m, item, s);
        }
        at = may_cascade ? &line->shares : at; /* what follows from it may be of the same line */
    }
}

void shares_join(struct match *m, size_t first)
{
    for (size_t i = first; i + 1 < m->step_count && m->step_count - first <= JOINED_MAX; i++) {
        m->steps[i].with_next = true;
    }
}

/* ---- orders ---- */

static void link_order(struct match *m, struct map *index, struct bytes key, struct match_order *o)
{
    struct order_link *link = arena_new(&m->arena, 1, sizeof *link);
    link->order = o;
    link->next = map_put(index, key, link);
}

static struct bytes account_key(const char *text, char ret[SEPA_ID_SIZE])
{
    size_t size = 0;
    for (; text[size] != '\0' && size < SEPA_ID_SIZE; size++) {
        ret[size] = (char)toupper((unsigned char)text[size]);
    }
    return bytes_of(ret, size);
}

static void link_holder(struct match *m, const char *text, size_t contract, const char *party)
{
    char key[SEPA_ID_SIZE];
    if (text[0] != '\0') {
        struct holder_link *link = arena_new(&m->arena, 1, sizeof *link);
        *link = (struct holder_link){party, contract,
                                     map_put(&m->by_account, account_key(text, key), link)};
    }
}

/* Statements with ids never need these. */
static void index_accounts(struct match *m)
{
    char key[KEY_SIZE];
    if (m->knows_accounts) {
        return;
    }
    m->knows_accounts = true;
    for (size_t i = m->order_count; i-- > 0;) {
        struct match_order *o = &m->orders[i];
        link_order(m, &m->by_who, bytes_text(o->who), o);
        link_order(m, &m->by_holder, key_in(m, match_contract_of(m, o->who), o->holder, key), o);
    }
    for (size_t c = 0; c < m->contract_count; c++) {
        for (size_t i = 0; i < m->contracts[c].holder_count; i++) {
            const struct sepa_holder *h = &m->contracts[c].holders[i];
            link_holder(m, h->iban, c, h->party);
            link_holder(m, h->mandate, c, h->party);
        }
    }
}

const struct order_link *shares_orders_of(struct match *m, const char *who)
{
    index_accounts(m);
    return map_get(&m->by_who, bytes_text(who));
}

const struct holder_link *shares_holders_of(struct match *m, const char *key)
{
    char text[SEPA_ID_SIZE];
    if (key[0] == '\0') {
        return NULL;
    }
    index_accounts(m);
    return map_get(&m->by_account, account_key(key, text));
}

static const struct order_link *orders_of_holder(const struct match *m, const struct holder_link *h)
{
    char key[KEY_SIZE];
    return map_get(&m->by_holder, key_in(m, h->contract, h->party, key));
}

const struct order_link *shares_orders_by_account(struct match *m, const struct camt_payment *p)
{
    const char *account = p->mandate[0] != '\0' ? p->mandate : p->iban;
    const struct holder_link *h = shares_holders_of(m, account);
    if (h == NULL || h->next == NULL) {
        return h == NULL ? NULL : orders_of_holder(m, h);
    }
    struct order_link *head = map_get(&m->by_shared_account, bytes_text(account));
    if (head != NULL) {
        return head->next;
    }
    head = arena_new(&m->arena, 1, sizeof *head);
    map_put(&m->by_shared_account, bytes_text(account), head);
    for (struct order_link *last = head; h != NULL; h = h->next) {
        for (const struct order_link *l = orders_of_holder(m, h); l != NULL; l = l->next) {
            last->next = arena_new(&m->arena, 1, sizeof *last);
            last = last->next;
            last->order = l->order;
        }
    }
    return head->next;
}
