#include "tests/sim/product/model.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/level.h"
#include "rules/rules.h"
#include "tests/sim/product/council.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/officer.h"
#include "tests/sim/product/signing.h"
#include "tests/sim/product/swarm.h"
#include "tests/sim/product/swarm_book.h"

#define NO_REQUEST UINT64_MAX
enum { MEMBERS_MAX = 2048 };

struct level {
    uint64_t raft_index, time_ns, positions; /* records up to and with this block */
    uint8_t digest[32], block_hash[32];
    struct merkle_hash root; /* of the tree of records */
    int64_t balances[FIXTURE_WALLETS];
    uint32_t ledger_level; /* it judges the next block */
    struct history_cut cut;
};

struct slot {                /* of a record */
    uint64_t height, number; /* NO_REQUEST: a timer */
    enum ledger_end end;
};

struct model {
    struct world *world;
    struct level *levels; /* by height; 0: genesis */
    size_t level_count, level_capacity;
    struct slot *slots; /* by position */
    size_t slot_count, slot_capacity;
    struct fate *fates;
    size_t fate_capacity;
    struct member_fate {
        uint64_t number;
        struct fate fate;
    } members[MEMBERS_MAX]; /* what institutions have asked for */
    size_t member_count;
    uint64_t next_request, floor;
    uint64_t named_from; /* heads of so many records or more name their ledger */
    bool recovering;
    uint64_t kept;  /* then: blocks that must stay as they are */
    uint64_t *lost; /* requests that are to be sent again */
    size_t lost_count;
    struct council_book *book;
};

struct model *model_new(struct world *w)
{
    struct model *model = mem_new(1, sizeof *model);
    model->world = w;
    model->level_capacity = 256;
    model->levels = mem_new(model->level_capacity, sizeof *model->levels);
    model->level_count = 1;
    model->levels[0].ledger_level = w->options.level;
    model->named_from = w->options.level > 1 ? 0 : UINT64_MAX;
    model->book = book_new(w);
    return model;
}

void model_free(struct model *model)
{
    free(model->levels);
    free(model->slots);
    free(model->fates);
    free(model->lost);
    book_free(model->book);
    free(model);
}

uint64_t model_next_request(struct model *model)
{
    if (model->lost_count > 0) {
        model->world->counts.lost_again++;
        return model->lost[--model->lost_count];
    }
    return model->next_request++;
}

static struct fate *member_fate(struct model *model, uint64_t number)
{
    for (size_t i = model->member_count; i > 0; i--) {
        if (model->members[i - 1].number == number) {
            return &model->members[i - 1].fate;
        }
    }
    require(model->member_count < MEMBERS_MAX);
    struct member_fate *m = &model->members[model->member_count++];
    *m = (struct member_fate){.number = number};
    return &m->fate;
}

struct fate *model_fate(struct model *model, uint64_t number)
{
    if (number >= MEMBER_NUMBERS) {
        return member_fate(model, number);
    }
    if (number >= model->fate_capacity) {
        size_t capacity = (size_t)number + 1024;
        model->fates = mem_resize(model->fates, capacity, sizeof *model->fates);
        memset(model->fates + model->fate_capacity, 0,
               (capacity - model->fate_capacity) * sizeof *model->fates);
        model->fate_capacity = capacity;
    }
    return &model->fates[number];
}

uint64_t model_height(const struct model *model)
{
    return model->level_count - 1;
}

struct history_cut model_cut(const struct model *model)
{
    return model->levels[model->level_count - 1].cut;
}

uint64_t model_floor(const struct model *model)
{
    return model->floor;
}

static void heard_of(struct model *model, uint64_t height)
{
    model->floor = height > model->floor ? height : model->floor;
}

/* ---- blocks ---- */

static void slot_set(struct model *model, uint64_t position, const struct slot *slot)
{
    while (position >= model->slot_capacity) {
        size_t capacity = model->slot_capacity == 0 ? 1024 : 2 * model->slot_capacity;
        model->slots = mem_resize(model->slots, capacity, sizeof *model->slots);
        model->slot_capacity = capacity;
    }
    model->slots[position] = *slot;
}

