/* IBANs of the SEPA countries, as people type them. Creditor identifiers and creditor references
 * have the same form: two letters, two check digits and a body. */
#ifndef INPUT_IBAN_H
#define INPUT_IBAN_H

#include <stddef.h>

enum { IBAN_SIZE = 36 }; /* one character more than any IBAN has, and a NUL */

/* Returns NULL, or what is wrong with the text (static). */
const char *iban_parse(const char *text, char ret[IBAN_SIZE]);

/* Whether a valid IBAN is of the European Economic Area. Elsewhere banks want an address. */
bool iban_in_eea(const char *iban);

/* Capitals and digits of a text, without what people put between them; cut to fit. */
void iban_compact(const char *text, char ret[IBAN_SIZE]);

/* Whether a compact identifier begins with two letters and two digits. */
bool iban_has_prefix(const char *id);

/* ISO 7064 MOD 97-10 over the characters from offset `body` on, followed by the first four. The
 * check digits are right if this is 1. */
int iban_remainder(const char *id, size_t body);

#endif
