sim_exe = executable(
  'driver_sim',
  files('chaos.c', 'check.c', 'node.c', 'sim.c', 'world.c'),
  include_directories: root_inc,
  c_args: hot_args,
  dependencies: [consensus_test_dep],
)

foreach first : [1, 51, 101, 151]
  test(
    'driver_@0@'.format(first),
    sim_exe,
    args: ['--seed', first.to_string(), '--count', '50'],
    suite: 'sim',
    timeout: 300,
  )
endforeach

foreach profile : ['votes', 'disks']
  test(
    'driver_' + profile,
    sim_exe,
    args: ['--profile', profile, '--seed', '1', '--count', '50'],
    suite: 'sim',
    timeout: 300,
  )
endforeach

# A guard that is switched off must be missed: guard, profile, greatest number of histories.
foreach off : [
  ['version', 'general', 300],
  ['gate', 'votes', 600],
  ['monotone', 'general', 50],
  ['cancel', 'disks', 1000],
  ['split', 'general', 50],
  ['confirm', 'general', 100],
  ['bump', 'general', 100],
  ['replay-conf', 'general', 50],
  ['confirm-read', 'general', 100],
]
  test(
    'driver_without_' + off[0],
    sim_exe,
    args: ['--off', off[0], '--profile', off[1], '--seed', '1', '--count', off[2].to_string(),
           '--expect-violation'],
    suite: 'sim',
    timeout: 300,
  )
endforeach

test(
  'driver_directed',
  executable(
    'directed_test',
    files(
      '../../unit/consensus/lab.c', 'directed_test.c', 'trap.c', 'trap_elections.c', 'trap_logs.c',
      'trap_members.c',
    ),
    include_directories: root_inc,
    c_args: raft_archive == '' ? [] : ['-DRAFT_HAS_ASSERTS'],
    dependencies: [consensus_test_dep, cmocka_dep],
  ),
  suite: 'sim',
)

# What the core does without a driver; one with asserts stops there.
if raft_archive == ''
  test(
    'driver_core',
    executable(
      'core_test',
      files('core_test.c'),
      include_directories: root_inc,
      dependencies: [consensus_test_dep, cmocka_dep],
    ),
    suite: 'sim',
  )
endif
