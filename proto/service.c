/* The shapes of all messages: fields in ascending order of their numbers in the .proto files. */
#include "proto/service.h"

#include "base/limits.h"
#include "base/require.h"
#include "proto/shape.h"
#include "proto/status_parts.h"

#include "concordat/v1/archive.pb-c.h"
#include "concordat/v1/contracts.pb-c.h"
#include "concordat/v1/ledger.pb-c.h"
#include "concordat/v1/operator.pb-c.h"
#include "concordat/v1/proposals.pb-c.h"
#include "grpc/health/v1/health.pb-c.h"

static_assert(sizeof(enum end) == sizeof(int), "enums are copied as int");

#define SHAPE(name, descriptor) static SHAPE_DEFINE(name, descriptor)

/* ---- ledger.proto ---- */

static const struct shape_field FIELDS_event_outcome[] = {
    F_VALUE(event_outcome, position),
    F_VALUE(event_outcome, end),
    F_VALUE(event_outcome, contract_version),
    F_VALUE(event_outcome, clause),
    F_VALUE(event_outcome, text),
    F_VALUE(event_outcome, kind),
    F_VALUE(event_outcome, line),
    F_VALUE(event_outcome, contract),
    F_VALUE(event_outcome, action),
};
SHAPE_DEFINE(event_outcome, concordat__v1__event_outcome__descriptor);

static const struct shape_field FIELDS_at[] = {
    F_VALUE(at, height),
    F_VALUE(at, time_ns),
    F_VALUE(at, size),
    F_FIXED(at, digest),
};
SHAPE_DEFINE(at, concordat__v1__at__descriptor);

static const struct shape_field FIELDS_submit_request[] = {
    F_VALUE(submit_request, envelope),
    F_VALUE(submit_request, wait),
    F_VALUE(submit_request, match_events),
};
SHAPE(submit_request, concordat__v1__submit_request__descriptor);

static const struct shape_field FIELDS_submit_reply[] = {
    F_VALUE(submit_reply, height),
    F_VALUE(submit_reply, time_ns),
    F_FIXED(submit_reply, request_hash),
    F_LIST(submit_reply, outcomes, outcome_count, &SHAPE_event_outcome),
    F_FIXED(submit_reply, digest),
    F_VALUE(submit_reply, duplicate),
    F_VALUE(submit_reply, receipt),
};
SHAPE(submit_reply, concordat__v1__submit_reply__descriptor);

static const struct shape_field FIELDS_submit_sequence_request[] = {
    F_ITEMS(submit_sequence_request, envelopes, envelope_count),
};
SHAPE(submit_sequence_request, concordat__v1__submit_sequence_request__descriptor);

static const struct shape_field FIELDS_submit_sequence_reply[] = {
    F_LIST(submit_sequence_reply, replies, reply_count, &SHAPE_submit_reply),
};
SHAPE(submit_sequence_reply, concordat__v1__submit_sequence_reply__descriptor);

static const struct shape_field FIELDS_get_outcome_request[] = {
    F_VALUE(get_outcome_request, party),
    F_EXACT(get_outcome_request, request_id),
    F_VALUE(get_outcome_request, local),
};
SHAPE(get_outcome_request, concordat__v1__get_outcome_request__descriptor);

static const struct shape_field FIELDS_get_receipt_request[] = {
    F_VALUE(get_receipt_request, party), F_VALUE(get_receipt_request, request_id),
    F_VALUE(get_receipt_request, index), F_OPTION(get_receipt_request, position, has_position),
    F_VALUE(get_receipt_request, local),
};
SHAPE(get_receipt_request, concordat__v1__get_receipt_request__descriptor);

static const struct shape_field FIELDS_get_receipt_reply[] = {
    F_INNER(get_receipt_reply, at, &SHAPE_at),
    F_VALUE(get_receipt_reply, receipt),
    F_VALUE(get_receipt_reply, position),
    F_VALUE(get_receipt_reply, size),
};
SHAPE(get_receipt_reply, concordat__v1__get_receipt_reply__descriptor);

