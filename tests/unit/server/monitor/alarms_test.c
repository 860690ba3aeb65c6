/* Alarms that events raise: one a pair of code and node, and each ends as its row says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "base/mem.h"
#include "crypto/cert.h"
#include "ledger/state/institutions.h"
#include "server/credentials.h"
#include "server/monitor/clock_skew.h"
#include "server/parts.h"

enum { HERE = 1, GONE = 9 }; /* ids: in the ledger's table, and not any more */

static uint64_t now_ns, ahead_ns; /* the wall clock is ahead by so much */

static uint64_t now(void *ctx)
{
    (void)ctx;
    return now_ns;
}

static uint64_t wall(void *ctx)
{
    return now(ctx) + ahead_ns;
}

static int set_up(void **state)
{
    struct node *n = mem_new(1, sizeof *n);
    n->clock = (struct clock){.monotonic_ns = now, .wall_ns = wall};
    n->members.rows[0].id = HERE;
    n->members.count = 1;
    now_ns = NS_PER_S;
    ahead_ns = 0;
    *state = n;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static const struct raised *only(const struct node *n)
{
    const struct raised *found = NULL;
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        if (n->raised[i].since_ns != 0) {
            assert_null(found);
            found = &n->raised[i];
        }
    }
    assert_non_null(found);
    return found;
}

static void raising_again_renews(void **state)
{
    struct node *n = *state;
    alarm_raise(n, ALARM_VOID_BLOCK, HERE, "entry %d", 1);
    now_ns += NS_PER_S;
    alarm_raise(n, ALARM_VOID_BLOCK, HERE, "entry %d", 2);
    const struct raised *r = only(n);
    assert_string_equal(r->text, "entry 2");
    assert_int_equal(r->since_ns, NS_PER_S);
    assert_int_equal(r->last_ns, 2 * NS_PER_S);
    alarm_clear(n, ALARM_VOID_BLOCK, GONE);
    assert_true(alarm_is_raised(n, ALARM_VOID_BLOCK, HERE));
    alarm_clear(n, ALARM_VOID_BLOCK, HERE);
    assert_false(alarm_is_raised(n, ALARM_VOID_BLOCK, HERE));
}

/* Is it there after a moment, and after more than the quiet time? */
static void check_end(struct node *n, enum alarm_code code, uint64_t node, bool soon, bool late)
{
    alarm_raise(n, code, node, "x");
    now_ns += ALARM_CLOCK_NS;
    alarm_expire(n);
    assert_int_equal(alarm_is_raised(n, code, node), soon);
    now_ns += 1;
    alarm_expire(n);
    assert_int_equal(alarm_is_raised(n, code, node), late);
    alarm_clear(n, code, node);
}

static void each_ends_as_its_row_says(void **state)
{
    static const enum alarm_code QUIET[] = {ALARM_CLOCK, ALARM_BLOCK_EARLY, ALARM_PEER_GARBLES};
    static const enum alarm_code MEMBER[] = {ALARM_DIVERGED, ALARM_PEER_LIES, ALARM_VOID_BLOCK,
                                             ALARM_DISK,     ALARM_TWO_HEADS, ALARM_HEAD_DIFFERS};
    static const enum alarm_code CAUSE[] = {ALARM_LOG_DAMAGED, ALARM_STATE_DAMAGED};
    for (size_t i = 0; i < sizeof QUIET / sizeof *QUIET; i++) {
        check_end(*state, QUIET[i], HERE, true, false);
        check_end(*state, QUIET[i], GONE, false, false);
    }
    for (size_t i = 0; i < sizeof MEMBER / sizeof *MEMBER; i++) {
        check_end(*state, MEMBER[i], HERE, true, true);
        check_end(*state, MEMBER[i], 0, true, true); /* nobody knows whom it is about */
        check_end(*state, MEMBER[i], GONE, false, false);
    }
    for (size_t i = 0; i < sizeof CAUSE / sizeof *CAUSE; i++) {
        check_end(*state, CAUSE[i], HERE, true, true);
        check_end(*state, CAUSE[i], GONE, true, true);
    }
}

/* What a wrong clock raised must not stay until the right one is there. */
static void a_clock_set_back_keeps_no_alarm(void **state)
{
    struct node *n = *state;
    ahead_ns = 86400 * NS_PER_S;
    alarm_raise(n, ALARM_CLOCK, HERE, "a day ahead");
    ahead_ns = 0;
    now_ns += ALARM_CLOCK_NS + 1;
    alarm_expire(n);
    assert_false(alarm_is_raised(n, ALARM_CLOCK, HERE));
}

static enum clock_verdict judge(uint64_t a, uint64_t b, uint64_t c, size_t count, size_t i)
{
    struct time_verdict v = {.count = count, .held_ns = NS_PER_S}; /* which hides no name */
    v.clocks[0].clock_ns = a * NS_PER_S;
    v.clocks[1].clock_ns = b * NS_PER_S;
    v.clocks[2].clock_ns = c * NS_PER_S;
    v.median_ns = v.clocks[(count - 1) / 2].clock_ns;
    return clock_skew_classify(&v, v.clocks[i].clock_ns);
}

