/* concordat keygen authority, node, client, sign-request: certificates, issued here or asked
 * for. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/hex.h"
#include "cli/commands/keygen.h"
#include "cli/common/passphrase.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

enum { DAY_S = 86400, DAYS_MAX = 3650, LEAF_DAYS = 825 };

/* The institution's folder, as `keygen institution` made it. */
struct issuer {
    char institution[NAME_BYTES_MAX + 1];
    char origin[ORIGIN_BYTES_MAX + 1];
    struct cert *ca;
    struct cert_key *key;
};

/* Names alone: requests need no authority. */
static err issuer_read_names(const char *dir, struct issuer *ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct buf facts;
    *ret = (struct issuer){.ca = NULL};
    keygen_join(path, dir, "institution");
    buf_init(&facts, 1024);
    err e = keyfile_read_public(path, &facts, reterr);
    if (!failed(e)) {
        buf_put_u8(&facts, 0);
        int got = sscanf((char *)facts.data, "%64[^\n]\n%128[^\n]", ret->institution, ret->origin);
        e = got == 2
                ? e
                : err_fail(reterr, ERR_INVALID, "%s: two lines are expected: name, origin", path);
    }
    buf_done(&facts);
    return e;
}

static err issuer_read(const char *dir, struct issuer *ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    TRY(issuer_read_names(dir, ret, reterr));
    keygen_join(path, dir, "ca.crt");
    TRY(cert_read(path, &ret->ca, reterr));
    keygen_join(path, dir, "ca.key");
    return passphrase_cert_key(path, &ret->key, reterr);
}

static void issuer_done(struct issuer *i)
{
    cert_free(i->ca);
    cert_key_free(i->key);
}

/* ---- keygen authority ---- */

