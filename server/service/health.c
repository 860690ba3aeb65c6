#include "server/service/health.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "proto/service.h"
#include "server/gossip.h"
#include "server/host.h"
#include "server/members/levels.h"
#include "server/monitor/mesh.h"
#include "server/monitor/systemd.h"
#include "server/parts.h"
#include "server/service/status.h"

/* As long as the systemd watchdog allows a stalled loop: a restart does not help a slow disk. */
enum { LIVE_STALLED_SECONDS_MAX = 30 };

static err fail_stalled(const struct node *n, struct errtext *reterr)
{
    return err_fail(reterr, ERR_AGAIN, "cannot %s: the disk does not respond", n->progress.cause);
}

err health_live(const struct node *n, struct errtext *reterr)
{
    if (n->progress.blocked && n->progress.stalled_seconds > LIVE_STALLED_SECONDS_MAX) {
        return fail_stalled(n, reterr);
    }
    const char *why = n->failure[0] != '\0' ? n->failure : n->failing;
    return why[0] == '\0' ? err_ok()
                          : err_fail(reterr, ERR_AGAIN, "this node stops by itself: %s", why);
}

/* Fails while the state is being repaired or replaced by a snapshot. */
static err check_state(const struct node *n, struct errtext *reterr)
{
    const struct fetch *f = &n->checkpoints.fetch;
    if (n->repair.wanted || (f->phase != FETCH_IDLE && f->repair)) {
        return err_fail(reterr, ERR_AGAIN, "replaces its damaged state by that of the other nodes");
    }
    if (f->phase == FETCH_AGREE) {
        return err_fail(reterr, ERR_AGAIN,
                        "has fetched a checkpoint, and waits until a majority confirms it");
    }
    if (f->phase != FETCH_IDLE) {
        return err_fail(reterr, ERR_AGAIN, "fetches a checkpoint: %llu of %llu MiB",
                        (unsigned long long)(f->bytes >> 20), (unsigned long long)(f->total >> 20));
    }
    return err_ok();
}

/* Voters, this node among them. */
struct quorum {
    uint32_t voters, answering, needed;
};

/* Whether there is a leader that has a majority, as this node sees it. */
static bool has_quorum(struct node *n, struct quorum *ret)
{
    struct arena a;
    struct status_reply r;
    arena_init(&a, 1 << 20);
    status_make(n, &a, &r);
    *ret = (struct quorum){.voters = r.voters, .answering = r.voters_reachable, .needed = r.quorum};
    arena_done(&a);
    return r.health != HEALTH_NO_QUORUM && r.leader_id != 0;
}

static err fail_leaderless(struct node *n, struct errtext *reterr)
{
    struct quorum q;
    (void)has_quorum(n, &q);
    if (q.answering < q.needed) {
        return err_fail(reterr, ERR_AGAIN,
                        "waits for other nodes: %u of %u voters answer, %u are needed", q.answering,
                        q.voters, q.needed);
    }
    return err_fail(reterr, ERR_AGAIN, "waits for a leader: %u of %u voters answer", q.answering,
                    q.voters);
}

/* Reads depend on the leader, so this node must reach it and have nearly caught up. */
static err check_leader(struct node *n, struct errtext *reterr)
{
    struct consensus_status s;
    struct peer_status link;
    consensus_status(n->consensus, &s);
    const struct told *t = s.leader == 0 ? NULL : gossip_of(n, s.leader);
    if (s.leader != 0 && s.leader == n->id) {
        return s.ready ? err_ok() : err_fail(reterr, ERR_AGAIN, "takes over leadership");
    }
    bool heard =
        t != NULL && t->id == s.leader && loop_now_ns(n->loop) - t->received_ns < TOLD_FRESH_NS;
    if (!heard) {
        return fail_leaderless(n, reterr);
    }
    if (failed(peer_status(n->links, s.leader, &link)) || !link.out_up) {
        const struct ledger_node *row = node_row(n, s.leader);
        return err_fail(reterr, ERR_AGAIN, "cannot connect to the leader, %.*s",
                        row == NULL ? 0 : (int)row->name.size,
                        row == NULL ? "" : (const char *)row->name.data);
    }
    uint64_t own = ledger_head(n->ledger).height;
    if (t->height > own + CATCH_UP_BLOCKS) {
        return err_fail(reterr, ERR_AGAIN, "catches up: %llu blocks behind",
                        (unsigned long long)(t->height - own));
    }
    return err_ok();
}

