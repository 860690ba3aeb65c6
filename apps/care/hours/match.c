#include "apps/care/hours/match.h"

#include <stdlib.h>

#include "apps/care/caseload/names.h"
#include "apps/care/corrections/entry.h"
#include "apps/care/hours/names.h"
#include "apps/common/people/name_words.h"
#include "apps/formats/list/list.h"
#include "base/require.h"

struct matcher {
    struct cases *cases;
    const struct match_options *options;
    struct findings *findings;
    struct numbering names;
    bool reads_agreements, names_clients;
};

struct match {
    const struct visit *visit;
    struct case_agreement *agreement;
    const struct case_budget *budget;
    const char *kind;
    int64_t rate;
};

/* ---- the agreement ---- */

/* NULL after an error. */
static void *find_named(const struct matcher *m, const struct visit *v, enum case_subject kind,
                        const char *text)
{
    const struct cases *c = m->cases;
    const struct map *known = kind == OF_CLIENT      ? &c->holders
                              : kind == OF_AGREEMENT ? &c->agreements
                                                     : &c->budgets;
    void *found = NULL;
    const size_t count = hours_names_find(&m->names, kind, text, known, &found);
    if (count > 1) {
        find_fault(m->findings, &v->at, bytes_text(text),
                   "several funders have this number; write the full name, or give --funder");
        findings_suggest(m->findings, "funder", NULL);
    } else if (count == 0 && (strchr(text, '.') != NULL || hours_names_in_full(text) != text)) {
        find_fault(m->findings, &v->at, bytes_text(text),
                   "%s can read no client, agreement or budget of this name; check it", c->signer);
    } else if (count == 0) {
        find_fault(m->findings, &v->at, bytes_text(text),
                   "%s can read no client, agreement or budget with this number; check it, or give "
                   "--funder if it is another funder's",
                   c->signer);
    }
    return count == 1 ? found : NULL;
}

static bool is_caregiver(const struct matcher *m, const struct visit *v,
                         const struct agreement_version *w)
{
    return v->caregiver[0] == '\0' || strcmp(w->caregiver, m->cases->signer) == 0 ||
           hours_names_is_caregiver(&m->names, v->caregiver, w->caregiver);
}

/* The higher, the better the agreement fits; 0: not at all. */
static int fit_of(const struct matcher *m, const struct visit *v, const struct case_agreement *a)
{
    const struct agreement_version *w = case_wording_on(a, v->day);
    return is_caregiver(m, v, w) ? 1 + (w->from <= v->day && v->day <= w->until) : 0;
}

static struct case_agreement *choose_agreement(const struct matcher *m, const struct visit *v,
                                               const struct case_holder *holder)
{
    struct case_agreement *best = NULL;
    int best_fit = 0;
    size_t count = 0;
    for (struct case_agreement *a = holder->agreements; a != NULL; a = a->next) {
        const int fit = fit_of(m, v, a);
        if (fit > best_fit) {
            best = a;
            best_fit = fit;
            count = 0;
        }
        count += fit > 0 && fit == best_fit;
    }
    if (count > 1) {
        find_fault(m->findings, &v->at, bytes_text(v->client),
                   "this client has several agreements; add a column 'Caregiver number' or "
                   "'Agreement'");
    } else if (holder->agreements == NULL) {
        find_fault(m->findings, &v->at, bytes_text(v->client),
                   "this client has no agreement that you can read; if her case is new, import her "
                   "caseload, or after a merger of funders see what `concordat care apply` names");
    } else if (count == 0) {
        find_fault(m->findings, &v->at, bytes_text(v->client),
                   "this client has no agreement with the caregiver of this row");
    }
    return count == 1 ? best : NULL;
}

/* For an officer who reads budgets and claims, but no agreement. */
static struct case_agreement *assume_agreement(const struct matcher *m, const struct visit *v,
                                               struct case_holder *holder)
{
    if (holder == NULL || v->agreement[0] == '\0' || v->care[0] == '\0' ||
        v->rate == FIGURE_UNKNOWN) {
        find_fault(m->findings, &v->at, bytes_of(NULL, 0),
                   "officers cannot read the agreements in %s, so each row needs the client, the "
                   "agreement's full id, the rate and the kind of care; `concordat care apply` "
                   "proposes a policy that lets them",
                   m->cases->scheme->names[SCHEME_DOCUMENTS]);
        return NULL;
    }
    const char *id = hours_names_in_full(v->agreement);
    struct case_agreement *a = map_get(&m->cases->agreements, bytes_text(id));
    return a != NULL ? a : cases_assume_agreement(m->cases, id, holder);
}