static const struct shape_field FIELDS_get_consistency_request[] = {
    F_VALUE(get_consistency_request, old_size),
    F_VALUE(get_consistency_request, local),
};
SHAPE(get_consistency_request, concordat__v1__get_consistency_request__descriptor);

static const struct shape_field FIELDS_get_consistency_reply[] = {
    F_INNER(get_consistency_reply, at, &SHAPE_at),
    F_VALUE(get_consistency_reply, proof),
    F_VALUE(get_consistency_reply, size),
};
SHAPE(get_consistency_reply, concordat__v1__get_consistency_reply__descriptor);

static const struct shape_field FIELDS_get_policy_request[] = {
    F_OPTION(get_policy_request, size, has_size),
    F_VALUE(get_policy_request, local),
};
SHAPE(get_policy_request, concordat__v1__get_policy_request__descriptor);

static const struct shape_field FIELDS_get_policy_reply[] = {
    F_INNER(get_policy_reply, at, &SHAPE_at),
    F_VALUE(get_policy_reply, policy),
    F_VALUE(get_policy_reply, size),
};
SHAPE(get_policy_reply, concordat__v1__get_policy_reply__descriptor);

static const struct shape_field FIELDS_watch_request[] = {
    F_VALUE(watch_request, from_position),
    F_VALUE(watch_request, contract),
    F_VALUE(watch_request, until_now),
    F_VALUE(watch_request, digest),
    F_ITEMS(watch_request, contracts, contract_count),
    F_ITEMS(watch_request, actions, action_count),
    F_ITEMS(watch_request, ends, end_count),
    F_ITEMS(watch_request, accounts, account_count),
    F_ITEMS(watch_request, parties, party_count),
    F_VALUE(watch_request, chunks),
    F_VALUE(watch_request, effects_offset),
    F_VALUE(watch_request, requests),
    F_VALUE(watch_request, named_effects),
    F_VALUE(watch_request, omit_effects),
    F_VALUE(watch_request, skip_pruned),
};
SHAPE(watch_request, concordat__v1__watch_request__descriptor);

static const struct shape_field FIELDS_watch_entry[] = {
    F_VALUE(watch_entry, position),
    F_VALUE(watch_entry, record),
    F_VALUE(watch_entry, outcome),
    F_VALUE(watch_entry, effects),
    F_VALUE(watch_entry, height),
    F_VALUE(watch_entry, time_ns),
    F_VALUE(watch_entry, kind),
    F_FIXED(watch_entry, request_hash),
    F_VALUE(watch_entry, event_index),
    F_VALUE(watch_entry, contract),
    F_VALUE(watch_entry, contract_version),
    F_VALUE(watch_entry, action),
    F_VALUE(watch_entry, end),
    F_VALUE(watch_entry, filtered),
    F_VALUE(watch_entry, party),
    F_VALUE(watch_entry, request_id),
    F_VALUE(watch_entry, args),
    F_VALUE(watch_entry, request_filtered),
    F_VALUE(watch_entry, erased),
    F_VALUE(watch_entry, named_effects),
    F_VALUE(watch_entry, outcome_json),
};
SHAPE(watch_entry, concordat__v1__watch_entry__descriptor);

static const struct shape_field FIELDS_watch_reply[] = {
    F_LIST(watch_reply, entries, entry_count, &SHAPE_watch_entry),
    F_VALUE(watch_reply, next_position),
    F_VALUE(watch_reply, size),
    F_VALUE(watch_reply, revision),
    F_VALUE(watch_reply, digest),
    F_VALUE(watch_reply, filtered),
    F_VALUE(watch_reply, effects_chunk),
    F_VALUE(watch_reply, effects_offset),
    F_VALUE(watch_reply, effects_size),
    F_VALUE(watch_reply, contracts_filtered),
    F_VALUE(watch_reply, skipped_to),
};
SHAPE(watch_reply, concordat__v1__watch_reply__descriptor);

/* ---- query.proto: query.c ---- */

