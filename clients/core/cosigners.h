/* Who signs a request besides those whose keys are at hand. From level 2 of the ledger on a request
 * names its signers, so that it is never judged before all have signed, nor with another's
 * signature: it can go around as a file without harm. */
#ifndef CLIENTS_CORE_COSIGNERS_H
#define CLIENTS_CORE_COSIGNERS_H

#include "clients/core/request.h"
#include "clients/core/session_ask.h"

/* Names in the body everybody who signs and everybody without whom none of its events is accepted
 * (if it is atomic: whom any of them needs);
 * facts are those of the body's events. No name stands there if one party is
 * enough or the ledger's level is below 2. Views last as long as signers and facts. */
err cosigners_name(struct session *s, const struct signers *signers,
                   const struct rules_event_facts *const *facts, struct body *body) ERR_MUST_USE;

/* The first party that the body names and that has no signature by these; empty: none. */
struct bytes cosigners_missing(const struct body *body, const struct signers *signers);

#endif
