/* Persons.Keys and Persons.Parties: valid keys, for their party and for its institution. */
#include <string.h>

#include "base/require.h"
#include "ledger/query/party_list.h"
#include "ledger/state/former_members.h"
#include "proto/block.h"
#include "proto/persons.h"
#include "server/parts.h"
#include "server/service/query.h"

/* A year of 9999 does not fit into nanoseconds. */
static uint64_t expiry_ns(const struct key_attributes *a)
{
    const uint64_t most_s = INT64_MAX / NS_PER_S;
    return ((uint64_t)a->expires_s < most_s ? (uint64_t)a->expires_s : most_s) * NS_PER_S;
}

static struct held_key held_of(const struct ledger_key *key)
{
    struct held_key held = {.purpose = bytes_text(key_purpose_name(key->attributes.purpose)),
                            .label = bytes_text(key_label_name(key->attributes.label)),
                            .expires_ns = expiry_ns(&key->attributes)};
    memcpy(held.public_key, key->public_key, sizeof held.public_key);
    return held;
}

/* ---- one party ---- */

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct keys_request *q;
    TRY(keys_request_decode(wire, a, &q, reterr));
    *ret = q;
    *ret_local = false;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    const struct keys_request *q = request;
    if (!access_may_read_all(who) && !principal_reads_as(who, q->party) &&
        !principal_has_registered(who, q->party)) {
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
    struct keys_reply r = {.institution = party.institution, .only_invited = party.key_count > 0};
    r.keys = arena_new(a, party.key_count + 1, sizeof *r.keys);
    const bool ended = former_member(n->ledger, party.institution);
    for (size_t i = 0; i < party.key_count; i++) {
        const struct ledger_key *key = &party.keys[i];
        r.only_invited = r.only_invited && key->attributes.purpose == KEY_PURPOSE_INVITATION;
        if (ended || !ledger_key_valid(key, clock_wall_ns(&n->clock))) {
            continue;
        }
        struct held_key *held = &r.keys[r.key_count++];
        *held = held_of(key);
        const err e = key->added_height == 0
                          ? err_ok()
                          : block_time(n, key->added_height, a, &held->added_ns, reterr);
        if (failed(e) && !err_is(e, ERR_PRUNED)) { /* then the time stays unknown */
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

/* ---- all parties ---- */

enum { PAGE_PARTIES = 500, PIECE_PARTIES = 200 };

struct listing {
    const struct principal *who;
    struct arena *arena;
    uint64_t now_ns;
    uint8_t last[3 * NAME_BYTES_MAX]; /* the name that was read last, which may be another's */
    size_t last_size, piece_left;
    struct parties_reply reply;
};

static err decode_listing(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                          struct errtext *reterr)
{
    struct parties_request *q;
    TRY(parties_request_decode(wire, a, &q, reterr));
    struct listing *l = arena_new(a, 1, sizeof *l);
    if (q->page_token.size > sizeof l->last) {
        return err_fail(reterr, ERR_INVALID, "page_token: not of this list");
    }
    for (; l->last_size < q->page_token.size; l->last_size++) {
        l->last[l->last_size] = q->page_token.data[l->last_size];
    }
    l->arena = a;
    l->reply.parties = arena_new(a, PAGE_PARTIES, sizeof *l->reply.parties);
    *ret = l;
    *ret_local = false;
    return err_ok();
}

static void permit_listing(const struct principal *who, void *request, struct refusal *no)
{
    struct listing *l = request;
    (void)no;
    l->who = who;
    l->reply.partial = !access_may_read_all(who) && !access_may_read_registrations(who);
}

static bool is_listed(const struct listing *l, const struct ledger_party *party)
{
    return access_may_read_all(l->who) ||
           (bytes_equal(party->institution, bytes_text(l->who->institution)) &&
            (!l->reply.partial || principal_reads_as(l->who, party->name)));
}

static void add_party(struct listing *l, const struct ledger_party *party)
{
    struct registered_party *shown = &l->reply.parties[l->reply.party_count++];
    *shown =
        (struct registered_party){.name = arena_copy(l->arena, party->name),
                                  .institution = arena_copy(l->arena, party->institution),
                                  .keys = arena_new(l->arena, PARTY_KEYS_MAX, sizeof *shown->keys)};
    const bool ended = former_member(l->who->node->ledger, party->institution);
    for (size_t i = 0; i < party->key_count && shown->key_count < PARTY_KEYS_MAX; i++) {
        if (!ended && ledger_key_valid(&party->keys[i], l->now_ns)) {
            shown->keys[shown->key_count++] = held_of(&party->keys[i]);
        }
    }
    if (l->reply.party_count == PAGE_PARTIES) {
        l->reply.next_page_token = shown->name;
    }
}

static bool visit_party(void *ctx, const struct ledger_party *party)
{
    struct listing *l = ctx;
    require(party->name.size <= sizeof l->last);
    memcpy(l->last, party->name.data, party->name.size);
    l->last_size = party->name.size;
    if (is_listed(l, party)) {
        add_party(l, party);
    }
    return --l->piece_left > 0 && l->reply.party_count < PAGE_PARTIES;
}

static err read_piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                      struct errtext *reterr)
{
    struct listing *l = request;
    uint8_t after[sizeof l->last];
    (void)a;
    memcpy(after, l->last, l->last_size);
    l->now_ns = clock_wall_ns(&n->clock);
    l->piece_left = PIECE_PARTIES;
    TRY(ledger_each_party(n->ledger, bytes_of(after, l->last_size), visit_party, l, reterr));
    *ret_more = l->piece_left == 0 && l->reply.party_count < PAGE_PARTIES;
    return err_ok();
}

static err serve_listing(struct node *n, const void *request, struct arena *a, struct buf *reply,
                         struct refusal *no, struct errtext *reterr)
{
    const struct listing *l = request;
    parties_reply_encode(&l->reply, reply);
    return err_ok();
}

const struct query_kind PARTIES_KIND = {
    .path = METHOD_PARTIES,
    .decode = decode_listing,
    .permit = permit_listing,
    .piece = read_piece,
    .serve = serve_listing,
};
