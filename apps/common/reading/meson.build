reading_catalog = custom_target(
  input: 'words.tsv',
  output: 'reading_catalog.h',
  command: catalog_command,
)
