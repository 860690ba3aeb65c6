/* What `node keygen` and `certificate new` share: both issue a certificate, or request one. */
#ifndef CLI_COMMANDS_SETUP_CERTIFICATE_ISSUE_H
#define CLI_COMMANDS_SETUP_CERTIFICATE_ISSUE_H

#include "cli/common/command.h"
#include "crypto/identity.h"

/* Returns the exit code. */
int certificate_issue_run(const struct given *g, enum identity_kind kind);

#define CSR_OPTIONS                                                                                \
    {"request", NULL,                                                                              \
     "write a certificate signing request (CSR, PKCS #10) for a CA whose\n"                        \
     "key is elsewhere; see `certificate sign`",                                                   \
     false},                                                                                       \
        {"institution", "NAME", "with --request: institution name, instead of --institution-dir",  \
         false},                                                                                   \
    {                                                                                              \
        "origin", "NAME", "with --request: ledger name", false                                     \
    }

#endif
