#include "apps/care/hours/report.h"

#include <stdio.h>

#include "apps/care/corrections/entry.h"
#include "apps/care/hours/handover.h"
#include "apps/care/hours/kept_days.h"
#include "apps/care/hours/requests.h"
#include "apps/formats/text/day_text.h"
#include "cli/common/show.h"

static const char *const ACTIONS[] = {[PERIOD_UNCHANGED] = "unchanged",
                                      [PERIOD_CHANGED] = "differs",
                                      [PERIOD_HAND_OVER] = "hand_over",
                                      [PERIOD_FILE] = "file",
                                      [PERIOD_REPLACE] = "replace",
                                      [PERIOD_CORRECT] = "correct",
                                      [PERIOD_DROP] = "drop"};

struct totals {
    size_t sent, unchanged, differing, refused;
    int64_t minutes, claimed, paid, waiting; /* sums over the periods that are sent */
    size_t for_holder, for_second_officer, for_review;
};

static int64_t minutes_of(const struct period *p)
{
    int64_t minutes = 0;
    for (size_t i = 0; i < p->day_count; i++) {
        minutes += p->days[i]->minutes;
    }
    return minutes;
}

/* Rounded once, as in the contract. */
static int64_t claimed_of(const struct period *p)
{
    int64_t sum = 0;
    for (size_t i = 0; i < p->day_count; i++) {
        sum += p->days[i]->minutes * p->days[i]->rate;
    }
    return (sum + 30) / 60;
}

static const struct agreement_version *wording_of(const struct period *p)
{
    return case_wording_on(p->agreement, p->days[0]->day);
}

static struct totals totals_of(const struct hours_plan *plan)
{
    struct totals t = {0};
    for (size_t i = 0; i < plan->count; i++) {
        const struct period *p = &plan->periods[i];
        const struct case_claim *claim = period_claim(p);
        const bool is_held = claim != NULL && strcmp(claim->status, "held") == 0;
        t.refused += p->is_refused;
        t.unchanged += p->action == PERIOD_UNCHANGED;
        t.differing += p->action == PERIOD_CHANGED;
        if (p->is_refused) {
            continue;
        }
        t.for_holder += p->role == ROLE_CAREGIVER && claim == NULL;
        t.for_second_officer += p->has_draft || (is_held && claim->is_proposed);
        t.for_review += is_held && !claim->is_proposed;
        if (period_is_sent(p)) {
            t.sent++;
            t.minutes += minutes_of(p);
            t.claimed += claimed_of(p);
            t.paid += p->decision.paid;
            t.waiting += p->decision.waiting;
        }
    }
    return t;
}

static const char *outcome_text(struct arena *a, const struct period *p)
{
    const struct case_claim *claim = period_claim(p);
    if (p->is_refused) {
        return "refused";
    }
    if (p->action == PERIOD_CHANGED) {
        return "differs from the ledger, not sent";
    }
    if (p->action == PERIOD_HAND_OVER) {
        return "handed over";
    }
    if (p->action == PERIOD_DROP) {
        return arena_printf(a, "stays at %s; the correction to %s is dropped",
                            entry_money(a, claim->paid), entry_money(a, claim->draft->after));
    }
    if (p->action == PERIOD_CORRECT && p->draft_after != FIGURE_UNKNOWN) {
        return arena_printf(a, "correction from %s to %s", entry_money(a, claim->paid),
                            entry_money(a, p->draft_after));
    }
    if (p->action == PERIOD_CORRECT || claim == NULL) {
        return "accepted";
    }
    const char *text = arena_printf(a, "%s%s%s", claim->status, p->reasons == NULL ? "" : " ",
                                    p->reasons == NULL ? "" : p->reasons);
    if (claim->paid > 0) {
        text = arena_printf(a, "%s, %s paid", text, entry_money(a, claim->paid));
    }
    if (claim->own > 0) {
        text = arena_printf(a, "%s (%s of own money)", text, entry_money(a, claim->own));
    }
    if (claim->waiting > 0) {
        text = arena_printf(a, "%s, %s waiting", text, entry_money(a, claim->waiting));
    }
    return period_own_at_most(p) > 0 ? arena_printf(a, "%s, and up to %s of own money", text,
                                                    entry_money(a, period_own_at_most(p)))
                                     : text;
}

