/* Proposals of the institutions: who votes, when they are executed, how they end. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "council.h"
#include "ledger/apply/simulate.h"
#include "rules/rules.h"

enum { ENERGIE, SOCIAL, VILLE };

static uint32_t serial; /* of requests */

static int up(void **state)
{
    static struct world w;
    council_open(&w, 3);
    serial = 1;
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

#define assert_text(b, text) assert_string_equal(world_text(w, b), text)

/* Signed by one institution. */
static struct plan by(struct plan plan, size_t institution)
{
    static const char *const PARTIES[] = {"ledger.energie", "ledger.social", "ledger.ville"};
    plan.signers[0] = council_key(3, institution);
    plan.on_behalf = PARTIES[institution];
    return plan;
}

static struct plan asking(struct world *w, size_t institution, struct ask ask)
{
    return by(council_propose(w, serial++, &ask), institution);
}

static struct ask deploy(struct world *w, uint64_t version)
{
    return (struct ask){"contract_deploy", council_contract(w, version), 3600};
}

static void accepted(struct world *w, struct plan plan)
{
    struct ledger_outcome o = world_do(w, &plan);
    if (o.end != LEDGER_ACCEPTED) {
        fail_msg("%s: clause %s: %s", plan.actions[0].name, world_text(w, o.clause),
                 world_text(w, o.text));
    }
}

static void rejected(struct world *w, struct plan plan, const char *clause, const char *words)
{
    struct ledger_outcome o = world_do(w, &plan);
    assert_int_equal(o.end, LEDGER_REJECTED);
    assert_text(o.clause, clause);
    if (strstr(world_text(w, o.text), words) == NULL) {
        fail_msg("'%s' is not in: %s", words, world_text(w, o.text));
    }
}

static void vote(struct world *w, size_t institution, uint64_t number, const char *what)
{
    accepted(w, by(council_vote(w, serial++, number, what), institution));
}

static uint64_t version_of(struct world *w)
{
    struct ledger_contract c;
    return ledger_contract_find(w->ledger, bytes_text("test.tiny"), 0, &c) ? c.version : 0;
}

static struct ledger_record last_record(struct world *w)
{
    struct ledger_records_query q = {.from = w->head.position - 1};
    struct ledger_records records;
    struct errtext why;
    assert_false(failed(ledger_query_records(w->ledger, &q, &w->arena, &records, &why)));
    return records.records[0];
}

/* An empty block so many seconds later. */
static void later(struct world *w, uint64_t seconds)
{
    w->time_ns += seconds * 1000000000;
    (void)world_apply(w, NULL, 0);
}

static void the_vote_that_reaches_the_threshold_executes(void **state)
{
    struct world *w = *state;
    accepted(w, asking(w, ENERGIE, deploy(w, 1)));
    struct ledger_proposal p = council_show(w, 1);
    assert_int_equal(p.state, PROPOSAL_OPEN);
    assert_text(p.institution, "energie");
    assert_text(p.action, "contract_deploy");
    assert_int_equal(p.needed, 2);
    assert_int_equal(p.vote_count, 3);
    assert_int_equal(p.votes[ENERGIE].ballot, BALLOT_YES);
    assert_int_equal(p.votes[SOCIAL].ballot, BALLOT_NONE);
    assert_text(p.votes[VILLE].institution, "ville");
    assert_int_equal(version_of(w), 0);
    world_restart(w);
    vote(w, SOCIAL, 1, "no");
    vote(w, SOCIAL, 1, "abstain");
    vote(w, SOCIAL, 1, "yes");
    assert_int_equal(version_of(w), 1);
    p = council_show(w, 1);
    assert_int_equal(p.state, PROPOSAL_EXECUTED);
    assert_int_equal(p.ended_height, w->head.height);
    assert_int_equal(p.votes[VILLE].ballot, BALLOT_NONE);
    const char *effects = world_text(w, last_record(w).effects_json);
    assert_ptr_equal(strstr(effects,
                            "[[\"vote\",\"21\",0,1,\"social\",\"yes\"],[\"proposal_end\","
                            "\"23\",0,1,\"executed\"],[\"contract\",\"1\",0,\"test.tiny\""),
                     effects);
    /* Nothing waits any more. */
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
    rejected(w, by(council_vote(w, serial++, 1, "no"), VILLE), "21.2",
             "ended in block 4: executed");
}

static void enough_signatures_decide_at_once(void **state)
{
    struct world *w = *state;
    struct plan plan = asking(w, ENERGIE, deploy(w, 1));
    plan.signers[1] = KEY_GOVERN_VILLE;
    plan.signer_count = 2;
    accepted(w, plan);
    assert_int_equal(version_of(w), 1);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_EXECUTED);
    /* Two institutions in one vote; an officer beside them has none. */
    accepted(w, asking(w, ENERGIE, deploy(w, 2)));
    plan = by(council_vote(w, serial++, 2, "yes"), VILLE);
    plan.signers[1] = KEY_OFFICER_SOCIAL;
    plan.signers[2] = KEY_GOVERN_ENERGIE;
    plan.signer_count = 3;
    accepted(w, plan);
    struct ledger_proposal p = council_show(w, 2);
    assert_int_equal(p.state, PROPOSAL_EXECUTED);
    assert_int_equal(p.votes[SOCIAL].ballot, BALLOT_NONE);
}

