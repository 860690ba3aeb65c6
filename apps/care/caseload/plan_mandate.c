/* Representatives, as attestations of the funder. */
#include "apps/care/caseload/plan.h"

#include "base/hex.h"
#include "crypto/random.h"
#include "input/json_access.h"

enum { ID_BYTES = 12, RENEWAL_DAYS = 365 };

static int32_t longest_until(const struct case_plan *p, int32_t since)
{
    int32_t until = 0;
    return civil_day_add_months(since, 12 * p->longest_years, CIVIL_MISSING_DOWN, &until) == NUM_OK
               ? until
               : CIVIL_DAY_MAX;
}

/* The day after which it no longer counts. */
static int32_t end_of(const json_t *attestation)
{
    const int32_t until = recorded_day(attestation, "until");
    const int32_t revoked = recorded_day(attestation, "effective");
    return revoked <= until ? revoked - 1 : until;
}

/* One that was ended before its first day must not hide the one before it. */
static int32_t rank_of(const json_t *attestation)
{
    const bool is_void = end_of(attestation) < recorded_day(attestation, "from") &&
                         strcmp(json_get_text(attestation, "reason"), "end") == 0;
    return is_void ? CIVIL_DAY_MIN : end_of(attestation);
}

/* Whether it is of this representative and relation, and counts today or later. */
static bool is_running(const struct case_plan *p, const struct case_record *m, const json_t *one)
{
    return strcmp(json_get_text(one, "agent"), m->key) == 0 &&
           strcmp(json_get_text(one, "type"), m->facts[CASE_RELATION]->text) == 0 &&
           strcmp(json_get_text(one, "state"), "active") == 0 && end_of(one) >= p->today;
}

static bool shares_a_day(const struct case_record *m, const json_t *one)
{
    const struct fact *first = m->facts[CASE_MANDATE_FIRST];
    const struct fact *last = m->facts[CASE_MANDATE_LAST];
    return (first == NULL || first->number <= end_of(one)) &&
           (last == NULL || recorded_day(one, "from") <= last->number);
}

static bool is_in_file(const struct case_plan *p, const struct case_record *client,
                       const json_t *one)
{
    for (const struct case_record *m = client->mandates; m != NULL; m = m->next) {
        if (is_running(p, m, one) && shares_a_day(m, one)) {
            return true;
        }
    }
    return false;
}

/* Whether it runs for another of her periods than the row's, and is therefore left as it is. A row
 * whose last day precedes a mandate that has begun corrects it, unless another row has its days. */
static bool is_other_period(const struct case_plan *p, const struct case_record *m,
                            const json_t *one)
{
    const struct fact *first = m->facts[CASE_MANDATE_FIRST];
    if (first == NULL || !is_running(p, m, one) || shares_a_day(m, one)) {
        return false;
    }
    return end_of(one) < first->number || recorded_day(one, "from") > p->today ||
           is_in_file(p, m->client, one);
}

static void name_other_periods(struct case_plan *p, const struct case_record *m)
{
    JSON_EACH (one, json_object_get(p->recorded->mandates, m->client->key)) {
        if (is_other_period(p, m, one) && !is_in_file(p, m->client, one)) {
            find_warning(p->findings, PLAN_AT(p, m), bytes_text(m->key),
                         "her mandate from %s to %s stays; if that is wrong, send `revoke` for %s",
                         json_get_text(one, "from"), case_day_text(&p->arena, end_of(one)),
                         json_get_text(one, "id"));
        }
    }
}

/* Whether the row has days of two mandates, and also days between them that have none. */
static bool spans_a_gap(const struct case_plan *p, const struct case_record *m)
{
    int32_t first = CIVIL_DAY_MAX;
    int32_t last = CIVIL_DAY_MIN;
    int64_t days = 0;
    JSON_EACH (one, json_object_get(p->recorded->mandates, m->client->key)) {
        const int32_t from = recorded_day(one, "from");
        if (is_running(p, m, one) && shares_a_day(m, one) && from <= end_of(one)) {
            first = from < first ? from : first;
            last = end_of(one) > last ? end_of(one) : last;
            days += end_of(one) - from + 1;
        }
    }
    return m->facts[CASE_MANDATE_FIRST] != NULL && days > 0 && days < (int64_t)last - first + 1;
}

