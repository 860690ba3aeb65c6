/* What a call that has failed at several nodes says in the end. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "clients/core/call_failures.h"

static const struct client_setback DOWN = {.reached = false};
static const struct client_setback SILENT = {.reached = true};
static const struct client_setback NOT_NOW = {.reached = true, .reason = REASON_NO_LEADER};
static const struct client_setback NOT_HERE = {.reached = true, .reason = REASON_OTHERS_DATA};

static void a_node_that_is_down_does_not_hide_a_refusal(void **state)
{
    (void)state;
    struct call_failures f = {0};
    call_failures_add(&f, &NOT_NOW, "a: clocks disagree");
    call_failures_add(&f, &DOWN, "b: connection refused");
    const struct client_result r = call_failures_result(&f, &DOWN, "b: connection refused");
    assert_string_equal(r.text, "a: clocks disagree");
    assert_int_equal(r.refusal.reason, REASON_NO_LEADER);
}

static void an_attempt_in_doubt_keeps_the_call_in_doubt(void **state)
{
    (void)state;
    struct call_failures f = {0};
    call_failures_add(&f, &SILENT, "a: timeout");
    call_failures_add(&f, &NOT_NOW, "b: clocks disagree");
    assert_int_equal(call_failures_result(&f, &NOT_NOW, "").refusal.reason, REASON_NONE);
    call_failures_add(&f, &DOWN, "c: connection refused");
    assert_int_equal(call_failures_result(&f, &DOWN, "").refusal.reason, REASON_NONE);
}

static void a_refusal_to_show_names_the_node_that_failed(void **state)
{
    (void)state;
    struct call_failures f = {0};
    char text[CLIENT_TEXT_MAX];
    call_failures_add(&f, &NOT_HERE, "b: not yours");
    assert_string_equal(call_failures_qualify(&f, "not yours", text), "not yours");
    call_failures_add(&f, &DOWN, "a: connection refused");
    assert_string_equal(call_failures_qualify(&f, "not yours", text),
                        "not yours (another node may show it: a: connection refused)");
    assert_int_equal(call_failures_result(&f, &DOWN, "").refusal.reason, REASON_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_that_is_down_does_not_hide_a_refusal),
        cmocka_unit_test(an_attempt_in_doubt_keeps_the_call_in_doubt),
        cmocka_unit_test(a_refusal_to_show_names_the_node_that_failed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
