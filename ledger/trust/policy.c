/* The policy in force at a size of the tree (crypto/policy.h): whose cosignatures make a checkpoint
 * believable. */
#include "base/hex.h"
#include "base/require.h"
#include "crypto/policy.h"
#include "ledger/state/level.h"
#include "ledger/state/state.h"
#include "ledger/state/tree.h"
#include "ledger/tables/read.h"
#include "ledger/trust/signer.h"

struct listing {
    struct signer keys[POLICY_LOGS_MAX];
    size_t count;
};
static_assert(2 * (int)NODES_LIVE_MAX <= (int)POLICY_LOGS_MAX, "the keys in force fit a policy");
static_assert((int)POLICY_LOGS_MAX + INSTITUTIONS_EVER_MAX + 1 <= (int)POLICY_NAMES_MAX,
              "witnesses, institutions and their majority fit");

/* The tree's size after a block that is finished. Asked once a key: it never changes. */
static err size_of(const struct ledger *l, uint64_t height, uint64_t *cache, struct errtext *reterr)
{
    if (*cache != HEAD_KEY_UNKNOWN) {
        return err_ok();
    }
    if (height == 0) {
        *cache = 0;
        return err_ok();
    }
    return ledger_size_at(l, height, cache, reterr);
}

/* Adds a key that was in force at the size or before it; of too many the first that ended go. */
static void listing_add(struct listing *list, const struct signer *key)
{
    if (list->count < POLICY_LOGS_MAX) {
        list->keys[list->count++] = *key;
        return;
    }
    size_t oldest = 0;
    for (size_t i = 1; i < list->count; i++) {
        if (list->keys[i].until < list->keys[oldest].until) {
            oldest = i;
        }
    }
    if (list->keys[oldest].until >= key->until) {
        return;
    }
    for (size_t i = oldest; i + 1 < list->count; i++) {
        list->keys[i] = list->keys[i + 1];
    }
    list->keys[list->count - 1] = *key;
}

static err listing_make(const struct ledger *l, uint64_t size, struct listing *ret,
                        struct errtext *reterr)
{
    struct head_keys *keys = l->nodes.head_keys;
    unsigned number = 0;
    ret->count = 0;
    for (size_t i = 0; i < keys->count; i++) {
        struct head_key *key = &keys->list[i];
        number = i > 0 && keys->list[i - 1].node == key->node ? number + 1 : 1;
        const struct ledger_node *node = ledger_node_find(l, key->node);
        if (key->from > l->head.height || node == NULL) {
            continue; /* of the block being applied */
        }
        struct signer listed = {.institution = node->institution,
                                .node = node->id,
                                .key = key->key,
                                .until = UINT64_MAX,
                                .number = number};
        TRY(size_of(l, key->from, &key->from_size, reterr));
        listed.from = key->from_size;
        if (key->until != 0 && key->until <= l->head.height) {
            TRY(size_of(l, key->until, &key->until_size, reterr));
            listed.until = key->until_size <= size ? key->until_size : UINT64_MAX;
        }
        if (listed.from <= size) {
            listing_add(ret, &listed);
        }
    }
    return err_ok();
}

/* ---- who takes part ---- */

/* An institution that took part at the size, or before it. */
struct member {
    const char *name;
    uint64_t from, until; /* sizes; UINT64_MAX: it takes part at the size */
    bool listed;          /* it has a key in the policy, and so a group */
};

struct members {
    struct member list[INSTITUTIONS_EVER_MAX];
    size_t count;
};

static bool has_key(const struct listing *list, struct bytes institution)
{
    for (size_t i = 0; i < list->count; i++) {
        if (bytes_equal(list->keys[i].institution, institution)) {
            return true;
        }
    }
    return false;
}

static err members_make(const struct ledger *l, uint64_t size, const struct listing *list,
                        struct members *ret, struct errtext *reterr)
{
    const struct institutions *t = &l->institutions;
    ret->count = 0;
    for (size_t i = 0; i < t->count; i++) {
        struct institution_row *row = &t->rows[i];
        struct member member = {.name = row->name,
                                .until = UINT64_MAX,
                                .listed = has_key(list, bytes_text(row->name))};
        if (row->joined_height > l->head.height) {
            continue; /* of the block being applied */
        }
        TRY(size_of(l, row->joined_height, &row->joined_size, reterr));
        member.from = row->joined_size;
        if (row->left_height != 0 && row->left_height <= l->head.height) {
            TRY(size_of(l, row->left_height, &row->left_size, reterr));
            member.until = row->left_size <= size ? row->left_size : UINT64_MAX;
        }
        if (member.from <= size) {
            ret->list[ret->count++] = member;
        }
    }
    return err_ok();
}

/* How many took part at a size; their names into ret, those alone that the policy knows. */
static size_t members_at(const struct members *members, uint64_t size, struct buf *ret,
                         size_t *ret_listed)
{
    size_t count = 0;
    *ret_listed = 0;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *m = &members->list[i];
        if (m->from <= size && size < m->until) {
            count++;
            if (m->listed) {
                buf_printf(ret, " %s", m->name);
                ++*ret_listed;
            }
        }
    }
    return count;
}

