embed = executable('embed', 'embed.c', native: true)
audit_page = custom_target(
  'audit_page',
  input: files('page/index.html', 'page/verify.js', 'page/view.js'),
  output: 'page.c',
  capture: true,
  command: [embed, '@INPUT@'],
)
audit_lib = static_library(
  'audit',
  files(
    'backup.c', 'directory.c', 'export.c', 'heads.c', 'kept.c', 'layout.c',
    'log.c', 'replay.c', 'script.c', 'sink.c',
  ),
  audit_page,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, storage_dep, proto_dep, ledger_dep],
)
audit_dep = declare_dependency(
  link_with: audit_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, storage_dep, proto_dep, ledger_dep],
)
