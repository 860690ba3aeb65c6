/* Alarms that events raise: one for each (code, node), with since when and when last, until the
 * cause is provably gone. Those that follow from figures (disk, certificate, silence) are computed
 * for each status instead. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/arena.h"
#include "base/instance.h"
#include "base/lab.h"
#include "base/log.h"
#include "base/require.h"
#include "server/parts.h"

enum end { END_FIGURES, END_CAUSE, END_MEMBER, END_QUIET };

static const struct {
    const char *name, *remedy;
    enum end end;
} LIST[ALARM_COUNT] = {
#define ALARM_ROW(code, name, end, meaning, remedy) {name, remedy, END_##end},
    ALARMS(ALARM_ROW)
#undef ALARM_ROW
};

/* The place of the alarm of this code about this node, or ALARMS_RAISED_MAX. */
static size_t place_of(const struct node *n, enum alarm_code code, uint64_t node)
{
    size_t i = 0;
    while (i < ALARMS_RAISED_MAX &&
           (n->raised[i].since_ns == 0 || n->raised[i].code != code || n->raised[i].node != node)) {
        i++;
    }
    return i;
}

static struct raised *find(struct node *n, enum alarm_code code, uint64_t node)
{
    size_t at = place_of(n, code, node);
    return at == ALARMS_RAISED_MAX ? NULL : &n->raised[at];
}

bool alarm_is_raised(const struct node *n, enum alarm_code code, uint64_t node)
{
    return place_of(n, code, node) < ALARMS_RAISED_MAX;
}

/* A free place, or that of the alarm which was not heard of for longest: ids of nodes are not
 * reused, so over the years there may be more pairs than places. */
static struct raised *place(struct node *n)
{
    struct raised *oldest = &n->raised[0];
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        struct raised *r = &n->raised[i];
        if (r->since_ns == 0) {
            return r;
        }
        oldest = r->last_ns < oldest->last_ns ? r : oldest;
    }
    return oldest;
}

const char *alarm_fill(struct arena *a, const char *text, const char *word, struct bytes name)
{
    for (const char *at = text; (at = strstr(at, word)) != NULL;) {
        const size_t before = (size_t)(at - text);
        text = arena_printf(a, "%.*s%.*s%s", (int)before, text, (int)name.size,
                            (const char *)name.data, at + strlen(word));
        at = text + before + name.size;
    }
    return text;
}

/* Who reads logs alone finds what mends it, too. */
static void log_alarm(struct node *n, const struct raised *r)
{
    struct arena a;
    arena_init(&a, 1 << 16);
    const struct ledger_node *about = members_find(n, r->node);
    const char *remedy = alarm_remedy(r->code, about, &a);
    if (n->ledger != NULL && lab_is_origin(ledger_origin(n->ledger))) {
        remedy = lab_remedy(&a, remedy, about == NULL ? "" : arena_text(&a, about->name), "");
    }
    log_error("alarm: %s; remedy: %s", r->text, remedy);
    arena_done(&a);
}

static void __attribute__((format(printf, 3, 0)))
raise_alarm(struct node *n, const struct raised *what, const char *fmt, va_list ap)
{
    require(n != NULL);
    require(what->code < ALARM_COUNT && LIST[what->code].end != END_FIGURES);
    struct raised *r = find(n, what->code, what->node);
    uint64_t now = clock_wall_ns(&n->clock);
    bool first = r == NULL || r->step != what->step;
    r = r == NULL ? place(n) : r;
    if (first) {
        *r = *what;
        r->since_ns = now == 0 ? 1 : now;
    }
    vsnprintf(r->text, sizeof r->text, fmt, ap);
    r->last_ns = clock_monotonic_ns(&n->clock);
    if (first) {
        log_alarm(n, r);
    }
}

void alarm_raise(struct node *n, enum alarm_code code, uint64_t node, const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    raise_alarm(n, &(struct raised){.code = code, .node = node, .step = ALARM_NO_STEP}, fmt, ap);
    va_end(ap);
}

void alarm_raise_step(struct node *n, enum alarm_code code, uint64_t node, int step,
                      const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    raise_alarm(n, &(struct raised){.code = code, .node = node, .step = step}, fmt, ap);
    va_end(ap);
}

void alarm_clear(struct node *n, enum alarm_code code, uint64_t node)
{
    struct raised *r = find(n, code, node);
    if (r != NULL) {
        log_info("alarm is over: %s", r->text);
        r->since_ns = 0;
    }
}

/* What a node did that is not in the ledger's table any more is nobody's concern. */
static bool is_over(struct node *n, const struct raised *r, uint64_t now)
{
    enum end end = LIST[r->code].end;
    bool gone = r->node != 0 && members_find(n, r->node) == NULL;
    bool quiet = now > r->last_ns && now - r->last_ns > ALARM_CLOCK_NS;
    return (gone && end != END_CAUSE) || (quiet && end == END_QUIET);
}

void alarm_expire(struct node *n)
{
    uint64_t now = clock_monotonic_ns(&n->clock);
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        struct raised *r = &n->raised[i];
        if (r->since_ns != 0 && is_over(n, r, now)) {
            alarm_clear(n, r->code, r->node);
        }
    }
}

const char *alarm_name(enum alarm_code code)
{
    require(code < ALARM_COUNT);
    return LIST[code].name;
}

const char *alarm_remedy(enum alarm_code code, const struct ledger_node *about, struct arena *a)
{
    require(code < ALARM_COUNT);
    const char *remedy = instance_remedy(a, LIST[code].remedy, instance_own());
    return about == NULL ? remedy
                         : alarm_fill(a, alarm_fill(a, remedy, "NODE", about->name), "INSTITUTION",
                                      about->institution);
}

enum alarm_code alarm_of_name(const char *name)
{
    enum alarm_code code = 0;
    while (code < ALARM_COUNT && strcmp(LIST[code].name, name) != 0) {
        code++;
    }
    return code;
}