/* The one of this representative, relation and period that ends last, or NULL. */
static const json_t *find_attestation(const struct case_plan *p, const struct case_record *m,
                                      bool *ret_has_other)
{
    const json_t *all = json_object_get(p->recorded->mandates, m->client->key);
    const json_t *found = NULL;
    *ret_has_other = false;
    JSON_EACH (one, all) {
        if (strcmp(json_get_text(one, "agent"), m->key) != 0 || is_other_period(p, m, one)) {
            continue;
        }
        if (strcmp(json_get_text(one, "type"), m->facts[CASE_RELATION]->text) != 0) {
            *ret_has_other |= end_of(one) >= p->today;
        } else if (found == NULL || rank_of(one) > rank_of(found)) {
            found = one;
        }
    }
    return found;
}

static int32_t fitted(struct case_plan *p, const struct case_record *m, int32_t since)
{
    const struct fact *last = m->facts[CASE_MANDATE_LAST];
    const int32_t longest = longest_until(p, since);
    if (last == NULL || last->number > longest) {
        char day[CIVIL_DATE_TEXT_MAX];
        civil_day_print(longest, day);
        find_note(p->findings, PLAN_AT(p, m), bytes_of(NULL, 0),
                  "a mandate lasts at most %lld years, so this one ends on %s; an import in its "
                  "last year prolongs it",
                  (long long)p->longest_years, day);
        return longest;
    }
    return (int32_t)last->number;
}

/* Nobody has acted under it in the ledger before today, so it begins no earlier. Its id is random,
 * because anybody can take an id with a mandate of her own. */
static struct planned_event *attest(struct case_plan *p, const struct case_record *m,
                                    int32_t earliest)
{
    const struct fact *first = m->facts[CASE_MANDATE_FIRST];
    const int32_t since =
        first != NULL && first->number > earliest ? (int32_t)first->number : earliest;
    uint8_t random[ID_BYTES];
    char id[(2 * ID_BYTES) + 1];
    random_bytes(random, sizeof random);
    hex_encode(bytes_of(random, sizeof random), id);
    p->totals.new_mandates++;
    return case_plan_add(p, m, SCHEME_MANDATES, "attest",
                         json_pack("{ss ss ss ss ss ss ss sb ss}", "id", id, "type",
                                   m->facts[CASE_RELATION]->text, "holder", m->client->key, "agent",
                                   m->key, "scope", "approve", "since",
                                   case_day_text(&p->arena, since), "until",
                                   case_day_text(&p->arena, fitted(p, m, since)), "may_pass_on",
                                   false, "evidence", case_plan_commit(p, m, id)));
}

static bool moves_end(struct case_plan *p, const struct case_record *m, const json_t *was,
                      int32_t end, const char *doubt)
{
    const struct change change = {
        .what = "representative", .id = m->key, .fields = json_array(), .doubt = doubt};
    case_plan_compare(change.fields, "last day", case_day_text(&p->arena, end_of(was)),
                      case_day_text(&p->arena, end));
    return case_plan_change(p, m, change);
}

void case_plan_shorten_mandate(struct case_plan *p, const struct case_record *m, const json_t *was,
                               int32_t last)
{
    const int32_t since = recorded_day(was, "from");
    if (moves_end(p, m, was, last, NULL)) {
        case_plan_add(p, m, SCHEME_MANDATES, "revoke",
                      json_pack("{ss ss ss}", "id", json_get_text(was, "id"), "from_day",
                                case_day_text(&p->arena, last < since ? since : last + 1), "reason",
                                "end"));
    }
}