/* Only what its threshold signed, and what is possible, is ever recorded. */
static void raise_level(struct model *model, uint64_t number, const struct ledger_outcome *outcome,
                        struct level *level)
{
    const struct raise_deed deed = raise_deed_of(number);
    if (!raise_is_right(deed) || deed.level <= level->ledger_level) {
        violation(model->world, "the level is raised from %u to %u%s%s", level->ledger_level,
                  deed.level, deed.enough ? "" : ", signed by too few",
                  deed.draft ? "" : ", not as a draft");
    }
    level->ledger_level = deed.level;
    model->named_from = outcome->position + 1;
    model->world->counts.levels_raised++;
    council_begin(model->world);
}

/* What the ledger itself must say of it, if only that decides. */
static bool is_fine(const struct model *model, const struct request *r, uint32_t signers)
{
    const uint32_t members = keyring_members(book_keys(model->book), model->level_count);
    return r->kind == REQUEST_PAY      ? r->debtor != r->creditor
           : r->kind == REQUEST_DEPLOY ? 2 * signers > (uint32_t)__builtin_popcount(members)
                                       : true;
}

/* The leader cannot foresee the timers of requests that it has not applied yet. They are due only
 * if the time has jumped since. Up to level 4, it does not count those that due timers schedule. */
static bool is_unforeseen_backlog(const struct model *model, const struct ledger_outcome *outcome)
{
    const size_t height = model->level_count;
    const size_t applied = height > BLOCKS_PROPOSED_MAX ? height - BLOCKS_PROPOSED_MAX : 0;
    const uint64_t passed_ns = model->levels[height].time_ns - model->levels[applied + 1].time_ns;
    return model->world->options.timers && bytes_equal(outcome->clause, bytes_text("0.6")) &&
           (passed_ns >= RULES_TIMER_DELAY_S * NS_PER_S || model_ledger_level(model) < LEVEL_5);
}

/* A request is recorded for the first time, which so many institutions have signed. */
static void record(struct model *model, uint64_t number, const struct ledger_applied *a,
                   struct level *level, uint32_t signers)
{
    struct world *w = model->world;
    const struct request *r = fixture_request(w->fixture, number);
    struct fate *fate = model_fate(model, number);
    const struct ledger_outcome *outcome = &a->answer.outcomes[0];
    uint64_t height = model->level_count;
    if (fate->height != 0) {
        violation(w, "request %llu is recorded at height %llu and again at %llu",
                  (unsigned long long)number, (unsigned long long)fate->height,
                  (unsigned long long)height);
    }
    /* The log of a lonely disk may have what was never committed, and was given up long ago. */
    bool known = fate->open > 0 || fate->maybe || model->recovering;
    if (!known || (fate->forbidden && !model->recovering)) {
        violation(w, "request %llu is recorded at height %llu although each attempt was refused",
                  (unsigned long long)number, (unsigned long long)height);
    }
    if (memcmp(a->request_hash, r->hash, sizeof r->hash) != 0 || a->answer.outcome_count != 1) {
        violation(w, "request %llu is recorded as another one", (unsigned long long)number);
    }
    bool fine = is_fine(model, r, signers);
    bool either =
        r->kind >= REQUEST_MEMBER && r->kind != REQUEST_RAISE && outcome->end != LEDGER_FAULT;
    either = either || (r->kind == REQUEST_WAKE && is_unforeseen_backlog(model, outcome));
    if (!either && outcome->end != (fine ? LEDGER_ACCEPTED : LEDGER_REJECTED)) {
        violation(w, "request %llu ended with outcome %d, clause %.*s", (unsigned long long)number,
                  (int)outcome->end, (int)outcome->clause.size, (const char *)outcome->clause.data);
    }
    if (r->kind == REQUEST_RAISE) {
        raise_level(model, number, outcome, level);
    }
    if (r->kind == REQUEST_COUNCIL) {
        book_record(model->book, number, outcome, level->ledger_level);
    }
    if (r->kind == REQUEST_MEMBER) {
        book_change(model->book, number, outcome, level->ledger_level, signers);
    }
    w->counts.paused_recorded += fate->paused;
    fate->height = height;
    fate->position = outcome->position;
    fate->end = outcome->end;
    fate->maybe = fate->maybe || model->recovering;
    fate->forbidden = fate->lost = false;
    if (r->kind == REQUEST_PAY && fine) {
        level->balances[r->debtor] -= r->cents;
        level->balances[r->creditor] += r->cents;
    }
    slot_set(model, outcome->position, &(struct slot){height, number, outcome->end});
}

