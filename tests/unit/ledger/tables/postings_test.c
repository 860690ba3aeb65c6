/* Postings are stored once and found from both sides: against a plain list, over many pages, with
 * the accounts forgotten and read again in between. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/limits.h"
#include "base/mem.h"
#include "ledger/tables/accounts.h"
#include "ledger/tables/families.h"
#include "storage/kv_pack.h"
#include "tests/unit/ledger/world.h"

enum { ACCOUNTS = 4, RECORDS = 240, POSTINGS_A_RECORD = 3, LIST_MAX = 8192, LAG = 40 };

static const uint64_t SEED[2] = {1, 2};

/* An account key is contract 00 family 00 components. */
static const struct bytes KEYS[ACCOUNTS] = {
    {(const uint8_t *)"t\0purse\0a", 9},
    {(const uint8_t *)"t\0purse\0aa", 10}, /* the one before is its prefix */
    {(const uint8_t *)"t\0purse\0b", 9},
    {(const uint8_t *)"t\001purse\0", 8},
};

struct seen {
    uint64_t position;
    uint32_t ordinal;
    int64_t quanta, balance;
    size_t counter;
};

struct book {
    struct kv *kv;
    struct kv_batch *batch;
    struct accounts accounts;
    struct seen list[ACCOUNTS][LIST_MAX];
    size_t counts[ACCOUNTS];
    uint64_t random;
    size_t cache_max;
    size_t late; /* accounts that the database had not whole, at the ends of blocks */
};

static uint32_t draw(struct book *b, uint32_t below)
{
    b->random = b->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(b->random >> 33) % below;
}

static void note(struct book *b, size_t account, size_t counter, uint64_t position,
                 uint32_t ordinal, int64_t quanta)
{
    size_t n = b->counts[account]++;
    int64_t before = n == 0 ? 0 : b->list[account][n - 1].balance;
    assert_true(n < LIST_MAX);
    b->list[account][n] = (struct seen){position, ordinal, quanta, before + quanta, counter};
}

/* One record with one to three postings; an account may pay itself. */
static void record(struct book *b, uint64_t position)
{
    struct rules_posting postings[POSTINGS_A_RECORD];
    struct rules_out out = {.end = RULES_ACCEPTED, .postings = postings};
    out.posting_count = 1 + draw(b, POSTINGS_A_RECORD);
    for (uint32_t i = 0; i < out.posting_count; i++) {
        size_t debit = draw(b, ACCOUNTS);
        size_t credit = draw(b, ACCOUNTS);
        int64_t quanta = 1 + draw(b, 1000);
        postings[i] = (struct rules_posting){.debit = KEYS[debit],
                                             .credit = KEYS[credit],
                                             .quanta = quanta,
                                             .unit = "EUR",
                                             .clause = bytes_text("4")};
        accounts_move(&b->accounts, &postings[i]);
        note(b, debit, credit, position, i, -quanta);
        note(b, credit, debit, position, i, quanta);
    }
    uint8_t root[32];
    struct posting_source place = {position, position * 10};
    accounts_record(&b->accounts, &place, &out, b->batch, root);
}

static void close_block(struct book *b)
{
    struct errtext why;
    accounts_write(&b->accounts, b->batch);
    assert_false(failed(kv_commit(b->kv, b->batch, false, &why)));
    accounts_settle(&b->accounts);
    assert_true(b->accounts.cache_bytes <= b->accounts.cache_max + b->accounts.waiting_bytes);
    kv_batch_clear(b->batch);
}

static void start_again(struct book *b)
{
    struct errtext why;
    accounts_done(&b->accounts);
    accounts_init(&b->accounts, b->kv, b->cache_max, SEED);
    b->accounts.lag = LAG;
    assert_false(failed(accounts_load(&b->accounts, &why)));
}

