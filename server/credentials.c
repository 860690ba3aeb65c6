#include "server/credentials.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "ledger/state/institutions.h"
#include "ledger/state/level.h"
#include "ledger/state/revoked.h"
#include "ledger/state/tree.h"
#include "net/tls.h"
#include "server/monitor/expiry.h"
#include "server/parts.h"

/* Certificate and key as read from their files. */
struct pair {
    struct buf certificate, key;
    struct cert_facts facts;
};

static void pair_done(struct pair *p)
{
    buf_done(&p->certificate);
    keyfile_wipe(&p->key);
}

/* The certificate must name this node, and its key be one of the node's keys in the ledger. */
static err check_pair(const struct node *n, const struct pair *p, struct errtext *reterr)
{
    const struct identity *id = &p->facts.identity;
    const struct ledger_node *row = node_row(n, n->id);
    uint8_t current[SHA256_SIZE];
    uint8_t next[SHA256_SIZE];
    require(row != NULL);
    bool named = p->facts.has_identity && id->kind == IDENTITY_NODE &&
                 strcmp(id->institution, n->config.institution) == 0 &&
                 strcmp(id->name, n->config.node) == 0 &&
                 bytes_equal(bytes_text(id->origin), ledger_origin(n->ledger));
    if (!named) {
        return err_fail(reterr, ERR_INVALID, "%s does not name node %s of %s",
                        n->config.certificate, n->config.node, n->config.institution);
    }
    sha256(row->transport_key.data, row->transport_key.size, current);
    sha256(row->transport_key_next.data, row->transport_key_next.size, next);
    bool known =
        memcmp(p->facts.spki_sha256, current, SHA256_SIZE) == 0 ||
        (row->transport_key_next.size > 0 && memcmp(p->facts.spki_sha256, next, SHA256_SIZE) == 0);
    if (!known) {
        return err_fail(reterr, ERR_INVALID,
                        "the public key of %s is not this node's in the ledger as of height %llu. "
                        "Register it with `concordat node update`. If that was done while this "
                        "node was down, save `concordat node list --bootstrap` to a file and name "
                        "it as 'bootstrap:' in the configuration",
                        n->config.certificate, (unsigned long long)ledger_head(n->ledger).height);
    }
    return err_ok();
}

static const struct ledger_institution *institution_of(const struct node *n, struct bytes name)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(all[i].name, name)) {
            return &all[i];
        }
    }
    return NULL;
}

/* The authorities that this node can read. The ledger judges their form alone, so that each node
 * judges alike; one that is unreadable here is of no use to its institution, and harms nobody. */
static size_t readable(const struct ledger_institution *of, struct bytes ret[CA_CERTS_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < of->certificate_count; i++) {
        struct cert *ca = NULL;
        if (!failed(cert_from_der(of->certificates[i], &ca, NULL))) {
            ret[count++] = of->certificates[i];
        }
        cert_free(ca);
    }
    return count;
}

/* Whether a PEM text holds more than one certificate. */
static bool is_chain(struct bytes pem)
{
    static const char END[] = "-----END CERTIFICATE-----";
    const uint8_t *end = memmem(pem.data, pem.size, END, sizeof END - 1);
    return end != NULL &&
           memmem(end + 1, pem.size - (size_t)(end + 1 - pem.data), END, sizeof END - 1) != NULL;
}

/* A migration or a repair replays blocks on an older state. The CAs that clients are checked
 * against must not go back with it: that would refuse current ones and accept revoked ones. */
static bool is_replaying(const struct node *n)
{
    return ledger_institutions_height(n->ledger) < n->authorities_height;
}

/* Whether the state is known to be older than the ledger, as on a node that is joining. */
static bool is_behind(const struct node *n)
{
    return is_replaying(n) || ledger_head(n->ledger).height < n->members.bootstrap.height;
}

/* Whether no authority in force has issued this node's certificate, so that no client takes it. In
 * a chain the authority has issued another one. */
