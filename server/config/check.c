/* concordatd --check reports what a start would refuse. It is safe beside a running node, because
 * it neither opens the state nor leaves anything behind. */
#include "server/node.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/log.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/sign.h"
#include "net/address.h"
#include "net/tls.h"
#include "server/config/genesis_files.h"
#include "server/members/bootstrap.h"

enum { CHECK_ARENA = 8 << 20 };

struct checking {
    const struct config *config;
    struct arena arena;
    struct buf genesis_wire, bootstrap_text;
    struct genesis *genesis;
    struct bootstrap bootstrap; /* count 0: none is given */
};

static err check_places(const struct config *c, struct errtext *reterr)
{
    const struct {
        const char *key, *value;
    } listen[] = {
        {"listen_client", c->listen_client},
        {"listen_peer", c->listen_peer},
        {"metrics", c->metrics},
    };
    struct address address;
    for (size_t i = 0; i < sizeof listen / sizeof *listen; i++) {
        err e =
            listen[i].value == NULL ? err_ok() : address_parse(listen[i].value, &address, reterr);
        if (failed(e)) {
            return err_wrapf(reterr, e, "%s", listen[i].key);
        }
    }
    if (access(c->data, R_OK | W_OK | X_OK) != 0 && errno != ENOENT) {
        return err_fail(reterr, ERR_IO, "the data directory %s: %s", c->data, strerror(errno));
    }
    return err_ok();
}

static err check_bootstrap(struct checking *k, struct errtext *reterr)
{
    const char *path = k->config->bootstrap;
    uint8_t id[32];
    if (path == NULL) {
        return err_ok();
    }
    TRY(keyfile_read_public(path, &k->bootstrap_text, reterr));
    err e = bootstrap_decode(buf_bytes(&k->bootstrap_text), &k->arena, &k->bootstrap, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "%s", path);
    }
    genesis_ledger_id(buf_bytes(&k->genesis_wire), id);
    return memcmp(id, k->bootstrap.ledger_id, sizeof id) == 0
               ? err_ok()
               : err_fail(reterr, ERR_CONFLICT, "%s: of another ledger", path);
}

