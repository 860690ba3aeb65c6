#include "ledger/tables/postings.h"

#include "base/cursor.h"
#include "base/limits.h"
#include "base/require.h"
#include "ledger/tables/families.h"
#include "storage/kv_pack.h"

enum { POSTING_VERSION = 4, LEVEL_BITS = 4 };

/* ---- links ---- */

static unsigned level_of(uint64_t number)
{
    unsigned level = (unsigned)__builtin_ctzll(number) / LEVEL_BITS;
    return level < POSTING_LEVELS ? level : POSTING_LEVELS - 1;
}

/* The newest number before this one that is of the level or above; 0: none. */
static uint64_t before(uint64_t number, unsigned level)
{
    return (number - 1) >> (LEVEL_BITS * level) << (LEVEL_BITS * level);
}

/* The levels at which a number is linked to the newest one before it, as postings.h has it. */
static uint32_t links_of(uint64_t number, unsigned ret[POSTING_LINKS_MAX])
{
    const unsigned own = level_of(number);
    uint32_t count = 0;
    if (number > 1) {
        ret[count++] = 0;
    }
    if (own > 0 && before(number, own) > 0) {
        ret[count++] = own;
    }
    if (own + 1 < POSTING_LEVELS && before(number, own + 1) > 0) {
        ret[count++] = own + 1;
    }
    return count;
}

size_t posting_places(uint64_t count)
{
    size_t levels = 0;
    while (levels < POSTING_LEVELS && count >> (LEVEL_BITS * levels) > 0) {
        levels++;
    }
    return levels;
}

bool postings_all_below(const struct account_state *state, uint64_t count)
{
    return state->head.count == 0 || state->places[0] / 2 < count;
}

void posting_link(const struct account_state *state, struct posting_side *side)
{
    unsigned levels[POSTING_LINKS_MAX];
    side->link_count = links_of(state->head.count + 1, levels);
    for (uint32_t i = 0; i < side->link_count; i++) {
        side->links[i] = state->places[levels[i]];
    }
}

void posting_note(struct account_state *state, uint64_t place)
{
    for (unsigned level = 0; level <= level_of(state->head.count); level++) {
        state->places[level] = place;
    }
}

/* ---- stored forms ---- */

static void side_put(struct buf *value, const struct posting_side *side)
{
    buf_put_sized(value, side->account);
    buf_put_i64(value, side->balance);
    buf_put(value, side->chain, sizeof(side->chain));
    buf_put_u8(value, (uint8_t)side->link_count);
    for (uint32_t i = 0; i < side->link_count; i++) {
        buf_put_u64(value, side->links[i]);
    }
}

/* u8 version | u64 position | u32 ordinal | u64 time | i64 quanta | sized clause | debit | credit,
 * a side: sized account | i64 balance | 32 chain | u8 links, u64 place each */
void posting_encode(const struct posting *posting, struct buf *value)
{
    require(posting != NULL);
    buf_clear(value);
    buf_put_u8(value, POSTING_VERSION);
    buf_put_u64(value, posting->position);
    buf_put_u32(value, posting->ordinal);
    buf_put_u64(value, posting->time_ns);
    buf_put_i64(value, posting->quanta);
    buf_put_sized(value, posting->clause);
    side_put(value, &posting->debit);
    side_put(value, &posting->credit);
    require(!value->overflow);
}

void posting_put(struct kv_batch *batch, const struct kv *kv, uint64_t number,
                 const struct posting *posting, struct buf *value)
{
    posting_encode(posting, value);
    uint8_t key[KV_PACK_KEY_SIZE];
    pack_key_put(number, key);
    kv_batch_put(batch, kv, FAMILY_POSTINGS, bytes_of(key, sizeof(key)), buf_bytes(value));
}

static void side_read(struct cursor *c, struct posting_side *ret)
{
    ret->account = cursor_sized(c, ROW_BYTES_MAX);
    ret->balance = cursor_i64(c);
    cursor_copy(c, ret->chain, sizeof(ret->chain));
    ret->link_count = cursor_u8(c);
    if (ret->link_count > POSTING_LINKS_MAX) {
        cursor_fail(c);
        ret->link_count = 0;
    }
    for (uint32_t i = 0; i < ret->link_count; i++) {
        ret->links[i] = cursor_u64(c);
    }
}

