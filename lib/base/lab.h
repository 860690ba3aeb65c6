/* A lab is a test ledger of `deploy/lab` or a demo. It needs no backups, and its processes are no
 * systemd units. It is recognized by its origin, which also reaches the gateways' jobs and the web
 * UI. */
#ifndef BASE_LAB_H
#define BASE_LAB_H

#include "base/arena.h"
#include "base/bytes.h"

/* Whether `deploy/lab up` gives that origin by default (deploy/labs/founding.py). */
bool lab_is_origin(struct bytes origin);

/* The remedy, with `deploy/lab` in place of systemd's commands. `node` is the one concerned, or "".
 * `profile` is the path of the profile in use, or "". */
const char *lab_remedy(struct arena *a, const char *remedy, const char *node, const char *profile);

#endif
