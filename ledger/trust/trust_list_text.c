#include "ledger/trust/trust_list_text.h"

#include "base/hex.h"
#include "base/require.h"
#include "crypto/policy.h"
#include "ledger/state/level.h"
#include "ledger/trust/trust_list.h"
#include "proto/genesis.h"

/* ---- the text ---- */

/* A group for each institution that has keys, and the majority of all. */
static err groups_put(const struct trust_list *c, struct buf *ret, struct errtext *reterr)
{
    const size_t needed = c->member_count / 2 + 1;
    size_t listed = 0;
    struct buf names;
    buf_init(&names, POLICY_BYTES_MAX);
    for (size_t i = 0; i < c->member_count; i++) {
        const struct bytes name = c->members[i].name;
        bool has = false;
        for (size_t k = 0; k < c->signer_count; k++) {
            if (bytes_equal(c->signers[k].institution, name)) {
                buf_put_text(ret, has ? " " : "group ");
                if (!has) {
                    buf_put_bytes(ret, name);
                    buf_put_text(ret, " any ");
                    buf_put_u8(&names, ' ');
                    buf_put_bytes(&names, name);
                }
                signer_put_name(&c->signers[k], ret);
                has = true;
            }
        }
        buf_put_text(ret, has ? "\n" : "");
        listed += has;
    }
    buf_printf(ret, "group majority %zu", needed);
    buf_put_bytes(ret, buf_bytes(&names));
    buf_put_text(ret, "\nquorum majority\n");
    buf_done(&names);
    return listed >= needed ? err_ok()
                            : err_fail(reterr, ERR_UNSUPPORTED,
                                       "only %zu of %zu institutions have a node, and a policy "
                                       "needs %zu",
                                       listed, c->member_count, needed);
}

err trust_list_text_put(const struct trust_list *c, struct buf *ret, struct errtext *reterr)
{
    char hex[2 * SHA256_SIZE + 1];
    TRY(signers_put(c->origin, c->signers, c->signer_count, ret, reterr));
    TRY(groups_put(c, ret, reterr));
    if (c->named_from != UINT64_MAX) {
        hex_encode(bytes_of(c->id, SHA256_SIZE), hex);
        buf_printf(ret, "# ledger_id %s %llu\n", hex, (unsigned long long)c->named_from);
    }
    for (size_t i = 0; i < c->member_count; i++) {
        const struct member *m = &c->members[i];
        for (size_t k = 0; k < m->count; k++) {
            hex_encode(bytes_of(m->authorities[k], SHA256_SIZE), hex);
            buf_put_text(ret, "# authority ");
            buf_put_bytes(ret, m->name);
            buf_printf(ret, " %s\n", hex);
        }
    }
    return ret->overflow ? err_fail(reterr, ERR_LIMIT, "the charter is larger than one may be")
                         : err_ok();
}

err trust_list_sealed_put(const struct trust_list *c, struct buf *ret, struct errtext *reterr)
{
    struct buf text;
    buf_init(&text, POLICY_BYTES_MAX);
    err e = trust_list_text_put(c, &text, reterr);
    if (!failed(e)) {
        policy_seal(&text);
        buf_put_bytes(ret, buf_bytes(&text));
    }
    if (!failed(e) && (text.overflow || ret->overflow)) {
        e = err_fail(reterr, ERR_LIMIT, "the charter is larger than one may be");
    }
    buf_done(&text);
    return e;
}

/* ---- from the founding document ---- */

static void take_node(const struct node_entry *node, struct trust_list *c)
{
    static const uint8_t NONE[32];
    const uint8_t *const keys[] = {node->head_key, node->next_head_key};
    for (unsigned i = 0; i < 2 && c->signer_count < POLICY_LOGS_MAX; i++) {
        if (memcmp(keys[i], NONE, sizeof(NONE)) != 0) {
            c->signers[c->signer_count++] = (struct signer){.institution = node->institution,
                                                            .node = node->id,
                                                            .key = keys[i],
                                                            .number = i + 1};
        }
    }
}

err ledger_trust_list_of_genesis(const struct genesis *g, const uint8_t id[32], struct buf *ret,
                                 struct errtext *reterr)
{
    require(g != NULL);
    struct trust_list c = {.origin = g->origin,
                           .id = id,
                           .named_from = g->level >= LEVEL_2 ? 0 : UINT64_MAX,
                           .member_count = g->institution_count};
    for (uint32_t i = 0; i < g->node_count; i++) {
        take_node(&g->nodes[i], &c);
    }
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct institution *from = &g->institutions[i];
        struct member *m = &c.members[i];
        m->name = from->name;
        for (uint32_t k = 0; k < from->ca_cert_count && m->count < CA_CERTS_MAX; k++) {
            sha256(from->ca_certs[k].data, from->ca_certs[k].size, m->authorities[m->count++]);
        }
    }
    return trust_list_sealed_put(&c, ret, reterr);
}
