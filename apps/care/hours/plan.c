#include "apps/care/hours/plan.h"

#include <stdlib.h>

#include "apps/care/hours/differences.h"
#include "apps/care/hours/kept_days.h"
#include "apps/formats/table/words.h"
#include "base/mem.h"
#include "base/require.h"

enum { PERIODS_STEP = 256 };

struct planner {
    struct cases *cases;
    const struct plan_options *options;
    struct findings *findings;
    struct hours_plan *plan;
};

/* ---- periods ---- */

static enum hours_role role_on(const struct cases *c, const struct care_day *d)
{
    if (strcmp(case_wording_on(d->agreement, d->day)->caregiver, c->signer) == 0) {
        return ROLE_CAREGIVER;
    }
    return c->funder != NULL && strcmp(d->agreement->holder->party, c->signer) != 0 ? ROLE_OFFICER
                                                                                    : ROLE_HOLDER;
}

static void cut_at(struct period *p, int32_t day, int32_t boundary)
{
    if (boundary <= day && boundary > p->from) {
        p->from = boundary;
    } else if (boundary > day && boundary < p->before) {
        p->before = boundary;
    }
}

/* The day's month, within one wording and one budget. */
static void set_bounds(struct period *p, int32_t day)
{
    p->from = civil_day_month(day);
    p->before = civil_day_valid((int64_t)p->from + MONTH_DAYS_MAX)
                    ? civil_day_month(p->from + MONTH_DAYS_MAX)
                    : CIVIL_DAY_MAX;
    for (const struct agreement_version *w = p->agreement->wordings; w != NULL; w = w->earlier) {
        /* Days before the first wording are refused with the claim of their month. */
        if (w->earlier != NULL || p->role == ROLE_CAREGIVER) {
            cut_at(p, day, w->from);
        }
    }
    if (p->budget != NULL) {
        cut_at(p, day, p->budget->from);
        cut_at(p, day, p->budget->before);
    }
}

/* Returns how many budgets may pay the day. */
static size_t find_budget(const struct care_day *d, const struct case_budget **ret)
{
    size_t count = 0;
    *ret = NULL;
    for (const struct case_budget *b = d->agreement->holder->budgets; b != NULL; b = b->next) {
        if (b->from <= d->day && d->day < b->before && (d->budget == NULL || d->budget == b)) {
            *ret = b;
            count++;
        }
    }
    return count;
}

/* How well a claim of the day's period stands for the day; 0: not at all. */
static int rank_claim(const struct case_claim *claim, int32_t day, const struct case_budget *budget)
{
    const struct case_day *line = case_day_find(&claim->days, day);
    const bool has_budget = budget != NULL && strcmp(claim->budget, budget->id) == 0;
    /* A day that was refused for lack of a budget or of money may be claimed from another one. */
    const bool lacked_budget =
        line != NULL && line->minutes == 0 && (line->allowed > 0 || strcmp(line->code, "R13") == 0);
    const bool has_day = line != NULL && (has_budget || budget == NULL || !lacked_budget);
    if (!has_day && !has_budget) {
        return 0;
    }
    return case_claim_is_alive(claim) ? 2 + has_day + (has_day && line->minutes > 0) : 1;
}

static bool is_later(const struct case_claim *a, const struct case_claim *b)
{
    return a->no != b->no ? a->no > b->no : a->attempt > b->attempt;
}

/* Recorded claims go before today's boundaries, which a later wording may have moved. */
static err find_claim(struct cases *c, const struct care_day *d, const struct case_budget *budget,
                      struct case_claim **ret)
{
    int best = 0;
    *ret = NULL;
    for (struct case_claim *claim = d->agreement->claims; claim != NULL; claim = claim->next) {
        if (claim->from <= d->day && d->day < claim->before) {
            TRY(cases_load_days(c, claim));
            const int rank = rank_claim(claim, d->day, budget);
            if (rank > best || (rank > 0 && rank == best && is_later(claim, *ret))) {
                best = rank;
                *ret = claim;
            }
        }
    }
    return err_ok();
}