err posting_decode(struct bytes value, struct posting *ret)
{
    struct cursor c = cursor_of(value);
    struct posting p = {0};
    uint8_t version = cursor_u8(&c);
    p.position = cursor_u64(&c);
    p.ordinal = cursor_u32(&c);
    p.time_ns = cursor_u64(&c);
    p.quanta = cursor_i64(&c);
    p.clause = cursor_sized(&c, NAME_BYTES_MAX);
    side_read(&c, &p.debit);
    side_read(&c, &p.credit);
    if (!cursor_done(&c) || version != POSTING_VERSION || p.quanta <= 0) {
        return (err){ERR_CORRUPT};
    }
    *ret = p;
    return err_ok();
}

/* ---- reading ---- */

err postings_count(struct kv *kv, uint64_t *ret, struct errtext *reterr)
{
    const struct kv_range range = {.family = FAMILY_POSTINGS, .reverse = true};
    struct kv_iter *it = kv_iter_open(kv, &range);
    struct bytes key;
    struct bytes value;
    uint64_t last = 0;
    bool any = kv_iter_next(it, &key, &value);
    bool sound = !any || pack_key_read(key, &last);
    TRY(kv_iter_close(it, reterr));
    if (!sound) {
        return err_fail(reterr, ERR_CORRUPT, "the key of a stored posting does not decode");
    }
    *ret = any ? last + 1 : 0;
    return err_ok();
}

err postings_below(struct kv *kv, uint64_t position, uint64_t *count, struct errtext *reterr)
{
    struct posting p = {0};
    struct buf value;
    uint64_t end = 0;
    TRY(postings_count(kv, &end, reterr));
    buf_init(&value, ROW_BYTES_MAX);
    bool sound = true;
    while (sound && *count < end) {
        const uint64_t middle = *count + (end - *count) / 2;
        uint8_t key[KV_PACK_KEY_SIZE];
        pack_key_put(middle, key);
        sound = !failed(kv_get(kv, FAMILY_POSTINGS, bytes_of(key, sizeof(key)), &value, NULL)) &&
                !failed(posting_decode(buf_bytes(&value), &p));
        if (p.position < position) {
            *count = middle + 1;
        } else {
            end = middle;
        }
    }
    buf_done(&value);
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored posting cannot be read");
}

/* The posting at a place, from the account's side. CORRUPT: it is another's. */
static err load_at(const struct account_view *account, uint64_t place, struct buf *value,
                   struct posting *ret, const struct posting_side **ret_own, struct errtext *reterr)
{
    uint8_t key[KV_PACK_KEY_SIZE];
    pack_key_put(place >> 1, key);
    buf_clear(value);
    if (account->it == NULL) {
        TRY(kv_get(account->kv, FAMILY_POSTINGS, bytes_of(key, sizeof(key)), value, reterr));
    } else {
        struct bytes found;
        struct bytes stored;
        kv_iter_seek(account->it, bytes_of(key, sizeof(key)));
        if (!kv_iter_next(account->it, &found, &stored) ||
            !bytes_equal(found, bytes_of(key, sizeof(key)))) {
            return (err){ERR_NOT_FOUND};
        }
        buf_put_bytes(value, stored);
    }
    TRY(posting_decode(buf_bytes(value), ret));
    *ret_own = (place & 1) != 0 ? &ret->credit : &ret->debit;
    return bytes_equal((*ret_own)->account, account->key) ? err_ok() : (err){ERR_CORRUPT};
}

static bool known(const struct account_view *account, uint64_t number)
{
    size_t i = 0;
    while (i < POSTING_PATH && account->path[i].number != number) {
        i++;
    }
    return i < POSTING_PATH;
}

/* Notes where the links of a posting lead. CORRUPT: it has others than its number says. */
static err learn(struct account_view *account, uint64_t number, const struct posting_side *own)
{
    unsigned levels[POSTING_LINKS_MAX];
    if (links_of(number, levels) != own->link_count) {
        return (err){ERR_CORRUPT};
    }
    for (uint32_t i = 0; i < own->link_count; i++) {
        const struct posting_seen seen = {before(number, levels[i]), own->links[i]};
        if (!known(account, seen.number)) {
            account->path[account->path_at++ % POSTING_PATH] = seen;
        }
    }
    return err_ok();
}

/* The nearest known place at or above a number that the account has. */
static struct posting_seen nearest(const struct account_view *account, uint64_t number)
{
    struct posting_seen best = {account->state.head.count, account->state.places[0]};
    for (size_t i = 0; i < POSTING_PATH; i++) {
        if (account->path[i].number >= number && account->path[i].number < best.number) {
            best = account->path[i];
        }
    }
    return best;
}