static struct bytes node_args(struct world *w, int64_t node)
{
    struct buf args;
    buf_init(&args, 64);
    rules_args_put_int(&args, "node", node);
    struct bytes copy = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return copy;
}

static void what_cannot_be_is_not_proposed(void **state)
{
    struct world *w = *state;
    const struct bytes tiny = council_contract(w, 1);
    const struct bytes none = bytes_of("", 0);
    char *note = arena_new(&w->arena, PROPOSAL_NOTE_BYTES_MAX + 2, 1);
    memset(note, 'x', PROPOSAL_NOTE_BYTES_MAX + 1);
    const struct {
        struct ask ask;
        const char *clause, *words;
    } cases[] = {
        {{"nothing", none, 60}, "0.1", "args.action: 'nothing' is not declared"},
        {{"contract_deploy", none, 60}, "0.1", "args.text: missing"},
        {{"level_raise", none, 60}, "20.1", "a block of its own"},
        {{"party_add", none, 60}, "20.1", "each institution's own decision"},
        {{"propose", none, 60}, "20.1", "each institution's own decision"},
        {{"contract_deploy", world_args_text(w, bytes_text("rules 1\n")), 60}, "1.1", "2:"},
        {{"node_demote", node_args(w, 1), 60}, "6.4", "voters would be left"},
        {{"node_remove", node_args(w, 9), 60}, "6.1", "there is no node 9"},
        {{"contract_deploy", tiny, 0}, "20.2", "args.closes"},
        {{"contract_deploy", tiny, 367 * 86400}, "20.2", "args.closes"},
        {{"contract_deploy", tiny, 60, 59}, "20.2", "args.from"},
        {{"contract_deploy", tiny, 60, 800 * 86400}, "20.2", "args.from"},
        {{"node_update", council_address(w, 9000), 60, 61}, "20.2", "the leader has to see"},
        {{"contract_deploy", tiny, 60, 0, note}, "20.4", "at most 1000 bytes"},
        {{"contract_deploy", tiny, 60, 0, NULL, "2026-07"}, "20.6", "a month that is over"},
        {{"contract_deploy", tiny, 60, 0, NULL, "2026-6-"}, "20.6", "a month that is over"},
        {{"node_update", council_address(w, 9000), 60, 0, NULL, "2026-06"}, "20.6", "contract"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        rejected(w, asking(w, VILLE, cases[i].ask), cases[i].clause, cases[i].words);
    }
    struct plan officer = asking(w, VILLE, deploy(w, 1));
    officer.signers[0] = KEY_OFFICER_VILLE;
    officer.on_behalf = "ledger.ville.anne";
    rejected(w, officer, "3.5", "a governance key of ville");
    struct ledger_proposals all;
    struct ledger_proposals_query q = {.ended = true};
    struct errtext why;
    assert_false(failed(ledger_query_proposals(w->ledger, &q, &w->arena, &all, &why)));
    assert_int_equal(all.count, 0);
    assert_int_equal(version_of(w), 0);
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
}

static void one_institution_does_not_fill_the_list(void **state)
{
    struct world *w = *state;
    for (size_t i = 0; i < PROPOSALS_OWN_MAX; i++) {
        accepted(w, asking(w, VILLE, (struct ask){"node_update", council_address(w, 9000), 60}));
    }
    struct ask more = {"node_update", council_address(w, 9000), 60};
    rejected(w, asking(w, VILLE, more), "20.3", "8 of ville");
    accepted(w, asking(w, SOCIAL, more));
    accepted(w, by(council_withdraw(w, serial++, 3), VILLE));
    accepted(w, asking(w, VILLE, more));
    /* Pages: the open ones from a number on. */
    struct ledger_proposals_query q = {.from = 3, .limit = 6};
    struct ledger_proposals page;
    struct errtext why;
    assert_false(failed(ledger_query_proposals(w->ledger, &q, &w->arena, &page, &why)));
    assert_int_equal(page.count, 6);
    assert_int_equal(page.list[0].number, 4);
    assert_int_equal(page.next, 10);
    q.from = page.next;
    assert_false(failed(ledger_query_proposals(w->ledger, &q, &w->arena, &page, &why)));
    assert_int_equal(page.count, 1);
    assert_int_equal(page.next, 0);
    q = (struct ledger_proposals_query){.number = 11};
    assert_int_equal(ledger_query_proposals(w->ledger, &q, &w->arena, &page, &why).code,
                     ERR_NOT_FOUND);
}

static void few_texts_are_judged_in_one_block(void **state)
{
    struct world *w = *state;
    struct bytes block[3];
    for (size_t i = 0; i < 3; i++) {
        struct plan plan = asking(w, VILLE, deploy(w, 1));
        block[i] = world_envelope(w, &plan);
    }
    const struct ledger_result *r = world_apply(w, block, 3);
    assert_int_equal(r->accepted, 2);
    assert_text(r->applied[2].answer.outcomes[0].clause, "20.5");
    accepted(w, asking(w, VILLE, deploy(w, 1)));
}

static void votes_have_their_clauses(void **state)
{
    struct world *w = *state;
    accepted(w, asking(w, ENERGIE, deploy(w, 1)));
    rejected(w, by(council_vote(w, serial++, 2, "yes"), VILLE), "21.1", "there is no proposal 2");
    rejected(w, by(council_vote(w, serial++, 0, "yes"), VILLE), "21.1", "there is no proposal 0");
    rejected(w, by(council_vote(w, serial++, 1, "maybe"), VILLE), "21.3", "yes, no or abstain");
    rejected(w, by(council_withdraw(w, serial++, 1), VILLE), "22.1", "proposal 1 is of energie");
    vote(w, VILLE, 1, "no");
    assert_int_equal(council_show(w, 1).state, PROPOSAL_OPEN);
    vote(w, SOCIAL, 1, "abstain");
    assert_int_equal(council_show(w, 1).state, PROPOSAL_REFUSED);
    accepted(w, asking(w, ENERGIE, deploy(w, 1)));
    accepted(w, by(council_withdraw(w, serial++, 2), ENERGIE));
    assert_int_equal(council_show(w, 2).state, PROPOSAL_WITHDRAWN);
    rejected(w, by(council_withdraw(w, serial++, 2), ENERGIE), "21.2", "withdrawn");
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
    assert_int_equal(version_of(w), 0);
}

static void after_the_closing_date_it_has_ended(void **state)
{
    struct world *w = *state;
    accepted(w, asking(w, ENERGIE, deploy(w, 1)));
    struct ledger_proposal p = council_show(w, 1);
    assert_int_equal(ledger_timer_next_ns(w->ledger), (uint64_t)p.closes * 1000000000);
    later(w, 3500);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_OPEN);
    later(w, 100);
    p = council_show(w, 1);
    assert_int_equal(p.state, PROPOSAL_EXPIRED);
    struct ledger_record r = last_record(w);
    assert_int_equal(r.record.kind, RECORD_TIMER);
    assert_int_equal(r.record.schedule_position, p.position);
    assert_text(r.outcome.contract, "ledger");
    assert_text(r.effects_json, "[[\"proposal_end\",\"23\",0,1,\"expired\"]]");
    struct ledger_explanation x;
    struct errtext why = {{0}};
    assert_int_equal(ledger_explain(w->ledger, r.record.position, &w->arena, &x, &why).code,
                     ERR_NOT_FOUND);
    assert_non_null(strstr(why.text, "an action of the institutions"));
    rejected(w, by(council_vote(w, serial++, 1, "yes"), VILLE), "21.2", "expired");
}

