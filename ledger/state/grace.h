/* The grace period after a pause, in which people make up for deadlines that they could not meet.
 *
 * The ledger cannot see a deadline: it is a comparison with `now` somewhere in a contract. So a
 * signed event is also tried as if it had arrived during the outage, at its beginning and as far
 * into it as the grace period has run. The second time reopens a window, such as a vote, that lay
 * wholly inside the outage. An earlier time counts if the event is accepted then, and
 *
 *   - the contract does not accept it at the present time, or
 *   - anyone may sign it, and it then posts other amounts. A contract may accept a late claim in
 *     order to deny it, or charge for the delay. Any other difference leaves the present time,
 *     since dates, answers and deadlines for others must not be put back.
 *
 * The state, the version and the legal date are always those of the present. Timers that would
 * punish the delay wait until the period ends (ledger/governance/govern_brakes.c). */
#ifndef LEDGER_STATE_GRACE_H
#define LEDGER_STATE_GRACE_H

#include "ledger/state/brakes.h"

/* Moves the event's time into the outage, if that is due. Changes no state. */
void grace_choose_time(const struct brake_status *status, const struct rules_program *program,
                       const struct rules_store *store, struct rules_event *event);

#endif
