#include "tests/sim/product/releases.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/level.h"
#include "net/peer.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/officer.h"
#include "tests/sim/product/rpc.h"
#include "tests/sim/product/signing.h"

enum {
    ASKERS = 2, /* at once, with requests of their own */
    ATTEMPTS_MAX = 8,
    SERIALS_MAX = 250,
    PACE_MS = 1000,
    PACE_MS_MAX = 60000,
};

/* So long a node may take another one for what it was before it went back: its own pause, and the
 * silence after which a link counts as broken. */
#define UNHEARD_NS (PEER_SILENCE_NS + 8 * NS_PER_S)

struct asker {
    struct world *world;
    uint64_t request; /* 0: none is open */
    struct bytes envelope;
    uint32_t attempts;
    bool again; /* it was answered, and is sent once more */
    struct machine *at;
    struct grpc_call *call;
};

struct sim_releases {
    struct asker askers[ASKERS];
    uint64_t serial;
    uint64_t admitted_ns; /* when a leader last held that all know the level; 0: never */
    bool must_raise;      /* all has healed, and the level is still to be raised */
};

struct releases_wait {
    struct happening event;
    struct asker *asker; /* NULL: an operator, who restarts machines */
};

static uint64_t random_below(struct world *w, uint64_t n)
{
    return draw_below(&w->random_level, n);
}

static bool is_on(const struct world *w)
{
    return w->chance[FAULT_UPGRADE] > 0;
}

/* ---- releases ---- */

static void take_release(struct machine *m, bool old)
{
    struct world *w = m->world;
    if (m->old_release == old) {
        return;
    }
    trace(w, "%llu %s", (unsigned long long)m->id, old ? "gets an older release" : "is upgraded");
    m->old_release = old;
    m->old_since_ns = w->now_ns;
    m->went_back = old;
    w->counts.upgrades += !old;
    w->counts.steps_back += old;
}

void releases_bought(struct machine *m)
{
    struct world *w = m->world;
    if (is_on(w) && !w->healing) {
        m->old_release = random_below(w, 4) == 0;
        m->old_since_ns = w->now_ns;
    }
}

void releases_starting(struct machine *m)
{
    struct world *w = m->world;
    if (!is_on(w) || w->healing || m->life == 0) {
        return;
    }
    if (m->old_release) {
        take_release(m, random_below(w, 3) != 0);
    } else { /* once the level is raised, that is a mistake: it must do no harm */
        take_release(m, random_below(w, model_ledger_level(w->model) == 1 ? 10 : 20) == 0);
    }
}

void releases_heal(struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if (m->old_release) {
            take_release(m, false);
            machine_crash(m, false);
        }
    }
    w->releases->must_raise = is_on(w) && random_below(w, 2) == 0;
}

/* ---- checks ---- */

void releases_admitted(const struct machine *m)
{
    m->world->releases->admitted_ns = m->world->now_ns;
}

/* Others could not know at that time that its release is old: it went back, or joined, then. */
static bool is_excused(const struct machine *m, uint64_t at_ns)
{
    uint64_t unheard_ns = m->went_back ? UNHEARD_NS : 0;
    return m->old_since_ns + unheard_ns > at_ns;
}

void releases_check_level(struct machine *m)
{
    struct world *w = m->world;
    if (!ledger_outdated(m->ledger)) {
        return;
    }
    if (!machine_is_past(m) && !is_excused(m, w->releases->admitted_ns)) {
        violation(w, "node %llu has a ledger of level %u, and its release knows %u",
                  (unsigned long long)m->id, ledger_level(m->ledger),
                  ledger_level_known(m->ledger));
    }
    w->counts.too_old++;
}

void releases_check_sent(const struct machine *m, uint64_t to)
{
    const struct world *w = m->world;
    const struct machine *other = machine_of(w, to);
    bool lacks = other != NULL && other->up && other->old_release && m->ledger != NULL &&
                 ledger_level(m->ledger) > 1;
    if (lacks && !is_excused(other, w->now_ns)) {
        violation(w, "node %llu tells node %llu the log of a level that it does not know",
                  (unsigned long long)m->id, (unsigned long long)to);
    }
}

