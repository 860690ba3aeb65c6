# What measures. `bench/run` is the way in; it needs concordat and concordatd of the same build.
concordat_load = executable(
  'concordat-load',
  'check.c', 'connect.c', 'drive.c', 'histogram.c', 'load.c', 'maker.c', 'options.c',
  'watcher.c',
  dependencies: [proto_dep, net_dep, rules_dep, crypto_dep],
)
concordat_bench_rules = executable(
  'rules',
  'hand.c', 'law.c', 'rules.c',
  dependencies: [rules_dep, crypto_dep],
)
# Ten million leaves by hand (docs/reference/performance.md); the test is the small form, without times.
concordat_bench_tree = executable(
  'tree',
  'tree.c',
  dependencies: [ledger_dep],
)
test('tree_growth', concordat_bench_tree, args: ['--leaves', '102400', '--check'], suite: 'unit',
     timeout: 120)
