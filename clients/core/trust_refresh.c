#include "clients/core/trust_refresh.h"

#include <string.h>

#include "clients/core/client.h"
#include "clients/core/recovery_link.h"
#include "crypto/sha256.h"
#include "ledger/trust/trust_list.h"
#include "proto/genesis.h"
#include "proto/service.h"
#include "verify/trust_list.h"

enum { STEPS_MAX = 1024, TRUST_REFRESH_ARENA = 64 << 20 };
#define SOON_NS (UINT64_C(2) * NS_PER_S) /* nobody waits for this for long */
#define PATIENCE_NS (UINT64_C(6) * NS_PER_S)

/* The attempt to follow the chain of trust at one node. */
struct learning {
    const struct profile *profile;
    struct client *client;
    struct arena arena;               /* of its answers */
    struct trust_anchor anchor;       /* the last trust list that was proved */
    struct genesis *genesis;          /* NULL until it is needed */
    const struct charter_reply *last; /* the present one; NULL: there is no later one than known */
    bool lied;                        /* a proof is invalid; `why` has the reason */
    bool too_late;                    /* the node has no tree head that the anchor accepts */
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
    l->lied = failed(e);
    return e;
}

static err ask(struct learning *l, const char *path, struct buf *message, struct bytes *ret)
{
    err e = client_ask(l->client, path, message, &l->arena, ret, &l->why);
    buf_done(message);
    return e;
}

/* The ledger id is the hash of the genesis. */
static err fetch_genesis(struct learning *l)
{
    const struct genesis_request q = {.local = true};
    struct genesis_reply *r = NULL;
    struct buf message;
    struct bytes answer;
    uint8_t id[32];
    if (l->genesis != NULL) {
        return err_ok();
    }
    buf_init(&message, 64);
    genesis_request_encode(&q, &message);
    TRY(ask(l, METHOD_GENESIS, &message, &answer));
    TRY(genesis_reply_decode(answer, &l->arena, &r, &l->why));
    genesis_ledger_id(r->genesis, id);
    if (memcmp(id, l->profile->ledger_id, sizeof id) != 0) {
        return lie(l, err_fail(&l->why, ERR_DENIED, "its genesis is of another ledger"));
    }
    return genesis_decode(r->genesis, &l->arena, &l->genesis, &l->why);
}

/* Fetches and verifies the next trust list. Sets *ret_more if later ones follow. */
static err step(struct learning *l, bool *ret_more)
{
    const struct charter_request q = {.known_height = l->anchor.height,
                                      .known_epoch = l->anchor.epoch};
    const struct verify_trust_list known = {l->anchor.height, buf_bytes(&l->anchor.trust_list)};
    struct charter_reply *r = NULL;
    struct buf message;
    struct bytes answer;
    *ret_more = false;
    buf_init(&message, 64);
    charter_request_encode(&q, &message);
    TRY(ask(l, METHOD_CHARTER, &message, &answer));
    TRY(charter_reply_decode(answer, &l->arena, &r, &l->why));
    for (size_t i = 0; i < r->key_change_count; i++) {
        TRY(lie(l, recovery_link_key_change(&l->anchor, &r->key_changes[i], &l->why)));
    }
    if (r->height == 0) {
        return err_ok();
    }
    if (r->recovery.size > 0) {
        *ret_more = true;
        TRY(fetch_genesis(l));
        return lie(l, recovery_link_follow(&l->anchor, l->genesis, r->recovery, &l->why));
    }
    const struct verify_trust_list told = {r->height, r->trust_list};
    err e = verify_trust_list(&known, l->profile->ledger_id, &told, r->receipt, &l->why);
    if (failed(e)) {
        return lie(l, e);
    }
    buf_clear(&l->anchor.trust_list);
    buf_put_bytes(&l->anchor.trust_list, r->trust_list);
    l->anchor.height = r->height;
    l->last = r->more ? NULL : r;
    *ret_more = r->more;
    return err_ok();
}

