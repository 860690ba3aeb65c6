foreach name : ['sepa', 'camt', 'status']
  test(
    'bank_' + name,
    executable('bank_' + name + '_test', name + '_test.c', dependencies: [bank_dep, cmocka_dep]),
    suite: 'unit',
  )
endforeach
bank_office = static_library(
  'bank_office',
  'office.c',
  'office_ledger.c',
  dependencies: [bank_dep, cmocka_dep],
)
foreach name, sources : {
  'lines': ['lines_test.c', 'story.c'],
  'match': ['match_test.c', 'story.c'],
  'returns': ['returns_test.c', 'story.c'],
  'words': ['words_test.c', 'story.c'],
  'convert': ['convert_test.c', 'story.c'],
  'scale': ['scale_test.c'],
  'import_property': ['import_property.c', 'invariants.c', 'world.c'],
}
  test(
    'bank_' + name,
    executable(
      'bank_' + name + '_test',
      sources,
      link_with: bank_office,
      dependencies: [bank_dep, cmocka_dep],
    ),
    suite: 'unit',
    timeout: 120,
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
