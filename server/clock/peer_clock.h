/* Estimates a peer's wall clock from timestamps that may have waited in a queue.
 *
 * A delay only makes a clock seem behind, and delayed timestamps still increase. So a timestamp is
 * accepted if it is ahead of the estimate, or before the previous one (the clock was set back).
 * Any other lowers the estimate no faster than a clock can drift. Pure. */
#ifndef SERVER_CLOCK_PEER_CLOCK_H
#define SERVER_CLOCK_PEER_CLOCK_H

#include <stdint.h>

struct peer_clock {
    uint64_t sample_ns;   /* the latest timestamp; 0: none */
    uint64_t estimate_ns; /* the peer's clock when that arrived */
    uint64_t arrived_ns;  /* local monotonic time */
    bool continuous;      /* contact was not lost since */
};

/* Adds a timestamp, of any value, that arrived at the monotonic time now_ns. */
void peer_clock_sample(struct peer_clock *clock, uint64_t sample_ns, uint64_t now_ns);

/* Contact was lost. The clock may have been set meanwhile, so the next timestamp is accepted. */
void peer_clock_interrupt(struct peer_clock *clock);

/* The peer's clock at the monotonic time now_ns; saturates. */
uint64_t peer_clock_read(const struct peer_clock *clock, uint64_t now_ns);

#endif