static void it_takes_effect_at_its_date(void **state)
{
    struct world *w = *state;
    struct ask ask = deploy(w, 1);
    ask.from = 7200;
    accepted(w, asking(w, ENERGIE, ask));
    vote(w, VILLE, 1, "yes");
    assert_int_equal(council_show(w, 1).state, PROPOSAL_OPEN);
    rejected(w, by(council_withdraw(w, serial++, 1), ENERGIE), "22.2", "who has changed its mind");
    later(w, 3600);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_AGREED);
    assert_int_equal(version_of(w), 0);
    rejected(w, by(council_vote(w, serial++, 1, "no"), VILLE), "21.2", "closing date");
    world_restart(w);
    later(w, 3600);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_EXECUTED);
    assert_int_equal(version_of(w), 1);
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
}

static void what_is_not_possible_any_more_fails(void **state)
{
    struct world *w = *state;
    accepted(w, asking(w, ENERGIE, deploy(w, 1)));
    accepted(w, asking(w, SOCIAL, deploy(w, 1)));
    vote(w, VILLE, 1, "yes");
    vote(w, VILLE, 2, "yes");
    struct ledger_proposal p = council_show(w, 2);
    assert_int_equal(p.state, PROPOSAL_FAILED);
    assert_text(p.clause, "1.3");
    assert_text(p.why, "version 1 is not above version 1 on the ledger");
}

