/* The parts of applying that a dry run shares (ledger/apply/simulate.c): one event, one timer. For
 * this folder alone. */
#ifndef LEDGER_APPLY_H
#define LEDGER_APPLY_H

#include "ledger/state/record.h"
#include "ledger/state/timers.h"

/* Evaluates event `index` of the request in l->apply on the state as it stands; ret lives in its
 * event arena. What was read stays noted for the record. */
void apply_evaluate(struct ledger *l, uint32_t index, struct rules_out *ret);

/* Lays the effects of that event over the state. */
void apply_effects(struct ledger *l, uint32_t index, const struct rules_out *out);

/* apply_timers.c: starts a block's count of timers; whether those left delay a contract. */
void apply_timers_begin(struct ledger *l);
bool apply_timers_delay(const struct ledger *l, struct bytes contract);

/* The next timer that l->apply's block has to fire, or false; in its timer arena. */
bool apply_timer_due(struct ledger *l, struct timer *ret);

/* From level 5 on, the same before an event of a contract, and before the events of l->apply's
 * request from its current one on. */
bool apply_timer_before(struct ledger *l, struct bytes contract, struct timer *ret);
bool apply_request_timer(struct ledger *l, struct timer *ret);

/* Counts a timer's outcome against the block's budget. */
void apply_timers_spend(struct ledger *l, const struct rules_out *out);

/* Fires it: removes it, evaluates, lays its effects over the state. */
void apply_timer(struct ledger *l, const struct timer *timer, struct recording *ret_what,
                 struct rules_out *ret);

/* Whom a contract names as a signer brings persons in, for its institution. */
void apply_names(struct ledger *l, const struct rules_program *program, struct bytes action,
                 const struct rules_out *out);

/* apply_stub.c: the envelope at hand is a stub. Takes it as the request, or says why it is void;
 * records its event at hand. */
enum reason apply_stub_load(struct ledger *l);
void apply_stub_event(struct ledger *l);

#endif