/* ---- asking ---- */

static void next_thing(struct asker *a);

static void drop_wait(struct happening *event)
{
    free(event);
}

static void on_wait(struct happening *event);

static void wait_for(struct world *w, struct asker *a, uint64_t ms)
{
    struct releases_wait *wait = mem_new(1, sizeof *wait);
    *wait = (struct releases_wait){.event = {.run = on_wait, .drop = drop_wait}, .asker = a};
    world_after(w, &wait->event, ms * NS_PER_MS);
}

/* Not longer than that: whoever waits when all heals must ask while the history still goes on. */
static uint64_t pace_ms(struct world *w)
{
    uint64_t ms =
        w->healing ? 300 : 1 + random_below(w, PACE_MS * (1000000 / w->chance[FAULT_UPGRADE]));
    return ms < PACE_MS_MAX ? ms : PACE_MS_MAX;
}

/* An operator restarts a machine, which is when it may get another release. */
static void restart_one(struct world *w)
{
    struct machine *m = NULL;
    for (uint32_t i = 0; i < w->nodes; i++) {
        m = w->machines[i]->up && w->machines[i]->old_release ? w->machines[i] : m;
    }
    if (w->healing) {
        return;
    }
    if (m != NULL) {
        machine_stop(m);
    }
    wait_for(w, NULL, pace_ms(w));
}

static void on_wait(struct happening *event)
{
    struct releases_wait *wait = (struct releases_wait *)event;
    struct asker *a = wait->asker;
    struct world *w = event->world;
    free(wait);
    if (a == NULL) {
        restart_one(w);
    } else {
        next_thing(a);
    }
}

static void on_answer(void *ctx, struct bytes message)
{
    struct asker *a = ctx;
    struct world *w = a->world;
    struct submit_reply *reply;
    struct errtext why = {""};
    struct arena arena;
    arena_init(&arena, 1 << 22);
    err e = submit_reply_decode(message, &arena, &reply, &why);
    if (failed(e)) {
        violation(w, "an answer cannot be read: %s", why.text);
    }
    model_check_answer(w->model, a->request, reply);
    trace(w, "the level is raised at height %llu%s", (unsigned long long)reply->height,
          reply->duplicate ? ", again" : "");
    arena_done(&arena);
}

static bool is_reason(const struct rpc_result *r, enum reason reason)
{
    return strcmp(r->reason, reason_name(reason)) == 0;
}

static void check_refusal(const struct asker *a, const struct rpc_result *r, bool unknown)
{
    struct world *w = a->world;
    bool revoked = signing_is_refused(w, a->request, a->envelope, r);
    bool broken = r->end == RPC_STATUS && !revoked &&
                  (r->status == GRPC_DATA_LOSS || r->status == GRPC_INTERNAL ||
                   r->status == GRPC_PERMISSION_DENIED || r->status == GRPC_INVALID_ARGUMENT);
    if (broken && !a->at->disk_hurt) {
        violation(w, "a request to raise the level is answered %d: %s", (int)r->status, r->text);
    }
    if (strstr(r->text, "has that level already") != NULL && model_ledger_level(w->model) == 1) {
        violation(w, "node %llu says that the level is raised, and it is not",
                  (unsigned long long)a->at->id);
    }
    if (!unknown) {
        w->counts.raises_refused += is_reason(r, REASON_CHANGE_REFUSED);
        model_check_refusal(w->model, a->request, !revoked && strcmp(r->retry, "never") == 0);
    }
}

/* Somebody who is silent for good, or whose place is still to be taken, keeps the level low. */
static bool must_raise(const struct world *w)
{
    bool can = (officer_hurt(w) & officer_members(w)) == 0;
    return w->releases->must_raise && can && model_ledger_level(w->model) == 1;
}

/* All has healed: it has to be accepted. */
static bool insists(const struct asker *a)
{
    return must_raise(a->world) && raise_is_right(raise_deed_of(a->request));
}

static void done(struct asker *a)
{
    a->request = 0;
    a->attempts = 0;
    a->again = false;
    wait_for(a->world, a, pace_ms(a->world));
}

