/* Sessions of parties that authenticate with their key (concordat/v1/persons.proto): how they open,
 * which methods they may call, and when they end. access_control.h decides what they may read. Loop
 * thread only. */
#ifndef SERVER_ACCESS_SESSIONS_H
#define SERVER_ACCESS_SESSIONS_H

#include "base/map.h"
#include "net/grpc.h"
#include "server/access/session_token.h"
#include "server/refusal.h"

struct node;

struct sessions {
    struct hmac *key;  /* owned, secret; NULL before the first challenge */
    uint64_t second;   /* the current second of loop time */
    uint32_t checked;  /* sign-ins without a certificate in that second */
    struct map closed; /* by key and party: the loop time of the latest sign-out; owned */
};

void sessions_done(struct sessions *s);

/* Persons.Challenge and Persons.Open. */
void sessions_challenge_call(struct grpc_call *call, struct bytes message);
void sessions_open_call(struct grpc_call *call, struct bytes message);

/* Whether the method is one of these two, which anybody may call. */
bool sessions_is_sign_in(const struct grpc_method *method);

/* Persons.Close. */
void sessions_close_call(struct grpc_call *call, struct bytes message);

/* Forgets the sign-outs whose sessions have expired anyway. */
void sessions_second(struct node *n);

/* Returns whether the call carries a session token. A token that this node did not issue yields a
 * nameless person's session, which counts as ended. */
bool sessions_find(const struct grpc_call *call, struct session_token *ret);

/* Returns why the session has ended, as static text, or NULL if it is valid. */
const char *sessions_ended(const struct node *n, const struct session_token *p);

/* Whether the session is valid and may call that method. If not, *ret says why. */
bool sessions_admit(const struct node *n, const struct session_token *p, const char *path,
                    struct refusal *ret);

#endif