static void add_period(struct hours_plan *plan, const struct period *p)
{
    if (plan->count % PERIODS_STEP == 0) {
        plan->periods = mem_resize(plan->periods, plan->count + PERIODS_STEP, sizeof *p);
    }
    plan->periods[plan->count++] = *p;
}

static void add_day(struct hours_plan *plan, const struct period *key, const struct care_day *d)
{
    size_t at = plan->count;
    for (size_t i = plan->count; i > 0 && plan->periods[i - 1].agreement == d->agreement; i--) {
        const struct period *p = &plan->periods[i - 1];
        if (p->recorded == key->recorded && p->from == key->from && p->budget == key->budget &&
            p->role == key->role && p->day_count < CLAIM_DAYS_MAX) {
            at = i - 1;
        }
    }
    if (at == plan->count) {
        add_period(plan, key);
    }
    plan->periods[at].days[plan->periods[at].day_count++] = d;
}

/* Whether a new claim can take the day. */
static bool check_budget(const struct planner *p, const struct care_day *d,
                         const struct case_budget *budget, size_t count)
{
    const struct case_holder *holder = d->agreement->holder;
    const struct bytes party = bytes_text(holder->party);
    if (count > 1) {
        find_fault(p->findings, &d->at, party,
                   "several budgets of this client cover the day; add a column 'Budget'");
    } else if (count == 0 && (holder->budgets == NULL || d->budget != NULL)) {
        find_fault(p->findings, &d->at, party,
                   "this client has no such budget on this day, or %s may not read it",
                   p->cases->signer);
    } else if (count == 0) {
        find_left_out(
            p->findings, &d->at, party,
            "this day is LEFT OUT, since no budget that %s reads covers it; after a move, "
            "the other funder enters it",
            p->cases->signer);
    } else if (d->day <= budget->paid_through) {
        find_note(p->findings, &d->at, party,
                  "this day is LEFT OUT, since it was paid before the budget was imported");
    } else {
        return true;
    }
    return false;
}

static void set_period(struct cases *c, struct period *p, int32_t day)
{
    if (p->recorded == NULL) {
        set_bounds(p, day);
    } else {
        p->budget = map_get(&c->budgets, bytes_text(p->recorded->budget));
        p->from = p->recorded->from;
        p->before = p->recorded->before;
    }
}

static err place_day(struct planner *p, const struct care_day *d)
{
    struct period key = {
        .agreement = d->agreement, .role = role_on(p->cases, d), .draft_after = FIGURE_UNKNOWN};
    bool is_recorded = false;
    TRY(kept_days_mark(p->cases, d, &is_recorded));
    if (key.role != ROLE_CAREGIVER) {
        const size_t count = find_budget(d, &key.budget);
        const bool is_claimable = count == 1 && d->day > key.budget->paid_through;
        TRY(find_claim(p->cases, d, is_claimable ? key.budget : NULL, &key.recorded));
        if (key.recorded == NULL && !check_budget(p, d, key.budget, count)) {
            p->plan->days_left_out++;
            return err_ok();
        }
    }
    set_period(p->cases, &key, d->day);
    add_day(p->plan, &key, d);
    return err_ok();
}

/* The claim from which a row with 0 hours removes a day, or NULL. */
static err find_claim_to_lower(struct cases *c, const struct care_day *d, struct case_claim **ret)
{
    TRY(find_claim(c, d, NULL, ret));
    for (struct case_claim *claim = d->agreement->claims; claim != NULL; claim = claim->next) {
        if (*ret == NULL && claim->draft != NULL &&
            case_day_find(&claim->draft->days, d->day) != NULL) {
            *ret = claim;
        }
    }
    if (*ret != NULL && strcmp((*ret)->status, "withdrawn") == 0) {
        *ret = NULL;
    }
    return err_ok();
}

