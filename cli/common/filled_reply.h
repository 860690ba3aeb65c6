/* A node's reply for people, with the placeholders of its rejection reasons filled in. */
#ifndef CLI_COMMON_FILLED_REPLY_H
#define CLI_COMMON_FILLED_REPLY_H

#include "cli/common/session.h"

struct simulate_reply;
struct submit_reply;

/* Like show_reply. It asks for the version that decided only if a reason has a placeholder. JSON
 * has the reason as it is recorded, and so has the text if that version cannot be fetched. */
void filled_reply_show(struct session *s, const struct submit_reply *reply);

/* The same for show_simulation, which shows the reason if the node withholds its explanation. */
void filled_reply_show_simulation(struct session *s, struct simulate_reply *reply);

/* One line of text. */
struct event_outcome;
void filled_reply_show_outcome(struct session *s, uint64_t time_ns, struct event_outcome outcome);

#endif
