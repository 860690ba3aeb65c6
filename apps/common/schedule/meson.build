schedule_catalog = custom_target(
  input: 'words.tsv',
  output: 'schedule_catalog.h',
  command: catalog_command,
)
office_sources += files(
  'cmd_retention_schedule.c',
  'schedule.c',
  'schedule_document.c',
)