static void on_end(void *ctx, const struct rpc_result *r)
{
    struct asker *a = ctx;
    struct world *w = a->world;
    struct fate *fate = model_fate(w->model, a->request);
    bool unknown =
        r->end == RPC_LOST || (r->end == RPC_STATUS && is_reason(r, REASON_UNKNOWN_OUTCOME));
    a->call = NULL;
    require(fate->open > 0);
    fate->open--;
    fate->maybe = fate->maybe || unknown || r->end == RPC_ANSWERED; /* as in client.c */
    if (r->end == RPC_ANSWERED) {
        a->again = !a->again && random_below(w, 2) == 0;
        if (!a->again) {
            done(a);
            return;
        }
    } else {
        trace(w, "the raise at %llu: %s %s %s", (unsigned long long)a->at->id,
              unknown ? "unknown" : "refused", r->reason, r->text);
        check_refusal(a, r, unknown);
        bool settled = is_reason(r, REASON_CHANGE_REFUSED) || a->attempts >= ATTEMPTS_MAX;
        if (settled && !insists(a)) {
            done(a);
            return;
        }
    }
    wait_for(w, a, 20 + random_below(w, 400));
}

static void submit(struct asker *a)
{
    struct world *w = a->world;
    const struct rpc_handler handler = {a, on_answer, on_end, true};
    a->envelope = signing_now(w, a->request);
    struct submit_request form = {.envelope = a->envelope};
    struct buf message;
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    submit_request_encode(&form, &message);
    model_fate(w->model, a->request)->open++;
    a->attempts++;
    a->at = w->machines[random_below(w, w->nodes)];
    a->call = rpc_start(a->at, METHOD_SUBMIT, buf_bytes(&message), &handler,
                        NS_PER_S + NS_PER_MS * random_below(w, 5000));
    buf_done(&message);
}

/* Mostly as it should be asked; what is asked wrongly must change nothing. */
static struct raise_deed choose(struct world *w)
{
    struct raise_deed deed = {.level = LEVEL_2, .draft = true, .enough = true};
    switch (random_below(w, 8)) {
    case 0:
    case 1:
        deed.enough = false;
        break;
    case 2:
        deed.draft = false;
        break;
    case 3:
        deed.level = LEVEL_KNOWN + 1;
        break;
    default:
        break;
    }
    return deed;
}

static void next_thing(struct asker *a)
{
    struct world *w = a->world;
    struct sim_releases *r = w->releases;
    if (a->request == 0) {
        if (w->healing && !must_raise(w) && r->must_raise && model_ledger_level(w->model) == 1) {
            wait_for(w, a, pace_ms(w)); /* until a lost member is replaced */
            return;
        }
        if (r->serial == SERIALS_MAX || (w->healing && !must_raise(w))) {
            return;
        }
        struct raise_deed deed =
            w->healing ? (struct raise_deed){.level = LEVEL_2, .draft = true, .enough = true}
                       : choose(w);
        deed.serial = r->serial++;
        a->request = raise_number(deed);
        w->counts.raises++;
        trace(w, "an officer: raise the level to %u%s%s", deed.level,
              deed.draft ? ", as a draft" : "", deed.enough ? "" : ", signed by too few");
    }
    submit(a);
}

/* ---- from outside ---- */

struct sim_releases *releases_new(struct world *w)
{
    struct sim_releases *r = mem_new(1, sizeof *r);
    w->releases = r;
    if (is_on(w)) {
        for (uint32_t i = 0; i < w->nodes; i++) {
            releases_bought(w->machines[i]);
        }
        for (size_t i = 0; i < ASKERS; i++) {
            r->askers[i] = (struct asker){.world = w};
            wait_for(w, &r->askers[i], pace_ms(w));
        }
        wait_for(w, NULL, pace_ms(w));
    }
    return r;
}

void releases_free(struct sim_releases *r)
{
    free(r);
}

bool releases_are_idle(const struct world *w)
{
    const struct sim_releases *r = w->releases;
    for (size_t i = 0; i < ASKERS; i++) {
        if (r->askers[i].request != 0) {
            return false;
        }
    }
    return !must_raise(w);
}
