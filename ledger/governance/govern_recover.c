/* The control block that begins an epoch: all nodes are exchanged at once. */
#include <string.h>

#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"
#include "ledger/state/recovery.h"

/* Takes one node of the document for the arguments that the checks of nodes look at. */
static void node_take(struct deed *d, const struct ledger_node *n)
{
    d->args[ARG_INSTITUTION] = n->institution;
    d->args[ARG_NAME] = n->name;
    d->args[ARG_PEER] = n->peer_address;
    d->args[ARG_CLIENT] = n->client_address;
    d->args[ARG_TRANSPORT] = n->transport_key;
    d->args[ARG_HEAD] = n->head_key;
}

/* The new nodes may reuse the names of old ones, but not their keys. */
static void nodes_check(struct deed *d, const struct recovery *r)
{
    uint32_t institutions = 0;
    for (size_t i = 0; i < r->node_count && d->clause == NULL; i++) {
        const struct ledger_node *n = &r->nodes[i];
        bool first = true;
        for (size_t k = 0; k < i; k++) {
            const struct ledger_node *o = &r->nodes[k];
            bool same = bytes_equal(n->institution, o->institution);
            first = first && !same;
            if ((same && bytes_equal(n->name, o->name)) ||
                bytes_equal(n->transport_key, o->transport_key) ||
                bytes_equal(n->head_key, o->head_key)) {
                deed_reject(d, "8.4", "two of the nodes have one name or one key: %zu and %zu",
                            k + 1, i + 1);
                return;
            }
        }
        institutions += first;
        node_take(d, n);
        govern_node_described(d);
    }
    uint32_t needed =
        threshold_count(THRESHOLD_MAJORITY, (uint32_t)institutions_count(&d->l->institutions));
    if (d->clause == NULL && institutions < needed) {
        deed_reject(d, "8.5", "%u institutions have a node, and %u are needed to cosign heads",
                    institutions, needed);
    }
}

void govern_recover_check(struct deed *d)
{
    struct recovery r;
    const struct ledger *l = d->l;
    const int64_t now = ledger_epoch(l).number;
    const int64_t epoch = d->numbers[ARG_EPOCH];
    if (epoch <= now || epoch > EPOCH_LIMIT) {
        deed_reject(d, "8.1", "epoch %lld cannot follow epoch %lld", (long long)epoch,
                    (long long)now);
    } else if (d->numbers[ARG_HEIGHT] != (int64_t)l->head.height ||
               memcmp(d->args[ARG_BASE].data, l->head.block_hash, 32) != 0) {
        deed_reject(d, "8.2", "it goes on from block %lld, and this is block %llu%s",
                    (long long)d->numbers[ARG_HEIGHT], (unsigned long long)l->head.height,
                    d->numbers[ARG_HEIGHT] == (int64_t)l->head.height ? ", another one" : "");
    } else if (failed(recovery_nodes_read(d->args[ARG_NODES], &r, &d->why))) {
        d->clause = "8.3";
    } else if (r.node_count < VOTERS_MIN) {
        deed_reject(d, "8.3", "%zu nodes are named, and %d are needed", r.node_count, VOTERS_MIN);
    } else if (l->nodes.count + r.node_count > NODES_EVER_MAX) {
        deed_reject(d, "5.8", "the ledger has given out its %d node ids", NODES_EVER_MAX);
        deed_advise(d, "recover with fewer nodes, or found another ledger");
    } else if (failed(recovery_cas_read(d->args[ARG_AUTHORITIES], &r, &d->why)) ||
               failed(recovery_cas_check(l, &r, &d->why))) {
        d->clause = "8.6";
    } else {
        nodes_check(d, &r);
    }
}

static void ca_effect(struct deed *d, const char *name, const struct institution_row *row,
                      const uint8_t hash[SHA256_SIZE])
{
    buf_printf(&d->effects, ",[\"%s\",\"12\",0,", name);
    json_put_string(&d->effects, bytes_text(row->name));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, bytes_of(hash, SHA256_SIZE));
    buf_put_u8(&d->effects, ']');
}

static bool is_listed(const struct recovery *r, struct bytes institution, struct bytes der)
{
    for (size_t i = 0; i < r->ca_count; i++) {
        if (bytes_equal(r->cas[i].institution, institution) &&
            bytes_equal(r->cas[i].certificate, der)) {
            return true;
        }
    }
    return false;
}

/* Revokes the institution's unlisted CAs first, to make room. */
static void ca_replace(struct deed *d, const struct recovery *r, const struct recovery_ca *ca)
{
    struct institution_row *row = institutions_find(&d->l->institutions, ca->institution);
    uint8_t hash[SHA256_SIZE];
    for (size_t i = 0; i < row->count; i++) {
        struct ledger_authority *old = &row->authorities[i];
        if (old->ended_height == 0 && !is_listed(r, ca->institution, old->certificate)) {
            ca_effect(d, "authority_end", row, old->hash);
            authority_end(d->l, row, old);
        }
    }
    sha256(ca->certificate.data, ca->certificate.size, hash);
    if (authority_find(row, hash) == NULL) {
        ca_effect(d, "authority_add", row, hash);
        authority_add(d->l, row, ca->certificate);
    }
}

/* ["recover","12",0,2,12345,"base"], the old nodes removed, the new ones added. */
void govern_recover(struct deed *d)
{
    struct recovery r;
    govern_recover_check(d);
    if (d->clause != NULL) {
        return;
    }
    err e = recovery_nodes_read(d->args[ARG_NODES], &r, &d->why);
    e = failed(e) ? e : recovery_cas_read(d->args[ARG_AUTHORITIES], &r, &d->why);
    require(!failed(e));
    buf_printf(&d->effects, "[[\"recover\",\"12\",0,%lld,%lld,", (long long)d->numbers[ARG_EPOCH],
               (long long)d->numbers[ARG_HEIGHT]);
    json_put_hex(&d->effects, d->args[ARG_BASE]);
    buf_put_u8(&d->effects, ']');
    govern_nodes_remove_all(d);
    for (size_t i = 0; i < r.node_count; i++) {
        node_take(d, &r.nodes[i]);
        govern_node_new(d, EPOCH_NODE_IDS * (uint64_t)d->numbers[ARG_EPOCH] + i + 1,
                        LEDGER_WISH_VOTER);
    }
    for (size_t i = 0; i < r.ca_count; i++) {
        ca_replace(d, &r, &r.cas[i]);
    }
    buf_put_u8(&d->effects, ']');
    recovery_begin_epoch(d->l, (uint32_t)d->numbers[ARG_EPOCH]);
}
