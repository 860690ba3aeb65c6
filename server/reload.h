/* Reloads a running node's configuration, on SIGHUP and for `concordatd --reload`. The command
 * waits for the result, so that `systemctl reload` fails when the node refuses.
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

/* Reloads the certificate, the key and the settings that config_take accepts. On failure nothing
 * changes. The result is logged, and sent to the command. */
void reload_run(struct node *n);

/* Asks the node on this data directory to reload. ret->text has its one-line answer, also on
 * success. Fails with NOT_FOUND if no node runs there, INVALID if the node refuses, AGAIN during
 * another reload, or with TIMEOUT or IO. */
err reload_ask(const struct config *config, struct errtext *ret) ERR_MUST_USE;

#endif
