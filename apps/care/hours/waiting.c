#include "apps/care/hours/waiting.h"

#include <stdlib.h>

#include "apps/care/hours/names.h"
#include "base/require.h"

struct finder {
    struct cases *cases;
    const struct waiting_options *options;
    struct findings *findings;
    struct numbering names;
    const struct case_holder *holder; /* NULL: any */
    const struct case_budget *budget; /* likewise */
    struct waiting *result;
};

static err find_named(const struct finder *f, enum case_subject subject, const char *text,
                      const struct map *known, void **ret)
{
    *ret = NULL;
    if (text == NULL || hours_names_find(&f->names, subject, text, known, ret) == 1) {
        return err_ok();
    }
    return err_fail(&f->cases->scheme->parts[SCHEME_CARE].session->why, ERR_INVALID,
                    "'%s' is not one client or budget that %s reads; give its full id", text,
                    f->cases->signer);
}

/* ---- days ---- */

static size_t count_budgets(const struct finder *f, const struct case_holder *holder, int32_t day)
{
    size_t count = 0;
    for (const struct case_budget *b = holder->budgets; b != NULL; b = b->next) {
        count += b->from <= day && day < b->before && (f->budget == NULL || f->budget == b);
    }
    return count;
}

/* After a move, another funder's claim marks the timesheet although this one's days still wait. */
static bool is_waiting(const struct finder *f, const struct case_agreement *a,
                       const struct case_sheet *sheet, int32_t day)
{
    const bool is_answered = sheet->is_claimed && !f->options->replaces;
    for (const struct case_claim *claim = a->claims; claim != NULL; claim = claim->next) {
        if (claim->from <= day && day < claim->before &&
            (is_answered || case_claim_is_alive(claim))) {
            return false;
        }
    }
    return count_budgets(f, a->holder, day) > 0;
}

static void add_sheet(const struct finder *f, struct case_agreement *a,
                      const struct case_sheet *sheet, int32_t before)
{
    struct care_days *days = &f->result->days;
    const size_t first = days->count;
    char since[CIVIL_DATE_TEXT_MAX];
    civil_day_print(sheet->from, since);
    const struct place at = {.file = arena_printf(f->cases->arena, "%s from %s", a->id, since)};
    bool is_ambiguous = false;
    bool is_usable = true;
    for (size_t i = 0; i < sheet->days.count; i++) {
        const struct case_day *line = &sheet->days.items[i];
        if (line->day >= before || !is_waiting(f, a, sheet, line->day)) {
            continue;
        }
        struct care_day *d = &days->items[days->count++];
        *d = (struct care_day){.at = at,
                               .agreement = a,
                               .sheet = sheet,
                               .budget = f->budget,
                               .day = line->day,
                               .received = sheet->last_handover,
                               .handed_over = sheet->last_handover,
                               .minutes = line->filed,
                               .rate = line->rate,
                               .states_rate = true};
        is_ambiguous |= count_budgets(f, a->holder, line->day) > 1;
        is_usable &= care_day_read_parts(d, line) &&
                     strcmp(case_wording_on(a, line->day)->caregiver, sheet->caregiver) == 0;
    }
    if (days->count == first) {
        return;
    }
    if (f->cases->today - sheet->last_handover < f->options->least_age) {
        f->result->too_recent++;
    } else if (is_ambiguous) {
        find_fault(f->findings, &at, bytes_of(NULL, 0),
                   "several budgets of this client cover these hours; name one with --budget");
    } else if (!is_usable) {
        find_fault(f->findings, &at, bytes_of(NULL, 0),
                   "the agreement has another caregiver or fewer kinds of care than these hours; "
                   "have them handed over again");
    } else {
        return;
    }
    days->count = first;
}

/* ---- timesheets ---- */

static bool is_selected(const struct finder *f, const struct case_agreement *a,
                        const struct case_sheet *sheet)
{
    const char *signer = f->cases->signer;
    const char *caregiver = f->options->caregiver;
    /* An officer also reads her own timesheets, as a client or a caregiver. */
    const bool is_own =
        strcmp(sheet->caregiver, signer) == 0 || strcmp(a->holder->party, signer) == 0;
    return !sheet->is_returned && !is_own && (f->holder == NULL || f->holder == a->holder) &&
           (caregiver == NULL || hours_names_is_caregiver(&f->names, caregiver, sheet->caregiver));
}

static int compare_days(const void *left, const void *right)
{
    const struct care_day *a = left;
    const struct care_day *b = right;
    int order = strcmp(a->agreement->holder->party, b->agreement->holder->party);
    if (order == 0) {
        order = strcmp(a->agreement->id, b->agreement->id);
    }
    return order != 0 ? order : (a->day > b->day) - (a->day < b->day);
}

/* At least as many as wait. */
static size_t count_days(const struct finder *f)
{
    size_t count = 0;
    struct bytes id;
    void *found = NULL;
    for (size_t at = 0; map_next(&f->cases->agreements, &at, &id, &found);) {
        const struct case_agreement *a = found;
        for (const struct case_sheet *sheet = a->sheets; sheet != NULL; sheet = sheet->next) {
            for (size_t i = 0; i < sheet->days.count; i++) {
                count += is_waiting(f, a, sheet, sheet->days.items[i].day);
            }
        }
    }
    return count;
}

err waiting_find(struct cases *c, const struct waiting_options *options, struct findings *findings,
                 struct waiting *ret)
{
    require(c->funder != NULL);
    struct finder f = {.cases = c,
                       .options = options,
                       .findings = findings,
                       .names = hours_names_of(c, options->funder),
                       .result = ret};
    struct bytes id;
    void *found = NULL;
    *ret = (struct waiting){0};
    if (c->agreements.count == 0 && c->budgets.count > 0) {
        return err_fail(&c->scheme->parts[SCHEME_CARE].session->why, ERR_INVALID,
                        "%s reads no agreement in %s; `concordat care apply` proposes a policy "
                        "that lets officers read them",
                        c->signer, c->scheme->names[SCHEME_DOCUMENTS]);
    }
    TRY(find_named(&f, OF_CLIENT, options->client, &c->holders, &found));
    f.holder = found;
    TRY(find_named(&f, OF_BUDGET, options->budget, &c->budgets, &found));
    f.budget = found;
    ret->days.items = arena_new(c->arena, count_days(&f) + 1, sizeof *ret->days.items);
    for (size_t at = 0; map_next(&c->agreements, &at, &id, &found);) {
        struct case_agreement *a = found;
        /* After a new wording, a later timesheet takes the place of an earlier one's last days. */
        int32_t before = CIVIL_DAY_MAX;
        for (const struct case_sheet *sheet = a->sheets; sheet != NULL; sheet = sheet->next) {
            if (is_selected(&f, a, sheet)) {
                add_sheet(&f, a, sheet, before);
            }
            before = sheet->from;
        }
    }
    qsort(ret->days.items, ret->days.count, sizeof *ret->days.items, compare_days);
    return err_ok();
}
