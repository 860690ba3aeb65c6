cli_sources = []
subdir('authoring')
subdir('commands')
subdir('commands/cluster')
subdir('commands/contracts')
subdir('commands/governance')
subdir('commands/parties')
subdir('commands/records')
subdir('commands/setup')
subdir('doctor')
subdir('genesis')
subdir('recovery')

# genesis/connectivity.c reads a node's configuration (server/).
cli_deps = [cli_governance_dep, audit_dep, backup_dep, server_dep]
cli_lib = static_library(
  'cli',
  cli_sources,
  include_directories: root_inc,
  c_args: cli_args,
  dependencies: cli_deps,
)
cli_ledger_dep = declare_dependency(
  link_with: cli_lib,
  include_directories: root_inc,
  dependencies: cli_deps,
)

# The two builds of the command differ only in their table of commands.
cli_alone_dep = declare_dependency(
  link_with: static_library(
    'cli_alone',
    'command_table.c',
    c_args: '-DLEDGER_ALONE',
    dependencies: cli_ledger_dep,
  ),
  dependencies: cli_ledger_dep,
)
cli_dep = cli_alone_dep
cli_modules = []  # loaded at run time
if get_option('applications')
  subdir('applications')
  cli_dep = declare_dependency(
    link_with: static_library(
      'cli_applications',
      'command_table.c',
      cli_applications_sources,
      dependencies: [cli_ledger_dep, apps_deps],
    ),
    dependencies: [cli_ledger_dep, apps_deps],
  )
  cli_modules += pdf_module
endif

# The command loads RocksDB when it first opens a store.
lazy_rocksdb = custom_target(
  input: [concordatd, storage_sources],
  output: 'lazy_rocksdb.c',
  command: [
    find_program('../storage/lazy_rocksdb.py'), '@OUTPUT@', '@INPUT@', '--', cc.cmd_array(),
  ],
)
# RocksDB finds the checksum of storage/kv_rocks.c only if it is exported.
concordat_link_args = ['-Wl,--export-dynamic-symbol=_ZN7rocksdb6crc32c6ExtendEjPKcm']
if get_option('b_sanitize') != 'none'
  # A sanitizer looks up the functions that throw C++ exceptions only at the start.
  concordat_link_args += '-Wl,--push-state,--no-as-needed,-l:libstdc++.so.6,--pop-state'
endif
concordat = executable(
  'concordat',
  'main.c',
  lazy_rocksdb,
  link_args: concordat_link_args,
  link_depends: cli_modules,
  dependencies: cli_dep,
  install: true,
)
if get_option('tests') and get_option('applications')
  # Links only while the ledger's commands use nothing of apps/.
  concordat_alone = executable(
    'concordat-alone',
    'main.c',
    lazy_rocksdb,
    link_args: concordat_link_args,
    dependencies: cli_alone_dep,
  )
endif
