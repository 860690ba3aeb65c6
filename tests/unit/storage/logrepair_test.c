/* Repair at startup: damage that the snapshot covers is removed, also across power cuts, and no
 * later entry is ever lost or changed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "storage/logstore.h"
#include "tests/unit/storage/simdisk.h"

enum { ENTRIES = 24, GROUP = 3, ENTRY_BYTES = 400, TERM = 2, VOTE = 5 };

struct opened {
    struct logstore *log;
    struct logstore_recovered found;
    struct errtext repaired;
};

static err open_log(struct simdisk *d, bool repair, struct opened *ret)
{
    struct errtext why;
    *ret = (struct opened){0};
    const struct logstore_options o = {.files = simdisk_ops(d),
                                       .segment_bytes = 4096,
                                       .no_thread = true,
                                       .ret_repaired = repair ? &ret->repaired : NULL};
    return logstore_open("log", &o, &ret->log, &ret->found, &why);
}

static void run(struct logstore *log, struct logstore_job job)
{
    assert_false(failed(logstore_submit(log, &job)));
    logstore_run(log);
    assert_ptr_equal(logstore_completed(log), &job);
    assert_false(failed(job.result));
}

static void content(uint64_t index, uint64_t term, uint8_t ret[ENTRY_BYTES])
{
    memset(ret, (int)(term * 64 + index), ENTRY_BYTES);
}

static void append(struct logstore *log, uint64_t first, uint64_t term)
{
    uint8_t data[GROUP][ENTRY_BYTES];
    struct logstore_entry entries[GROUP];
    for (size_t i = 0; i < GROUP; i++) {
        content(first + i, term, data[i]);
        entries[i] = (struct logstore_entry){term, 1, bytes_of(data[i], ENTRY_BYTES)};
    }
    run(log,
        (struct logstore_job){
            .kind = LOGSTORE_ENTRIES, .first = first, .entries = entries, .entries_count = GROUP});
}

/* The first group is replaced in a later term, as after a change of leader. */
static void make_log(struct simdisk *d, uint64_t covered)
{
    struct opened o;
    simdisk_init(d, covered);
    assert_false(failed(open_log(d, false, &o)));
    run(o.log, (struct logstore_job){.kind = LOGSTORE_HARD, .term = TERM, .vote = VOTE});
    append(o.log, 1, TERM - 1);
    for (uint64_t first = 1; first <= ENTRIES; first += GROUP) {
        append(o.log, first, TERM);
    }
    run(o.log, (struct logstore_job){.kind = LOGSTORE_SNAPSHOT,
                                     .snapshot = {covered, TERM, 1, bytes_text("manifest")}});
    logstore_close(o.log);
}

static void damage_entry(struct simdisk *d, uint64_t index)
{
    uint8_t data[ENTRY_BYTES];
    content(index, TERM, data);
    for (size_t i = 0; simdisk_name(d, i) != NULL; i++) {
        size_t size = 0;
        uint8_t *file = simdisk_bytes(d, simdisk_name(d, i), &size);
        uint8_t *at = size == 0 ? NULL : memmem(file, size, data, sizeof data);
        if (at != NULL) {
            at[ENTRY_BYTES / 2] ^= 1;
            return;
        }
    }
    fail();
}

static void assert_intact(const struct opened *o, uint64_t covered, uint64_t last)
{
    uint8_t data[ENTRY_BYTES];
    struct buf read;
    assert_int_equal(o->found.term, TERM);
    assert_int_equal(o->found.vote, VOTE);
    assert_int_equal(o->found.last, last);
    assert_int_equal(o->found.snapshot.index, covered);
    assert_true(bytes_equal(o->found.snapshot.manifest, bytes_text("manifest")));
    assert_true(o->found.first <= covered + 1);
    buf_init(&read, 2 * sizeof data);
    for (uint64_t i = o->found.first; i <= last; i++) {
        content(i, TERM, data);
        assert_false(failed(logstore_read(o->log, i, &read, NULL)));
        assert_true(bytes_equal(buf_bytes(&read), bytes_of(data, sizeof data)));
    }
    buf_done(&read);
}

