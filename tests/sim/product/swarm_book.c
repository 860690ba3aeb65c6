#include "tests/sim/product/swarm_book.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "consensus/consensus.h"
#include "ledger/state/brakes.h"
#include "ledger/state/level.h"
#include "rules/rules.h"
#include "tests/sim/product/model.h"

enum {
    COSTLY_TIMERS_MAX = 3, /* in a timer block: each costs over a third of its budget */
    PASSED_OVER_MAX = 3,   /* timer blocks in a row, within one term */
};

#define SOON_NS (60 * NS_PER_S)
#define LATE_NS ((uint64_t)(WEEK_S + 3) * NS_PER_S)
#define GRACE_MAX_S (UINT64_C(366) * 86400)

/* A timer's time is known only that well: postponed ones follow each other by nanoseconds, and a
 * resume may or may not postpone what its own block schedules. */
struct span {
    uint64_t earliest_ns, latest_ns;
};

struct swarm_timer {
    uint64_t position; /* of the record that scheduled it */
    uint32_t ordinal;
    bool breeds;
    struct span at;
    uint64_t scheduled, fired; /* heights; 0: it has not fired */
};

struct decision {
    enum brake_deed deed;
    uint64_t height, time_ns, grace_end_ns;
};

struct swarm_book {
    struct world *world;
    struct swarm_timer *timers; /* by position and ordinal */
    size_t timer_count;
    struct decision *decisions;
    size_t decision_count;
    struct ledger_head head; /* of the block that is being written */
    uint64_t term;           /* of that block */
    uint32_t passed_over;
};

struct swarm_book *swarm_book_new(struct world *w)
{
    struct swarm_book *b = mem_new(1, sizeof *b);
    b->world = w;
    return b;
}

void swarm_book_free(struct swarm_book *b)
{
    free(b->timers);
    free(b->decisions);
    free(b);
}

void swarm_book_cut(struct swarm_book *b, uint64_t height)
{
    while (b->decision_count > 0 && b->decisions[b->decision_count - 1].height > height) {
        b->decision_count--;
    }
    while (b->timer_count > 0 && b->timers[b->timer_count - 1].scheduled > height) {
        b->timer_count--;
    }
    for (size_t i = 0; i < b->timer_count; i++) {
        b->timers[i].fired = b->timers[i].fired > height ? 0 : b->timers[i].fired;
    }
}

/* ---- decisions ---- */

static bool is_cancel(enum brake_deed deed)
{
    return deed == DEED_CANCEL_ALL || deed == DEED_CANCEL_BREED;
}

bool swarm_book_is_paused(const struct swarm_book *b)
{
    size_t end = b->decision_count;
    while (end > 0 && is_cancel(b->decisions[end - 1].deed)) {
        end--;
    }
    return end > 0 && b->decisions[end - 1].deed == DEED_PAUSE;
}

bool swarm_book_was_stopped(const struct swarm_book *b)
{
    return b->decisions != NULL;
}

bool swarm_book_stopped_between(const struct swarm_book *b, uint64_t first, uint64_t last)
{
    bool stopped = false;
    for (size_t i = 0; i < b->decision_count && b->decisions[i].height <= last; i++) {
        const struct decision *d = &b->decisions[i];
        if (d->height > first) {
            stopped = stopped || d->deed == DEED_PAUSE || is_cancel(d->deed);
        } else if (!is_cancel(d->deed)) {
            stopped = d->deed == DEED_PAUSE;
        }
    }
    return stopped;
}

const char *swarm_book_clause(const struct swarm_book *b, enum brake_deed deed)
{
    if (deed == DEED_PAUSE) {
        return swarm_book_is_paused(b) ? "35.2" : NULL;
    }
    return is_cancel(deed) || swarm_book_is_paused(b) ? NULL : "35.3";
}

