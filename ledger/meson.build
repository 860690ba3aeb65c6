ledger_sources = []
subdir('apply')
subdir('governance')
subdir('query')
subdir('state')
subdir('tables')
subdir('trust')

ledger_lib = static_library(
  'ledger',
  ledger_sources,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
  c_args: hot_args,
)
ledger_dep = declare_dependency(
  link_with: ledger_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, rules_dep, storage_dep, proto_dep],
)
