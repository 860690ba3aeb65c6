/* What every command that talks to nodes needs: the profile, a client, memory for answers. */
#ifndef CLI_SESSION_H
#define CLI_SESSION_H

#include "base/arena.h"
#include "base/buf.h"
#include "cli/common/command.h"
#include "clients/core/client.h"
#include "rules/model/civil.h"

/* Options of such commands: put them at the end of the table. */
#define SESSION_OPTIONS                                                                            \
    {"node", "NAME", "use only this node; default: any node in the profile", false},               \
    {                                                                                              \
        "deadline", "SECONDS", "timeout when no node responds; default: 20", false                 \
    }

/* Reads are linearizable unless --local. */
#define LOCAL_OPTION                                                                               \
    {"local", NULL, "read the node's local, possibly stale state; needs no quorum", false}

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
    struct arena arena; /* answers */
    struct buf request; /* the message being sent */
    struct buf token;   /* of the next page */
    struct errtext why; /* of the last failure */
    bool late;          /* `authority add` has taken an expired node (trust.h) */
    struct session_clock clock;
};

/* Opens all. On failure it was said why, everything is freed, and the exit code is returned. */
int session_open(const struct given *g, struct session *ret);

/* Frees all and returns the code. */
int session_close(struct session *s, int code);

/* Says the failure, frees all, returns the exit code. */
int session_fail(struct session *s, err e);

/* Sends s->request and gives the answer's bytes; clears the request. */
err session_ask(struct session *s, const char *path, struct bytes *ret) ERR_MUST_USE;

/* The level of the ledger, from 1. */
err session_level(struct session *s, uint32_t *ret) ERR_MUST_USE;

/* Keeps the token of the next page and forgets the answers so far; false: there is none. */
bool session_next_page(struct session *s, struct bytes token);

/* The notice on standard error for a sifted answer; `missing` says what it lacks. */
void session_note_sifted(const char *missing);

/* Says that what is computed from this table lacks the rows of others (RowsReply.sifted). */
void session_warn_sifted(struct bytes place);

/* A view of text, empty for NULL. */
struct bytes session_text(const char *text);

#endif