extern const struct shape SHAPE_balance_request, SHAPE_balance_reply, SHAPE_balances_request,
    SHAPE_accounts_request, SHAPE_accounts_reply, SHAPE_balances_reply, SHAPE_rows_request,
    SHAPE_rows_batch_request, SHAPE_rows_batch_reply, SHAPE_rows_reply, SHAPE_statement_request,
    SHAPE_statement_reply, SHAPE_prove_statement_request, SHAPE_prove_statement_reply,
    SHAPE_trial_balance_request, SHAPE_trial_balance_reply;

/* ---- contracts.proto ---- */

static const struct shape_field FIELDS_contract_info[] = {
    F_VALUE(contract_info, name),
    F_VALUE(contract_info, version),
    F_VALUE(contract_info, effective_date),
    F_VALUE(contract_info, replaces),
    F_VALUE(contract_info, title),
    F_FIXED(contract_info, text_hash),
    F_FIXED(contract_info, code_hash),
    F_VALUE(contract_info, text_size),
    F_VALUE(contract_info, height),
    F_VALUE(contract_info, paused_since_s),
    F_VALUE(contract_info, grace_end_s),
    F_VALUE(contract_info, outage_begin_s),
    F_VALUE(contract_info, announced_end_s),
};
SHAPE_DEFINE(contract_info, concordat__v1__contract__descriptor);

static const struct shape_field FIELDS_list_contracts_request[] = {
    F_VALUE(list_contracts_request, page_size),
    F_VALUE(list_contracts_request, page_token),
    F_VALUE(list_contracts_request, local),
};
SHAPE(list_contracts_request, concordat__v1__list_contracts_request__descriptor);

static const struct shape_field FIELDS_list_contracts_reply[] = {
    F_INNER(list_contracts_reply, at, &SHAPE_at),
    F_LIST(list_contracts_reply, contracts, contract_count, &SHAPE_contract_info),
    F_VALUE(list_contracts_reply, next_page_token),
};
SHAPE(list_contracts_reply, concordat__v1__list_contracts_reply__descriptor);

static const struct shape_field FIELDS_get_contract_request[] = {
    F_VALUE(get_contract_request, name),
    F_VALUE(get_contract_request, version),
    F_VALUE(get_contract_request, local),
};
SHAPE(get_contract_request, concordat__v1__get_contract_request__descriptor);

static const struct shape_field FIELDS_get_contract_reply[] = {
    F_INNER(get_contract_reply, at, &SHAPE_at),
    F_INNER(get_contract_reply, contract, &SHAPE_contract_info),
    F_VALUE(get_contract_reply, text),
    F_VALUE(get_contract_reply, measures),
    F_VALUE(get_contract_reply, policy),
    F_VALUE(get_contract_reply, policy_revision),
    F_VALUE(get_contract_reply, policy_height),
};
SHAPE(get_contract_reply, concordat__v1__get_contract_reply__descriptor);

static const struct shape_field FIELDS_measure_shown[] = {
    F_VALUE(measure_shown, line),
    F_VALUE(measure_shown, added_height),
};
SHAPE(measure_shown, concordat__v1__measure__descriptor);

static const struct shape_field FIELDS_measures_request[] = {
    F_VALUE(measures_request, local),
};
SHAPE(measures_request, concordat__v1__measures_request__descriptor);

static const struct shape_field FIELDS_measures_reply[] = {
    F_INNER(measures_reply, at, &SHAPE_at),
    F_LIST(measures_reply, measures, measure_count, &SHAPE_measure_shown),
};
SHAPE(measures_reply, concordat__v1__measures_reply__descriptor);

static const struct shape_field FIELDS_assumed_signer[] = {
    F_VALUE(assumed_signer, party),
};
SHAPE(assumed_signer, concordat__v1__assumed_signer__descriptor);