/* A holder's own file need not name her. */
static struct case_holder *only_holder(const struct matcher *m)
{
    size_t at = 0;
    struct bytes party;
    void *holder = NULL;
    const bool is_own = !m->names_clients && m->cases->funder == NULL;
    return is_own && m->cases->holders.count == 1 &&
                   map_next(&m->cases->holders, &at, &party, &holder)
               ? holder
               : NULL;
}

/* NULL after an error. */
static struct case_agreement *find_agreement(const struct matcher *m, const struct visit *v)
{
    const bool names_client = v->client[0] != '\0';
    struct case_holder *holder =
        names_client ? find_named(m, v, OF_CLIENT, v->client) : only_holder(m);
    struct case_agreement *a = NULL;
    if (names_client && holder == NULL) {
        return NULL;
    }
    if (!m->reads_agreements) {
        a = assume_agreement(m, v, holder);
    } else if (v->agreement[0] != '\0') {
        a = find_named(m, v, OF_AGREEMENT, v->agreement);
    } else if (holder != NULL) {
        a = choose_agreement(m, v, holder);
    } else {
        find_fault(m->findings, &v->at, bytes_of(NULL, 0),
                   "every row needs a 'Client number' or an 'Agreement'");
    }
    if (a != NULL && ((holder != NULL && a->holder != holder) ||
                      (m->reads_agreements && fit_of(m, v, a) == 0))) {
        find_fault(m->findings, &v->at, bytes_text(v->agreement),
                   "this agreement is with another client or caregiver than the row names");
        return NULL;
    }
    return a;
}

/* An agency's file may have the clients of several funders, under their full names. */
static bool is_for_other_funder(const struct cases *c, const struct visit *v)
{
    const bool names_client = v->client[0] != '\0';
    const enum case_subject subject = names_client ? OF_CLIENT : OF_AGREEMENT;
    const char *text = names_client ? v->client : v->agreement;
    void *found = NULL;
    return hours_names_find(&(struct numbering){0}, subject, text,
                            names_client ? &c->holders : &c->agreements, &found) == 0 &&
           hours_names_is_strange(c, subject, text);
}

/* Either may have only initials, or only the last name. */
static bool names_agree(const char *one, const char *other)
{
    const struct name_words of_one = name_words_of_search(one);
    const struct name_words of_other = name_words_of_search(other);
    return name_words_match(&of_one, other) || name_words_match(&of_other, one);
}

/* A mistyped number, or another funder's, is usually somebody else's. */
static void check_name(const struct matcher *m, const struct visit *v, const char *written,
                       const char *party)
{
    const char *stored = cases_name_of(m->cases, party);
    if (written[0] != '\0' && stored == NULL) {
        find_note(m->findings, &v->at, bytes_text(written),
                  "this name is not checked, since no stored people list has the person");
    } else if (written[0] != '\0' && !names_agree(written, stored)) {
        find_fault(m->findings, &v->at, bytes_text(written),
                   "this row is about %s, whose name is %s; correct the number or the name", party,
                   stored);
    }
}

/* ---- its terms ---- */

/* "Personal care" and "Persoonlijke verzorging" are personal_care. NULL after an error. */
static const char *find_kind(const struct matcher *m, const struct visit *v,
                             const struct agreement_version *w)
{
    const char *agreed = "";
    const char *found = NULL;
    const char *translated = case_kind_of_care(bytes_text(v->care));
    if (!m->reads_agreements) {
        return translated != NULL ? translated : v->care;
    }
    for (size_t i = 0; i < w->kind_count; i++) {
        char folded[HEADING_MAX];
        if (strcmp(v->care, w->kinds[i]) == 0 || (v->care[0] == '\0' && w->kind_count == 1)) {
            return w->kinds[i];
        }
        if (list_text_is(bytes_text(v->care), words_fold(bytes_text(w->kinds[i]), folded)) ||
            (translated != NULL && strcmp(translated, w->kinds[i]) == 0)) {
            found = w->kinds[i];
        }
    }
    for (size_t i = 0; i < w->kind_count && found == NULL; i++) {
        agreed = arena_printf(m->cases->arena, "%s%s%s", agreed, i > 0 ? ", " : "", w->kinds[i]);
    }
    if (found == NULL) {
        find_fault(m->findings, &v->at, bytes_text(v->care),
                   "the column 'Kind of care' must name one that is agreed: %s", agreed);
    }
    return found;
}

