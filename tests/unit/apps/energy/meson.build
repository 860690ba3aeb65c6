test(
  'energy_books',
  executable('energy_books_test', 'books_test.c', dependencies: [cli_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'energy_price_files',
  find_program('python3'),
  args: [files('prices/price_files_test.py'), concordat],
  suite: 'unit',
  timeout: 180,
)
