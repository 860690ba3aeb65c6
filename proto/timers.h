/* The messages of Query.Timers as plain structs. Pure; any thread. */
#ifndef PROTO_TIMERS_H
#define PROTO_TIMERS_H

#include "proto/service.h"

struct timers_request {
    struct bytes contract;
    bool refused;
    uint32_t page_size;
    struct bytes page_token;
    bool local;
};

struct timer_shown {
    struct bytes contract;
    int64_t due_s;
    int32_t legal_date;
    uint64_t scheduled_position;
    bool refused;
    struct bytes event, args_json;
    struct event_outcome outcome;
};

struct timers_reply {
    struct at at;
    struct timer_shown *timers;
    size_t timer_count;
    struct bytes next_page_token;
    bool filtered;
    uint64_t waiting, swept;
    bool sweeping;
};

err timers_request_decode(struct bytes wire, struct arena *a, struct timers_request **ret,
                          struct errtext *reterr) ERR_MUST_USE;
void timers_request_encode(const struct timers_request *message, struct buf *buf);
err timers_reply_decode(struct bytes wire, struct arena *a, struct timers_reply **ret,
                        struct errtext *reterr) ERR_MUST_USE;
void timers_reply_encode(const struct timers_reply *message, struct buf *buf);

#endif