static void check_terms(const struct matcher *m, const struct match *it,
                        const struct agreement_version *w)
{
    const struct visit *v = it->visit;
    const struct bytes id = bytes_text(it->agreement->id);
    const int64_t due = ((v->minutes * it->rate) + 30) / 60;
    if (v->day < w->from || v->day > w->until) {
        find_warning(m->findings, &v->at, id,
                     "this day is outside the agreement, so it is not paid (R07)");
    } else if (w->rate != FIGURE_UNKNOWN && it->rate != w->rate) {
        find_warning(m->findings, &v->at, id,
                     "this rate is not the agreed one, so the day is not paid (R09)");
    }
    if (v->amount == FIGURE_UNKNOWN || llabs(v->amount - due) <= 1) {
        return;
    }
    if (v->is_rounded && llabs(v->amount - due) * 60 <= it->rate) {
        find_note(m->findings, &v->at, bytes_text(entry_money(m->cases->arena, due)),
                  "this is claimed instead of the row's amount, because the duration is rounded "
                  "to whole minutes");
    } else {
        find_fault(m->findings, &v->at, bytes_text(entry_money(m->cases->arena, due)),
                   "this is what the hours cost at the rate, but the row has another amount; check "
                   "the unit of the duration, and the rate");
    }
}

static bool match_visit(const struct matcher *m, const struct visit *v, struct match *ret)
{
    *ret = (struct match){.visit = v, .agreement = find_agreement(m, v)};
    if (ret->agreement == NULL) {
        return false;
    }
    const struct agreement_version *w = case_wording_on(ret->agreement, v->day);
    check_name(m, v, v->client_name, ret->agreement->holder->party);
    if (strcmp(w->caregiver, m->cases->signer) != 0) { /* an agency may name its employees */
        check_name(m, v, v->caregiver_name, w->caregiver);
    }
    if (v->budget[0] != '\0' && strcmp(w->caregiver, m->cases->signer) != 0) {
        ret->budget = find_named(m, v, OF_BUDGET, v->budget);
    }
    ret->kind = find_kind(m, v, w);
    ret->rate = v->rate != FIGURE_UNKNOWN ? v->rate : w->rate;
    require(ret->rate != FIGURE_UNKNOWN);
    check_terms(m, ret, w);
    return ret->kind != NULL;
}

/* ---- days ---- */

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

/* Equal visits become neighbours. */
static int compare_visits(const struct match *a, const struct match *b)
{
    int order = strcmp(a->agreement->holder->party, b->agreement->holder->party);
    if (order == 0) {
        order = strcmp(a->agreement->id, b->agreement->id);
    }
    if (order == 0) {
        order = compare_numbers(a->visit->day, b->visit->day);
    }
    if (order == 0) {
        order = compare_numbers(a->visit->start_s, b->visit->start_s);
    }
    if (order == 0) {
        order = compare_numbers(a->visit->minutes, b->visit->minutes);
    }
    return order != 0 ? order : strcmp(a->kind, b->kind);
}

static int compare_matches(const void *left, const void *right)
{
    const struct match *a = left;
    const struct match *b = right;
    const int order = compare_visits(a, b);
    return order != 0 ? order : (a->visit > b->visit) - (a->visit < b->visit);
}

/* Two carers may work at once, and two visits of a day may be equally long. */
static void report_repeats(const struct matcher *m, const struct match *all, size_t count)
{
    const struct match *latest = NULL; /* the visit so far that ends last */
    for (const struct match *it = all; it < all + count; it++) {
        const struct visit *v = it->visit;
        const bool has_times = v->start_s != v->end_s;
        if (latest == NULL || latest->agreement != it->agreement) {
            latest = NULL;
        }
        const struct match *repeated = NULL;
        if (has_times && latest != NULL && v->start_s < latest->visit->end_s) {
            repeated = latest;
        } else if (!has_times && it > all && compare_visits(it - 1, it) == 0) {
            repeated = it - 1;
        }
        if (repeated != NULL && !m->options->allows_overlaps) {
            find_fault(m->findings, &v->at, bytes_of(NULL, 0),
                       "this visit repeats or overlaps that of line %llu; correct it, or give "
                       "--allow-overlaps if both count",
                       (unsigned long long)repeated->visit->at.line);
            findings_suggest(m->findings, "allow-overlaps", NULL);
        }
        if (has_times && (latest == NULL || v->end_s > latest->visit->end_s)) {
            latest = it;
        }
    }
}

static int compare_parts(const void *left, const void *right)
{
    const struct care_part *a = left;
    const struct care_part *b = right;
    return a->minutes != b->minutes ? compare_numbers(b->minutes, a->minutes)
                                    : strcmp(a->kind, b->kind);
}