/* A pause that begins in a grace period extends the pause before it. */
static uint64_t default_grace_s(const struct swarm_book *b)
{
    uint64_t begin_ns = 0;
    uint64_t grace_end_ns = 0;
    for (size_t i = 0; i < b->decision_count; i++) {
        const struct decision *d = &b->decisions[i];
        begin_ns = d->deed == DEED_PAUSE && d->time_ns >= grace_end_ns ? d->time_ns : begin_ns;
        grace_end_ns = is_cancel(d->deed) ? grace_end_ns : d->grace_end_ns;
    }
    const uint64_t seconds = ((b->head.time_ns - begin_ns) / NS_PER_S) + 1;
    return seconds < GRACE_MAX_S ? seconds : GRACE_MAX_S;
}

void swarm_book_decide(struct swarm_book *b, enum brake_deed deed)
{
    struct counts *counts = &b->world->counts;
    struct decision d = {.deed = deed, .height = b->head.height, .time_ns = b->head.time_ns};
    if (deed == DEED_RESUME_BRIEF_GRACE || deed == DEED_RESUME_DEFAULT_GRACE) {
        const uint64_t grace_s =
            deed == DEED_RESUME_BRIEF_GRACE ? BRIEF_GRACE_S : default_grace_s(b);
        d.grace_end_ns = (((d.time_ns + NS_PER_S - 1) / NS_PER_S) + grace_s) * NS_PER_S;
    }
    for (size_t i = 0; deed != DEED_PAUSE && !is_cancel(deed) && i < b->decision_count; i++) {
        const uint64_t announced_ns = b->decisions[i].grace_end_ns;
        if (announced_ns > d.time_ns && announced_ns > d.grace_end_ns) {
            d.grace_end_ns = announced_ns; /* a resume shortens no grace period */
        }
    }
    b->decisions = mem_resize(b->decisions, b->decision_count + 1, sizeof *b->decisions);
    b->decisions[b->decision_count++] = d;
    counts->contracts_paused += deed == DEED_PAUSE;
    counts->graces += d.grace_end_ns != 0;
    counts->cancellations += is_cancel(deed);
}

/* ---- timers ---- */

