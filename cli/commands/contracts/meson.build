cli_sources += files(
  'cmd_contract.c',
  'cmd_contract_add.c',
  'cmd_contract_check.c',
  'cmd_contract_expand.c',
  'cmd_contract_new.c',
  'cmd_contract_pause.c',
  'cmd_contract_restore.c',
  'cmd_contract_schema.c',
  'cmd_contract_show.c',
  'cmd_contract_try.c',
  'cmd_rules.c',
  'cmd_rules_tools.c',
)
