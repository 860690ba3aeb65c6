/* A client's passage to another funder, with her running agreements. */
#include "apps/care/caseload/plan.h"

#include "input/json_access.h"

static void share(struct case_plan *p, const struct case_record *agreement, const char *funder)
{
    const json_t *approvals =
        json_object_get(json_object_get(p->recorded->agreements, agreement->key), "approvals");
    for (size_t i = 0; i < json_array_size(approvals); i++) {
        if (strcmp(json_get_text(json_array_get(approvals, i), "funder"), funder) == 0) {
            return;
        }
    }
    const struct change change = {
        .what = "agreement", .id = agreement->key, .fields = json_array()};
    case_plan_compare(change.fields, "shared with", "", funder);
    if (case_plan_change(p, agreement, change)) {
        case_plan_add(
            p, agreement, SCHEME_DOCUMENTS, "share_agreement",
            json_pack("{ss ss sb}", "id", agreement->key, "funder", funder, "shared", true));
    }
}

static void refer(struct case_plan *p, const struct case_record *client, const char *funder)
{
    if (json_object_get(json_object_get(p->recorded->referred, client->key), funder) != NULL) {
        return;
    }
    const struct change change = {.what = "client", .id = client->key, .fields = json_array()};
    case_plan_compare(change.fields, "referred to", "", funder);
    if (case_plan_change(p, client, change)) {
        case_plan_add(
            p, client, SCHEME_CARE, "refer",
            json_pack("{ss ss sb}", "holder", client->key, "to_funder", funder, "referred", true));
    }
}

/* The last day that was paid before her budgets came here, if that is after last_day; else NULL. */
static const char *paid_beyond(struct case_plan *p, const struct case_record *client,
                               int64_t last_day)
{
    int64_t latest = last_day;
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next) {
        const int64_t paid = case_plan_paid_through(p, b);
        if (paid > latest) {
            latest = paid;
        }
    }
    return latest > last_day ? case_day_text(&p->arena, latest) : NULL;
}

void case_plan_move(struct case_plan *p, const struct case_record *client)
{
    const char *funder = client->facts[CASE_MOVES_TO]->text;
    const struct fact *last_day = client->budgets->facts[CASE_BUDGET_LAST];
    for (const struct case_record *b = client->budgets; b != NULL; b = b->next) {
        if (b->facts[CASE_BUDGET_LAST]->number > last_day->number) {
            last_day = b->facts[CASE_BUDGET_LAST];
        }
    }
    refer(p, client, funder);
    json_t *shared = json_array();
    for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
        const json_t *wordings =
            json_object_get(json_object_get(p->recorded->agreements, a->key), "wordings");
        const json_t *newest = json_array_get(wordings, json_array_size(wordings) - 1);
        if (recorded_day(newest, "until") <= last_day->number) {
            find_note(p->findings, PLAN_AT(p, a), bytes_text(a->key),
                      "this agreement ends before the move, so the new funder does not get it");
            continue;
        }
        share(p, a, funder);
        json_array_append_new(shared, json_pack("{ss ss}", "id", a->key, "caregiver",
                                                json_get_text(newest, "caregiver")));
    }
    json_array_append_new(p->moves, json_pack("{ss ss ss ss* so}", "client", client->key, "funder",
                                              funder, "last_day", last_day->text, "paid_through",
                                              paid_beyond(p, client, last_day->number),
                                              "agreements", shared));
}
