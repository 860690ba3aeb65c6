/* Agreements, their wordings, and their passage to another funder. A wording is a JSON object with
 * the fields of its row, which are also the arguments of its events. */
#include "apps/care/caseload/plan.h"

#include "input/json_access.h"

static const char UNLISTED[] = "the ledger has a wording that the file lacks";

static const char *const TERMS[][2] = {
    {"caregiver", "caregiver"},
    {"kind", "kind"},
    {"rate", "rate"},
    {"functions", "care"},
    {"minutes", "minutes per month"},
    {"top_up", "top-up"},
    {"person", "one person"},
};
enum { TERM_COUNT = sizeof TERMS / sizeof *TERMS };

/* One wording of the file, beside the agreement's recorded ones. */
struct comparison {
    struct case_plan *plan;
    const struct case_record *agreement, *row;
    json_t *recorded, *wordings;
    size_t index;      /* of `was` among the wordings */
    const json_t *was; /* in force on the row's first day, or else the oldest */
    json_t *is;
    bool is_new; /* this import enters the agreement */
};

static json_t *split_kinds(const char *text)
{
    json_t *kinds = json_array();
    for (; *text != '\0'; text += *text == ',') {
        json_array_append_new(kinds, json_stringn(text, strcspn(text, ",")));
        text += strcspn(text, ",");
    }
    return kinds;
}

/* The order, and the case that an officer has typed, are no change. */
static bool has_same_kinds(const json_t *a, const json_t *b)
{
    size_t found = 0;
    for (size_t i = 0; i < json_array_size(a); i++) {
        for (size_t k = 0; k < json_array_size(b); k++) {
            found += strcasecmp(json_string_value(json_array_get(a, i)),
                                json_string_value(json_array_get(b, k))) == 0;
        }
    }
    return found == json_array_size(a) && found == json_array_size(b);
}

static void inherit(json_t *wording, const json_t *was, const char *field)
{
    if (json_object_get(was, field) != NULL) {
        json_object_set(wording, field, json_object_get(was, field));
    }
}

/* What the file has no column for stays as it was. `was` may be NULL. */
static json_t *wording_of(const struct case_plan *p, const struct case_record *row,
                          const json_t *was)
{
    const struct fact *const *facts = row->facts;
    json_t *w = json_pack("{ss ss ss so ss sb}", "caregiver", facts[CASE_CAREGIVER]->text, "kind",
                          facts[CASE_KIND]->text, "rate", facts[CASE_RATE]->text, "functions",
                          split_kinds(facts[CASE_CARE]->text), "since",
                          facts[CASE_AGREEMENT_FIRST]->text, "top_up",
                          facts[CASE_TOP_UP] != NULL ? facts[CASE_TOP_UP]->number != 0
                                                     : json_get_bool(was, "top_up"));
    if (has_same_kinds(json_object_get(w, "functions"), json_object_get(was, "functions"))) {
        inherit(w, was, "functions");
    }
    inherit(w, was, "person");
    if (facts[CASE_ONE_PERSON] != NULL) {
        json_object_set_new(w, "person", json_boolean(facts[CASE_ONE_PERSON]->number != 0));
    }
    if (facts[CASE_MINUTES] != NULL) {
        json_set_int(w, "minutes", facts[CASE_MINUTES]->number);
    } else if (!p->file->has[CASE_MINUTES]) {
        inherit(w, was, "minutes");
    }
    if (facts[CASE_AGREEMENT_LAST] != NULL) {
        json_set_text(w, "until", facts[CASE_AGREEMENT_LAST]->text);
    } else if (!p->file->has[CASE_AGREEMENT_LAST] &&
               recorded_day(was, "until") >= facts[CASE_AGREEMENT_FIRST]->number) {
        inherit(w, was, "until");
    }
    return w;
}

static const char *term_text(struct arena *a, const json_t *wording, const char *field)
{
    const json_t *value = json_object_get(wording, field);
    const char *text = json_get_text(wording, field);
    for (size_t i = 0; i < json_array_size(value); i++) {
        text = arena_printf(a, "%s%s%s", text, i == 0 ? "" : ", ",
                            json_string_value(json_array_get(value, i)));
    }
    if (json_is_integer(value)) {
        return arena_printf(a, "%lld", (long long)json_integer_value(value));
    }
    return json_is_true(value) ? "yes" : text;
}

static json_t *compare_terms(const struct comparison *c)
{
    struct arena *a = &c->plan->arena;
    json_t *fields = json_array();
    for (size_t i = 0; i < TERM_COUNT; i++) {
        case_plan_compare(fields, TERMS[i][1], term_text(a, c->was, TERMS[i][0]),
                          term_text(a, c->is, TERMS[i][0]));
    }
    return fields;
}

