office_sources += files(
  'agreements_step.c',
  'cmd_retention_run.c',
  'files_step.c',
  'floors_step.c',
  'history_step.c',
  'holds_step.c',
  'overpayments_step.c',
  'parties_step.c',
  'report.c',
  'rows_step.c',
  'survey.c',
  'yearly.c',
)
