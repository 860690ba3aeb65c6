/* A request from its call, or from another node, to its one answer. */
#ifndef SERVER_REQUEST_SUBMIT_H
#define SERVER_REQUEST_SUBMIT_H

#include "ledger/ledger.h"
#include "net/grpc.h"
#include "server/refusal.h"
#include "server/request/inflight.h"

struct node;

void submit_init(struct node *n);
void submit_done(struct node *n);
void submit_call(struct grpc_call *call, struct bytes message);
void submit_cancel(struct grpc_call *call);
void submit_forwarded(struct node *n, uint64_t from, struct bytes frame);
void submit_refused(struct node *n, uint64_t from, struct bytes frame);
/* Judges one envelope for one waiter: answered, refused, or taken on. A refusal that rests on a
 * state which may be behind is kept back (deferred_refusals.h) unless the state is known to be
 * `whole`. */
void submit_judge(struct node *n, struct bytes envelope, struct waiter w, bool whole);
/* Adds an admitted request to the table, within the share of the waiter's client or node, as
 * VERIFYING on the leader and otherwise as FORWARDED. NULL: why not. */
struct inflight *submit_track(struct node *n, const struct ledger_admission *a,
                              struct bytes envelope, struct waiter w, struct refusal *ret);
/* The verdict on its signatures is in. True: it is queued; false: it was refused. */
bool submit_verified(struct node *n, struct inflight *r, bool valid);
/* Refuses one waiter whose request is in no table. */
void submit_refuse_waiter(struct node *n, const struct waiter *w, const struct refusal *r);
/* Ends a request with a refusal, or with UNKNOWN, for everybody who waits. */
void submit_refuse(struct node *n, struct inflight *r, const struct refusal *refusal);
/* Ends it with its answer for everybody who waits here: a node that forwarded it answers from its
 * own ledger. */
void submit_answer(struct node *n, struct inflight *r, const struct ledger_answer *a,
                   bool duplicate);
/* The answers of a block that was applied. */
void submit_settle(struct node *n, const struct ledger_result *r);
/* Role or term changed: what was proposed or forwarded is UNKNOWN. */
void submit_leadership_lost(struct node *n);
/* The state was replaced by a later one: what waits for a block is UNKNOWN. */
void submit_state_replaced(struct node *n);
/* A link went down: what was forwarded there is UNKNOWN. */
void submit_link_lost(struct node *n, uint64_t peer);
/* Answers UNKNOWN to what has waited too long. */
void submit_sweep(struct node *n);

#endif
