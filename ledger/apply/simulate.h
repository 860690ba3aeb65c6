/* Dry runs: evaluates a request on the current state without recording it. */
#ifndef LEDGER_APPLY_SIMULATE_H
#define LEDGER_APPLY_SIMULATE_H

#include "ledger/apply/read_observer.h"
#include "ledger/ledger.h"

struct ledger_simulation_query {
    struct bytes envelope;       /* with at least one signature; empty if `body` is used */
    struct bytes body;           /* an encoded Body that nobody has signed yet */
    const struct bytes *signers; /* parties that are assumed to have signed, too */
    size_t signer_count;         /* if nobody signs, on_behalf is assumed to */
    uint64_t now_ns;             /* block time to assume */
    /* Optional: called for each row and balance that the request's events read, with the
     * event's index in the result. */
    void (*on_read)(void *ctx, size_t index, const struct ledger_read *read);
    void *ctx;
};

struct ledger_simulated {
    bool timer; /* it would fire first, or the request retries it */
    struct ledger_outcome outcome;
    const struct rules_program *program; /* that evaluated it; NULL if none was in force */
    struct bytes outcome_json, effects_json, trace_json;
    struct bytes missing; /* as in struct rules_out */
};

struct ledger_simulation {
    struct ledger_simulated *events; /* earlier timers, then one for each event */
    size_t count;
    bool accepted; /* all events are; for an atomic request: it would have effects */
    uint64_t now_ns;
};

/* Computes what the outcome of a request would be if it were alone in the next block. It runs the
 * same code as apply, on an overlay that is discarded. Nothing is recorded, no signature is
 * verified, and no request id is used up. The events of an atomic request are shown in order, up to
 * the first that is not accepted. Returns true with *ret in the arena, or false with the refusal
 * that Submit would give. Further refusals are TOO_COSTLY if events remain after SIMULATE_STEPS_MAX
 * steps, and BAD_REQUEST for governance actions that have no dry run (govern_try). A call costs at
 * most those steps and one more event, or the cost of a deployment. Effects and trace are empty for
 * accepted events after the first SIMULATE_DETAILS_MAX, and for all events once they fill a quarter
 * of the arena. A database error stops the process, as in apply. */
bool ledger_simulate(const struct ledger *l, const struct ledger_simulation_query *query,
                     struct arena *a, struct ledger_simulation *ret,
                     struct ledger_refusal *refusal);

#endif