static bool is_orphan(const struct node *n, const struct cert *cert, struct bytes pem)
{
    struct bytes cas[CA_CERTS_MAX];
    const struct ledger_institution *own = institution_of(n, bytes_text(n->config.institution));
    size_t count = own == NULL ? 0 : readable(own, cas);
    bool orphan = ledger_institutions_height(n->ledger) > 0 && !is_chain(pem) && !is_behind(n);
    for (size_t i = 0; orphan && i < count; i++) {
        struct cert *ca = NULL;
        orphan = failed(cert_from_der(cas[i], &ca, NULL)) || failed(cert_signed_by(cert, ca, NULL));
        cert_free(ca);
    }
    return orphan;
}

static err read_pair(const struct node *n, struct pair *p, struct errtext *reterr)
{
    struct cert *cert = NULL;
    buf_init(&p->certificate, 64 << 10);
    buf_init(&p->key, 64 << 10);
    err e = keyfile_read_public(n->config.certificate, &p->certificate, reterr);
    if (!failed(e)) {
        e = keyfile_read_secret(n->config.private_key, &p->key, reterr);
    }
    if (!failed(e)) {
        e = cert_from_pem(buf_bytes(&p->certificate), &cert, reterr);
    }
    if (!failed(e)) {
        cert_read_facts(cert, &p->facts, NULL);
        e = check_pair(n, p, reterr);
    }
    int64_t now_s = (int64_t)(clock_wall_ns(&n->clock) / NS_PER_S);
    if (!failed(e) && p->facts.not_after_s > now_s &&
        is_orphan(n, cert, buf_bytes(&p->certificate))) {
        p->facts.not_after_s = now_s - 1; /* for clients it has ended: the alarm says what to do */
    }
    cert_free(cert);
    if (failed(e)) {
        pair_done(p);
    }
    return e;
}

/* This node may not have heard yet that the institution joined: its key is enough. */
static void describe_peer(const struct node *n, const struct ledger_node *row, struct arena *a,
                          struct peer_node *ret)
{
    const struct ledger_institution *owner = institution_of(n, row->institution);
    *ret = (struct peer_node){
        .id = row->id,
        .institution = arena_text(a, row->institution),
        .name = arena_text(a, row->name),
        .address = arena_text(a, row->peer_address),
        .fallback = arena_text(a, config_peer_fallback(&n->config, row->name)),
        .key_count = row->transport_key_next.size > 0 ? 2 : 1,
        .refused = peer_is_refused(n, row->id),
    };
    sha256(row->transport_key.data, row->transport_key.size, ret->keys[0]);
    sha256(row->transport_key_next.data, row->transport_key_next.size, ret->keys[1]);
    static_assert((int)CA_CERTS_MAX <= (int)PEER_CAS_MAX, "a link takes all authorities");
    ret->ca_count = owner == NULL ? 0 : readable(owner, ret->cas);
}

/* Who was removed is told so, also when it was the last node of its institution. */
static void set_guests(struct node *n)
{
    struct bytes cas[PEER_GUEST_CAS_MAX];
    size_t ca_count = 0;
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    for (size_t i = 0; i < count && ca_count + CA_CERTS_MAX <= PEER_GUEST_CAS_MAX; i++) {
        ca_count += readable(&all[i], &cas[ca_count]);
    }
    const struct ledger_node *ever = ledger_nodes_ever(n->ledger, &count);
    uint64_t newest = 0;
    for (size_t i = 0; i < count; i++) {
        newest = ever[i].id > newest ? ever[i].id : newest;
    }
    peer_links_set_guests(n->links, cas, ca_count, newest);
}

err credentials_set_nodes(struct node *n, struct errtext *reterr)
{
    struct peer_node table[NODES_MAX];
    struct arena a;
    size_t count = n->members.count;
    const struct ledger_node *rows = n->members.rows;
    require(count <= NODES_MAX);
    arena_init(&a, NODES_MAX * 4096);
    for (size_t i = 0; i < count; i++) {
        describe_peer(n, &rows[i], &a, &table[i]);
    }
    set_guests(n);
    err e = peer_links_set_nodes(n->links, table, count, reterr);
    arena_done(&a);
    return e;
}

