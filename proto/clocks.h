/* The messages of Operator.Clocks and Operator.ConfirmTime. Pure; any thread. */
#ifndef PROTO_CLOCKS_H
#define PROTO_CLOCKS_H

#include "proto/service.h"

struct clocks_request {
    char none; /* the message has no fields */
};

struct clock_shown {
    struct bytes institution;
    uint64_t clock_ns, confirmed_ns;
};

struct clocks_reply {
    uint64_t time_ns, block_ns, held_ns;
    uint32_t majority;
    struct clock_shown *clocks;
    size_t clock_count;
};

struct confirm_time_request {
    uint64_t time_ns;
};

err clocks_request_decode(struct bytes wire, struct arena *a, struct clocks_request **ret,
                          struct errtext *reterr) ERR_MUST_USE;
void clocks_request_encode(const struct clocks_request *message, struct buf *buf);
err clocks_reply_decode(struct bytes wire, struct arena *a, struct clocks_reply **ret,
                        struct errtext *reterr) ERR_MUST_USE;
void clocks_reply_encode(const struct clocks_reply *message, struct buf *buf);
err confirm_time_request_decode(struct bytes wire, struct arena *a,
                                struct confirm_time_request **ret,
                                struct errtext *reterr) ERR_MUST_USE;
void confirm_time_request_encode(const struct confirm_time_request *message, struct buf *buf);

#endif
