/* The parties of an institution that has left. From level 6 on, none of their keys is valid, also
 * if it left at an earlier level. No key is rewritten, since an institution can have millions:
 * whoever accepts a key asks here. `name_assign` gives such a party to a member, which registers
 * new keys for it. Use this module only on the event loop. */
#ifndef LEDGER_STATE_FORMER_MEMBERS_H
#define LEDGER_STATE_FORMER_MEMBERS_H

#include "ledger/ledger.h"

/* Whether the keys of that institution's parties are invalid in the block of that height. */
bool former_member_at(const struct ledger *l, struct bytes institution, uint64_t height);

/* The same for the next block. */
bool former_member(const struct ledger *l, struct bytes institution);

#endif
