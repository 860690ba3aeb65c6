#include "gateway/node_trust.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "clients/core/trust_refresh.h"
#include "crypto/keyfile.h"
#include "net/grpc.h"
#include "net/pool.h"

struct node_trust {
    struct pool_job job; /* first */
    struct loop *loop;
    const struct settings *settings;
    struct pool *pool; /* NULL until it is needed */
    struct buf file;
    struct buf proved[CA_CERTS_MAX]; /* DER, or empty */
    struct tls_ca cas[1 + CA_CERTS_MAX];
    bool unknown_issuer, changed;
    /* The worker's while the pool is busy. */
    struct profile profile;
    char certificate[PATH_MAX], private_key[PATH_MAX];
    struct authorities known;
    enum trust_refresh_result end;
};

static void learn_run(struct pool_job *job) /* worker */
{
    struct node_trust *t = (struct node_trust *)job;
    t->end = trust_refresh_run(&(struct trust_refresh_options){.profile = &t->profile}, &t->known);
}

static void take_known(struct node_trust *t)
{
    size_t count = 0;
    for (size_t i = 0; i < CA_CERTS_MAX; i++) {
        buf_clear(&t->proved[i]);
    }
    for (size_t i = 0; i < t->known.count && count < CA_CERTS_MAX; i++) {
        if (strcmp(t->known.list[i].institution, t->settings->institution) == 0) {
            buf_put_bytes(&t->proved[count++], t->known.list[i].certificate);
        }
    }
}

static void learn_done(struct pool_job *job)
{
    struct node_trust *t = (struct node_trust *)job;
    if (t->end == TRUST_REFRESH_DONE) {
        log_info("the node has proved the current CAs of %s", t->settings->institution);
        take_known(t);
        t->changed = true;
    }
}

struct node_trust *node_trust_new(struct loop *loop, const struct settings *s,
                                  const struct network *n)
{
    struct node_trust *t = mem_new(1, sizeof *t);
    struct profile *p = &t->profile;
    t->job = (struct pool_job){.run = learn_run, .done = learn_done};
    t->loop = loop;
    t->settings = s;
    buf_init(&t->file, KEYFILE_BYTES_MAX);
    for (size_t i = 0; i < CA_CERTS_MAX; i++) {
        buf_init(&t->proved[i], CERT_BYTES_MAX);
    }
    if (network_node_profile(s, n, p)) {
        authorities_read(p->path, p->ledger_id, &t->known);
        take_known(t);
    }
    return t;
}

void node_trust_free(struct node_trust *t)
{
    if (t == NULL) {
        return;
    }
    pool_free(t->pool);
    for (size_t i = 0; i < CA_CERTS_MAX; i++) {
        buf_done(&t->proved[i]);
    }
    buf_done(&t->file);
    authorities_done(&t->known);
    free(t);
}

static bool on_unknown_issuer(void *ctx, struct bytes spki)
{
    struct node_trust *t = ctx;
    (void)spki;
    t->unknown_issuer = true;
    return false;
}

err node_trust_options(struct node_trust *t, struct tls_options *ret, struct errtext *reterr)
{
    const char *institution = t->settings->institution;
    size_t count = 0;
    buf_clear(&t->file);
    TRY(keyfile_read_public(t->settings->authority, &t->file, reterr));
    t->cas[count++] = (struct tls_ca){buf_bytes(&t->file), institution};
    for (size_t i = 0; i < CA_CERTS_MAX && t->proved[i].size > 0; i++) {
        t->cas[count++] = (struct tls_ca){buf_bytes(&t->proved[i]), institution};
    }
    *ret = (struct tls_options){.cas = t->cas,
                                .ca_count = count,
                                .alpn = grpc_alpn,
                                .known = on_unknown_issuer,
                                .accept_ctx = t};
    return err_ok();
}

bool node_trust_take_change(struct node_trust *t)
{
    const bool changed = t->changed;
    if (changed) {
        t->changed = t->unknown_issuer = false;
    }
    return changed;
}

bool node_trust_learn(struct node_trust *t, const struct settings_token *token)
{
    struct errtext why;
    if (!t->unknown_issuer || t->profile.path == NULL ||
        (t->pool == NULL && failed(pool_new(t->loop, 1, 1, &t->pool, &why))) ||
        pool_busy(t->pool) > 0) {
        return false;
    }
    snprintf(t->certificate, sizeof t->certificate, "%s", token->certificate);
    snprintf(t->private_key, sizeof t->private_key, "%s", token->private_key);
    t->profile.cert = t->certificate;
    t->profile.key = t->private_key;
    t->unknown_issuer = failed(pool_submit(t->pool, &t->job));
    return true;
}
