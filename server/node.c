#include "server/node.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "ledger/state/capacity.h"
#include "server/checkpoint/migration.h"
#include "server/checkpoint/repair.h"
#include "server/checkpoint/scrub.h"
#include "server/checkpoint/signatures.h"
#include "server/config/genesis_files.h"
#include "server/config/memory_limit.h"
#include "server/credentials.h"
#include "server/disk.h"
#include "server/failure.h"
#include "server/gossip.h"
#include "server/heads/attest.h"
#include "server/host.h"
#include "server/lost_tail.h"
#include "server/members/handover.h"
#include "server/members/levels.h"
#include "server/monitor/addresses.h"
#include "server/monitor/clock_skew.h"
#include "server/monitor/disk_probe.h"
#include "server/monitor/expiry.h"
#include "server/monitor/metrics_port.h"
#include "server/monitor/systemd.h"
#include "server/parts.h"
#include "server/reload.h"
#include "server/request/apply.h"
#include "server/request/ignored.h"
#include "server/request/sequence.h"
#include "server/request/submit.h"
#include "server/resume.h"
#include "server/service/decide.h"
#include "server/service/health.h"
#include "server/service/indexed.h"
#include "server/service/query.h"
#include "server/service/status.h"
#include "server/service/trust_list.h"
#include "server/service/watch.h"
#include "server/services.h"
#include "server/state_open.h"
#include "storage/dir.h"
#include "storage/layout.h"
#include "storage/spill.h"

enum {
    GENESIS_ARENA = 8 << 20,
    NAME_THREADS = 4,             /* a lookup may hang for seconds; the others go on */
    NAME_LOOKUPS = 4 * NODES_MAX, /* one a peer that is dialled, and those given up meanwhile */
};

/* Nobody else leads yet: every 10 ms another try, until the time is over. */
static void fail_step(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    uint64_t now = loop_now_ns(n->loop);
    if (n->role == CONSENSUS_LEADER && now < n->fail_at_ns) {
        (void)handover_begin(n, DISK_ROOM);
    } else if (now >= n->fail_from_ns) {
        node_fail(n, "%s", n->failing);
    }
}

/* ---- timers and frames ---- */

/* Heads of the tree and what follows from them; turns; questions for requests. */
static void on_tree_frame(struct node *n, uint64_t from, uint8_t type, struct bytes bytes)
{
    switch (type) {
    case FRAME_HEAD:
        if (members_hears(n, from)) { /* who lost its disk may have lost its mark, too */
            heads_heard(n, from, bytes);
        }
        break;
    case FRAME_ATTESTATION_ASK:
        attest_asked(n, from, bytes);
        break;
    case FRAME_ATTESTATION:
        attest_received(n, from, bytes);
        break;
    case FRAME_SIGNATURES:
        signatures_received(n, from, bytes);
        break;
    case FRAME_TRUST_LIST_REQUEST:
        trust_list_on_request(n, from, bytes);
        break;
    case FRAME_TRUST_LIST:
        signatures_trust_list_received(n, from, bytes);
        break;
    case FRAME_EVIDENCE:
        lies_evidence(n, from, bytes);
        break;
    case FRAME_ROOT_ASK:
        lies_root_asked(n, from, bytes);
        break;
    case FRAME_ROOT_IS:
        lies_root_told(n, from, bytes);
        break;
    case FRAME_MARK_ASK:
    case FRAME_BALANCE_ASK:
        marks_asked(n, from, bytes, type == FRAME_BALANCE_ASK);
        break;
    case FRAME_MARK_IS:
        marks_told(n, from, bytes);
        break;
    case FRAME_TURN:
        disk_turn_received(n, from, bytes);
        break;
    case FRAME_REQUEST_ASK:
        outcome_asked(n, from, bytes);
        break;
    case FRAME_REQUEST_IS:
        outcome_answered(n, from, bytes);
        break;
    default:
        log_debug("a frame of unknown type %u of node %llu", type, (unsigned long long)from);
    }
}

