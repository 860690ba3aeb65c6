bill_catalog = custom_target(input: 'words.tsv', output: 'bill_catalog.h', command: catalog_command)
# rules/ lends exact numbers, the calendar and the names of months.
bill_lib = static_library(
  'bill',
  files(
    'bill.c', 'compose.c', 'csv.c', 'html.c', 'html_document.c', 'markup.c', 'picture.c',
    'sheets.c', 'voice.c', 'xlsx.c',
  ),
  bill_catalog,
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep],
)
bill_dep = declare_dependency(
  link_with: bill_lib,
  sources: bill_catalog,
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep],
)
