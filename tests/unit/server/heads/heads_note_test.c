/* Signed heads as notes: names, lines, and what is no head of this ledger. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "server/heads/heads_note.h"

#define ORIGIN bytes_text("concordat.example/heads")

static const uint8_t ID[32] = {1, 2, 3};

/* A ledger of level 1 that has some records. */
static struct heads_ledger of(struct bytes origin)
{
    return (struct heads_ledger){origin, ID, UINT64_MAX, 5000};
}

struct signer {
    struct sign_key *private;
    struct heads_key key;
};

static struct signer make_signer(uint64_t node, const char *institution)
{
    const uint8_t seed[SIGN_SEED_SIZE] = {(uint8_t)node};
    const struct heads_name name = {ORIGIN, bytes_text(institution), node};
    struct signer s = {.private = sign_key_from_seed(seed)};
    uint8_t public[SIGN_PUBLIC_SIZE];
    sign_key_public(s.private, public);
    assert_false(failed(heads_key_make(&name, public, &s.key, NULL)));
    return s;
}

/* The note of a head that these have signed. */
static void make_named(const struct heads_ledger *l, uint64_t size, const struct signer s[],
                       size_t count, struct buf *ret)
{
    struct heads_head head = {.size = size, .named = heads_named(l, size)};
    struct buf text, lines;
    memset(head.root.bytes, 0x5a, sizeof head.root.bytes);
    buf_init(&text, HEAD_NOTE_BYTES_MAX);
    buf_init(&lines, HEAD_NOTE_BYTES_MAX);
    buf_init(ret, 2 * HEAD_NOTE_BYTES_MAX);
    heads_text(l, &head, &text);
    for (size_t i = 0; i < count; i++) {
        heads_sign(&s[i].key, s[i].private, buf_bytes(&text), 1790000000 + i, &lines);
    }
    heads_note(l, &head, buf_bytes(&lines), ret);
    assert_false(ret->overflow);
    buf_done(&text);
    buf_done(&lines);
}

static void make_note(struct bytes origin, uint64_t size, const struct signer s[], size_t count,
                      struct buf *ret)
{
    const struct heads_ledger l = of(origin);
    make_named(&l, size, s, count, ret);
}

static enum note_verdict lines_of(struct bytes wire, const struct heads_key *key, struct buf *ret)
{
    struct heads_head head;
    struct note note;
    const struct heads_ledger l = of(ORIGIN);
    enum note_verdict verdict = NOTE_FORGED;
    if (heads_note_read(&l, wire, &note, &head)) {
        verdict = heads_lines_of(&note, key, ret);
    }
    return verdict;
}

static void test_names(void **state)
{
    struct signer s = make_signer(12, "ville");
    uint8_t public[SIGN_PUBLIC_SIZE] = {0};
    char longest[NOTE_NAME_BYTES_MAX + 2];
    struct errtext why;
    (void)state;
    assert_string_equal(s.key.log.name, "concordat.example/heads");
    assert_string_equal(s.key.witness.name, "concordat.example/heads/ville/12");
    assert_int_equal(s.key.node, 12);
    sign_key_free(s.private);
    memset(longest, 'a', sizeof longest);
    struct heads_name name = {bytes_of(longest, NOTE_NAME_BYTES_MAX - 8), bytes_text("ville"), 1};
    struct heads_key key;
    assert_false(failed(heads_key_make(&name, public, &key, &why))); /* "/ville/1": just fits */
    name.node = 10;
    assert_true(err_is(heads_key_make(&name, public, &key, &why), ERR_INVALID));
    name = (struct heads_name){bytes_text("a b"), bytes_text("ville"), 1};
    assert_true(err_is(heads_key_make(&name, public, &key, &why), ERR_INVALID));
}

static void test_lines_of_each_signer(void **state)
{
    const struct signer s[3] = {make_signer(1, "ville"), make_signer(2, "energie"),
                                make_signer(3, "social")};
    const struct heads_ledger l = of(ORIGIN);
    struct heads_head head;
    struct note note;
    struct buf wire, lines, alone;
    (void)state;
    make_note(ORIGIN, 4711, s, 2, &wire);
    assert_true(heads_note_read(&l, buf_bytes(&wire), &note, &head));
    assert_int_equal(head.size, 4711);
    assert_int_equal(head.root.bytes[31], 0x5a);
    buf_init(&lines, HEAD_NOTE_BYTES_MAX);
    assert_int_equal(lines_of(buf_bytes(&wire), &s[2].key, &lines), NOTE_NOT_SIGNED);
    assert_int_equal(lines.size, 0);
    for (size_t i = 0; i < 2; i++) { /* its two lines, and nobody else's: they are a note again */
        buf_clear(&lines);
        assert_int_equal(lines_of(buf_bytes(&wire), &s[i].key, &lines), NOTE_SIGNED);
        buf_init(&alone, HEAD_NOTE_BYTES_MAX);
        heads_note(&l, &head, buf_bytes(&lines), &alone);
        assert_true(heads_note_read(&l, buf_bytes(&alone), &note, &head));
        assert_int_equal(note.signature_count, 2);
        buf_clear(&lines);
        assert_int_equal(lines_of(buf_bytes(&alone), &s[i].key, &lines), NOTE_SIGNED);
        assert_int_equal(lines_of(buf_bytes(&alone), &s[1 - i].key, &lines), NOTE_NOT_SIGNED);
        buf_done(&alone);
    }
    buf_done(&lines);
    buf_done(&wire);
    for (size_t i = 0; i < 3; i++) {
        sign_key_free(s[i].private);
    }
}

