#include "clients/core/client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "clients/core/call_failures.h"
#include "clients/core/changes.h"
#include "clients/core/home_node.h"
#include "clients/core/login.h"
#include "clients/core/trust.h"
#include "clients/core/trust_refresh.h"
#include "net/grpc_client.h"
#include "proto/reason.h"
#include "proto/service.h"

enum {
    PAUSE_MIN_MS = 20,
    PAUSE_MAX_MS = 1000,
    BUSY_MIN_MS = 200, /* what nodes ask for (grpc-retry-pushback-ms) */
    BUSY_STEPS_MAX = 5,
};
#define LIFE_ASK_NS (UINT64_C(2) * NS_PER_S) /* a node that is silent for so long is asked */
#define LEARN_MIN_NS (UINT64_C(2) * NS_PER_S)
#define LEARN_MAX_NS (UINT64_C(600) * NS_PER_S)

/* The connection to one node. */
struct link {
    struct client *client;
    const struct profile_node *node;
    struct grpc_channel *channel;
    bool was_up;              /* the channel, at some time */
    bool broken;              /* to be freed outside of its callbacks */
    uint64_t not_before_ns;   /* a node that refuses connections is not asked all the time */
    uint64_t silent_ns;       /* with calls under way, since its last word */
    bool asked;               /* for a sign of life */
    uint8_t own[SHA256_SIZE]; /* the client's certificate that it was opened with */
    char reason[CLIENT_TEXT_MAX];
    enum net_failure failure; /* of the last channel */
    struct login login;       /* of a profile without a certificate */
};

enum op_state { OP_FREE, OP_WAITING, OP_SENT };

/* One call. */
struct op {
    struct client *client;
    enum op_state state;
    struct client_call call;
    struct link *link; /* SENT: where */
    struct grpc_client_call *sent;
    bool given_up; /* SENT: the deadline has passed, its end is on the way */
    bool learned;  /* the client had refreshed its trust before the present attempt */
    unsigned attempts, busy;
    uint64_t started_ns, due_ns;   /* started: 0 until the loop sees it; WAITING: when to send */
    char last[CLIENT_TEXT_MAX];    /* why the last attempt failed */
    struct client_setback setback; /* of the present attempt */
    struct call_failures failures;
};

struct client {
    const struct profile *profile;
    const char *only; /* the name of the only node that may be asked, or NULL */
    struct loop *loop;
    struct trust trust;
    struct home home;
    struct link links[PROFILE_NODES_MAX];
    size_t link_count, at; /* at: the node that calls go to */
    struct op ops[CLIENT_CALLS_MAX];
    size_t op_count;
    uint64_t deadline_ns, progress_ns, resent;
    bool enforces_deadline;
    uint64_t silence_ns, busy, pumped_ns;
    struct changes changes;
    uint64_t trusted_ns; /* when certificates and keys were last read */
    uint64_t learn_ns;   /* not before then it learns again whom to trust; 0: it never did */
    uint64_t pause_ns;   /* ... and how long it waits after that */
    bool once, check_name;
    struct client_observer observer;
};

/* ---- opening ---- */

static err make_links(struct client *c, const char *only, struct errtext *reterr)
{
    for (size_t i = 0; i < c->profile->node_count; i++) {
        const struct profile_node *node = &c->profile->nodes[i];
        if (only == NULL || strcmp(only, node->name) == 0) {
            c->links[c->link_count] = (struct link){.client = c, .node = node};
            login_take(&c->links[c->link_count++].login, c->profile);
        }
    }
    return c->link_count > 0 ? err_ok()
                             : err_fail(reterr, ERR_INVALID, "%s: no node is called '%s'",
                                        c->profile->path, only);
}

err client_open(const struct client_options *options, struct client **ret, struct errtext *reterr)
{
    require(options->profile != NULL);
    struct client *c = mem_new(1, sizeof *c);
    c->profile = options->profile;
    c->only = options->node;
    c->check_name = options->node != NULL && !options->anybody && !options->any_name;
    c->once = options->once;
    c->observer = options->observer;
    c->silence_ns = options->silence_ns;
    c->deadline_ns = options->deadline_ns == 0 ? CLIENT_DEADLINE_NS : options->deadline_ns;
    err e = make_links(c, options->node, reterr);
    if (!failed(e)) {
        e = trust_open(&c->trust, c->profile, options->anybody, reterr);
        c->trust.late = options->late;
    }
    if (!failed(e)) {
        e = loop_new(&c->loop, reterr);
    }
    if (failed(e)) {
        client_free(c);
        return e;
    }
    for (size_t i = 0; i < CLIENT_CALLS_MAX; i++) {
        c->ops[i].client = c;
    }
    c->progress_ns = c->pumped_ns = c->trusted_ns = loop_update_now(c->loop);
    *ret = c;
    return err_ok();
}

