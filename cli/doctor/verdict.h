/* The verdict on an installation: the cluster's health, lowered by what no node raises an alarm
 * for. This is the only place that decides it; the operator's page shows the command's result. */
#ifndef CLI_DOCTOR_VERDICT_H
#define CLI_DOCTOR_VERDICT_H

#include <jansson.h>

#include "base/arena.h"
#include "clients/core/mail_state.h"
#include "proto/service.h"

struct verdict_on_installation {
    enum health health;
    json_t *findings; /* owned: {"code", "node", "text", "remedy"}, like alarms */
};

/* `gateways` is the result of gateway_survey.h. */
struct verdict_on_installation verdict_decide(const struct status_reply *r, const json_t *gateways);

/* Applies lab_remedy (base/lab.h) to the "remedy" of each finding. */
void verdict_adapt_to_lab(struct arena *a, json_t *findings, const char *profile);

/* When a node's last verified backup was taken, and its records. Releases before 0.5 tell only of
 * the answering node's. */
struct verified_backup {
    uint64_t time_ns, records; /* 0: none is known */
};
struct verified_backup verdict_backup_of(const struct status_reply *r, const struct node_status *n);

enum { VERDICT_DURATION_SIZE = 32 };

/* "90 s", "12 min", "5 h" or "3 d", rounded down. Returns `text`. */
const char *verdict_duration(json_int_t seconds, char text[VERDICT_DURATION_SIZE]);

enum { VERDICT_MAIL_SIZE = 512 };

/* Words for a state of mail_state.h. The first two return `text`; a problem's continues "the mail
 * service ...". */
const char *verdict_mail_queue(const json_t *state, char text[VERDICT_MAIL_SIZE]);
const char *verdict_mail_problem(const json_t *state, enum mail_problem problem,
                                 char text[VERDICT_MAIL_SIZE]);
const char *verdict_mail_remedy(enum mail_problem problem);

#endif