static const struct shape_field FIELDS_simulate_request[] = {
    F_VALUE(simulate_request, envelope),
    F_VALUE(simulate_request, body),
    F_LIST(simulate_request, signers, signer_count, &SHAPE_assumed_signer),
    F_OPTION(simulate_request, now_ns, has_now),
    F_VALUE(simulate_request, language),
    F_VALUE(simulate_request, local),
};
SHAPE(simulate_request, concordat__v1__simulate_request__descriptor);

static const struct shape_field FIELDS_simulated[] = {
    F_INNER(simulated, outcome, &SHAPE_event_outcome),
    F_VALUE(simulated, timer),
    F_VALUE(simulated, outcome_json),
    F_VALUE(simulated, effects),
    F_VALUE(simulated, trace),
    F_VALUE(simulated, words),
    F_VALUE(simulated, filtered),
};
SHAPE(simulated, concordat__v1__simulated__descriptor);

static const struct shape_field FIELDS_simulate_reply[] = {
    F_INNER(simulate_reply, at, &SHAPE_at),
    F_VALUE(simulate_reply, now_ns),
    F_VALUE(simulate_reply, accepted),
    F_LIST(simulate_reply, events, event_count, &SHAPE_simulated),
};
SHAPE(simulate_reply, concordat__v1__simulate_reply__descriptor);

static const struct shape_field FIELDS_explain_request[] = {
    F_OPTION(explain_request, position, has_position),
    F_VALUE(explain_request, party),
    F_VALUE(explain_request, request_id),
    F_VALUE(explain_request, event_index),
    F_VALUE(explain_request, language),
    F_VALUE(explain_request, local),
    F_VALUE(explain_request, chunks),
    F_VALUE(explain_request, effects_offset),
};
SHAPE(explain_request, concordat__v1__explain_request__descriptor);

static const struct shape_field FIELDS_explain_reply[] = {
    F_INNER(explain_reply, at, &SHAPE_at), F_INNER(explain_reply, outcome, &SHAPE_event_outcome),
    F_VALUE(explain_reply, height),        F_VALUE(explain_reply, time_ns),
    F_VALUE(explain_reply, outcome_json),  F_VALUE(explain_reply, effects),
    F_VALUE(explain_reply, trace),         F_VALUE(explain_reply, recomputed),
    F_VALUE(explain_reply, words),         F_VALUE(explain_reply, filtered),
    F_VALUE(explain_reply, effects_size),
};
SHAPE(explain_reply, concordat__v1__explain_reply__descriptor);

/* ---- proposals.proto ---- */

static const struct shape_field FIELDS_vote_shown[] = {
    F_VALUE(vote_shown, institution), F_VALUE(vote_shown, ballot), F_VALUE(vote_shown, height)};
SHAPE(vote_shown, concordat__v1__vote__descriptor);

static const struct shape_field FIELDS_voting_rule[] = {
    F_VALUE(voting_rule, needed),
    F_VALUE(voting_rule, counted),
    F_ITEMS(voting_rule, required, required_count),
    F_VALUE(voting_rule, not_counted),
    F_VALUE(voting_rule, any_veto),
    F_VALUE(voting_rule, veto),
    F_VALUE(voting_rule, earliest_ns),
};
SHAPE(voting_rule, concordat__v1__voting_rule__descriptor);

static const struct shape_field FIELDS_proposal_shown[] = {
    F_VALUE(proposal_shown, number),
    F_VALUE(proposal_shown, state),
    F_VALUE(proposal_shown, institution),
    F_VALUE(proposal_shown, action),
    F_VALUE(proposal_shown, args),
    F_VALUE(proposal_shown, note),
    F_VALUE(proposal_shown, opened_ns),
    F_VALUE(proposal_shown, closes_ns),
    F_VALUE(proposal_shown, from_ns),
    F_VALUE(proposal_shown, position),
    F_VALUE(proposal_shown, ended_height),
    F_VALUE(proposal_shown, ended_ns),
    F_VALUE(proposal_shown, clause),
    F_VALUE(proposal_shown, why),
    F_VALUE(proposal_shown, needed),
    F_LIST(proposal_shown, votes, vote_count, &SHAPE_vote_shown),
    F_VALUE(proposal_shown, trial),
    F_VALUE(proposal_shown, after),
    F_VALUE(proposal_shown, waiting),
    F_INNER(proposal_shown, rule, &SHAPE_voting_rule),
    F_VALUE(proposal_shown, current_value),
    F_VALUE(proposal_shown, vetoed),
};
SHAPE(proposal_shown, concordat__v1__proposal__descriptor);