/* Is the certificate for this node, and is the private key its own? */
static err check_pair(const struct checking *k, struct cert_facts *ret, struct errtext *reterr)
{
    const struct config *c = k->config;
    struct cert *cert = NULL;
    struct tls_ctx *tls = NULL;
    struct buf chain;
    struct buf key;
    TRY(cert_read(c->certificate, &cert, reterr));
    cert_read_facts(cert, ret, NULL);
    cert_free(cert);
    const struct identity *id = &ret->identity;
    if (!ret->has_identity || id->kind != IDENTITY_NODE || strcmp(id->name, c->node) != 0 ||
        strcmp(id->institution, c->institution) != 0 ||
        !bytes_equal(bytes_text(id->origin), k->genesis->origin)) {
        return err_fail(reterr, ERR_INVALID, "%s does not name node %s of %s", c->certificate,
                        c->node, c->institution);
    }
    buf_init(&chain, 64 << 10);
    buf_init(&key, 64 << 10);
    err e = keyfile_read_public(c->certificate, &chain, reterr);
    e = failed(e) ? e : keyfile_read_secret(c->private_key, &key, reterr);
    if (!failed(e)) {
        /* The ledger decides which CAs are trusted; the context merely needs one. */
        const struct tls_ca ca = {.cert = k->genesis->institutions[0].ca_certs[0]};
        const struct tls_options options = {.server = true,
                                            .cas = &ca,
                                            .ca_count = 1,
                                            .chain = buf_bytes(&chain),
                                            .key = buf_bytes(&key)};
        e = tls_ctx_new(&options, &tls, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", c->private_key) : e;
    }
    tls_ctx_free(tls);
    buf_done(&chain);
    keyfile_wipe(&key);
    return e;
}

static bool is_key(struct bytes spki, const uint8_t hash[SHA256_SIZE])
{
    uint8_t own[SHA256_SIZE];
    sha256(spki.data, spki.size, own);
    return spki.size > 0 && memcmp(own, hash, SHA256_SIZE) == 0;
}

/* Before the first start, the tables at hand are those that it will use. Later the ledger may have
 * other keys for this node, and only its state knows them. The same holds for a directory from
 * `recovery start`, which has a snapshot before its first start. */
static err check_row(const struct checking *k, const struct cert_facts *facts,
                     struct errtext *reterr)
{
    const struct config *c = k->config;
    const struct bootstrap *b = &k->bootstrap;
    char identity[4096];
    char snapshot[4096];
    bool named = false;
    bool known = false;
    snprintf(identity, sizeof identity, "%s/identity", c->data);
    snprintf(snapshot, sizeof snapshot, "%s/log/snapshot", c->data);
    if (access(identity, F_OK) == 0 || access(snapshot, F_OK) == 0) {
        return err_ok();
    }
    for (size_t i = 0; i < (b->count > 0 ? b->count : k->genesis->node_count); i++) {
        const struct node_entry *g = b->count > 0 ? NULL : &k->genesis->nodes[i];
        const struct ledger_node *row = b->count > 0 ? &b->nodes[i] : NULL;
        if (bytes_equal(g != NULL ? g->name : row->name, bytes_text(c->node)) &&
            bytes_equal(g != NULL ? g->institution : row->institution,
                        bytes_text(c->institution))) {
            named = true;
            known = is_key(g != NULL ? g->transport_key : row->transport_key, facts->spki_sha256) ||
                    is_key(g != NULL ? g->next_transport_key : row->transport_key_next,
                           facts->spki_sha256);
        }
    }
    if (!named) {
        return err_fail(reterr, ERR_NOT_FOUND,
                        "%s knows no node '%s' of '%s'; add it (`concordat node add`), then name "
                        "the output of `concordat node list --bootstrap` as 'bootstrap:'",
                        b->count > 0 ? c->bootstrap : c->genesis, c->node, c->institution);
    }
    return known ? err_ok()
                 : err_fail(reterr, ERR_INVALID,
                            "the public key of %s is not this node's in the ledger according to "
                            "%s; if it was registered later, name the output of `concordat node "
                            "list --bootstrap` as 'bootstrap:'",
                            c->certificate, b->count > 0 ? c->bootstrap : c->genesis);
}

/* A node starts whatever the date is, so that no certificate can stop a ledger. */
static void tell_dates(const struct config *c, const struct cert_facts *facts)
{
    struct clock clock = clock_system();
    int64_t now_s = (int64_t)(clock_wall_ns(&clock) / NS_PER_S);
    if (now_s > facts->not_after_s) {
        log_warn(
            "%s ended %lld days ago: the node starts, but its clients refuse it; renew it with "
            "`concordat node keygen --renew`",
            c->certificate, (long long)((now_s - facts->not_after_s) / 86400));
    } else if (now_s < facts->not_before_s) {
        log_warn("%s is not valid yet: the node starts, but its clients refuse it; compare this "
                 "machine's clock",
                 c->certificate);
    }
}

static err check_all(struct checking *k, struct errtext *reterr)
{
    const struct config *c = k->config;
    struct cert_facts facts;
    struct sign_key *head = NULL;
    TRY(genesis_files_read(c->genesis, c->genesis_signatures, &k->genesis_wire, &k->arena,
                           &k->genesis, reterr));
    TRY(check_places(c, reterr));
    TRY(check_bootstrap(k, reterr));
    TRY(check_pair(k, &facts, reterr));
    TRY(check_row(k, &facts, reterr));
    err e = sign_key_read(c->head_key, &head, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "the key for heads of the tree ('head_key:')");
    }
    sign_key_free(head);
    tell_dates(c, &facts);
    return err_ok();
}

err node_check(const struct config *config, struct errtext *reterr)
{
    struct checking k = {.config = config};
    arena_init(&k.arena, CHECK_ARENA);
    buf_init(&k.genesis_wire, GENESIS_BYTES_MAX);
    buf_init(&k.bootstrap_text, BOOTSTRAP_BYTES_MAX);
    err e = check_all(&k, reterr);
    buf_done(&k.bootstrap_text);
    buf_done(&k.genesis_wire);
    arena_done(&k.arena);
    return e;
}
