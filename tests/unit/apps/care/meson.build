test(
  'caseload',
  executable('caseload_test', 'caseload_test.c', dependencies: [care_app_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'care_visits',
  executable('visits_test', 'visits_test.c', dependencies: [care_app_dep, energy_app_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'care_plan',
  executable('plan_test', 'plan_test.c', dependencies: [care_app_dep, cmocka_dep]),
  suite: 'unit',
)
