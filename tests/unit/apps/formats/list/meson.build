test(
  'list_events',
  executable('list_events_test', 'events_test.c', dependencies: [energy_app_dep, cmocka_dep]),
  suite: 'unit',
)
