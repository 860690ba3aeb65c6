/* Sessions of parties that prove themselves by their key (concordat/v1/persons.proto): how they
 * open, which calls they may make, when they end. What they see is in access_control.h. Loop thread
 * only. */
#ifndef SERVER_ACCESS_SESSIONS_H
#define SERVER_ACCESS_SESSIONS_H

#include "base/map.h"
#include "net/grpc.h"
#include "server/access/session_token.h"
#include "server/refusal.h"

struct node;

struct sessions {
    struct hmac *key;  /* owned, secret; NULL before the first challenge */
    uint64_t second;   /* of loop time, in which ... */
    uint32_t checked;  /* ... so many signatures of strangers were checked */
    struct map closed; /* by key and party: the loop time of the latest sign-out; owned */
};

void sessions_done(struct sessions *s);

/* Persons.Challenge and Persons.Open. */
void sessions_challenge_call(struct grpc_call *call, struct bytes message);
void sessions_open_call(struct grpc_call *call, struct bytes message);

/* Whether the method is one of these two, which anybody may call. */
bool sessions_is_door(const struct grpc_method *method);

/* Persons.Close. */
void sessions_close_call(struct grpc_call *call, struct bytes message);

/* Forgets the sign-outs whose sessions have expired anyway. */
void sessions_second(struct node *n);

/* Whether the call has a session. One that this node did not make is a person's without a name,
 * which has ended. */
bool sessions_find(const struct grpc_call *call, struct session_token *ret);

/* Why the session counts no more, as static text; NULL: it counts. */
const char *sessions_ended(const struct node *n, const struct session_token *p);

/* Whether the session counts and opens that method; else *ret says why not. */
bool sessions_admit(const struct node *n, const struct session_token *p, const char *path,
                    struct refusal *ret);

#endif
