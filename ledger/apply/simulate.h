/* Dry runs: evaluates a request on the current state without recording it. */
#ifndef LEDGER_APPLY_SIMULATE_H
#define LEDGER_APPLY_SIMULATE_H

#include "ledger/apply/read_observer.h"
#include "ledger/ledger.h"

struct ledger_simulation_query {
    struct bytes envelope;       /* signed by at least one; or empty, and */
    struct bytes body;           /* an encoded Body that nobody has signed yet */
    const struct bytes *signers; /* parties that are assumed to have signed, too */
    size_t signer_count;         /* none at all: on_behalf alone is assumed */
    uint64_t now_ns;             /* block time to assume */
    /* Optional: called for each row and balance that the request's events read, with the
     * event's index in the result. */
    void (*on_read)(void *ctx, size_t index, const struct ledger_read *read);
    void *ctx;
};

struct ledger_simulated {
    bool timer; /* one that would fire first, or that the request fires again */
    struct ledger_outcome outcome;
    const struct rules_program *program; /* that judged; NULL: none was in force */
    struct bytes outcome_json, effects_json, trace_json;
    struct bytes missing; /* as in struct rules_out */
};

struct ledger_simulation {
    struct ledger_simulated *events; /* timers that would fire first, then one an event */
    size_t count;
    bool accepted; /* all events are; for an atomic request: it would have effects */
    uint64_t now_ns;
};

/* What would become of a request if it were alone in the next block: the same code as apply, on an
 * overlay that is thrown away. Nothing is recorded, no signature is verified, no request id is used
 * up. The events of an atomic request are shown as tried, one after the other, up to the first that
 * is not accepted. True: *ret, in the arena. False: refusal says why not, as Submit would;
 * TOO_COSTLY also when events are left after SIMULATE_STEPS_MAX steps were spent; BAD_REQUEST for
 * actions of governance that have no dry run (govern_try). Cost: those steps and one event more, or
 * what a deployment costs. Effects and trace are empty of accepted events behind the first
 * SIMULATE_DETAILS_MAX, and of all once they fill a quarter of the arena. A database that fails
 * stops the process, as in apply. */
bool ledger_simulate(const struct ledger *l, const struct ledger_simulation_query *query,
                     struct arena *a, struct ledger_simulation *ret,
                     struct ledger_refusal *refusal);

#endif
