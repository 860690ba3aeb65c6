#include "ledger/tables/accounts.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/account.h"
#include "crypto/merkle.h"
#include "ledger/tables/families.h"

enum {
    ACCOUNT_SLOT_BYTES = 16, /* of the table that finds them, on average */
    SHED_STEPS = 1 << 14,    /* after a block: 1 to 2 ms */
};

static_assert(sizeof(struct ledger_account) + ACCOUNT_SLOT_BYTES <= ACCOUNT_WAITING_BYTES,
              "those that wait, which are not dropped, take no more than is counted");

struct accounts_undo {
    struct ledger_account *account;
    int64_t balance;
};

static struct bytes key_of(const void *account)
{
    return account_key(account);
}

void accounts_init(struct accounts *a, struct kv *kv, size_t cache_max, const uint64_t map_seed[2])
{
    require(a != NULL);
    require(kv != NULL);
    *a = (struct accounts){
        .kv = kv,
        .cache_max = cache_max,
        .lag = ACCOUNTS_LAG_MAX,
        .waiting_max = ACCOUNTS_WAITING_BYTES_MAX,
    };
    slab_init(&a->cache, sizeof(struct ledger_account), key_of, map_seed);
    map_init(&a->groups, map_seed[0], map_seed[1]);
    map_init(&a->families, map_seed[0], map_seed[1]);
    arena_init(&a->before, SIZE_MAX / 2); /* as many as the block's records post to */
    arena_init(&a->hashes, SIZE_MAX / 2); /* as many as one record does */
    buf_init(&a->value, ROW_BYTES_MAX);
    buf_init(&a->name, ROW_BYTES_MAX);
    buf_init(&a->leaves, ROW_BYTES_MAX);
    posting_run_init(&a->run);
}

static void free_values(struct map *m)
{
    size_t at = 0;
    struct bytes key;
    void *value;
    while (map_next(m, &at, &key, &value)) {
        free(value);
    }
    map_done(m);
}

static void free_accounts(struct accounts *a)
{
    size_t at = 0;
    for (const struct ledger_account *x; (x = slab_next(&a->cache, &at)) != NULL;) {
        if (x->key_size > ACCOUNT_KEY_NEAR) {
            free(x->key.far);
        }
    }
    slab_done(&a->cache);
}

void accounts_done(struct accounts *a)
{
    require(a != NULL);
    size_t at = 0;
    struct bytes key;
    void *group;
    while (map_next(&a->groups, &at, &key, &group)) {
        free(((struct account_group *)group)->unit);
    }
    free_accounts(a);
    free_values(&a->groups);
    free_values(&a->families);
    free(a->dirty.items);
    free(a->touched.items);
    free(a->undo);
    arena_done(&a->before);
    arena_done(&a->hashes);
    buf_done(&a->value);
    buf_done(&a->name);
    buf_done(&a->leaves);
    posting_run_done(&a->run);
    *a = (struct accounts){0};
}

bool account_key_split(struct bytes key, struct bytes *ret_contract, struct bytes *ret_family,
                       bool *ret_issuance)
{
    size_t contract = 0;
    while (contract < key.size && key.data[contract] > 1) {
        contract++;
    }
    size_t family = contract + 1;
    while (family < key.size && key.data[family] != 0) {
        family++;
    }
    if (contract == 0 || family >= key.size || family == contract + 1) {
        return false;
    }
    *ret_contract = bytes_of(key.data, contract);
    *ret_family = bytes_of(key.data + contract + 1, family - contract - 1);
    if (ret_issuance != NULL) {
        *ret_issuance = key.data[contract] == 1;
    }
    return true;
}

static void list_add(struct account_list *list, struct ledger_account *account)
{
    if (list->count == list->capacity) {
        list->capacity = list->capacity * 2 + 64;
        list->items = mem_resize(list->items, list->capacity, sizeof(*list->items));
    }
    list->items[list->count++] = account;
}

/* ---- families and their sums ---- */

/* Sets a->name to contract 00 what. */
static struct bytes name_of(struct accounts *a, struct bytes contract, struct bytes what)
{
    buf_clear(&a->name);
    buf_put_bytes(&a->name, contract);
    buf_put_u8(&a->name, 0);
    buf_put_bytes(&a->name, what);
    return buf_bytes(&a->name);
}

