/* One wrong clock or one full disk raises several alarms. People are shown them as one finding: the
 * alarm whose remedy covers the others, with those below it. JSON and metrics keep every alarm. */
#ifndef CLI_DOCTOR_ALARM_GROUPS_H
#define CLI_DOCTOR_ALARM_GROUPS_H

#include "proto/service.h"

/* The index of the alarm that heads this one's finding; its own, if it heads one itself. */
size_t alarm_group_head(const struct status_reply *r, size_t index);

#endif
