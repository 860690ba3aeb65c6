/* Budgets, agreements and mandates that a client's rows lack. Her rows state her whole case, and a
 * number that is typed over another would otherwise leave both in force. So the import asks when
 * each has ended. */
#include "apps/care/caseload/plan.h"

#include "apps/care/caseload/numbering.h"
#include "input/json_access.h"

struct omission {
    enum case_subject subject;
    const char *name; /* the id, or the representative's party */
    struct days days;
    bool is_followed; /* one of the file begins after its recorded end */
    bool has_rival;   /* the file has a new one of its kind */
    /* A new one that would pay for the same care on some of its days, or NULL. */
    const struct case_record *successor;
    int64_t successor_first;
};

/* What was entered by other means has none of the funder's numbers, and a spreadsheet need not
 * have it. */
static bool needs_end(struct case_plan *p, const struct omission *o)
{
    const bool runs = days_exist(o->days) && o->days.before > p->today && !o->is_followed;
    return o->successor != NULL ||
           (runs &&
            (o->has_rival || numbering_is_own(p->numbering, o->subject, o->name, &p->arena)));
}

static const struct case_end *given_end(const struct case_plan *p, const char *name)
{
    for (const struct case_end *end = p->ends; end < p->ends + p->end_count; end++) {
        if (strcmp(end->name, name) == 0) {
            return end;
        }
    }
    return NULL;
}

/* Returns whether the user has given it an earlier last day than the recorded one. */
static bool ask_end(struct case_plan *p, const struct case_record *client, const struct omission *o,
                    int32_t *ret_last)
{
    if (!needs_end(p, o)) {
        return false;
    }
    const struct case_end *end = given_end(p, o->name);
    const bool overlaps =
        o->successor != NULL && (end == NULL || end->last_day >= o->successor_first);
    if (overlaps) {
        find_fault(p->findings, PLAN_AT(p, o->successor), bytes_text(o->successor->key),
                   "this number is new, and has days of %s, which the file lacks. To revise that "
                   "one, keep its number. If both apply, keep its row. Otherwise give its last "
                   "day, before %s, with --ended %s=YYYY-MM-DD",
                   o->name, case_day_text(&p->arena, o->successor_first), o->name);
    } else if (end == NULL) {
        find_fault(p->findings, PLAN_AT(p, client), bytes_text(client->key),
                   "this client's rows lack %s, which still runs. Add its row, with a last day if "
                   "it has ended, or give that day with --ended %s=YYYY-MM-DD",
                   o->name, o->name);
    } else {
        *ret_last = end->last_day;
        return end->last_day + 1 < o->days.before;
    }
    findings_suggest(p->findings, "ended", o->name);
    return false;
}

static void compare_days(struct omission *o, const struct case_record *listed, struct days days,
                         bool is_same_care)
{
    o->is_followed |= days.first >= o->days.before;
    if (is_same_care && days_exist(days_shared(days, o->days)) &&
        (o->successor == NULL || days.first < o->successor_first)) {
        o->successor = listed;
        o->successor_first = days.first;
    }
}

static bool is_listed(const struct case_record *records, const char *key)
{
    while (records != NULL && strcmp(records->key, key) != 0) {
        records = records->next;
    }
    return records != NULL;
}

/* One that ends before its first day gets the amount zero, since a budget needs a day. */
static void end_budget(struct case_plan *p, const struct case_record *client,
                       const struct omission *o, json_t *row, int32_t last)
{
    struct arena *a = &p->arena;
    const bool is_void = last < o->days.first;
    const int64_t granted = -json_get_int(row, "granted");
    const int64_t before = is_void ? o->days.before : last + 1;
    const char *amount = case_cents_text(a, is_void ? 0 : granted, "EUR");
    const struct change change = {.what = "budget",
                                  .id = o->name,
                                  .fields = json_array(),
                                  .days = {last + 1, o->days.before},
                                  .decided = case_plan_budget_decided(p, row)};
    case_plan_compare(change.fields, "amount", case_cents_text(a, granted, "EUR"), amount);
    case_plan_compare(change.fields, "last day", case_day_text(a, o->days.before - 1),
                      case_day_text(a, before - 1));
    (void)case_plan_change(p, client, change);
    case_plan_add(p, client, SCHEME_CARE, "amend",
                  json_pack("{ss ss ss}", "id", o->name, "amount", amount, "before",
                            case_day_text(a, before)));
    json_set_text(row, "before", case_day_text(a, before));
    json_set_int(row, "granted", is_void ? 0 : -granted);
}

static void plan_budget(struct case_plan *p, const struct case_record *client, json_t *row)
{
    struct omission o = {.subject = OF_BUDGET,
                         .name = json_get_text(row, "id"),
                         .days = {recorded_day(row, "from"), recorded_day(row, "before")}};
    if (json_get_int(row, "granted") == 0 || is_listed(client->budgets, o.name)) {
        return;
    }
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next) {
        const bool is_new = !recorded_has(p->recorded, OF_BUDGET, b->key);
        const struct days days = {b->facts[CASE_BUDGET_FIRST]->number,
                                  b->facts[CASE_BUDGET_LAST]->number + 1};
        o.has_rival |= is_new;
        compare_days(&o, b, days,
                     is_new && strcmp(b->facts[CASE_LAW]->text, json_get_text(row, "law")) == 0);
    }
    int32_t last = 0;
    if (ask_end(p, client, &o, &last)) {
        end_budget(p, client, &o, row, last);
    }
}

static struct days days_of_wording(const struct case_record *wording)
{
    const struct fact *last = wording->facts[CASE_AGREEMENT_LAST];
    const int64_t end = last != NULL ? last->number : CIVIL_DAY_MAX;
    return (struct days){wording->facts[CASE_AGREEMENT_FIRST]->number, end + 1};
}

