/* Pipelined submission of signed requests. The caller builds a request only when the window has
 * space, so memory use does not depend on the size of the input.
 *
 *   next --> message, tag --> in flight --> on_answer, in order of arrival
 *
 * Window and timeout adapt to the ledger's latency (struct sending_pace). A slow ledger causes no
 * retry; a node that disconnects, reports that it is unavailable or misses keepalives does. */
#ifndef CLI_COMMON_PIPELINE_H
#define CLI_COMMON_PIPELINE_H

#include "base/buf.h"
#include "clients/core/client.h"

enum { SENDING_WINDOW_MIN = 2, SENDING_WINDOW_MAX = 8 };
#define SENDING_SILENCE_MIN_NS (UINT64_C(10) * NS_PER_S)
#define SENDING_SILENCE_MAX_NS (UINT64_C(60) * NS_PER_S)

/* Two requests keep a ledger busy; where answers come quickly, the way there is what costs time,
 * and more of them under way help. Where they come slowly, more would only wait inside the ledger,
 * which gives up on what waited for SUBMIT_TIMEOUT_NS. */
struct sending_pace {
    size_t window;       /* how many may be under way */
    size_t quick;        /* quick answers since it last changed */
    uint64_t slowest_ns; /* the longest answer, forgotten by and by */
};

void sending_pace_begin(struct sending_pace *p);

/* A request was answered in so much time. */
void sending_pace_answer(struct sending_pace *p, uint64_t took_ns);

/* A node had too much to do. */
void sending_pace_busy(struct sending_pace *p);

/* How long a node may be silent before it counts as hung. */
uint64_t sending_pace_silence(const struct sending_pace *p);

/* What the caller says of a request, and gets back with its answer. */
struct sending_item {
    uint64_t tag;    /* the caller's own: an index, a time */
    size_t readings; /* in the request; for the progress and the rate */
};

struct sending {
    struct client *client; /* opened with silence_ns */
    void *ctx;
    /* Writes the next encoded SubmitRequest into message, which is empty. False: there is none, or
     * it failed, which the caller remembers; it is then not called again. */
    bool (*next)(void *ctx, struct buf *message, struct sending_item *ret);
    /* Exactly once for each request, whatever its end. False: send nothing more; those under way
     * still get their answers. */
    bool (*on_answer)(void *ctx, const struct sending_item *item, const struct client_result *r);
    uint64_t rate;   /* readings a second at most; 0: as fast as the nodes answer */
    size_t readings; /* of all requests, for the progress */
    bool silent;     /* no progress on standard error */
};

/* Returns when every request that was made has ended. */
void sending_run(const struct sending *s);

#endif
