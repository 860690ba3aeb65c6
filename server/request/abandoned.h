/* Requests that this node handed to a leader and gave up, while the frame may still be on its way:
 * a link that is held up delivers it later, perhaps to a node that leads again. Until that cannot
 * be any more, nobody may hear that such a request is not on its way (outcome.h).
 *
 *   given up > (the other node answers it, or this one has a new link to it, or PEER_SILENCE_NS
 *               passes, after which the other one has closed the old link) > forgotten
 *
 * Loop thread only. */
#ifndef SERVER_REQUEST_ABANDONED_H
#define SERVER_REQUEST_ABANDONED_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"

struct inflight;

enum { ASTRAY_MAX = 1024 }; /* the oldest goes first */

struct astray {
    struct astray_request {
        uint64_t token; /* 0: free */
        uint64_t to, until_ns;
        uint8_t key[NAME_BYTES_MAX + 1 + 16]; /* party, 00, request id */
        size_t key_size;
    } list[ASTRAY_MAX];
    size_t next;
};

/* This one is given up; nothing if it was not forwarded. */
void astray_add(struct astray *a, const struct inflight *r, uint64_t now_ns);

/* The other node has answered the token, or was reached anew. */
void astray_answered(struct astray *a, uint64_t token);
void astray_link(struct astray *a, uint64_t to);

bool astray_has(const struct astray *a, struct bytes party, const uint8_t id[16], uint64_t now_ns);

#endif