static int run_authority(const struct given *g)
{
    const char *of = given_value(g, "institution-dir");
    const char *dir = given_value(g, "dir");
    struct issuer issuer;
    struct errtext why;
    if (of == NULL || dir == NULL) {
        return complain(EXIT_USAGE, "keygen authority needs --institution-dir DIR and --dir DIR");
    }
    err e = issuer_read_names(of, &issuer, &why);
    e = failed(e) ? e : dir_make(dir, &why);
    e = failed(e) ? e : keygen_ca(g, issuer.institution, dir, &why);
    e = failed(e) ? e : keygen_names(dir, issuer.institution, issuer.origin, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option AUTHORITY_OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `keygen institution`", false},
    {"dir", "DIR", "output directory for these keys only; created if missing", false},
    {"days", "N", "validity in days; default: 3650", false},
    {"force", NULL, "overwrite an existing key", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_AUTHORITY = {
    "keygen authority",
    "",
    0,
    0,
    "Generate an institution's next CA\n\n"
    "Register it with `concordat authority add`, then pass its directory as\n"
    "--institution-dir to `keygen node` and `keygen client`.",
    AUTHORITY_OPTIONS,
    "  concordat keygen authority --institution-dir keys/ville --dir keys/ville-2036\n",
    run_authority};

/* ---- what a certificate says ---- */

struct wording {
    struct identity identity;
    struct cert_hosts hosts;
    const char *dns[CERT_ALT_NAMES_MAX], *addresses[CERT_ALT_NAMES_MAX];
    struct cert_spec spec; /* views into the above */
};

/* Those of --host, if there are any; else *ret stays. */
static err take_hosts(const struct given *g, struct cert_hosts *ret, struct errtext *reterr)
{
    for (size_t i = 0; given_each(g, "host", i) != NULL; i++) {
        const char *host = given_each(g, "host", i);
        if (i == CERT_ALT_NAMES_MAX || strlen(host) >= CERT_HOST_SIZE) {
            return err_fail(reterr, ERR_LIMIT, "--host: at most %d names of %d characters",
                            CERT_ALT_NAMES_MAX, CERT_HOST_SIZE - 1);
        }
        snprintf(ret->list[i], CERT_HOST_SIZE, "%s", host);
        ret->count = i + 1;
    }
    return err_ok();
}

/* Splits the hosts into DNS names and addresses, and sets the times. */
static err wording_finish(const struct given *g, struct wording *w, struct errtext *reterr)
{
    int64_t now = (int64_t)time(NULL);
    uint64_t days = LEAF_DAYS;
    if (!given_number(g, "days", 1, DAYS_MAX, &days)) {
        return err_fail(reterr, ERR_INVALID, "--days");
    }
    w->spec = (struct cert_spec){.identity = &w->identity,
                                 .dns_names = w->dns,
                                 .addresses = w->addresses,
                                 .not_before_s = now - DAY_S,
                                 .not_after_s = now + (int64_t)days * DAY_S};
    for (size_t i = 0; i < w->hosts.count; i++) {
        const char *host = w->hosts.list[i];
        bool numeric = strspn(host, "0123456789.") == strlen(host) || strchr(host, ':') != NULL;
        if (numeric) {
            w->addresses[w->spec.address_count++] = host;
        } else {
            w->dns[w->spec.dns_count++] = host;
        }
    }
    return err_ok();
}

static void set_identity(struct wording *w, enum identity_kind kind, const struct issuer *by,
                         const char *name)
{
    w->identity = (struct identity){.kind = kind};
    snprintf(w->identity.origin, sizeof w->identity.origin, "%s", by->origin);
    snprintf(w->identity.institution, sizeof w->identity.institution, "%s", by->institution);
    snprintf(w->identity.name, sizeof w->identity.name, "%.64s", name);
}

/* ---- keygen node, client ---- */

struct making {
    const struct given *g;
    enum identity_kind kind;
    const char *dir;
};

static void file_path(const struct making *m, const char *ending, char ret[KEYGEN_PATH_MAX])
{
    char file[32];
    snprintf(file, sizeof file, "%s.%s", identity_kind_name(m->kind), ending);
    keygen_join(ret, m->dir, file);
}

/* The holder's key: a new one, or with --renew the one in the file, because the ledger names a node
 * by its key and a new certificate must carry the same. */
static err holder_key(const struct making *m, struct cert_key **ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    file_path(m, "key", path);
    if (given_has(m->g, "renew")) {
        return cert_key_read(path, ret, reterr);
    }
    keygen_make_way(m->g, path);
    struct cert_key *key = cert_key_generate();
    err e = cert_key_write(key, path, reterr);
    if (failed(e)) {
        cert_key_free(key);
        return e;
    }
    *ret = key;
    return err_ok();
}

/* A renewed certificate names the hosts of the present one, unless others are given. */
static err hosts_of_present(const struct making *m, struct cert_hosts *ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct cert *present = NULL;
    file_path(m, "crt", path);
    bool wanted = given_has(m->g, "renew") && !given_has(m->g, "host");
    err e = wanted ? cert_read(path, &present, reterr) : err_ok();
    if (present != NULL) {
        cert_read_hosts(present, ret);
        cert_free(present);
    }
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static err issue(const struct making *m, const struct issuer *by, struct cert_key *key,
                 struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct wording w = {.hosts.count = 0};
    struct cert *cert = NULL;
    set_identity(&w, m->kind, by, m->g->arguments[0]);
    TRY(hosts_of_present(m, &w.hosts, reterr));
    TRY(take_hosts(m->g, &w.hosts, reterr));
    TRY(wording_finish(m->g, &w, reterr));
    if (given_has(m->g, "request")) {
        file_path(m, "csr", path);
        TRY(cert_request_write(&w.spec, key, path, reterr));
        keygen_tell(m->g, "request for a certificate", path);
        return err_ok();
    }
    TRY(cert_issue(&w.spec, (struct cert_issuer){by->ca, by->key}, key, &cert, reterr));
    file_path(m, "crt", path);
    err e = cert_write(cert, path, reterr);
    cert_free(cert);
    if (!failed(e)) {
        keygen_tell(m->g, "certificate", path);
    }
    return e;
}

static err make(const struct making *m, const struct issuer *by, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct cert_key *key = NULL;
    TRY(dir_make(m->dir, reterr));
    TRY(holder_key(m, &key, reterr));
    err e = issue(m, by, key, reterr);
    cert_key_free(key);
    if (!failed(e) && m->kind == IDENTITY_NODE && !given_has(m->g, "renew")) {
        keygen_join(path, m->dir, "head.key");
        e = keygen_sign_key(m->g, &(struct keygen_key){.what = "tree-head key", .path = path},
                            reterr);
    }
    return e;
}

/* Who asks: by --institution and --origin, or by the folder of the institution. */
static err asker(const struct given *g, struct issuer *ret, struct errtext *reterr)
{
    const char *institution = given_value(g, "institution");
    const char *origin = given_value(g, "origin");
    if (institution == NULL || origin == NULL) {
        return issuer_read_names(given_value(g, "institution-dir"), ret, reterr);
    }
    *ret = (struct issuer){.ca = NULL};
    if (strlen(institution) > NAME_BYTES_MAX || strlen(origin) > ORIGIN_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "--institution has at most %d characters, --origin %d",
                        NAME_BYTES_MAX, ORIGIN_BYTES_MAX);
    }
    snprintf(ret->institution, sizeof ret->institution, "%s", institution);
    snprintf(ret->origin, sizeof ret->origin, "%s", origin);
    return err_ok();
}

static int run_issue(const struct given *g, enum identity_kind kind)
{
    struct errtext why;
    struct issuer by = {.ca = NULL};
    const struct making m = {g, kind, given_value(g, "dir")};
    bool request = given_has(g, "request");
    bool named = given_has(g, "institution") && given_has(g, "origin");
    if (m.dir == NULL || (!given_has(g, "institution-dir") && !(request && named))) {
        return complain(EXIT_USAGE,
                        request ? "keygen %s --request needs --dir DIR, --institution NAME and "
                                  "--origin NAME"
                                : "keygen %s needs --institution-dir DIR and --dir DIR",
                        identity_kind_name(kind));
    }
    err e =
        request ? asker(g, &by, &why) : issuer_read(given_value(g, "institution-dir"), &by, &why);
    if (!failed(e)) {
        e = make(&m, &by, &why);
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
    return run_issue(g, given_has(g, "officer") ? IDENTITY_OFFICER : IDENTITY_CLIENT);
}

#define REQUEST_OPTIONS                                                                            \
    {"request", NULL,                                                                              \
     "write a certificate signing request (CSR, PKCS #10) for a CA whose\n"                        \
     "key is elsewhere; see `keygen sign-request`",                                                \
     false},                                                                                       \
        {"institution", "NAME", "with --request: institution name, instead of --institution-dir",  \
         false},                                                                                   \
    {                                                                                              \
        "origin", "NAME", "with --request: ledger name", false                                     \
    }

static const struct option NODE_OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `keygen institution`", false},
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
    "keygen node",
    "NODE",
    1,
    1,
    "Generate a node's certificate, TLS key and head key",
    NODE_OPTIONS,
    "  concordat keygen node ville --institution-dir keys/ville --dir node --host 127.0.0.1 \\\n"
    "      --host ledger.ville.example\n"
    "  concordat keygen node ville --institution-dir keys/ville --dir node --renew\n"
    "  concordat keygen node ville --request --institution ville --dir node \\\n"
    "      --origin concordat.example/roquefort --host ledger.ville.example\n",
    run_node};

static const struct option CLIENT_OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `keygen institution`", false},
    {"dir", "DIR", "output directory; created if missing", false},
    {"officer", NULL, "issue an officer certificate", false},
    {"days", "N", "certificate validity in days; default: 825", false},
    {"renew", NULL, "renew the certificate for the existing key", false},
    REQUEST_OPTIONS,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_CLIENT = {
    "keygen client",
    "NAME",
    1,
    1,
    "Generate a client's TLS key and certificate",
    CLIENT_OPTIONS,
    "  concordat keygen client metering --institution-dir keys/energie --dir client\n",
    run_client};

/* ---- keygen sign-request ---- */

/* Whom the certificate is for: the request says it, or, if another tool made it, the options. */
static err settle_identity(const struct given *g, const struct issuer *by,
                           const struct cert_request *request, struct wording *w,
                           struct errtext *reterr)
{
    const char *node = given_value(g, "node");
    const char *client = given_value(g, "client");
    const struct identity *asked = &request->identity;
    bool officer = given_has(g, "officer");
    if (node != NULL && client != NULL) {
        return err_fail(reterr, ERR_INVALID, "--node or --client, not both");
    }
    if (!request->has_identity && node == NULL && client == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "the request does not say for whom it is in this ledger: give --node NAME "
                        "or --client NAME (its common name is '%.64s')",
                        request->common_name);
    }
    enum identity_kind kind = node != NULL     ? IDENTITY_NODE
                              : client == NULL ? asked->kind
                              : officer        ? IDENTITY_OFFICER
                                               : IDENTITY_CLIENT;
    set_identity(w, kind, by, node != NULL ? node : client != NULL ? client : asked->name);
    if (request->has_identity && !identity_equal(&w->identity, asked)) {
        char uri[IDENTITY_URI_SIZE];
        identity_print(asked, uri);
        return err_fail(reterr, ERR_DENIED,
                        "it asks for %s, which is not what this authority (%s of %s) was told to "
                        "certify",
                        uri, by->institution, by->origin);
    }
    if (kind == IDENTITY_OFFICER && !officer) {
        return err_fail(reterr, ERR_DENIED,
                        "it asks for an officer's certificate, which reads every block: give "
                        "--officer if that is meant");
    }
    return err_ok();
}

static void tell_signed(const struct given *g, const struct wording *w,
                        const struct cert_request *request, const char *path)
{
    char uri[IDENTITY_URI_SIZE];
    char key[2 * SHA256_SIZE + 1];
    identity_print(&w->identity, uri);
    hex_encode(bytes_of(request->spki_sha256, SHA256_SIZE), key);
    keygen_tell(g, "certificate", path);
    if (!g->json) {
        printf("  for   %s\n  key   sha256 %s\n", uri, key);
        for (size_t i = 0; i < w->hosts.count; i++) {
            printf("  host  %s\n", w->hosts.list[i]);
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

static err sign_request(const struct given *g, const struct issuer *by,
                        const struct cert_request *request, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct wording w = {.hosts = request->hosts};
    struct cert *cert = NULL;
    TRY(settle_identity(g, by, request, &w, reterr));
    TRY(take_hosts(g, &w.hosts, reterr));
    TRY(wording_finish(g, &w, reterr));
    TRY(cert_issue(&w.spec, (struct cert_issuer){by->ca, by->key}, request->holder, &cert, reterr));
    out_path(g, path);
    err e = cert_write(cert, path, reterr);
    cert_free(cert);
    if (!failed(e)) {
        tell_signed(g, &w, request, path);
    }
    return e;
}

static int run_sign_request(const struct given *g)
{
    struct errtext why;
    struct issuer by = {.ca = NULL};
    struct cert_request request = {.holder = NULL};
    if (!given_has(g, "institution-dir")) {
        return complain(EXIT_USAGE, "keygen sign-request needs --institution-dir DIR");
    }
    err e = cert_request_read(g->arguments[0], &request, &why);
    if (!failed(e)) {
        e = issuer_read(given_value(g, "institution-dir"), &by, &why);
    }
    if (!failed(e)) {
        e = sign_request(g, &by, &request, &why);
    }
    cert_key_free(request.holder);
    issuer_done(&by);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option SIGN_REQUEST_OPTIONS[] = {
    {"institution-dir", "DIR", "directory with the CA key, created by `keygen institution`", false},
    {"out", "FILE", "output file; default: the request's name with the suffix .crt", false},
    {"node", "NAME", "node name, if the request has none", false},
    {"client", "NAME", "client name, if the request has none", false},
    {"officer", NULL, "allow issuing an officer certificate", false},
    {"host", "NAME", "DNS name or address to use instead of the requested ones", true},
    {"days", "N", "certificate validity in days; default: 825", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_SIGN_REQUEST = {
    "keygen sign-request",
    "REQUEST",
    1,
    1,
    "Issue a certificate for a signing request (CSR)\n\n"
    "REQUEST is a PKCS #10 file in PEM format from `keygen --request` or another\n"
    "tool.",
    SIGN_REQUEST_OPTIONS,
    "  concordat keygen sign-request node.csr --institution-dir keys/ville\n"
    "  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ville \\\n"
    "      -addext subjectAltName=DNS:ledger.ville.example -keyout node.key -out node.csr\n"
    "  concordat keygen sign-request node.csr --institution-dir keys/ville --node ville\n",
    run_sign_request};
