#include "gateway/upstream.h"

#include <stdlib.h>
#include <sys/queue.h>

#include "base/log.h"
#include "base/mem.h"
#include "gateway/http/limits.h"

struct channel {
    TAILQ_ENTRY(channel) link;
    struct lane *lane;
    struct grpc_channel *grpc;
    size_t resets; /* cancelled calls that the node still counts */
    uint64_t used_ns;
    bool retired; /* takes no more calls */
};

struct lane {
    struct upstream *upstream;
    TAILQ_HEAD(, channel) channels;
    uint64_t losses;
};

struct upstream {
    struct grpc_channel_options options;
    char *name;
    size_t channels_max; /* of a lane */
    struct lane unary, streams;
    struct loop_timer second;
    struct loop_task reap;
    bool lost; /* upstream_take_loss */
    bool away; /* the node is unreachable, and that was logged */
};

struct upstream_call {
    struct channel *channel;
    struct grpc_client_call *grpc;
    struct grpc_client_request owner; /* its callbacks */
    bool given_up;
};

static void channel_free(struct channel *ch)
{
    grpc_channel_free(ch->grpc);
    TAILQ_REMOVE(&ch->lane->channels, ch, link);
    free(ch);
}

/* The first channel stays open, to notice when the node goes down. */
static void reap_lane(struct lane *lane)
{
    const uint64_t now_ns = loop_now_ns(lane->upstream->options.loop);
    bool first = true;
    for (struct channel *ch = TAILQ_FIRST(&lane->channels), *next; ch != NULL; ch = next) {
        next = TAILQ_NEXT(ch, link);
        const bool idle =
            grpc_channel_calls(ch->grpc) == 0 && now_ns - ch->used_ns > UPSTREAM_IDLE_NS;
        if (grpc_channel_is_down(ch->grpc) || (idle && !first)) {
            channel_free(ch);
        } else {
            first = false;
        }
    }
}

static void on_reap(struct loop_task *task)
{
    struct upstream *u = task->ctx;
    reap_lane(&u->unary);
    reap_lane(&u->streams);
}

static void forgive(struct lane *lane)
{
    for (struct channel *ch = TAILQ_FIRST(&lane->channels); ch != NULL; ch = TAILQ_NEXT(ch, link)) {
        ch->resets -= ch->resets < UPSTREAM_RESETS_PER_S ? ch->resets : UPSTREAM_RESETS_PER_S;
    }
}

static void on_second(struct loop_timer *timer)
{
    struct upstream *u = timer->ctx;
    forgive(&u->unary);
    forgive(&u->streams);
    on_reap(&u->reap);
    loop_timer_start(u->options.loop, timer, NS_PER_S, 0); /* never two at once after a stall */
}

static void on_state(void *ctx, struct grpc_channel *grpc, bool up, const char *reason)
{
    struct channel *ch = ctx;
    struct upstream *u = ch->lane->upstream;
    if (up && u->away) {
        log_info("the node at %s answers again (%s)", u->options.address, u->name);
        u->away = false;
    }
    if (up) {
        return;
    }
    if (!u->away && loop_now_ns(u->options.loop) - ch->used_ns < UPSTREAM_IDLE_NS) {
        log_warn("the node at %s does not answer (%s): %s", u->options.address, u->name, reason);
        u->away = true;
    }
    ch->retired = true;
    u->lost = true;
    ch->lane->losses++;
    loop_post(u->options.loop, &u->reap);
}

static err find_channel(struct lane *lane, bool low_priority, struct channel **ret)
{
    const size_t calls_max = UPSTREAM_CALLS_MAX - (low_priority ? UPSTREAM_CALLS_RESERVED : 0);
    size_t count = 0;
    for (struct channel *ch = TAILQ_FIRST(&lane->channels); ch != NULL; ch = TAILQ_NEXT(ch, link)) {
        if (!ch->retired && grpc_channel_calls(ch->grpc) + ch->resets < calls_max) {
            *ret = ch;
            return err_ok();
        }
        count += !ch->retired;
    }
    if (count >= lane->upstream->channels_max) {
        return (err){ERR_FULL};
    }
    struct channel *ch = mem_new(1, sizeof *ch);
    struct grpc_channel_options options = lane->upstream->options;
    options.on_state = on_state;
    options.ctx = ch;
    ch->lane = lane;
    const err e = grpc_channel_open(&options, &ch->grpc, NULL);
    if (failed(e)) {
        free(ch);
        return e;
    }
    TAILQ_INSERT_TAIL(&lane->channels, ch, link);
    *ret = ch;
    return e;
}