static void on_snapshot_frame(struct node *n, uint64_t from, uint8_t type, struct bytes bytes)
{
    switch (type) {
    case FRAME_CHECKPOINTS:
        checkpoint_heard(n, from, bytes);
        break;
    case FRAME_FETCH:
        serve_asked(n, from, bytes);
        break;
    case FRAME_CHUNK:
        fetch_chunk(n, from, bytes);
        break;
    case FRAME_BACKUP:
        backups_heard(n, from, bytes);
        break;
    case FRAME_INDEXING:
        row_index_builder_heard(n, from);
        break;
    case FRAME_MARKER:
        purge_marker_asked(n);
        break;
    default:
        on_tree_frame(n, from, type, bytes);
    }
}

static void on_frame(void *ctx, uint64_t from, uint8_t type, struct bytes bytes)
{
    struct node *n = ctx;
    switch (type) {
    case FRAME_RAFT:
        if (members_hears(n, from)) {
            host_receive(n, from, bytes);
        }
        break;
    case FRAME_FORWARD:
        submit_forwarded(n, from, bytes);
        break;
    case FRAME_FORWARD_SEQUENCE:
        sequence_forwarded(n, from, bytes);
        break;
    case FRAME_REFUSED:
        submit_refused(n, from, bytes);
        break;
    case FRAME_READ:
        reads_asked(n, from, bytes);
        break;
    case FRAME_READY:
        reads_answered(n, from, bytes);
        break;
    case FRAME_GOSSIP:
        levels_greeted(n, from);
        gossip_receive(n, from, bytes);
        break;
    case FRAME_ALARMS:
        status_receive_alarms(n, from, bytes);
        break;
    case FRAME_CLOCK:
        clocks_receive(n, from, bytes);
        break;
    case FRAME_TABLE:
        tables_heard(n, from, bytes);
        break;
    case FRAME_DISK:
        members_disk(n, from, bytes);
        break;
    case FRAME_STRANGER:
        members_stranger(n, from, bytes);
        break;
    case FRAME_START:
        members_started(n, from, bytes);
        break;
    case FRAME_LEVELS:
        levels_received(n, from, bytes);
        break;
    case FRAME_COPY:
        members_called_copy(n, from, bytes);
        break;
    case FRAME_TRANSFER:
        leadership_asked(n, from, bytes);
        break;
    case FRAME_TRANSFERRED:
        leadership_answered(n, from, bytes);
        break;
    default:
        on_snapshot_frame(n, from, type, bytes);
    }
}

static void on_partial(void *ctx, uint64_t from)
{
    struct node *n = ctx;
    if (n->failure[0] == '\0' && members_hears(n, from)) {
        consensus_arriving(n->consensus, from);
    }
}

static void node_link_lost(struct node *n, uint64_t id)
{
    submit_link_lost(n, id);
    reads_link_lost(n, id);
}

static void on_link(void *ctx, uint64_t id, enum peer_direction direction,
                    enum peer_link_state state, enum peer_reason reason)
{
    struct node *n = ctx;
    const struct ledger_node *row = node_row(n, id);
    signatures_link_changed(n, id);
    ignored_link_changed(n, id);
    log_info("link %s %.*s is %s%s%s", direction == PEER_DIRECTION_OUT ? "to" : "from",
             row == NULL ? 0 : (int)row->name.size, row == NULL ? "" : (const char *)row->name.data,
             state == PEER_LINK_UP ? "up" : "down", state == PEER_LINK_UP ? "" : ": ",
             state == PEER_LINK_UP ? "" : peer_reason_text(reason));
    members_link(n, id, direction, state == PEER_LINK_UP);
    if (direction == PEER_DIRECTION_IN) {
        clocks_reconnected(n, id);
    }
    if (state == PEER_LINK_UP && direction == PEER_DIRECTION_OUT) {
        clocks_greet(n, id);
        disk_turn_second(n); /* first: a node that gossips without it is taken to have no claim */
        gossip_send(n);      /* whoever is connected is known: its release, its height */
        abandoned_on_reconnect(&n->abandoned, id);
        lies_link(n, id);
    }
    if (state == PEER_LINK_DOWN && direction == PEER_DIRECTION_OUT) {
        node_link_lost(n, id);
    }
    const bool gone = reason == PEER_REASON_CLOSED || reason == PEER_REASON_REFUSED;
    if (state == PEER_LINK_DOWN && direction == PEER_DIRECTION_IN && gone &&
        n->failure[0] == '\0') {
        consensus_peer_gone(n->consensus, id);
    }
}

