#include "tests/sim/product/signing.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/sign.h"
#include "ledger/state/institutions.h"
#include "proto/block.h"
#include "proto/envelope.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/rpc.h"

/* ---- keys ---- */

struct sign_key *signing_key(struct key_name key)
{
    uint8_t seed[SIGN_SEED_SIZE];
    memset(seed, (int)((key.officer ? 0x20 : 0x10) + key.institution), sizeof seed);
    seed[0] ^= (uint8_t)(key.number << 4);
    return sign_key_from_seed(seed);
}

enum { KEYS_ALL = SIM_INSTITUTIONS_MAX * 2 * SIM_KEYS };

/* All that there are, made with the first question. */
struct known_key {
    struct key_name name;
    uint8_t public[32], id[32];
};

static const struct known_key *known_keys(void)
{
    static struct known_key all[KEYS_ALL];
    static bool made;
    for (uint32_t i = 0; i < KEYS_ALL && !made; i++) {
        all[i].name = (struct key_name){i / SIM_KEYS / 2, i / SIM_KEYS % 2 != 0, i % SIM_KEYS};
        struct sign_key *private = signing_key(all[i].name);
        sign_key_public(private, all[i].public);
        sign_key_id(all[i].public, all[i].id);
        sign_key_free(private);
    }
    made = true;
    return all;
}

void signing_public(struct key_name key, uint8_t ret[32])
{
    const uint32_t party = 2 * key.institution + key.officer;
    memcpy(ret, known_keys()[party * SIM_KEYS + key.number].public, 32);
}

/* False: it is no institution's. */
static bool find(const uint8_t key_id[32], struct key_name *ret)
{
    const struct known_key *all = known_keys();
    uint32_t i = 0;
    while (i < KEYS_ALL && memcmp(all[i].id, key_id, 32) != 0) {
        i++;
    }
    *ret = all[i < KEYS_ALL ? i : 0].name;
    return i < KEYS_ALL;
}

/* ---- signatures ---- */

/* Who has several that count signs with the newest or the oldest one. */
static struct key_name choose_key(struct world *w, const struct keyring *ring, struct key_name key)
{
    const bool several = keyring_count(ring, key.institution, key.officer) > 1;
    key = keyring_newest(ring, key.institution, key.officer);
    if (several && draw_below(&w->random_keys, 2) == 0) {
        key.number = keyring_oldest(ring, key.institution, key.officer);
    }
    return key;
}

struct bytes signing_with(struct arena *a, struct sign_key *const keys[], uint32_t count,
                          struct bytes body)
{
    uint8_t message[SIGNING_INPUT_SIZE];
    uint8_t public[32];
    struct signature signatures[SIGNATURES_MAX];
    struct buf envelope;
    request_signing_input(body, message);
    for (uint32_t i = 0; i < count; i++) {
        sign_key_public(keys[i], public);
        sign_key_id(public, signatures[i].key_id);
        sign_message(keys[i], bytes_of(message, sizeof message), signatures[i].value);
    }
    signatures_sort(signatures, count);
    buf_init(&envelope, ENVELOPE_BYTES_MAX);
    envelope_encode(body, signatures, count, &envelope);
    struct bytes copy = arena_copy(a, buf_bytes(&envelope));
    buf_done(&envelope);
    return copy;
}

struct bytes signing_by(struct arena *a, const struct key_name keys[], uint32_t count,
                        struct bytes body)
{
    struct sign_key *private[SIM_INSTITUTIONS_MAX] = {NULL};
    for (uint32_t i = 0; i < count; i++) {
        private[i] = signing_key(keys[i]);
    }
    struct bytes envelope = signing_with(a, private, count, body);
    for (uint32_t i = 0; i < count; i++) {
        sign_key_free(private[i]);
    }
    return envelope;
}

