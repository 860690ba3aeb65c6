schedule_catalog = custom_target(
  input: 'words.tsv',
  output: 'schedule_catalog.h',
  command: catalog_command,
)
