/* Who is counted as whom, and for how much. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "gateway/http/limits.h"
#include "gateway/http/proxies.h"
#include "gateway/rate_limit.h"

#define NOW (100 * NS_PER_S)

static unsigned admitted(struct caller *c, uint64_t now_ns)
{
    unsigned count = 0;
    for (; rate_limit_admit(c, false, now_ns) == RATE_LIMIT_ADMITTED; count++) {
        rate_limit_leave(c, false);
    }
    return count;
}

static struct caller *find(struct rate_limit *all, const char *session)
{
    return rate_limit_find(all, bytes_text(session), "192.0.2.1");
}

static const struct rate_limit_session LEA = {.party = "lea"};

static void rate_and_burst(void **state)
{
    struct rate_limit all;
    rate_limit_init(&all, (struct rate_limit_options){10, 1}, (struct rate_limit_options){5, 1});
    rate_limit_note_session(&all, bytes_text("s"), LEA, 2 * NOW);
    assert_int_equal(admitted(find(&all, "s"), NOW), 20);
    assert_int_equal(admitted(find(&all, ""), NOW), 10);
    rate_limit_sweep(&all, NOW + NS_PER_S); /* forgives nothing */
    assert_int_equal(admitted(find(&all, "s"), NOW + NS_PER_S), 10);
    assert_int_equal(admitted(find(&all, "unknown"), NOW + NS_PER_S), 5);
    assert_int_equal(admitted(find(&all, "s"), NOW + 60 * NS_PER_S), 20);
    rate_limit_done(&all);
}

static void calls_under_way(void **state)
{
    struct rate_limit all;
    rate_limit_init(&all, (struct rate_limit_options){1, 1}, (struct rate_limit_options){1, 1});
    struct caller *c = find(&all, "");
    assert_int_equal(rate_limit_admit(c, true, NOW), RATE_LIMIT_ADMITTED);
    assert_int_equal(rate_limit_admit(c, true, 2 * NOW), RATE_LIMIT_TOO_MANY_STREAMS);
    assert_int_equal(rate_limit_admit(c, false, 3 * NOW), RATE_LIMIT_ADMITTED);
    assert_int_equal(rate_limit_admit(c, false, 4 * NOW), RATE_LIMIT_ADMITTED);
    rate_limit_sweep(&all, 5 * NOW);
    assert_int_equal(rate_limit_admit(find(&all, ""), false, 5 * NOW), RATE_LIMIT_TOO_FAST);
    rate_limit_leave(c, true);
    rate_limit_leave(c, false);
    rate_limit_leave(c, false);
    rate_limit_sweep(&all, 5 * NOW);
    assert_int_equal(all.addresses.count, 0);
    rate_limit_done(&all);
}

static void newest_sessions_count_by_party(void **state)
{
    struct rate_limit all;
    rate_limit_init(&all, (struct rate_limit_options){1, 1}, (struct rate_limit_options){1, 1});
    for (int i = 0; i <= CALLER_SESSIONS_MAX; i++) {
        char session[16];
        snprintf(session, sizeof session, "%d", i);
        rate_limit_note_session(&all, bytes_text(session), LEA, NOW);
        rate_limit_note_session(&all, bytes_text(session), LEA, NOW);
    }
    assert_false(rate_limit_is_person(find(&all, "0")));
    assert_true(rate_limit_is_person(find(&all, "1")));
    assert_ptr_equal(find(&all, "1"), find(&all, "16"));
    rate_limit_sweep(&all, NOW);
    assert_int_equal(all.sessions.count + all.persons.count, 0);
    rate_limit_done(&all);
}

static void networks(void **state)
{
    static const char *const WRONG[] = {"",        "proxy",   "10.0.0.0/", "10.0.0.0/33",
                                        "::1/129", "[::1]:1", "1.2.3.4:5", "1.2.3.4/8/8"};
    struct proxies p = {.count = 0};
    for (size_t i = 0; i < sizeof WRONG / sizeof *WRONG; i++) {
        assert_false(proxies_add(&p, WRONG[i]));
    }
    assert_true(proxies_add(&p, "172.16.0.0/12") && proxies_add(&p, "::1"));
    assert_true(proxies_have(&p, "172.31.255.255:1"));
    assert_true(proxies_have(&p, "[::ffff:172.16.0.1]:1"));
    assert_true(proxies_have(&p, "[::1]:1"));
    assert_false(proxies_have(&p, "172.32.0.0:1"));
    assert_false(proxies_have(&p, "[::2]:1"));
}

static void forwarded(void **state)
{
    static const char *const CASES[][2] = {
        {"192.0.2.1", "192.0.2.1"},
        {"192.0.2.9, 192.0.2.1:80 , 10.1.1.1", "192.0.2.1"},
        {"junk, 192.0.2.1", "192.0.2.1"},
        {"10.2.2.2, 10.1.1.1", "10.2.2.2"},
        {"2001:db8::1:2", "[2001:db8::]"},
        {"192.0.2.9, unknown", NULL},
        {"", NULL},
    };
    struct proxies p = {.count = 0};
    assert_true(proxies_add(&p, "10.0.0.0/8"));
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        char origin[ADDRESS_TEXT_SIZE];
        const bool found = proxies_find_client(&p, bytes_text(CASES[i][0]), origin);
        assert_string_equal(found ? origin : "none", CASES[i][1] != NULL ? CASES[i][1] : "none");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rate_and_burst),
        cmocka_unit_test(calls_under_way),
        cmocka_unit_test(newest_sessions_count_by_party),
        cmocka_unit_test(networks),
        cmocka_unit_test(forwarded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
