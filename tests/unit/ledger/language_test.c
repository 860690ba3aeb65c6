/* A contract is compiled by the level of its deployment, and what level 2 brings holds on the real
 * state: across blocks, atomic requests and restarts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/block.h"
#include "rules/rules.h"
#include "world.h"

#define BY_TELLER " signed by teller dated day(now, \"UTC\") "
#define TRUTH(version)                                                                             \
    "rules 1 contract test.truth version " version " party teller = \"teller\"\n"                  \
    "on read(s: string)" BY_TELLER "{ let b = bool(s) }"

static const char CLUB[] = "rules 1 contract test.club version 1 effective 2026-01-01\n"
                           "measure EUR to 0.01 party teller = \"teller\"\n"
                           "parameter fee: EUR = 1 EUR\n"
                           "table member [who: party] max 2 { no: int }\n"
                           "table last { no: int }\n"
                           "account purse [who: party]: EUR overdraft unlimited account box: EUR\n"
                           "define next(): int = last.no + 1\n"
                           "on admit(who: party)" BY_TELLER "{\n"
                           "  set member[who] = { no: next() } set last.no = next() }\n"
                           "on leave(who: party)" BY_TELLER "{ remove member[who] }\n"
                           "on fix(x: EUR, d: date)" BY_TELLER "{ set fee = x from d }\n"
                           "on charge()" BY_TELLER "{\n"
                           "  for m in member { transfer fee * m.no from purse[m.who] to box } }\n";

static uint32_t next_serial(void)
{
    static uint32_t last;
    return ++last;
}

static struct plan of_majority(const char *action, struct bytes args)
{
    return (struct plan){.actions = {{"ledger", action, NULL, args}},
                         .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                         .signer_count = 2,
                         .on_behalf = "ledger.ville",
                         .serial = next_serial()};
}

static struct ledger_outcome deploy(struct world *w, const char *text)
{
    const struct plan plan = of_majority("contract_deploy", world_args_text(w, bytes_text(text)));
    return world_do(w, &plan);
}

static void raise_level(struct world *w)
{
    struct buf out;
    buf_init_in(&out, &w->arena, BLOCK_BYTES_MAX);
    rules_args_put_int(&out, "level", 2);
    const struct plan plan = of_majority("level_raise", arena_copy(&w->arena, buf_bytes(&out)));
    struct bytes envelope = world_envelope(w, &plan);
    struct block block = {.is_control = true,
                          .height = w->head.height + 1,
                          .time_ns = w->time_ns + 1000000000,
                          .envelopes = &envelope,
                          .envelope_count = 1};
    memcpy(block.previous, w->head.block_hash, sizeof block.previous);
    buf_clear(&out);
    block_encode(&block, &out);
    assert_int_equal(world_apply_block(w, buf_bytes(&out))->accepted, 1);
}

static struct plan of_teller(const char *contract, const char *action, const char *json)
{
    return (struct plan){.actions = {{contract, action, json}},
                         .signers = {KEY_TELLER},
                         .on_behalf = "teller",
                         .serial = next_serial()};
}

static struct ledger_outcome club(struct world *w, const char *action, const char *json)
{
    const struct plan plan = of_teller("test.club", action, json);
    return world_do(w, &plan);
}

static int read_capital(struct world *w)
{
    const struct plan plan = of_teller("test.truth", "read", "{\"s\":\"T\"}");
    return (int)world_do(w, &plan).end;
}

static void test_a_text_keeps_the_level_of_its_deployment(void **state)
{
    struct world w;
    world_open(&w, NULL, 0);
    assert_int_equal(deploy(&w, TRUTH("1 effective 2026-01-01")).end, LEDGER_ACCEPTED);
    assert_string_equal(world_text(&w, deploy(&w, CLUB).text),
                        "3:1: a declaration is expected here: measure, party, term, record, table, "
                        "uses, account, on, test");
    raise_level(&w);
    assert_int_equal(deploy(&w, CLUB).end, LEDGER_ACCEPTED);
    world_restart(&w);
    assert_int_equal(read_capital(&w), LEDGER_ACCEPTED);
    assert_int_equal(deploy(&w, TRUTH("2 effective 2026-01-01 replaces 1")).end, LEDGER_ACCEPTED);
    world_restart(&w);
    assert_int_equal(read_capital(&w), LEDGER_FAULT);
    world_close(&w);
}

static void assert_only_row(struct world *w, const char *table, const char *json)
{
    const struct ledger_rows_query q = {.place = {bytes_text("test.club"), bytes_text(table)}};
    struct ledger_rows rows;
    struct errtext why;
    assert_false(failed(ledger_query_rows(w->ledger, &q, &w->arena, &rows, &why)));
    assert_int_equal(rows.count, 1);
    assert_string_equal(world_text(w, rows.json[0]), json);
}

static void test_walks_single_rows_and_parameters_on_the_state(void **state)
{
    struct world w;
    world_open_at(&w, 2, NULL, 0);
    assert_int_equal(deploy(&w, CLUB).end, LEDGER_ACCEPTED);
    assert_int_equal(club(&w, "admit", "{\"who\":\"bob\"}").end, LEDGER_ACCEPTED);
    struct plan two = of_teller("test.club", "admit", "{\"who\":\"eve\"}");
    two.actions[1] = (struct action){"test.club", "admit", "{\"who\":\"zoe\"}"};
    two.atomic = true;
    assert_string_equal(world_text(&w, world_do(&w, &two).clause), "0.7");
    assert_int_equal(club(&w, "admit", "{\"who\":\"ann\"}").end, LEDGER_ACCEPTED);
    world_restart(&w);
    assert_string_equal(world_text(&w, club(&w, "admit", "{\"who\":\"eve\"}").text),
                        "member is full (at most 2 rows)");
    assert_int_equal(club(&w, "leave", "{\"who\":\"bob\"}").end, LEDGER_ACCEPTED);
    assert_int_equal(club(&w, "admit", "{\"who\":\"eve\"}").end, LEDGER_ACCEPTED);
    assert_int_equal(club(&w, "fix", "{\"x\":\"2 EUR\",\"d\":\"2026-07-15\"}").end,
                     LEDGER_ACCEPTED);
    const uint64_t charged = club(&w, "charge", "{}").position;
    assert_string_equal(world_balance(&w, "test.club", "box"), "10.00 EUR");
    assert_only_row(&w, "last", "{\"key\":[],\"row\":{\"no\":3}}");
    assert_only_row(&w, "fee", "{\"key\":[\"2026-07-15\"],\"row\":{\"value\":\"2.00 EUR\"}}");
    assert_int_equal(club(&w, "fix", "{\"x\":\"9 EUR\",\"d\":\"2026-07-15\"}").end,
                     LEDGER_ACCEPTED);
    for (uint64_t position = 1; position <= charged; position++) {
        struct ledger_explanation told;
        struct errtext why;
        if (failed(ledger_explain(w.ledger, position, &w.arena, &told, &why))) {
            fail_msg("position %llu: %s", (unsigned long long)position, why.text);
        }
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_text_keeps_the_level_of_its_deployment),
        cmocka_unit_test(test_walks_single_rows_and_parameters_on_the_state),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
