/* A client session and its unary calls, shared by the CLI and the C library. */
#ifndef CLIENTS_CORE_SESSION_ASK_H
#define CLIENTS_CORE_SESSION_ASK_H

#include "base/arena.h"
#include "base/buf.h"
#include "clients/core/client.h"
#include "rules/model/civil.h"

struct given; /* the command line; opaque here */

enum { SESSION_ARENA = 256 << 20 };

/* The ledger's clock and time zone, fetched when the first event needs them. */
struct session_clock {
    bool fetched, has_zone;
    struct civil_zone zone;
    uint64_t ahead_ns; /* of this machine's clock, modulo 2^64 */
    uint64_t fixed_ns; /* not 0: the time of a dry run, which counts instead */
};

struct session {
    const struct given *given; /* NULL in the library */
    const char *registry;      /* the file of --registry, or NULL */
    struct profile profile;
    struct client *client;
    struct arena arena;            /* answers */
    struct buf request;            /* the message being sent */
    struct buf token;              /* of the next page */
    struct errtext why;            /* of the last failure */
    struct client_refusal refusal; /* of the last call */
    bool late;                     /* `ca add` has taken an expired node (trust.h) */
    struct session_clock clock;
    uint32_t level_seen; /* by session_level, or 0; a level never falls */
};

/* Sends s->request, clears it, and returns the encoded reply in the session's arena. */
err session_ask(struct session *s, const char *path, struct bytes *ret) ERR_MUST_USE;

/* The same, with the answer in another arena. */
err session_ask_into(struct session *s, const char *path, struct arena *a,
                     struct bytes *ret) ERR_MUST_USE;

/* Whether e, the result of the last call, says that the reader may not see what it asked for. */
bool session_is_hidden(const struct session *s, err e);

/* Whether the last call failed with e because the ledger has no such object. */
bool session_is_not_found(const struct session *s, err e);

/* Finds the ledger's feature level, which is at least 1. */
err session_level(struct session *s, uint32_t *ret) ERR_MUST_USE;

/* Archive.History, which earlier releases lack; before_ns may be 0. The reply is in the arena. */
struct history_reply;
err session_history(struct session *s, uint64_t before_ns, struct history_reply **ret) ERR_MUST_USE;

/* Saves the token of the next page and frees the replies so far. Returns false after the last
 * page. */
bool session_next_page(struct session *s, struct bytes token);

/* A view of text, empty for NULL. */
struct bytes session_text(const char *text);

#endif
