/* Agreements and their wordings. A wording is a JSON object with the fields of its row, which are
 * also the arguments of its events. */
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
    const json_t *before; /* the wordings before this import */
    struct days decided;
    bool is_new;       /* this import enters the agreement */
    bool needs_reason; /* of the change whose events are being added */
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

/* A funder does not read the claims of another that shares the agreement, so all past days count
 * then. */
struct days case_plan_agreement_decided(const struct case_plan *p, const char *id)
{
    const json_t *recorded = json_object_get(p->recorded->agreements, id);
    const json_t *oldest = json_array_get(json_object_get(recorded, "wordings"), 0);
    const struct days past = {recorded_day(oldest, "since"), p->today};
    return days_joined(claimed_under_agreement(&p->claimed, id),
                       recorded_is_shared(recorded) ? past : days_shared(past, p->opened_days));
}

static int32_t first_day(const struct comparison *c, size_t index)
{
    return recorded_day(json_array_get(c->wordings, index), "since");
}

/* The wording that is in force on the day, or else the oldest. */
static size_t index_on(const struct comparison *c, int64_t day)
{
    size_t index = 0;
    while (index + 1 < json_array_size(c->wordings) && first_day(c, index + 1) <= day) {
        index++;
    }
    return index;
}

static bool has_terms_of(const struct comparison *c, const struct case_record *row, size_t index)
{
    const json_t *was = json_array_get(c->wordings, index);
    json_auto_t *is = wording_of(c->plan, row, was);
    json_auto_t *fields =
        compare_terms(&(struct comparison){.plan = c->plan, .was = was, .is = is});
    return json_array_size(fields) == 0;
}

