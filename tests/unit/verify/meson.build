verify_sample = static_library(
  'verify_sample',
  'sample.c',
  c_args: ['-DSAMPLE_GOLDEN="@0@"'.format(meson.project_source_root() / 'tests/golden/receipts')],
  dependencies: [verify_dep],
)
foreach name : ['golden', 'named', 'receipt', 'statement']
  test(
    'verify_' + name,
    executable(
      'verify_' + name + '_test',
      name + '_test.c',
      link_with: verify_sample,
      dependencies: [verify_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach

forgery = executable(
  'verify_forgery_test',
  'forgery_test.c',
  link_with: verify_sample,
  dependencies: [verify_dep],
)
# A change of a signature costs up to a millisecond. A hundred thousand of a statement by hand:
# verify_forgery_test statement 100000.
sanitized = get_option('b_sanitize') != 'none'
foreach name, times : {
  'policy': '100000', 'named.receipt': '1000', 'statement': '20000', 'receipt': '5000', 'part.statement': '2000',
  'none.statement': '1000', 'consistency': '2000',
}
  test(
    'verify_forgery_' + name.underscorify(),
    forgery,
    args: [name, sanitized ? '500' : times],
    suite: 'unit',
    timeout: 300,
  )
endforeach

# What a ledger proves, judged from outside.
foreach name : ['chain', 'ledger', 'trust_list']
  test(
    'verify_' + name,
    executable(
      'verify_' + name + '_test',
      name + '_test.c',
      c_args: ['-Wno-missing-field-initializers'],
      dependencies: [client_dep, verify_dep, ledger_world_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