err credentials_open_links(struct node *n, const struct peer_host *host, struct errtext *reterr)
{
    struct pair p;
    TRY(read_pair(n, &p, reterr));
    struct bytes origin = ledger_origin(n->ledger);
    char *origin_text = mem_new(origin.size + 1, 1);
    memcpy(origin_text, origin.data, origin.size);
    struct peer_config config = {
        .id = n->id,
        .origin = origin_text,
        .listen = n->config.listen_peer,
        .certificate_pem = buf_bytes(&p.certificate),
        .key_pem = buf_bytes(&p.key),
        .jitter_seed = random_u64(),
        .pool = n->names,
    };
    memcpy(config.ledger_id, ledger_id(n->ledger), SHA256_SIZE);
    n->certificate_not_after_s = p.facts.not_after_s;
    err e = peer_links_new(n->loop, &config, host, &n->links, reterr);
    if (!failed(e)) {
        e = credentials_set_nodes(n, reterr);
    }
    free(origin_text);
    pair_done(&p);
    return e;
}

/* Trust for clients: each institution's CA certifies its own people and nobody else's. */
static err client_tls(struct node *n, const struct pair *p, struct tls_ctx **ret,
                      struct errtext *reterr)
{
    struct tls_ca cas[TLS_CERTS_MAX];
    struct bytes of_one[CA_CERTS_MAX];
    size_t ca_count = 0;
    size_t count = 0;
    struct arena a;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    arena_init(&a, 64 << 10);
    for (size_t i = 0; i < count; i++) {
        const char *name = arena_text(&a, all[i].name);
        size_t own_count = readable(&all[i], of_one);
        for (size_t k = 0; k < own_count && ca_count < TLS_CERTS_MAX; k++) {
            cas[ca_count++] = (struct tls_ca){of_one[k], name};
        }
    }
    const struct tls_options options = {
        .server = true,
        .cas = cas,
        .ca_count = ca_count,
        .chain = buf_bytes(&p->certificate),
        .key = buf_bytes(&p->key),
        .alpn = grpc_alpn,
        /* Where anybody may read the tree, or persons open sessions, the certificate is asked for
         * and may be missing; services_admit decides about each call. */
        .need = ledger_public_reading(n->ledger) || ledger_level(n->ledger) >= LEVEL_2
                    ? TLS_CERT_OPTIONAL
                    : TLS_CERT_REQUIRED,
        .want_identity = true,
        .forgive_end = ledger_level(n->ledger) >= LEVEL_2,
    };
    err e = tls_ctx_new(&options, ret, reterr);
    arena_done(&a);
    return e;
}

err credentials_listen(struct node *n, struct errtext *reterr)
{
    struct pair p;
    struct tls_ctx *tls = NULL;
    TRY(read_pair(n, &p, reterr));
    err e = client_tls(n, &p, &tls, reterr);
    if (!failed(e)) {
        e = grpc_server_listen(n->grpc, n->config.listen_client, tls, &n->client_port, reterr);
        n->authorities_height = ledger_institutions_height(n->ledger);
        n->authorities_level = ledger_level(n->ledger);
        n->authorities_outdated = is_behind(n);
    }
    tls_ctx_free(tls);
    pair_done(&p);
    return e;
}

err credentials_reload(struct node *n, struct errtext *reterr)
{
    struct pair p;
    struct tls_ctx *tls = NULL;
    TRY(read_pair(n, &p, reterr));
    err e = client_tls(n, &p, &tls, reterr);
    if (!failed(e)) {
        e = peer_links_set_credentials(n->links, buf_bytes(&p.certificate), buf_bytes(&p.key),
                                       reterr);
    }
    if (!failed(e)) {
        grpc_server_set_tls(n->grpc, n->client_port, tls);
        n->authorities_outdated = is_behind(n);
        n->certificate_not_after_s = p.facts.not_after_s;
    }
    tls_ctx_free(tls);
    pair_done(&p);
    return e;
}

