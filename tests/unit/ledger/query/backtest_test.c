/* A new text of a contract, tried on a month that is over. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "ledger/query/backtest.h"
#include "world.h"

enum { MEMBERS = 15, DAY = 86400 };

#define HEAD                                                                                       \
    "rules 1\ncontract test.fee version %u effective %s%s\nmeasure EUR to 0.01\n"                  \
    "party teller = \"teller\"\nterm fee: EUR = 1.00 EUR from 2026-01-01%s\n"
#define REST                                                                                       \
    "table paid [who: party] { times: int }\n"                                                     \
    "account purse [who: party]: EUR overdraft 100.00 EUR\naccount pot: EUR\n"                     \
    "on pay(who: party, most: int) signed by teller dated day(now, \"Europe/Paris\") {\n"          \
    "  clause 1 \"Each visit costs the fee\"\n"                                                    \
    "  let times = who in paid ? paid[who].times : 0\n"                                            \
    "  require times < most else \"too often\"\n"                                                  \
    "  set paid[who] = { times: times + 1 }\n"                                                     \
    "  transfer fee from purse[who] to pot\n"                                                      \
    "  schedule thank(who: who) at now + duration(\"1h\")\n}\n"                                    \
    "on thank(who: party) signed by clock {\n  clause 2 \"A cent comes back\"\n"                   \
    "  transfer 0.01 EUR from pot to purse[who]\n}\n"

static const char *text_of(char *to, size_t size, unsigned version, const char *fee)
{
    (void)snprintf(to, size, HEAD "%s", version, version == 1 ? "2026-01-01" : "2026-09-01",
                   version == 1 ? "" : " replaces 1", fee, REST);
    return to;
}

static int up(void **state)
{
    static struct world w;
    char text[4096];
    struct bytes first = bytes_text(text_of(text, sizeof(text), 1, ""));
    world_open_texts(&w, &first, 1);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* Members i from MEMBERS down to 1 with i % 3 >= least visit: one request, one event each. Nobody
 * may come more than `most` times. */
static void visits(struct world *w, uint32_t serial, unsigned least, unsigned most, bool atomic)
{
    struct plan plan = {
        .signers = {KEY_TELLER}, .on_behalf = "teller", .serial = serial, .atomic = atomic};
    size_t count = 0;
    for (unsigned i = MEMBERS; i > 0; i--) {
        if (i % 3 >= least) {
            plan.actions[count++] = (struct action){
                "test.fee", "pay",
                arena_printf(&w->arena, "{\"who\":\"m%02u\",\"most\":%u}", i, most)};
        }
    }
    (void)world_do(w, &plan);
}

/* In July all come, then two thirds, and a third; once in August. */
static void live(struct world *w)
{
    visits(w, 1, 0, 99, false);
    visits(w, 2, 1, 99, true);
    visits(w, 3, 0, 2,
           true); /* the first may come a second time, others not a third: nobody does */
    visits(w, 4, 2, 99, false);
    w->time_ns += UINT64_C(20) * DAY * 1000000000;
    visits(w, 5, 0, 99, false);
    w->time_ns += UINT64_C(1) * DAY * 1000000000;
    (void)world_apply(w, NULL, 0);
}

static struct ledger_backtest_result run(struct world *w, struct ledger_backtest_query q)
{
    struct ledger_backtest *p = NULL;
    struct ledger_backtest_result r;
    struct errtext why = {{0}};
    if (failed(ledger_backtest_new(w->ledger, &q, &p, &why))) {
        fail_msg("%s", why.text);
    }
    for (bool more = true; more;) {
        if (failed(ledger_backtest_step(p, w->ledger, &more, &why))) {
            fail_msg("%s", why.text);
        }
    }
    assert_false(failed(ledger_backtest_report(p, w->ledger, &w->arena, &r, &why)));
    ledger_backtest_free(p);
    return r;
}

/* The ledger's own text gives what the ledger has: timers, and requests that failed, included. */
static void the_same_text_changes_nothing(void **state)
{
    struct world *w = *state;
    char text[4096];
    live(w);
    struct ledger_backtest_result r =
        run(w, (struct ledger_backtest_query){bytes_text(text_of(text, sizeof(text), 2, "")),
                                              bytes_text("2026-07")});
    assert_int_equal(r.count, 1);
    assert_int_equal(r.hidden, 1); /* the pot */
    assert_string_equal(world_text(w, r.groups[0].family), "purse");
    assert_int_equal(r.groups[0].accounts, MEMBERS);
    assert_int_equal(r.groups[0].quanta, 0);
    assert_true(r.groups[0].has_losing);
    assert_int_equal(r.groups[0].losing, 0);
    for (size_t i = 0; i < r.groups[0].part_count; i++) {
        assert_int_equal(r.groups[0].parts[i].quanta, 0);
    }
}

