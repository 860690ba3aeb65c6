/* `concordat status` for several ledgers: finds their profiles, and sums up. */
#ifndef CLI_COMMANDS_CLUSTER_STATUS_LEDGERS_H
#define CLI_COMMANDS_CLUSTER_STATUS_LEDGERS_H

#include <jansson.h>

#include "cli/common/command.h"
#include "clients/core/profile.h"
#include "proto/service.h"

struct ledger_report {
    int code;           /* the exit code for this ledger alone */
    enum health health; /* that sets the code, if a node has answered */
    json_t *json;       /* with --json, a new reference; otherwise the table is printed */
    err error;
    struct errtext why;
};

typedef void ledger_reporter(const struct given *g, struct profile *p, struct ledger_report *ret);

/* A ledger that does not answer, or whose profile cannot be read, is named among the others.
 * Returns the worst exit code. */
int status_of_ledgers(const struct given *g, ledger_reporter *report);

#endif
