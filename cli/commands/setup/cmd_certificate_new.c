/* concordat certificate new: a client's key and certificate. */
#include "cli/commands/commands.h"

#include "cli/commands/setup/certificate_issue.h"

static int run(const struct given *g)
{
    if (given_has(g, "party") && given_has(g, "request")) {
        return complain(EXIT_USAGE, "--party is the CA's choice: give it to `certificate sign`");
    }
    return certificate_issue_run(g, given_has(g, "officer") ? IDENTITY_OFFICER : IDENTITY_CLIENT);
}

static const struct option OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `institution keygen`", false},
    {"dir", "DIR", "output directory; created if missing", false},
    {"officer", NULL, "issue an officer certificate", false},
    {"party", "NAME",
     "party of this institution as which the client reads; under strict\n"
     "reads, a certificate without any reads only public data",
     true},
    {"days", "N", "certificate validity in days; default: 825", false},
    {"renew", NULL,
     "renew the certificate for the existing key; keeps the parties unless\n"
     "--party or --request is given",
     false},
    CSR_OPTIONS,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

const struct command CERTIFICATE_NEW = {
    "certificate new",
    "NAME",
    1,
    1,
    "Generate a client's TLS key and certificate",
    OPTIONS,
    "  concordat certificate new metering --institution-dir keys/energie --dir client\n"
    "  concordat certificate new billing --institution-dir keys/ville --dir billing \\\n"
    "      --party pmo.roquefort\n",
    run};
