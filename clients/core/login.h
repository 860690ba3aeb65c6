/* Opens and renews a session on one connection, for a profile with a party's key and no certificate
 * (concordat/v1/persons.proto). The signed text names the public key of the node at the other end,
 * so no other node accepts the signature.
 *
 *   NONE --> OPENING (challenge, signature) --> OPEN --three quarters of its time--> OPENING
 *                    '--> FAILED --the client has failed its calls--> NONE
 *
 * Runs on its client's thread. */
#ifndef CLIENTS_CORE_LOGIN_H
#define CLIENTS_CORE_LOGIN_H

#include "clients/core/profile.h"
#include "crypto/sign.h"
#include "net/grpc_client.h"
#include "proto/persons.h"
#include "proto/reason.h"

enum login_state { LOGIN_NONE, LOGIN_OPENING, LOGIN_OPEN, LOGIN_FAILED };

/* Starts out all zero and owns nothing. It must not move while the channel lives. */
struct login {
    enum login_state state;
    const struct profile *profile;
    const struct sign_key *key;
    struct grpc_channel *channel;
    uint64_t renew_ns;
    const char *metadata[3]; /* for calls; empty until it was open once */
    char session[SESSION_MESSAGE_BYTES_MAX];
    enum reason refused; /* if FAILED, a final reason; NONE if a retry may help */
    struct errtext why;  /* FAILED */
};

/* Starts to open a session if there is none or it is due for renewal, and returns the state. The
 * profile and the key must outlive the channel. */
enum login_state login_step(struct login *l, struct grpc_channel *channel, const struct profile *p,
                            const struct sign_key *key);

/* Takes the session of a profile that has one. It is never renewed. */
void login_take(struct login *l, const struct profile *p);

/* The next step starts over if the login is in that state. */
void login_forget(struct login *l, enum login_state state);

#endif
