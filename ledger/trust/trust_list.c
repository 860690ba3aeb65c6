#include "ledger/trust/trust_list.h"

#include "base/require.h"
#include "crypto/policy.h"
#include "crypto/sha256.h"
#include "ledger/state/level.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/state/tree.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/trust_list_text.h"

/* ---- from the state ---- */

static bool in_force(uint64_t from, uint64_t until, uint64_t height)
{
    return from <= height && (until == 0 || until > height);
}

static void take_signers(const struct ledger *l, uint64_t height, struct trust_list *c)
{
    const struct head_keys *keys = l->nodes.head_keys;
    unsigned number = 0;
    for (size_t i = 0; i < keys->count; i++) {
        const struct head_key *key = &keys->list[i];
        const struct node_row *row = nodes_find(&l->nodes, key->node);
        number = i > 0 && keys->list[i - 1].node == key->node ? number + 1 : 1;
        if (in_force(key->from, key->until, height) && row != NULL &&
            c->signer_count < POLICY_LOGS_MAX) {
            c->signers[c->signer_count++] =
                (struct signer){.institution = bytes_text(row->institution),
                                .node = key->node,
                                .key = key->key,
                                .number = number};
        }
    }
}

static void take_members(const struct ledger *l, uint64_t height, struct trust_list *c)
{
    const struct institutions *t = &l->institutions;
    for (size_t i = 0; i < t->count && c->member_count < INSTITUTIONS_MAX; i++) {
        const struct institution_row *row = &t->rows[i];
        if (!in_force(row->joined_height, row->left_height, height)) {
            continue;
        }
        struct member *m = &c->members[c->member_count++];
        *m = (struct member){.name = bytes_text(row->name)};
        for (size_t k = 0; k < row->count; k++) {
            const struct ledger_authority *a = &row->authorities[k];
            if (in_force(a->added_height, a->ended_height, height) && m->count < CA_CERTS_MAX) {
                memcpy(m->authorities[m->count++], a->hash, SHA256_SIZE);
            }
        }
    }
}

static void take_state(const struct ledger *l, uint64_t height, struct trust_list *ret)
{
    *ret = (struct trust_list){.origin = ledger_origin(l),
                               .id = ledger_id(l),
                               .named_from = ledger_level_size(l, LEVEL_2)};
    take_signers(l, height, ret);
    take_members(l, height, ret);
}

err ledger_trust_list(const struct ledger *l, uint64_t height, struct buf *ret,
                      struct errtext *reterr)
{
    struct trust_list c;
    require(l != NULL);
    require(height <= l->head.height);
    take_state(l, height, &c);
    return trust_list_sealed_put(&c, ret, reterr);
}

void trust_list_hash(struct ledger *l, uint8_t ret[32])
{
    struct trust_list c;
    struct errtext why;
    struct buf text;
    if (!l->trust_list.known || l->nodes.changed || l->institutions.changed) {
        take_state(l, l->apply.head.height, &c);
        buf_init(&text, POLICY_BYTES_MAX);
        memset(l->trust_list.hash, 0, sizeof(l->trust_list.hash));
        if (!failed(trust_list_text_put(&c, &text, &why))) { /* else there is none to be named */
            sha256(text.data, text.size, l->trust_list.hash);
        }
        l->trust_list.known = true;
        buf_done(&text);
    }
    memcpy(ret, l->trust_list.hash, sizeof(l->trust_list.hash));
}

/* ---- when it changed ---- */

struct search {
    const struct ledger *l;
    uint64_t after, until;
    struct ledger_trust_list_changes found;
};

static void see(struct search *s, uint64_t height)
{
    if (height <= s->after || height > s->until || !level_at_least(s->l, height, LEVEL_2)) {
        return;
    }
    s->found.last = height > s->found.last ? height : s->found.last;
    s->found.first = s->found.first == 0 || height < s->found.first ? height : s->found.first;
}

struct ledger_trust_list_changes ledger_trust_list_changes(const struct ledger *l, uint64_t after,
                                                           uint64_t until)
{
    require(l != NULL);
    const struct head_keys *keys = l->nodes.head_keys;
    const struct institutions *t = &l->institutions;
    struct search s = {
        .l = l, .after = after, .until = until < l->head.height ? until : l->head.height};
    for (size_t i = 0; i < keys->count; i++) {
        see(&s, keys->list[i].from);
        see(&s, keys->list[i].until);
    }
    for (size_t i = 0; i < t->count; i++) {
        see(&s, t->rows[i].joined_height);
        see(&s, t->rows[i].left_height);
        for (size_t k = 0; k < t->rows[i].count; k++) {
            see(&s, t->rows[i].authorities[k].added_height);
            see(&s, t->rows[i].authorities[k].ended_height);
        }
        const struct ledger_party party = chain_governance_keys(l, bytes_text(t->rows[i].name));
        for (size_t k = 0; k < party.key_count; k++) {
            see(&s, party.keys[k].added_height);
            see(&s, party.keys[k].revoked_height);
        }
    }
    return s.found;
}

/* Whether the record at a position names a trust list. A pruned block keeps the last such. */
static err look(const struct ledger *l, uint64_t position, bool *ret_names, struct errtext *reterr)
{
    static const uint8_t NONE[32]; /* below level 2 */
    struct ledger_record record;
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    const err e = history_trust_record(l->kv, position, &value, &record, reterr);
    *ret_names = !failed(e) &&
                 bytes_equal(record.record.contract, bytes_text(GOVERNANCE_CONTRACT)) &&
                 memcmp(record.record.text_hash, NONE, sizeof(NONE)) != 0;
    buf_done(&value);
    return err_is(e, ERR_PRUNED) ? err_ok() : e;
}

err ledger_trust_list_record(const struct ledger *l, uint64_t height, uint64_t *ret,
                             struct errtext *reterr)
{
    uint64_t first = 0;
    uint64_t at = 0;
    bool names = false;
    TRY(ledger_size_at(l, height == 0 ? 0 : height - 1, &first, reterr));
    TRY(ledger_size_at(l, height, &at, reterr));
    while (at > first && !names) {
        TRY(look(l, --at, &names, reterr));
    }
    if (!names) {
        return err_fail(reterr, ERR_NOT_FOUND, "no record of block %llu names the charter",
                        (unsigned long long)height);
    }
    *ret = at;
    return err_ok();
}
