#include "cli/common/pipeline.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/arena.h"
#include "base/clock.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
#include "proto/service.h"

enum { REMARKS_SIZE = 80, ANSWER_ARENA = 16 << 20 };
#define QUICK_NS (NS_PER_S / 2)
#define SLOW_NS (UINT64_C(2) * NS_PER_S)
#define VERY_SLOW_NS (UINT64_C(10) * NS_PER_S) /* two of them come near SUBMIT_TIMEOUT_NS */
#define QUIET_NS (UINT64_C(10) * NS_PER_S)     /* then the progress says for how long */
static_assert((int)SENDING_WINDOW_MAX <= (int)CLIENT_CALLS_MAX, "the client takes them all");
static_assert(VERY_SLOW_NS * 2 < SUBMIT_TIMEOUT_NS, "one at a time before the ledger gives up");

/* ---- the pace ---- */

void sending_pace_begin(struct sending_pace *p)
{
    *p = (struct sending_pace){.window = SENDING_WINDOW_MIN};
}

void sending_pace_answer(struct sending_pace *p, uint64_t took_ns)
{
    uint64_t faded_ns = p->slowest_ns - p->slowest_ns / 16;
    p->slowest_ns = took_ns > faded_ns ? took_ns : faded_ns;
    p->quick = took_ns < QUICK_NS ? p->quick + 1 : 0;
    if (took_ns > VERY_SLOW_NS) {
        p->window = 1;
    } else if (took_ns > SLOW_NS) {
        p->window -= p->window > SENDING_WINDOW_MIN;
    } else if (p->window < SENDING_WINDOW_MIN) {
        p->window++;
    } else if (p->quick >= p->window && p->window < SENDING_WINDOW_MAX) {
        p->window++;
        p->quick = 0;
    }
}

void sending_pace_busy(struct sending_pace *p)
{
    p->window = p->window > 1 ? p->window / 2 : 1;
    p->quick = 0;
}

uint64_t sending_pace_silence(const struct sending_pace *p)
{
    uint64_t ns = 4 * p->slowest_ns;
    if (ns < SENDING_SILENCE_MIN_NS) {
        ns = SENDING_SILENCE_MIN_NS;
    }
    return ns > SENDING_SILENCE_MAX_NS ? SENDING_SILENCE_MAX_NS : ns;
}

/* ---- the run ---- */

/* One request under way. */
struct flight {
    struct run *run;
    struct sending_item item;
    struct buf message; /* stays until the answer */
    uint64_t began_ns;
    bool busy;
};

struct run {
    const struct sending *job;
    struct flight flights[SENDING_WINDOW_MAX];
    size_t under_way;
    size_t started, done; /* readings */
    struct sending_pace pace;
    struct progress progress;
    struct clock clock;
    uint64_t began_ns, answered_ns;
    uint64_t busy, again; /* of the client: seen so far, and before this run */
    bool ended;           /* no further request */
};

/* An answer that was there before takes no time, and tells nothing of how long others take. */
static bool was_there(const struct client_result *r)
{
    SCOPED(arena) a = arena_empty(ANSWER_ARENA);
    struct submit_reply *reply;
    struct errtext why;
    bool there = !failed(submit_reply_decode(r->message, &a, &reply, &why)) && reply->duplicate;
    return there;
}

static void on_done(void *ctx, const struct client_result *r)
{
    struct flight *f = ctx;
    struct run *run = f->run;
    uint64_t now_ns = clock_monotonic_ns(&run->clock);
    require(f->busy);
    f->busy = false;
    run->under_way--;
    if (r->end == CLIENT_ANSWERED) {
        run->done += f->item.readings;
        run->answered_ns = now_ns;
        if (r->attempts == 1 && !was_there(r)) {
            sending_pace_answer(&run->pace, now_ns - f->began_ns);
            client_set_silence(run->job->client, sending_pace_silence(&run->pace));
        }
    }
    if (!run->job->on_answer(run->job->ctx, &f->item, r)) {
        run->ended = true;
    }
}

/* With a rate, the next request waits until the readings before it have had their time; after the
 * last one there is nothing to wait for. */
static bool may_start(const struct run *run)
{
    double seconds = (double)(clock_monotonic_ns(&run->clock) - run->began_ns) / 1e9;
    uint64_t rate = run->job->rate;
    return run->under_way < run->pace.window && (rate == 0 || run->started >= run->job->readings ||
                                                 (double)run->started <= (double)rate * seconds);
}

/* False: there is none. */
static bool start_next(struct run *run)
{
    const struct sending *job = run->job;
    struct flight *f = run->flights;
    while (f->busy) {
        f++;
    }
    buf_clear(&f->message);
    if (!job->next(job->ctx, &f->message, &f->item)) {
        return false;
    }
    require(!f->message.overflow);
    f->busy = true;
    f->began_ns = clock_monotonic_ns(&run->clock);
    run->under_way++;
    run->started += f->item.readings;
    struct client_call call = {
        .path = METHOD_SUBMIT, .message = buf_bytes(&f->message), .on_done = on_done, .ctx = f};
    client_start(job->client, &call);
    return true;
}

/* Fills the window; false when there is nothing more to send. */
static bool fill_window(struct run *run)
{
    while (!run->ended && may_start(run)) {
        run->ended = !start_next(run);
    }
    return !run->ended;
}

static void look_at_client(struct run *run)
{
    uint64_t busy = client_busy(run->job->client);
    if (busy > run->busy) {
        sending_pace_busy(&run->pace);
        run->busy = busy;
    }
}

/* What the progress says beside the figures: only what is out of the ordinary. */
static const char *remarks(const struct run *run, char *ret, size_t size)
{
    uint64_t again = client_resent(run->job->client) - run->again;
    uint64_t quiet_ns = clock_monotonic_ns(&run->clock) - run->answered_ns;
    int at = 0;
    ret[0] = '\0';
    if (quiet_ns > QUIET_NS && run->under_way > 0) {
        at = snprintf(ret, size, ", no answer for %u s", (unsigned)(quiet_ns / NS_PER_S));
    }
    if (again > 0) {
        snprintf(ret + at, size - (size_t)at, ", sent again %llu", (unsigned long long)again);
    }
    return ret;
}

static void run_begin(struct run *run, const struct sending *s)
{
    run->job = s;
    run->clock = clock_system();
    run->began_ns = run->answered_ns = clock_monotonic_ns(&run->clock);
    run->busy = client_busy(s->client);
    run->again = client_resent(s->client);
    sending_pace_begin(&run->pace);
    progress_begin(&run->progress, "readings", s->readings, s->silent);
    for (size_t i = 0; i < SENDING_WINDOW_MAX; i++) {
        run->flights[i].run = run;
        buf_init(&run->flights[i].message, GRPC_MESSAGE_BYTES_MAX);
    }
}

void sending_run(const struct sending *s)
{
    SCOPED_FREE struct run *run = mem_new(1, sizeof *run);
    char more[REMARKS_SIZE];
    run_begin(run, s);
    while (fill_window(run) || run->under_way > 0) {
        progress_show(&run->progress, run->done, remarks(run, more, sizeof more));
        client_turn(s->client, s->rate == 0 ? NS_PER_S : NS_PER_S / 50);
        look_at_client(run);
    }
    progress_end(&run->progress, run->done, remarks(run, more, sizeof more));
    for (size_t i = 0; i < SENDING_WINDOW_MAX; i++) {
        buf_done(&run->flights[i].message);
    }
}
