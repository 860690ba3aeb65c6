bill_catalog = custom_target(input: 'words.tsv', output: 'bill_catalog.h', command: catalog_command)
bill_lib = static_library(
  'bill',
  files('bill.c', 'mandatory.c', 'text.c'),
  bill_catalog,
  include_directories: root_inc,
  dependencies: document_dep,
)
bill_dep = declare_dependency(
  link_with: bill_lib,
  sources: bill_catalog,
  include_directories: root_inc,
  dependencies: document_dep,
)
