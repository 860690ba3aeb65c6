/* Calls to the nodes of a profile: mutual TLS, the node's certificate checked against its name, and
 * patience. A call is sent to one node; when that node does not answer, or answers that another one
 * may, the same bytes go to the next node, with growing pauses, until an answer comes or nothing
 * has been answered for the client's deadline. Requests have identities, so sending the same bytes
 * twice is safe. An officer's lists and watches pass over nodes that would leave things out
 * (home_node.h), unless one node is named.
 *
 * How long a node is waited for: normally CLIENT_ATTEMPT_NS, each call. A client with silence_ns
 * has no limit on a call: it asks a node that says nothing for a sign of life and leaves it when
 * even that stays out for silence_ns, so a node that is merely slow is never left.
 *
 *   start --> sent --> ANSWERED | REFUSED
 *               ^--- again, at the next node --- no answer, "yes", "later"
 *               '--> UNKNOWN after the deadline
 *
 * Thread: one; the functions run the client's loop themselves. */
#ifndef CLI_CLIENT_H
#define CLI_CLIENT_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/clock.h"
#include "clients/core/profile.h"
#include "net/failure.h"
#include "net/grpc_status.h"
#include "proto/reason.h"

enum { CLIENT_CALLS_MAX = 64, CLIENT_TEXT_MAX = 400 };
#define CLIENT_DEADLINE_NS (UINT64_C(20) * NS_PER_S) /* several elections */
#define CLIENT_ATTEMPT_NS (UINT64_C(10) * NS_PER_S)  /* then the node counts as hung */

struct client;
struct client_result;

/* An attempt after which a call goes to the next node. */
struct client_setback {
    size_t node;        /* its place among those that may be asked */
    bool reached;       /* the message may have got there */
    bool answered;      /* the node itself has said it */
    enum reason reason; /* that it gave, or NONE */
    enum net_failure failure;
    const char *text;
};

/* For whoever has to say more of a failure than its last words. Either may be NULL. */
struct client_observer {
    bool (*on_setback)(void *ctx, const struct client_setback *setback); /* false: give up */
    void (*on_result)(void *ctx, const struct client_result *result);
    void *ctx;
};

struct client_options {
    const struct profile *profile; /* outlives the client */
    const char *node;              /* only this one; NULL: any */
    uint64_t deadline_ns;          /* without any answer; 0: CLIENT_DEADLINE_NS */
    bool once;                     /* each node is asked at most once */
    uint64_t silence_ns;           /* then a node counts as hung; 0: by CLIENT_ATTEMPT_NS */
    bool anybody;                  /* any node is taken: what is asked for proves itself */
    bool any_name;                 /* `node` only selects an address; a successor may answer */
    bool *late;                    /* clients/core/trust.h */
    struct client_observer observer;
};

enum client_end { CLIENT_ANSWERED, CLIENT_REFUSED, CLIENT_UNKNOWN };

/* Why a node did not serve a call. Decide by this, never by the text. */
struct client_refusal {
    enum reason reason; /* REASON_NONE: it gave none */
    bool unimplemented; /* gRPC status UNIMPLEMENTED: its release lacks the method */
};

struct client_result {
    enum client_end end;
    struct bytes message; /* ANSWERED: view until on_done returns */
    const char *reason;   /* REFUSED: "EXPIRED"; "" when the node gave none */
    const char *text;     /* why not: of the node, or of the connection */
    const char *node;     /* who said it */
    unsigned attempts;    /* how often it was sent */
    /* REFUSED; also UNKNOWN, if a stream ended for a reason that another node may not have. */
    struct client_refusal refusal;
};

struct client_call {
    const char *path;     /* METHOD_... */
    struct bytes message; /* must stay as it is until on_done */
    /* Streams: each message; such a call is never sent again by itself. NULL: unary. */
    void (*on_message)(void *ctx, struct bytes message);
    /* Exactly once; may start the next call. */
    void (*on_done)(void *ctx, const struct client_result *result);
    void *ctx;
};

/* Reads certificates and keys; connects to nobody yet. NOT_FOUND (no such node), IO, INVALID,
 * DENIED with the reason. */
err client_open(const struct client_options *options, struct client **ret,
                struct errtext *reterr) ERR_MUST_USE;

/* Forgets calls under way without on_done; accepts NULL. */
void client_free(struct client *c);

/* Starts a call; at most CLIENT_CALLS_MAX at once. */
void client_start(struct client *c, const struct client_call *call);

/* Calls that have not ended. */
size_t client_calls(const struct client *c);

/* Waits at most wait_ns and delivers what came. */
void client_turn(struct client *c, uint64_t wait_ns);

/* The next call begins at the next node. */
void client_rotate(struct client *c);

/* How often a call had to be sent again. */
uint64_t client_resent(const struct client *c);

/* How often a node said that it has too much to do at present. */
uint64_t client_busy(const struct client *c);

/* Learns others, if the nodes have any (clients/core/trust_refresh.h): client_turn does so by
 * itself, so that what runs for long goes on, and a command that ends does it for the next one.
 * Nothing else moves meanwhile. changed: the caller has just changed them, and waits until that is
 * proved. */
void client_learn(struct client *c, bool changed);

/* The same for the node table. */
uint64_t client_nodes(const struct client *c);

/* Reads certificates and keys again, for new connections; so does each that follows a lost one.
 * What cannot be read stays as it was. */
void client_trust(struct client *c);

/* Changes silence_ns, of a client that was opened with it. */
void client_set_silence(struct client *c, uint64_t silence_ns);

/* Changes deadline_ns; above 0. */
void client_set_deadline(struct client *c, uint64_t deadline_ns);

/* From now on the deadline also ends an attempt that is under way. For calls that a node holds
 * until something happens. */
void client_enforce_deadline(struct client *c);

/* One unary call to its end; the answer is copied into the arena. TIMEOUT: no answer (the outcome
 * of a request is then not known). NOT_FOUND comes as DENIED, so that it exits as refused; INVALID:
 * BAD_REQUEST; DENIED: refused otherwise. */
err client_ask(struct client *c, const char *path, const struct buf *message, struct arena *a,
               struct bytes *ret_message, struct errtext *reterr) ERR_MUST_USE;

/* The same. *ret_refusal is always set; it is zero unless the call was refused. */
err client_ask_with_reason(struct client *c, const char *path, const struct buf *message,
                           struct arena *a, struct bytes *ret_message,
                           struct client_refusal *ret_refusal, struct errtext *reterr) ERR_MUST_USE;

#endif
