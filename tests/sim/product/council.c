#include "tests/sim/product/council.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/level.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/keepers.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/rpc.h"
#include "tests/sim/product/signing.h"

enum {
    ATTEMPTS_MAX = 8,
    REQUESTS_MAX = 600, /* in one history */
    KEYS_REQUESTS_MAX = 200,
    SERIALS = 64,
    PACE_MS = 200,
    KEYS_PACE_MS = 500,
    CLOSES_S = 12, /* a proposal is open so long, at most */
    ROOM = 70,     /* for those on nodes, and others that are under way or given up */
};

struct member { /* of the council, for an institution */
    struct world *world;
    uint32_t institution; /* 0, 1, ... */
    bool keeper;          /* of its keys (keepers.h); another one decides with the others */
    uint64_t request;     /* 0: none is open */
    uint32_t attempts;
    struct bytes envelope; /* as it was sent last */
    bool late;             /* ... with a key that does not count any more */
    uint64_t old;          /* keeper: a request that was answered, or 0 */
    struct bytes old_envelope;
    bool again; /* it was answered, and is sent once more */
    struct machine *at;
    struct grpc_call *call;
};

struct sim_council {
    struct member members[SIM_INSTITUTIONS_MAX], keepers[SIM_INSTITUTIONS_MAX];
    uint32_t begun;       /* institutions that have, by bit */
    uint32_t asked, kept; /* requests so far; those of keepers */
};

struct council_wait {
    struct happening event;
    struct member *member;
};

static uint64_t random_below(const struct member *a, uint64_t n)
{
    return draw_below(a->keeper ? &a->world->random_keys : &a->world->random_council, n);
}

static void next_thing(struct member *a);

static void drop_wait(struct happening *event)
{
    free(event);
}

static void on_wait(struct happening *event)
{
    struct council_wait *wait = (struct council_wait *)event;
    struct member *a = wait->member;
    free(wait);
    next_thing(a);
}

static void wait_for(struct member *a, uint64_t ms)
{
    struct council_wait *wait = mem_new(1, sizeof *wait);
    *wait = (struct council_wait){.event = {.run = on_wait, .drop = drop_wait}, .member = a};
    world_after(a->world, &wait->event, ms * NS_PER_MS);
}

static void think(struct member *a)
{
    const struct world *w = a->world;
    const uint64_t pace_ms = a->keeper ? KEYS_PACE_MS * (1000000 / w->chance[FAULT_KEYS])
                                       : PACE_MS * (1000000 / w->chance[FAULT_COUNCIL]);
    wait_for(a, 1 + random_below(a, pace_ms));
}

/* ---- answers ---- */

static void on_answer(void *ctx, struct bytes message)
{
    struct member *a = ctx;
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
    trace(w, "institution %u: %s at height %llu%s", a->institution + 1,
          reply->outcomes[0].end == END_ACCEPTED ? "accepted" : "rejected",
          (unsigned long long)reply->height, reply->duplicate ? ", again" : "");
    w->counts.old_answers += signing_is_old(w, a->envelope);
    arena_done(&arena);
}

static bool is_reason(const struct rpc_result *r, enum reason reason)
{
    return strcmp(r->reason, reason_name(reason)) == 0;
}

/* Nothing that they ask for is refused forever: it is recorded, and rejected there if it must. */
static void check_refusal(const struct member *a, const struct rpc_result *r)
{
    const bool revoked = signing_is_refused(a->world, a->request, a->envelope, r);
    const bool never = strcmp(r->retry, "never") == 0 && !revoked;
    const bool broken =
        r->end == RPC_STATUS && (r->status == GRPC_DATA_LOSS || r->status == GRPC_INTERNAL);
    if (never || (broken && !a->at->disk_hurt)) {
        violation(a->world, "request %llx of an institution is answered %d: %s %s",
                  (unsigned long long)a->request, (int)r->status, r->reason, r->text);
    }
    model_check_refusal(a->world->model, a->request, never);
}

static void done(struct member *a)
{
    if (a->keeper && a->old == 0 && model_fate(a->world->model, a->request)->answered) {
        a->old = a->request;
        a->old_envelope = a->envelope;
    }
    a->request = 0;
    a->attempts = 0;
    a->again = a->late = false;
    think(a);
}

