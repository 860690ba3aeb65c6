#include "clients/core/trust_refresh.h"

#include <string.h>

#include "clients/core/client.h"
#include "crypto/sha256.h"
#include "ledger/trust/charter.h"
#include "proto/genesis.h"
#include "proto/service.h"
#include "verify/charter.h"

enum { STEPS_MAX = 1024, LEARNING_ARENA = 64 << 20 };
#define SOON_NS (UINT64_C(2) * NS_PER_S) /* nobody waits for this for long */
#define PATIENCE_NS (UINT64_C(6) * NS_PER_S)

/* What one node is asked. */
struct learning {
    const struct profile *profile;
    struct client *client;
    struct arena arena; /* of its answers */
    struct buf charter; /* the last one that was proved */
    uint64_t height;
    const struct charter_reply *last; /* the present one; NULL: there is no later one than known */
    bool lied;                        /* why says what does not hold */
    bool too_late;                    /* it has no checkpoint that would convince */
    struct errtext why;
};

static bool go_on(void *ctx, const struct client_setback *setback)
{
    (void)ctx;
    (void)setback;
    return true;
}

static void on_result(void *ctx, const struct client_result *r)
{
    struct learning *l = ctx;
    l->too_late = r->end == CLIENT_REFUSED && strcmp(r->reason, "NOT_FOUND") == 0;
}

static err lie(struct learning *l, err e)
{
    l->lied = true;
    return e;
}

static err ask(struct learning *l, const char *path, struct buf *message, struct bytes *ret)
{
    err e = client_ask(l->client, path, message, &l->arena, ret, &l->why);
    buf_done(message);
    return e;
}

/* The first charter follows from the founding document, which the ledger's id is the hash of. */
static err found(struct learning *l)
{
    const struct genesis_request q = {.local = true};
    struct genesis_reply *r = NULL;
    struct genesis *g = NULL;
    struct buf message;
    struct bytes answer;
    uint8_t id[32];
    buf_init(&message, 64);
    genesis_request_encode(&q, &message);
    TRY(ask(l, METHOD_GENESIS, &message, &answer));
    TRY(genesis_reply_decode(answer, &l->arena, &r, &l->why));
    genesis_ledger_id(r->genesis, id);
    if (memcmp(id, l->profile->ledger_id, sizeof id) != 0) {
        return lie(l, err_fail(&l->why, ERR_DENIED, "its genesis is of another ledger"));
    }
    TRY(genesis_decode(r->genesis, &l->arena, &g, &l->why));
    return ledger_charter_founded(g, id, &l->charter, &l->why);
}

/* The next charter; *ret_more: there are others behind it. */
static err step(struct learning *l, bool *ret_more)
{
    const struct charter_request q = {.known_height = l->height};
    const struct verify_charter known = {l->height, buf_bytes(&l->charter)};
    struct charter_reply *r = NULL;
    struct buf message;
    struct bytes answer;
    *ret_more = false;
    buf_init(&message, 64);
    charter_request_encode(&q, &message);
    TRY(ask(l, METHOD_CHARTER, &message, &answer));
    TRY(charter_reply_decode(answer, &l->arena, &r, &l->why));
    if (r->height == 0) {
        return err_ok();
    }
    const struct verify_charter told = {r->height, r->charter};
    err e = verify_charter(&known, l->profile->ledger_id, &told, r->receipt, &l->why);
    if (failed(e)) {
        return lie(l, e);
    }
    buf_clear(&l->charter);
    buf_put_bytes(&l->charter, r->charter);
    l->height = r->height;
    l->last = r->more ? NULL : r;
    *ret_more = r->more;
    return err_ok();
}

/* The certificate that a charter names by its hash. */
static struct bytes certificate_of(const struct charter_reply *r, const uint8_t hash[32])
{
    uint8_t is[SHA256_SIZE];
    for (size_t i = 0; i < r->authority_count; i++) {
        const struct bytes der = r->authorities[i].certificate;
        sha256(der.data, der.size, is);
        if (memcmp(is, hash, sizeof is) == 0) {
            return der;
        }
    }
    return bytes_of(NULL, 0);
}