void client_free(struct client *c)
{
    if (c == NULL) {
        return;
    }
    for (size_t i = 0; i < CLIENT_CALLS_MAX; i++) {
        c->ops[i].state = OP_FREE;
    }
    for (size_t i = 0; i < c->link_count; i++) {
        grpc_channel_free(c->links[i].channel);
    }
    trust_close(&c->trust);
    loop_free(c->loop);
    free(c);
}

/* ---- the life of a call ---- */

static void op_end(struct op *op, const struct client_result *result)
{
    struct client_call call = op->call;
    require(op->state != OP_FREE);
    op->state = OP_FREE;
    op->client->op_count--;
    if (result->end != CLIENT_UNKNOWN) {
        op->client->progress_ns = loop_now_ns(op->client->loop);
    }
    if (op->client->observer.on_result != NULL) {
        op->client->observer.on_result(op->client->observer.ctx, result);
    }
    if (call.on_done != NULL) {
        call.on_done(call.ctx, result);
    }
}

/* The pause before the next attempt: it grows once every node was asked, and with each time that a
 * node had too much to do. */
static uint64_t pause_ms(const struct op *op, bool busy)
{
    size_t nodes = op->client->link_count;
    if (busy) {
        return (uint64_t)BUSY_MIN_MS << (op->busy > BUSY_STEPS_MAX ? BUSY_STEPS_MAX : op->busy - 1);
    }
    if (op->attempts < nodes) {
        return 0;
    }
    size_t steps = op->attempts - nodes;
    return steps > 5 ? PAUSE_MAX_MS : (uint64_t)PAUSE_MIN_MS << steps;
}

/* Whether each node was asked often enough. One that the client did not know is asked again, once
 * it has learned whom to trust. */
static bool is_last(const struct op *op)
{
    const struct client *c = op->client;
    return c->once && op->attempts >= c->link_count &&
           (op->learned || c->trust.anybody || (!c->trust.stranger && c->learn_ns == 0));
}

/* Tells the observer of op->last; false: it gives up. */
static bool may_go_on(struct op *op)
{
    const struct client_observer *o = &op->client->observer;
    op->setback.node = (size_t)(op->link - op->client->links);
    op->setback.text = op->last;
    op->setback.failure =
        op->link->channel == NULL ? op->link->failure : grpc_channel_failure(op->link->channel);
    return o->on_setback == NULL || o->on_setback(o->ctx, &op->setback);
}

static void end_unknown(struct op *op, const char *node)
{
    struct client_result r = call_failures_result(&op->failures, &op->setback, op->last);
    r.node = node;
    r.attempts = op->attempts;
    op_end(op, &r);
}

/* The attempt failed: the next node, after a pause. */
static void op_again(struct op *op, const char *why, bool busy)
{
    struct client *c = op->client;
    size_t index = (size_t)(op->link - c->links);
    uint64_t now = loop_now_ns(c->loop);
    home_explain(&c->home, op->call.path, why, op->last, sizeof op->last);
    if (index == c->at) {
        c->at = (c->at + 1) % c->link_count;
    }
    op->attempts++;
    call_failures_add(&op->failures, &op->setback, op->last);
    if (!may_go_on(op) || op->call.on_message != NULL || is_last(op)) {
        end_unknown(op, op->link->node->name);
        return;
    }
    op->busy += busy;
    c->busy += busy;
    op->state = OP_WAITING;
    op->due_ns = now + pause_ms(op, busy) * NS_PER_MS;
    c->resent++;
}

enum verdict { VERDICT_ANSWERED, VERDICT_REFUSED, VERDICT_AGAIN };

