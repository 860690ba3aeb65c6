/* import_property [--seed S] [--count N] [--verbose]
 *
 * A treasurer imports the statements of world.h for 150 days. She downloads at any hour, imports
 * old files again, changes the format once, and errs in one decision of ten. In half of the seeds
 * she also leaves gaps, filters files or downloads parts of days. invariants.h lists what must
 * hold. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/mem.h"
#include "tests/unit/apps/formats/bank/invariants.h"

enum { DAYS = 150 };

static struct {
    uint64_t seed, count;
    bool is_verbose;
} options = {.seed = 1, .count = 100};

static struct {
    size_t payments[SOURCES], decisions[SOURCES], imports, refused, misled;
} counts;

/* ---- importing ---- */

static bool submit(struct treasurer *t, const struct camt *c, const struct row **rows,
                   struct office_request request)
{
    struct office *o = &t->office;
    const size_t first_line = o->line_count;
    const size_t first_share = o->share_count;
    const bool is_done = office_import(o, c, request);
    if (options.is_verbose) {
        printf("    %zu recorded, %zu struck, gap %lld: %s\n", o->result.recorded, o->result.struck,
               (long long)o->state.gap, o->result.told);
    }
    if (!is_done) {
        return false;
    }
    for (size_t i = first_line; i < o->line_count; i++) {
        t->rows[i] = rows[o->lines[i].first_payment];
    }
    memset(t->is_named, 0, sizeof t->is_named);
    for (size_t i = 0; i < o->result.waiting_count; i++) {
        for (size_t k = 0; k < o->result.waiting[i].named_count; k++) {
            t->is_named[world_payer(&t->world, o->result.waiting[i].named[k])] = true;
        }
    }
    check_lines(t);
    counts.misled += check_keys(t, first_share);
    return true;
}

static bool is_empty(const struct file *f)
{
    return f->source->format == CAMT_TABLE ? f->count == 0 : f->first > f->last;
}

static bool import(struct treasurer *t, const struct file *f, int32_t replace_from)
{
    struct findings findings = {0};
    struct camt c;
    if (options.is_verbose) {
        printf("%.3f: %s from day %d until %.3f, replacing from %d\n", (double)t->now / TICKS,
               f->source->name, f->first, (double)f->time / TICKS,
               replace_from == 0 ? DAYS : replace_from - DAY_ZERO);
    }
    camt_init(&c, "", &findings);
    const struct row **rows = is_empty(f) ? NULL : world_read(&t->world, f, &c);
    assert_int_equal(findings.fault_count, 0);
    const bool is_done = submit(t, &c, rows, (struct office_request){.replace_from = replace_from});
    camt_done(&c);
    return is_done;
}

static bool has_source(const struct treasurer *t)
{
    return strcmp(t->office.state.source,
                  t->source->format == CAMT_053 ? "camt" : t->source->name) == 0;
}

static void import_credits(struct treasurer *t, int first)
{
    struct file f = world_download(&t->world, t->source, first, t->now, ANY_TIME);
    const size_t count = f.count;
    f.count = 0;
    for (size_t i = 0; i < count; i++) {
        if (row_cents(&f.rows[i]) > 0) {
            f.rows[f.count++] = f.rows[i];
        }
    }
    (void)import(t, &f, 0);
}

/* She follows the messages: an earlier day, or --replace-from. */
static struct file import_from(struct treasurer *t, int first, int after)
{
    const struct office_result *r = &t->office.result;
    counts.imports++;
    for (int attempt = 1;; attempt++) {
        const struct file f = world_download(&t->world, t->source, first, t->now, after);
        if (import(t, &f, 0)) {
            return f;
        }
        counts.refused += attempt == 1;
        if (r->conflict == LINE_DAY_DIFFERS || first < BEFORE_ALL) {
            const int32_t day =
                r->conflict == LINE_DAY_DIFFERS ? r->replace_from : DAY_ZERO + BEFORE_ALL;
            demand(t, import(t, &f, day), "the proposed remedy works");
            return f;
        }
        first -= LINE_WEEK * attempt;
        after = ANY_TIME;
    }
}

