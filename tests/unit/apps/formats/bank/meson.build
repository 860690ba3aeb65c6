foreach name : ['sepa', 'camt', 'status']
  test(
    'bank_' + name,
    executable('bank_' + name + '_test', name + '_test.c', dependencies: [bank_dep, cmocka_dep]),
    suite: 'unit',
  )
endforeach
pain_sample = executable('pain_sample', 'pain_sample.c', dependencies: bank_dep)
foreach name : ['rules', 'schemas']
  test(
    'bank_pain_' + name,
    find_program('python3'),
    args: [files('pain_test.py'), name, pain_sample, meson.current_build_dir()],
    suite: 'unit',
    timeout: 300,
  )
endforeach
