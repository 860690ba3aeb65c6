reading_catalog = custom_target(
  input: 'words.tsv',
  output: 'reading_catalog.h',
  command: catalog_command,
)
office_sources += files(
  'changes.c',
  'example.c',
  'print.c',
  'reading.c',
  'scope.c',
  'wording.c',
)
