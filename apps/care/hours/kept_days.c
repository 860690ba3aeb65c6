#include "apps/care/hours/kept_days.h"

static bool mark(struct case_days *days, const struct care_day *d)
{
    for (size_t i = 0; i < days->count; i++) {
        struct case_day *recorded = &days->items[i];
        if (recorded->day == d->day) {
            /* A row with 0 hours removes nothing beside a visit of the same day. */
            if (recorded->in_file != DAY_STATED) {
                recorded->in_file = d->minutes > 0 ? DAY_STATED : DAY_REMOVED;
            }
            return true;
        }
    }
    return false;
}

err kept_days_mark(struct cases *c, const struct care_day *d, bool *ret_is_recorded)
{
    *ret_is_recorded = false;
    for (struct case_claim *claim = d->agreement->claims; claim != NULL; claim = claim->next) {
        if (claim->from <= d->day && d->day < claim->before) {
            TRY(cases_load_days(c, claim));
            *ret_is_recorded |= mark(&claim->days, d);
            *ret_is_recorded |= claim->draft != NULL && mark(&claim->draft->days, d);
        }
    }
    for (struct case_sheet *sheet = d->agreement->sheets; sheet != NULL; sheet = sheet->next) {
        *ret_is_recorded |= mark(&sheet->days, d);
    }
    return err_ok();
}

static bool is_agreed(const struct agreement_version *w, const char *kind)
{
    for (size_t i = 0; i < w->kind_count; i++) {
        if (strcmp(w->kinds[i], kind) == 0) {
            return true;
        }
    }
    return false;
}

/* A correction judges a day by its first kind of care alone. */
static void put_refused_care_first(struct care_day *d, const struct agreement_version *w)
{
    for (size_t i = 1; i < d->part_count; i++) {
        if (is_agreed(w, d->parts[0].kind) && !is_agreed(w, d->parts[i].kind)) {
            const struct care_part first = d->parts[0];
            d->parts[0] = d->parts[i];
            d->parts[i] = first;
        }
    }
}

/* As in the contract, a day that was filed at the agreed rate follows the agreement. */
static struct care_day *keep(struct arena *a, const struct period *p, const struct case_day *old)
{
    const struct agreement_version *w = case_wording_on(p->agreement, old->day);
    const bool has_own_rate = p->role == ROLE_CAREGIVER || w->rate == FIGURE_UNKNOWN ||
                              old->despite_rate || strcmp(old->code, "R09") == 0;
    struct care_day *d = arena_new(a, 1, sizeof *d);
    *d = (struct care_day){.at = p->days[0]->at,
                           .agreement = p->agreement,
                           .day = old->day,
                           .received = NO_DAY,
                           .handed_over = NO_DAY,
                           .minutes = old->filed,
                           .rate = has_own_rate ? old->rate : w->rate,
                           .is_kept = true};
    /* Early versions of the contract did not record the kinds of a claim. */
    if (!care_day_read_parts(d, old) && w->kind_count == 1 && strcmp(old->code, "R08") != 0) {
        d->parts[d->part_count++] = (struct care_part){w->kinds[0], d->minutes};
    }
    put_refused_care_first(d, w);
    return d;
}

static void insert(struct period *p, const struct care_day *d)
{
    size_t at = p->day_count++;
    for (; at > 0 && p->days[at - 1]->day > d->day; at--) {
        p->days[at] = p->days[at - 1];
    }
    p->days[at] = d;
}

bool kept_days_add(struct arena *a, struct period *p, const struct case_days *recorded)
{
    for (size_t i = 0; i < recorded->count; i++) {
        const struct case_day *old = &recorded->items[i];
        if (old->in_file != DAY_NOT_NAMED || old->day < p->from || old->day >= p->before) {
            continue;
        }
        if (p->day_count == CLAIM_DAYS_MAX) {
            return false;
        }
        insert(p, keep(a, p, old));
    }
    return true;
}

void kept_days_keep_refusals(struct arena *a, struct period *p)
{
    size_t count = 0;
    for (size_t i = 0; i < p->day_count; i++) {
        const struct care_day *d = p->days[i];
        if (d->is_kept && period_undoes_refusal(p, d)) {
            struct care_day *allowed = arena_new(a, 1, sizeof *allowed);
            *allowed = *d;
            allowed->minutes = case_day_find(&p->recorded->days, d->day)->allowed;
            d = allowed;
        }
        if (d->minutes > 0) {
            p->days[count++] = d;
        }
    }
    p->day_count = count;
}

const struct care_day *kept_days_find_unknown_care(const struct period *p)
{
    for (size_t i = 0; i < p->day_count; i++) {
        if (p->days[i]->is_kept && p->days[i]->part_count == 0) {
            return p->days[i];
        }
    }
    return NULL;
}

int64_t kept_days_minutes(const struct period *p)
{
    int64_t minutes = 0;
    for (size_t i = 0; i < p->day_count; i++) {
        minutes += p->days[i]->is_kept ? p->days[i]->minutes : 0;
    }
    return minutes;
}