static void import_latest(struct treasurer *t)
{
    static const int OVERLAPS[] = {3, 3, 10, 40};
    struct world *w = &t->world;
    const struct office_result *r = &t->office.result;
    const int habit = t->is_careful ? 0 : world_below(w, 4);
    const int first =
        (t->downloaded / TICKS) + (habit == 0 ? -OVERLAPS[world_below(w, 4)] : habit == 1);
    if (!t->is_careful && world_chance(w, 10) && t->source->format == CAMT_TABLE && has_source(t)) {
        import_credits(t, first);
    }
    const struct file f = import_from(t, first, habit == 2 ? t->downloaded : ANY_TIME);
    if (!is_empty(&f) && has_source(t)) {
        assert_true(t->file_count < FILES_MAX);
        t->files[t->file_count++] = f;
        t->downloaded = t->now;
        (void)import(t, &f, 0);
        demand(t, r->recorded + r->struck + r->steps == 0, "a repeated import changes nothing");
        if (t->is_careful) {
            check_nothing_is_missing(t);
        }
    }
    if (t->file_count > 0 && world_chance(w, 30)) {
        (void)import(t, &t->files[world_below(w, (int)t->file_count)], 0);
    }
}

/* ---- deciding ---- */

static bool say(struct treasurer *t, const struct office_line *line, uint32_t part, const char *to)
{
    const char *ref =
        part == 0 ? line->name : arena_printf(&t->world.arena, "%s#%u", line->name, part);
    struct match_word word = {.ref = ref, .to = to};
    const struct office_request request = {.words = &word, .word_count = 1};
    if (options.is_verbose) {
        printf("%s=%s\n", ref, to == NULL ? "" : to);
    }
    if (!submit(t, NULL, NULL, request)) {
        return false;
    }
    const bool has_effect = t->office.result.steps > 0;
    demand(t, !submit(t, NULL, NULL, request) || t->office.result.steps == 0,
           "a repeated decision changes nothing");
    return has_effect;
}

static const char *right_word(const struct treasurer *t, const struct row *r, uint32_t part)
{
    const struct truth *truth = &r->truths[part == 0 ? 0 : part - 1];
    if (r->kind == MOVE_BATCH || (r->kind == MOVE_DEBIT && r->count > 1 && part == 0)) {
        return r->truths->order->batch;
    }
    return truth->order != NULL ? truth->order->id : t->world.names[truth->who];
}

/* An order of the same amount, or else any member. */
static const char *wrong_word(struct treasurer *t, const struct row *r)
{
    const char *found = t->world.names[world_below(&t->world, MEMBERS)];
    int count = 0;
    for (size_t i = 0; i < t->office.order_count; i++) {
        if (t->office.orders[i].cents == llabs(r->truths->cents) &&
            world_below(&t->world, ++count) == 0) {
            found = t->office.orders[i].id;
        }
    }
    return found;
}

/* The import tells her to wait for the take-back of a rejected order. */
static bool needs_decision(const struct office_waiting *item)
{
    return strstr(item->why, "on which the bank takes it back") == NULL;
}

static const struct office_waiting *find_undecided(const struct treasurer *t,
                                                   const struct office_line *line)
{
    const struct office_result *r = &t->office.result;
    for (size_t i = 0; i < r->waiting_count; i++) {
        if (r->waiting[i].line == line && needs_decision(&r->waiting[i])) {
            return &r->waiting[i];
        }
    }
    return NULL;
}

static void decide_waiting(struct treasurer *t, bool of_returns, bool is_final)
{
    struct office *o = &t->office;
    for (const struct office_line *line = o->lines; line < o->lines + o->line_count; line++) {
        const struct row *r = row_of(t, line);
        if (line->rest == 0 || (r->kind == MOVE_RETURN) != of_returns ||
            (!is_final && world_chance(&t->world, 20))) {
            continue;
        }
        (void)submit(t, NULL, NULL, (struct office_request){0});
        const struct office_waiting *item = find_undecided(t, line);
        if (item != NULL) {
            const bool errs = !is_final && r->kind != MOVE_BATCH && item->part == 0 &&
                              !item->is_rest && world_chance(&t->world, 10);
            counts.decisions[t->source - SOURCE_LIST] +=
                say(t, line, item->part, errs ? wrong_word(t, r) : right_word(t, r, item->part));
        }
    }
}

