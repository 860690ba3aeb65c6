/* Sending: a stream of signed requests, several under way at once, until each has its answer. The
 * caller makes a request when there is room for it, so that a file of any length needs the memory
 * of those under way only.
 *
 *   next --> message, tag --> under way --> on_answer, in the order in which answers come
 *
 * How many are under way, and how long a silent node is waited for, follow the ledger (struct
 * sending_pace). Nothing is sent again because the ledger is slow: only when a node is gone, says
 * that it cannot, or gives no sign of life. */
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
