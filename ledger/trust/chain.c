#include "ledger/trust/chain.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "ledger/state/institutions.h"
#include "ledger/state/recovery.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/trust/trust_list.h"

enum { LATEST_KEYS = 128 }; /* their revocations fit one reply for seven institutions */

/* Node rows are kept permanently, and the first node of each epoch has a known id. */
static struct chain_epoch epoch_started_by(const struct ledger_node *node)
{
    const bool first = node->added_height > 0 && node->id > (uint64_t)2 * EPOCH_NODE_IDS &&
                       node->id % EPOCH_NODE_IDS == 1;
    return (struct chain_epoch){first ? (uint32_t)(node->id / EPOCH_NODE_IDS) : 0,
                                node->added_height};
}

struct chain_epoch chain_epoch_after(const struct ledger *l, uint32_t number)
{
    struct chain_epoch found = {.number = number == 0 ? 1 : 0};
    for (size_t i = 0; i < l->nodes.ever_count; i++) {
        const struct chain_epoch epoch = epoch_started_by(&l->nodes.ever[i]);
        if (epoch.number > number && epoch.height <= ledger_epoch(l).height &&
            (found.number == 0 || epoch.number < found.number)) {
            found = epoch;
        }
    }
    return found;
}

struct chain_epoch chain_epoch_at(const struct ledger *l, uint64_t height)
{
    struct chain_epoch found = {.number = 1};
    struct chain_epoch next = chain_epoch_after(l, found.number);
    while (next.number != 0 && next.height <= height) {
        found = next;
        next = chain_epoch_after(l, found.number);
    }
    return found;
}

err chain_recovery_document(const struct ledger *l, uint64_t height, struct arena *a,
                            struct bytes *ret, struct errtext *reterr)
{
    struct block *block = NULL;
    struct buf wire;
    buf_init_in(&wire, a, STORED_BLOCK_BYTES_MAX);
    TRY(stored_block(l->kv, height, &wire, reterr));
    TRY(block_decode_stored(buf_bytes(&wire), a, &block, reterr));
    if (!block->is_control) {
        return err_fail(reterr, ERR_CORRUPT, "block %llu is not a recovery block",
                        (unsigned long long)height);
    }
    *ret = block->envelopes[0];
    return err_ok();
}

struct ledger_party chain_governance_keys(const struct ledger *l, struct bytes institution)
{
    char name[sizeof "ledger." + NAME_BYTES_MAX];
    (void)snprintf(name, sizeof name, "ledger.%.*s", (int)institution.size,
                   (const char *)institution.data);
    const struct party *party = parties_find(&l->parties, bytes_text(name));
    return party == NULL
               ? (struct ledger_party){.key_count = 0}
               : (struct ledger_party){.keys = party->keys, .key_count = party->key_count};
}

/* Appends the positions of the block's governance records that name the key: one adds it, and one
 * may revoke it. */
static err find_records(const struct ledger *l, const struct ledger_key *key, uint64_t height,
                        struct buf *ret, struct errtext *reterr)
{
    char hex[2 * sizeof key->public_key + 1];
    uint64_t position = 0;
    uint64_t end = 0;
    struct buf value;
    err e = err_ok();
    hex_encode(bytes_of(key->public_key, sizeof key->public_key), hex);
    TRY(ledger_size_at(l, height - 1, &position, reterr));
    TRY(ledger_size_at(l, height, &end, reterr));
    buf_init(&value, ROW_BYTES_MAX);
    for (int found = 0; position < end && found < 2 && !failed(e); position++) {
        struct ledger_record r;
        e = history_trust_record(l->kv, position, &value, &r, reterr);
        if (err_is(e, ERR_PRUNED)) { /* those that name a key were kept */
            e = err_ok();
        } else if (!failed(e) && bytes_equal(r.record.contract, bytes_text(GOVERNANCE_CONTRACT)) &&
                   memmem(r.effects_json.data, r.effects_json.size, hex, sizeof hex - 1) != NULL) {
            buf_put_u64(ret, position);
            found++;
        }
    }
    buf_done(&value);
    return e;
}