/* Heartbeats go on while disks hang, so having a leader is not enough. */
static err check_progress(struct node *n, struct errtext *reterr)
{
    uint64_t leader = host_leader(n);
    if (progress_reports_log_stall(n, leader) || progress_is_stuck(n, leader)) {
        return err_fail(reterr, ERR_AGAIN, "waits for the leader, which makes no progress");
    }
    if (mesh_reports(n, leader, ALARM_STALLED, n->id)) {
        return err_fail(reterr, ERR_AGAIN, "is behind the leader and makes no progress");
    }
    for (size_t i = 0; i < n->members.count; i++) {
        struct quorum q;
        if (progress_reports_log_stall(n, n->members.rows[i].id) && !has_quorum(n, &q)) {
            return err_fail(reterr, ERR_AGAIN, "waits for other nodes, whose disks do not respond");
        }
        const uint64_t id = n->members.rows[i].id;
        if (mesh_reports(n, id, ALARM_INSTALLING, id) && !has_quorum(n, &q)) {
            return err_fail(reterr, ERR_AGAIN, "waits for a voter that installs a snapshot");
        }
    }
    return err_ok();
}

err health_ready(struct node *n, struct errtext *reterr)
{
    TRY(health_live(n, reterr));
    if (n->draining) {
        return err_fail(reterr, ERR_AGAIN, "stops as asked: %zu requests are under way",
                        n->inflight.count);
    }
    if (n->progress.cause != NULL) {
        return fail_stalled(n, reterr);
    }
    TRY(check_state(n, reterr));
    TRY(check_leader(n, reterr));
    return check_progress(n, reterr);
}

void health_second(struct node *n)
{
    struct errtext text;
    if (notify_beat_ns() == 0) {
        return;
    }
    if (failed(health_ready(n, &text))) {
        notify_status(text.text);
        return;
    }
    const struct ledger_node *leader = node_row(n, host_leader(n));
    snprintf(text.text, sizeof text.text, "serves clients; %.*s leads",
             leader == NULL ? 0 : (int)leader->name.size,
             leader == NULL ? "" : (const char *)leader->name.data);
    notify_status(text.text);
    notify_ready();
}

/* ---- HTTP ---- */

static void answer(err e, const struct errtext *why, struct http_answer *ret)
{
    ret->status = failed(e) ? 503 : 200;
    buf_put_text(&ret->body, failed(e) ? why->text : "ok");
    buf_put_text(&ret->body, "\n");
}

void health_live_get(void *ctx, const struct http_request *request, struct http_answer *ret)
{
    struct errtext why;
    answer(health_live(ctx, &why), &why, ret);
}

void health_ready_get(void *ctx, const struct http_request *request, struct http_answer *ret)
{
    struct errtext why;
    answer(health_ready(ctx, &why), &why, ret);
}

/* ---- grpc.health.v1 ---- */

static const char LEDGER_SERVICE[] = "concordat.v1.Ledger";

/* "" is the process; Ledger can commit; the readers answer, local reads at least. The names of
 * probes are those that Kubernetes' pages propose. */
static enum serving_status serving(struct node *n, struct bytes service, struct errtext *ret_why)
{
    struct quorum q;
    bool ledger = bytes_equal(service, bytes_text(LEDGER_SERVICE));
    bool reads = bytes_equal(service, bytes_text("concordat.v1.Query")) ||
                 bytes_equal(service, bytes_text("concordat.v1.Contracts")) ||
                 bytes_equal(service, bytes_text("concordat.v1.Archive")) ||
                 bytes_equal(service, bytes_text("concordat.v1.Operator"));
    if (bytes_equal(service, bytes_text("liveness"))) {
        return failed(health_live(n, ret_why)) ? NOT_SERVING : SERVING;
    }
    if (bytes_equal(service, bytes_text("readiness"))) {
        return failed(health_ready(n, ret_why)) ? NOT_SERVING : SERVING;
    }
    if (service.size != 0 && !ledger && !reads) {
        return SERVICE_UNKNOWN;
    }
    if (n->draining || n->failing[0] != '\0' || ledger_outdated(n->ledger)) {
        return NOT_SERVING;
    }
    return !ledger || (!n->progress.blocked && has_quorum(n, &q)) ? SERVING : NOT_SERVING;
}

