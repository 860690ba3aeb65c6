test(
  'energy_books',
  executable('energy_books_test', 'books_test.c', dependencies: [cli_dep, cmocka_dep]),
  suite: 'unit',
)
