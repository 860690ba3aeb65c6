/* What a node shows of itself and whom it believes: its certificate and key, the CAs of the
 * ledger's institutions, and the node table of the peer links. */
#ifndef SERVER_CREDENTIALS_H
#define SERVER_CREDENTIALS_H

#include "net/peer.h"

struct ledger_institution;
struct node;
struct config;
struct tls_peer;

/* Opens the links to the other nodes with this node's certificate, which must name this node and
 * carry a key of its row in the ledger. */
err credentials_open_links(struct node *n, const struct peer_host *host,
                           struct errtext *reterr) ERR_MUST_USE;

/* The links follow the rows of members. */
err credentials_set_nodes(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Makes the gRPC server listen for clients of all institutions. */
err credentials_listen(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Reads certificate and key again and uses them for new connections; on failure the old ones
 * stay. */
err credentials_reload(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* The links and the clients' door follow the ledger's authorities, if it has others than when they
 * were set up. */
void credentials_follow(struct node *n);

/* When the last of an institution's authorities ends, Unix seconds; INT64_MAX: none is readable. */
int64_t credentials_authority_ends(const struct ledger_institution *institution);

/* From level 2 on a client whose certificate, or its authority, has expired still gets in
 * (expiry_forgiven), to enter the next authority: else nobody could once all have expired. This is
 * what it is told of everything else. */
#define CREDENTIALS_LATE                                                                           \
    "the certificate or its CA has expired: add a new CA if needed (`concordat ca add`), then "    \
    "renew the certificate (`concordat certificate new --renew`)"

/* Why a client's certificate, which was let in when it connected, counts no more; NULL: it does. */
const char *credentials_ended(const struct node *n, const struct tls_peer *peer);

/* Each second: follows, ends the connections of such clients, and raises an alarm, in good time,
 * for each institution whose authorities all end. */
void credentials_second(struct node *n);

#endif