/* The log takes more entries, and then opens without another repair. */
static void assert_usable(struct simdisk *d, struct opened *o, uint64_t covered)
{
    assert_intact(o, covered, ENTRIES);
    append(o->log, ENTRIES + 1, TERM);
    logstore_close(o->log);
    assert_false(failed(open_log(d, false, o)));
    assert_intact(o, covered, ENTRIES + GROUP);
    logstore_close(o->log);
}

static void only_covered_entries_are_repaired(void **state)
{
    for (uint64_t covered = GROUP; covered <= ENTRIES; covered++) {
        for (uint64_t damaged = 1; damaged <= ENTRIES; damaged++) {
            struct simdisk d;
            struct opened o;
            make_log(&d, covered);
            damage_entry(&d, damaged);
            const size_t directory_changes = d.log_count;
            assert_true(err_is(open_log(&d, false, &o), ERR_CORRUPT));
            const err e = open_log(&d, true, &o);
            if (damaged <= covered) {
                assert_false(failed(e));
                assert_non_null(strstr(o.repaired.text, "damaged at offset"));
                assert_usable(&d, &o, covered);
            } else {
                assert_true(err_is(e, ERR_CORRUPT));
                assert_int_equal(d.log_count, directory_changes);
            }
            simdisk_done(&d);
        }
    }
}

static size_t flip_each_byte(struct simdisk *sound, const char *name, uint64_t covered)
{
    size_t size = 0;
    size_t repairs = 0;
    (void)simdisk_bytes(sound, name, &size);
    for (size_t at = 0; at < size; at++) {
        struct simdisk d;
        struct opened o;
        simdisk_copy(&d, sound, at);
        simdisk_bytes(&d, name, &size)[at] ^= (uint8_t)(1U << at % 8);
        const err e = open_log(&d, true, &o);
        assert_true(!failed(e) || err_is(e, ERR_CORRUPT));
        if (!failed(e)) {
            repairs += o.repaired.text[0] != '\0';
            assert_intact(&o, covered, ENTRIES);
            logstore_close(o.log);
        }
        simdisk_done(&d);
    }
    return repairs;
}

static void no_flipped_byte_loses_an_entry(void **state)
{
    static const uint64_t COVERED[] = {2, 14, ENTRIES};
    for (size_t k = 0; k < sizeof COVERED / sizeof *COVERED; k++) {
        struct simdisk d;
        size_t repairs = 0;
        make_log(&d, COVERED[k]);
        for (size_t i = 0; simdisk_name(&d, i) != NULL; i++) {
            const char *name = simdisk_name(&d, i);
            repairs += strstr(name, "segment") != NULL ? flip_each_byte(&d, name, COVERED[k]) : 0;
        }
        assert_true(repairs >= COVERED[k] * ENTRY_BYTES);
        simdisk_done(&d);
    }
}

static void a_repair_survives_a_power_cut_at_each_step(void **state)
{
    enum { COVERED = 14 };
    for (uint64_t damaged = 1; damaged <= COVERED; damaged++) {
        bool interrupted = true;
        for (uint64_t step = 1; interrupted; step++) {
            struct simdisk sound;
            struct simdisk d;
            struct opened o;
            make_log(&sound, COVERED);
            damage_entry(&sound, damaged);
            simdisk_copy(&d, &sound, step * ENTRIES + damaged);
            simdisk_arm(&d, SIMDISK_CUT, step);
            if (!failed(open_log(&d, true, &o))) {
                logstore_close(o.log);
            }
            interrupted = d.faulted;
            simdisk_power_cut(&d);
            simdisk_arm(&d, SIMDISK_NONE, 0);
            assert_false(failed(open_log(&d, true, &o)));
            assert_usable(&d, &o, COVERED);
            simdisk_done(&d);
            simdisk_done(&sound);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_covered_entries_are_repaired),
        cmocka_unit_test(no_flipped_byte_loses_an_entry),
        cmocka_unit_test(a_repair_survives_a_power_cut_at_each_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
