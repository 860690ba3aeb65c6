/* Random proposals and votes of five institutions against a small model of them: every answer, and
 * the state after each block. CONCORDAT_SEED repeats a run, CONCORDAT_STEPS makes it longer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "council.h"
#include "tests/unit/rules/seed.h"

enum {
    MEMBERS = 5,
    NEEDED = 3,
    STEPS = 1500,
    SHOWN = 60, /* of the last ones are compared after each block */
};

struct model_proposal {
    enum ledger_proposal_state state;
    size_t opener;
    bool contract;  /* else an address */
    uint64_t value; /* version or port */
    int64_t closes, from;
    uint64_t order; /* of its timer among those of one second */
    enum ledger_ballot votes[MEMBERS];
};

struct model {
    struct model_proposal *list;
    size_t count;
    uint64_t version, port, order;
    unsigned texts; /* of this block */
};

struct run {
    struct world w;
    struct model m;
    struct seed s;
    uint32_t serial;
};

/* ---- the model ---- */

static bool ended(const struct model_proposal *p)
{
    return p->state != PROPOSAL_OPEN && p->state != PROPOSAL_AGREED;
}

static size_t votes_of(const struct model_proposal *p, enum ledger_ballot ballot)
{
    size_t count = 0;
    for (size_t i = 0; i < MEMBERS; i++) {
        count += p->votes[i] == ballot;
    }
    return count;
}

/* The first version may have any number; each later one replaces the one before it. */
static bool model_possible(const struct model *m, const struct model_proposal *p)
{
    return !p->contract || m->version == 0 || p->value == m->version + 1;
}

static void model_execute(struct model *m, struct model_proposal *p)
{
    bool possible = model_possible(m, p);
    p->state = possible ? PROPOSAL_EXECUTED : PROPOSAL_FAILED;
    if (possible && p->contract) {
        m->version = p->value;
    } else if (possible) {
        m->port = p->value;
    }
}

static void model_settle(struct model *m, struct model_proposal *p, int64_t now)
{
    const bool over = now >= p->closes;
    const bool agreed = votes_of(p, BALLOT_YES) >= NEEDED && (p->contract || !over);
    if (agreed && now >= p->from) {
        model_execute(m, p);
    } else if (over && !agreed) {
        p->state = PROPOSAL_EXPIRED;
    } else if (over) {
        p->state = PROPOSAL_AGREED;
        p->order = m->order++;
    } else if (votes_of(p, BALLOT_YES) + votes_of(p, BALLOT_NONE) < NEEDED) {
        p->state = PROPOSAL_REFUSED;
    }
}

/* Dates that have come, in their order. */
static void model_clock(struct model *m, int64_t now)
{
    for (;;) {
        struct model_proposal *next = NULL;
        int64_t next_at = 0;
        for (size_t i = 0; i < m->count; i++) {
            struct model_proposal *p = &m->list[i];
            int64_t at = p->state == PROPOSAL_AGREED ? p->from : p->closes;
            if (!ended(p) && at <= now &&
                (next == NULL || at < next_at || (at == next_at && p->order < next->order))) {
                next = p;
                next_at = at;
            }
        }
        if (next == NULL) {
            return;
        }
        model_settle(m, next, now);
    }
}

/* The clause that rejects; "": accepted. */
static const char *model_propose(struct model *m, const struct model_proposal *new, int64_t now)
{
    size_t own = 0;
    for (size_t i = 0; i < m->count; i++) {
        own += !ended(&m->list[i]) && m->list[i].opener == new->opener;
    }
    if (own >= PROPOSALS_OWN_MAX) {
        return "20.3";
    }
    if (new->contract && m->texts++ >= 2) {
        return "20.5";
    }
    if (!model_possible(m, new)) {
        return "1.3";
    }
    struct model_proposal *p = &m->list[m->count++];
    *p = *new;
    p->order = m->order++;
    model_settle(m, p, now);
    return "";
}

static const char *model_vote(struct model *m, size_t number, size_t who, enum ledger_ballot ballot,
                              int64_t now)
{
    if (number == 0 || number > m->count) {
        return "21.1";
    }
    struct model_proposal *p = &m->list[number - 1];
    if (p->state != PROPOSAL_OPEN) {
        return "21.2";
    }
    p->votes[who] = ballot;
    model_settle(m, p, now);
    return "";
}

