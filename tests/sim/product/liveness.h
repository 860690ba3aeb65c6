/* Histories with hung disks, slow links and cut links that do not heal. The invariants:
 *
 *  1. A healthy, connected majority commits within a bound.
 *  2. If any node reports that the ledger survives N failures, it does when N are injected;
 *     and it issues receipts then, if that was reported too.
 *  3. Slow links, or equally slow disks, cause no election and no clock alarm.
 *  4. With --lagging: lagging voters and one intact log suffice; damaged logs do not. */
#ifndef TESTS_SIM_PRODUCT_LIVENESS_H
#define TESTS_SIM_PRODUCT_LIVENESS_H

#include "tests/sim/product/machine.h"

/* Runs one history, in a world without other faults. */
void liveness_run(struct world *w);

/* Whether the jobs of this pool wait for a hung disk. */
bool liveness_pool_hangs(const struct machine *m, const struct pool *pool);

/* How long this frame occupies its link. */
uint64_t liveness_transfer_ns(const struct world *w, uint8_t type, struct bytes frame);

/* Sends a new request to the next machine of the set, and returns its envelope. */
struct bytes liveness_send_probe(struct world *w, uint32_t healthy);

/* Probes the healthy nodes until a request commits that was sent after for_ns. */
void liveness_expect_commits(struct world *w, uint32_t healthy, uint64_t for_ns, const char *claim);

#endif
