#include "tests/sim/product/swarm.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/brakes.h"
#include "ledger/state/level.h"
#include "ledger/state/timer_backlog.h"
#include "ledger/state/timers_list.h"
#include "server/disk.h"
#include "server/parts.h"
#include "tests/sim/product/clock_faults.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/pruning.h"
#include "tests/sim/product/signing.h"
#include "tests/sim/product/swarm_book.h"
#ifdef SIM_PLANTED
#include "tests/sim/product/bugs.h"
#endif

enum {
    REQUESTS_MAX = 150, /* before all heals */
    WEEKS_MAX = 6,      /* keepers.c needs some, too, and a council_deed has room for 16 */
    PROPOSALS_MAX = 60, /* of all kinds; the council needs the rest */
    SERIALS = 64,
    CLOSES_S_MAX = 1023,
    LOW_DISK_MS = 4000,
};

struct sim_swarm {
    struct world *world;
    uint64_t random, pace_ms;
    uint32_t asked, weeks;
    uint32_t calls; /* scheduled or open */
    uint64_t low_until_ns;
    bool marker_wanted;                 /* by the leader that is choosing a block */
    uint32_t overtaking[SIM_NODES_MAX]; /* timer blocks that each has put before a payment */
};

static uint64_t random_below(struct sim_swarm *s, uint64_t n)
{
    return draw_below(&s->random, n);
}

/* ---- the leader ---- */

bool __real_timer_blocks_due(struct node *n);
bool __wrap_timer_blocks_due(struct node *n);
void __real_timer_blocks_proposed(struct node *n, uint32_t requests);
void __wrap_timer_blocks_proposed(struct node *n, uint32_t requests);

bool __wrap_timer_blocks_due(struct node *n)
{
    struct sim_swarm *s = machine_running()->world->swarm;
    if (s != NULL) {
        s->marker_wanted = n->purge.marker_wanted;
    }
#ifdef SIM_PLANTED
    if (bugs_timers_due(n)) {
        return true;
    }
#endif
    return __real_timer_blocks_due(n);
}

static void check_timer_block(struct sim_swarm *s, const struct machine *m, struct node *n)
{
    struct world *w = s->world;
    struct refusal no;
    if (disk_refuses(n, false, &no)) {
        swarm_book_excuse_wait(w->swarm_book);
        if (ledger_governance_timer_ns(n->ledger) > n->tail.block.time_ns) {
            violation(w, "node %llu proposes a block for a contract's timers, although: %s",
                      (unsigned long long)m->id, no.text);
        }
    }
    const struct queue_party *payer = map_get(&n->queue.parties, bytes_text("pmo.roquefort"));
    uint32_t *overtaking = &s->overtaking[m->number];
    *overtaking = payer != NULL && payer->first != NULL ? *overtaking + 1 : 0;
    if (*overtaking > BLOCKS_PROPOSED_MAX) {
        violation(w, "node %llu proposes %u timer blocks in a row while a payment waits",
                  (unsigned long long)m->id, *overtaking);
    }
}

void __wrap_timer_blocks_proposed(struct node *n, uint32_t requests)
{
    const struct machine *m = machine_running();
    struct sim_swarm *s = m->world->swarm;
    clock_faults_check_date(m);
    if (s != NULL && requests > 0) {
        s->overtaking[m->number] = 0;
    } else if (s != NULL && !s->marker_wanted && !m->dead) {
        check_timer_block(s, m, n);
    }
    __real_timer_blocks_proposed(n, requests);
}

/* ---- decisions ---- */

struct call {
    struct happening event;
    uint64_t request;
    uint32_t machine;
};

static void drop(struct happening *event)
{
    free(event);
}

static void on_answer(void *ctx, struct bytes message)
{
    const struct call *call = ctx;
    struct submit_reply *reply = NULL;
    struct errtext why = {""};
    struct arena arena;
    arena_init(&arena, 1 << 22);
    if (failed(submit_reply_decode(message, &arena, &reply, &why))) {
        violation(call->event.world, "an answer cannot be read: %s", why.text);
    }
    model_check_answer(call->event.world->model, call->request, reply);
    arena_done(&arena);
}

static void on_end(void *ctx, const struct rpc_result *r)
{
    struct call *call = ctx;
    struct world *w = call->event.world;
    struct fate *fate = model_fate(w->model, call->request);
    (void)r;
    fate->open--;
    fate->maybe = true;
    w->swarm->calls--;
    free(call);
}

