#include "server/refusal.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "server/parts.h"

static void count_refusal(struct node *n, enum reason reason)
{
    bool known = strcmp(reason_name(reason), "?") != 0;
    require(!known || (unsigned)reason < METRICS_REASONS);
    n->metrics.refused[known ? reason : 0]++;
}

struct refusal refusal_of(enum reason reason, const char *fmt, ...)
{
    struct refusal r = {.reason = reason, .retry = reason_retry(reason)};
    va_list ap;
    require(reason != REASON_NONE);
    va_start(ap, fmt);
    vsnprintf(r.text, sizeof r.text, fmt, ap);
    va_end(ap);
    return r;
}

void refusal_mark(struct grpc_call *call, enum reason reason, enum retry retry)
{
    count_refusal(grpc_call_server_ctx(call), reason);
    security_note_refusal(call, reason);
    grpc_call_trailer(call, "concordat-reason", reason_name(reason));
    grpc_call_trailer(call, "concordat-retry", retry_name(retry));
    if ((reason == REASON_BUSY || reason == REASON_RATE_LIMITED) && retry != RETRY_NEVER) {
        grpc_call_trailer(call, "grpc-retry-pushback-ms", "200");
    }
}

void refusal_of_server(struct grpc_call *call, enum grpc_refusal why)
{
    static const enum reason reasons[] = {
        [GRPC_REFUSED_MALFORMED] = REASON_MALFORMED, [GRPC_REFUSED_TOO_LARGE] = REASON_TOO_LARGE,
        [GRPC_REFUSED_BUSY] = REASON_BUSY,           [GRPC_REFUSED_SHARE] = REASON_RATE_LIMITED,
        [GRPC_REFUSED_STOPPING] = REASON_DRAINING,
    };
    require((size_t)why < sizeof reasons / sizeof *reasons);
    refusal_mark(call, reasons[why], reason_retry(reasons[why]));
}

void refusal_send(struct grpc_call *call, const struct refusal *r)
{
    require(call != NULL);
    require(r->reason != REASON_NONE);
    refusal_mark(call, r->reason, r->retry);
    grpc_call_finish(call, (enum grpc_status)reason_grpc_status(r->reason), r->text);
}

void refusal_send_broken(struct grpc_call *call, const struct errtext *why)
{
    require(call != NULL);
    grpc_call_finish(call, GRPC_DATA_LOSS, why->text);
}

void refusal_send_failed(struct grpc_call *call, err e, const struct errtext *why)
{
    if (err_is(e, ERR_PRUNED)) {
        const struct refusal no = refusal_of(REASON_PRUNED, "%s", why->text);
        refusal_send(call, &no);
    } else {
        refusal_send_broken(call, why);
    }
}