static const char *model_withdraw(struct model *m, size_t number, size_t who)
{
    if (number == 0 || number > m->count) {
        return "21.1";
    }
    struct model_proposal *p = &m->list[number - 1];
    if (p->state != PROPOSAL_OPEN) {
        return "21.2";
    }
    if (p->opener != who) {
        return "22.1";
    }
    if (votes_of(p, BALLOT_YES) >= NEEDED) {
        return "22.2";
    }
    p->state = PROPOSAL_WITHDRAWN;
    return "";
}

/* ---- both side by side ---- */

static struct plan signed_by(struct run *r, struct plan plan, size_t who)
{
    plan.signers[0] = council_key(MEMBERS, who);
    plan.on_behalf = arena_printf(&r->w.arena, "ledger.%s", council_name(MEMBERS, who));
    return plan;
}

/* A request, and what the model says to it; now: of its block. */
static struct bytes draw_proposal(struct run *r, size_t who, int64_t now, const char **ret)
{
    struct model_proposal p = {.state = PROPOSAL_OPEN, .opener = who};
    struct ask ask = {.closes = 2 + (int64_t)seed_below(&r->s, 300)}; /* the block is 1 s on */
    p.contract = seed_below(&r->s, 2) == 0;
    p.value = p.contract ? r->m.version + seed_below(&r->s, 3) : 9000 + seed_below(&r->s, 1000);
    p.value = p.contract && p.value == 0 ? 1 : p.value;
    ask.action = p.contract ? "contract_deploy" : "node_update";
    ask.args =
        p.contract ? council_contract(&r->w, p.value) : council_address(&r->w, (int64_t)p.value);
    if (p.contract && seed_below(&r->s, 3) == 0) {
        ask.from = ask.closes + (int64_t)seed_below(&r->s, 100);
        p.from = now - 1 + ask.from;
    }
    p.closes = now - 1 + ask.closes;
    p.votes[who] = BALLOT_YES;
    struct plan plan = signed_by(r, council_propose(&r->w, r->serial++, &ask), who);
    *ret = model_propose(&r->m, &p, now);
    return world_envelope(&r->w, &plan);
}

/* Mostly an open one; else one of the last, or the next one, which is not there yet. */
static size_t draw_number(struct run *r)
{
    size_t open[MEMBERS * PROPOSALS_OWN_MAX];
    size_t count = 0;
    for (size_t i = 0; i < r->m.count; i++) {
        if (!ended(&r->m.list[i])) {
            open[count++] = i + 1;
        }
    }
    return count > 0 && seed_below(&r->s, 8) > 0
               ? open[seed_below(&r->s, count)]
               : r->m.count + 1 - seed_below(&r->s, r->m.count < 12 ? r->m.count + 2 : 14);
}

static struct bytes draw(struct run *r, int64_t now, const char **ret)
{
    static const char *const WORDS[] = {"", "yes", "no", "abstain"};
    const size_t who = seed_below(&r->s, MEMBERS);
    const size_t number = draw_number(r);
    const uint64_t kind = seed_below(&r->s, 10);
    struct plan plan;
    if (kind < 2) {
        return draw_proposal(r, who, now, ret);
    }
    if (kind == 2 && seed_below(&r->s, 2) == 0) {
        plan = council_withdraw(&r->w, r->serial++, number);
        *ret = model_withdraw(&r->m, number, who);
    } else {
        const uint64_t luck = seed_below(&r->s, 8);
        const uint64_t liked = number % 3 == 0 ? 2 : 6; /* of eight */
        const enum ledger_ballot ballot = luck < liked ? BALLOT_YES
                                          : luck == 7  ? BALLOT_ABSTAIN
                                                       : BALLOT_NO;
        plan = council_vote(&r->w, r->serial++, number, WORDS[ballot]);
        *ret = model_vote(&r->m, number, who, ballot, now);
    }
    plan = signed_by(r, plan, who);
    return world_envelope(&r->w, &plan);
}