static struct account_group *group_of(struct accounts *a, struct bytes contract, struct bytes unit)
{
    struct bytes name = name_of(a, contract, unit);
    struct account_group *found = map_get(&a->groups, name);
    if (found == NULL) {
        found = mem_new(1, sizeof(*found));
        found->unit = mem_new(unit.size + 1, 1);
        memcpy(found->unit, unit.data, unit.size);
        map_put(&a->groups, name, found);
    }
    return found;
}

struct account_family *accounts_family(struct accounts *a, struct bytes key, struct bytes unit)
{
    struct bytes contract;
    struct bytes family;
    bool whole = account_key_split(key, &contract, &family, NULL);
    require(whole);
    struct account_family *found = map_get(&a->families, name_of(a, contract, family));
    if (found == NULL) {
        found = mem_new(1, sizeof(*found));
        found->group = group_of(a, contract, unit);
        map_put(&a->families, name_of(a, contract, family), found);
    }
    return found;
}

void account_family_change(struct account_family *family, int64_t from, int64_t to)
{
    *(from < 0 ? &family->debits : &family->credits) -= from;
    *(to < 0 ? &family->debits : &family->credits) += to;
}

/* ---- in memory ---- */

static size_t account_bytes(const struct ledger_account *account)
{
    size_t far = account->key_size > ACCOUNT_KEY_NEAR ? account->key_size : 0;
    return sizeof(*account) + far + ACCOUNT_SLOT_BYTES;
}

struct ledger_account *accounts_add(struct accounts *a, struct bytes key)
{
    struct ledger_account *account = slab_add(&a->cache, key);
    account->key_size = (uint32_t)key.size;
    if (key.size > ACCOUNT_KEY_NEAR) {
        account->key.far = mem_copy(key.data, key.size);
    } else {
        memcpy(account->key.near, key.data, key.size);
    }
    a->cache_bytes += account_bytes(account);
    return account;
}

static void note_use(struct accounts *a, struct ledger_account *account)
{
    account->used = true;
    a->recent[a->recent_at] = account;
    a->recent_at = (a->recent_at + 1) % ACCOUNTS_RECENT;
}

void accounts_expect(struct accounts *a, const struct bytes keys[2])
{
    void *found[2];
    slab_get_both(&a->cache, keys, found);
    for (size_t i = 0; i < 2; i++) {
        if (found[i] != NULL) {
            note_use(a, found[i]);
        }
    }
}

/* The account if it is in memory, or NULL. */
static struct ledger_account *account_held(struct accounts *a, struct bytes key)
{
    for (size_t i = 0; i < ACCOUNTS_RECENT; i++) {
        if (a->recent[i] != NULL && bytes_equal(account_key(a->recent[i]), key)) {
            a->recent_at = (i + 1) % ACCOUNTS_RECENT; /* an issuance account stays */
            return a->recent[i];
        }
    }
    struct ledger_account *account = slab_get(&a->cache, key);
    if (account != NULL) {
        note_use(a, account);
    }
    return account;
}

/* As the last finished block left it; sets *ret_family if that is known. */
static struct account_state state_of(struct accounts *a, struct bytes key,
                                     struct account_family **ret_family, uint64_t *ret_since)
{
    struct errtext why;
    struct account_value v = {0};
    const err e = a->below != NULL ? accounts_read(a->below, key, &v.state, &why)
                                   : account_value_uncached(a, key, &a->value, &v, &why);
    if (failed(e)) {
        die("state database: %s", why.text);
    }
    *ret_family = v.unit.size == 0 ? NULL : accounts_family(a, key, v.unit);
    *ret_since = v.postings;
    return v.state;
}

/* Takes an account that is not in memory there. */
static struct ledger_account *account_fetch(struct accounts *a, struct bytes key)
{
    struct ledger_account *account = accounts_add(a, key);
    account->used = true;
    account->posted = state_of(a, key, &account->family, &account->since);
    account->balance = account->posted.balance;
    account->deleted =
        a->below == NULL && account->family == NULL && account->posted.head.count > 0;
    return account;
}

struct ledger_account *accounts_of(struct accounts *a, struct bytes key)
{
    struct ledger_account *account = account_held(a, key);
    return account != NULL ? account : account_fetch(a, key);
}