/* What a status and its reason ask of us (concordat/v1/ledger.proto, "Three kinds of answer"). */
static enum verdict judge(const struct op *op, const struct grpc_result *r, enum reason reason,
                          bool has_reason)
{
    if (r->status == GRPC_OK) {
        return VERDICT_ANSWERED;
    }
    if (has_reason && reason == REASON_OTHERS_DATA) {
        return op->attempts + 1 >= op->client->link_count ? VERDICT_REFUSED : VERDICT_AGAIN;
    }
    if (has_reason) {
        bool final = reason == REASON_NOT_FOUND || reason == REASON_LEDGER_FORKED ||
                     reason == REASON_CHANGE_PENDING || reason == REASON_QUORUM_AT_RISK ||
                     reason == REASON_CHANGE_REFUSED || reason == REASON_PAUSED ||
                     (reason == REASON_SESSION_ENDED && op->client->profile->session != NULL);
        return reason_retry(reason) == RETRY_NEVER || final ? VERDICT_REFUSED : VERDICT_AGAIN;
    }
    bool final = r->status == GRPC_UNIMPLEMENTED || r->status == GRPC_PERMISSION_DENIED ||
                 r->status == GRPC_UNAUTHENTICATED || r->status == GRPC_INVALID_ARGUMENT;
    return r->from_server && final ? VERDICT_REFUSED : VERDICT_AGAIN;
}

static bool is_hung(const struct link *link)
{
    return link->client->silence_ns > 0 && link->silent_ns > link->client->silence_ns;
}

/* Only a client that waits for slow nodes spares those that say they are busy: for one request,
 * another node is quicker. */
static bool is_busy(const struct client *c, bool has_reason, enum reason reason)
{
    return c->silence_ns > 0 && has_reason &&
           (reason == REASON_BUSY || reason == REASON_RATE_LIMITED || reason == REASON_BLOCK_FULL ||
            reason == REASON_DISK_LOW);
}

static const char *text_of(const struct op *op, const struct grpc_result *r)
{
    if (is_hung(op->link)) {
        return "connected, but it does not answer keepalives";
    }
    return r->text[0] == '\0' ? grpc_status_name(r->status) : r->text;
}

static void end_given_up(struct op *op)
{
    struct client_result r = {CLIENT_UNKNOWN,       {NULL, 0},        "", op->last,
                              op->link->node->name, op->attempts + 1, {0}};
    snprintf(op->last, sizeof op->last, "%s: no answer in %llu s", op->link->node->name,
             (unsigned long long)((op->client->deadline_ns + NS_PER_S - 1) / NS_PER_S));
    (void)may_go_on(op);
    op_end(op, &r);
}

static void note_changes(struct client *c, const struct grpc_result *r)
{
    changes_note(&c->changes, r, c->profile->nodes_height);
}

/* Whether the client was turned away for a certificate that it has renewed since it connected. */
static bool is_renewed(const struct op *op, const struct grpc_result *r)
{
    struct client *c = op->client;
    if (!r->from_server ||
        (r->status != GRPC_PERMISSION_DENIED && r->status != GRPC_UNAUTHENTICATED)) {
        return false;
    }
    client_trust(c);
    return memcmp(c->trust.own, op->link->own, sizeof c->trust.own) != 0;
}

