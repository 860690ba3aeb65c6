/* Checks the syntax of a CA certificate: X.509 version 3 in DER (RFC 5280), with basic constraints
 * that say CA. A ledger's decisions must not depend on a library's version, so this is the
 * project's own strict parser. It does not check the signature, key, names or times; a useless
 * certificate can be registered, but authenticates nobody. */
#ifndef CRYPTO_CA_FORM_H
#define CRYPTO_CA_FORM_H

#include "base/bytes.h"

/* Pure; any thread. */
bool ca_form_valid(struct bytes der);

#endif
