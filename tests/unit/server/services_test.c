/* What the services say about a request. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "proto/service.h"
#include "server/parts.h"
#include "server/service/answers.h"

/* The largest answer that contracts can cause: every event refused, each with a long reason. */
static void every_answer_fits_a_message(void **state)
{
    (void)state;
    static char long_reason[2000];
    memset(long_reason, 'x', sizeof long_reason - 1);
    const struct ledger_outcome refused = {
        .end = LEDGER_REJECTED,
        .clause = bytes_text("0.4"),
        .contract = bytes_text("a.contract.with.a.name.as.long.as.names.may.be.in.this.ledger.xx"),
        .action = bytes_text("an_event_with_a_name_as_long_as_it_may_b"),
    };
    struct ledger_outcome *outcomes = mem_new(EVENTS_MAX, sizeof *outcomes);
    struct ledger_answer answer = {.outcomes = outcomes, .outcome_count = EVENTS_MAX};
    static const struct {
        size_t reason;
        bool kept;
    } cases[] = {{20, true}, {sizeof long_reason - 1, false}};
    for (size_t c = 0; c < 2; c++) {
        struct arena a;
        struct buf reply;
        struct submit_reply *read;
        struct errtext why;
        arena_init(&a, 64 << 20);
        buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
        for (size_t i = 0; i < EVENTS_MAX; i++) {
            outcomes[i] = refused;
            outcomes[i].position = i;
            outcomes[i].text = bytes_of(long_reason, cases[c].reason);
        }
        services_answer(&answer, false, bytes_of(NULL, 0), &a, &reply);
        assert_false(reply.overflow);
        assert_false(failed(submit_reply_decode(buf_bytes(&reply), &a, &read, &why)));
        assert_int_equal(read->outcome_count, EVENTS_MAX);
        assert_int_equal(read->outcomes[EVENTS_MAX - 1].position, EVENTS_MAX - 1);
        assert_int_equal(read->outcomes[0].text.size, cases[c].kept ? cases[c].reason : 0);
        buf_done(&reply);
        arena_done(&a);
    }
    free(outcomes);
}

static void every_reason_is_a_text_for_clients(void **state)
{
    static const char REASON[] = "args.b\0c: \xc3\xa9, \xff, \xe2\x82";
    struct ledger_outcome refused = {.end = LEDGER_REJECTED,
                                     .text = bytes_of(REASON, sizeof REASON - 1)};
    const struct ledger_answer answer = {.outcomes = &refused, .outcome_count = 1};
    struct submit_reply *reply;
    struct errtext why;
    struct arena a;
    struct buf wire;
    (void)state;
    arena_init(&a, 1 << 20);
    buf_init_in(&wire, &a, 4096);
    services_answer(&answer, false, bytes_of(NULL, 0), &a, &wire);
    assert_false(failed(submit_reply_decode(buf_bytes(&wire), &a, &reply, &why)));
    assert_string_equal(arena_text(&a, reply->outcomes[0].text),
                        "args.b\\u0000c: \xc3\xa9, ?, ??");
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_answer_fits_a_message),
                                       cmocka_unit_test(every_reason_is_a_text_for_clients)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