static void encode_serving(enum serving_status status, struct buf *ret)
{
    struct health_check_response r = {.status = status};
    buf_init(ret, 64);
    health_check_response_encode(&r, ret);
}

/* The name asked for, at most NAME_BYTES_MAX; a longer one is no service. */
static bool decode_name(struct grpc_call *call, struct bytes message, struct arena *a,
                        struct bytes *ret)
{
    struct health_check_request *request;
    struct errtext why;
    err e = health_check_request_decode(message, a, &request, &why);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
        return false;
    }
    *ret = request->service;
    return true;
}

void health_check_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct arena a;
    struct bytes service;
    struct buf reply;
    arena_init(&a, (1 << 20) + message.size * 4);
    if (decode_name(call, message, &a, &service)) {
        struct errtext why = {""};
        enum serving_status status = serving(n, service, &why);
        if (status == SERVICE_UNKNOWN) {
            grpc_call_finish(call, GRPC_NOT_FOUND, "no such service");
        } else {
            if (why.text[0] != '\0') {
                why.text[GRPC_TRAILER_BYTES_MAX] = '\0';
                grpc_call_trailer(call, "concordat-why", why.text);
            }
            encode_serving(status, &reply);
            grpc_call_reply(call, buf_bytes(&reply));
            buf_done(&reply);
        }
    }
    arena_done(&a);
}

struct health_watch {
    struct health_watch *next, **prev;
    struct grpc_call_ref ref;
    enum serving_status last;
    size_t size;
    char service[NAME_BYTES_MAX];
};

static void health_tell(struct grpc_call *call, struct health_watch *w, enum serving_status now)
{
    struct buf reply;
    encode_serving(now, &reply);
    if (!failed(grpc_call_send(call, buf_bytes(&reply)))) {
        w->last = now;
    }
    buf_done(&reply);
}

void health_watch_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct arena a;
    struct bytes service;
    arena_init(&a, (1 << 20) + message.size * 4);
    if (decode_name(call, message, &a, &service)) {
        struct health_watch *w = mem_new(1, sizeof *w);
        w->ref = grpc_call_ref_of(call);
        w->size = service.size < sizeof w->service ? service.size : sizeof w->service;
        memcpy(w->service, service.data, w->size);
        w->next = n->health_watches;
        w->prev = &n->health_watches;
        if (w->next != NULL) {
            w->next->prev = &w->next;
        }
        n->health_watches = w;
        grpc_call_set_user(call, w);
        health_tell(call, w, serving(n, bytes_of(w->service, w->size), NULL));
    }
    arena_done(&a);
}

void health_watch_cancel(struct grpc_call *call)
{
    struct health_watch *w = grpc_call_user(call);
    if (w != NULL) {
        *w->prev = w->next;
        if (w->next != NULL) {
            w->next->prev = w->prev;
        }
        free(w);
    }
}

void health_wake(struct node *n)
{
    if (n->health_watches == NULL) {
        return;
    }
    const enum serving_status ledger =
        serving(n, bytes_text(LEDGER_SERVICE), NULL); /* once for all */
    for (struct health_watch *w = n->health_watches; w != NULL; w = w->next) {
        struct bytes service = bytes_of(w->service, w->size);
        enum serving_status now =
            bytes_equal(service, bytes_text(LEDGER_SERVICE)) ? ledger : serving(n, service, NULL);
        struct grpc_call *call = grpc_server_find(n->grpc, w->ref);
        if (call != NULL && now != w->last) {
            health_tell(call, w, now);
        }
    }
}
