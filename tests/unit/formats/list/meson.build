test(
  'list_events',
  executable('list_events_test', 'events_test.c', dependencies: [list_dep, crypto_dep, cmocka_dep]),
  suite: 'unit',
)
