/* Folded postings: the same entries as a store of the first layout has, in far less room; and no
 * bytes, whatever they are, lead a reader astray. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/limits.h"
#include "base/mem.h"
#include "ledger/ledger.h"
#include "ledger/tables/accounts.h"
#include "ledger/tables/families.h"
#include "storage/dir.h"
#include "storage/kv_pack.h"

enum { PLAIN, FOLDED, BOTH };
enum { ACCOUNTS_MAX = 3000, KEY_MAX = 400, A_RECORD_MAX = 200 };

static const uint64_t SEED[2] = {1, 2};
static struct errtext why;

/* Two stores that get the same postings. */
struct twins {
    struct {
        char dir[64];
        struct kv *kv;
        struct kv_batch *batch;
        struct accounts accounts;
    } of[BOTH];
    uint8_t keys[ACCOUNTS_MAX][KEY_MAX];
    uint64_t random, position, time_ns;
};

static uint64_t draw(struct twins *t, uint64_t below)
{
    t->random = t->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (t->random >> 16) % below;
}

/* Some keys are longer than one octet can say. */
static struct bytes key_of(struct twins *t, uint64_t account)
{
    const int width = account % 97 == 96 ? 300 : 1;
    const int size = snprintf((char *)t->keys[account], KEY_MAX, "solar.town%corigin%cm%0*u", 0, 0,
                              width, (unsigned)account);
    return bytes_of(t->keys[account], (size_t)size);
}

static void record(struct twins *t, struct rules_posting *postings, size_t count)
{
    const struct rules_out out = {
        .end = RULES_ACCEPTED, .postings = postings, .posting_count = count};
    const struct posting_source place = {t->position++, t->time_ns};
    uint8_t root[32];
    for (size_t n = 0; n < BOTH; n++) {
        for (size_t i = 0; i < count; i++) {
            accounts_move(&t->of[n].accounts, &postings[i]);
        }
        accounts_record(&t->of[n].accounts, &place, &out, t->of[n].batch, root);
    }
}

static void close_block(struct twins *t)
{
    for (size_t n = 0; n < BOTH; n++) {
        accounts_write(&t->of[n].accounts, t->of[n].batch);
        assert_false(failed(kv_commit(t->of[n].kv, t->of[n].batch, false, &why)));
        accounts_settle(&t->of[n].accounts);
        kv_batch_clear(t->of[n].batch);
    }
    t->time_ns += 1 + draw(t, UINT64_C(1) << 40);
}

/* Up to so many postings among so many accounts, which may pay themselves. */
static void random_record(struct twins *t, uint64_t most, uint64_t accounts)
{
    static const char *const CLAUSES[] = {"4", "4", "4", "7.1", ""};
    struct rules_posting postings[A_RECORD_MAX];
    const size_t count = draw(t, most + 1);
    for (size_t i = 0; i < count; i++) {
        postings[i] = (struct rules_posting){.unit = "Wh"};
        postings[i].debit = key_of(t, draw(t, accounts));
        postings[i].credit = key_of(t, draw(t, accounts));
        postings[i].quanta = 1 + (int64_t)draw(t, UINT64_C(2) << draw(t, 44));
        postings[i].clause = bytes_text(CLAUSES[draw(t, 5)]);
    }
    record(t, postings, count);
}

static void same_in_order(const struct twins *t, bool reverse)
{
    const struct kv_range all = {.family = FAMILY_POSTINGS, .reverse = reverse};
    struct kv_iter *it[BOTH] = {kv_iter_open(t->of[PLAIN].kv, &all),
                                kv_iter_open(t->of[FOLDED].kv, &all)};
    struct bytes key[BOTH];
    struct bytes value[BOTH];
    uint64_t count = 0;
    for (; kv_iter_next(it[PLAIN], &key[PLAIN], &value[PLAIN]); count++) {
        assert_true(kv_iter_next(it[FOLDED], &key[FOLDED], &value[FOLDED]));
        assert_true(bytes_equal(key[PLAIN], key[FOLDED]));
        assert_true(bytes_equal(value[PLAIN], value[FOLDED]));
    }
    assert_false(kv_iter_next(it[FOLDED], &key[FOLDED], &value[FOLDED]));
    assert_int_equal(count, t->of[PLAIN].accounts.postings);
    assert_false(failed(kv_iter_close(it[PLAIN], &why)));
    assert_false(failed(kv_iter_close(it[FOLDED], &why)));
}

