/* Who votes: not a node that lost acknowledged entries, but one that missed its promotion. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/mem.h"
#include "tests/unit/consensus/lab.h"

static struct lab *lab_led(const char *roles)
{
    struct lab *l = mem_new(1, sizeof *l);
    l->inflight = 8;
    l->cache_bytes = 1 << 20;
    l->pre_vote = true;
    lab_init(l, roles);
    lab_campaign(l, 1, LAB_ALL);
    lab_settle(l, 1, LAB_ALL);
    assert_true(lab_leads(l, 1));
    return l;
}

static void lab_free(struct lab *l)
{
    assert_int_equal(l->contradictions, 0);
    lab_done(l);
    free(l);
}

static void commit(struct lab *l, uint32_t set, int count)
{
    for (int i = 0; i < count; i++) {
        assert_int_equal(lab_command(l, 1, 10), CONSENSUS_OK);
        lab_settle(l, 1, set);
    }
}

static void restart_without_tail(struct lab *l, uint64_t id, int lost)
{
    struct lab_node *node = &l->nodes[id];
    lab_down(l, id);
    for (int i = 0; i < lost; i++) {
        node->count--;
        entry_unref(node->entries[node->count]);
    }
    node->incomplete = true;
    lab_up(l, id);
}

/* Ten seconds pass among these nodes. Returns the one that leads then, or 0. */
static uint64_t run(struct lab *l, uint32_t set)
{
    uint64_t leader = 0;
    for (int step = 0; step < 200; step++) {
        l->now_ms += 50;
        leader = 0;
        for (uint64_t id = 1; id <= l->size; id++) {
            if ((set & LAB_BIT(id)) != 0) {
                consensus_tick(l->nodes[id].c);
                lab_sync_all(l);
                lab_deliver(l, set, 8);
                leader = lab_leads(l, id) ? id : leader;
            }
        }
    }
    return leader;
}

static void an_incomplete_log_elects_nobody(void **state)
{
    /* The damaged node is ahead of the lagging one, or equal to it. */
    for (int lost = 1; lost <= 3; lost += 2) {
        struct lab *l = lab_led("vvv");
        commit(l, LAB_BIT(1) | LAB_BIT(2), 3);
        lab_down(l, 1);
        restart_without_tail(l, 2, lost);
        assert_int_equal(run(l, LAB_BIT(2) | LAB_BIT(3)), 0);
        assert_false(consensus_rejoin(l->nodes[2].c));
        lab_up(l, 1);
        assert_int_equal(run(l, LAB_ALL), 1);
        assert_true(consensus_rejoin(l->nodes[2].c));
        lab_down(l, 1);
        assert_int_not_equal(run(l, LAB_BIT(2) | LAB_BIT(3)), 0);
        lab_free(l);
    }
}

static void the_leader_resends_acknowledged_entries(void **state)
{
    struct lab *l = lab_led("vvv");
    commit(l, LAB_ALL, 3);
    const uint64_t term = l->nodes[1].term;
    restart_without_tail(l, 2, 3);
    lab_timeout(l, 1);
    lab_deliver_link(l, 1, 2);
    assert_false(consensus_rejoin(l->nodes[2].c));
    assert_int_equal(run(l, LAB_ALL), 1);
    assert_int_equal(l->nodes[1].term, term);
    assert_int_equal(l->nodes[2].applied, l->nodes[1].applied);
    assert_true(consensus_rejoin(l->nodes[2].c));
    lab_free(l);
}

static void the_leader_offers_its_snapshot_for_compacted_entries(void **state)
{
    struct lab *l = lab_led("vvv");
    commit(l, LAB_ALL, 3);
    assert_int_equal(lab_snapshot(l, 1, 0, bytes_text("manifest")), CONSENSUS_OK);
    restart_without_tail(l, 2, 2);
    assert_int_equal(run(l, LAB_ALL), 1);
    assert_int_equal(l->nodes[2].fetches, 1);
    assert_false(consensus_rejoin(l->nodes[2].c));
    consensus_fetched(l->nodes[2].c, true);
    assert_int_equal(run(l, LAB_ALL), 1);
    assert_true(consensus_rejoin(l->nodes[2].c));
    lab_free(l);
}

static void an_abstaining_node_forgets_a_silent_leader(void **state)
{
    struct lab *l = lab_led("vvv");
    struct consensus_status status;
    restart_without_tail(l, 2, 1);
    assert_int_equal(run(l, LAB_ALL), 1);
    consensus_status(l->nodes[2].c, &status);
    assert_int_equal(status.leader, 1);
    assert_int_equal(run(l, LAB_BIT(2)), 0);
    consensus_status(l->nodes[2].c, &status);
    assert_int_equal(status.leader, 0);
    lab_free(l);
}

static void a_node_that_missed_its_promotion_votes(void **state)
{
    struct lab *l = lab_led("vvvs");
    assert_int_equal(consensus_promote(l->nodes[1].c, 4), CONSENSUS_OK);
    lab_settle(l, 1, LAB_ALL & ~LAB_BIT(4));
    lab_down(l, 1);
    assert_in_range(run(l, LAB_ALL & ~LAB_BIT(1)), 2, 3);
    lab_free(l);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_incomplete_log_elects_nobody),
        cmocka_unit_test(the_leader_resends_acknowledged_entries),
        cmocka_unit_test(the_leader_offers_its_snapshot_for_compacted_entries),
        cmocka_unit_test(an_abstaining_node_forgets_a_silent_leader),
        cmocka_unit_test(a_node_that_missed_its_promotion_votes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
