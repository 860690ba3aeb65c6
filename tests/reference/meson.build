# The plain evaluator, and the test that the product's answers the same.
reference_lib = static_library(
  'reference',
  'apply.c', 'apportion.c', 'builtin.c', 'canon.c', 'eval.c', 'eval_call.c', 'exec.c',
  'exec_effect.c', 'missing.c', 'overlay.c', 'print.c', 'tree.c',
  dependencies: rules_dep,
  c_args: hot_args,
)
rules_differ = executable(
  'rules_differ',
  'both.c', 'differ.c', 'vary.c', '../vectors/rules_random.c', '../../bench/law.c',
  link_with: reference_lib,
  link_args: '-Wl,--wrap=rules_apply',
  dependencies: [rules_dep, crypto_dep],
)
test(
  'rules_reference',
  python,
  args: [files('compare.py'), rules_differ, '--seed', '1'],
  suite: 'vectors',
  timeout: 600,
)
