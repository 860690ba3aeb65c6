test(
  'ballot_formats',
  find_program('python3'),
  args: ['-B', files('ballot_test.py'), executable('ballot_driver', 'driver.c', dependencies: ballot_dep)],
  suite: 'unit',
  timeout: 120,
)
test(
  'ballot_election',
  executable('ballot_election_test', 'election_test.c', dependencies: [cli_dep, cmocka_dep]),
  suite: 'unit',
)