/* She may have several that follow each other. Returns whether one runs beyond that day. */
static bool shorten_all(struct case_plan *p, const struct case_record *m, int32_t last)
{
    const json_t *all = json_object_get(p->recorded->mandates, m->client->key);
    bool found = false;
    JSON_EACH (one, all) {
        if (is_running(p, m, one) && last < end_of(one) && !is_other_period(p, m, one)) {
            case_plan_shorten_mandate(p, m, one, last);
            found = true;
        }
    }
    return found;
}

/* No event moves a first day. Past ones need not agree, since none is attested for the past. */
static void check_first_day(struct case_plan *p, const struct case_record *m, const json_t *was)
{
    const json_t *all = json_object_get(p->recorded->mandates, m->client->key);
    const struct fact *first = m->facts[CASE_MANDATE_FIRST];
    if (first == NULL || was == NULL || !is_running(p, m, was) || first->number > end_of(was)) {
        return;
    }
    JSON_EACH (one, all) {
        const int32_t from = recorded_day(one, "from");
        if (is_running(p, m, one) &&
            (from == first->number || (from <= p->today && first->number <= p->today))) {
            return;
        }
    }
    find_left_out(p->findings, PLAN_AT(p, m), bytes_text(m->key),
                  "this mandate is recorded from %s, and its first day is not changed; if that is "
                  "wrong, send `revoke` for %s, and `attest` for the right days",
                  json_get_text(was, "from"), json_get_text(was, "id"));
}

static void lengthen(struct case_plan *p, const struct case_record *m, const json_t *was,
                     int32_t last)
{
    const char *reason = json_get_text(was, "reason");
    const struct fact *first = m->facts[CASE_MANDATE_FIRST];
    const int32_t end = end_of(was);
    const int32_t longest = longest_until(p, p->today);
    const bool begins_anew = first != NULL && first->number > end;
    if (!begins_anew && (strcmp(reason, "fraud") == 0 || strcmp(reason, "court") == 0)) {
        find_warning(p->findings, PLAN_AT(p, m), bytes_text(m->key),
                     "this mandate was revoked for fraud or by the court, and is not given again");
    } else if (reason[0] != '\0' || end < p->today) {
        const char *doubt = reason[0] != '\0' && !begins_anew ? "the mandate was revoked" : NULL;
        if (moves_end(p, m, was, last < longest ? last : longest, doubt)) {
            attest(p, m, end < p->today ? p->today : end + 1);
        }
    } else if ((last <= longest || end - p->today < RENEWAL_DAYS) && end < longest &&
               moves_end(p, m, was, fitted(p, m, p->today), NULL)) {
        if (recorded_day(was, "from") > p->today) { /* `prolong` needs one that is in force */
            attest(p, m, end + 1);
            return;
        }
        const char *id = json_get_text(was, "id");
        case_plan_add(p, m, SCHEME_MANDATES, "prolong",
                      json_pack("{ss ss ss}", "id", id, "until",
                                case_day_text(&p->arena, last < longest ? last : longest),
                                "evidence", case_plan_commit(p, m, id)));
    }
}

void case_plan_mandate(struct case_plan *p, const struct case_record *mandate)
{
    const struct fact *stated = mandate->facts[CASE_MANDATE_LAST];
    const int32_t last = stated == NULL ? CIVIL_DAY_MAX : (int32_t)stated->number;
    if (spans_a_gap(p, mandate)) {
        find_left_out(p->findings, PLAN_AT(p, mandate), bytes_text(mandate->key),
                      "this period spans two of her mandates, and is skipped; give each of them a "
                      "row, and the days between them another");
        return;
    }
    bool has_other = false;
    const json_t *was = find_attestation(p, mandate, &has_other);
    name_other_periods(p, mandate);
    check_first_day(p, mandate, was);
    if (shorten_all(p, mandate, last)) {
        return;
    }
    if (last < p->today) {
        find_note(p->findings, PLAN_AT(p, mandate), bytes_text(mandate->key),
                  "this mandate is over, and is skipped");
    } else if (was == NULL) {
        attest(p, mandate, p->today)->may_exist = !has_other;
    } else if (last > end_of(was)) {
        lengthen(p, mandate, was, last);
    }
}
