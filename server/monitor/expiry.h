/* Alarms for expiring certificates and CAs. Each is raised early, and again at each step of
 * EXPIRY_STEPS (server/monitor/alarm_list.h). */
#ifndef SERVER_MONITOR_EXPIRY_H
#define SERVER_MONITOR_EXPIRY_H

#include <stdint.h>

#include "server/monitor/alarms.h"

/* The severity of a step, as in the alerts of deploy/monitoring. */
enum expiry_weight { EXPIRY_INFO, EXPIRY_WARNING, EXPIRY_CRITICAL };

struct expiry_step {
    int days; /* the step begins when fewer are left; 0: expired */
    enum expiry_weight weight;
};

/* Returns the whole days until ends_s, rounded down, so the result is negative after expiry. */
int64_t expiry_days(int64_t ends_s, int64_t now_s);

/* Returns the last step that was reached, or NULL if none was. */
const struct expiry_step *expiry_step(int64_t days_left);

/* Raises the alarm CERTIFICATE or AUTHORITY about that node or its institution, or clears it if no
 * step is reached. */
void expiry_update_alarm(struct node *n, enum alarm_code code, const struct ledger_node *about,
                         int64_t days_left);

/* Call it once a second. Checks the expiry that each node reports for its certificate. */
void expiry_second(struct node *n);

#endif
