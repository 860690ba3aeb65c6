sentence_rows = custom_target(
  input: meson.project_source_root() / 'pages/words/proposals.tsv',
  output: 'sentence_rows.inc',
  command: catalog_command,
)
cli_governance_deps = [cli_common_dep]
cli_governance_dep = declare_dependency(
  link_with: static_library(
    'cli_governance',
    files(
      'address_check.c', 'backtest.c', 'contract_fit.c', 'deployment.c', 'govern.c',
      'node_change.c', 'pauses.c', 'proposal_diff.c', 'proposals.c', 'provenance_show.c',
      'read_widening.c', 'restoration.c', 'template_upgrades.c', 'templates.c', 'timer_review.c',
      'brake_review.c', 'release.c', 'handover_review.c', 'margin_change.c', 'signature_count.c',
      'optional_contracts.c', 'predecessors.c', 'request_file.c', 'sentences.c',
      'history.c', 'kept_policy.c', 'key_options.c', 'text_diff.c',
      'proposal_proof.c', 'version_list.c', 'version_review.c',
    ),
    sentence_rows,
    c_args: cli_args,
    dependencies: cli_governance_deps,
  ),
  dependencies: cli_governance_deps,
)
