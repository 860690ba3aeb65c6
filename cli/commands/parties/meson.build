cli_sources += files(
  'cmd_access_log.c',
  'cmd_certificate_revoke.c',
  'cmd_erasure.c',
  'cmd_erasure_new.c',
  'cmd_party.c',
  'cmd_party_assign.c',
  'cmd_party_export.c',
  'cmd_party_list.c',
  'cmd_party_profile.c',
  'erase_party.c',
)