static void the_wrong_clock_is_named(void **state)
{
    (void)state;
    assert_int_equal(judge(100, 7300, 7301, 3, 0), CLOCK_BEHIND);
    assert_int_equal(judge(100, 7300, 7301, 3, 1), CLOCK_IN_SYNC);
    assert_int_equal(judge(100, 7300, 7301, 3, 2), CLOCK_IN_SYNC);
    assert_int_equal(judge(100, 101, 7300, 3, 2), CLOCK_AHEAD);
    assert_int_equal(judge(100, 101, 102, 3, 2), CLOCK_IN_SYNC);
    assert_int_equal(judge(100, 7300, 0, 2, 1), CLOCK_DOUBTFUL);
    assert_int_equal(judge(100, 7300, 90000, 3, 2), CLOCK_DOUBTFUL);
    assert_int_equal(judge(100, 0, 0, 1, 0), CLOCK_IN_SYNC);
}

/* What another node says of its alarms: all of it or nothing; none of it steers a terminal. */
static void alarms_of_others_are_read(void **state)
{
    struct frame_alarms *f = mem_new(1, sizeof *f);
    struct buf b;
    (void)state;
    buf_init(&b, 4096);
    buf_put_u8(&b, ALARMS_FRAME_VERSION);
    buf_put_u64(&b, 5);
    buf_put_u8(&b, 1);
    buf_put_sized(&b, bytes_text("clock-behind"));
    buf_put_u64(&b, 3);
    buf_put_u64(&b, 4);
    buf_put_sized(&b, bytes_text("red \x1b[31m"));
    for (size_t size = 0; size < b.size; size++) {
        assert_false(frame_alarms_read(bytes_of(b.data, size), f));
    }
    assert_int_equal(f->count, 0);
    assert_true(frame_alarms_read(buf_bytes(&b), f));
    assert_int_equal(f->clock_ns, 5);
    assert_int_equal(f->items[0].node, 3);
    assert_string_equal(f->items[0].name, "clock-behind");
    assert_string_equal(f->items[0].text, "red ?[31m");
    assert_int_equal(alarm_of_name(f->items[0].name), ALARM_CLOCK_BEHIND);
    assert_int_equal(alarm_of_name("of-a-newer-node"), ALARM_COUNT);
    buf_done(&b);
    free(f);
}

/* The last one counts: who has registered the next authority in time needs no alarm. */
static void authorities_end_with_the_last(void **state)
{
    struct cert_key *key = cert_key_generate();
    struct cert *cas[2];
    struct buf der[2];
    struct bytes list[3] = {bytes_text("no certificate")};
    (void)state;
    for (int i = 0; i < 2; i++) {
        assert_false(failed(cert_make_ca("ville", key, 1000, i == 0 ? 9000 : 5000, &cas[i])));
        buf_init(&der[i], 4096);
        cert_der(cas[i], &der[i]);
        list[i + 1] = buf_bytes(&der[i]);
    }
    struct ledger_institution one = {.certificates = list, .certificate_count = 3};
    assert_int_equal(credentials_authority_ends(&one), 9000);
    one.certificate_count = 1;
    assert_int_equal(credentials_authority_ends(&one), INT64_MAX);
    for (int i = 0; i < 2; i++) {
        buf_done(&der[i]);
        cert_free(cas[i]);
    }
    cert_key_free(key);
}

/* Ids are not reused: who came after as many nodes as there are places must be seen, too. */
static void who_left_makes_room(void **state)
{
    struct node *n = *state;
    for (size_t i = 0; i < NODES_MAX; i++) {
        n->told[i].id = GONE + i;
    }
    assert_non_null(gossip_of(n, HERE));
    n->told[3].id = HERE;
    assert_ptr_equal(gossip_of(n, HERE), &n->told[3]);
}

static void the_longest_unheard_makes_room(void **state)
{
    struct node *n = *state;
    for (uint64_t id = 1; id <= ALARMS_RAISED_MAX + 1; id++) {
        alarm_raise(n, ALARM_VOID_BLOCK, id, "x");
        now_ns += 1;
        alarm_raise(n, ALARM_VOID_BLOCK, 1, "again");
    }
    assert_true(alarm_is_raised(n, ALARM_VOID_BLOCK, 1));
    assert_false(alarm_is_raised(n, ALARM_VOID_BLOCK, 2));
    assert_true(alarm_is_raised(n, ALARM_VOID_BLOCK, ALARMS_RAISED_MAX + 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(raising_again_renews, set_up, tear_down),
        cmocka_unit_test_setup_teardown(each_ends_as_its_row_says, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_clock_set_back_keeps_no_alarm, set_up, tear_down),
        cmocka_unit_test(the_wrong_clock_is_named),
        cmocka_unit_test(alarms_of_others_are_read),
        cmocka_unit_test(authorities_end_with_the_last),
        cmocka_unit_test_setup_teardown(who_left_makes_room, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_longest_unheard_makes_room, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
