# Real nodes on loopback, each test with a ledger of its own.

# The network between the namespaces of a test.
wire = executable('wire', 'wire.c', include_directories: root_inc)

# Those that together reach the code of a node run under sanitizers too, where all take twice as
# long; the others repeat it with more nodes, days, kills, or measure times.
sanitized = [
  'bad_input', 'bank', 'bills', 'chaos_3', 'clients', 'community_3', 'decide', 'disk_faults',
  'disk_space', 'gateway', 'gateway_jobs', 'governance', 'import_files', 'members', 'public_checks',
  'range_reads', 'scrub', 'snapshot', 'status', 'void_blocks',
]

# What measures times has the machine for itself. The others wait most of the time, for elections,
# timers and disks, so several of them run side by side.
measured = ['catchup', 'idle', 'large_tables', 'person_reads_cost', 'read_slowdown', 'slow_disk']
longest = [
  'care', 'chaos_3', 'chaos_5', 'community_faults', 'disk_faults', 'office_retention_history',
  'snapshot', 'void_blocks',
]
# Twelve years on two ledgers, while the other stages are built.
timeouts = {'office_retention_history': 3600, 'separation': 3600}

# These run again as NAME_level1 in the full tier: ledgers founded by release 0.1 have another
# storage layout and no read access control.
also_level1 = [
  'audit', 'backup', 'bad_input', 'chaos_3', 'decide', 'disk_faults',
  'disk_space', 'diverged', 'failover', 'governance', 'lagging_node_retry', 'lies', 'lost_disks',
  'members', 'powerloss', 'recover', 'recover_again', 'recover_plan', 'restart', 'schema', 'scrub',
  'slow_disk', 'snapshot', 'tiles', 'void_blocks',
]

# Each folder adds its tests: name -> [script, arguments].
scripts = {}
subdir('node')
subdir('operations')
subdir('clients')
subdir('apps')
scripts += office_scripts

foreach name, call : scripts
  foreach suffix : also_level1.contains(name) ? ['', '_level1'] : ['']
    test(
      name + suffix,
      test_python,
      args: [call[0], call[1], suffix == '' ? [] : ['--level', '1']],
      suite: sanitized.contains(name + suffix) ? ['integration', 'sanitized'] : ['integration'],
      env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
      depends: [concordat, concordatd, concordatd_faulty, concordat_load, concordat_verify, wire,
        wrong_clock, hung_disk, pkcs11_quirks, forge_balance, concordat_gateway, libconcordat,
        library_reader],
      is_parallel: not measured.contains(name),
      priority: (measured.contains(name) ? 0 : 10) + (longest.contains(name) ? 10 : 0),
      timeout: timeouts.get(name, 1200),
    )
  endforeach
endforeach

test(
  'bench_tax',
  test_python,
  args: [files('../../bench/run'), 'tax', '--rolls', '250', '--build', meson.project_build_root()],
  suite: 'integration',
  depends: [concordat, concordatd],
  timeout: 1200,
)

test(
  'bench_aged',
  test_python,
  args: [files('../../bench/run'), 'aged', '--years', '1', '--households', '10',
    '--build', meson.project_build_root()],
  suite: 'integration',
  depends: [concordat, concordatd, wrong_clock],
  timeout: 1200,
)

test(
  'bench_city',
  test_python,
  args: [files('../../bench/run'), 'city', '--scale', '0.002', '--seconds', '2', '--rate', '50',
    '--list-slowdown', 'inf', # so short a pruning is all flushes, and its p99 that of the disk
    '--build', meson.project_build_root()],
  suite: 'integration',
  depends: [concordat, concordatd, wrong_clock],
  is_parallel: false,
  timeout: 1200,
)
