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
foreach path : [
  'language',
  'apply/admit', 'apply/apply', 'apply/explain', 'apply/restart', 'apply/sweep',
  'governance/govern', 'governance/proposals', 'governance/proposals_property',
  'governance/keys', 'governance/key_change', 'governance/restore',
  'governance/voting_rule',
  'query/backtest', 'query/examine', 'query/prove', 'query/query', 'query/row_lookup',
  'state/days', 'state/erasures', 'state/grants', 'state/institutions',
  'state/institutions_property', 'state/level', 'state/measures', 'state/names', 'state/nodes',
  'state/parties', 'state/recovery', 'state/settings', 'state/timers', 'state/timers_refused',
  'state/brakes',
  'state/capacity', 'state/read_policies', 'state/timer_queues', 'state/tree',
  'tables/accounts', 'tables/postings', 'tables/postings_fold', 'tables/records_fold',
  'tables/rows', 'tables/tombstones',
]
  name = path.split('/')[-1]
  test(
    'ledger_' + name,
    executable(
      'ledger_' + name + '_test',
      path + '_test.c',
      c_args: ['-Wno-missing-field-initializers'],
      dependencies: [ledger_world_dep, cmocka_dep],
    ),
    suite: 'unit',
    timeout: 120, # opened at every size; under sanitizers, on a busy machine
  )
endforeach
# What applying a record costs, stage by stage (docs/reference/performance.md); run by hand.
executable(
  'stages',
  '../../../bench/stages.c',
  dependencies: [ledger_world_dep],
)
