office_sources += files(
  'cmd_request_import.c',
  'list_command.c',
  'list_corrected.c',
  'list_doubts.c',
  'list_history.c',
  'list_import.c',
  'list_import_options.c',
  'list_meters.c',
  'list_names.c',
  'list_recorded.c',
  'list_replaced.c',
  'list_submit.c',
)
