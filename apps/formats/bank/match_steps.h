/* The results of apps/formats/bank/match.h: booking, undoing, splitting or leaving one payment. */
#ifndef APPS_FORMATS_BANK_MATCH_STEPS_H
#define APPS_FORMATS_BANK_MATCH_STEPS_H

#include "apps/formats/bank/duplicates.h"

/* A payment that is being matched. */
struct line {
    const struct camt_payment *payment;
    const struct movement *movement;
    const char *ref;
    int64_t cents;
    int32_t day;
    bool whole;     /* all of its entry is booked */
    bool distinct;  /* the user says that it is not a duplicate */
    bool confirmed; /* the user has named its order */
    bool is_return_fee;
};

/* Whether its entry is on none of the files. */
static inline bool line_is_kept(const struct line *l)
{
    return l->movement->statement->kept;
}

/* REF#<mark><no>, in m's arena; 0 is not printed. */
const char *match_ref(struct match *m, const char *ref, const char *mark, uint32_t no);

/* by_batch gets the first order of each batch. */
void match_index_orders(struct match_order *orders, size_t count, struct map *by_id,
                        struct map *by_batch);

/* The orders of `who` in their order, or all if it is NULL: the first after NULL, and NULL after
 * the last. It needs match_index_who. */
void match_index_who(struct match *m);
struct match_order *match_next_order(const struct match *m, const char *who,
                                     const struct match_order *after);

/* Looks in m->by_id or m->by_batch. Banks may give an id back in another letter case. */
struct match_order *match_find_id(const struct map *in, struct bytes id);

/* The same for the id in its own field, or else for each word of the text. */
struct match_order *match_find_named(const struct map *in, const char *id, const char *text);

/* A booking of the ledger or of an earlier step, or NULL. */
struct match_booking *match_booked(const struct match *m, const char *ref);
void match_remember(struct match *m, const struct match_booking *b);

/* What an earlier import has decided on the payment, or NULL; after match_index_decisions. */
void match_index_decisions(struct match *m);
const struct match_decision *match_decided(const struct match *m, const struct line *l);

/* Adds to m->decisions. `order` is NULL for a skipped payment. */
void match_decide(struct match *m, const struct line *l, const char *order);

/* What the user says about the payment, or else that the user has skipped it before; or NULL. */
const struct match_word *match_word_on(const struct match *m, const struct line *l);

/* Leaves the payment out of the books, also in later imports. */
void match_skip(struct match *m, const struct line *l);

/* Books the payment as the order, unless that is rejected (match_rejected.h). */
void match_carry_out(struct match *m, const struct line *l, struct match_order *o);

/* The results are valid until the next one is added. */
struct match_step *match_book(struct match *m, const struct line *l, const char *who);
struct match_step *match_undo(struct match *m, struct line l, struct match_booking *b);
struct match_left *match_leave(struct match *m, const struct line *l, const char *why);

/* Leaves a payment whose change the user has asked for. It is kept only if it is still unbooked. */
void match_refuse_change(struct match *m, const struct line *l, const char *why);

/* Leaves a payment with the general remedy. `hint` may be NULL. */
struct match_left *match_ask(struct match *m, const struct line *l, const char *cause,
                             const char *hint);

/* The booking of a reference after all its corrections, or NULL. */
const struct match_booking *match_current(struct match *m, const char *ref);

/* Assigns a booked payment to another party. */
void match_correct(struct match *m, struct line l, const char *to);

/* The latest order of the booking's party that it may return in full, or NULL. */
const struct match_order *match_returnable(const struct match *m, const struct match_booking *b);

/* Books a payment as the shares of `w`, which may be NULL, books it again as the order that `w`
 * names or as its return, or takes it out of the books. What is booked of it otherwise is undone,
 * atomically. False if none of this was or is to be done to it. */
bool match_take_change(struct match *m, const struct line *l, const struct match_word *w);

#endif
