test(
  'kept_entries',
  executable('kept_entries_test', 'kept_entries_test.c', dependencies: [office_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'dues_plan',
  executable('dues_plan_test', 'dues_plan_test.c', dependencies: [office_dep, cmocka_dep]),
  suite: 'unit',
)
