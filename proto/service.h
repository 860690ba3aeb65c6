/* The messages of the gRPC services as plain structs, for the server and for the command line.
 * What each field means is written in concordat/v1/<service>.proto; names are the same.
 *
 * For every message there are
 *   err NAME_decode(wire, arena, &ret, reterr)  INVALID: not such a message, or a text in it is no
 *       UTF-8 or holds a NUL, or a hash has another size than 32; LIMIT: larger than
 *       GRPC_MESSAGE_BYTES_MAX or than the arena allows. On success *ret and everything it points
 *       to live in the arena; on failure nothing is written. Unknown fields are ignored.
 *   void NAME_encode(message, buf)  appends the message; beyond the buffer's limit it sets
 *       overflow.
 * Pure; any thread.
 *
 * Texts are `struct bytes`; in a decoded message each is followed by a NUL that its size does not
 * count. To be encoded they must be valid UTF-8 without NUL. Lists are (pointer, count). */
#ifndef PROTO_SERVICE_H
#define PROTO_SERVICE_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/limits.h"
#include "proto/approval.h"
#include "proto/at.h"
#include "proto/methods.h"
#include "proto/query.h"

/* ---- ledger.proto ---- */

enum end { END_UNSPECIFIED, END_ACCEPTED, END_REJECTED, END_FAULT };

struct event_outcome {
    uint64_t position;
    enum end end;
    uint64_t contract_version;
    struct bytes clause, text, kind;
    uint32_t line;
    struct bytes contract, action;
};

enum wait { WAIT_COMMITTED, WAIT_COSIGNED };

struct submit_request {
    struct bytes envelope;
    enum wait wait; /* or a number that only a newer client knows */
    bool match_events;
};

struct submit_reply {
    uint64_t height, time_ns;
    uint8_t request_hash[32];
    struct event_outcome *outcomes;
    size_t outcome_count;
    uint8_t digest[32];
    bool duplicate;
    struct bytes receipt;
};

struct submit_sequence_request {
    struct bytes *envelopes;
    size_t envelope_count;
};

struct submit_sequence_reply {
    struct submit_reply *replies;
    size_t reply_count;
};

struct get_outcome_request {
    struct bytes party;
    uint8_t request_id[16]; /* must be there */
    bool local;
};

struct get_receipt_request {
    struct bytes party, request_id; /* party empty: by position */
    uint32_t index;
    bool has_position;
    uint64_t position;
    bool local;
};

struct get_receipt_reply {
    struct at at;
    struct bytes receipt;
    uint64_t position, size;
};

struct get_consistency_request {
    uint64_t old_size;
    bool local;
};

struct get_consistency_reply {
    struct at at;
    struct bytes proof;
    uint64_t size;
};

struct get_policy_request {
    bool has_size;
    uint64_t size;
    bool local;
};

struct get_policy_reply {
    struct at at;
    struct bytes policy;
    uint64_t size;
};

struct watch_request {
    uint64_t from_position;
    struct bytes contract;
    bool until_now;
    struct bytes digest; /* empty: not compared */
    const struct bytes *contracts, *actions, *accounts, *parties;
    const enum end *ends;
    size_t contract_count, action_count, account_count, party_count, end_count;
    bool chunks, requests, named_effects, omit_effects, skip_pruned;
    uint64_t effects_offset;
};

struct watch_entry {
    uint64_t position;
    struct bytes record, outcome, effects;
    uint64_t height, time_ns;
    uint32_t kind; /* enum record_kind of proto/record.h */
    uint8_t request_hash[32];
    uint32_t event_index;
    struct bytes contract;
    uint64_t contract_version;
    struct bytes action;
    enum end end;
    bool filtered, request_filtered, erased;
    struct bytes party, request_id, args, named_effects, outcome_json;
};

struct watch_reply {
    struct watch_entry *entries;
    size_t entry_count;
    uint64_t next_position, size;
    uint32_t revision;
    struct bytes digest; /* of the record before next_position, or empty */
    bool filtered, contracts_filtered;
    struct bytes effects_chunk;
    uint64_t effects_offset, effects_size;
    uint64_t skipped_to;
};

/* ---- contracts.proto ---- */

struct contract_info {
    struct bytes name;
    uint64_t version;
    int32_t effective_date;
    uint64_t replaces;
    struct bytes title;
    uint8_t text_hash[32], code_hash[32];
    uint32_t text_size;
    uint64_t height;
    uint64_t paused_since_s, grace_end_s, outage_begin_s, announced_end_s;
};

