/* Names the signers of a multi-signature request. From feature level 2 on, a request lists its
 * signers, so it is never decided before all have signed, nor with anybody else's signature. It can
 * therefore be passed around as a file. */
#ifndef CLIENTS_CORE_COSIGNERS_H
#define CLIENTS_CORE_COSIGNERS_H

#include "clients/core/request.h"
#include "clients/core/session_ask.h"

/* Lists in the body the parties in `signers`, and those whose signature every event needs; in an
 * atomic request, those that any event needs. `facts` describes the body's events. The list stays
 * empty if one party suffices, or below feature level 2. The names point into `signers` and
 * `facts`. */
err cosigners_name(struct session *s, const struct signers *signers,
                   const struct rules_event_facts *const *facts, struct body *body) ERR_MUST_USE;

/* Returns the first party that the body names and `signers` lacks, or an empty name. */
struct bytes cosigners_missing(const struct body *body, const struct signers *signers);

#endif
