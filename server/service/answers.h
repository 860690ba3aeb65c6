/* Outcomes and answers of the ledger as messages for clients. */
#ifndef SERVER_SERVICE_ANSWERS_H
#define SERVER_SERVICE_ANSWERS_H

#include "ledger/ledger.h"
#include "proto/service.h"

struct node;

/* An outcome as the services tell it; views stay those of the ledger, or lie in the arena. */
struct event_outcome services_outcome(const struct ledger_outcome *from, struct arena *a);
/* Encodes the answer to a request as a SubmitReply, which always fits a message; receipt may be
 * empty. */
void services_answer(const struct ledger_answer *a, bool duplicate, struct bytes receipt,
                     struct arena *arena, struct buf *ret);

#endif