/* The database has an account as it was at most LAG postings of the ledger ago. */
static void compare_stored(struct book *b, size_t account)
{
    struct errtext why;
    struct buf value;
    struct account_value v;
    const struct seen *list = b->list[account];
    buf_init(&value, ROW_BYTES_MAX);
    assert_false(failed(account_value_load(&b->accounts, KEYS[account], &value, &v, &why)));
    buf_done(&value);
    assert_true(v.state.head.count <= b->counts[account]);
    assert_int_equal(v.state.balance, list[v.state.head.count - 1].balance);
    assert_true(v.postings <= b->accounts.postings);
    if (v.state.head.count < b->counts[account]) {
        assert_true(b->accounts.postings - v.postings < 2 * LAG);
        b->late++;
    }
}

static void compare(struct book *b)
{
    struct errtext why;
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    for (size_t a = 0; a < ACCOUNTS; a++) {
        size_t count = b->counts[a];
        struct account_view view = {.kv = b->kv, .key = KEYS[a]};
        assert_false(failed(accounts_read(&b->accounts, KEYS[a], &view.state, &why)));
        assert_int_equal(view.state.head.count, count);
        if (count > 0) {
            compare_stored(b, a);
        }
        for (size_t n = 0; n < count; n++) {
            const struct seen *want = &b->list[a][n];
            struct posting_value v;
            uint64_t first = 0;
            assert_false(failed(posting_load(&view, n + 1, &value, &v, &why)));
            assert_int_equal(v.position, want->position);
            assert_int_equal(v.time_ns, want->position * 10);
            assert_int_equal(v.ordinal, want->ordinal);
            assert_int_equal(v.quanta, want->quanta);
            assert_int_equal(v.balance, want->balance);
            assert_true(bytes_equal(v.counter, KEYS[want->counter]));
            assert_true(bytes_equal(v.clause, bytes_text("4")));
            size_t naive = n;
            while (naive > 0 && b->list[a][naive - 1].position == want->position) {
                naive--;
            }
            assert_false(failed(posting_find(&view, count, want->position, &first, &why)));
            assert_int_equal(first, naive + 1);
            assert_false(failed(posting_find_time(&view, count, v.time_ns, &first, &why)));
            assert_int_equal(first, naive + 1);
        }
        struct posting_value none;
        assert_int_equal(posting_load(&view, count + 1, &value, &none, &why).code, ERR_CORRUPT);
    }
    buf_done(&value);
}

static void every_account_finds_its_postings(void **state)
{
    struct world *w = *state;
    struct book *b = mem_new(1, sizeof(*b));
    b->kv = w->kv;
    b->batch = kv_batch_new();
    b->random = 7;
    accounts_init(&b->accounts, b->kv, 0, SEED);
    b->accounts.lag = LAG;
    for (uint64_t position = 0; position < RECORDS; position++) {
        record(b, position);
        if (position % 7 == 6) {
            close_block(b);
            compare(b);
        }
        if (position % 21 == 20) {
            start_again(b);
            b->cache_max = (b->cache_max + 300) % 1200; /* none to all of the accounts are kept */
        }
    }
    assert_true(b->late > RECORDS / 7);
    accounts_done(&b->accounts);
    kv_batch_free(b->batch);
    free(b);
}

/* A place that leads to somebody else's posting is a damaged state, not an answer. */
static void a_foreign_posting_is_not_taken(void **state)
{
    struct world *w = *state;
    struct errtext why;
    struct buf value;
    struct posting_value v;
    struct kv_batch *batch = kv_batch_new();
    struct posting p = {.quanta = 1,
                        .clause = bytes_text("4"),
                        .debit.account = KEYS[0],
                        .credit.account = KEYS[2]};
    struct account_view view = {.kv = w->kv, .key = KEYS[0], .state.head.count = 1};
    buf_init(&value, ROW_BYTES_MAX);
    posting_put(batch, w->kv, 0, &p, &value);
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    assert_false(failed(posting_load(&view, 1, &value, &v, &why)));
    assert_int_equal(v.quanta, -1);
    view.state.places[0] = 1; /* the credited side */
    assert_int_equal(posting_load(&view, 1, &value, &v, &why).code, ERR_CORRUPT);
    view.state.places[0] = 0;
    view.state.head.count = 2; /* which would be linked to the first */
    assert_int_equal(posting_load(&view, 2, &value, &v, &why).code, ERR_CORRUPT);
    assert_string_equal(why.text, "posting 2 of an account does not decode");
    kv_batch_free(batch);
    buf_done(&value);
}

