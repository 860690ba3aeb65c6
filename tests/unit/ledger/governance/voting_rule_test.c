/* For every action that can be proposed, the rule that readers are told predicts the outcome. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "council.h"
#include "crypto/cert.h"
#include "ledger/governance/govern_deed.h"
#include "rules/rules.h"

enum { DAY_S = 86400, CLOSES_S = 15 * DAY_S, KEY_SIGRA = KEY_SPARE };

static const char ALARM[] =
    "rules 1\ncontract alarm version 1 effective 2026-07-01\nparty teller = \"teller\"\n"
    "on arm() signed by teller dated day(now, \"UTC\") {\n"
    "  clause 1 \"It rings later\"\n  schedule ring() at now + duration(\"60s\")\n}\n"
    "on ring() signed by clock {\n  clause 2 \"It is broken\"\n  require false else "
    "\"broken\"\n}\n";

static struct world w;
static uint64_t last;  /* proposal */
static uint64_t tried; /* actions, as a bit set */

static uint32_t next_serial(void)
{
    static uint32_t serial;
    return ++serial;
}

/* ---- requests ---- */

/* "name", "value", ...: a key is given by its number. */
static struct bytes args_of(const char *const *pairs)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    for (; pairs[0] != NULL; pairs += 2) {
        const enum rules_arg_kind kind = govern_arg_kind(bytes_text(pairs[0]));
        uint8_t key[SIGN_PUBLIC_SIZE];
        if (kind == RULES_ARG_INT) {
            rules_args_put_int(&args, pairs[0], strtoll(pairs[1], NULL, 10));
        } else if (kind == RULES_ARG_OCTETS) {
            sign_key_public(w.keys[KEY_SPARE + strtol(pairs[1], NULL, 10)], key);
            rules_args_put_octets(&args, pairs[0], bytes_of(key, sizeof key));
        } else {
            rules_args_put_text(&args, pairs[0], bytes_text(pairs[1]));
        }
    }
    return council_args(&w, &args);
}
#define ARGS(...) args_of((const char *const[]){__VA_ARGS__, NULL})

static const char *digits(uint64_t number)
{
    return arena_printf(&w.arena, "%llu", (unsigned long long)number);
}

static struct bytes newcomer(void)
{
    struct cert_key *key = cert_key_generate();
    struct cert *ca = NULL;
    struct buf der;
    struct buf args;
    assert_false(failed(cert_make_ca("sigra", key, 1000000000, 3000000000, &ca)));
    buf_init(&der, CERT_BYTES_MAX);
    cert_der(ca, &der);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_octets(&args, "certificate", buf_bytes(&der));
    buf_put_bytes(&args, ARGS("institution", "sigra", "key", "0"));
    buf_done(&der);
    cert_free(ca);
    cert_key_free(key);
    return council_args(&w, &args);
}

static void send_as(struct plan plan, const char *institution)
{
    plan.signers[0] = (enum world_key)KEY_SIGRA;
    for (size_t i = 0; i < 3; i++) {
        plan.signers[0] =
            strcmp(council_name(3, i), institution) == 0 ? council_key(3, i) : plan.signers[0];
    }
    plan.on_behalf = arena_printf(&w.arena, "ledger.%s", institution);
    const struct ledger_outcome o = world_do(&w, &plan);
    if (o.end != LEDGER_ACCEPTED) {
        fail_msg("after proposal %s: %s", digits(last), world_text(&w, o.text));
    }
}

static struct ledger_proposal propose(const struct ask *ask)
{
    send_as(council_propose(&w, next_serial(), ask), "energie");
    return council_show(&w, ++last);
}

static enum ledger_proposal_state vote(struct bytes institution, const char *ballot)
{
    send_as(council_vote(&w, next_serial(), last, ballot), world_text(&w, institution));
    return council_show(&w, last).state;
}

/* The next block has this time. */
static void block_at(int64_t seconds)
{
    w.time_ns = (uint64_t)(seconds - 1) * 1000000000;
    (void)world_apply(&w, NULL, 0);
}

/* ---- the rule against the outcome ---- */

static void try_each_no(const struct ask *ask)
{
    for (size_t i = 1, members = 2; i < members; i++) {
        const struct ledger_proposal p = propose(ask);
        const struct bytes who = p.votes[i].institution;
        const bool counts = !bytes_equal(who, p.rule.not_counted);
        const size_t left = p.vote_count - (p.rule.not_counted.size > 0) - counts;
        const bool vetoes = p.rule.any_veto || bytes_equal(who, p.rule.veto);
        const bool ends = vetoes || left < p.rule.needed;
        assert_int_equal(vote(who, "no"), ends ? PROPOSAL_REFUSED : PROPOSAL_OPEN);
        assert_int_equal(council_show(&w, last).vetoed, vetoes);
        if (!ends) {
            send_as(council_withdraw(&w, next_serial(), last), "energie");
        }
        members = p.vote_count;
    }
}

