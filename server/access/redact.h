/* Removes other people's data from the outcomes of a dry run. Effects and traces are filtered
 * where they are encoded (access_control.h). */
#ifndef SERVER_ACCESS_REDACT_H
#define SERVER_ACCESS_REDACT_H

#include "ledger/apply/simulate.h"
#include "server/access/inputs.h"

/* Drops the due timers of which the caller may read nothing: a dry run at a later time would list
 * everybody's. Replaces a rejection that states the balance of an account that it may not read.
 * Leaves only the outcome, without its step count, of an event that may depend on a secret table.
 * `probes` has an item for each event, also afterwards; `secret` then marks these events. */
void redact_simulation(const struct principal *who, struct ledger_simulation *simulation,
                       struct inputs_probe *probes, struct arena *arena);

#endif