uint32_t signing_who(const struct request *r, uint32_t members,
                     struct key_name ret[SIM_INSTITUTIONS_MAX])
{
    const uint64_t number = request_number(r->id);
    struct council_deed deed = {.what = COUNCIL_CHANGE,
                                .institution = (uint32_t)__builtin_popcount(members) / 2 + 1};
    uint32_t count = 0;
    switch (r->kind) {
    case REQUEST_PAY:
    case REQUEST_WAKE:
        return 0;
    case REQUEST_PARTY:
        deed = (struct council_deed){.what = COUNCIL_KEY_ADD, .by_officer = true};
        break;
    case REQUEST_RAISE:
        deed.institution -= !raise_deed_of(number).enough;
        break;
    case REQUEST_COUNCIL:
        deed = council_deed_of(number);
        break;
    case REQUEST_MEMBER:
        deed = member_deed_of(number).opener != 0 ? council_deed_of(number) : deed;
        break;
    case REQUEST_PRUNING:
        deed = (struct council_deed){.what = COUNCIL_VOTE, .institution = number & 7};
        break;
    case REQUEST_DEPLOY:
        break;
    }
    if (deed.what != COUNCIL_CHANGE) {
        ret[0] = (struct key_name){.institution = deed.institution, .officer = deed.by_officer};
        return 1;
    }
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX && count < deed.institution; i++) {
        if ((members >> i & 1) != 0) {
            ret[count++] = (struct key_name){.institution = i};
        }
    }
    return count;
}

static struct bytes sign_anew(struct world *w, const struct request *r,
                              const struct key_name keys[], uint32_t count)
{
    struct envelope outer = {0};
    struct errtext why = {""};
    err e = envelope_read(r->envelope, &outer, &why);
    require(!failed(e));
    return signing_by(&w->signed_anew, keys, count, outer.body_bytes);
}

struct bytes signing_now(struct world *w, uint64_t number)
{
    const struct request *r = fixture_request(w->fixture, number);
    const struct keyring *ring = book_keys(model_book(w->model));
    struct key_name keys[SIM_INSTITUTIONS_MAX];
    const uint32_t count = signing_who(r, keyring_members(ring, model_height(w->model) + 1), keys);
    bool first = true;
    for (uint32_t i = 0; i < count; i++) {
        keys[i] = choose_key(w, ring, keys[i]);
        first = first && keys[i].number == 0;
    }
    return first ? r->envelope : sign_anew(w, r, keys, count);
}

struct bytes signing_late(struct world *w, uint64_t number)
{
    const struct request *r = fixture_request(w->fixture, number);
    const struct keyring *ring = book_keys(model_book(w->model));
    struct key_name keys[SIM_INSTITUTIONS_MAX];
    const uint32_t count = signing_who(r, keyring_members(ring, model_height(w->model) + 1), keys);
    bool any = false;
    for (uint32_t i = 0; i < count; i++) {
        any = keyring_revoked(ring, &keys[i]) || any;
    }
    return any ? sign_anew(w, r, keys, count) : bytes_of(NULL, 0);
}

/* ---- checks ---- */

/* Whether all keys of institutions that have signed count in the block of that height, else one
 * that does not. */
static enum reason judge(const struct keyring *ring, struct bytes envelope, uint64_t height,
                         struct key_name *ret)
{
    struct envelope outer = {0};
    struct errtext why = {""};
    struct key_name key;
    enum reason worst = REASON_NONE;
    err e = envelope_read(envelope, &outer, &why);
    require(!failed(e));
    for (uint32_t i = 0; i < outer.signature_count; i++) {
        enum reason reason =
            find(outer.signatures[i].key_id, &key) ? keyring_judge(ring, key, height) : REASON_NONE;
        if (reason != REASON_NONE && worst != REASON_UNKNOWN_KEY) {
            worst = reason;
            *ret = key;
        }
    }
    return worst;
}

bool signing_is_old(const struct world *w, struct bytes envelope)
{
    struct key_name key = {0};
    return judge(book_keys(model_book(w->model)), envelope, model_height(w->model) + 1, &key) ==
           REASON_KEY_REVOKED;
}

static bool says(const struct rpc_result *r, enum reason reason)
{
    return r->end == RPC_STATUS && strcmp(r->reason, reason_name(reason)) == 0;
}

bool signing_is_refused(struct world *w, uint64_t number, struct bytes envelope,
                        const struct rpc_result *r)
{
    const struct keyring *ring = book_keys(model_book(w->model));
    const uint64_t recorded = model_fate(w->model, number)->height;
    struct key_name key = {0};
    if (!says(r, REASON_KEY_REVOKED) && !says(r, REASON_UNKNOWN_KEY)) {
        return false;
    }
    const enum reason right = judge(ring, envelope, model_height(w->model) + 1, &key);
    /* What was recorded while its keys still counted has its answer forever. */
    const bool answered = recorded != 0 && judge(ring, envelope, recorded, &key) == REASON_NONE;
    if (answered || !says(r, right)) {
        violation(w, "request %llx is refused, %s: %s %s", (unsigned long long)number,
                  answered ? "and was answered" : "and its keys say otherwise", r->reason, r->text);
    }
    w->counts.late_refusals++;
    return true;
}

