#include "clients/core/trust.h"

#include <string.h>

#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "net/grpc.h"

enum { TOLD_MAX = INSTITUTIONS_MAX * CA_CERTS_MAX };

static bool accept_node(void *ctx, const struct tls_peer *peer, struct errtext *reterr)
{
    struct trust *t = ctx;
    if (!peer->has_identity || strcmp(peer->identity.origin, t->profile->origin) != 0) {
        (void)err_fail(reterr, ERR_DENIED, "its certificate is not of ledger %s",
                       t->profile->origin);
        return false;
    }
    if (!t->anybody && !authorities_certify(&t->told, peer->root)) {
        t->stranger = true; /* or the ledger has it since */
        (void)err_fail(reterr, ERR_DENIED,
                       "the authority that issued its certificate has ended: the node needs a new "
                       "one (`concordat node keygen --renew`)");
        return false;
    }
    if (t->anybody || !peer->expiry_forgiven) {
        return true;
    }
    if (t->late == NULL) {
        (void)err_fail(reterr, ERR_DENIED,
                       "it or its CA has expired: add a new CA if needed (`concordat ca add`), "
                       "then renew the certificate (`concordat node keygen --renew`)");
        return false;
    }
    *t->late = true;
    return true;
}

/* Called when a node's certificate has an unknown issuer. */
static bool know_stranger(void *ctx, struct bytes spki)
{
    struct trust *t = ctx;
    (void)spki;
    t->stranger = true;
    return t->anybody;
}

static err read_pem(const char *path, bool secret, struct buf *ret, struct errtext *reterr)
{
    buf_init(ret, KEYFILE_BYTES_MAX);
    return secret ? keyfile_read_secret(path, ret, reterr) : keyfile_read_public(path, ret, reterr);
}

/* Lists the CAs fetched from the ledger. Each institution has at most CA_CERTS_MAX in force. */
static size_t take_told(const struct authorities *told, struct tls_ca ret[TOLD_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < told->count && count < TOLD_MAX; i++) {
        const struct authority *one = &told->list[i];
        ret[count++] = (struct tls_ca){one->certificate, one->institution};
    }
    return count;
}

static void note_officer(struct trust *t, struct bytes chain)
{
    struct cert *own = NULL;
    struct cert_facts facts = {0};
    struct errtext why;
    if (chain.size > 0 && !failed(cert_from_pem(chain, &own, &why))) {
        cert_read_facts(own, &facts, NULL);
        cert_free(own);
    }
    t->officer_of[0] = '\0';
    if (facts.has_identity && facts.identity.kind == IDENTITY_OFFICER) {
        memcpy(t->officer_of, facts.identity.institution, sizeof t->officer_of);
    }
}

static err make_tls(struct trust *t, struct errtext *reterr)
{
    const struct profile *p = t->profile;
    struct buf cas[PROFILE_CAS_MAX] = {0};
    struct tls_ca list[TOLD_MAX + PROFILE_CAS_MAX];
    size_t count = take_told(&t->told, list);
    struct buf chain = {0};
    struct buf key = {0};
    err e = p->party != NULL ? err_ok() : read_pem(p->cert, false, &chain, reterr);
    if (!failed(e) && p->party == NULL) {
        e = read_pem(p->key, true, &key, reterr);
    }
    for (size_t i = 0; i < p->ca_count && !failed(e); i++) {
        e = read_pem(p->cas[i], false, &cas[i], reterr);
        list[count++] = (struct tls_ca){.cert = buf_bytes(&cas[i])};
    }
    if (!failed(e)) {
        struct tls_options o = {.cas = list,
                                .ca_count = count,
                                .chain = buf_bytes(&chain),
                                .key = buf_bytes(&key),
                                .alpn = grpc_alpn,
                                .want_identity = true,
                                .forgive_end = true, /* accept_node decides */
                                .accept = accept_node,
                                .known = know_stranger,
                                .accept_ctx = t};
        e = tls_ctx_new(&o, &t->tls, reterr);
    }
    if (!failed(e)) {
        sha256(chain.data, chain.size, t->own);
        note_officer(t, buf_bytes(&chain));
    }
    for (size_t i = 0; i < p->ca_count; i++) {
        buf_done(&cas[i]);
    }
    buf_done(&chain);
    keyfile_wipe(&key);
    return e;
}

err trust_open(struct trust *t, const struct profile *p, bool anybody, struct errtext *reterr)
{
    *t = (struct trust){.profile = p, .anybody = anybody};
    authorities_read(p->path, p->ledger_id, &t->told);
    err e = make_tls(t, reterr);
    if (!failed(e) && p->party != NULL && p->session == NULL) {
        e = p->host.read_key(p, &t->key, reterr);
    }
    if (failed(e)) {
        trust_close(t);
    }
    return e;
}

void trust_close(struct trust *t)
{
    sign_key_free(t->key);
    tls_ctx_free(t->tls);
    authorities_done(&t->told);
    *t = (struct trust){.profile = NULL};
}

void trust_reload(struct trust *t)
{
    struct tls_ctx *old = t->tls;
    struct authorities read;
    struct errtext why;
    authorities_read(t->profile->path, t->profile->ledger_id, &read);
    if (authorities_revision(&read) > authorities_revision(&t->told) ||
        (read.trust_list.size > 0 && t->told.trust_list.size == 0)) {
        authorities_done(&t->told);
        t->told = read;
    } else {
        authorities_done(&read);
    }
    t->stranger = false;
    if (!failed(make_tls(t, &why))) {
        tls_ctx_free(old);
    }
}

void trust_too_late(struct trust *t)
{
    struct errtext text;
    if (t->stranger && !t->warned && t->profile->host.warn != NULL) {
        t->warned = true;
        (void)err_fail(&text, ERR_DENIED,
                       "no node that was asked can prove the ledger's present authorities to this "
                       "profile: most keys that it knows were exchanged. Get the file "
                       "PROFILE.authorities of somebody you trust, whose profile gets in, and save "
                       "it as %s.authorities",
                       t->profile->path);
        t->profile->host.warn(text.text);
    }
}
