/* Nodes that stop, forget accounts or take evaluations back write the same bytes as one that never
 * does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/mem.h"
#include "ledger/state/stored.h"
#include "ledger/tables/accounts.h"
#include "tests/unit/ledger/world.h"

enum { KEYS = 60, KEY_MAX = 200, NODES = 4, BLOCKS = 400, POSTINGS_MAX = 4, ALL = 1 << 20 };

static const uint64_t SEED[2] = {1, 2};

struct one {
    struct world world;
    struct kv_batch *batch;
    struct accounts accounts;
};

struct all {
    struct one nodes[NODES]; /* the first has all in memory and never stops */
    uint8_t room[KEYS][KEY_MAX];
    struct bytes keys[KEYS];
    uint64_t random, position, lag;
    size_t waiting_max;
    size_t waited; /* accounts, at the ends of blocks */
};

static uint32_t draw(struct all *all, uint32_t below)
{
    all->random = all->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(all->random >> 33) % below;
}

/* Two families of one measure, one issuance account, keys of all lengths. */
static void make_keys(struct all *all)
{
    for (int i = 0; i < KEYS; i++) {
        char *at = (char *)all->room[i];
        int size =
            snprintf(at, KEY_MAX, "t%c%s%c%d", i == 7 ? 1 : 0, i % 3 == 0 ? "tax" : "purse", 0, i);
        size_t more = (size_t)(i % 5) * 40;
        memset(at + size, 'x', more);
        all->keys[i] = bytes_of(at, (size_t)size + more);
    }
}

static void start(struct all *all, struct one *node, size_t cache_max)
{
    struct errtext why;
    accounts_init(&node->accounts, node->world.kv, cache_max, SEED);
    node->accounts.lag = all->lag;
    node->accounts.waiting_max = all->waiting_max;
    assert_false(failed(accounts_load(&node->accounts, &why)));
}

static struct rules_posting posting(struct all *all, uint32_t among)
{
    return (struct rules_posting){.debit = all->keys[draw(all, among)],
                                  .credit = all->keys[draw(all, among)],
                                  .quanta = 1 + draw(all, 50),
                                  .unit = "EUR",
                                  .clause = bytes_text("4")};
}

/* One record on every node, perhaps after an evaluation that is taken back. */
static void record(struct all *all, uint32_t known)
{
    struct rules_posting postings[POSTINGS_MAX];
    struct rules_out out = {.end = RULES_ACCEPTED, .postings = postings};
    struct rules_posting gone = posting(all, KEYS);
    bool tried = draw(all, 2) == 0;
    uint32_t among = draw(all, 3) == 0 ? known : 1 + known / 8;
    out.posting_count = draw(all, POSTINGS_MAX + 1);
    for (size_t i = 0; i < out.posting_count; i++) {
        postings[i] = posting(all, among);
    }
    for (int n = 0; n < NODES; n++) {
        struct accounts *a = &all->nodes[n].accounts;
        struct posting_source place = {all->position, all->position * 10};
        uint8_t root[32];
        if (tried) {
            accounts_mark(a);
            accounts_move(a, &gone);
            accounts_rollback(a);
        }
        if (n > 0) {
            (void)accounts_balance(a, all->keys[(all->position * 7 + (uint64_t)n) % KEYS]);
        }
        for (size_t i = 0; i < out.posting_count; i++) {
            accounts_move(a, &postings[i]);
        }
        accounts_record(a, &place, &out, all->nodes[n].batch, root);
    }
    all->position++;
}

static void close_block(struct all *all, uint32_t block)
{
    struct errtext why;
    for (uint32_t n = 0; n < NODES; n++) {
        struct one *node = &all->nodes[n];
        accounts_write(&node->accounts, node->batch);
        assert_false(failed(kv_commit(node->world.kv, node->batch, false, &why)));
        kv_batch_clear(node->batch);
        accounts_settle(&node->accounts);
        if (n > 1 && (n == 2 ? block % 3 == 0 : draw(all, 20) == 0)) {
            accounts_done(&node->accounts);
            start(all, node, draw(all, 2) == 0 ? 0 : draw(all, 12000));
        }
    }
}

static void compare(struct all *all, const struct one *first, const struct one *other)
{
    struct stored_difference difference;
    struct errtext why;
    size_t at = 0;
    struct bytes name;
    void *family;
    const struct ledger_account *x = first->accounts.oldest;
    const struct ledger_account *y = other->accounts.oldest;
    for (; x != NULL && y != NULL; x = x->later, y = y->later) {
        assert_true(bytes_equal(account_key(x), account_key(y)));
        assert_int_equal(x->since, y->since);
        assert_memory_equal(&x->posted.head, &y->posted.head, sizeof(x->posted.head));
        all->waited++;
    }
    assert_true(x == NULL && y == NULL);
    assert_false(failed(stored_compare(first->world.kv, other->world.kv, &difference, &why)));
    assert_false(difference.is);
    while (map_next(&first->accounts.families, &at, &name, &family)) {
        const struct account_family *one = family;
        const struct account_family *two = map_get(&other->accounts.families, name);
        assert_int_equal(one->accounts, two == NULL ? 0 : two->accounts);
        assert_true(two == NULL || (one->debits == two->debits && one->credits == two->credits));
    }
}

static void all_write_the_same(uint64_t lag, size_t waiting_max)
{
    struct all *all = mem_new(1, sizeof(*all));
    all->random = 11;
    all->lag = lag;
    all->waiting_max = waiting_max;
    make_keys(all);
    for (int n = 0; n < NODES; n++) {
        world_open(&all->nodes[n].world, NULL, 0);
        all->nodes[n].batch = kv_batch_new();
        start(all, &all->nodes[n], n == 0 ? ALL : 0);
    }
    for (uint32_t block = 0; block < BLOCKS; block++) {
        uint32_t known = 2 + block / 5;
        for (uint32_t records = draw(all, 12); records > 0; records--) {
            record(all, known < KEYS ? known : KEYS);
        }
        close_block(all, block);
        for (int n = 1; n < NODES; n++) {
            compare(all, &all->nodes[0], &all->nodes[n]);
        }
    }
    assert_true(lag == 1 || all->waited > BLOCKS);
    for (int n = 0; n < NODES; n++) {
        accounts_done(&all->nodes[n].accounts);
        kv_batch_free(all->nodes[n].batch);
        world_close(&all->nodes[n].world);
    }
    free(all);
}

static void written_with_every_block(void **state)
{
    all_write_the_same(1, ALL);
}

static void written_soon(void **state)
{
    all_write_the_same(40, ALL);
}

static void written_late(void **state)
{
    all_write_the_same(400, ALL);
}

static void written_when_too_many_wait(void **state)
{
    all_write_the_same(400, 6000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(written_with_every_block),
        cmocka_unit_test(written_soon),
        cmocka_unit_test(written_late),
        cmocka_unit_test(written_when_too_many_wait),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