/* A last day has no effect if the next wording begins by then. */
static const char *effective_end(const struct comparison *c, const json_t *wording)
{
    int64_t next = recorded_day(json_array_get(c->wordings, c->index + 1), "since");
    if (c->row->next != NULL && c->row->next->facts[CASE_AGREEMENT_FIRST]->number < next) {
        next = c->row->next->facts[CASE_AGREEMENT_FIRST]->number;
    }
    return recorded_day(wording, "until") + 1 >= next ? "" : json_get_text(wording, "until");
}

static bool is_shared(const struct comparison *c)
{
    return json_array_size(json_object_get(c->recorded, "approvals")) > 1;
}

static bool file_has_wording(const struct comparison *c, int32_t since)
{
    const struct case_record *w = c->agreement->wordings;
    while (w != NULL && w->facts[CASE_AGREEMENT_FIRST]->number != since) {
        w = w->next;
    }
    return w != NULL;
}

/* The row of the file that speaks of the day, or NULL. Between two rows, that is the earlier. */
static const struct case_record *row_on(const struct comparison *c, int32_t day)
{
    const struct case_record *row = c->agreement->wordings;
    while (row->next != NULL && row->next->facts[CASE_AGREEMENT_FIRST]->number <= day) {
        row = row->next;
    }
    const struct fact *last = row->facts[CASE_AGREEMENT_LAST];
    const bool is_after = row->next == NULL && last != NULL && last->number < day;
    return is_after || day < row->facts[CASE_AGREEMENT_FIRST]->number ? NULL : row;
}

/* Whether a recorded wording begins within the file's days, on one on which no row does. */
static bool is_unlisted(const struct comparison *c, size_t index)
{
    const int32_t since = recorded_day(json_array_get(c->wordings, index), "since");
    return index < json_array_size(c->wordings) && row_on(c, since) != NULL &&
           !file_has_wording(c, since);
}

/* Whether the row, whose first day is not recorded, corrects that wording. It does not if the
 * wording has a document of its own, or if the row is what an earlier correction has replaced. */
static bool is_replaced_by_row(const struct comparison *c, size_t index)
{
    if (!is_unlisted(c, index)) {
        return false;
    }
    const json_t *corrections = json_object_get(c->recorded, "corrections");
    bool is_doubtful =
        index > 0 && !json_equal(json_object_get(json_array_get(c->wordings, index), "no"),
                                 json_object_get(json_array_get(c->wordings, index - 1), "no"));
    for (size_t i = 0; i < json_array_size(corrections); i++) {
        is_doubtful |= recorded_day(json_array_get(corrections, i), "since") ==
                       c->row->facts[CASE_AGREEMENT_FIRST]->number;
    }
    return !is_doubtful || c->plan->overwrite;
}

static const char *doubt_about(const struct comparison *c, bool ends_otherwise)
{
    const json_t *corrections = json_object_get(c->recorded, "corrections");
    const int32_t end_was = recorded_day(c->was, "until");
    const int32_t end = recorded_day(c->is, "until");
    const bool has_other_rate =
        !json_equal(json_object_get(c->was, "rate"), json_object_get(c->is, "rate"));
    for (size_t i = 0; i < json_array_size(corrections) && has_other_rate; i++) {
        const json_t *one = json_array_get(corrections, i);
        if (json_equal(json_object_get(one, "since"), json_object_get(c->is, "since")) &&
            json_equal(json_object_get(one, "before"), json_object_get(c->is, "rate"))) {
            return "this is the rate from before a correction";
        }
    }
    if (!ends_otherwise || recorded_day(c->is, "since") > end_was) {
        return NULL;
    }
    if (end > end_was && (end == CIVIL_DAY_MAX || end_was < c->plan->today)) {
        return "the agreement was ended";
    }
    return end < end_was && is_shared(c) ? "this would end it for the other funder too" : NULL;
}

static void amend(struct comparison *c, const char *instead_of)
{
    json_t *corrections = json_object_get(c->recorded, "corrections");
    const json_t *version = json_object_get(c->was, "no");
    const json_int_t no =
        json_get_int(json_array_get(corrections, json_array_size(corrections) - 1), "no") + 1;
    json_t *args = json_pack(
        "{ss sI sO ss si ss ss*}", "id", c->agreement->key, "no", no, "document_no", version,
        "reason", c->plan->reason != NULL ? c->plan->reason : "Imported with the caseload",
        "minutes", 0, "until", "9999-12-31", "instead_of", instead_of);
    json_object_update(args, c->is);
    case_plan_add(c->plan, c->row, SCHEME_DOCUMENTS, "amend_agreement", args);
    json_array_append_new(corrections, json_pack("{sI}", "no", no));
    inherit(c->is, c->was, "no");
    c->plan->affects_claims |= !c->is_new;
}

