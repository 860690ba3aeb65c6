/* Takes a request from a client or a forwarding peer to exactly one answer. */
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
/* Validates one envelope for one waiter, and answers, refuses or tracks it. A refusal that may rest
 * on stale state is deferred (deferred_refusals.h), unless `whole` says that the state is
 * current. */
void submit_validate(struct node *n, struct bytes envelope, struct waiter w, bool whole);
/* Adds an admitted request to the table, within the share of the waiter's client or node, as
 * VERIFYING on the leader and otherwise as FORWARDED. Returns NULL, with a refusal in *ret, if it
 * cannot. */
struct inflight *submit_track(struct node *n, const struct ledger_admission *a,
                              struct bytes envelope, struct waiter w, struct refusal *ret);
/* Takes the result of the signature check. Returns true if the request is queued, and false if it
 * was refused. */
bool submit_verified(struct node *n, struct inflight *r, bool valid);
/* Refuses one waiter whose request is in no table. */
void submit_refuse_waiter(struct node *n, const struct waiter *w, const struct refusal *r);
/* Ends a request with a refusal, or with UNKNOWN, for everybody who waits. */
void submit_refuse(struct node *n, struct inflight *r, const struct refusal *refusal);
/* Ends a request with its answer for all local waiters. A node that forwarded it answers from its
 * own ledger. */
void submit_answer(struct node *n, struct inflight *r, const struct ledger_answer *a,
                   bool duplicate);
/* Answers the requests of an applied block. */
void submit_settle(struct node *n, const struct ledger_result *r);
/* The role or term has changed, so proposed and forwarded requests end as UNKNOWN. */
void submit_leadership_lost(struct node *n);
/* The state was replaced by a later one, so requests that await a block end as UNKNOWN. */
void submit_state_replaced(struct node *n);
/* A link went down, so the requests forwarded over it end as UNKNOWN. */
void submit_link_lost(struct node *n, uint64_t peer);
/* Ends the requests that have waited too long as UNKNOWN. */
void submit_sweep(struct node *n);

#endif