/* Who signs for an institution; clients sign most. */
static bool is_of_institution(const struct world *w, const struct ledger_applied *a)
{
    const uint64_t number = request_number(a->request_id);
    return number < RECOVERY_NUMBERS && fixture_request(w->fixture, number)->kind > REQUEST_WAKE;
}

/* The institutions whose governance keys have signed. */
static uint32_t count_signers(struct bytes envelope)
{
    struct envelope outer = {0};
    struct errtext why = {""};
    struct key_name key;
    uint32_t count = 0;
    err e = envelope_read(envelope, &outer, &why);
    require(!failed(e));
    for (uint32_t i = 0; i < outer.signature_count; i++) {
        count += find(outer.signatures[i].key_id, &key) && !key.officer;
    }
    return count;
}

static void check_envelope(const struct machine *m, const struct ledger_applied *a,
                           struct bytes envelope, uint64_t height)
{
    struct key_name key = {0};
    const enum reason right = judge(book_keys(model_book(m->model)), envelope, height, &key);
    const bool recorded = a->reason == REASON_NONE;
    if (recorded ? right != REASON_NONE
                 : a->reason == REASON_KEY_REVOKED && right != REASON_KEY_REVOKED) {
        violation(m->world, "request %llx is %s at height %llu, and key %u of %s %s",
                  (unsigned long long)request_number(a->request_id), recorded ? "recorded" : "void",
                  (unsigned long long)height, key.number, key_party(key),
                  recorded ? "does not count" : "does");
    }
    m->world->counts.late_voids += a->reason == REASON_KEY_REVOKED;
}

static struct block *read_block(struct machine *m, uint64_t height, struct arena *a)
{
    const uint64_t fault = m->kv_fault; /* it is for the node, not for this */
    struct errtext why = {""};
    struct block *block = NULL;
    struct buf wire;
    buf_init(&wire, BLOCK_BYTES_MAX);
    m->kv_fault = 0;
    err e = ledger_query_block(m->ledger, height, &wire, &why);
    e = failed(e) ? e : block_decode(arena_copy(a, buf_bytes(&wire)), a, &block, &why);
    if (failed(e)) {
        violation(m->world, "node %llu cannot tell block %llu: %s", (unsigned long long)m->id,
                  (unsigned long long)height, why.text);
    }
    m->kv_fault = fault;
    buf_done(&wire);
    return block;
}

uint32_t *signing_check_block(struct machine *m, const struct ledger_result *r)
{
    struct arena a;
    size_t first = 0;
    while (first < r->applied_count && !is_of_institution(m->world, &r->applied[first])) {
        first++;
    }
    if (first == r->applied_count) {
        return NULL;
    }
    arena_init(&a, BLOCK_ARENA_MAX + BLOCK_BYTES_MAX + 4096);
    const struct block *block = read_block(m, r->head.height, &a);
    uint32_t *signers = mem_new(r->applied_count, sizeof *signers);
    for (size_t i = first; i < r->applied_count; i++) {
        if (is_of_institution(m->world, &r->applied[i])) {
            check_envelope(m, &r->applied[i], block->envelopes[i], r->head.height);
            signers[i] = count_signers(block->envelopes[i]);
        }
    }
    arena_done(&a);
    return signers;
}

uint32_t signing_keys_of(const struct ledger *l, struct key_name ret[SIM_INSTITUTIONS_MAX])
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    require(count <= SIM_INSTITUTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        const uint32_t institution = (uint32_t)(all[i].name.data[4] - '1'); /* "inst1" */
        struct ledger_party party;
        uint8_t id[32];
        bool there = ledger_party_find(
            l, bytes_text(key_party((struct key_name){.institution = institution})), &party);
        require(there);
        for (size_t k = 0; k < party.key_count; k++) {
            struct key_name key;
            sign_key_id(party.keys[k].public_key, id);
            if (party.keys[k].revoked_height == 0 && find(id, &key)) {
                ret[i] = key;
            }
        }
    }
    return (uint32_t)count;
}
