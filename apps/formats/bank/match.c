#include "apps/formats/bank/match.h"

#include <stdlib.h>

#include "apps/formats/bank/match_batch.h"
#include "apps/formats/bank/match_convert.h"
#include "apps/formats/bank/match_keys.h"
#include "apps/formats/bank/match_likely.h"
#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_words.h"
#include "apps/formats/bank/shares.h"
#include "base/mem.h"

#define MATCH_ARENA ((size_t)4 << 30)

size_t match_contract_of(const struct match *m, const char *who)
{
    const struct bytes name = bytes_of(who, m->contract_count == 1 ? 0 : strcspn(who, "/"));
    for (size_t i = 1; i < m->contract_count; i++) {
        if (bytes_equal(name, bytes_text(m->contracts[i].name))) {
            return i;
        }
    }
    return 0;
}

const char *match_bare(const struct match *m, const char *who)
{
    return m->contract_count == 1 ? who : strchr(who, '/') + 1;
}

/* ---- what the ledger has ---- */

static void index_lines(struct match *m, struct line_list lines)
{
    for (size_t i = 0; i < lines.count; i++) {
        if (lines.at[i]->name != NULL) {
            map_put(&m->by_name, bytes_text(lines.at[i]->name), lines.at[i]);
        }
    }
}

static void add_booking(struct match *m, const struct match_booking *k)
{
    struct booked *b = shares_index_booking(m, k);
    map_put(&m->used, bytes_text(k->ref), m);
    if (k->day < m->lines_since) {
        map_put(&m->used, match_line_name(k->ref), m);
        return;
    }
    struct bank_line *line = match_line_or_stand_in(m, k->ref, k->day);
    if (!k->is_void) {
        shares_add(
            m, line,
            (struct share){.kind = SHARE_BOOKED, .ref = k->ref, .cents = k->cents, .booked = b});
    } else if (line->account == NULL && line->cents == 0 && !k->is_undo) {
        line->cents = k->cents;
    }
}

static void add_bookings(struct match *m)
{
    for (size_t i = 0; i < m->booking_count; i++) {
        add_booking(m, &m->bookings[i]);
    }
    for (const struct match_booking *k = m->bookings; k < m->bookings + m->booking_count; k++) {
        struct booked *of = k->is_void ? NULL : shares_find_booked(m, k->who, k->reverses);
        if (of != NULL) {
            of->returned_by = shares_find_booked(m, k->who, k->ref);
            of->returned_by->return_of = of;
        }
    }
    for (struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
        struct booked *b = shares_booking_of(m, o);
        if (b != NULL) {
            b->order = o;
        }
    }
}

static void add_aside(struct match *m, const struct match_aside *a)
{
    struct bank_line *line = map_get(&m->by_name, match_line_name(a->ref));
    struct share share = {.kind = a->kind, .ref = a->ref, .cents = a->cents};
    map_put(&m->used, bytes_text(a->ref), m);
    if (a->kind == SHARE_REJECTED && a->booked_as != NULL) {
        share.rejected = map_get(&m->by_id, bytes_text(a->booked_as));
    } else if (a->booked_as != NULL) {
        struct bank_line *entered = map_get(&m->by_name, bytes_text(a->booked_as));
        share.booked_as = a->booked_as;
        if (entered != NULL) {
            entered->is_linked = true;
        }
    }
    if (line != NULL && a->kind == SHARE_ELSEWHERE) {
        line->booked_in = a->booked_in;
    } else if (line != NULL) {
        shares_add(m, line, share);
    }
}

static void index_ledger(struct match *m)
{
    match_index_orders(m->orders, m->order_count, &m->by_id, &m->by_batch);
    batches_index(m);
    match_payer_index(m);
    for (size_t i = 0; i < m->used_name_count; i++) {
        map_put(&m->used, match_line_name(m->used_names[i]), m);
    }
    index_lines(m, m->struck_earlier);
    for (size_t i = 0; i < m->account_count; i++) {
        index_lines(m, m->accounts[i]->lines);
        index_lines(m, m->accounts[i]->struck);
    }
    add_bookings(m);
    match_finish_stand_ins(m);
    for (size_t i = 0; i < m->aside_count; i++) {
        add_aside(m, &m->asides[i]);
    }
}