static const char *people_text(const struct cases *c, const struct period *p)
{
    const char *client = cases_name_of(c, p->agreement->holder->party);
    const char *caregiver = cases_name_of(c, wording_of(p)->caregiver);
    if (client == NULL && caregiver == NULL) {
        return "";
    }
    return entry_one_line(c->arena,
                          arena_printf(c->arena, "; %s, care by %s",
                                       client != NULL ? client : p->agreement->holder->party,
                                       caregiver != NULL ? caregiver : wording_of(p)->caregiver));
}

static const char *kept_text(struct arena *a, const struct period *p)
{
    const long long minutes = kept_days_minutes(p);
    return minutes == 0
               ? ""
               : arena_printf(a, ", with %lld:%02lld h of days that the file does not name",
                              minutes / 60, minutes % 60);
}

static void print_other_funders_lines(const struct hours_plan *plan)
{
    if (plan->strange_count == 0) {
        return;
    }
    printf("rows of other funders, left out: %zu; lines", plan->strange_count);
    for (size_t i = 0; i < plan->strange_count; i++) {
        const uint64_t *line = &plan->other_funder_lines[i];
        const bool follows = i > 0 && line[-1] + 1 == *line;
        if (!follows || i + 1 == plan->strange_count || line[1] != *line + 1) {
            printf("%s%llu", follows ? "-" : i > 0 ? ", " : " ", (unsigned long long)*line);
        }
    }
    putchar('\n');
}

static void print_waiting(const struct totals *t, bool is_preview)
{
    const char *heading = is_preview ? "would wait" : "waiting";
    if (t->for_holder > 0) {
        printf("%s for the client or her representative to file: %zu\n", heading, t->for_holder);
    }
    if (t->for_review > 0) {
        printf("%s for a review by two officers, in their work list: %zu\n", heading,
               t->for_review);
    }
}

/* Unpaid claims are printed last, since one such line among hundreds is easily overlooked. */
static void print_unpaid(const struct cases *c, const struct hours_plan *plan)
{
    struct arena *a = c->arena;
    for (size_t i = 0; i < plan->count; i++) {
        const struct period *p = &plan->periods[i];
        const struct case_claim *claim =
            period_is_filed(p) && !p->is_refused ? period_claim(p) : NULL;
        const int64_t unpaid =
            claim == NULL ? 0
                          : claim->claimed - claim->paid - claim->waiting - period_own_at_most(p);
        if (unpaid > 0) {
            printf("%s: %s of %s is not paid%s%s%s\n",
                   case_claim_is_alive(claim) ? "CUT" : "REJECTED", entry_money(a, unpaid),
                   period_claim_id(p, a), p->reasons == NULL ? "" : ", ",
                   p->reasons == NULL ? "" : p->reasons, people_text(c, p));
        }
    }
}

