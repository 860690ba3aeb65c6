# meter/ lends the readers of XML and ZIP, rules/ the calendar.
bank_deps = [meter_dep, crypto_dep]
bank_lib = static_library(
  'bank',
  files('camt.c', 'camt_xml.c', 'match.c', 'match_payer.c', 'pain.c', 'sepa.c'),
  include_directories: root_inc,
  dependencies: bank_deps,
)
bank_dep = declare_dependency(
  link_with: bank_lib,
  include_directories: root_inc,
  dependencies: bank_deps,
)
