cli_sources += files(
  'cmd_ca.c',
  'cmd_history.c',
  'cmd_institution.c',
  'cmd_ledger_settings.c',
  'cmd_proposal.c',
  'cmd_proposal_new.c',
  'cmd_timer.c',
  'propose.c',
)