static void check_void(struct model *model, uint64_t number, const struct ledger_applied *a,
                       const struct ledger_result *r)
{
    struct world *w = model->world;
    const struct request *request = fixture_request(w->fixture, number);
    const struct fate *fate = model_fate(model, number);
    if (a->reason == REASON_PAUSED) {
        swarm_check_paused(w, number);
        w->counts.paused_voids++;
        return;
    }
    bool fine = a->reason == REASON_DUPLICATE ? fate->height != 0
                : a->reason == REASON_EXPIRED
                    ? request->not_after_ns != 0 && request->not_after_ns < r->head.time_ns
                    : a->reason == REASON_KEY_REVOKED; /* signing.c has looked at it */
    if (!fine) {
        violation(w, "request %llu is void at height %llu: %s", (unsigned long long)number,
                  (unsigned long long)r->head.height, reason_name(a->reason));
    }
}

/* The document of a recovery, or one of its votes: never in a ledger that runs. */
static void record_document(struct machine *m, const struct ledger_applied *a)
{
    struct model *model = m->model;
    const struct ledger_outcome *outcome = &a->answer.outcomes[0];
    size_t nodes = 0;
    if (!model->recovering || outcome->end != LEDGER_ACCEPTED) {
        violation(model->world, "a recovery is recorded at height %zu, which there was not",
                  model->level_count);
    }
    slot_set(model, outcome->position,
             &(struct slot){model->level_count, NO_REQUEST, LEDGER_ACCEPTED});
    if (bytes_equal(outcome->action, bytes_text("vote"))) {
        book_vote_down(model->book);
        return;
    }
    (void)ledger_nodes(m->ledger, &nodes);
    book_epoch(model->book, (uint32_t)nodes);
}

static struct ledger_records read_records(struct machine *m, const struct ledger_result *r,
                                          struct arena *a)
{
    struct ledger_records found = {.count = 0};
    struct errtext why = {""};
    const struct ledger_records_query query = {.from = r->position_first};
    const uint64_t fault = m->kv_fault; /* it is for the node, not for this */
    m->kv_fault = 0;
    if (failed(ledger_query_records(m->ledger, &query, a, &found, &why))) {
        violation(m->world, "node %llu cannot tell its records: %s", (unsigned long long)m->id,
                  why.text);
    }
    m->kv_fault = fault;
    require(found.count == r->head.position - r->position_first);
    return found;
}

static bool is_date_of_proposal(const struct ledger_record *r)
{
    return r->record.kind == RECORD_TIMER &&
           bytes_equal(r->outcome.contract, bytes_text("ledger")) &&
           !bytes_has_prefix(r->effects_json, bytes_text("[[\"timer_step\""));
}

/* Tells the books which timers a block has fired. Up to level 4, those are all that are due, unless
 * they are too many. */
static void follow_timers(struct machine *m, const struct ledger_result *r)
{
    struct swarm_book *swarm = m->world->swarm_book;
    const bool all_due = r->timers < RULES_TIMERS_MAX && model_ledger_level(m->model) < LEVEL_5;
    struct ledger_records found = {.count = 0};
    struct arena a;
    uint64_t dates = 0;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    if (!all_due || swarm != NULL) {
        found = read_records(m, r, &a);
    }
    for (size_t i = 0; i < found.count; i++) {
        dates += is_date_of_proposal(&found.records[i]);
    }
    if (swarm != NULL) {
        swarm_book_block(swarm, m, r, &found);
    }
    book_block(m->model->book, &r->head, all_due ? UINT64_MAX : dates);
    arena_done(&a);
}