static void warn_if_not_evicted(struct node *n)
{
    struct errtext why;
    if (failed(spill_check(n->spill, &why))) {
        log_warn("compiled contracts exceed their share of memory_mib: %s", why.text);
    }
}

static void each_second(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    pace_second(&n->pace);
    progress_second(n);
    lost_tail_second(n);
    disk_probe_second(n); /* after the sample, which must not count a probe that just began */
    disk_sample(n);
    disk_budget_second(n);
    scrub_second(n);
    gossip_send(n);
    checkpoint_tell(n);
    checkpoint_judge(n);
    repair_second(n);
    party_index_second(n);
    purge_second(n);
    migration_tick(n);
    fetch_watch(n);
    alarm_expire(n);
    status_send_alarms(n);
    clocks_second(n);
    clock_skew_second(n);
    backups_second(n);
    addresses_second(n);
    credentials_second(n);
    expiry_second(n);
    submit_sweep(n);
    sessions_second(n);
    security_events_second(n);
    reads_sweep(n);
    watch_second(n);
    access_log_tick(n);
    indexed_second(n);
    row_index_builder_second(n);
    health_wake(n);
    health_second(n);
    members_second(n);
    refused_peers_second(n);
    leadership_second(n);
    step_down_second(n);
    heads_second(n);
    marks_second(n);
    if (n->ledger != NULL) {
        ledger_caches_trim(n->ledger);
        warn_if_not_evicted(n);
    }
    loop_post(n->loop, &n->pump_task); /* a timer of a contract may be due */
}

static void each_beat(struct loop_timer *timer)
{
    notify_alive();
}

/* ---- the end ---- */

static void drained(void *ctx)
{
    struct node *n = ctx;
    n->stopping = true;
    loop_stop(n->loop);
}

static void drain_step(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    bool late = loop_now_ns(n->loop) >= n->drain_until_ns;
    if (n->inflight.count > 0 && !late) {
        return; /* Answers first. */
    }
    if (n->role == CONSENSUS_LEADER && !late && n->failure[0] == '\0') {
        (void)handover_begin(n, DISK_ROOM); /* asks again until somebody is level */
        return;
    }
    loop_timer_stop(n->loop, &n->drain_timer);
    grpc_server_drain(n->grpc, late ? 0 : DRAIN_NS / 10, drained, n);
}

static void on_signal(void *ctx, int number)
{
    struct node *n = ctx;
    if (number == SIGHUP) {
        reload_run(n);
        return;
    }
    if (n->draining) {
        log_warn("second signal: stopping at once");
        drained(n);
        return;
    }
    log_info("stopping: no new requests; %zu are under way", n->inflight.count);
    notify_stopping();
    n->draining = true;
    n->drain_until_ns = loop_now_ns(n->loop) + DRAIN_NS;
    gossip_send(n);
    health_wake(n);
    loop_timer_start(n->loop, &n->drain_timer, 0, 20 * NS_PER_MS);
}

/* ---- opening ---- */

/* Is the state one that the log can go on from? A directory that was lost comes back empty. */
static bool state_fits(const struct node *n)
{
    return ledger_applied_index(n->ledger) + 1 >= n->recovered.first;
}

/* Finishes an install first. A state that is lost or damaged is replaced by the newest checkpoint
 * of this node; the log has what came after it. */