err chain_block_key_changes(const struct ledger *l, uint64_t height, struct buf *ret,
                            struct errtext *reterr)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions_ever(l, &count);
    for (size_t i = 0; i < count; i++) {
        const struct ledger_party party = chain_governance_keys(l, all[i].name);
        for (size_t k = 0; k < party.key_count; k++) {
            const struct ledger_key *key = &party.keys[k];
            if (key->added_height == height || key->revoked_height == height) {
                TRY(find_records(l, key, height, ret, reterr));
            }
        }
    }
    return err_ok();
}

static void take_earlier(uint64_t *first, uint64_t height, uint64_t after)
{
    *first = height > after && (*first == 0 || height < *first) ? height : *first;
}

uint64_t chain_next_change(const struct ledger *l, uint64_t after)
{
    const struct head_keys *keys = l->nodes.head_keys;
    uint64_t first = ledger_trust_list_changes(l, after, UINT64_MAX).first;
    for (size_t i = 0; i < keys->count; i++) { /* level 1 has these, and no trust lists */
        take_earlier(&first, keys->list[i].from, after);
        take_earlier(&first, keys->list[i].until, after);
    }
    for (size_t i = 0; i < l->nodes.ever_count; i++) {
        const struct chain_epoch epoch = epoch_started_by(&l->nodes.ever[i]);
        take_earlier(&first, epoch.number == 0 ? 0 : epoch.height, after);
    }
    return first;
}

/* A member's keys as of that block; none if it had left. */
static struct ledger_party keys_at(const struct ledger *l, const struct ledger_institution *in,
                                   uint64_t height)
{
    struct ledger_party party = chain_governance_keys(l, in->name);
    const bool left = in->left_height != 0 && in->left_height <= height;
    while (party.key_count > 0 && (left || party.keys[party.key_count - 1].added_height > height)) {
        party.key_count--;
    }
    return party;
}

/* The block that revoked the key, if clients are sent that revocation; otherwise 0. */
static uint64_t revocation_of(const struct ledger_party *party, size_t index, uint64_t height)
{
    const struct ledger_key *key = &party->keys[index];
    size_t later = 0;
    for (size_t i = 0; i < party->key_count; i++) {
        const uint64_t other = party->keys[i].revoked_height;
        later += other <= height &&
                 (other > key->revoked_height || (other == key->revoked_height && i < index));
    }
    const bool sent = key->added_height == 0 || later < LATEST_KEYS;
    return sent && key->revoked_height <= height ? key->revoked_height : 0;
}

static err party_changes(const struct ledger *l, struct ledger_party party, uint64_t height,
                         struct buf *ret, struct errtext *reterr)
{
    for (size_t i = 0; i < party.key_count; i++) {
        const struct ledger_key *key = &party.keys[i];
        const bool valid = key->revoked_height == 0 || key->revoked_height > height;
        const uint64_t revoked = revocation_of(&party, i, height);
        bool restores = false; /* keys_restore names only the key that it adds */
        for (size_t k = 0; k < i && !valid; k++) {
            restores = restores || (party.keys[k].revoked_height == key->added_height &&
                                    revocation_of(&party, k, height) != 0);
        }
        if (key->added_height != 0 && (valid || restores)) {
            TRY(find_records(l, key, key->added_height, ret, reterr));
        }
        if (revoked != 0) {
            TRY(find_records(l, key, revoked, ret, reterr));
        }
    }
    return err_ok();
}

size_t chain_revocations(const struct ledger *l, uint64_t height)
{
    size_t found = 0;
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions_ever(l, &count);
    for (size_t i = 0; i < count; i++) {
        const struct ledger_party party = keys_at(l, &all[i], height);
        for (size_t k = 0; k < party.key_count; k++) {
            size_t first = 0;
            while (party.keys[first].revoked_height != party.keys[k].revoked_height) {
                first++;
            }
            found += first == k && revocation_of(&party, k, height) != 0;
        }
    }
    return found;
}

err chain_key_changes(const struct ledger *l, uint64_t height, struct buf *ret,
                      struct errtext *reterr)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions_ever(l, &count);
    for (size_t i = 0; i < count; i++) {
        TRY(party_changes(l, keys_at(l, &all[i], height), height, ret, reterr));
    }
    return err_ok();
}
