/* Accounts in the database, and how they come from there. */
#include "base/cursor.h"
#include "base/limits.h"
#include "base/require.h"
#include "ledger/tables/accounts.h"
#include "ledger/tables/families.h"
#include "ledger/tables/openings.h"
#include "ledger/tables/range.h"

/* The rule by which accounts are written belongs to it. */
enum { ACCOUNT_VERSION = 5, UNIT_BYTES_MAX = 64 };

/* ---- stored form ---- */

err account_value_decode(struct bytes value, struct account_value *ret)
{
    struct cursor c = cursor_of(value);
    struct account_value v = {0};
    if (cursor_u8(&c) != ACCOUNT_VERSION) {
        cursor_fail(&c);
    }
    v.state.balance = cursor_i64(&c);
    v.state.head.count = cursor_u64(&c);
    cursor_copy(&c, v.state.head.chain, sizeof(v.state.head.chain));
    v.unit = cursor_sized(&c, UNIT_BYTES_MAX);
    v.postings = cursor_u64(&c);
    for (size_t i = 0; i < posting_places(v.state.head.count); i++) {
        v.state.places[i] = cursor_u64(&c);
    }
    if (!cursor_done(&c) || v.unit.size == 0 || v.state.head.count == 0) {
        return (err){ERR_CORRUPT};
    }
    *ret = v;
    return err_ok();
}

/* u8 version | i64 balance | u64 postings | 32 chain | sized unit | u64 postings of the ledger |
 * u64 places */
void account_value_put(const struct ledger_account *account, uint64_t postings, struct buf *value)
{
    const struct account_state *state = &account->posted;
    buf_clear(value);
    buf_put_u8(value, ACCOUNT_VERSION);
    buf_put_i64(value, state->balance);
    buf_put_u64(value, state->head.count);
    buf_put(value, state->head.chain, sizeof(state->head.chain));
    buf_put_sized(value, bytes_text(account->family->group->unit));
    buf_put_u64(value, postings);
    for (size_t i = 0; i < posting_places(state->head.count); i++) {
        buf_put_u64(value, state->places[i]);
    }
}

err account_value_load(const struct accounts *a, struct bytes key, struct buf *value,
                       struct account_value *ret, struct errtext *reterr)
{
    buf_clear(value);
    TRY(kv_get(a->kv, FAMILY_ACCOUNTS, key, value, reterr));
    return failed(account_value_decode(buf_bytes(value), ret))
               ? err_fail(reterr, ERR_CORRUPT, "a stored account does not decode")
               : err_ok();
}

err account_value_uncached(const struct accounts *a, struct bytes key, struct buf *value,
                           struct account_value *ret, struct errtext *reterr)
{
    const err e = a->whole ? (err){ERR_NOT_FOUND} : account_value_load(a, key, value, ret, reterr);
    if (!err_is(e, ERR_NOT_FOUND)) {
        return e;
    }
    *ret = (struct account_value){.postings = 0};
    return a->written_below == 0 ? err_ok() : opening_read(a->kv, key, &ret->state.head, reterr);
}

err accounts_read(const struct accounts *a, struct bytes key, struct account_state *ret,
                  struct errtext *reterr)
{
    require(a != NULL);
    require(ret != NULL);
    const struct ledger_account *held = slab_get(&a->cache, key);
    if (held != NULL) {
        *ret = held->before != NULL ? *held->before : held->posted;
        return err_ok();
    }
    struct buf value;
    struct account_value v = {0};
    buf_init(&value, ROW_BYTES_MAX);
    const err e = account_value_uncached(a, key, &value, &v, reterr);
    buf_done(&value);
    TRY(e);
    *ret = v.state;
    return err_ok();
}

/* ---- opening ---- */

static err load_one(struct accounts *a, struct bytes key, struct bytes value,
                    struct errtext *reterr)
{
    struct account_value v;
    struct bytes contract;
    struct bytes name;
    if (failed(account_value_decode(value, &v)) ||
        !account_key_split(key, &contract, &name, NULL)) {
        return err_fail(reterr, ERR_CORRUPT, "a stored account does not decode");
    }
    struct account_family *family = accounts_family(a, key, v.unit);
    if (!bytes_equal(bytes_text(family->group->unit), v.unit)) {
        return err_fail(reterr, ERR_CORRUPT, "the accounts of %.*s are in two measures",
                        (int)name.size, (const char *)name.data);
    }
    if (v.postings > a->postings) {
        return err_fail(reterr, ERR_CORRUPT, "an account is ahead of the postings");
    }
    family->accounts++;
    family->group->sum += v.state.balance;
    account_family_change(family, 0, v.state.balance);
    if (a->cache_bytes >= a->cache_max) {
        a->whole = false;
        return err_ok();
    }
    struct ledger_account *account = accounts_add(a, key);
    account->posted = v.state;
    account->balance = v.state.balance;
    account->since = v.postings;
    account->family = family;
    return err_ok();
}

