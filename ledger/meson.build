ledger_lib = static_library(
  'ledger',
  files(
    'admit.c', 'apply.c', 'apply_stub.c', 'charter.c', 'charter_text.c', 'contracts.c', 'days.c',
    'decree.c', 'erasures.c', 'examine.c', 'explain.c', 'govern.c', 'govern_erase.c',
    'govern_grants.c', 'govern_institutions.c', 'govern_names.c', 'govern_nodes.c',
    'govern_parties.c', 'govern_proposals.c', 'govern_recover.c', 'govern_restore.c',
    'govern_schema.c', 'govern_settings.c', 'govern_timers.c', 'grants.c', 'headkeys.c',
    'institutions.c', 'level.c', 'measures.c', 'names.c', 'nodes.c', 'open.c', 'origin.c',
    'outcome.c', 'parties.c', 'policy.c', 'preview.c', 'preview_groups.c', 'proposals.c', 'prove.c',
    'query.c', 'query_list.c', 'read_observer.c', 'record.c', 'recovery.c', 'remake.c', 'request.c',
    'revoked.c', 'schema.c', 'settings.c', 'signer.c', 'simulate.c', 'store.c', 'stored.c',
    'stub.c', 'tiles.c', 'timers.c', 'timers_list.c', 'tree.c', 'trial.c', 'voidblock.c',
    'tables/accounts.c', 'tables/accounts_load.c', 'tables/families.c', 'tables/inputs.c',
    'tables/postings.c', 'tables/postings_fold.c', 'tables/range.c', 'tables/read.c',
    'tables/records_fold.c', 'tables/rows.c', 'tables/scan_hints.c',
  ),
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
ledger_dep = declare_dependency(
  link_with: ledger_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
