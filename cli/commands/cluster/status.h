/* What the nodes say of themselves and of each other. */
#ifndef CLI_COMMANDS_CLUSTER_STATUS_H
#define CLI_COMMANDS_CLUSTER_STATUS_H

#include "clients/core/profile.h"
#include "proto/service.h"

/* Asks the nodes of the profile, or only the one of that name, until one has a quorum; else the
 * answer that is best. *ret lives in the arena. What client_ask says when none answers. */
err status_ask(const struct profile *p, const char *only, struct arena *a,
               struct status_reply **ret, struct errtext *reterr) ERR_MUST_USE;

/* "leader", "voter", ... */
const char *status_role(enum node_role role);

/* "good", "degraded" or "no quorum". */
const char *status_health_name(enum health health);

#endif