static err load_stored(struct accounts *a, struct errtext *reterr)
{
    struct kv_iter *it = range_open(a->kv, FAMILY_ACCOUNTS, bytes_of(NULL, 0), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    struct errtext why;
    err e = err_ok();
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        e = load_one(a, key, value, reterr);
    }
    err closed = kv_iter_close(it, &why);
    if (!failed(e) && failed(closed)) {
        return err_fail(reterr, closed.code, "read the accounts: %s", why.text);
    }
    return e;
}

/* Posts to an account what it lacks. place: that of the posting (postings.h). */
static err catch_up(struct accounts *a, uint64_t place, const struct posting_side *side,
                    int64_t quanta, struct errtext *reterr)
{
    struct ledger_account *account = accounts_of(a, side->account);
    uint64_t number = place / 2;
    struct account_state *state = &account->posted;
    int64_t balance = 0;
    if (!account->waiting) {
        if (number < account->since) {
            return err_ok();
        }
        accounts_wait(a, account, number);
    }
    if (account->family == NULL || __builtin_add_overflow(state->balance, quanta, &balance) ||
        balance != side->balance) {
        return err_fail(reterr, ERR_CORRUPT, "posting %llu does not follow from its account",
                        (unsigned long long)number);
    }
    account->family->group->sum += quanta;
    account_family_change(account->family, state->balance, balance);
    state->balance = balance;
    account->balance = balance;
    memcpy(state->head.chain, side->chain, sizeof(state->head.chain));
    state->head.count++;
    posting_note(state, place);
    return err_ok();
}

static err load_postings(struct accounts *a, struct errtext *reterr)
{
    struct buf from;
    struct bytes key;
    struct bytes value;
    struct errtext why;
    uint64_t number =
        a->postings - a->written_below > a->lag ? a->postings - a->lag : a->written_below;
    buf_init(&from, sizeof(number));
    buf_put_u64(&from, number);
    struct kv_range range = {.family = FAMILY_POSTINGS, .lower = buf_bytes(&from)};
    struct kv_iter *it = kv_iter_open(a->kv, &range);
    buf_done(&from);
    err e = err_ok();
    for (; !failed(e) && kv_iter_next(it, &key, &value); number++) {
        struct posting p;
        if (failed(posting_decode(value, &p))) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored posting does not decode");
            continue;
        }
        e = catch_up(a, number * 2, &p.debit, -p.quanta, reterr);
        if (!failed(e)) {
            e = catch_up(a, number * 2 + 1, &p.credit, p.quanta, reterr);
        }
        if (!failed(e) && a->waiting_bytes > a->waiting_max) {
            e = err_fail(reterr, ERR_CORRUPT, "too many accounts lack postings");
        }
        if (a->cache_bytes >= a->cache_max + ACCOUNTS_BLOCK_BYTES_MAX) {
            accounts_shed(a);
        }
    }
    err closed = kv_iter_close(it, &why);
    if (!failed(e) && failed(closed)) {
        return err_fail(reterr, closed.code, "read the postings: %s", why.text);
    }
    return !failed(e) && number != a->postings
               ? err_fail(reterr, ERR_CORRUPT, "postings are missing")
               : e;
}

/* The first group that does not sum to zero is named. */
static err groups_check(const struct accounts *a, struct errtext *reterr)
{
    size_t at = 0;
    struct bytes key;
    void *found;
    while (map_next(&a->groups, &at, &key, &found)) {
        const struct account_group *group = found;
        if (group->sum != 0) {
            int contract = (int)(key.size - strlen(group->unit) - 1);
            return err_fail(reterr, ERR_CORRUPT, "the accounts of %.*s in %s do not sum to zero",
                            contract, (const char *)key.data, group->unit);
        }
    }
    return err_ok();
}

err accounts_load(struct accounts *a, struct errtext *reterr)
{
    require(a != NULL);
    require(a->dirty.count == 0);
    TRY(postings_count(a->kv, &a->postings, reterr));
    a->postings = a->postings == 0 ? a->written_below : a->postings; /* all may be pruned */
    a->whole = true;
    TRY(load_stored(a, reterr));
    TRY(load_postings(a, reterr));
    return groups_check(a, reterr);
}