struct list_contracts_request {
    uint32_t page_size;
    struct bytes page_token;
    bool local;
};

struct list_contracts_reply {
    struct at at;
    struct contract_info *contracts;
    size_t contract_count;
    struct bytes next_page_token;
};

struct get_contract_request {
    struct bytes name;
    uint64_t version;
    bool local;
};

struct get_contract_reply {
    struct at at;
    struct contract_info contract;
    struct bytes text, measures, policy;
    uint64_t policy_revision, policy_height;
};

struct measure_shown {
    struct bytes line;
    uint64_t added_height;
};

struct measures_request {
    bool local;
};

struct measures_reply {
    struct at at;
    struct measure_shown *measures;
    size_t measure_count;
};

struct assumed_signer {
    struct bytes party;
};

struct simulate_request {
    struct bytes envelope, body;
    struct assumed_signer *signers;
    size_t signer_count;
    bool has_now;
    uint64_t now_ns;
    struct bytes language;
    bool local;
};

struct simulated {
    struct event_outcome outcome;
    bool timer;
    struct bytes outcome_json, effects, trace, words;
    bool filtered;
};

struct simulate_reply {
    struct at at;
    uint64_t now_ns;
    bool accepted;
    struct simulated *events;
    size_t event_count;
};

struct explain_request {
    bool has_position;
    uint64_t position;
    struct bytes party, request_id;
    uint32_t event_index;
    struct bytes language;
    bool local, chunks;
    uint64_t effects_offset;
};

struct explain_reply {
    struct at at;
    struct event_outcome outcome;
    uint64_t height, time_ns;
    struct bytes outcome_json, effects, trace;
    bool recomputed;
    struct bytes words;
    bool filtered;
    uint64_t effects_size;
};

/* ---- proposals.proto ---- */

enum proposal_state {
    PROPOSAL_STATE_UNSPECIFIED,
    PROPOSAL_STATE_OPEN,
    PROPOSAL_STATE_AGREED,
    PROPOSAL_STATE_EXECUTED,
    PROPOSAL_STATE_FAILED,
    PROPOSAL_STATE_REFUSED,
    PROPOSAL_STATE_EXPIRED,
    PROPOSAL_STATE_WITHDRAWN,
};

enum vote { VOTE_NONE, VOTE_YES, VOTE_NO, VOTE_ABSTAIN };

struct vote_shown {
    struct bytes institution;
    enum vote ballot;
    uint64_t height;
};

struct voting_rule {
    uint32_t needed, counted;
    struct bytes *required;
    size_t required_count;
    struct bytes not_counted;
    bool any_veto;
    struct bytes veto;
    uint64_t earliest_ns;
};

struct proposal_shown {
    uint64_t number;
    enum proposal_state state;
    struct bytes institution, action, args, note;
    uint64_t opened_ns, closes_ns, from_ns, position, ended_height, ended_ns;
    struct bytes clause, why;
    uint32_t needed;
    struct vote_shown *votes;
    size_t vote_count;
    struct bytes trial;
    uint64_t after;
    bool waiting;
    struct voting_rule rule;
    struct bytes current_value;
    bool vetoed;
};

struct list_proposals_request {
    uint64_t number;
    bool ended;
    uint32_t page_size;
    struct bytes page_token;
    bool local, has_position;
    uint64_t position;
    struct bytes draft_action, draft_args;
    uint64_t draft_closes_ns;
    bool with_request;
};

struct list_proposals_reply {
    struct at at;
    struct proposal_shown *proposals;
    size_t proposal_count;
    struct bytes next_page_token;
    struct voting_rule draft_rule;
    struct bytes request;
};

struct trial_request {
    uint64_t number;
    struct bytes month, loss;
    bool local;
};

struct trial_part {
    uint64_t accounts;
    int64_t quanta;
    struct bytes average;
};

struct trial_group {
    struct bytes family, institution;
    uint64_t accounts;
    int64_t quanta;
    struct bytes total;
    bool has_losing;
    uint64_t losing;
    struct trial_part *parts;
    size_t part_count;
};

struct trial_reply {
    struct at at;
    struct bytes month;
    struct trial_group *groups;
    size_t group_count;
    uint64_t hidden;
};

/* ---- archive.proto ---- */

struct genesis_request {
    bool local;
};

struct genesis_reply {
    struct at at;
    struct bytes genesis, signatures;
};

struct blocks_request {
    uint64_t from_height;
    bool local;
};

struct archived_block {
    struct bytes block, records;
};

struct blocks_reply {
    struct at at;
    struct archived_block *blocks;
    size_t block_count;
};