static bool has_period(const struct hours_plan *plan, const struct period *key)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct period *p = &plan->periods[i];
        if (p->agreement == key->agreement && p->recorded == key->recorded &&
            p->from == key->from) {
            return true;
        }
    }
    return false;
}

/* A row with 0 hours changes the period that has its day, even if the file has no visit in it. */
static err place_removal(struct planner *p, const struct care_day *d)
{
    struct period key = {.agreement = d->agreement, .days = {d}, .draft_after = FIGURE_UNKNOWN};
    bool is_recorded = false;
    if (d->agreement != NULL) {
        key.role = role_on(p->cases, d);
        TRY(kept_days_mark(p->cases, d, &is_recorded));
    }
    if (is_recorded && key.role != ROLE_CAREGIVER) {
        TRY(find_claim_to_lower(p->cases, d, &key.recorded));
        is_recorded = key.recorded != NULL;
    }
    if (!is_recorded) {
        find_note(p->findings, &d->at, bytes_of(NULL, 0), "this row has no hours and is skipped");
        return err_ok();
    }
    set_period(p->cases, &key, d->day);
    if (!has_period(p->plan, &key)) {
        add_period(p->plan, &key);
    }
    return err_ok();
}

/* ---- findings ---- */

static void note_decided(const struct planner *pl, const struct period *p, const char *id)
{
    if (p->role == ROLE_OFFICER) {
        find_left_out(
            pl->findings, &p->days[0]->at, bytes_text(id),
            "this claim is decided with other hours, and is not filed again; to propose a "
            "correction, give --correct --reason TEXT");
        findings_suggest(pl->findings, "correct", NULL);
    } else {
        find_left_out(pl->findings, &p->days[0]->at, bytes_text(id),
                      "this claim has other hours, and is not filed again; the client reports the "
                      "mistake, and an officer imports the file with --correct");
    }
}

static void note_waiting(const struct planner *pl, const struct period *p, const char *id)
{
    find_left_out(pl->findings, &p->days[0]->at, bytes_text(id),
                  "other hours were sent for this period, and are not paid; give --replace to send "
                  "these instead");
    findings_suggest(pl->findings, "replace", NULL);
}

static void note_emptied(const struct planner *pl, const struct period *p, const char *id)
{
    find_left_out(pl->findings, &p->days[0]->at, bytes_text(id),
                  "no hours would be left in this period; withdraw its claim instead, or have the "
                  "client return its timesheet");
}

/* ---- actions ---- */

/* False if the period cannot be sent with the recorded days that the file does not name. */
static bool keep_days(const struct planner *pl, struct period *p, const struct case_days *recorded)
{
    if (kept_days_add(pl->cases->arena, p, recorded)) {
        return true;
    }
    p->action = PERIOD_CHANGED;
    find_left_out(pl->findings, &p->days[0]->at, bytes_text(p->agreement->id),
                  "with its recorded days, this claim would have more than %d; leave some out",
                  CLAIM_DAYS_MAX);
    return false;
}

/* The period may have one claim for each budget. Sets p->recorded to one of them. */
static err compare_with_claims(struct cases *c, struct period *p, bool *ret_same)
{
    struct case_day items[MONTH_DAYS_MAX];
    struct case_days claimed = {.items = items};
    for (struct case_claim *claim = p->agreement->claims; claim != NULL; claim = claim->next) {
        if (!case_claim_is_alive(claim) || claim->from >= p->before || claim->before <= p->from) {
            continue;
        }
        p->recorded = claim;
        TRY(cases_load_days(c, claim));
        for (size_t i = 0; i < claim->days.count; i++) {
            const struct case_day *d = &claim->days.items[i];
            if (p->from <= d->day && d->day < p->before &&
                case_day_find(&claimed, d->day) == NULL) {
                require(claimed.count < MONTH_DAYS_MAX);
                items[claimed.count++] = *d;
            }
        }
    }
    *ret_same = p->recorded != NULL && !period_adds_days(p, &claimed) &&
                !period_changes_days(p, &claimed, care_day_is_recorded);
    return err_ok();
}