/* Every level of links is used, and each kind of search reads little. */
static void the_way_to_a_posting_is_short(void **state)
{
    enum { MANY = 70000, A_BLOCK = 1000, LOOKED_FOR = 150, A_PAGE = 100 };
    struct world *w = *state;
    struct errtext why;
    struct buf value;
    struct accounts a;
    struct kv_batch *batch = kv_batch_new();
    struct rules_posting posting = {
        .debit = KEYS[0], .credit = KEYS[2], .quanta = 1, .unit = "EUR", .clause = bytes_text("4")};
    const struct rules_out out = {.end = RULES_ACCEPTED, .postings = &posting, .posting_count = 1};
    buf_init(&value, ROW_BYTES_MAX);
    accounts_init(&a, w->kv, 1 << 20, SEED);
    for (uint64_t position = 0; position < MANY; position++) {
        uint8_t root[32];
        struct posting_source place = {position * 2, position};
        accounts_move(&a, &posting);
        accounts_record(&a, &place, &out, batch, root);
        if (position % A_BLOCK == A_BLOCK - 1) {
            accounts_write(&a, batch);
            assert_false(failed(kv_commit(w->kv, batch, false, &why)));
            kv_batch_clear(batch);
            accounts_settle(&a);
        }
    }
    for (uint64_t i = 0; i < LOOKED_FOR; i++) {
        struct posting_value v;
        struct account_view view = {.kv = w->kv, .key = KEYS[2]};
        uint64_t number = 1 + i * i * 7919 % (MANY - A_PAGE);
        uint64_t found = 0;
        assert_false(failed(accounts_read(&a, KEYS[2], &view.state, &why)));
        assert_false(failed(posting_find(&view, MANY, number * 2 - 2, &found, &why)));
        assert_int_equal(found, number);
        assert_true(view.path_at < 300); /* places that it has learnt of */
        memset(view.path, 0, sizeof(view.path));
        view.path_at = 0;
        assert_false(failed(posting_find_time(&view, MANY, number - 1, &found, &why)));
        assert_int_equal(found, number);
        assert_true(view.path_at < 300);
        memset(view.path, 0, sizeof(view.path));
        view.path_at = 0;
        for (uint64_t n = number; n < number + (i % 10 == 0 ? A_PAGE : 1); n++) {
            assert_false(failed(posting_load(&view, n, &value, &v, &why)));
            assert_int_equal(v.balance, n);
        }
        assert_true(view.path_at < 150 + (i % 10 == 0 ? 3 * A_PAGE : 0));
    }
    accounts_done(&a);
    kv_batch_free(batch);
    buf_done(&value);
}

/* An event that asks for very many balances leaves none of them behind. */
static void balances_that_are_read_are_not_all_kept(void **state)
{
    struct world *w = *state;
    struct accounts a;
    struct buf key;
    buf_init(&key, 8192);
    accounts_init(&a, w->kv, 0, SEED);
    for (uint32_t i = 0; i < 40000; i++) {
        buf_clear(&key);
        buf_put(&key, "c\0f\0", 4);
        buf_put_u32(&key, i);
        memset(buf_room(&key, 4096), 'x', 4096);
        buf_added(&key, 4096);
        assert_int_equal(accounts_balance(&a, buf_bytes(&key)), 0);
    }
    assert_true(a.cache_bytes < ACCOUNTS_BLOCK_BYTES_MAX + 10000);
    assert_true(a.cache.count < 10000);
    accounts_done(&a);
    buf_done(&key);
}

static int up(void **state)
{
    struct world *w = mem_new(1, sizeof(*w));
    world_open(w, NULL, 0);
    *state = w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    free(*state);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(every_account_finds_its_postings, up, down),
        cmocka_unit_test_setup_teardown(a_foreign_posting_is_not_taken, up, down),
        cmocka_unit_test_setup_teardown(the_way_to_a_posting_is_short, up, down),
        cmocka_unit_test_setup_teardown(balances_that_are_read_are_not_all_kept, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
