/* Checks a bank file against the ledger's orders and the people list. It needs no archive, so it
 * can run on another machine than the one that wrote the file. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_VERIFY_H
#define APPS_COMMON_BANK_ORDERS_BANK_VERIFY_H

#include "cli/common/command.h"

/* Opens its own session and list, prints the result, and returns the exit code. */
int bank_verify_file(const struct given *g, const char *contract, const char *path);

#endif
