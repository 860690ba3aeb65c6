/* concordat certificate sign: issues a certificate for a signing request. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "cli/commands/setup/keygen.h"
#include "cli/genesis/certificates.h"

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

static int run(const struct given *g)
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

static const struct option OPTIONS[] = {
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

const struct command CERTIFICATE_SIGN = {
    "certificate sign",
    "REQUEST",
    1,
    1,
    "Issue a certificate for a signing request (CSR)\n\n"
    "REQUEST is a PKCS #10 file in PEM format from `node keygen --request` or\n"
    "another tool.",
    OPTIONS,
    "  concordat certificate sign node.csr --institution-dir keys/ville\n"
    "  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ville \\\n"
    "      -addext subjectAltName=DNS:ledger.ville.example -keyout node.key -out node.csr\n"
    "  concordat certificate sign node.csr --institution-dir keys/ville --node ville\n",
    run};
