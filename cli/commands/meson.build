cli_sources += files(
  'cmd_completion.c',
)