static void sort_parts(struct care_day *d)
{
    qsort(d->parts, d->part_count, sizeof *d->parts, compare_parts);
}

bool care_day_read_parts(struct care_day *d, const struct case_day *recorded)
{
    if (recorded->kinds == NULL || json_object_size(recorded->kinds) > CARE_KINDS_MAX) {
        return false;
    }
    const char *kind;
    const json_t *minutes;
    json_object_foreach(recorded->kinds, kind, minutes)
    {
        d->parts[d->part_count++] = (struct care_part){kind, json_integer_value(minutes)};
    }
    sort_parts(d);
    return true;
}

static void add_visit(const struct matcher *m, const struct match *it, struct care_day *d)
{
    const struct visit *v = it->visit;
    size_t part = 0;
    while (part < d->part_count && strcmp(d->parts[part].kind, it->kind) != 0) {
        part++;
    }
    if (it->rate != d->rate || it->budget != d->budget || part == CARE_KINDS_MAX ||
        d->minutes + v->minutes > DAY_MINUTES) {
        find_fault(m->findings, &v->at, bytes_of(NULL, 0),
                   "this visit does not add up with that of line %llu; a day has one rate, one "
                   "budget and at most 24 hours",
                   (unsigned long long)d->at.line);
        return;
    }
    d->part_count += part == d->part_count;
    d->parts[part].kind = it->kind;
    d->parts[part].minutes += v->minutes;
    d->minutes += v->minutes;
    d->states_rate |= v->rate != FIGURE_UNKNOWN;
    if (v->received > d->received) {
        d->received = v->received;
    }
    if (v->handed_over > d->handed_over) {
        d->handed_over = v->handed_over;
    }
    sort_parts(d);
}

/* Exports have such rows for anybody, so one that fits no agreement is no error. */
static void match_cancelled(const struct matcher *m, const struct visits *visits,
                            struct care_days *days)
{
    days->cancelled =
        arena_new(m->cases->arena, visits->cancelled_count + 1, sizeof *days->cancelled);
    for (size_t i = 0; i < visits->cancelled_count; i++) {
        const struct visit *v = &visits->cancelled[i];
        struct findings findings = {0};
        struct matcher quiet = *m;
        quiet.findings = &findings;
        struct case_agreement *a = find_agreement(&quiet, v);
        if (a != NULL) {
            check_name(&quiet, v, v->client_name, a->holder->party);
        }
        days->cancelled[days->cancelled_count++] = (struct care_day){
            .at = v->at, .agreement = findings.fault_count == 0 ? a : NULL, .day = v->day};
        findings_done(&findings);
    }
}

struct care_days match_visits(struct cases *c, const struct visits *visits,
                              const struct match_options *options, struct findings *f)
{
    const struct matcher m = {.cases = c,
                              .options = options,
                              .findings = f,
                              .names = hours_names_of(c, options->funder),
                              .reads_agreements = c->funder == NULL || c->agreements.count > 0,
                              .names_clients = visits->names_clients};
    struct match *all = arena_new(c->arena, visits->count + 1, sizeof *all);
    size_t count = 0;
    struct care_days days = {.other_funder_lines =
                                 arena_new(c->arena, visits->count + 1, sizeof(uint64_t))};
    for (const struct visit *v = visits->items; v < visits->items + visits->count; v++) {
        if (is_for_other_funder(c, v)) {
            days.other_funder_lines[days.strange_count++] = v->at.line;
            find_note(f, &v->at, bytes_of(NULL, 0),
                      "this row is LEFT OUT, since it is another funder's; its officer enters it");
        } else {
            count += match_visit(&m, v, &all[count]);
        }
    }
    qsort(all, count, sizeof *all, compare_matches);
    report_repeats(&m, all, count);
    match_cancelled(&m, visits, &days);
    days.items = arena_new(c->arena, count + 1, sizeof *days.items);
    for (const struct match *it = all; it < all + count; it++) {
        if (it == all || it[-1].agreement != it->agreement || it[-1].visit->day != it->visit->day) {
            days.items[days.count++] = (struct care_day){.at = it->visit->at,
                                                         .agreement = it->agreement,
                                                         .budget = it->budget,
                                                         .day = it->visit->day,
                                                         .received = NO_DAY,
                                                         .handed_over = NO_DAY,
                                                         .rate = it->rate};
        }
        add_visit(&m, it, &days.items[days.count - 1]);
    }
    return days;
}
