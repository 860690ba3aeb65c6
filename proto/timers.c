#include "proto/timers.h"

#include "base/require.h"
#include "proto/shape.h"

#include "concordat/v1/query.pb-c.h"

static const struct shape_field FIELDS_timers_request[] = {
    F_VALUE(timers_request, contract),  F_VALUE(timers_request, refused),
    F_VALUE(timers_request, page_size), F_VALUE(timers_request, page_token),
    F_VALUE(timers_request, local),
};
static SHAPE_DEFINE(timers_request, concordat__v1__timers_request__descriptor);

static const struct shape_field FIELDS_timer_shown[] = {
    F_VALUE(timer_shown, contract),   F_VALUE(timer_shown, due_s),
    F_VALUE(timer_shown, legal_date), F_VALUE(timer_shown, scheduled_position),
    F_VALUE(timer_shown, refused),    F_VALUE(timer_shown, event),
    F_VALUE(timer_shown, args_json),  F_INNER(timer_shown, outcome, &SHAPE_event_outcome),
};
static SHAPE_DEFINE(timer_shown, concordat__v1__timer__descriptor);

static const struct shape_field FIELDS_timers_reply[] = {
    F_INNER(timers_reply, at, &SHAPE_at),
    F_LIST(timers_reply, timers, timer_count, &SHAPE_timer_shown),
    F_VALUE(timers_reply, next_page_token),
    F_VALUE(timers_reply, filtered),
    F_VALUE(timers_reply, waiting),
    F_VALUE(timers_reply, sweeping),
    F_VALUE(timers_reply, swept),
};
static SHAPE_DEFINE(timers_reply, concordat__v1__timers_reply__descriptor);

SHAPE_CODEC(timers_request)
SHAPE_CODEC(timers_reply)
