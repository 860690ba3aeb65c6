test(
  'bill_text',
  executable('bill_text_test', 'text_test.c', dependencies: [bill_dep, cmocka_dep]),
  suite: 'unit',
)
