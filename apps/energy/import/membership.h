/* The days on which a meter takes part, and the `admit` and `leave` events that change them.
 *
 * This models the tables `point` and `stay` of community.rules. The contract cannot delete a row,
 * so a wrong one is overwritten. */
#ifndef APPS_ENERGY_IMPORT_MEMBERSHIP_H
#define APPS_ENERGY_IMPORT_MEMBERSHIP_H

#include "base/arena.h"
#include "rules/model/civil.h"

/* `leave` cannot end a span before the calendar's second day, so the first day is ignored. */
enum { SPAN_ALWAYS = CIVIL_DAY_MIN + 1, SPAN_NEVER = CIVIL_DAY_MAX };

/* From `since` to the day before `until`; empty unless since < until. */
struct span {
    int32_t since, until;
};

/* Ascending by `since`. */
struct spans {
    struct span *items;
    size_t count;
};

/* Adds days. The spans stay nonempty, and do not touch each other. */
void spans_add(struct spans *s, struct span days, struct arena *a);
bool spans_overlap(struct spans s, struct span days);

/* The first day that only one of them has, or SPAN_NEVER. */
int32_t spans_first_difference(struct spans a, struct spans b);

struct membership_step {
    bool admits;
    int32_t day; /* the first day of `admit`, or the last day of `leave` */
    struct membership_step *next;
};

struct membership {
    struct arena *arena;
    bool admitted;
    struct span current; /* overrides the rows from its first day on */
    struct spans rows;   /* each applies until the next one begins */
    struct membership_step *steps, *last_step;
};

void membership_set_row(struct membership *m, struct span row);

/* Applies an admission. `since` is CIVIL_DAY_MIN if it names no day. */
void membership_admit(struct membership *m, int32_t since);

struct spans membership_days(const struct membership *m);

/* Applies and appends the steps that give an admitted meter exactly these days. */
void membership_change(struct membership *m, struct spans wanted);

/* Frees the seat of a meter without a last day until the last step, and keeps its days. */
void membership_lend_seat(struct membership *m);

#endif
