/* What ends on a day that is known, authorities and certificates: who has to act is told in good
 * time, and again at each step of EXPIRY_STEPS (server/monitor/alarm_list.h). */
#ifndef SERVER_MONITOR_EXPIRY_H
#define SERVER_MONITOR_EXPIRY_H

#include <stdint.h>

#include "server/monitor/alarms.h"

/* How much a step weighs for monitors, as the alerts of deploy/monitoring say it. */
enum expiry_weight { EXPIRY_INFO, EXPIRY_WARNING, EXPIRY_CRITICAL };

struct expiry_step {
    int days; /* fewer are left; 0: it has ended */
    enum expiry_weight weight;
};

/* Whole days until then, rounded down: under 0 once it has ended. */
int64_t expiry_days(int64_t ends_s, int64_t now_s);

/* The last step that was reached; NULL: there is time. */
const struct expiry_step *expiry_step(int64_t days_left);

/* Raises the alarm, which is CERTIFICATE or AUTHORITY, about this node or its institution, or takes
 * it back while there is time. */
void expiry_tell(struct node *n, enum alarm_code code, const struct ledger_node *about,
                 int64_t days_left);

/* Each second: the certificates of all nodes, as each says of its own. */
void expiry_second(struct node *n);

#endif
