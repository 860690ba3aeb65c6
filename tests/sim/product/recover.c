#include "tests/sim/product/recover.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/require.h"
#include "cli/backup/recovery_loss.h"
#include "cli/recovery/recovery_annex.h"
#include "cli/recovery/recovery_begin.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/history.h"
#include "proto/genesis.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/desk.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/go_back.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/officer.h"
#include "tests/sim/product/signing.h"
#include "tests/sim/product/swarm_book.h"

enum {
    FIRST_FIRE_MS = 12000,
    NEXT_FIRE_MS = 20000,
    APART_MS = 4000, /* so long before a fire the one that is spared hears nothing, at most */
    STOP_MS = 4000,  /* so long after it the others still run, at most */
    GHOST_MS = 10000,
    HOST_LOST_MS = 300000, /* a host with two sound disks is found well within this time */
    TEXT_BYTES = 64,
};

struct sim_recovery {
    bool lost; /* a majority is, and the ledger has not gone on yet */
};

enum recovery_what { RECOVERY_FIRE, RECOVERY_BURN, RECOVERY_GO_ON, RECOVERY_GHOST };
struct recovery_wait {
    struct happening event;
    enum recovery_what what;
    struct machine *machine; /* BURN: the one that is spared; GHOST */
};

static uint64_t random_below(struct world *w, uint64_t n)
{
    return draw_below(&w->random_recover, n);
}

static void drop_wait(struct happening *event)
{
    free(event);
}

static void on_wait(struct happening *event);

static void wait_for(struct world *w, enum recovery_what what, struct machine *m, uint64_t ms)
{
    struct recovery_wait *wait = mem_new(1, sizeof *wait);
    *wait = (struct recovery_wait){
        .event = {.run = on_wait, .drop = drop_wait}, .what = what, .machine = m};
    world_after(w, &wait->event, (1 + random_below(w, ms)) * NS_PER_MS);
}

/* ---- the fire ---- */

/* It can spare the others: where no block is left, a ledger is founded, and not recovered. */
static bool has_blocks(const struct machine *m)
{
    return m->ledger != NULL && ledger_head(m->ledger).height > 0;
}

/* Its disk can be read, and has what its node knew. */
static bool is_sound(const struct machine *m)
{
    return !m->ruined && !m->wiped && !m->rotten && !m->gone && m->life > 0 &&
           m->tail_lost_until == 0 && (!m->joins || m->joined);
}

static void burn(struct world *w, uint32_t set)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if ((set >> i & 1) != 0) {
            trace(w, "%llu burns", (unsigned long long)m->id);
            machine_crash(m, true);
            m->off = true;
            w->counts.burnt++;
        }
    }
    w->recovery->lost = true;
    wait_for(w, RECOVERY_GO_ON, NULL, STOP_MS);
}

void recovery_burn(struct world *w, struct machine *survivor)
{
    require(!w->recovery->lost);
    burn(w, ((UINT32_C(1) << w->nodes) - 1) & ~(UINT32_C(1) << survivor->number));
}

/* So many voters that the others are no majority, and not the one that is sound. */
static uint32_t choose_fire(struct world *w, uint32_t spared)
{
    const uint32_t voters = check_voters(w);
    uint32_t set = (uint32_t)draw(&w->random_recover) & ((UINT32_C(1) << w->nodes) - 1) & ~spared;
    for (uint32_t i = 0; 2 * __builtin_popcount(voters & ~set) > __builtin_popcount(voters); i++) {
        require(i < w->nodes);
        set |= UINT32_C(1) << i & voters & ~spared;
    }
    return set;
}

/* The other host's machines; 0: the disks of this one's cannot make up for them. */
static uint32_t choose_host(const struct world *w, const struct machine *spared)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        if (m->institution != spared->institution) {
            set |= UINT32_C(1) << i;
        } else if (!is_sound(m)) {
            return 0;
        }
    }
    return set;
}

/* Mostly the one that is spared has stood still for a while, and lacks what the others had. */
static void fire(struct world *w)
{
    struct machine *m = w->machines[random_below(w, w->nodes)];
    if (w->healing || w->epoch == SIM_EPOCHS_MAX) {
        return;
    }
    const uint32_t voters = check_voters(w);
    bool votes = (voters >> m->number & 1) != 0 && __builtin_popcount(voters) > 1;
    if (votes && is_sound(m) && has_blocks(m)) {
        bool apart = random_below(w, 4) != 0;
        m->paused_until_ns = apart ? w->now_ns + APART_MS * NS_PER_MS : m->paused_until_ns;
        wait_for(w, RECOVERY_BURN, m, apart ? APART_MS : 1);
    } else {
        wait_for(w, RECOVERY_FIRE, NULL, STOP_MS);
    }
}

