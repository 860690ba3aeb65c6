/* Closed parties (level 4). `party_close` revokes a party's keys and marks its name. The sweep that
 * prunes that block deletes the party, unless it was given a key again. Only a hash of the name
 * stays, so that nobody inherits its balances or replays its requests.
 *
 * FAMILY_META   "closed/", name                      u8 version, u64 height
 *               "reserved/", SHA-256 of the name     u8 version */
#ifndef LEDGER_STATE_CLOSED_H
#define LEDGER_STATE_CLOSED_H

#include "ledger/ledger.h"

#define CLOSED_PREFIX "closed/"

/* Marks the name as closed by the block being applied. */
void closed_mark(struct ledger *l, struct bytes name);

/* Whether a sweep has deleted a party of that name. */
bool closed_name_reserved(struct ledger *l, struct bytes name);

/* Deletes the party if it was closed below the cut and has had no key since. At the end of a block
 * only; the caches of parties and names must be emptied once that is committed. */
void closed_sweep(struct ledger *l, struct bytes name);

#endif
