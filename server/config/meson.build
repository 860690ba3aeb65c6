server_sources += files(
  'check.c',
  'config.c',
  'fd_limit.c',
  'genesis_files.c',
  'memory_limit.c',
)