static void new_level(struct machine *m, const struct ledger_result *r, uint64_t raft_index)
{
    struct model *model = m->model;
    if (model->level_count == model->level_capacity) {
        model->level_capacity *= 2;
        model->levels = mem_resize(model->levels, model->level_capacity, sizeof *model->levels);
    }
    struct level *level = &model->levels[model->level_count];
    const struct level *last = level - 1;
    *level = *last;
    level->raft_index = raft_index;
    level->time_ns = r->head.time_ns;
    level->positions = r->head.position;
    level->cut = ledger_history(m->ledger)->cut;
    model->world->counts.prunings += level->cut.height != last->cut.height;
    memcpy(level->digest, r->head.digest, sizeof level->digest);
    memcpy(level->block_hash, r->head.block_hash, sizeof level->block_hash);
    memcpy(&level->root, &r->head.root, sizeof level->root);
    if (level->time_ns <= last->time_ns || raft_index <= last->raft_index ||
        level->positions < last->positions || r->position_first != last->positions) {
        violation(model->world, "block %llu does not follow the one before",
                  (unsigned long long)r->head.height);
    }
    const struct slot timer = {model->level_count, NO_REQUEST, LEDGER_ACCEPTED};
    for (uint64_t p = r->position_first; p < r->head.position; p++) {
        slot_set(model, p, &timer);
    }
    model->slot_count = (size_t)r->head.position;
    uint32_t *signers = signing_check_block(m, r);
    follow_timers(m, r);
    for (size_t i = 0; i < r->applied_count; i++) {
        const struct ledger_applied *a = &r->applied[i];
        uint64_t number = request_number(a->request_id);
        if (number >= RECOVERY_NUMBERS) {
            record_document(m, a);
        } else if (a->reason == REASON_NONE) {
            record(model, number, a, level, signers == NULL ? 0 : signers[i]);
        } else {
            check_void(model, number, a, r);
        }
    }
    free(signers);
    model->level_count++;
    if (ledger_level(m->ledger) != model_ledger_level(model)) {
        violation(model->world, "node %llu is at level %u without a decree",
                  (unsigned long long)m->id, ledger_level(m->ledger));
    }
    if (r->nodes_changed && !model->recovering) {
        officer_table(m);
    }
    model->world->counts.blocks++;
    model->world->counts.timers += r->timers;
}

static bool is_same_block(const struct level *level, const struct ledger_result *r)
{
    return level->time_ns == r->head.time_ns && level->positions == r->head.position &&
           memcmp(level->block_hash, r->head.block_hash, sizeof level->block_hash) == 0 &&
           memcmp(level->digest, r->head.digest, sizeof level->digest) == 0 &&
           memcmp(&level->root, &r->head.root, sizeof level->root) == 0;
}

static void check_changed(struct machine *m, uint64_t height)
{
    if (book_has_changed(m->model->book, height)) {
        book_check(m->model->book, false, m);
    }
}

void model_check_book(struct machine *m)
{
    if (ledger_head(m->ledger).height < m->model->level_count) { /* else the first that got there */
        book_check(m->model->book, true, m);
    }
}

const struct council_book *model_book(const struct model *model)
{
    return model->book;
}

void model_applied(struct machine *m, const struct ledger_result *r, uint64_t raft_index)
{
    struct model *model = m->model;
    uint64_t height = r->head.height;
    if (machine_is_past(m) && height >= model->level_count) {
        violation(m->world, "node %llu goes on with height %llu, and its epoch is over",
                  (unsigned long long)m->id, (unsigned long long)height);
    }
    if (height == 0 || height > model->level_count) {
        violation(m->world, "node %llu applied height %llu after %zu", (unsigned long long)m->id,
                  (unsigned long long)height, model->level_count - 1);
    }
    if (height == model->level_count) {
        new_level(m, r, raft_index);
        check_changed(m, height);
        return;
    }
    const struct level *level = &model->levels[height];
    if (ledger_level(m->ledger) != level->ledger_level) {
        violation(m->world, "node %llu is at level %u at height %llu, others at %u",
                  (unsigned long long)m->id, ledger_level(m->ledger), (unsigned long long)height,
                  level->ledger_level);
    }
    if (level->raft_index != raft_index || !is_same_block(level, r)) {
        violation(m->world,
                  "node %llu has another block, digest or root at height %llu (entry %llu, %llu)",
                  (unsigned long long)m->id, (unsigned long long)height,
                  (unsigned long long)raft_index, (unsigned long long)level->raft_index);
    }
    check_changed(m, height);
}

/* ---- recoveries ---- */