/* ---- assigning ---- */

/* Takes the unused words that make a return, or else the others. False if there were none. */
static bool take_words(struct match *m, bool of_returns)
{
    bool has_any = false;
    for (size_t i = 0; i < m->word_count; i++) {
        struct match_word *w = &m->words[i];
        if (!w->is_used && m->failure == NULL) {
            match_take_word(m, w, of_returns);
            has_any |= w->is_used;
        }
    }
    return has_any;
}

static const char *why_keys_do_not_apply(const struct match_item *item)
{
    const struct bank_line *line = item->line;
    if (item->is_undecided) {
        return "it was undone, and waits for your decision";
    }
    if (line->is_reserved) {
        return "a decision on it could not be carried out";
    }
    if (line->day < line->account->floor) {
        return "it lies before the retention floor; an assignment books it on the floor's day";
    }
    return line->lacks_contracts ? "it was imported with further contracts; add them with --with"
                                 : NULL;
}

/* A return needs the booking of its order, which may come later, so it gets a second round. */
static void take_keys(struct match *m)
{
    m->item_count = 0;
    match_forget_credits(m);
    match_index_unlinked(m);
    for (size_t i = 0; i < m->account_count; i++) {
        for (size_t k = 0; k < m->accounts[i]->lines.count; k++) {
            shares_find_items(m, m->accounts[i]->lines.at[k], 0);
        }
    }
    for (int round = 0; round < 2; round++) {
        for (size_t i = 0; i < m->item_count; i++) {
            struct match_item *item = m->items[i];
            const char *why = why_keys_do_not_apply(item);
            if (why != NULL) {
                item->why = why;
            } else if (!item->is_assigned && (round > 0 || !match_may_be_return(m, item))) {
                match_by_keys(m, item);
            }
        }
    }
}

static void find_waiting(struct match *m)
{
    m->waiting = (struct match_item **)mem_new(m->item_count + 1, sizeof(struct match_item *));
    for (size_t i = 0; i < m->item_count; i++) {
        if (!m->items[i]->is_assigned) {
            m->waiting[m->waiting_count++] = m->items[i];
        }
    }
    for (const struct batch *b = m->batches; b < m->batches + m->batch_count; b++) {
        if (b->credit != NULL && !b->credit->is_assigned) {
            match_describe_credit(m, b);
        }
    }
    match_likely_mark(m);
    for (size_t i = 0; i < m->waiting_count; i++) {
        match_describe(m, m->waiting[i]);
    }
}

void match_run(struct match *m)
{
    arena_init(&m->arena, MATCH_ARENA);
    index_ledger(m);
    for (size_t i = 0; i < m->account_count; i++) {
        for (size_t k = 0; k < m->accounts[i]->struck.count; k++) {
            match_strike(m, m->accounts[i]->struck.at[k]);
        }
    }
    m->strike_count = m->step_count;
    for (size_t i = 0; i < m->account_count; i++) {
        match_name_lines(m, m->accounts[i]);
    }
    m->conversion_count = m->step_count - m->strike_count;
    (void)take_words(m, false);
    take_keys(m);
    if (take_words(m, true)) { /* what they return may have been booked by its keys */
        take_keys(m);
    }
    if (take_words(m, false)) { /* the keys may have made their items, such as a fee */
        take_keys(m);
    }
    find_waiting(m);
}

void match_done(struct match *m)
{
    struct map *const maps[] = {&m->by_id,      &m->by_batch,          &m->by_who,
                                &m->by_holder,  &m->by_account,        &m->by_ref,
                                &m->by_payer,   &m->by_name,           &m->used,
                                &m->ref_counts, &m->by_shared_account, &m->unlinked,
                                &m->credits,    &m->cancelled,         &m->credited};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    batches_done(m);
    match_payer_done(m);
    free(m->steps);
    free((void *)m->waiting);
    free((void *)m->items);
    free((void *)m->lineless.at);
    arena_done(&m->arena);
}