static void correct_wording(struct comparison *c)
{
    struct change change = {"agreement", c->agreement->key, compare_terms(c), NULL, false};
    const bool has_same_terms = json_array_size(change.fields) == 0;
    const bool ends_otherwise = case_plan_compare(
        change.fields, "last day", effective_end(c, c->was), effective_end(c, c->is));
    change.doubt = doubt_about(c, ends_otherwise);
    if (!case_plan_change(c->plan, c->row, change)) {
        return;
    }
    if (has_same_terms && c->index + 1 == json_array_size(c->wordings) &&
        recorded_day(c->is, "until") < recorded_day(c->was, "until")) {
        case_plan_add(
            c->plan, c->row, SCHEME_DOCUMENTS, "close_agreement",
            json_pack("{ss ss}", "id", c->agreement->key, "until", json_get_text(c->is, "until")));
        inherit(c->is, c->was, "no");
        c->plan->affects_claims = true;
    } else {
        amend(c, NULL);
    }
    json_array_set(c->wordings, c->index, c->is);
}

/* The same terms from another day correct the first day, unless they renew an agreement that has
 * ended. */
static bool repeats_wording(const struct comparison *c)
{
    json_auto_t *fields = compare_terms(c);
    const bool has_same_terms = json_array_size(fields) == 0;
    return has_same_terms && recorded_day(c->is, "since") <= recorded_day(c->was, "until") &&
           !file_has_wording(c, recorded_day(c->was, "since"));
}

/* A row that neither repeats nor replaces a wording is a further one. */
static void add_or_move_wording(struct comparison *c)
{
    const int32_t since_was = recorded_day(c->was, "since");
    const int32_t since = recorded_day(c->is, "since");
    struct change change = {"agreement", c->agreement->key, compare_terms(c), NULL, c->is_new};
    const bool repeats = repeats_wording(c);
    const bool replaces = is_replaced_by_row(c, c->index);
    const bool moves = repeats || replaces;
    /* Each funder's file has its own first day. */
    if (repeats && is_shared(c) && (c->index == 0 || !replaces)) {
        json_object_set(c->is, "since", json_object_get(c->was, "since"));
        json_decref(change.fields);
        correct_wording(c);
        return;
    }
    const bool ends_otherwise = case_plan_compare(
        change.fields, "last day", json_get_text(c->was, "until"), json_get_text(c->is, "until"));
    case_plan_compare(change.fields, moves ? "first day" : "new wording from",
                      moves ? json_get_text(c->was, "since") : "", json_get_text(c->is, "since"));
    change.doubt =
        c->is_new || file_has_wording(c, since_was) ? NULL : doubt_about(c, ends_otherwise);
    if (!case_plan_change(c->plan, c->row, change)) {
        return;
    }
    amend(c, moves ? json_get_text(c->was, "since") : NULL);
    if (moves) {
        json_array_set(c->wordings, c->index, c->is);
    } else {
        json_array_insert(c->wordings, c->index + (since > since_was), c->is);
    }
}

static void compare_with(struct comparison *c, size_t index)
{
    json_decref(c->is);
    c->index = index;
    c->was = json_array_get(c->wordings, index);
    c->is = wording_of(c->plan, c->row, c->was);
}

static void plan_wording(struct comparison *c)
{
    const int64_t since = c->row->facts[CASE_AGREEMENT_FIRST]->number;
    size_t index = 0;
    while (recorded_day(json_array_get(c->wordings, index + 1), "since") <= since) {
        index++;
    }
    compare_with(c, index);
    if (recorded_day(c->was, "since") == since) {
        correct_wording(c);
        return;
    }
    if (!repeats_wording(c) && !is_replaced_by_row(c, index) && is_replaced_by_row(c, index + 1)) {
        compare_with(c, index + 1);
    }
    add_or_move_wording(c);
}

/* Returns false if the wording goes on contradicting the file. The contract cannot remove the
 * newest one, so that takes the row's terms. */