/* Drops what was not used since the hand came by last (the clock algorithm: Corbato 1968), until
 * the rest has its room. No account is dirty. Those that wait to be written stay. The first turn
 * of the hand finds all in use, and takes some 0.1 s for a million: it is spread over blocks while
 * there is other room. */
void accounts_shed(struct accounts *a)
{
    /* A small cache grows with those that wait: else nothing could be dropped. */
    size_t most = a->cache_max > a->waiting_bytes ? a->cache_max : a->waiting_bytes;
    memset(a->recent, 0, sizeof(a->recent));
    for (size_t steps = 0; a->cache_bytes > most; steps++) {
        if (steps >= SHED_STEPS && a->cache_bytes < most + ACCOUNTS_BLOCK_BYTES_MAX) {
            return;
        }
        struct ledger_account *account = slab_next(&a->cache, &a->hand);
        if (account == NULL) {
            a->hand = 0;
            continue;
        }
        if (account->used || account->waiting) {
            account->used = false;
            continue;
        }
        a->whole = false;
        a->cache_bytes -= account_bytes(account);
        uint8_t *far = account->key_size > ACCOUNT_KEY_NEAR ? account->key.far : NULL;
        slab_drop(&a->cache, account);
        free(far);
    }
}

int64_t accounts_balance(struct accounts *a, struct bytes key)
{
    require(a != NULL);
    require(key.size > 0);
    const struct ledger_account *held = account_held(a, key);
    if (held != NULL) {
        return held->balance;
    }
    if (a->whole && a->below == NULL) {
        return 0; /* it does not exist, and would only take the room of those that do */
    }
    if (a->cache_bytes < a->cache_max + ACCOUNTS_BLOCK_BYTES_MAX) {
        return account_fetch(a, key)->balance;
    }
    struct account_family *family; /* a block may look at more accounts than it can keep */
    uint64_t since = 0;
    return state_of(a, key, &family, &since).balance;
}

/* An account has one contract and one unit for ever, so what it belongs to is found once. */
static void family_take(struct accounts *a, struct ledger_account *account, const char *unit)
{
    if (account->family == NULL) {
        account->family = accounts_family(a, account_key(account), bytes_text(unit));
    }
    require(strcmp(account->family->group->unit, unit) == 0);
}

static void move(struct accounts *a, struct ledger_account *account, int64_t quanta)
{
    if (a->undo_on) {
        if (a->undo_count == a->undo_capacity) {
            a->undo_capacity = a->undo_capacity * 2 + 64;
            a->undo = mem_resize(a->undo, a->undo_capacity, sizeof(*a->undo));
        }
        a->undo[a->undo_count++] = (struct accounts_undo){account, account->balance};
    }
    bool overflow = __builtin_add_overflow(account->balance, quanta, &account->balance);
    require(!overflow);
    if (!account->dirty) {
        list_add(&a->dirty, account);
        account->dirty = true;
    }
}

void accounts_move(struct accounts *a, const struct rules_posting *posting)
{
    require(a != NULL);
    require(posting->quanta > 0);
    struct ledger_account *debit = accounts_of(a, posting->debit);
    struct ledger_account *credit = accounts_of(a, posting->credit);
    family_take(a, debit, posting->unit);
    family_take(a, credit, posting->unit);
    require(debit->family->group == credit->family->group);
    move(a, debit, -posting->quanta);
    move(a, credit, posting->quanta);
}

void accounts_mark(struct accounts *a)
{
    require(a != NULL);
    require(!a->undo_on);
    a->undo_on = true;
    a->undo_count = 0;
}

void accounts_rollback(struct accounts *a)
{
    require(a != NULL);
    require(a->undo_on);
    for (size_t i = a->undo_count; i > 0; i--) {
        a->undo[i - 1].account->balance = a->undo[i - 1].balance;
    }
    a->undo_on = false;
    a->undo_count = 0;
}

/* ---- recording ---- */

void accounts_wait(struct accounts *a, struct ledger_account *account, uint64_t since)
{
    *(a->oldest == NULL ? &a->oldest : &a->newest->later) = account;
    a->newest = account;
    account->later = NULL;
    account->since = since;
    account->waiting = true;
    a->waiting_bytes += ACCOUNT_WAITING_BYTES + account->key_size;
}

