/* What a node that was away for long believes of the node table: never one institution alone. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "server/frames.h"
#include "server/members/tables.h"

static const uint8_t KEYS[NODES_MAX + 1][32] = {{0}, {1}, {2}, {3}, {4}, {5}, {6}, {7}, {8}};
static const uint8_t LEDGER[32] = {7, 7, 7};

static struct ledger_node row(uint64_t id, enum ledger_wish wish)
{
    return (struct ledger_node){
        .id = id,
        .institution = bytes_text("ville"),
        .name = bytes_text("n"),
        .peer_address = bytes_text("127.0.0.1:1"),
        .client_address = bytes_text("127.0.0.1:2"),
        .transport_key = bytes_of(KEYS[id], 32),
        .head_key = bytes_of(KEYS[id], 32),
        .wish = wish,
    };
}

/* A table of nodes 1 to 3 and those from 4 to `last`. */
static struct bootstrap table(uint64_t last)
{
    struct bootstrap b = {.height = 9};
    for (uint64_t id = 1; id <= last; id++) {
        b.nodes[b.count++] = row(id, LEDGER_WISH_VOTER);
    }
    return b;
}

static bool believes(const struct table_voice voices[], size_t count, uint32_t institutions,
                     uint64_t id)
{
    const struct ledger_node *rows[NODES_MAX];
    size_t found = tables_believed(voices, count, institutions, rows);
    uint32_t times = 0;
    for (size_t i = 0; i < found; i++) {
        times += rows[i]->id == id;
    }
    assert_true(times <= 1);
    return times == 1;
}

static void a_majority_of_institutions_is_believed(void **state)
{
    (void)state;
    const struct bootstrap now = table(5);
    const struct bootstrap before = table(4);
    const struct table_voice voices[] = {{0, &now}, {1, &now}, {2, &before}};
    assert_true(believes(voices, 3, 3, 5));
    assert_true(believes(voices, 2, 3, 5));
    assert_false(believes(voices, 1, 3, 5));
    assert_false(believes(voices, 3, 5, 5)); /* two of five */
    assert_true(believes(voices, 3, 5, 4));
    assert_false(believes(voices, 3, 3, 6));
    assert_false(believes(voices, 0, 3, 1));
}

static void half_is_no_majority(void **state)
{
    (void)state;
    const struct bootstrap now = table(5);
    const struct table_voice voices[] = {{0, &now}, {1, &now}, {3, &now}};
    assert_false(believes(voices, 2, 4, 5));
    assert_true(believes(voices, 3, 4, 5));
}

static void an_institution_speaks_once(void **state)
{
    (void)state;
    const struct bootstrap now = table(5);
    const struct table_voice voices[] = {{1, &now}, {1, &now}, {1, &now}, {1, &now}};
    assert_false(believes(voices, 4, 3, 5));
}

/* Everything but the wish has to be told alike: a key above all. */
static void rows_that_differ_do_not_add_up(void **state)
{
    (void)state;
    struct bootstrap one = table(5);
    struct bootstrap other = table(5);
    const struct table_voice voices[] = {{0, &one}, {1, &other}};
    other.nodes[4].wish = LEDGER_WISH_REMOVED;
    assert_true(believes(voices, 2, 3, 5));
    struct bytes *const parts[] = {
        &other.nodes[4].institution,   &other.nodes[4].name,
        &other.nodes[4].peer_address,  &other.nodes[4].client_address,
        &other.nodes[4].transport_key, &other.nodes[4].transport_key_next,
        &other.nodes[4].head_key,      &other.nodes[4].head_key_next,
    };
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        struct bytes right = *parts[i];
        *parts[i] = bytes_text("another");
        assert_false(believes(voices, 2, 3, 5));
        assert_true(believes(voices, 2, 3, 4));
        *parts[i] = right;
    }
}

static void what_is_told_can_be_read(void **state)
{
    (void)state;
    struct bootstrap b = table(3);
    struct bootstrap got;
    struct buf frame;
    struct bytes text;
    struct errtext why;
    struct arena a;
    arena_init(&a, BOOTSTRAP_BYTES_MAX);
    b.nodes[1].wish = LEDGER_WISH_REMOVED;
    b.nodes[2].wish = LEDGER_WISH_STANDBY;
    b.nodes[2].transport_key_next = bytes_of(KEYS[8], 32);
    buf_init(&frame, 1 + BOOTSTRAP_BYTES_MAX);
    buf_put_u8(&frame, TABLE_FRAME_VERSION);
    bootstrap_encode(LEDGER, 12345, b.nodes, b.count, &frame);
    assert_true(frame_table_read(buf_bytes(&frame), &text));
    assert_false(failed(bootstrap_decode(text, &a, &got, &why)));
    assert_int_equal(got.height, 12345);
    assert_memory_equal(got.ledger_id, LEDGER, 32);
    assert_int_equal(got.count, 3);
    assert_int_equal(got.nodes[1].wish, LEDGER_WISH_REMOVED);
    const struct table_voice voices[] = {{0, &b}, {1, &got}};
    assert_true(believes(voices, 2, 2, 3));
    frame.data[0] = TABLE_FRAME_VERSION + 1;
    assert_false(frame_table_read(buf_bytes(&frame), &text));
    assert_false(frame_table_read(bytes_of(frame.data, 1), &text));
    buf_done(&frame);
    arena_done(&a);
}

/* A full table of the longest rows is not cut off. */
static void the_largest_table_fits(void **state)
{
    (void)state;
    static char name[64], address[ADDRESS_BYTES_MAX + 1];
    static uint8_t key[SPKI_BYTES_MAX];
    struct ledger_node rows[NODES_MAX];
    struct buf text;
    memset(name, 'a', sizeof name - 1);
    memset(address, '1', sizeof address - 1);
    for (size_t i = 0; i < NODES_MAX; i++) {
        rows[i] = row(1, LEDGER_WISH_STANDBY);
        rows[i].id = UINT64_MAX / 2 + i;
        rows[i].institution = rows[i].name = bytes_text(name);
        rows[i].peer_address = rows[i].client_address = bytes_text(address);
        rows[i].transport_key = rows[i].transport_key_next = bytes_of(key, sizeof key);
        rows[i].head_key_next = rows[i].head_key;
    }
    buf_init(&text, BOOTSTRAP_BYTES_MAX);
    bootstrap_encode(LEDGER, UINT64_MAX / 2, rows, NODES_MAX, &text);
    assert_false(text.overflow);
    buf_done(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_majority_of_institutions_is_believed),
        cmocka_unit_test(half_is_no_majority),
        cmocka_unit_test(an_institution_speaks_once),
        cmocka_unit_test(rows_that_differ_do_not_add_up),
        cmocka_unit_test(what_is_told_can_be_read),
        cmocka_unit_test(the_largest_table_fits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
