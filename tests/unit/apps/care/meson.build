test(
  'caseload',
  executable('caseload_test', 'caseload_test.c', dependencies: [care_app_dep, cmocka_dep]),
  suite: 'unit',
)
