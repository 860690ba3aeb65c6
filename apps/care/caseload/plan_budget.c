/* Budgets, and what they had spent before they came to the ledger. */
#include "apps/care/caseload/plan.h"

#include "apps/care/caseload/paid_days.h"
#include "input/json_access.h"
#include "rules/model/civil.h"

/* What cannot change after the grant. The defaults pay nothing beyond budget and agreement, and
 * leave a late claim to the officers. */
static const struct term {
    enum case_column column;
    const char *argument, *otherwise;
} TERMS[] = {
    {CASE_LAW, "law", NULL},          {CASE_ANY_PERIOD, "any_period", "false"},
    {CASE_SHORT, "short", "partial"}, {CASE_LATE, "late", "hold"},
    {CASE_EXCESS, "hours", "cut"},    {CASE_REVIEW_ABOVE, "review_above", NULL},
};
enum { TERM_COUNT = sizeof TERMS / sizeof *TERMS };

static json_t *term_value(const struct term *term, const char *text)
{
    return term->column == CASE_ANY_PERIOD ? json_boolean(strcmp(text, "true") == 0)
                                           : json_string(text);
}

static json_t *period_and_amount(struct case_plan *p, const struct case_record *b)
{
    return json_pack("{ss ss ss ss}", "id", b->key, "amount", b->facts[CASE_AMOUNT]->text, "since",
                     b->facts[CASE_BUDGET_FIRST]->text, "before",
                     case_day_text(&p->arena, b->facts[CASE_BUDGET_LAST]->number + 1));
}

struct days case_plan_opened_days(const json_t *budget)
{
    const json_t *opening = json_object_get(budget, "opening");
    return opening == NULL ? (struct days){0}
                           : (struct days){recorded_day(budget, "from"),
                                           recorded_day(opening, "paid_through") + 1};
}

struct days case_plan_budget_decided(const struct case_plan *p, const json_t *budget)
{
    return days_joined(case_plan_opened_days(budget),
                       claimed_from_budget(&p->claimed, json_get_text(budget, "id")));
}

/* Whether the row's `Paid through` has moved on into the budget's claims. It then counts what the
 * ledger has paid, which is no part of an opening. */
static bool counts_claims(const struct case_plan *p, const struct case_record *budget)
{
    const struct fact *paid = budget->facts[CASE_PAID_THROUGH];
    const struct days claimed = claimed_from_budget(&p->claimed, budget->key);
    const struct days opened =
        case_plan_opened_days(json_object_get(p->recorded->budgets, budget->key));
    return paid != NULL && days_exist(claimed) && paid->number >= claimed.first &&
           paid->number >= opened.before;
}

int64_t case_plan_paid_through(const struct case_plan *p, const struct case_record *budget)
{
    const json_t *was = json_object_get(p->recorded->budgets, budget->key);
    const json_t *opening = json_object_get(was, "opening");
    const int64_t recorded =
        opening == NULL ? CIVIL_DAY_MIN : recorded_day(opening, "paid_through");
    const struct fact *paid = budget->facts[CASE_PAID_THROUGH];
    if (counts_claims(p, budget)) {
        return recorded;
    }
    if (paid == NULL) {
        return budget->facts[CASE_SPENT] == NULL ? recorded : CIVIL_DAY_MIN;
    }
    /* One day for all rows (--arg) does not say that a budget has paid beyond its end. */
    const int64_t last = budget->facts[CASE_BUDGET_LAST]->number;
    const int64_t most = recorded > last ? recorded : last;
    return paid->line == 0 && paid->number > most ? most : paid->number;
}

/* NULL if no day is paid. */
static const char *paid_through_text(struct case_plan *p, const struct case_record *b)
{
    const int64_t paid = case_plan_paid_through(p, b);
    return paid == CIVIL_DAY_MIN ? NULL : case_day_text(&p->arena, paid);
}

static void set_opening(struct case_plan *p, const struct case_record *b)
{
    if (case_plan_paid_through(p, b) > b->facts[CASE_BUDGET_LAST]->number) {
        find_note(p->findings, PLAN_AT(p, b), bytes_text(b->key),
                  "this budget is paid beyond its last day, so the one that follows it does not "
                  "pay those days again");
    }
    case_plan_add(p, b, SCHEME_CARE, "set_opening",
                  json_pack("{ss ss ss*}", "id", b->key, "amount", b->facts[CASE_SPENT]->text,
                            "paid_through", paid_through_text(p, b)));
}