static err open_state(struct node *n, struct errtext *reterr)
{
    const struct logstore_recovered *r = &n->recovered;
    struct errtext why;
    TRY(migration_prepare(n, r, reterr));
    TRY(install_recover(n, r, reterr));
    err e = node_open_state(n, reterr);
    bool lost = !failed(e) && !state_fits(n);
    if (!lost && !err_is(e, ERR_CORRUPT)) {
        return e;
    }
    if (lost) {
        ledger_close(n->ledger);
        kv_close(n->kv);
        n->ledger = NULL;
        n->kv = NULL;
        e = err_fail(reterr, ERR_CORRUPT, "%s/state was lost, and the log begins at entry %llu",
                     n->config.data, (unsigned long long)r->first);
    }
    log_error("%s", reterr->text);
    err restored = install_restore(n, r, &why);
    if (failed(restored)) {
        return err_wrapf(reterr, e, "no checkpoint can replace the state (%s): replace this node",
                         why.text);
    }
    return node_open_state(n, reterr);
}

static err read_genesis(struct node *n, struct errtext *reterr)
{
    struct arena a;
    struct buf wire;
    struct genesis *g = NULL;
    arena_init(&a, GENESIS_ARENA);
    buf_init(&wire, GENESIS_BYTES_MAX);
    err e =
        genesis_files_read(n->config.genesis, n->config.genesis_signatures, &wire, &a, &g, reterr);
    if (!failed(e)) {
        n->genesis = bytes_of(mem_copy(wire.data, wire.size), wire.size);
        n->layout.founded = layout_of_level(g->level);
    }
    buf_done(&wire);
    arena_done(&a);
    return e;
}

static err open_server(struct node *n, struct errtext *reterr)
{
    size_t count = 0;
    const struct grpc_method *methods = services_methods(&count);
    const struct grpc_server_options options = {
        .loop = n->loop,
        .methods = methods,
        .method_count = count,
        .ctx = n,
        .on_begin = services_admit,
        .on_refuse = refusal_of_server,
        .on_end = metrics_call_ended,
        .on_get = services_get,
        .conns_max = n->config.clients_max,
        .strangers_apart = true,
    };
    TRY(grpc_server_new(&options, &n->grpc, reterr));
    return credentials_listen(n, reterr);
}

static void init_parts(struct node *n)
{
    n->on_link_lost = node_link_lost;
    n->on_unhealthy = health_wake;
    metrics_init(n);
    host_init(n);
    apply_init(n);
    submit_init(n);
    outcome_init(n);
    reads_init(n);
    lane_init(n);
    indexed_init(n);
    row_index_builder_init(n);
    query_init(n);
    watch_init(n);
    decide_init(n);
    n->checkpoints.files = fileops_system();
    serve_init(n);
    fetch_init(n);
    repair_init(n);
    migration_init(n);
    members_init(n);
    leadership_init(n);
    heads_init(n);
    marks_init(n);
    backups_init(n);
    loop_timer_init(&n->second_timer, each_second, n);
    loop_timer_init(&n->beat_timer, each_beat, n);
    loop_timer_init(&n->drain_timer, drain_step, n);
    loop_timer_init(&n->fail_timer, fail_step, n);
}

static err open_parts(struct node *n, struct errtext *reterr)
{
    const struct peer_host host = {
        .ctx = n, .on_frame = on_frame, .on_link = on_link, .on_partial = on_partial};
    TRY(read_genesis(n, reterr));
    TRY(dir_make(n->config.data, reterr));
    TRY(genesis_files_keep(n->config.genesis_signatures, n->config.data, reterr));
    TRY(loop_new(&n->loop, reterr));
    /* While the node starts this one waits; the others end it at once (main.c). */
    n->hangup = loop_signal_new(n->loop, SIGHUP, on_signal, n);
    init_parts(n);
    TRY(verify_new(n->loop, n->config.workers, &n->verify, reterr));
    TRY(pool_new(n->loop, NAME_THREADS, NAME_LOOKUPS, &n->names, reterr));
    notify_status("starts: reads its log");
    TRY(host_open_log(n, reterr));
    notify_status("starts: opens its state");
    TRY(open_state(n, reterr));
    notify_status("starts: applies what its log has and its state had not yet");
    TRY(lost_tail_open(n, reterr));
    TRY(resume_signed(n, reterr));
    TRY(checkpoint_open(n, reterr));
    TRY(purge_open(n, reterr));
    TRY(members_open(n, reterr));
    TRY(heads_open(n, reterr));
    TRY(credentials_open_links(n, &host, reterr));
    TRY(host_open(n, reterr));
    clocks_open(n);
    TRY(scrub_open(n, reterr));
    TRY(disk_probe_open(n, reterr));
    TRY(open_server(n, reterr));
    TRY(metrics_port_open(n, reterr));
    n->signals[0] = loop_signal_new(n->loop, SIGTERM, on_signal, n);
    n->signals[1] = loop_signal_new(n->loop, SIGINT, on_signal, n);
    n->started_ns = loop_now_ns(n->loop);
    members_wake(n);
    loop_timer_start(n->loop, &n->second_timer, 0, GOSSIP_NS);
    if (notify_beat_ns() != 0) {
        loop_timer_start(n->loop, &n->beat_timer, 0, notify_beat_ns());
    }
    return err_ok();
}

