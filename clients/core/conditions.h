/* The conditions of a rows query, as people write them:
 *
 *   status=open   due>=2026-07-01   due<2026-08-01   answered is null   answered is not null
 *
 * Several `=` on one field mean any of their values. The node checks names and values. */
#ifndef CLIENTS_CORE_CONDITIONS_H
#define CLIENTS_CORE_CONDITIONS_H

#include "base/arena.h"
#include "base/err.h"
#include "proto/query.h"

/* Parses one condition, and adds a copy in the arena to the request. Fails with INVALID or
 * LIMIT. */
err conditions_add(struct rows_request *q, const char *text, struct arena *a,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
