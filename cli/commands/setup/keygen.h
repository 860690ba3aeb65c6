/* Option parsing that the commands that generate keys share. */
#ifndef CLI_COMMANDS_SETUP_KEYGEN_H
#define CLI_COMMANDS_SETUP_KEYGEN_H

#include "cli/common/command.h"
#include "cli/common/keygen.h"

/* Honours --force, and prints each file as "WHAT: PATH" or as a line of JSON. */
struct keygen keygen_given(const struct given *g);

/* All values of a repeated option; the result points into `storage`. */
struct text_list keygen_given_list(const struct given *g, const char *option,
                                   const char *storage[OPTION_VALUES_MAX]);

#define KEYGEN_PKCS11_OPTION                                                                       \
    {"pkcs11", "[KEY=]URI",                                                                        \
     "generate the signing keys in this PKCS#11 token, or only KEY:\n"                             \
     "governance, officer-NAME or a party. With object= in the URI,\n"                             \
     "use that existing key",                                                                      \
     true}

#endif