static const struct shape_field FIELDS_list_proposals_request[] = {
    F_VALUE(list_proposals_request, number),
    F_VALUE(list_proposals_request, ended),
    F_VALUE(list_proposals_request, page_size),
    F_VALUE(list_proposals_request, page_token),
    F_VALUE(list_proposals_request, local),
    F_OPTION(list_proposals_request, position, has_position),
    F_VALUE(list_proposals_request, draft_action),
    F_VALUE(list_proposals_request, draft_args),
    F_VALUE(list_proposals_request, draft_closes_ns),
    F_VALUE(list_proposals_request, with_request),
};
SHAPE(list_proposals_request, concordat__v1__list_proposals_request__descriptor);

static const struct shape_field FIELDS_list_proposals_reply[] = {
    F_INNER(list_proposals_reply, at, &SHAPE_at),
    F_LIST(list_proposals_reply, proposals, proposal_count, &SHAPE_proposal_shown),
    F_VALUE(list_proposals_reply, next_page_token),
    F_INNER(list_proposals_reply, draft_rule, &SHAPE_voting_rule),
    F_VALUE(list_proposals_reply, request),
};
SHAPE(list_proposals_reply, concordat__v1__list_proposals_reply__descriptor);

static const struct shape_field FIELDS_trial_request[] = {
    F_VALUE(trial_request, number),
    F_VALUE(trial_request, month),
    F_VALUE(trial_request, loss),
    F_VALUE(trial_request, local),
};
SHAPE(trial_request, concordat__v1__trial_request__descriptor);

static const struct shape_field FIELDS_trial_part[] = {
    F_VALUE(trial_part, accounts),
    F_VALUE(trial_part, quanta),
    F_VALUE(trial_part, average),
};
SHAPE(trial_part, concordat__v1__trial_part__descriptor);

static const struct shape_field FIELDS_trial_group[] = {
    F_VALUE(trial_group, family),
    F_VALUE(trial_group, institution),
    F_VALUE(trial_group, accounts),
    F_VALUE(trial_group, quanta),
    F_VALUE(trial_group, total),
    F_OPTION(trial_group, losing, has_losing),
    F_LIST(trial_group, parts, part_count, &SHAPE_trial_part),
};
SHAPE(trial_group, concordat__v1__trial_group__descriptor);

static const struct shape_field FIELDS_trial_reply[] = {
    F_INNER(trial_reply, at, &SHAPE_at),
    F_VALUE(trial_reply, month),
    F_LIST(trial_reply, groups, group_count, &SHAPE_trial_group),
    F_VALUE(trial_reply, hidden),
};
SHAPE(trial_reply, concordat__v1__trial_reply__descriptor);

/* ---- archive.proto ---- */

static const struct shape_field FIELDS_genesis_request[] = {
    F_VALUE(genesis_request, local),
};
SHAPE(genesis_request, concordat__v1__genesis_request__descriptor);

static const struct shape_field FIELDS_genesis_reply[] = {
    F_INNER(genesis_reply, at, &SHAPE_at),
    F_VALUE(genesis_reply, genesis),
    F_VALUE(genesis_reply, signatures),
};
SHAPE(genesis_reply, concordat__v1__genesis_reply__descriptor);

static const struct shape_field FIELDS_blocks_request[] = {
    F_VALUE(blocks_request, from_height),
    F_VALUE(blocks_request, local),
};
SHAPE(blocks_request, concordat__v1__blocks_request__descriptor);

static const struct shape_field FIELDS_archived_block[] = {
    F_VALUE(archived_block, block),
    F_VALUE(archived_block, records),
};
SHAPE(archived_block, concordat__v1__archived_block__descriptor);

