/* concordat-verify: checks receipts and statements of a ledger, offline. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "base/version.h"
#include "verify/run.h"

static const char HELP[] =
    "usage: concordat-verify receipt FILE --policy POLICY [--request FILE] [--key ed25519:...]\n"
    "                        [--outcome FILE] [--effects FILE] [--trace FILE] [--salt HEX]\n"
    "       concordat-verify statement FILE --policy POLICY [--from WHEN] [--to WHEN]\n"
    "       concordat-verify document FILE --policy POLICY [--certificate FILE]\n"
    "       concordat-verify consistency FILE --old CHECKPOINT --policy POLICY\n\n"
    "Verify a ledger's receipts, statements and certified documents offline\n\n"
    "Reports what was signed, by which institutions, and when. The result is\n"
    "trustworthy only if the policy is authentic.\n\n"
    "options:\n"
    "  --policy POLICY   the institutions' keys; get it from a trusted source and compare\n"
    "                    its last line\n"
    "  --unsealed        accept a policy without that last line (any c2sp.org/tlog-policy)\n"
    "  --request FILE    verify that the record belongs to this submitted request\n"
    "  --key KEY         a public key that must have signed the request; may repeat\n"
    "  --outcome FILE    verify this outcome against the record (likewise --effects and\n"
    "                    --trace); needs --request, or --salt for a timer\n"
    "  --salt HEX        the timer's salt (docs/reference/formats/records.md)\n"
    "  --from, --to      limit a statement by position or day (UTC); it must be\n"
    "                    complete in that range\n"
    "  --old CHECKPOINT  the older signed tree head, or a receipt that contains it\n"
    "  --certificate FILE\n"
    "                    the document's certificate; default: FILE.certificate\n"
    "  --json            print one JSON object\n"
    "  --help, --version\n\n"
    "exit code: 0 verified, 1 not verified, 2 usage error or missing file\n\n"
    "examples:\n"
    "  concordat-verify receipt bill.receipt --policy roquefort.policy --request bill.request\n"
    "  concordat-verify document permit.pdf --policy roquefort.policy\n"
    "  concordat-verify statement june.statement --policy roquefort.policy --from 2026-06-01 \\\n"
    "      --to 2026-07-01\n";

static int usage(const char *what)
{
    (void)fprintf(stderr, "concordat-verify: %s; see concordat-verify --help\n", what);
    return VERIFY_USAGE;
}

/* Options in the order of this table; the index is what getopt_long returns, from 1. */
enum {
    O_POLICY = 1,
    O_REQUEST,
    O_OUTCOME,
    O_EFFECTS,
    O_TRACE,
    O_SALT,
    O_FROM,
    O_TO,
    O_OLD,
    O_CERTIFICATE,
    O_KEY,
    O_UNSEALED,
    O_JSON,
    O_HELP,
    O_VERSION
};

static const struct option OPTIONS[] = {
    {"policy", required_argument, NULL, O_POLICY},
    {"request", required_argument, NULL, O_REQUEST},
    {"outcome", required_argument, NULL, O_OUTCOME},
    {"effects", required_argument, NULL, O_EFFECTS},
    {"trace", required_argument, NULL, O_TRACE},
    {"salt", required_argument, NULL, O_SALT},
    {"from", required_argument, NULL, O_FROM},
    {"to", required_argument, NULL, O_TO},
    {"old", required_argument, NULL, O_OLD},
    {"certificate", required_argument, NULL, O_CERTIFICATE},
    {"key", required_argument, NULL, O_KEY},
    {"unsealed", no_argument, NULL, O_UNSEALED},
    {"json", no_argument, NULL, O_JSON},
    {"help", no_argument, NULL, O_HELP},
    {"version", no_argument, NULL, O_VERSION},
    {NULL, 0, NULL, 0},
};

/* Negative: go on; else the exit code. */
static int read_options(int argc, char **argv, struct verify_ask *ask)
{
    const char **texts[] = {NULL,        &ask->policy, &ask->request, &ask->outcome, &ask->effects,
                            &ask->trace, &ask->salt,   &ask->from,    &ask->to,      &ask->old};
    for (int o = 0; (o = getopt_long(argc, argv, "", OPTIONS, NULL)) != -1;) {
        if (o >= O_POLICY && o <= O_OLD) {
            *texts[o] = optarg;
        } else if (o == O_CERTIFICATE) {
            ask->certificate = optarg;
        } else if (o == O_KEY && ask->key_count < VERIFY_KEYS_MAX) {
            ask->keys[ask->key_count++] = optarg;
        } else if (o == O_UNSEALED) {
            ask->unsealed = true;
        } else if (o == O_JSON) {
            ask->json = true;
        } else if (o == O_HELP) {
            (void)fputs(HELP, stdout);
            return VERIFY_PROVED;
        } else if (o == O_VERSION) {
            (void)printf("concordat-verify %s\n", version_text());
            return VERIFY_PROVED;
        } else { /* getopt_long has said it, or there are too many keys */
            return usage(o == O_KEY ? "at most 8 keys" : "unknown option");
        }
    }
    return -1;
}

int main(int argc, char **argv)
{
    struct verify_ask ask = {0};
    int code = read_options(argc, argv, &ask);
    if (code >= 0) {
        return code;
    }
    if (argc - optind != 2) {
        return usage("say what to check (receipt, statement, document, consistency) and one FILE");
    }
    const char *what = argv[optind];
    ask.file = argv[optind + 1];
    if (ask.policy == NULL) {
        return usage(
            "--policy is missing: give the ledger's trust policy (`concordat ledger get-policy`)");
    }
    if (strcmp(what, "receipt") == 0) {
        return verify_run_receipt(&ask);
    }
    if (strcmp(what, "document") == 0) {
        return verify_run_document(&ask);
    }
    if (strcmp(what, "statement") == 0) {
        return verify_run_statement(&ask);
    }
    if (strcmp(what, "consistency") == 0 && ask.old != NULL) {
        return verify_run_consistency(&ask);
    }
    return usage(strcmp(what, "consistency") == 0 ? "--old is missing" : "unknown kind of file");
}