void credentials_follow(struct node *n)
{
    struct errtext why;
    uint64_t height = ledger_institutions_height(n->ledger);
    const uint32_t level = ledger_level(n->ledger);
    if (is_replaying(n)) {
        n->authorities_outdated = true;
        return;
    }
    const bool caught_up = n->authorities_outdated && !is_behind(n);
    if (height == n->authorities_height && level == n->authorities_level && !caught_up) {
        return;
    }
    err e = credentials_reload(n, &why);
    if (!failed(e)) {
        e = credentials_set_nodes(n, &why);
    }
    if (failed(e) && !n->authorities_refused) {
        log_error("the authorities of block %llu do not count here yet, and are tried again each "
                  "second: %s",
                  (unsigned long long)height, why.text);
    }
    n->authorities_refused = failed(e);
    if (!failed(e)) {
        log_info("the authorities of block %llu count", (unsigned long long)height);
        n->authorities_height = height;
        n->authorities_level = level;
    }
}

int64_t credentials_authority_ends(const struct ledger_institution *institution)
{
    int64_t last_s = INT64_MIN;
    for (size_t i = 0; i < institution->certificate_count; i++) {
        struct cert *ca = NULL;
        struct cert_facts facts;
        if (!failed(cert_from_der(institution->certificates[i], &ca, NULL))) {
            cert_read_facts(ca, &facts, NULL);
            last_s = facts.not_after_s > last_s ? facts.not_after_s : last_s;
        }
        cert_free(ca);
    }
    return last_s == INT64_MIN ? INT64_MAX : last_s;
}

/* The alarm about an institution names its first node. */
static void tell_authority(struct node *n, struct bytes institution, int64_t days_left)
{
    for (size_t i = 0; i < n->members.count; i++) {
        const struct ledger_node *row = &n->members.rows[i];
        if (bytes_equal(row->institution, institution)) {
            expiry_update_alarm(n, ALARM_AUTHORITY, row, days_left);
            return;
        }
    }
}

/* Reading certificates takes a while: it is done when the ledger has others. */
static void tell_authorities(struct node *n)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    const uint64_t of = ledger_institutions_height(n->ledger) + 1;
    const int64_t now_s = (int64_t)(clock_wall_ns(&n->clock) / NS_PER_S);
    for (size_t i = 0; i < count && i < INSTITUTIONS_MAX; i++) {
        if (n->authority_ends_of != of) {
            n->authority_ends_s[i] = credentials_authority_ends(&all[i]);
        }
        tell_authority(n, all[i].name, expiry_days(n->authority_ends_s[i], now_s));
    }
    n->authority_ends_of = of;
}

/* Whether the authority that let this client in is one of its institution's in force. */
static bool authority_counts(const struct node *n, const struct tls_peer *peer)
{
    const struct ledger_institution *of = institution_of(n, bytes_text(peer->identity.institution));
    for (size_t i = 0; of != NULL && i < of->certificate_count; i++) {
        if (bytes_equal(of->certificates[i], peer->root)) {
            return true;
        }
    }
    return false;
}

/* A revocation names a key. Those of releases up to 0.6 name one certificate. */
static bool is_revoked(const struct node *n, const struct tls_peer *peer, struct bytes der)
{
    uint8_t hash[SHA256_SIZE];
    sha256(der.data, der.size, hash);
    return ledger_certificate_revoked(n->ledger, bytes_text(peer->identity.institution), hash);
}

const char *credentials_ended(const struct node *n, const struct tls_peer *peer)
{
    if (!peer->expiry_forgiven && peer->not_after_s < clock_wall_ns(&n->clock) / NS_PER_S) {
        return "the certificate has ended";
    }
    if (!peer->has_identity) {
        return NULL;
    }
    if (ledger_institutions_height(n->ledger) > 0 && !is_replaying(n) &&
        !authority_counts(n, peer)) {
        return "the authority that issued the certificate has ended; ask for a new one";
    }
    if (ledger_revoked_count(n->ledger) == 0) {
        return NULL;
    }
    return is_revoked(n, peer, peer->spki) || is_revoked(n, peer, peer->leaf)
               ? "the certificate was revoked"
               : NULL;
}

static bool has_ended(void *ctx, const struct tls_peer *peer)
{
    return peer != NULL && credentials_ended(ctx, peer) != NULL;
}

void credentials_second(struct node *n)
{
    credentials_follow(n);
    grpc_server_drop(n->grpc, has_ended, n);
    tell_authorities(n);
}
