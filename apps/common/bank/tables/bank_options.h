/* The options that the `bank` commands share. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_OPTIONS_H
#define APPS_COMMON_BANK_TABLES_BANK_OPTIONS_H

#include "apps/common/bank/tables/bank_tables.h"

/* For option tables. */
#define BANK_PEOPLE_OPTIONS                                                                        \
    DIRECTORY_OPTION,                                                                              \
    {                                                                                              \
        "own", "PARTY", "party whose row has the contract's bank account; default: the signer",    \
            false                                                                                  \
    }
#define BANK_SIGNER_OPTION                                                                         \
    {"as", "PARTY", "signing party; default: the one that the contract names", false}

/* The contract is the first argument. */
struct bank_settings bank_options_settings(const struct given *g);

/* Opens the session and the tables. Returns the exit code; unless it is EXIT_DONE, the failure was
 * reported and nothing is owned. */
int bank_options_open(const struct given *g, struct bank_settings settings,
                      struct bank_tables *ret);

#endif
