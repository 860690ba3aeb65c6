/* Notes of who looked, in real files: pages, time, room, and a disk that fails. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "server/access/access_log_store.h"
#include "storage/dir.h"

#define DAY(n) ((20000 + (n)) * ACCESS_LOG_DAY_NS)

struct world {
    char dir[32];
    struct access_log_store store;
    size_t pages, lost; /* of the last count */
    uint64_t since_ns;
};

static int set_up(void **state)
{
    struct world *w = *state = mem_new(1, sizeof *w);
    snprintf(w->dir, sizeof w->dir, "/tmp/concordat-looks-XXXXXX");
    w->store =
        (struct access_log_store){fileops_system(), w->dir, 10 * ACCESS_LOG_DAY_NS, 64 << 20, 0, 0};
    return mkdtemp(w->dir) == NULL;
}

static int tear_down(void **state)
{
    struct world *w = *state;
    const err e = dir_remove(w->dir, NULL);
    free(w);
    return failed(e);
}

static bool add(struct world *w, const char *party, uint64_t time_ns, size_t notes)
{
    struct buf b;
    buf_init(&b, ACCESS_LOG_WAITING_BYTES_MAX);
    for (size_t i = 0; i < notes; i++) {
        const struct look look = {time_ns + i, bytes_text("ville/client/desk"), bytes_text("rows"),
                                  bytes_text("care.office"), false};
        struct access_log_form form;
        access_log_store_form(&look, &form);
        access_log_store_note(bytes_text(party), &form, &b);
    }
    const err e = access_log_store_append(&w->store, buf_bytes(&b), NULL);
    buf_done(&b);
    return !failed(e);
}

/* Lea's notes; each comes once, in the order of time. */
static size_t count(struct world *w, uint64_t now_ns)
{
    struct access_log_query q = {bytes_text("lea"), {NULL, 0}, now_ns};
    struct looks_reply r;
    struct arena a;
    uint64_t last_ns = 0;
    size_t all = 0;
    arena_init(&a, ACCESS_LOG_ARENA_MAX);
    for (w->pages = w->lost = 0; w->pages == 0 || q.token.size > 0; w->pages++) {
        assert_false(failed(access_log_store_read(&w->store, &q, &a, &r, NULL)));
        for (size_t i = 0; i < r.look_count; i++) {
            const bool lost = bytes_equal(r.looks[i].kind, bytes_text(ACCESS_LOST));
            assert_true(lost || r.looks[i].time_ns > last_ns);
            last_ns = r.looks[i].time_ns;
            w->lost += lost;
            all += !lost;
        }
        q.token = r.next_page_token;
        w->since_ns = r.since_ns;
    }
    q.token = bytes_text("none");
    assert_true(err_is(access_log_store_read(&w->store, &q, &a, &r, NULL), ERR_INVALID));
    arena_done(&a);
    return all;
}

static void hers_and_everybodys_page_by_page(void **state)
{
    struct world *w = *state;
    assert_int_equal(count(w, DAY(0)), 0);
    assert_true(add(w, "lea", DAY(0), PAGE_SIZE_MAX + 1));
    assert_true(add(w, "lea.b", DAY(0) + 5000, 7));
    assert_true(add(w, "", DAY(0) + 6000, 1));
    assert_true(add(w, "lea", DAY(1), PAGE_SIZE_MAX));
    assert_int_equal(count(w, DAY(2)), 2 * PAGE_SIZE_MAX + 2);
    assert_int_equal(w->pages, 3);
    assert_int_equal(w->since_ns, DAY(0));
}

static void notes_go_with_their_time(void **state)
{
    struct world *w = *state;
    assert_true(add(w, "lea", DAY(0), 1) && add(w, "lea", DAY(1), 1));
    assert_int_equal(count(w, DAY(10)), 2);
    assert_int_equal(count(w, DAY(10) + 1), 1);
    const uint64_t times_ns[] = {DAY(11) - 1, DAY(11), DAY(12)};
    for (size_t i = 0; i < 3; i++) {
        assert_false(failed(access_log_store_trim(&w->store, times_ns[i], NULL)));
        assert_int_equal(count(w, DAY(2)), 2 - i); /* what is on the disk */
    }
}

static void the_oldest_go_for_room(void **state)
{
    struct world *w = *state;
    for (uint64_t i = 0; i < 12; i++) { /* six files of 3.5 MiB */
        assert_true(add(w, "tom", DAY(0) + i * 100000, 35000));
        assert_true(add(w, "lea", DAY(0) + i * 100000 + 50000, 1));
    }
    assert_int_equal(count(w, DAY(1)), 12);
    assert_int_equal(w->pages, 2);
    w->store.bytes_max = 8 << 20;
    assert_false(failed(access_log_store_trim(&w->store, DAY(1), NULL)));
    assert_int_equal(count(w, DAY(1)), 4);
    assert_int_equal(w->since_ns, DAY(0) + 800000);
}

static int write_half(void *ctx, int fd, const void *data, size_t size, uint64_t offset)
{
    assert_int_equal(fileops_system().pwrite(ctx, fd, data, size / 2, offset), 0);
    return -ENOSPC;
}

static void a_torn_note_is_told_and_hides_no_later_one(void **state)
{
    struct world *w = *state;
    assert_true(add(w, "lea", DAY(0), 2));
    w->store.files.pwrite = write_half;
    assert_false(add(w, "lea", DAY(0) + 10, 1));
    assert_false(add(w, "lea", DAY(0) + 20, 1));
    w->store.files = fileops_system();
    assert_true(add(w, "lea", DAY(0) + 30, 1));
    assert_int_equal(count(w, DAY(1)), 3);
    assert_int_equal(w->lost, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(hers_and_everybodys_page_by_page, set_up, tear_down),
        cmocka_unit_test_setup_teardown(notes_go_with_their_time, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_oldest_go_for_room, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_torn_note_is_told_and_hides_no_later_one, set_up,
                                        tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
