/* The emergency brake (level 5): what a majority has decided about stopping a contract.
 *
 *   running --contract_pause--> paused --contract_resume--> grace period --its end--> running
 *
 * A *stopped* contract accepts no request and fires no timer. It is stopped while it is paused, and
 * while its timers are cancelled or postponed, which takes one block for each slice of them
 * (ledger/governance/govern_brakes.c). ledger/state/grace.h describes the grace period.
 *
 * Each decision is kept, so that a backtest can follow it, and counts from the next block:
 *
 *   "brake/" | u64 position of its record    in FAMILY_META
 *   u8 version 1 | u8 kind | sized contract, event | u64 height, time_ns, grace_end_ns
 *   | u64 swept_height, swept | 25 cursor
 *
 * Use this module only on the event loop. */
#ifndef LEDGER_STATE_BRAKES_H
#define LEDGER_STATE_BRAKES_H

#include "ledger/state/timers.h"

/* ---- public interface ---- */

struct brake_status {
    bool paused, sweeping;
    uint64_t stopped_ns; /* when it was paused or began sweeping; 0 if running */
    uint64_t swept;      /* timers that the latest sweep has cancelled or postponed so far */
    /* The latest outage. An outage that began in the grace period of another includes that one. */
    uint64_t outage_begin_ns, outage_end_ns, grace_end_ns;
};

/* A contract's status for the next block. */
struct brake_status ledger_brake(const struct ledger *l, struct bytes contract);

/* Returns the end of the grace period that the contract's latest resume announced, even during a
 * later pause, or 0 if there is none. */
uint64_t ledger_announced_grace_end_ns(const struct ledger *l, struct bytes contract);

/* Whether a block above that height has paused the contract, or cancelled timers of it. */
bool ledger_stopped_after(const struct ledger *l, struct bytes contract, uint64_t height);

/* How many contracts are paused, and the name of the first. The view lives until the next block. */
size_t ledger_paused_contracts(const struct ledger *l, struct bytes *ret_first);

/* ---- internal to ledger/ ---- */

enum brake_kind { BRAKE_PAUSE = 1, BRAKE_RESUME = 2, BRAKE_CANCEL = 3 }; /* stored */

#define BRAKE_SWEEPING UINT64_MAX

struct brake {
    enum brake_kind kind;
    char contract[NAME_BYTES_MAX + 1];
    char event[NAME_BYTES_MAX + 1]; /* for CANCEL: the timers' event; empty for all */
    uint64_t position, height, time_ns;
    uint64_t grace_end_ns; /* RESUME: a whole second; 0: no grace period */
    /* The block of the sweep's last slice; 0 if there is no sweep; BRAKE_SWEEPING while it runs. */
    uint64_t swept_height;
    uint64_t swept;
    uint8_t cursor[TIMER_KEY_SIZE]; /* the sweep resumes at this timer */
};

struct brakes {
    struct brake *list; /* owned; by contract, then position */
    size_t count;
    bool changed; /* by the block being applied */
};

err brakes_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;
void brakes_done(struct brakes *b);

/* The decisions about a contract, oldest first. Valid until the next brake_add. */
struct brake *brakes_of(const struct brakes *b, struct bytes contract, size_t *ret_count);

/* Returns a contract's status after the blocks below that height. */
struct brake_status brakes_status(const struct brakes *b, struct bytes contract, uint64_t below);

/* These store a new decision, and the progress of an existing decision's sweep. */
void brake_add(struct ledger *l, const struct brake *brake);
void brake_store(struct ledger *l, const struct brake *brake);

#endif
