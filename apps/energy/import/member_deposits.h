/* Members who take part again after their deposit was refunded.
 *
 * The contract refunds it a minute after a member's last meter has left, and no admission undoes
 * that. A change of meter or of days takes two events, and an import can stop between them. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_DEPOSITS_H
#define APPS_ENERGY_IMPORT_MEMBER_DEPOSITS_H

#include "apps/energy/import/member_trial.h"

/* Adds a notice for each whom the planned events bring back. Only the office knows whether she is
 * to hold a deposit again. DENIED, TIMEOUT. */
err member_deposits_report(struct member_trial *t) ERR_MUST_USE;

#endif
