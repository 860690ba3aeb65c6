/* Keeps non-hosting members from reading a ledger whose genesis had one. Its data is for the hosts
 * alone, whoever joins or loses a node later. In any other ledger every member may read, with or
 * without a node. Loop thread only. */
#ifndef SERVER_MEMBERS_HOSTS_H
#define SERVER_MEMBERS_HOSTS_H

#include "base/bytes.h"

struct node;

/* Whether the certificates of that institution are refused, because it has no node. */
bool hosts_exclude_institution(const struct node *n, struct bytes institution);

/* Whether that party gets no person's session, because its institution has never had a node. It
 * could otherwise register a party to read proposals and to try names. */
bool hosts_exclude_party(const struct node *n, struct bytes party);

#endif