void hours_report_print(const struct cases *c, const struct hours_plan *plan, bool is_preview)
{
    struct arena *a = c->arena;
    const struct totals t = totals_of(plan);
    show_plain_output();
    for (size_t i = 0; i < plan->count; i++) {
        const struct period *p = &plan->periods[i];
        const char *id = period_claim_id(p, a);
        if (p->action != PERIOD_UNCHANGED) {
            printf("%-28s %s to %s %4lld:%02lld h %13s  %s%s%s%s\n",
                   id != NULL ? id : p->agreement->id, day_to_text(a, p->from),
                   day_to_text(a, p->before - 1), (long long)(minutes_of(p) / 60),
                   (long long)(minutes_of(p) % 60), entry_money(a, claimed_of(p)),
                   outcome_text(a, p), kept_text(a, p), p->is_estate ? ", estate" : "",
                   people_text(c, p));
        }
    }
    printf("%zu %s, %zu unchanged", t.sent, is_preview ? "would be sent" : "sent", t.unchanged);
    if (t.differing + t.refused + plan->days_left_out > 0) {
        printf(", %zu differ, %zu refused; days left out: %zu", t.differing, t.refused,
               plan->days_left_out);
    }
    putchar('\n');
    print_other_funders_lines(plan);
    if (t.sent > 0) {
        printf("total: %lld:%02lld h, %s claimed, %s paid, %s waiting\n",
               (long long)(t.minutes / 60), (long long)(t.minutes % 60), entry_money(a, t.claimed),
               entry_money(a, t.paid), entry_money(a, t.waiting));
    }
    print_waiting(&t, is_preview);
    hours_handover_print(c, plan, t.for_second_officer, is_preview);
    if (plan->sheets_too_recent > 0) {
        printf("recent timesheets that are left to their clients: %zu; --older-than 0 takes them "
               "too\n",
               plan->sheets_too_recent);
    }
    print_unpaid(c, plan);
}

static json_t *period_json(const struct cases *c, const struct period *p)
{
    struct arena *a = c->arena;
    const char *caregiver = wording_of(p)->caregiver;
    const struct case_claim *claim = period_claim(p);
    const bool has_after = p->has_draft && p->draft_after != FIGURE_UNKNOWN;
    return json_pack("{sI ss ss ss? ss? ss ss sI ss ss ss? ss? ss? ss? ss? ss? ss ss ss? ss? sb}",
                     "line", (json_int_t)p->days[0]->at.line, "holder", p->agreement->holder->party,
                     "agreement", p->agreement->id, "budget", p->budget ? p->budget->id : NULL,
                     "claim", period_claim_id(p, a), "since", day_to_text(a, p->from), "before",
                     day_to_text(a, p->before), "minutes", (json_int_t)minutes_of(p), "claimed",
                     entry_money(a, claimed_of(p)), "action",
                     p->is_refused ? "refused" : ACTIONS[p->action], "status",
                     claim ? claim->status : NULL, "reasons", p->reasons, "paid",
                     claim ? entry_money(a, claim->paid) : NULL, "waiting",
                     claim ? entry_money(a, claim->waiting) : NULL, "corrected_to",
                     has_after ? entry_money(a, p->draft_after) : NULL, "own",
                     claim ? entry_money(a, claim->own) : NULL, "own_at_most",
                     entry_money(a, period_own_at_most(p)), "caregiver", caregiver, "client_name",
                     cases_name_of(c, p->agreement->holder->party), "caregiver_name",
                     cases_name_of(c, caregiver), "estate", p->is_estate);
}

json_t *hours_report_json(const struct cases *c, const struct hours_plan *plan, bool is_preview)
{
    struct arena *a = c->arena;
    const struct totals t = totals_of(plan);
    json_t *periods = json_array();
    for (size_t i = 0; i < plan->count; i++) {
        json_array_append_new(periods, period_json(c, &plan->periods[i]));
    }
    json_t *lines = json_array();
    for (size_t i = 0; i < plan->strange_count; i++) {
        json_array_append_new(lines, json_integer((json_int_t)plan->other_funder_lines[i]));
    }
    return json_pack("{sb so so sI sI sI sI sI sI ss ss ss s{sI sI sI} sI}", "preview", is_preview,
                     "periods", periods, "lines_of_other_funders", lines, "sent",
                     (json_int_t)t.sent, "unchanged", (json_int_t)t.unchanged, "differing",
                     (json_int_t)t.differing, "refused", (json_int_t)t.refused, "days_left_out",
                     (json_int_t)plan->days_left_out, "minutes", (json_int_t)t.minutes, "claimed",
                     entry_money(a, t.claimed), "paid", entry_money(a, t.paid), "waiting",
                     entry_money(a, t.waiting), "waits_for", "holder", (json_int_t)t.for_holder,
                     "second_officer", (json_int_t)t.for_second_officer, "review",
                     (json_int_t)t.for_review, "too_recent", (json_int_t)plan->sheets_too_recent);
}
