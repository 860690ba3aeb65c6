/* Evaluates a contract's events on this machine, from the empty state. That answers what depends
 * only on its text, such as the retention period, without reading or recording anything. */
#ifndef APPS_COMMON_RETENTION_OFFLINE_H
#define APPS_COMMON_RETENTION_OFFLINE_H

#include <jansson.h>

#include "rules/model/civil.h"
#include "rules/rules.h"

/* Refers to itself, so it must not be copied. */
struct offline {
    struct rules_run *run;
    char now[CIVIL_TIME_TEXT_MAX];
    bool accepted;
};

void offline_init(struct offline *o, const struct rules_program *program, uint64_t now_ns);
void offline_done(struct offline *o);

/* Frees the signers and arguments. Later events see the effects of an accepted one. */
bool offline_accepts(struct offline *o, const char *action, json_t *signers, json_t *arguments);

#endif
