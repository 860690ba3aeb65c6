/* Persons.Keys: the keys of a party that count, for the party and for its institution. */
#include <string.h>

#include "proto/block.h"
#include "proto/persons.h"
#include "server/parts.h"
#include "server/service/query.h"

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct keys_request *q;
    TRY(keys_request_decode(wire, a, &q, reterr));
    *ret = q;
    *ret_local = false;
    return err_ok();
}

static void permit(const struct sight *who, void *request, struct refusal *no)
{
    const struct keys_request *q = request;
    if (!sight_all(who) && !sight_owns(who, q->party) && !sight_registered(who, q->party)) {
        *no = refusal_of(REASON_OTHERS_DATA,
                         "keys are shown only to their party and its institution");
    }
}

static err block_time(const struct node *n, uint64_t height, struct arena *a, uint64_t *ret_ns,
                      struct errtext *reterr)
{
    struct block *block = NULL;
    struct buf stored;
    buf_init(&stored, STORED_BLOCK_BYTES_MAX);
    err e = ledger_query_block(n->ledger, height, &stored, reterr);
    e = failed(e) ? e : block_decode_stored(buf_bytes(&stored), a, &block, reterr);
    if (!failed(e)) {
        *ret_ns = block->time_ns;
    }
    buf_done(&stored);
    return e;
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct keys_request *q = request;
    struct ledger_party party;
    if (!ledger_party_find(n->ledger, q->party, &party)) {
        *no = refusal_of(REASON_NOT_FOUND, "no party of this name is registered");
        return err_ok();
    }
    struct keys_reply r = {.institution = party.institution};
    r.keys = arena_new(a, party.key_count + 1, sizeof *r.keys);
    for (size_t i = 0; i < party.key_count; i++) {
        const struct ledger_key *key = &party.keys[i];
        if (key->revoked_height != 0) {
            continue;
        }
        struct held_key *held = &r.keys[r.key_count++];
        *held = (struct held_key){.added_ns = 0};
        memcpy(held->public_key, key->public_key, sizeof held->public_key);
        const err e = key->added_height == 0
                          ? err_ok()
                          : block_time(n, key->added_height, a, &held->added_ns, reterr);
        if (failed(e)) {
            return query_or_refuse(e, no, reterr);
        }
    }
    keys_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind KEYS_KIND = {
    .path = METHOD_KEYS,
    .decode = decode,
    .permit = permit,
    .serve = serve,
};
