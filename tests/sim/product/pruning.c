#include "tests/sim/product/pruning.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/history.h"
#include "ledger/state/settings.h"
#include "rules/rules.h"
#include "tests/sim/product/model.h"

enum {
    REQUESTS_MAX = 300,
    PRUNINGS_MAX = 3,
    PACE_MS = 400,
    NOTICE_WEEKS = 3,  /* longer than a proposal is open */
    PERIOD_WEEKS = 58, /* longer than the retention period */
    OPEN_S = 15 * 86400,
};

struct sim_pruning {
    struct world *world;
    uint64_t random;
    uint32_t asked, prunings;
    uint64_t request; /* of the call */
    bool erases;      /* it asks for an erasure, which is refused unless it fits */
    struct grpc_call *call;
    struct ledger_head cut; /* the next one, once a period has passed since; height 0: none */
};

/* What a node that has every block says. */
struct standing {
    struct ledger_head head;
    uint64_t days;
    bool sweeping;
    uint64_t proposal; /* an open one, or 0 */
    uint32_t silent;   /* an institution that has not voted on it */
    bool agreed, erases;
};

static void drop(struct happening *event)
{
    free(event);
}

static void act(struct happening *event);

static void think(struct sim_pruning *p)
{
    struct happening *event = mem_new(1, sizeof *event);
    *event = (struct happening){.run = act, .drop = drop};
    world_after(p->world, event, (1 + draw_below(&p->random, PACE_MS)) * NS_PER_MS);
}

/* ---- requests ---- */

bool pruning_hides(struct world *w, uint64_t request, const struct rpc_result *r)
{
    if (r->end != RPC_STATUS || (strcmp(r->reason, reason_name(REASON_PRUNED)) != 0 &&
                                 strcmp(r->reason, reason_name(REASON_DUPLICATE)) != 0)) {
        return false;
    }
    const uint64_t height = model_fate(w->model, request)->height;
    if (height == 0 || height > model_cut(w->model).height) {
        violation(w, "request %llx is refused with %s, but no pruned block has it",
                  (unsigned long long)request, r->reason);
    }
    w->counts.pruned_answers++;
    return true;
}

static void on_answer(void *ctx, struct bytes message)
{
    struct sim_pruning *p = ctx;
    struct submit_reply *reply = NULL;
    struct errtext why = {""};
    struct arena arena;
    arena_init(&arena, 1 << 22);
    if (failed(submit_reply_decode(message, &arena, &reply, &why))) {
        violation(p->world, "an answer cannot be read: %s", why.text);
    }
    model_check_answer(p->world->model, p->request, reply);
    arena_done(&arena);
}

static void on_end(void *ctx, const struct rpc_result *r)
{
    struct sim_pruning *p = ctx;
    struct fate *fate = model_fate(p->world->model, p->request);
    fate->open--;
    fate->maybe = true;
    (void)pruning_hides(p->world, p->request, r);
    if (p->request >= PRUNING_NUMBERS && !p->erases) {
        space_check_governance(p->world, r);
    }
    p->call = NULL;
    p->erases = false;
    think(p);
}

static void submit(struct sim_pruning *p, uint64_t number)
{
    struct world *w = p->world;
    const struct rpc_handler handler = {p, on_answer, on_end, true};
    const struct submit_request form = {.envelope = fixture_request(w->fixture, number)->envelope};
    struct buf message;
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    submit_request_encode(&form, &message);
    p->request = number;
    p->asked++;
    model_fate(w->model, number)->open++;
    p->call = rpc_start(w->machines[draw_below(&p->random, w->nodes)], METHOD_SUBMIT,
                        buf_bytes(&message), &handler, 2 * NS_PER_S);
    buf_done(&message);
}

static void govern(struct sim_pruning *p, uint32_t institution, const char *action,
                   struct buf *args)
{
    const uint64_t number = PRUNING_NUMBERS | (uint64_t)p->asked << 3 | institution;
    trace(p->world, "institution %u, about pruning: %s", institution + 1, action);
    fixture_define(p->world->fixture, number, action, buf_bytes(args));
    buf_done(args);
    submit(p, number);
}

static void propose(struct sim_pruning *p, const struct standing *s)
{
    struct buf decision;
    struct buf args;
    buf_init(&decision, ARGS_BYTES_MAX);
    buf_init(&args, ARGS_BYTES_MAX);
    if (s->days == 0) {
        rules_args_put_text(&decision, "name", bytes_text("history_days"));
        rules_args_put_text(&decision, "value", bytes_text("400"));
    } else {
        rules_args_put_int(&decision, "height", (int64_t)p->cut.height);
        rules_args_put_int(&decision, "position", (int64_t)p->cut.position);
        rules_args_put_int(&decision, "time", (int64_t)(p->cut.time_ns / NS_PER_S));
        p->cut.height = 0;
    }
    rules_args_put_text(&args, "action", bytes_text(s->days == 0 ? "setting_change" : "prune"));
    rules_args_put_octets(&args, "args", buf_bytes(&decision));
    rules_args_put_int(&args, "closes", council_seconds(p->world->weeks, OPEN_S));
    buf_done(&decision);
    govern(p, 0, "propose", &args);
}