err node_open(struct config *config, struct node **ret, struct errtext *reterr)
{
    struct node *n = mem_new(1, sizeof *n);
    n->clock = clock_system();
    n->config = *config;
    err e = open_parts(n, reterr);
    if (failed(e)) {
        n->config = (struct config){0};
        node_close(n);
        return e;
    }
    *config = (struct config){0};
    *ret = n;
    log_info("node %llu (%s) of %.*s serves clients on %s and nodes on %s",
             (unsigned long long)n->id, n->config.node, (int)ledger_origin(n->ledger).size,
             (const char *)ledger_origin(n->ledger).data, n->config.listen_client,
             n->config.listen_peer);
    return err_ok();
}

err node_run(struct node *n, struct errtext *reterr)
{
    while (!n->stopping && n->failure[0] == '\0') {
        loop_run(n->loop);
    }
    if (n->failure[0] != '\0') {
        return err_fail(reterr, n->members.removed ? ERR_DENIED : ERR_IO, "%s", n->failure);
    }
    log_info("stopped");
    return err_ok();
}

void node_close(struct node *n)
{
    if (n == NULL) {
        return;
    }
    if (n->loop != NULL) {
        loop_timer_stop(n->loop, &n->second_timer);
        loop_timer_stop(n->loop, &n->beat_timer);
        loop_timer_stop(n->loop, &n->drain_timer);
        loop_timer_stop(n->loop, &n->fail_timer);
        loop_timer_stop(n->loop, &n->apply_timer);
        loop_timer_stop(n->loop, &n->timer_blocks.wake);
        loop_timer_stop(n->loop, &n->lane.timer);
        loop_timer_stop(n->loop, &n->row_index_builder.timer);
        repair_done(n);
        migration_done(n);
        members_done(n);
        leadership_done(n);
    }
    for (size_t i = 0; i < sizeof n->signals / sizeof *n->signals; i++) {
        loop_signal_free(n->signals[i]);
    }
    if (n->verify != NULL) {
        verify_drain(n->verify); /* its verdicts still meet a whole node */
    }
    disk_probe_close(n);
    scrub_close(n);
    heads_close(n);
    checkpoint_drain(n);
    access_log_close(n);
    grpc_server_free(n->grpc);
    metrics_port_close(n);
    peer_links_free(n->links);
    pool_free(n->names);
    backups_done(n);
    verify_free(n->verify);
    if (n->loop != NULL) {
        deferred_refusals_done(n);
        reads_done(n);
        submit_done(n);
        host_close(n);
        checkpoint_close(n);
        purge_close(n);
    }
    entry_unref(n->applying.entry);
    ledger_close(n->ledger);
    kv_close(n->kv);
    loop_signal_free(n->hangup); /* while the node ends it is not heard, and does no harm */
    loop_free(n->loop);
    metrics_done(n);
    contract_views_done(&n->contract_views);
    spill_free(n->spill);
    party_index_close(n);
    sessions_done(&n->sessions);
    free((void *)(uintptr_t)n->genesis.data);
    config_done(&n->config);
    free(n);
}