static void on_end(void *ctx, const struct rpc_result *r)
{
    struct member *a = ctx;
    struct world *w = a->world;
    struct fate *fate = model_fate(w->model, a->request);
    const bool unknown =
        r->end == RPC_LOST || (r->end == RPC_STATUS && is_reason(r, REASON_UNKNOWN_OUTCOME));
    a->call = NULL;
    require(fate->open > 0);
    fate->open--;
    fate->maybe = fate->maybe || unknown || r->end == RPC_ANSWERED; /* as in client.c */
    if (r->end == RPC_ANSWERED) {
        a->again = !a->again && random_below(a, 3) == 0;
    } else {
        trace(w, "institution %u at %llu: %s %s %s", a->institution + 1,
              (unsigned long long)a->at->id, unknown ? "unknown" : "refused", r->reason, r->text);
    }
    if (r->end != RPC_ANSWERED && !unknown) {
        check_refusal(a, r);
    }
    /* Its key was lost by a recovery, perhaps with the institution. */
    const bool unknown_key = r->end == RPC_STATUS && is_reason(r, REASON_UNKNOWN_KEY);
    const bool gives_up = (a->attempts >= ATTEMPTS_MAX && !w->healing) || a->late || unknown_key;
    if (r->end == RPC_ANSWERED ? !a->again : gives_up) {
        done(a);
    } else {
        wait_for(a, 20 + random_below(a, 400));
    }
}

static void submit(struct member *a)
{
    struct world *w = a->world;
    const struct rpc_handler handler = {a, on_answer, on_end, true};
    if (a->attempts > 0) {
        a->envelope = signing_now(w, a->request);
    }
    struct submit_request form = {.envelope = a->envelope};
    struct buf message;
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    submit_request_encode(&form, &message);
    model_fate(w->model, a->request)->open++;
    a->attempts++;
    a->at = w->machines[random_below(a, w->nodes)];
    a->call = rpc_start(a->at, METHOD_SUBMIT, buf_bytes(&message), &handler,
                        NS_PER_S + NS_PER_MS * random_below(a, 5000));
    buf_done(&message);
}

/* ---- what they want ---- */

/* Mostly an open one; 0: there is none. */
static uint32_t choose_proposal(const struct member *a)
{
    const struct council_book *book = model_book(a->world->model);
    const uint32_t count = book_proposals(book);
    const uint32_t first = (uint32_t)random_below(a, count + 1);
    if (random_below(a, 12) == 0) { /* perhaps the next one */
        return book_is_free(book, first + 1) ? first + 1 : 0;
    }
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t proposal = (first + i) % count + 1;
        if (book_is_open(book, proposal) && book_is_free(book, proposal)) {
            return proposal;
        }
    }
    return 0;
}

static void choose_change(const struct member *a, struct council_deed *deed)
{
    const bool wrong = random_below(a, 12) == 0;
    deed->setting = wrong ? COUNCIL_SETTINGS : (uint32_t)random_below(a, COUNCIL_SETTINGS_CHANGED);
    deed->value =
        (uint32_t)random_below(a, random_below(a, 12) == 0 ? COUNCIL_VALUES : COUNCIL_VALUES - 1);
}

/* Dates are seconds of the ledger; some are past when the request gets there. */
static void choose_dates(const struct member *a, struct council_deed *deed)
{
    const uint32_t now_s = (uint32_t)(a->world->now_ns / NS_PER_S);
    deed->week = a->world->weeks;
    deed->closes = now_s + (uint32_t)random_below(a, CLOSES_S);
    deed->from = random_below(a, 3) == 0 ? 1 + (uint32_t)random_below(a, 6) : 0;
    deed->closes = deed->closes < 1023 ? deed->closes : 1023;
}

static struct council_deed choose(const struct member *a)
{
    static const enum ledger_ballot BALLOTS[] = {BALLOT_YES, BALLOT_YES, BALLOT_YES,
                                                 BALLOT_YES, BALLOT_YES, BALLOT_NO,
                                                 BALLOT_NO,  BALLOT_NO,  BALLOT_ABSTAIN};
    struct world *w = a->world;
    const uint64_t what = random_below(a, 32);
    struct council_deed deed = {
        .what = COUNCIL_VOTE, .institution = a->institution, .proposal = choose_proposal(a)};
    const bool room = book_proposals(model_book(w->model)) < COUNCIL_PROPOSALS_MAX - ROOM;
    if (what == 0) {
        deed.what = COUNCIL_CHANGE;
        deed.institution = 1 + (uint32_t)random_below(a, w->founders);
        choose_change(a, &deed);
    } else if (room && (deed.proposal == 0 || what < 8)) {
        deed.what = COUNCIL_PROPOSE;
        choose_change(a, &deed);
        choose_dates(a, &deed);
        /* Regression tests with these options rely on the histories of their seeds. */
        const bool pinned = w->options.clocks || w->options.small_disks;
        const bool follows = !pinned && model_ledger_level(w->model) >= LEVEL_5 && deed.from == 0 &&
                             deed.proposal <= COUNCIL_AFTER_MAX && what % 2 == 0;
        deed.after = follows ? deed.proposal : 0;
    } else if (what == 8) {
        deed.what = COUNCIL_WITHDRAW;
    } else if (what != 9) {
        deed.ballot = BALLOTS[random_below(a, sizeof BALLOTS / sizeof *BALLOTS)];
    }
    return deed;
}

