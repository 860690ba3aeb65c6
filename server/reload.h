/* A running node reads its files again: on SIGHUP, and for `concordatd --reload`, which waits for
 * the answer, so that `systemctl reload` fails when the node refuses.
 *
 *   command: binds data/reload > SIGHUP to whoever holds the state > waits
 *   node:    reads, takes all or nothing > says how it went to data/reload, if that is there
 *
 * A signal alone has no answer, and systemd asks a service itself (Type=notify-reload) only from
 * release 253 on. */
#ifndef SERVER_RELOAD_H
#define SERVER_RELOAD_H

#include "base/err.h"
#include "server/config/config.h"

struct node;

/* Certificate and key, and what config_take takes. On failure everything stays as it was. Either is
 * logged and answered. */
void reload_run(struct node *n);

/* The command: makes the node that runs on this data directory do so. The answer, one line, is in
 * ret->text on success too. NOT_FOUND: no node runs there. TIMEOUT; INVALID: the node refuses. */
err reload_ask(const struct config *config, struct errtext *ret) ERR_MUST_USE;

#endif
