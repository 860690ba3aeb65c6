/* Removes other people's data from the outcomes of a dry run. Effects and traces are filtered
 * where they are encoded (access_control.h). */
#ifndef SERVER_ACCESS_REDACT_H
#define SERVER_ACCESS_REDACT_H

#include "ledger/apply/simulate.h"
#include "server/access/access_control.h"

/* Drops the due timers of which the caller may read nothing: a dry run at a later time would list
 * everybody's. Replaces a rejection that states the balance of an account that it may not read. */
void redact_simulation(const struct sight *who, struct ledger_simulation *simulation,
                       struct arena *arena);

#endif