/* From the last name on, so that the institution concerned votes early. */
static struct ledger_rule decide_ask(const struct ask *ask)
{
    try_each_no(ask);
    const struct ledger_proposal p = propose(ask);
    uint32_t yes = 1;
    for (size_t i = p.vote_count - 1; yes < p.rule.needed; i--) {
        yes += !bytes_equal(p.votes[i].institution, p.rule.not_counted);
        const bool ends = yes == p.rule.needed && p.rule.earliest == 0;
        assert_int_equal(vote(p.votes[i].institution, "yes"),
                         ends ? PROPOSAL_EXECUTED : PROPOSAL_OPEN);
    }
    if (p.rule.earliest != 0) {
        block_at(p.rule.earliest - 1);
        assert_int_equal(council_show(&w, last).ended_height, 0);
        block_at(p.rule.earliest);
    }
    const struct ledger_proposal ended = council_show(&w, last);
    assert_int_equal(ended.state, PROPOSAL_EXECUTED);
    assert_int_equal(ended.rule.needed, 0);
    assert_int_equal(ended.current_value.size, 0);
    tried |= UINT64_C(1) << deed_action(p.action);
    block_at(council_now(&w) + 1); /* for what takes effect in the next block */
    return p.rule;
}

static struct ledger_rule decide(const char *action, struct bytes args)
{
    return decide_ask(&(struct ask){.action = action, .args = args, .closes = CLOSES_S});
}

static struct ledger_rule set(const char *name, const char *value)
{
    return decide("setting_change", ARGS("name", name, "value", value));
}

/* ---- all actions ---- */

static uint64_t arm(void)
{
    const struct plan plan = {.actions = {{"alarm", "arm", "{}"}},
                              .signers = {KEY_TELLER},
                              .on_behalf = "teller",
                              .serial = next_serial()};
    assert_int_equal(world_do(&w, &plan).end, LEDGER_ACCEPTED);
    return w.head.position - 1;
}

static void decide_on_contracts(void)
{
    const struct ask later = {.action = "contract_deploy",
                              .args = ARGS("text", ALARM),
                              .closes = DAY_S,
                              .from = 2 * DAY_S};
    assert_int_not_equal(decide_ask(&later).earliest, 0);
    decide("policy_set", ARGS("contract", "alarm", "version", "1", "policy", "x"));
    const uint64_t first = arm();
    block_at(council_now(&w) + 120);
    decide("timer_abandon", ARGS("contract", "alarm", "position", digits(w.head.position - 1)));
    decide("erase", ARGS("position", digits(first)));
    decide("erase_list", ARGS("positions", digits(arm())));
    decide("timer_cancel", ARGS("contract", "alarm"));
    decide("contract_pause", ARGS("contract", "alarm"));
    decide("contract_resume", ARGS("contract", "alarm", "grace", "0"));
    char until[11];
    rules_day_print((int32_t)(council_now(&w) / DAY_S + 10), until);
    decide("sight_grant",
           ARGS("party", "enedis", "contract", "alarm", "place", "*", "until", until));
    decide("measure_add", ARGS("line", "measure CHF to 0.01"));
    decide("name_assign", ARGS("party", "lea", "institution", "ville"));
}

static void decide_on_members(void)
{
    set("agree_node_remove", "all_but_concerned");
    set("agree_institution_remove", "all_but_concerned");
    decide("node_update", council_address(&w, 9000));
    decide("node_add", ARGS("institution", "ville", "name", "four", "peer", "127.0.0.1:7004",
                            "client", "127.0.0.1:8004", "transport_key", "1", "head_key", "2"));
    decide("node_promote", ARGS("node", "4"));
    const struct ledger_rule demotion = decide("node_demote", ARGS("node", "4"));
    assert_string_equal(world_text(&w, demotion.not_counted), "ville");
    decide("node_replace", ARGS("node", "4", "name", "five", "peer", "127.0.0.1:7005", "client",
                                "127.0.0.1:8005", "transport_key", "3", "head_key", "4"));
    decide("node_remove", ARGS("node", "5"));
    decide("institution_add", newcomer());
    const struct bytes key = ARGS("party", "shop", "key", "5");
    send_as((struct plan){.actions = {{"ledger", "party_add", NULL, key}}, .serial = next_serial()},
            "sigra");
    assert_int_equal(decide("institution_remove", ARGS("institution", "sigra")).needed, 3);
    decide("key_revoke", key);
}

static void decide_on_history(void)
{
    assert_true(set("history_days", "400").any_veto);
    assert_false(set("history_days", "500").any_veto);
    const struct ledger_head old = w.head;
    block_at(council_now(&w) + 501 * DAY_S);
    const struct bytes key = ARGS("institution", "social", "key", "6");
    assert_string_equal(world_text(&w, decide("keys_restore", key).veto), "social");
    w.keys[KEY_GOVERN_SOCIAL] = w.keys[KEY_SPARE + 6];
    assert_true(decide("prune", ARGS("height", digits(old.height), "position", digits(old.position),
                                     "time", digits(old.time_ns / 1000000000)))
                    .any_veto);
}

static void the_stated_rule_is_what_happens(void **state)
{
    size_t count = 0;
    const struct action_form *forms = deed_action_forms(&count);
    (void)state;
    council_open(&w, 3);
    for (uint32_t level = 3; level <= 5; level++) {
        council_raise(&w, level);
    }
    struct sign_key *replaced = w.keys[KEY_GOVERN_SOCIAL];
    decide_on_contracts();
    decide_on_members();
    decide_on_history();
    w.keys[KEY_GOVERN_SOCIAL] = replaced; /* each key is freed once */
    for (const struct action_form *form = forms; form < forms + count; form++) {
        if (deed_is_voted_on(form, UINT32_MAX) && (tried & (UINT64_C(1) << form->action)) == 0) {
            fail_msg("the voting rule of %s is not tested", form->name);
        }
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_stated_rule_is_what_happens)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
