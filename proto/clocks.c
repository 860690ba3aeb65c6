#include "proto/clocks.h"

#include "base/require.h"
#include "proto/shape.h"

#include "concordat/v1/operator.pb-c.h"

static const struct shape SHAPE_clocks_request = {&concordat__v1__clocks_request__descriptor, NULL,
                                                  0, sizeof(struct clocks_request)};

static const struct shape_field FIELDS_clock_shown[] = {
    F_VALUE(clock_shown, institution),
    F_VALUE(clock_shown, clock_ns),
    F_VALUE(clock_shown, confirmed_ns),
};
static SHAPE_DEFINE(clock_shown, concordat__v1__institution_clock__descriptor);

static const struct shape_field FIELDS_clocks_reply[] = {
    F_VALUE(clocks_reply, time_ns),
    F_VALUE(clocks_reply, block_ns),
    F_VALUE(clocks_reply, held_ns),
    F_VALUE(clocks_reply, majority),
    F_LIST(clocks_reply, clocks, clock_count, &SHAPE_clock_shown),
};
static SHAPE_DEFINE(clocks_reply, concordat__v1__clocks_reply__descriptor);

static const struct shape_field FIELDS_confirm_time_request[] = {
    F_VALUE(confirm_time_request, time_ns),
};
static SHAPE_DEFINE(confirm_time_request, concordat__v1__confirm_time_request__descriptor);

SHAPE_CODEC(clocks_request)
SHAPE_CODEC(clocks_reply)
SHAPE_CODEC(confirm_time_request)
