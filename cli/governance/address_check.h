/* Whether anything listens at an address that is about to enter the node table. */
#ifndef CLI_GOVERNANCE_ADDRESS_CHECK_H
#define CLI_GOVERNANCE_ADDRESS_CHECK_H

#include "base/err.h"

/* Opens and closes a TCP connection, waiting at most two seconds. Fails with INVALID or IO. */
err address_check(const char *address, struct errtext *reterr) ERR_MUST_USE;

#endif