/* No changed bit leaves a note that this key has signed, unless it is in a line of another. */
static void test_each_changed_bit(void **state)
{
    struct signer s = make_signer(1, "ville");
    struct buf wire, lines;
    (void)state;
    make_note(ORIGIN, 4711, &s, 1, &wire);
    buf_init(&lines, HEAD_NOTE_BYTES_MAX);
    assert_int_equal(lines_of(buf_bytes(&wire), &s.key, &lines), NOTE_SIGNED);
    size_t whole = lines.size;
    for (size_t i = 0; i < wire.size; i++) {
        for (unsigned bit = 0; bit < 8; bit++) {
            wire.data[i] ^= (uint8_t)(1U << bit);
            buf_clear(&lines);
            /* The name or key id of the log's line: a stranger's line, the witness's is whole. */
            bool less = lines_of(buf_bytes(&wire), &s.key, &lines) == NOTE_SIGNED;
            assert_true(!less || lines.size < whole);
            wire.data[i] ^= (uint8_t)(1U << bit);
        }
    }
    for (size_t size = 0; size < wire.size; size++) {
        buf_clear(&lines);
        bool less = lines_of(bytes_of(wire.data, size), &s.key, &lines) == NOTE_SIGNED;
        assert_false(less);
    }
    buf_done(&lines);
    buf_done(&wire);
    sign_key_free(s.private);
}

static bool reads(struct bytes wire)
{
    const struct heads_ledger l = of(ORIGIN);
    struct heads_head head;
    struct note note;
    return heads_note_read(&l, wire, &note, &head);
}

static void test_what_is_no_head_of_this_ledger(void **state)
{
    struct signer s = make_signer(1, "ville");
    struct buf wire;
    (void)state;
    make_note(ORIGIN, 1, &s, 1, &wire);
    assert_true(reads(buf_bytes(&wire)));
    buf_done(&wire);
    make_note(ORIGIN, 0, &s, 1, &wire); /* of no record */
    assert_false(reads(buf_bytes(&wire)));
    buf_done(&wire);
    make_note(bytes_text("concordat.example/head"), 1, &s, 1, &wire);
    assert_false(reads(buf_bytes(&wire)));
    buf_done(&wire);
    make_note(ORIGIN, 1, &s, 0, &wire); /* that nobody signed */
    assert_false(reads(buf_bytes(&wire)));
    buf_done(&wire);
    assert_false(reads(bytes_text("")));
    assert_false(reads(bytes_text("concordat.example/heads\n1\n")));
    sign_key_free(s.private);
}

/* Two ledgers with one origin and the same keys: who knows which it is in takes no head of the
 * other, in whatever form. */
static void test_named_heads(void **state)
{
    static const uint8_t OTHER[32] = {9};
    struct signer s = make_signer(1, "ville");
    const struct {
        struct heads_ledger by, read_by;
        uint64_t size;
        bool good;
    } CASES[] = {
        {{ORIGIN, ID, 0, 10}, {ORIGIN, ID, 0, 10}, 7, true},
        {{ORIGIN, OTHER, 0, 10}, {ORIGIN, ID, 0, 10}, 7, false},
        {{ORIGIN, OTHER, UINT64_MAX, 10}, {ORIGIN, ID, 0, 10}, 7, false}, /* a trial of level 1 */
        {{ORIGIN, OTHER, 0, 10}, {ORIGIN, ID, UINT64_MAX, 10}, 7, false},
        {{ORIGIN, ID, 7, 10}, {ORIGIN, ID, 7, 10}, 6, true}, /* raised at 7 */
        {{ORIGIN, ID, 7, 10}, {ORIGIN, ID, 7, 10}, 7, true},
        {{ORIGIN, ID, UINT64_MAX, 10}, {ORIGIN, ID, 7, 10}, 7, false},
        {{ORIGIN, ID, 0, 10}, {ORIGIN, ID, 7, 10}, 6, false},
        /* Who has not got so far cannot know the form yet. */
        {{ORIGIN, ID, 7, 10}, {ORIGIN, ID, UINT64_MAX, 6}, 7, true},
        {{ORIGIN, ID, UINT64_MAX, 10}, {ORIGIN, ID, UINT64_MAX, 6}, 7, true},
        {{ORIGIN, ID, 7, 10}, {ORIGIN, ID, UINT64_MAX, 7}, 7, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct heads_head head;
        struct note note;
        struct buf wire;
        make_named(&CASES[i].by, CASES[i].size, &s, 1, &wire);
        bool good = heads_note_read(&CASES[i].read_by, buf_bytes(&wire), &note, &head);
        if (good != CASES[i].good) {
            fail_msg("case %zu", i);
        }
        assert_true(!good || head.named == heads_named(&CASES[i].by, CASES[i].size));
        buf_done(&wire);
    }
    sign_key_free(s.private);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_lines_of_each_signer),
        cmocka_unit_test(test_each_changed_bit),
        cmocka_unit_test(test_what_is_no_head_of_this_ledger),
        cmocka_unit_test(test_named_heads),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
