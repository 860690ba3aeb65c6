/* Decisions of a node that need a majority. Of four institutions, two are not enough. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "base/mem.h"
#include "server/parts.h"

enum { NODES = 4, SELF = 1 };

/* The linker puts these in place of Raft, the event loop and the store of signatures. */
void four_voters(const struct consensus *c,
                 struct consensus_status *ret) __asm__("__wrap_consensus_status");
void count_wake(struct node *n) __asm__("__wrap_heads_wake");
bool unsigned_snapshot(const struct node *n, const struct checkpoint_id *id,
                       const uint64_t voters[], size_t voter_count,
                       size_t needed) __asm__("__wrap_signatures_confirm");

static unsigned wakes;

bool unsigned_snapshot(const struct node *n, const struct checkpoint_id *id,
                       const uint64_t voters[], size_t voter_count, size_t needed)
{
    (void)n;
    (void)id;
    (void)voters;
    assert_int_equal(voter_count, NODES - 1);
    assert_int_equal(needed, 3);
    return false;
}

void four_voters(const struct consensus *c, struct consensus_status *ret)
{
    (void)c;
    *ret = (struct consensus_status){
        .member = CONSENSUS_VOTER, .voters = NODES, .peer_count = NODES - 1};
    for (uint32_t i = 0; i < ret->peer_count; i++) {
        ret->peers[i].id = SELF + 1 + i;
        ret->peers[i].member = CONSENSUS_VOTER;
    }
}

void count_wake(struct node *n)
{
    (void)n;
    wakes++;
}

static int set_up(void **state)
{
    struct node *n = mem_new(1, sizeof *n);
    n->id = SELF;
    n->clock = clock_system();
    n->members.count = NODES;
    n->heads.plan.institutions = NODES;
    n->heads.plan.signer_count = NODES;
    for (uint32_t i = 0; i < NODES; i++) {
        n->members.rows[i].id = SELF + i;
        n->heads.plan.signers[i] =
            (struct heads_signer){.id = SELF + i, .institution = i, .counts = true};
    }
    *state = n;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static void three_voters_decide_on_a_snapshot(void **state)
{
    struct node *n = *state;
    const struct checkpoint_id reported = {.index = 9, .height = 5};
    const struct checkpoint_id other = {.index = 9, .height = 5, .digest = {1}};
    for (uint32_t i = 1; i < NODES; i++) {
        assert_int_equal(checkpoint_verdict(n, &reported), CHECKPOINT_UNDECIDED);
        assert_int_equal(checkpoint_verdict(n, &other), CHECKPOINT_UNDECIDED);
        n->checkpoints.told[i] = (struct checkpoint_told){
            .id = SELF + i, .list = {.count = 1, .items = {{.index = 9, .height = 5}}}};
    }
    assert_int_equal(checkpoint_verdict(n, &reported), CHECKPOINT_AGREED);
    assert_int_equal(checkpoint_verdict(n, &other), CHECKPOINT_REFUTED);
}

/* An outvoted node wakes its signer, to put its own tree head on record. */
static void three_institutions_outvote_a_node(void **state)
{
    struct node *n = *state;
    n->lies.alone_ns = 1; /* skips the shutdown and the search, which need the event loop */
    n->lies.search.node = SELF + 1;
    for (uint32_t i = 1; i < NODES; i++) {
        assert_int_equal(wakes, 0);
        alarm_raise(n, ALARM_DIVERGED, SELF + i, "another digest");
        lies_digest(n, SELF + i, 5);
    }
    assert_int_equal(wakes, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(three_voters_decide_on_a_snapshot, set_up, tear_down),
        cmocka_unit_test_setup_teardown(three_institutions_outvote_a_node, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