/* The days that the current row speaks of, up to the next row. */
static struct days days_of_row(const struct comparison *c)
{
    const struct fact *last = c->row->facts[CASE_AGREEMENT_LAST];
    const int64_t end = last != NULL ? last->number : CIVIL_DAY_MAX;
    const struct case_record *next = c->row->next;
    return (struct days){c->row->facts[CASE_AGREEMENT_FIRST]->number,
                         next != NULL ? next->facts[CASE_AGREEMENT_FIRST]->number : end + 1};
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

/* Whether the row, whose first day is not recorded, corrects that wording. The wording must begin
 * within the file's days, and have no row. Within another row's days, that row must still have the
 * terms from before the wording; otherwise it was typed over, and stands for the wording. */
static bool is_replaced_by_row(const struct comparison *c, size_t index)
{
    if (index >= json_array_size(c->wordings) || file_has_wording(c, first_day(c, index))) {
        return false;
    }
    const struct case_record *row = row_on(c, first_day(c, index));
    return row == c->row || (row != NULL && index > 0 && has_terms_of(c, row, index - 1) &&
                             !has_terms_of(c, row, index));
}

/* Whether the compared wording has a document of its own, or the row is what an earlier correction
 * has replaced. */
static bool is_newer_than_row(const struct comparison *c)
{
    bool is_newer = c->index > 0 &&
                    !json_equal(json_object_get(c->was, "no"),
                                json_object_get(json_array_get(c->wordings, c->index - 1), "no"));
    JSON_EACH (one, json_object_get(c->recorded, "corrections")) {
        is_newer |= recorded_day(one, "since") == c->row->facts[CASE_AGREEMENT_FIRST]->number;
    }
    return is_newer;
}

static bool restores_rate(const struct comparison *c)
{
    const json_t *rate = json_object_get(c->is, "rate");
    JSON_EACH (one, json_object_get(c->recorded, "corrections")) {
        if (json_equal(json_object_get(one, "since"), json_object_get(c->was, "since")) &&
            json_equal(json_object_get(one, "before"), rate)) {
            return !json_equal(json_object_get(c->was, "rate"), rate);
        }
    }
    return false;
}

static const char *doubt_about_end(const struct comparison *c)
{
    const int32_t end_was = recorded_day(c->was, "until");
    const int32_t end = recorded_day(c->is, "until");
    if (end > end_was && (end == CIVIL_DAY_MAX || end_was < c->plan->today)) {
        return "the agreement was ended";
    }
    return end < end_was && recorded_is_shared(c->recorded)
               ? "this would end it for the other funder too"
               : NULL;
}

static struct days days_of_moved_end(const struct comparison *c)
{
    const struct days moved =
        days_between(recorded_day(c->was, "until") + 1, recorded_day(c->is, "until") + 1);
    return c->row->next == NULL ? moved : days_shared(moved, days_of_row(c));
}

static struct change change_of_terms(const struct comparison *c)
{
    return (struct change){.what = "agreement",
                           .id = c->agreement->key,
                           .fields = compare_terms(c),
                           .decided = c->decided};
}

static bool report_change(struct comparison *c, struct change change)
{
    c->needs_reason = change_needs_reason(&change);
    return case_plan_change(c->plan, c->row, change);
}

/* The client reads the reason, so it goes only with the changes that need it. */
static void amend(struct comparison *c, const char *instead_of)
{
    json_t *corrections = json_object_get(c->recorded, "corrections");
    const json_t *version = json_object_get(c->was, "no");
    const json_int_t no =
        json_get_int(json_array_get(corrections, json_array_size(corrections) - 1), "no") + 1;
    const char *reason = c->needs_reason ? c->plan->reason : NULL;
    json_t *args =
        json_pack("{ss sI sO ss si ss ss*}", "id", c->agreement->key, "no", no, "document_no",
                  version, "reason", reason != NULL ? reason : "Imported with the caseload",
                  "minutes", 0, "until", "9999-12-31", "instead_of", instead_of);
    json_object_update(args, c->is);
    case_plan_add(c->plan, c->row, SCHEME_DOCUMENTS, "amend_agreement", args);
    json_array_append_new(corrections, json_pack("{sI}", "no", no));
    inherit(c->is, c->was, "no");
}

/* The row has the terms of the compared wording. */
static void correct_end(struct comparison *c)
{
    struct change change = change_of_terms(c);
    json_object_set(c->is, "since", json_object_get(c->was, "since"));
    case_plan_compare(change.fields, "last day", effective_end(c, c->was), effective_end(c, c->is));
    change.days = days_of_moved_end(c);
    change.doubt = doubt_about_end(c);
    if (!report_change(c, change)) {
        return;
    }
    if (c->index + 1 == json_array_size(c->wordings) &&
        recorded_day(c->is, "until") < recorded_day(c->was, "until")) {
        case_plan_add(
            c->plan, c->row, SCHEME_DOCUMENTS, "close_agreement",
            json_pack("{ss ss}", "id", c->agreement->key, "until", json_get_text(c->is, "until")));
        inherit(c->is, c->was, "no");
    } else {
        amend(c, NULL);
    }
    json_array_set(c->wordings, c->index, c->is);
}

/* The same terms from another day correct the first day, unless they renew an agreement that has
 * ended. */
static bool repeats_wording(const struct comparison *c)
{
    return has_terms_of(c, c->row, c->index) &&
           recorded_day(c->is, "since") <= recorded_day(c->was, "until") &&
           !file_has_wording(c, recorded_day(c->was, "since"));
}

/* A row that neither repeats nor replaces a wording is a further one. */
static void add_or_move_wording(struct comparison *c)
{
    const int32_t since_was = recorded_day(c->was, "since");
    const int32_t since = recorded_day(c->is, "since");
    const bool repeats = repeats_wording(c);
    const bool replaces = is_replaced_by_row(c, c->index);
    const bool moves = repeats || replaces;
    /* Each funder's file has its own first day. */
    if (repeats && recorded_is_shared(c->recorded) && (c->index == 0 || !replaces)) {
        return;
    }
    struct change change = change_of_terms(c);
    const bool ends_otherwise = case_plan_compare(
        change.fields, "last day", json_get_text(c->was, "until"), json_get_text(c->is, "until"));
    case_plan_compare(change.fields, moves ? "first day" : "new wording from",
                      moves ? json_get_text(c->was, "since") : "", json_get_text(c->is, "since"));
    change.days = days_joined(repeats ? days_of_moved_end(c) : days_of_row(c),
                              moves ? days_between(since_was, since) : (struct days){0});
    if (replaces && is_newer_than_row(c)) {
        change.doubt = UNLISTED;
    } else if (ends_otherwise && !c->is_new && !file_has_wording(c, since_was) &&
               since <= recorded_day(c->was, "until")) {
        change.doubt = doubt_about_end(c);
    }
    (void)report_change(c, change);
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

/* Gives the row a wording that begins on its first day. */
static void plan_first_day(struct comparison *c)
{
    const int64_t since = days_of_row(c).first;
    const size_t index = index_on(c, since);
    if (first_day(c, index) == since) {
        return;
    }
    compare_with(c, index);
    if (!repeats_wording(c) && !is_replaced_by_row(c, index) && is_replaced_by_row(c, index + 1)) {
        compare_with(c, index + 1);
    }
    add_or_move_wording(c);
}

static bool is_first_day_new(const struct comparison *c)
{
    JSON_EACH (one, c->before) {
        if (recorded_day(one, "since") == days_of_row(c).first) {
            return false;
        }
    }
    return true;
}

/* The day from which the row's terms replace those of the compared wording. Returns false if the
 * user must say it. That is so if an earlier month still waits for its hours, or if this month's
 * days would go to another caregiver. */
static bool find_first_day(const struct comparison *c, int64_t *ret)
{
    const struct case_plan *p = c->plan;
    const struct days recorded = {first_day(c, 0), CIVIL_DAY_MAX + 1};
    const struct days row = days_shared(days_of_row(c), recorded);
    const int64_t since = first_day(c, c->index);
    if (is_first_day_new(c)) {
        *ret = row.first;
    } else if (p->has_terms_from) {
        *ret = p->terms_from > row.first ? p->terms_from : row.first;
    } else if (!days_exist(days_shared(c->decided, (struct days){since, row.before}))) {
        *ret = since;
    } else {
        const bool keeps_caregiver =
            json_equal(json_object_get(c->was, "caregiver"), json_object_get(c->is, "caregiver"));
        *ret = c->decided.before;
        if (*ret < (keeps_caregiver ? civil_day_month(p->today) : p->today)) {
            return false;
        }
    }
    return *ret < row.before && *ret <= recorded_day(c->is, "until");
}

/* Gives the row's terms to the days from that one on, up to the compared wording. The contract
 * cannot remove the newest wording, so that takes them too. */
static void replace_terms(struct comparison *c, int64_t day)
{
    const char *from = case_day_text(&c->plan->arena, day);
    size_t index = c->index;
    for (; index > 0 && first_day(c, index) > day; index--) {
        const char *since = case_day_text(&c->plan->arena, first_day(c, index));
        const bool is_newest = index + 1 == json_array_size(c->wordings);
        compare_with(c, index);
        json_set_text(c->is, "since", is_newest ? since : from);
        amend(c, is_newest ? NULL : since);
        if (is_newest) {
            json_array_set(c->wordings, index, c->is);
        } else {
            json_array_remove(c->wordings, index);
        }
    }
    compare_with(c, index);
    json_set_text(c->is, "since", from);
    amend(c, NULL);
    if (first_day(c, index) == day) {
        json_array_set(c->wordings, index, c->is);
    } else {
        json_array_insert(c->wordings, index + 1, c->is);
    }
}

static void change_terms(struct comparison *c)
{
    const struct days row = days_of_row(c);
    int64_t day = 0;
    if (!find_first_day(c, &day)) {
        find_fault(c->plan->findings, PLAN_AT(c->plan, c->row), bytes_text(c->agreement->key),
                   "these terms differ from those that are recorded from %s. If they are right, "
                   "from which of this row's days do they apply? Write that day as the agreement's "
                   "first day, or give --from YYYY-MM-DD",
                   json_get_text(c->was, "since"));
        findings_suggest(c->plan->findings, "from", NULL);
        return;
    }
    struct change change = change_of_terms(c);
    change.days = (struct days){day, row.before};
    if (case_plan_compare(change.fields, "last day", effective_end(c, c->was),
                          effective_end(c, c->is))) {
        change.days = days_joined(change.days, days_of_moved_end(c));
        change.doubt = doubt_about_end(c);
    }
    case_plan_compare(change.fields, "new wording from", "", case_day_text(&c->plan->arena, day));
    if (restores_rate(c)) {
        change.doubt = "this is the rate from before a correction";
    }
    for (size_t i = index_on(c, row.first); i < c->index; i++) {
        change.doubt = has_terms_of(c, c->row, i) ? UNLISTED : change.doubt;
    }
    (void)report_change(c, change);
    replace_terms(c, day);
}

/* Whether the row was typed over for the newest wording, and now ends before that begins. A
 * renewal after a gap is no such wording. */
static bool ends_before_its_terms(const struct comparison *c, size_t latest)
{
    const size_t newest = json_array_size(c->wordings) - 1;
    const int32_t end = recorded_day(json_array_get(c->wordings, latest), "until");
    const bool has_gap = end + 1 < first_day(c, latest + 1) &&
                         end != recorded_day(json_array_get(c->wordings, newest), "until");
    return c->row->next == NULL && !has_gap && !is_first_day_new(c) &&
           !has_terms_of(c, c->row, latest) && has_terms_of(c, c->row, newest);
}

/* A row states the latest terms of its days. Earlier wordings within them are history, as after a
 * rate was typed over. */
static void plan_terms(struct comparison *c)
{
    const size_t latest = index_on(c, days_of_row(c).before - 1);
    compare_with(c, ends_before_its_terms(c, latest) ? json_array_size(c->wordings) - 1 : latest);
    if (has_terms_of(c, c->row, c->index)) {
        correct_end(c);
    } else {
        change_terms(c);
    }
}

static void plan_wordings(struct comparison *c)
{
    json_auto_t *before = json_copy(c->wordings);
    c->before = before;
    for (c->row = c->agreement->wordings; c->row != NULL; c->row = c->row->next) {
        plan_first_day(c);
    }
    for (c->row = c->agreement->wordings; c->row != NULL; c->row = c->row->next) {
        plan_terms(c);
    }
    c->before = NULL;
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
    } else {
        c.decided = case_plan_agreement_decided(p, agreement->key);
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
