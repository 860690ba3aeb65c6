/* A session for optional questions, in commands that must also work offline: each node is asked
 * once, briefly, and no passphrase is asked for. */
#ifndef CLI_COMMON_PROBE_H
#define CLI_COMMON_PROBE_H

#include "clients/core/session_ask.h"

/* The profile must outlive the session. `node`: only this one, or NULL. False, with nothing to
 * close, if the profile has no usable certificate. */
bool probe_open(const struct profile *p, const char *node, struct session *ret);
void probe_close(struct session *s);

#endif
