#include "tests/unit/apps/formats/bank/invariants.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

void demand(const struct treasurer *t, bool holds, const char *invariant)
{
    if (!holds) {
        fail_msg("--seed %llu --count 1, day %d: %s", (unsigned long long)t->seed, t->now / TICKS,
                 invariant);
    }
}

const struct row *row_of(const struct treasurer *t, const struct office_line *line)
{
    return t->rows[line - t->office.lines];
}

static bool is_rejected(const struct truth *truth)
{
    return truth->order != NULL && truth->order->rejection != NULL;
}

/* ---- what is recorded and assigned ---- */

/* Equal payments of one payer are interchangeable. */
static bool is_alike(const struct truth *a, const struct truth *b)
{
    return a->who == b->who && a->cents == b->cents && (a->order == NULL) == (b->order == NULL);
}

struct tally {
    const struct truth *truths[PAYERS][MOVES_MAX / 4];
    size_t count[PAYERS];
};

static void tally_add(struct tally *all, const struct truth *truths, size_t count)
{
    for (const struct truth *one = truths; one < truths + count; one++) {
        assert_true(all->count[one->who] < MOVES_MAX / 4);
        all->truths[one->who][all->count[one->who]++] = one;
    }
}

static bool tally_take(struct tally *all, const struct truth *truths, size_t count)
{
    for (const struct truth *one = truths; one < truths + count; one++) {
        size_t i = 0;
        while (i < all->count[one->who] && !is_alike(all->truths[one->who][i], one)) {
            i++;
        }
        if (i == all->count[one->who]) {
            return false;
        }
        all->truths[one->who][i] = all->truths[one->who][--all->count[one->who]];
    }
    return true;
}

static int payer_of(const struct treasurer *t, const struct office_share *s)
{
    for (size_t i = 0; i < t->office.order_count && s->kind == SHARE_REJECTED; i++) {
        if (strcmp(t->office.orders[i].id, s->booked_as) == 0) {
            return world_payer(&t->world, t->office.orders[i].who);
        }
    }
    return world_payer(&t->world, s->booking.who);
}

static bool is_true(const struct treasurer *t, const struct office_share *s)
{
    const struct row *r = row_of(t, s->line);
    const bool is_return = s->booking.reverses != NULL;
    for (const struct truth *one = r->truths; one < r->truths + r->count; one++) {
        const bool is_same_kind =
            is_rejected(one) ||
            (one->reason != NULL ? is_return
                                 : !is_return && (s->order != NULL) == (one->order != NULL));
        if (one->who == payer_of(t, s) && one->cents == s->booking.cents && is_same_kind) {
            return true;
        }
    }
    return false;
}

bool is_misassigned(const struct treasurer *t, const struct office_line *line)
{
    for (const struct office_share *s = line->shares; s != NULL; s = s->next) {
        if (!s->is_gone && !is_true(t, s)) {
            return true;
        }
    }
    return false;
}

struct match_booking *returned_by(const struct treasurer *t, const struct office_line *line)
{
    for (const struct office_share *s = line->shares; s != NULL; s = s->next) {
        if (!s->is_gone && s->booking.reverses != NULL) {
            return &office_share(&t->office, s->booking.reverses)->booking;
        }
    }
    return NULL;
}

/* ---- invariants ---- */

void check_lines(const struct treasurer *t)
{
    const struct office *o = &t->office;
    const struct line_state *s = &o->state;
    struct tally moved;
    int64_t balance = s->opening.cents + s->gap;
    memset(moved.count, 0, sizeof moved.count);
    for (size_t i = 0; i < t->world.move_count; i++) {
        tally_add(&moved, t->world.moves[i].truths, t->world.moves[i].count);
    }
    for (const struct office_line *line = o->lines; line < o->lines + o->line_count; line++) {
        const struct row *r = row_of(t, line);
        if (!line->is_struck) {
            demand(t, tally_take(&moved, r->truths, r->count), "no movement is recorded twice");
            balance += line->day > s->opening.day && line->day <= s->closing.day ? line->cents : 0;
        }
    }
    demand(t, !s->has_balances || balance == s->closing.cents,
           "the lines and the gap lead to the balance");
    demand(t, !t->is_careful || s->gap == 0, "overlapping downloads leave no gap");
}