static void grant(struct case_plan *p, const struct case_record *b)
{
    json_t *args = period_and_amount(p, b);
    json_set_text(args, "holder", b->client->key);
    for (const struct term *t = TERMS; t < TERMS + TERM_COUNT; t++) {
        const char *text = b->facts[t->column] != NULL ? b->facts[t->column]->text : t->otherwise;
        if (text != NULL) {
            json_object_set_new(args, t->argument, term_value(t, text));
        }
    }
    case_plan_add(p, b, SCHEME_CARE, "grant", args);
    if (b->facts[CASE_PAID_THROUGH] != NULL) {
        set_opening(p, b);
        p->totals.spent += b->facts[CASE_SPENT]->number;
    }
    p->totals.granted += b->facts[CASE_AMOUNT]->number;
    p->totals.new_budgets++;
    /* After a move, the former funder may have paid some of its days. */
    p->affects_claims |= b->client->facts[CASE_CLIENT]->number != 0;
}

static void check_final_terms(struct case_plan *p, const struct case_record *b, const json_t *was)
{
    if (strcmp(json_get_text(was, "holder"), b->client->key) != 0) {
        find_fault(p->findings, PLAN_AT(p, b), bytes_text(b->key),
                   "this budget is another client's, and its holder cannot change; give the new "
                   "budget a number of its own");
    }
    for (const struct term *t = TERMS; t < TERMS + TERM_COUNT; t++) {
        const struct fact *stated = b->facts[t->column];
        json_auto_t *value = stated == NULL ? NULL : term_value(t, stated->text);
        /* --arg is for new budgets. */
        if (value != NULL && stated->line != 0 &&
            !json_equal(value, json_object_get(was, t->argument))) {
            find_fault(
                p->findings, PLAN_AT(p, b), bytes_text(b->key),
                "%s cannot change once a budget is granted; restore it and end this budget, "
                "then add one with a new number. `concordat care recalculate` moves its claims",
                CASE_COLUMN_FACTS[t->column].name);
        }
    }
}

static bool amends(struct case_plan *p, const struct case_record *b, const json_t *was,
                   int64_t granted)
{
    const struct fact *amount = b->facts[CASE_AMOUNT];
    const struct fact *first = b->facts[CASE_BUDGET_FIRST];
    const struct fact *last = b->facts[CASE_BUDGET_LAST];
    const struct days old = {recorded_day(was, "from"), recorded_day(was, "before")};
    const struct days new = {first->number, last->number + 1};
    struct change change = {.what = "budget",
                            .id = b->key,
                            .fields = json_array(),
                            .decided = case_plan_budget_decided(p, was)};
    if (case_plan_compare(change.fields, "amount", case_cents_text(&p->arena, granted, "EUR"),
                          amount->text)) {
        change.days = old;
    }
    case_plan_compare(change.fields, "first day", json_get_text(was, "from"), first->text);
    case_plan_compare(change.fields, "last day", case_day_text(&p->arena, old.before - 1),
                      last->text);
    change.days = days_joined(change.days, days_between(old.first, new.first));
    change.days = days_joined(change.days, days_between(old.before, new.before));
    if (granted == 0 && amount->number > 0) {
        change.doubt = "the budget has ended";
    } else if (new.before > old.before) {
        change.doubt = "the budget's recorded end is earlier";
    }
    if (days_exist(change.decided) && !days_exist(days_shared(new, old))) {
        find_fault(p->findings, PLAN_AT(p, b), bytes_text(b->key),
                   "another period needs a budget with another number");
    }
    return case_plan_change(p, b, change);
}

static bool changes_opening(struct case_plan *p, const struct case_record *b, const json_t *was)
{
    if (b->facts[CASE_SPENT] == NULL) {
        return false;
    }
    if (counts_claims(p, b)) {
        find_note(p->findings, PLAN_AT(p, b), bytes_text(b->key),
                  "this 'Paid through' reaches the ledger's own claims, so it and 'Already spent' "
                  "are not read; for days that were paid elsewhere, send `set_opening`");
        return false;
    }
    const json_t *opening = json_object_get(was, "opening");
    const char *paid = paid_through_text(p, b);
    const struct days opened = case_plan_opened_days(was);
    const int64_t first = recorded_day(was, "from");
    const struct days moved = days_between(opening != NULL ? opened.before : first,
                                           paid != NULL ? case_plan_paid_through(p, b) + 1 : first);
    const struct change change = {.what = "budget",
                                  .id = b->key,
                                  .fields = json_array(),
                                  .days = days_exist(moved) ? moved : opened,
                                  .decided = days_joined(opened, p->claimed_days)};
    case_plan_compare(change.fields, "already spent",
                      case_cents_text(&p->arena, recorded_cents(opening, "amount"), "EUR"),
                      b->facts[CASE_SPENT]->text);
    case_plan_compare(change.fields, "paid through", json_get_text(opening, "paid_through"),
                      paid == NULL ? "" : paid);
    return case_plan_change(p, b, change);
}

static void take_period(struct budget_span *span, const struct case_record *b)
{
    span->first = b->facts[CASE_BUDGET_FIRST]->number;
    span->last = b->facts[CASE_BUDGET_LAST]->number;
    span->is_granted = b->facts[CASE_AMOUNT]->number > 0;
}

