ledger_lib = static_library(
  'ledger',
  files(
    'accounts.c', 'accounts_load.c', 'admit.c', 'apply.c', 'charter.c', 'charter_text.c', 'contracts.c', 'days.c', 'decree.c', 'examine.c', 'explain.c', 'families.c', 'govern.c',
    'govern_institutions.c', 'govern_nodes.c', 'govern_parties.c', 'govern_proposals.c', 'govern_recover.c', 'headkeys.c', 'inputs.c', 'institutions.c', 'level.c', 'measures.c', 'nodes.c', 'open.c', 'origin.c', 'outcome.c',
    'parties.c', 'policy.c', 'postings.c', 'postings_fold.c', 'preview.c', 'preview_groups.c', 'proposals.c', 'prove.c', 'query.c', 'query_list.c', 'range.c', 'read.c', 'read_observer.c', 'record.c', 'records_fold.c', 'recovery.c', 'remake.c',
    'request.c', 'revoked.c', 'govern_grants.c', 'govern_names.c', 'names.c', 'govern_restore.c', 'grants.c', 'govern_settings.c', 'settings.c', 'signer.c',
    'apply_stub.c', 'erasures.c', 'govern_erase.c', 'stub.c',
    'govern_timers.c', 'timers_list.c',
    'govern_schema.c', 'schema.c',
    'rows.c', 'scan_hints.c', 'simulate.c', 'store.c', 'stored.c', 'tiles.c', 'timers.c', 'trial.c', 'tree.c', 'voidblock.c',
  ),
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
ledger_dep = declare_dependency(
  link_with: ledger_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