static void on_end(void *ctx, const struct grpc_result *r)
{
    struct op *op = ctx;
    struct bytes name = {NULL, 0};
    struct bytes retry = {NULL, 0};
    enum reason reason = REASON_NONE;
    char reason_text[64] = "";
    bool has_reason = false;
    if (op->state != OP_SENT) {
        return;
    }
    note_changes(op->client, r);
    op->setback = (struct client_setback){.reached = op->link->was_up, .answered = r->from_server};
    if (r->from_server) {
        op->link->silent_ns = 0;
    } else if (op->given_up) {
        end_given_up(op);
        return;
    }
    if (is_renewed(op, r)) {
        op->link->broken = true;
        op_again(op, r->text, false);
        return;
    }
    if (r->status != GRPC_OK && r->from_server &&
        !failed(grpc_client_trailer(r->call, "concordat-reason", &name))) {
        snprintf(reason_text, sizeof reason_text, "%.*s", (int)name.size, (const char *)name.data);
        has_reason = reason_parse(name, &reason);
        if ((!has_reason || reason == REASON_RATE_LIMITED) &&
            !failed(grpc_client_trailer(r->call, "concordat-retry", &retry)) &&
            (!has_reason || bytes_equal(retry, bytes_text("never")))) {
            /* A newer node's reason, or a daily quota: its retry says enough. */
            has_reason = true;
            reason = bytes_equal(retry, bytes_text("never")) ? REASON_BAD_REQUEST : REASON_BUSY;
        }
    }
    op->setback.reason = reason;
    if (reason == REASON_SESSION_ENDED) {
        login_forget(&op->link->login, LOGIN_OPEN);
    }
    struct client_result result = {CLIENT_ANSWERED,      r->message,       reason_text, r->text,
                                   op->link->node->name, op->attempts + 1, {0}};
    char why[CLIENT_TEXT_MAX];
    switch (judge(op, r, reason, has_reason)) {
    case VERDICT_ANSWERED:
        op_end(op, &result);
        break;
    case VERDICT_REFUSED:
        result.end = CLIENT_REFUSED;
        result.refusal = (struct client_refusal){reason, r->status == GRPC_UNIMPLEMENTED};
        if (reason == REASON_OTHERS_DATA) {
            result.text = call_failures_qualify(&op->failures, r->text, why);
        }
        op_end(op, &result);
        break;
    case VERDICT_AGAIN:
        snprintf(why, sizeof why, "%s: %s%s%.300s", op->link->node->name,
                 has_reason ? reason_text : "", has_reason ? ": " : "", text_of(op, r));
        op_again(op, why, is_busy(op->client, has_reason, reason));
        break;
    }
}

static void on_stream_message(void *ctx, struct grpc_client_call *call, struct bytes message)
{
    struct op *op = ctx;
    (void)call;
    op->client->progress_ns = loop_now_ns(op->client->loop);
    if (op->state == OP_SENT) {
        op->link->silent_ns = 0;
        op->call.on_message(op->call.ctx, message);
    }
}

static void on_state(void *ctx, struct grpc_channel *channel, bool up, const char *reason)
{
    struct link *link = ctx;
    link->failure = grpc_channel_failure(channel);
    link->was_up = link->was_up || up;
    if (!up) {
        link->broken = true;
        snprintf(link->reason, sizeof link->reason, "%s", reason);
    }
}

/* ---- sending ---- */

static bool link_open(struct link *link, struct errtext *reterr)
{
    struct client *c = link->client;
    uint64_t now = loop_now_ns(c->loop);
    if (link->channel != NULL) {
        return true;
    }
    if (now < link->not_before_ns) {
        (void)err_fail(reterr, ERR_AGAIN, "%s", link->reason);
        return false;
    }
    /* Unless one node was asked for, a successor may answer at its address. */
    const char *slash = strchr(link->node->name, '/');
    const char *name = slash == NULL ? link->node->name : slash + 1;
    struct grpc_channel_options o = {.loop = c->loop,
                                     .address = link->node->address,
                                     .expect_node = true,
                                     .name = c->check_name ? name : NULL,
                                     .on_state = on_state,
                                     .ctx = link};
    link->not_before_ns = now + 200 * NS_PER_MS;
    if (now - c->trusted_ns > NS_PER_S) {
        client_trust(c); /* what runs for years has its certificate renewed meanwhile */
    }
    o.tls = c->trust.tls;
    link->was_up = false;
    link->failure = NET_FAILURE_OTHER;
    memcpy(link->own, c->trust.own, sizeof link->own);
    if (failed(grpc_channel_open(&o, &link->channel, reterr))) {
        snprintf(link->reason, sizeof link->reason, "%.300s", reterr->text);
        link->channel = NULL;
        return false;
    }
    return true;
}

/* False: the call waits for the session, or has heard why there is none. Every node is asked before
 * a refusal counts: one may not have heard of the key yet. */
static bool has_session(struct op *op)
{
    const struct client *c = op->client;
    struct login *l = &op->link->login;
    const char *node = op->link->node->name;
    char text[CLIENT_TEXT_MAX];
    const enum login_state state = login_step(l, op->link->channel, c->profile, c->trust.key);
    const bool last = op->attempts + 1 >= c->link_count || op->call.on_message != NULL;
    if (state == LOGIN_OPENING) {
        op->due_ns = loop_now_ns(c->loop) + NS_PER_MS;
    } else if (state == LOGIN_FAILED && l->refused != REASON_NONE && last) {
        op_end(op, &(struct client_result){.end = CLIENT_REFUSED,
                                           .reason = reason_name(l->refused),
                                           .text = l->why.text,
                                           .node = node,
                                           .attempts = op->attempts + 1,
                                           .refusal = {.reason = l->refused}});
    } else if (state == LOGIN_FAILED) {
        snprintf(text, sizeof text, "%s: %.300s", node, l->why.text);
        op_again(op, text, false);
    }
    login_forget(l, LOGIN_FAILED);
    return state == LOGIN_OPEN;
}

