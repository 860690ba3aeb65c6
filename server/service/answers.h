/* Outcomes and answers of the ledger as messages for clients. */
#ifndef SERVER_SERVICE_ANSWERS_H
#define SERVER_SERVICE_ANSWERS_H

#include "ledger/ledger.h"
#include "proto/service.h"

struct node;

/* Converts an outcome to its message, which points into `from` or the arena. */
struct event_outcome services_outcome(const struct ledger_outcome *from, struct arena *a);
/* Encodes the answer to a request as a SubmitReply, which always fits a message; receipt may be
 * empty. */
void services_answer(const struct ledger_answer *a, bool duplicate, struct bytes receipt,
                     struct arena *arena, struct buf *ret);

#endif
