/* Submits many requests in order, without waiting for each commit.
 *
 *   add > queue > SubmitSequence > replies to a prefix > on_reply
 *                   no reply: Submit for the first alone, which gives the reason
 *
 * A sequence is twice as long as the last one's recorded prefix. */
#ifndef CLI_COMMON_ORDERED_SUBMISSION_H
#define CLI_COMMON_ORDERED_SUBMISSION_H

#include "base/limits.h"
#include "clients/core/session_ask.h"
#include "proto/service.h"

struct ordered_submission {
    struct session *session;
    /* Once for each recorded request, in order. The reply is valid until it returns. It is a
     * `duplicate` only if somebody else recorded the request, and not if a reply to us was lost. */
    void (*on_reply)(void *ctx, void *tag, const struct submit_reply *reply);
    void *ctx;

    /* Private, and zero at first. */
    struct queued_request {
        struct buf envelope;
        void *tag;
        bool is_resent; /* an earlier copy may have been recorded */
    } queue[SEQUENCE_REQUESTS_MAX];
    size_t count, bytes;
    bool has_begun;
    uint64_t first_height; /* of the ledger before anything was sent */
    size_t recorded;       /* by the last call */
};

/* Queues a copy of a signed request, and submits when enough are queued. A failure's reason is in
 * the session's `why`. */
err ordered_submission_add(struct ordered_submission *o, struct bytes envelope,
                           void *tag) ERR_MUST_USE;

/* Submits all that is queued. */
err ordered_submission_flush(struct ordered_submission *o) ERR_MUST_USE;

/* After a failure: the tag of the first request that has no reply. */
void *ordered_submission_failed_at(const struct ordered_submission *o);

void ordered_submission_done(struct ordered_submission *o);

#endif
