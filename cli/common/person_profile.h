/* A profile that authenticates with one party's key. */
#ifndef CLI_COMMON_PERSON_PROFILE_H
#define CLI_COMMON_PERSON_PROFILE_H

#include "clients/core/profile.h"

/* Writes DIR/profile.json with the addresses and CAs of p, and no secret. It expects the key in
 * DIR/PARTY.key. INVALID if it exists. */
err person_profile_write(struct profile *p, const char *party, bool auditor, const char *dir,
                         struct errtext *reterr) ERR_MUST_USE;

#endif