/* She notices an error within 40 days, and looks up a missing reason at once. */
static void correct(struct treasurer *t, bool is_final)
{
    struct office *o = &t->office;
    for (size_t i = 0; i < o->line_count; i++) {
        const struct office_line *line = &o->lines[i];
        struct match_booking *returned = returned_by(t, line);
        const bool lacks_reason = returned != NULL && returned->return_code == NULL;
        if (is_misassigned(t, line)) {
            t->noticed[i] =
                t->noticed[i] != 0 ? t->noticed[i] : (t->now / TICKS) + world_below(&t->world, 40);
            if (is_final || t->noticed[i] < t->now / TICKS) {
                (void)say(t, line, 0, right_word(t, t->rows[i], 0));
            }
        } else if (lacks_reason) {
            returned->return_code = t->rows[i]->truths->reason;
            counts.decisions[t->source - SOURCE_LIST]++;
        }
    }
}

static void decide(struct treasurer *t, bool is_final)
{
    decide_waiting(t, false, is_final);
    decide_waiting(t, true, is_final);
    correct(t, is_final);
}

/* ---- exporting ---- */

static bool is_held(const struct treasurer *t, int who)
{
    for (size_t i = 0; i < t->office.line_count; i++) {
        const struct match_booking *returned = returned_by(t, &t->office.lines[i]);
        if (returned != NULL && world_payer(&t->world, returned->who) == who &&
            !is_retried(returned->return_code) &&
            t->office.lines[i].day > DAY_ZERO + t->released[who]) {
            return true;
        }
    }
    return false;
}

static void get_new_mandates(struct treasurer *t)
{
    for (int who = 0; who < DEBITED; who++) {
        if (is_held(t, who) && world_chance(&t->world, 10)) {
            t->released[who] = (t->now / TICKS) + 2;
        }
    }
}

static int64_t booked_debt(const struct treasurer *t, int who)
{
    const char *name = t->world.names[who];
    int64_t cents = t->world.billed[who] - office_total(&t->office, name);
    for (size_t i = 0; i < t->office.order_count; i++) {
        const struct match_order *o = &t->office.orders[i];
        cents -= o->state == MATCH_OPEN && strcmp(o->who, name) == 0 ? o->cents : 0;
    }
    return cents;
}

static void export(struct treasurer *t, int day)
{
    struct office *o = &t->office;
    const size_t first = o->order_count;
    const char *batch = arena_printf(&t->world.arena, "DD%d", day);
    for (int who = 0; who < DEBITED; who++) {
        const int64_t cents = booked_debt(t, who);
        const uint32_t no = (uint32_t)(o->order_count - first) + 1;
        if (cents <= 0 || t->is_named[who] || is_held(t, who)) {
            continue;
        }
        demand(t, !has_objected(t, who), "nobody is debited after an objection");
        demand(t, cents <= true_debt(t, who, false) || is_in_doubt(t, who),
               "no debit exceeds the debt");
        (void)office_order(
            o, (struct match_order){.batch = batch,
                                    .id = arena_printf(&t->world.arena, "%s-%u", batch, no),
                                    .who = t->world.names[who],
                                    .holder = t->world.names[who],
                                    .no = no,
                                    .cents = cents,
                                    .due = DAY_ZERO + day + 3});
    }
    world_collect(&t->world, o->orders + first, o->order_count - first);
}

/* ---- a story ---- */

static void live_day(struct treasurer *t, int day)
{
    struct world *w = &t->world;
    const bool exports = day % 15 == 10;
    t->now = day * TICKS;
    if (day % 30 == 0) {
        world_bill(w, day);
    }
    if (exports || world_chance(w, 8)) {
        for (int times = 1 + world_chance(w, 33); times > 0; times--) {
            t->now += world_below(w, ((day + 1) * TICKS) - t->now);
            import_latest(t);
        }
        decide(t, false);
        get_new_mandates(t);
    }
    if (exports) {
        export(t, day);
    }
    for (const struct move *m = w->moves; m < w->moves + w->move_count; m++) {
        counts.payments[t->source - SOURCE_LIST] += m->time / TICKS == day ? m->count : 0;
    }
}

