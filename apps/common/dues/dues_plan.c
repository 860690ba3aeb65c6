#include "apps/common/dues/dues_plan.h"

#include "apps/common/bank/tables/bank_due.h"
#include "base/require.h"

void dues_append(struct dues_case *c, struct payment p, struct arena *a)
{
    if (p.cents == 0) {
        return;
    }
    struct payment *all = arena_new(a, c->count + 1, sizeof *all);
    for (size_t i = 0; i < c->count; i++) {
        all[i] = c->payments[i];
    }
    p.reference = p.cents > 0 ? c->reference : NULL;
    /* A case outlives the bank history that the code comes from. */
    p.return_code = p.reason == PAYMENT_RETURNED && p.return_code != NULL
                        ? arena_text(a, bytes_text(p.return_code))
                        : NULL;
    all[c->count++] = p;
    c->payments = all;
}

int64_t dues_planned(const struct dues_case *c)
{
    int64_t cents = 0;
    for (size_t i = 0; i < c->count; i++) {
        cents += c->payments[i].cents;
    }
    return cents;
}

bool dues_replaces_debit(const struct dues_case *c)
{
    for (size_t i = 0; i < c->count; i++) {
        if (c->payments[i].debited_if_unpaid) {
            return true;
        }
    }
    return false;
}

void dues_carry_rest(struct dues_case *c, enum payment_reason reason, struct arena *a)
{
    const struct payment rest = {.cents = c->open - dues_planned(c),
                                 .day = NO_DAY,
                                 .due = NO_DAY,
                                 .method = PAYMENT_CARRIED,
                                 .reason = reason};
    dues_append(c, rest, a);
}

static int32_t export_day(const struct dues_part *part, int32_t today)
{
    const int32_t day = bank_debit_day(part->due, today);
    return day != NO_DAY ? day : bank_first_day(today, true);
}

int32_t dues_first_debit_day(const struct dues_debt *debt, int32_t today)
{
    require(debt->count > 0);
    return export_day(&debt->parts[debt->in_one_debit ? debt->count - 1 : 0], today);
}

/* Whether the payment that has `cents` up to this part also has the next. */
static bool joins_next(const struct dues_debt *debt, const struct dues_part *part, int64_t cents,
                       bool is_debit, int32_t today)
{
    const struct dues_part *next = part + 1;
    if (next == debt->parts + debt->count) {
        return false;
    }
    if (is_debit) {
        return debt->in_one_debit || cents < debt->smallest_debit ||
               export_day(part, today) == export_day(next, today);
    }
    return part->overdue ? next->overdue : part->due == next->due || part->due == NO_DAY;
}

static void set_debit(struct payment *p, const struct dues_debt *debt,
                      const struct dues_means *means, int32_t today)
{
    const int32_t day = bank_debit_day(p->due, today);
    if (p->cents < debt->smallest_debit) {
        p->method = PAYMENT_CARRIED;
        p->reason = PAYMENT_MINIMUM;
    } else if (day >= means->not_before) {
        p->day = day;
    }
}

/* An account's debit also takes what is billed and not due yet. */
static int32_t collectable_since(const struct dues_debt *debt, const struct dues_part *part)
{
    return debt->in_one_debit && part == debt->parts ? debt->billed : part->due;
}

static void plan_parts(struct dues_case *c, const struct dues_debt *debt,
                       const struct dues_means *means, int32_t today, struct arena *a)
{
    const bool is_debit = means->method == PAYMENT_DEBIT;
    const struct dues_part *first = debt->parts;
    int64_t cents = 0;
    for (const struct dues_part *part = first; part < debt->parts + debt->count; part++) {
        require(part->cents > 0);
        cents += part->cents;
        c->overdue += part->overdue ? part->cents : 0;
        if (joins_next(debt, part, cents, is_debit, today)) {
            continue;
        }
        struct payment p = {.cents = cents,
                            .day = NO_DAY,
                            .due = part->due,
                            .method = means->method,
                            .reason = means->reason,
                            .overdue = part->overdue};
        if (p.reason == PAYMENT_USUAL && means->failed_day != NO_DAY &&
            collectable_since(debt, first) <= means->failed_day) {
            p.reason = PAYMENT_RETURNED;
        }
        p.return_code = means->return_code;
        if (is_debit) {
            set_debit(&p, debt, means, today);
        } else if (!p.overdue) {
            p.day = p.due;
        } else if (debt->pay_by >= today) {
            p.day = debt->pay_by;
        }
        dues_append(c, p, a);
        first = part + 1;
        cents = 0;
    }
}

bool dues_debit_is_too_late(int32_t due, const struct dues_means *means, int32_t today)
{
    const int32_t day = bank_debit_day(due, today);
    return day == NO_DAY || (means->not_before != DUES_UNKNOWN_DAY && day < means->not_before);
}

/* How many of the first parts she must transfer despite her mandate, or be charged. An amount that
 * is too small for a direct debit causes no charge either. */
static size_t count_missed(const struct dues_debt *debt, const struct dues_means *means,
                           int32_t today)
{
    size_t count = 0;
    int64_t cents = 0;
    if (means->method != PAYMENT_DEBIT || !debt->costs_if_late) {
        return 0;
    }
    if (debt->arrears_untried && means->failed_day == NO_DAY) {
        return 0; /* only a transfer would be late */
    }
    while (count < debt->count && dues_debit_is_too_late(debt->parts[count].due, means, today)) {
        cents += debt->parts[count++].cents;
    }
    return cents >= debt->smallest_debit ? count : 0;
}

void dues_plan(struct dues_case *c, const struct dues_debt *debt, const struct dues_means *means,
               int32_t today, struct arena *a)
{
    const size_t first = c->count;
    struct dues_debt missed = *debt;
    struct dues_means by_transfer = *means;
    missed.count = count_missed(debt, means, today);
    by_transfer.method = PAYMENT_TRANSFER;
    plan_parts(c, &missed, &by_transfer, today, a);
    for (size_t i = first; i < c->count; i++) {
        c->payments[i].debited_if_unpaid = true;
    }

    struct dues_debt rest = *debt;
    rest.parts += missed.count;
    rest.count -= missed.count;
    plan_parts(c, &rest, means, today, a);
}
