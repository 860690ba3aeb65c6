test(
  'list_events',
  executable('list_events_test', 'events_test.c', dependencies: [energy_app_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'list_durations',
  executable('list_durations_test', 'durations_test.c', dependencies: [energy_app_dep, cmocka_dep]),
  suite: 'unit',
)
