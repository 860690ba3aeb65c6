server_sources = files(
  'chain.c',
  'credentials.c',
  'disk.c',
  'disk_budget.c',
  'disk_erasure.c',
  'disk_turn.c',
  'failure.c',
  'frames.c',
  'gossip.c',
  'gossip_table.c',
  'host.c',
  'host_status.c',
  'lost_tail.c',
  'node.c',
  'refusal.c',
  'reload.c',
  'resume.c',
  'services.c',
  'state_open.c',
)
subdir('access')
subdir('checkpoint')
subdir('clock')
subdir('config')
subdir('heads')
subdir('members')
subdir('monitor')
subdir('request')
subdir('service')

server_lib = static_library(
  'server',
  server_sources,
  include_directories: root_inc,
  dependencies: [consensus_dep, ledger_dep, net_dep, proto_dep, storage_dep, verify_dep, version_dep, config_file_dep],
  c_args: hot_args,
)
server_dep = declare_dependency(
  link_with: server_lib,
  include_directories: root_inc,
  dependencies: [consensus_dep, ledger_dep, net_dep, proto_dep, storage_dep, verify_dep, version_dep, config_file_dep],
)
concordatd = executable(
  'concordatd',
  'main.c',
  dependencies: server_dep,
  install: true,
)
