/* Alarms that events raise: one for each (code, node), until the cause is provably gone. */
#ifndef SERVER_MONITOR_ALARMS_H
#define SERVER_MONITOR_ALARMS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "server/monitor/alarm_list.h"

struct arena;
struct ledger_node;
struct node;

enum alarm_code {
#define ALARM_ENUM(code, name, end, meaning, remedy) ALARM_##code,
    ALARMS(ALARM_ENUM)
#undef ALARM_ENUM
        ALARM_COUNT,
};

enum { ALARM_NO_STEP = -1 };

/* An alarm that an event raised; those that follow from figures are computed for each status. */
struct raised {
    uint64_t since_ns; /* wall clock, of its step if it has steps; 0: a free place */
    uint64_t last_ns;  /* when it was last raised; monotonic: the wall clock may be what is wrong */
    enum alarm_code code;
    uint64_t node; /* whom it is about; 0: nobody knows */
    int step;      /* the one of EXPIRY_STEPS that was reached, or ALARM_NO_STEP */
    char text[256];
};

/* Raises the alarm of this code about this node, or renews it: one a pair. Not for those that
 * follow from figures. */
void alarm_raise(struct node *n, enum alarm_code code, uint64_t node, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* The same for what comes closer in steps: at each one it is a new alarm, in the log, too. */
void alarm_raise_step(struct node *n, enum alarm_code code, uint64_t node, int step,
                      const char *fmt, ...) __attribute__((format(printf, 5, 6)));
/* Its cause is provably gone. Harmless when it is not raised. */
void alarm_clear(struct node *n, enum alarm_code code, uint64_t node);
/* Is it raised? */
bool alarm_is_raised(const struct node *n, enum alarm_code code, uint64_t node);
/* Takes back those that end by themselves (alarm_list.h). */
void alarm_expire(struct node *n);
/* A copy of a text or a remedy with a name for each occurrence of a word. */
const char *alarm_fill(struct arena *a, const char *text, const char *word, struct bytes name);
/* "void-block"; a static text. */
const char *alarm_name(enum alarm_code code);
/* What fixes it, for the node concerned; NULL: nobody knows which it is. */
const char *alarm_remedy(enum alarm_code code, const struct ledger_node *about, struct arena *a);
/* The alarm of that name, the first if there are two; ALARM_COUNT: only a newer node knows it. */
enum alarm_code alarm_of_name(const char *name);

#endif