static err decide_sheet(const struct planner *pl, struct period *p)
{
    const struct case_sheet *sheet = p->agreement->sheets;
    bool is_claimed_so = false;
    while (sheet != NULL && sheet->from != p->from) {
        sheet = sheet->next;
    }
    TRY(compare_with_claims(pl->cases, p, &is_claimed_so));
    const bool is_changed =
        sheet != NULL && period_changes_days(p, &sheet->days, care_day_is_on_sheet);
    const bool is_returned = sheet != NULL && sheet->is_returned && p->recorded == NULL;
    /* No day of a returned timesheet is kept. */
    const bool is_same_sheet = sheet != NULL && !is_changed && !period_adds_days(p, &sheet->days) &&
                               (!is_returned || p->day_count == sheet->days.count);
    if (sheet != NULL && !is_returned && !keep_days(pl, p, &sheet->days)) {
        return err_ok();
    }
    if (is_returned && is_same_sheet && !pl->options->replaces) {
        find_left_out(
            pl->findings, &p->days[0]->at, bytes_text(p->agreement->id),
            "the client has returned these hours; correct them, or give --replace to send "
            "them again");
    } else if (is_claimed_so || (is_same_sheet && !is_returned)) {
        p->action = PERIOD_UNCHANGED;
    } else if (p->recorded != NULL) {
        p->action = PERIOD_CHANGED;
        note_decided(pl, p, p->recorded->id);
    } else if (p->day_count == 0) {
        p->action = PERIOD_CHANGED;
        note_emptied(pl, p, p->agreement->id);
    } else if (is_changed && !is_returned && !pl->options->replaces) {
        p->action = PERIOD_CHANGED;
        note_waiting(pl, p, p->agreement->id);
    } else {
        p->action = PERIOD_HAND_OVER;
    }
    return err_ok();
}

int64_t period_exception(const struct period *p, const struct care_day *d)
{
    const struct case_day *old = case_day_find(&p->recorded->days, d->day);
    if (old == NULL) {
        return 0;
    }
    /* Earlier versions left only the code on a day that was paid all the same. */
    const bool has_fault =
        old->despite_fault || (old->code[0] != '\0' && !words_have("R11 R12", old->code));
    const bool was_contested =
        old->code[0] != '\0' && words_have("upheld revised", p->recorded->status);
    /* Where hours are reviewed, the contract itself keeps what the review has allowed. */
    const bool is_cut_again = p->budget != NULL && !p->budget->reviews_hours;
    if (!has_fault && !(is_cut_again && (old->despite_hours || was_contested))) {
        return 0;
    }
    return old->minutes < d->minutes ? old->minutes : d->minutes;
}

/* A correction repeats only the refusals that have a code or a limit. */
bool period_undoes_refusal(const struct period *p, const struct care_day *d)
{
    const struct case_day *old = case_day_find(&p->recorded->days, d->day);
    return old != NULL && old->allowed < old->filed && old->allowed < d->minutes &&
           old->code[0] == '\0' && !old->has_limit;
}

static void check_refusals_stand(const struct planner *pl, const struct period *p)
{
    for (size_t i = 0; i < p->day_count && p->recorded->is_reviewed; i++) {
        if (!p->days[i]->is_kept && period_undoes_refusal(p, p->days[i])) {
            find_fault(pl->findings, &p->days[i]->at, bytes_text(p->recorded->id),
                       "a review allowed only %lld minutes of this day, and a correction would "
                       "pay the rest; enter those minutes, or remove the row",
                       (long long)case_day_find(&p->recorded->days, p->days[i]->day)->allowed);
        }
    }
}

/* Whether a correction of its hours waits, and not one of a recalculation. */
static bool has_own_draft(const struct case_claim *claim)
{
    return claim->draft != NULL && !claim->draft->is_recalculated;
}

static bool is_same_draft(const struct period *p)
{
    return p->recorded->draft != NULL && period_is_same(p, &p->recorded->draft->days);
}

