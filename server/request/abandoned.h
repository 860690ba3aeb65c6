/* Requests that were forwarded to a leader and then abandoned, with unknown outcome. A stalled link
 * may still deliver one, perhaps to a re-elected leader. Until that is impossible, the request must
 * not be reported as absent (outcome.h).
 *
 *   abandoned > (the peer answers, or the link is replaced, or PEER_SILENCE_NS passes, after
 *                which the peer has closed the old link) > removed
 *
 * Loop thread only. */
#ifndef SERVER_REQUEST_ABANDONED_H
#define SERVER_REQUEST_ABANDONED_H

#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"

struct inflight;

enum { ABANDONED_MAX = 1024 }; /* the oldest goes first */

struct abandoned_requests {
    struct abandoned_request {
        uint64_t token; /* 0: free */
        uint64_t to, until_ns;
        uint8_t key[NAME_BYTES_MAX + 1 + 16]; /* party, 00, request id */
        size_t key_size;
    } list[ABANDONED_MAX];
    size_t next;
};

/* Remembers an abandoned request. Does nothing if it was not forwarded. */
void abandoned_add(struct abandoned_requests *a, const struct inflight *r, uint64_t now_ns);

/* The other node has answered the token, or has reconnected. */
void abandoned_on_answer(struct abandoned_requests *a, uint64_t token);
void abandoned_on_reconnect(struct abandoned_requests *a, uint64_t to);

bool abandoned_contains(const struct abandoned_requests *a, struct bytes party,
                        const uint8_t id[16], uint64_t now_ns);

#endif
