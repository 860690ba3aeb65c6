# table/ provides the readers of XML, ZIP and tables, rules/ the calendar.
bank_deps = [table_dep, crypto_dep, jansson_dep]
bank_lib = static_library(
  'bank',
  files(
    'balances.c', 'batches.c', 'camt.c', 'camt_xml.c', 'columns.c', 'csv.c', 'downloads.c',
    'kept.c', 'latin.c', 'lines.c', 'match.c', 'match_batch.c', 'match_convert.c',
    'match_documents.c', 'match_keys.c', 'match_likely.c', 'match_payer.c', 'match_recall.c',
    'match_returns.c', 'match_words.c', 'mt940.c', 'orders.c', 'pain.c', 'pain_compare.c',
    'returns.c', 'sepa.c', 'shares.c', 'statement.c', 'status.c', 'status_match.c',
    'status_verdict.c',
  ),
  include_directories: root_inc,
  dependencies: bank_deps,
)
bank_dep = declare_dependency(
  link_with: bank_lib,
  include_directories: root_inc,
  dependencies: bank_deps,
)
