#include "server/service/read_scheduler.h"

#include <string.h>

#include "base/require.h"
#include "server/parts.h"

static bool somebody_writes(struct node *n)
{
    if (n->inflight.count > 0 || n->chain.count > 0) {
        lane_written(n);
    }
    return n->lane.written_ns != 0 && loop_now_ns(n->loop) - n->lane.written_ns < LANE_WRITTEN_NS;
}

void lane_written(struct node *n)
{
    n->lane.written_ns = loop_now_ns(n->loop);
}

static void on_timer(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    if (n->lane.waiting_count > 0) {
        loop_post(n->loop, n->lane.waiting[0]);
    }
}

void lane_init(struct node *n)
{
    loop_timer_init(&n->lane.timer, on_timer, n);
}

static size_t place_of(const struct lane *lane, const struct loop_task *task)
{
    size_t at = 0;
    while (at < lane->waiting_count && lane->waiting[at] != task) {
        at++;
    }
    return at;
}

/* Posts the next waiting task, once the pause is over. */
static void call_next(struct node *n, uint64_t now)
{
    struct lane *lane = &n->lane;
    if (lane->waiting_count > 0 && now >= lane->closed_until_ns) {
        loop_post(n->loop, lane->waiting[0]);
    } else if (lane->waiting_count > 0 && !loop_timer_armed(&lane->timer)) {
        loop_timer_start(n->loop, &lane->timer, lane->closed_until_ns - now, 0);
    }
}

bool lane_enter(struct node *n, struct loop_task *task, bool any)
{
    struct lane *lane = &n->lane;
    uint64_t now = clock_monotonic_ns(&n->clock);
    size_t at = place_of(lane, task);
    bool enters = any && at == 0 && now >= lane->closed_until_ns;
    if (at < lane->waiting_count && (enters || !any)) {
        lane->waiting_count--;
        memmove(lane->waiting + at, lane->waiting + at + 1,
                (lane->waiting_count - at) * sizeof(*lane->waiting));
    } else if (at == lane->waiting_count && any && !enters) {
        require(lane->waiting_count < LANE_TASKS);
        lane->waiting[lane->waiting_count++] = task;
    }
    if (!enters) {
        call_next(n, now);
        return false;
    }
    lane->entered_ns = now;
    lane->alone = !somebody_writes(n);
    lane->until_ns = now + (lane->alone ? APPLY_SLICE_NS : LANE_SLICE_NS);
    return true;
}

bool lane_over(const struct node *n)
{
    return clock_monotonic_ns(&n->clock) >= n->lane.until_ns;
}

uint64_t lane_pause_ns(struct node *n, uint64_t worked_ns)
{
    const uint64_t rest = somebody_writes(n) ? LANE_REST * worked_ns : 0;
    return rest < LANE_REST_NS_MAX ? rest : LANE_REST_NS_MAX;
}

void lane_leave(struct node *n, struct loop_task *task, bool more)
{
    struct lane *lane = &n->lane;
    uint64_t now = clock_monotonic_ns(&n->clock);
    lane->closed_until_ns = now + lane_pause_ns(n, now - lane->entered_ns);
    if (more) { /* behind those that wait already */
        require(lane->waiting_count < LANE_TASKS);
        lane->waiting[lane->waiting_count++] = task;
    }
    call_next(n, now);
}