static void start_call(struct happening *event)
{
    struct call *call = (struct call *)event;
    struct world *w = event->world;
    const struct rpc_handler handler = {call, on_answer, on_end, true};
    const struct submit_request form = {.envelope = signing_now(w, call->request)};
    struct buf message;
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    submit_request_encode(&form, &message);
    model_fate(w->model, call->request)->open++;
    (void)rpc_start(w->machines[call->machine % w->nodes], METHOD_SUBMIT, buf_bytes(&message),
                    &handler, 2 * NS_PER_S);
    buf_done(&message);
}

/* Once, whatever the answer. */
static void submit(struct sim_swarm *s, uint64_t request, uint32_t machine, uint64_t after_ns)
{
    struct call *call = mem_new(1, sizeof *call);
    *call = (struct call){{.run = start_call, .drop = drop}, request, machine};
    s->calls++;
    world_after(s->world, &call->event, after_ns);
}

/* A new request to the linked contract. The numbers before it stay unused. */
static uint64_t next_linked_request(struct world *w)
{
    for (;;) {
        const uint64_t number = model_next_request(w->model);
        const struct request *r = fixture_request(w->fixture, number);
        if (r->swarm_event != NULL && !r->of_swarm) {
            return number;
        }
    }
}

/* Signed by a majority, or proposed to the council, which then votes as it likes. */
static struct council_deed deed_for(struct sim_swarm *s, enum brake_deed brake)
{
    const struct world *w = s->world;
    const struct council_book *book = model_book(w->model);
    const uint32_t members = keyring_members(book_keys(book), model_height(w->model) + 1);
    const uint64_t closes = (w->now_ns / NS_PER_S) + 2 + random_below(s, 4);
    struct council_deed deed = {.what = COUNCIL_CHANGE,
                                .institution = ((uint32_t)__builtin_popcount(members) / 2) + 1,
                                .about = ABOUT_BRAKE,
                                .brake = brake,
                                .closes = s->asked / SERIALS,
                                .serial = s->asked % SERIALS};
    if (w->chance[FAULT_COUNCIL] > 0 && !w->healing && book_proposals(book) < PROPOSALS_MAX &&
        closes <= CLOSES_S_MAX && random_below(s, 3) == 0) {
        deed.what = COUNCIL_PROPOSE;
        deed.institution = (uint32_t)random_below(s, w->founders);
        deed.week = w->weeks;
        deed.closes = (uint32_t)closes;
        deed.from = random_below(s, 3) == 0;
    }
    return deed;
}

static void ask(struct sim_swarm *s, enum brake_deed brake)
{
    struct world *w = s->world;
    const struct council_deed deed = deed_for(s, brake);
    const uint32_t machine = (uint32_t)random_below(s, w->nodes);
    trace(w, "institutions %s brake %d", deed.what == COUNCIL_CHANGE ? "sign" : "propose", brake);
    s->asked++;
    submit(s, council_number(deed), machine, 0);
    /* Some are to reach the leader while the resume is under way. */
    for (uint64_t i = 1; brake == DEED_RESUME_AT_ONCE && i <= 2; i++) {
        submit(s, next_linked_request(w), machine, random_below(s, i * 3 * NS_PER_MS));
    }
}

static enum brake_deed choose_resume(struct sim_swarm *s)
{
    return (enum brake_deed)(DEED_RESUME_AT_ONCE + random_below(s, 3));
}

static void decide(struct sim_swarm *s)
{
    const bool paused = swarm_book_is_paused(s->world->swarm_book);
    const uint64_t what = random_below(s, 32);
    if (what == 0) {
        ask(s, (enum brake_deed)random_below(s, BRAKE_DEEDS)); /* perhaps a mistake */
    } else if (what == 1) {
        ask(s, random_below(s, 2) == 0 ? DEED_CANCEL_ALL : DEED_CANCEL_BREED);
    } else if (paused && what < 20) {
        ask(s, choose_resume(s));
    } else if (!paused && what < 10) {
        ask(s, DEED_PAUSE);
    }
}

/* ---- the course of things ---- */

/* Mostly when there is a backlog to come of it. */
static void pass_week(struct sim_swarm *s)
{
    struct world *w = s->world;
    const uint32_t passed = w->options.prune ? s->weeks : w->weeks;
    const uint64_t odds = swarm_book_is_paused(w->swarm_book) ? 2 : 12;
    if (passed >= WEEKS_MAX || swarm_book_waiting(w->swarm_book, UINT64_MAX) < 6 ||
        random_below(s, odds) != 0) {
        return;
    }
    s->weeks++;
    w->weeks++;
    trace(w, "a week passes");
}