/* Before the first posting of a block and of a record. */
static void touch(struct accounts *a, struct ledger_account *account)
{
    if (account->before == NULL) {
        struct account_state *before = arena_new(&a->before, 1, sizeof(*before));
        *before = account->posted;
        account->before = before;
        if (!account->waiting && !account_is_new(account)) { /* a new one is written at once */
            accounts_wait(a, account, a->postings);
        }
    }
    if (!account->touched) {
        account->touched = true;
        list_add(&a->touched, account);
    }
}

/* Adds a side of the posting to its account. */
static void post_side(struct accounts *a, struct posting *p, struct ledger_account *account,
                      bool credited)
{
    struct posting_side *own = credited ? &p->credit : &p->debit;
    struct account_state *state = &account->posted;
    int64_t quanta = credited ? p->quanta : -p->quanta;
    touch(a, account);
    bool overflow = __builtin_add_overflow(state->balance, quanta, &state->balance);
    require(!overflow);
    const struct account_posting link = {
        .position = p->position,
        .ordinal = p->ordinal,
        .quanta = quanta,
        .balance = state->balance,
        .counter = credited ? p->debit.account : p->credit.account,
    };
    posting_link(state, own);
    account_chain_add(&state->head, &link);
    memcpy(own->chain, state->head.chain, sizeof own->chain);
    posting_note(state, a->postings * 2 + (credited ? 1 : 0));
    own->balance = state->balance;
}

/* Adds the posting to its accounts, whose balances and chains after it are set in its sides. */
static void post(struct accounts *a, struct posting *p, struct account_state ret_before[2])
{
    struct ledger_account *debit = accounts_of(a, p->debit.account);
    struct ledger_account *credit = accounts_of(a, p->credit.account);
    ret_before[0] = debit->posted;
    post_side(a, p, debit, false);
    ret_before[1] = credit->posted;
    post_side(a, p, credit, true);
}

static int by_key(const void *left, const void *right)
{
    const struct ledger_account *const *l = left;
    const struct ledger_account *const *r = right;
    return bytes_compare(account_key(*l), account_key(*r));
}

static void sort(struct account_list *list)
{
    if (list->count > 1) {
        qsort(list->items, list->count, sizeof(*list->items), by_key);
    }
}

static void leaf_of(const struct ledger_account *account, const uint8_t *seal,
                    struct merkle_hash *ret)
{
    uint8_t salt[32];
    if (seal != NULL) {
        account_salt(seal, account_key(account), salt);
    }
    account_leaf(account_key(account), &account->posted.head, seal == NULL ? NULL : salt, ret);
}

static void touched_root(struct accounts *a, const uint8_t *seal, uint8_t ret_root[32])
{
    memset(ret_root, 0, 32);
    buf_clear(&a->leaves);
    if (a->touched.count == 0) {
        return;
    }
    sort(&a->touched);
    const size_t count = a->touched.count;
    struct merkle_hash *leaves = arena_new(&a->hashes, count, sizeof(*leaves));
    for (size_t i = 0; i < count; i++) {
        struct ledger_account *account = a->touched.items[i];
        account->touched = false;
        leaf_of(account, seal, &leaves[i]);
    }
    buf_put(&a->leaves, leaves, count * sizeof(*leaves));
    merkle_fold(leaves, count);
    memcpy(ret_root, leaves[0].bytes, 32);
    arena_reset(&a->hashes);
}

void accounts_record(struct accounts *a, const struct posting_source *place,
                     const struct rules_out *out, struct kv_batch *batch, uint8_t ret_root[32])
{
    require(a != NULL);
    require(!a->undo_on);
    a->touched.count = 0;
    for (size_t i = 0; i < out->posting_count; i++) {
        const struct rules_posting *from = &out->postings[i];
        struct posting p = {
            .position = place->position,
            .time_ns = place->time_ns,
            .ordinal = (uint32_t)i,
            .quanta = from->quanta,
            .clause = from->clause,
            .debit.account = from->debit,
            .credit.account = from->credit,
        };
        struct account_state before[2];
        post(a, &p, before);
        if (kv_layout(a->kv) < KV_LAYOUT_FOLDED) {
            posting_put(batch, a->kv, a->postings, &p, &a->value);
        } else if (posting_run_add(&a->run, a->postings, &p, before)) {
            posting_run_put(&a->run, batch, a->kv);
        }
        a->postings++;
    }
    touched_root(a, place->seal, ret_root);
}