/* A group for each institution that has keys, and the majority of those that take part. */
static err groups_print(const struct listing *list, const struct members *members, uint64_t size,
                        struct buf *ret, struct errtext *reterr)
{
    size_t listed = 0;
    struct buf names;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *m = &members->list[i];
        if (!m->listed) {
            continue;
        }
        buf_printf(ret, "group %s any", m->name);
        for (size_t k = 0; k < list->count; k++) {
            if (bytes_equal(list->keys[k].institution, bytes_text(m->name))) {
                buf_put_u8(ret, ' ');
                signer_put_name(&list->keys[k], ret);
            }
        }
        buf_put_u8(ret, '\n');
    }
    buf_init(&names, POLICY_BYTES_MAX);
    size_t institutions = members_at(members, size, &names, &listed);
    size_t needed = institutions / 2 + 1;
    err e = err_ok();
    if (listed < needed) {
        e = err_fail(reterr, ERR_UNSUPPORTED,
                     "only %zu of %zu institutions have a node, and a policy needs %zu", listed,
                     institutions, needed);
    } else {
        buf_printf(ret, "group majority %zu", needed);
        buf_put_bytes(ret, buf_bytes(&names));
        buf_put_text(ret, "\nquorum majority\n");
    }
    buf_done(&names);
    return e;
}

/* The greatest size below that one at which somebody joined or left; 0: the beginning. */
static uint64_t change_before(const struct members *members, uint64_t size)
{
    uint64_t last = 0;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *m = &members->list[i];
        last = m->from < size && m->from > last ? m->from : last;
        last = m->until < size && m->until > last ? m->until : last;
    }
    return last;
}

/* Older heads were signed by a majority of those that took part then. */
static void majorities_print(const struct members *members, uint64_t size, struct buf *ret)
{
    uint64_t until = change_before(members, size + 1);
    for (size_t i = 0; until > 0 && i < POLICY_MAJORITIES_MAX; i++) {
        const uint64_t from = change_before(members, until);
        size_t listed = 0;
        struct buf names;
        buf_init(&names, POLICY_BYTES_MAX);
        size_t needed = members_at(members, from, &names, &listed) / 2 + 1;
        buf_printf(ret, "# majority %llu %llu %zu", (unsigned long long)from,
                   (unsigned long long)until, needed);
        buf_put_bytes(ret, buf_bytes(&names));
        buf_put_u8(ret, '\n');
        buf_done(&names);
        until = from;
    }
}

static err validities_print(const struct ledger *l, const struct listing *list, struct buf *ret,
                            struct errtext *reterr)
{
    static const enum note_kind KINDS[] = {NOTE_ED25519, NOTE_COSIGNATURE};
    for (size_t i = 0; i < 2 * list->count; i++) {
        const struct signer *key = &list->keys[i / 2];
        buf_put_text(ret, "# valid ");
        TRY(signer_put_key(ledger_origin(l), key, KINDS[i % 2], ret, reterr));
        buf_printf(ret, " %llu ", (unsigned long long)key->from);
        if (key->until == UINT64_MAX) {
            buf_put_text(ret, "-\n");
        } else {
            buf_printf(ret, "%llu\n", (unsigned long long)key->until);
        }
    }
    return err_ok();
}

/* From level 2 on heads name their ledger. The policy of a size before that knows nothing of it. */
static void ledger_print(const struct ledger *l, uint64_t size, struct buf *ret)
{
    char id[65];
    uint64_t from = ledger_level_size(l, LEVEL_2);
    if (from <= size) {
        hex_encode(bytes_of(ledger_id(l), 32), id);
        buf_printf(ret, "# ledger_id %s %llu\n", id, (unsigned long long)from);
    }
}

err ledger_policy(const struct ledger *l, uint64_t size, struct buf *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    if (size > l->head.position) {
        return err_fail(reterr, ERR_LIMIT, "the tree has %llu records yet, not %llu",
                        (unsigned long long)l->head.position, (unsigned long long)size);
    }
    struct listing list;
    struct members members;
    struct buf text;
    TRY(listing_make(l, size, &list, reterr));
    TRY(members_make(l, size, &list, &members, reterr));
    buf_init(&text, POLICY_BYTES_MAX);
    err e = signers_put(ledger_origin(l), list.keys, list.count, &text, reterr);
    if (!failed(e)) {
        e = groups_print(&list, &members, size, &text, reterr);
    }
    if (!failed(e)) {
        e = validities_print(l, &list, &text, reterr);
    }
    if (!failed(e)) {
        majorities_print(&members, size, &text);
        ledger_print(l, size, &text);
        policy_seal(&text);
    }
    buf_put_bytes(ret, buf_bytes(&text));
    if (!failed(e) && (text.overflow || ret->overflow)) {
        e = err_fail(reterr, ERR_LIMIT, "the policy is larger than a policy may be");
    }
    buf_done(&text);
    return e;
}
