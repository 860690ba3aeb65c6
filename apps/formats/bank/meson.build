# table/ provides the readers of XML, ZIP and tables, rules/ the calendar.
bank_deps = [table_dep, crypto_dep, jansson_dep]
bank_lib = static_library(
  'bank',
  files(
    'balances.c', 'camt.c', 'camt_xml.c', 'columns.c', 'csv.c', 'duplicates.c', 'latin.c', 'match.c',
    'match_documents.c', 'match_doubles.c', 'match_returns.c',
    'match_payer.c', 'match_steps.c', 'match_twins.c', 'mt940.c', 'pain.c', 'returns.c', 'sepa.c',
    'pain_compare.c', 'payers.c', 'statement.c',
    'kept.c', 'match_batch.c', 'match_rejected.c', 'match_transfers.c', 'namesakes.c',
    'match_candidates.c', 'match_floor.c', 'status.c', 'status_match.c',
    'match_likely.c', 'match_recall.c', 'status_verdict.c', 'equal_rows.c', 'mandates.c',
    'partial_days.c',
  ),
  include_directories: root_inc,
  dependencies: bank_deps,
)
bank_dep = declare_dependency(
  link_with: bank_lib,
  include_directories: root_inc,
  dependencies: bank_deps,
)
