/* Whether the institutions have removed the node whose data is on this machine. */
#ifndef CLI_DOCTOR_REMOVAL_H
#define CLI_DOCTOR_REMOVAL_H

#include "clients/core/profile.h"
#include "server/config/config.h"

enum removal_state {
    REMOVAL_UNKNOWN, /* the data records no removal, and no node of its ledger tells */
    REMOVAL_NONE,    /* the ledger has the node */
    REMOVAL_PENDING, /* it is decided, but the node is still in the Raft configuration */
    REMOVAL_DONE,
};

struct removal {
    enum removal_state state;
    bool has_ledger_id;
    uint8_t ledger_id[32]; /* of the node's genesis */
};

/* Asks the ledger, if the profile (which may be NULL) is of the node's ledger and is accepted.
 * Otherwise it goes by the reason that the node noted when it stopped. */
struct removal removal_find(const struct config *c, const struct profile *p);

#endif
