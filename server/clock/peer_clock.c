#include "server/clock/peer_clock.h"

enum { DRIFT_DIVISOR = 64 }; /* 1.6 %: a minute of backlog shifts the estimate by under a second */

uint64_t peer_clock_read(const struct peer_clock *clock, uint64_t now_ns)
{
    uint64_t since_ns = now_ns - clock->arrived_ns;
    return clock->estimate_ns > UINT64_MAX - since_ns ? UINT64_MAX : clock->estimate_ns + since_ns;
}

void peer_clock_interrupt(struct peer_clock *clock)
{
    clock->continuous = false;
}

void peer_clock_sample(struct peer_clock *clock, uint64_t sample_ns, uint64_t now_ns)
{
    uint64_t least_ns = 0;
    if (clock->continuous && sample_ns >= clock->sample_ns) {
        least_ns = peer_clock_read(clock, now_ns) - (now_ns - clock->arrived_ns) / DRIFT_DIVISOR;
    }
    *clock = (struct peer_clock){
        .sample_ns = sample_ns,
        .estimate_ns = sample_ns > least_ns ? sample_ns : least_ns,
        .arrived_ns = now_ns,
        .continuous = true,
    };
}