static void lower_disks(struct sim_swarm *s)
{
    struct world *w = s->world;
    if (w->options.liveness || w->options.small_disks || w->now_ns < s->low_until_ns ||
        random_below(s, 40) != 0) {
        return;
    }
    s->low_until_ns = w->now_ns + (NS_PER_MS * random_below(s, LOW_DISK_MS));
    w->counts.low_disks++;
    trace(w, "all disks are low");
}

uint64_t swarm_free_bytes(const struct world *w, uint64_t free_bytes)
{
    const uint64_t low_bytes = (uint64_t)(SWARM_DISK_LOW_MIB - 1) << 20;
    const bool low = w->swarm != NULL && w->now_ns < w->swarm->low_until_ns;
    return low && low_bytes < free_bytes ? low_bytes : free_bytes;
}

static void act(struct happening *event)
{
    struct world *w = event->world;
    struct sim_swarm *s = w->swarm;
    const bool may_ask = s->calls == 0 && model_ledger_level(w->model) >= LEVEL_5;
    if (!w->healing) {
        pass_week(s);
        lower_disks(s);
    }
    if (may_ask && w->healing && swarm_book_is_paused(w->swarm_book)) {
        ask(s, choose_resume(s));
    } else if (may_ask && !w->healing && s->asked < REQUESTS_MAX) {
        decide(s);
    }
    world_after(w, event, w->healing ? NS_PER_S : (1 + random_below(s, s->pace_ms)) * NS_PER_MS);
}

void swarm_start(struct world *w)
{
    if (!w->options.timers) {
        return;
    }
    struct sim_swarm *s = mem_new(1, sizeof *s);
    struct happening *event = mem_new(1, sizeof *event);
    *s = (struct sim_swarm){.world = w, .random = w->random_work ^ UINT64_C(0xa5a5a5a5a5a5a5a5)};
    s->pace_ms = UINT64_C(100) << random_below(s, 4);
    w->swarm = s;
    w->swarm_book = swarm_book_new(w);
    *event = (struct happening){.run = act, .drop = drop};
    world_after(w, event, NS_PER_S);
}

void swarm_free(struct world *w)
{
    if (w->swarm != NULL) {
        swarm_book_free(w->swarm_book);
        free(w->swarm);
    }
}

/* ---- checks ---- */

void swarm_check_paused(struct world *w, uint64_t request)
{
    if (!fixture_request(w->fixture, request)->of_swarm || !swarm_book_was_stopped(w->swarm_book)) {
        violation(w, "request %llu gets PAUSED, but nobody has stopped its contract",
                  (unsigned long long)request);
    }
    model_fate(w->model, request)->paused = true;
}

/* A machine that has every block, or NULL. */
static struct machine *up_to_date(const struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if (m->up && !m->dead && m->ledger != NULL &&
            ledger_head(m->ledger).height == model_height(w->model)) {
            return m;
        }
    }
    return NULL;
}

static bool is_sweeping(const struct machine *m)
{
    return ledger_brake(m->ledger, bytes_text(SWARM_CONTRACT)).sweeping;
}

bool swarm_is_stalled(const struct world *w)
{
    const struct machine *m = up_to_date(w);
    return m != NULL && is_sweeping(m) && are_timers_stalled(w, ledger_head(m->ledger).time_ns);
}

bool swarm_is_idle(const struct world *w)
{
    if (w->swarm == NULL) {
        return true;
    }
    const struct machine *m = up_to_date(w);
    if (m == NULL || w->swarm->calls > 0 || swarm_book_is_paused(w->swarm_book)) {
        return false;
    }
    return is_sweeping(m) ? swarm_is_stalled(w)
                          : swarm_book_waiting(w->swarm_book, ledger_head(m->ledger).time_ns) == 0;
}

static void check_waiting(struct machine *m, void *arg)
{
    const struct ledger_timers_query query = {.contract = bytes_text(SWARM_CONTRACT), .limit = 1};
    const uint64_t expected = swarm_book_waiting(m->world->swarm_book, UINT64_MAX);
    struct ledger_timers page;
    struct arena a;
    (void)arg;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    require(!failed(ledger_query_timers(m->ledger, &query, &a, &page, NULL)));
    if (page.waiting != expected) {
        violation(m->world, "in the end %llu timers wait instead of %llu",
                  (unsigned long long)page.waiting, (unsigned long long)expected);
    }
    arena_done(&a);
}

void swarm_check_end(struct world *w)
{
    struct machine *m = w->swarm == NULL ? NULL : up_to_date(w);
    if (m != NULL && !is_sweeping(m)) {
        machine_call(m, check_waiting, NULL);
    }
}
