/* The registered parties, in the order of their names. */
#ifndef LEDGER_QUERY_PARTY_LIST_H
#define LEDGER_QUERY_PARTY_LIST_H

#include "ledger/ledger.h"

/* Returns false to stop the iteration. The party's views are valid only during the call. */
typedef bool ledger_party_visitor(void *ctx, const struct ledger_party *party);

/* Visits the parties whose names come after `after`, without filling the cache. Fails with CORRUPT
 * or IO. */
err ledger_each_party(const struct ledger *l, struct bytes after, ledger_party_visitor *visit,
                      void *ctx, struct errtext *reterr) ERR_MUST_USE;

#endif