static err take(struct learning *l, struct authorities *ret)
{
    struct verify_authority named;
    struct bytes rest = buf_bytes(&l->charter);
    authorities_init(ret);
    ret->height = l->height;
    ret->charter = arena_copy(&ret->arena, rest);
    ret->list = arena_new(&ret->arena, AUTHORITIES_MAX, sizeof *ret->list);
    while (verify_charter_authority(&rest, &named) && ret->count < AUTHORITIES_MAX) {
        const struct bytes der = certificate_of(l->last, named.hash);
        if (der.size == 0 || der.size > CERT_BYTES_MAX) {
            return lie(l,
                       err_fail(&l->why, ERR_DENIED,
                                "it keeps back the certificate of an authority of %.*s",
                                (int)named.institution.size, (const char *)named.institution.data));
        }
        if (authorities_readable(der)) {
            struct authority *one = &ret->list[ret->count++];
            one->institution = arena_text(&ret->arena, named.institution);
            one->certificate = arena_copy(&ret->arena, der);
            memcpy(one->fingerprint, named.hash, sizeof one->fingerprint);
        }
    }
    return err_ok();
}

/* All steps at one node. */
static err learn(struct learning *l, struct authorities *known)
{
    struct authorities told = {.height = 0};
    bool more = true;
    if (known->charter.size > 0) {
        l->height = known->height;
        buf_put_bytes(&l->charter, known->charter);
    } else {
        TRY(found(l));
    }
    for (int i = 0; i < STEPS_MAX && more; i++) {
        TRY(step(l, &more));
    }
    if (l->last == NULL) {
        return err_ok();
    }
    err e = take(l, &told);
    if (failed(e)) {
        authorities_done(&told);
        return e;
    }
    authorities_done(known);
    *known = told;
    authorities_write(l->profile->path, l->profile->ledger_id, known);
    return e;
}

/* True: it has no checkpoint that would convince. */
static bool ask_node(const struct learning_ask *q, const struct profile_node *node,
                     struct authorities *known)
{
    struct learning l = {.profile = q->profile};
    const struct client_options o = {.profile = q->profile,
                                     .node = node->name,
                                     .deadline_ns = q->patient ? PATIENCE_NS : SOON_NS,
                                     .once = !q->patient,
                                     .anybody = true,
                                     .observer = {go_on, on_result, &l}};
    arena_init(&l.arena, LEARNING_ARENA);
    buf_init(&l.charter, POLICY_BYTES_MAX);
    err e = client_open(&o, &l.client, &l.why);
    e = failed(e) ? e : learn(&l, known);
    if (failed(e) && l.lied && q->profile->host.warn != NULL) {
        (void)err_wrapf(&l.why, e, "node %s (%s) is not trusted about who takes part in the ledger",
                        node->name, node->address);
        q->profile->host.warn(l.why.text);
    }
    client_free(l.client);
    buf_done(&l.charter);
    arena_done(&l.arena);
    return l.too_late;
}

enum learning_end learning_run(const struct learning_ask *ask, struct authorities *known)
{
    const struct profile *p = ask->profile;
    const uint64_t before = known->charter.size > 0 ? known->height : 0;
    bool enough = false;
    bool too_late = false;
    for (size_t i = 0; i < p->node_count && !enough; i++) {
        const struct profile_node *node = &p->nodes[(ask->first + i) % p->node_count];
        if (ask->node == NULL || strcmp(ask->node, node->name) == 0) {
            too_late = ask_node(ask, node, known) || too_late;
            enough = known->charter.size > 0 && known->height >= ask->wanted &&
                     (known->height > before || ask->wanted > 0);
        }
    }
    return enough ? LEARNING_DONE : too_late ? LEARNING_TOO_LATE : LEARNING_NOTHING;
}
