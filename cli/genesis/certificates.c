#include "cli/genesis/certificates.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/name.h"
#include "base/scoped.h"
#include "cli/common/passphrase.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

err issuer_read_names(const char *dir, struct issuer *ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    SCOPED(buf) facts = buf_empty(1024);
    *ret = (struct issuer){.ca = NULL};
    keygen_join(path, dir, "institution");
    err e = keyfile_read_public(path, &facts, reterr);
    if (!failed(e)) {
        buf_put_u8(&facts, 0);
        int got = sscanf((char *)facts.data, "%64[^\n]\n%128[^\n]", ret->institution, ret->origin);
        if (got != 2) {
            e = err_fail(reterr, ERR_INVALID, "%s: two lines are expected: name, origin", path);
        }
    }
    return e;
}

err issuer_read(const char *dir, struct issuer *ret, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    TRY(issuer_read_names(dir, ret, reterr));
    keygen_join(path, dir, "ca.crt");
    TRY(cert_read(path, &ret->ca, reterr));
    keygen_join(path, dir, "ca.key");
    return passphrase_cert_key(path, &ret->key, reterr);
}

void issuer_done(struct issuer *i)
{
    cert_free(i->ca);
    cert_key_free(i->key);
}

err issuer_from_names(const char *institution, const char *origin, struct issuer *ret,
                      struct errtext *reterr)
{
    *ret = (struct issuer){.ca = NULL};
    if (strlen(institution) > NAME_BYTES_MAX || strlen(origin) > ORIGIN_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "--institution has at most %d characters, --origin %d",
                        NAME_BYTES_MAX, ORIGIN_BYTES_MAX);
    }
    snprintf(ret->institution, sizeof ret->institution, "%s", institution);
    snprintf(ret->origin, sizeof ret->origin, "%s", origin);
    return err_ok();
}

/* ---- what a certificate says ---- */

struct wording {
    struct identity identity;
    struct cert_hosts hosts;
    const char *dns[CERT_ALT_NAMES_MAX], *addresses[CERT_ALT_NAMES_MAX];
    char party_texts[IDENTITY_PARTIES_MAX][NAME_BYTES_MAX];
    struct bytes parties[IDENTITY_PARTIES_MAX];
    size_t party_count;
    struct cert_spec spec; /* views into the above */
};

/* An empty list leaves *ret unchanged. */
static err take_hosts(struct text_list hosts, struct cert_hosts *ret, struct errtext *reterr)
{
    for (size_t i = 0; i < hosts.count; i++) {
        const char *host = hosts.items[i];
        if (i == CERT_ALT_NAMES_MAX || strlen(host) >= CERT_HOST_SIZE) {
            return err_fail(reterr, ERR_LIMIT, "--host: at most %d names of %d characters",
                            CERT_ALT_NAMES_MAX, CERT_HOST_SIZE - 1);
        }
        snprintf(ret->list[i], CERT_HOST_SIZE, "%s", host);
        ret->count = i + 1;
    }
    return err_ok();
}

static err check_parties(struct text_list parties, struct errtext *reterr)
{
    if (parties.count > IDENTITY_PARTIES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "--party: at most %d; issue another certificate",
                        IDENTITY_PARTIES_MAX);
    }
    for (size_t i = 0; i < parties.count; i++) {
        const struct bytes name = bytes_text(parties.items[i]);
        if (!name_party_valid(name) || name_party_reserved(name)) {
            return err_fail(reterr, ERR_INVALID,
                            "--party: '%.64s' is not the name of a person or office; repeat the "
                            "option for several",
                            parties.items[i]);
        }
    }
    return err_ok();
}

/* An empty list leaves them unchanged. */
static void take_parties(struct text_list parties, struct wording *w)
{
    for (size_t i = 0; i < parties.count; i++) {
        w->parties[i] = bytes_text(parties.items[i]);
        w->party_count = i + 1;
    }
}

/* Splits the hosts into DNS names and addresses, and sets the times. */
static void wording_finish(struct wording *w, uint64_t days)
{
    int64_t now = (int64_t)time(NULL);
    w->spec = (struct cert_spec){.identity = &w->identity,
                                 .parties = w->parties,
                                 .party_count = w->party_count,
                                 .dns_names = w->dns,
                                 .addresses = w->addresses,
                                 .not_before_s = now - KEYGEN_DAY_S,
                                 .not_after_s = now + (int64_t)days * KEYGEN_DAY_S};
    for (size_t i = 0; i < w->hosts.count; i++) {
        const char *host = w->hosts.list[i];
        bool numeric = strspn(host, "0123456789.") == strlen(host) || strchr(host, ':') != NULL;
        if (numeric) {
            w->addresses[w->spec.address_count++] = host;
        } else {
            w->dns[w->spec.dns_count++] = host;
        }
    }
}

static void set_identity(struct wording *w, enum identity_kind kind, const struct issuer *by,
                         const char *name)
{
    w->identity = (struct identity){.kind = kind};
    snprintf(w->identity.origin, sizeof w->identity.origin, "%s", by->origin);
    snprintf(w->identity.institution, sizeof w->identity.institution, "%s", by->institution);
    snprintf(w->identity.name, sizeof w->identity.name, "%.64s", name);
}

