/* What the failed attempts of one call say together. The last attempt alone can mislead: it may
 * have gone to a node that is down, after the others have said why they refuse. */
#ifndef CLIENTS_CORE_CALL_FAILURES_H
#define CLIENTS_CORE_CALL_FAILURES_H

#include "clients/core/client.h"

struct call_failures {
    bool in_doubt;                      /* an attempt may have taken effect */
    enum reason reason;                 /* of the last refusal; NONE: there was none */
    char refusal[CLIENT_TEXT_MAX];      /* its text */
    char not_answered[CLIENT_TEXT_MAX]; /* the last failure other than OTHERS_DATA, or "" */
};

/* Whether a node that gives this reason may accept the same call later. */
bool call_is_refused_for_now(enum reason reason);

void call_failures_add(struct call_failures *f, const struct client_setback *attempt,
                       const char *text);

/* The result of a call that is given up after that attempt. It points into `f`, or at `text`. */
struct client_result call_failures_result(const struct call_failures *f,
                                          const struct client_setback *last, const char *text);

/* The text of a final refusal with OTHERS_DATA. The node that would show the data, such as an
 * officer's own, may be one that has failed. Returns `text` or `ret`. */
const char *call_failures_qualify(const struct call_failures *f, const char *text,
                                  char ret[CLIENT_TEXT_MAX]);

#endif