struct model *model_of_past(const struct model *model)
{
    struct model *past = mem_copy(model, sizeof *model);
    past->levels = mem_copy(model->levels, model->level_count * sizeof *model->levels);
    past->level_capacity = model->level_count;
    past->slots = mem_copy(model->slots, model->slot_count * sizeof *model->slots);
    past->slot_capacity = model->slot_count;
    past->fates = NULL;
    past->fate_capacity = 0;
    past->lost = NULL;
    past->book = book_copy(model->book);
    past->lost_count = 0;
    return past;
}

void model_recovery_begin(struct model *model, uint64_t raft_index)
{
    model->recovering = true;
    model->kept = model->level_count - 1;
    while (model->kept > 0 && model->levels[model->kept].raft_index > raft_index) {
        model->kept--;
    }
}

void model_recovery_held(struct model *model)
{
    model->kept = model->level_count - 1;
}

/* Blocks above this height are gone, and what they recorded can be asked for again. */
static void cut(struct model *model, uint64_t height)
{
    const struct level *last = &model->levels[height];
    for (uint64_t i = 0; i < model->next_request + model->member_count; i++) {
        struct fate *fate = i < model->next_request ? model_fate(model, i)
                                                    : &model->members[i - model->next_request].fate;
        if (fate->height > height) {
            fate->height = 0;
            fate->lost = true;
            fate->maybe = fate->forbidden = false;
        }
    }
    model->level_count = (size_t)height + 1;
    model->slot_count = (size_t)last->positions;
    book_cut(model->book, height);
    if (model->world->swarm_book != NULL) {
        swarm_book_cut(model->world->swarm_book, height);
    }
    model->floor = model->floor < height ? model->floor : height;
    model->named_from = model->named_from > last->positions ? UINT64_MAX : model->named_from;
}

void model_recomputed(struct machine *m, const struct ledger_result *r)
{
    struct model *model = m->model;
    uint64_t height = r->head.height;
    if (!model->recovering ||
        (height < model->level_count && is_same_block(&model->levels[height], r))) {
        return;
    }
    if (height <= model->kept || height > model->level_count) {
        violation(m->world, "after a recovery block %llu is another one, though its disk had it",
                  (unsigned long long)height);
    }
    bool document =
        r->applied_count > 0 && request_number(r->applied[0].request_id) >= RECOVERY_NUMBERS;
    model->world->counts.log_only += !document;
    cut(model, height - 1);
    model->levels[height - 1].raft_index = height - 1; /* the log begins anew */
    new_level(m, r, height);
}

void model_recovery_end(struct model *model)
{
    struct counts *counts = &model->world->counts;
    model->recovering = false;
    model->lost =
        mem_resize(model->lost, model->lost_count + model->next_request + 1, sizeof *model->lost);
    for (uint64_t i = model->next_request; i > 0; i--) {
        struct fate *fate = model_fate(model, i - 1);
        if (fate->lost) {
            counts->lost++;
            counts->lost_answers += fate->answered;
            model->lost[model->lost_count++] = i - 1;
        }
        fate->answered = fate->answered && !fate->lost;
        fate->lost = false;
    }
}

bool model_root(const struct model *model, uint64_t size, struct merkle_hash *ret)
{
    if (size == 0 || size > model->slot_count) {
        return false;
    }
    const struct level *level = &model->levels[model->slots[size - 1].height];
    *ret = level->root;
    return level->positions == size;
}

uint32_t model_institutions(const struct model *model, uint64_t size)
{
    const uint64_t height = size == 0 ? 0 : model->slots[size - 1].height;
    return (uint32_t)__builtin_popcount(keyring_members(book_keys(model->book), height + 1));
}

uint32_t model_ledger_level(const struct model *model)
{
    return model->levels[model->level_count - 1].ledger_level;
}

bool model_names_ledger(const struct model *model, uint64_t size)
{
    return size >= model->named_from;
}

uint64_t model_records(const struct model *model)
{
    return model->levels[model->level_count - 1].positions;
}

/* ---- what clients are told ---- */

