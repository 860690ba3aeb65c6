#include "apps/care/hours/handover.h"

#include <stdio.h>

#include "apps/care/corrections/entry.h"
#include "apps/care/hours/requests.h"
#include "apps/formats/text/shell_word.h"

enum { NAMED_CLAIMS_MAX = 50 }; /* a longer command is no longer read */

static bool is_entered_paper(const struct period *p)
{
    const struct case_claim *claim = period_claim(p);
    if (claim == NULL || p->is_refused || p->is_outdated || p->action == PERIOD_CHANGED) {
        return false;
    }
    const bool is_paper = period_is_filed(p) ? p->role == ROLE_OFFICER : claim->is_paper;
    return is_paper && case_claim_awaits_confirmation(claim);
}

/* As `care confirm` will list it, if no more own money takes part. */
static struct entry *entry_of(struct arena *a, const struct period *p)
{
    const struct case_claim *claim = period_claim(p);
    struct care_claim *listed = arena_new(a, 1, sizeof *listed);
    struct entry *entry = arena_new(a, 1, sizeof *entry);
    *listed = (struct care_claim){
        .id = period_claim_id(p, a), .budget = claim->budget, .own = claim->own};
    *entry = (struct entry){.claim = listed,
                            .kind = KIND_PAPER,
                            .proposal = period_is_filed(p) ? 1 : claim->proposal,
                            .before = claim->paid,
                            .after = claim->paid + claim->proposed,
                            .own_after = claim->own};
    return entry;
}

/* The options that confirm the file's paper claims at their amounts, and nothing else. Empty if the
 * amounts are not known yet: the command then shows its list, and asks. */
static const char *binding_options(struct arena *a, const struct hours_plan *plan, bool others_wait)
{
    struct entries list = {0};
    bool is_known = true;
    for (const struct period *p = plan->periods; p < plan->periods + plan->count; p++) {
        if (p->has_draft || period_own_at_most(p) > 0) {
            is_known = false;
        } else if (is_entered_paper(p)) {
            entries_add(&list, entry_of(a, p));
        }
    }
    const char *options = "";
    if (is_known && list.count > 0 && (!others_wait || list.count <= NAMED_CLAIMS_MAX)) {
        const struct list_totals totals = entries_totals(&list);
        for (size_t i = 0; i < list.count && others_wait; i++) {
            options =
                arena_printf(a, "%s --claim %s", options, shell_word(a, list.items[i]->claim->id));
        }
        options = arena_printf(a, " --kind paper%s --total '%s' --checksum %s", options,
                               entry_money(a, totals.control), totals.checksum);
    }
    entries_done(&list);
    return options;
}

static bool file_has_month(const struct hours_plan *plan, int32_t day)
{
    for (const struct period *p = plan->periods; p < plan->periods + plan->count; p++) {
        if (p->days[0]->sheet == NULL && civil_day_month(p->from) == civil_day_month(day)) {
            return true;
        }
    }
    return false;
}

/* A file has no identity, so a claim that its corrected version lacks looks like another file's. */
static void print_missing(const struct cases *c, const struct case_claim *claim)
{
    struct arena *a = c->arena;
    const char *name = cases_name_of(c, claim->holder);
    char from[CIVIL_DATE_TEXT_MAX];
    civil_day_print(claim->from, from);
    printf("NOT IN THIS FILE: %s from %s, %s for %s; if it is a mistake, withdraw it with "
           "`concordat care confirm %s --claim %s --drop`\n",
           claim->id, from, entry_money(a, claim->proposed),
           entry_one_line(a, name != NULL ? name : claim->holder), c->scheme->names[SCHEME_CARE],
           shell_word(a, claim->id));
}

/* The paper claims that wait without the file's consent. Returns whether there are any. */
static bool print_others(const struct cases *c, const struct hours_plan *plan)
{
    bool others_wait = false;
    int64_t sum = 0;
    for (const struct case_claim *claim = c->waiting_papers; claim != NULL;
         claim = claim->next_waiting) {
        const struct period *p = hours_plan_find(plan, claim);
        if (p != NULL && !p->is_refused && (p->action == PERIOD_REPLACE || is_entered_paper(p))) {
            continue;
        }
        others_wait = true;
        sum += claim->proposed;
        if (p == NULL && file_has_month(plan, claim->from)) {
            print_missing(c, claim);
        }
    }
    if (others_wait) {
        printf("other paper claims that wait for a second officer: %s\n",
               entry_money(c->arena, sum));
    }
    return others_wait;
}

void hours_handover_print(const struct cases *c, const struct hours_plan *plan, size_t waiting,
                          bool is_preview)
{
    const bool others_wait = print_others(c, plan);
    if (waiting > 0) {
        printf("%s for a second officer: %zu; she runs `concordat care confirm %s%s`\n",
               is_preview ? "would wait" : "waiting", waiting, c->scheme->names[SCHEME_CARE],
               binding_options(c->arena, plan, others_wait));
    }
}