static void same_here_and_there(struct twins *t)
{
    struct buf value[BOTH];
    uint8_t key[KV_PACK_KEY_SIZE];
    buf_init(&value[PLAIN], ROW_BYTES_MAX);
    buf_init(&value[FOLDED], ROW_BYTES_MAX);
    for (int i = 0; i < 300; i++) {
        pack_key_put(draw(t, t->of[PLAIN].accounts.postings), key);
        for (size_t n = 0; n < BOTH; n++) {
            assert_false(failed(
                kv_get(t->of[n].kv, FAMILY_POSTINGS, bytes_of(key, sizeof key), &value[n], &why)));
        }
        assert_true(bytes_equal(buf_bytes(&value[PLAIN]), buf_bytes(&value[FOLDED])));
    }
    buf_done(&value[PLAIN]);
    buf_done(&value[FOLDED]);
}

/* Each finds its accounts again in what it has stored. */
static void start_again(struct twins *t)
{
    for (size_t n = 0; n < BOTH; n++) {
        accounts_done(&t->of[n].accounts);
        accounts_init(&t->of[n].accounts, t->of[n].kv, 1 << 20, SEED);
        assert_false(failed(accounts_load(&t->of[n].accounts, &why)));
    }
}

static void any_postings_read_as_in_the_first_layout(void **state)
{
    static const uint64_t ACCOUNTS[] = {1, 2, 30, ACCOUNTS_MAX};
    static const uint64_t MOST[] = {1, 3, A_RECORD_MAX};
    struct twins *t = *state;
    for (size_t block = 0; block < 120; block++) {
        for (uint64_t left = draw(t, 30); left > 0; left--) {
            random_record(t, MOST[block % 3], ACCOUNTS[block % 4]);
        }
        close_block(t);
        if (block % 50 == 49) {
            start_again(t);
        }
    }
    assert_true(t->of[FOLDED].accounts.postings > 50000);
    same_in_order(t, false);
    same_in_order(t, true);
    same_here_and_there(t);
}

static uint64_t disk_bytes(struct kv *kv)
{
    struct kv_stats stats;
    assert_false(failed(kv_flush(kv, &why)));
    kv_stats(kv, &stats);
    return stats.disk_bytes;
}

/* Six producers give to 28 members, a day a block. The issuance account reaches each level of
 * links. */
static void a_certificate_takes_few_octets(void **state)
{
    enum { MEMBERS = 28, EACH = 6 * MEMBERS, A_DAY = 64, DAYS = 8 };
    struct twins *t = *state;
    struct rules_posting postings[EACH];
    for (size_t slot = 0; slot < DAYS * A_DAY; slot++) {
        for (size_t i = 0; i < EACH; i++) {
            postings[i] = (struct rules_posting){.unit = "Wh", .clause = bytes_text("4")};
            postings[i].debit = bytes_of("solar.town\1origin", 18);
            postings[i].credit = key_of(t, i % MEMBERS);
            postings[i].quanta = 1 + (int64_t)draw(t, 10000);
        }
        record(t, postings, EACH);
        if (slot % A_DAY == A_DAY - 1) {
            close_block(t);
        }
    }
    same_in_order(t, false);
    same_here_and_there(t);
    assert_in_range(disk_bytes(t->of[PLAIN].kv) / (DAYS * A_DAY * EACH), 64, 200);
    assert_in_range(disk_bytes(t->of[FOLDED].kv) / (DAYS * A_DAY * EACH), 1, 5);
}

/* ---- the octets ---- */

#define CHAIN_A "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
#define CHAIN_B "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"

/* Postings 10 and 11, of record 7 at time 300 by clause 4: "a" pays 5 to "b", and gets 2 back. "a"
 * had 9 from its only posting, at place 3; "b" is new. */
static const char RUN[] = "\x07\xac\x02\x00\x02"
                          "4\x00\x01"
                          "a\x00\x01"
                          "b"
                          "\x00\x00\x01\x00\x01\x03"
                          "\x05\x01\x12\x11" CHAIN_A "\x00\x00" CHAIN_B "\x02"
                          "\x00\x00\x00\x12";