/* Each posting on the way is linked to the one before it, so the next step goes nearer. */
static err load(struct account_view *account, uint64_t number, struct buf *value,
                struct posting_value *ret, struct errtext *reterr)
{
    struct posting p;
    struct posting_seen at;
    const struct posting_side *own = NULL;
    if (number > account->state.head.count) {
        return (err){ERR_NOT_FOUND};
    }
    do {
        at = nearest(account, number);
        TRY(load_at(account, at.place, value, &p, &own, reterr));
        TRY(learn(account, at.number, own));
    } while (at.number != number);
    bool credited = own == &p.credit;
    *ret = (struct posting_value){
        .position = p.position,
        .time_ns = p.time_ns,
        .ordinal = p.ordinal,
        .quanta = credited ? p.quanta : -p.quanta,
        .balance = own->balance,
        .clause = p.clause,
        .counter = credited ? p.debit.account : p.credit.account,
    };
    memcpy(ret->chain, own->chain, sizeof(ret->chain));
    return err_ok();
}

err posting_load(struct account_view *account, uint64_t number, struct buf *value,
                 struct posting_value *ret, struct errtext *reterr)
{
    require(account != NULL);
    require(number > 0);
    if (number <= account->opening.count) {
        return err_fail(reterr, ERR_PRUNED,
                        "posting %llu of this account was pruned; its oldest is %llu",
                        (unsigned long long)number, (unsigned long long)account->opening.count + 1);
    }
    err e = load(account, number, value, ret, reterr);
    return err_is(e, ERR_NOT_FOUND) || err_is(e, ERR_CORRUPT)
               ? err_fail(reterr, ERR_CORRUPT, "posting %llu of an account does not decode",
                          (unsigned long long)number)
               : e;
}

/* The farthest link of a posting that leads above `below`; 0: there is none. */
static uint64_t farthest(uint64_t number, uint64_t below)
{
    unsigned levels[POSTING_LINKS_MAX];
    uint64_t best = 0;
    for (uint32_t i = 0, count = links_of(number, levels); i < count; i++) {
        uint64_t linked = before(number, levels[i]);
        best = linked > below && (best == 0 || linked < best) ? linked : best;
    }
    return best;
}

/* The first posting that has both the position and the time of `least`, or later ones, and the
 * account's head before it. */
static err find(struct account_view *account, uint64_t count, const struct posting_value *least,
                uint64_t *ret, struct account_head *ret_before, struct errtext *reterr)
{
    struct buf value;
    struct posting_value v = {0};
    uint64_t first = count + 1;              /* the lowest number known to be at or after it */
    uint64_t below = account->opening.count; /* the highest known to be before it */
    uint64_t next = count > below ? count : 0;
    err e = err_ok();
    *ret_before = account->opening;
    buf_init(&value, ROW_BYTES_MAX);
    while (!failed(e) && next > 0) {
        e = posting_load(account, next, &value, &v, reterr);
        if (!failed(e) && v.position >= least->position && v.time_ns >= least->time_ns) {
            first = next;
        } else {
            below = ret_before->count = next;
            memcpy(ret_before->chain, v.chain, sizeof ret_before->chain);
        }
        next = first > count ? 0 : farthest(first, below);
    }
    buf_done(&value);
    *ret = first;
    return e;
}

err posting_find(struct account_view *account, uint64_t count, uint64_t position, uint64_t *ret,
                 struct errtext *reterr)
{
    struct account_head head;
    return find(account, count, &(struct posting_value){.position = position}, ret, &head, reterr);
}

err posting_find_time(struct account_view *account, uint64_t count, uint64_t time_ns, uint64_t *ret,
                      struct errtext *reterr)
{
    struct account_head head;
    return find(account, count, &(struct posting_value){.time_ns = time_ns}, ret, &head, reterr);
}

err posting_head(struct account_view *account, uint64_t number, struct account_head *ret,
                 struct errtext *reterr)
{
    struct buf value;
    struct posting_value v = {0};
    if (number == account->opening.count) {
        *ret = account->opening;
        return err_ok();
    }
    if (number == 0) {
        return err_fail(reterr, ERR_PRUNED, "the first postings of this account were pruned");
    }
    buf_init(&value, ROW_BYTES_MAX);
    const err e = posting_load(account, number, &value, &v, reterr);
    buf_done(&value);
    ret->count = number;
    memcpy(ret->chain, v.chain, sizeof(ret->chain));
    return e;
}

err posting_head_at(struct account_view *account, uint64_t position, struct account_head *ret,
                    struct errtext *reterr)
{
    uint64_t first = 0;
    return find(account, account->state.head.count, &(struct posting_value){.position = position},
                &first, ret, reterr);
}