void model_check_answer(struct model *model, uint64_t number, const struct submit_reply *reply)
{
    const struct fate *fate = model_fate(model, number);
    const struct request *r = fixture_request(model->world->fixture, number);
    bool same =
        reply->outcome_count == 1 && fate->height != 0 && reply->height == fate->height &&
        reply->outcomes[0].position == fate->position &&
        memcmp(reply->request_hash, r->hash, sizeof r->hash) == 0 &&
        reply->outcomes[0].end == (fate->end == LEDGER_ACCEPTED ? END_ACCEPTED : END_REJECTED) &&
        reply->time_ns == model->levels[fate->height].time_ns;
    if (!same) {
        violation(model->world, "request %llu was answered for height %llu, the ledger says %llu",
                  (unsigned long long)number, (unsigned long long)reply->height,
                  (unsigned long long)fate->height);
    }
    if (fate->forbidden) {
        violation(model->world, "request %llu was answered after it was refused for ever",
                  (unsigned long long)number);
    }
    model_fate(model, number)->answered = true;
    heard_of(model, reply->height);
}

void model_check_refusal(struct model *model, uint64_t number, bool never)
{
    struct fate *fate = model_fate(model, number);
    if (fate->height != 0 && (never || (fate->open == 0 && !fate->maybe))) {
        violation(model->world, "request %llu was refused%s and is recorded at height %llu",
                  (unsigned long long)number, never ? " for ever" : "",
                  (unsigned long long)fate->height);
    }
    fate->forbidden = fate->forbidden || never;
}

static void check_at(struct model *model, const struct at *at, uint64_t floor, const char *what)
{
    struct world *w = model->world;
    if (at->height >= model->level_count) {
        violation(w, "%s speaks of height %llu, which nobody has reached", what,
                  (unsigned long long)at->height);
    }
    if (at->height < floor) {
        violation(w, "%s is stale: height %llu, %llu was known before it was asked", what,
                  (unsigned long long)at->height, (unsigned long long)floor);
    }
    const struct level *level = &model->levels[at->height];
    if (at->height > 0 && (memcmp(at->digest, level->digest, sizeof level->digest) != 0 ||
                           at->size != level->positions)) {
        violation(w, "%s has another digest at height %llu", what, (unsigned long long)at->height);
    }
}

void model_check_balance(struct model *model, uint32_t wallet, const struct balance_reply *reply,
                         uint64_t floor)
{
    check_at(model, &reply->at, floor, floor == 0 ? "a local read" : "a read");
    int64_t right = model->levels[reply->at.height].balances[wallet];
    if (reply->quanta != right) {
        violation(model->world, "wallet %u stands at %lld at height %llu, a read says %lld", wallet,
                  (long long)right, (unsigned long long)reply->at.height, (long long)reply->quanta);
    }
    if (floor != 0) {
        heard_of(model, reply->at.height);
    }
}

bool model_request_at(const struct model *model, uint64_t position, uint64_t *ret)
{
    bool is = position < model->slot_count && model->slots[position].number < MEMBER_NUMBERS;
    *ret = is ? model->slots[position].number : 0;
    return is;
}

bool model_block_of(const struct model *model, uint64_t position, uint8_t ret_hash[32])
{
    if (position >= model->slot_count) {
        return false;
    }
    memcpy(ret_hash, model->levels[model->slots[position].height].block_hash, 32);
    return true;
}

void model_check_record(struct model *model, const struct watch_entry *entry)
{
    struct world *w = model->world;
    if (entry->position >= model->slot_count) {
        violation(w, "record %llu is shown, which nobody has", (unsigned long long)entry->position);
    }
    const struct slot *slot = &model->slots[entry->position];
    bool same = slot->height == entry->height &&
                entry->time_ns == model->levels[slot->height].time_ns &&
                entry->end == (slot->end == LEDGER_ACCEPTED ? END_ACCEPTED : END_REJECTED);
    if (same && slot->number != NO_REQUEST) {
        const struct request *r = fixture_request(w->fixture, slot->number);
        same = memcmp(r->hash, entry->request_hash, sizeof r->hash) == 0;
    }
    if (!same) {
        violation(w, "record %llu is shown as one of height %llu, which it is not",
                  (unsigned long long)entry->position, (unsigned long long)entry->height);
    }
}

uint64_t model_index_of(const struct model *model, uint64_t position)
{
    require(position < model->slot_count);
    return model->levels[model->slots[position].height].raft_index;
}
