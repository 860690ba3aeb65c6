cli_sources += files(
  'certificate_issue.c',
  'cmd_ca_keygen.c',
  'cmd_certificate_new.c',
  'cmd_certificate_renew.c',
  'cmd_certificate_sign.c',
  'cmd_founding.c',
  'cmd_founding_check.c',
  'cmd_genesis.c',
  'cmd_keygen.c',
  'cmd_node_keygen.c',
)
