# Plans of requests are written with their first members; the rest is zero, as C says.
ledger_world_lib = static_library(
  'ledger_world',
  'world.c', 'council.c',
  c_args: [
    '-DSOURCE_ROOT="' + meson.project_source_root() + '"',
    '-Wno-missing-field-initializers',
  ],
  dependencies: [ledger_dep],
)
ledger_world_dep = declare_dependency(
  link_with: ledger_world_lib,
  include_directories: include_directories('.'),
  dependencies: [ledger_dep],
)
foreach name : [
  'rows', 'admit', 'apply', 'govern', 'nodes', 'timers', 'query', 'explain', 'postings', 'prove',
  'restart', 'tree', 'parties', 'examine', 'accounts', 'level', 'recovery',
  'institutions', 'institutions_property',
  'proposals', 'proposals_property', 'preview',
  'settings', 'restore', 'measures', 'days', 'grants', 'language', 'names', 'erasures',
  'timers_refused', 'postings_fold', 'records_fold', 'tombstones',
]
  test(
    'ledger_' + name,
    executable(
      'ledger_' + name + '_test',
      name + '_test.c',
      c_args: ['-Wno-missing-field-initializers'],
      dependencies: [ledger_world_dep, cmocka_dep],
    ),
    suite: 'unit',
    timeout: 120, # opened at every size; under sanitizers, on a busy machine
  )
endforeach
# What applying a record costs, stage by stage (docs/PERFORMANCE.md); run by hand.
executable(
  'stages',
  '../../../bench/stages.c',
  dependencies: [ledger_world_dep],
)