/* The leader asks before a request enters, also of one that only brings the last vote. */
static void a_leader_sees_what_a_vote_does_to_nodes(void **state)
{
    struct world *w = *state;
    struct ledger_node_ask ask;
    struct plan plan =
        asking(w, ENERGIE, (struct ask){"node_update", council_address(w, 9000), 60});
    ledger_node_asked(w->ledger, world_envelope(w, &plan), &w->arena, &ask);
    assert_int_equal(ask.deed, LEDGER_NODE_UPDATE);
    assert_true(ask.waits);
    accepted(w, plan);
    plan = by(council_vote(w, serial++, 1, "no"), VILLE);
    ledger_node_asked(w->ledger, world_envelope(w, &plan), &w->arena, &ask);
    assert_int_equal(ask.deed, LEDGER_NODE_NOTHING);
    plan = by(council_vote(w, serial++, 1, "yes"), VILLE);
    ledger_node_asked(w->ledger, world_envelope(w, &plan), &w->arena, &ask);
    assert_int_equal(ask.deed, LEDGER_NODE_UPDATE);
    assert_int_equal(ask.id, 1);
    assert_false(ask.waits);
    assert_false(ask.refused);
    accepted(w, plan);
    assert_text(ledger_node_find(w->ledger, 1)->client_address, "127.0.0.1:9000");
}