/* ---- the end of a block ---- */

/* Adds what the block has changed to the sums, which must leave each at zero. */
static void add_to_sums(struct accounts *a)
{
    for (size_t i = 0; i < a->dirty.count; i++) {
        const struct ledger_account *account = a->dirty.items[i];
        require(account->balance == account->posted.balance);
        if (account->before != NULL) { /* else only a rolled back evaluation moved it */
            account->family->group->sum += (wide_sum)account->balance - account->before->balance;
        }
    }
    for (size_t i = 0; i < a->dirty.count; i++) {
        require(a->dirty.items[i]->family->group->sum == 0);
    }
}

/* Whether the oldest account that waits is so many postings behind, or more. */
static bool is_behind(const struct accounts *a, uint64_t postings)
{
    return a->oldest != NULL && a->postings - a->oldest->since >= postings;
}

static struct ledger_account *take_oldest(struct accounts *a)
{
    struct ledger_account *account = a->oldest;
    a->oldest = account->later;
    account->waiting = false;
    a->waiting_bytes -= ACCOUNT_WAITING_BYTES + account->key_size;
    return account;
}

/* Those that the block brought, and from the front those whose time has come. With the first of
 * them go those whose time comes soon: the more there are at once, the less lies between them in
 * the database (2 % of a transfer). */
static void take_due(struct accounts *a, struct account_list *ret)
{
    for (size_t i = 0; i < a->dirty.count; i++) {
        struct ledger_account *account = a->dirty.items[i];
        if (account->before != NULL && account_is_new(account)) {
            list_add(ret, account);
        }
    }
    uint64_t least = is_behind(a, a->lag) ? a->lag - a->lag / ACCOUNTS_LAG_SHARE : a->lag;
    while (is_behind(a, least) || a->waiting_bytes > a->waiting_max) {
        list_add(ret, take_oldest(a));
    }
}

static void account_put(struct accounts *a, const struct ledger_account *account,
                        struct kv_batch *batch)
{
    account_value_put(account, a->postings, &a->value);
    kv_batch_put(batch, a->kv, FAMILY_ACCOUNTS, account_key(account), buf_bytes(&a->value));
}

void accounts_write(struct accounts *a, struct kv_batch *batch)
{
    require(a != NULL);
    require(!a->undo_on);
    struct account_list *due = &a->touched;
    add_to_sums(a);
    posting_run_put(&a->run, batch, a->kv);
    due->count = 0;
    take_due(a, due);
    sort(due); /* neighbours cost the database a third of what scattered keys do */
    for (size_t i = 0; i < due->count; i++) {
        account_put(a, due->items[i], batch);
    }
}

bool accounts_flush(struct accounts *a, uint64_t posting, size_t limit, struct kv_batch *batch)
{
    for (size_t count = 0; a->oldest != NULL && a->oldest->since < posting; count++) {
        if (count == limit) {
            return false;
        }
        account_put(a, take_oldest(a), batch);
    }
    a->written_below = posting;
    return true;
}

void accounts_delete(struct accounts *a, struct bytes key, struct kv_batch *batch)
{
    struct ledger_account *account = accounts_of(a, key);
    if (account->before != NULL) {
        return;
    }
    require(!account->deleted && !account->waiting && account->balance == 0 &&
            account->posted.head.count > 0);
    account->posted = (struct account_state){.head = account->posted.head}; /* as if read again */
    account->deleted = true;
    account->family->accounts--;
    kv_batch_delete(batch, a->kv, FAMILY_ACCOUNTS, key);
}

void accounts_settle(struct accounts *a)
{
    require(a != NULL);
    for (size_t i = 0; i < a->dirty.count; i++) {
        struct ledger_account *account = a->dirty.items[i];
        const struct account_state *before = account->before;
        if (before != NULL) {
            account->family->accounts += account_is_new(account) ? 1 : 0;
            account_family_change(account->family, before->balance, account->balance);
            account->deleted = false;
        }
        account->dirty = false;
        account->before = NULL;
    }
    a->dirty.count = 0;
    arena_reset(&a->before);
    accounts_shed(a);
}
