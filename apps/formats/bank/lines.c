#include "apps/formats/bank/lines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "input/figures.h"
#include "rules/model/civil.h"

enum { GROWTH = 1024 };

static int32_t earlier(int32_t a, int32_t b)
{
    return a < b ? a : b;
}

static int32_t later(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

/* ---- lists ---- */

void lines_append(struct line_list *list, struct bank_line *line)
{
    if (list->count % GROWTH == 0) {
        list->at = (struct bank_line **)mem_resize((void *)list->at, list->count + GROWTH,
                                                   sizeof(struct bank_line *));
    }
    list->at[list->count++] = line;
}

static int by_day_and_amount(const void *left, const void *right)
{
    const struct bank_line *a = *(struct bank_line *const *)left;
    const struct bank_line *b = *(struct bank_line *const *)right;
    if (a->day != b->day) {
        return a->day < b->day ? -1 : 1;
    }
    if (a->cents != b->cents) {
        return a->cents < b->cents ? -1 : 1;
    }
    return strcmp(a->digest, b->digest);
}

void lines_sort(struct line_list list)
{
    if (list.count > 1) {
        qsort((void *)list.at, list.count, sizeof(struct bank_line *), by_day_and_amount);
    }
}

static size_t count_below(struct line_list list, int64_t day, int64_t cents)
{
    size_t low = 0;
    for (size_t high = list.count; low < high;) {
        const size_t middle = low + ((high - low) / 2);
        const struct bank_line *line = list.at[middle];
        if (line->day < day || (line->day == day && line->cents < cents)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static size_t count_before(struct line_list list, int64_t day)
{
    return count_below(list, day, INT64_MIN);
}

static struct line_list slice(struct line_list list, size_t begin, size_t end)
{
    return end > begin ? (struct line_list){list.at + begin, end - begin} : (struct line_list){0};
}

struct line_list lines_between(struct line_list list, int32_t first, int32_t last)
{
    return slice(list, count_before(list, first), count_before(list, (int64_t)last + 1));
}

struct line_list lines_equal_to(struct line_list list, int32_t day, int64_t cents)
{
    return slice(list, count_below(list, day, cents), count_below(list, day, cents + 1));
}

/* Moves `count` lines within the list. */
static void move_lines(struct line_list list, size_t to, size_t from, size_t count)
{
    if (count > 0 && to != from) {
        memmove((void *)(list.at + to), (void *)(list.at + from), count * sizeof *list.at);
    }
}

static struct line_list lines_of(struct line_list list, int32_t day)
{
    return lines_between(list, day, day);
}

static int64_t total(struct line_list list)
{
    int64_t cents = 0;
    for (size_t i = 0; i < list.count; i++) {
        cents += list.at[i]->cents;
    }
    return cents;
}

/* The first day from `day` on that has a line in either list; INT32_MAX if there is none. */
static int32_t next_day(struct line_list a, struct line_list b, int32_t day)
{
    const size_t in_a = count_before(a, day);
    const size_t in_b = count_before(b, day);
    return earlier(in_a < a.count ? a.at[in_a]->day : INT32_MAX,
                   in_b < b.count ? b.at[in_b]->day : INT32_MAX);
}

/* ---- one day ---- */

static struct line_list take_amount(struct line_list *day, int64_t cents)
{
    struct line_list taken = {day->at, 0};
    for (; day->count > 0 && day->at[0]->cents == cents; day->at++, day->count--) {
        taken.count++;
    }
    return taken;
}

/* Takes the lines of the lowest amount off both lists. False if they are empty. */
static bool take_equal(struct line_list *old, struct line_list *rows, struct line_list *ret_old,
                       struct line_list *ret_rows)
{
    if (old->count + rows->count == 0) {
        return false;
    }
    const bool old_first =
        rows->count == 0 || (old->count > 0 && old->at[0]->cents < rows->at[0]->cents);
    const int64_t cents = (old_first ? old : rows)->at[0]->cents;
    *ret_old = take_amount(old, cents);
    *ret_rows = take_amount(rows, cents);
    return true;
}

/* Sets `twin` where both have a line word for word, and returns the number of pairs. */
static size_t pair(struct line_list old, struct line_list rows)
{
    size_t pairs = 0;
    for (size_t i = 0, k = 0; i < old.count || k < rows.count;) {
        const int order = i == old.count    ? 1
                          : k == rows.count ? -1
                                            : by_day_and_amount(&old.at[i], &rows.at[k]);
        if (order == 0) {
            old.at[i]->twin = rows.at[k];
            rows.at[k++]->twin = old.at[i++];
            pairs++;
        } else if (order < 0) {
            old.at[i++]->twin = NULL;
        } else {
            rows.at[k++]->twin = NULL;
        }
    }
    return pairs;
}

/* Of the rows of a day, against its recorded lines. */
struct difference {
    bool has_fewer, has_more; /* of some amount */
    bool is_unclear;          /* it has more, and the digests do not show which are new */
    bool shares_amount;
    size_t pairs;
};

static struct difference compare_day(struct line_list old, struct line_list rows)
{
    struct difference d = {0};
    for (struct line_list known, shown; take_equal(&old, &rows, &known, &shown);) {
        const size_t pairs = pair(known, shown);
        d.has_fewer |= shown.count < known.count;
        d.has_more |= shown.count > known.count;
        d.is_unclear |= shown.count > known.count && pairs < known.count;
        d.shares_amount |= shown.count > 0 && known.count > 0;
        d.pairs += pairs;
    }
    return d;
}

static bool has_same_amounts(struct line_list old, struct line_list rows)
{
    const struct difference d = compare_day(old, rows);
    return !d.has_fewer && !d.has_more;
}

/* Once a line is assigned in part, its shares are numbered by the details that it had. */
static void recognize(struct bank_line *line, const struct bank_line *row)
{
    const bool adds_payments = row->details.is_itemized && line->rest == line->cents;
    line->is_in_files = true;
    if (line->details.count == 0 || adds_payments ||
        row->details.is_itemized == line->details.is_itemized) {
        line->details = row->details;
    }
}

/* Rows without a twin are new if their amount has more rows than lines. */
static void take_day(struct line_list old, struct line_list rows, struct line_list *fresh)
{
    for (struct line_list known, shown; take_equal(&old, &rows, &known, &shown);) {
        const size_t pairs = pair(known, shown);
        const struct bank_line *rewritten = NULL;
        for (size_t i = 0; i < shown.count; i++) {
            if (shown.at[i]->twin != NULL) {
                recognize(shown.at[i]->twin, shown.at[i]);
            } else if (shown.count > known.count) {
                lines_append(fresh, shown.at[i]);
            } else {
                rewritten = shown.at[i];
            }
        }
        for (size_t i = 0; i < known.count && rewritten != NULL; i++) {
            known.at[i]->is_in_files = true;
            if (known.at[i]->twin == NULL && pairs + 1 == known.count) {
                recognize(known.at[i], rewritten);
            }
        }
    }
}

/* ---- balances ---- */

static int64_t account_balance(const struct line_account *a, int32_t day)
{
    const struct line_balance closing = a->state.closing;
    return closing.cents + total(lines_between(a->lines, closing.day + 1, day)) -
           total(lines_between(a->lines, day + 1, closing.day));
}

static struct line_balance download_balance(const struct download *d, int32_t day)
{
    return (struct line_balance){day, d->opening + total(lines_between(d->rows, d->first, day))};
}

/* What the balances show, and the lines in memory do not. */
static int64_t unexplained(const struct line_account *a)
{
    const struct line_state *s = &a->state;
    return s->closing.cents - s->opening.cents -
           total(lines_between(a->lines, s->opening.day + 1, s->closing.day));
}

bool lines_is_balanced(const struct line_account *a, const struct bank_line *line)
{
    return a->state.has_balances && line->day > a->state.opening.day &&
           line->day <= a->state.closing.day;
}

bool lines_has_gap(const struct line_state *s)
{
    return s->gap != 0 && s->gap != s->skipped_gap;
}

/* ---- one download ---- */

struct recording {
    struct line_account *account;
    const struct download *download;
    struct line_outcome *outcome;
    struct line_list fresh; /* owned */
    bool continues_day;     /* its rows of the first day follow the recorded ones */
};

static bool fail(struct recording *r, enum line_conflict_kind kind, int32_t day,
                 int32_t replace_from)
{
    const int32_t last = kind == LINE_NO_SEAM ? r->download->last : day;
    const int32_t first = kind == LINE_NO_SEAM ? day - LINE_WEEK : day;
    struct line_conflict *c = &r->outcome->conflict;
    *c = (struct line_conflict){.kind = kind,
                                .download = r->download,
                                .day = day,
                                .replace_from = replace_from,
                                .recorded = lines_between(r->account->lines, first, last),
                                .rows = lines_between(r->download->rows, first, last)};
    (void)pair(c->recorded, c->rows);
    return false;
}

/* If the day's lines cancel out, its balance is the same before and after them. */
static bool begins_day(const struct recording *r, struct line_list old)
{
    const struct download *d = r->download;
    return d->has_balances && r->account->state.has_balances && total(old) != 0 &&
           d->opening == account_balance(r->account, d->first - 1);
}

/* A balance can repeat within a day if money came in and went out. And a whole day opens with the
 * recorded closing balance if the bank has since dated an equal amount earlier. */
static bool continues_day(const struct recording *r, struct line_list old, struct difference diff)
{
    const struct download *d = r->download;
    const bool is_one_way = (old.at[0]->cents > 0) == (old.at[old.count - 1]->cents > 0);
    return d->has_balances && r->account->state.has_balances &&
           r->account->state.closing.day == d->first &&
           d->opening == r->account->state.closing.cents && (is_one_way || !diff.shares_amount) &&
           (d->opens_on_first || diff.has_fewer);
}

static void take_all(struct recording *r, struct line_list rows)
{
    for (size_t i = 0; i < rows.count; i++) {
        lines_append(&r->fresh, rows.at[i]);
    }
}

static bool count_day(struct recording *r, int32_t day)
{
    const struct download *d = r->download;
    const struct line_list old = lines_of(r->account->lines, day);
    const struct line_list rows = lines_of(d->rows, day);
    const struct difference diff = compare_day(old, rows);
    const bool joins = day == d->first && old.count > 0;
    if (joins && continues_day(r, old, diff)) {
        r->continues_day = true;
        take_all(r, rows);
        return true;
    }
    if (joins && diff.pairs < old.count && !begins_day(r, old)) {
        if (diff.pairs < rows.count) {
            return fail(r, LINE_PART_OF_DAY, day, day);
        }
    } else if ((day < d->last || diff.has_more) && (diff.has_fewer || diff.is_unclear)) {
        return fail(r, LINE_DAY_DIFFERS, day, day);
    }
    take_day(old, rows, &r->fresh);
    return true;
}

static bool count_days(struct recording *r, int32_t first, int32_t last)
{
    const struct line_list lines = r->account->lines;
    const struct line_list rows = r->download->rows;
    for (int32_t day = next_day(lines, rows, first); day <= last;
         day = next_day(lines, rows, day + 1)) {
        if (!count_day(r, day)) {
            return false;
        }
    }
    return true;
}

/* The claimed ones come first. */
static struct bank_line *find_unclaimed(struct line_list equal)
{
    size_t low = 0;
    for (size_t high = equal.count; low < high;) {
        const size_t middle = low + ((high - low) / 2);
        if (equal.at[middle]->twin != NULL) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < equal.count ? equal.at[low] : NULL;
}

static bool claim_near(struct line_list lines, struct bank_line *row)
{
    for (int32_t day = row->day - LINE_WEEK; day <= row->day + LINE_WEEK; day++) {
        struct bank_line *line = find_unclaimed(lines_equal_to(lines, day, row->cents));
        if (line != NULL) {
            line->twin = row;
            line->is_in_files = true;
            return true;
        }
    }
    return false;
}

/* Another source has given these days, and may date a line otherwise or itemize a batch. */
static void compare_days(struct recording *r, int32_t first, int32_t last)
{
    const struct line_list rows = lines_between(r->download->rows, first, last);
    const struct line_list lines =
        lines_between(r->account->lines, r->download->first - LINE_WEEK, last + LINE_WEEK);
    for (size_t i = 0; i < lines.count && rows.count > 0; i++) {
        lines.at[i]->twin = NULL;
    }
    for (size_t at = 0; at < rows.count;) {
        const struct line_list day = lines_of(rows, rows.at[at]->day);
        const bool agrees = total(day) == total(lines_of(lines, rows.at[at]->day));
        for (size_t i = 0; i < day.count; i++) {
            if (!claim_near(lines, day.at[i]) && !agrees) {
                lines_append(&r->outcome->unknown, day.at[i]);
            }
        }
        at += day.count;
    }
}

static int32_t last_line_day(const struct line_account *a)
{
    return a->lines.count > 0 ? a->lines.at[a->lines.count - 1]->day : CIVIL_DAY_MIN;
}

int32_t lines_last_day(const struct line_account *a)
{
    return later(last_line_day(a), a->state.has_balances ? a->state.closing.day : CIVIL_DAY_MIN);
}

/* The first day by whose end both sources are shown to have listed the same money; or NO_DAY. */
static int32_t find_seam(const struct recording *r)
{
    const struct line_account *a = r->account;
    const struct download *d = r->download;
    const bool by_balances = d->has_balances && a->state.has_balances;
    const int32_t first = later(d->first, a->floor);
    int64_t difference =
        by_balances ? download_balance(d, first - 1).cents - account_balance(a, first - 1) : 0;
    int32_t agreed = 0;
    for (int32_t day = first - 1; day <= earlier(lines_last_day(a), d->last); day++) {
        const int64_t moved =
            day < first ? 0 : total(lines_of(d->rows, day)) - total(lines_of(a->lines, day));
        difference += moved;
        agreed = day > first && moved == 0 ? agreed + 1 : 0;
        if (by_balances ? difference == 0 : agreed == LINE_WEEK) {
            return by_balances ? day : day - (LINE_WEEK / 2);
        }
    }
    return d->first <= a->state.first_day ? first - 1 : NO_DAY;
}

/* Another source gives the days from `from` on, so their balances go. They stay while there is a
 * gap, unless that source has its own: they alone can show that its lines fill the gap. */
static void cut_balances(struct recording *r, int32_t from)
{
    struct line_account *a = r->account;
    struct line_state *s = &a->state;
    if (s->has_balances && s->closing.day >= from &&
        (r->download->has_balances || unexplained(a) == a->unread_cents)) {
        s->closing = (struct line_balance){from - 1, account_balance(a, from - 1)};
        s->has_balances = s->opening.day < from - 1;
    }
}

static bool take_over(struct recording *r)
{
    struct line_account *a = r->account;
    const struct download *d = r->download;
    const int32_t seam = find_seam(r);
    const int32_t last = last_line_day(a);
    if (seam == NO_DAY) {
        return fail(r, LINE_NO_SEAM, d->first, NO_DAY);
    }
    for (int32_t day = next_day(a->lines, d->rows, seam + 1); day <= last;
         day = next_day(a->lines, d->rows, day + 1)) {
        const bool differs = !has_same_amounts(lines_of(a->lines, day), lines_of(d->rows, day));
        const bool by_balances = d->has_balances && a->state.has_balances;
        if (differs && !by_balances && day < d->first + (LINE_WEEK / 2)) {
            /* The new source may date the line before the file's first day. */
            return fail(r, LINE_NO_SEAM, d->first, NO_DAY);
        }
        if (differs) {
            /* Equal amounts may have swapped days before. */
            return fail(r, LINE_DAY_DIFFERS, day, later(seam + 1, day - LINE_WEEK));
        }
        take_day(lines_of(a->lines, day), lines_of(d->rows, day), &r->fresh);
    }
    compare_days(r, a->floor, seam);
    a->state.since = later(seam, last) + 1;
    take_all(r, lines_between(d->rows, a->state.since, d->last));
    cut_balances(r, a->state.since);
    return true;
}

static void replace_days(struct recording *r, int32_t first, int32_t last)
{
    struct line_account *a = r->account;
    const struct line_list old = lines_between(a->lines, first, last);
    const struct line_list rows = lines_between(r->download->rows, first, last);
    (void)pair(old, rows);
    for (size_t i = 0; i < rows.count; i++) {
        if (rows.at[i]->twin == NULL) {
            lines_append(&r->fresh, rows.at[i]);
        } else {
            recognize(rows.at[i]->twin, rows.at[i]);
        }
    }
    size_t kept = count_before(a->lines, first);
    const size_t end = kept + old.count;
    for (size_t i = kept; i < end; i++) {
        struct bank_line *line = a->lines.at[i];
        line->is_struck = line->twin == NULL;
        if (!line->is_struck) {
            a->lines.at[kept++] = line;
        } else if (!line->is_new) {
            lines_append(&a->struck, line);
        }
    }
    move_lines(a->lines, kept, end, a->lines.count - end);
    a->lines.count -= end - kept;
    a->state.since = earlier(a->state.since, first);
}

/* Only the download's days are sorted again, since an import may have thousands of downloads. */
static void add_fresh(struct recording *r)
{
    struct line_account *a = r->account;
    const size_t begin = count_before(a->lines, r->download->first);
    const size_t end = count_before(a->lines, (int64_t)r->download->last + 1);
    const size_t later_count = a->lines.count - end;
    for (size_t i = 0; i < r->fresh.count; i++) {
        r->fresh.at[i]->is_new = r->fresh.at[i]->is_in_files = true;
        lines_add(a, r->fresh.at[i]);
    }
    move_lines(a->lines, end + r->fresh.count, end, later_count);
    for (size_t i = 0; i < r->fresh.count; i++) {
        a->lines.at[end + i] = r->fresh.at[i];
    }
    lines_sort(slice(a->lines, begin, end + r->fresh.count));
}

/* Only those of days for which the download has all recorded lines. */
static void note_balances(struct recording *r, int32_t first)
{
    struct line_account *a = r->account;
    struct line_state *s = &a->state;
    const struct download *d = r->download;
    const bool has_first = has_same_amounts(lines_of(a->lines, first), lines_of(d->rows, first));
    const bool has_last = (r->continues_day && d->last == d->first) ||
                          has_same_amounts(lines_of(a->lines, d->last), lines_of(d->rows, d->last));
    if (!s->has_balances && !(has_first && has_last)) {
        return;
    }
    if (!s->has_balances || (has_first && first <= s->opening.day + 1)) {
        s->opening = download_balance(d, first - 1);
    }
    if (!s->has_balances || (has_last && d->last >= s->closing.day)) {
        s->closing = download_balance(d, d->last);
    }
    s->has_balances = true;
}

static bool has_same_state(const struct line_state *a, const struct line_state *b)
{
    return strcmp(a->source, b->source) == 0 && a->since == b->since &&
           a->first_day == b->first_day && a->has_balances == b->has_balances &&
           a->opening.day == b->opening.day && a->opening.cents == b->opening.cents &&
           a->closing.day == b->closing.day && a->closing.cents == b->closing.cents;
}

static void finish(struct recording *r)
{
    struct line_account *a = r->account;
    const struct download *d = r->download;
    const int32_t first = later(d->first, later(a->state.since, a->floor));
    add_fresh(r);
    if (first > d->last) {
        return;
    }
    a->state.first_day = earlier(a->state.first_day, first);
    if (d->has_balances) {
        note_balances(r, first);
    }
}

static bool record_same_source(struct recording *r, int32_t first, int32_t replace_from)
{
    const struct line_state *s = &r->account->state;
    const struct download *d = r->download;
    /* The former source may have dated the file's first rows earlier. */
    const int32_t reach = first < s->since ? r->account->floor : first;
    const int32_t cut = replace_from == NO_DAY ? INT32_MAX : later(replace_from, reach);
    const int32_t counted = later(first, s->since);
    compare_days(r, first, earlier(earlier(counted, cut) - 1, d->last));
    if (!count_days(r, counted, earlier(cut - 1, d->last))) {
        return false;
    }
    if (cut <= d->last) {
        replace_days(r, cut, d->last);
    }
    return true;
}

static bool record(struct recording *r, int32_t replace_from)
{
    struct line_account *a = r->account;
    const struct download *d = r->download;
    const int32_t first = later(d->first, a->floor);
    bool is_recorded = true;
    if (a->state.source[0] == '\0' || strcmp(a->state.source, d->source) == 0) {
        is_recorded = record_same_source(r, first, replace_from);
    } else if (replace_from != NO_DAY && replace_from <= d->last) {
        const int32_t cut = later(replace_from, a->floor);
        cut_balances(r, cut);
        replace_days(r, cut, CIVIL_DAY_MAX); /* an account has one source at a time */
        compare_days(r, first, cut - 1);
        a->state.since = cut;
    } else if (d->last > last_line_day(a)) {
        is_recorded = take_over(r);
    } else {
        compare_days(r, first, d->last);
        return true;
    }
    if (is_recorded) {
        (void)snprintf(a->state.source, sizeof a->state.source, "%s", d->source);
        finish(r);
    }
    return is_recorded;
}

bool lines_record(struct line_account *a, const struct download *d, int32_t replace_from,
                  struct line_outcome *outcome)
{
    struct recording r = {.account = a, .download = d, .outcome = outcome};
    const struct line_state before = a->state;
    outcome->expired_count += count_before(d->rows, a->floor);
    const bool is_recorded = d->last < a->floor || record(&r, replace_from);
    a->is_changed |= r.fresh.count + a->struck.count > 0 || !has_same_state(&before, &a->state);
    free((void *)r.fresh.at);
    return is_recorded;
}

/* ---- the account ---- */

struct line_state lines_new_state(void)
{
    return (struct line_state){.since = CIVIL_DAY_MIN,
                               .first_day = CIVIL_DAY_MAX,
                               .opening.day = CIVIL_DAY_MIN,
                               .closing.day = CIVIL_DAY_MIN};
}

void lines_add(struct line_account *a, struct bank_line *line)
{
    line->account = a;
    a->is_changed |= line->is_new;
    lines_append(&a->lines, line);
}

void lines_begin(struct line_account *a)
{
    lines_sort(a->lines);
    a->unread_cents = a->state.has_balances ? unexplained(a) - a->state.gap : 0;
    for (size_t i = 0; i < a->lines.count; i++) {
        const struct bank_line *line = a->lines.at[i];
        a->unread_cents += line->is_new && lines_is_balanced(a, line) ? line->cents : 0;
    }
}

void lines_end(struct line_account *a)
{
    a->state.gap = a->state.has_balances ? unexplained(a) - a->unread_cents : 0;
}

void lines_done(struct line_account *a)
{
    free((void *)a->lines.at);
    free((void *)a->struck.at);
    a->lines = a->struck = (struct line_list){0};
}
