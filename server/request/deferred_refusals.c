#include "server/request/deferred_refusals.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "server/parts.h"
#include "server/request/submit.h"
#include "server/service/reads.h"

struct deferred_refusal {
    struct read_wait wait; /* first */
    struct waiter waiter;  /* the call's user pointer, if a client waits */
    struct node *node;
    struct deferred_refusal *next, **at;
    struct refusal refusal;
    size_t size;
    uint8_t envelope[];
};

bool refusal_may_be_stale(enum reason reason)
{
    switch (reason) {
    case REASON_UNKNOWN_KEY:
    case REASON_KEY_REVOKED: /* a copy with other signatures may be recorded */
    case REASON_SIGNED_TWICE:
    case REASON_NOT_A_SIGNER:
    case REASON_MALFORMED: /* a later level reads more */
    case REASON_TOO_LARGE: /* and limits are decided on */
    case REASON_TOO_COSTLY:
    case REASON_CHANGE_REFUSED:
    case REASON_PAUSED:
        return true;
    default:
        return false;
    }
}

static void forget(struct deferred_refusal *d)
{
    *d->at = d->next;
    if (d->next != NULL) {
        d->next->at = d->at;
    }
    d->node->deferred_refusals.bytes -= d->size;
    free(d);
}

static void client_gone(struct waiter *w)
{
    struct deferred_refusal *d =
        (struct deferred_refusal *)((char *)w - offsetof(struct deferred_refusal, waiter));
    reads_cancel(d->node, &d->wait);
    forget(d);
}

static void read_ready(struct read_wait *w, const struct refusal *unread)
{
    struct deferred_refusal *d = (struct deferred_refusal *)w;
    struct node *n = d->node;
    struct grpc_call *call = d->waiter.peer == 0 ? grpc_server_find(n->grpc, d->waiter.call) : NULL;
    if (call != NULL) {
        grpc_call_set_user(call, NULL);
    }
    if (unread == NULL) {
        submit_validate(n, bytes_of(d->envelope, d->size), d->waiter, true);
    } else {
        struct refusal no = refusal_of(
            unread->reason, "this node may be behind, and could not ask: %.300s", d->refusal.text);
        submit_refuse_waiter(n, &d->waiter, &no);
    }
    forget(d);
}

bool deferred_refusals_add(struct node *n, struct bytes envelope, struct waiter w,
                           struct refusal *refusal)
{
    struct deferred_refusals *held = &n->deferred_refusals;
    if (held->bytes + envelope.size > DEFERRED_REFUSALS_BYTES_MAX) {
        *refusal = refusal_of(REASON_BUSY, "too many requests are waiting for revalidation");
        return false;
    }
    struct deferred_refusal *d = mem_new(1, sizeof *d + envelope.size);
    *d = (struct deferred_refusal){.wait.on_ready = read_ready,
                                   .waiter = w,
                                   .node = n,
                                   .next = held->first,
                                   .at = &held->first,
                                   .refusal = *refusal,
                                   .size = envelope.size};
    d->waiter.forget = client_gone;
    memcpy(d->envelope, envelope.data, envelope.size);
    if (d->next != NULL) {
        d->next->at = &d->next;
    }
    held->first = d;
    held->bytes += d->size;
    struct grpc_call *call = w.peer == 0 ? grpc_server_find(n->grpc, w.call) : NULL;
    if (call != NULL) {
        grpc_call_set_user(call, &d->waiter);
    }
    reads_begin(n, &d->wait);
    return true;
}

void deferred_refusals_done(struct node *n)
{
    while (n->deferred_refusals.first != NULL) {
        struct deferred_refusal *d = n->deferred_refusals.first;
        require(d->waiter.peer != 0);
        reads_cancel(n, &d->wait);
        forget(d);
    }
}
