/* The registered parties, in the order of their names. */
#ifndef LEDGER_QUERY_PARTY_LIST_H
#define LEDGER_QUERY_PARTY_LIST_H

#include "ledger/ledger.h"

/* The party's views end with the call. False: no more. */
typedef bool ledger_party_visitor(void *ctx, const struct ledger_party *party);

/* Visits the parties whose names come after `after`, without filling the cache. CORRUPT, IO. */
err ledger_each_party(const struct ledger *l, struct bytes after, ledger_party_visitor *visit,
                      void *ctx, struct errtext *reterr) ERR_MUST_USE;

#endif