err certificate_facts(const char *path, struct cert_facts *ret, struct errtext *reterr)
{
    struct cert *cert = NULL;
    TRY(cert_read(path, &cert, reterr));
    cert_read_facts(cert, ret, NULL);
    cert_free(cert);
    return err_ok();
}

/* ---- new and renewed certificates ---- */

static void file_path(const struct certificate_order *m, const char *ending,
                      char ret[KEYGEN_PATH_MAX])
{
    char file[32];
    snprintf(file, sizeof file, "%s.%s", identity_kind_name(m->kind), ending);
    keygen_join(ret, m->dir, file);
}

/* The holder's key: a new one, or with --renew the one in the file, because the ledger names a node
 * by its key and a new certificate must carry the same. */
static err holder_key(const struct certificate_order *m, struct cert_key **ret,
                      struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    file_path(m, "key", path);
    if (m->renew) {
        return cert_key_read(path, ret, reterr);
    }
    keygen_make_way(m->keygen, path);
    struct cert_key *key = cert_key_generate();
    err e = cert_key_write(key, path, reterr);
    if (failed(e)) {
        cert_key_free(key);
        return e;
    }
    *ret = key;
    return err_ok();
}

/* A renewed certificate names the hosts and parties of the present one, unless others are given. */
static err names_of_present(const struct certificate_order *m, struct wording *w,
                            struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct cert *present = NULL;
    file_path(m, "crt", path);
    bool wanted = m->renew && m->hosts.count == 0;
    err e = wanted ? cert_read(path, &present, reterr) : err_ok();
    if (present != NULL) {
        const struct identity_parties parties = cert_read_parties(present);
        for (size_t i = 0; i < parties.count; i++) {
            const struct bytes name = parties.names[i];
            w->parties[w->party_count++] =
                bytes_of(memcpy(w->party_texts[i], name.data, name.size), name.size);
        }
        free(parties.names);
        cert_read_hosts(present, &w->hosts);
        cert_free(present);
    }
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static err issue(const struct certificate_order *m, const struct issuer *by, struct cert_key *key,
                 struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct wording w = {.hosts.count = 0};
    struct cert *cert = NULL;
    set_identity(&w, m->kind, by, m->name);
    TRY(names_of_present(m, &w, reterr));
    take_parties(m->parties, &w);
    TRY(take_hosts(m->hosts, &w.hosts, reterr));
    wording_finish(&w, m->days);
    if (m->request) {
        file_path(m, "csr", path);
        TRY(cert_request_write(&w.spec, key, path, reterr));
        m->keygen->on_file("request for a certificate", path);
        return err_ok();
    }
    TRY(cert_issue(&w.spec, (struct cert_issuer){by->ca, by->key}, key, &cert, reterr));
    file_path(m, "crt", path);
    err e = cert_write(cert, path, reterr);
    cert_free(cert);
    TRY(e);
    m->keygen->on_file("certificate", path);
    return err_ok();
}

err certificate_make(const struct certificate_order *m, const struct issuer *by,
                     struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    struct cert_key *key = NULL;
    TRY(check_parties(m->parties, reterr));
    TRY(dir_make(m->dir, reterr));
    TRY(holder_key(m, &key, reterr));
    err e = issue(m, by, key, reterr);
    cert_key_free(key);
    if (!failed(e) && m->kind == IDENTITY_NODE && !m->renew) {
        keygen_join(path, m->dir, "head.key");
        e = keygen_sign_key(m->keygen, &(struct keygen_key){.what = "tree-head key", .path = path},
                            reterr);
    }
    return e;
}

/* ---- signing requests ---- */

/* Whom the certificate is for: the request says it, or, if another tool made it, the options. */
static err settle_identity(const struct certificate_approval *approval, const struct issuer *by,
                           const struct cert_request *request, struct wording *w,
                           struct errtext *reterr)
{
    const char *node = approval->node;
    const char *client = approval->client;
    const struct identity *asked = &request->identity;
    bool officer = approval->officer;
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

err certificate_sign_request(const struct certificate_approval *approval, const struct issuer *by,
                             struct cert_request *request, struct errtext *reterr)
{
    struct wording w = {.hosts = request->hosts};
    struct cert *cert = NULL;
    TRY(settle_identity(approval, by, request, &w, reterr));
    TRY(take_hosts(approval->hosts, &w.hosts, reterr));
    TRY(check_parties(approval->parties, reterr));
    take_parties(approval->parties, &w);
    wording_finish(&w, approval->days);
    TRY(cert_issue(&w.spec, (struct cert_issuer){by->ca, by->key}, request->holder, &cert, reterr));
    err e = cert_write(cert, approval->out, reterr);
    cert_free(cert);
    TRY(e);
    request->identity = w.identity;
    request->hosts = w.hosts;
    return err_ok();
}
