/* Rate limits per caller: a person, if this gateway saw the node open the session, and otherwise
 * the address. A token's own claims are not trusted, or anyone could exhaust another's quota. Only
 * hashes of tokens are stored. The current time is a parameter. */
#ifndef GATEWAY_RATE_LIMIT_H
#define GATEWAY_RATE_LIMIT_H

#include "base/map.h"

struct caller;

struct rate_limit_options {
    uint32_t calls_per_s; /* twice as many may come at once, and be under way */
    uint32_t streams;
};

struct rate_limit {
    struct rate_limit_options person, address;
    struct map persons, addresses; /* own their callers */
    struct map sessions;
};

struct rate_limit_session {
    const char *party;
    bool auditor;
    uint8_t public_key[32]; /* that opened it */
};

enum rate_limit_verdict { RATE_LIMIT_ADMITTED, RATE_LIMIT_TOO_FAST, RATE_LIMIT_TOO_MANY_STREAMS };

void rate_limit_init(struct rate_limit *all, struct rate_limit_options person,
                     struct rate_limit_options address);

/* Accepts an all-zero struct. */
void rate_limit_done(struct rate_limit *all);

/* Remembers a session that the node has opened, which is valid until until_ns. */
void rate_limit_note_session(struct rate_limit *all, struct bytes session,
                             struct rate_limit_session whose, uint64_t until_ns);

/* Finds a session's owner, or returns false. *ret is valid until rate_limit_sweep. Only the node
 * knows whether the session has ended. */
bool rate_limit_find_session(const struct rate_limit *all, struct bytes session,
                             struct rate_limit_session *ret);

/* Returns the session's person, or the address if the session is empty or unknown. The result is
 * valid until rate_limit_sweep, and always from rate_limit_admit to rate_limit_leave. */
struct caller *rate_limit_find(struct rate_limit *all, struct bytes session, const char *address);

/* Forgets the callers that have no open call, no live session and their full quota. */
void rate_limit_sweep(struct rate_limit *all, uint64_t now_ns);

bool rate_limit_is_person(const struct caller *c);

enum rate_limit_verdict rate_limit_admit(struct caller *c, bool stream, uint64_t now_ns);

/* Once for each call that was admitted. */
void rate_limit_leave(struct caller *c, bool stream);

#endif
