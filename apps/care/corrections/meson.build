care_app_sources += files(
  'casebook.c',
  'cmd_care_confirm.c',
  'cmd_care_recalculate.c',
  'confirmation.c',
  'entry.c',
  'grounds.c',
  'listing.c',
  'recalculation.c',
  'shared_days.c',
  'tasks.c',
  'timesheets.c',
)
