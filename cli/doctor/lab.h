/* A lab is a test ledger of `deploy/lab` or a demo. It needs no backups, and its processes are no
 * systemd units. Its origin tells, since that also reaches the gateways' jobs and the web UI. */
#ifndef CLI_DOCTOR_LAB_H
#define CLI_DOCTOR_LAB_H

#include <jansson.h>

#include "base/arena.h"
#include "base/bytes.h"

/* Whether `deploy/lab up` gives that origin by default (deploy/labs/founding.py). */
bool lab_is_origin(struct bytes origin);

/* The remedy, with `deploy/lab` in place of systemd's commands. `node` is the one concerned, or "".
 * `profile` is the path of the profile in use. */
const char *lab_remedy(struct arena *a, const char *remedy, const char *node, const char *profile);

/* Applies lab_remedy to the "remedy" of each finding. */
void lab_adapt_remedies(struct arena *a, json_t *findings, const char *profile);

#endif