static err decide_correction(const struct planner *pl, struct period *p)
{
    if (is_same_draft(p)) {
        p->action = PERIOD_UNCHANGED;
        p->repeats_draft = true;
    } else if (pl->options->corrects && p->role == ROLE_OFFICER) {
        p->action = PERIOD_CORRECT;
        if (!has_own_draft(p->recorded)) {
            kept_days_keep_refusals(pl->cases->arena, p);
        }
        check_refusals_stand(pl, p);
        return cases_next_correction(pl->cases, p->recorded, &p->no);
    } else {
        note_decided(pl, p, p->recorded->id);
    }
    return err_ok();
}

/* It keeps its number, which samples and excuses refer to. */
void period_file_again(struct period *p)
{
    p->action = case_claim_is_alive(p->recorded) ? PERIOD_REPLACE : PERIOD_FILE;
    p->no = p->recorded->no;
    p->attempt = p->recorded->attempt + 1;
}

/* New days join a claim that waits without an option, unless that would undo a review. */
static bool only_adds_days(const struct period *p)
{
    const struct case_claim *old = p->recorded;
    return strcmp(old->status, "held") == 0 &&
           !period_changes_days(p, &old->days, care_day_is_recorded) &&
           (!old->is_proposed || (old->is_paper && old->proposal == 1));
}

/* A file has no date, so it may be older than a correction. The ledger does not say which days a
 * confirmed one has changed. */
static err may_undo_correction(struct cases *c, const struct period *p, bool *ret)
{
    const struct case_claim *old = p->recorded;
    int64_t next = 1;
    *ret = false;
    if (has_own_draft(old) ? is_same_draft(p) : period_is_same(p, &old->days)) {
        return err_ok();
    }
    for (size_t i = 0; i < p->day_count && has_own_draft(old); i++) {
        const bool is_removed = case_day_find(&old->days, p->days[i]->day) != NULL &&
                                case_day_find(&old->draft->days, p->days[i]->day) == NULL;
        *ret |= is_removed;
    }
    *ret |= has_own_draft(old) && period_changes_days(p, &old->draft->days, care_day_is_recorded);
    TRY(cases_next_correction(c, old, &next));
    *ret |= next > 1;
    return err_ok();
}

static bool is_corrected_again(const struct planner *pl, const struct case_claim *claim)
{
    const struct option_values *named = &pl->options->corrected_again;
    return named->count > 0 && option_selects(named, claim->id);
}

static void note_corrected(const struct planner *pl, const struct period *p)
{
    find_left_out(pl->findings, &p->days[0]->at, bytes_of(NULL, 0),
                  "the claim %s has a correction, and stays as it is, since this file may be "
                  "older; if the file is right, give --correct-again with that claim, and "
                  "--correct --reason TEXT",
                  p->recorded->id);
    findings_suggest(pl->findings, "correct", NULL);
    findings_suggest(pl->findings, "correct-again", p->recorded->id);
}

