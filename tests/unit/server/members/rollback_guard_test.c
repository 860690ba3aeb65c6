/* Starts of a data directory: which of them are a copy's. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "server/members/rollback_guard.h"
#include "storage/dir.h"

static struct errtext why;
static struct starts mine, other;

/* The start after another one, as the process `run`. */
static struct start next_of(const struct start *before, uint8_t run)
{
    struct start s = {.number = before->number + 1, .run_count = before->run_count + 1};
    memcpy(s.runs + 1, before->runs, before->run_count * sizeof s.runs[0]);
    memset(s.runs[0].bytes, run, RUN_SIZE);
    return s;
}

/* Judges and remembers it. */
static enum start_judgement hear(uint64_t node, const struct start *heard)
{
    bool changed = false;
    enum start_judgement judgement = starts_classify(&mine, node, heard);
    assert_false(failed(starts_note(&mine, node, heard, judgement, &changed)));
    return judgement;
}

static void copies_are_told_from_originals(void **state)
{
    const struct start first = next_of(&(struct start){0}, 1);
    const struct start second = next_of(&first, 2);
    const struct start twin = next_of(&first, 9);
    const struct start third = next_of(&second, 3);
    (void)state;
    mine = (struct starts){0};
    assert_int_equal(hear(2, &second), START_NEW);
    assert_int_equal(hear(2, &second), START_KNOWN); /* another link of it */
    assert_int_equal(hear(2, &first), START_OF_COPY);
    assert_int_equal(hear(2, &twin), START_OF_COPY);
    assert_int_equal(hear(2, &third), START_NEW);
    assert_int_equal(hear(2, &second), START_OF_COPY);
    assert_int_equal(hear(1, &first), START_NEW); /* another node */
    assert_int_equal(mine.seen_count, 2);
    assert_int_equal(hear(2, &third), START_KNOWN);
}

static void a_copy_stays_one_however_often_it_starts(void **state)
{
    const struct start first = next_of(&(struct start){0}, 1);
    struct start copy = next_of(&first, 8);
    struct start original = next_of(&first, 2);
    (void)state;
    mine = (struct starts){0};
    assert_int_equal(hear(2, &original), START_NEW);
    for (uint8_t run = 10; run < 30; run++) {
        copy = next_of(&copy, run);
        assert_int_equal(hear(2, &copy), START_OF_COPY);
    }
    copy.number += RUNS_KEPT; /* what the original shares with it is forgotten */
    copy.run_count = 2;
    assert_int_equal(hear(2, &copy), START_OF_COPY);
    original = next_of(&original, 3); /* the newest data was put back */
    assert_int_equal(hear(2, &original), START_NEW);
}

static void starts_are_counted_and_kept(void **state)
{
    char dir[] = "/tmp/concordat-starts-XXXXXX";
    struct run run = {{5}};
    const struct start heard = next_of(&(struct start){0}, 6);
    (void)state;
    assert_non_null(mkdtemp(dir));
    assert_false(failed(starts_open(dir, &run, &mine, &why)));
    assert_int_equal(mine.own.number, 1);
    assert_int_equal(hear(3, &heard), START_NEW);
    assert_false(failed(starts_save(dir, &mine, &why)));
    for (uint32_t i = 2; i <= RUNS_KEPT + 2; i++) {
        run.bytes[1] = (uint8_t)i;
        assert_false(failed(starts_open(dir, &run, &other, &why)));
        assert_int_equal(other.own.number, i);
        assert_int_equal(other.own.run_count, i < RUNS_KEPT ? i : RUNS_KEPT);
        assert_int_equal(other.own.runs[1].bytes[1], i == 2 ? 0 : (uint8_t)(i - 1));
    }
    assert_int_equal(starts_classify(&other, 3, &heard), START_KNOWN);
    assert_false(failed(dir_remove(dir, NULL)));
}

static void damage_is_told(void **state)
{
    struct buf wire;
    const struct start heard = next_of(&(struct start){0}, 6);
    (void)state;
    mine = (struct starts){.own = heard};
    assert_int_equal(hear(3, &heard), START_NEW);
    buf_init(&wire, STARTS_BYTES_MAX);
    starts_encode(&mine, &wire);
    assert_false(failed(starts_decode(buf_bytes(&wire), &other, &why)));
    for (size_t i = 0; i < wire.size; i++) {
        wire.data[i] ^= 1;
        assert_true(failed(starts_decode(buf_bytes(&wire), &other, &why)));
        wire.data[i] ^= 1;
        assert_true(failed(starts_decode(bytes_of(wire.data, i), &other, &why)));
    }
    buf_done(&wire);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(copies_are_told_from_originals),
        cmocka_unit_test(a_copy_stays_one_however_often_it_starts),
        cmocka_unit_test(starts_are_counted_and_kept),
        cmocka_unit_test(damage_is_told),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