static void op_send(struct op *op)
{
    struct client *c = op->client;
    struct link *link = &c->links[c->at];
    struct errtext why = {""};
    char text[CLIENT_TEXT_MAX];
    op->link = link;
    op->learned = c->learn_ns != 0;
    op->setback = (struct client_setback){.reached = false};
    if (link->login.state == LOGIN_FAILED || link_open(link, &why)) {
        if (c->trust.key != NULL && !has_session(op)) {
            return;
        }
        struct grpc_client_request q = {
            .path = op->call.path,
            .message = op->call.message,
            .metadata = link->login.metadata,
            .timeout_ns = op->call.on_message == NULL && c->silence_ns == 0 ? CLIENT_ATTEMPT_NS : 0,
            .on_message = op->call.on_message == NULL ? NULL : on_stream_message,
            .on_end = on_end,
            .ctx = op};
        op->state = OP_SENT;
        if (c->only == NULL) {
            memcpy(c->home.institution, c->trust.officer_of, sizeof c->home.institution);
        }
        if (!failed(home_call(&c->home, link->channel, &q, &op->sent, &why))) {
            return;
        }
    }
    snprintf(text, sizeof text, "%s: %.300s", link->node->name, why.text);
    op_again(op, text, false);
}

static bool is_overdue(const struct op *op)
{
    const struct client *c = op->client;
    uint64_t since = op->started_ns > c->progress_ns ? op->started_ns : c->progress_ns;
    return loop_now_ns(c->loop) - since > c->deadline_ns;
}

static void expire(struct op *op)
{
    if (is_overdue(op)) {
        end_unknown(op, "");
    }
}

/* ---- signs of life ---- */

static void on_life(void *ctx, const struct grpc_result *r)
{
    struct link *link = ctx;
    link->asked = false;
    link->silent_ns = r->from_server ? 0 : link->silent_ns;
    note_changes(link->client, r);
}

static void ask_life(struct link *link)
{
    struct errtext why;
    struct grpc_client_request q = {
        .path = METHOD_HEALTH_CHECK, .message = bytes_of("", 0), .on_end = on_life, .ctx = link};
    q.metadata = link->login.metadata;
    link->asked = !failed(grpc_client_call(link->channel, &q, NULL, &why));
}

static void watch_link(struct link *link, uint64_t step_ns)
{
    if (link->channel == NULL || !grpc_channel_is_up(link->channel) ||
        grpc_channel_calls(link->channel) == 0) {
        link->silent_ns = 0;
        return;
    }
    link->silent_ns += step_ns;
    if (is_hung(link)) {
        link->broken = true;
    } else if (link->silent_ns > LIFE_ASK_NS && !link->asked) {
        ask_life(link);
    }
}

/* Time in which this process itself did not run counts for a second at most: the answers may lie
 * unread in the socket. */
static void watch_calls(struct client *c, uint64_t now_ns)
{
    uint64_t step_ns = now_ns - c->pumped_ns;
    if (step_ns > NS_PER_S) {
        uint64_t later_ns = c->progress_ns + step_ns - NS_PER_S;
        c->progress_ns = later_ns < now_ns ? later_ns : now_ns;
        step_ns = NS_PER_S;
    }
    for (size_t i = 0; i < c->link_count; i++) {
        watch_link(&c->links[i], step_ns);
    }
    for (size_t i = 0; i < CLIENT_CALLS_MAX; i++) {
        struct op *op = &c->ops[i];
        if (op->state == OP_SENT && op->call.on_message == NULL && !op->given_up &&
            is_overdue(op)) {
            op->given_up = true;
            grpc_client_cancel(op->sent);
        }
    }
}