static void the_format_stays(void **state)
{
    struct posting p;
    struct account_head head = {.count = 2};
    const struct account_posting back = {7, 1, 2, 6, bytes_text("b")};
    void *opened = POSTINGS_FOLDING.open(&(struct kv_folded){10, 2, bytes_of(RUN, sizeof RUN - 1)});
    assert_non_null(opened);
    assert_false(failed(posting_decode(POSTINGS_FOLDING.value(opened, 1), &p)));
    assert_true(p.position == 7 && p.time_ns == 300 && p.ordinal == 1 && p.quanta == 2);
    assert_true(bytes_equal(p.clause, bytes_text("4")));
    assert_true(bytes_equal(p.debit.account, bytes_text("b")));
    assert_true(p.debit.balance == 3 && p.debit.link_count == 1 && p.debit.links[0] == 21);
    assert_true(p.credit.balance == 6 && p.credit.link_count == 1 && p.credit.links[0] == 20);
    memcpy(head.chain, CHAIN_A, sizeof head.chain);
    account_chain_add(&head, &back);
    assert_memory_equal(p.credit.chain, head.chain, 32);
    assert_false(failed(posting_decode(POSTINGS_FOLDING.value(opened, 0), &p)));
    assert_true(p.debit.balance == 4 && p.debit.links[0] == 3 && p.credit.link_count == 0);
    assert_memory_equal(p.credit.chain, CHAIN_B, 32);
    POSTINGS_FOLDING.close(opened);
}

/* On the heap, where a sanitizer sees what is read beyond the end. */
static bool opens(uint32_t count, const void *data, size_t size)
{
    void *copy = mem_copy(data, size);
    void *opened = POSTINGS_FOLDING.open(&(struct kv_folded){10, count, bytes_of(copy, size)});
    const bool sound = opened != NULL;
    for (uint32_t i = count; sound && i > 0; i--) {
        assert_true(POSTINGS_FOLDING.value(opened, i - 1).size > 100);
    }
    if (sound) {
        POSTINGS_FOLDING.close(opened);
    }
    free(copy);
    return sound;
}

/* What opens with other figures is the state digest's to judge. */
static void malformed_runs_are_refused(void **state)
{
    enum { SIZE = sizeof RUN - 1, SECOND_DEBIT = 16, SECOND_CREDIT = 17, QUANTA = 18 };
    uint8_t run[SIZE];
    assert_true(opens(2, RUN, SIZE));
    assert_false(opens(1, RUN, SIZE));
    assert_false(opens(KV_FOLDED_VALUES, RUN, SIZE));
    for (size_t size = 0; size < SIZE; size++) {
        assert_false(opens(2, RUN, size));
    }
    for (size_t at = 0; at < SIZE; at++) {
        for (unsigned octet = 0; octet < 256; octet++) {
            memcpy(run, RUN, SIZE);
            run[at] = (uint8_t)octet;
            const bool before_the_run = at == SECOND_DEBIT && octet > 2;
            const bool not_the_newest = at == SECOND_CREDIT && octet == 2;
            const bool nothing = at == QUANTA && octet == 0;
            assert_false(opens(2, run, SIZE) && (before_the_run || not_the_newest || nothing));
        }
    }
}

static int up(void **state)
{
    struct twins *t = mem_new(1, sizeof(*t));
    for (size_t n = 0; n < BOTH; n++) {
        struct kv_options o = {.layout = n == PLAIN ? KV_LAYOUT_FIRST : KV_LAYOUT_FOLDED};
        ledger_kv_families(&o);
        snprintf(t->of[n].dir, sizeof t->of[n].dir, "/tmp/concordat-fold-XXXXXX");
        assert_non_null(mkdtemp(t->of[n].dir));
        assert_false(failed(kv_open(t->of[n].dir, &o, &t->of[n].kv, &why)));
        t->of[n].batch = kv_batch_new();
        accounts_init(&t->of[n].accounts, t->of[n].kv, 1 << 20, SEED);
    }
    *state = t;
    return 0;
}

static int down(void **state)
{
    struct twins *t = *state;
    for (size_t n = 0; n < BOTH; n++) {
        accounts_done(&t->of[n].accounts);
        kv_batch_free(t->of[n].batch);
        kv_close(t->of[n].kv);
        assert_false(failed(dir_remove(t->of[n].dir, &why)));
    }
    free(t);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(any_postings_read_as_in_the_first_layout, up, down),
        cmocka_unit_test_setup_teardown(a_certificate_takes_few_octets, up, down),
        cmocka_unit_test(the_format_stays),
        cmocka_unit_test(malformed_runs_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
