cli_sources += files(
  'alarm_groups.c',
  'backups.c',
  'gateway.c',
  'gateway_survey.c',
  'instances.c',
  'ledger.c',
  'mail.c',
  'node.c',
  'removal.c',
  'tool.c',
  'verdict.c',
)
