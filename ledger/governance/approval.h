/* Counts the institutions that have signed a governance request, without deciding it. A request
 * with too few signatures would be recorded as rejected, which uses up its id; so clients ask
 * first. Not part of apply. Use this module only on the event loop. */
#ifndef LEDGER_GOVERNANCE_APPROVAL_H
#define LEDGER_GOVERNANCE_APPROVAL_H

#include "ledger/ledger.h"
#include "proto/approval.h"
#include "proto/envelope.h"

/* Returns the approval of the event that lacks the most signatures, or all zeros if no event needs
 * several institutions. The lists are in the arena, and their names are views of the ledger. */
struct approval govern_approval(const struct ledger *l, const struct envelope *e, struct arena *a);

#endif