/* ---- the desk ---- */

static char *desk_bring(struct machine *desk, const struct machine *m)
{
    char *data = machine_data(m->id);
    disk_make(&desk->disk, data);
    disk_take(&desk->disk, &m->disk, data);
    kv_disk_take(desk->kv_disk, m->kv_disk);
    return data;
}

static void desk_open(struct plan *p)
{
    struct world *w = p->world;
    struct machine *desk = mem_new(1, sizeof *desk);
    desk->world = w;
    desk->epoch = w->epoch;
    desk->model = w->model;
    desk->desk = true;
    desk->inputs_tail = &desk->inputs;
    disk_init(&desk->disk, draw(&w->random_recover));
    desk->kv_disk = kv_disk_new(0);
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if (!m->off) {
            machine_crash(m, random_below(w, 2) == 0);
            if (is_sound(m)) {
                p->owners[p->count] = m;
                p->names[p->count++] = desk_bring(desk, m);
            }
        } else if (p->late == NULL && is_sound(m)) {
            p->late = desk_bring(desk, m);
        }
        m->off = true;
    }
    arena_init(&p->arena, (size_t)64 * ENVELOPE_ARENA_MAX);
    p->desk = desk;
    require(p->count > 0);
}

static void desk_close(struct plan *p)
{
    for (size_t i = 0; i < p->count; i++) {
        free(p->names[i]);
    }
    free(p->late);
    json_decref(p->annex);
    arena_done(&p->arena);
    machine_free(p->desk);
}

static bool is_further(const struct recovery_source *a, const struct recovery_source *b)
{
    return a->term > b->term || (a->term == b->term && a->index > b->index);
}

/* It was written, synced, and nothing of it hurt since: so it is all there. */
static void check_source(const struct machine *m, const struct recovery_source *s)
{
    struct recovery_source known = {0};
    check_last(m, &known.term, &known.index);
    if (!s->readable || s->why.text[0] != '\0') {
        violation(m->world, "the disk of node %llu is doubtful: %s", (unsigned long long)m->id,
                  s->why.text);
    }
    if (is_further(&known, s)) {
        violation(m->world, "the log of node %llu ends at %llu, %llu, and did at %llu, %llu",
                  (unsigned long long)m->id, (unsigned long long)s->term,
                  (unsigned long long)s->index, (unsigned long long)known.term,
                  (unsigned long long)known.index);
    }
}

/* As `concordat recover plan` does. */
static void look(struct machine *desk, void *arg)
{
    struct plan *p = arg;
    struct errtext why = {""};
    const struct recovery_source *best = NULL;
    const char *scratch = desk_folder(p);
    p->sources = mem_new(p->count, sizeof *p->sources);
    for (size_t i = 0; i < p->count; i++) {
        recovery_source_open(&p->sources[i], p->names[i], scratch, i, true);
        check_source(p->owners[i], &p->sources[i]);
    }
    err e = recovery_source_furthest(p->sources, p->count, &best, &why);
    if (failed(e) || best == NULL) {
        violation(desk->world, "no disk is chosen to go on from: %s", why.text);
    }
    p->best = (size_t)(best - p->sources);
    p->head = best->head;
    memcpy(p->ledger_id, ledger_id(best->ledger), sizeof p->ledger_id);
    p->key_count = signing_keys_of(best->ledger, p->keys);
    if (failed(recovery_annex_new(best->ledger, &p->annex, &why))) {
        violation(desk->world, "the open proposals cannot be listed: %s", why.text);
    }
    for (size_t i = 0; i < p->count; i++) {
        if (is_further(&p->sources[i], best)) {
            violation(
                desk->world, "the ledger goes on from node %llu, and node %llu reaches further",
                (unsigned long long)p->owners[p->best]->id, (unsigned long long)p->owners[i]->id);
        }
    }
    for (size_t i = 0; i < p->count; i++) {
        recovery_source_close(&p->sources[i]);
    }
    free(p->sources);
}

/* ---- the document ---- */