static void repair(struct treasurer *t)
{
    enum { ROUNDS = DEBITED }; /* a correction may free another line, or one payment of it */
    const typeof(counts) before = counts;
    t->now = (DAYS + 60) * TICKS;
    import_latest(t);
    if (!t->is_careful) {
        const struct file all = world_download(&t->world, t->source, BEFORE_ALL, t->now, ANY_TIME);
        demand(t, import(t, &all, DAY_ZERO + BEFORE_ALL), "a complete file replaces all");
    }
    for (int round = 0; round < ROUNDS; round++) {
        decide(t, true);
    }
    counts = before;
    demand(t, t->office.state.gap == 0 || t->source->format == CAMT_TABLE,
           "in the end no file with balances leaves a gap");
    for (size_t i = 0; i < t->office.line_count; i++) {
        demand(t, t->office.lines[i].rest == 0, "in the end nothing waits");
    }
    for (size_t i = 0; i < t->office.order_count; i++) {
        demand(t, t->office.orders[i].state != MATCH_OPEN, "in the end no order is open");
    }
    for (int who = 0; who <= FEES; who++) {
        demand(t, booked_debt(t, who) == true_debt(t, who, true), "in the end every debt is right");
    }
}

static void play(struct treasurer *t, uint64_t seed)
{
    struct world *w = &t->world;
    memset(t, 0, sizeof *t);
    t->seed = seed;
    world_init(w, seed);
    office_init(&t->office, LINES_MAX);
    t->office.contracts[0] = (struct match_contract){.holders = w->holders,
                                                     .holder_count = MEMBERS,
                                                     .known = w->names,
                                                     .known_count = MEMBERS,
                                                     .holders_pay = true};
    t->office.fees = w->names[FEES];
    t->office.is_quiet = !options.is_verbose;
    t->is_careful = world_chance(w, 50);
    for (int who = 0; who < MEMBERS; who++) {
        t->released[who] = BEFORE_ALL;
    }
    const int first_source = world_below(w, SOURCES);
    const int next_source = (first_source + 1 + world_below(w, SOURCES - 1)) % SOURCES;
    const int change_day = 30 + world_below(w, DAYS);
    for (int day = 0; day < DAYS; day++) {
        t->source = &SOURCE_LIST[day < change_day ? first_source : next_source];
        live_day(t, day);
    }
    repair(t);
    office_done(&t->office);
    world_done(w);
}

static double percent(size_t part, size_t whole)
{
    return whole == 0 ? 0 : 100.0 * (double)part / (double)whole;
}

static void the_invariants_hold(void **state)
{
    struct treasurer *t = mem_new(1, sizeof *t);
    size_t payments = 0;
    for (uint64_t i = 0; i < options.count; i++) {
        play(t, options.seed + i);
    }
    free(t);
    for (size_t i = 0; i < SOURCES; i++) {
        printf("%s: a person decides %.1f %% of %zu payments\n", SOURCE_LIST[i].name,
               percent(counts.decisions[i], counts.payments[i]), counts.payments[i]);
        payments += counts.payments[i];
    }
    printf("%.1f %% of %zu imports are refused at first; keys give %.2f %% of payments to a "
           "neighbour\n",
           percent(counts.refused, counts.imports), counts.imports,
           percent(counts.misled, payments));
    assert_true(payments > 0);
}

int main(int count, char **words)
{
    for (int i = 1; i < count; i++) {
        if (strcmp(words[i], "--verbose") == 0) {
            options.is_verbose = true;
        } else if (i + 1 < count && strcmp(words[i], "--seed") == 0) {
            options.seed = strtoull(words[++i], NULL, 10);
        } else if (i + 1 < count && strcmp(words[i], "--count") == 0) {
            options.count = strtoull(words[++i], NULL, 10);
        } else {
            (void)fprintf(stderr, "usage: %s [--seed S] [--count N] [--verbose]\n", words[0]);
            return 2;
        }
    }
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_invariants_hold)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
