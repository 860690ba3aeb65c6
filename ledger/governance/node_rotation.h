/* The rotation of a node's keys, for the leader that admits it. From level 6 on, `node_update` ends
 * the previous keys, so the node takes no part until its operator has installed the new ones. */
#ifndef LEDGER_GOVERNANCE_NODE_ROTATION_H
#define LEDGER_GOVERNANCE_NODE_ROTATION_H

#include "ledger/ledger.h"

/* Whether the envelope asks for such an update, proposes one or votes for one. */
bool node_rotation_asked(const struct ledger *l, struct bytes envelope, struct arena *a);

#endif