static void describe_nodes(struct plan *p, struct recovery *r)
{
    struct world *w = p->world;
    const uint32_t least = p->key_count / 2 + 1 > VOTERS_MIN ? p->key_count / 2 + 1 : VOTERS_MIN;
    const bool as_founded = w->first_nodes == SIM_TWO_HOSTS || random_below(w, 2) == 0;
    r->node_count = as_founded ? w->first_nodes : least + random_below(w, VOTERS_MAX + 1 - least);
    for (uint32_t i = 0; i < r->node_count; i++) {
        const struct node_entry *row = fixture_node(w->fixture, node_id(w->epoch + 1, i));
        r->nodes[i] = (struct ledger_node){
            .institution = row->institution,
            .name = row->name,
            .peer_address = row->peer_address,
            .client_address = row->client_address,
            .transport_key = row->transport_key,
            .head_key = bytes_of(row->head_key, sizeof row->head_key),
        };
    }
}

/* ---- new nodes ---- */

struct beginning {
    struct plan *plan;
    const struct recovery_file *document;
    const char *data;
    bool trust;
    struct checkpoint_id id;
    err result;
    struct errtext why;
};

/* As `concordat recover start` does. */
static void begin(struct machine *desk, void *arg)
{
    struct beginning *b = arg;
    struct plan *p = b->plan;
    struct recovery_source source;
    /* Pruned history cannot be replayed, and the simulation signs no snapshot to start from. */
    const struct recovery_place place = {.data = b->data,
                                         .scratch = desk_folder(p),
                                         .trust = b->trust || p->world->options.prune,
                                         .silent = true};
    (void)desk;
    recovery_source_open(&source, p->names[p->best], place.scratch, 0, true);
    b->result = source.readable ? recovery_begin(b->document, &source, &place, &b->id, &b->why)
                                : source.failure;
    recovery_source_close(&source);
}

/* A document that must not count: too few have signed it, its epoch is not a new one, or it is for
 * another block. */
static void refuse(struct plan *p)
{
    struct world *w = p->world;
    struct recovery wrong = p->forms;
    const uint64_t what = random_below(w, 3);
    wrong.epoch -= what == 1;
    wrong.base[0] ^= what == 2;
    struct recovery_file document = desk_sign(p, &wrong, p->key_count / 2 + (what != 0));
    struct beginning b = {.plan = p, .document = &document, .data = "/desk/refused", .trust = true};
    machine_call(p->desk, begin, &b);
    trace(w, "a document is refused: %s", b.why.text);
    if (!err_is(b.result, ERR_DENIED) && !err_is(b.result, ERR_INVALID)) {
        static const char *const WRONG[] = {"signed by too few", "for an epoch that has begun",
                                            "for another block"};
        violation(w, "a recovery document counts which is %s: %s", WRONG[what], b.why.text);
    }
    w->counts.refused_documents++;
}

/* An objection to a proposal may be among the lost blocks, so none that took votes may go on. */
static void check_proposals_ended(struct machine *desk, void *arg)
{
    const struct beginning *b = arg;
    const struct ledger_proposals_query query = {.limit = PROPOSALS_OPEN_MAX};
    const int64_t base_s = (int64_t)(b->plan->head.time_ns / NS_PER_S);
    struct ledger_proposals left = {.count = 0};
    struct recovery_source begun;
    struct errtext why = {""};
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    recovery_source_open(&begun, b->data, desk_folder(b->plan), 0, true);
    if (!begun.readable || failed(ledger_query_proposals(begun.ledger, &query, &a, &left, &why))) {
        violation(desk->world, "a new node's proposals cannot be read: %s%s", begun.why.text,
                  why.text);
    }
    for (size_t i = 0; i < left.count; i++) {
        if (left.list[i].closes > base_s) {
            violation(desk->world, "proposal %llu is still open after a recovery",
                      (unsigned long long)left.list[i].number);
        }
    }
    recovery_source_close(&begun);
    arena_done(&a);
}

/* Each institution makes its own, and all make the same. */
static void begin_all(struct plan *p)
{
    struct world *w = p->world;
    for (uint32_t i = 0; i < p->forms.node_count; i++) {
        char *data = machine_data(node_id(w->epoch + 1, i));
        struct beginning b = {.plan = p, .document = &p->document, .data = data};
        machine_call(p->desk, begin, &b);
        if (failed(b.result)) {
            violation(w, "no new node can begin: %s", b.why.text);
        }
        if (i == 0) {
            p->begun = b.id;
            model_recovery_held(w->model);
            machine_call(p->desk, check_proposals_ended, &b);
        }
        if (!checkpoint_id_equal(&b.id, &p->begun)) {
            violation(w, "new nodes %u and 1 begin with different states", i + 1);
        }
        free(data);
    }
}

/* ---- what is lost ---- */

struct lost_list {
    struct plan *plan;
    const struct model *past;
    struct map told; /* by request id */
};