size_t check_keys(const struct treasurer *t, size_t first_share)
{
    const struct office *o = &t->office;
    size_t misled = 0;
    for (const struct office_share *s = o->shares + first_share; s < o->shares + o->share_count;
         s++) {
        const struct row *r = row_of(t, s->line);
        if (s->is_decided || s->is_gone) {
            continue;
        }
        bool has_payer = false;
        for (size_t i = 0; i < r->count; i++) {
            has_payer |=
                r->truths[i].who == payer_of(t, s) && r->truths[i].cents == s->booking.cents;
        }
        demand(t, has_payer || r->kind == MOVE_TRANSFER,
               "no key misleads about an order, a return or a fee");
        misled += !has_payer;
    }
    return misled;
}

void check_nothing_is_missing(struct treasurer *t)
{
    const struct file all = world_download(&t->world, t->source, BEFORE_ALL, t->now, ANY_TIME);
    struct tally recorded;
    memset(recorded.count, 0, sizeof recorded.count);
    for (size_t i = 0; i < t->office.line_count; i++) {
        tally_add(&recorded, t->rows[i]->truths,
                  t->office.lines[i].is_struck ? 0 : t->rows[i]->count);
    }
    for (size_t i = 0; i < all.count; i++) {
        demand(t, tally_take(&recorded, all.rows[i].truths, all.rows[i].count),
               "overlapping downloads miss nothing");
    }
}

bool is_retried(const char *reason)
{
    return reason != NULL && (strcmp(reason, "AM04") == 0 || strcmp(reason, "MS03") == 0);
}

bool has_objected(const struct treasurer *t, int who)
{
    for (size_t i = 0; i < t->office.line_count; i++) {
        const struct office_line *line = &t->office.lines[i];
        const struct truth *truth = t->rows[i]->truths;
        if (!line->is_struck && truth->who == who && truth->reason != NULL &&
            !is_retried(truth->reason) && line->day > DAY_ZERO + t->released[who] &&
            !is_misassigned(t, line)) {
            return true;
        }
    }
    return false;
}

bool is_in_doubt(const struct treasurer *t, int who)
{
    for (size_t i = 0; i < t->office.line_count; i++) {
        const struct office_line *line = &t->office.lines[i];
        bool concerns_her = false;
        if (line->is_struck || (line->rest == 0 && !is_misassigned(t, line))) {
            continue;
        }
        for (size_t k = 0; k < t->rows[i]->count; k++) {
            concerns_her |= t->rows[i]->truths[k].who == who && t->rows[i]->truths[k].order == NULL;
        }
        for (const struct office_share *s = line->shares; s != NULL; s = s->next) {
            concerns_her |= !s->is_gone && payer_of(t, s) == who && !is_true(t, s);
        }
        if (concerns_her) {
            return true;
        }
    }
    return false;
}

/* What the bank does with an order is certain. A transfer or a return counts once it is
 * recorded. */
static bool is_certain(const struct truth *truth)
{
    return truth->order != NULL && (truth->reason == NULL || is_rejected(truth));
}

int64_t true_debt(const struct treasurer *t, int who, bool counts_all)
{
    int64_t cents = t->world.billed[who];
    for (const struct move *m = t->world.moves; m < t->world.moves + t->world.move_count; m++) {
        for (const struct truth *one = m->truths; one < m->truths + m->count; one++) {
            cents -= one->who == who && (counts_all || is_certain(one)) ? one->cents : 0;
        }
    }
    for (size_t i = 0; i < t->office.line_count && !counts_all; i++) {
        const struct truth *one = t->rows[i]->truths;
        cents -=
            !t->office.lines[i].is_struck && one->who == who && !is_certain(one) ? one->cents : 0;
    }
    return cents;
}