/* Sends what is due; tells how long there is nothing to do. */
static uint64_t pump(struct client *c)
{
    uint64_t now = loop_update_now(c->loop);
    uint64_t wait = 200 * NS_PER_MS;
    if (c->silence_ns > 0 || c->enforces_deadline) {
        watch_calls(c, now);
    }
    c->pumped_ns = now;
    for (size_t i = 0; i < c->link_count; i++) {
        if (c->links[i].broken) {
            grpc_channel_free(c->links[i].channel);
            c->links[i].channel = NULL;
            login_forget(&c->links[i].login, LOGIN_OPEN);
            c->links[i].broken = false;
        }
    }
    for (size_t i = 0; i < CLIENT_CALLS_MAX; i++) {
        struct op *op = &c->ops[i];
        op->started_ns = op->started_ns == 0 ? now : op->started_ns;
        if (op->state == OP_WAITING && op->due_ns <= now) {
            op_send(op);
        }
        if (op->state == OP_WAITING && op->attempts > 0) {
            expire(op);
        }
        if (op->state == OP_WAITING) {
            uint64_t left = op->due_ns <= now ? 0 : op->due_ns - now;
            wait = left < wait ? left : wait;
        }
    }
    return wait;
}

void client_start(struct client *c, const struct client_call *call)
{
    struct op *op = c->ops;
    require(c->op_count < CLIENT_CALLS_MAX);
    while (op->state != OP_FREE) {
        op++;
    }
    *op = (struct op){.client = c, .state = OP_WAITING, .call = *call};
    c->op_count++;
}

size_t client_calls(const struct client *c)
{
    return c->op_count;
}

uint64_t client_resent(const struct client *c)
{
    return c->resent;
}

uint64_t client_busy(const struct client *c)
{
    return c->busy;
}

uint64_t client_nodes(const struct client *c)
{
    return c->changes.nodes;
}

void client_trust(struct client *c)
{
    c->trusted_ns = loop_now_ns(c->loop);
    trust_reload(&c->trust);
}

/* Whether the nodes have other authorities than this client, or those that it has were never
 * proved. */
static bool has_news(const struct client *c)
{
    const struct authorities *told = &c->trust.told;
    return c->trust.stranger || c->changes.trust_list > authorities_revision(told) ||
           c->changes.revocations > told->revocations ||
           (told->height > 0 && told->trust_list.size == 0);
}

void client_learn(struct client *c, bool changed)
{
    const struct trust_refresh_options ask = {
        .profile = c->profile,
        .node = c->only,
        .first = c->only == NULL ? c->at : 0,
        .wanted = changed ? authorities_revision(&c->trust.told) + 1 : c->changes.trust_list,
        .revocations = c->changes.revocations,
        .patient = changed,
    };
    if (c->trust.anybody ||
        (!changed && (!has_news(c) || loop_update_now(c->loop) < c->learn_ns))) {
        return;
    }
    const enum trust_refresh_result end = trust_refresh_run(&ask, &c->trust.told);
    if (end == TRUST_REFRESH_TOO_LATE) {
        trust_too_late(&c->trust);
    }
    c->pause_ns = end == TRUST_REFRESH_DONE || c->pause_ns == 0 ? LEARN_MIN_NS : 2 * c->pause_ns;
    c->pause_ns = c->pause_ns > LEARN_MAX_NS ? LEARN_MAX_NS : c->pause_ns;
    c->learn_ns = loop_update_now(c->loop) + c->pause_ns;
    client_trust(c);
    for (size_t i = 0; i < c->link_count; i++) {
        c->links[i].not_before_ns = 0;
    }
}

void client_set_silence(struct client *c, uint64_t silence_ns)
{
    require(c->silence_ns > 0);
    require(silence_ns > LIFE_ASK_NS);
    c->silence_ns = silence_ns;
}

void client_enforce_deadline(struct client *c)
{
    c->enforces_deadline = true;
}

void client_set_deadline(struct client *c, uint64_t deadline_ns)
{
    require(deadline_ns > 0);
    c->deadline_ns = deadline_ns;
}

void client_rotate(struct client *c)
{
    c->at = (c->at + 1) % c->link_count;
}

void client_turn(struct client *c, uint64_t wait_ns)
{
    client_learn(c, false);
    uint64_t wait = pump(c);
    loop_turn(c->loop, wait < wait_ns ? wait : wait_ns);
}
