/* Authorities and certificates that end: one alarm, which is new at each step and at no other
 * moment. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "server/monitor/expiry.h"
#include "server/parts.h"

enum { HERE = 1, DAY_S = 86400 };

static uint64_t now_ns;

static uint64_t now(void *ctx)
{
    (void)ctx;
    return now_ns;
}

static int set_up(void **state)
{
    struct node *n = mem_new(1, sizeof *n);
    n->clock = (struct clock){.monotonic_ns = now, .wall_ns = now};
    n->members.rows[0] = (struct ledger_node){
        .id = HERE, .institution = bytes_text("ville"), .name = bytes_text("ville2")};
    n->members.count = 1;
    n->told[0].id = HERE;
    now_ns = NS_PER_S;
    *state = n;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static const struct raised *raised(const struct node *n)
{
    const struct raised *found = NULL;
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        if (n->raised[i].since_ns != 0) {
            assert_null(found);
            found = &n->raised[i];
        }
    }
    return found;
}

static void days_are_whole_and_rounded_down(void **state)
{
    (void)state;
    assert_int_equal(expiry_days(5 * DAY_S, 0), 5);
    assert_int_equal(expiry_days(5 * DAY_S, 1), 4);
    assert_int_equal(expiry_days(5 * DAY_S, 5 * DAY_S), 0);
    assert_int_equal(expiry_days(5 * DAY_S, 5 * DAY_S + 1), -1);
    assert_int_equal(expiry_days(0, DAY_S), -1);
    assert_int_equal(expiry_days(0, DAY_S + 1), -2);
}

static void each_step_begins_on_its_day(void **state)
{
    static const int STEPS[] = {180, 60, 30, 14, 7, 0};
    (void)state;
    assert_null(expiry_step(INT64_MAX));
    assert_null(expiry_step(180));
    for (size_t i = 0; i < sizeof STEPS / sizeof *STEPS; i++) {
        assert_int_equal(expiry_step(STEPS[i] - 1)->days, STEPS[i]);
        assert_true(i == 0 || expiry_step(STEPS[i])->days == STEPS[i - 1]);
    }
    assert_int_equal(expiry_step(INT64_MIN)->days, 0);
    assert_int_equal(expiry_step(30)->weight, EXPIRY_INFO);
    assert_int_equal(expiry_step(29)->weight, EXPIRY_WARNING);
    assert_int_equal(expiry_step(7)->weight, EXPIRY_WARNING);
    assert_int_equal(expiry_step(6)->weight, EXPIRY_CRITICAL);
}

/* What was written to standard error meanwhile: the log. */
struct caught {
    FILE *file;
    int before;
};

static struct caught catch_log(void)
{
    struct caught c = {tmpfile(), dup(STDERR_FILENO)};
    assert_non_null(c.file);
    assert_int_equal(dup2(fileno(c.file), STDERR_FILENO), STDERR_FILENO);
    return c;
}

static void caught_read(struct caught *c, char *ret, size_t size)
{
    dup2(c->before, STDERR_FILENO);
    close(c->before);
    rewind(c->file);
    ret[fread(ret, 1, size - 1, c->file)] = '\0';
    (void)fclose(c->file);
}

static size_t count_of(const char *text, const char *word)
{
    size_t count = 0;
    for (; (text = strstr(text, word)) != NULL; text++) {
        count++;
    }
    return count;
}

/* Half a year, told three times a day: since when it is, and the log, change at the steps alone. */
static void it_is_heard_anew_at_each_step(void **state)
{
    struct node *n = *state;
    char log[8192];
    uint64_t since_ns = 0;
    int changes = 0;
    struct caught c = catch_log();
    for (int64_t days = 200; days >= -3; days--) {
        for (int i = 0; i < 3; i++) {
            now_ns += 8 * 3600 * NS_PER_S;
            expiry_update_alarm(n, ALARM_AUTHORITY, &n->members.rows[0], days);
            const struct raised *r = raised(n);
            changes += r != NULL && r->since_ns != since_ns;
            since_ns = r == NULL ? 0 : r->since_ns;
        }
    }
    caught_read(&c, log, sizeof log);
    assert_int_equal(changes, 6);
    assert_int_equal(count_of(log, "alarm: the authority of ville has "), 6);
    assert_non_null(strstr(log, "has 179 days left: then none"));
    assert_non_null(strstr(log, "has 6 days left: then none"));
    assert_non_null(strstr(log, "has ended: none"));
    assert_int_equal(count_of(log, "`concordat ca add keys/ville-next/ca.crt --as ville`"), 6);
}

static void a_renewed_certificate_ends_the_alarm(void **state)
{
    struct node *n = *state;
    n->told[0].certificate_days_left = 1;
    expiry_second(n);
    assert_string_equal(raised(n)->text, "the certificate of ville2 has 1 day left");
    n->told[0].certificate_days_left = 0;
    expiry_second(n);
    assert_string_equal(raised(n)->text, "the certificate of ville2 has less than a day left");
    n->told[0].certificate_days_left = 825;
    expiry_second(n);
    assert_null(raised(n));
}

static void the_remedy_is_ready_to_type(void **state)
{
    struct node *n = *state;
    struct arena a;
    arena_init(&a, 1 << 16);
    const char *remedy = alarm_remedy(ALARM_CERTIFICATE, &n->members.rows[0], &a);
    assert_non_null(strstr(
        remedy, "`concordat node keygen ville2 --institution-dir keys/ville --dir node --renew`"));
    assert_string_equal(alarm_fill(&a, "NODE, NODE", "NODE", bytes_text("NODE2")), "NODE2, NODE2");
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(days_are_whole_and_rounded_down),
        cmocka_unit_test(each_step_begins_on_its_day),
        cmocka_unit_test_setup_teardown(it_is_heard_anew_at_each_step, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_renewed_certificate_ends_the_alarm, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_remedy_is_ready_to_type, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