static bool overrule_wording(struct comparison *c, size_t index)
{
    const int32_t since = recorded_day(json_array_get(c->wordings, index), "since");
    const char *day = case_day_text(&c->plan->arena, since);
    c->row = row_on(c, since);
    compare_with(c, index);
    struct change change = {"agreement", c->agreement->key, compare_terms(c), UNLISTED, false};
    case_plan_compare(change.fields, "last day", effective_end(c, c->was), effective_end(c, c->is));
    const bool differs = json_array_size(change.fields) > 0;
    case_plan_compare(change.fields, "wording from", differs ? day : "", "");
    if (!case_plan_change(c->plan, c->row, change)) {
        return !differs;
    }
    if (index + 1 == json_array_size(c->wordings)) {
        json_set_text(c->is, "since", day);
        amend(c, NULL);
        json_array_set(c->wordings, index, c->is);
    } else {
        amend(c, day);
        json_array_remove(c->wordings, index);
    }
    return true;
}

/* A part of the changes could leave days at a rate that neither the file nor the ledger had. */
static void plan_wordings(struct comparison *c)
{
    const struct plan_mark mark = case_plan_mark(c->plan);
    json_auto_t *before = json_copy(c->wordings);
    bool agrees = true;
    for (c->row = c->agreement->wordings; c->row != NULL; c->row = c->row->next) {
        plan_wording(c);
    }
    for (size_t i = json_array_size(c->wordings); i > 0; i--) {
        agrees &= !is_unlisted(c, i - 1) || overrule_wording(c, i - 1);
    }
    if (!agrees) {
        case_plan_hold_back(c->plan, mark, UNLISTED);
        json_array_clear(c->wordings);
        json_array_extend(c->wordings, before);
    }
    json_decref(c->is);
}

static json_t *enter(struct case_plan *p, const struct case_record *agreement)
{
    json_t *args = wording_of(p, agreement->wordings, NULL);
    json_object_update_new(args, json_pack("{ss si ss ss}", "id", agreement->key, "no", 1, "holder",
                                           agreement->client->key, "seal",
                                           case_plan_commit(p, agreement, agreement->key)));
    case_plan_add(p, agreement->wordings, SCHEME_DOCUMENTS, "enter_agreement", args);
    p->totals.new_agreements++;
    json_t *recorded = json_pack("{s[O] s[] s[]}", "wordings", args, "corrections", "approvals");
    json_object_set_new(p->recorded->agreements, agreement->key, recorded);
    return recorded;
}

void case_plan_agreement(struct case_plan *p, const struct case_record *agreement)
{
    struct comparison c = {.plan = p, .agreement = agreement};
    c.recorded = json_object_get(p->recorded->agreements, agreement->key);
    c.is_new = json_array_size(json_object_get(c.recorded, "wordings")) == 0;
    if (c.is_new && agreement->wordings->facts[CASE_AGREEMENT]->number != 0) {
        find_note(p->findings, PLAN_AT(p, agreement), bytes_text(agreement->key),
                  "you manage no agreement with this id, so it is entered as a new one, as is "
                  "right for a case from another scheme; if it "
                  "exists in this one, its funder must first share it (after an upgrade, that is "
                  "the office)");
        json_array_append_new(p->unmanaged, json_string(agreement->key));
    }
    if (c.is_new) {
        c.recorded = enter(p, agreement);
    }
    c.wordings = json_object_get(c.recorded, "wordings");
    if (strcmp(json_get_text(json_array_get(c.wordings, 0), "holder"), agreement->client->key) !=
        0) {
        find_fault(p->findings, PLAN_AT(p, agreement), bytes_text(agreement->key),
                   "this agreement is another client's, and its holder cannot change; end it, and "
                   "give the new agreement a number of its own");
        return;
    }
    plan_wordings(&c);
    const json_t *newest = json_array_get(c.wordings, json_array_size(c.wordings) - 1);
    const int32_t since = recorded_day(newest, "since");
    if (since > agreement->wordings->facts[CASE_AGREEMENT_FIRST]->number &&
        row_on(&c, since) == NULL) {
        find_note(p->findings, PLAN_AT(p, agreement), bytes_text(agreement->key),
                  "the ledger has a later wording of this agreement, which stays");
    }
}

/* ---- moves ---- */

static void share(struct case_plan *p, const struct case_record *agreement, const char *funder)
{
    const json_t *approvals =
        json_object_get(json_object_get(p->recorded->agreements, agreement->key), "approvals");
    for (size_t i = 0; i < json_array_size(approvals); i++) {
        if (strcmp(json_get_text(json_array_get(approvals, i), "funder"), funder) == 0) {
            return;
        }
    }
    struct change change = {"agreement", agreement->key, json_array(), NULL, false};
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
    struct change change = {"client", client->key, json_array(), NULL, false};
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