static const struct shape_field FIELDS_blocks_reply[] = {
    F_INNER(blocks_reply, at, &SHAPE_at),
    F_LIST(blocks_reply, blocks, block_count, &SHAPE_archived_block),
};
SHAPE(blocks_reply, concordat__v1__blocks_reply__descriptor);

static const struct shape_field FIELDS_erasure_request[] = {
    F_VALUE(erasure_request, position),
    F_VALUE(erasure_request, local),
};
SHAPE(erasure_request, concordat__v1__erasure_request__descriptor);

static const struct shape_field FIELDS_erasure_reply[] = {
    F_INNER(erasure_reply, at, &SHAPE_at),
    F_VALUE(erasure_reply, text),
    F_VALUE(erasure_reply, signature),
    F_VALUE(erasure_reply, certificate),
};
SHAPE(erasure_reply, concordat__v1__erasure_reply__descriptor);

static const struct shape_field FIELDS_cut_shown[] = {
    F_VALUE(cut_shown, height),
    F_VALUE(cut_shown, position),
    F_VALUE(cut_shown, postings),
    F_VALUE(cut_shown, time_ns),
};
SHAPE(cut_shown, concordat__v1__cut__descriptor);

static const struct shape_field FIELDS_history_request[] = {
    F_VALUE(history_request, before_ns),
    F_VALUE(history_request, local),
    F_VALUE(history_request, space),
};
SHAPE(history_request, concordat__v1__history_request__descriptor);

static const struct shape_field FIELDS_history_reply[] = {
    F_INNER(history_reply, at, &SHAPE_at),
    F_VALUE(history_reply, history_days),
    F_INNER(history_reply, cut, &SHAPE_cut_shown),
    F_INNER(history_reply, before, &SHAPE_cut_shown),
    F_VALUE(history_reply, phase),
    F_VALUE(history_reply, purged),
    F_VALUE(history_reply, space_needed_bytes),
    F_VALUE(history_reply, space_free_bytes),
    F_VALUE(history_reply, waits_for),
};
SHAPE(history_reply, concordat__v1__history_reply__descriptor);

static const struct shape_field FIELDS_heads_request[] = {
    F_VALUE(heads_request, from_size),
    F_VALUE(heads_request, local),
};
SHAPE(heads_request, concordat__v1__heads_request__descriptor);

static const struct shape_field FIELDS_signed_head[] = {
    F_VALUE(signed_head, size),
    F_VALUE(signed_head, note),
};
SHAPE(signed_head, concordat__v1__signed_head__descriptor);

static const struct shape_field FIELDS_heads_reply[] = {
    F_INNER(heads_reply, at, &SHAPE_at),
    F_LIST(heads_reply, heads, head_count, &SHAPE_signed_head),
};
SHAPE(heads_reply, concordat__v1__heads_reply__descriptor);

/* ---- operator.proto ---- */

static const struct shape_field FIELDS_pending_change[] = {
    F_VALUE(pending_change, node),
    F_VALUE(pending_change, what),
    F_VALUE(pending_change, why),
};
SHAPE(pending_change, concordat__v1__pending__descriptor);

static const struct shape_field FIELDS_status_request[] = {
    F_VALUE(status_request, hours),
};
SHAPE(status_request, concordat__v1__status_request__descriptor);