static void on_loss(void *ctx, const struct recovery_loss *loss)
{
    struct lost_list *list = ctx;
    struct world *w = list->plan->world;
    const uint64_t number = request_number(loss->request_id);
    if (model_fate(w->model, number)->height != 0) {
        violation(w, "request %llu is listed as lost, and is there", (unsigned long long)number);
    }
    map_put(&list->told, bytes_of(loss->request_id, sizeof loss->request_id), list);
}

/* A disk that turns up tells what the ledger went on without, as `recover plan --than` does. */
static void list_lost(struct machine *desk, void *arg)
{
    struct lost_list *list = arg;
    struct plan *p = list->plan;
    struct recovery_source late;
    struct recovery_source taken;
    struct errtext why = {""};
    const char *scratch = desk_folder(p);
    recovery_source_open(&late, p->late, scratch, 0, true);
    recovery_source_open(&taken, p->names[p->best], scratch, 1, true);
    const err e =
        late.readable ? recovery_loss_each(&late, &taken, list, on_loss, &why) : late.failure;
    const bool too_old =
        err_is(e, ERR_PRUNED) && taken.head.height < ledger_history(late.ledger)->cut.height;
    if (!late.readable || (failed(e) && !too_old)) {
        violation(desk->world, "what is lost cannot be listed: %s%s", late.why.text, why.text);
    }
    for (uint64_t i = 0; i < late.applied && !too_old; i++) {
        uint64_t number = 0;
        bool is = model_request_at(list->past, i, &number);
        const struct request *r = is ? fixture_request(desk->world->fixture, number) : NULL;
        if (is && model_fate(desk->world->model, number)->height == 0 &&
            map_get(&list->told, bytes_of(r->id, sizeof r->id)) == NULL) {
            violation(desk->world, "request %llu is lost, and not listed",
                      (unsigned long long)number);
        }
    }
    recovery_source_close(&late);
    recovery_source_close(&taken);
    desk->world->counts.lost_lists += list->told.count > 0;
}

static void check_lost(struct plan *p, const struct model *past)
{
    struct lost_list list = {.plan = p, .past = past};
    if (p->late != NULL) {
        map_init(&list.told, 5, 6);
        machine_call(p->desk, list_lost, &list);
        map_done(&list.told);
    }
}

/* ---- the next epoch ---- */

/* Whoever could still run may be started again, by mistake. */
static void end_epoch(struct world *w, struct model *past, uint64_t kept)
{
    struct past *e = &w->past[w->epoch - 1];
    *e = (struct past){.nodes = w->nodes,
                       .checker = w->checker,
                       .model = past,
                       .officer = w->officer,
                       .head = w->head,
                       .kept = kept};
    w->head = (struct known_head){0};
    memcpy(e->machines, w->machines, sizeof e->machines);
    memset(w->machines, 0, sizeof w->machines);
    for (uint32_t i = 0; i < e->nodes; i++) {
        struct machine *m = e->machines[i];
        m->model = past;
        if (is_sound(m) && random_below(w, 2) == 0) {
            wait_for(w, RECOVERY_GHOST, m, GHOST_MS);
        }
    }
    seam_net_end(w);
}

static void begin_epoch(struct plan *p)
{
    struct world *w = p->world;
    w->epoch++;
    w->begun = w->nodes = (uint32_t)p->forms.node_count;
    w->checker = checker_new(w);
    checker_begin(w->checker, p->begun.index, w->nodes);
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i] = machine_new(w, i);
        char *data = machine_data(m->id);
        disk_take(&m->disk, &p->desk->disk, data);
        free(data);
        machine_start_after(m, (1 + random_below(w, 1000)) * NS_PER_MS);
    }
    w->officer = officer_new(w);
    w->recovery->lost = false;
    w->counts.recoveries++;
    w->counts.recovered_paused += w->swarm_book != NULL && swarm_book_is_paused(w->swarm_book);
    w->counts.recovered_again += w->epoch > 2;
}

/* What was acknowledged may still be gone: the last leader of a term may have kept to itself what
 * reaches further than an entry of another disk, which was committed with a later one. */
static void count_undecidable(const struct plan *p)
{
    uint64_t kept = check_common(p->owners[p->best]);
    for (size_t i = 0; i < p->count; i++) {
        if (check_common(p->owners[i]) > kept) {
            p->world->counts.undecidable++;
            return;
        }
    }
}

