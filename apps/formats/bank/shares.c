#include "apps/formats/bank/shares.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"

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

static const char *take_ref(struct match *m, const char *name, char mark, uint32_t *count)
{
    const char *hash = strchr(name, '#') == NULL ? "#" : "";
    const char *ref = NULL;
    do {
        ref = *count == 0 ? name : arena_printf(&m->arena, "%s%s%c%u", name, hash, mark, *count);
        (*count)++;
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

struct share *shares_add(struct match *m, struct bank_line *line, struct share share)
{
    struct share *added = arena_new(&m->arena, 1, sizeof *added);
    *added = share;
    added->next = line->shares;
    line->shares = added;
    return added;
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
    map_put(&m->by_ref, key_in(m, match_contract_of(m, k->who), k->ref, key), b);
    return b;
}

struct booked *shares_find_booked(const struct match *m, const char *who, const char *ref)
{
    char key[KEY_SIZE];
    return ref == NULL ? NULL : map_get(&m->by_ref, key_in(m, match_contract_of(m, who), ref, key));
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

struct match_item *shares_new_item(struct match *m, struct bank_line *line,
                                   struct share_place place, int64_t cents)
{
    struct match_item *item = arena_new(&m->arena, 1, sizeof *item);
    *item = (struct match_item){.line = line,
                                .name = item_name(m, line, place),
                                .payment = payment_of(&line->details, place.part),
                                .cents = cents,
                                .part = place.part,
                                .is_rest = place.is_rest};
    return item;
}

static struct match_item *add_item(struct match *m, struct bank_line *line,
                                   struct share_place place, int64_t cents)
{
    if (m->item_count % GROWTH == 0) {
        m->items = (struct match_item **)mem_resize((void *)m->items, m->item_count + GROWTH,
                                                    sizeof(struct match_item *));
    }
    return m->items[m->item_count++] = shares_new_item(m, line, place, cents);
}

static int64_t *sum_of(struct match *m, struct map *sums, uint32_t part)
{
    int64_t *sum = map_get(sums, bytes_of(&part, sizeof part));
    if (sum == NULL) {
        sum = arena_new(&m->arena, 1, sizeof *sum);
        map_put(sums, bytes_of(&part, sizeof part), sum);
    }
    return sum;
}

/* Returns the sum of the new items. A line that was assigned as a whole has no payment that waits. */
static int64_t find_payments(struct match *m, struct bank_line *line)
{
    const struct line_details *d = &line->details;
    struct map sums = {0};
    int64_t cents = 0;
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        *sum_of(m, &sums, share_place_of(s->ref).part) += s->cents;
    }
    const bool is_whole = map_get(&sums, bytes_of(&(uint32_t){0}, sizeof(uint32_t))) != NULL;
    for (size_t i = 0; i < d->count && !is_whole; i++) {
        const uint32_t part = part_of(d, i);
        const int64_t *sum = map_get(&sums, bytes_of(&part, sizeof part));
        const int64_t open = d->payments[i].cents - (sum == NULL ? 0 : *sum);
        if (open != 0) {
            (void)add_item(m, line, (struct share_place){part, sum != NULL}, open);
            cents += open;
        }
    }
    map_done(&sums);
    return cents;
}

static bool has_open_payments(const struct bank_line *line)
{
    return line->details.is_itemized && (line->rest != 0 || line->is_mixed);
}

void shares_find_items(struct match *m, struct bank_line *line)
{
    const size_t first = m->item_count;
    int64_t rest = line->rest;
    for (const struct share *s = line->shares; s != NULL && (line->rest != 0 || line->is_mixed);
         s = s->next) {
        if (s->kind == SHARE_UNDECIDED) {
            add_item(m, line, share_place_of(s->ref), s->cents)->is_undecided = true;
            rest -= s->cents;
        }
    }
    rest -= has_open_payments(line) ? find_payments(m, line) : 0;
    if (rest != 0) {
        const bool is_all = rest == line->cents && line->shares == NULL && m->item_count == first;
        (void)add_item(m, line, (struct share_place){0, !is_all}, rest);
    }
}

struct match_item *shares_settle(struct match *m, struct match_item *item, int64_t cents)
{
    item->is_assigned = true;
    return cents == item->cents ? NULL
                                : add_item(m, item->line, (struct share_place){item->part, true},
                                           item->cents - cents);
}

struct match_item *shares_item_of_order(struct match *m, struct match_item *batch,
                                        const struct match_order *o)
{
    if (batch->part > 0 || batch->line->details.is_itemized) {
        return batch;
    }
    struct match_item *item =
        shares_new_item(m, batch->line, (struct share_place){o->no, false},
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
    return (struct match_booking){.ref = take_ref(m, item->name, 'r', &item->ref_count),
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
    o->state = MATCH_BOOKED;
    o->ref = step->booking.ref;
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

struct match_step *shares_set_aside(struct match *m, struct match_item *item, enum share_kind kind,
                                    int64_t cents)
{
    struct match_step *step = add_step(m, item, MATCH_SET_ASIDE, new_share(m, item, NULL, cents));
    step->kind = kind;
    shares_add(m, item->line,
               (struct share){.kind = kind, .ref = step->booking.ref, .cents = cents});
    item->line->rest -= kind == SHARE_UNDECIDED ? 0 : cents;
    return step;
}

/* ---- undoing ---- */

static bool is_unpaired(const struct booked *b)
{
    return b->booking.undone && !b->booking.is_void && b->returned_by == NULL &&
           b->return_of == NULL;
}

/* Up to release 0.6, a return did not name its booking. Equal ones are interchangeable. */
static void pair_by_amount(struct match *m, struct booked *b)
{
    struct booked *found = NULL;
    struct bytes key;
    void *value = NULL;
    for (size_t at = 0; map_next(&m->by_ref, &at, &key, &value);) {
        struct booked *other = value;
        if (is_unpaired(other) && other->booking.cents == -b->booking.cents &&
            strcmp(other->booking.who, b->booking.who) == 0 &&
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

static void undo_return_of(struct match *m, const struct booked *b)
{
    const struct match_booking *back = &b->returned_by->booking;
    struct bank_line *line = map_get(&m->by_name, match_line_name(back->ref));
    if (line != NULL) {
        const struct share_place place = {share_place_of(back->ref).part, false};
        struct match_item *item = shares_new_item(m, line, place, back->cents);
        item->is_decided = true;
        shares_undo(m, item);
    }
}

static void undo_booking(struct match *m, struct match_item *item, struct booked *b)
{
    struct match_booking *k = &b->booking;
    uint32_t count = 1;
    if (is_unpaired(b)) {
        pair_by_amount(m, b);
    }
    if (b->returned_by != NULL) {
        undo_return_of(m, b);
    }
    const char *name = item_name(m, item->line, share_place_of(k->ref));
    struct match_step *step = add_step(m, item, MATCH_UNDO,
                                       (struct match_booking){.ref = take_ref(m, name, 'u', &count),
                                                              .who = k->who,
                                                              .cents = -k->cents,
                                                              .day = k->day,
                                                              .reverses = k->ref});
    k->undone = k->is_void = true;
    if (b->return_of != NULL) {
        step->return_of = b->return_of->booking.ref;
        b->return_of->booking.undone = false;
        b->return_of->returned_by = NULL;
    } else if (b->order != NULL) {
        step->order = b->order;
        b->order->state = MATCH_OPEN;
        b->order->ref = "";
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
        if (s->kind == SHARE_BOOKED) {
            const bool may_cascade = s->booked->booking.undone;
            undo_booking(m, item, s->booked);
            at = may_cascade ? &line->shares : at; /* its return may be of the same line */
        } else if (line->account != NULL) {
            const struct match_booking aside = {
                .ref = s->ref, .cents = -s->cents, .day = line->day};
            add_step(m, item, MATCH_UNDO_ASIDE, aside)->kind = s->kind;
        }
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

const struct order_link *shares_orders_by_account(struct match *m, const struct camt_payment *p)
{
    char key[KEY_SIZE];
    struct order_link *all = NULL;
    struct order_link **end = &all;
    const struct holder_link *h =
        shares_holders_of(m, p->mandate[0] != '\0' ? p->mandate : p->iban);
    for (; h != NULL; h = h->next) {
        const struct order_link *l = map_get(&m->by_holder, key_in(m, h->contract, h->party, key));
        if (all == NULL && h->next == NULL) {
            return l;
        }
        for (; l != NULL; l = l->next) {
            *end = arena_new(&m->arena, 1, sizeof **end);
            (*end)->order = l->order;
            end = &(*end)->next;
        }
    }
    return all;
}
