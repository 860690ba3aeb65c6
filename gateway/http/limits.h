/* The gateway's fixed limits and their rationale. */
#ifndef GATEWAY_HTTP_LIMITS_H
#define GATEWAY_HTTP_LIMITS_H

#include "base/clock.h"
#include "base/limits.h"

enum {
    WEB_HEAD_BYTES_MAX = H2_HEADER_LIST_MAX, /* the same for both versions of HTTP */
    WEB_BODY_BYTES_MAX = 4 << 20,            /* the largest request in base64, and room to spare */
    WEB_OWN_BYTES = 32 << 10,                /* reserved for each request and each response */
    WEB_SHARED_IN_BYTES = 32 << 20,          /* beyond that, of all requests together */
    WEB_SHARED_OUT_BYTES = 64 << 20,         /* of all responses: twice the largest as JSON */
    WEB_FILL_BYTES = 32 << 10,               /* ready for the socket, and as much in the kernel */
    WEB_STREAMS_MAX = 128,                   /* requests at once on a connection of HTTP/2 */
    WEB_REQUESTS_PER_CONNECTION = 4,         /* on average: of all, and of an address */

    CALL_SESSION_BYTES_MAX = 512,  /* a node's tokens are under 150 bytes */
    CALL_TIMEOUT_MS = 120000,      /* the default for unary calls; a backtest takes long */
    CALL_TIMEOUT_MS_MAX = 600000,  /* so that no call holds its slot indefinitely */
    CALL_HEALTH_MS = 5000,         /* as long as a connection may take */
    CALLER_SESSIONS_MAX = 16,      /* known by their party: the newest, one for each window */
    CALLERS_PERSONS_MAX = 1 << 17, /* 1 KB each; further ones count by their address */

    JOB_BODY_BYTES_MAX = 64 << 20,    /* 48 MiB of files: 170 members' month, 95 bytes a reading */
    JOB_BODIES_BYTES_MAX = 128 << 20, /* of all such requests together */
    JOB_BODY_TIMEOUT_FACTOR = 10,     /* times request_s for them */
    JOB_ANSWER_BYTES_MAX = 32 << 20,  /* as JSON: half of what all answers share */
    JOB_FILES_MAX = 2000,             /* each way */
    JOB_MEMORY_MIB = 2048,            /* of a command */
    JOB_RUNNING_MAX = 4,              /* two long jobs keep nobody from signing up */
    JOB_TASKS_MAX = 16,               /* that run or wait */
    JOB_TASKS_OF_PARTY_MAX = 3,       /* one party leaves slots for others */
    JOB_SMALL_RUNNING_MAX = 2,        /* uploads of non-managers, who may be anybody */
    JOB_SMALL_TASKS_MAX = 8,          /* of these, that run or wait */
    JOB_INVITATIONS_MAX = 100,        /* of one job, which takes a request for each */

    SITE_FILE_BYTES_MAX = 8 << 20, /* a few of them fit into the answers' share */
    SITE_BYTES_MAX = 32 << 20,     /* a folder that was named by mistake is refused */
    SITE_FILES_MAX = 1000,

    WATCH_AHEAD_BYTES_MIN = 64 << 10, /* taken from the node before the reader wants it */
    WATCH_AHEAD_BYTES_MAX = 4 << 20,  /* for a fast one: four windows of the node's stream */
    WATCH_AHEAD_SHARED_BYTES = 32 << 20,

    /* A node ends a connection on which more than H2_RESETS_MAX calls are given up at once. */
    UPSTREAM_CALLS_MAX = 128,             /* per channel: open or recently cancelled */
    UPSTREAM_CALLS_RESERVED = 16,         /* of those, the slots that resumed watches may not use */
    UPSTREAM_RESETS_PER_S = 32,           /* a third of what the node forgives */
    UPSTREAM_CHANNELS_MAX = 24,           /* per certificate, for unary calls and for streams */
    UPSTREAM_ANONYMOUS_CHANNELS_MAX = 48, /* the same without a certificate */
};

#define WEB_IDLE_NS (75 * NS_PER_S)      /* nginx closes first, after 60 s */
#define WEB_GRACE_NS (5 * NS_PER_S)      /* for answers under way when the gateway stops */
#define CALL_BEAT_NS (15 * NS_PER_S)     /* proxies cut what is silent for 30 s or a minute */
#define WATCH_AHEAD_NS NS_PER_S          /* a reader that takes longer counts as slow */
#define WATCH_RETRY_NS (NS_PER_S / 4)    /* between two tries for a free slot */
#define UPSTREAM_IDLE_NS (60 * NS_PER_S) /* until an unused channel is closed */
#define CALLERS_SWEEP_NS (5 * NS_PER_S)  /* an address is remembered for so long */

static_assert((int)UPSTREAM_CALLS_MAX + 2 * UPSTREAM_RESETS_PER_S < (int)H2_RESETS_MAX,
              "all calls of a channel can be given up at once");
static_assert(2 * UPSTREAM_CHANNELS_MAX < (int)GRPC_CONNS_PER_PEER_MAX,
              "the node has these places");
static_assert(2 * UPSTREAM_ANONYMOUS_CHANNELS_MAX < (int)GRPC_STRANGERS_PER_ADDRESS_MAX,
              "and these");

#endif
