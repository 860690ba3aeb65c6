/* What every command that talks to nodes needs: the profile, a client, memory for answers. */
#ifndef CLI_SESSION_H
#define CLI_SESSION_H

#include "cli/common/command.h"
#include "clients/core/session_ask.h"

/* Options of such commands: put them at the end of the table. */
#define SESSION_OPTIONS                                                                            \
    {"node", "NAME", "use only this node; default: any node in the profile", false},               \
    {                                                                                              \
        "deadline", "SECONDS", "timeout when no node responds; default: 20", false                 \
    }

/* Reads are linearizable unless --local. */
#define LOCAL_OPTION                                                                               \
    {"local", NULL, "read the node's local, possibly stale state; needs no quorum", false}

/* Opens all. On failure it was said why, everything is freed, and the exit code is returned. */
int session_open(const struct given *g, struct session *ret);

/* Connection behaviour that differs between commands. Zero selects the default. */
struct session_policy {
    uint64_t deadline_s; /* default of --deadline */
    uint64_t silence_ns; /* keepalive timeout; see struct client_options */
    bool allow_expired;  /* accept a node whose certificate has expired (trust.h) */
    bool any_node;       /* --node does not select the node to connect to */
};

/* Like session_open, with a policy. */
int session_open_with(const struct given *g, struct session_policy policy, struct session *ret);

/* Frees all and returns the code. */
int session_close(struct session *s, int code);

/* Says the failure, frees all, returns the exit code. */
int session_fail(struct session *s, err e);

/* Ends a command: as session_fail after a failure, and otherwise as session_close. */
int session_finish(struct session *s, err e, int code);

/* Opens a session, runs `body`, reports its failure, and returns the exit code. */
int session_run(const struct given *g, err (*body)(struct session *s));

struct submit_reply;

/* Exit code of an answer: 1 when any event was not accepted. */
int request_code(const struct submit_reply *r);

/* The notice on standard error for a sifted answer; `missing` says what it lacks. */
void session_note_filtered(const char *missing);

/* Says that what is computed from this table lacks the rows of others (RowsReply.sifted). */
void session_warn_filtered(struct bytes place);

#endif