static err decide_claim(const struct planner *pl, struct period *p)
{
    const struct case_claim *old = p->recorded;
    const bool replaces = pl->options->replaces;
    const bool is_withdrawn = strcmp(old->status, "withdrawn") == 0;
    const bool is_open = words_have("held objected", old->status);
    /* Nothing is left of a withdrawn claim, and a timesheet states its whole period. */
    const bool keeps_days = !is_withdrawn && p->days[0]->sheet == NULL;
    if (keeps_days && !keep_days(pl, p, has_own_draft(old) ? &old->draft->days : &old->days)) {
        return err_ok();
    }
    bool is_stale = false;
    if (keeps_days && !is_open && p->role == ROLE_OFFICER && !is_corrected_again(pl, old)) {
        TRY(may_undo_correction(pl->cases, p, &is_stale));
    }
    if (is_stale) {
        p->action = PERIOD_CHANGED;
        note_corrected(pl, p);
        return err_ok();
    }
    const bool is_unchanged = period_is_same(p, &old->days);
    p->action = is_unchanged ? PERIOD_UNCHANGED : PERIOD_CHANGED;
    if (is_withdrawn && is_unchanged && !replaces) {
        find_note(pl->findings, &p->days[0]->at, bytes_text(old->id),
                  "this claim was withdrawn; give --replace to file the same hours again");
    } else if (!is_withdrawn && is_unchanged) {
        p->repeats_claim = true;
        p->repeats_draft = is_same_draft(p);
    } else if (is_open && (strcmp(old->status, "held") != 0 || old->paid > 0)) {
        find_left_out(pl->findings, &p->days[0]->at, bytes_text(old->id),
                      "this claim has other hours, and is under review; it can be corrected once "
                      "that is decided");
    } else if (p->day_count == 0 && is_open) {
        note_emptied(pl, p, old->id);
    } else if (p->day_count == 0 && !case_claim_is_alive(old) && old->draft == NULL) {
        p->action = PERIOD_UNCHANGED;
    } else if (is_withdrawn || only_adds_days(p) ||
               (replaces && p->day_count > 0 && (is_open || !case_claim_is_alive(old)))) {
        period_file_again(p);
    } else if (is_open || (!case_claim_is_alive(old) && p->role != ROLE_OFFICER)) {
        note_waiting(pl, p, old->id);
    } else {
        return decide_correction(pl, p);
    }
    return err_ok();
}

static err decide(const struct planner *pl, struct period *p)
{
    if (p->role == ROLE_CAREGIVER) {
        return decide_sheet(pl, p);
    }
    if (p->recorded != NULL) {
        return decide_claim(pl, p);
    }
    p->action = PERIOD_FILE;
    p->no = ++p->agreement->highest_no;
    p->attempt = 1;
    return err_ok();
}

const struct period *hours_plan_find(const struct hours_plan *plan, const struct case_claim *claim)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (plan->periods[i].recorded == claim) {
            return &plan->periods[i];
        }
    }
    return NULL;
}

err hours_plan_make(struct cases *c, struct care_days days, const struct plan_options *options,
                    struct findings *f, struct hours_plan *ret)
{
    struct planner p = {.cases = c, .options = options, .findings = f, .plan = ret};
    *ret = (struct hours_plan){.other_funder_lines = days.other_funder_lines,
                               .strange_count = days.strange_count};
    for (size_t i = 0; i < days.count; i++) {
        TRY(place_day(&p, &days.items[i]));
    }
    for (size_t i = 0; i < days.cancelled_count; i++) {
        TRY(place_removal(&p, &days.cancelled[i]));
    }
    for (size_t i = 0; i < ret->count; i++) {
        TRY(decide(&p, &ret->periods[i]));
    }
    return err_ok();
}

bool period_is_repeated(const struct period *p)
{
    return p->repeats_claim || p->repeats_draft;
}

bool period_has_reason(const struct period *p, const char *code)
{
    return p->reasons != NULL && strstr(p->reasons, code) != NULL;
}

bool period_is_filed(const struct period *p)
{
    return p->action == PERIOD_FILE || p->action == PERIOD_REPLACE;
}

bool period_is_sent(const struct period *p)
{
    return p->action != PERIOD_UNCHANGED && p->action != PERIOD_CHANGED;
}

const struct case_claim *period_claim(const struct period *p)
{
    if (period_is_filed(p)) {
        return p->decision.status == NULL ? NULL : &p->decision;
    }
    return p->recorded;
}

int64_t period_own_at_most(const struct period *p)
{
    const struct case_claim *claim = period_claim(p);
    if (claim == NULL || strcmp(claim->status, "held") != 0 ||
        !case_wording_on(p->agreement, p->days[0]->day)->may_top_up) {
        return 0;
    }
    return claim->claimed - claim->paid - claim->waiting;
}

void hours_plan_done(struct hours_plan *plan)
{
    free(plan->periods);
    *plan = (struct hours_plan){0};
}
