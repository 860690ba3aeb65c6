#include "proto/status_parts.h"

#include "proto/service.h"

#include "concordat/v1/operator.pb-c.h"

static const struct shape_field FIELDS_node_status[] = {
    F_VALUE(node_status, id),
    F_VALUE(node_status, institution),
    F_VALUE(node_status, name),
    F_VALUE(node_status, peer_address),
    F_VALUE(node_status, client_address),
    F_VALUE(node_status, role),
    F_VALUE(node_status, self),
    F_VALUE(node_status, connected),
    F_OPTION(node_status, last_contact_ms, has_last_contact),
    F_VALUE(node_status, term),
    F_VALUE(node_status, height),
    F_VALUE(node_status, lag),
    F_VALUE(node_status, software_version),
    F_VALUE(node_status, disk_free_bytes),
    F_VALUE(node_status, sync_p99_us),
    F_OPTION(node_status, certificate_days_left, has_certificate),
    F_VALUE(node_status, cosigned_size),
    F_VALUE(node_status, cosigned_ns),
    F_VALUE(node_status, level_known),
    F_VALUE(node_status, backup_proved_ns),
    F_VALUE(node_status, backup_records),
    F_VALUE(node_status, building_row_index),
};
SHAPE_DEFINE(node_status, concordat__v1__node__descriptor);

static const struct shape_field FIELDS_alarm_status[] = {
    F_VALUE(alarm_status, code),   F_VALUE(alarm_status, text),
    F_VALUE(alarm_status, remedy), F_VALUE(alarm_status, institution),
    F_VALUE(alarm_status, node),   F_VALUE(alarm_status, since_ns),
};
SHAPE_DEFINE(alarm_status, concordat__v1__alarm__descriptor);

static const struct shape_field FIELDS_hour_status[] = {
    F_VALUE(hour_status, from_ns),
    F_VALUE(hour_status, records),
};
SHAPE_DEFINE(hour_status, concordat__v1__hour__descriptor);

static const struct shape_field FIELDS_election_status[] = {
    F_VALUE(election_status, time_ns),
    F_VALUE(election_status, term),
    F_VALUE(election_status, leader_id),
};
SHAPE_DEFINE(election_status, concordat__v1__election__descriptor);

static const struct shape_field FIELDS_commit_latency[] = {
    F_VALUE(commit_latency, from_ns), F_VALUE(commit_latency, requests),
    F_VALUE(commit_latency, p50_us),  F_VALUE(commit_latency, p99_us),
    F_VALUE(commit_latency, max_us),
};
SHAPE_DEFINE(commit_latency, concordat__v1__commit_latency__descriptor);
