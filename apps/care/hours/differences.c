#include "apps/care/hours/differences.h"

bool care_day_is_recorded(const struct care_day *d, const struct case_day *recorded)
{
    return recorded != NULL && recorded->filed == d->minutes &&
           (recorded->rate == d->rate || !(d->states_rate || strcmp(recorded->code, "R09") == 0));
}

bool care_day_is_on_sheet(const struct care_day *d, const struct case_day *handed)
{
    if (!care_day_is_recorded(d, handed)) {
        return false;
    }
    for (size_t i = 0; i < d->part_count; i++) {
        const json_t *minutes = json_object_get(handed->kinds, d->parts[i].kind);
        if (json_integer_value(minutes) != d->parts[i].minutes) {
            return false;
        }
    }
    return true;
}

bool period_changes_days(const struct period *p, const struct case_days *recorded,
                         same_day_fn *is_same)
{
    for (size_t i = 0; i < recorded->count; i++) {
        if (recorded->items[i].in_file == DAY_REMOVED) {
            return true;
        }
    }
    for (size_t i = 0; i < p->day_count; i++) {
        const struct case_day *old = case_day_find(recorded, p->days[i]->day);
        if (old != NULL && !is_same(p->days[i], old)) {
            return true;
        }
    }
    return false;
}

bool period_adds_days(const struct period *p, const struct case_days *recorded)
{
    for (size_t i = 0; i < p->day_count; i++) {
        if (case_day_find(recorded, p->days[i]->day) == NULL) {
            return true;
        }
    }
    return false;
}

static bool has_day(const struct period *p, int32_t day)
{
    for (size_t i = 0; i < p->day_count; i++) {
        if (p->days[i]->day == day) {
            return true;
        }
    }
    return false;
}

bool period_is_same(const struct period *p, const struct case_days *recorded)
{
    for (size_t i = 0; i < recorded->count; i++) {
        if (recorded->items[i].in_file == DAY_NOT_NAMED && !has_day(p, recorded->items[i].day)) {
            return false;
        }
    }
    return !period_adds_days(p, recorded) &&
           !period_changes_days(p, recorded, care_day_is_recorded);
}

static bool is_handed_over_otherwise(const struct period *p, const struct case_sheet *sheet,
                                     int32_t day)
{
    const struct case_day *handed = case_day_find(&sheet->days, day);
    for (size_t i = 0; i < p->day_count; i++) {
        if (p->days[i]->day == day) {
            return !care_day_is_on_sheet(p->days[i], handed);
        }
    }
    return handed != NULL && (p->budget == NULL || day > p->budget->paid_through);
}

static void compare_with_sheet(struct cases *c, struct findings *f, const struct period *p,
                               const struct case_sheet *sheet)
{
    const int32_t from = p->from > sheet->from ? p->from : sheet->from;
    const int32_t before = p->before < sheet->before ? p->before : sheet->before;
    for (int32_t day = from; day < before; day++) {
        if (is_handed_over_otherwise(p, sheet, day)) {
            const struct case_day *handed = case_day_find(&sheet->days, day);
            const long long minutes = handed == NULL ? 0 : handed->filed;
            char date[CIVIL_DATE_TEXT_MAX];
            civil_day_print(day, date);
            find_warning(f, &p->days[0]->at, bytes_text(p->agreement->id),
                         "the caregiver's timesheet DIFFERS, first on %s, where it has %s h", date,
                         arena_printf(c->arena, "%lld:%02lld", minutes / 60, minutes % 60));
            return;
        }
    }
}

/* Earlier versions did not record the kinds of a claim, so all that are agreed count. */
static bool agrees_same_care(const struct care_day *d, const struct agreement_version *other)
{
    for (size_t i = 0; i < d->part_count; i++) {
        for (size_t k = 0; k < other->kind_count; k++) {
            if (strcmp(d->parts[i].kind, other->kinds[k]) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* The other agreement's live claim that has the day for the same caregiver and care, or NULL. */
static err find_sharing_claim(struct cases *c, const struct care_day *d,
                              const struct case_agreement *other, const struct case_claim **ret)
{
    *ret = NULL;
    const struct agreement_version *w = case_wording_on(other, d->day);
    if (other == d->agreement || !agrees_same_care(d, w) ||
        strcmp(w->caregiver, case_wording_on(d->agreement, d->day)->caregiver) != 0) {
        return err_ok();
    }
    for (struct case_claim *claim = other->claims; claim != NULL; claim = claim->next) {
        if (case_claim_is_alive(claim) && claim->from <= d->day && d->day < claim->before) {
            TRY(cases_load_days(c, claim));
            const struct case_day *line = case_day_find(&claim->days, d->day);
            if (line != NULL && line->minutes > 0) {
                *ret = claim;
            }
        }
    }
    return err_ok();
}

/* An agreement whose number is corrected is a new one, so the contract would pay its days again. */
static err compare_with_other_agreements(struct cases *c, struct findings *f, struct period *p)
{
    for (size_t i = 0; i < p->day_count; i++) {
        for (const struct case_agreement *other = p->agreement->holder->agreements;
             other != NULL && !p->days[i]->is_kept; other = other->next) {
            const struct case_claim *claim = NULL;
            TRY(find_sharing_claim(c, p->days[i], other, &claim));
            if (claim != NULL) {
                char date[CIVIL_DATE_TEXT_MAX];
                civil_day_print(p->days[i]->day, date);
                p->is_refused = true;
                find_fault(f, &p->days[i]->at, bytes_text(p->agreement->id),
                           "this caregiver's care is already claimed in %s, first on %s; remove "
                           "those days, or correct that claim to have all their hours",
                           claim->id, date);
                return err_ok();
            }
        }
    }
    return err_ok();
}

err hours_plan_compare(struct cases *c, struct hours_plan *plan, struct findings *f)
{
    for (size_t i = 0; i < plan->count; i++) {
        struct period *one = &plan->periods[i];
        const bool claims = period_is_filed(one) || one->action == PERIOD_CORRECT;
        for (const struct case_sheet *s = one->agreement->sheets; s != NULL && claims;
             s = s->next) {
            compare_with_sheet(c, f, one, s);
        }
        if (claims) {
            TRY(compare_with_other_agreements(c, f, one));
        }
    }
    return err_ok();
}
