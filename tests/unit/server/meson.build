foreach path : [
  'chain', 'disk', 'services',
  'access/access_log_dedup', 'access/access_log_store', 'access/session_token',
  'checkpoint/manifest',
  'clock/ledger_time', 'clock/peer_clock',
  'config/config', 'config/fd_limit',
  'heads/heads_plan',
  'members/identity', 'members/plan', 'members/rollback_guard', 'members/tables',
  'monitor/alarms', 'monitor/expiry', 'monitor/pace', 'monitor/prometheus', 'monitor/systemd',
  'monitor/recent',
  'request/abandoned', 'request/inflight', 'request/queue',
]
  name = path.split('/')[-1]
  test(
    'server_' + name,
    executable(
      'server_' + name + '_test',
      path + '_test.c',
      dependencies: [server_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach

test(
  'server_majority',
  executable(
    'server_majority_test',
    'majority_test.c',
    link_args: ['-Wl,--wrap=consensus_status,--wrap=heads_wake,--wrap=signatures_confirm'],
    dependencies: [server_dep, cmocka_dep],
  ),
  suite: 'unit',
)

# Checkpoints of a real ledger.
test(
  'server_checkpoint',
  executable(
    'server_checkpoint_test',
    'checkpoint/checkpoint_test.c', 'faulty_files.c',
    c_args: ['-Wno-missing-field-initializers'],
    dependencies: [server_dep, ledger_world_dep, cmocka_dep],
  ),
  suite: 'unit',
  timeout: 300, # a fault at every file operation, with real syncs
)

test(
  'server_hours',
  executable(
    'server_hours_test',
    'service/hourly_counts_test.c',
    c_args: ['-Wno-missing-field-initializers'],
    dependencies: [server_dep, ledger_world_dep, cmocka_dep],
  ),
  suite: 'unit',
)

# The state in another layout. With the data directory of a stopped node:
# docs/internals/testing.md.
test(
  'server_layout',
  executable(
    'server_layout_test',
    'checkpoint/migration_test.c', 'faulty_files.c',
    c_args: ['-Wno-missing-field-initializers'],
    dependencies: [server_dep, ledger_world_dep, cmocka_dep],
  ),
  suite: 'unit',
  timeout: 300, # some forty databases are made, with real syncs
)

# Signed heads as notes, and what is kept against liars on a disk that loses power.
test(
  'server_heads_note',
  executable('server_heads_note_test', 'heads/heads_note_test.c', dependencies: [server_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'server_evidence',
  executable(
    'server_evidence_test',
    'heads/evidence_test.c',
    '../storage/simdisk.c',
    c_args: ['-Wno-missing-field-initializers'],
    dependencies: [server_dep, cmocka_dep],
  ),
  suite: 'unit',
)

# What is kept of the heads of the tree, on a disk that loses power.
test(
  'server_heads_store',
  executable(
    'server_heads_store_test',
    'heads/heads_store_test.c',
    '../storage/simdisk.c',
    c_args: ['-Wno-missing-field-initializers'],
    dependencies: [server_dep, cmocka_dep],
  ),
  suite: 'unit',
)