/* Of any retained record. The ledger rejects it for one that is no business request. */
static void propose_erasure(struct sim_pruning *p, const struct standing *s)
{
    const uint64_t oldest = model_cut(p->world->model).position;
    const uint64_t position = oldest + draw_below(&p->random, s->head.position - oldest + 1);
    struct buf decision;
    struct buf args;
    buf_init(&decision, ARGS_BYTES_MAX);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_int(&decision, "position", (int64_t)position);
    rules_args_put_text(&args, "action", bytes_text("erase"));
    rules_args_put_octets(&args, "args", buf_bytes(&decision));
    rules_args_put_int(&args, "closes", council_seconds(p->world->weeks, OPEN_S));
    buf_done(&decision);
    p->world->counts.erasures++;
    p->erases = true;
    govern(p, 0, "propose", &args);
}

static void vote(struct sim_pruning *p, const struct standing *s)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_int(&args, "proposal", (int64_t)s->proposal);
    rules_args_put_text(&args, "vote", bytes_text(draw_below(&p->random, 16) == 0 ? "no" : "yes"));
    p->erases = s->erases;
    govern(p, s->silent, "vote", &args);
}

/* ---- what to do next ---- */

static void read_standing(struct machine *m, void *ret)
{
    const struct ledger_proposals_query query = {.limit = 1};
    const uint64_t fault = m->kv_fault; /* it is for the node, not for this */
    struct standing *s = ret;
    struct ledger_proposals found = {.count = 0};
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    m->kv_fault = 0;
    require(!failed(ledger_query_proposals(m->ledger, &query, &a, &found, NULL)));
    m->kv_fault = fault;
    *s = (struct standing){.head = ledger_head(m->ledger),
                           .days = ledger_history_days(m->ledger),
                           .sweeping = ledger_history(m->ledger)->phase != HISTORY_IDLE};
    if (found.count > 0) {
        const struct ledger_proposal *open = &found.list[0];
        uint32_t yes = 0;
        for (uint32_t i = 0; i < open->vote_count; i++) {
            yes += open->votes[i].ballot == BALLOT_YES;
            s->silent = open->votes[i].ballot == BALLOT_NONE ? i : s->silent;
        }
        s->proposal = open->number;
        s->agreed = yes >= open->needed;
        s->erases = bytes_equal(open->action, bytes_text("erase"));
    }
    arena_done(&a);
}

static bool find_standing(struct world *w, struct standing *ret)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if (m->up && !m->dead && m->ledger != NULL &&
            ledger_head(m->ledger).height == model_height(w->model)) {
            machine_call(m, read_standing, ret);
            return true;
        }
    }
    return false;
}

/* The ledger's time follows the clocks only with the next block. */
static bool has_caught_up(const struct world *w, const struct standing *s)
{
    return (int64_t)(s->head.time_ns / NS_PER_S) >= council_seconds(w->weeks, 0) - OPEN_S / 15;
}

static void pass_weeks(struct world *w, uint32_t weeks)
{
    w->weeks += weeks;
    trace(w, "%u weeks pass", weeks);
}

static bool choose_pruned_request(struct sim_pruning *p, uint64_t *ret)
{
    const struct model *model = p->world->model;
    const uint64_t records = model_cut(model).position;
    return records > 0 && model_request_at(model, draw_below(&p->random, records), ret);
}

static void act(struct happening *event)
{
    struct world *w = event->world;
    struct sim_pruning *p = w->pruning;
    struct standing s = {.days = 0};
    uint64_t old = 0;
    free(event);
    if (w->healing || p->asked == REQUESTS_MAX) {
        return;
    }
    if (draw_below(&p->random, 3) == 0 && choose_pruned_request(p, &old)) {
        submit(p, old);
    } else if (!find_standing(w, &s) || !has_caught_up(w, &s) || s.sweeping) {
        trace(w, "pruning waits");
    } else if (s.proposal != 0 && s.agreed) {
        pass_weeks(w, NOTICE_WEEKS);
    } else if (s.proposal != 0) {
        vote(p, &s);
    } else if (w->options.small_disks && draw_below(&p->random, 4) == 0) {
        propose_erasure(p, &s);
    } else if (s.days == 0 || p->cut.height != 0) {
        propose(p, &s);
    } else if (p->prunings < PRUNINGS_MAX) {
        p->prunings++;
        p->cut = s.head;
        pass_weeks(w, PERIOD_WEEKS);
    }
    if (p->call == NULL) {
        think(p);
    }
}

/* ---- from outside ---- */

struct sim_pruning *pruning_new(struct world *w)
{
    if (!w->options.prune) {
        return NULL;
    }
    struct sim_pruning *p = mem_new(1, sizeof *p);
    *p = (struct sim_pruning){.world = w, .random = ~w->random_council};
    think(p);
    return p;
}

void pruning_free(struct sim_pruning *p)
{
    free(p);
}

/* Clocks do not heal, and one that is behind the last block can keep ledger time there. */
bool are_timers_stalled(const struct world *w, uint64_t time_ns)
{
    bool behind = false;
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        behind = behind || (m->up && !m->dead && machine_wall_ns(m) < time_ns);
    }
    return behind;
}

bool pruning_is_idle(const struct world *w)
{
    bool idle = w->pruning == NULL || w->pruning->call == NULL;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        idle = idle && (!m->up || m->ledger == NULL ||
                        ledger_head(m->ledger).height < model_height(w->model) ||
                        ledger_history(m->ledger)->phase == HISTORY_IDLE ||
                        are_timers_stalled(w, ledger_head(m->ledger).time_ns));
    }
    return idle;
}