struct erasure_request {
    uint64_t position;
    bool local;
};

struct erasure_reply {
    struct at at;
    struct bytes text, signature, certificate;
};

struct cut_shown {
    uint64_t height, position, postings, time_ns;
};

struct history_request {
    uint64_t before_ns;
    bool local, space;
};

struct history_reply {
    struct at at;
    uint64_t history_days;
    struct cut_shown cut, before;
    struct bytes phase;
    bool purged;
    uint64_t space_needed_bytes, space_free_bytes;
    struct bytes waits_for;
};

struct heads_request {
    uint64_t from_size;
    bool local;
};

struct signed_head {
    uint64_t size;
    struct bytes note;
};

struct heads_reply {
    struct at at;
    struct signed_head *heads;
    size_t head_count;
};

/* ---- operator.proto ---- */

enum node_role {
    NODE_ROLE_UNKNOWN,
    NODE_ROLE_LEADER,
    NODE_ROLE_VOTER,
    NODE_ROLE_STANDBY,
    NODE_ROLE_CATCHING_UP,
};

struct node_status {
    uint64_t id;
    struct bytes institution, name, peer_address, client_address;
    enum node_role role;
    bool self, connected, building_row_index;
    bool has_last_contact;
    uint64_t last_contact_ms;
    uint64_t term, height, lag;
    struct bytes software_version;
    uint64_t disk_free_bytes, sync_p99_us;
    bool has_certificate;
    int64_t certificate_days_left;
    uint64_t cosigned_size, cosigned_ns;
    uint32_t level_known;
    uint64_t backup_proved_ns, backup_records;
};

enum health { HEALTH_UNSPECIFIED, HEALTH_GOOD, HEALTH_DEGRADED, HEALTH_NO_QUORUM };

struct alarm_status {
    struct bytes code, text, remedy, institution, node;
    uint64_t since_ns;
};

struct pending_change {
    uint64_t node;
    struct bytes what, why;
};

struct hour_status {
    uint64_t from_ns, records;
};

struct election_status {
    uint64_t time_ns, term, leader_id;
};

struct commit_latency {
    uint64_t from_ns, requests, p50_us, p99_us, max_us;
};

struct status_request {
    bool hours;
};

struct status_reply {
    struct at at;
    enum health health;
    uint8_t ledger_id[32];
    struct bytes origin, zone;
    uint32_t voters, quorum, voters_reachable, failures_survived;
    uint64_t leader_id, term;
    struct node_status *nodes;
    size_t node_count;
    struct alarm_status *alarms;
    size_t alarm_count;
    uint64_t clock_ns, uptime_ms;
    bool draining;
    struct pending_change *pending;
    size_t pending_count;
    uint32_t epoch;
    uint64_t epoch_size;
    uint64_t void_blocks;
    uint64_t scrub_last_ns, scrub_bytes, scrub_findings;
    bool scrub_running;
    uint64_t stall_us, stall_worst_us, heartbeat_late_us, heartbeat_late_worst_us;
    uint64_t backup_proved_ns, backup_records;
    uint32_t level, read_revision;
    bool draft, closed_books, strict_reads;
    struct hour_status *hours;
    size_t hour_count;
    uint32_t institutions, cosigners_needed, cosigners, receipt_failures_survived;
    struct election_status *elections;
    size_t election_count;
    struct commit_latency commit_latency; /* from_ns 0: the node's release reports none */
    struct commit_latency *commit_minutes;
    size_t commit_minute_count;
};

enum node_wish {
    NODE_WISH_UNSPECIFIED,
    NODE_WISH_STANDBY,
    NODE_WISH_VOTER,
    NODE_WISH_REMOVED,
};

enum node_member { NODE_MEMBER_NONE, NODE_MEMBER_STANDBY, NODE_MEMBER_VOTER };

struct node_entry_shown {
    uint64_t id;
    struct bytes institution, name, peer_address, client_address;
    struct bytes transport_key, next_transport_key, head_key, next_head_key;
    enum node_wish wish;
    enum node_member member;
    uint64_t successor, added_height, changed_height;
};

struct nodes_request {
    bool ever;
};

struct nodes_reply {
    struct at at;
    uint8_t ledger_id[32];
    uint64_t leader_id;
    struct node_entry_shown *nodes;
    size_t node_count;
    struct pending_change *pending;
    size_t pending_count;
};

struct authority_shown {
    uint8_t fingerprint[32];
    struct bytes certificate;
    uint64_t added_height, ended_height;
};

struct institution_shown {
    struct bytes name;
    struct authority_shown *authorities;
    size_t authority_count;
    uint64_t joined_height, left_height;
};

