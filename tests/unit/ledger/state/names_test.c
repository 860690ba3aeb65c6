/* Whose a name is: of the institution whose party has brought it in, until a majority says
 * otherwise. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "rules/rules.h"
#include "world.h"

static uint32_t serial; /* of requests */

/* At that level, with transfers that an office of ville signs. */
static struct world *found(uint32_t level)
{
    static const char *const CONTRACTS[] = {"contracts/transfer.rules"};
    static struct world w;
    world_open_at(&w, level, CONTRACTS, 1);
    serial = 0;
    return &w;
}

static int up(void **state)
{
    *state = found(2);
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static void assert_done(struct world *w, struct plan plan, const char *clause)
{
    serial++;
    plan.id = 9;
    plan.serial = serial;
    const struct ledger_outcome o = world_do(w, &plan);
    assert_string_equal(world_text(w, o.clause), clause);
}

static void pay(struct world *w, const char *from, const char *to)
{
    struct plan plan = {.signers = {KEY_PMO}, .on_behalf = "pmo.roquefort"};
    plan.actions[0] = (struct action){
        "transfer.roquefort", "pay",
        arena_printf(&w->arena, "{\"debtor\":\"%s\",\"creditor\":\"%s\",\"amount\":\"1.00 EUR\"}",
                     from, to)};
    assert_done(w, plan, "");
}

static void register_by(struct world *w, enum world_key officer, const char *on_behalf,
                        const char *name, enum world_key key, const char *clause)
{
    struct plan plan = {.signers = {officer}, .on_behalf = on_behalf};
    plan.actions[0] = (struct action){"ledger", "party_add", NULL, world_args_key(w, name, key)};
    assert_done(w, plan, clause);
}

static void assign(struct world *w, const char *name, const char *institution, const char *clause)
{
    struct buf args;
    struct plan plan = {.signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                        .signer_count = 2,
                        .on_behalf = "ledger.ville"};
    buf_init(&args, 1024);
    rules_args_put_text(&args, "institution", bytes_text(institution));
    rules_args_put_text(&args, "party", bytes_text(name));
    plan.actions[0] =
        (struct action){"ledger", "name_assign", NULL, arena_copy(&w->arena, buf_bytes(&args))};
    buf_done(&args);
    assert_done(w, plan, clause);
}

static void who_brings_a_name_in_has_it(void **state)
{
    struct world *w = *state;
    pay(w, "lea", "mill");
    register_by(w, KEY_OFFICER_ENERGIE, "ledger.energie.anne", "lea", KEY_SPARE, "2.4");
    world_restart(w);
    register_by(w, KEY_OFFICER_ENERGIE, "ledger.energie.anne", "mill", KEY_SPARE, "2.4");
    register_by(w, KEY_OFFICER_VILLE, "ledger.ville.anne", "lea", KEY_SPARE, "");
    register_by(w, KEY_OFFICER_ENERGIE, "ledger.energie.anne", "new", KEY_SPARE + 1, "");
}

/* A key of whoever had it wrongly signs nothing more. */
static void a_majority_gives_a_name_back(void **state)
{
    struct world *w = *state;
    struct ledger_party party;
    register_by(w, KEY_OFFICER_ENERGIE, "ledger.energie.anne", "lea", KEY_SPARE, "");
    assign(w, "lea", "ville", "");
    assert_true(ledger_party_find(w->ledger, bytes_text("lea"), &party));
    assert_true(bytes_equal(party.institution, bytes_text("ville")));
    assert_int_not_equal(party.keys[0].revoked_height, 0);
    assign(w, "lea", "ville", "28.3");
    assign(w, "lea", "nobody", "28.1");
    assign(w, "ledger.ville", "social", "28.2");
    world_restart(w);
    assert_true(ledger_party_find(w->ledger, bytes_text("lea"), &party));
    assert_true(bytes_equal(party.institution, bytes_text("ville")));
}

static void level_1_knows_no_owners(void **state)
{
    struct world *w = found(1);
    (void)state;
    pay(w, "lea", "mill");
    register_by(w, KEY_OFFICER_ENERGIE, "ledger.energie.anne", "lea", KEY_SPARE, "");
    world_close(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(who_brings_a_name_in_has_it, up, down),
        cmocka_unit_test_setup_teardown(a_majority_gives_a_name_back, up, down),
        cmocka_unit_test(level_1_knows_no_owners),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