/* A dry run of an event fires the timers before it; those of institutions change nothing yet. */
static void a_dry_run_decides_no_proposal(void **state)
{
    struct world *w = *state;
    struct plan first = asking(w, ENERGIE, deploy(w, 1));
    first.signers[1] = KEY_GOVERN_VILLE;
    first.signer_count = 2;
    accepted(w, first);
    struct ask ask = deploy(w, 2);
    ask.from = 3600;
    accepted(w, asking(w, ENERGIE, ask));
    vote(w, VILLE, 2, "yes");
    struct plan look = {.actions = {{"test.tiny", "look", "{\"who\":\"anna\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 99};
    struct ledger_simulation_query q = {.envelope = world_envelope(w, &look),
                                        .now_ns = w->time_ns + UINT64_C(7200000000000)};
    struct ledger_simulation s;
    struct ledger_refusal no;
    assert_true(ledger_simulate(w->ledger, &q, &w->arena, &s, &no));
    assert_int_equal(s.count, 1);
    assert_int_equal(s.events[0].outcome.contract_version, 1);
    assert_int_equal(s.events[0].outcome.position, w->head.position + 1);
    assert_int_equal(version_of(w), 1);
    later(w, 7200);
    assert_int_equal(version_of(w), 2);
}

/* Five institutions decide that one leaves; what it had agreed to lacks its voice from then on. */
static void who_has_left_counts_no_more(void **state)
{
    enum { NORD = 1, SUD = 3, VILLE_OF_FIVE = 4 };
    struct world w_;
    struct world *w = &w_;
    struct buf args;
    (void)state;
    council_open(w, 5);
    struct ask asks[] = {deploy(w, 1), {"node_remove", node_args(w, 5), 3600}, {0}};
    buf_init(&args, 256);
    rules_args_put_text(&args, "institution", bytes_text("sud"));
    asks[2] = (struct ask){"institution_remove", arena_copy(&w->arena, buf_bytes(&args)), 3600};
    buf_done(&args);
    for (size_t i = 0; i < 3; i++) {
        struct plan plan = council_propose(w, serial++, &asks[i]);
        plan.signers[0] = council_key(5, SUD);
        plan.signers[1] = council_key(5, 0);
        plan.signers[2] = council_key(5, NORD);
        plan.signer_count = i == 0 ? 2 : 3;
        plan.on_behalf = "ledger.sud";
        accepted(w, plan);
    }
    struct ledger_proposal p = council_show(w, 1);
    assert_int_equal(council_show(w, 3).state, PROPOSAL_EXECUTED);
    assert_int_equal(p.vote_count, 4);
    assert_int_equal(p.needed, 3);
    for (size_t i = 0; i < p.vote_count; i++) {
        assert_string_not_equal(world_text(w, p.votes[i].institution), "sud");
        assert_int_equal(p.votes[i].ballot, i < 1 ? BALLOT_YES : BALLOT_NONE);
    }
    struct plan late = council_vote(w, serial++, 1, "yes");
    late.signers[0] = council_key(5, SUD);
    late.on_behalf = "ledger.sud";
    rejected(w, late, "0.2", "sud has left the ledger");
    struct plan second = council_vote(w, serial++, 1, "yes");
    second.signers[0] = council_key(5, NORD);
    second.on_behalf = "ledger.nord";
    accepted(w, second);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_OPEN);
    struct plan third = council_vote(w, serial++, 1, "yes");
    third.signers[0] = council_key(5, VILLE_OF_FIVE);
    third.on_behalf = "ledger.ville";
    accepted(w, third);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_EXECUTED);
    world_close(w);
}

static void the_first_level_knows_no_proposals(void **state)
{
    struct world w_;
    struct world *w = &w_;
    (void)state;
    world_open_texts(w, NULL, 0);
    rejected(w, asking(w, ENERGIE, deploy(w, 1)), "0.1", "event: 'propose' is not declared");
    rejected(w, by(council_vote(w, serial++, 1, "yes"), VILLE), "0.1",
             "event: 'vote' is not declared");
    world_close(w);
}

/* ---- predecessors ---- */

static int up_at_level_5(void **state)
{
    up(state);
    for (uint32_t level = 3; level <= 5; level++) {
        council_raise(*state, level);
    }
    return 0;
}

static struct plan following(struct world *w, int64_t after, struct ask ask)
{
    ask.after = after;
    return asking(w, ENERGIE, ask);
}

/* Versions 1 to 3 as proposals 1 to 3. */
static void propose_chain(struct world *w)
{
    for (int64_t i = 0; i < 3; i++) {
        accepted(w, following(w, i, deploy(w, (uint64_t)i + 1)));
    }
}

/* The blocks that a leader makes for timers that are due at once. */
static void fire_timers(struct world *w)
{
    while (ledger_timer_next_ns(w->ledger) <= w->time_ns + 1) {
        later(w, 0);
    }
}

static void a_chain_is_executed_in_any_order_of_votes(void **state)
{
    static const uint64_t ORDERS[][3] = {{1, 2, 3}, {1, 3, 2}, {2, 1, 3},
                                         {2, 3, 1}, {3, 1, 2}, {3, 2, 1}};
    for (size_t i = 0; i < 2 * 6; i++) {
        up_at_level_5(state);
        struct world *w = *state;
        propose_chain(w);
        for (size_t k = 0; k < 3; k++) {
            vote(w, VILLE, ORDERS[i / 2][k], "yes");
            world_restart(w);
            if (i % 2 == 0) { /* else the next vote comes before the timer */
                fire_timers(w);
            }
        }
        fire_timers(w);
        assert_int_equal(version_of(w), 3);
        assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
        down(state);
    }
}

static void a_block_executes_one_proposal_of_a_chain(void **state)
{
    struct world *w = *state;
    struct bytes block[3];
    propose_chain(w);
    for (size_t i = 0; i < 3; i++) {
        const struct plan plan = by(council_vote(w, serial++, i + 1, "yes"), VILLE);
        block[i] = world_envelope(w, &plan);
    }
    assert_int_equal(world_apply(w, block, 3)->accepted, 3);
    for (uint64_t version = 1; version <= 3; version++) {
        assert_int_equal(version_of(w), version);
        later(w, 0);
    }
}

static void only_what_a_predecessor_can_cure_is_checked_later(void **state)
{
    struct world *w = *state;
    static const char READER[] = "rules 1\ncontract test.reader version 1 effective 2026-07-01\n"
                                 "party teller = \"teller\"\n"
                                 "uses seen [who: party] { since: date } from test.tiny\n"
                                 "on ask(who: party) signed by teller dated day(now, \"UTC\") {\n"
                                 "  clause 1 \"Only who was seen\"\n"
                                 "  require who in seen else \"unknown\"\n}\n";
    const struct ask reader = {"contract_deploy", world_args_text(w, bytes_text(READER)), 3600};
    const struct ask broken = {"contract_deploy", world_args_text(w, bytes_text("rules")), 3600};
    accepted(w, following(w, 0, deploy(w, 1)));
    rejected(w, following(w, 0, reader), "1.4", "'test.tiny' is not on the ledger");
    rejected(w, following(w, 1, broken), "1.1", "1:");
    accepted(w, following(w, 1, reader));
    assert_non_null(strstr(world_text(w, last_record(w).effects_json), ",0,1],[\"vote\""));
    vote(w, VILLE, 2, "yes");
    vote(w, VILLE, 1, "yes");
    rejected(w, following(w, 2, deploy(w, 1)), "1.3", "not above version 1");
    accepted(w, following(w, 2, deploy(w, 3)));
    vote(w, VILLE, 3, "yes");
    fire_timers(w);
    assert_int_equal(council_show(w, 2).state, PROPOSAL_EXECUTED);
    assert_text(council_show(w, 3).clause, "1.3");
}

static void assert_chain_failed(struct world *w, const char *first_end)
{
    fire_timers(w);
    assert_text(council_show(w, 2).why,
                arena_printf(&w->arena,
                             "it follows proposal 1, which has ended as %s; propose both again",
                             first_end));
    assert_int_equal(council_show(w, 3).state, PROPOSAL_FAILED);
    assert_text(council_show(w, 3).clause, "20.7");
    assert_int_equal(version_of(w), 0);
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
}

static void followers_of_a_refused_proposal_fail(void **state)
{
    struct world *w = *state;
    propose_chain(w);
    vote(w, VILLE, 2, "yes");
    vote(w, VILLE, 1, "no");
    vote(w, SOCIAL, 1, "no");
    assert_chain_failed(w, "refused");
}

static void followers_of_an_expired_proposal_fail(void **state)
{
    struct world *w = *state;
    propose_chain(w);
    vote(w, VILLE, 2, "yes");
    vote(w, VILLE, 3, "yes");
    later(w, 4000); /* all three closing dates are due in this block */
    assert_chain_failed(w, "expired");
}

static void followers_of_a_withdrawn_proposal_fail(void **state)
{
    struct world *w = *state;
    propose_chain(w);
    vote(w, VILLE, 2, "yes");
    rejected(w, by(council_withdraw(w, serial++, 2), ENERGIE), "22.2", "waits for its predecessor");
    accepted(w, by(council_withdraw(w, serial++, 1), ENERGIE));
    assert_chain_failed(w, "withdrawn");
}

static void a_follower_keeps_its_own_dates(void **state)
{
    struct world *w = *state;
    accepted(w, following(w, 0, deploy(w, 1)));
    accepted(w, following(w, 1, (struct ask){"contract_deploy", council_contract(w, 2), 60}));
    accepted(w, following(w, 2, (struct ask){"contract_deploy", council_contract(w, 3), 60, 900}));
    accepted(w, following(w, 3, deploy(w, 4)));
    vote(w, VILLE, 2, "yes");
    vote(w, VILLE, 3, "yes");
    later(w, 100);
    assert_int_equal(council_show(w, 2).state, PROPOSAL_AGREED);
    vote(w, VILLE, 1, "yes");
    fire_timers(w);
    assert_int_equal(version_of(w), 2);
    later(w, 900);
    fire_timers(w);
    assert_int_equal(version_of(w), 3);
    assert_int_equal(council_show(w, 4).state, PROPOSAL_OPEN);
    later(w, 3600);
    assert_int_equal(council_show(w, 4).state, PROPOSAL_EXPIRED);
}

static void a_predecessor_is_the_open_end_of_a_chain(void **state)
{
    struct world *w = *state;
    propose_chain(w);
    rejected(w, following(w, 4, deploy(w, 4)), "20.7", "there is no proposal 4");
    rejected(w, following(w, -1, deploy(w, 4)), "20.7", "there is no proposal -1");
    rejected(w, following(w, 2, deploy(w, 3)), "20.7", "proposal 3 already follows proposal 2");
    rejected(w, following(w, 3, (struct ask){"node_update", council_address(w, 9000), 60}), "20.7",
             "cannot wait");
    accepted(w, by(council_withdraw(w, serial++, 3), ENERGIE));
    rejected(w, following(w, 3, deploy(w, 4)), "20.7", "ended as withdrawn");
    accepted(w, following(w, 2, deploy(w, 3)));
    vote(w, VILLE, 1, "yes");
    rejected(w, following(w, 1, deploy(w, 3)), "1.3", "replaces it");
    accepted(w, following(w, 1, deploy(w, 2)));
    assert_int_equal(council_show(w, 5).after, 0);
}

static struct plan yes_to(struct world *w, uint64_t number, const struct ask *content)
{
    uint8_t digest[32];
    struct buf args;
    struct plan plan = council_vote(w, serial++, number, "yes");
    ledger_proposal_digest(bytes_text(content->action), content->args, 0, digest);
    buf_init(&args, 256);
    buf_put_bytes(&args, plan.actions[0].args);
    rules_args_put_octets(&args, "digest", bytes_of(digest, sizeof(digest)));
    plan.actions[0].args = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return by(plan, VILLE);
}

static void a_vote_with_a_digest_counts_for_no_other_content(void **state)
{
    struct world *w = *state;
    const struct ask read = deploy(w, 1);
    struct ask postponed = read;
    postponed.from = 7200;
    accepted(w, asking(w, ENERGIE, deploy(w, 2)));
    accepted(w, asking(w, ENERGIE, postponed));
    accepted(w, asking(w, ENERGIE, read));
    rejected(w, yes_to(w, 1, &read), "21.4", "other content than that of proposal 1");
    rejected(w, yes_to(w, 2, &read), "21.4", "other content than that of proposal 2");
    assert_int_equal(version_of(w), 0);
    accepted(w, yes_to(w, 3, &read));
    assert_int_equal(version_of(w), 1);
}

static void earlier_levels_know_no_predecessors_or_digests(void **state)
{
    struct world *w = *state;
    council_raise(w, 3);
    council_raise(w, 4);
    const struct ask first = deploy(w, 1);
    accepted(w, following(w, 0, first));
    rejected(w, yes_to(w, 1, &first), "0.1", "args.digest: not declared");
    rejected(w, following(w, 1, deploy(w, 2)), "0.1", "args.after: not declared");
    council_raise(w, 5);
    accepted(w, following(w, 1, deploy(w, 2)));
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, up, down)
#define T5(name) cmocka_unit_test_setup_teardown(name, up_at_level_5, down)
    const struct CMUnitTest tests[] = {
        T(the_vote_that_reaches_the_threshold_executes),
        T(enough_signatures_decide_at_once),
        T(what_cannot_be_is_not_proposed),
        T(one_institution_does_not_fill_the_list),
        T(few_texts_are_judged_in_one_block),
        T(votes_have_their_clauses),
        T(after_the_closing_date_it_has_ended),
        T(it_takes_effect_at_its_date),
        T(what_is_not_possible_any_more_fails),
        T(a_leader_sees_what_a_vote_does_to_nodes),
        T(a_dry_run_decides_no_proposal),
        cmocka_unit_test(a_chain_is_executed_in_any_order_of_votes),
        T5(a_block_executes_one_proposal_of_a_chain),
        T5(only_what_a_predecessor_can_cure_is_checked_later),
        T5(followers_of_a_refused_proposal_fail),
        T5(followers_of_an_expired_proposal_fail),
        T5(followers_of_a_withdrawn_proposal_fail),
        T5(a_follower_keeps_its_own_dates),
        T5(a_predecessor_is_the_open_end_of_a_chain),
        T(earlier_levels_know_no_predecessors_or_digests),
        T5(a_vote_with_a_digest_counts_for_no_other_content),
        cmocka_unit_test(who_has_left_counts_no_more),
        cmocka_unit_test(the_first_level_knows_no_proposals),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