/* The fee of September, for the visits of July: one, two or three for each third of the members. */
static void a_dearer_fee_costs_each_visit_of_the_month(void **state)
{
    struct world *w = *state;
    char text[4096];
    live(w);
    (void)text_of(text, sizeof(text), 2, ", 1.50 EUR from 2026-09-01");
    struct ledger_backtest_query q = {bytes_text(text), bytes_text("2026-07"),
                                      bytes_text("0.50 EUR")};
    struct ledger_backtest_result r = run(w, q);
    const struct ledger_backtest_group *g = &r.groups[0];
    assert_int_equal(r.count, 1);
    assert_string_equal(world_text(w, g->total), "-15.00 EUR");
    assert_int_equal(g->losing, 10);
    assert_int_equal(g->part_count, 3);
    assert_string_equal(world_text(w, g->parts[0].average), "-1.50 EUR");
    assert_string_equal(world_text(w, g->parts[1].average), "-1.00 EUR");
    assert_string_equal(world_text(w, g->parts[2].average), "-0.50 EUR");
    q.loss = bytes_text("1.49 EUR");
    assert_int_equal(run(w, q).groups[0].losing, 5);
    q.loss = bytes_text("1.50 EUR");
    assert_int_equal(run(w, q).groups[0].losing, 0);
    q.loss = bytes_text("1 Wh"); /* nobody loses what he has not */
    assert_int_equal(run(w, q).groups[0].losing, 0);
    q.month = bytes_text("2026-06");
    assert_int_equal(run(w, q).groups[0].quanta, 0);
}

static void groups_under_five_are_not_told(void **state)
{
    (void)state;
    struct backtest_change changes[24];
    struct backtest_loss loss;
    struct ledger_backtest_result r;
    struct errtext why;
    struct arena a;
    struct world w;
    struct ledger_contract c;
    char text[4096];
    struct bytes first = bytes_text(text_of(text, sizeof(text), 1, ""));
    world_open_texts(&w, &first, 1);
    assert_true(ledger_contract_find(w.ledger, bytes_text("test.fee"), 0, &c));
    arena_init(&a, 1 << 20);
    assert_true(backtest_loss_parse(bytes_of("", 0), &loss));
    /* 4 of one institution, 5 of another, 15 of the third, of which 2 lose. */
    for (size_t i = 0; i < 24; i++) {
        changes[i] = (struct backtest_change){bytes_text(i < 4   ? "energie"
                                                         : i < 9 ? "social"
                                                                 : "ville"),
                                              0, i >= 22 ? -7 : 3};
    }
    assert_false(failed(backtest_groups(c.program, &loss, changes, 24, &a, &r, &why)));
    assert_int_equal(r.count, 2);
    assert_int_equal(r.hidden, 4);
    assert_int_equal(r.groups[0].accounts, 5);
    assert_true(r.groups[0].has_losing);
    assert_int_equal(r.groups[0].part_count, 1);
    assert_int_equal(r.groups[1].accounts, 15);
    assert_false(r.groups[1].has_losing);
    assert_int_equal(r.groups[1].losing, 0);
    assert_int_equal(r.groups[1].parts[0].quanta, (2 * -7 + 3 * 3) / 5);
    arena_done(&a);
    world_close(&w);
}

static void what_cannot_be_tried(void **state)
{
    struct world *w = *state;
    char good[4096];
    (void)text_of(good, sizeof(good), 2, "");
    const char *other = "rules 1\ncontract test.other version 1 effective 2026-01-01\n"
                        "party teller = \"teller\"\n"
                        "table seen [who: party] { times: int }\n"
                        "on look(who: party) signed by teller dated day(now, \"UTC\") {\n"
                        "  clause 1 \"One\"\n  set seen[who] = { times: 1 }\n}\n";
    const struct {
        const char *text, *month, *loss, *words;
    } cases[] = {
        {good, "2026-07", "", "one that is over"},
        {good, "2026-13", "", "one that is over"},
        {good, "2026-7", "", "one that is over"},
        {good, "2026-06", "5", "a sum is expected"},
        {good, "2026-06", "x EUR", "a sum is expected"},
        {good, "2026-06", "5. ", "a sum is expected"},
        {"rules 1\n", "2026-06", "", "2:"},
        {other, "2026-06", "", "a new contract"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ledger_backtest_query q = {bytes_text(cases[i].text), bytes_text(cases[i].month),
                                          bytes_text(cases[i].loss)};
        struct ledger_backtest *p = NULL;
        struct errtext why = {{0}};
        assert_int_equal(ledger_backtest_new(w->ledger, &q, &p, &why).code, ERR_INVALID);
        if (strstr(why.text, cases[i].words) == NULL) {
            fail_msg("'%s' is not in: %s", cases[i].words, why.text);
        }
    }
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, up, down)
    const struct CMUnitTest tests[] = {
        T(the_same_text_changes_nothing),
        T(a_dearer_fee_costs_each_visit_of_the_month),
        cmocka_unit_test(groups_under_five_are_not_told),
        T(what_cannot_be_tried),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