static void on_message(void *ctx, struct grpc_client_call *grpc, struct bytes message)
{
    const struct upstream_call *call = ctx;
    if (!call->given_up) {
        call->owner.on_message(call->owner.ctx, grpc, message);
    }
}

static void on_end(void *ctx, const struct grpc_result *result)
{
    struct upstream_call *call = ctx;
    call->channel->resets += !result->from_server;
    call->channel->used_ns = loop_now_ns(grpc_channel_loop(call->channel->grpc));
    if (!call->given_up) {
        call->owner.on_end(call->owner.ctx, result);
    }
    free(call);
}

err upstream_call(struct upstream *u, const struct grpc_client_request *request, bool low_priority,
                  struct upstream_call **ret_call)
{
    struct lane *lane = request->on_message != NULL ? &u->streams : &u->unary;
    struct upstream_call *call = mem_new(1, sizeof *call);
    struct grpc_client_request own = *request;
    err e;
    call->owner = *request;
    own.on_message = request->on_message != NULL ? on_message : NULL;
    own.on_end = on_end;
    own.ctx = call;
    do { /* A channel that the node is closing refuses; a new one does not. */
        TRY_GOTO(e, out, find_channel(lane, low_priority, &call->channel));
        call->channel->used_ns = loop_now_ns(u->options.loop);
        e = grpc_client_call(call->channel->grpc, &own, &call->grpc, NULL);
        call->channel->retired = err_is(e, ERR_INVALID);
    } while (call->channel->retired);
out:
    if (failed(e)) {
        free(call);
    } else {
        *ret_call = call;
    }
    return e;
}

void upstream_cancel(struct upstream_call *call)
{
    if (call != NULL) {
        call->given_up = true;
        grpc_client_cancel(call->grpc);
    }
}

void upstream_set_tls(struct upstream *u, struct tls_ctx *tls)
{
    tls_ctx_free(u->options.tls);
    u->options.tls = tls_ctx_ref(tls);
}

bool upstream_take_loss(struct upstream *u)
{
    const bool lost = u->lost;
    u->lost = false;
    return lost;
}

bool upstream_is_away(const struct upstream *u)
{
    return u->away;
}

uint64_t upstream_losses(const struct upstream *u)
{
    return u->streams.losses;
}

struct upstream *upstream_new(const struct grpc_channel_options *options, const char *name,
                              size_t channels_max)
{
    struct upstream *u = mem_new(1, sizeof *u);
    u->options = *options;
    u->options.tls = tls_ctx_ref(options->tls);
    u->name = mem_text(name);
    u->channels_max = channels_max;
    u->unary.upstream = u->streams.upstream = u;
    TAILQ_INIT(&u->unary.channels);
    TAILQ_INIT(&u->streams.channels);
    loop_task_init(&u->reap, on_reap, u);
    loop_timer_init(&u->second, on_second, u);
    loop_timer_start(options->loop, &u->second, NS_PER_S, 0);
    return u;
}

static void lane_done(struct lane *lane)
{
    for (struct channel *ch = TAILQ_FIRST(&lane->channels), *next; ch != NULL; ch = next) {
        next = TAILQ_NEXT(ch, link);
        channel_free(ch);
    }
}

void upstream_free(struct upstream *u)
{
    if (u == NULL) {
        return;
    }
    lane_done(&u->unary);
    lane_done(&u->streams);
    loop_timer_stop(u->options.loop, &u->second);
    loop_unpost(u->options.loop, &u->reap);
    tls_ctx_free(u->options.tls);
    free(u->name);
    free(u);
}
