consensus_sources = files(
  'abstain.c', 'codec.c', 'conf.c', 'driver.c', 'haste.c', 'member.c', 'memlog.c', 'objects.c', 'open.c',
  'pace.c', 'read.c', 'receive.c', 'slow_link.c', 'snapshot.c', 'status.c', 'tell.c',
  'resend.c', 'window.c',
)

consensus_lib = static_library(
  'consensus',
  consensus_sources,
  include_directories: root_inc,
  dependencies: [base_dep, raft_dep],
  c_args: hot_args,
)
consensus_dep = declare_dependency(
  link_with: consensus_lib,
  include_directories: root_inc,
  dependencies: [base_dep, raft_dep],
)

# The same with switches that turn guards off: the simulation shows what each is for.
consensus_test_lib = static_library(
  'consensus_test',
  consensus_sources,
  include_directories: root_inc,
  dependencies: [base_dep, raft_dep],
  c_args: [hot_args, '-DCONSENSUS_TEST_SWITCHES'],
  build_by_default: false,
)
consensus_test_dep = declare_dependency(
  link_with: consensus_test_lib,
  include_directories: root_inc,
  dependencies: [base_dep, raft_dep],
  compile_args: ['-DCONSENSUS_TEST_SWITCHES'],
)