static const struct shape_field FIELDS_status_reply[] = {
    F_INNER(status_reply, at, &SHAPE_at),
    F_VALUE(status_reply, health),
    F_FIXED(status_reply, ledger_id),
    F_VALUE(status_reply, origin),
    F_VALUE(status_reply, zone),
    F_VALUE(status_reply, voters),
    F_VALUE(status_reply, quorum),
    F_VALUE(status_reply, voters_reachable),
    F_VALUE(status_reply, failures_survived),
    F_VALUE(status_reply, leader_id),
    F_VALUE(status_reply, term),
    F_LIST(status_reply, nodes, node_count, &SHAPE_node_status),
    F_LIST(status_reply, alarms, alarm_count, &SHAPE_alarm_status),
    F_VALUE(status_reply, clock_ns),
    F_VALUE(status_reply, uptime_ms),
    F_VALUE(status_reply, draining),
    F_LIST(status_reply, pending, pending_count, &SHAPE_pending_change),
    F_VALUE(status_reply, epoch),
    F_VALUE(status_reply, epoch_size),
    F_VALUE(status_reply, void_blocks),
    F_VALUE(status_reply, scrub_last_ns),
    F_VALUE(status_reply, scrub_bytes),
    F_VALUE(status_reply, scrub_findings),
    F_VALUE(status_reply, scrub_running),
    F_VALUE(status_reply, stall_us),
    F_VALUE(status_reply, stall_worst_us),
    F_VALUE(status_reply, heartbeat_late_us),
    F_VALUE(status_reply, heartbeat_late_worst_us),
    F_VALUE(status_reply, level),
    F_VALUE(status_reply, draft),
    F_VALUE(status_reply, backup_proved_ns),
    F_VALUE(status_reply, backup_records),
    F_VALUE(status_reply, closed_books),
    F_VALUE(status_reply, read_revision),
    F_LIST(status_reply, hours, hour_count, &SHAPE_hour_status),
    F_VALUE(status_reply, strict_reads),
    F_VALUE(status_reply, institutions),
    F_VALUE(status_reply, cosigners_needed),
    F_VALUE(status_reply, cosigners),
    F_VALUE(status_reply, receipt_failures_survived),
    F_LIST(status_reply, elections, election_count, &SHAPE_election_status),
    F_INNER(status_reply, commit_latency, &SHAPE_commit_latency),
    F_LIST(status_reply, commit_minutes, commit_minute_count, &SHAPE_commit_latency),
};
SHAPE(status_reply, concordat__v1__status_reply__descriptor);

static const struct shape_field FIELDS_node_entry_shown[] = {
    F_VALUE(node_entry_shown, id),
    F_VALUE(node_entry_shown, institution),
    F_VALUE(node_entry_shown, name),
    F_VALUE(node_entry_shown, peer_address),
    F_VALUE(node_entry_shown, client_address),
    F_VALUE(node_entry_shown, transport_key),
    F_VALUE(node_entry_shown, next_transport_key),
    F_VALUE(node_entry_shown, head_key),
    F_VALUE(node_entry_shown, next_head_key),
    F_VALUE(node_entry_shown, wish),
    F_VALUE(node_entry_shown, member),
    F_VALUE(node_entry_shown, successor),
    F_VALUE(node_entry_shown, added_height),
    F_VALUE(node_entry_shown, changed_height),
};
SHAPE(node_entry_shown, concordat__v1__node_row__descriptor);

static const struct shape_field FIELDS_nodes_request[] = {
    F_VALUE(nodes_request, ever),
};
SHAPE(nodes_request, concordat__v1__nodes_request__descriptor);

static const struct shape_field FIELDS_nodes_reply[] = {
    F_INNER(nodes_reply, at, &SHAPE_at),
    F_FIXED(nodes_reply, ledger_id),
    F_VALUE(nodes_reply, leader_id),
    F_LIST(nodes_reply, nodes, node_count, &SHAPE_node_entry_shown),
    F_LIST(nodes_reply, pending, pending_count, &SHAPE_pending_change),
};
SHAPE(nodes_reply, concordat__v1__nodes_reply__descriptor);

static const struct shape_field FIELDS_authority_shown[] = {
    F_FIXED(authority_shown, fingerprint),
    F_VALUE(authority_shown, certificate),
    F_VALUE(authority_shown, added_height),
    F_VALUE(authority_shown, ended_height),
};
SHAPE(authority_shown, concordat__v1__authority__descriptor);

