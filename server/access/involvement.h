/* Whose data a record's effects are, for a person's export and erasure. A row, account or emitted
 * event refers to the parties in it and to those that the read policy finds from it. Parties of
 * the contract's header do not count as other people. Loop thread only. */
#ifndef SERVER_ACCESS_INVOLVEMENT_H
#define SERVER_ACCESS_INVOLVEMENT_H

#include "server/access/access_control.h"

struct involvement {
    bool party;  /* an effect refers to the party */
    bool others; /* an effect refers to somebody else */
    /* An effect is part of somebody else's file: it refers only to others, and either the policy
     * opens it to their representatives, or the party has an effect on the same table or family. */
    bool shared;
};

/* Considers all effects, including those that the caller may not read. */
struct involvement involvement_of(const struct principal *s, const struct ledger_record *r,
                                  struct bytes party);

#endif
