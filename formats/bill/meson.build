# rules/ lends exact numbers, the calendar and the names of months.
bill_lib = static_library(
  'bill',
  files(
    'bill.c', 'compose.c', 'csv.c', 'html.c', 'html_document.c', 'markup.c', 'picture.c',
    'sheets.c', 'voice.c', 'xlsx.c',
  ),
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep],
)
bill_dep = declare_dependency(
  link_with: bill_lib,
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep],
)
