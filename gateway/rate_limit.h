/* Who is counted for the limits: a person, if this gateway has seen the node open her session, and
 * else the address. What a session's text claims is not believed: anybody could use up another's
 * share with it. Of sessions only hashes are kept. Time comes in from the caller. */
#ifndef GATEWAY_RATE_LIMIT_H
#define GATEWAY_RATE_LIMIT_H

#include "base/map.h"

struct caller;

struct caller_limits {
    uint32_t calls_per_s; /* twice as many may come at once, and be under way */
    uint32_t streams;
};

struct callers {
    struct caller_limits person, address;
    struct map persons, addresses; /* own their callers */
    struct map sessions;
};

struct caller_session {
    const char *party;
    bool auditor;
};

enum caller_verdict { CALLER_ADMITTED, CALLER_TOO_FAST, CALLER_TOO_MANY_STREAMS };

void callers_init(struct callers *all, struct caller_limits person, struct caller_limits address);

/* Accepts an all-zero struct. */
void callers_done(struct callers *all);

/* The node has opened this session, which counts until then. */
void callers_note_session(struct callers *all, struct bytes session, struct caller_session whose,
                          uint64_t until_ns);

/* Whose session it is; valid until callers_sweep. Whether it has ended only the node knows. */
bool callers_know(const struct callers *all, struct bytes session, struct caller_session *ret);

/* session may be empty. Valid until callers_sweep, or while it has been admitted and not left. */
struct caller *callers_find(struct callers *all, struct bytes session, const char *address);

/* Forgets those of whom there is nothing to remember. */
void callers_sweep(struct callers *all, uint64_t now_ns);

bool caller_is_person(const struct caller *c);

enum caller_verdict caller_admit(struct caller *c, bool stream, uint64_t now_ns);

/* Once for each call that was admitted. */
void caller_leave(struct caller *c, bool stream);

#endif
