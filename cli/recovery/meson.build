cli_sources += files(
  'archive.c',
  'recovery_annex.c',
  'recovery_begin.c',
  'recovery_cas.c',
  'recovery_file.c',
  'recovery_followup.c',
  'recovery_height.c',
  'recovery_hosts.c',
  'recovery_members.c',
  'replaying.c',
)
