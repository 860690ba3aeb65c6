/* The shapes of the messages inside StatusReply, whose own shape is in service.c. */
#ifndef PROTO_STATUS_PARTS_H
#define PROTO_STATUS_PARTS_H

#include "proto/shape.h"

extern const struct shape SHAPE_node_status, SHAPE_alarm_status, SHAPE_hour_status,
    SHAPE_election_status, SHAPE_commit_latency;

#endif
