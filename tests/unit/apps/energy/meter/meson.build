foreach name : [
  'allocation', 'decimal', 'documents', 'findings', 'long_steps', 'meter', 'nights', 'pairing',
  'quantity', 'short_steps', 'source', 'stated_unit', 'workbook',
]
  test(
    'meter_' + name,
    executable('meter_' + name + '_test', name + '_test.c', dependencies: [meter_dep, cmocka_dep]),
    suite: 'unit',
  )
endforeach
test(
  'meter_files',
  find_program('python3'),
  args: [files('files_test.py'), concordat],
  suite: 'unit',
  timeout: 180,
)
test(
  'meter_layouts',
  find_program('python3'),
  args: [files('layouts_test.py'), concordat],
  suite: 'unit',
  timeout: 180,
)
