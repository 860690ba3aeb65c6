ledger_lib = static_library(
  'ledger',
  files(
    'admit.c', 'apply.c', 'apply_stub.c', 'decree.c', 'explain.c', 'govern.c', 'govern_erase.c',
    'govern_grants.c', 'govern_institutions.c', 'govern_names.c', 'govern_nodes.c',
    'govern_parties.c', 'govern_proposals.c', 'govern_recover.c', 'govern_restore.c',
    'govern_schema.c', 'govern_settings.c', 'govern_timers.c', 'open.c', 'proposals.c',
    'read_observer.c', 'remake.c', 'request.c', 'simulate.c', 'voidblock.c',
    'query/backtest.c', 'query/backtest_groups.c', 'query/examine.c', 'query/origin.c',
    'query/prove.c', 'query/query.c', 'query/query_list.c', 'query/schema.c', 'query/trial.c',
    'state/contracts.c', 'state/days.c', 'state/erasures.c', 'state/grants.c', 'state/headkeys.c',
    'state/institutions.c', 'state/level.c', 'state/measures.c', 'state/names.c', 'state/nodes.c',
    'state/outcome.c', 'state/parties.c', 'state/record.c', 'state/recovery.c', 'state/revoked.c',
    'state/settings.c', 'state/store.c', 'state/stored.c', 'state/stub.c', 'state/tiles.c',
    'state/timers.c', 'state/timers_list.c', 'state/tree.c',
    'tables/accounts.c', 'tables/accounts_load.c', 'tables/families.c', 'tables/inputs.c',
    'tables/postings.c', 'tables/postings_fold.c', 'tables/range.c', 'tables/read.c',
    'tables/records_fold.c', 'tables/rows.c', 'tables/scan_hints.c',
    'trust/charter.c', 'trust/charter_text.c', 'trust/policy.c', 'trust/signer.c',
  ),
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
ledger_dep = declare_dependency(
  link_with: ledger_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
