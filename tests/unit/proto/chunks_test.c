/* Reassembly of chunked effects: every split, restarts, and each way to be inconsistent. */
#include "lib.h"

#include "base/limits.h"
#include "proto/chunks.h"

static const char EFFECTS[] = "[[\"emit\",\"\xc3\xa9\"]]";
enum { SIZE = sizeof EFFECTS - 1 };

struct part {
    size_t from, to;
    uint64_t size;
    bool entry;
};

/* Passes one reply through the wire format. An entry that is delivered must be complete. */
static err feed(struct chunks *c, struct part p)
{
    struct watch_entry entry = {.effects = bytes_of(EFFECTS + p.from, p.to - p.from)};
    const struct watch_reply sent = {.entries = &entry,
                                     .entry_count = p.entry,
                                     .effects_chunk = p.entry ? bytes_text("") : entry.effects,
                                     .effects_offset = p.from,
                                     .effects_size = p.size};
    struct watch_reply *got = NULL;
    struct arena a;
    struct buf wire;
    arena_init(&a, 1 << 20);
    buf_init(&wire, 1024);
    watch_reply_encode(&sent, &wire);
    const err e = chunks_watch_decode(c, buf_bytes(&wire), &a, &got, NULL);
    if (!failed(e)) {
        assert_int_equal(got->entry_count, p.entry);
        assert_true(!p.entry || bytes_equal(got->entries[0].effects, bytes_text(EFFECTS)));
    }
    buf_done(&wire);
    arena_done(&a);
    return e;
}

static void every_split_gives_one_entry(void **state)
{
    struct chunks c;
    (void)state;
    chunks_init(&c);
    for (size_t i = 1; i < SIZE; i++) {
        for (size_t k = i + 1; k < SIZE; k++) {
            assert_false(failed(feed(&c, (struct part){0, k, SIZE, false}))); /* a lost stream */
            assert_false(failed(feed(&c, (struct part){0, i, SIZE, false})));
            assert_false(failed(feed(&c, (struct part){i, k, SIZE, false})));
            assert_false(failed(feed(&c, (struct part){k, SIZE, SIZE, true})));
        }
    }
    assert_false(failed(feed(&c, (struct part){0, SIZE, 0, true})));
    assert_int_equal(c.effects.size, 0);
    chunks_done(&c);
}

static void inconsistent_parts_are_refused(void **state)
{
    static const struct {
        struct part second;
        int code;
    } CASES[] = {
        {{5, SIZE, SIZE, true}, ERR_AGAIN},   /* a gap */
        {{3, SIZE, SIZE, true}, ERR_AGAIN},   /* an overlap */
        {{4, 8, SIZE + 1, false}, ERR_AGAIN}, /* another size */
        {{4, SIZE, 0, true}, ERR_AGAIN},      /* no size */
        {{4, 8, SIZE, true}, ERR_INVALID},    /* ends early */
        {{4, 4, SIZE, false}, ERR_INVALID},   /* no progress */
        {{0, 8, 7, false}, ERR_INVALID},      /* too long */
        {{0, 8, RULES_BYTES_MAX + 1, false}, ERR_LIMIT},
    };
    struct chunks c;
    (void)state;
    chunks_init(&c);
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_false(failed(feed(&c, (struct part){0, 4, SIZE, false})));
        assert_int_equal(feed(&c, CASES[i].second).code, CASES[i].code);
    }
    chunks_done(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_split_gives_one_entry),
        cmocka_unit_test(inconsistent_parts_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
