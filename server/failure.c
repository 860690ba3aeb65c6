#include "server/failure.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/log.h"
#include "base/require.h"
#include "server/parts.h"

void node_fail(struct node *n, const char *fmt, ...)
{
    va_list ap;
    if (n->failure[0] == '\0') {
        va_start(ap, fmt);
        vsnprintf(n->failure, sizeof n->failure, fmt, ap);
        va_end(ap);
        log_error("this node stops: %s", n->failure);
    }
}

void node_fail_as_leader(struct node *n, const char *fmt, ...)
{
    va_list ap;
    if (n->failing[0] != '\0' || n->failure[0] != '\0') {
        return;
    }
    va_start(ap, fmt);
    vsnprintf(n->failing, sizeof n->failing, fmt, ap);
    va_end(ap);
    if (n->role != CONSENSUS_LEADER) {
        node_fail(n, "%s", n->failing);
        return;
    }
    log_error("handing leadership over before this node stops: %s", n->failing);
    n->fail_at_ns = loop_now_ns(n->loop) + FAIL_HAND_OVER_NS;
    loop_timer_start(n->loop, &n->fail_timer, 0, FAIL_HAND_OVER_NS / 20);
}

void node_fail_after(struct node *n, uint64_t at_ns, const char *fmt, ...)
{
    va_list ap;
    require(at_ns > 0);
    if (n->failure[0] != '\0' || (n->failing[0] != '\0' && n->fail_from_ns == 0)) {
        return;
    }
    va_start(ap, fmt);
    vsnprintf(n->failing, sizeof n->failing, fmt, ap);
    va_end(ap);
    log_error("no client is served any more, this node will stop: %s", n->failing);
    n->fail_from_ns = at_ns;
    n->fail_at_ns = at_ns + FAIL_HAND_OVER_NS;
    n->on_unhealthy(n);
    loop_timer_start(n->loop, &n->fail_timer, 0, FAIL_HAND_OVER_NS / 20);
}