/* Three of the four voters have each commit, so at least one of each host's. */
static void check_host_lost(const struct plan *p, uint64_t acknowledged, uint64_t lost)
{
    struct world *w = p->world;
    if (p->head.height < acknowledged || lost > 0) {
        violation(w, "a host is lost, and %llu requests: %zu disks reach block %llu of %llu",
                  (unsigned long long)lost, p->count, (unsigned long long)p->head.height,
                  (unsigned long long)acknowledged);
    }
    w->counts.hosts_lost++;
    w->counts.hosts_lagging += check_common(p->owners[0]) != check_common(p->owners[p->count - 1]);
}

static void go_on(struct world *w)
{
    struct plan *p = mem_new(1, sizeof *p);
    p->world = w;
    desk_open(p);
    machine_call(p->desk, look, p);
    trace(w, "the ledger goes on from node %llu, height %llu",
          (unsigned long long)p->owners[p->best]->id, (unsigned long long)p->head.height);
    p->forms = (struct recovery){.epoch = w->epoch + 1, .height = p->head.height};
    memcpy(p->forms.base, p->head.block_hash, sizeof p->forms.base);
    describe_nodes(p, &p->forms);
    refuse(p);
    p->document = desk_sign(p, &p->forms, p->key_count / 2 + 1);
    count_undecidable(p);
    const uint64_t acknowledged = model_floor(w->model);
    const uint64_t lost_before = w->counts.lost;
    struct model *past = model_of_past(w->model);
    model_recovery_begin(w->model, check_common(p->owners[p->best]));
    begin_all(p);
    model_recovery_end(w->model);
    if (w->first_nodes == SIM_TWO_HOSTS && !w->options.burn) {
        check_host_lost(p, acknowledged, w->counts.lost - lost_before);
    }
    check_lost(p, past);
    go_back_rehearse(p);
    end_epoch(w, past, p->head.position);
    begin_epoch(p);
    desk_close(p);
    free(p);
}

/* ---- from outside ---- */

static void on_wait(struct happening *event)
{
    struct recovery_wait *wait = (struct recovery_wait *)event;
    struct world *w = event->world;
    struct machine *m = wait->machine;
    enum recovery_what what = wait->what;
    free(wait);
    switch (what) {
    case RECOVERY_FIRE:
        fire(w);
        break;
    case RECOVERY_BURN:
        if (w->healing) {
            break;
        }
        if (w->first_nodes != SIM_TWO_HOSTS && is_sound(m)) {
            burn(w, choose_fire(w, UINT32_C(1) << m->number));
        } else if (w->first_nodes == SIM_TWO_HOSTS && choose_host(w, m) != 0) {
            burn(w, choose_host(w, m));
        } else if (w->first_nodes == SIM_TWO_HOSTS) {
            wait_for(w, RECOVERY_FIRE, NULL, STOP_MS);
        }
        break;
    case RECOVERY_GO_ON:
        go_on(w);
        if (w->chance[FAULT_RECOVER] > 0) {
            wait_for(w, RECOVERY_FIRE, NULL, NEXT_FIRE_MS);
        }
        break;
    case RECOVERY_GHOST:
        if (!w->healing) {
            trace(w, "%llu is started, and its epoch is over", (unsigned long long)m->id);
            m->off = false;
            machine_start_after(m, 0);
            w->counts.ghosts++;
        }
        break;
    }
}

struct sim_recovery *recovery_new(struct world *w)
{
    const bool needed = w->first_nodes == SIM_TWO_HOSTS && !w->options.burn && !w->options.liveness;
    if (needed || (w->chance[FAULT_RECOVER] > 0 && random_below(w, 2) == 0)) {
        wait_for(w, RECOVERY_FIRE, NULL, FIRST_FIRE_MS);
    }
    return mem_new(1, sizeof(struct sim_recovery));
}

void recovery_lose_host(struct world *w)
{
    const uint64_t until_ns = w->now_ns + HOST_LOST_MS * NS_PER_MS;
    while (w->counts.hosts_lost == 0) {
        if (!world_step(w) || w->now_ns > until_ns) {
            violation(w, "no host was lost, so the history shows nothing");
        }
    }
}

void recovery_free_machines(struct world *w)
{
    for (uint32_t e = 0; e + 1 < w->epoch; e++) {
        for (uint32_t i = 0; i < w->past[e].nodes; i++) {
            machine_free(w->past[e].machines[i]);
        }
    }
}

void recovery_free(struct world *w)
{
    for (uint32_t e = 0; e + 1 < w->epoch; e++) {
        checker_free(w->past[e].checker);
        model_free(w->past[e].model);
        officer_free(w->past[e].officer);
        free(w->past[e].head.note);
    }
    free(w->head.note);
    free(w->recovery);
}

bool recovery_is_idle(const struct world *w)
{
    return !w->recovery->lost;
}