/* The certificate that a trust list names by its hash. */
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
    struct bytes rest = buf_bytes(&l->anchor.trust_list);
    authorities_init(ret);
    ret->height = l->anchor.height;
    ret->trust_list = arena_copy(&ret->arena, rest);
    ret->epoch = l->anchor.epoch;
    authorities_set_key_changes(ret, l->anchor.key_changes);
    ret->list = arena_new(&ret->arena, AUTHORITIES_MAX, sizeof *ret->list);
    while (verify_trust_list_authority(&rest, &named) && ret->count < AUTHORITIES_MAX) {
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
    if (known->trust_list.size > 0) {
        l->anchor.epoch = known->epoch;
        l->anchor.height = known->height;
        buf_put_bytes(&l->anchor.trust_list, known->trust_list);
        json_array_extend(l->anchor.key_changes, known->key_changes);
    } else {
        TRY(fetch_genesis(l));
        TRY(ledger_trust_list_of_genesis(l->genesis, l->profile->ledger_id, &l->anchor.trust_list,
                                         &l->why));
    }
    for (int i = 0; i < STEPS_MAX && more; i++) {
        TRY(step(l, &more));
    }
    if (l->last == NULL) {
        if (known->trust_list.size > 0 && known->epoch == l->anchor.epoch &&
            json_array_size(l->anchor.key_changes) > json_array_size(known->key_changes)) {
            authorities_set_key_changes(known, l->anchor.key_changes);
            authorities_write(l->profile->path, l->profile->ledger_id, known);
        }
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

/* Returns true if the node has no signed tree head that the known trust list accepts. */
static bool ask_node(const struct trust_refresh_options *q, const struct profile_node *node,
                     struct authorities *known)
{
    struct learning l = {
        .profile = q->profile,
        .anchor = {.ledger_id = q->profile->ledger_id, .epoch = 1, .key_changes = json_array()}};
    const struct client_options o = {.profile = q->profile,
                                     .node = node->name,
                                     .deadline_ns = q->patient ? PATIENCE_NS : SOON_NS,
                                     .once = !q->patient,
                                     .anybody = true,
                                     .observer = {go_on, on_result, &l}};
    arena_init(&l.arena, TRUST_REFRESH_ARENA);
    buf_init(&l.anchor.trust_list, POLICY_BYTES_MAX);
    err e = client_open(&o, &l.client, &l.why);
    e = failed(e) ? e : learn(&l, known);
    if (failed(e) && l.lied && q->profile->host.warn != NULL) {
        (void)err_wrapf(&l.why, e, "node %s (%s) is not trusted about who takes part in the ledger",
                        node->name, node->address);
        q->profile->host.warn(l.why.text);
    }
    if (!failed(e) && q->trust_list != NULL) {
        buf_clear(q->trust_list);
        buf_put_bytes(q->trust_list, buf_bytes(&l.anchor.trust_list));
    }
    client_free(l.client);
    buf_done(&l.anchor.trust_list);
    json_decref(l.anchor.key_changes);
    arena_done(&l.arena);
    return l.too_late;
}

enum trust_refresh_result trust_refresh_run(const struct trust_refresh_options *ask,
                                            struct authorities *known)
{
    const struct profile *p = ask->profile;
    const uint64_t before = known->trust_list.size > 0 ? authorities_revision(known) : 0;
    bool enough = false;
    bool too_late = false;
    for (size_t i = 0; i < p->node_count && !enough; i++) {
        const struct profile_node *node = &p->nodes[(ask->first + i) % p->node_count];
        if (ask->node == NULL || strcmp(ask->node, node->name) == 0) {
            too_late = ask_node(ask, node, known) || too_late;
            enough = known->trust_list.size > 0 && authorities_revision(known) >= ask->wanted &&
                     known->revocations >= ask->revocations &&
                     (authorities_revision(known) > before || ask->wanted > 0);
        }
    }
    return enough ? TRUST_REFRESH_DONE : too_late ? TRUST_REFRESH_TOO_LATE : TRUST_REFRESH_NOTHING;
}
