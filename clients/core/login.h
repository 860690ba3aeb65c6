/* The session of a profile that has a party's key and no certificate, on one connection
 * (concordat/v1/persons.proto). What is signed names the public key of the certificate at the other
 * end: whoever that is, no other node takes it.
 *
 *   NONE --> OPENING (challenge, signature) --> OPEN --three quarters of its time--> OPENING
 *                    '--> FAILED --the owner has told its calls--> NONE
 *
 * Thread: that of its client. */
#ifndef CLIENTS_CORE_LOGIN_H
#define CLIENTS_CORE_LOGIN_H

#include "clients/core/profile.h"
#include "crypto/sign.h"
#include "net/grpc_client.h"
#include "proto/persons.h"
#include "proto/reason.h"

enum login_state { LOGIN_NONE, LOGIN_OPENING, LOGIN_OPEN, LOGIN_FAILED };

/* All zero at first; it stays in its place while the channel lives, and owns nothing. */
struct login {
    enum login_state state;
    const struct profile *profile;
    const struct sign_key *key;
    struct grpc_channel *channel;
    uint64_t renew_ns;
    const char *metadata[3]; /* for calls; empty until it was open once */
    char session[SESSION_MESSAGE_BYTES_MAX];
    enum reason refused; /* FAILED: why asking again is no use; NONE: it may be */
    struct errtext why;  /* FAILED */
};

/* Begins to open a session if there is none that lasts; tells how it stands. Profile and key
 * outlive the channel. */
enum login_state login_step(struct login *l, struct grpc_channel *channel, const struct profile *p,
                            const struct sign_key *key);

/* Takes the session of a profile that has one. It is never renewed. */
void login_take(struct login *l, const struct profile *p);

/* The next step starts over if the login is in that state. */
void login_forget(struct login *l, enum login_state state);

#endif
