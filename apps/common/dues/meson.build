office_sources += files(
  'cmd_dues_show.c',
  'dues.c',
  'dues_account.c',
  'dues_bank.c',
  'dues_bills.c',
  'dues_plan.c',
)
