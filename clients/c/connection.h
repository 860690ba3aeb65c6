/* A session (clients/core/session_ask.h) with what a library adds: a time limit for each of
 * its calls, nodes that are discovered while it runs, and failures sorted into kinds.
 *
 *   connection_begin --> asks through the session --> connection_fail? --> connection_end */
#ifndef CLIENTS_C_CONNECTION_H
#define CLIENTS_C_CONNECTION_H

#include "clients/c/signer.h"
#include "clients/core/session_ask.h"

/* What has happened since the last answer. */
struct setbacks {
    struct {
        unsigned count, handshakes; /* all; those that one side ended for a certificate */
        bool answered;
    } nodes[PROFILE_NODES_MAX];
    bool no_leader;
    bool doubt;                      /* the message may have had an effect that nobody told */
    char handshake[CLIENT_TEXT_MAX]; /* the last of those */
    enum net_failure failure;        /* its cause */
    enum client_end end;             /* of the last call */
    char reason[64];                 /* REFUSED */
};

/* It stays in its place. */
struct connection {
    struct session s;
    const struct concordat_signer *signer; /* the program's, or NULL */
    struct concordat_signer *person;       /* owned: the profile's, if that is another */
    struct signing login;
    struct setbacks setbacks;
    uint64_t timeout_ns;
    uint64_t until_ns; /* monotonic */
    bool answered;     /* since connection_begin */
    bool discovering, discovered;
    struct arena nodes; /* texts of those that were discovered */
};

/* On failure nothing is owned. */
bool connection_open(struct connection *c, const char *profile,
                     const struct concordat_signer *signer, struct concordat_error **error);

/* Accepts an all-zero struct. */
void connection_close(struct connection *c);

/* Ends all calls under way. */
bool connection_renew(struct connection *c, struct concordat_error **error);

uint64_t connection_now_ns(void);

/* Forgets the answers and setbacks so far. */
void connection_begin(struct connection *c, uint64_t timeout_ns);

/* The session, with the time that is left as the deadline of its next call. */
struct session *connection_session(struct connection *c);

/* As session_ask, in the time that is left. */
err connection_ask(struct connection *c, const char *path, struct bytes *ret) ERR_MUST_USE;

/* Whether the last call was refused for that reason. */
bool connection_refused(const struct connection *c, enum reason reason);

/* Whether asking on is no use: the time is over, or no node gets past the handshake. */
bool connection_is_hopeless(const struct connection *c);

enum connection_purpose { CONNECTION_READS, CONNECTION_PREPARES, CONNECTION_SENDS };

/* Turns the failure that c->s.why tells into an error. Returns false. */
bool connection_fail(struct connection *c, enum connection_purpose purpose,
                     struct concordat_error **error);

/* Asks each node once at most for the nodes, if they may be others than those known. No call may be
 * under way; answers and setbacks stay. */
void connection_discover(struct connection *c);

/* The same, unless no node has answered since connection_begin. */
void connection_end(struct connection *c);

#endif