/* Brings `span` up to date with the planned events. */
static void plan_recorded(struct case_plan *p, const struct case_record *budget, const json_t *was,
                          struct budget_span *span)
{
    if (json_object_get(was, "granted") == NULL) {
        find_fault(p->findings, PLAN_AT(p, budget), bytes_text(budget->key),
                   "this profile cannot read the budget's amount; use that of its funder");
        return;
    }
    check_final_terms(p, budget, was);
    const int64_t granted = -json_get_int(was, "granted");
    const int64_t opening = recorded_cents(json_object_get(was, "opening"), "amount");
    const bool is_amended = amends(p, budget, was, granted);
    const bool is_opened = changes_opening(p, budget, was);
    const int64_t more_spent = is_opened ? budget->facts[CASE_SPENT]->number - opening : 0;
    /* Whichever leaves more in the budget comes first. */
    if (is_opened && more_spent < 0) {
        set_opening(p, budget);
    }
    if (is_amended) {
        case_plan_add(p, budget, SCHEME_CARE, "amend", period_and_amount(p, budget));
    }
    if (is_opened && more_spent >= 0) {
        set_opening(p, budget);
    }
    p->totals.granted += is_amended ? budget->facts[CASE_AMOUNT]->number : granted;
    p->totals.spent += json_get_int(was, "spent") + more_spent;
    p->affects_claims |= (is_amended || is_opened) && days_exist(p->claimed_days);
    if (is_amended) {
        take_period(span, budget);
    }
    if (is_opened) {
        span->paid_through = case_plan_paid_through(p, budget);
    }
}

static struct budget_span recorded_span(const json_t *row)
{
    const json_t *opening = json_object_get(row, "opening");
    return (struct budget_span){
        .id = json_get_text(row, "id"),
        .law = json_get_text(row, "law"),
        .first = recorded_day(row, "from"),
        .last = recorded_day(row, "before") - 1,
        .paid_through = opening == NULL ? CIVIL_DAY_MIN : recorded_day(opening, "paid_through"),
        .is_granted = json_get_int(row, "granted") != 0};
}

/* Plans the changes of her recorded budgets. Returns all her budgets as the import leaves them. */
static struct budget_spans plan_spans(struct case_plan *p, const struct case_record *client,
                                      json_t *rows)
{
    size_t most = json_object_size(rows);
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next) {
        most++;
    }
    struct budget_spans all = {.items = arena_new(&p->arena, most + 1, sizeof *all.items)};
    json_auto_t *unlisted = json_copy(rows);
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next) {
        const json_t *was = json_object_get(p->recorded->budgets, b->key);
        struct budget_span *span = &all.items[all.count++];
        if (was != NULL) {
            *span = recorded_span(was);
            plan_recorded(p, b, was, span);
            json_object_del(unlisted, b->key);
        } else {
            *span = (struct budget_span){.id = b->key,
                                         .law = b->facts[CASE_LAW]->text,
                                         .paid_through = case_plan_paid_through(p, b)};
            take_period(span, b);
        }
    }
    const char *id;
    const json_t *row;
    json_object_foreach(unlisted, id, row)
    {
        all.items[all.count++] = recorded_span(row);
    }
    return all;
}

static const char *paid_twice_text(struct case_plan *p, struct paid_twice twice)
{
    return arena_printf(&p->arena,
                        "the client's budget %s has paid for days of this one, through %s; so that "
                        "they are not paid again, give this row that 'Paid through', and 'Already "
                        "spent' even if it is 0",
                        twice.by->id, case_day_text(&p->arena, twice.through));
}

/* A budget under another law may be for other care on those days, so a reason allows it. */
static void check_paid_days(struct case_plan *p, const struct case_record *b,
                            struct budget_spans all, const struct budget_span *span)
{
    const struct paid_twice under_its_law = paid_days_find(all, span, span->law);
    const struct paid_twice twice = paid_days_find(all, span, NULL);
    if (under_its_law.by != NULL) {
        find_fault(p->findings, PLAN_AT(p, b), bytes_text(b->key), "%s",
                   paid_twice_text(p, under_its_law));
    } else if (twice.by != NULL) {
        const struct change change = {.what = "budget",
                                      .id = b->key,
                                      .fields = json_array(),
                                      .doubt = paid_twice_text(p, twice)};
        case_plan_compare(change.fields, "first day", "", b->facts[CASE_BUDGET_FIRST]->text);
        (void)case_plan_change(p, b, change);
    }
}

void case_plan_budgets(struct case_plan *p, const struct case_record *client, json_t *rows)
{
    const struct budget_spans all = plan_spans(p, client, rows);
    const struct budget_span *span = all.items; /* those of the file come first, in its order */
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next, span++) {
        const json_t *was = json_object_get(p->recorded->budgets, b->key);
        p->totals.budgets++;
        if (was == NULL || span->first < recorded_day(was, "from")) {
            check_paid_days(p, b, all, span);
        }
        if (was == NULL) {
            grant(p, b);
        }
    }
}
