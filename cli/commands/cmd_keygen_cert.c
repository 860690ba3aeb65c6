/* concordat keygen authority, node, client, sign-request: certificates, issued here or asked
 * for. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "cli/commands/keygen.h"
#include "cli/genesis/certificates.h"

/* ---- keygen authority ---- */

static int run_authority(const struct given *g)
{
    const char *of = given_value(g, "institution-dir");
    const char *dir = given_value(g, "dir");
    struct issuer issuer;
    struct errtext why;
    if (of == NULL || dir == NULL) {
        return complain(EXIT_USAGE, "ca keygen needs --institution-dir DIR and --dir DIR");
    }
    const struct keygen k = keygen_given(g);
    struct keygen_institution in = {
        .name = issuer.institution, .origin = issuer.origin, .dir = dir, .ca_days = KEYGEN_CA_DAYS};
    if (!given_number(g, "days", 1, KEYGEN_CA_DAYS_MAX, &in.ca_days)) {
        return EXIT_USAGE;
    }
    err e = issuer_read_names(of, &issuer, &why);
    e = failed(e) ? e : keygen_authority(&k, &in, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option AUTHORITY_OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `institution keygen`", false},
    {"dir", "DIR", "output directory for these keys only; created if missing", false},
    {"days", "N", "validity in days; default: 3650", false},
    {"force", NULL, "overwrite an existing key", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_AUTHORITY = {
    "ca keygen",
    "",
    0,
    0,
    "Generate an institution's next CA\n\n"
    "Register it with `concordat ca add`, then pass its directory as\n"
    "--institution-dir to `node keygen` and `certificate new`.",
    AUTHORITY_OPTIONS,
    "  concordat ca keygen --institution-dir keys/ville --dir keys/ville-2036\n",
    run_authority};

/* ---- keygen node, client ---- */

/* Who asks: by --institution and --origin, or by the folder of the institution. */
static err asker(const struct given *g, struct issuer *ret, struct errtext *reterr)
{
    const char *institution = given_value(g, "institution");
    const char *origin = given_value(g, "origin");
    if (institution == NULL || origin == NULL) {
        return issuer_read_names(given_value(g, "institution-dir"), ret, reterr);
    }
    return issuer_from_names(institution, origin, ret, reterr);
}

static int run_issue(const struct given *g, enum identity_kind kind)
{
    struct errtext why;
    struct issuer by = {.ca = NULL};
    const char *hosts[OPTION_VALUES_MAX];
    const char *parties[OPTION_VALUES_MAX];
    const struct keygen k = keygen_given(g);
    const bool request = given_has(g, "request");
    struct certificate_order m = {
        .keygen = &k,
        .kind = kind,
        .name = g->arguments[0],
        .dir = given_value(g, "dir"),
        .hosts = keygen_given_list(g, "host", hosts),
        .parties = keygen_given_list(g, "party", parties),
        .days = CERTIFICATE_DAYS,
        .renew = given_has(g, "renew"),
        .request = request,
    };
    bool named = given_has(g, "institution") && given_has(g, "origin");
    if (m.dir == NULL || (!given_has(g, "institution-dir") && !(request && named))) {
        return complain(EXIT_USAGE,
                        request ? "keygen %s --request needs --dir DIR, --institution NAME and "
                                  "--origin NAME"
                                : "keygen %s needs --institution-dir DIR and --dir DIR",
                        identity_kind_name(kind));
    }
    if (!given_number(g, "days", 1, CERTIFICATE_DAYS_MAX, &m.days)) {
        return EXIT_USAGE;
    }
    err e =
        request ? asker(g, &by, &why) : issuer_read(given_value(g, "institution-dir"), &by, &why);
    if (!failed(e)) {
        e = certificate_make(&m, &by, &why);
    }
    issuer_done(&by);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static int run_node(const struct given *g)
{
    return run_issue(g, IDENTITY_NODE);
}

static int run_client(const struct given *g)
{
    if (given_has(g, "party") && given_has(g, "request")) {
        return complain(EXIT_USAGE, "--party is the CA's choice: give it to `certificate sign`");
    }
    return run_issue(g, given_has(g, "officer") ? IDENTITY_OFFICER : IDENTITY_CLIENT);
}

#define REQUEST_OPTIONS                                                                            \
    {"request", NULL,                                                                              \
     "write a certificate signing request (CSR, PKCS #10) for a CA whose\n"                        \
     "key is elsewhere; see `certificate sign`",                                                   \
     false},                                                                                       \
        {"institution", "NAME", "with --request: institution name, instead of --institution-dir",  \
         false},                                                                                   \
    {                                                                                              \
        "origin", "NAME", "with --request: ledger name", false                                     \
    }

static const struct option NODE_OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `institution keygen`", false},
    {"dir", "DIR", "output directory; created if missing", false},
    {"host", "NAME", "DNS name or address of the node", true},
    {"days", "N", "certificate validity in days; default: 825", false},
    {"renew", NULL,
     "renew the certificate for the existing key; keeps the hosts unless\n"
     "--host is given",
     false},
    REQUEST_OPTIONS,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_NODE = {
    "node keygen",
    "NODE",
    1,
    1,
    "Generate a node's certificate, TLS key and head key",
    NODE_OPTIONS,
    "  concordat node keygen ville --institution-dir keys/ville --dir node --host 127.0.0.1 \\\n"
    "      --host ledger.ville.example\n"
    "  concordat node keygen ville --institution-dir keys/ville --dir node --renew\n"
    "  concordat node keygen ville --request --institution ville --dir node \\\n"
    "      --origin concordat.example/roquefort --host ledger.ville.example\n",
    run_node};

static const struct option CLIENT_OPTIONS[] = {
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
    REQUEST_OPTIONS,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_CLIENT = {
    "certificate new",
    "NAME",
    1,
    1,
    "Generate a client's TLS key and certificate",
    CLIENT_OPTIONS,
    "  concordat certificate new metering --institution-dir keys/energie --dir client\n"
    "  concordat certificate new billing --institution-dir keys/ville --dir billing \\\n"
    "      --party pmo.roquefort\n",
    run_client};

/* ---- keygen sign-request ---- */

static void tell_signed(const struct given *g, const struct cert_request *request, const char *path)
{
    char uri[IDENTITY_URI_SIZE];
    char key[2 * SHA256_SIZE + 1];
    identity_print(&request->identity, uri);
    hex_encode(bytes_of(request->spki_sha256, SHA256_SIZE), key);
    keygen_given(g).on_file("certificate", path);
    if (!g->json) {
        printf("  for   %s\n  key   sha256 %s\n", uri, key);
        for (size_t i = 0; i < request->hosts.count; i++) {
            printf("  host  %s\n", request->hosts.list[i]);
        }
        for (size_t i = 0; given_each(g, "party", i) != NULL; i++) {
            printf("  party %s\n", given_each(g, "party", i));
        }
    }
}

/* node.csr becomes node.crt, in the same folder. */
static void out_path(const struct given *g, char ret[KEYGEN_PATH_MAX])
{
    const char *from = g->arguments[0];
    const char *out = given_value(g, "out");
    size_t size = strlen(from);
    size -= size > 4 && strcmp(from + size - 4, ".csr") == 0 ? 4 : 0;
    snprintf(ret, KEYGEN_PATH_MAX, "%.*s%s", out != NULL ? (int)strlen(out) : (int)size,
             out != NULL ? out : from, out != NULL ? "" : ".crt");
}

static int run_sign_request(const struct given *g)
{
    struct errtext why;
    struct issuer by = {.ca = NULL};
    struct cert_request request = {.holder = NULL};
    char path[KEYGEN_PATH_MAX];
    const char *hosts[OPTION_VALUES_MAX];
    const char *parties[OPTION_VALUES_MAX];
    struct certificate_approval approval = {
        .node = given_value(g, "node"),
        .client = given_value(g, "client"),
        .officer = given_has(g, "officer"),
        .hosts = keygen_given_list(g, "host", hosts),
        .parties = keygen_given_list(g, "party", parties),
        .days = CERTIFICATE_DAYS,
        .out = path,
    };
    out_path(g, path);
    if (!given_has(g, "institution-dir")) {
        return complain(EXIT_USAGE, "certificate sign needs --institution-dir DIR");
    }
    if (!given_number(g, "days", 1, CERTIFICATE_DAYS_MAX, &approval.days)) {
        return EXIT_USAGE;
    }
    err e = cert_request_read(g->arguments[0], &request, &why);
    if (!failed(e)) {
        e = issuer_read(given_value(g, "institution-dir"), &by, &why);
    }
    if (!failed(e)) {
        e = certificate_sign_request(&approval, &by, &request, &why);
    }
    if (!failed(e)) {
        tell_signed(g, &request, path);
    }
    cert_key_free(request.holder);
    issuer_done(&by);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option SIGN_REQUEST_OPTIONS[] = {
    {"institution-dir", "DIR", "directory with the CA key, created by `institution keygen`", false},
    {"out", "FILE", "output file; default: the request's name with the suffix .crt", false},
    {"node", "NAME", "node name, if the request has none", false},
    {"client", "NAME", "client name, if the request has none", false},
    {"officer", NULL, "allow issuing an officer certificate", false},
    {"party", "NAME", "party of this institution as which the client reads", true},
    {"host", "NAME", "DNS name or address to use instead of the requested ones", true},
    {"days", "N", "certificate validity in days; default: 825", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_SIGN_REQUEST = {
    "certificate sign",
    "REQUEST",
    1,
    1,
    "Issue a certificate for a signing request (CSR)\n\n"
    "REQUEST is a PKCS #10 file in PEM format from `node keygen --request` or\n"
    "another tool.",
    SIGN_REQUEST_OPTIONS,
    "  concordat certificate sign node.csr --institution-dir keys/ville\n"
    "  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ville \\\n"
    "      -addext subjectAltName=DNS:ledger.ville.example -keyout node.key -out node.csr\n"
    "  concordat certificate sign node.csr --institution-dir keys/ville --node ville\n",
    run_sign_request};
