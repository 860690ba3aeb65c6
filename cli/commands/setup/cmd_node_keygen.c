/* concordat node keygen: a node's keys and certificate. */
#include "cli/commands/commands.h"

#include "cli/commands/setup/certificate_issue.h"

static int run(const struct given *g)
{
    return certificate_issue_run(g, IDENTITY_NODE);
}

static const struct option OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `institution keygen`", false},
    {"dir", "DIR", "output directory; created if missing", false},
    {"host", "NAME", "DNS name or address of the node", true},
    {"days", "N", "certificate validity in days; default: 825", false},
    {"renew", NULL,
     "renew the certificate for the existing key; keeps the hosts unless\n"
     "--host is given",
     false},
    CSR_OPTIONS,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

const struct command NODE_KEYGEN = {
    "node keygen",
    "NODE",
    1,
    1,
    "Generate a node's certificate, TLS key and head key",
    OPTIONS,
    "  concordat node keygen ville --institution-dir keys/ville --dir node --host 127.0.0.1 \\\n"
    "      --host ledger.ville.example\n"
    "  concordat node keygen ville --institution-dir keys/ville --dir node --renew\n"
    "  concordat node keygen ville --request --institution ville --dir node \\\n"
    "      --origin concordat.example/roquefort --host ledger.ville.example\n",
    run};
