/* Alarms that events raise: one for each (code, node), until the cause is provably gone. */
#ifndef SERVER_MONITOR_ALARMS_H
#define SERVER_MONITOR_ALARMS_H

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

/* An alarm that an event raised. Alarms that follow from metrics are computed for each status. */
struct raised {
    uint64_t since_ns; /* wall clock, of the latest step if any; 0 in a free slot */
    uint64_t last_ns;  /* when it was last raised; monotonic, since the wall clock may be wrong */
    enum alarm_code code;
    uint64_t node; /* the node concerned; 0: unknown */
    int step;      /* the one of EXPIRY_STEPS that was reached, or ALARM_NO_STEP */
    char text[256];
};

/* Raises or renews the alarm for this code and node. It is not for alarms that follow from
 * metrics. */
void alarm_raise(struct node *n, enum alarm_code code, uint64_t node, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* The same for a deadline that approaches in steps. Each step is a new alarm, and is logged. */
void alarm_raise_step(struct node *n, enum alarm_code code, uint64_t node, int step,
                      const char *fmt, ...) __attribute__((format(printf, 5, 6)));
/* Clears an alarm whose cause is provably gone. Does nothing if it is not raised. */
void alarm_clear(struct node *n, enum alarm_code code, uint64_t node);
bool alarm_is_raised(const struct node *n, enum alarm_code code, uint64_t node);
/* Clears the alarms that expire by themselves (alarm_list.h). */
void alarm_expire(struct node *n);
/* Returns a copy of `text` in which each `word` is replaced with `name`. */
const char *alarm_fill(struct arena *a, const char *text, const char *word, struct bytes name);
/* Returns a static text such as "void-block". */
const char *alarm_name(enum alarm_code code);
/* Returns the remedy for the node concerned. `about` is NULL if that node is unknown. */
const char *alarm_remedy(enum alarm_code code, const struct ledger_node *about, struct arena *a);
/* Returns the first alarm of that name, or ALARM_COUNT if only a newer release knows it. */
enum alarm_code alarm_of_name(const char *name);

#endif