static bool names_caregiver(const json_t *wordings, const char *caregiver)
{
    JSON_EACH (one, wordings) {
        if (strcmp(json_get_text(one, "caregiver"), caregiver) == 0) {
            return true;
        }
    }
    return false;
}

static void compare_agreements(const struct case_plan *p, const struct case_record *client,
                               const json_t *wordings, struct omission *o)
{
    for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
        const bool is_new = !recorded_has(p->recorded, OF_AGREEMENT, a->key);
        o->has_rival |= is_new;
        for (const struct case_record *w = a->wordings; w != NULL; w = w->next) {
            compare_days(o, w, days_of_wording(w),
                         is_new && names_caregiver(wordings, w->facts[CASE_CAREGIVER]->text));
        }
    }
}

static void end_agreement(struct case_plan *p, const struct case_record *client,
                          const struct omission *o, json_t *newest, int32_t last)
{
    const char *until = case_day_text(&p->arena, last);
    const struct change change = {.what = "agreement",
                                  .id = o->name,
                                  .fields = json_array(),
                                  .days = {last + 1, o->days.before},
                                  .decided = case_plan_agreement_decided(p, o->name)};
    case_plan_compare(change.fields, "last day", json_get_text(newest, "until"), until);
    (void)case_plan_change(p, client, change);
    case_plan_add(p, client, SCHEME_DOCUMENTS, "close_agreement",
                  json_pack("{ss ss}", "id", o->name, "until", until));
    json_set_text(newest, "until", until);
}

/* Both are in the file, so the funder means to have two. */
static void report_second_agreement(struct case_plan *p, const struct omission *o)
{
    const struct change change = {.what = "agreement",
                                  .id = o->successor->key,
                                  .fields = json_array(),
                                  .days = days_of_wording(o->successor),
                                  .decided = claimed_under_agreement(&p->claimed, o->name)};
    const bool is_claimed = days_exist(days_shared(change.days, change.decided));
    case_plan_compare(change.fields, "same caregiver as", "", is_claimed ? o->name : "");
    (void)case_plan_change(p, o->successor, change);
}

/* The contract pays a day once for each agreement, so a second number could claim it again. */
static void plan_agreement(struct case_plan *p, const struct case_record *client, const char *id,
                           const json_t *recorded)
{
    const json_t *wordings = json_object_get(recorded, "wordings");
    json_t *newest = json_array_get(wordings, json_array_size(wordings) - 1);
    struct omission o = {.subject = OF_AGREEMENT,
                         .name = id,
                         .days = {recorded_day(json_array_get(wordings, 0), "since"),
                                  recorded_day(newest, "until") + 1}};
    compare_agreements(p, client, wordings, &o);
    const struct days claimed = claimed_under_agreement(&p->claimed, id);
    int32_t last = 0;
    if (is_listed(client->agreements, id)) {
        if (o.successor != NULL) {
            report_second_agreement(p, &o);
        }
    } else if (o.successor != NULL &&
               days_exist(days_shared(claimed, days_of_wording(o.successor)))) {
        find_fault(p->findings, PLAN_AT(p, o.successor), bytes_text(o.successor->key),
                   "this number is new, but this caregiver's days through %s are claimed under "
                   "%s, and could be paid twice. Keep that number, or let this agreement begin "
                   "after that day",
                   case_day_text(&p->arena, claimed.before - 1), id);
    } else if ((o.successor != NULL || !recorded_is_shared(recorded)) &&
               ask_end(p, client, &o, &last)) {
        end_agreement(p, client, &o, newest, last);
    }
}

static bool has_agent(const json_t *attestations, const char *agent)
{
    JSON_EACH (one, attestations) {
        if (strcmp(json_get_text(one, "agent"), agent) == 0) {
            return true;
        }
    }
    return false;
}

static void plan_mandate(struct case_plan *p, const struct case_record *client, const json_t *all,
                         const json_t *one)
{
    struct omission o = {.subject = OF_REPRESENTATIVE,
                         .name = json_get_text(one, "agent"),
                         .days = {recorded_day(one, "from"), recorded_day(one, "until") + 1}};
    const bool is_revoked = json_object_get(one, "effective") != NULL;
    if (is_revoked || !numbering_has(p->numbering, json_get_text(one, "issuer"))) {
        return;
    }
    for (const struct case_record *m = client->mandates; m != NULL; m = m->next) {
        if (strcmp(m->key, o.name) == 0 &&
            strcmp(m->facts[CASE_RELATION]->text, json_get_text(one, "type")) == 0) {
            return;
        }
        o.has_rival |= strcmp(m->key, o.name) == 0 || !has_agent(all, m->key);
    }
    int32_t last = 0;
    if (ask_end(p, client, &o, &last)) {
        const struct case_record mandate = {.key = o.name, .line = client->line, .client = client};
        case_plan_shorten_mandate(p, &mandate, one, last);
    }
}

void case_plan_omitted(struct case_plan *p, const struct case_record *client, json_t *budgets,
                       json_t *agreements)
{
    const bool *has = p->file->has;
    const json_t *mandates = json_object_get(p->recorded->mandates, client->key);
    const char *id;
    json_t *one;
    json_object_foreach(budgets, id, one)
    {
        if (has[CASE_BUDGET]) {
            plan_budget(p, client, one);
        }
    }
    json_object_foreach(agreements, id, one)
    {
        if (has[CASE_AGREEMENT]) {
            plan_agreement(p, client, id, one);
        }
    }
    JSON_EACH (mandate, mandates) {
        if (has[CASE_REPRESENTATIVE]) {
            plan_mandate(p, client, mandates, mandate);
        }
    }
}
