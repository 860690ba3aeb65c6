/* Whether octets are the certificate of an authority (a CA), by their form alone: X.509 version 3
 * in DER (RFC 5280), whose basic constraints say CA. What a ledger decides may not depend on the
 * release of a library, so this reader is our own, and strict. Signature, key, names and times are
 * not looked at: who registers a useless certificate is not let in with it. */
#ifndef CRYPTO_CA_FORM_H
#define CRYPTO_CA_FORM_H

#include <stdbool.h>

#include "base/bytes.h"

/* Pure; any thread. */
bool ca_form_valid(struct bytes der);

#endif
