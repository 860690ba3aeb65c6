/* Finds the item for which an event with a list is rejected. The recorded outcome names only the
 * clause, so this tries ever shorter beginnings of the list in dry runs. */
#ifndef CLI_COMMON_REJECTED_ITEM_H
#define CLI_COMMON_REJECTED_ITEM_H

#include "clients/core/contract_fetch.h"
#include "proto/envelope.h"

/* Says which item it is, after `prefix`. Says nothing unless the items before it are accepted, or
 * if the profile may not make dry runs. The program has typed the event. Leaves the session's
 * refusal as it was, and may reset its arena. */
void rejected_item_print(struct session *s, const struct rules_program *program, struct bytes owner,
                         const struct event *event, const char *prefix);

/* The same for a request of one event that has this outcome. */
struct event_outcome;
void rejected_item_print_request(struct session *s, const struct body *body,
                                 const struct event_outcome *outcome);

#endif