static const struct shape_field FIELDS_institution_shown[] = {
    F_VALUE(institution_shown, name),
    F_LIST(institution_shown, authorities, authority_count, &SHAPE_authority_shown),
    F_VALUE(institution_shown, joined_height),
    F_VALUE(institution_shown, left_height),
};
SHAPE(institution_shown, concordat__v1__institution__descriptor);

static const struct shape_field FIELDS_setting_shown[] = {
    F_VALUE(setting_shown, name),
    F_VALUE(setting_shown, value),
    F_VALUE(setting_shown, changed_height),
    F_VALUE(setting_shown, is),
};
SHAPE(setting_shown, concordat__v1__setting__descriptor);

static const struct shape_field FIELDS_institutions_request[] = {
    F_VALUE(institutions_request, envelope),
};
SHAPE(institutions_request, concordat__v1__institutions_request__descriptor);

static const struct shape_field FIELDS_approval[] = {
    F_VALUE(approval, needed),
    F_ITEMS(approval, signed_by, signed_count),
    F_ITEMS(approval, may_sign, may_sign_count),
    F_VALUE(approval, invalid),
};
SHAPE(approval, concordat__v1__approval__descriptor);

static const struct shape_field FIELDS_institutions_reply[] = {
    F_INNER(institutions_reply, at, &SHAPE_at),
    F_FIXED(institutions_reply, ledger_id),
    F_VALUE(institutions_reply, changed_height),
    F_LIST(institutions_reply, institutions, institution_count, &SHAPE_institution_shown),
    F_LIST(institutions_reply, settings, setting_count, &SHAPE_setting_shown),
    F_INNER(institutions_reply, approval, &SHAPE_approval),
};
SHAPE(institutions_reply, concordat__v1__institutions_reply__descriptor);

static const struct shape_field FIELDS_charter_request[] = {
    F_VALUE(charter_request, known_height),
    F_VALUE(charter_request, known_epoch),
};
SHAPE(charter_request, concordat__v1__charter_request__descriptor);

static const struct shape_field FIELDS_key_change[] = {
    F_VALUE(key_change, receipt),
    F_FIXED(key_change, seal),
    F_VALUE(key_change, effects),
};
SHAPE(key_change, concordat__v1__key_change__descriptor);

static const struct shape_field FIELDS_charter_reply[] = {
    F_INNER(charter_reply, at, &SHAPE_at),
    F_VALUE(charter_reply, height),
    F_VALUE(charter_reply, trust_list),
    F_VALUE(charter_reply, receipt),
    F_VALUE(charter_reply, more),
    F_LIST(charter_reply, authorities, authority_count, &SHAPE_authority_shown),
    F_VALUE(charter_reply, recovery),
    F_LIST(charter_reply, key_changes, key_change_count, &SHAPE_key_change),
};
SHAPE(charter_reply, concordat__v1__charter_reply__descriptor);

static const struct shape_field FIELDS_transfer_request[] = {
    F_VALUE(transfer_request, node),
};
SHAPE(transfer_request, concordat__v1__transfer_request__descriptor);

static const struct shape_field FIELDS_transfer_reply[] = {
    F_VALUE(transfer_reply, leader_id),
};
SHAPE(transfer_reply, concordat__v1__transfer_reply__descriptor);

/* ---- grpc/health/v1/health.proto ---- */

static const struct shape_field FIELDS_health_check_request[] = {
    F_VALUE(health_check_request, service),
};
SHAPE(health_check_request, grpc__health__v1__health_check_request__descriptor);

static const struct shape_field FIELDS_health_check_response[] = {
    F_VALUE(health_check_response, status),
};
SHAPE(health_check_response, grpc__health__v1__health_check_response__descriptor);

SERVICE_MESSAGES(SHAPE_CODEC)

const struct shape *service_shape(unsigned index)
{
#define SERVICE_SHAPE(name) &SHAPE_##name,
    static const struct shape *const SHAPES[] = {SERVICE_MESSAGES(SERVICE_SHAPE)};
#undef SERVICE_SHAPE
    return index < sizeof(SHAPES) / sizeof(SHAPES[0]) ? SHAPES[index] : NULL;
}