static uint64_t later(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* Its time after the decisions so far. False: one of them has cancelled it. */
static bool follow(const struct swarm_book *b, const struct swarm_timer *t, struct span *ret)
{
    *ret = t->at;
    for (size_t i = b->decision_count; i > 0 && b->decisions[i - 1].height >= t->scheduled; i--) {
        const struct decision *d = &b->decisions[i - 1];
        if (d->deed == DEED_CANCEL_ALL || (d->deed == DEED_CANCEL_BREED && t->breeds)) {
            return false;
        }
        ret->earliest_ns = later(ret->earliest_ns, d->height > t->scheduled ? d->grace_end_ns : 0);
        ret->latest_ns = later(ret->latest_ns, d->grace_end_ns + NS_PER_MS);
    }
    return true;
}

uint64_t swarm_book_waiting(const struct swarm_book *b, uint64_t due_ns)
{
    uint64_t count = 0;
    for (size_t i = 0; i < b->timer_count; i++) {
        struct span at;
        count += b->timers[i].fired == 0 && follow(b, &b->timers[i], &at) && at.latest_ns <= due_ns;
    }
    return count;
}

static struct swarm_timer *find(const struct swarm_book *b, const struct record *r)
{
    for (size_t i = b->timer_count; i > 0; i--) {
        struct swarm_timer *t = &b->timers[i - 1];
        if (t->position == r->schedule_position && t->ordinal == r->index) {
            return t;
        }
    }
    violation(b->world, "record %llu is of a timer that nobody scheduled",
              (unsigned long long)r->position);
}

/* Returns the time that it has. */
static struct span fire(struct swarm_book *b, const struct record *r)
{
    struct swarm_timer *t = find(b, r);
    struct span at;
    const char *wrong = !follow(b, t, &at)            ? "was cancelled"
                        : t->fired != 0               ? "has fired before"
                        : r->time_ns < at.earliest_ns ? "is not due, or was postponed"
                                                      : NULL;
    if (wrong != NULL) {
        violation(b->world, "record %llu is of a timer that %s", (unsigned long long)r->position,
                  wrong);
    }
    t->fired = r->height;
    b->world->counts.postponed_timers += at.earliest_ns != t->at.earliest_ns;
    return at;
}

static bool is_action(const struct ledger_record *r, const char *action)
{
    return bytes_equal(r->outcome.action, bytes_text(action));
}

static uint32_t count_schedules(struct bytes effects)
{
    static const char WORD[] = "[\"schedule\"";
    uint32_t count = 0;
    for (size_t i = 0; i + strlen(WORD) <= effects.size; i++) {
        count += memcmp(effects.data + i, WORD, strlen(WORD)) == 0;
    }
    return count;
}

static void take_record(struct swarm_book *b, const struct ledger_record *r)
{
    if (swarm_book_is_paused(b)) {
        violation(b->world, "record %llu is of a paused contract",
                  (unsigned long long)r->record.position);
    }
    const bool is_timer = r->record.kind == RECORD_TIMER;
    const struct span now =
        is_timer ? fire(b, &r->record) : (struct span){r->record.time_ns, r->record.time_ns};
    const uint64_t delay_ns = is_action(r, "sow_late") ? LATE_NS : SOON_NS;
    const uint32_t count = count_schedules(r->effects_json);
    b->timers = mem_resize(b->timers, b->timer_count + count + 1, sizeof *b->timers);
    for (uint32_t i = 0; i < count; i++) {
        b->timers[b->timer_count++] = (struct swarm_timer){
            .position = r->record.position,
            .ordinal = i,
            .breeds = is_timer || i == 0,
            .at = {now.earliest_ns + delay_ns, now.latest_ns + delay_ns},
            .scheduled = r->record.height,
        };
    }
}

/* ---- blocks ---- */

void swarm_book_excuse_wait(struct swarm_book *b)
{
    b->passed_over = 0;
}

static void check_timer_block(struct swarm_book *b, const struct machine *m,
                              const struct ledger_records *records)
{
    size_t costly = 0;
    size_t of_governance = 0;
    for (size_t i = 0; i < records->count; i++) {
        costly += is_action(&records->records[i], "toil");
        of_governance += bytes_equal(records->records[i].record.contract, bytes_text("ledger"));
    }
    if (costly > COSTLY_TIMERS_MAX || records->count > RULES_TIMERS_MAX) {
        violation(b->world, "block %llu fires %zu timers, of which %zu are costly",
                  (unsigned long long)b->head.height, records->count, costly);
    }
    const bool passes_over = of_governance == records->count &&
                             ledger_brake(m->ledger, bytes_text(SWARM_CONTRACT)).stopped_ns == 0 &&
                             swarm_book_waiting(b, b->head.time_ns) > 0;
    b->passed_over = passes_over ? b->passed_over + 1 : 0;
    if (b->passed_over > PASSED_OVER_MAX) {
        violation(b->world, "%u timer blocks in a row are of governance, while others are due",
                  b->passed_over);
    }
}

void swarm_book_block(struct swarm_book *b, const struct machine *m, const struct ledger_result *r,
                      const struct ledger_records *records)
{
    /* A new leader does not know whose turn it is, and begins with governance. */
    const uint64_t term =
        m->consensus == NULL ? 0 : consensus_term_at(m->consensus, ledger_applied_index(m->ledger));
    if (term != b->term) {
        swarm_book_excuse_wait(b);
    }
    b->term = term;
    b->head = r->head;
    for (size_t i = 0; i < records->count; i++) {
        if (bytes_equal(records->records[i].record.contract, bytes_text(SWARM_CONTRACT))) {
            take_record(b, &records->records[i]);
        }
    }
    if (model_ledger_level(m->model) >= LEVEL_5 && r->applied_count == 0 && r->timers > 0) {
        check_timer_block(b, m, records);
    }
}