/* What a thief of keys would try, or who has kept a copy of what was answered long ago. */
static bool choose_late(struct member *a)
{
    const uint64_t what = random_below(a, 8);
    if (what == 0 && a->old != 0) {
        a->request = a->old;
        a->envelope = a->old_envelope;
        a->old = 0;
    } else if (what == 1) {
        a->request = council_number(choose(a));
        a->envelope = signing_late(a->world, a->request);
        a->late = a->envelope.data != NULL;
        a->request = a->late ? a->request : 0;
    }
    return a->request != 0;
}

static void choose_next(struct member *a)
{
    static const char *const NAMES[] = {"propose", "vote",    "withdraw",
                                        "change",  "add key", "revoke key"};
    struct world *w = a->world;
    if (a->keeper && choose_late(a)) {
        trace(w, "institution %u: what was signed with an old key", a->institution + 1);
        return;
    }
    struct council_deed deed = a->keeper ? keepers_choose(w, a->institution) : choose(a);
    const bool keys = deed.about == ABOUT_KEYS || deed.what >= COUNCIL_KEY_ADD;
    const bool proposes = deed.what == COUNCIL_PROPOSE;
    deed.serial = (a->keeper ? w->council->kept++ : w->council->asked++) % SERIALS;
    a->request = council_number(deed);
    a->envelope = signing_now(w, a->request);
    trace(w, "institution %u: %s %u, %u", a->institution + 1, NAMES[deed.what],
          keys       ? deed.key.institution + 1
          : proposes ? deed.setting
                     : deed.proposal,
          keys       ? deed.key.number
          : proposes ? deed.value
                     : deed.ballot);
}

static bool has_asked_enough(const struct member *a)
{
    const struct sim_council *c = a->world->council;
    const bool room = book_proposals(model_book(a->world->model)) < COUNCIL_PROPOSALS_MAX - ROOM;
    return a->keeper ? c->kept == KEYS_REQUESTS_MAX || !room : c->asked == REQUESTS_MAX;
}

/* Who has left goes on asking now and then, and does not count any more. */
static bool is_out(const struct member *a)
{
    const struct world *w = a->world;
    const struct keyring *ring = book_keys(model_book(w->model));
    const uint32_t members = keyring_members(ring, model_height(w->model) + 1);
    return (members >> a->institution & 1) == 0 &&
           (!keyring_has(ring, (struct key_name){.institution = a->institution}) ||
            random_below(a, 8) != 0);
}

static void next_thing(struct member *a)
{
    struct world *w = a->world;
    if (a->request == 0) {
        if (w->healing || has_asked_enough(a)) {
            return;
        }
        if (a->keeper) {
            keepers_wait(w);
        }
        /* Level 1: it was recovered without the raise. */
        if (model_ledger_level(w->model) < LEVEL_2 || is_out(a) ||
            keepers_silent(w, a->institution)) {
            think(a);
            return;
        }
        choose_next(a);
    }
    submit(a);
}

/* ---- from outside ---- */

struct sim_council *council_new(struct world *w)
{
    struct sim_council *c = mem_new(1, sizeof *c);
    w->council = c;
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        c->members[i] = (struct member){.world = w, .institution = i};
        c->keepers[i] = (struct member){.world = w, .institution = i, .keeper = true};
    }
    if (model_ledger_level(w->model) >= LEVEL_2) {
        council_begin(w);
    }
    return c;
}

void council_free(struct sim_council *c)
{
    free(c);
}

void council_begin(struct world *w)
{
    for (uint32_t i = 0; i < w->founders; i++) {
        council_joined(w, i);
    }
}

void council_joined(struct world *w, uint32_t institution)
{
    const uint32_t bit = UINT32_C(1) << institution;
    if ((w->council->begun & bit) != 0 || w->chance[FAULT_COUNCIL] == 0) {
        return;
    }
    w->council->begun |= bit;
    think(&w->council->members[institution]);
    if (w->chance[FAULT_KEYS] > 0) {
        think(&w->council->keepers[institution]);
    }
}

bool council_is_idle(const struct world *w)
{
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        if (w->council->members[i].request != 0 || w->council->keepers[i].request != 0) {
            return false;
        }
    }
    return true;
}
