#include "apps/energy/billing/own_days.h"

/* Extends *days to the meter's first and last day within the range. */
static void extend(struct invoice_days *days, const struct seller_meter *meter,
                   struct invoice_days range)
{
    for (int32_t day = range.first; day <= range.last; day++) {
        if (seller_meter_takes_part(meter, day)) {
            if (days->first == 0 || day < days->first) {
                days->first = day;
            }
            if (day > days->last) {
                days->last = day;
            }
        }
    }
}

/* The monthly fee is for meters of both directions. */
static bool is_for(const struct invoice *in, const struct invoice_line *l,
                   const struct seller_meter *meter)
{
    if (l->meter != NULL) {
        return strcmp(l->meter, meter->name) == 0;
    }
    return l->item == ITEM_FIXED_FEE || meter->made == in->self_billed;
}

void own_days_set(const struct seller_member *member, struct invoice *in,
                  struct invoice_line *lines)
{
    const struct invoice_days period = {in->first, in->last};
    for (const struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        if (meter->issues[READING_OUTSIDE].count > 0) {
            return; /* it bills other days too */
        }
    }
    for (const struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        bool billed = meter->made == in->self_billed;
        for (struct invoice_line *l = lines; l < lines + in->line_count; l++) {
            if (!l->billed_before && l->item != ITEM_CHARGE && is_for(in, l, meter)) {
                extend(&l->own, meter,
                       l->first == 0 ? period : (struct invoice_days){l->first, l->last});
                billed = true;
            }
        }
        if (billed) {
            extend(&in->own, meter, period);
        }
    }
}
