/* What `concordat status` shows beyond the cluster's health: recent elections and latency, and the
 * installation with its verdict. The members are those of docs/reference/status.md. */
#ifndef CLI_COMMANDS_CLUSTER_STATUS_INSTALLATION_H
#define CLI_COMMANDS_CLUSTER_STATUS_INSTALLATION_H

#include <jansson.h>

#include "clients/core/profile.h"
#include "proto/service.h"

/* Adds `elections` and `commit_latency`, and with `history` also `hours` and `commit_minutes`. */
void status_add_recent(json_t *status, const struct status_reply *r, bool history);
void status_print_recent(const struct status_reply *r);

/* The latest election is printed with the rest; these are the others, and the series. */
void status_print_history(const struct status_reply *r);

/* A new object. It takes a reference to `gateways`, and asks a node for the paused contracts. */
json_t *status_installation(const struct profile *p, const struct status_reply *r, json_t *gateways,
                            enum health *ret_verdict);
void status_print_installation(const json_t *installation);

#endif