static void compare(struct run *r)
{
    struct world *w = &r->w;
    struct ledger_contract c;
    uint64_t version =
        ledger_contract_find(w->ledger, bytes_text("test.tiny"), 0, &c) ? c.version : 0;
    assert_int_equal(version, r->m.version);
    if (r->m.port != 0) {
        assert_string_equal(
            world_text(w, ledger_node_find(w->ledger, 1)->client_address),
            arena_printf(&w->arena, "127.0.0.1:%llu", (unsigned long long)r->m.port));
    }
    for (size_t i = r->m.count > SHOWN ? r->m.count - SHOWN : 0; i < r->m.count; i++) {
        const struct model_proposal *p = &r->m.list[i];
        struct ledger_proposal shown = council_show(w, i + 1);
        if (shown.state != p->state) {
            fail_msg("proposal %zu: state %d, and the model says %d", i + 1, (int)shown.state,
                     (int)p->state);
        }
        assert_int_equal(shown.vote_count, MEMBERS);
        for (size_t k = 0; k < MEMBERS; k++) {
            assert_int_equal(shown.votes[k].ballot, p->votes[k]);
        }
    }
}

static void step(struct run *r)
{
    const char *expected[4];
    struct bytes envelopes[4];
    struct world *w = &r->w;
    const size_t count = seed_below(&r->s, 5);
    if (seed_below(&r->s, 6) == 0) {
        w->time_ns += seed_below(&r->s, 200) * 1000000000;
    }
    const int64_t now = council_now(w) + 1;
    r->m.texts = 0;
    model_clock(&r->m, now);
    for (size_t i = 0; i < count; i++) {
        envelopes[i] = draw(r, now, &expected[i]);
    }
    const struct ledger_result *result = world_apply(w, envelopes, count);
    for (size_t i = 0; i < count; i++) {
        assert_int_equal(result->applied[i].reason, REASON_NONE);
        const struct ledger_outcome *o = &result->applied[i].answer.outcomes[0];
        if (strcmp(world_text(w, o->clause), expected[i]) != 0) {
            fail_msg("%s: clause '%s' (%s), and the model says '%s'", world_text(w, o->action),
                     world_text(w, o->clause), world_text(w, o->text), expected[i]);
        }
    }
    compare(r);
    arena_reset(&w->arena);
}

/* The blocks alone give the same state again. */
static void replay(struct run *r)
{
    struct world twin;
    struct errtext why;
    uint8_t mine[32];
    uint8_t theirs[32];
    world_twin(&twin, &r->w);
    for (uint64_t h = 1; h <= r->w.head.height; h++) {
        struct buf block;
        buf_init(&block, BLOCK_BYTES_MAX);
        assert_false(failed(ledger_query_block(r->w.ledger, h, &block, &why)));
        (void)world_apply_block(&twin, buf_bytes(&block));
        buf_done(&block);
    }
    assert_false(failed(ledger_state_digest(r->w.ledger, mine, &why)));
    assert_false(failed(ledger_state_digest(twin.ledger, theirs, &why)));
    assert_memory_equal(mine, theirs, sizeof(mine));
    world_close(&twin);
}

static void proposals_follow_their_model(void **state)
{
    (void)state;
    static struct run r;
    const char *given = getenv("CONCORDAT_STEPS");
    const size_t steps = given == NULL ? STEPS : strtoull(given, NULL, 10);
    size_t ends[PROPOSAL_WITHDRAWN + 1] = {0};
    r = (struct run){.s = seed_start("proposals"), .serial = 1};
    r.m.list = calloc(4 * steps + 1, sizeof(*r.m.list));
    assert_non_null(r.m.list);
    council_open(&r.w, MEMBERS);
    for (size_t i = 0; i < steps; i++) {
        step(&r);
        if (seed_below(&r.s, 200) == 0) {
            world_restart(&r.w);
        }
    }
    for (size_t i = 0; i < r.m.count; i++) {
        ends[r.m.list[i].state]++;
    }
    printf("%zu proposals: %zu executed, %zu failed, %zu refused, %zu expired, %zu withdrawn\n",
           r.m.count, ends[PROPOSAL_EXECUTED], ends[PROPOSAL_FAILED], ends[PROPOSAL_REFUSED],
           ends[PROPOSAL_EXPIRED], ends[PROPOSAL_WITHDRAWN]);
    for (size_t end = PROPOSAL_EXECUTED; end <= PROPOSAL_WITHDRAWN && steps >= STEPS; end++) {
        assert_true(ends[end] > 0 || end == PROPOSAL_FAILED); /* which is rare */
    }
    replay(&r);
    world_close(&r.w);
    free(r.m.list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(proposals_follow_their_model)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
