care_report_sources = [
  files('books.c', 'catch_up.c', 'cmd_care_report.c', 'reconcile.c', 'statement.c'),
  custom_target(input: 'words.tsv', output: 'report_catalog.h', command: catalog_command),
]
