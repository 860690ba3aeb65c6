# unit tests of rules/

# ---- numbers, apportionment, clearing, civil time: usable without the language, tested without ----
rules_leaf_dep = declare_dependency(
  sources: files(
    '../../../rules/eval/apportion.c', '../../../rules/model/civil.c', '../../../rules/eval/clear.c',
    '../../../rules/model/zones.c', '../../../rules/model/digits.c', '../../../rules/model/num.c', '../../../rules/model/order.c',
  ),
  include_directories: root_inc,
  dependencies: base_dep,
)
foreach path : [
  'eval/apportion', 'eval/clear',
  'model/civil', 'model/num', 'model/zones',
]
  name = path.split('/')[-1]
  test(
    'rules_' + name,
    executable(
      'rules_' + name + '_test',
      path + '_test.c',
      dependencies: [rules_leaf_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach

# ---- the language ----
foreach path : [
  'grown', 'limits', 'versions',
  'access/filter', 'access/policy', 'access/rights', 'access/trace_filter',
  'eval/apply', 'eval/first',
  'model/args', 'model/direct', 'model/program',
  'modules/expand',
  'tools/timer_analysis',
]
  name = path.split('/')[-1]
  test(
    'rules_' + name,
    executable(
      'rules_' + name + '_test',
      path + '_test.c',
      dependencies: [rules_dep, crypto_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
test(
  'rules_expr',
  executable(
    'rules_expr_test',
    'host/expr_test.c', '../../reference/expr.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  suite: 'unit',
)
test(
  'rules_messages',
  executable(
    'rules_messages_test',
    'messages_test.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  args: files('messages.golden'),
  suite: 'unit',
)
test(
  'rules_bound',
  executable(
    'rules_bound_test',
    'eval/bound_test.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  args: files('../../vectors/rules/solar.rules'),
  suite: 'unit',
)
test(
  'rules_tools',
  executable(
    'rules_tools_test',
    'tools/tools_test.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  args: files(
    '../../../contracts/care.rules', '../../../contracts/local.rules',
    '../../../contracts/market.rules', '../../../contracts/released/0.6/solar.rules',
    '../../../contracts/transfer.rules',
  ),
  suite: 'unit',
)
test(
  'rules_explain',
  executable(
    'rules_explain_test',
    'explain/explain_test.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  args: files('explain.golden'),
  suite: 'unit',
)
test(
  'rules_alloc',
  executable(
    'rules_alloc_test',
    'eval/alloc_test.c', '../../../bench/law.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
    link_args: ['-Wl,--wrap=malloc', '-Wl,--wrap=calloc', '-Wl,--wrap=realloc'],
  ),
  args: meson.project_source_root(),
  suite: 'unit',
)
test(
  'rules_compact',
  executable(
    'rules_compact_test',
    'host/compact_test.c',
    c_args: ['-DSOURCE_ROOT="' + meson.project_source_root() + '"'],
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  suite: 'unit',
)
if get_option('applications')
  test(
    'rules_intake',
    executable(
      'rules_intake_test',
      'host/intake_test.c',
      dependencies: [energy_app_dep, cmocka_dep],
    ),
    args: meson.project_source_root() / 'contracts',
    suite: 'unit',
  )
endif