struct institutions_request {
    struct bytes envelope;
};

struct setting_shown {
    struct bytes name, value, is;
    uint64_t changed_height;
};

struct institutions_reply {
    struct at at;
    uint8_t ledger_id[32];
    uint64_t changed_height;
    struct institution_shown *institutions;
    size_t institution_count;
    struct setting_shown *settings;
    size_t setting_count;
    struct approval approval;
};

struct charter_request {
    uint64_t known_height;
    uint32_t known_epoch;
};

struct key_change {
    struct bytes receipt;
    uint8_t seal[32];
    struct bytes effects;
};

struct charter_reply {
    struct at at;
    uint64_t height;
    struct bytes trust_list, receipt;
    bool more;
    struct authority_shown *authorities;
    size_t authority_count;
    struct bytes recovery;
    struct key_change *key_changes;
    size_t key_change_count;
};

struct transfer_request {
    uint64_t node;
};

struct transfer_reply {
    uint64_t leader_id;
};

/* ---- grpc/health/v1/health.proto ---- */

enum serving_status { SERVING_UNKNOWN, SERVING, NOT_SERVING, SERVICE_UNKNOWN };

struct health_check_request {
    struct bytes service;
};

struct health_check_response {
    enum serving_status status;
};

/* The messages that travel alone: decode and encode for each of them. */
#define SERVICE_MESSAGES(X)                                                                        \
    X(submit_request)                                                                              \
    X(submit_reply)                                                                                \
    X(submit_sequence_request)                                                                     \
    X(submit_sequence_reply)                                                                       \
    X(get_outcome_request)                                                                         \
    X(watch_request)                                                                               \
    X(watch_reply)                                                                                 \
    X(balance_request)                                                                             \
    X(balance_reply)                                                                               \
    X(rows_request)                                                                                \
    X(rows_batch_request)                                                                          \
    X(rows_batch_reply)                                                                            \
    X(rows_reply)                                                                                  \
    X(statement_request)                                                                           \
    X(get_receipt_request)                                                                         \
    X(get_receipt_reply)                                                                           \
    X(get_consistency_request)                                                                     \
    X(get_consistency_reply)                                                                       \
    X(get_policy_request)                                                                          \
    X(get_policy_reply)                                                                            \
    X(prove_statement_request)                                                                     \
    X(prove_statement_reply)                                                                       \
    X(statement_reply)                                                                             \
    X(trial_balance_request)                                                                       \
    X(trial_balance_reply)                                                                         \
    X(list_contracts_request)                                                                      \
    X(list_contracts_reply)                                                                        \
    X(get_contract_request)                                                                        \
    X(get_contract_reply)                                                                          \
    X(measures_request)                                                                            \
    X(measures_reply)                                                                              \
    X(simulate_request)                                                                            \
    X(simulate_reply)                                                                              \
    X(explain_request)                                                                             \
    X(explain_reply)                                                                               \
    X(list_proposals_request)                                                                      \
    X(list_proposals_reply)                                                                        \
    X(trial_request)                                                                               \
    X(trial_reply)                                                                                 \
    X(genesis_request)                                                                             \
    X(genesis_reply)                                                                               \
    X(blocks_request)                                                                              \
    X(blocks_reply)                                                                                \
    X(history_request)                                                                             \
    X(history_reply)                                                                               \
    X(erasure_request)                                                                             \
    X(erasure_reply)                                                                               \
    X(heads_request)                                                                               \
    X(heads_reply)                                                                                 \
    X(status_request)                                                                              \
    X(status_reply)                                                                                \
    X(nodes_request)                                                                               \
    X(nodes_reply)                                                                                 \
    X(institutions_request)                                                                        \
    X(institutions_reply)                                                                          \
    X(charter_request)                                                                             \
    X(charter_reply)                                                                               \
    X(transfer_request)                                                                            \
    X(transfer_reply)                                                                              \
    X(balances_request)                                                                            \
    X(balances_reply)                                                                              \
    X(accounts_request)                                                                            \
    X(accounts_reply)                                                                              \
    X(health_check_request)                                                                        \
    X(health_check_response)

#define SERVICE_DECLARE(name)                                                                      \
    err name##_decode(struct bytes wire, struct arena *a, struct name **ret,                       \
                      struct errtext *reterr) ERR_MUST_USE;                                        \
    void name##_encode(const struct name *message, struct buf *buf);
SERVICE_MESSAGES(SERVICE_DECLARE)
#undef SERVICE_DECLARE

#endif
